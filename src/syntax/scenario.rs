//! The scenario file format: a setup and a list of actions. Saved runs use it too, with branches.

use std::sync::Arc;

use ron::ser::PrettyConfig;
use serde::{Deserialize, Serialize};

use crate::narration::ViewOptions;
use crate::protocol::{Cluster, ProtocolOptions};
use crate::sim::{ClientRequest, Setup, World};

use super::action::parse_workload_request;
use super::error::{FileError, is_unprintable, quote_user_input};
use super::field_path::{FieldError, FieldPath};
use super::ron_file::{FormatVersion, parse_ron, ron_options};
use super::setup_fields::serialize_changed_options;
use super::timed_line::TimedLine;

/// A parsed scenario file.
///
/// Its actions are still text, because they can only be resolved against the state in which they
/// run. [`RunTree`](crate::timeline::RunTree) does that.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Scenario {
    /// A one-line title.
    pub title: String,
    /// The cluster, the protocol options and the workload.
    pub setup: Setup,
    /// Display names for the commands A, B, C and so on. Actions always use the letters.
    pub labels: Vec<String>,
    /// The lines of the main run, which is run 0. They are shared to keep autosaving cheap.
    pub actions: Vec<Arc<str>>,
    /// The events of a timed experiment that follows `actions`. The clock runs between them.
    pub experiment: Vec<TimedLine>,
    /// The other runs of a saved tree, numbered from 1.
    pub branches: Vec<Branch>,
    /// The texts that are attached to steps, in the order in which they were written.
    pub captions: Vec<Caption>,
    /// The step that was on screen when the run was saved.
    pub at: Option<RunPosition>,
    /// The timing settings for new steps from `at`, such as `delay=100`, or none if timed mode is
    /// off. `None` leaves the mode as the steps imply.
    pub timing: Option<Vec<String>>,
}

/// A run that forks from an earlier one.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Branch {
    /// The number of the parent run.
    pub run: usize,
    /// The last step shared with the parent, counted from the start of the main run.
    pub after: u32,
    /// A one-line name, or an empty string.
    #[serde(default)]
    pub title: String,
    /// The actions after the fork.
    pub actions: Vec<Arc<str>>,
}

/// A text that is shown when a run reaches a step.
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

/// The serialized form of a [`Scenario`]. Fields with default values are omitted.
#[derive(Serialize, Deserialize)]
#[serde(rename = "Scenario", deny_unknown_fields)]
struct ScenarioFile {
    format: FormatVersion<1>,
    #[serde(default, skip_serializing_if = "is_default")]
    title: String,
    #[serde(default, skip_serializing_if = "is_default")]
    cluster: Cluster,
    #[serde(default, skip_serializing_if = "is_default")]
    #[serde(serialize_with = "serialize_changed_options")]
    rules: ProtocolOptions,
    #[serde(default, skip_serializing_if = "is_default")]
    workload: Vec<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    labels: Vec<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    actions: Vec<Arc<str>>,
    #[serde(default, skip_serializing_if = "is_default")]
    experiment: Vec<TimedLine>,
    #[serde(default, skip_serializing_if = "is_default")]
    branches: Vec<Branch>,
    #[serde(default, skip_serializing_if = "is_default")]
    captions: Vec<Caption>,
    #[serde(default, skip_serializing_if = "is_default")]
    at: Option<RunPosition>,
    #[serde(default, skip_serializing_if = "is_default")]
    timing: Option<Vec<String>>,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl ScenarioFile {
    fn setup(&self) -> Result<Setup, FieldError> {
        let setup = Setup {
            cluster: self.cluster,
            options: self.rules.clone(),
            workload: parse_workload(&self.workload)?,
        };
        check_setup(&setup)?;
        Ok(setup)
    }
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
        let parsed: ScenarioFile = parse_ron(file, text)?;
        let setup = parsed
            .setup()
            .map_err(|error| error.to_file_error(file, text))?;
        let mut scenario = Self {
            title: parsed.title,
            actions: parsed.actions,
            experiment: parsed.experiment,
            setup,
            labels: parsed.labels,
            branches: parsed.branches,
            captions: parsed.captions,
            at: parsed.at,
            timing: parsed.timing,
        };
        scenario.sanitize_texts();
        Ok(scenario)
    }

    /// Removes unprintable characters, which [`parse_ron`] would reject, from what users wrote.
    fn sanitize_texts(&mut self) {
        strip_unprintable(&mut self.title);
        for label in &mut self.labels {
            strip_unprintable(label);
        }
        for branch in &mut self.branches {
            strip_unprintable(&mut branch.title);
        }
        for caption in &mut self.captions {
            strip_unprintable(&mut caption.text);
        }
    }

    /// Returns the display settings for this scenario.
    pub fn view_options(&self) -> ViewOptions {
        ViewOptions::from_command_labels(self.labels.clone())
    }

    /// Serializes the scenario, with one action per line, in a form that [`Self::parse`] accepts.
    #[expect(
        clippy::expect_used,
        clippy::missing_panics_doc,
        reason = "serialization cannot fail"
    )]
    pub fn to_ron(&self) -> String {
        let mut scenario = self.clone();
        scenario.sanitize_texts();
        let workload = scenario.setup.workload.iter();
        let workload = workload.map(|ClientRequest { client, op }| format!("{client} {op}"));
        let file = ScenarioFile {
            format: FormatVersion,
            title: scenario.title,
            cluster: scenario.setup.cluster,
            workload: workload.collect(),
            rules: scenario.setup.options,
            labels: scenario.labels,
            actions: scenario.actions,
            experiment: scenario.experiment,
            branches: scenario.branches,
            captions: scenario.captions,
            at: scenario.at,
            timing: scenario.timing,
        };
        let pretty = PrettyConfig::new().new_line("\n");
        let text = ron_options().to_string_pretty(&file, pretty);
        format!(
            "Scenario{}\n",
            text.expect("a scenario has only strings, numbers and lists")
        )
    }
}

fn strip_unprintable(name: &mut String) {
    *name = name
        .replace(char::is_whitespace, " ")
        .replace(is_unprintable, "");
}

fn parse_workload(lines: &[String]) -> Result<Vec<ClientRequest>, FieldError> {
    let path = FieldPath::ROOT.join_field("workload");
    let parse_line = |(index, line): (usize, &String)| {
        parse_workload_request(line).map_err(|error| {
            path.join_index(index)
                .error(format!("{}: {error}", quote_user_input(line)))
        })
    };
    lines.iter().enumerate().map(parse_line).collect()
}

/// Checks that a run can start from `setup`, which a file's `cluster` and `rules` fields describe.
///
/// The rules are blamed for an error only if the setup is valid with the default rules.
pub(super) fn check_setup(setup: &Setup) -> Result<(), FieldError> {
    let Err(error) = World::new(setup) else {
        return Ok(());
    };
    let with_default_rules = Setup {
        options: ProtocolOptions::default(),
        ..setup.clone()
    };
    let field = match World::new(&with_default_rules) {
        Ok(_) => "rules",
        Err(_) => "cluster",
    };
    Err(FieldPath::ROOT.join_field(field).error(error))
}
