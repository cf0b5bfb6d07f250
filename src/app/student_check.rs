//! Somebody writes an own acceptor or leader: what came of the last save.

use std::path::PathBuf;
use std::sync::mpsc::Receiver;

use crate::checker::{Harm, WrongRun, rivals};
use crate::narration::{
    Concept, ProcessGroup, SpoilerLevel, ViewItem, ViewOptions, refuses_silently, sides,
};
use crate::protocol::StudentProgram;
use crate::sim::format::pluralize;
use crate::syntax::strip_markdown;
use crate::timeline::RunTree;

use super::keymap::{KeyBinding, Keymap, key};
use super::{Layer, LayerMsg, RunMode, RunScreen, RunViewModel, Transition};

/// After about so many states without a wrong run a program passes. What students usually get wrong goes wrong earlier.
pub const ENOUGH: usize = 100_000;
/// A wrong run is shown from so many steps before its mistake.
const BEFORE: u32 = 3;

/// A file that somebody writes, and the command that asks it, if it isn't in Python.
#[derive(Clone, Debug)]
pub struct StudentFile {
    /// Where it is.
    pub file: PathBuf,
    /// The command, and its arguments.
    pub driver: Option<String>,
    /// Whether one waits for the answer: line by line, nothing can be said later.
    pub is_awaited: bool,
}

/// What whoever runs the program and searches has to say. It's in the order in which it happens.
pub enum CheckerEvent {
    /// The program runs.
    Begun {
        /// When its file was saved.
        saved: String,
        /// Whether leaders run it, and not acceptors.
        leads: bool,
    },
    /// So many states were tried, and none is wrong so far.
    Tried(usize),
    /// It goes wrong in this run.
    Wrong(WrongRun, StudentProgram),
    /// So many states were tried, none is wrong, and that's enough.
    Passed(usize, StudentProgram),
    /// The program failed.
    Failed(String),
}

/// What is known of a program.
enum CheckStatus {
    Searching(usize),
    Wrong(Box<FailingRun>),
    Passed(usize, StudentProgram),
    Failed(String),
}

/// A run in which it goes wrong.
struct FailingRun {
    run: RunTree,
    harm: Harm,
    /// The step that spoiled it.
    mistake: u32,
    /// What the program did there, and what the paper's does.
    sides: Vec<String>,
}

/// What somebody's own program did in the last step and what the paper's does, as paragraphs. None if the difference does no harm.
pub(super) fn compared(view: &ViewOptions, run: &RunTree) -> Vec<String> {
    let Some([yours, paper]) = run.last_step().and_then(|step| sides(view, step)) else {
        return Vec::new();
    };
    vec![
        format!("**Yours did harm at step {}:** {yours}", run.step_number()),
        format!("**In the paper:** {paper}"),
    ]
}

/// The page that says what came of the last save.
pub struct StudentCheckScreen {
    /// The name of the file, without its folder: a path may be longer than a line.
    pub file: String,
    /// Whether it was only just written.
    is_new: bool,
    reports: Receiver<CheckerEvent>,
    saved: String,
    /// Whether leaders run it, and not acceptors. `None` until it runs.
    leads: Option<bool>,
    verdict: CheckStatus,
    run: RunTree,
}

impl StudentCheckScreen {
    /// A file was saved, and somebody examines it.
    pub fn new(
        file: String,
        is_new: bool,
        reports: Receiver<CheckerEvent>,
    ) -> Result<Self, String> {
        Ok(Self {
            file,
            is_new,
            reports,
            saved: String::new(),
            leads: None,
            verdict: CheckStatus::Searching(0),
            run: RunTree::new(rivals(1)).map_err(|why| why.to_string())?,
        })
    }

    /// Takes in what was reported. Returns whether there is an answer now.
    pub(super) fn listen(&mut self) -> bool {
        let was_awaited = self.is_awaited();
        while let Ok(report) = self.reports.try_recv() {
            self.verdict = match report {
                CheckerEvent::Begun { saved, leads } => {
                    self.saved = saved;
                    self.leads = Some(leads);
                    CheckStatus::Searching(0)
                }
                CheckerEvent::Tried(states) => CheckStatus::Searching(states),
                CheckerEvent::Passed(states, own) => CheckStatus::Passed(states, own),
                CheckerEvent::Failed(why) => CheckStatus::Failed(why),
                CheckerEvent::Wrong(wrong, own) => match refuted(wrong, own) {
                    Ok(refuted) => CheckStatus::Wrong(Box::new(refuted)),
                    Err(why) => CheckStatus::Failed(why),
                },
            };
        }
        was_awaited && !self.is_awaited()
    }

    /// Whether somebody waits for the answer.
    pub(super) fn is_awaited(&self) -> bool {
        matches!(self.verdict, CheckStatus::Searching(_))
    }

