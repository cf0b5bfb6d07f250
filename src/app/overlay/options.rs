//! The options menu: cluster size, timing, display and protocol variants.

use std::time::Duration;

use strum::VariantArray;

use crate::app::direction::CycleDirection;
use crate::app::key::Key;
use crate::app::keymap::Intent;
use crate::app::{AppEvent, InputError, UpdateResult};
use crate::narration::Wording;
use crate::protocol::{Cluster, ProtocolConfig, StableField};
use crate::sim::format::format_count;
use crate::sim::{BackOff, ConfigOption, Machine, OptionChange, TimingSettings};

/// Menu limits keep the cluster within the smallest screen. Command-line flags allow larger ones.
const MAX_ACCEPTORS: u8 = 9;
const MAX_PER_OTHER_ROLE: u8 = 5;

/// Display settings that apply to every screen.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(in crate::app) struct DisplayPreferences {
    /// The user's wording override, or `None` to use the lesson's default.
    pub wording: Option<Wording>,
    /// Whether the Next line reveals the outcome of the step.
    pub shows_outcome: bool,
    /// Whether messages that can no longer have an effect are drawn.
    pub shows_stale_messages: bool,
}

/// Everything that the options menu can change.
#[derive(Clone, PartialEq, Debug)]
pub(in crate::app) struct RunOptions {
    /// The size of the cluster.
    pub cluster: Cluster,
    /// The protocol variants.
    pub config: ProtocolConfig,
    /// Whether timed mode is on, so that the virtual clock schedules the steps.
    pub is_timed: bool,
    /// The settings of timed mode, which are remembered while it is off.
    pub timing: TimingSettings,
    /// Whether a client submits a command that replaces an acceptor with a standby.
    pub requests_reconfiguration: bool,
    /// The display settings.
    pub preferences: DisplayPreferences,
}

/// A row of the options menu.
pub struct OptionRow {
    /// The heading above it.
    pub group: &'static str,
    /// The name of the option.
    pub label: String,
    /// Its value.
    pub value: String,
}

/// The options menu, including its pending changes.
pub struct OptionsMenu {
    /// The index of the selected row.
    pub selected: usize,
    settings: Vec<MenuSetting>,
    original_cluster: Cluster,
    draft: RunOptions,
}

#[derive(Clone, Copy)]
enum MenuSetting {
    Acceptors,
    Leaders,
    Replicas,
    Clients,
    Standby,
    Colocated,
    Reconfigure,
    Timed,
    Delay,
    Jitter,
    Loss,
    SlowNode,
    BackOff,
    Timeout,
    PingInterval,
    Seed,
    Outcome,
    StaleMessages,
    Window,
    Variant(&'static ConfigOption),
    Stable(StableField),
}

impl OptionsMenu {
    pub(in crate::app) fn new(options: RunOptions) -> Self {
        use MenuSetting as S;
        #[rustfmt::skip]
        let mut settings = vec![
            S::Acceptors, S::Leaders, S::Replicas, S::Clients, S::Colocated, S::Standby, S::Reconfigure,
            S::Timed, S::Delay, S::Jitter, S::Loss, S::SlowNode, S::BackOff, S::Timeout, S::PingInterval, S::Seed,
            S::Outcome, S::StaleMessages, S::Window,
        ];
        settings.extend(ConfigOption::ALL.iter().map(S::Variant));
        settings.extend(StableField::ALL.iter().copied().map(S::Stable));
        Self {
            selected: 0,
            settings,
            original_cluster: options.cluster,
            draft: options,
        }
    }

    /// Returns the rows of the menu.
    pub fn rows(&self) -> Vec<OptionRow> {
        let row = |setting: &MenuSetting| OptionRow {
            group: setting.group_heading(),
            label: setting.label(),
            value: setting.format_value(&self.draft),
        };
        self.settings.iter().map(row).collect()
    }

