//! The sentences about steps: what each one says, and that random runs never make them say
//! something untrue.
// Helpers of tests fail as tests do.

mod claims;

use paxoscope::narration::{
    Concept, ViewOptions, action_label, describe_violation, forecast, forecast_action,
    message_text, narrate, process_status,
};
use paxoscope::protocol::{Bug, StableField};
use paxoscope::sim::{Action, ActionKind, Envelope, Invariant, State, comma_separated};
use paxoscope::syntax::{Scenario, parse_action};

use crate::common::random_run::Schedule;

/// A run with people's names for commands.
#[derive(Clone)]
struct Play {
    view: ViewOptions,
    state: State,
}

impl Play {
    /// Begins with these fields of a scenario, and takes these steps: `elect L0; deliver L0>A0`.
    fn new(fields: &str, steps: &str) -> Self {
        let scenario = Scenario::parse("test", &format!("(format: 1, {fields})")).unwrap();
        let state = State::new(&scenario.setup).unwrap();
        let labels = ["Ann", "Bob", "Cleo", "Dan"].map(str::to_owned).to_vec();
        let mut play = Self {
            view: ViewOptions {
                command_labels: labels,
                ..ViewOptions::default()
            },
            state,
        };
        play.news(steps);
        play
    }

    /// Shows only these values and notions.
    fn showing(mut self, shows: &[&str]) -> Self {
        self.view.visible = shows.iter().map(|item| item.parse().unwrap()).collect();
        self
    }

    fn action(&self, text: &str) -> Action {
        parse_action(text, &self.state.world).unwrap_or_else(|error| panic!("{text}: {error}"))
    }

    fn message(&self, text: &str) -> Envelope {
        self.action(&format!("deliver {text}"))
            .message()
            .unwrap()
            .clone()
    }

    /// Takes a step and returns its news. Where nothing is hidden, it is compared with the step.
    fn take(&mut self, action: &Action) -> String {
        let step = self
            .state
            .step(action.clone())
            .unwrap_or_else(|error| panic!("{action:?}: {error}"));
        let text = narrate(&self.view, &step);
        if self.view.shows(Concept::Chosen) && self.view.shows(Concept::Rules) {
            claims::check(&step, &text, &self.view.command_labels);
        }
        self.state = step.after;
        for node in self
            .state
            .world
            .leaders()
            .iter()
            .filter(|node| node.state.active)
        {
            assert!(
                !self
                    .status(&node.state.id.to_string())
                    .contains("preempted"),
                "{text}"
            );
        }
        text
    }

    /// Takes these steps and returns the news of the last one.
    fn news(&mut self, steps: &str) -> String {
        let mut last = String::new();
        for step in steps
            .split(';')
            .map(str::trim)
            .filter(|step| !step.is_empty())
        {
            last = self.take(&self.action(step));
        }
        last
    }

    fn forecast(&self, message: &str) -> String {
        forecast(&self.view, &self.state, &self.message(message))
    }

    fn says(&self, message: &str) -> String {
        message_text(&self.view, &self.state.world, &self.message(message))
    }

    fn status(&self, process: &str) -> String {
        comma_separated(process_status(
            &self.view,
            &self.state.world,
            process.parse().unwrap(),
        ))
    }

    fn broken(&self, invariant: Invariant) -> String {
        let violations = self.state.monitor.violations();
        let violation = violations
            .iter()
            .find(|one| one.invariant == invariant)
            .unwrap();
        describe_violation(&self.view, &self.state, violation)
    }

    fn consequence(&self, action: &str) -> String {
        forecast_action(&self.view, &self.state, &self.action(action))
    }
}

/// Two leaders want slot 1: L0 for Ann, L1 for Bob.
const RIVALS: &str = r#"cluster: (clients: 2), proposals: ["L0 1 put k a", "L1 1 put k b"]"#;
/// L0 asks for Ann.
const L0_LEADS: &str = "elect L0; deliver L0>A0; deliver L0>A1; deliver A0>L0; deliver A1>L0";
/// L1 runs, and needs only the answer of A1.
const ELECTS_L1: &str = "elect L1; deliver L1>A0; deliver L1>A1; deliver A0>L1 p1b";

