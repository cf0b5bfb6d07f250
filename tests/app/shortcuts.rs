//! Two keys, and it happens: on every page, for every process, and one `q` leads back.

use paxoscope::app::{Layer, LessonScreen};
use paxoscope::lesson::{FrameKind, built_in_lessons};
use paxoscope::protocol::{AcceptorId, Cluster, LeaderId, ProcessId};
use paxoscope::sim::World;

use crate::common::screen::{Screen, lesson};
use crate::rounds;

/// A screen for each moment of the course that shows a cluster; of each lesson every so many.
fn moments(every: usize) -> impl Iterator<Item = Screen> {
    built_in_lessons().iter().flat_map(move |file| {
        let lesson = LessonScreen::new(file).unwrap();
        let count = lesson.frames().len();
        (0..count).step_by(every).filter_map(move |at| {
            let mut lesson = lesson.clone();
            lesson.seek_to_frame(at);
            let opens_page = matches!(lesson.current_frame().kind, FrameKind::OpenScreen(_));
            (!opens_page).then(|| Screen::of(Layer::Lesson(lesson)))
        })
    })
}

fn world(screen: &Screen) -> World {
    screen.app.view_model().unwrap().run.world().clone()
}

/// The processes that have a box, but for clients.
fn processes(screen: &Screen) -> Vec<ProcessId> {
    let view = screen.app.view_model().unwrap().view;
    let mut all: Vec<ProcessId> = world(screen).cluster().processes().collect();
    all.retain(|process| !matches!(process, ProcessId::Client(_)) && view.shows_process(*process));
    all
}

/// Types the name of a process: `L1`.
fn type_name(screen: &mut Screen, process: ProcessId) {
    for key in process.to_string().chars() {
        screen.press(&key.to_string());
    }
}

#[test]
fn two_keys_do_it_and_q_leads_back() {
    try_acts(29 / rounds(1).min(29) as usize);
}

#[test]
#[ignore = "minutes, with --release"]
fn two_keys_do_it_on_every_page() {
    try_acts(1);
}

/// Leaves a side trip. Where a game allows what happened, it was a move, and is taken back.
fn go_back(screen: &mut Screen) -> String {
    if screen.play().solving().is_none() {
        screen.press("q");
    }
    if let Layer::Run(game) = screen.app.top_layer()
        && game.run.step_number() > game.first
    {
        screen.press("left");
    }
    screen.text()
}

fn try_acts(every: usize) {
    let mut failed = 0;
    let mut taken_over = 0;
    let mut preempted = 0;
    for mut screen in moments(every) {
        let before = screen.text();
        for process in processes(&screen) {
            let was_up = world(&screen).is_up(process);
            type_name(&mut screen, process);
            let is_up = world(&screen).is_up(process);
            assert_ne!(is_up, was_up, "{process}:\n{before}");
            assert_eq!(go_back(&mut screen), before, "{process}");
            failed += 1;
        }
        if another_leader_takes_over(&mut screen) {
            assert_eq!(go_back(&mut screen), before);
            taken_over += 1;
        }
        if another_leader_stops_it(&mut screen) {
            assert_eq!(go_back(&mut screen), before);
            preempted += 1;
        }
    }
    let counts = (failed, taken_over, preempted);
    assert!(
        failed > 100 && taken_over > 5 && preempted > 5,
        "{counts:?}"
    );
}

fn leads(screen: &Screen, leader: LeaderId) -> bool {
    let world = world(screen);
    world
        .leader(leader)
        .is_some_and(|node| node.up && node.state.active)
}

/// Whether this leader can get promises from a majority.
fn can_win(screen: &Screen, leader: LeaderId) -> bool {
    let world = world(screen);
    let acceptors: Vec<_> = world.cluster().acceptors().collect();
    let reaches = |acceptor: &&AcceptorId| {
        world.is_up((**acceptor).into()) && world.are_connected(leader.into(), (**acceptor).into())
    };
    2 * acceptors.iter().filter(reaches).count() > acceptors.len()
}

/// After `L0`, `e1` and `space` L1 leads, also where a run has only one leader: then another one comes. Returns false, and does
/// nothing, where no leader can fail, or no other one can win.
fn another_leader_takes_over(screen: &mut Screen) -> bool {
    let leaders: Vec<LeaderId> = world(screen).cluster().leaders().collect();
    let (failing, other) = match leaders[..] {
        [first] => (first, LeaderId(1)),
        [first, second] if leads(screen, second) => (second, first),
        [first, second] => (first, second),
        _ => return false,
    };
    let is_up = |leader: LeaderId| world(screen).is_up(leader.into());
    let has_box = processes(screen).contains(&failing.into());
    if !has_box || !is_up(failing) || leaders.contains(&other) && !is_up(other) {
        return false;
    }
    let before = screen.text();
    type_name(screen, failing.into());
    if !can_win(screen, other) {
        go_back(screen);
        return false;
    }
    screen.press(&format!("e {}", other.0));
    let presses = (0..60).take_while(|_| !leads(screen.press("space"), other));
    assert!(presses.count() < 60, "{before}\n\n{}", screen.text());
    true
}

