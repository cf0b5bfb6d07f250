//! The search and its sentences, with programs that are written here.

use std::sync::Arc;
use std::sync::mpsc::channel;

use paxoscope::app::{CheckerEvent, Layer, StudentCheckScreen};
use paxoscope::checker::{Harm, Refutation, WrongRun};
use paxoscope::protocol::{
    Acceptor, Ballot, Choice, CommandId, Message, PValue, Program, StudentProgram, Turn,
};

use crate::common::screen::Screen;

/// Handles a message by changing the acceptor, and returns the ballot of the answer.
type Handle<T> = fn(&mut Acceptor, T) -> Option<Ballot>;

#[derive(Clone, Copy)]
enum Written {
    Acceptor(Handle<Ballot>, Handle<PValue>),
    Leader(fn(Option<CommandId>, &[PValue]) -> CommandId),
}

impl Program for Written {
    fn leads(&self) -> bool {
        matches!(self, Self::Leader(_))
    }

    fn handle(&self, acceptor: &Acceptor, message: &Message) -> Option<Turn> {
        let Self::Acceptor(p1a, p2a) = self else {
            panic!("a leader's program was asked for what acceptors do");
        };
        let mut acceptor = acceptor.clone();
        let answer = match *message {
            Message::P1a { ballot } => Message::P1b {
                ballot_num: p1a(&mut acceptor, ballot),
                accepted: Arc::clone(&acceptor.accepted),
                to: ballot,
            },
            Message::P2a { pvalue } => Message::P2b {
                ballot_num: p2a(&mut acceptor, pvalue),
                to: pvalue,
            },
            _ => return None,
        };
        Some(Turn {
            acceptor,
            answer: Some(answer),
            printed: String::new(),
        })
    }

    fn choose(&self, wanted: Option<CommandId>, accepted: &[PValue]) -> Option<Choice> {
        let Self::Leader(choose) = self else {
            return None;
        };
        Some(Choice {
            command: choose(wanted, accepted),
            printed: String::new(),
        })
    }

    fn fault(&self) -> Option<String> {
        None
    }
}

fn promise(acceptor: &mut Acceptor, ballot: Ballot) -> Option<Ballot> {
    acceptor.ballot_num = acceptor.ballot_num.max(Some(ballot));
    acceptor.ballot_num
}

fn accept(acceptor: &mut Acceptor, pvalue: PValue) -> Option<Ballot> {
    if acceptor.ballot_num == Some(pvalue.ballot) {
        Arc::make_mut(&mut acceptor.accepted).insert(pvalue);
    }
    acceptor.ballot_num
}

/// Accepts in the ballot that it has promised, and in higher ones.
fn accept_from(acceptor: &mut Acceptor, pvalue: PValue) -> Option<Ballot> {
    if acceptor.ballot_num > Some(pvalue.ballot) {
        return acceptor.ballot_num;
    }
    Arc::make_mut(&mut acceptor.accepted).insert(pvalue);
    Some(pvalue.ballot)
}

fn highest(_: Option<CommandId>, accepted: &[PValue]) -> CommandId {
    accepted.iter().max().unwrap().command
}

/// Each mistake of these tests is found in so many states.
const ENOUGH: usize = 3_000;

/// The wrong run, if there is one.
fn refute(written: Written) -> (Option<WrongRun>, StudentProgram) {
    let own = StudentProgram(Arc::new(written));
    let mut search = Refutation::new(own.clone()).unwrap();
    let mut wrong = None;
    while wrong.is_none() && search.states() < ENOUGH {
        wrong = search.advance(100);
    }
    (wrong, own)
}

/// What is said of the step that spoiled the run.
fn told(written: Written) -> [String; 2] {
    let (wrong, own) = refute(written);
    let told = StudentCheckScreen::told(wrong.unwrap(), own);
    let lines: Vec<&str> = told.lines().collect();
    let [headline, yours, paper] = lines.try_into().unwrap();
    assert!(headline.starts_with("One slot gets two commands"));
    [yours, paper].map(str::to_owned)
}

#[test]
fn the_papers_programs_are_right() {
    for paper in [Written::Acceptor(promise, accept), Written::Leader(highest)] {
        assert_eq!(refute(paper).0, None);
    }
}

/// The page of a program of which this was reported.
fn page_after(report: CheckerEvent) -> Screen {
    let (reporter, reports) = channel();
    reporter.send(report).unwrap();
    let page = StudentCheckScreen::new("acceptor.py".to_owned(), false, reports).unwrap();
    Screen::of(Layer::StudentCheck(page))
}

