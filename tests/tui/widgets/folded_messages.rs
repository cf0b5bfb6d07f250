//! How a crowd of messages at an acceptor is drawn: most of the labels fold into dots. These terms
//! are defined in `src/tui/scene/picture.rs`.
//!
//! A label looks like `3▾ L0 p1a(0.0)`. A dot looks like `3●`, or like `3● L0 p1a` if there are
//! only a few dots. In each case, the key 3 delivers the message.

use itertools::{Itertools, izip};
use paxoscope::engine::protocol::{Cluster, ProcessId};
use paxoscope::engine::timeline::anchor_in_flight;
use paxoscope::tui::app::Session;
use paxoscope::tui::scene::picture::{MessageState, Prominence};
use paxoscope::tui::widgets::buffer_to_string;
use paxoscope::tui::widgets::screens::phone;
use ratatui::layout::Rect;

use crate::common::screen::{Tui, lesson};
use crate::tui::fixtures::{
    DrawnScreen, after_keys, cluster, continue_at_random, sandbox, sandbox_after, slide,
};
use crate::{
    assert_default_seeds_cover, full_case_count, reduced_in_debug_build, scaled_case_count,
};

/// Opens a sandbox in which three p1a messages wait at each acceptor. The last step is an unrelated
/// crash. Otherwise the messages sent by the last step would keep their labels.
fn crowd() -> Tui {
    sandbox_after("elect L0; elect L1; elect L0; crash R1")
}

fn is_folded(tui: &Tui) -> bool {
    let messages = tui.scene().picture.messages;
    let mut waiting = messages.iter().filter(|message| message.state == MessageState::Deliverable);
    waiting.any(|message| message.prominence == Prominence::Folded)
}

#[test]
fn crowd_has_labels_for_the_broadcast_of_the_next_message_and_numbered_dots_for_the_rest() {
    let tui = crowd();
    let screen = DrawnScreen::of(&tui);
    let labeled = screen.labels().map(|(envelope, _)| &envelope.message).collect_vec();
    assert_eq!(labeled, [&tui.next_message().unwrap().message; 3], "{screen}");
    assert_eq!(screen.dots().count(), 6, "{screen}");
    for (envelope, dot) in screen.dots() {
        let digit = tui.run_tree().digits().of(envelope).unwrap();
        assert_eq!(screen.text_in(Rect { x: dot.x - 1, ..dot }), digit.to_string(), "{screen}");
    }
}

#[test]
fn choosing_a_message_unfolds_a_crowd_until_the_program_picks_a_step() {
    for choice in ["9", "down", "down down", "down down space", "d", "d 9", "d esc"] {
        let mut tui = crowd();
        assert!(!is_folded(tui.press(choice)), "{choice}");
        assert!(!is_folded(tui.press("esc c R 0")), "{choice}");
        assert!(is_folded(tui.press("space")), "{choice}");
    }
}

#[test]
fn first_arrow_key_only_unfolds_a_crowd_and_the_second_selects_a_message() {
    for arrow in ["down", "up"] {
        let mut tui = slide(32, 1);
        let next = tui.press("p L 0").next_message().cloned();
        assert!(is_folded(&tui));
        assert!(!is_folded(tui.press(arrow)), "{arrow}");
        assert_eq!(tui.next_message(), next.as_ref(), "{arrow}");
        assert_ne!(tui.press(arrow).next_message(), next.as_ref(), "{arrow}");
    }
    assert_eq!(
        slide(32, 1).press("p L 0 down space").text(),
        slide(32, 1).press("p L 0 space").text()
    );
}

#[test]
fn first_arrow_key_selects_a_message_if_the_only_dots_are_held_messages() {
    let mut tui = sandbox_after("elect L0; crash A2");
    let next = tui.shows("● held").next_message().cloned();
    assert_ne!(tui.press("down").next_message(), next.as_ref());
}

#[test]
fn unfolding_a_crowd_pauses_autoplay() {
    let mut tui = crowd();
    let step = tui.press("g down").step_number();
    tui.wait(10_000);
    assert_eq!(tui.step_number(), step);
    assert!(!is_folded(&tui));
}

