//! The time that a user waits for a whole command, including the program's start and its files:
//! `cargo bench -p paxoscope-benches --bench commands`.
//!
//! Most commands are timed on a usual input, and on one that is ten times as large. The interactive
//! ones run in line mode without any input, so they describe their first screen, save and quit.
//!
//! To time only some rows, add a part of their names, as in `-- handout`. To time an executable
//! that is already built, put its absolute path in the environment variable `PAXOSCOPE`.

#![allow(missing_docs)]

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Instant;
use std::{env, fs, io};

use paxoscope::engine::sim::rng::Rng;

const RUNS_PER_COMMAND: usize = 9;
/// The sizes of the inputs, as multiples of a usual one.
const SCALES: [usize; 2] = [1, 10];

const LESSONS_PER_STUDENT: usize = 20;

/// A lesson of ordinary length, with questions and tasks but no plot.
const LESSON: &str = include_str!("../lessons/preemption.ron");
/// The built-in lesson with the largest plots.
const LESSON_WITH_PLOTS: &str = include_str!("../lessons/costs.ron");

/// A timed run that ends with a long duel, in which the network is never empty.
const DUEL: &str = r#"Scenario(format: 1, cluster: (clients: 2),
    timetable: ["at 60s with timeout=100 back-off=at-once: elect L0", "at 85s"])"#;
/// The largest cluster, with cut links that no single grouping of its machines describes.
const PARTITION: &str = r#"Scenario(format: 1,
    cluster: (acceptors: 99, leaders: 99, replicas: 99, clients: 99),
    actions: ["partition A0, A1 | A2"])"#;

/// The name and the arguments of each command that has no larger input.
const FIXED_COMMANDS: &[(&str, &str)] = &[
    ("help", "--help"),
    ("formats", "formats"),
    ("completions", "completions bash"),
    ("open the sandbox", "sandbox --plain"),
    ("open the slides", "slides --plain"),
    ("open a slide with a plot", "slides 29 --plain"),
    ("open the lesson `costs` at its end", "lesson costs/12 --plain"),
    ("open a copy of the lesson `costs`", "lesson costs/costs.ron --plain"),
    ("export a slide", "export slides/32 -o out/figure.svg"),
    ("handout of the slides", "handout slides -o out/plan.html"),
    ("handout of the FAQ", "handout faq -o out/plan.html"),
    ("handout of the lesson `costs`", "handout costs -o out/plan.html"),
    ("check a copy of the lesson `costs`", "check costs/costs.ron"),
    ("open a duel", "sandbox special/duel.ron --plain"),
    ("new-lesson from a duel", "new-lesson out/new.ron --from special/duel.ron"),
    ("check a partition of 396 machines", "check special/partition.ron"),
    ("tally of 200 emails with screenshots", "tally special/inbox.mbox"),
];

/// Returns the name and the arguments of each command that reads the files of [`write_inputs`].
fn scaled_commands(scale: usize) -> Vec<(&'static str, String)> {
    let (seconds, steps, last_page) = (30 * scale, 20 * scale, page_count(LESSON) * scale);
    vec![
        ("open the home screen", "--plain".into()),
        ("list the lessons", "lesson".into()),
        ("open a run", "sandbox run.ron --plain".into()),
        ("open a lesson at its end", format!("lesson lesson.ron/{last_page} --plain")),
        ("open a deck", "slides lesson.ron --plain".into()),
        ("simulate", format!("simulate --seconds {seconds}")),
        ("simulate and save", format!("simulate --seconds {seconds} --save out/run.ron")),
        ("check-log", "check-log run.log".into()),
        ("export a run's last step", "export run.ron -o out/figure.svg".into()),
        ("export a run's log", "export run.ron --format log -o out/run.log".into()),
        ("export an animation", format!("export run.ron --step 1 --end-step {steps} -o out/a.svg")),
        ("handout of a lesson", "handout lesson.ron -o out/plan.html".into()),
        ("new-lesson from a run", "new-lesson out/new.ron --from short.ron".into()),
        ("check a lesson", "check lesson.ron".into()),
        ("check a run", "check run.ron".into()),
        ("tally", "tally results".into()),
    ]
}

