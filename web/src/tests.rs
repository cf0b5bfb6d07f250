use std::sync::atomic::{AtomicU64, Ordering};

use super::*;

/// Each tab has another one.
static SEED: AtomicU64 = AtomicU64::new(7);

/// What a browser does with the answers.
#[derive(Default)]
struct Browser {
    page: Page,
    parts: BTreeMap<&'static str, Vec<String>>,
    saved: BTreeMap<String, String>,
    answer: Answer,
}

const DESKTOP: &str = "size 80 24";
const PHONE: &str = "size 52 18 40";

impl Browser {
    /// Opens the page in a new tab.
    fn open(size: &str, saved: &BTreeMap<String, String>, open: &str) -> Self {
        let mut browser = Self {
            saved: saved.clone(),
            ..Self::default()
        };
        browser.tell(size);
        browser.tell(&format!(
            "start {}",
            serde_json::json!({ "seed": SEED.fetch_add(1, Ordering::Relaxed), "is_calm": false, "saved": saved, "open": open })
        ));
        browser
    }

    /// Somebody who begins with this link.
    fn with_link(size: &str, link: &str) -> Self {
        Self::open(size, &BTreeMap::new(), link)
    }

    /// Reveals the program a line, and waits until nothing moves.
    fn tell(&mut self, line: &str) {
        self.hear(&format!("3000 {line}"));
        for name in self.answer.wants.clone() {
            let text = self.saved.get(&name).cloned().unwrap_or_default();
            self.hear(&format!("0 saved {name}\n{text}"));
        }
    }

    fn hear(&mut self, line: &str) {
        self.answer = self.page.hear(line);
        self.parts.append(&mut self.answer.parts);
        self.saved.append(&mut self.answer.save.clone());
    }

    /// What can be read in a part.
    fn text(&mut self, part: &str) -> String {
        // A message may still fly.
        self.hear("3000");
        without_tags(&self.parts[part].join("\n"))
    }

    /// Taps the button with these words.
    fn tap(&mut self, words: &str) {
        self.hear("3000");
        let html = ["text", "messages", "keys", "more"]
            .map(|part| self.parts[part].concat())
            .concat();
        let mut buttons = html.split("<button data-line=\"").skip(1);
        let button = buttons.find(|button| without_tags(&format!("<{button}")).contains(words));
        let button = button.unwrap_or_else(|| panic!("no button {words:?} in {html}"));
        let (line, _) = button.split_once('"').unwrap();
        self.tell(line);
    }
}

fn without_tags(html: &str) -> String {
    let pieces = html
        .split('<')
        .map(|piece| piece.split_once('>').map_or(piece, |(_, text)| text));
    pieces.collect()
}

#[test]
fn a_tab_goes_on_where_it_was_and_a_new_one_shows_what_there_is() {
    let mut browser = Browser::with_link(DESKTOP, "");
    assert!(
        browser.text("screen").contains("One seat, two buyers"),
        "{}",
        browser.text("screen")
    );
    (0..3).for_each(|_| browser.tell("key space"));
    let screen = browser.text("screen");
    let Browser {
        saved,
        answer: Answer { open, .. },
        ..
    } = browser;
    assert_eq!(Browser::open(DESKTOP, &saved, &open).text("screen"), screen);
    assert!(
        Browser::open(DESKTOP, &saved, "")
            .text("screen")
            .contains("Go on at page")
    );
}

#[test]
fn what_two_tabs_have_solved_adds_up() {
    let solve = |browser: &mut Browser| (0..12).for_each(|_| browser.tell("key page down"));
    let mut one = Browser::with_link(DESKTOP, "#past/2");
    let mut other = Browser::with_link(DESKTOP, "#past/5");
    solve(&mut one);
    other.saved.append(&mut one.saved);
    solve(&mut other);
    let progress = Progress::parse("", &other.saved["progress past"]).unwrap();
    assert!(
        progress
            .solutions
            .contains_key("Sell seat 1 twice, once more"),
        "{progress:?}"
    );
    assert!(
        progress.solutions.contains_key("Get the seat for Bob"),
        "{progress:?}"
    );
}

