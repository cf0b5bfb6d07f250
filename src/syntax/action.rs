//! The action language: one line of text is one action.

use std::collections::BTreeSet;
use std::str::FromStr;

use crate::protocol::{Op, Slot};
use crate::sim::{
    Action, ActionKind, ClientRequest, InitialCommand, InitialProposal, Machine, Partition, World,
};

use super::error::ActionError;
use super::lexer::{Lexer, Token};
use super::message::{format_envelope, parse_envelope, parse_process};
use super::option_change::{parse_option_change, unknown_name_error};

const EXPECTED_CLIENT: &str = "a client, as in `C0 put k1 v1`";
const EXPECTED_LEADER: &str = "a leader, like `L0`";

/// The operations of a command.
pub(super) const OPERATION_NAMES: [&str; 4] = ["put", "get", "append", "noop"];

/// The action's line of text. Parsed against the same world it is the same action again.
pub fn format_action(action: &Action, world: &World) -> String {
    let verb = action.kind();
    match action {
        Action::Request(client, op) => format!("{verb} {client} {op}"),
        Action::RetryRequest(client, command) => format!("{verb} {client} {command}"),
        Action::StartElection(leader) | Action::Ping(leader) | Action::Timeout(leader) => {
            format!("{verb} {leader}")
        }
        Action::Deliver(envelope) | Action::Drop(envelope) | Action::Duplicate(envelope) => {
            format!("{verb} {}", format_envelope(envelope, world))
        }
        Action::Crash(machine) | Action::Restart(machine) => format!("{verb} {machine}"),
        Action::Partition(partition) => format!("{verb} {partition}"),
        Action::Heal => verb.to_string(),
        Action::Resend(process) => format!("{verb} {process}"),
        Action::SetOption(change) => format!("{verb} {change}"),
    }
}

/// Reads one line as an action of this world: a message's text means one that is in flight, and
/// may be shortened as far as it still means one. Whether the action is enabled is for
/// [`World::apply`] to say.
pub fn parse_action(text: &str, world: &World) -> Result<Action, ActionError> {
    let mut lexer = Lexer::new(text)?;
    let verb = lexer.expect_token("an action, like `elect L0` or `deliver L0>A1 p1a(0.0)`")?;
    let action = parse_arguments(verb, &mut lexer, world)?;
    lexer.expect_end()?;
    Ok(action)
}

/// Delivers everything in flight and everything that follows from it, the oldest first.
const DELIVER_ALL: &str = "deliver all";

/// The most steps that one such line may take.
const MAX_STEPS_PER_LINE: usize = 2000;

/// Reads a line of a lesson, which can be several actions.
pub fn parse_actions(text: &str, world: &World) -> Result<Vec<Action>, ActionError> {
    if text == DELIVER_ALL {
        return deliver_all(world);
    }
    Ok(vec![parse_action(text, world)?])
}

fn deliver_all(world: &World) -> Result<Vec<Action>, ActionError> {
    let mut now = world.clone();
    let mut actions = Vec::new();
    while actions.len() <= MAX_STEPS_PER_LINE {
        let round: Vec<Action> = now.deliverable().cloned().map(Action::Deliver).collect();
        if round.is_empty() && actions.is_empty() {
            return Err(ActionError::new(1, "nothing that can arrive is in flight"));
        }
        if round.is_empty() {
            return Ok(actions);
        }
        for action in round {
            if let Err(refusal) = now.apply(&action) {
                return Err(ActionError::new(1, refusal.to_string()));
            }
            actions.push(action);
        }
    }
    let what = format!("after {MAX_STEPS_PER_LINE} steps there are still messages in flight");
    Err(ActionError::new(1, what))
}

fn parse_arguments(
    name: Token<'_>,
    lexer: &mut Lexer<'_>,
    world: &World,
) -> Result<Action, ActionError> {
    let Some(verb) = ActionKind::from_name(name.text) else {
        return Err(unknown_name_error(
            "action",
            name,
            &ActionKind::names().collect::<Vec<_>>(),
        ));
    };
    Ok(match verb {
        ActionKind::Request => {
            let client = parse_node_id(lexer, EXPECTED_CLIENT)?;
            match parse_op_or_command_id(lexer)? {
                InitialCommand::New(op) => Action::Request(client, op),
                InitialCommand::Existing(command) => Action::RetryRequest(client, command),
            }
        }
        ActionKind::Elect => Action::StartElection(parse_node_id(lexer, EXPECTED_LEADER)?),
        ActionKind::Ping => Action::Ping(parse_node_id(lexer, EXPECTED_LEADER)?),
        ActionKind::Timeout => Action::Timeout(parse_node_id(lexer, EXPECTED_LEADER)?),
        ActionKind::Deliver => Action::Deliver(parse_envelope(lexer, world)?),
        ActionKind::Drop => Action::Drop(parse_envelope(lexer, world)?),
        ActionKind::Duplicate => Action::Duplicate(parse_envelope(lexer, world)?),
        ActionKind::Crash => Action::Crash(parse_crash_target(lexer, world)?),
        ActionKind::Restart => Action::Restart(parse_crash_target(lexer, world)?),
        ActionKind::Resend => Action::Resend(parse_node_id(lexer, "a process, like `L0`")?),
        ActionKind::Partition => Action::Partition(parse_partition(lexer, world)?),
        ActionKind::Heal => Action::Heal,
        ActionKind::Rule => Action::SetOption(parse_option_change(lexer)?),
    })
}

