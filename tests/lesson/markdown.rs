//! Markdown in a lesson: on the screen, in words, in HTML, and in `paxoscope check`.

use itertools::Itertools;
use paxoscope::engine::sim::rng::Rng;
use paxoscope::lesson::format::{
    escape_markdown, inline_markdown_to_html, markdown_to_html, strip_inline_markdown,
    strip_markdown, web_link_addresses,
};
use paxoscope::lesson::parse_and_validate;
use ratatui::style::Modifier;

use super::lesson_source;
use super::validate::assert_advice_at_caret;
use crate::common::screen::Tui;
use crate::seeds;

const LAB_SHEET: &str = r#"Page(title: "The `p1a` lab", shows: [], say: "Vote *before*
        you **reply**, \\*always\\*:
        1. Read [the paper](https://example.org/p).
           - Note <b, s, c>.
        2. Run it.

        ```
        if b > ballot_num:
            adopt(*b)
        ```",
    kind: Question(ask: "Which?", right: (text: ">= 0.1", why: "Yes."), wrong: [(text: "1. `x`", why: "No.")]))"#;

const LAB_SHEET_ROWS: [&str; 7] = [
    "Vote before you reply, *always*:",
    "1. Read the paper (https://example.org/p).",
    "   - Note <b, s, c>.",
    "2. Run it.",
    "  if b > ballot_num:",
    "      adopt(*b)",
    "Which?",
];

fn errors_of_page(page: &str) -> String {
    let result = parse_and_validate("x.ron", &lesson_source(&format!("pages: [{page}]")));
    result.err().into_iter().flatten().join("\n")
}

#[test]
fn lists_code_links_and_emphasis_are_shown_on_screen_and_in_words() {
    assert_eq!(errors_of_page(LAB_SHEET), "");
    let mut tui = Tui::pages(LAB_SHEET);
    tui.shows("The p1a lab").shows("] >= 0.1").shows("] 1. x");
    assert!(
        tui.text().contains(&LAB_SHEET_ROWS.join("\n  ").replace("- ", "• ")),
        "{}",
        tui.text()
    );
    assert!(tui.description().contains(&LAB_SHEET_ROWS.join("\n")), "{}", tui.description());
    let (screen, _) = tui.draw();
    let italic = screen.content.iter().filter(|cell| cell.modifier.contains(Modifier::ITALIC));
    assert_eq!(italic.map(|cell| cell.symbol()).join(""), "before");
}

#[test]
fn html_has_the_same_structure() {
    let html = markdown_to_html(&Tui::pages(LAB_SHEET).frame().text);
    for part in [
        "<em>before</em>",
        "<ol>\n<li>Read <a href=\"https://example.org/p\">the paper</a> (https://example.org/p).",
        "<ul>\n<li>Note &lt;b, s, c&gt;.</li>",
        "<pre><code>if b &gt; ballot_num:\n    adopt(*b)\n</code></pre>\n<p>Which?</p>",
    ] {
        assert!(html.contains(part), "{part}\n{html}");
    }
    assert_eq!(inline_markdown_to_html(">= `b`"), "&gt;= <code>b</code>");
}

