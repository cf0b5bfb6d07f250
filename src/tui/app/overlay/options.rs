//! The options menu: cluster size, timing, display and protocol variants.

use std::fmt::Display;
use std::iter;
use std::time::Duration;

use strum::VariantArray;

use crate::engine::protocol::{
    Cluster, Configuration, Phase, ProtocolContext, ProtocolOption, ProtocolOptions, StableField,
};
use crate::engine::sim::{BackOff, MembershipChange, TimingSettings};
use crate::engine::wording::format_count;
use crate::tui::app::cycle::CycleDirection;
use crate::tui::app::input::{AppCommand, InputError, Key, Move, OptionsMenuValues};

/// With these limits, the cluster fits the smallest screen. Command-line flags can exceed them.
const MAX_ACCEPTORS: u8 = 9;
const MAX_PER_OTHER_ROLE: u8 = 5;
const MAX_STANDBY: u8 = 3;

const DELAY_PRESETS_MS: &[u64] = &[10, 20, 50, 100, 200, 500, 1000];
const SERVICE_PRESETS_MS: &[u64] = &[0, 1, 2, 5, 10, 20, 50];
const DISK_PRESETS_MS: &[u64] = &[0, 10, 20, 50, 100, 200, 500];
const TIMEOUT_PRESETS_MS: &[u64] = &[100, 200, 500, 1000, 2000, 5000, 10_000];
const PING_PRESETS_MS: &[u64] = &[50, 100, 200, 300, 500, 1000, 2000];

/// A row of the options menu: everything that the menu knows about one option.
pub struct OptionRow {
    /// The name of the option.
    pub label: &'static str,
    /// Its current value.
    pub value: String,
    help: String,
    adjust: OptionAdjuster,
}

/// Changes an option to its next or previous value.
type OptionAdjuster = Box<dyn Fn(&mut OptionsMenuValues, CycleDirection)>;

impl OptionRow {
    fn new(
        label: &'static str,
        value: impl Display,
        help: impl Into<String>,
        adjust: impl Fn(&mut OptionsMenuValues, CycleDirection) + 'static,
    ) -> Self {
        Self { label, value: value.to_string(), help: help.into(), adjust: Box::new(adjust) }
    }
}

/// The options menu. It edits a draft, so nothing changes until the user confirms it.
pub struct OptionsMenu {
    selected: usize,
    original: OptionsMenuValues,
    draft: OptionsMenuValues,
}

impl OptionsMenu {
    pub(crate) fn new(options: OptionsMenuValues) -> Self {
        Self { selected: 0, original: options.clone(), draft: options }
    }

    /// Returns the index of the selected row.
    pub const fn selected(&self) -> usize {
        self.selected
    }

    /// Returns the rows of the menu, each with the heading of its group.
    pub fn rows(&self) -> Vec<(&'static str, OptionRow)> {
        let draft = &self.draft;
        let groups = [
            ("Cluster", cluster_rows(draft.cluster, &draft.protocol)),
            ("Reconfiguration", reconfiguration_rows(draft)),
            ("Timed mode", timed_mode_rows(draft)),
            ("Display", vec![outcome_row(draft.shows_outcome)]),
            ("Protocol", protocol_rows(&draft.protocol)),
            ("Stable storage", stable_storage_rows(&draft.protocol)),
        ];
        groups.into_iter().flat_map(|(heading, rows)| iter::repeat(heading).zip(rows)).collect()
    }

    pub(super) fn handle_key(&mut self, key: Key) -> Result<Option<AppCommand>, InputError> {
        match AppCommand::from_key(key) {
            Some(AppCommand::Move(Move::Up)) => self.move_selection(CycleDirection::Previous),
            Some(AppCommand::Move(Move::Down)) => self.move_selection(CycleDirection::Next),
            // `Faster` and `Slower` stand for their keys here, `+` and `-`.
            Some(AppCommand::Move(Move::Forward | Move::Step) | AppCommand::Faster) => {
                self.adjust_selected_option(CycleDirection::Next);
            }
            Some(AppCommand::Move(Move::Back) | AppCommand::Slower) => {
                self.adjust_selected_option(CycleDirection::Previous);
            }
            Some(AppCommand::Move(Move::Confirm)) => {
                return Ok(Some(AppCommand::ApplyOptions(Box::new(self.draft.clone()))));
            }
            _ => return Err(InputError::OverlayIsOpen),
        }
        Ok(None)
    }

    pub(super) fn select_row(&mut self, row: usize) {
        self.selected = row.min(self.rows().len() - 1);
    }

