//! The leader's pseudocode (Figure 7 of the paper), and the lines that each branch of the leader's
//! handlers runs.

use crate::engine::narration::listing::{BallotOperator, PseudocodeTrace, header, line, listing};
use crate::engine::protocol::{Ballot, CommandId, Leader, LeaderBranch, OnPreempted, PValue, Slot};
use crate::engine::sim::Action;
use crate::engine::wording::comma_separated;

listing!(
    LISTING,
    Some("Leader (the paper has no code for ping, pong or learn)"),
    START_ELECTION = header("to start an election:"),
    NEXT_BALLOT = line("  active := false; ballot_num := above any seen"),
    START_SCOUT = line("  start scout: send p1a(ballot_num) to all"),
    ON_PROPOSE = header("on propose(s, c):"),
    SLOT_FREE_CHECK = line("  if s not in proposals:"),
    RECORD_PROPOSAL = line("    proposals[s] := c"),
    ACTIVE_CHECK = line("    if active: start commander(ballot_num, s, c)"),
    ON_ADOPTED = header("on adopted(b, pvalues):"),
    ADOPTED_CHECK = line("  if b = ballot_num:"),
    PMAX = line("    proposals := proposals <| pmax(pvalues)"),
    START_COMMANDERS = line("    start a commander for every proposal"),
    ACTIVATE = line("    active := true"),
    ON_PREEMPTED = header("on preempted(b):"),
    PREEMPTED_CHECK = line("  if b > ballot_num:"),
    DEACTIVATE = line("    active := false"),
    MONITOR_RIVAL = line("    rival := b; ping it until it times out").with_text_if(
        |options| options.on_preempted == OnPreempted::Rescout,
        "    start an election at once",
    ),
    ON_PING = header("on ping(b):"),
    SEND_PONG = line("  unless idle: reply with pong(b)"),
    ON_LEARN = header("on learn(s): if it decided s: reply with decision"),
);

listing!(
    RECONFIGURATION,
    None,
    UNADOPTED_CHECK = header("if a configuration has not adopted ballot_num:"),
    SCOUT_CONFIGURATION = line("  start scout: send p1a(ballot_num) to its members"),
    DEFER_PROPOSAL = line("  start no commander for its slots until it adopts"),
    ON_CONFIGURATION_ADOPTED = header("when a configuration adopts ballot_num:"),
    ADOPTED_TWICE_CHECK = line("  if it has done so before: ignore it"),
    STEPPED_DOWN_CHECK = line("  if preempted since becoming active: ignore it"),
);

// Section 3 of the paper.
listing!(
    FAILURE_DETECTION,
    Some("Failure detection (the paper describes it in prose)"),
    WHILE_WAITING = header("leader, while neither active nor scouting:"),
    SEND_PING = line("  ping the rival, or all other leaders if none"),
    ON_PONG = header("on pong(b): if waiting on b: restart the timeout"),
    ON_TIMEOUT = header("when the timeout expires: start an election"),
    BACK_OFF_REMARK = line("  (with back-off, each preemption extends it)"),
);

