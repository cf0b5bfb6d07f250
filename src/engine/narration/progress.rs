//! Puts a [`ProgressVerdict`] into words: whether the cluster can still decide commands, what
//! blocks it, and what the user can do about that.

use std::time::Duration;

use itertools::Itertools;

use super::cluster_notes::{describe_unreachable, describe_wait};
use crate::engine::protocol::{LeaderId, Phase, ProcessId, QuorumTally};
use crate::engine::sim::{
    Action, Clock, NewCommandBlocker, OptionChange, ProgressVerdict, Repair, SetChange, State,
    WaitForReply, World,
};
use crate::engine::wording::{format_count, join_with_and, join_with_or};

/// Returns a long and a short description of `progress`: `may stall: L0 and L1 compete`, and
/// `may stall`.
pub(crate) fn progress_wordings(world: &World, progress: &ProgressVerdict) -> [String; 2] {
    let (verdict, cause) = match progress {
        ProgressVerdict::CanDecide => return ["can decide"; 2].map(String::from),
        ProgressVerdict::Duel(elections, slot) => {
            ("duel", format!("{elections} elections, slot {slot} undecided"))
        }
        ProgressVerdict::AtRisk(blocker) if blocker.stalled_slot().is_some() => {
            ("stalled", summarize_blocker(world, blocker))
        }
        ProgressVerdict::AtRisk(blocker) => ("may stall", summarize_blocker(world, blocker)),
        // Say "new commands", because a command that is already under way may still be decided.
        ProgressVerdict::Stuck(blocker) => {
            ("new commands stuck", summarize_blocker(world, blocker))
        }
    };
    [format!("{verdict}: {cause}"), verdict.to_owned()]
}

fn summarize_blocker(world: &World, blocker: &NewCommandBlocker) -> String {
    match *blocker {
        NewCommandBlocker::Loss(percent) => format!("{percent}% of messages are lost"),
        NewCommandBlocker::NoLeader => "no leader is up".to_owned(),
        NewCommandBlocker::NoQuorum(_, phase, quorum) => {
            let running = quorum.with_replies_where(|acceptor| world.is_up(acceptor.into()));
            let is_current = quorum.members() == world.current_acceptors();
            let acceptors = if is_current { "acceptors" } else { "new acceptors" };
            match (phase, running.replies().count(), quorum.members().count()) {
                (Phase::One, ..) => format!("an election needs {} {acceptors}", quorum.size()),
                _ if running.is_reached() => "no leader has a quorum".to_owned(),
                (_, up, all) if up == all => format!("leaders wait for {} votes", quorum.size()),
                (_, 0, _) => format!("no {acceptors} are up"),
                (_, 1, all) => format!("1 of {all} {acceptors} is up"),
                (_, up, all) => format!("{up} of {all} {acceptors} are up"),
            }
        }
        NewCommandBlocker::NoReplica(leader) => format!("{leader} has no replica"),
        NewCommandBlocker::ReplicaBehind(replica) => format!("{replica} is too far behind"),
        NewCommandBlocker::NoClient(replica) => format!("{replica} has no client"),
        NewCommandBlocker::CommanderExited(leader, slot) => {
            format!("{leader} gave up on slot {slot}")
        }
        NewCommandBlocker::VoteRefused(acceptor, _) => format!("{acceptor} won't vote again"),
        NewCommandBlocker::DefersToBlockedLeader(.., ref cause) => match **cause {
            NewCommandBlocker::NoQuorum(rival, ..) => format!("{rival} has no quorum"),
            ref cause => summarize_blocker(world, cause),
        },
        NewCommandBlocker::CompetingLeaders(leader, rival) => {
            format!("{leader} and {rival} compete")
        }
        NewCommandBlocker::LivenessRuleDisabled => "a rule is off".to_owned(),
    }
}