    pub(super) fn selected_setting_explanation(&self) -> Vec<String> {
        let mut sentences = vec![self.selected_row().help];
        if self.draft.differs_in_cluster_or_quorums(&self.original) {
            let effect = if self.original.is_timed {
                "<kbd>Enter</kbd> starts afresh, because a timed run can't be replayed. The original is kept."
            } else {
                "<kbd>Enter</kbd> replays the steps so far in this cluster. The original is kept."
            };
            sentences.push(effect.to_owned());
        }
        sentences
    }

    fn selected_row(&self) -> OptionRow {
        let (_heading, row) = self.rows().swap_remove(self.selected);
        row
    }

    fn move_selection(&mut self, direction: CycleDirection) {
        self.selected = direction.neighbor_index(self.selected, self.rows().len());
    }

    fn adjust_selected_option(&mut self, direction: CycleDirection) {
        let row = self.selected_row();
        (row.adjust)(&mut self.draft, direction);
        if self.draft.cluster.is_colocated {
            self.draft.reconfiguration = None;
        }
        let (protocol, acceptors) = (&mut self.draft.protocol, self.draft.cluster.acceptors);
        // A quorum size above the number of acceptors reverts to `None`, a majority.
        for size in [&mut protocol.phase1_quorum, &mut protocol.phase2_quorum] {
            size.take_if(|size| *size > acceptors.into());
        }
    }
}

fn cluster_rows(cluster: Cluster, protocol: &ProtocolOptions) -> Vec<OptionRow> {
    vec![
        OptionRow::new(
            "Acceptors",
            cluster.acceptors,
            describe_quorums(cluster, protocol),
            role_count_adjuster(|cluster| &mut cluster.acceptors, MAX_ACCEPTORS),
        ),
        quorum_row(Phase::One, cluster, protocol),
        quorum_row(Phase::Two, cluster, protocol),
        OptionRow::new(
            "Leaders",
            cluster.leaders,
            "One leader is enough for progress. Tolerating f crashes takes f + 1.",
            role_count_adjuster(|cluster| &mut cluster.leaders, MAX_PER_OTHER_ROLE),
        ),
        OptionRow::new(
            "Replicas",
            cluster.replicas,
            "Each replica keeps a copy of the log and of the key-value state.",
            role_count_adjuster(|cluster| &mut cluster.replicas, MAX_PER_OTHER_ROLE),
        ),
        OptionRow::new(
            "Clients",
            cluster.clients,
            "Clients take turns submitting commands. In timed mode they run concurrently.",
            |draft, direction| {
                adjust_count(&mut draft.cluster.clients, 1, MAX_PER_OTHER_ROLE, direction);
            },
        ),
        OptionRow::new(
            "Colocated roles",
            if cluster.is_colocated { "on" } else { "off" },
            "Each server runs a replica, a leader and an acceptor, which crash together.",
            |OptionsMenuValues { cluster, .. }, _| {
                if cluster.is_colocated {
                    cluster.is_colocated = false;
                } else {
                    *cluster = Cluster::new_colocated(cluster.acceptors, cluster.clients);
                }
            },
        ),
    ]
}

fn quorum_row(phase: Phase, cluster: Cluster, protocol: &ProtocolOptions) -> OptionRow {
    let (label, size) = match phase {
        Phase::One => ("Phase 1 quorum", protocol.phase1_quorum),
        Phase::Two => ("Phase 2 quorum", protocol.phase2_quorum),
    };
    let value = size.map_or_else(|| "majority".to_owned(), |size| size.to_string());
    let help = describe_quorums(cluster, protocol);
    OptionRow::new(label, value, help, move |draft, direction| {
        let majority = u32::from(cluster.acceptors / 2 + 1);
        let adjusted = size.unwrap_or(majority).saturating_add_signed(direction.sign().into());
        let size =
            Some(adjusted.clamp(1, cluster.acceptors.into())).filter(|size| *size != majority);
        match phase {
            Phase::One => draft.protocol.phase1_quorum = size,
            Phase::Two => draft.protocol.phase2_quorum = size,
        }
    })
}

fn reconfiguration_rows(options: &OptionsMenuValues) -> Vec<OptionRow> {
    let change = options.reconfiguration;
    let mut rows = vec![
        OptionRow::new(
            "Standby acceptors",
            options.cluster.standby,
            "Spare acceptors that a reconfiguration can bring in.",
            |draft, direction| adjust_count(&mut draft.cluster.standby, 0, MAX_STANDBY, direction),
        ),
        OptionRow::new(
            "Reconfigure",
            change.map_or_else(|| "no".to_owned(), |change| change.to_string()),
            "Replaces one acceptor, adds all standbys, or removes two. Decided in slot s, the \
             change takes effect at slot s + window.",
            adjust_reconfiguration,
        ),
    ];
    if options.cluster.is_colocated {
        for row in &mut rows {
            "Reconfiguration is not available with colocated roles.".clone_into(&mut row.help);
            row.adjust = Box::new(|_, _| {});
        }
    }
    rows
}

