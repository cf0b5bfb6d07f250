//! A run that is played: the sandbox, what is tried in a lesson, a task, and what a search has found.

use std::time::Duration;

use crate::checker::BreadthFirstSearch;
use crate::lesson::{LessonFrame, Task};
use crate::narration::{
    Concept, SpoilerLevel, ViewOptions, Wording, action_label, forecast, narrate,
};
use crate::protocol::LeaderId;
use crate::sim::format::pluralize;
use crate::sim::{Action, ActionKind, Envelope, Relevance, State, World};
use crate::syntax::{Scenario, parse_actions};
use crate::timeline::{FixedReplay, InFlightMessage, MessageDigits, NodeId, RunTree};

use super::faq::pseudocode_picker;
use super::keymap::{DIGITS, KeyBinding, Keymap, arrows, closes, everywhere, goes_to_a_page, key};
use super::leader_change::{helps, successor, with_one_more_leader};
use super::reachability::STEPS_PER_SLICE;
use super::sandbox::next_request;
use super::shortcuts::sends;
use super::{
    App, Effect, Layer, LayerMsg, Picker, PickerEntry, RunViewModel, TextViewer, Transition,
};

/// A run that is played.
pub struct RunScreen {
    /// What it's called.
    pub title: String,
    /// The run, with everything that was tried.
    pub run: RunTree,
    /// What may be seen of it.
    pub view: ViewOptions,
    /// What it's played for.
    pub purpose: RunMode,
    /// What `space` does. In a task the learner chooses it.
    pub next: Option<Action>,
    /// What stands below the cluster.
    pub pane: Pane,
    /// The step at which it begins: one doesn't go back behind it.
    pub first: u32,
    /// The step from which on messages keep their digits.
    pub(super) numbered_since: u32,
    /// Its file among the saved runs, once it was saved.
    pub(super) file: Option<String>,
    /// While it plays by itself: when it took the last step.
    pub(super) plays_since: Option<Duration>,
}

/// What stands below the cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Pane {
    /// The lesson's text, or what comes next.
    Text,
    /// The code that the last step ran.
    Code,
    /// The run as a time diagram.
    Diagram,
    /// What else can happen, and what one types for it.
    Card,
}

/// A layer in which a run is read or played.
pub(super) trait HasRun: Keymap {
    fn pane(&mut self) -> &mut Pane;
    fn run(&self) -> (&RunTree, &ViewOptions);

    /// Shows something else below the cluster, or the text again.
    fn show_pane(&mut self, pane: Pane) -> Transition {
        let now = self.pane();
        *now = if *now == pane { Pane::Text } else { pane };
        Transition::Stay
    }

    /// `q` closes what stands below the cluster, and then the layer.
    fn way_out(&self, pane: Pane, label: impl Into<String>, value: LayerMsg) -> KeyBinding<Self> {
        match pane {
            Pane::Text => closes("q", label, value),
            pane => shows("q", "back to the text", pane),
        }
    }

    /// Whoever has typed something wants to see it.
    fn close_card(&mut self) {
        if *self.pane() == Pane::Card {
            *self.pane() = Pane::Text;
        }
    }
}

impl HasRun for RunScreen {
    fn pane(&mut self) -> &mut Pane {
        &mut self.pane
    }

    fn run(&self) -> (&RunTree, &ViewOptions) {
        (&self.run, &self.view)
    }
}

/// Changes between everyday words and the paper's notation.
pub(super) fn other_words<L>(view: &ViewOptions) -> KeyBinding<L> {
    let label = match view.wording() {
        Wording::Words => "notation",
        Wording::Notation => "words",
    };
    key("v", label, |_| Transition::UpdateApp(App::toggle_wording))
}

/// Other ways to look at a run.
pub(super) fn views<L: HasRun>() -> Vec<KeyBinding<L>> {
    vec![
        shows("tab", "code", Pane::Code),
        shows("t", "as a diagram", Pane::Diagram),
        key("i", "all values", |layer: &mut L| {
            let (run, view) = layer.run();
            Transition::Open(Layer::TextViewer(TextViewer::full_state(run, view)))
        }),
        key("$", "what it cost", |layer: &mut L| {
            let (run, view) = layer.run();
            Transition::Open(Layer::TextViewer(TextViewer::costs(run, view)))
        }),
        key("k", "the whole program", |layer: &mut L| {
            Transition::Open(Layer::Picker(pseudocode_picker(layer.run().0)))
        }),
        goes_to_a_page(),
    ]
}

