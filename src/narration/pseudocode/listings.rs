//! The order of the listings, and the text of those that no message handler executes.

use crate::protocol::OnLowerP2b;

use super::listing::{Listing, header, line};
use super::replica::caches_results;
use super::{acceptor, client, commander, garbage_collection, leader, replica, scout};

/// All listings, in display order.
pub static LISTINGS: [&Listing; 18] = [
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
    &MISSED_P1A,
    &ELECTION_TIMEOUT,
    &client::LISTING,
    &acceptor::STATE_REDUCTION,
    &replica::LOCAL_READS,
    &replica::RECONFIGURATION,
    &leader::RECONFIGURATION,
    &garbage_collection::LISTING,
];

/// Initial values, and the notation that the other listings use.
static DEFINITIONS: Listing = Listing {
    title: Some("Initial state and notation"),
    lines: &[
        &line("acceptor: ballot_num = none, accepted = {}"),
        &line("leader: ballot_num = (0, leader id)"),
        &line("scout(b), commander(b, s, c): waitfor = acceptors"),
        &line("replica: slot_in = slot_out = 1"),
        &line("pmax(r): per slot, the highest ballot's command"),
        &line("x <| y: all of y, and x for slots that y lacks"),
        &line("to b: only b's scout or commander gets this reply"),
    ],
};

/// State that must reach the disk before a message reveals it (paper, section 4).
static STABLE_STORAGE: Listing = Listing {
    title: Some("Stable storage (the paper leaves the details open)"),
    lines: &[
        &header("acceptor, before it replies:"),
        &line("  write ballot_num and accepted to disk"),
        &header("leader, before it sends p1a:"),
        &line("  write ballot_num to disk"),
        &header("leader, after a restart:"),
        &line("  use a ballot higher than the one on disk"),
    ],
};

/// The client's retransmission timer. The paper leaves retransmission to the reader.
pub(super) static CLIENT_TIMER: Listing = Listing {
    title: Some("Client timer (not in the paper)"),
    lines: &[
        &header("client, when its timer fires:"),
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
        &header("replica, when its timer fires:"),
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
        &header("leader, when its timer fires:"),
        &line("  each scout: resend p1a to all in waitfor"),
        &line("  each commander: resend p2a to all in waitfor"),
        &line("    (a p2b with a lower ballot doesn't end it)").with_variant_text(
            |options| options.lower_p2b == OnLowerP2b::Exit,
            "    (in the paper, any rejection ends it)",
        ),
    ],
};

/// An acceptor that never saw the p1a rejects every p2a.
pub(super) static MISSED_P1A: Listing = Listing {
    title: Some("Recovery from a missed p1a (not in the paper)"),
    lines: &[
        &header("active leader, on a p2b with a lower ballot:"),
        &line("  resend p1a(ballot_num) to that acceptor"),
    ],
};

/// The failure detector, which section 3 of the paper describes in prose.
pub(super) static ELECTION_TIMEOUT: Listing = Listing {
    title: Some("Failure detection (the paper describes it in prose)"),
    lines: &[
        &header("leader, while neither active nor scouting:"),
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