#[test]
fn a_lesson_from_a_link_is_there_the_next_time() {
    let link = link(include_str!("../../tests/lesson/small.ron")).unwrap();
    let mut browser = Browser::with_link(DESKTOP, &link);
    assert!(browser.text("screen").contains("Two elections"));
    let mut later = Browser::open(DESKTOP, &browser.saved, "");
    assert_eq!(later.answer.title, "");
    later.tell("key space");
    assert_eq!(later.answer.title, "A small lesson");
}

#[test]
fn short_links_lead_to_a_page_and_to_rules() {
    for (link, words) in [
        ("#past/5", "Get the seat for Bob"),
        ("#build", "SEAT 1 IS SOLD TWICE"),
        ("#break", "This is Paxos"),
        ("#sandbox", "step 0"),
        ("#build/9", "expected a number for each of the seven rules"),
        ("#past/99", "past has no page 99"),
        ("#pasta", "There is no lesson `pasta`"),
        ("#1,abc", "this link is damaged"),
    ] {
        let text = Browser::with_link(DESKTOP, link).text("screen");
        assert!(text.contains(words), "{link}:\n{text}");
    }
    assert_eq!(
        Browser::with_link(DESKTOP, "#exam").answer.title,
        "Exam questions"
    );
}

#[test]
fn what_is_shared_opens_as_it_was() {
    let share = |browser: &mut Browser| {
        browser.tell("share");
        browser.answer.link.clone().unwrap()
    };
    let mut page = Browser::with_link(DESKTOP, "#past/5");
    assert_eq!(share(&mut page), "#past/5");
    let mut rules = Browser::with_link(DESKTOP, "#build/2132121");
    rules.tell("key right");
    assert_eq!(share(&mut rules), "#build/3132121");

    let mut run = Browser::with_link(DESKTOP, "");
    run.page.app.go_home();
    run.page.app.open_layer(Layer::Run(
        paxoscope::app::new_sandbox(Default::default()).unwrap(),
    ));
    (0..5).for_each(|_| run.tell("key space"));
    let mut other = Browser::with_link(DESKTOP, &share(&mut run));
    assert_eq!(other.text("screen"), run.text("screen"));
}

#[test]
fn a_phone_answers_and_delivers_with_one_tap() {
    let mut phone = Browser::with_link(PHONE, "#why-consensus/3");
    phone.tap("2 Three computers decide");
    assert!(
        phone.text("text").contains("One may fail"),
        "{}",
        phone.text("text")
    );

    let mut phone = Browser::with_link(PHONE, "#past/5");
    let before = phone.text("messages");
    phone.tap("L1 → A0");
    let gap = phone.text("messages");
    assert_ne!(before, gap);
    phone.tap("←");
    assert_eq!(phone.text("messages"), before);
}

#[test]
fn a_phone_types_and_comes_back() {
    let mut phone = Browser::with_link(PHONE, "#why-consensus");
    let lesson = phone.text("text");
    phone.tap("what if…?");
    phone.tell("type wait for all");
    assert_eq!(phone.answer.typed.as_deref(), Some("wait for all"));
    phone.tap("Why not wait for all three?");
    assert_eq!(phone.answer.typed, None);
    phone.tap("←");
    assert_eq!(phone.text("text"), lesson);
}

#[test]
fn exam_answers_in_two_tabs_add_up() {
    let answer = |browser: &mut Browser| {
        browser.tell("key 1");
        browser.tell("key space");
    };
    let mut first = Browser::with_link(DESKTOP, "#exam");
    answer(&mut first);
    let mut second = Browser::open(DESKTOP, &first.saved, "#exam");
    answer(&mut first);
    answer(&mut first);
    second.saved.clone_from(&first.saved);
    answer(&mut second);
    let practice = PracticeHistory::parse(&second.saved[PRACTICE]).unwrap();
    assert_eq!(practice.answer_count(), 4);
}