/// Selects the next kind of reconfiguration, and adds the standbys that it needs.
fn adjust_reconfiguration(draft: &mut OptionsMenuValues, direction: CycleDirection) {
    let changes = MembershipChange::VARIANTS.iter().copied().map(Some);
    let choices: Vec<_> = iter::once(None).chain(changes).collect();
    draft.reconfiguration = wrapping_neighbor(&choices, draft.reconfiguration, direction);
    let standby = match draft.reconfiguration {
        Some(MembershipChange::Replace) => 1,
        Some(MembershipChange::Grow) => 2,
        Some(MembershipChange::Shrink) | None => 0,
    };
    draft.cluster.standby = draft.cluster.standby.max(standby);
}

fn timed_mode_rows(options: &OptionsMenuValues) -> Vec<OptionRow> {
    let timing = &options.timing;
    let mut rows = vec![OptionRow::new(
        "Timed mode",
        if options.is_timed { "on" } else { "off" },
        "A virtual clock picks the steps: messages take time, and leaders time out.",
        |draft, _| draft.is_timed ^= true,
    )];
    rows.extend(delay_and_loss_rows(timing));
    rows.extend(leader_timer_rows(timing));
    rows.push(OptionRow::new(
        "Seed",
        timing.seed,
        "The same seed gives the same delays and losses.",
        |OptionsMenuValues { timing, .. }, direction| {
            timing.seed = timing.seed.saturating_add_signed(direction.sign().into());
        },
    ));
    rows
}

fn delay_and_loss_rows(timing: &TimingSettings) -> Vec<OptionRow> {
    vec![
        OptionRow::new(
            "Delay",
            format_millis(timing.delay),
            "The average time that a message takes.",
            duration_preset_adjuster(|timing| &mut timing.delay, DELAY_PRESETS_MS),
        ),
        OptionRow::new(
            "Jitter",
            format!("± {}%", timing.jitter_percent),
            "Each message's delay varies at random by up to this much.",
            |draft, direction| {
                let jitter = &mut draft.timing.jitter_percent;
                *jitter = jitter.saturating_add_signed(10 * direction.sign()).min(100);
            },
        ),
        OptionRow::new(
            "Loss",
            format!("{}%", timing.loss_percent),
            "The share of messages that the network drops.",
            |draft, direction| {
                let loss = &mut draft.timing.loss_percent;
                *loss = loss.saturating_add_signed(5 * direction.sign()).min(50);
            },
        ),
        OptionRow::new(
            "Service time",
            format_millis(timing.service_time),
            "The time that a node takes to send or receive one message. A busy node has a queue.",
            duration_preset_adjuster(|timing| &mut timing.service_time, SERVICE_PRESETS_MS),
        ),
        OptionRow::new(
            "Disk write",
            format_millis(timing.disk_delay),
            "The time that an acceptor waits for its disk before it promises or accepts.",
            duration_preset_adjuster(|timing| &mut timing.disk_delay, DISK_PRESETS_MS),
        ),
    ]
}

fn leader_timer_rows(timing: &TimingSettings) -> Vec<OptionRow> {
    vec![
        OptionRow::new(
            "Back-off",
            timing.back_off.label(),
            "A preempted leader retries at once, after a fixed timeout, or after one that doubles \
             with each preemption (AIMD).",
            |OptionsMenuValues { timing, .. }, direction| {
                timing.back_off = wrapping_neighbor(BackOff::VARIANTS, timing.back_off, direction);
            },
        ),
        OptionRow::new(
            "Base timeout",
            format_millis(timing.timeout),
            "A leader starts an election after this much silence. A short timeout preempts \
             healthy leaders; a long one delays failover.",
            duration_preset_adjuster(|timing| &mut timing.timeout, TIMEOUT_PRESETS_MS),
        ),
        OptionRow::new(
            "Ping every",
            format_millis(timing.ping_interval),
            "The time between a passive leader's pings to its rival. The timeout should cover \
             several, so that a lost ping doesn't start an election.",
            duration_preset_adjuster(|timing| &mut timing.ping_interval, PING_PRESETS_MS),
        ),
    ]
}

fn outcome_row(shows_outcome: bool) -> OptionRow {
    OptionRow::new(
        "Outcome of next step",
        if shows_outcome { "shown" } else { "hidden" },
        "Hide the outcome to let a class predict it.",
        |draft, _| draft.shows_outcome ^= true,
    )
}

