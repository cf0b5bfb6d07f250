//! Drives a [`Tab`] the way `page.js` does, without a browser.
//!
//! The tests press these keys most: `space` takes a step, `>` skips ahead (in a lesson, to the next
//! page), `c A 1` crashes A1, `!` opens the menu of bugs, `g` starts autoplay, and `q` goes home.
//! `#fixture` is the link to `lesson.ron`.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec;
use paxoscope::engine::syntax::{Caption, Scenario};
use paxoscope::lesson::format::Lesson;
use paxoscope::lesson::{LessonProgress, built_in_lessons};
use paxoscope::tui::app::{BINDINGS, KeyScope};
use paxoscope_web::{Event, HistoryEntry, HistoryUpdate, Layout, Response, Startup, Tab};

const LESSON: &str = include_str!("lesson.ron");
const PHONE: Layout = Layout::Compact { size: (52, 18), text_width: 42 };

/// A browser profile. Its tabs share local storage.
#[derive(Clone, Default)]
struct Browser {
    storage: Rc<RefCell<BTreeMap<String, String>>>,
    claims: Rc<RefCell<Vec<String>>>,
}

struct TestTab {
    browser: Browser,
    inner: Tab,
    response: Response,
    /// The tab's history, up to the current entry.
    history: Vec<HistoryEntry>,
}

impl Browser {
    /// Returns a browser to which the fixture lesson has been added.
    fn with_lesson() -> Self {
        let browser = Self::default();
        browser
            .open("")
            .send(Event::OpenFile { name: "lesson.ron".to_owned(), text: LESSON.to_owned() });
        browser
    }

    fn open(&self, fragment: &str) -> TestTab {
        self.load(HistoryEntry { fragment: fragment.to_owned(), open_work: None })
    }

    fn load(&self, entry: HistoryEntry) -> TestTab {
        static NEXT_ID: AtomicU32 = AtomicU32::new(1000);
        let startup = Startup {
            tab_id: NEXT_ID.fetch_add(1, Ordering::Relaxed).to_string(),
            random_seed: NEXT_ID.fetch_add(1, Ordering::Relaxed).into(),
            claims: self.claims.borrow().clone(),
            prefers_reduced_motion: false,
            stored: self.storage.borrow().clone(),
            entry: entry.clone(),
        };
        let mut tab = TestTab {
            browser: self.clone(),
            inner: Tab::default(),
            response: Response::default(),
            history: vec![entry],
        };
        tab.send(Event::Start(startup));
        tab
    }

    fn stored(&self, key: &str) -> String {
        self.storage.borrow()[key].clone()
    }
}

impl TestTab {
    fn send(&mut self, event: Event) {
        self.send_after(Duration::ZERO, event);
    }

    fn send_after(&mut self, elapsed: Duration, event: Event) {
        self.response = self.inner.handle(elapsed, event);
        self.browser.storage.borrow_mut().append(&mut self.response.writes);
        self.browser.claims.borrow_mut().extend(self.response.claim.map(String::from));
        match self.response.history.take() {
            Some(HistoryUpdate::Push(entry)) => self.history.push(entry),
            Some(HistoryUpdate::Replace(entry)) => *self.history.last_mut().unwrap() = entry,
            None => {}
        }
    }

    fn wait(&mut self, seconds: u64) {
        for _ in 0..seconds {
            self.send_after(Duration::from_secs(1), Event::Tick);
        }
    }

    fn press(&mut self, keys: &str) {
        for key in keys.split(' ') {
            self.send(Event::Key(key.to_owned()));
        }
    }

    /// Taps the first button whose label contains `label`.
    fn tap(&mut self, label: &str) {
        let screen = &self.response.screen;
        let parts = [&screen.toolbar, &screen.text, &screen.messages, &screen.menu];
        let html = parts.map(|part| part.concat()).concat();
        let button = html
            .split_inclusive("</button>")
            .filter_map(|piece| Some(&piece[piece.rfind("<button")?..]))
            .find(|button| strip_tags(button).contains(label))
            .unwrap_or_else(|| panic!("no button `{label}` in {}", strip_tags(&html)));
        let attribute = |name: &str| {
            let (_, after_name) = button.split_once(name)?;
            Some(after_name.split('"').nth(1)?.to_owned())
        };
        self.send(match attribute("data-key") {
            Some(key) => Event::Key(key),
            None => Event::Click(attribute("data-target").unwrap().parse().unwrap()),
        });
    }

    fn on_phone(mut self) -> Self {
        self.send(Event::Resize(PHONE));
        self
    }

    fn reload(&self) -> Self {
        self.browser.load(self.entry().clone())
    }

    fn entry(&self) -> &HistoryEntry {
        self.history.last().unwrap()
    }

    fn addresses(&self) -> Vec<&str> {
        self.history.iter().map(|entry| &*entry.fragment).collect()
    }

    fn go_back(&mut self) {
        self.history.pop();
        self.send(Event::Navigate(self.entry().clone()));
    }

    fn share(&mut self) -> String {
        self.send(Event::Share);
        self.response.link.take().unwrap().fragment
    }

    /// Returns the text that a phone shows below the cluster. The full layout has this text too.
    fn text(&self) -> String {
        strip_tags(&self.response.screen.text.join("\n")).replace('\u{a0}', " ")
    }

    /// Returns the character grid: the whole screen, or on a phone only the cluster.
    fn grid(&self) -> String {
        strip_tags(&self.response.screen.grid.join("\n"))
    }

    fn scenario(&self) -> Scenario {
        self.inner.app().session().unwrap().to_scenario()
    }

    fn step_number(&self) -> u32 {
        self.inner.app().scene().unwrap().run_view.run.step_number()
    }
}

fn strip_tags(html: &str) -> String {
    html.split('<').map(|piece| piece.split_once('>').map_or(piece, |(_, text)| text)).collect()
}

