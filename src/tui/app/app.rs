//! The [`App`], which turns each input into an [`AppCommand`] and runs it in `App::update`.
//!
//! The app's main parts are a stack of [sessions](Session), an optional [overlay](Overlay), and the
//! [notice](super::notice) about the last input.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use super::animation::{Animator, StepAndFrame};
use super::availability::{check_available, check_task_allows};
use super::cycle::CycleDirection;
use super::effect::{Effect, EffectOutcome, FollowUp, UpdateResult};
use super::handlers::{autoplay, interventions, open, options, save_as};
use super::home::Home;
use super::input::{
    AppCommand, ClickTarget, InputDevice, InputError, Key, KeyHint, Menu, Move, OptionsMenuValues,
    Targets, TypoGuard, check_key_scope, explain_unbound_key, replace_keys,
};
use super::key_bar::session_key_hints;
use super::library::{ContentLibrary, SaveData, SaveFileKey};
use super::notice::Notice;
use super::overlay::lists::{
    delete_run_picker, erase_lesson_work_picker, remove_lesson_picker, replace_file_picker,
    saved_run_picker, update_run_statuses,
};
use super::overlay::{HelpScreen, Overlay, OverlayHost, Search, SearchResult, menus};
use super::panel::{PanelFit, PanelSize, PanelState, PanelTab};
use super::session::free_play::options::unsafe_settings_reminder;
use super::session::free_play::{FreePlay, navigation};
use super::session::guide::{TextPanel, page_texts, text_panel};
use super::session::{Heading, Session};
use super::workspace::Workspace;
use crate::engine::narration::VoteGrid;
use crate::engine::sim::Action;
use crate::engine::syntax::FileError;
use crate::lesson::format::{Lesson, is_lesson_source};
use crate::tui::scene::{Scene, SceneInput, StatusLine, StatusLineTopic};

/// Settings that the front end provides at launch.
#[derive(Clone, Debug, Default)]
pub struct LaunchSettings {
    /// Turns the step animation off.
    pub no_animation: bool,
    /// Whether the program captures the mouse instead of leaving it to the terminal.
    pub mouse_enabled: bool,
    /// Whether the app runs in a web page, which has no way to quit.
    pub is_in_browser: bool,
    /// A prefix for the file names of saved runs. It is unique to this window, that is, to this
    /// running instance of Paxoscope.
    pub window_id: String,
    /// The base directory for user-supplied file names.
    pub working_dir: PathBuf,
    /// The [files](Lesson::file) of the lessons that `paxoscope lesson` doesn't list. Their results
    /// are printed when the program quits.
    pub unlisted_lesson_files: Vec<String>,
}

impl LaunchSettings {
    /// Returns the sentence that says how to hand in the result of `lesson`.
    fn how_to_hand_in(&self, lesson: &Lesson, is_saved: bool) -> &'static str {
        if self.is_in_browser {
            "To hand in this result, press “Copy result” and send it to your lecturer."
        } else if !is_saved {
            "This result isn't saved. To hand it in, quit and copy what Paxoscope prints."
        } else if self.unlisted_lesson_files.contains(&lesson.file) {
            "To hand in this result, quit Paxoscope and copy what it prints."
        } else {
            "To hand in this result, quit, run `paxoscope lesson`, and copy it from there."
        }
    }
}

/// The whole state of the user interface. The default shows the home screen.
///
/// Most input passes through `handle_input`, which clears the previous input's notice and
/// animation, and saves what has changed.
#[derive(Default)]
pub struct App {
    settings: LaunchSettings,
    input_device: InputDevice,
    /// Whether the screen is drawn with ASCII characters only.
    is_ascii: bool,
    workspace: Workspace,
    home: Home,
    overlays: OverlayHost,
    panel: PanelState,
    notice: Notice,
    animator: Animator,
    typo_guard: TypoGuard,
    /// Whether the "Next:" line says what the step will lead to. The options menu sets this.
    shows_outcome: bool,
    is_screen_blanked: bool,
}

/// Input and time.
impl App {
    /// Creates an app that shows the home screen.
    pub fn new(library: ContentLibrary, settings: LaunchSettings) -> Self {
        Self {
            workspace: Workspace::new(library, settings.window_id.clone()),
            settings,
            ..Self::default()
        }
    }

    /// Creates an app that shows `session`, with the default library and settings.
    pub fn showing(session: Session) -> Self {
        let mut app = Self::default();
        _ = app.open(session);
        app
    }

    /// Handles a key press.
    #[must_use]
    pub fn handle_key(&mut self, key: Key) -> Vec<Effect> {
        match key {
            Key::Ctrl('c') => {
                return self.save_then_emit(self.workspace.save_status().quit_effect());
            }
            Key::Ctrl('z') => return self.save_then_emit(Effect::Suspend),
            Key::Ctrl('l') => return vec![Effect::RepaintAll],
            _ => {}
        }
        let is_typing_text = self.overlay().and_then(Overlay::text_input).is_some();
        let key = if is_typing_text { key } else { key.to_half_width() };
        let was_blanked = std::mem::take(&mut self.is_screen_blanked);
        let has_servers =
            self.session().is_some_and(|session| session.run().world().cluster().is_colocated);
        let is_ignored = was_blanked || self.typo_guard.swallows(key, has_servers);
        if is_ignored || self.overlay().is_none() && self.notice.scroll(key) {
            return Vec::new();
        }
        // A notice's vote grid is shown in a popup. Esc closes that popup, but leaves the panel
        // behind it open.
        if key == Key::Esc && self.unreachable_votes().is_some() {
            return self.handle_input(|_| Ok(FollowUp::Nothing));
        }
        self.handle_input(|app| match app.command_for_key(key)? {
            Some(command) => app.update(command),
            None => Ok(FollowUp::Nothing),
        })
    }

