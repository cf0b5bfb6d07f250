//! Paxoscope in a browser. The page writes a line like `16 key space` into memory, what happened after how many milliseconds, and
//! reads an [`Answer`].

mod html;
mod link;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use paxoscope::app::{
    App, BuildPaxosScreen, ClickTarget, Effect, HomeEntry, HomeScreen, KeyLabel, Layer,
    LessonScreen, SaveData, SavedRun, Settings,
};
use paxoscope::coursework::exam::PracticeHistory;
use paxoscope::lesson::{LessonFrame, Progress, built_in_lessons, split_page_suffix};
use paxoscope::syntax::{Lesson as File, Scenario, is_lesson_source};
use paxoscope::ui::{self, ClickAreas, DisplayOptions, narrow_layout};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use serde::{Deserialize, Serialize};

use link::{link, text_of_link};

/// What the page does next.
#[derive(Serialize, Default, Debug)]
pub struct Answer {
    /// The columns and rows of the screen; on a small one, of the picture.
    size: (u16, u16),
    /// What stands in each part of the page, by its id, piece by piece, as HTML. A part that isn't here stays as it is.
    parts: BTreeMap<&'static str, Vec<String>>,
    /// The line that is being typed.
    typed: Option<String>,
    /// What is open, for the browser's tab.
    title: String,
    /// The name under which that is saved.
    open: String,
    /// Texts to save, by their names.
    save: BTreeMap<String, String>,
    /// The page is to answer with `saved`, each of these names, and what is saved under it now: another tab may have saved more.
    wants: Vec<String>,
    /// A file to hand on: its name and its text.
    file: Option<(String, String)>,
    /// The end of an address to hand on.
    link: Option<String>,
    /// Whether something moves: then the page asks again for each frame.
    is_moving: bool,
}

/// What the page knows when it opens.
#[derive(Deserialize)]
struct Start {
    seed: u64,
    /// Nothing moves by itself.
    is_calm: bool,
    /// What was saved, by name.
    saved: BTreeMap<String, String>,
    /// A link, or the name of what was open in this tab.
    open: String,
}

/// The names of what is saved begin with these.
const RUN: &str = "run ";
const PROGRESS: &str = "progress ";
const LESSON: &str = "lesson ";
const PRACTICE: &str = "practice";

/// The program, and what the page shows of it.
struct Page {
    app: App,
    /// The columns and rows for which the window has room, with letters that a hall can read.
    size: (u16, u16),
    /// Those that were shown last: a slide may have still larger letters.
    shown: (u16, u16),
    /// On a small screen the columns of the text: it stands beside the picture.
    text_width: Option<u16>,
    /// What can be clicked, by the numbers that the page knows.
    targets: Vec<ClickTarget>,
    /// What is to be saved, by name, until the page says what is saved there.
    unsaved: BTreeMap<String, SaveData>,
}

impl Default for Page {
    fn default() -> Self {
        Self {
            app: App::new(HomeScreen::default(), Settings::default()),
            size: ui::MIN_SCREEN_SIZE,
            shown: ui::MIN_SCREEN_SIZE,
            text_width: None,
            targets: Vec::new(),
            unsaved: BTreeMap::new(),
        }
    }
}

impl Page {
    /// Does what a line asks for.
    fn hear(&mut self, line: &str) -> Answer {
        let mut words = line.splitn(3, ' ');
        let elapsed = words
            .next()
            .and_then(|word| word.parse().ok())
            .unwrap_or_default();
        let (verb, rest) = (
            words.next().unwrap_or_default(),
            words.next().unwrap_or_default(),
        );
        let mut answer = Answer::default();
        let mut effects = self.app.tick(Duration::from_millis(elapsed));
        match self.act(verb, rest, &mut answer) {
            Ok(more) => effects.extend(more),
            Err(why) => self.app.notice = Some(why),
        }
        effects
            .into_iter()
            .for_each(|effect| self.carry_out(effect, &mut answer));
        self.draw(&mut answer);
        answer
    }

