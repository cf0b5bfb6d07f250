//! The sandbox: stepping, branches, autoplay, the command line, options, panels and saving.
//!
//! Branches are defined on `RunTree`. `>` and `<` go to the next and the previous `Milestone`, such
//! as an election or a decision. A *caption* is the user's comment on a step. `docs/keys.md` lists
//! all keys.

use paxoscope::engine::narration::{Milestone, ViewOptions};
use paxoscope::engine::protocol::{Cluster, Phase};
use paxoscope::engine::sim::{Action, TimingSettings};
use paxoscope::tui::app::{Effect, PanelSize, PanelTab, SaveData};
use paxoscope::tui::scene::StatusLineTopic;

use crate::common::screen::Tui;

use crate::tui::fixtures::{cluster, for_each_lesson_frame, sandbox, sandbox_after};

#[test]
fn pressing_only_space_gets_a_command_decided_at_every_replica() {
    sandbox().press_until("space", 60, |tui| {
        tui.world().replicas().iter().all(|replica| !replica.state.decisions.is_empty())
    });
}

#[test]
fn leader_is_marked_phase_1_and_then_active() {
    let mut tui = sandbox();
    tui.press("e 0").shows("PHASE 1").shows("L0→A0 p1a(0.0)");
    tui.apply("phase1 L0 A0 A1");
    tui.shows("ACTIVE").does_not_show("PHASE 1");
}

#[test]
fn digit_delivers_the_message_labeled_with_it() {
    let mut tui = sandbox_after("elect L0");
    tui.shows("3▾ L0→A2 p1a(0.0)");
    tui.press("3").shows("A2 adopts");
    tui.press("9").shows("No message is numbered 9.");
    assert_eq!(tui.step_number(), 2);
}

#[test]
fn arrows_select_the_message_that_space_delivers() {
    let mut tui = sandbox_after("elect L0");
    tui.press("down").shows("A1 receives p1a(0.0)");
    tui.press("space").shows("A1 adopts");
}

#[test]
fn back_and_forward_retrace_the_same_states() {
    let mut tui = sandbox();
    let mut worlds = vec![tui.world().clone()];
    worlds.extend((0..10).map(|_| tui.press("space").world().clone()));
    for world in worlds.iter().rev().skip(1) {
        assert_eq!(tui.press("left").world(), world);
    }
    tui.press("left").shows("This is the start of the run.");
    for world in worlds.iter().skip(1) {
        assert_eq!(tui.press("right").world(), world);
    }
    assert_eq!(tui.press("right").step_number(), 11);
}

#[test]
fn home_end_and_jump_move_along_the_branch() {
    let mut tui = sandbox();
    tui.repeat("space", 20);
    tui.press("home").shows("step 0 of 20");
    tui.enter("j", "12").shows("step 12 of 20");
    tui.enter("j", "21").shows("this branch ends at step 20");
    assert_eq!(tui.press("end").step_number(), 20);
    tui.press("j").pick("Election for 0.0");
    tui.shows("L0 starts an election");
}

#[test]
fn new_branch_keeps_the_old_one() {
    let mut tui = sandbox();
    let first_branch = tui.repeat("space", 3).text();
    tui.press("left left c A 0").shows("A0 crashes").shows("This starts a new branch.");
    tui.press("left right").does_not_show("This starts a new branch.");
    assert_eq!(tui.press("j").pick("A0 adopts").text(), first_branch);
}

#[test]
fn reset_starts_a_new_run_with_the_same_speed_and_keeps_the_old_one() {
    let mut tui = sandbox_after("crash A0; crash A1");
    tui.enter("S", "demo").press("+ z").shows("The earlier one is in Saved runs.");
    assert_eq!(tui.press("space g").shows("2× Sandbox").run_tree().step_count_in_all_branches(), 1);
    assert!(!tui.press("g j").pick("A1 crashes").is_up("A0"));
}

#[test]
fn reset_of_a_run_without_steps_of_its_own_adds_no_saved_run() {
    let mut tui = sandbox();
    tui.press("space ! enter z t z t z").does_not_show("Saved runs");
    assert_eq!(tui.app.workspace().library().saved_runs().len(), 2);
}

