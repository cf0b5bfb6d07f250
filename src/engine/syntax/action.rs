//! Parses and formats single actions, such as `elect L0` or `deliver L0>A1 p1a`.
//!
//! An action's first word is its *verb*. Verbs, operations such as `Put`, message kinds and the
//! names of *nodes* (processes and servers) are case-insensitive. Keys, values and the names of
//! commands are not.

use std::collections::BTreeSet;
use std::fmt::Display;
use std::num::NonZeroU32;

use itertools::Itertools;

use super::error::{ActionError, format_alternatives, quote_user_input};
use super::lexer::{Lexer, parse_node_id, split_into_words};
use super::message_description::{format_envelope, parse_in_flight_envelope};
use crate::engine::protocol::{
    AcceptorId, Ballot, Bug, ClientId, CommandName, LeaderId, OPERATION_NAMES, Op, ProcessId,
    ProtocolContext, ProtocolOption, Slot, StableField,
};
use crate::engine::sim::{
    Action, ActionKind, ClientRequest, CommandArgument, DirectProposal, Machine, OptionChange,
    Partition, SetChange, World,
};

const EXPECTED_CLIENT: &str = "a client, such as `C0`";
pub(super) const EXPECTED_LEADER: &str = "a leader, such as `L0`";

/// Verbs that expand to several actions. `action_script` parses them, and this list is used only
/// for spelling suggestions.
const MULTI_STEP_VERBS: [&str; 2] = ["phase1", "phase2"];

/// Formats `action` as one line. [`parse_action`] turns it back into `action` in the same `world`.
pub fn format_action(action: &Action, world: &World) -> String {
    let verb = action.kind();
    match action {
        Action::Submit(client, op) => format!("{verb} {client} {op}"),
        Action::Resubmit(client, command) => format!("{verb} {client} {command}"),
        Action::StartElection(leader) | Action::Ping(leader) | Action::Timeout(leader) => {
            format!("{verb} {leader}")
        }
        Action::StartElectionWith(ballot) => format!("{verb} {} {ballot}", ballot.leader),
        Action::Propose(DirectProposal { leader, slot, command }) => match command {
            CommandArgument::New(op) => format!("{verb} {leader} {slot} {op}"),
            CommandArgument::Named(name) => format!("{verb} {leader} {slot} {name}"),
        },
        Action::Deliver(envelope) | Action::Drop(envelope) | Action::Duplicate(envelope) => {
            format!("{verb} {}", format_envelope(envelope, world))
        }
        Action::Crash(machine)
        | Action::Restart(machine)
        | Action::Wipe(machine)
        | Action::Slow(machine) => {
            format!("{verb} {machine}")
        }
        Action::Partition(partition) => format!("{verb} {partition}"),
        Action::Heal | Action::Wait => verb.to_string(),
        Action::Resend(process) => format!("{verb} {process}"),
        Action::ResendP1a(leader, acceptor) => format!("{verb} {leader} {acceptor}"),
        Action::SetOption(change) => format!("{verb} {change}"),
    }
}

/// Parses exactly one action. Messages are looked up in the network of `world`.
///
/// This does not check that the action is possible in `world`. For user input, prefer
/// [`parse_actions`](super::parse_actions), which makes that check and accepts several actions.
///
/// # Errors
///
/// Returns an [`ActionError`] if `text` is malformed, or if a message that it names doesn't match
/// exactly one message in flight.
pub fn parse_action(text: &str, world: &World) -> Result<Action, ActionError> {
    let mut lexer = Lexer::new(text)?;
    let kind = parse_action_kind(&mut lexer, world)?;
    let action = parse_arguments(kind, &mut lexer, world)?;
    lexer.expect_end()?;
    Ok(action)
}

