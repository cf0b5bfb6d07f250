//! The [picture](crate::tui::scene::picture) of a [`Scene`] in words, as passages of the screen's
//! [description](super::description).
//!
//! ```text
//! Leader L0: active: true; ballot_num: 0.0; proposals: ⟨1, A⟩         a box
//! Slot 1, ballot 0.0: A is accepted by A0 and A1. It is chosen.       a row of the vote grid
//! Message 3, L0 to A2: p2a(⟨0.0, 1, A⟩)                               a message, with its digit
//! ```
//!
//! The words come from the same scene as the picture, so they hide whatever a lesson hides.

use itertools::{Itertools, chain, izip};

use crate::engine::narration::{PValueVoteRow, ProofMarks, ReportTable, VoteGrid};
use crate::engine::protocol::{CommandId, Slot};
use crate::engine::sim::{Detail, Envelope, Machine, Notation, ProcessField};
use crate::engine::wording::join_with_and;
use crate::tui::scene::box_contents::VisibleField;
use crate::tui::scene::picture::{
    ClientView, ClusterPicture, LAGGING_WORDINGS, MessageState, MessageView, NodeBadge, ProcessBox,
    Rejection,
};
use crate::tui::scene::{MainContent, Scene};
use crate::tui::widgets::text::role_name;

const MAX_LISTED_MESSAGES: usize = 20;
/// The table of reports is read out for at most this many of its last slots.
const MAX_REPORTED_SLOTS: usize = 8;
/// In free play, only this many of the last entries of a list field, such as `proposals`, are
/// read out. The limit is needed because such lists keep growing as the run goes on. The user can
/// hear more entries in the panel's State tab.
const MAX_ENTRIES_IN_FREE_PLAY: usize = 3;

pub(super) fn describe_picture(scene: &Scene<'_>) -> Vec<String> {
    let notation = scene.run_view.view.notation(Detail::Full);
    let mut passages = Vec::from_iter(scene.chosen_headline.clone());
    match scene.main_content {
        MainContent::Cluster => passages.extend(describe_boxes(notation, &scene.picture)),
        MainContent::Plot(interval) => {
            let caption = scene.run_view.run.clock().map(|clock| interval.caption(clock));
            passages.extend(caption.map(|parts| format!("Plot: {}", parts.join(", "))));
            passages.extend(describe_boxes(notation, &scene.picture));
        }
        MainContent::SequenceOrCosts(_) => {}
    }
    match &scene.reports {
        Some(table) => passages.push(describe_reports(table)),
        None => passages.extend(scene.votes.iter().flat_map(describe_votes)),
    }
    let messages = describe_messages(notation, &scene.picture);
    // A user who has to pick a message needs to hear all of them, not just the new ones. So join
    // them into one passage, which is announced as a whole.
    let is_picking_message = scene.picture.has_selection && !is_picking_node(&scene.picture);
    if scene.picture.mode.is_task() || is_picking_message {
        passages.push(messages.join("\n"));
    } else {
        passages.extend(messages);
    }
    passages
}

fn is_picking_node(picture: &ClusterPicture<'_>) -> bool {
    picture.nodes.iter().any(|node| node.name.is_candidate)
}

fn describe_boxes(notation: Notation, picture: &ClusterPicture<'_>) -> Vec<String> {
    let cut_links = picture.cut_links.as_ref().map(|links| {
        // Replace symbols with words, because a screen reader doesn't speak the bar in
        // `L0 A0 | L1 A1` or the arrow in `L0 > A0`.
        format!(
            "Network: {}",
            links.replace(" | ", " cut off from ").replace(" > ", " can't reach ")
        )
    });
    let clients = picture.clients.iter().filter_map(|client| describe_client(notation, client));
    let nodes = picture.nodes.iter().map(|node| describe_node(node, picture));
    let countdowns = picture.nodes.iter().filter_map(describe_countdown);
    chain!(cut_links, clients, nodes, countdowns).collect()
}

/// Returns a leader's election countdown as a separate passage. The countdown changes at every
/// step, so including it in the passage for the leader's box would make every step announce the
/// whole box again.
fn describe_countdown(node: &ProcessBox) -> Option<String> {
    let (detector, time_left) = node.election_countdown?;
    let (leader, pings) = (node.name.process, detector.unanswered_pings);
    Some(format!("{leader} times out in {} ms, unanswered pings: {pings}", time_left.as_millis()))
}