/// Each line is a step and its news.
fn tells(fields: &str, before: &str, table: &str) {
    let mut play = Play::new(fields, before);
    for line in table.lines().map(str::trim).filter(|line| !line.is_empty()) {
        let (step, expected) = line.split_once(" => ").unwrap();
        assert_eq!(play.news(step), expected, "{step}");
    }
}

#[test]
fn requests_and_proposals() {
    tells(
        "cluster: (clients: 2)",
        "",
        "request C0 put k a => Ann's computer asked R0 and R1 to add Ann.
        deliver C0>R0 => R0 asked L0 and L1 to put Ann in slot 1.
        deliver R0>L1 => L1 noted Ann for later: it isn't leading.
        request C1 put k b; deliver C1>R1; deliver R1>L1 => L1 already has Ann in slot 1: it ignores Bob.",
    );
}

#[test]
fn elections() {
    tells(
        RIVALS,
        "",
        "elect L0 => L0 started an election: it asked A0, A1 and A2 to promise 0.0.
        deliver L0>A0 => A0 promised 0.0: it accepts only in 0.0 now.
        deliver A0>L0 => L0 has one promise and needs one more.
        deliver L0>A1; deliver A1>L0 => L0 has two promises and leads: it asked A0, A1 and A2 to accept Ann.
        deliver L0>A2 p1a; deliver A2>L0 => L0 ignored the answer: it came too late.
        deliver L0>A0 p2a => A0 accepted Ann.
        elect L1; deliver L1>A0 => A0 promised 0.1 and reported that it had accepted Ann.
        deliver A0>L1; deliver L1>A1 p1a; deliver A1>L1 => \
         L1 leads, but must ask for Ann and not for Bob: Ann was accepted in 0.0.
        deliver L0>A1 p2a => A1 refused Ann: L0 asked in 0.0, but A1 has promised 0.1.
        deliver A1>L0 => L0 stopped leading: A1 has promised 0.1.
        timeout L0 => L0 gave up on L1 and started an election.
        deliver A0>L0 p2b => L0 ignored the answer: it came too late.",
    );
}

#[test]
fn a_leader_that_ran_again_ignores_old_answers() {
    let old = "elect L0; deliver L0>A0; elect L0";
    tells(
        RIVALS,
        old,
        "deliver A0>L0 => L0 ignored the answer: it came too late.",
    );
    let preempted = "elect L0; elect L1; deliver L1>A0; deliver L0>A0";
    tells(
        RIVALS,
        preempted,
        "deliver A0>L0 => L0 stopped its election: A0 has promised 0.1.",
    );
}

#[test]
fn what_must_be_asked_for_names_each_slot() {
    let fields = r#"proposals: ["L0 1 put k a", "L0 2 put k b", "L1 1 B"]"#;
    let before = format!(
        "{L0_LEADS}; deliver L0>A0 p2a(0.0, 1, A); deliver L0>A0 p2a(0.0, 2, B); {ELECTS_L1}"
    );
    let told = "L1 leads and must ask for Ann in slot 1 and Bob in slot 2.";
    tells(fields, &before, &format!("deliver A1>L1 => {told}"));
}

