//! Runs the jobs in processes of this machine: `manyhands program run`, node and python3. Each has
//! one core, as a task has.

use super::job::Job;
use super::{Language, NOTHING, Way, programs};
use ::tests::command_line::manyhands;
use ::tests::temp_dir::{TempDir, temp_dir};
use std::ffi::OsStr;
use std::fs::{self, File};
use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Instant;

/// How often the programs in Rust run. The shortest time counts. All others are compared with it.
const RUNS: usize = 3;

/// A run of the program in Rust. Scripts must give the same output.
#[derive(Debug)]
pub(super) struct Sample {
    pub(super) job: Job,
    pub(super) units: u32,
    pub(super) output: Vec<u8>,
    /// Time of the whole process.
    ms: f64,
}

/// What the program in Rust gave for a job.
#[derive(Debug)]
pub(super) struct Reference {
    /// For scripts in WebAssembly.
    pub(super) few: Sample,
    /// For python3, and for compiled JavaScript.
    pub(super) more: Sample,
    /// For node, and for the program itself in browsers.
    pub(super) many: Sample,
}

impl Sample {
    pub(super) fn input(&self) -> String {
        self.job.input(self.units)
    }

    /// Input of the scripts: the name of the job comes first.
    pub(super) fn input_of_script(&self) -> String {
        format!("{}\n{}", self.job.name(), self.input())
    }
}

impl Reference {
    /// Time for a unit natively, ms, without starting and compiling.
    pub(super) fn unit_ms(&self) -> f64 {
        let Self { few, many, .. } = self;
        (many.ms - few.ms) / f64::from(many.units - few.units)
    }
}

/// Starts the processes, in a folder of their own.
#[derive(Debug)]
pub(super) struct Native {
    folder: TempDir,
    /// Number of the core.
    core: String,
}

impl Native {
    pub(super) fn new() -> Self {
        let status = fs::read_to_string("/proc/self/status").expect("Linux has this file");
        let mut lines = status.lines();
        let cores = lines.find_map(|line| line.strip_prefix("Cpus_allowed_list:"));
        // Such as `0-3,8`.
        let cores = cores.expect("Linux names the cores").trim();
        let first = cores.split(['-', ',']).next().unwrap_or_default();
        Self {
            folder: temp_dir(),
            core: first.to_owned(),
        }
    }

    fn file(&self, name: &str, content: &str) -> PathBuf {
        let path = self.folder.path().join(name);
        fs::write(&path, content).expect("a file can be written");
        path
    }

    fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new("taskset");
        command
            .args(["--cpu-list", &self.core])
            .arg(program)
            .stdin(Stdio::null());
        command
    }

    /// A local run that compiles the program first. On one core it runs one task at a time.
    fn program_run(&self) -> Command {
        let mut command = self.command(manyhands());
        command.args(["program", "run", "--engine", "jit"]);
        command.arg("--cache").arg(self.folder.path());
        command
    }

    /// Runs the program in Rust.
    pub(super) fn reference(&self, job: Job) -> Reference {
        let [few, more, many] = job.units().map(|units| self.sample(job, units));
        Reference { few, more, many }
    }

    fn sample(&self, job: Job, units: u32) -> Sample {
        let input = self.file("input", &job.input(units));
        let mut command = self.program_run();
        command.arg("--whole").arg("--input").arg(input);
        command.arg(programs().join(job.program()));
        command.arg("--").arg(job.argument(units));
        let (output, mut ms) = timed(&mut command);
        for _ in 1..RUNS {
            ms = ms.min(timed(&mut command).1);
        }
        Sample {
            job,
            units,
            output,
            ms,
        }
    }

    /// Runs a script in its own interpreter, once for each sample.
    pub(super) fn interpreter(&self, language: &Language, samples: &[&Sample]) -> Way {
        let Language {
            interpreter,
            script,
            wrapper,
            ..
        } = language;
        let file = self.file("script", &format!("{script}{wrapper}"));
        let run = |input: &str| {
            let input = File::open(self.file("input", input)).expect("our own file");
            timed(self.command(interpreter).arg(&file).stdin(input))
        };
        let (_, start_ms) = run(NOTHING);
        let unit_ms = samples.iter().map(|sample| {
            let (output, ms) = run(&sample.input_of_script());
            let name = sample.job.name();
            assert!(output == sample.output, "{interpreter} differs: {name}");
            (ms - start_ms) / f64::from(sample.units)
        });
        Way::new(language.name, language.interpreter, unit_ms)
    }

    /// Runs a script in one process, because compiling its interpreter takes long. `data` is the
    /// folder with the program `python`.
    pub(super) fn script(&self, language: &Language, data: &Path, samples: &[&Sample]) -> Way {
        let result = self.folder.path().join("result");
        // Files become tasks in the order of their names.
        let nothing = self.file("0", NOTHING);
        let mut command = self.program_run();
        command.arg("--data").arg(data).arg("--output").arg(&result);
        let function = self.file(language.file, language.script);
        command.arg("--function").arg(function);
        command.args(["--split", "files"]).args(language.options);
        // The first task ends late, because the interpreter is compiled before it.
        command.arg("--input").arg(&nothing);
        command.arg("--input").arg(&nothing);
        for (number, sample) in (1..).zip(samples) {
            let input = self.file(&number.to_string(), &sample.input_of_script());
            command.arg("--input").arg(input);
        }
        let (times_ms, said) = times_of_tasks(&mut command);
        assert_eq!(times_ms.len(), samples.len() + 2, "{said}");
        let result = fs::read(result).expect("the result was written");
        let outputs: Vec<&[u8]> = samples.iter().map(|sample| &*sample.output).collect();
        assert!(result == outputs.concat(), "{} differs", language.file);
        let (first_ms, times_ms) = times_ms.split_first().expect("there are several tasks");
        let way = Way::of_tasks(language, "natively", times_ms, samples);
        Way {
            compile_ms: way.start_ms.map(|start_ms| first_ms - start_ms),
            ..way
        }
    }
}

/// Version that an interpreter tells.
pub(super) fn version(interpreter: &str) -> String {
    let (said, _) = timed(Command::new(interpreter).arg("--version"));
    let said = String::from_utf8_lossy(&said);
    // `v20.20.2`, or `Python 3.11.7`.
    let version = said.split_whitespace().next_back();
    version.unwrap_or_default().to_owned()
}

/// Runs a command. Returns its output and its time, ms.
fn timed(command: &mut Command) -> (Vec<u8>, f64) {
    let began = Instant::now();
    let ran = command.output();
    let ms = ms_since(began);
    let ran = ran.unwrap_or_else(|error| panic!("{command:?}: {error}"));
    let errors = String::from_utf8_lossy(&ran.stderr);
    assert!(ran.status.success(), "{command:?}: {errors}");
    (ran.stdout, ms)
}

/// Runs a local run whose tasks write notes: these are printed when a task has ended. Returns the
/// time of each task, ms, and everything that was printed.
fn times_of_tasks(command: &mut Command) -> (Vec<f64>, String) {
    let mut began = Instant::now();
    let process = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn();
    let mut process = process.unwrap_or_else(|error| panic!("{command:?}: {error}"));
    let notes = process.stderr.take().expect("it is piped");
    let (mut times, mut said) = (Vec::new(), String::new());
    for note in BufReader::new(notes).lines() {
        let note = note.expect("notes are text");
        if note.starts_with("task ") {
            times.push(ms_since(began));
            began = Instant::now();
        }
        said.push_str(&note);
        said.push('\n');
    }
    let status = process.wait().expect("our own process");
    assert!(status.success(), "{command:?}: {said}");
    (times, said)
}

fn ms_since(began: Instant) -> f64 {
    began.elapsed().as_secs_f64() * 1_000.0
}
