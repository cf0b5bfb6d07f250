//! Checks the pseudocode of random steps against the state before and after them.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paxoscope::engine::narration::pseudocode::{
    ExecutedLine, LISTINGS, LineStatus, Listing, OwnerCode, executed_handlers, executed_lines,
};
use paxoscope::engine::protocol::{Ballot, Message, MessageKind, ProcessId};
use paxoscope::engine::sim::{Action, Envelope, Step, World};
use paxoscope::engine::syntax::format_action;

use super::random_runs::STEPS;
use super::{Run, default_view};

/// Returns the lines that the Code tab marks as run in `step`.
fn lines_that_ran(step: &Step) -> Vec<ExecutedLine> {
    let mut lines = executed_handlers(&default_view(), step);
    lines.retain(|line| line.status != LineStatus::Skipped);
    lines
}

#[track_caller]
fn require(holds: bool, step: &Step, line: &ExecutedLine) {
    assert!(holds, "{line:?} after `{}`", format_action(&step.action, &step.before.world));
}

/// Returns the first letter of the role that owns the handler `header`. For a scout's handler, that
/// is `L`.
fn role_of(header: &str, step: &Step) -> Option<char> {
    let options = &step.before.world.context().options;
    let has_header =
        |listing: &Listing| listing.lines.iter().any(|line| line.text(options) == header);
    let title = LISTINGS.into_iter().find(|listing| has_header(listing))?.title.unwrap_or_default();
    let roles = [
        ("client", 'C'),
        ("replica", 'R'),
        ("leader", 'L'),
        ("active leader", 'L'),
        ("scout", 'L'),
        ("commander", 'L'),
        ("acceptor", 'A'),
    ];
    [header, title].into_iter().find_map(|text| {
        let role = roles.iter().find(|(name, _)| text.to_lowercase().starts_with(name));
        role.map(|&(_, letter)| letter)
    })
}

/// Returns the kind of message that follows one of `verbs` in `text`: `p1b` in `on a p1b`.
fn message_after(verbs: &[&str], text: &str) -> Option<MessageKind> {
    let words: Vec<_> = text
        .split(|char: char| !char.is_alphanumeric())
        .filter(|word| !["", "a"].contains(word))
        .collect();
    let pair = words.windows(2).find(|pair| verbs.contains(&pair[0]))?;
    MessageKind::ALL.iter().copied().find(|kind| kind.name() == pair[1])
}

/// Returns the messages that `step` may have handled, in order. Unless the option `local` is set to
/// `stepped`, a leader handles its own `adopted` or `preempted` in the step that causes it.
fn handled_messages(step: &Step) -> Vec<MessageKind> {
    let delivered = match &step.action {
        Action::Deliver(envelope) => &envelope.message,
        Action::Propose(_) => return vec![MessageKind::Propose],
        _ => return Vec::new(),
    };
    let outcome = match delivered.kind() {
        MessageKind::P1b | MessageKind::P2b if delivered.is_rejection() => {
            vec![MessageKind::Preempted]
        }
        MessageKind::P1b => vec![MessageKind::Adopted],
        _ => Vec::new(),
    };
    [vec![delivered.kind()], outcome].concat()
}

#[test]
fn only_code_of_the_acting_role_is_marked_as_run() {
    for step in STEPS.iter() {
        let Some(sender) = step.sent_messages().next().map(|sent| sent.from) else {
            continue;
        };
        for header in lines_that_ran(step).iter().filter(|line| line.is_header) {
            let role = role_of(header.text, step);
            require(role.is_none_or(|role| sender.to_string().starts_with(role)), step, header);
        }
    }
}

#[test]
fn only_conditional_lines_are_annotated_with_yes_or_no() {
    for step in STEPS.iter() {
        for line in executed_lines(&default_view(), step) {
            let is_condition = ["if ", "while "].iter().any(|word| line.text.contains(word));
            let has_yes_or_no = line.annotations.iter().any(|note| note.holds.is_some());
            require(is_condition || !has_yes_or_no, step, &line);
        }
    }
}

#[test]
fn handler_is_marked_as_run_only_if_its_message_was_handled() {
    for step in STEPS.iter().filter(|step| step.before.world.context().is_correct_paxos()) {
        let mut handled = handled_messages(step).into_iter();
        let lines = executed_handlers(&default_view(), step);
        for handler in lines.chunk_by(|_, next| !next.is_header) {
            let header = &handler[0];
            require(header.status != LineStatus::Skipped, step, header);
            if let Some(kind) = message_after(&["on"], header.text) {
                require(handled.any(|handled| handled == kind), step, header);
            }
        }
    }
}

#[test]
fn election_is_listed_after_the_preemption_that_causes_it() {
    let retries = STEPS.iter().filter(|step| step.starts_election_on_preemption());
    let last_headers: Vec<_> = retries
        .map(|step| lines_that_ran(step).into_iter().rfind(|line| line.is_header).unwrap().text)
        .collect();
    assert!(!last_headers.is_empty());
    assert!(last_headers.iter().all(|&text| text == "to start an election:"), "{last_headers:?}");
}

#[test]
fn timer_says_how_many_messages_each_of_its_lines_has_sent() {
    for step in STEPS.iter().filter(|step| matches!(step.action, Action::Resend(_))) {
        for line in lines_that_ran(step) {
            if let Some(kind) = message_after(&["send", "resend"], line.text) {
                let count = step.sent_messages().filter(|sent| sent.message.kind() == kind).count();
                let values = line.annotations.first().map_or("", |annotation| &annotation.values);
                require(values.starts_with(&format!("{count} message")), step, &line);
            }
        }
    }
}