fn parse_action_kind(lexer: &mut Lexer<'_>, world: &World) -> Result<ActionKind, ActionError> {
    // `Put k1 v1` is short for `submit Put k1 v1`.
    if is_operation_name(lexer.peek()) {
        return Ok(ActionKind::Submit);
    }
    let verb = lexer.expect_token("an action, such as `elect L0` or `Put k1 v1`")?;
    // The screen says "cut" and "isolate", but neither is a verb. Point the user to `partition`.
    if matches!(verb.to_ascii_lowercase().as_str(), "cut" | "isolate") {
        let (from, to) = if world.cluster().is_colocated { ("S0", "S1") } else { ("L0", "A0") };
        return Err(ActionError::new(format!(
            "to cut a link, type `partition {from} | {to}`, or for one direction, `partition {from} > {to}`"
        )));
    }
    verb.to_ascii_lowercase().parse().map_err(|_| {
        let names = ActionKind::all_names().chain(MULTI_STEP_VERBS);
        ActionError::unknown_name("action", verb, names.chain(OPERATION_NAMES))
    })
}

fn parse_arguments(
    kind: ActionKind,
    lexer: &mut Lexer<'_>,
    world: &World,
) -> Result<Action, ActionError> {
    Ok(match kind {
        ActionKind::Submit => parse_submit_arguments(lexer, world)?,
        ActionKind::Elect => parse_election(lexer)?,
        ActionKind::Propose => Action::Propose(parse_proposal_arguments(lexer)?),
        ActionKind::Ping => Action::Ping(lexer.expect_node_id(EXPECTED_LEADER)?),
        ActionKind::Timeout => Action::Timeout(lexer.expect_node_id(EXPECTED_LEADER)?),
        ActionKind::Deliver => Action::Deliver(parse_in_flight_envelope(lexer, world)?),
        ActionKind::Drop => Action::Drop(parse_in_flight_envelope(lexer, world)?),
        ActionKind::Duplicate => Action::Duplicate(parse_in_flight_envelope(lexer, world)?),
        ActionKind::Crash => Action::Crash(parse_server_or_process(lexer.next_token(), world)?),
        ActionKind::Restart => Action::Restart(parse_server_or_process(lexer.next_token(), world)?),
        ActionKind::Wipe => Action::Wipe(parse_server_or_process(lexer.next_token(), world)?),
        ActionKind::Resend => parse_resend(lexer)?,
        ActionKind::Partition => Action::Partition(parse_partition(lexer, world)?),
        ActionKind::Slow => Action::Slow(parse_server_or_process(lexer.next_token(), world)?),
        ActionKind::Heal => Action::Heal,
        ActionKind::Wait => Action::Wait,
        ActionKind::Option => Action::SetOption(parse_option_change(lexer)?),
    })
}

/// Parses a leader and an optional ballot or round: `L1`, `L1 5.1` or `L1 5`.
fn parse_election(lexer: &mut Lexer<'_>) -> Result<Action, ActionError> {
    let leader: LeaderId = lexer.expect_node_id(EXPECTED_LEADER)?;
    if lexer.is_at_end() {
        return Ok(Action::StartElection(leader));
    }
    let rest = lexer.take_while(|_| true);
    let ballot_text = split_into_words(rest).join(".");
    let from_round = ballot_text.parse().map(|seqnum| Ballot { seqnum, leader });
    let Ok(ballot) = from_round.or_else(|_| ballot_text.parse()) else {
        let example = Ballot { seqnum: 5, leader };
        return Err(ActionError::unexpected(rest, &format!("a ballot, such as `{example}`")));
    };
    if ballot.leader != leader {
        let own = Ballot { leader, ..ballot };
        let message =
            format!("ballot {ballot} belongs to {}; try `elect {leader} {own}`", ballot.leader);
        return Err(ActionError::new(message));
    }
    Ok(Action::StartElectionWith(ballot))
}

