//! `paxoscope exam`: interactive practice, printed exams and answer keys.

use std::process::ExitCode;

use crate::app::App;
use crate::coursework::exam::{Difficulty, ExamSheet};

use super::display_flags::DisplayFlags;
use super::output::{self, CliError};
use super::{interactive, load};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Print the exam for this seed (any word or number) instead of practicing
    seed: Option<String>,
    /// Print the answers and the misconception behind each wrong one
    #[arg(long, requires = "seed")]
    answer_key: bool,
    /// Difficulty of the printed questions
    #[arg(
        long,
        value_name = "LEVEL",
        value_enum,
        default_value_t,
        requires = "seed"
    )]
    difficulty: Difficulty,
}

pub(crate) fn run(args: &Args, options: &DisplayFlags) -> Result<ExitCode, CliError> {
    let Some(seed) = &args.seed else {
        return interactive::run_app(load::load_library(), App::open_exam, options);
    };
    let sheet = ExamSheet::new(seed, args.difficulty);
    if args.answer_key {
        output::print(&sheet.answer_key())?;
    } else {
        output::print(&sheet.to_markdown())?;
    }
    Ok(ExitCode::SUCCESS)
}