    /// Fails with what is to be said.
    fn act(&mut self, verb: &str, rest: &str, answer: &mut Answer) -> Result<Vec<Effect>, String> {
        match verb {
            "start" => {
                return self.start(
                    serde_json::from_str(rest).map_err(|why| why.to_string())?,
                    answer,
                );
            }
            "key" => return Ok(self.app.handle_key(rest)),
            "tap" => {
                let target = rest.parse().ok().and_then(|at: usize| self.targets.get(at));
                return Ok(target
                    .map(|target| self.app.handle_click(target))
                    .unwrap_or_default());
            }
            "link" => return self.open_link(rest, answer),
            "open" => {
                let (name, text) = rest.split_once('\n').unwrap_or(("file", rest));
                return Ok(self.open_file(name, text, answer));
            }
            "size" => {
                let mut numbers = rest.split(' ').filter_map(|word| word.parse().ok());
                self.size = (
                    numbers.next().unwrap_or_default(),
                    numbers.next().unwrap_or_default(),
                );
                self.text_width = numbers.next();
            }
            "type" => self.app.set_input_text(rest),
            "paste" => self.app.paste(rest),
            "saved" => {
                let (name, saved) = rest.split_once('\n').unwrap_or((rest, ""));
                if let Some(kept) = self.unsaved.remove(name) {
                    add_to_saved(name, &kept, saved, answer);
                }
            }
            "notice" => return Err(rest.to_owned()),
            "share" => answer.link = Some(self.share(answer)?),
            _ => {}
        }
        Ok(Vec::new())
    }

    fn start(&mut self, start: Start, answer: &mut Answer) -> Result<Vec<Effect>, String> {
        let Start {
            seed,
            is_calm,
            saved,
            open,
        } = start;
        let mut home = HomeScreen::new(saved_runs(&saved), saved_progress(&saved));
        for (name, text) in saved_as(LESSON, &saved) {
            if let Ok(lesson) = File::parse(name, text) {
                home.add_lesson(lesson);
            }
        }
        home.exam_practice = saved
            .get(PRACTICE)
            .and_then(|text| PracticeHistory::parse(text));
        self.app = App::new(
            home,
            Settings {
                window_id: seed.to_string(),
                no_animation: is_calm,
                ..Settings::default()
            },
        );
        match open {
            name if name == PRACTICE => Ok(self.app.open_exam()),
            link if link.starts_with('#') => self.open_link(&link, answer),
            // For who is new, the first lesson is marked.
            _ if saved.is_empty() => Ok(self.app.handle_key("space")),
            name => Ok(self.open_saved(&name)),
        }
    }

    /// Opens what was open in this tab.
    fn open_saved(&mut self, name: &str) -> Vec<Effect> {
        let is_meant = |entry: &HomeEntry| match entry {
            HomeEntry::Lesson(lesson) => name.strip_prefix(PROGRESS) == Some(&lesson.id.text),
            HomeEntry::SavedRun(run) => name.strip_prefix(RUN) == Some(&run.file_stem),
            _ => false,
        };
        self.open_entry(is_meant)
    }

    /// Opens the first such entry of the home screen.
    fn open_entry(&mut self, is_meant: impl Fn(&HomeEntry) -> bool) -> Vec<Effect> {
        for column in 0..3 {
            let row = self.app.home().section_entries(column).position(&is_meant);
            if let Some(row) = row {
                return self.app.handle_click(&ClickTarget::Row(row, column));
            }
        }
        Vec::new()
    }

    /// Opens `#past/5`, `#build/2132121`, or a file that somebody has shared.
    fn open_link(&mut self, link: &str, answer: &mut Answer) -> Result<Vec<Effect>, String> {
        if link.contains(',') {
            let text = text_of_link(link).map_err(|why| why.to_string())?;
            return Ok(self.open_file("link", &text, answer));
        }
        let layer = match link.trim_start_matches('#') {
            "exam" => {
                self.app.go_home();
                return Ok(self.app.open_exam());
            }
            "sandbox" => {
                self.app.go_home();
                return Ok(self.open_entry(|entry| matches!(entry, HomeEntry::Sandbox)));
            }
            "break" => Layer::BuildPaxos(BuildPaxosScreen::correct_paxos()),
            "build" => Layer::BuildPaxos(BuildPaxosScreen::default()),
            name => match name.strip_prefix("build/") {
                Some(rules) => Layer::BuildPaxos(rules.parse()?),
                None => Layer::Lesson(self.lesson(name)?),
            },
        };
        self.app.go_home();
        Ok(self.app.open_layer(layer))
    }

