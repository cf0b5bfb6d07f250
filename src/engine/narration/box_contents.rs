//! The contents of a box: a leader's tally, what a process is waiting for, and its variables.

use std::fmt;

use super::phrases::join_with_and;
use super::roles::leader::beaten_vote;
use super::{HideableConcept, ViewOptions};
use crate::engine::protocol::{
    AcceptorId, HandlerBranch, Leader, LeaderBranch, MessageKind, PValue, PhaseRequest, ProcessId,
    Quorum,
};
use crate::engine::sim::{
    Action, ActionClass, Detail, Envelope, FieldValue, Notation, ProcessField, ProcessRef, State,
    Step, World, recent_process_fields,
};
use crate::engine::wording::{comma_separated, format_count};

/// The replies that a leader has received to one p1a or p2a.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Tally {
    /// What is being counted, such as `slot 2: L0 heard`, in ever shorter wordings.
    pub subjects: Vec<String>,
    /// The reply of each acceptor that was asked.
    pub replies: Vec<(AcceptorId, Reply)>,
    /// The number of replies that it takes, or `None` if that would give a bug away.
    pub needed: Option<usize>,
    /// Whether the last step changed one of the replies.
    pub has_changed: bool,
}

/// An acceptor's place in a [`Tally`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reply {
    /// It has promised or voted.
    Counted,
    /// Its reply has not arrived.
    Missing,
    /// Its rejection has just arrived.
    Rejected,
}

impl Tally {
    /// Returns the tally that `leader` shows in `state`, or `None` if it is counting nothing.
    ///
    /// That is the one to which `last_step` brought a reply, even if the reply finished it.
    /// Otherwise it is that of the election, or of the first slot that is waiting for votes.
    pub fn new(
        view: &ViewOptions,
        state: &State,
        last_step: Option<&Step>,
        leader: &Leader,
    ) -> Option<Self> {
        let updated = last_step.and_then(|step| Self::updated_by(view, step, leader));
        if updated.is_some() {
            return updated;
        }
        // The threads of an older ballot matter only if there are no others.
        let is_current = |pvalue: &&PValue| pvalue.ballot == leader.ballot_num;
        let mut pvalues = leader.commanders.keys();
        let pvalue = leader.commanders.keys().find(is_current).or_else(|| pvalues.next());
        let requests =
            [Some(PhaseRequest::P1a(leader.ballot_num)), pvalue.copied().map(PhaseRequest::P2a)];
        requests
            .into_iter()
            .flatten()
            .find_map(|request| Self::of_request(view, state, leader, request))
    }

    /// Returns the number of acceptors that have promised or voted.
    pub fn counted(&self) -> usize {
        let replies = self.replies.iter();
        replies.filter(|(_, reply)| *reply == Reply::Counted).count()
    }

    /// Returns `1 to go`, or `✓ enough` once the quorum is reached. Returns `None` if its size is
    /// withheld, or if a rejection has just arrived.
    pub fn progress(&self) -> Option<String> {
        if self.replies.iter().any(|(_, it)| *it == Reply::Rejected) {
            return None;
        }
        let (counted, needed) = (self.counted(), self.needed?);
        Some(if counted < needed {
            format!("{} to go", needed - counted)
        } else {
            "✓ enough".to_owned()
        })
    }

    /// Returns the tally to which `step` delivered a reply, including that reply.
    fn updated_by(view: &ViewOptions, step: &Step, leader: &Leader) -> Option<Self> {
        let Action::Deliver(Envelope { from, to, message }) = &step.action else {
            return None;
        };
        let is_for_leader = *to == leader.id.into();
        let request = message.phase_request().filter(|_| is_for_leader)?;
        // The leader ignores the outcome of an election that it has moved on from.
        if matches!(request, PhaseRequest::P1a(ballot) if ballot != leader.ballot_num) {
            return None;
        }
        let before = step.before.world.leader_state(leader.id);
        let before = Self::of_request(view, &step.before, before, request)?;
        let running = Self::of_request(view, &step.after, leader, request);
        let mut tally = running.clone().unwrap_or_else(|| before.clone());
        let mut replies = tally.replies.iter_mut();
        let (_, reply) = replies.find(|(acceptor, _)| *from == (*acceptor).into())?;
        // While the thread runs, its own count is the truth, whatever a bug has made of the reply.
        if message.is_rejection() {
            *reply = Reply::Rejected;
        } else if running.is_none() {
            *reply = Reply::Counted;
        }
        tally.has_changed = tally.replies != before.replies;
        Some(tally)
    }

