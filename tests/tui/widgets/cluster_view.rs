//! The drawing of the cluster: every node is on screen, and what it shows is true.
//!
//! A node is a box, or one row of a *table* if the boxes don't fit. The *vote grid* shows who has
//! accepted what in one slot, and the *log grid* shows each replica's slots. A double line (`║`)
//! divides the sides of a partition. The *standard screen* is 80x24.

use std::collections::{BTreeMap, BTreeSet};

use paxoscope::engine::narration::{ViewOptions, VoteGrid};
use paxoscope::engine::protocol::{AcceptorId, Bug, Cluster, Message, PValue, ProcessId};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{
    Action, Envelope, OptionChange, ProcessField, SetChange, Setup, Step, World,
};
use paxoscope::engine::timeline::RunTree;
use paxoscope::tui::widgets;
use ratatui::buffer::Cell;
use ratatui::layout::{Margin, Rect};
use ratatui::style::Color;

use crate::common::random_run::Schedule;
use crate::common::screen::{Tui, lesson};
use crate::{sample_in_debug_build, scaled_case_count};

use crate::tui::fixtures::{DrawnScreen, cluster, sandbox, sandbox_after, scenario_with};

/// Asserts that every node shows its name, and its `ballot_num` and `active` if it has them.
#[track_caller]
fn assert_all_nodes_shown(tui: &Tui) {
    let (screen, world) = (DrawnScreen::of(tui), tui.world());
    for process in world.cluster().processes() {
        let (ballot, is_active) = match process {
            ProcessId::Client(_) => continue,
            ProcessId::Replica(_) => (None, None),
            ProcessId::Leader(id) => {
                let node = world.leader(id).unwrap();
                let is_active = node.up.then_some(node.state.active);
                (Some(node.state.ballot_num.to_string()), is_active)
            }
            ProcessId::Acceptor(id) => (Some(acceptor_ballot(world, id)), None),
        };
        let is_lost = !world.is_up(process) && !ProcessField::BallotNum.is_on_disk(world, process);
        let ballot = ballot.map(|ballot| if is_lost { "lost".to_owned() } else { ballot });
        let is_shown = is_node_shown(&screen, process, ballot.as_deref(), is_active);
        assert!(is_shown, "{process}: {ballot:?}, {is_active:?}\n{screen}");
    }
}

fn is_node_shown(
    screen: &DrawnScreen,
    process: ProcessId,
    ballot: Option<&str>,
    is_active: Option<bool>,
) -> bool {
    let area = screen.node_area(process);
    let text = screen.text_in(area);
    if !text.contains(&process.to_string()) {
        return false;
    }
    if area.height > 1 {
        let contents = screen.current_values(process).replace("ballot:", "ballot_num:");
        return ballot.is_none_or(|ballot| contents.contains(&format!("ballot_num:{ballot}")))
            && is_active.is_none_or(|is_active| contents.contains(&format!("active:{is_active}")));
    }
    // In a table, `●` or `ACTIVE` after the name stands for `active`, and the ballot comes next.
    let rest_of_row = screen.text_in(Rect::new(area.right(), area.y, 12, 1));
    let has_mark = text.contains('●') || text.contains("ACTIVE");
    ballot.is_none_or(|ballot| rest_of_row.split_whitespace().take(3).any(|word| word == ballot))
        && is_active.is_none_or(|is_active| is_active == has_mark)
}

fn acceptor_ballot(world: &World, id: AcceptorId) -> String {
    let ballot = world.acceptor(id).unwrap().state.ballot_num;
    ballot.map_or("0".to_owned(), |ballot| ballot.to_string())
}

#[test]
fn every_node_is_on_the_standard_screen_for_up_to_9_acceptors_5_leaders_and_5_replicas() {
    for (leaders, replicas, acceptors) in
        sample_in_debug_build(itertools::iproduct!(1..=5, 1..=5, 1..=9))
    {
        let mut tui = Tui::sandbox(cluster(acceptors, leaders, replicas));
        tui.apply("elect L0; deliver all; propose L0 1 put k v");
        assert_all_nodes_shown(&tui);
        tui.apply("crash R0; partition L0 A0");
        assert_all_nodes_shown(&tui);
    }
}