/// Shows something else below the cluster, or the text again.
pub(super) fn shows<L: HasRun>(
    name: &'static str,
    label: &'static str,
    pane: Pane,
) -> KeyBinding<L> {
    key(name, label, move |layer: &mut L| layer.show_pane(pane))
}

/// What a run is played for.
pub enum RunMode {
    /// To play: there is always something to do.
    Sandbox,
    /// To see what would happen: when nothing more does, it's over. Below it waits this, a game or a lesson.
    Try(&'static str),
    /// To reach a goal.
    Task(Box<TaskAttempt>),
    /// To see what was promised: the steps ahead up to this state, and what they show.
    Show(NodeId, String),
}

/// A task, as its learner plays it.
pub struct TaskAttempt {
    /// The task.
    pub task: Task,
    /// What there is to do.
    pub text: String,
    /// How many hints were given.
    hints: usize,
    /// Why the goal can't be reached any more.
    pub lost: Option<String>,
    /// Finds out whether it can.
    search: Option<BreadthFirstSearch>,
}

impl TaskAttempt {
    /// The hint that was given last.
    pub fn hint(&self) -> Option<&str> {
        self.task
            .hints
            .get(self.hints.checked_sub(1)?)
            .map(String::as_str)
    }
}

/// The steps of a line that was typed, or why they can't be taken.
fn possible_steps(typed: &str, state: &State) -> Result<Vec<Action>, String> {
    let steps = parse_actions(typed, &state.world).map_err(|error| error.to_string())?;
    if let Some(first) = steps.first() {
        state.step(first.clone()).map_err(|why| why.to_string())?;
    }
    Ok(steps)
}

/// The newest message that changes something if it arrives now: `space` delivers it if nothing else is marked. Nothing comes of
/// those whose sender is down, so they come last.
pub(super) fn newest_useful<'a>(picture: &'a RunViewModel<'_>) -> Option<&'a Envelope> {
    let world = picture.run.world();
    let mut best = None;
    let mut newest = None;
    for message in picture.deliverable() {
        let rank = (world.is_up(message.envelope.from), message.sent_at_step);
        if message.relevance == Relevance::Live && best.is_none_or(|best| rank > best) {
            best = Some(rank);
            newest = Some(&message.envelope);
        }
    }
    newest
}

/// What `space` does, in a few words.
pub(super) fn verb(view: &ViewOptions, world: &World, action: &Action) -> String {
    match action {
        Action::Deliver(message) => format!("deliver to {}", message.to),
        _ => action_label(view, world, action),
    }
}

/// Who wants a seat in the lessons.
const PEOPLE: [&str; 6] = ["Ann", "Bob", "Cleo", "Dan", "Eve", "Finn"];

/// So long a search goes on before a mistake is taken back: some tenths of a second.
const MOST_SLICES_AT_ONCE: usize = 50;

impl RunScreen {
    /// Begins to play from here.
    pub fn new(title: &str, run: RunTree, view: ViewOptions, purpose: RunMode) -> Self {
        let first = if matches!(purpose, RunMode::Sandbox) {
            0
        } else {
            run.step_number()
        };
        let mut play = Self {
            title: title.to_owned(),
            first,
            numbered_since: first,
            run,
            view,
            purpose,
            next: None,
            pane: Pane::Text,
            file: None,
            plays_since: None,
        };
        play.next = play.comes_next();
        play
    }

    /// A task of a lesson, with the steps that were taken in it before.
    pub(super) fn task(task: Task, page: &LessonFrame) -> Self {
        let first = task.first_step(&page.run);
        let solving = TaskAttempt {
            task,
            text: page.text.clone(),
            hints: 0,
            lost: None,
            search: None,
        };
        let title = &page.page().title.text;
        let purpose = RunMode::Task(Box::new(solving));
        let mut play = Self::new(title, page.run.clone(), page.view.clone(), purpose);
        play.first = first;
        play.numbered_since = first;
        play
    }

    /// A run to see what the steps ahead show.
    pub fn show(title: &str, run: RunTree, view: ViewOptions, shows: String) -> Self {
        let end = run.branch_end();
        Self::new(title, run, view, RunMode::Show(end, shows))
    }

