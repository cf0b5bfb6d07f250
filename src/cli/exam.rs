//! `paxoscope exam`: interactive practice, printed exams and answer keys.

use std::process::ExitCode;

use crate::app::App;
use crate::coursework::exam::{Difficulty, ExamSheet};

use super::options::Options;
use super::output::{self, CliError};
use super::{interactive, load};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Any word or number: print that exam instead of practicing
    seed: Option<String>,
    /// Print the answers and the misconception behind each wrong one
    #[arg(long, requires = "seed")]
    answer_key: bool,
    /// Print easier questions
    #[arg(long, requires = "seed")]
    easy: bool,
    /// Print harder questions
    #[arg(long, requires = "seed", conflicts_with = "easy")]
    hard: bool,
}

pub(crate) fn run(args: Args, options: &Options) -> Result<ExitCode, CliError> {
    let Some(seed) = args.seed else {
        return interactive::run_app(load::load_library(), App::open_exam, options);
    };
    let difficulty = match (args.easy, args.hard) {
        (true, _) => Difficulty::Easy,
        (_, true) => Difficulty::Hard,
        _ => Difficulty::Any,
    };
    let sheet = ExamSheet::new(&seed, difficulty);
    if args.answer_key {
        output::print(&sheet.answer_key())
    } else {
        output::print(&sheet.to_markdown())
    }
}
