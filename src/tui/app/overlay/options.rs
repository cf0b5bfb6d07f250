//! The options menu: cluster size, timing, display and protocol variants.

use std::fmt::Display;
use std::iter;
use std::time::Duration;

use strum::VariantArray;

use crate::engine::protocol::{
    Cluster, Configuration, OnPreempted, Phase, ProtocolContext, ProtocolOption, ProtocolOptions,
    QuorumTally, StableField,
};
use crate::engine::sim::{BackOff, MembershipChange, TimingSettings};
use crate::engine::timeline::RunTree;
use crate::engine::wording::format_count;
use crate::tui::app::cycle::CycleDirection;
use crate::tui::app::input::{AppCommand, InputError, Key, Move, OptionsMenuValues};

/// The largest counts that the menu offers. Command-line flags can exceed them. With colocated
/// roles, the number of servers is limited by `MAX_ACCEPTORS`.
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

/// Changes an option in the draft to its next or previous value.
type OptionAdjuster = Box<dyn Fn(&mut OptionsMenu, CycleDirection)>;

impl OptionRow {
    fn new(
        label: &'static str,
        value: impl Display,
        help: impl Into<String>,
        adjust: impl Fn(&mut OptionsMenu, CycleDirection) + 'static,
    ) -> Self {
        Self { label, value: value.to_string(), help: help.into(), adjust: Box::new(adjust) }
    }
}

/// The options menu. It edits a draft, so nothing changes until the user confirms it.
pub struct OptionsMenu {
    selected: usize,
    original: OptionsMenuValues,
    /// The values that the user has picked, without any
    /// [implied changes](OptionsMenuValues::with_implied_changes).
    draft: OptionsMenuValues,
    /// The run's current phase 1 and phase 2 quorums, which a reconfiguration may have changed.
    current_quorums: [QuorumTally; 2],
    /// Whether any part of the run is timed. Such a run can't be replayed in another cluster.
    is_timed_anywhere: bool,
    /// The back-off setting from before the user ended a duel in this menu. It is restored if they
    /// resume the duel. See [`back_off_row`].
    back_off_of_ended_duel: Option<BackOff>,
}

impl OptionsMenu {
    pub(crate) fn new(options: OptionsMenuValues, run: &RunTree) -> Self {
        Self {
            selected: 0,
            original: options.clone(),
            draft: options,
            current_quorums: [Phase::One, Phase::Two]
                .map(|phase| run.world().current_quorum(phase)),
            is_timed_anywhere: run.is_timed_anywhere(),
            back_off_of_ended_duel: None,
        }
    }

    /// Returns the index of the selected row.
    pub const fn selected(&self) -> usize {
        self.selected
    }

    /// Returns the rows of the menu, each with the heading of its group.
    pub fn rows(&self) -> Vec<(&'static str, OptionRow)> {
        let draft = &self.draft.with_implied_changes();
        let groups = [
            ("Cluster", cluster_rows(draft.cluster, &draft.protocol, self.quorums_with(draft))),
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
            // `Faster` and `Slower` are matched only because their keys are `+` and `-`.
            Some(AppCommand::Move(Move::Forward | Move::Step) | AppCommand::Faster) => {
                self.adjust_selected_option(CycleDirection::Next);
            }
            Some(AppCommand::Move(Move::Back) | AppCommand::Slower) => {
                self.adjust_selected_option(CycleDirection::Previous);
            }
            Some(AppCommand::Move(Move::Confirm)) => {
                return Ok(Some(AppCommand::ApplyOptions(Box::new(
                    self.draft.with_implied_changes(),
                ))));
            }
            _ => return Err(InputError::UnknownKeyInOptions),
        }
        Ok(None)
    }

    pub(super) fn select_row(&mut self, row: usize) {
        self.selected = row.min(self.rows().len() - 1);
    }

    pub(super) fn selected_setting_explanation(&self) -> Vec<String> {
        let mut sentences = vec![self.selected_row().help];
        if self.draft.with_implied_changes().differs_in_cluster_or_quorums(&self.original) {
            let effect = if self.is_timed_anywhere {
                "<kbd>Enter</kbd> starts a new run, because a timed run can't be replayed. The \
                 original is kept."
            } else {
                "<kbd>Enter</kbd> replays the steps so far in this cluster. The original is kept."
            };
            sentences.push(effect.to_owned());
        }
        sentences
    }