    /// Who is shown the end of a run learns where its beginning is.
    pub(super) fn begin(&self) -> Transition {
        let before = self.run.step_number().saturating_sub(self.first);
        if before == 0 || !matches!(self.purpose, RunMode::Show(..)) {
            return Transition::Stay;
        }
        let steps = pluralize(before as usize, "earlier step", "earlier steps");
        Transition::Notify(format!("It goes wrong soon. ← shows the {steps}."))
    }

    /// What the steps have shown, once one is at their end.
    pub fn shown(&self) -> Option<&str> {
        match &self.purpose {
            RunMode::Show(end, shows) if *end == self.run.current() => Some(shows),
            _ => None,
        }
    }

    /// The task, if it is one.
    pub fn solving(&self) -> Option<&TaskAttempt> {
        if let RunMode::Task(solving) = &self.purpose {
            Some(solving)
        } else {
            None
        }
    }

    /// Whether the goal of the task can't be reached any more.
    fn is_lost(&self) -> bool {
        self.solving().is_some_and(|solving| solving.lost.is_some())
    }

    fn check(&self, step: &Action) -> Result<(), String> {
        match self.solving() {
            Some(solving) => solving
                .task
                .check_allowed(&self.run, step)
                .map_err(|error| error.to_string()),
            None => Ok(()),
        }
    }

    /// Whether these steps may be taken here, and not only in a run of one's own. In a task one decides about each message.
    pub(super) fn allows(&self, steps: &[Action]) -> bool {
        if self.solving().is_none() {
            return true;
        }
        let message = steps.first().and_then(Action::message);
        for step in steps {
            if step.message() != message || self.check(step).is_err() {
                return false;
            }
        }
        true
    }

    /// The messages that can arrive now.
    fn deliverable(&self) -> Vec<InFlightMessage> {
        self.picture().deliverable().cloned().collect()
    }

    fn marked(&self) -> Option<&Envelope> {
        self.next.as_ref().and_then(Action::message)
    }

    /// What was done here before; else the newest message that changes something; else, in the sandbox, what helps.
    fn comes_next(&self) -> Option<Action> {
        if self.solving().is_some() || self.shown().is_some() {
            return None;
        }
        if let Some(known) = self.run.next_action_skipping_undone() {
            return Some(known.clone());
        }
        if let Some(newest) = newest_useful(&self.picture()) {
            return Some(Action::Deliver(newest.clone()));
        }
        if let Some(leader) = successor(&self.run) {
            return Some(Action::StartElection(leader));
        }
        match self.purpose {
            RunMode::Sandbox => self.help(),
            RunMode::Try(_) => self.asks_again(),
            _ => None,
        }
    }

    /// Whoever waits for an answer that was lost asks again, if that helps.
    fn asks_again(&self) -> Option<Action> {
        if self.view.shows_seats() {
            return None;
        }
        let world = self.run.world();
        let mut actions = world.enabled_of_kind(ActionKind::Resend);
        // The nearest to the acceptors first: a leader's messages help more than a client's.
        actions.reverse();
        actions.retain(|action| sends(world, action));
        actions.into_iter().find(|action| helps(world, action))
    }

    /// What helps if nothing in flight does, the gentlest first: a timer disturbs no other process, and an election may stop a
    /// leader that works. If everybody is served, somebody asks for more.
    pub fn help(&self) -> Option<Action> {
        let again = self.asks_again();
        if again.is_some() {
            return again;
        }
        let world = self.run.world();
        let mut actions = world.enabled_of_kind(ActionKind::Elect);
        actions.extend(world.enabled_of_kind(ActionKind::Restart));
        actions.retain(|action| match action {
            Action::Restart(machine) => !world.is_machine_up(*machine),
            _ => true,
        });
        actions.extend(world.enabled_of_kind(ActionKind::Heal));
        let helping = actions.into_iter().find(|action| helps(world, action));
        if helping.is_some() {
            return helping;
        }
        let next = next_request(&self.view, world)?;
        Some(Action::Request(next.client, next.op))
    }

    /// What was typed happens here, or else in a run of its own: then the game waits.
    fn let_happen(&mut self, steps: Vec<Action>) -> Transition {
        self.close_card();
        if !self.allows(&steps) {
            let mut trip = Self::side_trip("game", &self.run, self.view.clone());
            // The messages keep their digits.
            trip.numbered_since = self.numbered_since;
            return trip.begin_with(LayerMsg::ApplyActions(steps));
        }
        let before = self.run.step_number();
        let then = self.act(steps);
        self.run.group_steps_since(before);
        then
    }