#[test]
fn commands_are_chosen_and_decided() {
    tells(
        "cluster: (clients: 2)",
        &format!(
            "request C0 put k a; request C1 put k b; deliver C0>R0; deliver C1>R1; deliver C1>R0; deliver R1>L0;
            deliver R0>L0 propose(2, B); {L0_LEADS}"
        ),
        "deliver L0>A0 p2a(0.0, 1, B) => A0 accepted Bob.
        deliver L0>A1 p2a(0.0, 1, B) => A1 accepted Bob. With two accepts in ballot 0.0, Bob is chosen for slot 1.
        deliver L0>A2 p2a(0.0, 1, B) => A2 refused Bob: it hasn't promised 0.0 yet.
        deliver A0>L0 p2b => L0 has one accept for Bob and needs one more.
        deliver A1>L0 p2b => L0 has two accepts for Bob: it told R0 and R1 that slot 1 is Bob.
        deliver L0>A0 p2a; deliver L0>A1 p2a => \
         A1 accepted Bob in slot 2. With two accepts in ballot 0.0, Bob is chosen.
        deliver A0>L0 p2b; deliver A1>L0 p2b => \
         L0 has two accepts for Bob in slot 2: it told R0 and R1 that slot 2 is Bob.
        deliver L0>R1 decision(2, B) => R1 learned that slot 2 is Bob, but can't add Bob before slot 1.
        deliver L0>R0 decision(1, B) => R0 learned that slot 1 is Bob. It asks for Ann in slot 3.
        deliver L0>R0 => Bob is already in slot 1, so R0 skips slot 2.
        deliver R0>C1 => The answer has reached Bob.",
    );
}

#[test]
fn lost_messages_and_timers() {
    tells(
        "",
        &format!("request C0 put k a; deliver C0>R0; deliver R0>L0; {L0_LEADS}"),
        "drop L0>A2 p2a => Lost: \"accept Ann?\" from L0 to A2.
        resend L0 => L0's timer fired: it asked A0, A1 and A2.
        resend L1 => L1's timer fired.",
    );
    // A refusal that is lost stops nobody.
    let refused = format!("{L0_LEADS}; {ELECTS_L1}; deliver L0>A1 p2a");
    let mut play = Play::new(RIVALS, &refused);
    assert_eq!(play.says("A1>L0"), "refused, so L0 stops");
    assert_eq!(play.news("drop A1>L0"), "Lost: \"refused\" from A1 to L0.");
}

#[test]
fn failures_and_cuts() {
    tells(
        RIVALS,
        &format!("{L0_LEADS}; deliver L0>A1 p2a"),
        "crash A1 => A1 failed.
        crash A0 => A0 failed. Only A2 is left: that is no majority.
        restart A1 => A1 came back, with ballot_num 0.0 and Ann accepted.
        partition A0 L0 | A1 A2 L1 R0 R1 => The network is cut like this: R0 R1 L1 A1 A2 | L0 A0.",
    );
}

#[test]
fn servers_that_fail() {
    let accepted =
        "deliver L0>A0 p1a; deliver L0>A1 p1a; deliver A0>L0; deliver A1>L0; deliver L0>A0 p2a";
    let before = format!("request C0 put k a; deliver C0>R0; deliver R0>L0; elect L0; {accepted}");
    tells(
        "cluster: (servers: 3)",
        &before,
        "crash S0 => S0 failed.
        restart S0 => S0 came back.
        crash S1; crash S0 => \
         S0 failed. Only A2 is left: that is no majority.
        partition S0 | S1 S2 => The network is cut like this: S0 | S1 S2.",
    );
    tells(
        "cluster: (servers: 3), rules: (bugs: [forget_accepted])",
        "",
        "crash S0 => S0 failed.",
    );
    tells(
        "cluster: (servers: 3), rules: (start: run)",
        "",
        "restart S0 => S0 failed and came back. L0 started a new election in 1.0.",
    );
}

#[test]
fn messages_in_a_few_words() {
    let mut play = Play::new(
        "cluster: (clients: 2)",
        "request C0 put k a; request C1 put k b",
    );
    assert_eq!(play.says("C0>R0"), "add Ann");
    play.news("deliver C0>R0; deliver C1>R0");
    assert_eq!(
        [
            play.says("R0>L0 propose(1, A)"),
            play.says("R0>L0 propose(2, B)")
        ],
        ["Ann in slot 1?", "Bob in slot 2?"]
    );
    play.news("deliver R0>L0 propose(1, A); deliver R0>L0; elect L0");
    assert_eq!(play.says("L0>A0"), "promise 0.0?");
    play.news("deliver L0>A0; deliver L0>A1");
    assert_eq!(play.says("A0>L0"), "promised");
    play.news("deliver A0>L0; deliver A1>L0");
    assert_eq!(
        [
            play.says("L0>A0 p2a(0.0, 1, A)"),
            play.says("L0>A0 p2a(0.0, 2, B)")
        ],
        ["accept Ann?", "accept Bob in slot 2?"]
    );
    play.news(
        "deliver L0>A0 p2a(0.0, 1, A); deliver L0>A1 p2a(0.0, 1, A); elect L1; deliver L1>A0",
    );
    assert_eq!(
        [play.says("A0>L0"), play.says("A0>L1")],
        ["accepted Ann", "promised, has accepted Ann in 0.0"]
    );
    play.news("deliver A0>L0; deliver A1>L0");
    assert_eq!(play.says("L0>R0"), "slot 1 is Ann");
    play.news("deliver L0>R0");
    assert_eq!(play.says("R0>C0"), "Ann is added");
}