    /// `chosen-is-final/5` is a page, `chosen-is-final` the lesson where it was left.
    fn lesson(&mut self, name: &str) -> Result<LessonScreen, String> {
        let (id, page) = split_page_suffix(name);
        let home = self.app.home();
        let file = home
            .find_lesson(id)
            .ok_or_else(|| format!("There is no lesson `{id}`: is the link whole?"))?;
        let Some(page) = page else {
            return home.open_lesson(file).map_err(|why| why.to_string());
        };
        let mut lesson = LessonScreen::new(file).map_err(|why| why.to_string())?;
        if !lesson.go_to_page(page) {
            let count = file.pages.len();
            return Err(format!("{id} has no page {page}: expected 1 to {count}."));
        }
        Ok(lesson)
    }

    /// Opens the text of a file. A lesson is there the next time, too.
    fn open_file(&mut self, name: &str, text: &str, answer: &mut Answer) -> Vec<Effect> {
        if is_lesson_source(text)
            && let Ok(lesson) = File::parse(name, text)
        {
            answer
                .save
                .insert(format!("{LESSON}{}", lesson.id), text.to_owned());
        }
        self.app.open_file_contents(name, text)
    }

    /// The end of the address that leads to what is shown. What is too long for one becomes a file.
    fn share(&self, answer: &mut Answer) -> Result<String, String> {
        let open = self
            .app
            .layers()
            .iter()
            .rev()
            .find(|layer| has_address(layer));
        let Some(layer) = open else {
            return Err("First open a lesson or a run: the address leads there.".to_owned());
        };
        match layer {
            Layer::BuildPaxos(page) => return Ok(format!("#build/{page}")),
            Layer::Exam(_) => return Ok("#exam".to_owned()),
            Layer::Lesson(lesson) => {
                let LessonFrame { lesson, page, .. } = lesson.current_frame();
                if built_in_lessons().iter().any(|known| known.id == lesson.id) {
                    return Ok(format!("#{}/{page}", lesson.id));
                }
            }
            _ => {}
        }
        let Some(picture) = layer.view_model() else {
            return Err("This has no address.".to_owned());
        };
        let run = picture.run.to_scenario(&layer.title(), &picture.view);
        let text = run.to_ron();
        if let Some(link) = link(&text) {
            return Ok(link);
        }
        answer.file = Some(("run.ron".to_owned(), text));
        Err("This run is too long for an address. It's a file among your downloads: drop it on this page.".to_owned())
    }

    fn carry_out(&mut self, effect: Effect, answer: &mut Answer) {
        match effect {
            Effect::Save(kept) => {
                let name = name_of(&kept);
                answer.wants.push(name.clone());
                self.unsaved.insert(name, *kept);
            }
            Effect::WriteFile(name, text) => {
                self.app.notice = Some(format!(
                    "{name} is among your downloads. To open it, drop it on this page."
                ));
                answer.file = Some((name, text));
            }
            Effect::RequestQuit => {
                self.app.notice = Some("Everything is saved: you can close this page.".to_owned())
            }
            Effect::PollFiles | Effect::RepaintAll | Effect::Suspend | Effect::Quit => {}
        }
    }

    /// The screen, or the picture above the text of a small one, and what can be clicked in it.
    fn draw_screen(&mut self) -> (Buffer, ClickAreas) {
        if self.text_width.is_some() {
            return narrow_layout::picture(&self.app, self.size).unwrap_or_default();
        }
        let mut boxes = 0;
        if let Some(picture) = self.app.view_model() {
            for role in picture.processes_by_role() {
                boxes = boxes.max(role.len());
            }
        }
        // More than three boxes of a kind need more room.
        let boxes = boxes.clamp(3, 5) as u16;
        let most = (self.size.0 * boxes / 3, self.size.1 * boxes / 3);
        self.shown = ui::fit_slide_size(&self.app, self.shown, most);
        let mut screen = Buffer::empty(Rect::new(0, 0, self.shown.0, self.shown.1));
        let areas = ui::draw(
            &self.app,
            DisplayOptions::default(),
            screen.area,
            &mut screen,
        );
        (screen, areas)
    }