    /// A run of one's own that begins here. Whatever is done in it, what lies below stays as it is.
    pub(super) fn side_trip(waits: &'static str, run: &RunTree, view: ViewOptions) -> Self {
        Self::new(
            &format!("What if…? The {waits} waits"),
            run.clone(),
            view,
            RunMode::Try(waits),
        )
    }

    /// Opens it once this has happened in it.
    pub(super) fn begin_with(mut self, value: LayerMsg) -> Transition {
        match self.take(value) {
            Transition::Stay => Transition::Open(Layer::Run(self)),
            refused => refused,
        }
    }

    fn act(&mut self, steps: Vec<Action>) -> Transition {
        for step in steps {
            if let Err(why) = self.take_step(step) {
                return Transition::Notify(why);
            }
        }
        self.arrive()
    }

    fn take_step(&mut self, step: Action) -> Result<(), String> {
        self.check(&step)?;
        if let Action::StartElection(leader) = step {
            self.bring_in(leader);
            // From now on the same command can be accepted in two ballots.
            self.view.reveal(Concept::Ballots);
        }
        let leaves = self.run.next_action().is_some_and(|next| *next != step);
        self.run.apply(step).map_err(|why| why.to_string())?;
        if leaves {
            self.begin_branch();
        }
        Ok(())
    }

    /// Adds a leader that isn't there yet.
    fn bring_in(&mut self, leader: LeaderId) {
        if self.run.world().leader(leader).is_none()
            && let Some(run) = with_one_more_leader(&self.run)
        {
            self.run = run;
            // It's another cluster, and so another saved run.
            self.file = None;
        }
    }

    /// Something else was done than before: what was promised isn't shown any more, and the new branch has a name.
    fn begin_branch(&mut self) {
        if matches!(self.purpose, RunMode::Show(..)) {
            self.purpose = RunMode::Try("");
        }
        let here = self.run.current();
        if self.run.branch_name(here).is_none()
            && let Some(step) = self.run.last_step()
        {
            let name = narrate(&self.view, step);
            self.run.set_branch_name(here, name.trim_end_matches('.'));
        }
    }

    /// Another state is shown.
    pub(super) fn arrive(&mut self) -> Transition {
        let run = &self.run;
        if let RunMode::Task(solving) = &mut self.purpose {
            if solving.task.is_solved(run) {
                return Transition::Close(LayerMsg::TaskSolved);
            }
            solving.lost = None;
            solving.search = Some(solving.task.search_for_solution(run));
        }
        if matches!(self.purpose, RunMode::Try(_)) {
            self.show_who_acted();
            self.show_what_helps();
        }
        self.next = self.comes_next();
        Transition::Stay
    }

    /// Whoever is named has a box. An election is about all acceptors, and all that they say.
    fn show_who_acted(&mut self) {
        let count = self.run.step_number().saturating_sub(self.first);
        for (_, step) in self.run.past_steps().take(count as usize) {
            if step.action.message().is_some() {
                continue;
            }
            for process in step.action.involved_processes() {
                self.view.reveal_process(process);
            }
            if let Action::StartElection(_) = step.action {
                self.view.hidden_messages.clear();
                for acceptor in self.run.world().cluster().acceptors() {
                    self.view.reveal_process(acceptor.into());
                }
            }
        }
    }

    /// Messages that a page hides come into sight as soon as nothing else leads on. A story of seats has no leaders yet.
    fn show_what_helps(&mut self) {
        let world = self.run.world();
        let picture = self.picture();
        let next = newest_useful(&picture);
        let leads_on = next.is_some_and(|message| world.is_up(message.from));
        if leads_on || self.view.shows_seats() {
            return;
        }
        for message in self.run.in_flight() {
            if message.relevance == Relevance::Live && world.can_deliver(&message.envelope).is_ok()
            {
                self.view
                    .hidden_messages
                    .remove(&message.envelope.message.kind());
            }
        }
    }

    /// Searches for a few milliseconds whether the task can still be solved.
    pub(super) fn look_for_way(&mut self) -> bool {
        let run = &self.run;
        let RunMode::Task(solving) = &mut self.purpose else {
            return false;
        };
        let Some(search) = &mut solving.search else {
            return false;
        };
        if let Some(verdict) = search.advance(STEPS_PER_SLICE) {
            solving.lost = solving.task.dead_end_reason(run, verdict);
            solving.search = None;
        }
        true
    }