/// What the page of a program says once no run went wrong.
fn praised(written: Written) -> String {
    let own = StudentProgram(Arc::new(written));
    let screen = page_after(CheckerEvent::Passed(100_000, own));
    let Layer::StudentCheck(page) = screen.app.top_layer() else {
        panic!("the page was closed");
    };
    format!("{} {}", page.headline(), page.text().join(" "))
}

/// Promises each ballot, and keeps the last one.
fn promise_all(acceptor: &mut Acceptor, ballot: Ballot) -> Option<Ballot> {
    acceptor.ballot_num = Some(ballot);
    acceptor.ballot_num
}

#[test]
fn the_mistake_is_shown_again_at_the_end_of_the_run() {
    let (wrong, own) = refute(Written::Acceptor(promise_all, accept));
    let mut screen = page_after(CheckerEvent::Wrong(wrong.unwrap(), own));
    let mistake = "Yours did harm at step 8: A1 promised 0.0.";
    // At this size a notice beside the headline once took the place of all that.
    screen.shows(mistake).press("x").shows(mistake);
    screen.press("space");
    while screen.play().shown().is_none() {
        screen.press("space");
    }
    screen.shows("Two commands are chosen").shows(mistake);
}

#[test]
fn a_program_that_passes_is_told_what_to_write_next() {
    let said = praised(Written::Leader(highest));
    assert!(said.starts_with("Your leader passes"), "{said}");
    assert!(said.contains("paxoscope lesson whole-program"), "{said}");
    let said = praised(Written::Acceptor(promise, accept));
    assert!(said.starts_with("Your acceptor passes"), "{said}");
    assert!(said.contains("paxoscope own leader.py"), "{said}");
}

#[test]
fn an_acceptor_that_never_promises_is_refuted() {
    let refuses_all = Written::Acceptor(|acceptor, _| acceptor.ballot_num, accept);
    let (wrong, _) = refute(refuses_all);
    assert_eq!(wrong.unwrap().harm, Harm::StaysEmpty);
}

#[test]
fn the_step_that_spoiled_it_is_named_with_the_reason() {
    let accepts_all = Written::Acceptor(promise, |acceptor, pvalue| {
        Arc::make_mut(&mut acceptor.accepted).insert(pvalue);
        Some(pvalue.ballot)
    });
    let [yours, paper] = told(accepts_all);
    assert_eq!(yours, "Yours did harm at step 12: A1 accepted A.");
    assert_eq!(
        paper,
        "In the paper: A1 accepts only in its ballot_num, 0.1. L0's 0.0 isn't that one. So A1 refuses A, and answers 0.1."
    );
}

#[test]
fn a_lowered_promise_is_named_and_not_what_it_leads_to() {
    let [yours, _] = told(Written::Acceptor(promise_all, accept_from));
    assert_eq!(yours, "Yours did harm at step 4: A1 promised 0.0.");
}

#[test]
fn a_promise_that_was_forgotten_is_named_and_not_what_it_leads_to() {
    let [yours, _] = told(Written::Acceptor(|_, ballot| Some(ballot), accept_from));
    assert_eq!(
        yours,
        "Yours did harm at step 3: A1 answered 0.1, but its ballot_num is 0 now."
    );
}

#[test]
fn an_answer_that_means_yes_is_told() {
    let refuses_with_yes = Written::Acceptor(promise, |acceptor, pvalue| {
        accept(acceptor, pvalue);
        Some(pvalue.ballot)
    });
    let [yours, _] = told(refuses_with_yes);
    assert_eq!(
        yours,
        "Yours did harm at step 6: A2 answered 0.0, and that means yes. But it kept nothing."
    );
}

#[test]
fn a_leader_hears_reports_in_the_order_in_which_it_goes_wrong() {
    let accepted = |round, command| PValue {
        slot: paxoscope::protocol::Slot(1),
        ballot: Ballot {
            seqnum: round,
            leader: paxoscope::protocol::LeaderId(0),
        },
        command: CommandId(command),
    };
    let reports = vec![accepted(0, 0), accepted(1, 1)];
    let asks_for = |choose| {
        let own = StudentProgram(Arc::new(Written::Leader(choose)));
        own.choice(None, reports.clone()).unwrap().1.command
    };
    assert_eq!(asks_for(|_, accepted| accepted[0].command), CommandId(0));
    assert_eq!(
        asks_for(|_, accepted| accepted[accepted.len() - 1].command),
        CommandId(0)
    );
    assert_eq!(asks_for(highest), CommandId(1));
}
