//! `B` continues the run on screen until agreement is broken, if the model checker finds a short
//! way to do that. Otherwise it opens a stored counterexample, which `counterexamples.rs` covers.

use itertools::{Itertools, iproduct};
use paxoscope::engine::protocol::{Bug, Cluster, Slot};
use paxoscope::engine::sim::{Action, ActionKind, Step};
use paxoscope::engine::syntax::format_action;
use paxoscope::engine::timeline::RunTree;
use paxoscope::tui::app::{Key, Overlay, Session};

use super::counterexamples::assert_is_harmed;
use crate::common::random_run::Schedule;
use crate::common::screen::Tui;
use crate::tui::fixtures::{page, sandbox, slide};
use crate::{assert_default_seeds_cover, sample_in_debug_build, scaled_case_count, seeds};

const FOUND_NOTICE: &str = "Your own run goes on from here.";
const STORED_NOTICE: &str = "This is a stored run, not yours.";

/// A way to break a rule of Paxos.
#[derive(Clone, Copy, Debug)]
enum Breach {
    Bug(Bug),
    /// Keys that shrink a quorum in the options menu.
    Quorum(&'static str),
    /// Actions for the command line, and the bug that does the same harm.
    Storage(&'static str, Bug),
}

impl Breach {
    fn all() -> Vec<Self> {
        let others = [
            Self::Quorum("o down left enter"),
            Self::Quorum("o down down left enter"),
            Self::Storage("wipe A0", Bug::Amnesia),
            Self::Storage("option stable -acceptor.accepted", Bug::ForgetAccepted),
            Self::Storage("option stable -acceptor.ballot_num", Bug::ForgetBallot),
            Self::Storage("option stable -leader.ballot_num", Bug::ReuseBallot),
        ];
        Bug::ALL.iter().copied().map(Self::Bug).chain(others).collect()
    }

    fn commit(self, tui: &mut Tui) {
        match self {
            Self::Bug(bug) => tui.apply(&format!("option bugs +{bug}")),
            Self::Quorum(keys) => tui.press(keys),
            Self::Storage(actions, _) => tui.apply(actions),
        };
    }

    const fn bug_with_same_harm(self) -> Bug {
        match self {
            Self::Bug(bug) | Self::Storage(_, bug) => bug,
            Self::Quorum(_) => Bug::HalfQuorum,
        }
    }
}

/// Presses `B` and `End`, and checks the run that opens. Returns `true` if it is a found run.
fn check_counterexample(tui: &mut Tui, breach: Breach) -> bool {
    let own_run = tui.run_tree().clone();
    tui.press("B");
    let is_found = tui.app.notice().unwrap().starts_with(FOUND_NOTICE);
    if is_found {
        assert_eq!(tui.run_tree().setup(), own_run.setup());
        assert_eq!(tui.run_tree().actions(), own_run.actions());
    } else {
        tui.shows(STORED_NOTICE);
    }
    assert_is_harmed(tui.press("end"), breach.bug_with_same_harm());
    if is_found {
        check_found_steps(tui.run_tree(), &own_run, breach);
    }
    is_found
}

/// Checks the steps and captions that `found`, which is at its last step, adds to `own_run`.
fn check_found_steps(found: &RunTree, own_run: &RunTree, breach: Breach) {
    let numbers = own_run.step_number() + 1..=found.step_number();
    let caption = |number| found.caption_at_node(found.node_at_step(number).unwrap());
    let steps: Vec<(&Step, &str)> = numbers
        .map(|number| (found.step_at(number).unwrap(), caption(number).unwrap_or_default()))
        .collect();
    let captions = steps.iter().map(|(_, caption)| caption).collect_vec();

    let slot = own_run.history().last_used_slot().unwrap();
    let history = found.history();
    let chosen = history.chosen_commands_in_slot(slot).count();
    assert!(chosen.max(history.decided_commands_in_slot(slot).count()) > 1, "{breach:?}");
    let violation = steps.iter().position(|(step, _)| step.after.violates_agreement()).unwrap();
    assert!(violation < 12, "{breach:?}");
    assert!(
        steps[violation + 1..].iter().all(|(step, _)| step.action.kind() == ActionKind::Deliver)
    );

    let label = if matches!(breach, Breach::Bug(_)) { "The bug: " } else { "The flaw: " };
    let marked = steps.iter().filter(|(_, caption)| caption.starts_with(label)).collect_vec();
    assert!(marked.len() <= 1, "{captions:?}");
    // With unsafe quorums, no single step is faulty.
    if !matches!(breach, Breach::Quorum(_)) {
        assert!(
            marked.iter().all(|(step, _)| step.replay_without_bugs().is_some()),
            "{captions:?}"
        );
    }
    for (step, caption) in &steps {
        assert!(!matches!(step.action, Action::Propose(_)) || !caption.is_empty());
    }

    let replicas = found.world().replicas().iter().map(|replica| &replica.state);
    let performers = replicas.filter(|replica| replica.slot_out > slot);
    let logs_differ = !performers.map(|replica| replica.decisions.get(&slot)).all_equal();
    let outcome =
        if logs_differ { "The logs differ because" } else { "Agreement is broken because" };
    assert!(found.caption().unwrap().contains(outcome), "{captions:?}");
}

/// Returns the captions from the current step to the end of the run.
fn captions_ahead(tui: &Tui) -> Vec<String> {
    let mut run = tui.run_tree().clone();
    let mut captions = Vec::new();
    while run.forward() {
        captions.extend(run.caption().map(str::to_owned));
    }
    captions
}

fn chosen_commands(tui: &Tui, slot: u32) -> Vec<String> {
    let chosen = tui.run_tree().history().chosen_commands_in_slot(Slot(slot));
    chosen.map(|(command, _)| command.to_string()).collect()
}

#[test]
fn every_broken_rule_shows_its_harm_on_the_slides() {
    let mut found_count = 0;
    let cases = iproduct!(Breach::all(), [20, 23, 31, 32, 33, 36, 37, 38]);
    let cases = sample_in_debug_build(cases).collect_vec();
    for &(breach, number) in &cases {
        let mut tui = slide(number, 1);
        breach.commit(&mut tui);
        tui.shows("Press B to see").shows("[B] break");
        if check_counterexample(&mut tui, breach) {
            found_count += 1;
            tui.press("home");
            for caption in captions_ahead(&tui) {
                assert!(caption.len() <= 78, "{breach:?} on slide {number}: {caption}");
            }
        }
    }
    // The search finds a run in more than a third of the cases.
    assert!(found_count >= cases.len() / 4, "{found_count} of {}", cases.len());
}

#[test]
fn every_broken_rule_shows_its_harm_after_random_steps() {
    let breaches = Breach::all();
    let mut found_count = 0;
    let case_count = scaled_case_count(150);
    for seed in seeds(case_count) {
        let mut tui = slide([20, 29, 32, 38][seed as usize % 4], 1);
        let mut schedule = Schedule::new(seed, Schedule::FAULTS);
        let breach = breaches[seed as usize % breaches.len()];
        breach.commit(&mut tui);
        for _ in 0..seed % 11 {
            let line = format_action(&schedule.next(tui.world()).unwrap(), tui.world());
            tui.enter(":", &line);
        }
        found_count += u64::from(check_counterexample(&mut tui, breach));
    }
    // The search finds a run in about a fifth of the cases.
    assert_default_seeds_cover(found_count >= case_count / 10, (found_count, case_count));
}

#[test]
fn lost_vote_lets_a_second_command_be_chosen_on_the_slide_about_stable_storage() {
    let mut wiped = slide(38, 1);
    wiped.press("f w A 0").shows("Press B to see how a wiped disk breaks Paxos.");
    let mut not_stored = slide(38, 1);
    not_stored.press("o").press_until("down", 40, |tui| {
        tui.text().lines().any(|line| line.contains('▸') && line.contains("accepted"))
    });
    not_stored.press("right enter").shows("why acceptor.accepted must be in stable storage");
    // The slide's second frame wipes A0 itself.
    for mut tui in [wiped, not_stored, slide(38, 2)] {
        tui.press("B").shows(FOUND_NOTICE).press("end");
        assert_eq!(chosen_commands(&tui, 1), ["A", "B"]);
        tui.shows("Agreement is broken because A0 forgot its vote for A, so L1 missed it.");
    }
}

#[test]
fn p2a_that_the_slide_rejects_does_the_harm_if_acceptors_accept_lower_ballots() {
    let mut tui = slide(20, 1);
    let p2a = tui.world().deliverable_messages().exactly_one().ok().unwrap().clone();
    tui.apply("option bugs +accept_lower").press("B");
    tui.press_until("space", 5, |tui| tui.run_tree().caption().is_some());
    tui.shows("The bug: A0 votes for B in ballot 0.0, although its ballot_num is 0.1.");
    assert_eq!(tui.run_tree().last_action(), Some(&Action::Deliver(p2a)));
    tui.press("end").shows("because A0 broke its promise to L1 and voted for B.");
}

#[test]
fn captions_name_the_mistake_and_the_cause() {
    #[rustfmt::skip]
    let cases = [
        (32, "commander_quorum1", "L0 decides A without the votes of a majority", "L0 and L1 decided without the votes of a majority"),
        (33, "rejection_is_vote", "L0 counts A1's rejection as a vote", "decided without the votes of a majority"),
        (32, "no_tiebreak", "L1 uses ballot 0.0, which belongs to L0", "L0 and L1 proposed rival commands in ballot 0.0"),
        (32, "reuse_ballot", "L0 restarts, and no longer knows which ballots", "L0 proposed rival commands in ballot 0.0"),
        (37, "overwrite_proposal", "L0 is asked to propose C for slot 1, and lets it replace A", "L0 proposed rival commands"),
        (38, "scout_quorum1", "L1 is elected without the promises of a majority", "L1 was elected without the promises of a majority"),
        (38, "amnesia", "A0 restarts without its promise and without its vote for A", "A0 forgot its vote for A"),
        (38, "promise_forgets", "A0 discards its vote for A", "A0 forgot its vote for A"),
        (38, "hide_accepted", "A0 doesn't tell L1 about its vote for A", "A0's promise to L1 left out its vote for A"),
        (20, "count_duplicates", "L0 counts A2's vote twice", "L0 decided without the votes of a majority"),
        (38, "ignore_pvalues", "L1 proposes B for slot 1, although the reported votes require A", "L1 ignored the vote for A that A1 reported"),
        (36, "ignore_pvalues", "L1 proposes B for slot 1, although the reported votes require A", "L1 ignored the vote for A that A1 reported"),
    ];
    for (number, bug, mistake, cause) in cases {
        let mut tui = slide(number, 1);
        tui.apply(&format!("option bugs +{bug}")).press("B").shows(FOUND_NOTICE);
        let captions = captions_ahead(&tui);
        let mistake = format!("The bug: {mistake}");
        assert!(captions.iter().any(|caption| caption.starts_with(&mistake)), "{captions:?}");
        tui.press("end").has_caption(cause);
    }
}

#[test]
fn unsafe_quorums_are_blamed_at_the_last_election() {
    for (keys, first, second) in [("o down left enter", 1, 2), ("o down down left enter", 2, 1)] {
        let mut tui = slide(32, 1);
        tui.press(keys).press("B");
        tui.press_until("space", 12, |tui| tui.run_tree().caption().is_some());
        tui.shows(&format!(
            "The flaw: a phase 1 quorum of {first} need not overlap a phase 2 quorum of {second}."
        ));
        assert!(tui.is_active(1) && !tui.run_tree().state().violates_agreement());
        tui.press("end").has_caption("L1's phase 1 missed every acceptor that chose A");
    }
}

#[test]
fn vote_that_a_later_vote_for_the_same_command_has_replaced_is_not_called_forgotten() {
    let mut tui = slide(38, 1);
    tui.apply("option state_reduction true");
    tui.apply("elect L1; phase1 L1 A0 A1 A2; phase2 L1 A0 A1 A2; restart L0");
    tui.apply("option bugs +hide_accepted").press("B").shows(FOUND_NOTICE);
    tui.press("end").has_caption("left out its vote for A");
}

#[test]
fn vote_that_a_later_vote_for_another_command_has_replaced_is_not_called_forgotten() {
    let mut tui = sandbox();
    tui.apply("option state_reduction true; option bugs +hide_accepted");
    tui.apply("propose L0 1 A; propose L1 1 B; elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1");
    tui.apply("elect L1; phase1 L1 A0 A2; phase2 L1 A0; drop L1>A2 p2a; drop L1>A1 p2a");
    tui.apply("restart L1; restart L0; propose L0 1 C").press("B").shows(FOUND_NOTICE);
    tui.press("end").has_caption("A0's promise to L0 left out its vote for A");
}

#[test]
fn quorum_that_includes_an_earlier_voter_is_blamed_for_missing_those_that_chose() {
    let mut tui = Tui::sandbox(Cluster { acceptors: 5, ..Cluster::default() });
    tui.press("o down left enter");
    tui.apply("propose L0 1 A; propose L1 1 B; elect L0; phase1 L0 A0 A1 A2 A3 A4; phase2 L0 A4");
    tui.apply("elect L1; phase1 L1 A2 A3; phase2 L1 A3");
    tui.apply("elect L0; phase1 L0 A0 A1 A2; phase2 L0 A0 A1 A2");
    tui.press("B end").has_caption("L1's phase 1 missed every acceptor that chose A");
}

#[test]
fn faulty_step_that_affects_only_other_slots_is_not_marked() {
    let mut tui = Tui::of(Session::default_sandbox());
    tui.press("> > > v 2 3").apply("option bugs +hide_accepted").press("B").shows(FOUND_NOTICE);
    let captions = captions_ahead(&tui);
    let mistake = captions.iter().find(|caption| caption.starts_with("The bug: ")).unwrap();
    assert!(mistake.contains("doesn't tell"), "{captions:?}");
}

#[test]
fn stored_run_says_that_the_search_gave_up_only_if_there_was_a_search() {
    let mut tui = Tui::of(Session::default_sandbox());
    tui.press("> > > > f w A 0 B").shows("The search gave up.").shows(STORED_NOTICE);
    tui.press("B").shows(STORED_NOTICE).does_not_show("gave up");
}

#[test]
fn election_is_blamed_if_it_misses_a_chosen_command() {
    let mut tui = slide(38, 1);
    tui.apply("option bugs +count_duplicates; elect L1; deliver L1>A2; duplicate A2>L1");
    tui.press("B").shows(FOUND_NOTICE);
    assert_eq!(captions_ahead(&tui)[0], "The bug: L1 counts A2's promise twice.");
    tui.press("end").has_caption("L1 was elected without the promises of a majority");
}

#[test]
fn acceptor_shows_its_lost_vote_in_a_found_run() {
    slide(38, 1).press("f w A 0 B space space space").shows("✗ lost ⟨0.0, 1, A⟩");
}

#[test]
fn field_that_a_lesson_has_left_out_in_secret_is_not_explained_in_an_experiment() {
    let mut tui = page("stable-storage", 1);
    tui.apply("crash A0").does_not_show("[B]").press("B").shows("could give away");
    tui.reopen().does_not_show("[B]").press("B").shows("could give away");
    tui.apply("option bugs +accept_lower").press("B").shows(STORED_NOTICE);
    // A page that doesn't hide a missing field has nothing to give away.
    page("introduction", 9).apply("crash A2").press("B").shows("shows the outcome");
}

#[test]
fn field_that_a_lesson_has_left_out_in_secret_is_not_explained_in_a_run_from_the_model_checker() {
    let mut tui = page("stable-storage", 1);
    tui.enter(":", "reach A0 1 X, A1 2 Y, A2 none").shows("Yes");
    tui.press("B").shows("could give away");
}

#[test]
fn field_that_a_lesson_has_left_out_in_secret_is_not_explained_after_a_wipe() {
    let mut tui = page("stable-storage", 1);
    tui.apply("wipe A0").does_not_show("Press B").press("B").shows("could give away");
}

#[test]
fn what_if_that_breaks_no_further_rule_is_not_followed_by_the_advice() {
    let mut tui = slide(38, 1);
    tui.apply("option bugs +amnesia").press("o right right enter").does_not_show("Press B");
}

#[test]
fn found_run_ends_with_different_logs_if_deliveries_are_enough() {
    let mut tui = slide(32, 1);
    tui.apply("option bugs +commander_quorum1").press("B end");
    tui.shows("R0 has A, but R1 has B.").shows("The logs differ because");
    tui.shows("[F] fix").press("F end").shows("The rule: a majority must accept in one ballot.");
}

/// Returns an experiment in which A is chosen, and L1 has no command of its own.
fn chosen_without_rival() -> Tui {
    let mut tui = slide(31, 1);
    tui.apply("deliver L0>A0; deliver L0>A1");
    tui
}

#[test]
fn command_that_a_leader_is_handed_is_introduced() {
    let mut tui = chosen_without_rival();
    tui.press("f w A 0 B");
    assert!(captions_ahead(&tui).contains(&"Suppose that L1 wants B in slot 1.".to_owned()));
}

#[test]
fn leader_without_a_command_is_blamed_for_ignoring_a_vote() {
    let mut tui = chosen_without_rival();
    let captions = captions_ahead(tui.apply("option bugs +ignore_pvalues").press("B"));
    let mistake = "The bug: L1 ignores the reported vote for A";
    assert!(captions.iter().any(|caption| caption.starts_with(mistake)), "{captions:?}");
}

#[test]
fn cause_is_about_the_last_used_slot_although_a_wipe_erases_every_slot() {
    let mut tui = slide(38, 1);
    tui.apply("propose L0 2 C; propose L1 2 D; drop L0>A2; deliver all; wipe A0");
    tui.press("B end").shows("C and D chosen for slot 2").has_caption("A0 forgot its vote for C");
}

#[test]
fn found_run_continues_a_timed_run_and_a_run_with_colocated_roles() {
    let mut timed = slide(32, 1);
    timed.press("t");
    let mut colocated = Tui::sandbox(Cluster::new_colocated(3, 1));
    colocated.apply("propose L0 1 A; elect L0; phase1 L0 A0 A1");
    for mut tui in [timed, colocated] {
        let breach = Breach::Bug(Bug::ForgetAccepted);
        breach.commit(&mut tui);
        assert!(check_counterexample(&mut tui, breach));
    }
}

#[test]
fn second_press_opens_the_stored_run_even_after_the_found_run_is_reopened() {
    let mut tui = slide(38, 1);
    tui.press("f w A 0 B space").reopen();
    tui.press("home").shows(FOUND_NOTICE).shows("[B] other run");
    tui.press("B").shows(STORED_NOTICE);
    assert_eq!(tui.app.heading().title, "Counterexample: amnesia");
}

#[test]
fn escape_cancels_the_search() {
    let mut tui = slide(38, 1);
    tui.apply("option bugs +stale_p2b");
    _ = tui.app.handle_key(Key::Char('B'));
    assert!(matches!(tui.app.overlay(), Some(Overlay::Search(_))));
    tui.shows("Searching for a way to break agreement in slot 1").press("esc");
    assert!(tui.app.overlay().is_none());
    assert_eq!(tui.session_count(), 2);
}

#[test]
fn stored_run_of_the_latest_rule_opens_if_another_rule_could_be_to_blame() {
    for earlier in [
        "option bugs +ignore_pvalues",
        "wipe A0",
        "option stable -replica.slot_out",
        "option bugs +ignore_pvalues; elect L1; phase1 L1 A0 A1; option bugs -ignore_pvalues",
    ] {
        let mut tui = slide(38, 1);
        tui.apply(earlier).apply("option bugs +forget_accepted").shows("the bug forget_accepted");
        tui.press("B").shows(STORED_NOTICE);
        assert_eq!(tui.app.heading().title, "Counterexample: forget_accepted", "{earlier}");
    }
}

#[test]
fn bug_that_was_turned_off_before_it_had_an_effect_does_not_prevent_the_search() {
    let mut tui = slide(38, 1);
    tui.apply("option bugs +ignore_pvalues; option bugs -ignore_pvalues; wipe A0");
    tui.press("B").shows(FOUND_NOTICE);
}

#[test]
fn leader_is_not_handed_a_command_that_no_replica_could_send() {
    let mut tui = chosen_without_rival();
    tui.apply("crash R0; crash R1; crash R2; wipe A0").press("B").shows(STORED_NOTICE);
}

#[test]
fn each_wipe_that_erases_something_is_followed_by_the_advice() {
    let mut tui = slide(38, 1);
    tui.press("f w A 0").shows("Press B");
    tui.press("f w A 0").does_not_show("Press B");
    tui.press("f w A 1").shows("Press B");
    tui.press("c A 2").does_not_show("Press B");
}

#[test]
fn refusal_says_why_there_is_no_counterexample() {
    for (actions, reason) in [
        ("wipe A0", "The wiped disk was empty"),
        ("option stable -replica.decisions", "B has no run for a replica's storage"),
        ("option bugs +amnesia; option bugs -amnesia", "All rules are in force"),
        (
            "option bugs +amnesia; elect L0; deliver all; restart A0; option bugs -amnesia",
            "All rules are in force",
        ),
    ] {
        let mut tui = sandbox();
        tui.apply(actions).does_not_show("Press B").does_not_show("[B]");
        tui.press("B").shows(reason);
        assert_eq!(tui.session_count(), 1);
    }
}

#[test]
fn notes_are_left_out_until_the_user_leaves_the_found_steps() {
    let mut tui = slide(33, 1);
    tui.resize(120, 36).apply("option bugs +rejection_is_vote").press("B").shows(FOUND_NOTICE);
    tui.press_until("space", 20, |tui| {
        tui.run_tree().last_step().unwrap().rejects_p2a_of_unadopted_ballot()
    });
    let has_note = |tui: &Tui| tui.scene().narration.iter().any(|line| line.text.contains("Try :"));
    assert!(!has_note(&tui));
    tui.press("end").apply("elect L0 9; phase1 L0 A1 A2; deliver L0>A0 p2a(9.0)");
    assert!(has_note(&tui));
}
