//! Status lines for a process's box: what it is counting or waiting for.

use crate::protocol::{
    AcceptorSet, Commander, Configuration, Leader, MessageKind, PValue, Phase, ProcessId, Replica,
    Scout,
};
use crate::sim::format::{comma_separated, format_count};
use crate::sim::{Detail, ProcessField, ProcessRef, World};

use super::phrases::{first_that_fits, format_n_more};
use super::view_options::ViewOptions;
use super::visibility::HideableConcept;

/// A leader's status lists at most this many commanders, and counts the rest.
const MAX_COMMANDER_LINES: usize = 5;

/// Returns the status lines of `process`, most important first, or none if it is down.
///
/// A line has a shorter wording if the full one is wider than `width` columns.
pub fn process_status_lines(
    view: &ViewOptions,
    world: &World,
    process: ProcessId,
    width: usize,
) -> Vec<String> {
    match world.process(process).filter(|_| world.is_up(process)) {
        Some(ProcessRef::Leader(leader)) => LeaderStatus {
            view,
            world,
            leader: &leader.state,
            width,
        }
        .lines(),
        _ if !view.shows_concept(HideableConcept::Status) => Vec::new(),
        Some(ProcessRef::Replica(replica)) if is_waiting_for_decision(&replica.state) => {
            vec![format!("waiting for slot {}", replica.state.slot_out)]
        }
        Some(ProcessRef::Client(client)) if !client.state.pending.is_empty() => {
            vec!["waiting for a response".to_owned()]
        }
        _ => Vec::new(),
    }
}

/// A replica waits for `slot_out` if it has an open proposal or knows a later decision.
pub(super) fn is_waiting_for_decision(replica: &Replica) -> bool {
    let knows_later_slot = replica.decisions.range(replica.slot_out..).next().is_some();
    knows_later_slot || !replica.proposals.is_empty()
}

#[derive(Clone, Copy)]
struct LeaderStatus<'a> {
    view: &'a ViewOptions,
    world: &'a World,
    leader: &'a Leader,
    width: usize,
}

impl LeaderStatus<'_> {
    fn lines(self) -> Vec<String> {
        let Self { view, leader, .. } = self;
        let shows = |field| {
            view.shows_concept(HideableConcept::Status) || view.shows_field(leader.id.into(), field)
        };
        // The scout of an older ballot can no longer make the leader active.
        let scout = leader.scouts.get(&leader.ballot_num);
        let mut lines = Vec::new();
        if let Some(scout) = scout
            && shows(ProcessField::Scouts)
        {
            lines.push(self.scout_line(scout));
            lines.extend(self.reported_vote_line(scout));
        }
        if shows(ProcessField::Commanders) && !view.hidden_messages.contains(&MessageKind::P2b) {
            lines.extend(self.commander_lines());
        }
        // A late rejection can name a rival while the leader's own election is still running.
        let is_idle = !leader.active && scout.is_none();
        if let Some(ballot) = leader.preempted_by
            && is_idle
            && view.shows_concept(HideableConcept::Status)
        {
            lines.push(format!("preempted by {ballot}"));
        }
        lines
    }

    fn scout_line(self, scout: &Scout) -> String {
        let [tally, short_tally] =
            self.replies_needed_labels(Phase::One, scout.configuration, scout.waitfor);
        let with_subject = format!("scout {} {tally}", self.leader.ballot_num);
        first_that_fits(self.width, [with_subject, tally, short_tally])
    }

    /// The reported command is worth a line as long as there is only one slot.
    fn reported_vote_line(self, scout: &Scout) -> Option<String> {
        let (lowest, highest) = (
            scout.pvalues.iter().next()?,
            scout.pvalues.iter().next_back()?,
        );
        if lowest.slot != highest.slot {
            return None;
        }
        let command = self.view.command_name(highest.command);
        let in_words = format!("knows of a vote for {command}");
        let label = |&pvalue| self.view.notation(Detail::Full).pvalue(pvalue);
        let pvalues = comma_separated(scout.pvalues.iter().map(label));
        let in_notation = format!("reported so far: {pvalues}");
        Some(first_that_fits(self.width, [in_notation, in_words]))
    }

    /// Lists commanders by slot, lowest first, because replicas are waiting for that one. Those of
    /// older ballots are included: they can still decide their slot.
    fn commander_lines(self) -> Vec<String> {
        let commanders = &self.leader.commanders;
        let listed = commanders.iter().take(MAX_COMMANDER_LINES);
        let mut lines: Vec<String> = listed
            .map(|(pvalue, commander)| self.commander_line(*pvalue, commander))
            .collect();
        let omitted = commanders.len() - lines.len();
        if omitted > 0 {
            lines.push(format!("+{omitted} more"));
        }
        lines
    }

    fn commander_line(self, pvalue: PValue, commander: &Commander) -> String {
        let PValue { slot, ballot, .. } = pvalue;
        let [tally, short_tally] =
            self.replies_needed_labels(Phase::Two, commander.configuration, commander.waitfor);
        let [long, short] = [&tally, &short_tally].map(|tally| format!("slot {slot} {tally}"));
        let mut in_slot = self.leader.commanders.range(PValue::range_for_slot(slot));
        if in_slot.all(|(other, _)| other.ballot == self.leader.ballot_num) {
            let in_full = format!("commander for {long}");
            return first_that_fits(self.width, [in_full, long, short, tally, short_tally]);
        }
        // Without its ballot, the line would contradict that of another commander for the slot.
        let in_full = format!("{long} in ballot {ballot}");
        let shorter = [long, short, short_tally].map(|text| format!("{text} in {ballot}"));
        first_that_fits(self.width, [in_full].into_iter().chain(shorter))
    }

    /// Returns `needs 1 more vote` and its short form, `needs 1 more`. Only the replies that have
    /// reached the leader count.
    fn replies_needed_labels(
        self,
        phase: Phase,
        configuration: Configuration,
        waitfor: AcceptorSet,
    ) -> [String; 2] {
        let context = self.world.context();
        let needed = context.effective_quorum(phase, configuration);
        let quorum = needed.waiting_for(waitfor);
        let received = quorum.replies().count();
        let (noun, nouns) = match phase {
            Phase::One => ("promise", "promises"),
            Phase::Two => ("vote", "votes"),
        };
        // A wrong quorum size would give away the bug that the learner is looking for.
        if needed != context.quorum(phase, configuration) && self.view.conceals_bug(context) {
            let has = format!("has {}", format_count(received, noun, nouns));
            return [format!("{has} so far"), has];
        }
        // A quorum that has just been lowered is noticed only with the next reply.
        let missing = quorum.missing().max(1);
        let replies = match received {
            0 => format_count(missing, noun, nouns),
            _ => format_n_more(missing, noun),
        };
        [format!("needs {replies}"), format!("needs {missing} more")]
    }
}
