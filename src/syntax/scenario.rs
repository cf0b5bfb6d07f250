//! The scenario file: how a run begins, and its actions. A saved run is one, too, with all its
//! branches.

use std::sync::Arc;

use ron::ser::PrettyConfig;
use serde::{Deserialize, Deserializer, Serialize};

use crate::narration::ViewOptions;
use crate::protocol::{Cluster, ProtocolConfig};
use crate::sim::{ClientRequest, InitialCommand, InitialProposal, Setup, World};

use super::action::{parse_proposal, parse_request};
use super::error::{ActionError, FileError, Position, is_unprintable, quote};
use super::ron_file::{FormatVersion, SourceLine, Spanned, parse_ron, ron_options};

/// A scenario: how a run begins and what happens in it.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Scenario {
    /// What it is called; one line.
    pub title: String,
    /// How the run begins.
    pub setup: Setup,
    /// What the screen calls the commands A, B, C …: `Ann`, `Bob`. Files keep the letters.
    pub labels: Vec<String>,
    /// One line of the action language each; shared, because a long run is saved every second.
    /// This is run 0.
    pub actions: Vec<Arc<SourceLine>>,
    /// The other runs of a saved tree, numbered from 1.
    pub branches: Vec<Branch>,
    /// The step that was shown when it was saved.
    pub at: Option<RunStep>,
}

/// A run that leaves an earlier one.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Branch {
    /// The number of the run that it leaves.
    pub run: usize,
    /// After which step it leaves that run. Steps are counted from the start, also in branches.
    pub after: u32,
    /// Its name; one line, or empty.
    #[serde(default)]
    pub title: String,
    /// What follows, one line of the action language each.
    #[serde(deserialize_with = "deserialize_action_lines")]
    pub actions: Vec<Arc<SourceLine>>,
}

/// A step of a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RunStep {
    /// The number of the run.
    pub run: usize,
    /// The number of the step, counted from the start; 0 is the state before step 1.
    pub step: u32,
}

/// The file as it stands. Only what differs from the default is written.
#[derive(Serialize, Deserialize)]
#[serde(rename = "Scenario", deny_unknown_fields)]
struct ScenarioFile {
    format: FormatVersion<1>,
    #[serde(default, skip_serializing_if = "is_default")]
    title: String,
    #[serde(default, skip_serializing_if = "is_default")]
    cluster: Spanned<Cluster>,
    #[serde(default, skip_serializing_if = "is_default")]
    rules: Spanned<ProtocolConfig>,
    #[serde(
        default,
        skip_serializing_if = "is_default",
        deserialize_with = "deserialize_action_lines"
    )]
    workload: Vec<SourceLine>,
    #[serde(
        default,
        skip_serializing_if = "is_default",
        deserialize_with = "deserialize_action_lines"
    )]
    proposals: Vec<SourceLine>,
    #[serde(default, skip_serializing_if = "is_default")]
    labels: Vec<String>,
    #[serde(
        default,
        skip_serializing_if = "is_default",
        deserialize_with = "deserialize_action_lines"
    )]
    actions: Vec<Arc<SourceLine>>,
    #[serde(default, skip_serializing_if = "is_default")]
    branches: Vec<Branch>,
    #[serde(default, skip_serializing_if = "is_default")]
    at: Option<RunStep>,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// Lines of the action language: unlike the texts of a lesson they have no marks.
fn deserialize_action_lines<'de, D: Deserializer<'de>, L: From<SourceLine>>(
    deserializer: D,
) -> Result<Vec<L>, D::Error> {
    let lines = Vec::<Spanned<String>>::deserialize(deserializer)?;
    let lines = lines.into_iter().map(SourceLine::from);
    Ok(lines.map(L::from).collect())
}