    /// What there is to draw: the end of the wrong run, or how each run begins.
    pub(super) fn picture(&self) -> RunViewModel<'_> {
        let run = match &self.verdict {
            CheckStatus::Wrong(refuted) => &refuted.run,
            _ => &self.run,
        };
        RunViewModel {
            shows_last_step: false,
            ..RunViewModel::new(run, &view(), None, (true, SpoilerLevel::Page))
        }
    }

    /// The file, when it was saved or that it's new, and who runs it.
    pub fn title(&self) -> String {
        let file = &self.file;
        let file = match self.saved.as_str() {
            _ if self.is_new => format!("I wrote {file}."),
            "" => format!("{file}."),
            saved => format!("{file}, saved at {saved}."),
        };
        match self.leads {
            None => file,
            Some(true) => format!("{file} L0 and L1 run it, with the paper's acceptors."),
            Some(false) => format!("{file} A0, A1 and A2 run it."),
        }
    }

    /// What came of it, in a sentence.
    pub fn headline(&self) -> String {
        match &self.verdict {
            CheckStatus::Failed(_) => format!("{} doesn't run. Mend it and save.", self.file),
            CheckStatus::Wrong(refuted) => format!("{} Mend it and save.", refuted.headline()),
            CheckStatus::Passed(states, own) => Self::praise(*states, own),
            CheckStatus::Searching(_) => "Looking for a run that goes wrong…".to_owned(),
        }
    }

    /// What else there is to say, as paragraphs.
    pub fn text(&self) -> Vec<String> {
        match &self.verdict {
            CheckStatus::Failed(why) => vec![why.clone()],
            CheckStatus::Wrong(refuted) => refuted.sides.clone(),
            CheckStatus::Passed(_, own) => what_is_next(own),
            CheckStatus::Searching(states) => {
                let tried = pluralize(*states, "state", "states");
                let all = pluralize(ENOUGH, "state", "states");
                vec![format!("{tried} tried, of about {all}.")]
            }
        }
    }

    /// What is said of a program with which no run went wrong.
    pub fn praise(states: usize, own: &StudentProgram) -> String {
        let role = if own.0.leads() { "leader" } else { "acceptor" };
        let tried = pluralize(states, "state", "states");
        format!("Your {role} passes: no run went wrong in {tried}. That's no proof.")
    }

    /// What there is to say of such a run, in a few lines.
    pub fn told(wrong: WrongRun, own: StudentProgram) -> String {
        match refuted(wrong, own) {
            Ok(refuted) => refuted.headline() + "\n" + &strip_markdown(&refuted.sides.join("\n")),
            Err(why) => why,
        }
    }

    fn show(&mut self) -> Transition {
        let refuted = match &self.verdict {
            CheckStatus::Wrong(refuted) => refuted,
            CheckStatus::Passed(_, own) => return self.play(own),
            _ => return Transition::Stay,
        };
        let mut run = refuted.run.clone();
        let end = run.current();
        let shown_from = refuted.mistake.saturating_sub(BEFORE);
        while run.step_number() > shown_from && run.back() {}
        let purpose = RunMode::Show(end, refuted.sides.join("\n"));
        let mut play = RunScreen::new(&self.file, run, view(), purpose);
        play.first = 0;
        Transition::Open(Layer::Run(play))
    }

    /// Free play, in which the program plays its role.
    fn play(&self, own: &StudentProgram) -> Transition {
        let run = self.run.clone().with_student_program(own.clone());
        let play = RunScreen::new(&self.file, run, view(), RunMode::Sandbox);
        Transition::Open(Layer::Run(play))
    }
}

/// What a program could still do better, and what to write next.
fn what_is_next(own: &StudentProgram) -> Vec<String> {
    let type_this = "Press `q` twice to quit, and type";
    if own.0.leads() {
        let lesson = "paxoscope lesson whole-program";
        return vec![format!(
            "What else does a whole program need? {type_this} `{lesson}`."
        )];
    }
    let mut text = Vec::new();
    if refuses_silently(own) {
        let paper =
            "In the paper it answers `ballot_num`, and so the leader learns that it has lost.";
        text.push(format!("Yours refuses without an answer. {paper}"));
    }
    text.push(format!(
        "Now write the leader. {type_this} `paxoscope own leader.py`."
    ));
    text
}

/// Replicas and clients have nothing to do here.
fn view() -> ViewOptions {
    let concepts = Concept::ALL.map(ViewItem::Concept);
    let groups = [ProcessGroup::Leaders, ProcessGroup::Acceptors];
    let fields = groups.into_iter().flat_map(ProcessGroup::items);
    ViewOptions {
        visible: fields.chain(concepts).collect(),
        ..ViewOptions::default()
    }
}

/// Plays the run again, and looks at its mistake. The step that spoiled it can be right in itself, after a wrong one of the same
/// process: then that one is the mistake.
fn refuted(wrong: WrongRun, own: StudentProgram) -> Result<FailingRun, String> {
    let mut run = RunTree::new(wrong.setup)
        .map_err(|why| why.to_string())?
        .with_student_program(own);
    let spoiling = wrong.steps.get(wrong.mistake);
    let spoiler = spoiling.and_then(|step| step.involved_processes().next());
    let mut mistake = wrong.mistake as u32;
    let mut sides = Vec::new();
    for (at, step) in wrong.steps.into_iter().enumerate() {
        let may_spoil = at <= wrong.mistake && step.involved_processes().next() == spoiler;
        run.apply(step).map_err(|why| why.to_string())?;
        let compared = compared(&view(), &run);
        if may_spoil && !compared.is_empty() {
            mistake = run.step_number();
            sides = compared;
        }
    }
    Ok(FailingRun {
        run,
        harm: wrong.harm,
        mistake,
        sides,
    })
}

impl FailingRun {
    fn headline(&self) -> String {
        let steps = pluralize(self.run.step_number() as usize, "step", "steps");
        match self.harm {
            Harm::TwoCommands => {
                format!("One slot gets two commands in {steps}. Nobody has noticed.")
            }
            Harm::StaysEmpty => {
                "Slot 1 stays empty, though a leader reaches a majority.".to_owned()
            }
        }
    }
}

impl Keymap for StudentCheckScreen {
    fn commands(&self) -> Vec<KeyBinding<Self>> {
        let label = match &self.verdict {
            CheckStatus::Wrong(_) => "see how",
            CheckStatus::Passed(..) => "play with it",
            _ => "",
        };
        vec![
            key("space", label, Self::show),
            key("q", "home", |_| Transition::Close(LayerMsg::Closed)),
        ]
    }

    fn take(&mut self, _: LayerMsg) -> Transition {
        Transition::Stay
    }
}
