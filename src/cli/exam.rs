//! `paxoscope exam`: exam papers and their keys.

use std::io::Write;
use std::process::ExitCode;

use crate::coursework::exam::{Difficulty, ExamSheet};

use super::interactive;
use super::options::Options;
use super::output::{CliError, stdout};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// A number or any word, such as 8, prints a paper: the same one gives the same paper. Without it you practise
    seed: Option<String>,
    /// Print the key: the right answers, and the mistake behind each wrong one
    #[arg(long, requires = "seed")]
    answer_key: bool,
    /// Only easy questions
    #[arg(long)]
    easy: bool,
    /// Only hard questions
    #[arg(long, conflicts_with = "easy")]
    hard: bool,
}

pub(crate) fn run(args: &Args, options: &Options) -> Result<ExitCode, CliError> {
    let Some(seed) = &args.seed else {
        return interactive::open_exam(options);
    };
    let level = match (args.easy, args.hard) {
        (true, _) => Difficulty::Easy,
        (_, true) => Difficulty::Hard,
        _ => Difficulty::Any,
    };
    let paper = ExamSheet::new(seed, level);
    write!(
        stdout(),
        "{}",
        if args.answer_key {
            paper.answer_key()
        } else {
            paper.to_markdown()
        }
    )?;
    Ok(ExitCode::SUCCESS)
}