/// Returns `None` for a client that has no command.
fn describe_client(notation: Notation, client: &ClientView<'_>) -> Option<String> {
    let (command, _) = client.command?;
    let status = match client.response {
        _ if !client.is_up => "crashed".to_owned(),
        Some(result) => format!("response {}", notation.result(result)),
        None => "waiting".to_owned(),
    };
    Some(format!("Client {}: command {command}, {status}", client.name.process))
}

fn describe_node(node: &ProcessBox, picture: &ClusterPicture<'_>) -> String {
    let process = node.name.process;
    let mut details = Vec::from_iter(badge_in_words(node).map(str::to_owned));
    if let Machine::Server(server) = Machine::hosting(process, picture.cluster) {
        details.push(format!("on server {server}"));
    }
    let max_entries =
        if picture.mode.is_free_play() { MAX_ENTRIES_IN_FREE_PLAY } else { usize::MAX };
    details.extend(node.fields.iter().map(|field| describe_field(field, max_entries)));
    details.extend(match &node.stored_and_lost_fields {
        None if node.is_lagging => Some(LAGGING_WORDINGS[0].to_owned()),
        None => node.status_wordings.first().cloned(),
        Some((on_disk, _)) if on_disk.is_empty() => Some("nothing on disk".to_owned()),
        Some((on_disk, _)) => Some(format!("on disk: {}", join_with_and(on_disk))),
    });
    details.extend(node.tally.as_ref().map(ToString::to_string));
    format!("{} {process}: {}", role_name(process), details.join("; "))
}

/// Returns the badge of `node` in words. Returns `None` if it has no badge, or if one of its fields
/// already says the same thing.
fn badge_in_words(node: &ProcessBox) -> Option<&'static str> {
    let shows_active = node.fields.iter().any(|field| field.field == ProcessField::Active);
    Some(match node.badge? {
        NodeBadge::Active if shows_active => return None,
        NodeBadge::Active => "active",
        NodeBadge::Crashed => "crashed",
        NodeBadge::Slow => "slow",
        NodeBadge::Conflict => "in conflict with another replica",
        NodeBadge::Outdated => "thinks it's active",
        NodeBadge::Scouting => "in phase 1",
        NodeBadge::Preempted => "preempted",
        NodeBadge::Standby => "standby",
        NodeBadge::Retired => "in an old configuration",
    })
}

fn describe_field(field: &VisibleField, max_entries: usize) -> String {
    let name = field.field;
    if field.is_lost_in_crash {
        return format!("{name}: lost");
    }
    if field.values.is_empty() {
        return format!("{name}: empty");
    }
    let skipped = field.values.len().saturating_sub(max_entries);
    let values = field.values[skipped..].iter().map(|(text, _)| text).join(", ");
    match field.omitted + skipped {
        0 => format!("{name}: {values}{}", field.suffix),
        count => format!("{name}: {count} not listed, then {values}"),
    }
}

/// Returns a heading, and then a line for each row of `table`.
fn describe_reports(table: &ReportTable) -> String {
    let reported = table.reported_slots();
    let omitted = reported.len().saturating_sub(MAX_REPORTED_SLOTS);
    let first = reported.into_iter().nth(omitted).unwrap_or_default();
    let heading = match omitted {
        0 => "Reported in phase 1:".to_owned(),
        _ => format!("Reported in phase 1, from slot {first} on. Earlier slots are not listed."),
    };
    let list = |commands: Vec<(&Slot, CommandId)>| {
        let items = commands.iter().map(|(slot, command)| format!("{command} for slot {slot}"));
        if commands.is_empty() { "nothing".to_owned() } else { join_with_and(items) }
    };
    let reports = table.reports.iter().map(|(acceptor, votes)| {
        let commands = votes.range(first..).map(|(slot, vote)| (slot, vote.command));
        format!("{acceptor} reported {}.", list(commands.collect()))
    });
    let forced = table.forced.range(first..).map(|(slot, command)| (slot, *command));
    let forced = format!("Forced: {}.", list(forced.collect()));
    let skipped = (table.gc_slot > Slot(0))
        .then(|| format!("The leader skips the collected slots below {}.", table.gc_slot));
    chain!([heading], reports, [forced], skipped).join("\n")
}