    /// Returns `None` if no thread is counting the replies to `request`, or if the view hides them.
    fn of_request(
        view: &ViewOptions,
        state: &State,
        leader: &Leader,
        request: PhaseRequest,
    ) -> Option<Self> {
        let context = state.world.context();
        let shows = |field| {
            view.shows_concept(HideableConcept::Status) || view.shows_field(leader.id.into(), field)
        };
        let (quorum, subjects) = match request {
            PhaseRequest::P1a(ballot) if shows(ProcessField::Scouts) => {
                let scout = leader.scouts.get(&ballot)?;
                (scout.quorum(context), vec!["promises".to_owned()])
            }
            PhaseRequest::P2a(pvalue)
                if shows(ProcessField::Commanders)
                    && !view.hidden_messages.contains(&MessageKind::P2b) =>
            {
                let commander = leader.commanders.get(&pvalue)?;
                (commander.quorum(context), vote_subjects(state, leader, pvalue))
            }
            PhaseRequest::P1a(_) | PhaseRequest::P2a(_) => return None,
        };
        Some(Self {
            subjects,
            replies: replies_in(quorum),
            needed: (!view.hides_bug(context)).then(|| quorum.size()),
            has_changed: false,
        })
    }
}

/// Words the votes for `pvalue` so that a chosen slot that is proposed again doesn't seem to have reopened.
fn vote_subjects(state: &State, leader: &Leader, pvalue: PValue) -> Vec<String> {
    let PValue { slot, ballot, .. } = pvalue;

    // Phase 1 has then reported the command, so the leader knows that it is not new.
    let is_repeated = state.history().is_reproposal(pvalue);
    let wordings = if ballot != leader.ballot_num {
        [format!("slot {slot} votes in {ballot}"), format!("slot {slot} in {ballot}")]
    } else if is_repeated {
        [format!("slot {slot} again, votes"), format!("slot {slot} again")]
    } else {
        // The slot may be chosen before the leader has heard enough.
        [format!("slot {slot}: {} heard", leader.id), format!("slot {slot}")]
    };
    wordings.into()
}

fn replies_in(quorum: Quorum) -> Vec<(AcceptorId, Reply)> {
    let reply = |acceptor| {
        if quorum.replies().contains(acceptor) { Reply::Counted } else { Reply::Missing }
    };
    quorum.members().iter().map(|acceptor| (acceptor, reply(acceptor))).collect()
}

/// Writes the tally in words: `slot 2: L0 heard (1 to go): from A0; none yet from A1 and A2`.
impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let groups = [
            (Reply::Counted, "from"),
            (Reply::Rejected, "rejected by"),
            (Reply::Missing, "none yet from"),
        ];
        let mut clauses = Vec::new();
        for (kind, words) in groups {
            let replies = self.replies.iter().filter(|(_, reply)| *reply == kind);
            let acceptors = join_with_and(replies.map(|(acceptor, _)| acceptor));
            if !acceptors.is_empty() {
                clauses.push(format!("{words} {acceptors}"));
            }
        }
        f.write_str(&self.subjects[0])?;
        if let Some(progress) = self.progress() {
            write!(f, " ({progress})")?;
        }
        write!(f, ": {}", clauses.join("; "))
    }
}

/// Returns what else `process` is waiting for or has heard, in ever shorter wordings. There are
/// none if it is down or has nothing to say.
///
/// `last_step` is the step that led to `world`, if it is on screen.
pub fn process_status_wordings(
    view: &ViewOptions,
    world: &World,
    last_step: Option<&Step>,
    process: ProcessId,
) -> Vec<String> {
    let shows_status = view.shows_concept(HideableConcept::Status);
    let shows_reports = shows_status || view.shows_field(process, ProcessField::Scouts);
    let wordings = match world.process(process).filter(|_| world.is_up(process)) {
        Some(ProcessRef::Leader(leader)) if leader.state.is_scouting() && shows_reports => {
            let scout = leader.state.scouts.get(&leader.state.ballot_num);
            scout.and_then(|it| {
                reported_votes(view, &it.pvalues.iter().copied().collect::<Vec<_>>())
            })
        }
        Some(ProcessRef::Leader(leader)) if leader.state.active && shows_reports => last_step
            .filter(|step| step.action.envelope().is_some_and(|it| it.to == process))
            .and_then(|step| reason_for_pmax(view, step)),
        Some(ProcessRef::Leader(leader)) if shows_status => {
            let rival = leader.state.preempted_by;
            rival.map(|ballot| vec![format!("preempted by {ballot}")])
        }
        Some(ProcessRef::Replica(replica)) if shows_status && replica.state.awaits_decision() => {
            Some(vec![format!("waiting for slot {}", replica.state.slot_out)])
        }
        Some(ProcessRef::Acceptor(_)) => {
            last_step.and_then(|it| forgotten_votes(view, it, process))
        }
        Some(_) | None => None,
    };
    wordings.unwrap_or_default()
}

/// Marks the votes that a fault in `step` has erased, which would otherwise just vanish.
fn forgotten_votes(view: &ViewOptions, step: &Step, process: ProcessId) -> Option<Vec<String>> {
    let (ProcessId::Acceptor(id), ActionClass::Restart(_)) = (process, step.action.class()) else {
        return None;
    };
    let [before, after] = [&step.before, &step.after].map(|it| it.world.acceptor(id));
    let (lost, kept) = (&before?.state.accepted, &after?.state.accepted);
    let is_shown = view.shows_field(process, ProcessField::Accepted);
    let wordings = [
        comma_separated(lost.iter().map(|&it| view.pvalue_notation(it))),
        format_count(lost.len(), "vote", "votes"),
    ];
    (is_shown && kept.is_empty() && !lost.is_empty())
        .then(|| wordings.map(|votes| format!("✗ lost {votes}")).into())
}

