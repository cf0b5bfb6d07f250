//! The file format of a *scenario*: a cluster, its options and a list of actions.
//!
//! A saved run is a scenario too. If the user went back and took other steps, the file holds a
//! tree: the *main run*, numbered 0, and its *branches*, numbered from 1.

use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;
use std::{fmt, iter};

use itertools::Itertools;
use ron::ser::PrettyConfig;
use ron::value::RawValue;
use serde::de::Error as _;
use serde::ser::SerializeStruct;
use serde::{Deserialize, Deserializer, Serialize, Serializer, ser};

use super::action::parse_workload_request;
use super::error::{ActionError, FileError, is_unprintable, quote_user_input};
use super::field_path::{FieldError, FieldPath};
use super::ron_file::{FormatVersion, parse_ron, ron_options};
use crate::engine::protocol::{Cluster, CommandName, ProtocolOptions};
use crate::engine::sim::{ClientRequest, Setup, TimingSetting, World};

/// The maximum length of a `names` list. It allows a name for every command of the longest run.
const MAX_NAMES: usize = 25_000;

/// A parsed scenario file.
///
/// Its actions are still text, because the meaning of `deliver L0>A1` depends on the messages in
/// flight. The `timeline` module parses and runs them. Saving omits fields with default values.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Scenario {
    /// The version of the file format.
    pub format: FormatVersion,
    /// A one-line title.
    #[serde(default, skip_serializing_if = "is_default")]
    pub title: String,
    /// The number of processes of each role.
    #[serde(default, skip_serializing_if = "is_default")]
    pub cluster: Cluster,
    /// The initial protocol options.
    #[serde(default, skip_serializing_if = "is_default")]
    #[serde(serialize_with = "serialize_changed_options")]
    pub options: ProtocolOptions,
    /// The requests that a breadth-first search and random runs may submit, as in `C0 put k1 v1`.
    #[serde(default, skip_serializing_if = "is_default")]
    pub workload: Vec<String>,
    /// Names for new Paxos commands, in order of creation, unless an action gives its own name.
    /// Once these are used up, commands are named with letters.
    #[serde(default, skip_serializing_if = "is_default")]
    pub names: Vec<CommandName>,
    /// The captions attached to steps, in the order in which they were written.
    #[serde(default, skip_serializing_if = "is_default")]
    pub captions: Vec<Caption>,
    /// The step that was on screen when the run was saved.
    #[serde(rename = "at", default, skip_serializing_if = "is_default")]
    pub saved_position: Option<RunPosition>,
    /// The first step of the most recently undone [intervention](Self::interventions). It is set
    /// only if that step is ahead of the saved position. A replay of the run skips this
    /// intervention.
    #[serde(default, skip_serializing_if = "is_default")]
    pub undone_step: Option<u32>,
    /// The settings of the virtual clock at the saved position, such as `delay=100`. An empty list
    /// turns the clock off. With `None`, timestamps in the actions decide whether the clock is on.
    #[serde(default, skip_serializing_if = "is_default")]
    pub timing: Option<Vec<String>>,
    /// Additional data that is present only if the run was saved automatically.
    #[serde(default, skip_serializing_if = "is_default")]
    #[doc(hidden)]
    pub autosave: Option<Box<Autosave>>,

    // The long lists come last, so that `parse_summary_fields` can stop here.
    /// The actions of the main run. `Arc` avoids copying each line on every autosave.
    #[serde(default, skip_serializing_if = "is_default")]
    pub actions: Vec<Arc<str>>,
    /// Lines such as `at 5s: crash leader`, played after `actions`. The clock runs between them.
    #[serde(default, skip_serializing_if = "is_default")]
    pub timetable: Vec<TimedLine>,
    /// The runs that fork from the main run or from one another.
    #[serde(default, skip_serializing_if = "is_default")]
    pub branches: Vec<Branch>,
    /// The first step of each *intervention*, which is the file format's name for an
    /// [undo group](crate::engine::timeline::RunTree). An intervention is a change that the user
    /// made to the run, such as a crash, and may span several steps.
    #[serde(default, skip_serializing_if = "is_default")]
    pub interventions: Vec<RunPosition>,
}

/// The data that an automatic save adds to a scenario: a summary for the list of saved runs, and
/// the state that is needed to resume the run.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Autosave {
    /// The time of the save, in seconds since the Unix epoch.
    pub time: u64,
    /// A summary of the step at the saved position, or an empty string in the initial state.
    pub last_step: String,
    /// The number of steps in all branches.
    pub steps: usize,
    /// Whether [`Scenario::names`] skips a name. For example, replaying a run in a smaller cluster
    /// may drop command B, which leaves A and C. If there is such a gap, the names are discarded
    /// when the user starts a new run.
    #[serde(skip_serializing_if = "is_default")]
    pub has_gap_in_command_names: bool,
    /// The origin of the run if it is an experiment, such as a copy of a lesson's run or a
    /// counterexample. This is `None` for an ordinary run in the sandbox.
    #[serde(skip_serializing_if = "is_default")]
    pub experiment: Option<SavedExperiment>,
}