#[test]
fn home_screen_offers_to_start_and_later_to_continue() {
    let browser = Browser::default();
    let mut tab = browser.open("");
    assert!(tab.text().contains("Start here"));
    assert!(browser.storage.borrow().is_empty());
    tab.tap("Start here");
    tab.press(">");
    let mut later = browser.open("");
    later.tap("Continue");
    assert_eq!(later.text(), tab.text());
}

#[test]
fn bookmark_of_a_lesson_opens_it_where_it_was_left() {
    let browser = Browser::with_lesson();
    let mut tab = browser.open("#fixture/2");
    assert_eq!(tab.addresses(), ["#fixture/2"]);
    tab.press(">");
    let bookmark = &tab.entry().fragment;
    assert!(bookmark.starts_with("#1,"), "{bookmark}");
    assert!(browser.open(bookmark).text().contains("Second task"));

    let mut tab = browser.open("#slides/2");
    tab.press(">");
    assert_eq!(tab.addresses(), ["#slides"]);
    assert!(browser.open("#slides").text().contains("3 of 39"));
}

#[test]
fn history_has_an_entry_for_each_visit_but_not_for_each_step() {
    let mut tab = Browser::default().open("");
    tab.tap("Sandbox");
    tab.press("space space q");
    tab.tap("Slides");
    tab.press("> > ? esc");
    assert_eq!(tab.addresses(), ["", "#sandbox", "", "#slides"]);
    tab.go_back();
    assert!(tab.inner.app().session().is_none());
    tab.go_back();
    assert_eq!(tab.step_number(), 2);
    assert_eq!(tab.addresses(), ["", "#sandbox"]);
}

#[test]
fn shared_run_survives_a_reload_before_and_after_it_is_changed() {
    let mut author = Browser::default().open("#sandbox");
    author.press("space space");
    let mut tab = Browser::default().open(&author.share());
    tab.press("? esc");
    assert_eq!(tab.reload().step_number(), 2);
    tab.press("space");
    assert_eq!(tab.reload().step_number(), 3);
    assert_eq!(tab.addresses(), ["#sandbox"]);
}

#[test]
fn reload_of_a_new_run_does_not_open_an_earlier_one() {
    let mut tab = Browser::default().open("#sandbox");
    tab.press("space space");
    let mut tab = tab.reload();
    tab.press("q z");
    assert_eq!(tab.reload().step_number(), 0);
}

#[test]
fn result_can_be_copied_after_a_reload_and_from_a_bookmark() {
    let browser = Browser::with_lesson();
    let mut tab = browser.open("#fixture");
    tab.tap("Only L1.");
    tab.press("> page-down > page-down");
    assert_eq!(tab.response.screen.result, None);
    tab.press("end");
    let report = "Test lesson: done\n\
                  1 question: 1 wrong on the first try.\n\
                  2 tasks: 2 solved with steps shown.\n\
                  fixture/1, wrong on the first try: Who is active? (answered: Only L1.) [v7348cb]\n\
                  fixture/2, solved with steps shown: First task [v800704]\n\
                  fixture/3, solved with steps shown: Second task [v568459]\n";
    let code = browser.claims.borrow()[0].clone();
    let result = format!("{report}Result {code}, made 1970-01-01T00:00:00Z.\n");
    for tab in [tab.reload(), browser.open("#fixture"), tab] {
        assert_eq!(tab.response.screen.result.as_ref(), Some(&result));
    }
}

#[test]
fn corrected_key_is_announced_after_the_student_has_claimed_their_work() {
    let browser = Browser::with_lesson();
    browser.open("#fixture").tap("Only L1.");
    browser.claims.borrow_mut().clear();
    let mut tab = browser.open("");
    let text =
        LESSON.replace("Only L1.", "@").replace("Neither.", "Only L1.").replace('@', "Neither.");
    tab.send(Event::OpenFile { name: "lesson.ron".to_owned(), text });
    assert!(
        tab.text().contains("Is this your work? 1 of 3") && !tab.text().contains("has changed")
    );
    tab.press("enter");
    assert!(tab.text().contains("Look again at the right answer"), "{}", tab.text());
}

#[test]
fn no_key_gets_past_the_question_of_whose_work_it_is() {
    let browser = Browser::with_lesson();
    browser.open("#fixture").press("1 end");
    browser.claims.borrow_mut().clear();
    let stored = browser.stored("progress/fixture");
    let keys = BINDINGS.iter().map(|binding| binding.key.to_string());
    for key in keys.filter(|key| !["Enter", "Space"].contains(&key.as_str())) {
        let mut tab = browser.open("#fixture");
        for event in [
            Event::Key(key.clone()),
            Event::Paste("/quorum".to_owned()),
            Event::Key("esc".to_owned()),
        ] {
            tab.send(event);
            assert_eq!(tab.response.screen.result, None, "{key}");
        }
        assert_eq!(browser.stored("progress/fixture"), stored, "{key}");
        assert!(browser.claims.borrow().is_empty(), "{key}");
    }
}

#[test]
fn timed_link_opens_timed_mode_paused() {
    let mut tab = Browser::default().open("#timed");
    tab.wait(1);
    tab.press("g");
    tab.wait(2);
    let now = tab.inner.app().scene().unwrap().run_view.now;
    assert_eq!(now, Some(Duration::from_secs(2)));
}

#[test]
fn reload_resumes_a_custom_lesson() {
    let mut tab = Browser::with_lesson().open("#fixture");
    tab.press("page-down page-down");
    assert!(tab.text().contains("First task"));
    assert_eq!(tab.reload().text(), tab.text());
}

#[test]
fn two_tabs_save_one_run_under_their_own_keys() {
    let browser = Browser::default();
    let mut first = browser.open("#sandbox");
    first.press("space");
    let mut second = first.reload();
    second.press("c A 1");
    let key = second.entry().open_work.clone().unwrap();
    first.send(Event::StoredByOtherTab([(key.clone(), browser.stored(&key))].into()));
    assert_eq!(first.reload().step_number(), 2);
    first.press("c A 2 space");
    for (tab, step) in [(first, "crash A2"), (second, "crash A1")] {
        let run = tab.reload().scenario().to_ron();
        assert!(run.contains(step), "{run}");
    }
}

