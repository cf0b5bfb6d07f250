//! Mutation tests of the FAQ. If an entry's example run demonstrates a rule of Paxos, injecting a
//! bug that breaks the rule must make one of the entry's assertions fail.

use paxoscope::engine::protocol::Bug;
use paxoscope::lesson::format::{Lesson, Page, PageKind, PageStart};
use paxoscope::lesson::validate_lesson;

use crate::common::screen::lesson;

/// Every entry that has a run, with the bugs that break the rules it demonstrates. The list is
/// empty if the entry only defines terms, or if no bug breaks its rule.
#[rustfmt::skip]
const BUGS_BY_ENTRY: &[(&str, &[Bug])] = &[
    ("What does each role do?", &[]),
    ("Why have replicas as well as acceptors?", &[]),
    ("What are scouts and commanders?", &[]),
    ("What do p1a, p1b, p2a and p2b mean?", &[]),
    ("What are n_p, n_a and v_a called here?", &[]),
    ("Is this Multi-Paxos?", &[]),
    ("Can one server play several roles?", &[]),
    ("Can Paxos elect another service's leader?", &[]),
    ("Why does Paxos need a majority?", &[]),
    ("How many failures can Paxos tolerate?", &[]),
    ("Why is the number of acceptors odd?", &[Bug::HalfQuorum]),
    ("Why not wait for all the acceptors?", &[Bug::CommanderQuorum1]),
    ("Must both phases use the same acceptors?", &[]),
    ("Can a quorum be smaller than a majority?", &[Bug::ScoutQuorum1, Bug::IgnorePvalues]),
    ("Why is phase 1 needed?", &[Bug::ScoutQuorum1]),
    ("Why can phase 1 be skipped for later slots?", &[Bug::AcceptLower]),
    ("How is a leader elected?", &[Bug::ScoutQuorum1]),
    ("What if a p1b arrives late?", &[Bug::StaleP1b]),
    ("How are ballot numbers kept unique?", &[Bug::NoTiebreak]),
    ("How are ballots compared?", &[Bug::AdoptLower, Bug::NoTiebreak]),
    ("Why is the round compared before the id?", &[]),
    ("What exactly does an acceptor promise?", &[Bug::AcceptLower, Bug::HideAccepted, Bug::PromiseForgets]),
    ("What happens when a leader is preempted?", &[Bug::RejectionIsVote]),
    ("Can two leaders be active at once?", &[Bug::AcceptLower]),
    ("With one leader, why is Paxos needed?", &[Bug::IgnorePvalues, Bug::AcceptLower]),
    ("When is a command chosen?", &[Bug::CommanderQuorum1]),
    ("Why must a leader give up its own command?", &[Bug::PreferOwnProposal]),
    ("Why does pmax pick the highest ballot?", &[Bug::PmaxLowest, Bug::PmaxFirst]),
    ("Why not use the most reported command?", &[Bug::PmaxLowest]),
    ("When may a leader propose its own command?", &[Bug::AcceptLower]),
    ("What if only a minority accepts a command?", &[Bug::IgnorePvalues]),
    ("Can an acceptor accept two commands?", &[Bug::KeepFirstAccepted]),
    ("Can an acceptor accept A after B is chosen?", &[Bug::AcceptLower]),
    ("Do votes from different ballots add up?", &[Bug::PmaxLowest]),
    ("Why does an acceptor need two ballots?", &[Bug::RestampVotes]),
    ("Can an acceptor vote without a p1a?", &[Bug::AcceptNoRaise]),
    ("Who learns that a command is chosen?", &[Bug::CommanderQuorum1]),
    ("Why is Paxos safe?", &[Bug::AcceptLower, Bug::HideAccepted, Bug::IgnorePvalues, Bug::ScoutQuorum1]),
    ("What are Lamport's P2b and P2c?", &[Bug::IgnorePvalues, Bug::ScoutQuorum1]),
    ("What if the leader crashes?", &[Bug::IgnorePvalues, Bug::ScoutQuorum1]),
    ("What if an acceptor crashes?", &[Bug::ForgetAccepted, Bug::ForgetBallot]),
    ("What if a majority of the acceptors is down?", &[Bug::CommanderQuorum1, Bug::ForgetAccepted]),
    ("What does a crashed node miss?", &[]),
    ("What must be in stable storage?", &[Bug::ForgetBallot]),
    ("What if an acceptor loses its disk?", &[Bug::Amnesia]),
    ("What if an old leader comes back?", &[Bug::ReuseBallot]),
    ("What if a replica crashes or falls behind?", &[]),
    ("What if a node lies?", &[Bug::AcceptLower]),
    ("What if a message is lost?", &[]),
    ("What if messages are delayed or reordered?", &[Bug::AdoptLower]),
    ("What if a message is duplicated?", &[Bug::CountDuplicates]),
    ("What happens in a network partition?", &[Bug::CommanderQuorum1, Bug::AcceptLower]),
    ("Can leaders preempt each other forever?", &[Bug::AcceptLower, Bug::RejectionIsVote]),
    ("How is a leader's crash detected?", &[]),
    ("Does a phase 2 timeout need a new phase 1?", &[Bug::OverwriteProposal]),
    ("Can slots be decided out of order?", &[]),
    ("What if there is a gap in the log?", &[]),
    ("Can a no-op cause a command to be lost?", &[Bug::NoRepropose]),
    ("What if two commands compete for a slot?", &[Bug::OverwriteProposal, Bug::NoRepropose]),
    ("Can a command be performed twice?", &[Bug::NoDedup]),
    ("What if a client gets no response?", &[]),
    ("Can a client send several requests at once?", &[]),
    ("Do reads have to go through Paxos?", &[Bug::LocalReads]),
    ("Can I read from a majority of the acceptors?", &[]),
    ("How many round trips does a command take?", &[]),
    ("How do I add, remove or replace a node?", &[Bug::OldQuorumSize]),
    ("Why is a reconfiguration delayed by WINDOW?", &[Bug::ReconfigureAtOnce]),
    ("Must an acceptor keep every pvalue?", &[Bug::IgnorePvalues]),
    ("Does the log grow forever?", &[Bug::HideGcSlot]),
    ("Why are elections expensive with a long log?", &[Bug::HideAccepted]),
    ("How does Raft differ from Paxos?", &[Bug::IgnorePvalues]),
    ("Can a rejection be mistaken for a vote?", &[Bug::StaleP2b]),
    ("May a server apply its own vote on commit?", &[]),
];