/// Describes an experiment, such as a copy of a lesson's run or a counterexample: where it came
/// from, and which parts of the cluster it shows.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedExperiment {
    /// The step at which the experiment began.
    pub start: u32,
    /// Whether the program has prepared the run's steps, as in a counterexample.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_prepared: bool,
    /// The names of the visible items, as in a lesson's `shows`.
    pub shows: Vec<String>,
    /// The names of the hidden kinds of message, as in a lesson's `hides`.
    pub hides: Vec<String>,
    /// The point in a lesson at which the experiment began, if it began in a lesson.
    #[serde(default, skip_serializing_if = "is_default")]
    pub origin: Option<SavedFrame>,
    /// The text of the model checker's verdict, if the run demonstrates that a state is reachable.
    #[serde(default, skip_serializing_if = "is_default")]
    pub verdict: Option<String>,
    /// Whether the run is a counterexample that the model checker found by continuing another run.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_found_counterexample: bool,
}

/// Identifies the point in a lesson at which an experiment began.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedFrame {
    /// The lesson's id.
    pub lesson: String,
    /// The title of the page.
    pub page: String,
    /// The number of the step that the page showed at that point.
    pub step: u32,
    /// The step of the saved run at which the page begins. It is saved because a replay in another
    /// cluster can renumber the steps.
    pub first_step_of_page: u32,
    /// Whether the experiment is now drawn like the sandbox, and no longer like the lesson's page.
    #[serde(default, skip_serializing_if = "is_default")]
    pub uses_sandbox_layout: bool,
}

/// A run that forks from an earlier one.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Branch {
    /// The number of the parent run.
    #[serde(rename = "run")]
    pub parent_run: usize,
    /// The last step shared with the parent, counted from the start of the main run.
    #[serde(rename = "after")]
    pub fork_step: u32,
    /// The actions after the fork.
    pub actions: Vec<Arc<str>>,
}

/// A line of text that is shown when a run reaches a given step.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Caption {
    /// The number of the run: 0 for the main run, and 1 for the first branch.
    #[serde(default, skip_serializing_if = "is_default")]
    pub run: usize,
    /// The step number, counted from the start of the main run. Step 0 is the initial state.
    pub step: u32,
    /// One line of text.
    pub text: String,
}

/// A position in a tree of runs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RunPosition {
    /// The number of the run: 0 for the main run, and 1 for the first branch.
    pub run: usize,
    /// The step number, counted from the start of the main run. Step 0 is the initial state.
    pub step: u32,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl Scenario {
    /// Returns the number of action lines in the main run and all branches.
    pub fn action_count(&self) -> usize {
        let in_branches = self.branches.iter().map(|branch| branch.actions.len());
        self.actions.len() + in_branches.sum::<usize>()
    }

    /// Parses and validates a scenario, except for its actions. `file` is used in error messages.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if `text` is malformed or describes an invalid setup.
    pub fn parse(file: &str, text: &str) -> Result<Self, FileError> {
        let mut scenario: Self = parse_ron(file, text)?;
        scenario
            .setup()
            .and_then(|setup| check_cluster_setup(&setup))
            .map_err(|error| error.to_file_error(file, text))?;
        scenario.sanitize_texts();
        Ok(scenario)
    }

    /// Like [`Self::parse`], but may leave out the fields after `autosave`. That is enough to list
    /// a saved run, and much faster for a long one.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if the part that is read is malformed.
    #[doc(hidden)]
    pub fn parse_summary_fields(file: &str, text: &str) -> Result<Self, FileError> {
        // RON can't stop in the middle of a struct, so the text is cut instead.
        let long_lists = ["\n    actions: [", "\n    branches: ["];
        let head = long_lists.iter().find_map(|start| text.split_once(start));
        match head.map(|(head, _)| Self::parse(file, &format!("{head})"))) {
            Some(Ok(head)) if head.autosave.is_some() => Ok(head),
            // A handwritten file may have its fields in another order, so read all of it.
            _ => Self::parse(file, text),
        }
    }

    /// Returns the cluster, the options, the parsed workload and the names.
    ///
    /// # Errors
    ///
    /// Returns a [`FieldError`] for the first malformed request of the workload.
    pub fn setup(&self) -> Result<Setup, FieldError> {
        Ok(Setup {
            cluster: self.cluster,
            options: self.options.clone(),
            workload: parse_workload(&self.workload)?,
            names: self.names.clone(),
        })
    }

    /// Removes unprintable characters from the title, the captions and the last step's summary.
    /// [`parse_ron`] rejects them in a file's text, but lets escapes such as `\u{1b}` through.
    fn sanitize_texts(&mut self) {
        strip_unprintable(&mut self.title);
        for caption in &mut self.captions {
            strip_unprintable(&mut caption.text);
        }
        if let Some(autosave) = &mut self.autosave {
            strip_unprintable(&mut autosave.last_step);
        }
    }

    /// Serializes the scenario, with one action per line, in a form that [`Self::parse`] accepts.
    #[expect(clippy::missing_panics_doc, reason = "serialization cannot fail")]
    pub fn to_ron(&self) -> String {
        let mut scenario = self.clone();
        scenario.sanitize_texts();

        let pretty = PrettyConfig::new().new_line("\n");
        let text = ron_options().to_string_pretty(&scenario, pretty);
        format!("Scenario{}\n", text.expect("a scenario has only strings, numbers and lists"))
    }
}