/// The pvalues that the promises have reported are worth a line as long as there is only one slot.
fn reported_votes(view: &ViewOptions, pvalues: &[PValue]) -> Option<Vec<String>> {
    let (lowest, highest) = (pvalues.first()?, pvalues.last()?);
    if lowest.slot != highest.slot {
        return None;
    }
    let listed = comma_separated(pvalues.iter().map(|&pvalue| view.pvalue_notation(pvalue)));
    let command = view.command_name(highest.command);
    Some(vec![format!("reported: {listed}"), format!("knows of a vote for {command}")])
}

/// In the step that applies pmax, its reason stays on screen.
fn reason_for_pmax(view: &ViewOptions, step: &Step) -> Option<Vec<String>> {
    let highest = step.handler_branches().filter_map(|branch| match branch {
        HandlerBranch::Leader(LeaderBranch::Pmax { accepted, .. }) => Some(*accepted),
        _ => None,
    });
    let highest: Vec<_> = highest.collect();
    let beaten = beaten_report(view, step, &highest).unwrap_or_default();
    Some([beaten, reported_votes(view, &highest)?].concat())
}

/// Returns `⟨0.1, 0, A⟩ beats ⟨0.0, 0, B⟩` if pmax has picked the `highest` pvalue of the only slot
/// over reports of other commands.
fn beaten_report(view: &ViewOptions, step: &Step, highest: &[PValue]) -> Option<Vec<String>> {
    let [winner] = highest else {
        return None;
    };
    let beaten = &beaten_vote(step, *winner)?;
    let wordings = [Detail::Full, Detail::Compact].map(|detail| {
        let [winner, beaten] = [winner, beaten].map(|it| view.notation(detail).pvalue(*it));
        format!("{winner} beats {beaten}")
    });
    Some(wordings.into())
}

/// A formatted variable.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VisibleField {
    /// The variable.
    pub field: ProcessField,
    /// Whether it is displayed as a list rather than as a single value.
    pub is_list: bool,
    /// Its value, or the last entries of a list in order of slot and then ballot. The flag is
    /// `true` if the last step added or changed the entry.
    pub values: Vec<(String, bool)>,
    /// The value that the last step replaced, unless the variable is a list.
    pub replaced: Option<String>,
    /// What to add to the value if there is room. The slides' ballot `0` looks equal to `0.0`.
    pub remark: &'static str,
    /// Number of earlier entries that were left out of `values`.
    pub omitted: usize,
    /// Whether the process is down, and the variable was not on its disk.
    pub is_lost: bool,
}

impl VisibleField {
    /// Returns the index of the last of the values that the last step added or changed.
    pub fn last_changed_value(&self) -> Option<usize> {
        self.values.iter().rposition(|(_, is_new)| *is_new)
    }
}

/// Returns the fields of `process` that `view` shows, with at most `max_entries` entries per list.
///
/// Changes are marked relative to `before`, the world before the last step. The cost depends on
/// `max_entries`, not on the length of the lists.
pub fn visible_fields(
    view: &ViewOptions,
    before: Option<&World>,
    after: &World,
    process: ProcessId,
    max_entries: usize,
) -> Vec<VisibleField> {
    let notation = view.notation(Detail::Full);
    let [old_fields, new_fields] = [before.unwrap_or(after), after]
        .map(|world| recent_process_fields(world, process, max_entries));
    let mut fields = Vec::new();
    for (index, (field, new)) in new_fields.iter().enumerate() {
        let old = old_fields.get(index).map_or(new, |(_, old)| old);
        if !view.shows_in_box(process, *field) {
            continue;
        }
        let (is_list, omitted) = match new {
            FieldValue::List { omitted, .. } => (true, *omitted),
            _ => (false, 0),
        };
        let entries = new.entries().iter();
        let values = entries.map(|entry| format_entry(notation, entry, old.entries()));
        fields.push(VisibleField {
            field: *field,
            is_list,
            values: values.collect(),
            remark: if *new == FieldValue::Ballot(None) { " (none)" } else { "" },
            replaced: (!is_list && old != new).then(|| notation.value(old)),
            omitted,
            is_lost: !after.is_up(process) && !field.is_on_disk(after, process),
        });
    }
    fields
}

/// Returns the text of `entry`, and whether it is missing from `old`. A command that has replaced
/// another in its slot is written `⟨1, B → A⟩`.
fn format_entry(notation: Notation, entry: &FieldValue, old: &[FieldValue]) -> (String, bool) {
    if old.contains(entry) {
        return (notation.value(entry), false);
    }
    let replacement = old.iter().find_map(|earlier| match (earlier, entry) {
        (FieldValue::InSlot(old_slot, old), FieldValue::InSlot(slot, new)) if old_slot == slot => {
            let change = format!("{} → {}", notation.command(*old), notation.command(*new));
            Some(notation.tuple(&[slot.to_string(), change]))
        }
        _ => None,
    });
    (replacement.unwrap_or_else(|| notation.value(entry)), true)
}