impl Scenario {
    /// Reads a scenario file. Everything about it is checked but its actions, which need their
    /// worlds.
    pub fn parse(file: &str, text: &str) -> Result<Self, FileError> {
        let parsed: ScenarioFile = parse_ron(file, text)?;
        let setup = Setup {
            cluster: parsed.cluster.value,
            config: parsed.rules.value,
            workload: parse_lines(file, "request", &parsed.workload, parse_request)?,
            proposals: parse_lines(file, "proposal", &parsed.proposals, parse_proposal)?,
        };
        if let Err(error) = World::new(&setup) {
            let at = setup_error_position(&setup, parsed.cluster.position, parsed.rules.position);
            return Err(FileError::new(file, at, error.to_string()));
        }
        let mut scenario = Self {
            title: parsed.title,
            actions: parsed.actions,
            setup,
            labels: parsed.labels,
            branches: parsed.branches,
            at: parsed.at,
        };
        scenario.sanitize_names();
        Ok(scenario)
    }

    /// Leaves out of all names for people what can't be shown: no file may have that.
    fn sanitize_names(&mut self) {
        sanitize(&mut self.title);
        for label in &mut self.labels {
            sanitize(label);
        }
        for branch in &mut self.branches {
            sanitize(&mut branch.title);
        }
    }

    /// The title, the names of the branches and the last step of a saved run, for a list. The
    /// steps are left out, which is quick also for long runs.
    pub fn parse_summary(file: &str, text: &str) -> Result<Self, FileError> {
        // In a saved run each of them has a line of its own.
        let lines = text.split_inclusive('\n');
        let short: String = lines
            .filter(|line| !line.starts_with("        \""))
            .collect();
        let parsed: ScenarioFile = parse_ron(file, &short)?;
        let mut outline = Self {
            title: parsed.title,
            branches: parsed.branches,
            at: parsed.at,
            ..Self::default()
        };
        outline.sanitize_names();
        Ok(outline)
    }

    /// How the screen shows it.
    pub fn view_options(&self) -> ViewOptions {
        ViewOptions {
            command_labels: self.labels.clone(),
            ..ViewOptions::default()
        }
    }

    /// The scenario's file. Parsed, it is an equal scenario again.
    pub fn to_ron(&self) -> String {
        let mut scenario = self.clone();
        scenario.sanitize_names();
        let workload = scenario.setup.workload.iter();
        let workload = workload.map(|ClientRequest { client, op }| format!("{client} {op}").into());
        let proposals = scenario.setup.proposals.iter();
        let proposals = proposals.map(|proposal| format_proposal(proposal).into());
        let file = ScenarioFile {
            format: FormatVersion,
            title: scenario.title,
            cluster: scenario.setup.cluster.into(),
            workload: workload.collect(),
            proposals: proposals.collect(),
            rules: scenario.setup.config.into(),
            labels: scenario.labels,
            actions: scenario.actions,
            branches: scenario.branches,
            at: scenario.at,
        };
        let pretty = PrettyConfig::new().depth_limit(2).new_line("\n");
        match ron_options().to_string_pretty(&file, pretty) {
            Ok(text) => format!("Scenario{text}\n"),
            // Strings and numbers always print.
            Err(_) => String::new(),
        }
    }
}

/// A name for people without what can't be shown.
fn sanitize(name: &mut String) {
    *name = name
        .replace(char::is_whitespace, " ")
        .replace(is_unprintable, "");
}

fn parse_lines<T>(
    file: &str,
    sort: &str,
    lines: &[SourceLine],
    parse: impl Fn(&str) -> Result<T, ActionError>,
) -> Result<Vec<T>, FileError> {
    let mut parsed = Vec::new();
    for (index, line) in lines.iter().enumerate() {
        match parse(&line.text) {
            Ok(value) => parsed.push(value),
            Err(error) => {
                let what = format!("{sort} {}, {}: {error}", index + 1, quote(&line.text));
                return Err(FileError::new(file, line.position, what));
            }
        }
    }
    Ok(parsed)
}