    /// Returns what the phase 1 and phase 2 quorums will be once `draft` is applied.
    fn quorums_with(&self, draft: &OptionsMenuValues) -> [QuorumTally; 2] {
        let sizes = |OptionsMenuValues { cluster, protocol, .. }: &OptionsMenuValues| {
            (cluster.acceptors, protocol.phase1_quorum, protocol.phase2_quorum)
        };
        let original = &self.original;
        let starts_afresh = self.is_timed_anywhere && draft.differs_in_cluster_or_quorums(original);
        if sizes(draft) == sizes(original) && !starts_afresh {
            return self.current_quorums;
        }
        let context = ProtocolContext::new(draft.cluster, draft.protocol.clone());
        [Phase::One, Phase::Two].map(|phase| context.quorum(phase, Configuration::Initial))
    }

    fn selected_row(&self) -> OptionRow {
        let (_heading, row) = self.rows().swap_remove(self.selected);
        row
    }

    fn move_selection(&mut self, direction: CycleDirection) {
        self.selected = direction.neighbor_index(self.selected, self.rows().len());
    }

    fn adjust_selected_option(&mut self, direction: CycleDirection) {
        (self.selected_row().adjust)(self, direction);
    }
}

fn cluster_rows(
    cluster: Cluster,
    protocol: &ProtocolOptions,
    quorums: [QuorumTally; 2],
) -> Vec<OptionRow> {
    let quorum_help = &describe_quorums(quorums);
    vec![
        OptionRow::new("Acceptors", cluster.acceptors, quorum_help, acceptor_count_adjuster()),
        quorum_row(Phase::One, cluster, protocol, quorum_help),
        quorum_row(Phase::Two, cluster, protocol, quorum_help),
        OptionRow::new(
            "Leaders",
            cluster.leaders,
            "One leader is enough for progress, but f + 1 leaders tolerate f crashes.",
            role_count_adjuster(|values| &mut values.cluster.leaders),
        ),
        OptionRow::new(
            "Replicas",
            cluster.replicas,
            "Each replica keeps a copy of the log and of the key-value state.",
            role_count_adjuster(|values| &mut values.cluster.replicas),
        ),
        OptionRow::new(
            "Clients",
            cluster.clients,
            "Clients take turns submitting commands. In timed mode they run concurrently.",
            preset_adjuster(|values| &mut values.cluster.clients, 1..=MAX_PER_OTHER_ROLE),
        ),
        OptionRow::new(
            "Colocated roles",
            if cluster.is_colocated { "on" } else { "off" },
            "Each server runs a replica, a leader and an acceptor, which crash together.",
            |menu, _| menu.draft.cluster.is_colocated ^= true,
        ),
    ]
}

