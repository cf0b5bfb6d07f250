//! What somebody's own program did in a step, beside what the paper's process does there.

use std::cmp::Ordering;
use std::collections::BTreeSet;

use crate::protocol::{
    Acceptor, AcceptorId, Ballot, Choice, CommandId, Leader, LeaderId, Message, PValue, ProcessId,
    Slot, StudentProgram,
};
use crate::sim::format::ballot_num;
use crate::sim::{Action, Step};

use super::{ViewOptions, join_with_and};

/// What the program did, and what the paper's process does and why. `None` if that's the same, or does no harm.
pub fn sides(view: &ViewOptions, step: &Step) -> Option<[String; 2]> {
    let own = step.after.world.context().own.as_ref()?;
    let envelope = step.action.message()?;
    match envelope.to {
        ProcessId::Acceptor(id) => {
            let paper = step.replay_without_bugs()?;
            let acceptor = AcceptorSides {
                view,
                id,
                asker: envelope.from,
                before: &step.before.world.acceptor(id)?.state,
                yours: Outcome::of(step, id)?,
                paper: Outcome::of(&paper, id)?,
            };
            match &envelope.message {
                Message::P1a { ballot } => acceptor.promised(*ballot),
                Message::P2a { pvalue } => acceptor.accepted(*pvalue),
                _ => None,
            }
        }
        ProcessId::Leader(id) => chosen(view, own, step, id),
        _ => None,
    }
}

/// Whether an acceptor that has promised a ballot doesn't answer a leader with a lower one.
pub fn refuses_silently(own: &StudentProgram) -> bool {
    let [lower, higher] = [0, 1].map(|leader| Ballot {
        seqnum: 0,
        leader: LeaderId(leader),
    });
    let Some(promised) = own
        .0
        .handle(&Acceptor::default(), &Message::P1a { ballot: higher })
    else {
        return false;
    };
    let pvalue = PValue {
        slot: Slot(1),
        ballot: lower,
        command: CommandId(0),
    };
    [Message::P1a { ballot: lower }, Message::P2a { pvalue }]
        .iter()
        .filter_map(|question| own.0.handle(&promised.acceptor, question))
        .any(|refusal| refusal.answer.is_none())
}

/// What a program printed in this step.
pub fn printed(step: &Step) -> Option<String> {
    let own = step.after.world.context().own.as_ref()?;
    let envelope = step.action.message()?;
    let printed = match envelope.to {
        ProcessId::Acceptor(id) if !own.0.leads() => {
            let before = &step.before.world.acceptor(id)?.state;
            own.0.handle(before, &envelope.message)?.printed
        }
        ProcessId::Leader(id) if own.0.leads() => choices(own, step, id)
            .into_iter()
            .map(|asked| asked.choice.printed)
            .collect(),
        _ => return None,
    };
    (!printed.trim().is_empty()).then(|| printed.trim_end().to_owned())
}

/// What an acceptor said, and what it was like afterwards.
struct Outcome<'a> {
    after: &'a Acceptor,
    /// Its answer, if it gave one: a ballot, or none if it has promised nothing yet.
    #[allow(clippy::option_option)]
    says: Option<Option<Ballot>>,
    reports: BTreeSet<PValue>,
}

impl<'a> Outcome<'a> {
    fn of(step: &'a Step, id: AcceptorId) -> Option<Self> {
        let mut outcome = Self {
            after: &step.after.world.acceptor(id)?.state,
            says: None,
            reports: BTreeSet::new(),
        };
        for answer in step.sent() {
            outcome.says = match &answer.message {
                Message::P1b {
                    ballot_num,
                    accepted,
                    ..
                } => {
                    outcome.reports.clone_from(accepted);
                    Some(*ballot_num)
                }
                Message::P2b { ballot_num, .. } => Some(*ballot_num),
                _ => None,
            };
        }
        Some(outcome)
    }

    /// Whether it says yes to a leader that asks in this ballot.
    fn is_yes(&self, ballot: Ballot) -> bool {
        self.says == Some(Some(ballot))
    }
}

/// An acceptor in one step, as the program played it and as the paper's does.
struct AcceptorSides<'a> {
    view: &'a ViewOptions,
    id: AcceptorId,
    asker: ProcessId,
    before: &'a Acceptor,
    yours: Outcome<'a>,
    paper: Outcome<'a>,
}