    /// Takes back the steps since the mistake after which the goal can't be reached.
    fn take_back(&mut self) -> Transition {
        while self.is_lost() && self.run.back() {
            self.arrive();
            // The mistake may be an earlier step.
            for _ in 0..MOST_SLICES_AT_ONCE {
                if !self.look_for_way() {
                    break;
                }
            }
        }
        // `→` must not repeat the mistake.
        self.run.clear_redo();
        Transition::Stay
    }

    /// A hint; after the last one a step of a solution.
    fn hint(&mut self) -> Transition {
        if let RunMode::Task(solving) = &mut self.purpose
            && solving.hints < solving.task.hints.len()
        {
            solving.hints += 1;
            return Transition::Stay;
        }
        self.show_step()
    }

    /// The next step of a solution, from where the learner is. If none leads on, the task begins again.
    fn show_step(&mut self) -> Transition {
        self.take_back();
        let Some(one) = self.solving() else {
            return Transition::Stay;
        };
        let mut played = self.run.clone();
        played.jump_to_end();
        if one.task.is_solved(&played) {
            // A finished game that was taken back is played again.
            return self.forward();
        }
        match one.task.suggest_action(&self.run) {
            Some(step) => self.act(vec![step]),
            None => self.restart(),
        }
    }

    /// Begins again. What was played stays as a branch.
    pub(super) fn restart(&mut self) -> Transition {
        while self.run.step_number() > self.first && self.run.back() {}
        self.arrive()
    }

    fn back(&mut self) -> Transition {
        if self.run.step_number() <= self.first {
            return match self.purpose {
                RunMode::Sandbox => Transition::Notify("This is the beginning.".to_owned()),
                RunMode::Task(_) => Transition::Close(LayerMsg::WentBack),
                _ => Transition::Close(LayerMsg::Closed),
            };
        }
        self.run.undo();
        if matches!(self.purpose, RunMode::Try(_)) && self.run.step_number() == self.first {
            return Transition::Close(LayerMsg::Closed);
        }
        self.arrive()
    }

    fn forward(&mut self) -> Transition {
        self.run.redo();
        self.arrive()
    }

    /// The first step that broke a rule is taken again, with the rule in.
    fn put_rule_back(&mut self) -> Transition {
        let Some(FixedReplay {
            mut run,
            actions: steps,
            restored_rule: rule,
        }) = FixedReplay::new(&self.run)
        else {
            return Transition::Stay;
        };
        if let Err(why) = run.queue_actions(steps) {
            return Transition::Notify(why.to_string());
        }
        let shows = format!("So there is this rule: {rule}.");
        *self = Self::show(&self.title, run, self.view.clone(), shows);
        Transition::Notify(format!("What happens if {rule}?"))
    }

    /// From now on messages are told in everyday words, or in the paper's notation. Where one plays freely, with the words come
    /// the people of the lessons.
    pub(super) fn speak(&mut self, wording: Wording) {
        self.view.wording_override = Some(wording);
        let is_free = matches!(self.purpose, RunMode::Sandbox);
        match wording {
            Wording::Words if is_free && !self.view.has_command_labels() => {
                self.view.command_labels = PEOPLE.map(str::to_owned).into();
            }
            Wording::Notation if self.view.command_labels == PEOPLE => {
                self.view.command_labels.clear()
            }
            _ => {}
        }
    }

    /// Plays by itself no longer.
    fn stop(&mut self) -> Transition {
        self.plays_since = None;
        Transition::Stay
    }

    fn mark(&mut self, line: usize) -> Transition {
        if let Some(message) = self.deliverable().into_iter().nth(line) {
            self.next = Some(Action::Deliver(message.envelope));
        }
        Transition::Stay
    }

    /// A line for any action, or for what is done with the whole run.
    fn type_action(&self) -> Picker {
        let state = self.run.state().clone();
        Picker::filter(move |typed| {
            let title = "Type an action, like crash A2, or save run.ron".to_owned();
            if typed.trim().is_empty() {
                return (title, Vec::new());
            }
            let meant = match typed.split_once(' ') {
                Some(("save", file)) => Ok(LayerMsg::SaveAs(file.trim().to_owned())),
                Some(("name", name)) => Ok(LayerMsg::RenameRun(name.trim().to_owned())),
                _ => possible_steps(typed, &state).map(LayerMsg::ApplyActions),
            };
            let entry = match meant {
                Ok(value) => {
                    PickerEntry::new(typed, Vec::new(), move || Transition::Close(value.clone()))
                }
                Err(why) => PickerEntry::new(typed, vec![why.clone()], move || {
                    Transition::Notify(why.clone())
                }),
            };
            (title, vec![entry])
        })
    }

