//! The animation of a step: its message arrives, the receiver changes, and the replies leave.
//!
//! The step has already been applied to the run when its animation starts. The animation only
//! delays what is drawn.

use std::time::Duration;

use super::session::Session;
use super::session::guide::Guide;
use crate::engine::protocol::ProcessId;
use crate::engine::timeline::RunTree;
use crate::tui::scene::picture::Motion;
use crate::tui::scene::{
    MainContent, SceneInput, just_sent_messages, main_content, shown_delivery,
};

/// The time that an acceptor's reply takes to travel across the screen to its leader.
const REPLY_ARRIVAL_TIME: Duration = Duration::from_millis(240);

/// The time that any other message takes to arrive. This is shorter than for a reply, because these
/// messages are already drawn next to their receivers.
const ARRIVAL_TIME: Duration = Duration::from_millis(120);

/// The time that new messages take to move from their sender to the place where they wait.
const DEPARTURE_TIME: Duration = Duration::from_millis(280);

/// The shortest interval at which steps are animated. Faster steps, such as those from a held-down
/// key, are shown without animation.
const MIN_STEP_INTERVAL: Duration = Duration::from_millis(150);

/// Decides which steps are animated, and how far their messages have moved. It never changes a run.
#[derive(Default)]
pub(super) struct Animator {
    /// The time since the app was created.
    now: Duration,
    /// When the run on screen last advanced by a step.
    last_step_time: Option<Duration>,
    animation: Option<StepAnimation>,
}

impl Animator {
    pub(super) const fn is_running(&self) -> bool {
        self.animation.is_some()
    }

    pub(super) fn tick(&mut self, elapsed: Duration) {
        self.now += elapsed;
        self.animation.take_if(|animation| self.now >= animation.end);
    }

    pub(super) fn stop(&mut self) {
        self.animation = None;
    }

    /// Starts an animation if `session` is one step past `before`. If one key press in a lesson has
    /// taken several steps, only the last is animated.
    pub(super) fn start_if_stepped(&mut self, before: StepAndFrame, session: &Session) {
        if !StepAndFrame::of(session).is_one_step_after(before) {
            return;
        }
        self.animation = match self.last_step_time.replace(self.now) {
            Some(time) if self.now < time + MIN_STEP_INTERVAL => None,
            _ => StepAnimation::new(session, self.now),
        };
    }

    /// While the last step's message is still traveling, returns a scene input that shows the state
    /// before that step. The caller draws that input instead of `after`. Returns `None` at any
    /// other time.
    pub(super) fn scene_input_before_arrival<'a>(
        &'a self,
        after: &SceneInput<'a>,
    ) -> Option<SceneInput<'a>> {
        let animation = self.animation.as_ref().filter(|animation| self.now < animation.arrival)?;
        let elapsed = self.now.saturating_sub(animation.start);
        let duration = animation.arrival.saturating_sub(animation.start);
        let delivery = after.run.get_or_replay().last_action()?;
        let motion = Motion::ArrivingAtReceiver {
            envelope: delivery.envelope()?,
            progress: elapsed.div_duration_f32(duration),
        };
        Some(SceneInput {
            screen: after.screen,
            is_playing: after.is_playing,
            next_action: after.next_action.and(Some(delivery)),
            shows_outcome: after.shows_outcome,
            is_choosing_messages: after.is_choosing_messages,
            motion: Some(motion),
            ..SceneInput::new(animation.run_before_step.as_ref()?, after.view)
        })
    }

    /// Returns the motion of the messages that the last step sent. Returns `None` if they haven't
    /// started to leave their sender, or if no animation is running.
    pub(super) fn leaving_motion(&self) -> Option<Motion<'static>> {
        let elapsed = self.now.checked_sub(self.animation.as_ref()?.arrival)?;
        let progress = elapsed.div_duration_f32(DEPARTURE_TIME);
        Some(Motion::LeavingSender { progress })
    }
}

/// A session's position in its run and its lesson. Comparing two positions shows whether the
/// session has advanced.
#[derive(Clone, Copy)]
pub(super) struct StepAndFrame {
    step: u32,
    /// The index of the [lesson's frame](crate::lesson::LessonFrame), or `None` outside a lesson.
    frame: Option<usize>,
}

impl StepAndFrame {
    pub(super) fn of(session: &Session) -> Self {
        Self { step: session.run().step_number(), frame: session.guide().map(Guide::frame_index) }
    }

    fn is_one_step_after(self, before: Self) -> bool {
        let is_next_frame = before.frame.is_some_and(|frame| self.frame == Some(frame + 1));
        self.step == before.step + 1 || is_next_frame && self.step > before.step
    }
}

/// The animation that is running. Its times are values of [`Animator::now`].
struct StepAnimation {
    /// The run without its last step, if that step delivered a message.
    run_before_step: Option<RunTree>,
    start: Duration,
    arrival: Duration,
    end: Duration,
}

impl StepAnimation {
    /// Creates the animation of the last step of `session`, starting at `now`. Returns `None` if
    /// nothing on screen would move.
    fn new(session: &Session, now: Duration) -> Option<Self> {
        let input = &session.scene_input();
        if !matches!(main_content(input), MainContent::Cluster) {
            return None;
        }
        let delivered = shown_delivery(input);
        let arrival = match delivered.map(|envelope| envelope.from) {
            Some(ProcessId::Acceptor(_)) => now + REPLY_ARRIVAL_TIME,
            Some(_) => now + ARRIVAL_TIME,
            None => now,
        };
        let end =
            if just_sent_messages(input).is_empty() { arrival } else { arrival + DEPARTURE_TIME };
        (end > now).then(|| Self {
            run_before_step: delivered.map(|_| without_last_step(input.run.get_or_replay())),
            start: now,
            arrival,
            end,
        })
    }
}

fn without_last_step(run: &RunTree) -> RunTree {
    let mut run_before_step = run.clone();
    run_before_step.back();
    if run.steps_ahead() == 0 {
        run_before_step.clear_redo();
    }
    run_before_step
}