#[test]
fn every_entry_with_a_run_is_listed_with_its_bugs() {
    let faq = lesson("faq");
    let entries = faq.pages.iter().filter(|page| page.is_faq_entry() && has_example_run(page));
    let titles: Vec<&str> = entries.map(|page| page.title.as_str()).collect();
    let listed_titles: Vec<&str> = BUGS_BY_ENTRY.iter().map(|(title, _)| *title).collect();
    assert_eq!(titles, listed_titles);
}

/// An entry with a run has assertions (`expect`), or plays the run in several parts (`stages`).
fn has_example_run(page: &Page) -> bool {
    let has_stages = matches!(&page.kind, PageKind::Demo { stages, .. } if !stages.is_empty());
    has_stages || !page.expect.is_empty()
}

#[test]
fn each_listed_bug_makes_an_assertion_of_its_entry_fail() {
    let faq = lesson("faq");
    let mut undetected_bugs = Vec::new();
    for (title, bugs) in BUGS_BY_ENTRY {
        let page = faq.pages.iter().find(|page| page.title.as_str() == *title);
        let page = page.expect(title);
        assert!(!fails_an_assertion(&faq, page.clone()), "{title}");
        for &bug in *bugs {
            if !fails_an_assertion(&faq, with_bug_toggled(page, bug)) {
                undetected_bugs.push(format!("{title} ({bug})"));
            }
        }
    }
    assert!(undetected_bugs.is_empty(), "{undetected_bugs:#?}");
}

/// Returns `page` with `bug` injected after its setup, or removed if the page already has that bug.
fn with_bug_toggled(page: &Page, bug: Bug) -> Page {
    let inject = format!("option bugs +{bug}");
    let starts_with_bug = matches!(&page.start, PageStart::NewRun(run) if run.options.has_bug(bug));
    let toggle = if starts_with_bug || page.setup.iter().any(|line| line.as_str() == inject) {
        format!("option bugs -{bug}")
    } else {
        inject
    };
    let mut page = page.clone();
    page.setup.push(ron::from_str(&format!("{toggle:?}")).unwrap());
    page
}

/// Returns `true` if an assertion of `page` is false.
///
/// A bug may make an action in a late stage of the run impossible. Validation then checks no
/// assertion, not even those of earlier stages. Stages are therefore removed from the end until an
/// assertion fails or no stage is left.
fn fails_an_assertion(faq: &Lesson, mut page: Page) -> bool {
    // Build a new lesson instead of cloning `faq`. A clone would keep the FAQ's long source, and
    // each error would parse that source again to find a line number.
    let mut lesson = Lesson::default();
    lesson.cluster = faq.cluster;
    lesson.setup.clone_from(&faq.setup);
    // An entry continues from the FAQ's first page or starts a new run, so it needs no other page.
    lesson.pages = vec![faq.pages[0].clone(), page.clone()];
    let errors = validate_lesson(&lesson).err().unwrap_or_default();
    let errors: String = errors.iter().map(ToString::to_string).collect();
    let has_false_assertion = errors.contains(", but it is ") || errors.contains(" in flight: ");
    if has_false_assertion {
        return true;
    }
    let PageKind::Demo { stages, .. } = &mut page.kind else {
        return false;
    };
    stages.pop().is_some() && fails_an_assertion(faq, page)
}