#[test]
fn undoing_a_fault_says_so_but_going_back_over_a_step_does_not() {
    let mut tui = sandbox();
    tui.press("> c A 1 left").shows("Space to go on without that change, or → to redo it.");
    assert_eq!(tui.press("left").app.notice(), None);
}

#[test]
fn home_stops_after_the_option_changes_that_open_a_run() {
    for rewind in ["home", "<", "j s t a r t enter"] {
        let mut tui = sandbox();
        tui.press("! enter >").press(rewind);
        assert_eq!(tui.step_number(), 1, "{rewind}");
        tui.press("v end z").shows("is still on");
    }
    // In two cases, Home goes all the way to step 0. The option change that starts a duel is only
    // the duel's first step, and a caption must not be skipped.
    for keys in ["D space home", "C x enter ! enter space home"] {
        assert_eq!(sandbox().press(keys).step_number(), 0, "{keys}");
    }
}

#[test]
fn jump_list_has_the_early_events_of_a_long_run() {
    let mut run = sandbox_after("crash R1").run_tree().clone();
    for _ in 0..250 {
        run.apply_line("restart A0").unwrap();
    }
    assert_eq!(Tui::run(&run).press("j").pick("R1 crashes").step_number(), 1);
}

#[test]
fn bug_list_opens_on_the_bug_that_is_on() {
    let mut tui = sandbox();
    tui.enter("!", "one vote").press("z ! enter");
    assert!(tui.world().context().options.bugs.is_empty());
}

#[test]
fn reset_does_not_replay_faults_that_followed_the_same_first_steps() {
    let mut tui = sandbox();
    tui.press("space space c A 0 z space space space");
    assert!(tui.is_up("A0"));
    assert_eq!(tui.run_tree().length_including_steps_ahead(), 3);
}

#[test]
fn reset_keeps_the_options_and_bugs() {
    for keys in ["o up right enter", "! enter"] {
        let mut tui = sandbox();
        let options = tui.press("space").press(keys).world().context().options.clone();
        assert_ne!(options, tui.run_tree().setup().options);
        for _ in 0..2 {
            tui.press("space space z").shows("with the same settings");
            assert_eq!(tui.world().context().options, options);
            assert_eq!(tui.run_tree().length_including_steps_ahead(), 1);
        }
    }
}

#[test]
fn reset_after_going_back_keeps_the_later_settings_unless_they_were_undone() {
    for (keys, has_bug, is_timed) in [
        ("! enter > > home z", true, false),
        ("> t space home z", false, true),
        ("> home t z", false, true),
        ("> ! enter left z", false, false),
        ("! enter > ! enter left home z", true, false),
    ] {
        let mut tui = sandbox();
        tui.press(keys).shows("with the same settings");
        assert_eq!(!tui.world().context().options.bugs.is_empty(), has_bug, "{keys}");
        assert_eq!(tui.run_tree().clock().is_some(), is_timed, "{keys}");
    }
}

#[test]
fn turning_timed_mode_on_and_off_again_keeps_the_steps_ahead() {
    let mut tui = sandbox();
    assert!(!tui.press("space c A 0 home t t space space").is_up("A0"));
}

#[test]
fn undone_takeover_stays_undone_although_its_first_steps_would_come_anyway() {
    let mut tui = sandbox();
    tui.press("v left space");
    assert!(tui.run_tree().steps_ahead() > 0);
    let actions = tui.repeat("space", 20).run_tree().actions();
    assert!(!actions.iter().any(|action| matches!(action, Action::Drop(_))));
}

#[test]
fn typed_delivery_is_shown_again_after_going_back() {
    let mut tui = sandbox_after("elect L0; phase1 L0 A1 A2");
    let end = tui.run_tree().current_node_id();
    tui.press("home space space space left space end");
    assert_eq!(tui.run_tree().current_node_id(), end);
}

#[test]
fn run_at_its_step_limit_says_so_and_reset_opens_a_new_run_with_the_same_settings() {
    let mut run = sandbox_after("option window 2").run_tree().clone();
    run.set_timing(Some(TimingSettings::default())).unwrap();
    let restart = Action::Restart("A0".parse().unwrap());
    while !run.is_full() {
        run.apply(restart.clone()).unwrap();
    }
    let mut tui = Tui::run(&run);
    tui.shows("This run has reached its size limit.").shows("[z] new run");
    tui.press("z").shows("in Saved runs");
    // The first step sets the window.
    assert_eq!(tui.repeat("space", 3).step_number(), 4);
    assert_eq!(tui.world().context().options.window, 2);
    assert!(tui.run_tree().clock().is_some());
}