#[test]
fn every_node_stays_on_screen_under_prompts_and_panels() {
    for cluster in
        [cluster(3, 2, 2), cluster(5, 3, 2), cluster(9, 5, 5), Cluster::new_colocated(5, 1)]
    {
        let mut tui = Tui::sandbox(cluster);
        tui.apply("elect L0; deliver all");
        for keys in ["c", ":", "tab"] {
            assert_all_nodes_shown(tui.press(keys));
            tui.press("esc");
        }
    }
}

#[test]
fn high_ballots_are_shown_in_full() {
    for cluster in [cluster(3, 2, 2), cluster(5, 3, 2), cluster(9, 5, 5)] {
        let mut tui = Tui::sandbox(cluster);
        assert_all_nodes_shown(tui.apply("elect L1 123.1; deliver all"));
    }
}

#[test]
fn boxes_never_move_during_a_run() {
    for (width, height) in [(80, 24), (120, 36)] {
        let mut tui = sandbox();
        tui.resize(width, height);
        let areas = |tui: &Tui| {
            let screen = DrawnScreen::of(tui);
            let names = ["R0", "R1", "L0", "L1", "A0", "A1", "A2"];
            names.map(|name| screen.node_area(name.parse().unwrap()))
        };
        let initial = areas(&tui);
        for keys in ["space space space space space", "c A 2", "p enter", "r enter"].repeat(4) {
            assert_eq!(areas(tui.press(keys)), initial, "{}", tui.text());
        }
    }
}

#[test]
fn oversized_cluster_is_drawn_on_the_smallest_screen() {
    for (others, acceptors) in [(1, 1), (1, 62), (9, 9), (99, 99)] {
        let mut tui =
            Tui::sandbox(Cluster { clients: others, ..cluster(acceptors, others, others) });
        tui.size = widgets::MIN_SCREEN_SIZE;
        tui.apply("put k a-value-that-is-much-too-long-for-any-column-of-any-panel");
        tui.apply("deliver C0>R0; elect L0; deliver L0>A0 p1a");
        for keys in ["down", "tab", "tab", "tab", "tab", "tab", "m", "o"] {
            tui.press(keys).shows("step 4");
        }
    }
}

#[test]
fn undersized_screen_shows_the_minimum_size() {
    let text = sandbox().resize(79, 24).text();
    assert!(text.starts_with("Paxoscope needs 80 columns and 22 rows,"));
}

/// The acceptors that have voted for each pvalue, according to the p2b messages that they sent.
#[derive(Default)]
struct Votes(BTreeMap<PValue, BTreeSet<AcceptorId>>);

impl Votes {
    fn record(&mut self, step: &Step) {
        for Envelope { from, message, .. } in step.sent_messages() {
            if let ProcessId::Acceptor(id) = from
                && let Message::P2b { ballot_num, request } = message
                && *ballot_num == Some(request.ballot)
            {
                self.0.entry(*request).or_default().insert(*id);
            }
        }
    }

    fn assert_matches(&self, grid: &VoteGrid) {
        for row in &grid.rows {
            let voters = self.0.get(&row.pvalue).cloned().unwrap_or_default();
            for (has_voted, id) in row.accepted_by.iter().zip((0..).map(AcceptorId)) {
                assert_eq!(*has_voted, voters.contains(&id), "{id} in {row:?}");
            }
            assert_eq!(row.is_chosen, voters.len() >= 2, "{row:?}");
        }
    }
}

/// Asserts that the box of `process` shows a consecutive part of `entries`, with counts such as
/// `+2` for the entries that it leaves out.
fn assert_list_shown(screen: &DrawnScreen, process: ProcessId, field: &str, entries: &[String]) {
    let mut contents =
        screen.box_contents(process).replace("more,", "").replace("more]", "]").replace(",+", "+");
    // A proposal that the last step replaced is written `⟨1,A→B⟩`.
    while let Some(arrow) = contents.find('→')
        && let Some(separator) = contents[..arrow].rfind([',', ':'])
    {
        contents.replace_range(separator + 1..arrow + '→'.len_utf8(), "");
    }
    let count = |left_out| if left_out > 0 { format!("+{left_out}") } else { String::new() };
    let mut ranges = (0..=entries.len()).flat_map(|end| (0..=end).map(move |start| start..end));
    let is_shown = ranges.any(|range| {
        let (before, after) = (count(range.start), count(entries.len() - range.end));
        let shown = entries[range].join(",");
        contents.contains(&format!("{field}:[{before}{shown}{after}]"))
    });
    assert!(is_shown, "{process} should show {entries:?}:\n{screen}");
}