/// Parses the arguments of `resend`: a process, such as `R0`, or a leader and an acceptor. `resend
/// L0 A2` resends only L0's `p1a` to A2.
fn parse_resend(lexer: &mut Lexer<'_>) -> Result<Action, ActionError> {
    Ok(match lexer.expect_node_id("a process, such as `L0`")? {
        ProcessId::Leader(leader) if !lexer.is_at_end() => {
            Action::ResendP1a(leader, lexer.expect_node_id("an acceptor, such as `A2`")?)
        }
        process => Action::Resend(process),
    })
}

/// Parses `C0 put k1 v1`, or `C0 A` to resubmit command A. The client may be omitted.
fn parse_submit_arguments(lexer: &mut Lexer<'_>, world: &World) -> Result<Action, ActionError> {
    let client = match parse_node_id::<ProcessId>(lexer.peek()) {
        Some(_) => lexer.expect_node_id(EXPECTED_CLIENT)?,
        None => default_client(world),
    };
    let name = match parse_command_argument(lexer)? {
        CommandArgument::New(op) => return Ok(Action::Submit(client, op)),
        CommandArgument::Named(name) => name,
    };
    let command = world.existing_command(name).map_err(|error| {
        ActionError::new(format!(
            "{error}. To submit a new one, give its operation, as in `put k1 {name}`"
        ))
    })?;
    Ok(Action::Resubmit(client, command))
}

/// Returns the first client that is up. If none is, returns `C0`, and applying the action fails.
fn default_client(world: &World) -> ClientId {
    world.cluster().clients().find(|&client| world.is_up(client.into())).unwrap_or_default()
}

/// Parses an entry of a scenario's `workload`, such as `C0 put k1 v1`.
pub(super) fn parse_workload_request(text: &str) -> Result<ClientRequest, ActionError> {
    let mut lexer = Lexer::new(text)?;
    let client = lexer.expect_node_id(EXPECTED_CLIENT)?;
    let op = parse_op(&mut lexer)?;
    lexer.expect_end()?;
    Ok(ClientRequest { client, op })
}

/// Parses `L0 1 put k1 v1` or `L1 1 A`.
fn parse_proposal_arguments(lexer: &mut Lexer<'_>) -> Result<DirectProposal, ActionError> {
    let leader: LeaderId = lexer.expect_node_id(EXPECTED_LEADER)?;
    let token = lexer.next_token();
    // A lone number, as in `propose L0 42`, is rejected: it could be a slot or a command's name.
    let (Ok(slot), false) = (token.parse::<Slot>(), lexer.is_at_end()) else {
        return Err(ActionError::new(format!(
            "expected a slot and then a command, as in `propose {leader} 1 v1`"
        )));
    };
    Ok(DirectProposal { leader, slot, command: parse_command_argument(lexer)? })
}

/// Parses the rest of the line: a new operation, or a single word that names a command.
fn parse_command_argument(lexer: &mut Lexer<'_>) -> Result<CommandArgument, ActionError> {
    let token = lexer.peek();
    if token.is_empty() || token != lexer.rest() || is_operation_name(token) {
        return parse_op(lexer).map(CommandArgument::New);
    }
    parse_command_name(lexer.next_token().trim_matches('"')).map(CommandArgument::Named)
}

pub(super) fn parse_command_name(word: &str) -> Result<CommandName, ActionError> {
    let explain = |error| ActionError::new(format!("{}: {error}", quote_user_input(word)));
    word.parse().map_err(explain)
}

/// Fails if `name` is new, but differs from an existing command's name only in capitalization, like
/// `a` and `A`.
pub(super) fn reject_miscapitalized_command(
    name: CommandName,
    context: &ProtocolContext,
) -> Result<(), ActionError> {
    if context.command_named(name).is_some() {
        return Ok(());
    }
    let lowercase = name.as_str().to_lowercase();
    let similar =
        context.command_ids().find(|command| command.name().as_str().to_lowercase() == lowercase);
    match similar {
        Some(similar) => Err(ActionError::new(format!(
            "there is no command `{name}`. Did you mean `{similar}`? For a new command, use a name \
             that differs by more than capitalization"
        ))),
        None => Ok(()),
    }
}