fn protocol_rows(protocol: &ProtocolOptions) -> Vec<OptionRow> {
    let window = OptionRow::new(
        "window",
        protocol.window,
        "A replica proposes at most this many slots beyond those it has performed.",
        |draft, direction| {
            let window = &mut draft.protocol.window;
            *window = window.saturating_add_signed(direction.sign().into()).max(1);
        },
    );
    let variants = ProtocolOption::selectable_during_run().filter_map(|option| {
        let current = option.value_in(protocol)?;
        let adjust = move |draft: &mut OptionsMenuValues, direction| {
            let values: Vec<_> = option.values().collect();
            wrapping_neighbor(&values, current, direction).apply_to(&mut draft.protocol);
        };
        Some(OptionRow::new(option.name, current, option.help(), adjust))
    });
    iter::once(window).chain(variants).collect()
}

fn stable_storage_rows(protocol: &ProtocolOptions) -> Vec<OptionRow> {
    let row = |field: StableField| {
        let is_stable = protocol.stable.contains(&field);
        let value = if is_stable { "on disk" } else { "lost" };
        let help = if field == StableField::ReplicaProposals {
            "Whether a replica's proposals survive a crash. Safety does not require it.".to_owned()
        } else {
            format!("In correct Paxos, {}.", field.durability_rule())
        };
        OptionRow::new(field.name(), value, help, move |draft, _| {
            draft.protocol.stable = &draft.protocol.stable ^ &[field].into();
        })
    };
    StableField::ALL.iter().copied().map(row).collect()
}

/// Returns a function that adjusts the number of processes in one role. With colocated roles, it
/// adjusts the replicas, leaders and acceptors together.
fn role_count_adjuster(
    count: fn(&mut Cluster) -> &mut u8,
    max: u8,
) -> impl Fn(&mut OptionsMenuValues, CycleDirection) {
    move |OptionsMenuValues { cluster, .. }, direction| {
        if cluster.is_colocated {
            adjust_count(&mut cluster.acceptors, 1, MAX_PER_OTHER_ROLE, direction);
            *cluster = Cluster::new_colocated(cluster.acceptors, cluster.clients);
        } else {
            adjust_count(count(cluster), 1, max, direction);
        }
    }
}

/// Returns a function that moves a duration to the next higher or lower of `presets_ms`, if any.
fn duration_preset_adjuster(
    duration: fn(&mut TimingSettings) -> &mut Duration,
    presets_ms: &'static [u64],
) -> impl Fn(&mut OptionsMenuValues, CycleDirection) {
    move |draft, direction| {
        let duration = duration(&mut draft.timing);
        let mut presets = presets_ms.iter().copied().map(Duration::from_millis);
        let next = match direction {
            CycleDirection::Previous => presets.rfind(|preset| preset < duration),
            CycleDirection::Next => presets.find(|preset| preset > duration),
        };
        *duration = next.unwrap_or(*duration);
    }
}

/// Adds or subtracts one. A count that is already above `max` can only shrink.
fn adjust_count(count: &mut u8, min: u8, max: u8, direction: CycleDirection) {
    let adjusted = count.saturating_add_signed(direction.sign());
    *count = adjusted.clamp(min, max.max(*count));
}

fn format_millis(duration: Duration) -> String {
    format!("{} ms", duration.as_millis())
}

fn describe_quorums(cluster: Cluster, protocol: &ProtocolOptions) -> String {
    let context = ProtocolContext::new(cluster, protocol.clone());
    let quorums =
        [Phase::One, Phase::Two].map(|phase| context.quorum(phase, Configuration::Initial));
    let [phase1, phase2] = quorums.map(|quorum| quorum.size());
    let acceptors = usize::from(cluster.acceptors);
    if !quorums.iter().all(|quorum| quorum.needs_bare_majority()) {
        let overlap = if context.quorums_intersect() {
            "They always overlap, which is all that safety needs."
        } else {
            "They need not overlap, so two commands can be chosen for one slot."
        };
        return format!(
            "A quorum is {phase1} of {acceptors} in phase 1, and {phase2} in phase 2. {overlap}"
        );
    }
    let crashes = format_count(acceptors - phase2, "acceptor crash", "acceptor crashes");
    format!("A quorum is {phase2} of {acceptors}, so the cluster tolerates {crashes}.")
}

/// Returns the item before or after `current` in `items`, wrapping around.
fn wrapping_neighbor<T: Copy + PartialEq>(items: &[T], current: T, direction: CycleDirection) -> T {
    let index = items.iter().position(|item| *item == current).unwrap_or(0);
    items[direction.neighbor_index(index, items.len())]
}