    pub(super) fn handle_key(&mut self, key: Key) -> UpdateResult {
        let setting = self.settings[self.selected];
        let len = self.settings.len();
        match Intent::from_key(key) {
            Some(Intent::Up) => {
                self.selected = CycleDirection::Previous.neighbor_index(self.selected, len);
            }
            Some(Intent::Down) => {
                self.selected = CycleDirection::Next.neighbor_index(self.selected, len);
            }
            Some(Intent::Forward | Intent::Step | Intent::Faster) => {
                setting.step_value(&mut self.draft, CycleDirection::Next);
            }
            Some(Intent::Back | Intent::Slower) => {
                setting.step_value(&mut self.draft, CycleDirection::Previous);
            }
            Some(Intent::Confirm) => {
                return Ok(Some(AppEvent::ApplyOptions(Box::new(self.draft.clone()))));
            }
            _ => return Err(InputError::OverlayIsOpen),
        }
        Ok(None)
    }

    pub(super) fn select_row(&mut self, row: usize) {
        self.selected = row.min(self.settings.len() - 1);
    }

    pub(super) fn explain_selected_setting(&self) -> Vec<String> {
        let mut sentences = vec![self.settings[self.selected].help_text(&self.draft)];
        if self.draft.cluster != self.original_cluster {
            sentences
                .push("Enter starts a new run. The current one stays in the jump list.".to_owned());
        }
        sentences
    }
}

impl MenuSetting {
    const fn group_heading(self) -> &'static str {
        match self {
            Self::Acceptors | Self::Leaders | Self::Replicas | Self::Clients | Self::Colocated => {
                "Cluster"
            }
            Self::Standby | Self::Reconfigure => "Reconfiguration",
            Self::Outcome | Self::StaleMessages => "Display",
            Self::Window | Self::Variant(_) => "Protocol",
            Self::Stable(_) => "Stable storage",
            _ => "Timed mode",
        }
    }

    fn label(self) -> String {
        let label = match self {
            Self::Acceptors => "Acceptors",
            Self::Leaders => "Leaders",
            Self::Replicas => "Replicas",
            Self::Clients => "Clients",
            Self::Colocated => "Co-located roles",
            Self::Standby => "Standby acceptors",
            Self::Reconfigure => "Replace an acceptor",
            Self::Timed => "Timed mode",
            Self::Delay => "Delay",
            Self::Jitter => "Jitter",
            Self::Loss => "Loss",
            Self::SlowNode => "Slow node",
            Self::BackOff => "Back-off",
            Self::Timeout => "Base timeout",
            Self::PingInterval => "Ping every",
            Self::Seed => "Seed",
            Self::Outcome => "Outcome of next step",
            Self::StaleMessages => "Stale messages",
            Self::Window => "window",
            Self::Variant(option) => option.name,
            Self::Stable(field) => field.name(),
        };
        label.to_owned()
    }

    fn format_value(self, options: &RunOptions) -> String {
        let RunOptions {
            cluster,
            config,
            timing,
            preferences,
            ..
        } = options;
        let either = |condition, yes: &str, no: &str| if condition { yes } else { no }.to_owned();
        let millis = |duration: Duration| format!("{} ms", duration.as_millis());
        match self {
            Self::Acceptors => cluster.acceptors.to_string(),
            Self::Leaders => cluster.leaders.to_string(),
            Self::Replicas => cluster.replicas.to_string(),
            Self::Clients => cluster.clients.to_string(),
            Self::Standby => cluster.standby.to_string(),
            Self::Reconfigure => either(options.requests_reconfiguration, "yes", "no"),
            Self::Colocated => either(cluster.is_colocated, "on", "off"),
            Self::Timed => either(options.is_timed, "on", "off"),
            Self::Delay => millis(timing.delay),
            Self::Jitter => format!("± {}", millis(timing.jitter)),
            Self::Loss => format!("{}%", timing.loss_percent),
            Self::SlowNode => timing
                .slow
                .first()
                .map_or("none".to_owned(), ToString::to_string),
            Self::BackOff => timing.back_off.to_string(),
            Self::Timeout => millis(timing.timeout),
            Self::PingInterval => millis(timing.ping_interval),
            Self::Seed => timing.seed.to_string(),
            Self::Outcome => either(preferences.shows_outcome, "shown", "hidden"),
            Self::StaleMessages => either(preferences.shows_stale_messages, "shown", "hidden"),
            Self::Window => config.window.to_string(),
            Self::Variant(option) => option.value_in(config).to_string(),
            Self::Stable(field) => either(config.stable.contains(&field), "on disk", "lost"),
        }
    }

