//! Parsing and formatting of single actions.

use paxoscope::engine::syntax::{format_action, parse_action};

use super::{busy_world, world_after};

#[test]
fn actions_round_trip_through_their_canonical_text() {
    let world = busy_world();
    let table = [
        ("submit C0 put k1 v1", "submit C0 put k1 v1"),
        ("  submit\tC0  append k1 v)⟨ ", "submit C0 append k1 v)⟨"),
        ("submit C0 get k", "submit C0 get k"),
        ("submit C0 noop", "submit C0 noop"),
        ("submit C0 B", "submit C0 B"),
        ("Put k1 v1", "submit C0 put k1 v1"),
        ("submit Put k1 v1", "submit C0 put k1 v1"),
        ("Submit c0 PUT Key Value", "submit C0 put Key Value"),
        ("GET k1", "submit C0 get k1"),
        ("submit NOOP", "submit C0 noop"),
        ("elect L1", "elect L1"),
        ("ELECT l1", "elect L1"),
        ("Deliver l0>a2 P2A(0.0, 1, A)", "deliver L0>A2 p2a(0.0, 1, A)"),
        ("Crash a1", "crash A1"),
        ("partition a2 a0|l1", "partition L1 | A0 A2"),
        ("deliver L0>A2 p1a(0.0)", "deliver L0>A2 p1a(0.0)"),
        ("deliver L0 > A2 p1a( 0.0 )", "deliver L0>A2 p1a(0.0)"),
        ("deliver L0→A2 p1a", "deliver L0>A2 p1a(0.0)"),
        ("deliver L0->A2 p2a", "deliver L0>A2 p2a(0.0, 1, A)"),
        ("deliver L0>A2 p2a(0.0)", "deliver L0>A2 p2a(0.0, 1, A)"),
        ("deliver A0>L1 p1b(0.1)", "deliver A0>L1 p1b(0.1, [(0.0, 1, A)])"),
        ("drop L0>A2 p2a(⟨0.0, 1, A⟩)", "drop L0>A2 p2a(0.0, 1, A)"),
        ("duplicate A0>L1", "duplicate A0>L1 p1b(0.1, [(0.0, 1, A)])"),
        ("deliver A0>L1 p1b(0.1,[⟨0.0,1,A⟩])", "deliver A0>L1 p1b(0.1, [(0.0, 1, A)])"),
        ("deliver A0>L0", "deliver A0>L0 p2b(0.0, 1)"),
        ("deliver A0>L0 p2b(0.0, 1, for A)", "deliver A0>L0 p2b(0.0, 1)"),
        ("deliver A1>L0 p2b(0.1, 1, to 0.0)", "deliver A1>L0 p2b(0.1, 1, to 0.0)"),
        ("crash A1", "crash A1"),
        ("restart C0", "restart C0"),
        ("resend R1", "resend R1"),
        ("resend l0 a2", "resend L0 A2"),
        ("timeout L0", "timeout L0"),
        ("partition A2 A0|L1", "partition L1 | A0 A2"),
        ("partition R0 | R1 | C0", "partition C0 | R0 | R1"),
        ("partition L0", "partition C0 R0 R1 L1 A0 A1 A2 | L0"),
        ("heal", "heal"),
        ("option on_preempted rescout", "option on_preempted rescout"),
        ("option p2a at_least", "option p2a at_least"),
        ("option lower_p2b exit", "option lower_p2b exit"),
        ("option window 3", "option window 3"),
        ("option local stepped", "option local stepped"),
        ("option duplicate_request answer", "option duplicate_request answer"),
        ("option stable -acceptor.accepted", "option stable -acceptor.accepted"),
        ("option stable +replica.app", "option stable +replica.app"),
    ];
    for (text, printed) in table {
        let action = parse_action(text, &world).unwrap_or_else(|error| panic!("{text}: {error}"));
        assert_eq!(format_action(&action, &world), printed);
        assert_eq!(parse_action(printed, &world).as_ref(), Ok(&action), "{printed}");
    }
}

#[test]
fn invalid_actions_report_their_cause() {
    let world = busy_world();
    let texts = [
        "",
        "delivr L0>A0",
        "explode A0",
        "L0>A2 p1a",
        "elect",
        "elect A0",
        "elect L7x",
        "elect L300",
        "elect L0 now",
        "crash L01",
        "submit C0",
        "submit R0 put a b",
        "submit C0 putt a b",
        "submit C0 put a",
        "submit C0 put a b c",
        "submit C0 ZZZZ",
        "deliver",
        "deliver L0",
        "deliver L0 A0",
        "deliver request(B) to R1",
        "drop p1a from L0 to A2",
        "deliver learn(1) to R0",
        "deliver L0>",
        "deliver L0>A7 p1a(0.0)",
        "deliver L0>A2",
        "deliver L0>A2 p1x(0.0)",
        "deliver L0>A2 p1a(0.7)",
        "deliver A2>L0",
        "deliver A0>L1 p1b(0.1, [])",
        "deliver C0>R0 request(B)",
        "duplicate L0>R0 decision(1, A)",
        "partition",
        "partition A0 | | A1",
        "partition A0 | A0",
        "partition A0 | B1",
        "option",
        "option on_preemptd wait",
        "option on_preempted waits",
        "option on_preempted",
        "option window 0",
        "option first_slot 0",
        "option stable acceptor.accepted",
        "option stable -acceptor.acepted",
        "option local xyzzy",
        "elect L0\nelect L1",
        "put k a;b",
        "elect \u{1b}[2J",
    ];
    let describe = |text: &&str| match parse_action(text, &world) {
        Ok(action) => format!("{text:?}\n    ACCEPTED: {action:?}\n"),
        Err(error) => format!("{text:?}\n    {error}\n"),
    };
    insta::assert_snapshot!(texts.iter().map(describe).collect::<String>());
}

#[test]
fn ambiguous_p2bs_are_distinguished_by_command() {
    let world = world_after(
        r#"(format: 1, options: (stable: ["acceptor.ballot_num", "acceptor.accepted"]), actions: [
            "submit C0 put k1 v1", "submit C0 put k2 v2",
            "deliver C0>R0 request(A)", "deliver C0>R1 request(B)",
            "elect L0", "deliver L0>A0", "deliver L0>A1", "duplicate A0>L0", "duplicate A1>L0",
            "deliver A0>L0", "deliver A1>L0", "deliver R0>L0", "deliver L0>A0 p2a",
            "restart L0", "elect L0", "deliver A0>L0 p1b", "deliver A1>L0 p1b", "deliver R1>L0",
            "deliver L0>A0 p2a(0.0, 1, B)",
        ])"#,
    );
    for command in ["A", "B"] {
        let text = format!("deliver A0>L0 p2b(0.0, 1, for {command})");
        let action = parse_action(&text, &world).unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(format_action(&action, &world), text);
    }
    let error = parse_action("deliver A0>L0 p2b(0.0, 1)", &world).expect_err("two match");
    assert_eq!(
        error.to_string(),
        "2 messages from A0 to L0 match; specify one of `p2b(0.0, 1, for A)`, `p2b(0.0, 1, for B)`"
    );
}