#[test]
fn tab_continues_from_the_progress_that_another_tab_has_saved() {
    let browser = Browser::default();
    let mut idle = browser.open("#lost-disk/1");
    browser.open("#lost-disk/2").press("page-down");
    let key = "progress/lost-disk";
    let attempts = |text: &str| LessonProgress::parse(key, text).unwrap().attempts;
    let text = browser.stored(key);
    assert_eq!(attempts(&text).len(), 1);
    idle.send(Event::Claims(browser.claims.take()));
    idle.send(Event::StoredByOtherTab([(key.to_owned(), text.clone())].into()));
    idle.press("> >");
    assert_ne!(browser.stored(key), text);
    assert_eq!(attempts(&browser.stored(key)), attempts(&text));
}

#[test]
fn new_tab_continues_the_lesson_that_was_open_last() {
    let browser = Browser::default();
    browser.open("#roles/3");
    browser.open("#costs/2");
    let tab = browser.open("");
    assert_eq!(tab.inner.app().workspace().library().suggested_lesson().id, "costs");
}

#[test]
fn link_to_an_answer_of_the_faq_leaves_the_home_screen_unchanged() {
    let returning_student = Browser::default();
    returning_student.open("#roles/3");
    for browser in [Browser::default(), returning_student] {
        let home = browser.open("").grid();
        let mut tab = browser.open("#faq/60");
        tab.press("space q");
        assert_eq!(tab.grid(), home);
        assert_eq!(browser.open("").grid(), home);
    }
}

#[test]
fn unchanged_run_survives_two_reloads_without_being_copied() {
    let browser = Browser::default();
    let mut tab = browser.open("#sandbox");
    tab.press("space space");
    assert_eq!(tab.reload().reload().step_number(), 2);
    assert_eq!(browser.storage.borrow().len(), 1);
}

#[test]
fn reloads_add_no_saved_run() {
    for (link, keys) in [("#sandbox", "space"), ("#timed", "space"), ("#sandbox", "t space home t")]
    {
        let browser = Browser::default();
        let mut tab = browser.open(link);
        for _ in 0..3 {
            tab.press(keys);
            let steps = tab.step_number();
            tab = tab.reload();
            assert_eq!(tab.step_number(), steps);
        }
        assert_eq!(browser.storage.borrow().len(), 1, "{link} {keys}");
    }
}

#[test]
fn visiting_a_sandbox_saves_nothing() {
    let browser = Browser::default();
    browser.open("#sandbox").send(Event::TabHidden);
    browser.open("#timed").send(Event::TabHidden);
    assert!(browser.storage.borrow().is_empty());
    assert!(browser.open("#timed").reload().text().contains("Timed mode is on."));
}

#[test]
fn run_from_a_file_survives_a_reload() {
    let browser = Browser::default();
    let mut tab = browser.open("");
    let text = r#"(format: 1, actions: ["elect L0", "crash A0"], at: (run: 0, step: 2))"#;
    tab.send(Event::OpenFile { name: "run.ron".to_owned(), text: text.to_owned() });
    assert_eq!(tab.reload().reload().step_number(), 2);
    assert_eq!(browser.storage.borrow().len(), 1);
}

#[test]
fn share_says_whether_its_link_leads_to_a_page_or_a_step() {
    for (link, place) in [("#slides/2", "page"), ("#sandbox", "step")] {
        let mut tab = Browser::default().open(link);
        tab.press("space space");
        tab.send(Event::Share);
        assert_eq!(tab.response.link.unwrap().notice, format!("Copied a link to this {place}."));
    }
}

#[test]
fn undone_crash_stays_undone_in_a_shared_run() {
    let mut sender = Browser::default().open("#sandbox");
    sender.press("space space space c A 1 left");
    let mut receiver = Browser::default().open(&sender.share());
    receiver.press("space");
    assert!(!receiver.grid().contains("CRASHED"), "{}", receiver.grid());
}

#[test]
fn shared_link_includes_the_caption_typed_for_a_step() {
    let mut tab = Browser::default().open("#slides/16");
    tab.press("c enter C w o w enter");
    assert!(Browser::default().open(&tab.share()).text().contains("wow"));
}

#[test]
fn unreadable_progress_is_backed_up_before_it_is_replaced() {
    let browser = Browser::default();
    let newer_format = "from a newer version".to_owned();
    let entry = ("progress/slides".to_owned(), newer_format.clone());
    browser.storage.borrow_mut().extend([entry]);
    let mut tab = browser.open("#slides");
    assert!(tab.text().contains("can't be loaded"), "{}", tab.text());
    tab.press("space");
    assert!(LessonProgress::parse("slides", &browser.stored("progress/slides")).is_ok());
    let storage = browser.storage.borrow();
    assert!(storage.values().any(|text| *text == newer_format));
}

#[test]
fn progress_in_a_backup_comes_back_once_with_its_code() {
    const KEY: &str = "progress/fixture";
    const BACKUP: &str = "unreadable/1/progress/fixture";
    // The stored progress is blank, has another first try, or is the same as the backup.
    for later_answer in [None, Some("Neither."), Some("Only L1.")] {
        let browser = Browser::with_lesson();
        let blank = browser.stored(KEY);
        browser.open("#fixture").tap("Only L1.");
        let backup = browser.stored(KEY);
        if later_answer != Some("Only L1.") {
            browser.storage.borrow_mut().insert(KEY.to_owned(), blank);
            later_answer.inspect(|answer| browser.open("#fixture").tap(answer));
        }
        browser.storage.borrow_mut().insert(BACKUP.to_owned(), backup);

        let mut tab = browser.open("#fixture");
        tab.press("end");
        let result = tab.reload().response.screen.result.unwrap();
        assert!(result.contains("1 wrong on the first try"), "{later_answer:?} {result}");
        assert!(result.contains(&browser.claims.borrow()[0]), "{later_answer:?} {result}");
        tab.press("z y end");
        assert!(tab.reload().text().contains("1 question: 1 skipped"), "{later_answer:?}");
    }
}