    /// Returns the app command that `key` is bound to. If an overlay is open, passes the key to the
    /// overlay instead, and returns `None` until the user has chosen a command there.
    fn command_for_key(&mut self, key: Key) -> Result<Option<AppCommand>, InputError> {
        let Some(overlay) = self.overlay() else {
            let has_run = self.session().is_some();
            let command =
                AppCommand::from_key(key).ok_or_else(|| explain_unbound_key(key, has_run))?;
            check_key_scope(&command, has_run, || self.key_hints())?;
            return Ok(Some(command));
        };
        let is_typing_target = matches!((overlay, key), (Overlay::TargetPrompt(_), Key::Char(_)));
        let result = self.overlays.handle_key(key);
        if is_typing_target && !matches!(result, Ok(None)) {
            // The prompt accepts or refuses a target such as `A1` without waiting for Enter. The
            // user may still press Enter out of habit. Ignore that key, because it would take a
            // step.
            self.typo_guard = TypoGuard::AgainstEnter;
        }
        result
    }

    /// Handles a mouse click or a tap.
    #[must_use]
    pub fn handle_click(&mut self, target: &ClickTarget) -> Vec<Effect> {
        if let ClickTarget::Key(key) = target {
            return self.handle_key(*key);
        }
        if *target == ClickTarget::Backdrop || self.unreachable_votes().is_some() {
            return self.handle_key(Key::Esc);
        }
        if self.ignores_click_on(target) {
            return Vec::new();
        }
        self.handle_input(|app| {
            let command = match app.overlay() {
                Some(_) => app.overlays.handle_click(target)?,
                None => app.command_for_click(target)?,
            };
            command.map_or(Ok(FollowUp::Nothing), |command| app.update(command))
        })
    }

    /// Returns `true` if a click on `target` is ignored.
    ///
    /// In a lesson, a click on a node's box is normally ignored. It would open the State tab, whose
    /// invariants could confuse a beginner. The click does work if a prompt is asking for a node,
    /// or if the user has already opened that tab.
    pub fn ignores_click_on(&self, target: &ClickTarget) -> bool {
        let asks_for_node = match self.overlay() {
            Some(Overlay::TargetPrompt(prompt)) => !prompt.nodes().is_empty(),
            Some(_) => false,
            None => self.panel.is_inspecting(),
        };
        let is_in_lesson = self.session().and_then(Session::guide).is_some();
        matches!(target, ClickTarget::Node(_)) && is_in_lesson && !asks_for_node
    }

    /// Returns what a click on `target` means while no overlay is open.
    fn command_for_click(&self, target: &ClickTarget) -> Result<Option<AppCommand>, InputError> {
        Ok(match target {
            // Close the panel instead of delivering the message, so that the lesson doesn't advance
            // while its text is hidden.
            ClickTarget::Message(_) if self.is_text_hidden_by_panel() => Some(AppCommand::Cancel),
            ClickTarget::Message(envelope) => {
                Some(self.workspace.session()?.command_for_click_on(envelope)?)
            }
            ClickTarget::Node(process) => Some(AppCommand::Inspect(*process)),
            ClickTarget::Choice(number) => Some(Move::Digit(*number).into()),
            ClickTarget::Tab(tab) => Some(AppCommand::ShowPanel(*tab)),
            ClickTarget::Key(_)
            | ClickTarget::Backdrop
            | ClickTarget::Row(_)
            | ClickTarget::HelpTab(_) => None,
        })
    }

    /// Handles a turn of the mouse wheel. `arrow` is [`Key::Up`] or [`Key::Down`], depending on the
    /// direction.
    ///
    /// The wheel scrolls a list, a notice or an open panel. People often turn the wheel out of
    /// habit, so unlike the arrow keys, it doesn't select an answer or a message.
    #[must_use]
    pub fn handle_wheel(&mut self, arrow: Key) -> Vec<Effect> {
        let shows_list = match self.overlay() {
            Some(overlay) => overlay.is_list(),
            // The home screen and a lesson's result are lists too.
            None => self.session().is_none_or(|session| {
                session.frame().is_some_and(|frame| frame.shows_student_result())
            }),
        };
        if shows_list {
            return self.handle_key(arrow);
        }
        let has_scrolled_notice = self.notice.scroll(arrow);
        if !has_scrolled_notice && self.panel.size() != PanelSize::Automatic {
            self.panel.scroll_by(if arrow == Key::Up { -1 } else { 1 });
        }
        Vec::new()
    }

    /// Inserts pasted text into the active input field. If no field is active, the text goes into
    /// the command line, or into the FAQ if it begins with `/`.
    #[must_use]
    pub fn paste(&mut self, text: &str) -> Vec<Effect> {
        if self.overlay().and_then(Overlay::text_input).is_some() {
            self.overlays.paste(text);
            return Vec::new();
        }
        let menu = if text.starts_with('/') { Menu::Faq } else { Menu::CommandLine };
        self.handle_input(|app| {
            if let Some(Overlay::Options(_) | Overlay::TargetPrompt(_)) = app.overlay() {
                return Err(InputError::OverlayIsOpen);
            }
            if menu == Menu::CommandLine && app.session().is_none() {
                app.update(AppCommand::NewSandbox)?;
            }
            let follow_up = app.update(menu.into())?;
            app.overlays.paste(text.trim_start_matches(['/', ':', ' ']));
            Ok(follow_up)
        })
    }