#[test]
fn milestone_keys_stop_at_elections_rejections_and_decisions() {
    /// Presses `keys`, asserts that they cause no notice, and describes the milestone they reach.
    fn stop_after(tui: &mut Tui, keys: &str) -> String {
        assert_eq!(tui.press(keys).app.notice(), None);
        let milestone = Milestone::of(tui.run_tree().last_step().unwrap());
        milestone.unwrap().describe(&ViewOptions::default())
    }
    let mut tui = sandbox();
    let election = "L0 is elected with ballot 0.0";
    assert_eq!(stop_after(&mut tui, ">"), election);
    assert_eq!(stop_after(&mut tui, ">"), "A is decided for slot 1");
    assert_eq!(stop_after(&mut tui, "<"), election);
    assert_eq!(tui.press("<").step_number(), 0);

    assert_eq!(stop_after(&mut tui, "> > > p 0 >"), "L1 is elected with ballot 0.1");
    let stops: String = (0..2).map(|_| stop_after(&mut tui, ">")).collect();
    assert!(stops.contains("rejects ballot 0.0") && stops.contains("L0 is preempted"), "{stops}");
}

#[test]
fn milestone_key_stops_where_a_reconfiguration_takes_effect() {
    let mut tui = sandbox();
    tui.enter(":", "option window 2; reconfigure A1 A2");
    let expected = "Reconfiguration A takes effect at slot 3.";
    tui.press_until(">", 12, |tui| tui.text().contains(expected));
}

#[test]
fn milestone_key_stops_at_a_violation() {
    let mut tui =
        sandbox_after("option bugs +amnesia; elect L0; deliver L0>A0; restart A0; crash R1");
    assert_eq!(tui.press("<").step_number(), 4);
    let lines = tui.app.status_lines(tui.app.scene().as_ref());
    assert_eq!(lines[0].topic, StatusLineTopic::Violation);
}

#[test]
fn caption_is_replaced_saved_and_shown_on_replay() {
    let mut tui = sandbox();
    tui.press("space space").enter("C", "First try");
    tui.press("C ctrl-u").paste("Look at R0");
    tui.press("enter").does_not_show("First try");
    tui.press("left c A 0").enter("C", "On a branch").press("home");

    let mut reopened = Tui::home(Vec::new());
    reopened.app.open_file_contents("run", &tui.saved()).unwrap();
    reopened.press("j").pick("A0 crashes").shows("On a branch");
    reopened.press("j").pick("A0 adopts").press("home g").wait(9_000);
    assert_eq!(reopened.shows("Look at R0").step_number(), 2);
    reopened.press("C ctrl-u enter").does_not_show("Look at R0");
}

#[test]
fn reset_stays_in_timed_mode() {
    let mut tui = sandbox();
    tui.press("space t space z");
    assert_eq!(tui.step_number(), 0);
    assert!(tui.run_tree().clock().is_some());
}

#[test]
fn redundant_enter_after_crashing_a_node_does_not_take_a_step() {
    let mut tui = sandbox();
    tui.press("c A 0 enter");
    assert_eq!(tui.step_number(), 1);
}

#[test]
fn autoplay_takes_one_step_per_second_until_paused() {
    let mut tui = sandbox();
    tui.press("g").wait(3_000);
    assert_eq!(tui.step_number(), 3);
    tui.press("g").wait(3_000);
    assert_eq!(tui.step_number(), 3);
}

#[test]
fn plus_and_minus_change_the_autoplay_speed() {
    let mut tui = sandbox();
    tui.press("g + +").shows("4×").wait(1_000);
    assert_eq!(tui.step_number(), 4);
    tui.press("- - -").shows("1/2×").wait(4_000);
    assert_eq!(tui.step_number(), 6);
}

#[test]
fn paused_screen_needs_no_redraws() {
    let mut tui = sandbox();
    tui.app.set_animation(true);
    tui.press("space");
    assert!(tui.app.needs_frequent_ticks());
    tui.wait(300);
    assert!(!tui.app.needs_frequent_ticks());
    tui.wait(5_000);
    assert!(!tui.effects.contains(&Effect::Redraw));
}