/// Records the lines of pseudocode that `branch` ran. `before` is the leader before the step.
pub(crate) fn trace_branch(trace: &mut PseudocodeTrace<'_>, before: &Leader, branch: LeaderBranch) {
    match branch {
        LeaderBranch::SpawnScout { ballot } => {
            if let Action::Timeout(_) = trace.step.action {
                trace.record_lines(&[&ON_TIMEOUT]);
            }
            let values = match ballot.seqnum {
                0 => format!("ballot_num = {ballot} (initial)"),
                _ => format!("ballot_num := {ballot}"),
            };
            trace.record_lines(&[&START_ELECTION, &START_SCOUT]);
            trace.record_with_values(&NEXT_BALLOT, values);
        }
        LeaderBranch::ProposeNew { slot, command, .. } => {
            let active = before.active;
            trace_propose_check(trace, before, slot);
            let name = trace.view.command_name(command);
            trace.record_with_values(&RECORD_PROPOSAL, format!("slot {slot} := {name}"));
            trace.record_condition(&ACTIVE_CHECK, active, format!("active = {active}"));
        }
        LeaderBranch::ProposeSlotTaken { slot, .. } => trace_propose_check(trace, before, slot),
        LeaderBranch::Adopted { ballot } => {
            trace_adopted_check(trace, before, ballot);
            trace.record_lines(&[&PMAX, &START_COMMANDERS, &ACTIVATE]);
        }
        LeaderBranch::AdoptedStale { ballot } => trace_adopted_check(trace, before, ballot),
        LeaderBranch::AdoptedTwice { configuration } => {
            trace.record_lines(&[&ON_CONFIGURATION_ADOPTED]);
            trace.record_condition(&ADOPTED_TWICE_CHECK, true, configuration.to_string());
        }
        LeaderBranch::AdoptedAfterSteppingDown => {
            trace.record_lines(&[&ON_CONFIGURATION_ADOPTED]);
            trace.record_condition(&STEPPED_DOWN_CHECK, true, "active = false".to_owned());
        }
        LeaderBranch::Pmax { accepted, own } => trace_pmax(trace, accepted, own),
        LeaderBranch::Preempted { by } => {
            trace_preempted_check(trace, before, Some(by));
            trace.record_lines(&[&DEACTIVATE, &MONITOR_RIVAL]);
        }
        LeaderBranch::PreemptedStale { by } => trace_preempted_check(trace, before, by),
        LeaderBranch::PingSent { rival } => {
            trace.record_lines(&[&WHILE_WAITING]);
            trace.record_with_values(&SEND_PING, format!("ping({rival})"));
        }
        LeaderBranch::PongReceived { ballot, .. } => {
            let is_awaited = before.monitored_ballots(trace.context).contains(&ballot);
            trace.record_condition(&ON_PONG, is_awaited, format!("b = {ballot}"));
        }
        LeaderBranch::Learn { slot, known } => {
            trace.record_condition(
                &ON_LEARN,
                known.is_some(),
                trace.format_slot_entry(slot, known),
            );
        }
        LeaderBranch::PingIgnored => trace.record_lines(&[&ON_PING]),
        LeaderBranch::PingAnswered => trace.record_lines(&[&ON_PING, &SEND_PONG]),
        LeaderBranch::ScoutConfiguration { configuration, .. } => {
            let acceptors = comma_separated(trace.context.acceptors_of(configuration).iter());
            trace.record_lines(&[&UNADOPTED_CHECK]);
            trace.record_with_values(&SCOUT_CONFIGURATION, acceptors);
        }
        LeaderBranch::ProposalDeferred { .. } => {
            trace.record_lines(&[&UNADOPTED_CHECK, &DEFER_PROPOSAL]);
        }
        // This starts a commander, whose own branch records the lines.
        LeaderBranch::ProposalResumed { .. } => {}
    }
}

fn trace_propose_check(trace: &mut PseudocodeTrace<'_>, before: &Leader, slot: Slot) {
    let proposal = before.proposals.get(&slot).copied();
    let entry = trace.format_slot_entry(slot, proposal);
    trace.record_lines(&[&ON_PROPOSE]);
    trace.record_condition(&SLOT_FREE_CHECK, proposal.is_none(), entry);
}

fn trace_adopted_check(trace: &mut PseudocodeTrace<'_>, before: &Leader, ballot: Ballot) {
    let ballot_num = before.ballot_num;
    trace.record_lines(&[&ON_ADOPTED]);
    trace.record_ballot_comparison(&ADOPTED_CHECK, ballot, BallotOperator::Equal, ballot_num);
}

fn trace_preempted_check(trace: &mut PseudocodeTrace<'_>, before: &Leader, by: Option<Ballot>) {
    let ballot_num = before.ballot_num;
    trace.record_lines(&[&ON_PREEMPTED]);
    trace.record_ballot_comparison(&PREEMPTED_CHECK, by, BallotOperator::Greater, ballot_num);
}

fn trace_pmax(
    trace: &mut PseudocodeTrace<'_>,
    highest_vote: PValue,
    own_command: Option<CommandId>,
) {
    let PValue { slot, ballot, .. } = highest_vote;
    let name = trace.view.command_name(highest_vote.command);
    let values = match own_command {
        None => format!("slot {slot} := {name} from {ballot}"),
        Some(own_command) if own_command == highest_vote.command => {
            format!("slot {slot}: {name} from {ballot}")
        }
        Some(_) => format!("{} → {name} from {ballot}", trace.format_slot_entry(slot, own_command)),
    };
    trace.record_with_values(&PMAX, values);
}