    /// Records that the user has finished typing a target such as `A1`. Without this call, the next
    /// key might be mistaken for part of that target and ignored.
    pub const fn finish_typing_target(&mut self) {
        self.typo_guard = TypoGuard::Off;
    }

    /// Replaces the contents of the active input field, if there is one.
    pub fn set_input_text(&mut self, text: &str) {
        self.overlays.set_input_text(text);
    }

    /// Advances time by `elapsed`, which drives autoplay, searches and the autosave of long runs.
    #[must_use]
    pub fn tick(&mut self, elapsed: Duration) -> Vec<Effect> {
        self.animator.tick(elapsed);
        let before = self.session().map(StepAndFrame::of);
        let result = if let Some(search_result) = self.overlays.advance_search() {
            self.show_search_result(search_result)
        } else if !self.is_session_covered()
            && let Ok(session) = self.workspace.session_mut()
        {
            session.tick(elapsed).map(|()| FollowUp::Nothing)
        } else {
            Ok(FollowUp::Nothing)
        };
        self.animate_step_from(before);
        self.workspace.tick(elapsed);
        self.finish_update(result)
    }

    fn show_search_result(&mut self, result: SearchResult) -> UpdateResult {
        match result {
            SearchResult::Reachability(result) => {
                self.notice = open::reachability_result(&mut self.workspace, result)?;
                Ok(FollowUp::Nothing)
            }
            SearchResult::Counterexample(outcome) => {
                open::found_or_stored_counterexample(&mut self.workspace, outcome)
            }
        }
    }

    /// Clears what the previous input left on screen, runs `handler`, and then animates and saves.
    fn handle_input(&mut self, handler: impl FnOnce(&mut Self) -> UpdateResult) -> Vec<Effect> {
        self.notice = Notice::default();
        self.typo_guard = TypoGuard::Off;
        self.is_screen_blanked = false;
        self.animator.stop();
        let before = self.session().map(StepAndFrame::of);
        let finding_before = self.finding_if_at_start();

        let result = handler(self);

        // If the model checker found this run, show its finding again on returning to the start.
        if let Some(finding) = self.finding_if_at_start()
            && Some(&finding) != finding_before.as_ref()
        {
            self.notify(finding);
        }

        if let Err(error) = &result {
            self.typo_guard = self.typo_guard.after_error(error);
        }
        self.workspace.save_status_mut().forget_warning();
        self.animate_step_from(before);
        self.workspace.save_unless_run_is_long();
        self.finish_update(result)
    }

    /// Shows the notice or the error in `result`. Returns the pending saves, followed by the effect
    /// in `result`, if any.
    fn finish_update(&mut self, result: UpdateResult) -> Vec<Effect> {
        let mut effects = self.workspace.take_effects();
        match result {
            Ok(FollowUp::Nothing) => {}
            Ok(FollowUp::Notice(text)) => self.notify(text),
            Ok(FollowUp::Effect(effect)) => effects.push(effect),
            Err(error) => self.notice = Notice::rejection(self.with_key_names(&error.to_string())),
        }
        effects
    }

    fn save_then_emit(&mut self, effect: Effect) -> Vec<Effect> {
        self.workspace.save_if_changed();
        self.finish_update(Ok(FollowUp::Effect(effect)))
    }

    fn animate_step_from(&mut self, before: Option<StepAndFrame>) {
        if let (Some(before), Ok(session)) = (before, self.workspace.session())
            && !self.settings.no_animation
        {
            self.animator.start_if_stepped(before, session);
        }
    }
}