fn main() -> io::Result<()> {
    // Cargo passes `--bench`, which is not a filter.
    let filter =
        env::args().skip(1).find(|argument| !argument.starts_with('-')).unwrap_or_default();
    let executable = find_or_build_executable()?;
    println!("| Command | Input | Median, ms | Range, ms | Mean CPU time, ms |");
    println!("|---|---|---|---|---|");
    for scale in SCALES {
        let dir = Path::new(env!("CARGO_TARGET_TMPDIR")).join("commands");
        let program = Program { executable: &executable, dir };
        write_inputs(&program, scale)?;
        let mut commands = scaled_commands(scale);
        if scale == 1 {
            commands.extend(FIXED_COMMANDS.iter().map(|&(name, line)| (name, line.to_owned())));
        }
        for (name, arguments) in commands.iter().filter(|(name, _)| name.contains(&filter)) {
            // An older executable may lack a subcommand, so a failure doesn't end the table.
            match measure(&program, arguments, scale) {
                Ok(cells) => println!("| {name} | {scale}x | {cells} |"),
                Err(error) => eprintln!("failed: {error}"),
            }
        }
    }
    Ok(())
}

/// Returns the executable that `PAXOSCOPE` names, or else builds the one that users install.
fn find_or_build_executable() -> io::Result<PathBuf> {
    if let Some(path) = env::var_os("PAXOSCOPE") {
        return Ok(path.into());
    }
    let build = ["build", "--release", "--locked", "--package", "paxoscope"];
    assert!(Command::new(env!("CARGO")).args(build).status()?.success(), "the build failed");
    let release_dir = Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name("release");
    Ok(release_dir.join(format!("paxoscope{}", env::consts::EXE_SUFFIX)))
}

/// The executable, and the directory in which it runs. Everything that a timed command writes goes
/// to `out` in that directory.
struct Program<'a> {
    executable: &'a Path,
    dir: PathBuf,
}

impl Program<'_> {
    /// Runs the program with `arguments`, which are separated by spaces, and returns its output.
    /// Fails if the program does, so that a quick refusal is never mistaken for a quick result.
    fn run(&self, arguments: &str) -> io::Result<Vec<u8>> {
        self.run_with_input(arguments, Stdio::null())
    }

    fn run_with_input(&self, arguments: &str, input: Stdio) -> io::Result<Vec<u8>> {
        let output = Command::new(self.executable)
            .args(arguments.split(' '))
            .current_dir(&self.dir)
            .env("XDG_DATA_HOME", self.dir.join("out"))
            .stdin(input)
            .output()?;
        if output.status.success() {
            return Ok(output.stdout);
        }
        Err(io::Error::other(format!("{arguments}: {}", String::from_utf8_lossy(&output.stderr))))
    }
}

/// Writes inputs that are `scale` times as large as usual. A usual run is the one that `simulate`
/// saves by default. The source of a new lesson is shorter, because each milestone becomes a page.
fn write_inputs(program: &Program<'_>, scale: usize) -> io::Result<()> {
    recreate_dir(&program.dir)?;
    program.run(&format!("simulate --seconds {} --save run.ron", 30 * scale))?;
    program.run(&format!("simulate --seconds {} --save short.ron", 3 * scale))?;
    program.run("simulate --save usual.ron")?;
    program.run("export run.ron --format log -o run.log")?;
    fs::write(program.dir.join("lesson.ron"), repeated_lesson("mine", scale))?;
    // `check` also reads the lessons beside its file, so this lesson gets a directory of its own.
    fs::create_dir(program.dir.join("costs"))?;
    let copy = LESSON_WITH_PLOTS.replace("id: \"costs\"", "id: \"my-costs\"");
    fs::write(program.dir.join("costs/costs.ron"), copy)?;
    fs::create_dir(program.dir.join("special"))?;
    fs::write(program.dir.join("special/partition.ron"), PARTITION)?;
    fs::write(program.dir.join("special/timetable.ron"), DUEL)?;
    program.run("simulate special/timetable.ron --save special/duel.ron")?;
    write_results(program, 50 * scale)?;
    write_mailbox(program)
}

/// Writes a mailbox of 200 emails, each with one result and an image of 200 kB.
fn write_mailbox(program: &Program<'_>) -> io::Result<()> {
    const BASE64: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    // The bytes of a compressed image look random.
    let mut rng = Rng::new(0);
    let mut line = || (0..76).map(|_| char::from(BASE64[rng.next_below(64)])).collect::<String>();
    let image: String = (0..200_000 / 57).map(|_| line() + "\n").collect();
    let email = |number| {
        format!(
            "From ann@example.edu Fri Jan  8 13:15:00 2027\n\
             Content-Type: multipart/mixed; boundary=b\n\n--b\n\n\
             roles/6, right on the first try: Who knows? [v427352]\n\
             Result {number:010x}, made 2027-01-08T13:12:05Z.\n\
             --b\nContent-Type: image/png\nContent-Transfer-Encoding: base64\n\n{image}--b--\n\n"
        )
    };
    fs::write(program.dir.join("special/inbox.mbox"), (0..200).map(email).collect::<String>())
}