#[test]
fn unreadable_run_is_listed_and_kept() {
    let browser = Browser::default();
    let other_format = "Scenario(format: 9)".to_owned();
    browser.storage.borrow_mut().extend([("run/other".to_owned(), other_format.clone())]);
    let mut tab = browser.open("#sandbox");
    tab.press("j");
    assert!(tab.text().contains("Unreadable file: other"), "{}", tab.text());
    assert_eq!(browser.stored("run/other"), other_format);
}

#[test]
fn damaged_compressed_run_is_listed_and_kept() {
    let browser = Browser::default();
    let mut tab = browser.open("#sandbox");
    tab.press("> >");
    let entry = browser.stored(tab.entry().open_work.as_ref().unwrap());
    for damaged in [&entry[..entry.len() / 8], "deflate,", "deflate,ä"] {
        browser.storage.borrow_mut().insert("run/cut".to_owned(), damaged.to_owned());
        let mut tab = browser.open("").on_phone();
        tab.press("5");
        tab.tap("Unreadable file: cut");
        assert!(tab.inner.app().session().is_none());
        assert_eq!(browser.stored("run/cut"), damaged);
    }
}

#[test]
fn run_with_a_very_long_summary_is_listed_with_all_its_captions() {
    let browser = Browser::default();
    let mut tab = browser.open("#timed");
    tab.press("g");
    tab.wait(5);
    let caption = |step| Caption { run: 0, step, text: "é".repeat(60) };
    let scenario = Scenario { captions: (1..=200).map(caption).collect(), ..tab.scenario() };
    tab.send(Event::OpenFile { name: "captions.ron".to_owned(), text: scenario.to_ron() });
    let later = browser.open("");
    let runs = later.inner.app().workspace().library().saved_runs();
    assert!(runs.iter().any(|run| run.captions.len() == 200));
}

#[test]
fn plain_run_is_compressed_and_opens_unchanged() {
    let mut author = Browser::default().open("#timed");
    author.press("g");
    author.wait(5);
    let text = author.scenario().to_ron();
    let browser = Browser::default();
    browser.storage.borrow_mut().insert("run/0".to_owned(), text.clone());
    browser.open("");
    assert!(browser.stored("run/0").len() < text.len());
    let entry = HistoryEntry { fragment: String::new(), open_work: Some("run/0".to_owned()) };
    assert_eq!(browser.load(entry).scenario().to_ron(), text);
}

#[test]
fn short_links_are_shared_as_they_were_opened() {
    for link in ["#slides/13", "#roles/2"] {
        assert_eq!(Browser::default().open(link).share(), link);
    }
}

#[test]
fn bad_links_open_the_home_screen_with_an_explanation() {
    for (link, explanation) in [
        ("#fixture/99", "`fixture` has no page 99: expected 1 to 4."),
        ("#nonsense", "There is no lesson `nonsense`."),
        ("#a\u{1b}b", r"There is no lesson `a\u{1b}b`."),
        ("#1,abc", "This link is damaged."),
    ] {
        let tab = Browser::with_lesson().open(link);
        assert!(tab.inner.app().session().is_none(), "{link}");
        assert!(tab.text().contains(explanation), "{link}: {}", tab.text());
    }
}

#[test]
fn shared_run_opens_at_the_same_step() {
    let mut tab = Browser::default().open("#sandbox");
    tab.press("space space d enter space");
    tab.wait(1);
    let other = Browser::default().open(&tab.share());
    assert_eq!(other.response.screen.grid, tab.response.screen.grid);
}

#[test]
fn run_too_long_for_a_link_is_downloaded() {
    let mut tab = Browser::default().open("#timed");
    tab.press("g");
    tab.wait(20);
    tab.send(Event::Share);
    assert_eq!(tab.response.link, None);
    let file = tab.response.download.take().unwrap();
    let mut other = Browser::default().open("");
    other.send(Event::OpenFile { name: file.name, text: file.text });
    assert_eq!(other.step_number(), tab.step_number());
}

#[test]
fn notice_of_a_download_does_not_name_the_file() {
    let mut tab = Browser::default().open("#sandbox");
    tab.press("space S a / b enter");
    assert!(tab.response.download.is_some());
    assert!(tab.text().contains("Downloaded this run.") && !tab.text().contains(".ron"));
}

/// Opens the fixture lesson with `old` replaced by `new`.
fn open_edited_lesson(old: &str, new: &str) -> TestTab {
    assert!(LESSON.contains(old), "{old}");
    let mut tab = Browser::default().open("");
    tab.send(Event::OpenFile { name: "lesson.ron".to_owned(), text: LESSON.replace(old, new) });
    tab
}

#[test]
fn phone_sets_only_fenced_code_in_the_monospaced_font() {
    let monospaced_rows = |tab: &TestTab| -> Vec<String> {
        let rows = tab.response.screen.text.iter().filter(|row| row.contains("class=\"columns\""));
        rows.map(|row| strip_tags(row).trim_matches([' ', '▌']).to_owned()).collect()
    };
    let with_code = "Before `this`:\n```\nA0   0.1\nA10  1.0\n```\nAfter.";
    let in_question = open_edited_lesson("Which one is active?", with_code).on_phone();
    let mut in_feedback =
        open_edited_lesson("A higher ballot is not enough.", with_code).on_phone();
    assert_eq!(monospaced_rows(&in_feedback), [""; 0]);
    in_feedback.tap("Only L1.");
    for tab in [in_question, in_feedback] {
        assert_eq!(monospaced_rows(&tab), ["A0   0.1", "A10  1.0"]);
    }
}