impl AcceptorSides<'_> {
    fn promised(&self, ballot: Ballot) -> Option<[String; 2]> {
        let id = self.id;
        let promised = ballot_num(self.before.ballot_num);
        let compared = self.compared(ballot);
        match (self.yours.is_yes(ballot), self.paper.is_yes(ballot)) {
            (true, true) => self.hidden(ballot).or_else(|| self.remembered()),
            (false, false) => self.remembered(),
            (is_yes, _) => {
                let did = if is_yes {
                    format!("{id} promised {ballot}.")
                } else {
                    self.said_no()
                };
                let answer = ballot_num(self.paper.after.ballot_num);
                let rule = format!("{id} promises only ballots above its ballot_num, {promised}.");
                Some([
                    did,
                    format!(
                        "{rule} {compared} So {id} answers {answer}, and what it has accepted."
                    ),
                ])
            }
        }
    }

    fn accepted(&self, pvalue: PValue) -> Option<[String; 2]> {
        let id = self.id;
        let ballot = pvalue.ballot;
        let command = self.view.command_name(pvalue.command);
        let is_kept = self.yours.after.accepted.contains(&pvalue);
        let promised = ballot_num(self.before.ballot_num);
        let (did, does) = match (self.yours.is_yes(ballot), self.paper.is_yes(ballot)) {
            // To accept in a higher ballot is as good as to promise it first.
            (true, false) if is_kept && self.before.ballot_num < Some(ballot) => {
                return self.forgotten();
            }
            (true, false) => {
                let did = if is_kept {
                    format!("{id} accepted {command}.")
                } else {
                    format!("{id} answered {ballot}, and that means yes. But it kept nothing.")
                };
                (did, format!("refuses {command}, and answers {promised}"))
            }
            (false, true) => {
                let does = format!("accepts {command}, and answers {promised}");
                (self.said_no(), does)
            }
            (true, true) if !is_kept => (
                format!("{id} said yes, but didn't keep {command}."),
                format!("puts {command} into accepted"),
            ),
            _ => return self.remembered(),
        };
        let nothing_yet = match self.before.ballot_num {
            None => " (nothing promised yet)",
            Some(_) => "",
        };
        let rule = format!("{id} accepts only in its ballot_num, {promised}{nothing_yet}.");
        let is_that_one = if Some(ballot) == self.before.ballot_num {
            "is that one"
        } else {
            "isn't that one"
        };
        let compared = format!("{}'s {ballot} {is_that_one}.", self.asker);
        Some([did, format!("{rule} {compared} So {id} {does}.")])
    }

    /// `L0's 0.0 is lower.`
    fn compared(&self, ballot: Ballot) -> String {
        let compared = match Some(ballot).cmp(&self.before.ballot_num) {
            Ordering::Less => "lower",
            Ordering::Equal => "equal",
            Ordering::Greater => "higher",
        };
        format!("{}'s {ballot} is {compared}.", self.asker)
    }

    /// It said no where the paper's acceptor says yes.
    fn said_no(&self) -> String {
        let id = self.id;
        match self.yours.says {
            None => format!("{id} gave no answer, and that means no."),
            Some(ballot) => format!("{id} answered {}, and that means no.", ballot_num(ballot)),
        }
    }

    /// Its promise doesn't tell all that it has accepted.
    fn hidden(&self, ballot: Ballot) -> Option<[String; 2]> {
        let Self { id, asker, .. } = self;
        let reports = &self.yours.reports;
        let hidden = self.pvalues(self.paper.reports.difference(reports))?;
        let reported = match self.pvalues(reports) {
            Some(reported) => format!("only {reported}"),
            None => "nothing that it has accepted".to_owned(),
        };
        Some([
            format!("{id} promised {ballot}, and reported {reported}."),
            format!("{id} reports all that it has accepted: {asker} must hear of {hidden}."),
        ])
    }

    /// It no longer remembers what it has accepted.
    fn forgotten(&self) -> Option<[String; 2]> {
        let id = self.id;
        let kept = &self.yours.after.accepted;
        let lost = self.pvalues(self.paper.after.accepted.difference(kept))?;
        Some([
            format!("{id} no longer remembers that it has accepted {lost}."),
            format!("{id} keeps all that it has accepted: the next leader must hear of {lost}."),
        ])
    }

    /// The answer was right, but not what it remembers.
    fn remembered(&self) -> Option<[String; 2]> {
        let forgotten = self.forgotten();
        if forgotten.is_some() {
            return forgotten;
        }
        let id = self.id;
        let [yours, paper] = [self.yours.after, self.paper.after];
        if yours.ballot_num != paper.ballot_num {
            let [wrong, right] = [yours, paper].map(|acceptor| ballot_num(acceptor.ballot_num));
            let said = match self.yours.says {
                Some(Some(says)) => format!("{id} answered {says}, but "),
                _ => format!("{id} gave no answer, and "),
            };
            return Some([
                format!("{said}its ballot_num is {wrong} now."),
                format!(
                    "{id} has ballot_num {right}: that's the highest ballot that it has promised."
                ),
            ]);
        }
        let more = self.pvalues(yours.accepted.difference(&paper.accepted))?;
        Some([
            format!("{id} refused, but put {more} into accepted."),
            format!("{id} keeps only what it accepts."),
        ])
    }

    /// `A in 0.0 and C in 0.0 for slot 2`; `None` if there are none.
    fn pvalues<'a>(&self, pvalues: impl IntoIterator<Item = &'a PValue>) -> Option<String> {
        let mut texts = Vec::new();
        for PValue {
            ballot,
            slot,
            command,
        } in pvalues
        {
            let command = self.view.command_name(*command);
            texts.push(match slot.0 {
                1 => format!("{command} in {ballot}"),
                _ => format!("{command} in {ballot} for slot {slot}"),
            });
        }
        (!texts.is_empty()).then(|| join_with_and(texts))
    }
}