#[test]
fn submitted_command_reaches_the_key_value_state() {
    let mut tui = sandbox();
    tui.resize(120, 36).enter("s", "Put color blue");
    tui.apply("elect L0; deliver all");
    tui.shows("state: [color = blue]");
}

#[test]
fn submit_suggests_a_command() {
    let mut tui = sandbox();
    tui.press("s").shows("put k1 v1");
    tui.press("enter").shows("C0 submits");
}

#[test]
fn rejected_command_line_can_be_corrected() {
    let mut tui = sandbox();
    tui.enter(":", "crash A7").shows("no A7");
    tui.press("backspace 1 enter").shows("A1 crashes");
}

#[test]
fn command_line_recalls_earlier_lines() {
    let mut tui = sandbox_after("crash A1");
    tui.apply("restart A1").press(": up up enter");
    assert!(!tui.is_up("A1"));
}

#[test]
fn command_line_keeps_the_unfinished_line() {
    for keys in ["down", "up down", "up up down down down", "up x up down down"] {
        let mut tui = sandbox_after("crash A1");
        tui.apply("crash A0").press(":").paste("crash A2");
        assert!(!tui.press(keys).press("enter").is_up("A2"), "{keys}");
    }
}

#[test]
fn text_fields_move_by_a_word() {
    for key in [":", "s", "C", "/"] {
        let mut tui = sandbox();
        tui.press(key).paste("one two three");
        tui.press("alt-left alt-left alt-left alt-right x");
        tui.shows("one xtwo three");
    }
}

#[test]
fn actions_on_one_line_are_undone_together() {
    let mut tui = sandbox_after("elect L0; deliver all");
    assert_eq!(tui.press("left").step_number(), 0);
    assert!(tui.press("right").is_active(0));
}

#[test]
fn space_continues_as_before_once_a_fault_is_undone() {
    let mut tui = Tui::sandbox(Cluster::default());
    let first = tui.press("space").run_tree().last_action().cloned();
    tui.press("left").apply("crash A2").press("left right");
    assert!(!tui.is_up("A2"));
    tui.press("left space");
    assert_eq!(tui.run_tree().last_action(), first.as_ref());
}

#[test]
fn options_resize_the_cluster_and_keep_the_old_run() {
    let mut tui = sandbox_after("crash A1");
    tui.press("o right right").shows("A quorum is 3 of 5");
    tui.press("down down down right enter");
    assert_eq!(tui.world().cluster(), cluster(5, 3, 2));
    assert_eq!(tui.world().current_quorum(Phase::One).size(), 3);
    tui.press("j").pick("3 acceptors, 2 leaders");
    tui.shows("A1 crashes");
}

#[test]
fn escape_discards_changed_options() {
    let mut tui = sandbox();
    tui.press("o right right esc");
    assert_eq!(tui.world().cluster(), Cluster::default());
}

#[test]
fn options_change_the_protocol() {
    let mut tui = sandbox();
    tui.resize(120, 60).press("o");
    for row in ["window", "lower_p2b", "replica.app", "replica.proposals"] {
        tui.click_on(row).press("right");
    }
    let expected = sandbox_after(
        "option window 6; option lower_p2b exit; option stable -replica.app; \
         option stable +replica.proposals",
    );
    assert_eq!(tui.press("enter").world(), expected.world());
}

#[test]
fn colocating_roles_withdraws_the_request_to_replace_an_acceptor() {
    let mut tui = sandbox();
    tui.resize(120, 36).press("o");
    tui.click_on("Reconfigure").press("right");
    tui.click_on("Colocated roles").press("right enter");
    assert!(tui.world().cluster().is_colocated);
}

#[test]
fn options_show_flexible_quorum_sizes() {
    let scenario =
        "(format: 1, cluster: (acceptors: 5), options: (phase1_quorum: 4, phase2_quorum: 2))";
    let mut tui = Tui::home(Vec::new());
    tui.app.open_file_contents("run", scenario).unwrap();
    tui.press("o").shows("4 of 5 in phase 1, and 2 in phase 2");
}

#[test]
fn reconfiguration_retires_an_acceptor() {
    let mut tui = sandbox();
    tui.resize(120, 36).press("o");
    tui.click_on("Reconfigure").press("right enter");
    tui.shows("standby").press("g + + + +").wait(12_000);
    tui.shows(" old ").does_not_show("standby");
}

