//! What the screen calls certain is certain: random runs in which a rule goes off and on hold it to that.

use paxoscope::app::{Layer, RunMode, RunScreen, new_sandbox};
use paxoscope::narration::{ViewOptions, join_with_and};
use paxoscope::protocol::{Bug, Cluster, CommandId, OptionChange, PValue, SetChange, Slot};
use paxoscope::sim::rng::Rng;
use paxoscope::sim::{Action, Setup};
use paxoscope::syntax::parse_actions;
use paxoscope::timeline::RunTree;
use paxoscope::ui::{self, DisplayOptions};

use crate::common::random_run::Schedule;
use crate::common::screen::Screen;
use crate::rounds;

/// Slots with the one command that can ever be chosen there. It's true until the next rule goes off.
type Certain = Vec<(Slot, CommandId)>;

fn chosen(run: &RunTree, slot: Slot) -> Vec<CommandId> {
    run.history()
        .chosen(slot)
        .map(|(command, _)| command)
        .collect()
}

/// The title names the winners, and only one of a slot is certain.
fn check_screen(run: &RunTree, certain: &mut Certain) {
    let play = RunScreen::new(
        "Sandbox",
        run.clone(),
        ViewOptions::default(),
        RunMode::Sandbox,
    );
    let text = ui::buffer_to_string(&ui::render_screen(
        &Layer::Run(play),
        DisplayOptions::default(),
        (140, 40),
    ));
    for (slot, command) in &*certain {
        assert_eq!(
            chosen(run, *slot),
            [*command],
            "slot {slot} was certain:\n{text}"
        );
    }
    for slot in run.history().slots() {
        let winners = chosen(run, slot);
        if run.is_chosen_final() && !winners.is_empty() {
            assert_eq!(winners.len(), 1, "{text}");
            certain.push((slot, winners[0]));
        }
    }
    let Some(PValue { slot, .. }) = run.deciding_votes().next() else {
        return;
    };
    let names: Vec<String> = chosen(run, slot)
        .iter()
        .map(|command| ViewOptions::default().command_name(*command))
        .collect();
    let last = format!(
        "slot {slot}: {} {} chosen",
        join_with_and(&names),
        if names.len() > 1 { "are" } else { "is" }
    );
    // The groups of a cut network take its place.
    let title = text.lines().next().unwrap_or_default();
    assert!(
        title.contains(&last) || title.contains("network cut"),
        "{text}"
    );
}

/// Asks with `f` whether another command can be chosen, too. A yes can be played; a no is a promise.
fn ask(run: &RunTree, certain: &mut Certain) -> Option<String> {
    let PValue {
        slot,
        command: winner,
        ..
    } = run.deciding_votes().next()?;
    let mut screen = Screen::run(run);
    let Layer::Picker(questions) = screen.press("f").app.top_layer() else {
        return None;
    };
    let place = questions
        .entries
        .iter()
        .position(|question| question.label.ends_with(", too?"))?;
    screen.press(&"down ".repeat(place)).press("enter");
    match screen.app.top_layer() {
        Layer::Search(search) => {
            let answer = search.result_text.clone()?;
            certain.extend(answer.contains("for ever").then_some((slot, winner)));
            Some(answer)
        }
        Layer::Run(play) if matches!(play.purpose, RunMode::Show(..)) => {
            let mut found = play.run.clone();
            found.jump_to_end();
            assert!(chosen(&found, slot).len() > 1, "{}", play.title);
            Some(play.title.clone())
        }
        _ => panic!("{}", screen.text()),
    }
}

fn rules_go_off_and_on(runs: u64, ask_every: usize) {
    const STEPS: usize = 100;
    let mut said = 0;
    for seed in 0..runs {
        let mut run = RunTree::new(Setup::default()).unwrap();
        let mut rng = Rng::new(seed);
        let mut schedule = Schedule::new(seed, Schedule::FAULTS).with_most_requests(2);
        let mut certain = Certain::new();
        // In every second run no rule is ever off.
        let (off, on) = (rng.below(2 * STEPS), rng.below(STEPS));
        for step in 0..STEPS {
            let broken = run.world().context().config.bugs.first().copied();
            let change = match broken {
                None if step == off => rng.pick(Bug::ALL).copied().map(SetChange::Add),
                Some(bug) if step >= off + on / 4 => Some(SetChange::Remove(bug)),
                _ => None,
            };
            let change = change.map(|change| Action::SetOption(OptionChange::Bugs(change)));
            // Some bugs need another cluster.
            let change = change.filter(|change| run.world().clone().apply(change).is_ok());
            if change.is_some() {
                certain.clear();
            }
            let Some(action) = change.or_else(|| schedule.next(run.world())) else {
                break;
            };
            run.apply(action).unwrap();
            check_screen(&run, &mut certain);
            said += certain.len();
            if rng.below(ask_every) == 0 {
                ask(&run, &mut certain);
            }
        }
    }
    assert!(said > 0);
}