/// Writes a file for each of `students`, with their results in [`LESSONS_PER_STUDENT`] lessons.
fn write_results(program: &Program<'_>, students: usize) -> io::Result<()> {
    let keys = program.dir.join("keys.txt");
    fs::write(&keys, "end\n")?;
    program.run_with_input("lesson preemption --plain", File::open(keys)?.into())?;
    let listing = String::from_utf8_lossy(&program.run("lesson")?).into_owned();
    let (_, result) = listing.split_once("\n\n").expect("the results follow the list of lessons");
    let result = format!("{result}Result CODE, made 2027-01-08T13:12:05Z.\n");
    let in_lesson = |number| result.replace("preemption/", &format!("week{number}/"));
    let results: String = (0..LESSONS_PER_STUDENT).map(in_lesson).collect();
    let dir = program.dir.join("results");
    fs::create_dir(&dir)?;
    (0..students).try_for_each(|number| {
        let with_codes = results.replace("CODE", &format!("{number:010x}"));
        fs::write(dir.join(format!("{number}.txt")), with_codes)
    })
}

/// Returns a copy of [`LESSON`] with the given `id`, in which the pages are repeated `count` times.
fn repeated_lesson(id: &str, count: usize) -> String {
    let (head, rest) = LESSON.split_once("pages: [").expect("a lesson has pages");
    let (pages, tail) = rest.rsplit_once(']').expect("the pages are the last list");
    let title_start = "title: \"";
    let first_title = pages.split(title_start).nth(1).and_then(|rest| rest.split('"').next());
    let restart =
        format!("Page(start: SameAs(\"0 {}\"),", first_title.expect("a page has a title"));
    let copies = (0..count).map(|number| {
        // Exercises need distinct titles, and `SameAs` refers to a page by its title.
        let copy = pages
            .replace(title_start, &format!("{title_start}{number} "))
            .replace("SameAs(\"", &format!("SameAs(\"{number} "));
        if number == 0 { copy } else { copy.replacen("Page(", &restart, 1) }
    });
    let head = head.replace("id: \"preemption\"", &format!("id: \"{id}\""));
    format!("{head}pages: [{}]{tail}", copies.collect::<String>())
}

fn page_count(lesson: &str) -> usize {
    lesson.matches("Page(").count()
}

/// Removes what the last command wrote, and fills the data directory. A usual data directory has
/// ten saved runs and one lesson of the user's own.
fn reset_output_and_data(program: &Program<'_>, scale: usize) -> io::Result<()> {
    recreate_dir(&program.dir.join("out"))?;
    let [runs, lessons] =
        ["runs", "lessons"].map(|name| program.dir.join("out/paxoscope").join(name));
    fs::create_dir_all(&runs)?;
    fs::create_dir_all(&lessons)?;
    for number in 0..10 * scale {
        fs::copy(program.dir.join("usual.ron"), runs.join(format!("{number}.ron")))?;
    }
    for number in 0..scale {
        let id = format!("week{number}");
        fs::write(lessons.join(format!("{id}.ron")), repeated_lesson(&id, 1))?;
    }
    Ok(())
}

fn recreate_dir(dir: &Path) -> io::Result<()> {
    if dir.exists() {
        fs::remove_dir_all(dir)?;
    }
    fs::create_dir_all(dir)
}

/// Runs one command several times, and returns the last three cells of its row.
fn measure(program: &Program<'_>, arguments: &str, scale: usize) -> io::Result<String> {
    let cpu_before = cpu_milliseconds_of_children();
    let mut times = [0; RUNS_PER_COMMAND];
    for time in &mut times {
        reset_output_and_data(program, scale)?;
        let start = Instant::now();
        program.run(arguments)?;
        *time = start.elapsed().as_millis();
    }
    times.sort_unstable();
    let cpu = match (cpu_before, cpu_milliseconds_of_children()) {
        (Some(before), Some(after)) => ((after - before) / RUNS_PER_COMMAND).to_string(),
        _ => "unknown".to_owned(),
    };
    let [shortest, .., longest] = times;
    Ok(format!("{} | {shortest} to {longest} | {cpu}", times[RUNS_PER_COMMAND / 2]))
}

/// Returns the CPU time of all child processes that have ended, on Linux only. Unlike the elapsed
/// time, it hardly depends on what else the machine is doing.
fn cpu_milliseconds_of_children() -> Option<usize> {
    const MILLISECONDS_PER_TICK: usize = 10;
    let stat = fs::read_to_string("/proc/self/stat").ok()?;
    // The program's name is field 2. The children's user and system time are fields 16 and 17.
    let (_, after_name) = stat.rsplit_once(')')?;
    let ticks =
        after_name.split_whitespace().skip(13).take(2).map(|field| field.parse::<usize>().ok());
    Some(ticks.sum::<Option<usize>>()? * MILLISECONDS_PER_TICK)
}