    fn draw(&mut self, answer: &mut Answer) {
        let (screen, areas) = self.draw_screen();
        answer.size = (screen.area.width, screen.area.height);
        let rows = screen.content.chunks(usize::from(screen.area.width).max(1));
        answer.parts.insert("screen", rows.map(html::row).collect());
        answer.open = self.app.last_saved().map(name_of).unwrap_or_default();
        if let Some(layer) = self.app.layers().get(1) {
            answer.title = layer.title();
        }
        answer.is_moving = self.app.needs_frequent_ticks();
        let picture = self.app.view_model();
        if picture.is_some_and(|picture| picture.animation_progress.is_some()) {
            // While a message flies, there is nothing new to read or to click.
            return;
        }
        self.draw_text(answer);
        let mut html = Vec::new();
        for (area, target) in areas {
            html.push(html::area(area, target, &mut self.targets));
        }
        answer.parts.insert("areas", html);
    }

    /// What is read, with the eyes on a small screen, and with the ears on all.
    fn draw_text(&mut self, answer: &mut Answer) {
        let top = self.app.top_layer();
        answer.typed = if let Layer::Picker(list) = top {
            list.input().map(|input| input.value().to_owned())
        } else {
            None
        };
        self.targets.clear();
        let parts =
            narrow_layout::text(&self.app, self.text_width.unwrap_or(ui::MIN_SCREEN_SIZE.0));
        let text = parts
            .iter()
            .flat_map(|part| html::part(part, &mut self.targets))
            .collect();
        let mut messages = Vec::new();
        if let (Layer::Run(_), Some(picture)) = (top, self.app.view_model()) {
            messages = html::part(&narrow_layout::messages(&picture), &mut self.targets);
        }
        // It's what one learns most from, so it stands in no menu.
        if matches!(top, Layer::Exam(_))
            && let Some(key) = top.keys().iter().find(|key| is_named(key, "p"))
        {
            messages.push(self.key_button("p", "", &key.label));
        }
        let [keys, more] = self.buttons();
        answer.parts.extend([
            ("text", text),
            ("messages", messages),
            ("keys", keys),
            ("more", more),
        ]);
    }

    /// A button for a key.
    fn key_button(&mut self, key: &str, class: &str, label: &str) -> String {
        let target = ClickTarget::Key(key.to_owned());
        html::button(target, class, &html::escaped(label), &mut self.targets)
    }

    /// Back and what `space` does, always in the same places, and the rest.
    fn buttons(&mut self) -> [Vec<String>; 2] {
        let keys = self.app.top_layer().keys();
        let (main, class, label) = main_button(self.app.top_layer(), &keys);
        let back = match self.app.top_layer() {
            Layer::Home(_) => "<button disabled>←</button>".to_owned(),
            _ => self.key_button("page up", "", "←"),
        };
        let main = self.key_button(&main, class, &label);
        // Another button goes back, and one chooses with a tap.
        let mut labels = vec![label.as_str(), "back", "choose"];
        let mut more = Vec::new();
        for KeyLabel { name, label, .. } in &keys {
            let Some(name) = name else { continue };
            let has_button = matches!(name.as_str(), "up" | "down" | "page up" | "b");
            if !has_button && !labels.contains(&label.as_str()) {
                more.push(self.key_button(name, "", label));
                labels.push(label);
            }
        }
        more.push("<button data-line=\"share\">Share this step</button>".to_owned());
        [vec![back, main], more]
    }
}