#[test]
fn what_a_page_cannot_show_loads_as_typed_and_is_refused_by_the_check() {
    for (text, advice) in [
        ("# Lab", "heading"),
        ("> Quote", "quotation"),
        ("***", "rule"),
        ("a | b\n--|--\n1 | 2", "table"),
        ("![x](https://example.org/x.png)", "image"),
        ("a<br>b", "HTML"),
        ("<div>a</div>", "HTML"),
        ("proposals[s](c)", "full address"),
        ("2*f+1 of 3*f+1", "formula"),
        ("(a+b)*(c+d) and (a-b)*(c-d)", "formula"),
        ("$v^*$ chosen in $b^*$", "formula"),
        ("v^{*} chosen in b^{*}", "formula"),
        ("{b}_i is below b_{j}", "formula"),
        ("an `open one", "backtick is never closed"),
        ("an **open one", "`**` is never closed"),
        ("**选票。**然后", "`**` is never closed"),
    ] {
        let page = format!(r#"Page(title: "T", say: {text:?})"#);
        assert_eq!(strip_markdown(&Tui::pages(&page).frame().text), text);
        assert!(errors_of_page(&page).contains(advice), "{text}: {}", errors_of_page(&page));
    }
    let page = r#"Page(title: "T", say: "Steps:\n    1. One\n\nDone.")"#;
    assert!(errors_of_page(page).contains("part of the line above"));
    assert!(errors_of_page(r#"Page(title: "T", say: "Then:\n2. Two")"#).contains("blank line"));
}

#[test]
fn reference_style_link_is_refused_by_the_check_and_never_repeats_its_address() {
    for (reference, shown) in [("[1]", "[1]"), ("[1][]", "[1]"), ("[it][1]", "[it][1]")] {
        let text = format!("See {reference}.\n\n[1]: https://a.b");
        assert_eq!(strip_markdown(&text), format!("See {shown}."));
        assert!(web_link_addresses(&text).is_empty());
        let errors = errors_of_page(&format!(r#"Page(title: "T", say: {text:?})"#));
        assert!(errors.contains("`[name](https://example.org)`"), "{errors}");
    }
}

#[test]
fn tex_math_is_refused_by_the_check_but_prices_are_not() {
    let errors = |text: &str| errors_of_page(&format!("Page(title: \"T\", say: r#\"{text}\"#)"));
    for text in [r"$\lfloor n/2 \rfloor + 1$", "Is $b_{max}$ $5?", "$2f+1$", "$$ x = 1 $$"] {
        assert!(errors(text).contains("math is not typeset"), "{text}: {}", errors(text));
        assert_eq!(errors(&escape_markdown(text)), "");
    }
    for text in [
        "$5 and $6",
        "**$5**-**$6**, or US$5/US$6",
        "5$ or 6$",
        "`$b$`\n\n```\n$a$\n```",
        "[A query](https://a.b/?$top=1&$skip=2)",
    ] {
        assert_eq!(errors(text), "", "{text}");
    }
}

#[test]
fn error_points_at_the_problem_within_a_long_text() {
    for (fields, advice) in [
        ("say: r#\"Lab #1 is \"easy\".\n\n    Really.\n\n    ^# Lab\"#", "heading"),
        ("say: \"`2*f+1` or `2*f+1` \\\n    is \\\"é\\\"\\u{a0}2^*f+1 of 3*f+1\"", "formula"),
        ("notes: Some(\"One.\n\n    ^[1]: https://a.b\")", "remove the colon"),
        ("say: \"Steps 2. and 3.:\n    ^2. Two\"", "blank line"),
        (
            r#"kind: Question(ask: "?", right: (text: "`a` ^`b", why: ""), wrong: [(text: "", why: "")])"#,
            "backtick",
        ),
        (
            r#"kind: Task(goal: Not(Up("A0")), allow: [crash], solution: ["crash A0"],
                dead_ends: [(when: Up("A0"), say: "It is ^**up")])"#,
            "never closed",
        ),
    ] {
        assert_advice_at_caret(fields, advice);
    }
}

#[test]
fn indentation_never_creates_a_block_of_code_silently() {
    for (text, advice) in [
        ("One\nflush left.\n\n    ^**Two** and `three`.", "shown as code"),
        ("One.\n\n    ^Two.\n\nFlush left.", "shown as code"),
        ("One.\\nTwo.\n\n    ^Three.", "instead of `\\n`"),
        ("One.\n\n    Two:\n\n        ^x = 1", "between two lines of ```"),
        ("One\nflush left:\n    ^```\n    x = 1\n    ```", "part of the line above"),
    ] {
        assert_advice_at_caret(&format!("say: \"{text}\""), advice);
    }
    let nested = "- One\n      - Two\n\n        More of two.\n    - Three";
    assert_eq!(errors_of_page(&format!("Page(title: \"T\", say: \"{nested}\")")), "");
}

#[test]
fn check_reads_every_text_of_a_page() {
    let pages = r#"
        Page(title: "A", say: "@", notes: "@", kind: Demo(stages: [(say: "@")]),
            timed: (parts: [(say: "@", timetable: ["at 1s"])])),
        Page(title: "B", kind: Walkthrough(actions: ["elect L0"], after: "@")),
        Page(title: "C", kind: Question(ask: "@", right: (text: "@", why: "@"), wrong: [(text: "@", why: "@")])),
        Page(title: "D", kind: Task(goal: Not(Up("A0")), allow: [crash], solution: ["crash A0"],
            hints: ["@"], dead_ends: [(when: Up("A0"), say: "@")], after: "@"))"#;
    let errors = errors_of_page(&pages.replace('@', "**"));
    assert_eq!(errors.matches("never closed").count(), pages.matches('@').count(), "{errors}");
}

fn random_markdown(seed: u64) -> String {
    const PIECES: &str = "*,**,_,`,```,~~~,\\,\n,\n\n, ,    ,- ,+ ,1,. ,),#,> ,=,-,|,a,选,é,[,],](,!,:,\",\
        https://a.b,javascript:x,<,>,<script>,<!--,&,&#27;,&#x202e;,&#9;,&#10;,&lt;,a@b.c,$";
    let (mut rng, pieces) = (Rng::new(seed), PIECES.split(',').collect_vec());
    (0..=seed % 16).map(|_| *rng.pick(&pieces).unwrap()).collect()
}

#[test]
fn random_text_yields_no_control_character_and_only_our_own_tags() {
    const TAGS: [&str; 12] = [
        "p>",
        "em>",
        "strong>",
        "code",
        "pre>",
        "ul>",
        "ol",
        "li>",
        "br />",
        "a>",
        "a href=\"https://",
        "a href=\"mailto:",
    ];
    for text in seeds(20_000).map(random_markdown) {
        let html = markdown_to_html(&text) + &inline_markdown_to_html(&text);
        for tag in html.split('<').skip(1).map(|tag| tag.trim_start_matches('/')) {
            assert!(TAGS.iter().any(|known| tag.starts_with(known)), "{text:?}: {html}");
        }
        let shown = html + &strip_markdown(&text);
        assert!(!shown.contains(['\u{1b}', '\u{202e}', '\t']), "{text:?}: {shown:?}");
    }
}

#[test]
fn random_text_can_be_checked_and_drawn() {
    for text in seeds(200).map(random_markdown) {
        let text = format!("r####\"{text}\"####");
        let choice = format!("(text: {text}, why: {text})");
        let page = format!(
            "Page(title: {text}, say: {text}, kind: Question(ask: {text}, right: {choice}, wrong: [{choice}]))"
        );
        errors_of_page(&page);
        let screen = Tui::pages(&page).redraw().press("page-down").text();
        assert!(!screen.contains(['\u{1b}', '\u{202e}', '\t']), "{text:?}");
    }
}

#[test]
fn escaped_line_is_shown_as_it_was_typed() {
    for line in seeds(20_000).map(|seed| random_markdown(seed).replace('\n', " ")) {
        let markdown = escape_markdown(&line);
        assert_eq!(strip_markdown(&markdown), line.trim(), "{markdown}");
        assert_eq!(strip_inline_markdown(&markdown), line.trim(), "{markdown}");
    }
}