/// Reads a request of a workload: `C0 put k1 v1`.
pub fn parse_request(text: &str) -> Result<ClientRequest, ActionError> {
    let mut lexer = Lexer::new(text)?;
    let client = parse_node_id(&mut lexer, EXPECTED_CLIENT)?;
    let op = lexer.expect_token("an operation, like `put k1 v1`")?;
    let op = parse_op(op, &mut lexer)?;
    lexer.expect_end()?;
    Ok(ClientRequest { client, op })
}

/// Reads a proposal that lies at a leader before step 1: `L0 1 put k1 v1`, or `L1 1 A` for an
/// earlier one's command.
pub fn parse_proposal(text: &str) -> Result<InitialProposal, ActionError> {
    let mut lexer = Lexer::new(text)?;
    let leader = parse_node_id(&mut lexer, EXPECTED_LEADER)?;
    let slot = lexer.expect_token("a slot, like `1`")?;
    let Ok(slot) = slot.text.parse().map(Slot) else {
        return Err(slot.unexpected("the number of a slot, like `1`"));
    };
    let command = parse_op_or_command_id(&mut lexer)?;
    lexer.expect_end()?;
    Ok(InitialProposal {
        leader,
        slot,
        command,
    })
}

/// A new operation, or the letter of a command that is there.
fn parse_op_or_command_id(lexer: &mut Lexer<'_>) -> Result<InitialCommand, ActionError> {
    let token = lexer.expect_token(
        "an operation, like `put k1 v1`, or the letter of an earlier command, like `A`",
    )?;
    if !token.text.chars().all(|char| char.is_ascii_uppercase()) {
        return parse_op(token, lexer).map(InitialCommand::New);
    }
    let Ok(command) = token.text.parse() else {
        return Err(token.unexpected("the letter of an earlier command, like `A`"));
    };
    Ok(InitialCommand::Existing(command))
}

fn parse_op(name: Token<'_>, lexer: &mut Lexer<'_>) -> Result<Op, ActionError> {
    Ok(match name.text {
        "put" => Op::Put {
            key: lexer
                .expect_token("a key, as in `put k1 v1`")?
                .text
                .to_owned(),
            value: lexer
                .expect_token("a value, as in `put k1 v1`")?
                .text
                .to_owned(),
        },
        "get" => Op::Get {
            key: lexer.expect_token("a key, as in `get k1`")?.text.to_owned(),
        },
        "append" => Op::Append {
            key: lexer
                .expect_token("a key, as in `append k1 v1`")?
                .text
                .to_owned(),
            value: lexer
                .expect_token("a value, as in `append k1 v1`")?
                .text
                .to_owned(),
        },
        "noop" => Op::Noop,
        _ => return Err(unknown_name_error("operation", name, &OPERATION_NAMES)),
    })
}

/// Reads the name of a process, or of one of a role.
fn parse_node_id<T: FromStr>(lexer: &mut Lexer<'_>, expected: &str) -> Result<T, ActionError> {
    let token = lexer.expect_token(expected)?;
    token.text.parse().map_err(|_| token.unexpected(expected))
}

fn parse_crash_target(lexer: &mut Lexer<'_>, world: &World) -> Result<Machine, ActionError> {
    let expected = if world.cluster().is_colocated {
        "a server, like `S0`"
    } else {
        "a process, like `L0`"
    };
    parse_machine(lexer.expect_token(expected)?, expected)
}

/// Reads the name of a server or a process. Whether it can fail by itself is not asked here.
fn parse_machine(token: Token<'_>, expected: &str) -> Result<Machine, ActionError> {
    if let Ok(server) = token.text.parse() {
        return Ok(Machine::Server(server));
    }
    let process = parse_process(token, expected)?;
    Ok(process.into())
}

/// Cuts with commas between them: `L0 | A0, L1 | A2`.
fn parse_partition(lexer: &mut Lexer<'_>, world: &World) -> Result<Partition, ActionError> {
    let mut all = parse_groups(lexer, world)?;
    while lexer.eat(",") {
        all = all.union(&parse_groups(lexer, world)?);
    }
    Ok(all)
}

fn parse_groups(lexer: &mut Lexer<'_>, world: &World) -> Result<Partition, ActionError> {
    let start = lexer.column();
    let expected = if world.cluster().is_colocated {
        "two groups or more with `|` between them, like `S0 | S1 S2`"
    } else {
        "two groups or more with `|` between them, like `A0 L0 | A1 A2 L1`"
    };
    let mut groups = vec![BTreeSet::new()];
    let mut seen = BTreeSet::new();
    loop {
        if lexer.eat("|") {
            groups.push(BTreeSet::new());
            continue;
        }
        let token = lexer.take_while(|char| !char.is_whitespace() && !"|,".contains(char));
        if token.text.is_empty() {
            break;
        }
        let machine = parse_machine(token, expected)?;
        if !seen.insert(machine) {
            let what = format!("{machine} is named twice; a process can be in one group only");
            return Err(ActionError::new(token.column, what));
        }
        if let Some(group) = groups.last_mut() {
            group.insert(machine);
        }
    }
    // One group is cut off from all others.
    if groups.len() == 1 && !seen.is_empty() {
        let others = Machine::all(world.cluster()).filter(|machine| !seen.contains(machine));
        groups.push(others.collect());
    }
    if let Some(partition) = Partition::new(groups) {
        return Ok(partition);
    }
    let what = if seen.is_empty() {
        "the line ends too early"
    } else {
        "a group is empty"
    };
    Err(ActionError::new(
        start,
        format!("{what}: expected {expected}"),
    ))
}