/// Plays a random run after `opening_keys`, and then replays its recording. Wherever a crowd is
/// folded, presses `keys`. Returns the screens that follow, first for the run and then for the
/// replay.
fn screens_after_keys_at_crowds(seed: u64, opening_keys: &str, keys: &str) -> [Vec<String>; 2] {
    let mut in_run = Vec::new();
    let mut recording = None;
    continue_at_random(after_keys(sandbox(), opening_keys), seed, |tui| {
        if is_folded(tui) {
            in_run.push(tui.press(keys).text());
        }
        recording = Some(tui.run_tree().clone());
    });

    let mut in_replay = Vec::new();
    let mut tui = Tui::run(&recording.unwrap());
    tui.press("home");
    while tui.run_tree().steps_ahead() > 0 {
        if is_folded(&tui) {
            in_replay.push(tui.press(keys).text());
        } else {
            tui.press("space");
        }
    }
    [in_run, in_replay]
}

#[test]
fn unfolding_a_crowd_does_not_change_what_space_does() {
    for opening_keys in ["e L 0 e L 1", "D", "t e L 0 e L 1"] {
        let mut crowd_counts = [0, 0];
        let arrows = ["down space", "up space"].into_iter().cycle();
        for (seed, keys) in crate::seeds(full_case_count(2)).zip(arrows) {
            let expected = screens_after_keys_at_crowds(seed, opening_keys, "space");
            let actual = screens_after_keys_at_crowds(seed, opening_keys, keys);
            for (count, expected, actual) in izip!(&mut crowd_counts, expected, actual) {
                for (expected, actual) in expected.iter().zip_eq(&actual) {
                    assert!(actual == expected, "seed {seed}, {keys}:\n{actual}\n{expected}");
                }
                *count += expected.len();
            }
        }
        assert_default_seeds_cover(!crowd_counts.contains(&0), (opening_keys, crowd_counts));
    }
}

#[test]
fn crowd_is_folded_again_in_a_newly_opened_run() {
    let mut tui = crowd();
    assert!(!is_folded(tui.press("down esc")));
    _ = tui.app.open(Session::from_run("Other", crowd().run_tree().clone()));
    assert!(is_folded(&tui));
}

#[test]
fn new_leader_keeps_the_labels_of_the_p2a_messages_that_it_has_just_sent() {
    let mut tui = sandbox();
    tui.press("> v >").shows("It must propose");
    let screen = DrawnScreen::of(&tui);
    assert!(is_folded(&tui), "{screen}");
    for envelope in tui.run_tree().last_step().unwrap().sent_messages() {
        assert!(screen.message_label(envelope).is_some(), "{screen}");
    }
}

#[test]
fn dots_keep_their_digits_beside_a_lost_message() {
    let mut tui = crowd();
    tui.apply("drop L0>A2 p1a(0.0)").shows("lost").shows("6● 9●");
}

#[test]
fn only_messages_at_the_acceptors_fold_and_folding_does_not_flicker() {
    let mut tui = sandbox();
    tui.press("> v");
    let mut folded = Vec::new();
    for _ in 0..40 {
        folded.push(is_folded(tui.press("space")));
        let messages = tui.scene().picture.messages;
        let waiting = messages.iter().filter(|message| message.state == MessageState::Deliverable);
        for dot in waiting.filter(|message| message.prominence == Prominence::Folded) {
            let process = anchor_in_flight(dot.envelope);
            assert!(matches!(process, ProcessId::Acceptor(_)) && !dot.is_next && !dot.is_just_sent);
        }
    }
    assert_eq!(folded.into_iter().dedup().collect_vec(), [false, true, false]);
}

#[test]
fn after_a_rejection_in_a_duel_only_the_new_messages_have_labels() {
    let mut tui = slide(31, 1);
    tui.press("D").repeat(">", 5);
    tui.press_until("space", 40, |tui| tui.text().contains("L0 is preempted"));
    let screen = DrawnScreen::of(tui.shows("rejects").does_not_show("delivered"));
    let sent = tui.run_tree().last_step().unwrap().sent_messages();
    let expected = sent.sorted();
    let labeled = screen.labels().map(|(envelope, _)| envelope).sorted();
    assert!(labeled.eq(expected), "{screen}");
}