fn assert_lists_shown(screen: &DrawnScreen, world: &World) {
    let name = |command| ViewOptions::default().command_name(command);
    for (node, id) in world.acceptors().iter().zip((0..).map(AcceptorId)) {
        if !node.up && !ProcessField::Accepted.is_on_disk(world, id.into()) {
            assert!(screen.box_contents(id.into()).contains("accepted:lost"), "{id}:\n{screen}");
            continue;
        }
        let entries = node
            .state
            .accepted
            .iter()
            .map(|vote| format!("⟨{},{},{}⟩", vote.ballot, vote.slot, name(vote.command)));
        assert_list_shown(screen, id.into(), "accepted", &entries.collect::<Vec<_>>());
    }
    for node in world.leaders().iter().filter(|node| node.up) {
        let proposals = node.state.proposals.iter();
        let entries = proposals.map(|(slot, command)| format!("⟨{slot},{}⟩", name(*command)));
        assert_list_shown(screen, node.state.id.into(), "proposals", &entries.collect::<Vec<_>>());
    }
}

/// Asserts that the labels of messages don't touch, and that a label has a hollow arrowhead exactly
/// if its message is held up by a crash or a cut link.
fn assert_labels_correct(screen: &DrawnScreen, world: &World) {
    for (envelope, area) in screen.labels() {
        let padded = area.outer(Margin::new(1, 0));
        let neighbors = screen.labels().filter(|(_, other)| other.intersects(padded));
        assert_eq!(neighbors.count(), 1, "{envelope:?} touches another label:\n{screen}");

        let label = screen.text_in(area);
        let is_held =
            world.network().contains(envelope) && world.check_deliverable(envelope).is_err();
        let looks_held = label.contains(['▿', '▵', '◃', '▹']);
        assert!(is_held == looks_held, "{envelope:?}\n{screen}");
    }
}

fn assert_header_correct(screen: &DrawnScreen, run: &RunTree) {
    let header = screen.text_in(screen.buf.area.rows().next().unwrap());
    let has_violation = !run.state().monitor.ever_violated_invariants().is_empty();
    assert_eq!(header.contains("✓ safe"), !has_violation, "{screen}");
    let Some(vote) = run.quorum_completing_votes().next().filter(|_| !has_violation) else {
        return;
    };
    let name = ViewOptions::default().command_name(vote.command);
    let headline = format!("slot {}: {name} is chosen", vote.slot);
    assert!(header.contains(&headline), "{screen}");
}

#[test]
fn screen_matches_the_state_in_random_runs() {
    // Only odd seeds enable a bug, so at least two seeds are needed.
    for seed in crate::seeds(scaled_case_count(4).max(2)) {
        let mut run = RunTree::new(Setup::default()).unwrap();
        let mut schedule = Schedule::new(seed, Schedule::FAULTS).with_max_requests(2);
        let mut votes = Votes::default();
        if seed % 2 == 1 {
            let bug = *Rng::new(seed).pick(Bug::ALL).unwrap();
            // Some bugs are refused in the default cluster, which leaves a correct run.
            let _ = run.apply(Action::SetOption(OptionChange::Bugs(SetChange::Add(bug))));
        }
        for _ in 0..50 {
            let Some(action) = schedule.next(run.world()) else {
                break;
            };
            run.apply(action).unwrap();
            votes.record(run.last_step().unwrap());
            let mut tui = Tui::run(&run);
            assert_all_nodes_shown(&tui);
            let screen = DrawnScreen::of(tui.resize(132, 38));
            assert_header_correct(&screen, &run);
            assert_labels_correct(&screen, run.world());
            if screen.node_area(AcceptorId(0).into()).height > 1 {
                assert_lists_shown(&screen, run.world());
            }
            if let Some(grid) = tui.scene().votes {
                votes.assert_matches(&grid);
            }
        }
    }
}