#[test]
fn titles_say_what_a_process_has_heard() {
    let mut play = Play::new(
        RIVALS,
        "elect L0; deliver L0>A0; deliver L0>A1; deliver A0>L0",
    );
    assert_eq!(play.status("L0"), "1 of 2 promises");
    play.news("deliver A1>L0; deliver L0>A0; deliver L0>A1");
    // Two have accepted, but their answers are still on their way.
    assert_eq!(
        [play.status("L0"), play.status("L1")],
        ["0 of 2 accepts", ""]
    );
    play.news("deliver A0>L0; deliver A1>L0; crash A2");
    assert_eq!([play.status("L0"), play.status("A2")], ["", "is down"]);

    let mut play = Play::new(
        RIVALS,
        &format!("{L0_LEADS}; {ELECTS_L1}; deliver L0>A0 p2a; deliver A0>L0"),
    );
    play.news("request C0 put k c; deliver C0>R0");
    assert_eq!(
        [play.status("L0"), play.status("R0")],
        ["preempted by 0.1", "waits for slot 1"]
    );
}

#[test]
fn forecasts_say_what_would_happen() {
    let mut play = Play::new(RIVALS, L0_LEADS);
    assert_eq!(play.forecast("L0>A0 p2a"), "A0 accepts Ann.");
    let late = Play::new(RIVALS, &format!("{L0_LEADS}; elect L1; deliver L1>A0"));
    assert_eq!(
        late.forecast("L0>A0 p2a"),
        "A0 refuses Ann: L0 asked in 0.0, but A0 has promised 0.1."
    );
    play.news("crash A0");
    let p2a = play
        .state
        .world
        .network()
        .distinct()
        .find(|(one, _)| one.to == "A0".parse().unwrap())
        .unwrap()
        .0
        .clone();
    let told = forecast(&play.view, &play.state, &p2a);
    assert_eq!(told, "It can't arrive while A0 is down.");
}

#[test]
fn what_else_can_happen() {
    let play = Play::new(
        "cluster: (clients: 2)",
        "request C0 put k a; request C1 put k b; elect L0; crash A2",
    );
    let entry = |action: &str| action_label(&play.view, &play.state.world, &play.action(action));
    assert_eq!(entry("drop C0>R0"), "C0's message to R0 is lost");
    assert_eq!(entry("restart A2"), "A2 comes back");
    assert_eq!(entry("elect L1"), "L1 starts an election");
    assert_eq!(entry("request C0 put k c"), "Cleo asks, too");
    assert_eq!(play.consequence("drop C0>R0"), "It never arrives.");
    assert_eq!(
        play.consequence("elect L1"),
        "L1 starts an election: it asks A0, A1 and A2 to promise 0.1."
    );
}

#[test]
fn what_a_lesson_hides_is_not_mentioned() {
    let mut play =
        Play::new("cluster: (clients: 2)", "request C0 put k a").showing(&["replicas.proposals"]);
    assert_eq!(play.news("deliver C0>R0"), "R0 wants Ann in slot 1.");
    let boxes = ["acceptors.accepted", "leaders.proposals"];
    let mut play = Play::new(RIVALS, &format!("{L0_LEADS}; deliver L0>A0 p2a")).showing(&boxes);
    assert_eq!(play.news("deliver L0>A1 p2a"), "A1 accepted Ann.");
    assert_eq!(
        play.news("elect L1"),
        "L1 started an election: it asked A0, A1 and A2 for a promise."
    );
    assert_eq!(play.status("L0"), "");
}

