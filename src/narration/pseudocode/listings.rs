//! The order of the listings, and the text of those that no message handler executes.

use crate::protocol::OnLowerP2b;

use super::listing::{BUGS_LESSON, Listing, header, line};
use super::replica::caches_results;
use super::{acceptor, client, commander, leader, replica, scout};

/// All listings, in display order.
pub static LISTINGS: [&Listing; 16] = [
    &acceptor::LISTING,
    &leader::LISTING,
    &scout::LISTING,
    &commander::LISTING,
    &replica::LISTING,
    &DEFINITIONS,
    &STABLE_STORAGE,
    &CLIENT_TIMER,
    &REPLICA_TIMER,
    &LEADER_TIMER,
    &STALL_RECOVERY,
    &ELECTION_TIMEOUT,
    &client::LISTING,
    &acceptor::STATE_REDUCTION,
    &replica::RECONFIGURATION,
    &leader::RECONFIGURATION,
];

/// Initial values, and the notation that the other listings use.
static DEFINITIONS: Listing = Listing {
    title: Some("Initial state and notation"),
    lines: &[
        &line("acceptor: ballot_num = none, accepted = {}")
            .with_lesson_page("acceptors", "An acceptor's state"),
        &line("leader: ballot_num = (0, leader id)").with_lesson_page("leader-election", "Ballots"),
        &line("scout(b), commander(b, s, c): waitfor = acceptors")
            .with_lesson_page("pseudocode-tour", "Why waitfor is a set"),
        &line("replica: slot_in = slot_out = 1")
            .with_lesson_page("log-gaps", "Replicas assign slots"),
        &line("pmax(r): per slot, the highest ballot's command")
            .with_lesson_page("preemption", "The pmax rule"),
        &line("x <| y: all of y, and x for slots that y lacks"),
        &line("to b: only b's scout or commander gets this reply")
            .with_lesson_page(BUGS_LESSON, "Get a stale p2b counted as a vote"),
    ],
};

/// State that must reach the disk before a message reveals it (paper, section 4).
static STABLE_STORAGE: Listing = Listing {
    title: Some("Stable storage (the paper leaves the details open)"),
    lines: &[
        &header("acceptor, before it replies:")
            .with_lesson_page("stable-storage", "Reply first, write later?"),
        &line("  write ballot_num and accepted to disk"),
        &header("leader, before it sends p1a:")
            .with_lesson_page("stable-storage", "A leader forgets its ballot"),
        &line("  write ballot_num to disk"),
        &header("leader, after a restart:"),
        &line("  use a ballot higher than the one on disk"),
    ],
};

/// The client's retransmission timer. The paper leaves retransmission to the reader.
pub(super) static CLIENT_TIMER: Listing = Listing {
    title: Some("Client timer (not in the paper)"),
    lines: &[
        &header("client, when its timer fires:")
            .with_lesson_page("lost-message", "Clients retransmit too"),
        &line("  for c without a response: resend request(c)"),
        &header("replica, on request(c) that it has performed:"),
        &line("  resend result[c] to the client").with_variant_text(
            |options| !caches_results(options),
            "  propose it again, as the paper does",
        ),
    ],
};

/// The replica's retransmission timer.
pub(super) static REPLICA_TIMER: Listing = Listing {
    title: Some("Replica timer (not in the paper)"),
    lines: &[
        &header("replica, when its timer fires:")
            .with_lesson_page("lost-message", "Get R1 to learn the decision"),
        &line("  for s in proposals, not in decisions:"),
        &line("    send propose(s, proposals[s]) to all leaders"),
        &line("  known := max(slot_in, last decision)"),
        &line("  for s < known, not in decisions: send learn(s)"),
    ],
};

/// The leader's retransmission timer.
pub(super) static LEADER_TIMER: Listing = Listing {
    title: Some("Leader timer (not in the paper)"),
    lines: &[
        &header("leader, when its timer fires:")
            .with_lesson_page("lost-message", "Get R0 to learn the decision"),
        &line("  each scout: resend p1a to all in waitfor"),
        &line("  each commander: resend p2a to all in waitfor"),
        &line("    (a p2b with a lower ballot doesn't end it)").with_variant_text(
            |options| options.lower_p2b == OnLowerP2b::Exit,
            "    (in the paper, any rejection ends it)",
        ),
    ],
};

/// Recovers from a decision that reached no replica, or from a missing promise.
static STALL_RECOVERY: Listing = Listing {
    title: Some("Recovery from a stalled slot (not in the paper)"),
    lines: &[
        &header("active leader, if replicas keep proposing a slot:")
            .with_lesson_page("lost-message", "A rejection with a lower ballot"),
        &line("  start an election, and increase the timeout"),
    ],
};

/// The failure detector, which section 3 of the paper describes in prose.
pub(super) static ELECTION_TIMEOUT: Listing = Listing {
    title: Some("Failure detection (the paper describes it in prose)"),
    lines: &[
        &header("leader, while neither active nor scouting:")
            .with_lesson_page("dueling-leaders", "Crashed or slow?"),
        &line("  ping the rival, or all other leaders if none"),
        &line("  if no pong before the timeout: start an election"),
        &line("  with back-off, each preemption extends the timeout"),
    ],
};

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_line_fits_on_a_slide() {
        for line in LISTINGS.iter().flat_map(|listing| listing.lines) {
            let variant = line.variant.map(|(_, text)| text);
            for text in variant.into_iter().chain([line.text]) {
                assert!(text.chars().count() <= 52, "{text}");
            }
        }
    }
}