#[test]
fn comparison_of_slots_shows_their_actual_order() {
    let mut run = Run::after_unchecked(
        "cluster: (replicas: 1), options: (garbage_collection: true)",
        "propose L0 1 X; elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1; deliver L0>R0",
    );
    let repeated_progress = run.play("duplicate R0>L0; deliver R0>L0; deliver R0>L0").unwrap();
    for step in STEPS.iter().chain([&repeated_progress]) {
        for line in lines_that_ran(step) {
            for annotation in &line.annotations {
                if let [left, symbol, right] = annotation.values.split(' ').collect::<Vec<_>>()[..]
                    && let (Ok(left), Ok(right)) = (left.parse::<u32>(), right.parse::<u32>())
                {
                    let is_true = match symbol {
                        "<" => left < right,
                        ">" => left > right,
                        _ => left == right,
                    };
                    require(is_true, step, &line);
                }
            }
        }
    }
}

fn ballot_text(ballot: Option<Ballot>) -> String {
    ballot.map_or_else(|| "0".to_owned(), |ballot| ballot.to_string())
}

/// Returns the pseudocode's variables for the handler of `envelope`, as a map from name to value in
/// `world`.
fn values_in(world: &World, envelope: &Envelope) -> BTreeMap<&'static str, String> {
    let Envelope { from, to, message } = envelope;
    let mut values =
        BTreeMap::from([("a", from.to_string()), ("b'", ballot_text(message.ballot()))]);
    values.insert("b", ballot_text(message.request_ballot().or(message.ballot())));
    values.extend(message.slot().map(|slot| ("s", slot.to_string())));
    values.extend(message.command().map(|command| ("c", command.to_string())));
    match *to {
        ProcessId::Client(_) => {}
        ProcessId::Replica(id) => {
            let replica = &world.replica(id).unwrap().state;
            values.insert("slot_in", replica.slot_in.to_string());
            values.insert("slot_out", replica.slot_out.to_string());
            values.insert("requests", format!("[{}]", replica.requests.iter().join(", ")));
        }
        ProcessId::Leader(id) => {
            let leader = &world.leader(id).unwrap().state;
            values.insert("ballot_num", leader.ballot_num.to_string());
            values.insert("active", leader.active.to_string());
            let waitfor = match message {
                Message::P1b { request, .. } => {
                    leader.scouts.get(request).map(|scout| scout.waitfor)
                }
                Message::P2b { request, .. } => {
                    leader.commanders.get(request).map(|commander| commander.waitfor)
                }
                _ => None,
            };
            values.extend(waitfor.map(|set| ("waitfor", format!("{{{}}}", set.iter().join(", ")))));
        }
        ProcessId::Acceptor(id) => {
            values.insert("ballot_num", ballot_text(world.acceptor(id).unwrap().state.ballot_num));
        }
    }
    values
}

#[test]
fn values_beside_the_code_match_the_states_before_and_after_the_step() {
    let mut checked = BTreeSet::new();
    for step in STEPS.iter() {
        let (Action::Deliver(envelope), Some(code)) =
            (&step.action, OwnerCode::executed(&default_view(), step))
        else {
            continue;
        };
        assert_eq!(code.owner.process, envelope.to);
        // A bug may hand a reply to the scout or commander of another ballot. The other values must
        // then be those of the ballot that `variables_before` names.
        let mut envelope = envelope.clone();
        let named = code
            .variables_before
            .as_ref()
            .and_then(|text| text.strip_prefix("b = ")?.split(',').next()?.parse().ok());
        match (&mut envelope.message, named.filter(|_| step.replay_without_bugs().is_some())) {
            (Message::P1b { request, .. }, Some(ballot)) => *request = ballot,
            (Message::P2b { request, .. }, Some(ballot)) => request.ballot = ballot,
            _ => {}
        }
        let [before, after] =
            [&step.before, &step.after].map(|state| values_in(&state.world, &envelope));
        let mut check = |text: &str, prefix: String, value: &str, when| {
            if let Some((_, rest)) = format!(", {text},").split_once(&format!(", {prefix}")) {
                assert!(rest.starts_with(&format!("{value},")), "{prefix}{value}: {code:#?}");
                checked.insert((prefix, when));
            }
        };
        let mut notes =
            code.lines.iter().flat_map(|line| &line.annotations).map(|note| &note.values);
        let inputs = notes.next().into_iter().chain(&code.variables_before).join(", ");
        for (name, value) in &before {
            check(&inputs, format!("{name} = "), value, "before");
        }
        let results = notes.filter(|text| !text.starts_with("without the bug"));
        for (text, (name, value)) in results.cartesian_product(&after) {
            check(text, format!("{name} = "), value, "after");
            if let Some(old) = before.get(name) {
                check(text, format!("{name}: "), &format!("{old} → {value}"), "both");
            }
        }
    }
    for (prefix, when) in [
        ("b' = ", "before"),
        ("waitfor = ", "before"),
        ("waitfor = ", "after"),
        ("ballot_num: ", "both"),
        ("slot_out: ", "both"),
        ("slot_in: ", "both"),
    ] {
        assert!(checked.contains(&(prefix.to_owned(), when)), "{prefix}{when}: {checked:?}");
    }
}