    /// Changes the value by one notch.
    fn step_value(self, options: &mut RunOptions, direction: CycleDirection) {
        let RunOptions {
            cluster,
            config,
            timing,
            preferences,
            is_timed,
            requests_reconfiguration,
        } = options;
        let count = |value: u8, min, max: u8| {
            value
                .saturating_add_signed(direction.sign())
                .clamp(min, max.max(value))
        };
        let millis = |value, notches| adjacent_preset_duration(value, notches, direction);
        match self {
            Self::Acceptors | Self::Leaders | Self::Replicas if cluster.is_colocated => {
                *cluster = Cluster::colocated(
                    count(cluster.acceptors, 1, MAX_PER_OTHER_ROLE),
                    cluster.clients,
                );
            }
            Self::Acceptors => cluster.acceptors = count(cluster.acceptors, 1, MAX_ACCEPTORS),
            Self::Leaders => cluster.leaders = count(cluster.leaders, 1, MAX_PER_OTHER_ROLE),
            Self::Replicas => cluster.replicas = count(cluster.replicas, 1, MAX_PER_OTHER_ROLE),
            Self::Clients => cluster.clients = count(cluster.clients, 1, MAX_PER_OTHER_ROLE),
            Self::Standby | Self::Reconfigure if cluster.is_colocated => {}
            Self::Standby => cluster.standby = count(cluster.standby, 0, 3),
            Self::Reconfigure => {
                *requests_reconfiguration ^= true;
                cluster.standby = cluster.standby.max(u8::from(*requests_reconfiguration));
            }
            Self::Colocated if cluster.is_colocated => cluster.is_colocated = false,
            Self::Colocated => *cluster = Cluster::colocated(cluster.acceptors, cluster.clients),
            Self::Timed => *is_timed ^= true,
            Self::Delay => timing.delay = millis(timing.delay, &[10, 20, 50, 100, 200, 500, 1000]),
            Self::Jitter => timing.jitter = millis(timing.jitter, &[0, 5, 10, 20, 50, 100, 200]),
            Self::Loss => {
                timing.loss_percent = timing
                    .loss_percent
                    .saturating_add_signed(5 * direction.sign())
                    .min(50);
            }
            Self::SlowNode => {
                let machines: Vec<_> = [None]
                    .into_iter()
                    .chain(Machine::all(*cluster).map(Some))
                    .collect();
                let slow = cycle_to_neighbor(&machines, timing.slow.first().copied(), direction);
                timing.slow = slow.into_iter().collect();
            }
            Self::BackOff => {
                timing.back_off = cycle_to_neighbor(BackOff::VARIANTS, timing.back_off, direction);
            }
            Self::Timeout => {
                timing.timeout = millis(timing.timeout, &[100, 200, 500, 1000, 2000, 5000, 10_000]);
            }
            Self::PingInterval => {
                timing.ping_interval =
                    millis(timing.ping_interval, &[50, 100, 200, 500, 1000, 2000]);
            }
            Self::Seed => timing.seed = timing.seed.saturating_add_signed(direction.sign().into()),
            Self::Outcome => preferences.shows_outcome ^= true,
            Self::StaleMessages => preferences.shows_stale_messages ^= true,
            Self::Window => {
                config.window = config
                    .window
                    .saturating_add_signed(direction.sign().into())
                    .max(1);
            }
            Self::Variant(option) => {
                let values: Vec<_> = option.values().collect();
                let value = cycle_to_neighbor(&values, option.value_in(config), direction);
                OptionChange::Select(value).apply_to(config);
            }
            Self::Stable(field) => config.stable = &config.stable ^ &[field].into(),
        }
        *requests_reconfiguration &= cluster.standby > 0;
        timing.jitter = timing.jitter.min(timing.delay);
        timing.slow.retain(|machine| machine.exists_in(*cluster));
    }