/// What is saved under names that begin like this, the newest first, without that beginning.
fn saved_as<'a>(
    kind: &'a str,
    saved: &'a BTreeMap<String, String>,
) -> impl Iterator<Item = (&'a str, &'a str)> {
    saved.iter().rev().filter_map(move |(name, text)| {
        let name = name.strip_prefix(kind)?;
        Some((name, text.as_str()))
    })
}

fn saved_runs(saved: &BTreeMap<String, String>) -> Vec<SavedRun> {
    let mut runs = Vec::new();
    for (file, text) in saved_as(RUN, saved) {
        if let Ok(run) = Scenario::parse_summary(file, text) {
            runs.push(SavedRun::new(file.to_owned(), &run, text.to_owned()));
        }
    }
    runs
}

fn saved_progress(saved: &BTreeMap<String, String>) -> Vec<Progress> {
    saved_as(PROGRESS, saved)
        .filter_map(|(name, text)| Progress::parse(name, text).ok())
        .collect()
}

/// Whether an address can lead there. A task in which nothing was done yet is still the lesson's page.
fn has_address(layer: &Layer) -> bool {
    match layer {
        Layer::Run(play) => play.solving().is_none() || play.run.step_number() > play.first,
        Layer::Lesson(_) | Layer::BuildPaxos(_) | Layer::Exam(_) => true,
        _ => false,
    }
}

fn is_named(key: &KeyLabel, name: &str) -> bool {
    key.name.as_deref() == Some(name)
}

/// What the largest button presses, how it looks, and what it says.
fn main_button(top: &Layer, keys: &[KeyLabel]) -> (String, &'static str, String) {
    for key in keys {
        if is_named(key, "space") || is_named(key, "enter") {
            let name = key.name.clone().unwrap_or_default();
            return (name, "main", key.label.clone());
        }
    }
    let (key, class, label) = match top {
        Layer::Lesson(lesson) if !lesson.choices().0.is_empty() => {
            ("space", "main unready", "choose an answer")
        }
        Layer::Exam(_) => ("space", "main unready", "choose an answer"),
        Layer::Run(_) => ("space", "main unready", "choose a message"),
        // The last page, and a list without lines.
        Layer::Lesson(_) => ("q", "main", "home"),
        _ => ("page up", "main", "close"),
    };
    (key.to_owned(), class, label.to_owned())
}

/// Under which name it's saved.
fn name_of(kept: &SaveData) -> String {
    match kept {
        SaveData::Run(file, _) => format!("{RUN}{file}"),
        SaveData::LessonProgress(progress) => format!("{PROGRESS}{}", progress.lesson),
        SaveData::ExamPractice(_) => PRACTICE.to_owned(),
    }
}

/// Saves somebody's work, and all that is saved of it.
fn add_to_saved(name: &str, kept: &SaveData, saved: &str, answer: &mut Answer) {
    let text = kept.merged_with(saved).unwrap_or_else(|| {
        if !saved.is_empty() {
            // Another version of the program may be able to read it.
            answer.save.insert(format!("old {name}"), saved.to_owned());
        }
        kept.to_ron()
    });
    answer.save.insert(name.to_owned(), text);
}

thread_local! {
    static PAGE: RefCell<Page> = RefCell::default();
    /// What the page writes, and what it reads.
    static LINE: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static ANSWER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Room for a line of so many bytes.
#[allow(unsafe_code, reason = "the page finds the function by its name")]
#[unsafe(no_mangle)]
pub extern "C" fn room(bytes: usize) -> *mut u8 {
    LINE.with_borrow_mut(|line| {
        line.resize(bytes, 0);
        line.as_mut_ptr()
    })
}

/// Does what the line asks for. The answer is JSON that ends with a zero.
#[allow(unsafe_code, reason = "the page finds the function by its name")]
#[unsafe(no_mangle)]
pub extern "C" fn hear() -> *const u8 {
    let line = LINE.with_borrow(|line| String::from_utf8_lossy(line).into_owned());
    let answer = PAGE.with_borrow_mut(|page| page.hear(&line));
    ANSWER.with_borrow_mut(|text| {
        *text = serde_json::to_vec(&answer).unwrap_or_default();
        text.push(0);
        text.as_ptr()
    })
}

#[cfg(test)]
mod tests;