#[test]
fn only_the_web_addresses_that_a_lesson_links_to_can_be_clicked() {
    let text = "[a](https://a.org), <https://a.org/0.1?x='&y>, [c](mailto:c@a.org), \
                [d](javascript:alert), https://plain.org";
    let mut tab = open_edited_lesson("Which one is active?", text);
    tab.send(Event::Resize(Layout::Full { sandbox_size: (80, 24), slide_size: (80, 24) }));
    let grid = tab.response.screen.grid.concat();
    let phone_text = tab.on_phone().response.screen.text.concat();
    for html in [grid, phone_text] {
        let links = html.split("<a href=\"").skip(1).map(|rest| {
            let (address, rest) = rest.split_once('"').unwrap();
            let (label, _) = rest.split_once("</a>").unwrap();
            assert_eq!(strip_tags(label), address);
            address
        });
        assert_eq!(links.collect::<Vec<_>>(), ["https://a.org", "https://a.org/0.1?x='&amp;y"]);
    }
}

#[test]
fn phone_answers_a_question_with_one_tap() {
    let mut phone = Browser::with_lesson().open("#fixture").on_phone();
    phone.tap("Only L1.");
    assert!(phone.text().contains("A higher ballot is not enough."));
}

#[test]
fn back_button_on_a_phone_undoes_a_fault() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    phone.press("space c A 0");
    phone.tap("←");
    assert!(phone.text().contains("go on without that change"), "{}", phone.text());
}

#[test]
fn phone_delivers_a_message_and_steps_back() {
    let mut phone = Browser::with_lesson().open("#fixture/2").on_phone();
    let before = phone.step_number();
    phone.tap("L1 → A0");
    assert_eq!(phone.step_number(), before + 1);
    phone.tap("←");
    assert_eq!(phone.step_number(), before);
}

#[test]
fn phone_types_an_action_on_the_command_line() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    phone.press(":");
    phone.send(Event::TextFieldChanged("crash A1".to_owned()));
    assert_eq!(phone.response.screen.input.as_deref(), Some("crash A1"));
    phone.tap("run");
    assert_eq!(phone.response.screen.input, None);
    assert_eq!(phone.step_number(), 1);
}

#[test]
fn saved_run_is_dated_and_can_be_deleted() {
    let browser = Browser::default();
    let mut tab = browser.open("#sandbox").on_phone();
    tab.inner.set_unix_time(1_000);
    tab.press("c A 0 q");
    tab.inner.set_unix_time(1_300);
    tab.press("5");
    assert!(tab.text().contains("5 min ago"), "{}", tab.text());

    tab.tap("delete");
    tab.tap("Yes");
    assert_eq!(browser.open("").inner.app().workspace().library().saved_runs(), []);
    assert!(browser.storage.borrow().values().all(String::is_empty));
}

#[test]
fn link_and_address_of_a_custom_lesson_work_in_another_browser() {
    let mut author = Browser::with_lesson().open("#fixture");
    author.press("page-down page-down");
    let link = author.share();
    assert_eq!(author.entry().fragment, link);

    let browser = Browser::default();
    let mut student = browser.open(&link);
    student.tap("Only L1.");
    student.press("end");
    let result = student.response.screen.result.clone().unwrap();
    assert!(result.contains("fixture/1, wrong"), "{result}");
    for mut tab in [student.reload(), browser.open(&link)] {
        assert_eq!(tab.response.screen.result.take().as_ref(), Some(&result));
    }
}

#[test]
fn link_and_address_of_a_custom_lesson_hold_nothing_private() {
    let mut tab = Browser::default().open("");
    let text = include_str!("private-parts.ron").to_owned();
    tab.send(Event::OpenFile { name: "week5.ron".to_owned(), text });
    let first_address = tab.entry().fragment.clone();
    tab.press("1");
    for fragment in [first_address, tab.entry().fragment.clone(), tab.share()] {
        let deflated = URL_SAFE_NO_PAD.decode(fragment.strip_prefix("#1,").unwrap()).unwrap();
        let source = String::from_utf8(decompress_to_vec(&deflated).unwrap()).unwrap();
        assert!(source.contains("Week 5") && !source.contains("PRIVATE"), "{source}");
    }
}