    fn help_text(self, options: &RunOptions) -> String {
        let sentence = match self {
            Self::Acceptors => return describe_quorums(options.cluster, &options.config),
            Self::Stable(StableField::ReplicaProposals) => {
                "Whether a replica's proposals survive a crash. Safety does not require it."
            }
            Self::Stable(field) => {
                return format!("In correct Paxos, {}.", field.durability_rule());
            }
            Self::Leaders => "One leader is enough for progress. Tolerating f crashes takes f + 1.",
            Self::Replicas => "Each replica keeps a copy of the log and of the key-value state.",
            Self::Clients => {
                "Clients take turns submitting commands. In timed mode they run concurrently."
            }
            Self::Standby | Self::Reconfigure if options.cluster.is_colocated => {
                "Reconfiguration is not available with co-located roles."
            }
            Self::Standby => "Spare acceptors that a reconfiguration can bring in.",
            Self::Reconfigure => {
                "Submits a command that swaps in a standby. Decided in slot s, it takes effect at slot s + window."
            }
            Self::Colocated => {
                "Each server runs a replica, a leader and an acceptor, which crash together."
            }
            Self::Timed => {
                "A virtual clock picks the steps: messages take time, and leaders time out."
            }
            Self::Delay => "The average time that a message takes.",
            Self::Jitter => "Each message's delay varies at random by up to this much.",
            Self::Loss => "The share of messages that the network drops.",
            Self::SlowNode => "Messages to and from this node take ten times as long.",
            Self::BackOff => {
                "A preempted leader retries at once, after a fixed timeout, or after one that doubles with each preemption (AIMD)."
            }
            Self::Timeout => {
                "A leader starts an election after this much silence. A short timeout preempts healthy leaders; a long one delays failover."
            }
            Self::PingInterval => "The time between a passive leader's pings to its rival.",
            Self::Seed => "The same seed gives the same delays and losses.",
            Self::Outcome => "Hide the outcome to let a class predict it.",
            Self::StaleMessages => {
                "A stale message is one whose delivery can no longer change anything."
            }
            Self::Window => {
                "A replica proposes at most this many slots beyond those it has performed."
            }
            Self::Variant(option) => option.help,
        };
        sentence.to_owned()
    }
}

fn describe_quorums(cluster: Cluster, config: &ProtocolConfig) -> String {
    let acceptors = usize::from(cluster.acceptors);
    let majority = acceptors / 2 + 1;
    let sizes = [config.phase1_quorum, config.phase2_quorum];
    let [phase1, phase2] = sizes.map(|size| size.map_or(majority, |size| size as usize));
    if [phase1, phase2] != [majority; 2] {
        return format!("A quorum is {phase1} of {acceptors} in phase 1, and {phase2} in phase 2.");
    }
    let crashes = format_count(acceptors - majority, "acceptor crash", "acceptor crashes");
    format!("A quorum is {majority} of {acceptors}, so the cluster tolerates {crashes}.")
}

/// Returns the item before or after `current` in `items`, wrapping around.
fn cycle_to_neighbor<T: Copy + PartialEq>(items: &[T], current: T, direction: CycleDirection) -> T {
    let index = items.iter().position(|item| *item == current).unwrap_or(0);
    items[direction.neighbor_index(index, items.len())]
}

/// Returns the next preset above or below `value`. `notches` holds the presets in milliseconds.
fn adjacent_preset_duration(
    value: Duration,
    notches: &[u64],
    direction: CycleDirection,
) -> Duration {
    let mut notches = notches.iter().map(|millis| Duration::from_millis(*millis));
    let next = match direction {
        CycleDirection::Previous => notches.rfind(|notch| *notch < value),
        CycleDirection::Next => notches.find(|notch| *notch > value),
    };
    next.unwrap_or(value)
}