#[test]
fn what_is_certain_stays_so() {
    rules_go_off_and_on(rounds(2), usize::MAX);
}

#[test]
#[ignore = "200,000 steps: minutes, on an optimized build"]
fn what_is_certain_stays_so_for_long() {
    rules_go_off_and_on(2_000, 400);
}

fn played(lines: &str) -> RunTree {
    played_from(RunTree::new(Setup::default()).unwrap(), lines)
}

fn played_in_sandbox(lines: &str) -> RunTree {
    played_from(new_sandbox(Cluster::default()).unwrap().run, lines)
}

fn played_from(mut run: RunTree, lines: &str) -> RunTree {
    for line in lines.split("; ") {
        let steps = parse_actions(line, run.world()).unwrap();
        for step in steps {
            run.apply(step).unwrap();
        }
    }
    run
}

/// An acceptor forgot A while a rule was off. The rule is in again, and B wins, too.
#[test]
fn a_rule_that_was_off_leaves_nothing_certain() {
    let chosen = "request C0 put k1 v1; request C0 put k1 v2; deliver C0>R0 request(A); deliver R0>L0; elect L0; \
        deliver L0>A0; deliver L0>A1; deliver A0>L0; deliver A1>L0; deliver L0>A0; deliver L0>A1; restart A1";
    let answer = ask(&played(chosen), &mut Certain::new()).unwrap();
    assert!(answer.contains("A is chosen, for ever."), "{answer}");
    let forgets = chosen.replace(
        "restart A1",
        "rule bugs +amnesia; restart A1; rule bugs -amnesia",
    );
    let answer = ask(&played(&forgets), &mut Certain::new()).unwrap();
    assert!(answer.starts_with("Yes"), "{answer}");
}

/// What `f` answers to a question with these words.
fn answer(run: &RunTree, question: &str) -> String {
    let mut screen = Screen::run(run);
    match screen.press("f").choose(question).app.top_layer() {
        Layer::Search(search) => search.result_text.clone().unwrap(),
        Layer::Run(play) => play.title.clone(),
        _ => panic!("{}", screen.text()),
    }
}

/// Whoever reads "No, unless somebody asks for A again" asks for it, and sees it happen.
#[test]
fn what_comes_after_unless_makes_it_happen() {
    let all_know_it = played("request C0 put k v; elect L0; deliver all");
    let lines =
        "request C0 put k v; crash R1; elect L0; deliver all; drop C0>R1; drop L0>R1; restart R1";
    let one_has_missed_it = played_in_sandbox(lines);
    for run in [all_know_it, one_has_missed_it] {
        let question = "A is chosen for slot 2";
        let before = answer(&run, question);
        let expected = "No, unless somebody asks for A again.";
        assert!(before.starts_with(expected), "{before}");
        let after = answer(&played_from(run, "request C0 A"), question);
        assert!(after.starts_with("Yes"), "{after}");
    }
}

/// In the sandbox replicas remember their answers.
#[test]
fn nobody_is_told_to_ask_again_in_vain() {
    let run = played_in_sandbox("request C0 put k v; elect L0; deliver all");
    let answer = answer(&run, "A is chosen for slot 2");
    let expected = "No: every replica has performed A. Asked again, it only answers.";
    assert!(answer.starts_with(expected), "{answer}");
}

/// However much may happen otherwise: that needs no search.
#[test]
fn without_a_majority_nobody_leads() {
    let requests = "request C0 put k1 v1; request C0 put k2 v2";
    for (fault, while_so) in [
        // The replica has no say in it.
        ("crash A1; crash R1; crash A2", "A1 and A2 are down"),
        ("partition L0 L1 R0 R1 A0 | A1 A2", "the network is cut"),
    ] {
        let run = played_in_sandbox(&format!("{requests}; {fault}"));
        let leads = answer(&run, "L1 leads");
        let expected = format!("Not while {while_so}: L1 reaches no majority of acceptors.");
        assert!(leads.starts_with(&expected), "{leads}");
        let chosen = answer(&run, "A is chosen for slot 1");
        let expected = format!("Not while {while_so}: no leader reaches a majority of acceptors.");
        assert!(chosen.starts_with(&expected), "{chosen}");
    }
}