fn strip_unprintable(text: &mut String) {
    *text = text.replace(char::is_whitespace, " ").replace(is_unprintable, "");
}

fn parse_workload(lines: &[String]) -> Result<Vec<ClientRequest>, FieldError> {
    let path = FieldPath::ROOT.join_field("workload");
    let parse_line = |(index, line): (usize, &String)| {
        parse_workload_request(line).map_err(|error| {
            path.join_index(index).error(format!("{}: {error}", quote_user_input(line)))
        })
    };
    lines.iter().enumerate().map(parse_line).collect()
}

/// Checks that a run can start from `setup`. An error points to the field `names`, `options` or
/// `cluster`.
///
/// The options are blamed for an error only if the setup is valid with the default options.
pub(crate) fn check_cluster_setup(setup: &Setup) -> Result<(), FieldError> {
    if setup.names.len() > MAX_NAMES {
        let message =
            format!("there are {} names, but the limit is {MAX_NAMES}", setup.names.len());
        return Err(FieldPath::ROOT.join_field("names").error(message));
    }
    if let Some(name) = setup.names.iter().duplicates().next() {
        let message = format!("`{name}` is listed twice, but each command needs a name of its own");
        return Err(FieldPath::ROOT.join_field("names").error(message));
    }
    let Err(error) = World::new(setup) else {
        return Ok(());
    };
    let with_default_options = Setup { options: ProtocolOptions::default(), ..setup.clone() };
    let field = match World::new(&with_default_options) {
        Ok(_) => "options",
        Err(_) => "cluster",
    };
    Err(FieldPath::ROOT.join_field(field).error(error))
}

// The `cluster` and `options` fields of scenario and lesson files.
//
// Missing fields take their default values, and fields with default values are not written.

/// The `cluster` field as it is written in a file. Counts that are `None` take their default
/// values.
#[derive(Default, Deserialize)]
#[serde(rename = "Cluster", deny_unknown_fields, default)]
struct ClusterSpec {
    acceptors: Option<u8>,
    standby: Option<u8>,
    leaders: Option<u8>,
    replicas: Option<u8>,
    clients: Option<u8>,
    /// The number of servers that each run all three roles. Only `clients` may be set with it.
    servers: Option<u8>,
}

impl<'de> Deserialize<'de> for Cluster {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let spec = ClusterSpec::deserialize(deserializer)?;
        let default = Self::default();
        let clients = spec.clients.unwrap_or(default.clients);
        if let Some(servers) = spec.servers {
            let role_counts = [spec.acceptors, spec.standby, spec.leaders, spec.replicas];
            if role_counts.iter().any(Option::is_some) {
                return Err(D::Error::custom(
                    "each server runs an acceptor, a leader and a replica, so only clients can be \
                     added: try `servers: 3, clients: 1`",
                ));
            }
            return Ok(Self::new_colocated(servers, clients));
        }
        Ok(Self {
            acceptors: spec.acceptors.unwrap_or(default.acceptors),
            standby: spec.standby.unwrap_or(default.standby),
            leaders: spec.leaders.unwrap_or(default.leaders),
            replicas: spec.replicas.unwrap_or(default.replicas),
            clients,
            is_colocated: false,
        })
    }
}