/// Running app commands.
impl App {
    /// Runs `command` if it is available, whether it came from a key, a click or an overlay.
    /// Returns the command's notice or effect, if it has one.
    ///
    /// For the commands that move through a run or a lesson (step, back, start over and so on), see
    /// `handle_move` in `free_play/navigation.rs` and in `guide/guide.rs`.
    #[allow(clippy::enum_glob_use, reason = "it keeps most commands to one line")]
    fn update(&mut self, command: AppCommand) -> UpdateResult {
        use AppCommand::*;
        use CycleDirection::{Next, Previous};
        check_available(&self.workspace, &command)?;
        let workspace = &mut self.workspace;
        match command {
            Move(movement) => return self.handle_move(movement),
            GoToStep(step) => {
                workspace.change_run_or_fork(|play| navigation::go_to_step(play, step))?;
            }
            GoToRunTreeNode(node) => workspace.change_run_or_fork(|play| {
                play.navigate(|run| run.jump(node));
                Ok(())
            })?,
            GoToPage(page) => _ = workspace.session_mut()?.go_to_page(page),

            Deliver(envelope) => interventions::deliver(workspace, envelope)?,
            ShowDigits => return interventions::show_digits(workspace),
            Apply(actions) => return interventions::apply(workspace, actions),
            Heal => return interventions::apply(workspace, vec![Action::Heal]),
            Preempt(leader) => {
                return workspace
                    .change_run_with_rival(|play| interventions::preempt(play, leader));
            }
            ToggleDuel => return workspace.change_run_with_rival(interventions::toggle_duel),
            StartRivalCommands => {
                return workspace.change_run_with_rival(interventions::start_rival_commands);
            }
            Isolate(side) => return interventions::isolate(workspace, &side),
            ApplyOptions(values) => return self.apply_options(&values),
            SetCaption(text) => workspace.change_run_or_fork(|play| {
                play.set_caption(&text);
                Ok(())
            })?,

            Autoplay => autoplay::toggle(workspace)?,
            Faster => return Ok(autoplay::change_speed(workspace.session_mut()?, Next)),
            Slower => return Ok(autoplay::change_speed(workspace.session_mut()?, Previous)),
            Timed => return self.toggle_timed_mode(),

            NewSandbox => return Ok(open::new_sandbox(workspace)),
            NewRun => return open::new_run(workspace),
            Counterexample => return self.open_counterexample(),
            ReplayWithoutBug => open::replay_without_bug(workspace)?,
            OpenLesson(lesson) => return open::resumed_lesson(workspace, &lesson, Workspace::push),
            NextLesson(next) => return open::resumed_lesson(workspace, &next, Workspace::replace),
            OpenLessonAtStart(lesson) => return open::lesson_at_start(workspace, &lesson),
            OpenFaqEntry(lesson, page) => return open::faq_entry(workspace, &lesson, page),
            EraseLessonWork => workspace.session_mut()?.erase_lesson_work(),
            RemoveLesson(lesson) => return self.remove_lesson(lesson),

            SaveAs { name, may_replace } => {
                return save_as::request_write(workspace, &name, may_replace);
            }
            OpenSavedRun(stem) => return Ok(FollowUp::Effect(Effect::OpenSavedRun(stem))),
            DeleteSavedRun(stem) => return Ok(FollowUp::Effect(Effect::DeleteSavedRun(stem))),

            Open(menu) => self.open_menu(menu)?,
            OpenHelp(page) => self.overlays.open(HelpScreen::new(page)),
            ChangeFileName(name) => self.overlays.open(menus::file_name_prompt(&name, workspace)?),
            AskToEraseLessonWork => self.overlays.open(erase_lesson_work_picker()),
            AskToRemoveLesson(lesson) => self.overlays.open(remove_lesson_picker(lesson)),
            AskToDeleteRun(stem) => self.ask_to_delete_run(&stem),
            ReturnToSavedRuns => self.return_to_saved_runs()?,
            AskReachQuestion(question) => return self.ask_reach_question(&question),
            Search(goal) => self.overlays.open(menus::search_overlay(goal, workspace.session()?)?),

            NextPanel => self.panel.cycle_tab(Next),
            PreviousPanel => self.panel.cycle_tab(Previous),
            ShowPanel(tab) => self.panel.open_tab(tab),
            Inspect(process) => self.panel.inspect(process),
            Maximize => self.panel.toggle_maximized(),
            Cancel => self.panel.reset_size_and_scroll(),

            Notify(text) => return Ok(FollowUp::Notice(text)),
            BlankScreen => self.is_screen_blanked = true,
            Quit if workspace.sessions().is_empty() => {
                return Ok(FollowUp::Effect(workspace.save_status().quit_effect()));
            }
            Quit => self.close_sessions(Workspace::pop),
        }
        Ok(FollowUp::Nothing)
    }

    /// Passes `movement` to the home menu, the maximized panel or the session, whichever is on
    /// screen. The move may turn into another app command, which is then run. For example, the key
    /// `2` turns into the command to deliver message 2.
    fn handle_move(&mut self, movement: Move) -> UpdateResult {
        let Some(session) = self.session() else {
            let command = self.home.handle_move(movement, self.workspace.library())?;
            return command.map_or(Ok(FollowUp::Nothing), |command| self.update(command));
        };
        if let Some(direction) = movement.vertical_direction()
            && self.panel.size() == PanelSize::Maximized
        {
            self.panel.scroll_by(direction.sign().into());
            return Ok(FollowUp::Nothing);
        }
        let has_session_below = self.workspace.sessions().len() > 1;
        match session.command_for_move(movement, has_session_below)? {
            Some(command) => self.update(command),
            None => {
                let animates_plots = !self.settings.no_animation;
                Ok(self.workspace.session_mut()?.handle_move(movement, animates_plots)?.into())
            }
        }
    }

    fn toggle_timed_mode(&mut self) -> UpdateResult {
        // A leader can't be added once the run is timed. So if the lesson's page has only one
        // leader, add a second one now.
        let follow_up = self.workspace.change_run_with_rival(autoplay::toggle_timed_mode)?;
        if self.is_timed() {
            self.panel.select_tab(PanelTab::Costs);
        }
        Ok(follow_up)
    }

    fn apply_options(&mut self, values: &OptionsMenuValues) -> UpdateResult {
        let was_timed = self.is_timed();
        let follow_up = options::apply(&mut self.workspace, values)?;
        self.shows_outcome = values.shows_outcome;
        if self.is_timed() && !was_timed {
            self.panel.select_tab(PanelTab::Costs);
        }
        Ok(follow_up)
    }