fn describe_blocker(world: &World, blocker: &NewCommandBlocker) -> String {
    let needs = |process: ProcessId, role: &str, peers: Vec<ProcessId>| {
        format!("{process} needs {role}, but {}.", describe_unreachable(world, process, &peers))
    };
    let cluster = world.cluster();
    match *blocker {
        NewCommandBlocker::Loss(percent) => {
            format!("The network loses {percent}% of all messages.")
        }
        NewCommandBlocker::LivenessRuleDisabled => {
            "A rule that progress depends on is turned off.".to_owned()
        }
        NewCommandBlocker::NoLeader => "Nothing can be decided without a leader.".to_owned(),
        NewCommandBlocker::NoQuorum(leader, phase, quorum) => {
            describe_missing_quorum(world, leader, phase, quorum)
        }
        NewCommandBlocker::NoReplica(leader) => {
            needs(leader.into(), "a replica", cluster.replicas().map_into().collect())
        }
        NewCommandBlocker::NoClient(replica) => {
            needs(replica.into(), "a client", cluster.clients().map_into().collect())
        }
        NewCommandBlocker::ReplicaBehind(replica) => {
            format!("{replica} missed old decisions, and can't reach a replica that has them.")
        }
        NewCommandBlocker::CommanderExited(leader, slot) => {
            format!("{leader}'s commander has given up on slot {slot}, and the log can't skip it.")
        }
        NewCommandBlocker::VoteRefused(acceptor, slot) => {
            format!("Slot {slot} needs {acceptor}'s vote, but {acceptor} keeps its first one.")
        }
        NewCommandBlocker::DefersToBlockedLeader(leader, rival, ref cause) => format!(
            "{} {leader} won't take over while {rival} answers its pings.",
            describe_blocker(world, cause)
        ),
        NewCommandBlocker::CompetingLeaders(leader, rival) => {
            format!("{leader} and {rival} may keep preempting each other.")
        }
    }
}

fn describe_missing_quorum(
    world: &World,
    leader: LeaderId,
    phase: Phase,
    quorum: QuorumTally,
) -> String {
    let replies = match phase {
        Phase::One => format_count(quorum.size(), "promise", "promises"),
        Phase::Two => format_count(quorum.size(), "acceptor", "acceptors"),
    };
    let unreachable = quorum.waitfor().iter().map_into().collect_vec();
    format!(
        "{leader} needs {replies}, but {}.",
        describe_unreachable(world, leader.into(), &unreachable)
    )
}

/// Returns a sentence that says which repair `state` needs, if any: `To go on, restart A0 or A1.`
pub(crate) fn repair_advice(state: &State, clock: Option<&Clock>) -> Option<String> {
    let (actions, join): (_, fn(Vec<String>) -> String) = match Repair::find(state, clock)? {
        Repair::AnyOf(actions) => (actions, join_with_or),
        Repair::AllOf(actions) => (actions, join_with_and),
    };
    let by_verb = actions.iter().filter_map(verb_and_object).chunk_by(|(verb, _)| *verb);
    let clauses = by_verb.into_iter().map(|(verb, repairs)| {
        format!("{verb} {}", join(repairs.map(|(_, object)| object).collect()))
    });
    Some(format!("To go on, {}.", join(clauses.collect())))
}

fn verb_and_object(repair: &Action) -> Option<(&'static str, String)> {
    Some(match repair {
        Action::Restart(machine) => ("restart", machine.to_string()),
        Action::Heal => ("heal", "the network".to_owned()),
        Action::StartElection(leader) => ("elect", leader.to_string()),
        Action::SetOption(OptionChange::Bugs(SetChange::Remove(bug))) => {
            ("turn off", bug.to_string())
        }
        _ => return None,
    })
}

/// Explains why a run without a [`Clock`] has no next step. Returns `None` if no process is
/// waiting.
///
/// The explanation names the fault that blocks the whole cluster. If there is no such fault, it
/// says what one process is waiting for.
pub fn untimed_stall_reason(state: &State) -> Option<String> {
    let world = &state.world;
    Some(match ProgressVerdict::of(state, None).structural_blocker() {
        Some(blocker) => describe_blocker(world, blocker),
        None => describe_wait(world, &WaitForReply::find(world)?),
    })
}

/// Explains why a run with a [`Clock`] completes no commands at `now`, even if the stall is
/// temporary.
pub fn timed_stall_reason(state: &State, clock: &Clock, now: Duration) -> Option<String> {
    let world = &state.world;
    if !clock.is_stalled(now) {
        return None;
    }
    let progress = ProgressVerdict::of(state, Some(clock));
    if let Some(blocker) = progress.structural_blocker() {
        return Some(describe_blocker(world, blocker));
    }
    if let ProgressVerdict::Duel(..) = progress {
        return Some("The leaders keep preempting each other.".to_owned());
    }
    let wait = clock.diagnose_stall(world, now)?;
    let text = describe_wait(world, &wait);
    Some(match clock.settings().loss_percent {
        loss @ 1.. if !wait.needs_intervention() => {
            format!("{text} {}", describe_blocker(world, &NewCommandBlocker::Loss(loss)))
        }
        _ => text,
    })
}