/// `p0` lets L1 stop L0, in the ballot that L1 has already, if that is high enough and an acceptor hears of it. Returns false, and
/// does nothing, where L0 can't be stopped.
fn another_leader_stops_it(screen: &mut Screen) -> bool {
    let before = world(screen);
    let [Some(leader), Some(rival)] = [0, 1].map(|id| before.leader(LeaderId(id)).cloned()) else {
        return false;
    };
    let ballot = rival.state.ballot_num;
    let knows = |acceptor: AcceptorId| {
        let promised = before.acceptor(acceptor).unwrap().state.ballot_num;
        promised == Some(ballot)
    };
    let is_known = before.cluster().acceptors().any(knows);
    let text = screen.text();
    screen.press("p 0");
    if screen.app.notice.is_some() {
        return false;
    }
    let after = world(screen);
    assert!(!after.leader(LeaderId(0)).unwrap().state.active, "{text}");
    if ballot > leader.state.ballot_num && is_known {
        let ballot_after = after.leader(LeaderId(1)).unwrap().state.ballot_num;
        assert_eq!(ballot_after, ballot, "{text}\n\n{}", screen.text());
    }
    true
}

#[test]
fn space_alone_finds_a_new_leader() {
    let mut lecture = LessonScreen::new(&lesson("lecture")).unwrap();
    assert!(lecture.go_to_page(2));
    let mut screen = Screen::of(Layer::Lesson(lecture));
    screen.press("L 0");
    let presses = (0..40).take_while(|_| !leads(screen.press("space"), LeaderId(1)));
    assert!(presses.count() < 40, "{}", screen.text());
}

/// L1 has run for office already, and A0 has promised.
#[test]
fn a_leader_is_preempted_by_the_ballot_that_is_there() {
    let mut screen = Screen::sandbox(Cluster::default());
    for step in ["elect L0", "elect L1", "deliver L1>A0 p1a"] {
        screen.enter(":", step);
    }
    let before = screen.text();
    screen.press("p 0").shows("preempted");
    assert_eq!(
        screen.play().run.step_number(),
        5,
        "L0 asks A0, and A0 refuses"
    );
    assert_eq!(
        screen.press("left").text(),
        before,
        "one key takes it all back"
    );
}

#[test]
fn what_cannot_happen_says_why() {
    let mut screen = Screen::sandbox(Cluster::default());
    screen.press("p 0").shows("L0 doesn't lead");
    screen.enter(":", "elect L0").enter(":", "crash L1");
    screen.press("p 0").shows("No other leader is up");
    screen.press("p 1").shows("L1 is down");
    screen.press("p 7").shows("There is no L7 here");
}

#[test]
fn cut_links_add_up_and_are_mended_one_by_one() {
    let mut screen = Screen::sandbox(Cluster::default());
    screen.enter(":", "elect L0");
    let reaches = |screen: &Screen| {
        let world = world(screen);
        let acceptors = world.cluster().acceptors();
        let reached = acceptors.filter(|id| world.are_connected(LeaderId(0).into(), (*id).into()));
        reached.map(|id| id.to_string()).collect::<String>()
    };
    screen.press("/ 1 / 2");
    assert_eq!(reaches(&screen), "A2");
    screen.press("/ 2");
    assert_eq!(reaches(&screen), "A1A2");
    screen.press("n 0 n 0");
    assert_eq!(reaches(&screen), "A1A2", "the link to A0 is still cut");
}

/// A crash would seem to undo the double sale.
#[test]
fn a_computer_that_comes_back_knows_whom_it_sold_the_seat() {
    let mut screen = Screen::lesson(&lesson("lecture"));
    screen.press("space space").shows("SEAT 1 IS SOLD TWICE");
    screen.press("R 0 R 0").shows("SEAT 1 IS SOLD TWICE");
}

#[test]
fn another_leader_comes_while_the_only_one_leads() {
    let mut lecture = LessonScreen::new(&lesson("lecture")).unwrap();
    assert!(lecture.go_to_page(19));
    let mut screen = Screen::of(Layer::Lesson(lecture));
    screen.press("e 1").shows("L1 started an election");
    let presses = (0..60).take_while(|_| !leads(screen.press("space"), LeaderId(1)));
    assert!(presses.count() < 60, "{}", screen.text());
}

#[test]
fn a_digit_without_a_message_names_those_that_have_one() {
    let mut lecture = LessonScreen::new(&lesson("lecture")).unwrap();
    assert!(lecture.go_to_page(12));
    let mut screen = Screen::of(Layer::Lesson(lecture));
    screen.press("9").shows("9 does nothing here. 1-5 deliver.");
}