#[test]
fn screen_matches_the_state_after_a_crash_that_a_bug_makes_forgetful() {
    for bug in ["amnesia", "forget_accepted", "forget_ballot", "reuse_ballot"] {
        let mut tui = sandbox_after(&format!("option bugs +{bug}"));
        tui.apply("propose L0 1 A; elect L0; deliver all; crash A2; crash L0");
        assert_all_nodes_shown(&tui);
        assert_lists_shown(&DrawnScreen::of(tui.resize(132, 38)), tui.world());
    }
}

#[test]
fn narrow_box_shows_its_newest_pvalue() {
    let mut tui = Tui::lesson(&lesson("reconfiguration"));
    tui.resize(80, 24);
    tui.press("page-down").shows("standby");
    let screen = DrawnScreen::of(&tui);
    assert_eq!(screen.box_contents(AcceptorId(0).into()), "accepted:[⟨0.0,1,Ann⟩]", "{screen}");
}

/// Opens a sandbox in which every acceptor has accepted a pvalue for each of `slots` slots.
fn sandbox_with_pvalues(acceptors: u8, slots: usize) -> Tui {
    let mut tui = Tui::sandbox(cluster(acceptors, 2, 2));
    tui.apply("elect L0; deliver all");
    for slot in 1..=slots {
        tui.apply(&format!("propose L0 {slot} put k v; deliver all"));
    }
    tui
}

#[test]
fn acceptors_have_room_for_their_pvalues() {
    for (acceptors, pvalues, (width, height)) in
        [(3, 3, (80, 24)), (3, 7, (100, 30)), (3, 7, (120, 36)), (5, 3, (100, 30))]
    {
        let mut tui = sandbox_with_pvalues(acceptors, pvalues);
        let screen = DrawnScreen::of(tui.resize(width, height));
        for id in tui.world().cluster().acceptors() {
            let shown = screen.box_contents(id.into()).matches('⟩').count();
            assert_eq!(shown, pvalues, "{id}:\n{screen}");
        }
        assert_eq!(screen.to_string().contains("Events"), width == 120, "{screen}");
    }
}

#[test]
fn long_list_shows_its_end_unless_an_earlier_entry_has_just_changed() {
    let a0 = AcceptorId(0).into();
    let mut tui = sandbox_with_pvalues(3, 8);
    let screen = DrawnScreen::of(&tui);
    assert!(screen.box_contents(a0).contains("[+4more,⟨0.0,5,E⟩"), "{screen}");
    assert_lists_shown(&screen, tui.world());

    tui.apply("elect L1; phase1 L1 A0 A1; deliver L1>A0 p2a(0.1, 1, A)");
    let screen = DrawnScreen::of(&tui);
    assert!(screen.box_contents(a0).contains("⟨0.1,1,A⟩"), "{screen}");
    assert_lists_shown(&screen, tui.world());
}

#[test]
fn partition_keeps_the_clients_and_the_log_grid() {
    let mut tui = sandbox();
    tui.resize(100, 30).repeat("space", 31);
    tui.press("n L 0 enter").shows("no quorum").shows("Client C0").shows("Log ");
}

#[test]
fn log_grid_is_never_on_the_side_of_the_minority() {
    let mut tui = sandbox_after("elect L0; put k v; deliver all; partition A0");
    tui.shows("Slot 1: accepted by");
    assert!(!tui.text().contains("Log "), "{}", tui.text());
}

#[test]
fn partition_keeps_the_vote_grid_on_the_standard_screen() {
    for side in ["L0 A0", "A0", "L0 R0 A0", "L1 A1 A2"] {
        let votes = "elect L0; deliver all; propose L0 1 put k v; deliver L0>A0";
        sandbox_after(&format!("{votes}; partition {side}")).shows("Slot 1: accepted by");
    }
}

#[test]
fn long_command_name_does_not_cut_off_the_chosen_line_of_the_vote_grid() {
    let mut run = RunTree::new(Setup::default()).unwrap();
    run.apply_line("elect L0; propose L0 1 orange; deliver all").unwrap();
    Tui::run(&run).shows("0.0 orange ✓").shows("chosen in 0.0");
}

#[test]
fn narrow_table_shows_the_last_pvalue_beside_a_message() {
    let mut tui = Tui::sandbox(Cluster { standby: 3, ..cluster(9, 5, 5) });
    tui.apply("elect L0; propose L0 1 put k v; deliver all");
    tui.apply("propose L0 2 put k w; deliver L0>A8");
    tui.shows("⟨0.0,1,A⟩]").shows("[…⟨0.0,2,B⟩]");
    assert_eq!(tui.text().matches("⟨0.0,1,A⟩]").count(), 8, "{}", tui.text());
}