/// Asserts that no message is drawn over another, and that each message waiting at an acceptor is
/// shown above that acceptor. It may appear as a label, as a dot, or as part of a count such as
/// `+7`.
fn assert_no_message_vanishes(tui: &Tui) {
    let (screen, scene) = (DrawnScreen::of(tui), tui.scene());
    let drawn = screen.labels().chain(screen.dots()).collect_vec();
    for (envelope, area) in &drawn {
        let text = screen.text_in(*area);
        assert!(text.starts_with('●') || text.contains(envelope.message.kind().name()), "{screen}");
        let overlapping = drawn.iter().filter(|(_, other)| other.intersects(*area));
        assert_eq!(overlapping.count(), 1, "{screen}");
    }
    for message in scene
        .picture
        .messages
        .iter()
        .filter(|message| message.has_own_label() && message.state == MessageState::Deliverable)
    {
        let acceptor @ ProcessId::Acceptor(_) = anchor_in_flight(message.envelope) else {
            continue;
        };
        let column = screen.node_area(acceptor);
        // The nodes are drawn as rows of a table, so there are no columns to check.
        if column.height == 1 {
            return;
        }
        let is_in_column = |x| (column.x..=column.right()).contains(&x);
        let is_drawn = drawn
            .iter()
            .any(|(envelope, area)| *envelope == message.envelope && is_in_column(area.x));
        let is_counted = screen
            .lane_cells("+")
            .into_iter()
            .any(|at| is_in_column(at.x) && screen.buf[(at.x + 1, at.y)].symbol() != "●");
        assert!(is_drawn || is_counted, "{:?}\n{screen}", message.envelope);
    }
}

#[test]
fn no_message_vanishes_with_five_acceptors() {
    let mut tuis = ["> > > > space p L 0", "> v", "> > D", "> > n L 0 A 0 enter s enter"]
        .map(|keys| {
            let mut tui = Tui::sandbox(cluster(5, 2, 2));
            tui.press(keys);
            tui
        })
        .into_iter()
        .collect_vec();
    for (page, keys) in [(31, "D"), (32, "p L 0"), (37, "v")] {
        let mut tui = slide(page, 1);
        tui.press("o right right enter").press(keys);
        tuis.push(tui);
    }
    for (seed, size) in crate::seeds(scaled_case_count(5)).cartesian_product([(80, 22), (80, 24)]) {
        let mut tui = Tui::sandbox(cluster(5, 2, 2));
        tui.size = size;
        continue_at_random(tui, seed, |tui| assert_no_message_vanishes(tui));
    }
    for tui in &mut tuis {
        for _ in 0..reduced_in_debug_build(100) {
            if tui.scene().next_action.is_none() {
                break;
            }
            assert_no_message_vanishes(tui.press("space"));
            assert_no_message_vanishes(tui.press("down"));
            tui.press("esc space");
        }
    }
}

#[test]
fn drop_prompt_says_that_it_drops_only_the_oldest_message_of_a_shared_label() {
    let mut tui = sandbox_after("elect L0; deliver all; propose L0 1 put k a");
    tui.press("d").does_not_show("the oldest is picked").press("esc");
    tui.apply("propose L0 2 put k b; propose L0 3 put k c");
    tui.press("d").shows("the oldest is picked");
}

#[test]
fn word_delivered_never_overwrites_its_label_on_a_phone() {
    let mut roles = Session::lesson(&lesson("roles")).unwrap();
    let frames = roles.guide().unwrap().frames().len();
    roles.seek(0);
    let mut tui = Tui::of(roles);
    let mut tags = 0;
    for (index, width) in (0..frames).cartesian_product([36, 44, 52]) {
        tui.app.seek(index);
        let cluster = phone::render_cluster_if_visible(&tui.app, (width, 18));
        let text = cluster.map(|(buf, _)| buffer_to_string(&buf)).unwrap_or_default();
        for line in text.lines() {
            // The word "delivered" may also be written on or beside the message's dashed wire,
            // instead of after its label.
            if let Some((label, _)) = line.split_once(" delivered")
                && !label.trim_end().ends_with(['╏', '╍'])
            {
                assert!(label.contains(['▲', '▼', '◀']), "{text}");
                assert!(label.ends_with(char::is_alphanumeric) || label.ends_with(')'), "{text}");
                tags += 1;
            }
        }
    }
    assert!(tags > 0);
}

#[test]
fn screen_says_how_to_unfold_the_dots_while_it_has_some() {
    crowd().shows("[↓] unfold").press("down").does_not_show("unfold");
    crowd().resize(200, 55).shows("[↓] unfold");
}