/// Returns a passage for each row of `grid`, followed by passages for its "not chosen" caption and
/// its marks for the safety proof, if it has them.
pub(super) fn describe_votes(grid: &VoteGrid) -> Vec<String> {
    let rows = grid.rows.iter().map(|row| describe_vote_row(row, grid));
    let caption =
        grid.shows_not_chosen_caption.then(|| format!("Nothing is chosen in slot {}.", grid.slot));
    rows.chain(caption).chain(grid.proof.into_iter().flat_map(describe_proof)).collect()
}

fn describe_proof(ProofMarks { ballots, promised_n, overlap }: ProofMarks) -> Vec<String> {
    let mut sentences = vec![format!("Ballot m is {}.", ballots.m)];
    sentences.extend(ballots.n.map(|n| format!("Ballot n is {n}.")));
    if promised_n.count() > 0 {
        sentences.push(format!("{} promised n.", join_with_and(promised_n.iter())));
    }
    if overlap.count() > 0 {
        sentences
            .push(format!("Overlap: {} voted in m and promised n.", join_with_and(overlap.iter())));
    }
    sentences
}

fn describe_vote_row(row: &PValueVoteRow, grid: &VoteGrid) -> String {
    let (mut voters, mut refusers) = (Vec::new(), Vec::new());
    for (&id, &has_accepted, &has_promised_higher) in
        izip!(&grid.acceptors, &row.accepted_by, &row.promised_higher_by)
    {
        if has_accepted {
            voters.push(id.to_string());
        } else if row.hypothetical_voters.contains(id) {
            voters.push(format!("{id} (hypothetical)"));
        } else if has_promised_higher {
            refusers.push(id);
        }
    }
    let (ballot, command) = (row.pvalue.ballot, row.pvalue.command);
    let voters = join_with_and(voters);
    let mut text =
        format!("Slot {}, ballot {ballot}: {command} is accepted by {voters}.", grid.slot);
    if row.is_impossible {
        text += " The hypothetical votes are impossible.";
    } else if row.is_chosen {
        text += " It is chosen.";
    }
    if !refusers.is_empty() {
        text += &format!(" {} promised a higher ballot.", join_with_and(refusers));
    }
    text
}

/// Returns one line per message that is in flight or has just been lost, sorted by digit and then
/// by age. If there are too many messages to list, those with a digit have priority, followed by
/// the most prominent of the others.
fn describe_messages(notation: Notation, picture: &ClusterPicture<'_>) -> Vec<String> {
    let mut listed: Vec<_> = picture.messages.iter().enumerate().collect();
    listed.retain(|(_, message)| !message.is_just_delivered());
    let omitted = listed.len().saturating_sub(MAX_LISTED_MESSAGES);
    // `Prominence` sorts the most prominent first.
    listed.sort_by_key(|(_, message)| (message.digit.is_none(), message.prominence));
    listed.truncate(MAX_LISTED_MESSAGES);
    listed.sort_by_key(|(age_rank, message)| (message.digit.is_none(), message.digit, *age_rank));
    let lines = listed.iter().map(|(_, message)| describe_message(notation, message, picture));
    let rest = (omitted > 0).then(|| format!("And {omitted} more in flight"));
    lines.chain(rest).collect()
}

fn describe_message(
    notation: Notation,
    message: &MessageView<'_>,
    picture: &ClusterPicture<'_>,
) -> String {
    let Envelope { from, to, message: payload } = message.envelope;
    let name = match message.digit.filter(|_| picture.shows_digits) {
        Some(digit) => &format!("Message {digit}"),
        None if message.is_just_lost() => "Lost",
        // Mention the highlight only if the user doesn't pick the steps. When the user does pick
        // them, the "Next:" line already names this message.
        None if message.is_next && !picture.mode.is_interactive() => "In flight and highlighted",
        None => "In flight",
    };
    let mut text = format!("{name}, {from} to {to}: {}", notation.message(payload));
    text.extend(message.rejection.map(describe_rejection));
    if message.copies > 1 {
        text += &format!(", {} copies", message.copies);
    }
    if let MessageState::LinkCut | MessageState::ReceiverDown = message.state {
        text += " (held)";
    }
    text
}

/// Returns the words to append to a message to say that it is a rejection. The screen marks a late
/// rejection with `✗` and "late", but a listener can't see the `✗` and needs the word "rejection".
pub(super) fn describe_rejection(rejection: Rejection) -> String {
    match rejection {
        Rejection::Preempting(_) | Rejection::LowerBallot(_) => format!(" {rejection}"),
        Rejection::Late => ", a late rejection".to_owned(),
        Rejection::Ignored => ", a late rejection, ignored".to_owned(),
    }
}