    fn open_menu(&mut self, menu: Menu) -> Result<(), InputError> {
        let history = self.overlays.command_history();
        let overlay = menus::overlay_for(
            menu,
            &self.workspace,
            self.input_device,
            self.settings.is_in_browser,
            self.shows_outcome,
            history,
        )?;
        let check = |session: &Session| check_task_allows(&menu.into(), &session.scene_input());
        match self.session().map_or(Ok(()), check) {
            Ok(()) => self.overlays.open(overlay),
            Err(reason) => self.overlays.open_refused(overlay, &reason),
        }
        if let Menu::Target(targeted_command) = menu
            && let Targets::Messages { .. } = targeted_command.targets
        {
            self.workspace.session_mut()?.set_choosing_messages_by_hand(true);
        }
        Ok(())
    }

    /// Starts a search for a counterexample that continues the run on screen. If there is no point
    /// in searching, opens the stored counterexample.
    fn open_counterexample(&mut self) -> UpdateResult {
        let Some(search) = open::counterexample_search(&self.workspace)? else {
            return open::stored_counterexample(&mut self.workspace);
        };
        self.overlays.open(Overlay::Search(Search::Counterexample(Box::new(search))));
        // Most searches end in their first time slice. Run that slice now, so that the search's
        // status line doesn't flash on screen.
        match self.overlays.advance_search() {
            Some(result) => self.show_search_result(result),
            None => Ok(FollowUp::Nothing),
        }
    }

    /// Passes `question` to the model checker. On the home screen, first opens a sandbox for it.
    fn ask_reach_question(&mut self, question: &str) -> UpdateResult {
        if self.session().is_none() {
            self.update(AppCommand::NewSandbox)?;
        }
        let state = self.workspace.session()?.run().state();
        let search = self.overlays.enter_reach_question(question, state)?;
        search.map_or(Ok(FollowUp::Nothing), |search| self.update(search))
    }

    fn remove_lesson(&mut self, lesson: Arc<Lesson>) -> UpdateResult {
        self.workspace.remove_lesson(&lesson.id);
        self.open_menu(Menu::Lessons)?;
        self.notify(format!("Removed \"{}\".", lesson.title));
        Ok(FollowUp::Effect(Effect::DeleteLesson(lesson)))
    }

    fn ask_to_delete_run(&mut self, file_stem: &str) {
        if let Some(run) = self.workspace.library().find_run(file_stem) {
            self.overlays.open(delete_run_picker(run));
        }
    }

    fn return_to_saved_runs(&mut self) -> Result<(), InputError> {
        let list = saved_run_picker(&self.workspace)?;
        self.overlays.return_to_saved_runs(list);
        Ok(())
    }

    /// Calls `close`, which ends one or all sessions, and also closes the panel and the overlay.
    fn close_sessions(&mut self, close: fn(&mut Workspace)) {
        if let Some(first_opened) = self.workspace.sessions().first() {
            self.home.select_item_to_reopen_session(first_opened);
        }
        close(&mut self.workspace);
        self.panel.reset_size_and_scroll();
        self.overlays.close();
    }
}

/// Information from the caller: files, the outcomes of effects, and the layout of the screen.
impl App {
    /// Opens `session` in place of any that are open.
    #[must_use]
    pub fn open(&mut self, session: Session) -> Vec<Effect> {
        self.handle_input(|app| Ok(app.close_all_and_open(session)))
    }

    /// Opens a new sandbox in timed mode, in place of any open sessions.
    #[must_use]
    pub fn open_timed_sandbox(&mut self) -> Vec<Effect> {
        self.handle_input(|app| {
            // Turn timed mode on before opening the sandbox. Turning it on afterwards would count
            // as a change, and the sandbox would be saved.
            let mut sandbox = Session::default_sandbox();
            let follow_up = sandbox.change_free_play(autoplay::toggle_timed_mode)?;
            app.close_all_and_open(sandbox);
            app.panel.open_tab(PanelTab::Costs);
            Ok(follow_up)
        })
    }

    /// Opens the saved run `file_stem` in response to [`Effect::OpenSavedRun`]. `text` is the
    /// contents of its file.
    ///
    /// `has_exclusive_access` means that no other window can write the file. If it is `false`, or
    /// if only part of the run can be loaded, changes are saved to a copy.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if nothing can be opened. The sessions then stay as they are.
    pub fn open_saved_run(
        &mut self,
        file_stem: &str,
        text: &str,
        has_exclusive_access: bool,
    ) -> Result<Vec<Effect>, FileError> {
        let (session, error) = self.workspace.load_run(file_stem, text, has_exclusive_access)?;
        Ok(self.handle_input(|app| {
            let reminder = session.free_play().and_then(unsafe_settings_reminder);
            app.close_all_and_open(session);
            // Mention any unreadable runs, because one of them may be the run that the user meant
            // to resume.
            let unreadable_runs =
                app.workspace.library().unreadable_runs_notice().filter(|_| has_exclusive_access);
            Ok(error.map(|error| error.to_string()).or(reminder).or(unreadable_runs).into())
        }))
    }

    /// Opens `text`, the contents of the lesson or scenario file `name`. The app never saves to
    /// that file automatically. A lesson opens exactly where the user left off.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if nothing can be opened. The sessions then stay as they are.
    pub fn open_file_contents(&mut self, name: &str, text: &str) -> Result<Vec<Effect>, FileError> {
        if !is_lesson_source(text) {
            return self.open_saved_run(name, text, false);
        }
        let (session, warning) = self.workspace.load_lesson(name, text)?;
        Ok(self.handle_input(|app| {
            Ok(match (warning, app.close_all_and_open(session)) {
                (None, follow_up) => follow_up,
                (Some(warning), FollowUp::Notice(text)) => FollowUp::Notice(warning + " " + &text),
                (Some(warning), FollowUp::Nothing | FollowUp::Effect(_)) => {
                    FollowUp::Notice(warning)
                }
            })
        }))
    }