#[test]
fn lesson_with_a_comment_in_its_markdown_gets_neither_a_link_nor_an_address() {
    let texts =
        ["Two leaders compete", "Both leaders have", "A higher ballot is", "Make A1 promise"];
    for text in texts.into_iter().chain(["Deliver L0's", "A1 has promised"]) {
        let comment = format!("Look.\n\n        [//]: # (the answer is 3)\n\n        {text}");
        let mut tab = open_edited_lesson(text, &comment);
        tab.press("1");
        tab.send(Event::Share);
        assert_eq!(tab.response.link, None, "{text}");
        assert!(tab.response.download.is_none());
        let line = LESSON.lines().position(|line| line.contains(text)).unwrap() + 1;
        let notice = tab.inner.app().notice().unwrap();
        assert!(
            notice.contains(&format!("line {line} ")) && !notice.contains("answer"),
            "{notice}"
        );
        assert!(tab.addresses().concat().is_empty());
    }
    // A choice is shown as it was typed, and a note is left out of the link.
    open_edited_lesson("Neither.", "[1]: Neither.").share();
    open_edited_lesson(r#""The end","#, r#""The end", notes: "[//]: # (Bye)","#).share();
}

#[test]
fn address_follows_an_edit_of_the_open_lesson() {
    let mut tab = Browser::with_lesson().open("#fixture");
    tab.press("1");
    let text = LESSON.replace("Test lesson", "Edited");
    tab.send(Event::OpenFile { name: "lesson.ron".to_owned(), text });
    assert_eq!(tab.entry().fragment.clone(), tab.share());
}

#[test]
fn link_to_a_lesson_with_an_overlong_text_is_refused() {
    let source = LESSON.replace("That was the last page.", &"1,".repeat(10_000));
    let encoded = URL_SAFE_NO_PAD.encode(compress_to_vec(source.as_bytes(), 6));
    let browser = Browser::default();
    let tab = browser.open(&format!("#1,{encoded}"));
    assert!(tab.inner.app().session().is_none());
    assert!(tab.text().contains("the limit is 4000"), "{}", tab.text());
    assert!(browser.storage.borrow().is_empty());
}

#[test]
fn lesson_too_long_for_a_link_is_downloaded_without_its_notes() {
    let open = |id: &str| {
        let lesson = built_in_lessons().iter().find(|lesson| lesson.id == id);
        let mut tab = Browser::default().open("");
        tab.send(Event::OpenFile {
            name: "copy.ron".to_owned(),
            text: lesson.unwrap().source().to_owned(),
        });
        tab
    };
    assert!((2_001..=8_000).contains(&open("roles").share().len()));

    let mut tab = open("slides");
    tab.press("space");
    tab.send(Event::Share);
    assert_eq!(tab.response.link, None);
    let download = tab.response.download.take().unwrap();
    let copy = Lesson::parse(&download.name, &download.text).unwrap();
    let notes = copy.pages.iter().filter_map(|page| page.notes.as_deref()).collect::<Vec<_>>();
    assert!(notes.len() > 10 && notes.concat().is_empty(), "{notes:?}");
    assert_eq!(tab.entry().fragment, "");
    assert!(tab.reload().text().contains("2 of 39"));
}

#[test]
fn tab_lists_the_lessons_that_other_tabs_have_added_edited_or_removed() {
    let mut tab = Browser::default().open("");
    for (text, title) in
        [(LESSON, "Test lesson"), (&LESSON.replace("Test lesson", "Edited"), "Edited"), ("", "")]
    {
        tab.send(Event::StoredByOtherTab([("lesson/fixture".to_owned(), text.to_owned())].into()));
        let lessons = tab.inner.app().workspace().library().custom_lessons();
        assert_eq!(lessons.iter().map(|lesson| lesson.title.as_str()).collect::<String>(), title);
    }
}

#[test]
fn open_lesson_that_another_tab_removes_is_not_saved_until_its_next_change() {
    let browser = Browser::with_lesson();
    let mut tab = browser.open("#fixture");
    browser.storage.borrow_mut().remove("lesson/fixture");
    for (key, text) in
        [("lesson/fixture", ""), ("progress/fixture", &browser.stored("progress/fixture"))]
    {
        tab.send(Event::StoredByOtherTab([(key.to_owned(), text.to_owned())].into()));
        assert!(tab.grid().contains("not saved"), "{}", tab.grid());
    }
    tab.press("1");
    assert!(!tab.grid().contains("not saved"), "{}", tab.grid());
    assert!(tab.reload().text().contains("Who is active?"));
    assert_eq!(tab.entry().fragment.clone(), tab.share());
}

#[test]
fn lesson_is_not_marked_as_unsaved_because_of_a_run() {
    let mut tab = Browser::default().open("#roles/6");
    let reason = Some("there is no room".to_owned());
    tab.send(Event::Unwritten { keys: vec!["run/long".to_owned()], reason });
    for key in ["1", "end"] {
        tab.press(key);
        assert!(!tab.text().to_lowercase().contains("not saved"), "{}", tab.text());
        assert!(!format!("{:?}", tab.response.speech).contains("Not saved"));
    }
}

#[test]
fn phone_keeps_warning_that_nothing_is_saved() {
    let mut tab = Browser::default().open("#roles").on_phone();
    let reason = Some("storage is blocked".to_owned());
    tab.send(Event::Unwritten { keys: vec!["progress/roles".to_owned()], reason });
    tab.press("space space");
    assert!(tab.text().contains("Not saved: storage is blocked."));
    tab.send(Event::Unwritten { keys: Vec::new(), reason: None });
    assert!(!tab.text().contains("Not saved"));
}

#[test]
fn broken_file_leaves_the_open_lesson_and_its_stored_version_alone() {
    let unplayable = LESSON.replace("elect L1", "elect L7");
    for text in ["nonsense", "Lesson(format: 1", &unplayable] {
        let browser = Browser::with_lesson();
        let mut tab = browser.open("#fixture/2");
        let stored = browser.storage.borrow().clone();
        let (name, text) = ("broken.ron".to_owned(), text.to_owned());
        tab.send(Event::OpenFile { name, text });
        assert!(tab.text().contains("broken.ron"), "{}", tab.text());
        assert!(tab.text().contains("First task"), "{}", tab.text());
        assert_eq!(tab.addresses(), ["#fixture/2"]);
        assert_eq!(*browser.storage.borrow(), stored);
        tab.press("q 1");
        assert!(tab.text().contains("First task"), "{}", tab.text());
    }
}

#[test]
fn whole_error_of_a_lesson_file_can_be_read_on_every_screen() {
    let letters = |text: &str| text.replace(|char: char| !char.is_alphanumeric(), "");
    let mistakes = [("say:", "sentence:"), ("the last page", r"a \neq b"), ("(text:", "(txt:")];
    for (link, keys) in [("", "esc"), ("", "4"), ("", "?"), ("#sandbox", "esc"), ("#roles", "esc")]
    {
        for (old, new) in mistakes {
            let (name, text) = ("week5.ron".to_owned(), LESSON.replace(old, new));
            let error = Lesson::parse(&name, &text).unwrap_err().to_string();
            let mut tab = Browser::default().open(link);
            tab.press(keys);
            tab.send(Event::OpenFile { name, text });
            assert!(letters(&tab.grid()).contains(&letters(&error)), "{error}\n{}", tab.grid());
            assert!(letters(&tab.on_phone().text()).contains(&letters(&error)), "{error}");
        }
    }
}

#[test]
fn primary_button_makes_progress_but_never_chooses_for_the_user() {
    for (link, keys, label) in [
        ("#fixture/2", "esc", "pick a message"),
        ("#fixture/2", "tab", "close the panel"),
        ("#introduction", "i R 0", "close the panel"),
        ("#sandbox", "tab", "step"),
        ("#lost-message/3", "esc", "resend"),
        ("#stable-storage/4", "esc", "your move"),
        ("#stable-storage/4", "c", "cancel"),
        ("#sandbox", "!", "close"),
        ("#sandbox", "g", "pause"),
        ("#sandbox", "c L 0 c L 1 > > >", "restart"),
        ("#sandbox", "! enter c L 0 c L 1 > > >", "restart"),
        ("#slides/32", "c A 0 c A 1 c A 2 > > >", "restart"),
        ("#sandbox", "c R 1 n L 0 L 1 A 0 enter > > >", "heal"),
        ("#pseudocode-tour", "end left", "your result"),
        ("#fixture", "end", "home"),
    ] {
        let mut phone = Browser::with_lesson().open(link).on_phone();
        phone.press(keys);
        let primary_button = phone.response.screen.toolbar.last().unwrap();
        assert_eq!(strip_tags(primary_button), label, "{link} {keys}");
    }
}

#[test]
fn verdicts_share_the_line_of_the_title_only_if_they_fit() {
    for (link, shares_line) in [("#sandbox", true), ("#timed", false)] {
        let text = Browser::default().open(link).on_phone().text();
        assert_eq!(text.lines().next().unwrap().contains("safe"), shares_line, "{text}");
    }
}

#[test]
fn tap_in_the_picture_does_not_advance_a_lesson_behind_a_panel() {
    let open = || Browser::default().open("#introduction").on_phone();
    for area in open().response.screen.areas.iter().filter(|area| area.height == 1) {
        let mut phone = open();
        let page = phone.text();
        phone.tap("panels");
        let mut areas = phone.response.screen.areas.iter();
        let message = areas.find(|other| (other.x, other.y) == (area.x, area.y)).unwrap();
        phone.send(Event::Click(message.target));
        assert_eq!(phone.text(), page);
    }
}

#[test]
fn refusal_comes_before_the_narration_on_a_phone() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    phone.press("space h");
    let text = phone.text();
    assert!(text.find("No link is cut").unwrap() < text.find("L0 starts").unwrap());
}