    /// Goes to this step, and returns the last one. Without a step it stays where it was left; a scenario that was never played
    /// goes to its end, which is what it's about.
    pub fn go_to_step(&mut self, step: Option<u32>) -> u32 {
        let left_at = self.run.step_number();
        self.run.jump_to_end();
        let last = self.run.step_number();
        let shown = step.unwrap_or(if left_at > 0 { left_at } else { last });
        while self.run.step_number() > shown {
            self.run.back();
        }
        self.next = self.comes_next();
        last
    }

    /// The steps that were taken since it began: empty if they were taken back, `None` if there never were any.
    pub(super) fn tried(&self) -> Option<Vec<String>> {
        let is_untouched = self.run.step_number() == self.first && self.run.steps_ahead() == 0;
        (!is_untouched).then(|| self.run.lines_since(self.first))
    }

    /// The run as a file, with all its branches.
    pub fn saved(&self) -> Scenario {
        self.run.to_scenario(&self.title, &self.view)
    }

    fn branches(&self) -> Picker {
        let mut entries = Vec::new();
        for run in self.run.branches() {
            let name = self.run.branch_name(run.start).unwrap_or("the first run");
            let name = name.trim_end_matches('.');
            let here = if run.is_current { "→" } else { " " };
            let indent = "  ".repeat(run.depth);
            let text = format!("{here} {indent}up to step {}: {name}", run.length);
            let end = run.end;
            let jump = move || Transition::Close(LayerMsg::JumpToNode(end));
            entries.push(PickerEntry::new(text, Vec::new(), jump));
        }
        Picker::new("Runs and branches", entries)
    }

    /// Whether it's somebody's own work: what a search has found can be found again.
    pub(super) fn is_own(&self) -> bool {
        !matches!(self.purpose, RunMode::Show(..))
    }

    /// Whether something happens without a key.
    pub(super) fn is_moving(&self) -> bool {
        let is_searching = match self.solving() {
            Some(solving) => solving.search.is_some(),
            None => false,
        };
        self.plays_since.is_some() || is_searching
    }

    /// What there is to draw of its run.
    pub fn picture(&self) -> RunViewModel<'_> {
        let tells = match &self.purpose {
            // After a hint or a mistake a task says what messages would do.
            RunMode::Task(solving) if solving.hints == 0 && solving.lost.is_none() => {
                SpoilerLevel::Nothing
            }
            RunMode::Show(..) if self.shown().is_none() => SpoilerLevel::Nothing,
            _ => SpoilerLevel::All,
        };
        let picture = RunViewModel::new(&self.run, &self.view, self.marked(), (false, tells));
        RunViewModel {
            digit_keys: self.digits(),
            ..picture
        }
    }

    /// The messages that digits deliver.
    fn digits(&self) -> MessageDigits<'_> {
        let is_played = self.plays_since.is_none() && !matches!(self.purpose, RunMode::Show(..));
        if is_played {
            self.run.digits(&self.view, self.numbered_since)
        } else {
            [None; 9]
        }
    }
}

impl Keymap for RunScreen {
    fn commands(&self) -> Vec<KeyBinding<Self>> {
        if self.plays_since.is_some() {
            let keys = ["space", "page down", "page up", "left", "g", "q"];
            return keys.map(|name| key(name, "stop", Self::stop)).into();
        }
        let mut all = self.ways_on();
        let is_task = self.solving().is_some();
        if is_task && self.run.step_number() > self.first {
            all.push(key("z", "restart", Self::restart));
        }
        if is_task {
            all.push(key("h", "hint", Self::hint));
        } else {
            all.push(key("left", "back", Self::back));
        }
        let [ask, others @ ..] = everywhere();
        all.push(ask);
        all.push(shows("w", "more…", Pane::Card));
        if is_task {
            all.push(key("page down", "show a step", Self::show_step));
            all.push(key("left", "back", Self::back));
        }
        let is_free = matches!(self.purpose, RunMode::Sandbox);
        if is_free {
            all.push(other_words(&self.view));
        }
        if self.run.steps_ahead() > 0 && self.shown().is_none() {
            all.push(key("right", "forward", Self::forward));
        }
        if self.run.first_faulty_step().is_some() && self.solving().is_none() {
            all.push(key("y", "put the rule back", Self::put_rule_back));
        }
        let messages = self.deliverable();
        let mut envelopes = messages.iter().map(|message| &message.envelope);
        let at = envelopes.position(|envelope| Some(envelope) == self.marked());
        all.extend(arrows("choose a message", at, messages.len(), Self::mark));
        if !is_free {
            all.push(other_words(&self.view));
        }
        all.extend(Self::views());
        if !is_task {
            all.push(key("z", "restart", Self::restart));
        }
        all.extend(others);
        if is_task && self.pane == Pane::Text {
            // A clicker's second button leads home, and back into the game.
            all.push(key("esc", "", |_| {
                Transition::UpdateApp(App::handle_home_key)
            }));
        }
        all.push(self.way_out(self.pane, self.end(), LayerMsg::Closed));
        all
    }