/// What a leader was asked for one slot, and its choice.
struct AskedFor {
    wanted: Option<CommandId>,
    /// In the order in which the program got it.
    accepted: Vec<PValue>,
    choice: Choice,
}

/// What an own leader chose in this step, if it was elected in it.
fn choices(own: &StudentProgram, step: &Step, id: LeaderId) -> Vec<AskedFor> {
    let before: Option<&Leader> = step.before.world.leader(id).map(|node| &*node.state);
    let (Some(before), Action::Deliver(envelope)) = (before, &step.action) else {
        return Vec::new();
    };
    let Message::P1b { accepted, to, .. } = &envelope.message else {
        return Vec::new();
    };
    let is_elected = step
        .after
        .world
        .leader(id)
        .is_some_and(|node| node.state.active);
    let Some(scout) = before
        .scouts
        .get(to)
        .filter(|_| is_elected && !before.active)
    else {
        return Vec::new();
    };
    let heard: BTreeSet<PValue> = scout.pvalues.union(accepted).copied().collect();
    let slots: BTreeSet<_> = heard.iter().map(|pvalue| pvalue.slot).collect();
    let mut choices = Vec::new();
    for slot in slots {
        let wanted = before.proposals.get(&slot).copied();
        let accepted = heard
            .iter()
            .filter(|pvalue| pvalue.slot == slot)
            .copied()
            .collect();
        if let Some((accepted, choice)) = own.choice(wanted, accepted) {
            choices.push(AskedFor {
                wanted,
                accepted,
                choice,
            });
        }
    }
    choices
}

fn chosen(
    view: &ViewOptions,
    own: &StudentProgram,
    step: &Step,
    id: LeaderId,
) -> Option<[String; 2]> {
    if !own.0.leads() {
        return None;
    }
    let is_wrong = |asked: &AskedFor| {
        asked
            .accepted
            .iter()
            .max()
            .is_some_and(|highest| highest.command != asked.choice.command)
    };
    let AskedFor {
        wanted,
        accepted,
        choice,
    } = choices(own, step, id).into_iter().find(is_wrong)?;
    let highest = accepted.iter().max()?;
    let quoted = |command: CommandId| format!("\"{command}\"");
    let pairs: Vec<String> = accepted
        .iter()
        .map(|pvalue| {
            let Ballot { seqnum, leader } = pvalue.ballot;
            format!("(({seqnum}, {}), {})", leader.0, quoted(pvalue.command))
        })
        .collect();
    let wanted = wanted.map_or_else(|| "None".to_owned(), quoted);
    let yours = format!(
        "choose({wanted}, [{}]) returned {}.",
        pairs.join(", "),
        quoted(choice.command)
    );
    let right = view.command_name(highest.command);
    let why = if accepted.len() > 1 {
        format!("{} is the highest ballot reported", highest.ballot)
    } else {
        "it was accepted, and may be chosen already".to_owned()
    };
    Some([yours, format!("{id} must ask for {right}: {why}.")])
}