fn is_operation_name(token: &str) -> bool {
    OPERATION_NAMES.contains(&token.to_ascii_lowercase().as_str())
}

fn parse_op(lexer: &mut Lexer<'_>) -> Result<Op, ActionError> {
    let name = lexer.expect_token("an operation, such as `Put k1 v1`")?;
    let mut argument = |expected| Ok(lexer.expect_token(expected)?.to_owned());
    Ok(match name.to_ascii_lowercase().as_str() {
        "put" => Op::Put {
            key: argument("a key, as in `Put k1 v1`")?,
            value: argument("a value, as in `Put k1 v1`")?,
        },
        "get" => Op::Get { key: argument("a key, as in `Get k1`")? },
        "append" => Op::Append {
            key: argument("a key, as in `Append k1 v1`")?,
            value: argument("a value, as in `Append k1 v1`")?,
        },
        "buy" => Op::Buy {
            key: argument("a key, as in `Buy seat Ann`")?,
            value: argument("a value, as in `Buy seat Ann`")?,
        },
        "noop" => Op::Noop,
        "reconfigure" => Op::Reconfigure(parse_acceptors(lexer)?),
        _ => {
            return Err(ActionError::unknown_name("operation", name, OPERATION_NAMES));
        }
    })
}

/// Parses the rest of the line as one or more acceptors.
fn parse_acceptors(lexer: &mut Lexer<'_>) -> Result<BTreeSet<AcceptorId>, ActionError> {
    const EXPECTED: &str = "the acceptors of the new configuration, as in `reconfigure A0 A1 A3`";
    let mut acceptors = BTreeSet::from([lexer.expect_node_id(EXPECTED)?]);
    while !lexer.is_at_end() {
        acceptors.insert(lexer.expect_node_id(EXPECTED)?);
    }
    Ok(acceptors)
}

/// Parses the name of a server or a process. The word `leader` stands for the [`Machine`] of the
/// current leader.
fn parse_server_or_process(token: &str, world: &World) -> Result<Machine, ActionError> {
    if token.eq_ignore_ascii_case("leader") {
        let message = "no leader is active or in phase 1 at this point; name one, such as `L0`";
        let leader = world.current_leader().ok_or_else(|| ActionError::new(message))?;
        return Ok(Machine::hosting(leader.id.into(), world.cluster()));
    }
    if let Some(server) = parse_node_id(token) {
        return Ok(Machine::Server(server));
    }
    match parse_node_id::<ProcessId>(token) {
        Some(process) => Ok(process.into()),
        None if world.cluster().is_colocated => {
            Err(ActionError::unexpected(token, "a server, such as `S0`"))
        }
        None => Err(ActionError::unexpected(token, "a process, such as `L0`")),
    }
}

/// Parses one or more comma-separated cuts, such as `L0 | A0, L1 > A2`.
fn parse_partition(lexer: &mut Lexer<'_>, world: &World) -> Result<Partition, ActionError> {
    let mut partition = parse_cut(lexer, world)?;
    while lexer.eat(",") {
        partition = partition.union(&parse_cut(lexer, world)?);
    }
    Ok(partition)
}