    fn take(&mut self, value: LayerMsg) -> Transition {
        match value {
            LayerMsg::MessageClicked(one) => match self.run.world().can_deliver(&one) {
                Ok(()) => self.act(vec![Action::Deliver(one)]),
                Err(_) => Transition::Notify(forecast(&self.view, self.run.state(), &one)),
            },
            LayerMsg::ApplyActions(steps) => self.let_happen(steps),
            LayerMsg::GoToFrame(_) => Transition::Close(value),
            LayerMsg::JumpToNode(state) => {
                self.run.jump(state);
                self.arrive()
            }
            LayerMsg::Finished if matches!(self.purpose, RunMode::Try(_)) => {
                Transition::Close(LayerMsg::Closed)
            }
            LayerMsg::SaveAs(file) => {
                Transition::Effect(Effect::WriteFile(file, self.saved().to_ron()))
            }
            LayerMsg::RenameRun(name) => {
                self.title = name;
                Transition::Stay
            }
            _ => Transition::Stay,
        }
    }
}

impl RunScreen {
    /// Where `q` leads.
    fn end(&self) -> String {
        match self.purpose {
            RunMode::Sandbox => "home".to_owned(),
            RunMode::Task(_) => "leave it".to_owned(),
            RunMode::Try("") | RunMode::Show(..) => "close".to_owned(),
            RunMode::Try(waits) => format!("to the {waits}"),
        }
    }

    /// What leads on from here, `space` first.
    fn ways_on(&self) -> Vec<KeyBinding<Self>> {
        let mut all = vec![self.space()];
        let mut label = "deliver";
        let picture = self.picture();
        for (digit, message) in DIGITS.into_iter().zip(picture.digit_keys) {
            let Some(message) = message.cloned() else {
                continue;
            };
            let mut is_shown = false;
            for other in &picture.messages {
                is_shown |= other.envelope == message && !picture.hides_message(other);
            }
            if !is_shown || !self.allows(&[Action::Deliver(message.clone())]) {
                continue;
            }
            all.push(key(digit, label, |play: &mut Self| {
                play.take(LayerMsg::MessageClicked(message))
            }));
            // The others belong to the first one.
            label = "";
        }
        all
    }

    /// What `space` does.
    fn space(&self) -> KeyBinding<Self> {
        if self.is_lost() {
            return key("space", "take back the mistake", Self::take_back);
        }
        if let Some(next) = self.next.clone() {
            let label = verb(&self.view, self.run.world(), &next);
            return key("space", label, |play: &mut Self| play.act(vec![next]));
        }
        if self.shown().is_some() {
            return closes("space", "close", LayerMsg::Finished);
        }
        if self.solving().is_none() {
            return closes("space", "close", LayerMsg::Closed);
        }
        let why = if self.deliverable().is_empty() {
            "No message is on its way."
        } else {
            "First choose a message."
        };
        key("space", "", |_| Transition::Notify(why.to_owned()))
    }

    /// Other ways to look at the run.
    fn views() -> Vec<KeyBinding<Self>> {
        let mut all = views();
        all.push(key("g", "play by itself", |_| {
            Transition::UpdateApp(App::start_autoplay)
        }));
        all.push(key("o", "all branches", |play: &mut Self| {
            Transition::Open(Layer::Picker(play.branches()))
        }));
        all.push(key(":", "type an action", |play: &mut Self| {
            Transition::Open(Layer::Picker(play.type_action()))
        }));
        all
    }
}