fn cluster_text(tui: &Tui, size: (u16, u16)) -> String {
    let scene = tui.scene();
    let figure = widgets::render_cluster(&scene, widgets::DisplayOptions::default(), size);
    widgets::buffer_to_string(&figure)
}

#[test]
fn wide_table_with_two_nodes_per_line_has_titles_above_both() {
    let text = cluster_text(&sandbox(), (160, 8));
    let titles = text.lines().find(|line| line.contains("Acceptors"));
    assert_eq!(titles.unwrap().matches("ballot_num").count(), 2, "{text}");
}

#[test]
fn short_table_does_not_count_a_partition_wall_as_a_node() {
    // Each table has room for one entry, so two acceptors and the wall are left out.
    let text = cluster_text(&sandbox_after("partition L0 A0"), (50, 6));
    assert!(text.contains("Acceptors (+2 not shown)"), "{text}");
}

#[test]
fn replaced_acceptor_keeps_its_name_in_a_narrow_box() {
    let mut tui = Tui::sandbox(Cluster { standby: 2, ..Cluster::default() });
    tui.apply("option window 1; elect L0; deliver all; reconfigure A2 A3 A4; deliver all");
    tui.apply("put k a; deliver all").shows(" A0 ").shows(" A1 ").shows(" old ");
}

#[test]
fn vote_grid_shows_the_slot_being_voted_on_and_has_no_empty_row() {
    let mut tui = sandbox_after("elect L0; put k a; deliver all; propose L0 2 put k b");
    tui.shows("Slot 2: accepted by").shows("no votes yet");
    sandbox().repeat(">", 6).press("D").shows("Slot 4: accepted by");
    tui.apply("deliver L0>A0; elect L1; phase1 L1 A0 A1");
    let scene = tui.scene();
    assert_eq!(scene.votes.unwrap().rows.len(), 1);
}

#[test]
fn box_is_below_the_heading_of_its_server_even_if_its_peers_are_hidden() {
    let mut tui = Tui::pages(
        r#"Page(title: "T", say: "Look.", start: NewRun(cluster: (servers: 3, clients: 1)),
            shows: ["L0.ballot_num", "L2.ballot_num", "acceptors.ballot_num"])"#,
    );
    let screen = DrawnScreen::of(tui.shows("Server S0").shows("Server S1").shows("Server S2"));
    for pair in [["L0", "A0"], ["L2", "A2"]] {
        let [leader, acceptor] = pair.map(|name| screen.node_area(name.parse().unwrap()));
        assert_eq!((leader.x, leader.width), (acceptor.x, acceptor.width), "{screen}");
    }
}

fn introduction_at(title: &str) -> Tui {
    let mut tui = Tui::lesson(&lesson("introduction"));
    tui.enter("j", title);
    tui
}

#[test]
fn endings_of_the_introduction_show_each_buyers_fate_in_the_same_place() {
    for (title, keys, bobs_fate) in [
        ("If each replica", "", "✓ ticket"),
        ("Sold twice again", "", "✓ ticket"),
        ("One seat, one ticket", "space", "sold out"),
    ] {
        let text = introduction_at(title).press(keys).text();
        let row = text.lines().nth(3).unwrap();
        assert!(row.contains("│ Ann   ✓ ticket"), "{text}");
        assert!(row.contains(&format!("│ Bob   {bobs_fate}")), "{text}");
    }
}

#[test]
fn leader_that_is_elected_by_one_reply_is_not_said_to_have_a_majority() {
    introduction_at("keep Ann a secret").press("3").shows("wins with just one promise");
}

#[test]
fn wire_leaves_a_client_unless_it_has_crashed() {
    for (crash, has_wire) in [("wait", true), ("crash C0", false)] {
        let tui = Tui::pages(&format!(
            r#"Page(title: "T", say: "S", shows: ["clients", "R0.log"],
                kind: Demo(actions: ["buy seat Ann; drop C0>R1; {crash}"]))"#
        ));
        assert_eq!(tui.text().contains('▼'), has_wire, "{}", tui.text());
    }
}