#[test]
fn adding_acceptors_says_when_it_takes_effect_and_then_needs_three_votes() {
    let mut tui = sandbox();
    tui.resize(120, 36).press("o");
    tui.click_on("Reconfigure").press("right right enter");
    tui.shows("standby").repeat("space", 12);
    tui.shows("takes effect at slot 6");
    tui.press("g + + + +").wait(12_000);
    tui.does_not_show("standby").does_not_show("takes effect");
    assert_eq!(tui.world().current_quorum(Phase::Two).size(), 3);
}

#[test]
fn tab_cycles_through_the_panels_and_escape_closes_them() {
    let mut tui = sandbox();
    let closed = tui.repeat("space", 18).text();
    for (tab, text) in [
        (PanelTab::Events, "14"),
        (PanelTab::Sequence, "p2b(0.0, 1)"),
        (PanelTab::Code, "waitfor"),
        (PanelTab::State, "ballot_num"),
        (PanelTab::Costs, "message delays"),
        (PanelTab::Log, "chosen"),
    ] {
        tui.press("tab").shows("A2").press("m").shows(text).does_not_show("Acceptors");
        assert_eq!(tui.app.panel_state().tab(), tab);
        assert_eq!(tui.app.panel_state().size(), PanelSize::Maximized);
        tui.press("m");
    }
    assert_eq!(tui.press("esc").text(), closed);
}

#[test]
fn scrolling_past_the_top_of_a_panel_does_not_accumulate() {
    let mut tui = sandbox();
    let top = tui.repeat("space", 3).press("tab tab tab m").text();
    let second_line = tui.press("down").text();
    assert_ne!(second_line, top);
    assert_eq!(tui.repeat("up", 5).redraw().text(), top);
    assert_eq!(tui.press("down").text(), second_line);
}

#[test]
fn inspect_shows_a_node_without_taking_a_step() {
    let mut tui = sandbox_after("elect L1");
    tui.resize(120, 36).press("i L 1").shows("scouts");
    assert_eq!(tui.step_number(), 1);
}

#[test]
fn key_after_blanking_only_restores_the_screen() {
    sandbox().press("b").shows("not available here");
    let mut tui = Tui::lesson(&crate::common::screen::lesson("slides"));
    let before = tui.text();
    assert_eq!(tui.press("b").text().trim(), "");
    assert_eq!(tui.press("space").text(), before);
}

#[test]
fn saved_run_reopens_at_the_same_step() {
    let mut tui = sandbox();
    tui.press("space space space left");
    let mut reopened = Tui::home(Vec::new());
    reopened.app.open_file_contents("run", &tui.saved()).unwrap();
    assert_eq!(reopened.text(), tui.text());
    assert_eq!(reopened.press("right").text(), tui.press("right").text());
}

#[test]
fn home_screen_resumes_the_last_run_or_starts_a_new_one() {
    let mut tui = sandbox();
    let before = tui.repeat("space", 5).text();
    tui.press("q").shows("resume at step 5");
    assert_eq!(tui.session_count(), 0);
    assert_eq!(tui.press("space").text(), before);
    assert_eq!(tui.press("q z").step_number(), 0);
}

#[test]
fn run_that_was_rewound_is_resumed_and_listed_with_its_steps() {
    let mut tui = sandbox();
    tui.repeat("space", 6).press("z q").shows("resume at step 0").press("space");
    assert_eq!(tui.run_tree().step_count_in_all_branches(), 0);
    tui.press("c A 0 space home q").shows("resume at step 0");
    tui.press("space j").pick("A0 crashes");
    assert!(!tui.is_up("A0"));
    tui.press("home q").click_on("Saved runs");
    tui.shows("step 0 (2 recorded)");
}

#[test]
fn long_run_is_saved_within_a_second_and_on_quitting() {
    let mut run = sandbox().run_tree().clone();
    for _ in 0..SaveData::MAX_STEPS_TO_SAVE_AT_ONCE {
        run.apply_line("crash A0; restart A0").unwrap();
    }
    let mut tui = Tui::run(&run);
    tui.press("c A 1").wait(1_000);
    assert!(tui.saved().contains("crash A1"));
    tui.press("c A 2 ctrl-c");
    assert!(tui.saved().contains("crash A2"));
}

