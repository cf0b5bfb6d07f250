//! A browser with local storage and a history, and the tabs that it opens.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use paxoscope::engine::syntax::Scenario;
use paxoscope_web::{Event, HistoryEntry, HistoryUpdate, Layout, Response, Startup, Tab};

pub(super) const LESSON: &str = include_str!("../lesson.ron");
pub(super) const PHONE: Layout = Layout::Compact { size: (52, 18), text_width: 42 };

/// A browser profile. Its tabs share local storage.
#[derive(Clone, Default)]
pub(super) struct Browser {
    pub(super) storage: Rc<RefCell<BTreeMap<String, String>>>,
    pub(super) claims: Rc<RefCell<Vec<String>>>,
}

pub(super) struct TestTab {
    pub(super) browser: Browser,
    pub(super) inner: Tab,
    pub(super) response: Response,
    /// The tab's history, up to the current entry.
    history: Vec<HistoryEntry>,
}

impl Browser {
    /// Returns a browser to which the fixture lesson has been added.
    pub(super) fn with_lesson() -> Self {
        let browser = Self::default();
        browser
            .open("")
            .send(Event::OpenFile { name: "lesson.ron".to_owned(), text: LESSON.to_owned() });
        browser
    }

    pub(super) fn open(&self, fragment: &str) -> TestTab {
        self.load(HistoryEntry { fragment: fragment.to_owned(), open_work: None })
    }

    pub(super) fn load(&self, entry: HistoryEntry) -> TestTab {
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

    pub(super) fn stored(&self, key: &str) -> String {
        self.storage.borrow()[key].clone()
    }
}

impl TestTab {
    pub(super) fn send(&mut self, event: Event) {
        self.send_after(Duration::ZERO, event);
    }

    pub(super) fn send_after(&mut self, elapsed: Duration, event: Event) {
        self.response = self.inner.handle(elapsed, event);
        self.browser.storage.borrow_mut().append(&mut self.response.writes);
        self.browser.claims.borrow_mut().extend(self.response.claim.map(String::from));
        match self.response.history.take() {
            Some(HistoryUpdate::Push(entry)) => self.history.push(entry),
            Some(HistoryUpdate::Replace(entry)) => *self.history.last_mut().unwrap() = entry,
            None => {}
        }
    }

    pub(super) fn wait(&mut self, seconds: u64) {
        for _ in 0..seconds {
            self.send_after(Duration::from_secs(1), Event::Tick);
        }
    }

    pub(super) fn press(&mut self, keys: &str) {
        for key in keys.split(' ') {
            self.send(Event::Key(key.to_owned()));
        }
    }

    /// Taps the first button whose label contains `label`.
    pub(super) fn tap(&mut self, label: &str) {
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

    pub(super) fn on_phone(mut self) -> Self {
        self.send(Event::Resize(PHONE));
        self
    }

    pub(super) fn reload(&self) -> Self {
        self.browser.load(self.entry().clone())
    }

    pub(super) fn entry(&self) -> &HistoryEntry {
        self.history.last().unwrap()
    }

    pub(super) fn addresses(&self) -> Vec<&str> {
        self.history.iter().map(|entry| &*entry.fragment).collect()
    }

    pub(super) fn go_back(&mut self) {
        self.history.pop();
        self.send(Event::Navigate(self.entry().clone()));
    }

    pub(super) fn share(&mut self) -> String {
        self.send(Event::Share);
        self.response.link.take().unwrap().fragment
    }

    /// Returns the text that a phone shows below the cluster. The full layout has this text too.
    pub(super) fn text(&self) -> String {
        strip_tags(&self.response.screen.text.join("\n")).replace('\u{a0}', " ")
    }

    /// Returns the character grid: the whole screen, or on a phone only the cluster.
    pub(super) fn grid(&self) -> String {
        strip_tags(&self.response.screen.grid.join("\n"))
    }

    pub(super) fn scenario(&self) -> Scenario {
        self.inner.app().session().unwrap().to_scenario()
    }

    pub(super) fn step_number(&self) -> u32 {
        self.inner.app().scene().unwrap().run_view.run.step_number()
    }
}

pub(super) fn strip_tags(html: &str) -> String {
    html.split('<').map(|piece| piece.split_once('>').map_or(piece, |(_, text)| text)).collect()
}

/// Opens the fixture lesson with `old` replaced by `new`.
pub(super) fn open_edited_lesson(old: &str, new: &str) -> TestTab {
    assert!(LESSON.contains(old), "{old}");
    let mut tab = Browser::default().open("");
    tab.send(Event::OpenFile { name: "lesson.ron".to_owned(), text: LESSON.replace(old, new) });
    tab
}