#[test]
fn what_a_wrong_rule_changes_is_told_unless_it_is_to_be_found() {
    let fields = format!("{RIVALS}, rules: (bugs: [ignore_pvals])");
    let before = format!("{L0_LEADS}; deliver L0>A0 p2a; deliver L0>A1 p2a; {ELECTS_L1}");
    let happened = "L1 has two promises and leads: it asked A0, A1 and A2 to accept Bob.";
    let mut play = Play::new(&fields, &before);
    assert_eq!(
        play.news("deliver A1>L1"),
        format!(
            "{happened} With all rules in: L1 leads, but must ask for Ann and not for Bob: Ann was accepted in 0.0."
        )
    );
    let mut play = Play::new(&fields, &before);
    play.view.hide(Concept::Rules);
    assert_eq!(play.news("deliver A1>L1"), happened);
    play.news("deliver L1>A0 p2a; deliver L1>A1 p2a");
    assert_eq!(
        play.broken(Invariant::OneCommandChosen),
        "Seat 1 is sold twice: Ann and Bob both got enough accepts."
    );
    play.news(
        "deliver A0>L0 p2b; deliver A1>L0 p2b; deliver A0>L1 p2b; deliver A1>L1 p2b; deliver L0>R0; deliver L1>R1",
    );
    assert_eq!(
        play.broken(Invariant::SameDecisions),
        "Seat 1 is sold twice: R0 has Ann, R1 has Bob."
    );
    play.view.command_labels.clear();
    assert_eq!(
        play.broken(Invariant::OneCommandChosen),
        "Two commands are chosen for slot 1: A and B."
    );
}

/// The usual rules, the odd ones, and each deliberate bug.
fn rules() -> Vec<String> {
    let without = |lost: &StableField| {
        let kept = StableField::ALL.iter().filter(|field| *field != lost);
        format!(
            "stable: [{}]",
            kept.map(|field| format!("{:?}", field.name()))
                .collect::<Vec<_>>()
                .join(", ")
        )
    };
    let broken = |bug: &Bug| format!("bugs: [{}]", bug.name());
    let odd = [
        "",
        "on_preempted: rescout",
        "p2a: at_least",
        "lower_p2b: exit",
        "local: stepped",
        "window: 1",
        "duplicate_request: answer",
        "stable: []",
    ];
    let odd = odd.into_iter().map(str::to_owned);
    odd.chain(StableField::ALL.iter().map(without))
        .chain(Bug::ALL.iter().map(broken))
        .collect()
}

#[test]
fn random_runs_never_make_a_sentence_say_something_untrue() {
    check_random_runs(0);
}

#[test]
#[ignore = "minutes with --release"]
fn nor_do_thousands_of_them() {
    for round in 1..40 {
        check_random_runs(round * 101);
    }
}

/// Late messages, second elections, several slots, duplicates, failures and cuts. One run for each
/// set of rules.
fn check_random_runs(first: u64) {
    for (seed, rules) in (first..).zip(rules()) {
        // Half of three acceptors is a majority, and one bug needs a third leader.
        let (acceptors, leaders) = if rules.contains("half_quorum") {
            (4, 3)
        } else {
            (2 + seed % 4, 2 + seed % 2)
        };
        let cluster = match seed % 5 {
            4 => format!("servers: {acceptors}"),
            replicas => format!(
                "acceptors: {acceptors}, leaders: {leaders}, replicas: {}",
                1 + replicas % 3
            ),
        };
        let fields = format!("cluster: ({cluster}, clients: 2), rules: ({rules})");
        let mut play = Play::new(&fields, "");
        if seed % 2 == 0 {
            play.view.hide(Concept::Ballots);
        }
        let mut schedule = Schedule::new(seed, ActionKind::ALL.iter().copied());
        for _ in 0..120 {
            let Some(action) = schedule.next(&play.state.world) else {
                break;
            };
            play.take(&action);
        }
    }
}