    fn close_all_and_open(&mut self, session: Session) -> FollowUp {
        let notice = if session.free_play().is_some_and(FreePlay::is_blank) {
            self.workspace.library().unreadable_runs_notice()
        } else {
            session.opening_notice()
        };
        self.close_sessions(Workspace::close_all);
        if session.opens_with_plot() {
            self.panel.open_tab(PanelTab::Costs);
        }
        self.workspace.push(session);
        if self.is_timed() {
            self.panel.select_tab(PanelTab::Costs);
        }
        notice.into()
    }

    /// Closes every session.
    #[must_use]
    pub fn go_home(&mut self) -> Vec<Effect> {
        self.handle_input(|app| {
            app.close_sessions(Workspace::close_all);
            Ok(FollowUp::Nothing)
        })
    }

    /// Moves the session on screen to a frame or step, as [`Session::seek`] does.
    pub fn seek(&mut self, position: usize) {
        if let Ok(session) = self.workspace.session_mut() {
            session.seek(position);
        }
    }

    /// Replaces the open lesson with a new version of its file, and stays on the same page. If the
    /// new version has an error, keeps the old version open and shows the error.
    ///
    /// Any saves stay queued, and are returned with the effects of the next input or tick.
    pub fn reload_lesson(&mut self, lesson: Result<Lesson, FileError>) {
        self.notice = Notice::default();
        if let Some(text) = self.workspace.reload_lesson(lesson) {
            self.notify(text);
        }
    }

    /// Returns the effects that save all unsaved work. Call it before the program ends.
    #[must_use]
    pub fn take_effects_to_save_now(&mut self) -> Vec<Effect> {
        self.workspace.save_if_changed();
        self.workspace.take_effects()
    }

    /// Returns the effects that save the session on screen, even if it has not changed.
    #[must_use]
    pub fn save_even_if_unchanged(&mut self) -> Vec<Effect> {
        self.workspace.mark_unsaved();
        self.take_effects_to_save_now()
    }

    /// Stops saving to the file `file_stem`. Call this when another window has written to that
    /// file. If the run is open in this window, its changes are saved to a new file from now on.
    pub fn stop_saving_to_run_file(&mut self, file_stem: &str) {
        self.workspace.stop_saving_to_run_file(file_stem);
    }

    /// Tells the user the outcome of an effect. If the outcome requires a decision, such as whether
    /// to replace a file, also opens a prompt for that decision.
    #[must_use]
    pub fn handle_outcome(&mut self, outcome: EffectOutcome) -> Vec<Effect> {
        match outcome {
            EffectOutcome::RunDeleted(file_stem) => self.finish_deleting_run(&file_stem),
            EffectOutcome::FileWritten { path, notice } => {
                return self
                    .handle_input(|app| save_as::finish_write(&mut app.workspace, &path, &notice));
            }
            EffectOutcome::FileHoldsRun { path, full_path } => {
                self.overlays.open(replace_file_picker(&path));
                self.notify(format!("{full_path} already exists."));
            }
            EffectOutcome::FileNotReplaceable { path, reason } => {
                if let Ok(prompt) = menus::file_name_prompt(&path, &self.workspace) {
                    self.overlays.open(prompt);
                }
                self.notify(format!("Choose another name: {path} {reason}."));
            }
            EffectOutcome::QuitWouldLoseWork(error) => {
                let warning = self.workspace.save_status_mut().warn_before_quitting(error);
                self.update_open_list_of_runs();
                self.show_failure(warning);
            }
            EffectOutcome::Failed(reason) => self.show_failure(reason),
        }
        Vec::new()
    }

    fn show_failure(&mut self, text: String) {
        self.notify(text);
        self.is_screen_blanked = false;
    }

    fn finish_deleting_run(&mut self, file_stem: &str) {
        if let Some(run) = self.workspace.library().find_run(file_stem) {
            self.notice = Notice::new(format!("Deleted \"{}\".", run.label()));
        }
        self.forget_run(file_stem);
        // This fails if no saved run is left. The home menu then stays on screen.
        _ = self.return_to_saved_runs();
    }

    /// Records that the saved run `file_stem` is gone.
    pub fn forget_run(&mut self, file_stem: &str) {
        self.workspace.forget_run(file_stem);
    }

    /// Records `data`, which another window has saved. Progress in the open lesson replaces this
    /// window's progress. To keep any unsaved work, the caller must first merge it into `data`.
    pub fn receive_other_windows_data(&mut self, data: &SaveData) {
        self.workspace.receive_other_windows_data(data);
    }

    /// Sets [`Self::save_error`], and tells the user when saving starts to fail and when it works
    /// again. Returns `true` if the error has changed.
    pub fn announce_if_save_error_changed(&mut self, error: Option<String>) -> bool {
        if error.as_deref() == self.save_error() {
            return false;
        }
        if let Some(notice) = self.workspace.save_status_mut().update_error(error) {
            self.notify(notice);
        }
        self.update_open_list_of_runs();
        true
    }

    /// Records that every [`Effect::Save`] so far has been written, except those of `files`. While
    /// saving fails, the lists of runs mark these files as not saved.
    pub fn set_unwritten_files(&mut self, files: BTreeSet<SaveFileKey>) {
        if self.workspace.save_status_mut().set_unwritten(files) {
            self.update_open_list_of_runs();
        }
    }

