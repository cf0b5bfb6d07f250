//! Parsing and writing scenario files.

use paxoscope::engine::protocol::{ProtocolOption, ProtocolOptions};
use paxoscope::engine::syntax::{Caption, FieldPath, Scenario};

#[test]
fn scenarios_round_trip() {
    let texts = [
        "(format: 1)",
        include_str!("../../scenarios/worked_trace.ron"),
        r##"Scenario(format: 1, title: "say \"x\" \\ ü", cluster: (clients: 2, acceptors: 5),
            options: (stable: [], first_slot: 0, window: 9, p2a: at_least,
                lower_p2b: exit, duplicate_request: answer),
            workload: ["C0 put k v", "C0 noop"],
            actions: [r#"elect L0"#, /* a */ "elect\u{20}L1" // b
            ])"##,
    ];
    for text in texts {
        let scenario = Scenario::parse("one.ron", text).unwrap_or_else(|error| panic!("{error}"));
        let printed = scenario.to_ron();
        let again = Scenario::parse("two.ron", &printed)
            .unwrap_or_else(|error| panic!("{error}\n{printed}"));
        assert_eq!(again, scenario);
        assert_eq!(again.to_ron(), printed);
    }
    let scenario = Scenario::parse("one.ron", texts[2]).expect("a scenario");
    insta::assert_snapshot!(scenario.to_ron());
}

#[test]
fn every_value_of_an_option_has_the_same_name_in_files_and_in_actions() {
    for option in ProtocolOption::ALL {
        for value in option.values() {
            let mut options = ProtocolOptions::default();
            value.apply_to(&mut options);
            let text = format!("(format: 1, options: ({}: {value}))", option.name);
            assert_eq!(Scenario::parse("one.ron", &text).unwrap().options, options);
            assert_eq!(option.value_in(&options), Some(value));
        }
    }
}

#[test]
fn action_positions_account_for_comments_and_a_byte_order_mark() {
    let text = "\u{feff}// first\n(format: 1, actions: [\n  \"elect L0\", // ü /* \n /* a /* b */ \"no\" */ r#\"elect \"L0\"\"#])";
    let scenario = Scenario::parse("test.ron", text).expect("a scenario");
    assert_eq!(scenario.actions.len(), 2);
    let positions = [0, 1].map(|index| {
        let path = FieldPath::ROOT.join_field("actions").join_index(index);
        let position = path.position_in(text).unwrap();
        (position.line, position.column)
    });
    assert_eq!(positions, [(3, 3), (4, 23)]);
}

#[test]
fn titles_in_any_writing_system_round_trip() {
    for name in [
        "Ελλάδα",
        "Москва",
        "ქართული",
        "Հայերեն",
        "עברית",
        "العربية",
        "می\u{200c}خواهم",
        "हिन्दी क्\u{200d}ष",
        "বাংলা",
        "தமிழ்",
        "తెలుగు",
        "ಕನ್ನಡ",
        "മലയാളം",
        "සිංහල",
        "ไทย",
        "ລາວ",
        "ខ្មែរ",
        "မြန်မာ",
        "አማርኛ",
        "中文",
        "日本語",
        "한국어",
        "👩\u{200d}💻 🏳️\u{200d}🌈",
        "a \"quote\" \\ {#}",
        "//",
        "",
    ] {
        let captions = vec![Caption { run: 0, step: 0, text: name.to_owned() }];
        let run = Scenario { title: name.to_owned(), captions, ..Scenario::default() };
        assert_eq!(Scenario::parse("run", &run.to_ron()).unwrap(), run);
    }
}

#[test]
fn unprintable_characters_are_removed_from_names() {
    let title: String = (0..0x1_0000).filter_map(char::from_u32).collect();
    let run = Scenario {
        captions: vec![Caption { run: 0, step: 0, text: "so\u{ad}ft\ttab\u{1b}".to_owned() }],
        title,
        ..Scenario::default()
    };
    let read = Scenario::parse("run", &run.to_ron()).unwrap();
    assert_eq!(
        (read.captions[0].text.as_str(), read.title.contains(['\u{1b}', '\u{202e}'])),
        ("soft tab", false)
    );
    assert_eq!(read.to_ron(), run.to_ron());
}