#[test]
fn break_is_on_the_toolbar_while_it_is_offered() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    for (keys, is_offered) in [("space", false), ("! enter", true), ("B", false)] {
        phone.press(keys);
        assert_eq!(phone.response.screen.toolbar.concat().contains("break"), is_offered);
    }
}

#[test]
fn overflow_menu_keeps_its_places_after_an_election_and_a_crash() {
    let mut tab = Browser::default().open("#sandbox");
    let before = strip_tags(&tab.response.screen.menu.join(" "));
    tab.press("> c A 0");
    assert_eq!(strip_tags(&tab.response.screen.menu.join(" ")), before);
}

#[test]
fn back_button_steps_back_beside_a_panel_that_cannot_be_closed() {
    let mut tab = Browser::default().open("#sandbox");
    tab.send(Event::Resize(Layout::Full { sandbox_size: (132, 30), slide_size: (100, 24) }));
    tab.press("space tab");
    tab.tap("←");
    assert_eq!(tab.step_number(), 0);
}

#[test]
fn advice_on_a_phone_names_a_button_instead_of_a_key() {
    for (keys, label) in [
        ("esc", "step"),
        ("t", "autoplay"),
        ("p", "elect"),
        ("D", "no retry"),
        ("! enter", "break"),
        ("! enter B", "last step"),
        ("o right", "apply"),
        ("o down left enter", "options"),
        ("space c A 0 left", "forward"),
        ("t v", "untimed"),
        ("n L 0", "isolate L0"),
    ] {
        let mut phone = Browser::default().open("#sandbox").on_phone();
        phone.press(keys);
        let text = phone.text();
        assert!(text.contains(&format!("“{label}”")), "{keys}: {text}");
        phone.tap(label);
    }
}

#[test]
fn no_menu_or_prompt_on_a_phone_asks_for_a_key() {
    let keyboard_phrases = ["Type its", "Type them", "Enter", "Space", "Esc", "[c]", "[i]", "kbd"];
    for binding in BINDINGS.iter() {
        let mut phone = Browser::default().open("#sandbox").on_phone();
        phone.press("space");
        if binding.scope == KeyScope::FaultMenu {
            phone.tap("faults");
        }
        phone.press(&binding.key.to_string());
        let text = phone.text();
        assert!(!keyboard_phrases.iter().any(|phrase| text.contains(phrase)), "{text}");
    }
}

#[test]
fn phone_changes_an_option_in_both_directions() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    for label in ["options", "▸", "▸", "◂", "apply"] {
        phone.tap(label);
    }
    let run = phone.inner.app().session().unwrap().run();
    assert_eq!(run.world().cluster().acceptors, 4);
}

#[test]
fn phone_revisits_a_page_that_the_result_lists_without_a_number_key() {
    let mut phone = Browser::default().open("#review").on_phone();
    phone.press("end");
    phone.tap("There and back");
    assert_eq!(phone.response.screen.title.as_deref(), Some("There and back"));
}

#[test]
fn phone_drops_a_message_to_a_crashed_node() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    phone.press("space c A 1 d");
    phone.tap("L0 → A1");
    assert!(phone.text().contains("drops p1a"), "{}", phone.text());
}

#[test]
fn open_panel_does_not_cover_the_next_lesson() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    phone.tap("panels");
    phone.send(Event::Home);
    phone.tap("Start here");
    assert!(!phone.text().contains("Sequence"), "{}", phone.text());
}

#[test]
fn promise_on_a_phone_names_the_command_that_it_reports() {
    let mut phone = Browser::default().open("#introduction/7").on_phone();
    for keys in ["space space", "space"] {
        phone.press(keys);
        phone.wait(2);
        assert!(phone.grid().contains("…Ann)"), "{}", phone.grid());
    }
}

#[test]
fn table_of_processes_names_only_the_columns_that_it_draws() {
    let text = r#"Lesson(format: 1, id: "five", title: "Five", cluster: (acceptors: 5), pages: [
        Page(title: "T", say: "S", shows: ["R0.proposals", "L1.proposals", "acceptors.accepted"]),
    ])"#;
    let mut tab = Browser::default().open("");
    tab.send(Event::OpenFile { name: "five.ron".to_owned(), text: text.to_owned() });
    let grid = tab.on_phone().grid();
    for heading in ["Replicas: proposals ─", "Leaders: proposals ─", "Acceptors: accepted ─"]
    {
        assert!(grid.contains(heading), "{grid}");
    }
}