    fn update_open_list_of_runs(&mut self) {
        if let Some(list) = self.overlays.picker_mut() {
            update_run_statuses(list, &self.workspace);
        }
    }

    /// Shows `text` until the next key press.
    pub fn notify(&mut self, text: impl Into<String>) {
        self.notice = Notice::new(self.with_key_names(&text.into()));
    }

    /// Sets the current time in seconds since the Unix epoch. The app has no clock of its own.
    pub const fn set_unix_time(&mut self, seconds: u64) {
        self.workspace.set_unix_time(seconds);
    }

    /// Turns the animation of steps and plots on or off.
    pub const fn set_animation(&mut self, is_on: bool) {
        self.settings.no_animation = !is_on;
    }

    /// Sets whether the screen is drawn with ASCII characters only. See [`Self::spell_keys`].
    pub const fn set_ascii(&mut self, is_ascii: bool) {
        self.is_ascii = is_ascii;
    }

    /// Sets the input device. It determines whether on-screen text refers to keys or to a phone's
    /// buttons.
    pub const fn set_input_device(&mut self, device: InputDevice) {
        self.input_device = device;
    }

    /// Records how the panel fit on the screen in the last redraw. `scroll` is the panel's scroll
    /// offset, which the widget has clamped to the length of its contents.
    pub const fn set_panel_fit_and_scroll(&mut self, fit: PanelFit, scroll: isize) {
        self.panel.set_fit_and_scroll(fit, scroll);
    }

    /// Records whether the last redraw cut off the end of the notice, in which case ↓ scrolls it.
    pub const fn set_notice_cut_off(&mut self, is_cut_off: bool) {
        self.notice.set_cut_off(is_cut_off);
    }
}

/// Accessors. None of them changes the app.
impl App {
    /// Returns the settings that the app was launched with.
    pub const fn settings(&self) -> &LaunchSettings {
        &self.settings
    }

    /// Returns the input device. It determines whether on-screen text refers to keys or to a
    /// phone's buttons.
    pub const fn input_device(&self) -> InputDevice {
        self.input_device
    }

    /// Returns the library and the open sessions.
    pub const fn workspace(&self) -> &Workspace {
        &self.workspace
    }

    /// Returns the reason why saving currently fails, or `None` if saving works.
    pub fn save_error(&self) -> Option<&str> {
        self.workspace.save_status().error()
    }

    /// Returns the home menu, which is on screen while no session is open.
    pub const fn home(&self) -> &Home {
        &self.home
    }

    /// Returns the session on screen.
    pub fn session(&self) -> Option<&Session> {
        self.workspace.sessions().last()
    }

    /// Returns the text of the header line.
    pub fn heading(&self) -> Heading {
        self.session().map_or_else(
            || Heading { title: "Paxoscope".to_owned(), ..Heading::default() },
            Session::heading,
        )
    }

    /// Returns the text of the lesson on screen.
    pub fn text_panel(&self) -> Option<TextPanel> {
        self.session()?.guide().map(text_panel)
    }

    /// Returns every text panel that the lesson's page can show below its current picture, each
    /// with its vote grid. The layout leaves room for the tallest panel.
    pub fn page_texts(&self) -> Vec<(TextPanel, Option<VoteGrid>)> {
        let guide = self.session().and_then(Session::guide);
        guide.map(page_texts).unwrap_or_default()
    }

    /// Returns the text of the notice, which is shown until the next key press.
    pub fn notice(&self) -> Option<&str> {
        self.notice.text()
    }

    /// Returns the vote grid of the [notice](Self::notice), if it has one. The grid shows the votes
    /// in a `reach` question that the model checker has answered with "No".
    pub const fn unreachable_votes(&self) -> Option<&VoteGrid> {
        self.notice.unreachable_votes()
    }

    /// Returns the open menu or prompt.
    pub const fn overlay(&self) -> Option<&Overlay> {
        self.overlays.current()
    }

    /// Returns the state of the panel.
    pub const fn panel_state(&self) -> &PanelState {
        &self.panel
    }

    /// Returns `true` if the last key or click was refused. [`Self::notice`] then says why.
    pub const fn was_last_input_refused(&self) -> bool {
        self.notice.is_rejection()
    }

    /// Returns `true` if the presenter has blanked the screen.
    pub const fn is_screen_blanked(&self) -> bool {
        self.is_screen_blanked
    }