#[test]
fn lone_dot_keeps_its_words_from_step_to_step_and_can_be_clicked() {
    let mut tui = sandbox();
    tui.press("> p L 0").shows("3● L0 p1a  ▼");
    tui.press("space space").shows("3● L0 p1a  ▼");
    tui.click_on("L0 p1a").shows("A2 adopts ballot 0.0");
}

#[test]
fn two_dots_say_what_they_are_in_a_takeover() {
    sandbox().press("v end space").shows("3● L0 p2a  ▼ 6● L1 p1a");
}

/// Returns the text of each dot on the screen, without its digit: `● L0 p1a`, or just `●`.
fn texts_of_dots(tui: &Tui) -> Vec<String> {
    let screen = DrawnScreen::of(tui);
    screen.dots().map(|(_, area)| screen.text_in(area)).sorted().collect()
}

#[test]
fn six_dots_say_what_they_are_in_a_duel() {
    let mut tui = slide(31, 1);
    tui.press("D > > > > space");
    assert_eq!(texts_of_dots(&tui), [["● L0 p2a"; 3], ["● L1 p2a"; 3]].concat());
}

#[test]
fn six_dots_are_bare_until_an_option_turns_the_race_into_a_duel() {
    let mut tui = crowd();
    assert_eq!(texts_of_dots(&tui), ["●"; 6]);
    tui.apply("option on_preempted rescout");
    assert_eq!(texts_of_dots(&tui), [["● L0 p1a"; 3], ["● L1 p1a"; 3]].concat());
}

#[test]
fn ten_dots_are_bare_even_in_a_duel() {
    let mut tui = Tui::sandbox(cluster(5, 2, 2));
    tui.resize(190, 50).apply("elect L0; elect L1; elect L0; option on_preempted rescout");
    assert_eq!(texts_of_dots(&tui), ["●"; 10]);
}

#[test]
fn two_elections_are_both_spelled_out_if_one_has_just_begun_and_the_other_moves_next() {
    assert!(!is_folded(sandbox().press("e L 0 e L 1")));
    assert!(!is_folded(slide(25, 1).press("e L 1")));
}

#[test]
fn folded_rejection_does_not_read_as_a_vote_for_the_winner() {
    // Space would deliver the rejection at once if its leader weren't slow.
    let mut tui = sandbox();
    tui.press("v end 2")
        .apply("slow L0")
        .press("space space")
        .shows("2● ✗ to L0")
        .shows("1● p2b→L0");
}

#[test]
fn preemption_spells_out_the_ballot_that_was_rejected() {
    sandbox().press("> p L 0 end").shows("L0→A2 p2a").does_not_show("L1→A2 p1a");
}

#[test]
fn next_message_says_so_even_if_a_new_broadcast_has_folded_it() {
    let mut tui = sandbox();
    tui.resize(100, 30).press("D").repeat("space", 22).shows("5● ✗ next");
    tui.repeat("space", 6).shows("4● p1a next");
}

#[test]
fn late_rejections_in_a_duel_do_not_hide_the_live_broadcast() {
    let mut tui = sandbox();
    tui.press("> D > > >");
    let broadcast = tui.run_tree().last_step().unwrap().sent_messages().cloned().collect_vec();
    assert_eq!(broadcast.len(), 3);
    for _ in 0..2 {
        let screen = DrawnScreen::of(tui.press("space").shows(" late").shows(" next"));
        assert!(broadcast.iter().all(|sent| screen.message_label(sent).is_some()), "{screen}");
    }
}

#[test]
fn click_on_the_digit_of_a_dot_delivers_its_message() {
    let mut tui = sandbox();
    tui.press("v space space");
    let mut by_key = sandbox();
    by_key.press("v space space 1");
    assert_eq!(tui.click_on("1●").run_tree().actions(), by_key.run_tree().actions());
}

#[test]
fn label_without_room_for_its_contents_is_not_cut_off() {
    let mut tui = Tui::sandbox(Cluster::new_colocated(5, 2));
    for _ in 0..30 {
        let screen = DrawnScreen::of(tui.press("space"));
        for (_, label) in screen.labels() {
            assert!(!screen.text_in(label).ends_with('…'), "{screen}");
        }
    }
}