/// Parses groups separated by `|`, or senders and receivers separated by `>`. If there is only one
/// group, as in `partition L0 A0`, the rest of the cluster forms a second group.
fn parse_cut(lexer: &mut Lexer<'_>, world: &World) -> Result<Partition, ActionError> {
    let mut seen = BTreeSet::new();
    let first = parse_partition_group(lexer, world, &mut seen)?;
    if lexer.eat(">") {
        let receivers = parse_partition_group(lexer, world, &mut seen)?;
        let message = "a one-way cut needs senders and receivers, as in `partition A0 A1 > L0`";
        return Partition::one_way(&first, &receivers).ok_or_else(|| ActionError::new(message));
    }
    let mut groups = vec![first];
    while lexer.eat("|") {
        groups.push(parse_partition_group(lexer, world, &mut seen)?);
    }
    if groups.len() == 1 {
        let others = Machine::all(world.cluster()).filter(|machine| !seen.contains(machine));
        groups.push(others.collect());
    }
    Partition::new(groups).ok_or_else(|| {
        let example = if world.cluster().is_colocated { "S0 | S1 S2" } else { "A0 L0 | A1 A2 L1" };
        let message = format!("a partition needs non-empty groups, as in `partition {example}`");
        ActionError::new(message)
    })
}

/// Parses the members of one group and adds them to `seen`, the members of all groups so far.
fn parse_partition_group(
    lexer: &mut Lexer<'_>,
    world: &World,
    seen: &mut BTreeSet<Machine>,
) -> Result<BTreeSet<Machine>, ActionError> {
    let mut group = BTreeSet::new();
    loop {
        let token = lexer.take_while(|char| !char.is_whitespace() && !"|>,".contains(char));
        if token.is_empty() {
            return Ok(group);
        }
        let machine = parse_server_or_process(token, world)?;
        if !seen.insert(machine) {
            let message = format!("{machine} is listed twice; it can be in only one group");
            return Err(ActionError::new(message));
        }
        group.insert(machine);
    }
}

/// Parses the arguments of `option`: the name of an option and its new value.
fn parse_option_change(lexer: &mut Lexer<'_>) -> Result<OptionChange, ActionError> {
    let changeable = ProtocolOption::ALL.iter().filter(|option| !option.is_fixed_during_run);
    let names = changeable.map(|option| option.name);
    let name = lexer.expect_token(&format!("an option: {}", format_alternatives(names.clone())))?;
    let Some(option) = ProtocolOption::ALL.iter().find(|option| option.name == name) else {
        return Err(ActionError::unknown_name("option", name, names));
    };
    let expected = format!("the new value of `{}`", option.name);
    match option.name {
        fixed if option.is_fixed_during_run => Err(ActionError::new(format!(
            "`{fixed}` cannot change during a run; set it in the scenario's `options`"
        ))),
        "window" => parse_window(lexer, &expected).map(OptionChange::Window),
        "stable" => {
            parse_addition_or_removal(lexer, &expected, StableField::ALL).map(OptionChange::Stable)
        }
        "bugs" => parse_addition_or_removal(lexer, &expected, Bug::ALL).map(OptionChange::Bugs),
        _ => parse_one_of(lexer, &expected, option.values()).map(OptionChange::SetValue),
    }
}

fn parse_window(lexer: &mut Lexer<'_>, expected: &str) -> Result<u32, ActionError> {
    let token = lexer.expect_token(expected)?;
    token.parse().map(NonZeroU32::get).map_err(|_| {
        ActionError::unexpected(token, &format!("a whole number from 1 to {}", u32::MAX))
    })
}

fn parse_addition_or_removal<T: Copy + Display>(
    lexer: &mut Lexer<'_>,
    expected: &str,
    elements: &[T],
) -> Result<SetChange<T>, ActionError> {
    let add_or_remove = |&element: &T| [SetChange::Add(element), SetChange::Remove(element)];
    parse_one_of(lexer, expected, elements.iter().flat_map(add_or_remove))
}

/// Consumes the next token, and returns the value whose `Display` text equals it.
fn parse_one_of<T: Display>(
    lexer: &mut Lexer<'_>,
    expected: &str,
    values: impl Iterator<Item = T>,
) -> Result<T, ActionError> {
    let token = lexer.expect_token(expected)?;
    let mut names = Vec::new();
    for value in values {
        let name = value.to_string();
        if name == token {
            return Ok(value);
        }
        names.push(name);
    }
    Err(ActionError::unknown_name("value", token, names.iter().map(String::as_str)))
}