    /// Returns the current run's scene. It includes a prompt's selection, and the animation of any
    /// messages that were just sent.
    pub fn scene(&self) -> Option<Scene<'_>> {
        Some(Scene::of(&self.scene_input()?))
    }

    /// Returns the scene to draw. This is [`Self::scene`], except while the animation shows the
    /// last step's message traveling to its receiver. During that time, it is the scene before the
    /// step.
    pub fn scene_to_draw(&self) -> Option<Scene<'_>> {
        let after = self.scene_input()?;
        let input = self.animator.scene_input_before_arrival(&after).unwrap_or(after);
        Some(Scene::of(&input))
    }

    fn scene_input(&self) -> Option<SceneInput<'_>> {
        let mut input = self.session()?.scene_input();
        if let Some(Overlay::TargetPrompt(prompt)) = self.overlay() {
            input.selection = Some(prompt.selection(self.input_device));
        }
        input.motion = self.animator.leaving_motion();
        input.shows_outcome = self.shows_outcome;
        Some(input)
    }

    /// Returns the status lines below the cluster of `scene`, in order.
    pub fn status_lines(&self, scene: Option<&Scene<'_>>) -> Vec<StatusLine> {
        let explanation =
            self.overlays.explanation_lines(self.input_device, self.settings.is_in_browser, scene);
        let explanation_line = |text: &String| {
            StatusLine::new(StatusLineTopic::Explanation, self.with_key_names(text))
        };
        let mut lines = match scene {
            Some(scene) if explanation.is_empty() => self.narration_of(scene),
            Some(_) | None => explanation.iter().map(explanation_line).collect(),
        };
        if let Some(frame) = self.session().and_then(Session::frame)
            && frame.shows_student_result()
            && self.overlay().is_none()
        {
            let advice = self.settings.how_to_hand_in(&frame.lesson, self.save_error().is_none());
            lines.push(StatusLine::new(StatusLineTopic::Explanation, advice));
        }
        let notice = self.notice.scrolled_text().or_else(|| self.workspace.failed_reload_notice());
        lines.retain(|line| Some(&line.text) != notice.as_ref());
        lines.extend(notice.map(|notice| StatusLine::new(StatusLineTopic::Notice, notice)));
        lines
    }

    /// Returns only the status lines that come from `scene`, not from an overlay or a notice.
    pub fn narration_of(&self, scene: &Scene<'_>) -> Vec<StatusLine> {
        let lines = scene.narration.iter();
        lines
            .map(|line| StatusLine { text: self.with_key_names(&line.text), ..line.clone() })
            .collect()
    }

    /// Returns the display text for `keys`, such as `↑↓`. In ASCII mode, the arrows are spelled out
    /// as words, because `<`, `>` and `v` would be mistaken for other keys.
    pub fn spell_keys(&self, keys: &str) -> String {
        const WORDS: [(&str, &str); 6] = [
            ("↑↓", "Up/Down"),
            ("←→", "Left/Right"),
            ("↑", "Up"),
            ("↓", "Down"),
            ("←", "Left"),
            ("→", "Right"),
        ];
        let words = if self.is_ascii { &WORDS[..] } else { &[] };
        words.iter().fold(keys.to_owned(), |keys, (arrows, word)| keys.replace(arrows, word))
    }

    /// Replaces each `<kbd>…</kbd>` in `text` with the name of that key.
    fn with_key_names(&self, text: &str) -> String {
        replace_keys(text, |key| self.name_of_key(key))
    }

    /// Returns the name of `key` for use in a sentence. On a phone, that is the label of its
    /// button.
    fn name_of_key(&self, key: Key) -> String {
        let (InputDevice::Touch, Some(command)) = (self.input_device, AppCommand::from_key(key))
        else {
            return self.spell_keys(&key.to_string());
        };
        let on_screen = self.key_hints().into_iter().find(|hint| hint.key == key);
        let hint = on_screen.unwrap_or_else(|| KeyHint::new(command));
        format!("“{}”", hint.label)
    }

    /// Returns the keys of the key bar, the most important first.
    pub fn key_hints(&self) -> Vec<KeyHint> {
        match (self.overlays.key_hints(self.input_device), self.session()) {
            (Some(hints), _) => hints,
            (None, Some(_)) if self.unreachable_votes().is_some() => {
                vec![KeyHint::new(AppCommand::Cancel)]
            }
            (None, Some(session)) => session_key_hints(session, &self.workspace),
            (None, None) => {
                let mut hints = self.home.key_hints(self.workspace.library());
                if !self.settings.is_in_browser {
                    hints.push(KeyHint::new(AppCommand::Quit));
                }
                hints
            }
        }
    }

    /// Returns `true` if the screen is changing without input. The caller must then call
    /// [`Self::tick`] for every redraw.
    pub fn needs_frequent_ticks(&self) -> bool {
        self.is_playing_or_searching() || self.animator.is_running()
    }

    /// Returns `true` during autoplay, a plot's animation or a search. The animation of a step
    /// doesn't count, because its outcome is already known.
    pub fn is_playing_or_searching(&self) -> bool {
        let is_playing = !self.is_session_covered()
            && self.session().is_some_and(Session::changes_without_input);
        is_playing || self.is_searching()
    }

    /// Returns `true` while the model checker is answering a question, looking for a
    /// counterexample, or checking whether a move in a task was a mistake.
    pub fn is_searching(&self) -> bool {
        if self.is_session_covered() {
            return matches!(self.overlay(), Some(Overlay::Search(_)));
        }
        self.session()
            .is_some_and(|session| session.has_open_task() && session.changes_without_input())
    }

    /// Returns `true` while an overlay, a notice's popup or the blank screen covers the session.
    /// Time doesn't pass for a covered session.
    const fn is_session_covered(&self) -> bool {
        self.overlay().is_some() || self.unreachable_votes().is_some() || self.is_screen_blanked
    }

    /// Returns `true` if a phone shows the panel in place of a lesson's text.
    fn is_text_hidden_by_panel(&self) -> bool {
        let is_in_lesson = self.session().and_then(Session::guide).is_some();
        is_in_lesson && self.input_device == InputDevice::Touch && self.panel.can_close()
    }

    fn finding_if_at_start(&self) -> Option<String> {
        self.session()?.free_play()?.finding_if_at_start().map(str::to_owned)
    }

    fn is_timed(&self) -> bool {
        self.session().and_then(Session::free_play).is_some_and(FreePlay::is_timed)
    }
}