fn quorum_row(phase: Phase, cluster: Cluster, protocol: &ProtocolOptions, help: &str) -> OptionRow {
    let (label, size) = match phase {
        Phase::One => ("Phase 1 quorum", protocol.phase1_quorum),
        Phase::Two => ("Phase 2 quorum", protocol.phase2_quorum),
    };
    let value = size.map_or_else(|| "majority".to_owned(), |size| size.to_string());
    OptionRow::new(label, value, help, move |OptionsMenu { draft, .. }, direction| {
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
            preset_adjuster(|values| &mut values.cluster.standby, 0..=MAX_STANDBY),
        ),
        OptionRow::new(
            "Reconfigure",
            change.map_or_else(|| "no".to_owned(), |change| change.to_string()),
            "Replaces one acceptor, adds all standbys, or removes up to two acceptors. A change \
             decided in slot s takes effect at slot s + window.",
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

fn adjust_reconfiguration(OptionsMenu { draft, .. }: &mut OptionsMenu, direction: CycleDirection) {
    let changes = MembershipChange::VARIANTS.iter().copied().map(Some);
    let choices: Vec<_> = iter::once(None).chain(changes).collect();
    draft.reconfiguration = wrapping_neighbor(&choices, draft.reconfiguration, direction);
}

fn timed_mode_rows(options: &OptionsMenuValues) -> Vec<OptionRow> {
    let timing = &options.timing;
    let mut rows = vec![OptionRow::new(
        "Timed mode",
        if options.is_timed { "on" } else { "off" },
        "A virtual clock picks the steps: messages take time, and leaders time out.",
        |menu, _| menu.draft.is_timed ^= true,
    )];
    rows.extend(delay_and_loss_rows(timing));
    rows.push(back_off_row(options));
    rows.extend(leader_timer_rows(timing));
    rows.push(OptionRow::new(
        "Seed",
        timing.seed,
        "The same seed gives the same delays and losses.",
        |menu, direction| {
            let seed = &mut menu.draft.timing.seed;
            *seed = seed.saturating_add_signed(direction.sign().into());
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
            duration_preset_adjuster(|values| &mut values.timing.delay, DELAY_PRESETS_MS),
        ),
        OptionRow::new(
            "Jitter",
            format!("± {}%", timing.jitter_percent),
            "Each message's delay varies at random by up to this much.",
            preset_adjuster(|values| &mut values.timing.jitter_percent, (0..=100).step_by(10)),
        ),
        OptionRow::new(
            "Loss",
            format!("{}%", timing.loss_percent),
            "The share of messages that the network drops.",
            preset_adjuster(|values| &mut values.timing.loss_percent, (0..=50).step_by(5)),
        ),
        OptionRow::new(
            "Service time",
            format_millis(timing.service_time),
            "The time that a node takes to send or receive one message. A busy node has a queue.",
            duration_preset_adjuster(|values| &mut values.timing.service_time, SERVICE_PRESETS_MS),
        ),
        OptionRow::new(
            "Disk write",
            format_millis(timing.disk_delay),
            "The time that an acceptor waits for its disk before it promises or accepts.",
            duration_preset_adjuster(|values| &mut values.timing.disk_delay, DISK_PRESETS_MS),
        ),
    ]
}

/// Returns the row for the back-off of timed mode.
///
/// In a duel, a preempted leader retries without waiting for a timeout, so the row shows "retry at
/// once" regardless of the setting. Choosing another value ends the duel. Returning to "retry at
/// once" resumes the duel and restores the earlier setting.
fn back_off_row(options: &OptionsMenuValues) -> OptionRow {
    let shown = effective_back_off(options);
    let help = "A preempted leader retries at once, after a fixed timeout, or after one that \
                doubles with each preemption (AIMD).";
    OptionRow::new("Back-off", shown.label(), help, move |menu, direction| {
        let OptionsMenu { draft, back_off_of_ended_duel, .. } = menu;
        if draft.protocol.on_preempted == OnPreempted::Rescout {
            *back_off_of_ended_duel = Some(draft.timing.back_off);
        }
        let picked = wrapping_neighbor(BackOff::VARIANTS, shown, direction);
        (draft.timing.back_off, draft.protocol.on_preempted) =
            match back_off_of_ended_duel.take_if(|_| picked == BackOff::AtOnce) {
                Some(back_off) => (back_off, OnPreempted::Rescout),
                None => (picked, OnPreempted::Wait),
            };
    })
}

const fn effective_back_off(options: &OptionsMenuValues) -> BackOff {
    match options.protocol.on_preempted {
        OnPreempted::Rescout => BackOff::AtOnce,
        OnPreempted::Wait => options.timing.back_off,
    }
}

fn leader_timer_rows(timing: &TimingSettings) -> Vec<OptionRow> {
    vec![
        OptionRow::new(
            "Base timeout",
            format_millis(timing.timeout),
            "A leader starts an election after this much silence. A short timeout preempts \
             healthy leaders; a long one delays failover.",
            duration_preset_adjuster(|values| &mut values.timing.timeout, TIMEOUT_PRESETS_MS),
        ),
        OptionRow::new(
            "Ping every",
            format_millis(timing.ping_interval),
            "The time between a passive leader's pings to its rival. The timeout should be several \
             times this, so that a lost ping doesn't start an election.",
            duration_preset_adjuster(|values| &mut values.timing.ping_interval, PING_PRESETS_MS),
        ),
    ]
}

fn outcome_row(shows_outcome: bool) -> OptionRow {
    OptionRow::new(
        "Outcome of next step",
        if shows_outcome { "shown" } else { "hidden" },
        "Hide the outcome to let a class predict it.",
        |menu, _| menu.draft.shows_outcome ^= true,
    )
}

fn protocol_rows(protocol: &ProtocolOptions) -> Vec<OptionRow> {
    let window = OptionRow::new(
        "window",
        protocol.window,
        "A replica proposes at most this many slots beyond those it has performed.",
        |menu, direction| {
            let window = &mut menu.draft.protocol.window;
            *window = window.saturating_add_signed(direction.sign().into()).max(1);
        },
    );
    let variants = ProtocolOption::selectable_during_run().filter_map(|option| {
        let current = option.value_in(protocol)?;
        let adjust = move |menu: &mut OptionsMenu, direction| {
            let values: Vec<_> = option.values().collect();
            wrapping_neighbor(&values, current, direction).apply_to(&mut menu.draft.protocol);
        };
        Some(OptionRow::new(option.name, current, option.help(), adjust))
    });
    iter::once(window).chain(variants).collect()
}

fn stable_storage_rows(protocol: &ProtocolOptions) -> Vec<OptionRow> {
    let row = |field: StableField| {
        let value = match (protocol.stable.contains(&field), protocol.survives_crash(field)) {
            (true, true) => "on disk",
            (true, false) => "lost (bug)",
            (false, _) => "lost",
        };
        let rule = field.durability_rule();
        let help = match field {
            StableField::AcceptorBallotNum
            | StableField::AcceptorAccepted
            | StableField::LeaderBallotNum => format!("In correct Paxos, {rule}."),
            StableField::ReplicaDecisions
            | StableField::ReplicaApp
            | StableField::ReplicaSlotOut
            | StableField::ReplicaResults => format!(
                "Whether {rule}. A replica can start over with nothing while another node still \
                 has the old slots. Losing only part of its state can be unsafe."
            ),
            StableField::ReplicaProposals => format!("Whether {rule}. Safety does not require it."),
        };
        OptionRow::new(field.name(), value, help, move |OptionsMenu { draft, .. }, _| {
            draft.protocol.stable = &draft.protocol.stable ^ &[field].into();
        })
    };
    StableField::ALL.iter().copied().map(row).collect()
}

/// A function that returns the field in which one option is stored.
type OptionField<T> = fn(&mut OptionsMenuValues) -> &mut T;

/// Returns a function that sets `field` to the next higher or lower value in `presets`, if there is
/// one. The value that the field had when the menu opened also counts as a preset, so that the user
/// can return to it.
fn preset_adjuster<T: Copy + Ord>(
    field: OptionField<T>,
    presets: impl Iterator<Item = T> + Clone,
) -> impl Fn(&mut OptionsMenu, CycleDirection) {
    move |menu, direction| {
        let original = *field(&mut menu.original.clone());
        let shown = *field(&mut menu.draft.with_implied_changes());
        let presets = presets.clone().chain([original]);
        let next = match direction {
            CycleDirection::Previous => presets.filter(|preset| *preset < shown).max(),
            CycleDirection::Next => presets.filter(|preset| *preset > shown).min(),
        };
        let mut picked = menu.draft.clone();
        *field(&mut picked) = next.unwrap_or(shown);
        // Keep the field's original value in the draft if that gives the same result as the new
        // value. For example, a reconfiguration may imply a standby. If the draft stored that
        // standby as the user's own choice, it would remain after the reconfiguration is turned
        // off.
        *field(&mut menu.draft) = original;
        if menu.draft.with_implied_changes() != picked.with_implied_changes() {
            menu.draft = picked;
        }
    }
}

fn duration_preset_adjuster(
    field: OptionField<Duration>,
    presets_ms: &'static [u64],
) -> impl Fn(&mut OptionsMenu, CycleDirection) {
    preset_adjuster(field, presets_ms.iter().copied().map(Duration::from_millis))
}

fn acceptor_count_adjuster() -> impl Fn(&mut OptionsMenu, CycleDirection) {
    preset_adjuster(|values| &mut values.cluster.acceptors, 1..=MAX_ACCEPTORS)
}

/// Returns a function that adjusts the number of leaders or replicas. With colocated roles, those
/// numbers equal the number of acceptors, so the function adjusts the acceptors instead.
fn role_count_adjuster(count: OptionField<u8>) -> impl Fn(&mut OptionsMenu, CycleDirection) {
    move |menu, direction| {
        if menu.draft.cluster.is_colocated {
            acceptor_count_adjuster()(menu, direction);
        } else {
            preset_adjuster(count, 1..=MAX_PER_OTHER_ROLE)(menu, direction);
        }
    }
}

fn format_millis(duration: Duration) -> String {
    format!("{} ms", duration.as_millis())
}

fn describe_quorums(quorums: [QuorumTally; 2]) -> String {
    let [phase1, phase2] = quorums.map(QuorumTally::size);
    let acceptors = quorums[0].members().count();
    if !quorums.iter().all(|quorum| quorum.needs_bare_majority()) {
        let overlap = if phase1 + phase2 > acceptors {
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