#[test]
fn page_points_out_the_message_that_space_delivers_and_not_the_last_of_its_setup() {
    let mut tui = Tui::pages(
        r#"Page(title: "T", say: "S", shows: ["replicas.log"], setup: ["put k a; put k b"],
            kind: Walkthrough(actions: ["deliver C0>R0 request(A)"]))"#,
    );
    tui.shows("▼ C0→R0 request(A)").shows("▾ C0→R0 request(B)");
}

#[test]
fn narrow_line_of_a_client_keeps_its_response_which_survives_saving() {
    let mut tui = Tui::sandbox(Cluster { clients: 4, ..cluster(3, 2, 2) });
    tui.apply("submit C0 buy s Ann; submit C1 buy s Bob; elect L0; deliver all");
    tui.reopen().resize(120, 36).shows("✓ ticket").shows("  sold out");
}

#[test]
fn digits_of_a_task_look_like_keys_and_a_replaced_proposal_is_black_on_yellow() {
    let cell_at = |tui: &Tui, text: &str| {
        let (buffer, _) = tui.draw();
        let mut runs = buffer.content.windows(text.chars().count());
        let found = runs.find(|cells| cells.iter().map(Cell::symbol).collect::<String>() == text);
        found.unwrap()[0].clone()
    };
    let mut tui = introduction_at("fool a careful leader");
    assert_ne!(cell_at(&tui, "1▴ p1b").bg, cell_at(&tui, " p1b").bg);
    let replaced = cell_at(tui.press("3 2"), "Bob → Ann");
    assert_eq!((replaced.fg, replaced.bg), (Color::Indexed(16), Color::Indexed(226)));
}

#[test]
fn narration_of_a_takeover_does_not_pass_off_a_part_as_the_whole() {
    let mut tui = Tui::sandbox(Cluster { standby: 1, ..cluster(3, 2, 1) });
    tui.apply("option window 2; elect L0; deliver all; reconfigure A0 A1 A3; deliver all");
    tui.apply("put k v; deliver all; partition R0 | L1; put k w; deliver all; heal");
    // A0 and A1 also report slot 3, whose configuration L1 has not heard of.
    tui.apply("elect L1; phase1 L1 A0 A1");
    tui.shows("It keeps A").does_not_show("Phase 1 reported");
}

#[test]
fn long_name_in_the_log_keeps_its_mark() {
    let mut tui = scenario_with(r#"names: ["withdraw", "deposits"]"#);
    tui.resize(120, 36).apply("elect L0; put k v; deliver all; put k w; deliver C0>R0");
    tui.shows("…?");
}

#[test]
fn log_marks_a_slot_as_skipped_only_if_the_replica_skipped_it() {
    let decide_twice = "elect L0; put k v; deliver all; propose L0 2 A; deliver all";
    sandbox_after(decide_twice).resize(120, 32).shows("-A- = skipped");
    let mut tui = sandbox_after(&format!("option bugs +no_dedup; {decide_twice}"));
    tui.resize(120, 32).shows("log: [A, A]").does_not_show("-A-");

    // Switching the bug doesn't change what happened in the earlier slots.
    tui.apply("option bugs -no_dedup").does_not_show("-A-");
    let mut tui = sandbox_after(decide_twice);
    tui.apply("option bugs +no_dedup; propose L0 3 A; deliver all");
    tui.resize(120, 32).shows("log: [A, A]").shows("-A- = skipped");

    // R0 performs slot 1 again after the restart, and still skips slot 2.
    let mut tui = sandbox_after(&format!("option stable -replica.slot_out; {decide_twice}"));
    let screen = tui.apply("restart R0; put k w; deliver all").resize(120, 32).text();
    assert!(screen.lines().any(|row| row.contains("R0 ") && row.contains("-A-")), "{screen}");

    // With the bug, R0 performs slot 2 after its next restart.
    let screen = tui.apply("option bugs +no_dedup; restart R0; put k x; deliver all").text();
    let is_marked = |name| screen.lines().any(|row| row.contains(name) && row.contains("-A-"));
    assert!(!is_marked("R0 ") && is_marked("R1 "), "{screen}");
}

#[test]
fn status_in_a_narrow_box_makes_sense() {
    sandbox().press(">").repeat("space", 5).press("n R 1 enter").shows("awaits slot 1");
}