#[test]
fn table_of_processes_does_not_cut_off_a_message_while_its_row_has_room() {
    let mut phone = Browser::default().open("#reconfiguration/7").on_phone();
    let mut grids = String::new();
    for _ in 0..5 {
        phone.press("page-down");
        phone.wait(2);
        grids += &phone.grid();
    }
    assert!(grids.contains(" delivered") && !grids.contains("… delivered"), "{grids}");
}

#[test]
fn result_on_a_phone_names_its_lesson_once() {
    let mut phone = Browser::with_lesson().open("#fixture").on_phone();
    phone.press("end");
    assert_eq!(phone.text().matches("Test lesson").count(), 1);
}

#[test]
fn home_screen_does_not_offer_to_quit() {
    let tab = Browser::default().open("");
    assert!(!tab.grid().contains("quit"), "{}", tab.grid());
    assert!(!tab.on_phone().response.screen.menu.concat().contains("quit"));
}

#[test]
fn task_scrolls_to_its_narration_only_after_a_move_with_no_panel_open() {
    let mut tab = Browser::default().open("safety/7");
    tab.send(Event::Resize(PHONE));
    for (keys, scrolls) in [("2", true), ("q 1", false), ("tab 2", false)] {
        tab.press(keys);
        assert!(tab.inner.app().session().unwrap().guide().unwrap().has_steps_in_task());
        assert_eq!(tab.response.screen.scroll_target.is_some(), scrolls, "{keys}");
    }
}

/// Presses `key`, and returns the announcements that are made during the next 30 redraws.
fn announcements_after(tab: &mut TestTab, key: &str) -> Vec<String> {
    tab.press(key);
    let mut announcements = Vec::new();
    for _ in 0..30 {
        announcements
            .extend(tab.response.speech.take().map(|speech| speech.announcement.join(" ")));
        tab.send_after(Duration::from_millis(16), Event::Tick);
    }
    announcements
}

#[test]
fn answer_waits_for_the_search_that_finds_a_mistake() {
    let mut mistakes = 0;
    for digit in ["1", "2", "3", "4"] {
        let mut tab = Browser::default().open("#preemption/2");
        let announcements = announcements_after(&mut tab, digit);
        assert_eq!(announcements.len(), 1, "{announcements:?}");
        let is_mistake = tab.text().contains("MISTAKE");
        assert_eq!(announcements[0].starts_with("Mistake."), is_mistake);
        mistakes += usize::from(is_mistake);
    }
    assert!(mistakes > 0);
}

#[test]
fn key_that_adds_nothing_to_the_screen_is_answered_with_its_first_line() {
    let mut tab = Browser::default().open("#sandbox");
    tab.press("tab");
    assert_eq!(announcements_after(&mut tab, "esc"), ["Sandbox, step 0"]);
}

#[test]
fn announcements_of_a_long_timed_run_stay_short() {
    let mut tab = Browser::default().open("#timed");
    tab.press("g");
    tab.wait(15);
    for (key, max_words) in [("+", 60), ("g", 500), ("space", 150)] {
        let text = announcements_after(&mut tab, key).concat();
        assert!(text.split_whitespace().count() <= max_words, "{key}: {text}");
    }
}

#[test]
fn added_lesson_is_listed_by_how_it_arrived() {
    let mut tab = Browser::with_lesson().open("").on_phone();
    tab.tap("Lessons");
    assert!(tab.text().contains("From files and links"), "{}", tab.text());
}

#[test]
fn removed_lesson_leaves_the_faq_and_the_storage_but_keeps_its_answers() {
    // The library gives a lesson another id if a built-in lesson has its id.
    for id in ["fixture", "roles"] {
        let text = LESSON.replace("\"fixture\"", &format!("\"{id}\""));
        let text = text.replace("\"The end\",", "\"Zebras?\", faq: (topic: \"Animals\"),");
        let open_file = || Event::OpenFile { name: "week5.ron".to_owned(), text: text.clone() };
        let is_in_faq = |tab: &mut TestTab| {
            tab.press("esc /");
            let is_listed = tab.text().contains("Animals");
            tab.press("esc");
            is_listed
        };
        let browser = Browser::default();
        let mut tab = browser.open("").on_phone();
        tab.send(open_file());
        tab.tap("Only L1.");
        tab.press("q 4 delete n");
        assert!(is_in_faq(&mut tab));

        tab.press("4");
        tab.tap("remove");
        tab.tap("Yes");
        assert!(tab.text().contains("Removed \"Test lesson\"."), "{}", tab.text());
        assert!(!tab.text().contains("From files and links"));
        assert!(!is_in_faq(&mut tab) && !is_in_faq(&mut tab.reload()));

        let mut tab = tab.reload();
        tab.send(open_file());
        tab.press("end");
        assert!(tab.response.screen.result.unwrap().contains("(answered: Only L1.)"));
    }
}

#[test]
fn built_in_lesson_cannot_be_removed() {
    let mut tab = Browser::with_lesson().open("");
    tab.press("4 down delete");
    assert!(tab.inner.app().was_last_input_refused());
}

#[test]
fn phone_does_not_wrap_inside_the_counts_after_a_title() {
    let tab = Browser::default().open("#log-gaps/8").on_phone();
    let title = strip_tags(&tab.response.screen.text[0]).replace('\u{a0}', "~");
    assert!(title.contains("8~of~") && title.ends_with("2~deliveries~left"), "{title}");
}

#[test]
fn phone_can_open_a_panel_during_a_task_or_a_question() {
    for page in ["#dueling-leaders/2", "#dueling-leaders/7"] {
        let mut phone = Browser::default().open(page).on_phone();
        let menu = strip_tags(&phone.response.screen.menu.concat());
        assert_eq!(menu.matches("panel").count(), 1, "{page}: {menu}");
        phone.tap("panel");
        phone.tap("close the panel");
    }
}