#[test]
fn saving_under_a_name_writes_a_file_and_names_the_saved_run() {
    for (key, line) in [("S", "next-year"), (":", "save next-year.ron")] {
        let mut tui = sandbox();
        tui.press("space").enter(key, line);
        let written = tui.effects.iter().find_map(|effect| match effect {
            Effect::WriteFile { path, contents, .. } => Some((path, contents)),
            _ => None,
        });
        let (path, contents) = written.expect("a file is written");
        assert_eq!(path, "next-year.ron");
        assert!(contents.contains("elect L0"), "{contents}");
        assert_eq!(
            tui.app
                .workspace()
                .library()
                .saved_runs()
                .iter()
                .map(|run| &run.title)
                .collect::<Vec<_>>(),
            ["next-year"]
        );
    }
}

#[test]
fn caption_prompt_offers_the_existing_caption_for_editing() {
    let mut tui = sandbox_after("crash A0");
    tui.enter("C", "First").press("C up down");
    tui.paste(" and second");
    let caption = tui.press("enter").run_tree().caption();
    assert_eq!(caption, Some("First and second"));
    assert_eq!(tui.press("C ctrl-u enter").run_tree().caption(), None);
}

#[test]
fn jump_list_has_the_captions_of_other_branches() {
    let mut tui = sandbox();
    tui.press("space space").enter("C", "Keep me.").press("left left c A 0");
    tui.press("j").pick("Keep me.");
    assert_eq!(tui.run_tree().caption(), Some("Keep me."));
}

#[test]
fn error_for_prepare_or_accept_suggests_p1a_or_p2a() {
    for (line, name) in [("prepare L0 A0", "`p1a`"), ("deliver L0>A0 accept", "`p2a`")] {
        let mut tui = sandbox();
        tui.enter(":", line).shows(name);
    }
}

#[test]
fn rejection_for_a_missed_p1a_names_the_option_that_accepts_instead() {
    let election = "propose L0 1 put k v; elect L0; phase1 L0 A0 A1";
    let mut tui = sandbox();
    tui.apply(election).apply("deliver L0>A2 p2a");
    tui.shows("A2 rejects").shows(":option p2a at_least");
    tui.apply("elect L1; deliver L1>A1 p1a; deliver L0>A1 p2a");
    tui.shows("A1 rejects").does_not_show("at_least");
}

#[test]
fn move_that_is_refused_still_pauses_autoplay() {
    let mut tui = sandbox();
    tui.press("g").shows("[g] pause").press("end").does_not_show("[g] pause");
}

#[test]
fn full_width_keys_act_like_their_ascii_twins_except_in_a_text_field() {
    assert_eq!(sandbox().press("？").text(), sandbox().press("?").text());
    assert!(!sandbox().press("ｃ Ａ １").is_up("A1"));
    assert_eq!(sandbox().press("Ｃ ？ enter").run_tree().caption(), Some("？"));
}

#[test]
fn network_is_called_empty_only_if_it_is() {
    for_each_lesson_frame(|tui| {
        let is_empty = tui.world().network().all_copies().next().is_none();
        tui.press("d");
        let is_called_empty = tui.app.notice() == Some("No message is in flight.");
        assert_eq!(is_called_empty, is_empty, "{}", tui.text());
        if tui.app.overlay().is_some() {
            tui.press("esc");
        }
    });
    sandbox_after("elect L0; partition L0 | A0 A1 A2").press("1").does_not_show("No message is in");
}

#[test]
fn reset_during_a_duel_says_that_leaders_still_retry_at_once() {
    sandbox().press("> D z").shows("still retry at once");
}

#[test]
fn retrying_at_once_is_credited_to_the_pseudocode_because_the_paper_advises_against_it() {
    sandbox().press("D > > > >").shows("retry at once, as in the pseudocode.");
}

#[test]
fn garbage_collection_waits_only_for_a_majority_of_replicas() {
    let mut tui = Tui::sandbox(Cluster { replicas: 3, ..Cluster::default() });
    tui.apply("option garbage_collection true");
    tui.press_until("space", 100, |tui| tui.text().contains("waits to hear"));
    tui.shows("waits to hear from a majority");
}