impl Serialize for Cluster {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let default = Self::default();
        let mut fields = if self.is_colocated {
            vec![("servers", self.acceptors, 0)]
        } else {
            vec![
                ("acceptors", self.acceptors, default.acceptors),
                ("standby", self.standby, default.standby),
                ("leaders", self.leaders, default.leaders),
                ("replicas", self.replicas, default.replicas),
            ]
        };
        fields.push(("clients", self.clients, default.clients));
        fields.retain(|(_, count, default)| count != default);
        let mut output = serializer.serialize_struct("Cluster", fields.len())?;
        for (name, count, _) in fields {
            output.serialize_field(name, &count)?;
        }
        output.end()
    }
}

/// Formats the cluster and options of `setup` on one line, as they would be written in a file.
pub(crate) fn format_cluster_and_options(setup: &Setup) -> String {
    let one_line = PrettyConfig::new().depth_limit(0);
    let cluster = ron_options()
        .to_string_pretty(&setup.cluster, one_line)
        .expect("a cluster has only numbers");
    let options =
        format_changed_options(&setup.options).expect("options have only names and numbers");
    format!("cluster: {cluster}, options: {options}")
}

/// Serializes the options that differ from their defaults, on one line.
fn serialize_changed_options<S: Serializer>(
    options: &ProtocolOptions,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let changed = format_changed_options(options).map_err(ser::Error::custom)?;
    changed.serialize(serializer)
}

fn format_changed_options(options: &ProtocolOptions) -> ron::Result<Box<RawValue>> {
    let one_field_per_line = |options: &ProtocolOptions| {
        ron_options().to_string_pretty(options, PrettyConfig::new().depth_limit(1))
    };
    let fields = one_field_per_line(options)?;
    let defaults = one_field_per_line(&ProtocolOptions::default())?;
    let changed: Vec<&str> = iter::zip(fields.lines(), defaults.lines())
        .filter(|(field, default)| field != default)
        .map(|(field, _)| field.trim_matches([' ', ',']))
        .collect();
    Ok(RawValue::from_boxed_ron(format!("({})", changed.join(", ")).into())?)
}

// Lines that begin with a virtual time. All lines of `timetable` have this form. It also appears in
// `actions` if the run was saved with the clock on.
//
// ```text
// at 93ms: deliver L0>A1 p1a(0.0)
// at 5s with back-off=at-once timeout=500
// at 20s: crash leader
// ```

/// A time, the settings that change at that time, and the actions that follow.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct TimedLine {
    /// The virtual time.
    pub time: Duration,
    /// The settings that change. The others keep their values.
    pub settings: Vec<TimingSetting>,
    /// The text of the actions, which may be empty.
    pub actions: String,
}

impl TimedLine {
    /// The word that a timed line begins with.
    pub(crate) const PREFIX: &str = "at ";
}

impl FromStr for TimedLine {
    type Err = ActionError;

    fn from_str(line: &str) -> Result<Self, Self::Err> {
        let malformed = || {
            ActionError::new(
                "expected a time in s or ms, then settings or actions, as in \
                 `at 5s with back-off=at-once` or `at 1250ms: crash L0`",
            )
        };
        let rest = line.strip_prefix(Self::PREFIX).ok_or_else(malformed)?;
        let (timing, actions) = rest.split_once(':').unwrap_or((rest, ""));
        let (time, settings) = timing.split_once(" with ").unwrap_or((timing, ""));
        let parse_setting = |word: &str| {
            word.parse().map_err(|error| {
                let word = quote_user_input(word);
                ActionError::new(format!("{word} is not a timing setting; {error}"))
            })
        };
        Ok(Self {
            time: parse_time(time.trim()).ok_or_else(malformed)?,
            settings: settings.split_whitespace().map(parse_setting).collect::<Result<_, _>>()?,
            actions: actions.trim().to_owned(),
        })
    }
}

/// Parses `1250ms`, `5 s` or `2.5s`.
fn parse_time(text: &str) -> Option<Duration> {
    if let Some(millis) = text.strip_suffix("ms") {
        return millis.trim_end().parse().ok().map(Duration::from_millis);
    }
    let seconds: f64 = text.strip_suffix('s')?.trim_end().parse().ok()?;
    (seconds >= 0.0).then(|| Duration::from_millis((seconds * 1_000.0).round() as u64))
}

impl fmt::Display for TimedLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}ms", Self::PREFIX, self.time.as_millis())?;
        if !self.settings.is_empty() {
            f.write_str(" with")?;
        }
        for setting in &self.settings {
            write!(f, " {setting}")?;
        }
        if !self.actions.is_empty() {
            write!(f, ": {}", self.actions)?;
        }
        Ok(())
    }
}

impl TryFrom<String> for TimedLine {
    type Error = ActionError;

    fn try_from(line: String) -> Result<Self, Self::Error> {
        line.parse()
    }
}

impl From<TimedLine> for String {
    fn from(line: TimedLine) -> Self {
        line.to_string()
    }
}