/// Of the rules and the cluster the one to blame for a setup that can be no world: what does not
/// go with the usual rules either is the cluster's fault. What the file leaves out has no place,
/// and no fault.
pub(super) fn setup_error_position(setup: &Setup, cluster: Position, rules: Position) -> Position {
    if cluster == Position::default() {
        return rules;
    }
    if rules == Position::default() {
        return cluster;
    }
    let usual = Setup {
        config: ProtocolConfig::default(),
        ..setup.clone()
    };
    match World::new(&usual) {
        Ok(_) => rules,
        Err(_) => cluster,
    }
}

fn format_proposal(proposal: &InitialProposal) -> String {
    let InitialProposal {
        leader,
        slot,
        command,
    } = proposal;
    match command {
        InitialCommand::New(op) => format!("{leader} {slot} {op}"),
        InitialCommand::Existing(id) => format!("{leader} {slot} {id}"),
    }
}

/// An action that could not be done.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("action {number}, {}: {reason}", quote(&.line.text))]
#[allow(missing_docs)]
pub struct StepError {
    /// The action's place in the file, the first being 1.
    pub number: usize,
    pub line: SourceLine,
    /// Why it could not be done.
    pub reason: String,
}

impl StepError {
    /// The same as an error of this file.
    pub fn to_file_error(&self, file: &str) -> FileError {
        FileError::new(file, self.line.position, self.to_string())
    }
}

#[cfg(test)]
#[allow(clippy::unwrap_used)]
mod tests {
    use super::*;
    use crate::syntax::error::is_unprintable;

    #[test]
    fn an_outline_has_all_but_the_steps() {
        let text = r#"(format: 1, title: "Two leaders", actions: ["elect L0", "elect L1"], branches: [
            (run: 0, after: 1, title: "Ann first", actions: ["crash L0"])], at: (run: 1, step: 2))"#;
        let run = Scenario::parse("run", text).unwrap();
        let outline = Scenario::parse_summary("run", &run.to_ron()).unwrap();
        assert_eq!((&outline.title, outline.at), (&run.title, run.at));
        assert_eq!(
            (outline.branches[0].title.as_str(), outline.actions.len()),
            ("Ann first", 0)
        );
    }

    #[test]
    fn a_run_opens_again_whatever_its_name_is() {
        for name in [
            "Ελλάδα",
            "Москва",
            "ქართული",
            "Հայերեն",
            "עברית",
            "العربية",
            "می\u{200c}خواهم",
            "हिन्दी क्\u{200d}ष",
            "বাংলা",
            "தமிழ்",
            "తెలుగు",
            "ಕನ್ನಡ",
            "മലയാളം",
            "සිංහල",
            "ไทย",
            "ລາວ",
            "ខ្មែរ",
            "မြန်မာ",
            "አማርኛ",
            "中文",
            "日本語",
            "한국어",
            "👩\u{200d}💻 🏳️\u{200d}🌈",
            "a \"quote\" \\ {#}",
            "//",
            "",
        ] {
            let branch = Branch {
                title: name.to_owned(),
                ..Branch::default()
            };
            let run = Scenario {
                title: name.to_owned(),
                labels: vec![name.to_owned()],
                branches: vec![branch],
                ..Scenario::default()
            };
            assert_eq!(Scenario::parse("run", &run.to_ron()).unwrap(), run);
        }
        // What can't be shown is left out.
        let title: String = (0..0x1_0000).filter_map(char::from_u32).collect();
        let run = Scenario {
            labels: vec!["so\u{ad}ft\ttab\u{1b}".to_owned()],
            title,
            ..Scenario::default()
        };
        let read = Scenario::parse("run", &run.to_ron()).unwrap();
        assert_eq!(
            (read.labels[0].as_str(), read.title.contains(is_unprintable)),
            ("soft tab", false)
        );
        assert_eq!(read.to_ron(), run.to_ron());
    }
}
