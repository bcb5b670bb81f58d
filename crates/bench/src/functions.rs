//! Benchmark of functions in JavaScript and Python. Three small jobs run as scripts and as programs
//! in Rust, natively and in a browser, and the scripts also in node and python3.

mod browser;
pub(crate) mod fuel;
mod job;
mod native;
pub(crate) mod scripts;
mod shown;

use ::tests::guest_case::Case;
use ::tests::python_program::python_program;
use ::tests::workspace;
use anyhow::{Context as _, Result};
use browser::InBrowser;
use job::Job;
use native::{Native, Reference, Sample, version};
use serde::Serialize;
use shared::guest::wasi::LOAD_CODE_ARG;
use shared::job::{BASE_MEMORY_PAGES, MAX_FUEL};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, iter};

/// Input of the scripts for a task that has nothing to do.
const NOTHING: &str = "nothing\n";

/// A language of functions.
#[derive(Debug)]
struct Language {
    name: &'static str,
    /// Name of the script with the three jobs.
    file: &'static str,
    script: &'static str,
    /// What runs scripts without Manyhands.
    interpreter: &'static str,
    /// Added to the script there: reads lines, calls the function and prints what it returns.
    wrapper: &'static str,
    /// Args that follow the usual ones.
    args: &'static [&'static str],
    /// Options with which `program run` uses these args.
    options: &'static [&'static str],
}

const JAVASCRIPT: Language = Language {
    name: "JavaScript",
    file: "functions.js",
    script: include_str!("functions/functions.js"),
    interpreter: "node",
    wrapper: r#"
const input = require("node:fs").readFileSync(0, "utf8");
const output = mapLines(input.split("\n").slice(0, -1));
process.stdout.write(output.map((line) => `${line}\n`).join(""));
"#,
    args: &[LOAD_CODE_ARG, "compile=hot"],
    options: &[],
};

const INTERPRETED_JAVASCRIPT: Language = Language {
    name: "JavaScript --no-compile",
    args: &[],
    options: &["--no-compile"],
    ..JAVASCRIPT
};

const PYTHON: Language = Language {
    name: "Python",
    file: "functions.py",
    script: include_str!("functions/functions.py"),
    interpreter: "python3",
    wrapper: r#"
output = map_lines(sys.stdin.read().split("\n")[:-1])
sys.stdout.write("".join(f"{line}\n" for line in output))
"#,
    args: &[],
    options: &[],
};

/// What was measured.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Figures {
    /// Versions of node and python3.
    versions: BTreeMap<&'static str, String>,
    /// Rust natively comes first.
    ways: Vec<Way>,
}

/// A language and what ran it, with the times.
#[derive(Debug, Clone, PartialEq, Serialize)]
struct Way {
    language: &'static str,
    place: &'static str,
    /// Time for a unit of each job, in the order of [`Job::ALL`].
    unit_ms: Vec<f64>,
    /// Time of a task that has nothing to do. Each task has it on top of its units.
    start_ms: Option<f64>,
    /// Time to compile the program that runs the language, before its first task.
    compile_ms: Option<f64>,
}

impl Way {
    fn new(
        language: &'static str,
        place: &'static str,
        unit_ms: impl Iterator<Item = f64>,
    ) -> Self {
        Self {
            language,
            place,
            unit_ms: unit_ms.collect(),
            start_ms: None,
            compile_ms: None,
        }
    }

    /// From the times of tasks, ms: one that has nothing to do, and one for each sample.
    fn of_tasks(
        language: &Language,
        place: &'static str,
        times_ms: &[f64],
        samples: &[&Sample],
    ) -> Self {
        let (start_ms, tasks_ms) = times_ms.split_first().expect("the first is always there");
        let tasks = tasks_ms.iter().zip(samples);
        let unit_ms = tasks.map(|(ms, sample)| (ms - start_ms) / f64::from(sample.units));
        Self {
            start_ms: Some(*start_ms),
            ..Self::new(language.name, place, unit_ms)
        }
    }
}

/// The folder with the programs in Rust.
fn programs() -> PathBuf {
    workspace().join("target/programs/wasm32-wasip1/release")
}

/// The module of the program `javascript`.
fn javascript() -> PathBuf {
    workspace().join("programs/javascript/program.wasm")
}

/// The module of the program `python`.
fn python() -> Result<&'static Path> {
    let made = std::env::var_os("MANYHANDS_PYTHON").map(|_| python_program());
    made.context("there is no program python: `cargo xtask bench` makes it")
}

/// Jobs in Python, for counting instructions. A unit of `primes` would take minutes in valgrind.
#[derive(Debug)]
pub(crate) struct PythonJobs {
    pub(crate) module: &'static Path,
    /// The common file.
    pub(crate) script: &'static str,
    /// One unit of input, by the job's name.
    pub(crate) inputs: [(&'static str, String); 2],
    /// Input of a task that has nothing to do.
    pub(crate) idle_input: &'static str,
}

pub(crate) fn python_jobs() -> Result<PythonJobs> {
    Ok(PythonJobs {
        module: python()?,
        script: PYTHON.script,
        inputs: [Job::Words, Job::Table]
            .map(|job| (job.name(), format!("{}\n{}", job.name(), job.input(1)))),
        idle_input: NOTHING,
    })
}

/// Measures one way after the other.
pub(crate) fn run() -> Result<Figures> {
    let (javascript, python) = (javascript(), python()?);
    let data = python.parent().context("a module lies in a folder")?;
    let native = Native::new();
    let references = Job::ALL.map(|job| native.reference(job));
    let few = references.each_ref().map(|reference| &reference.few);
    let more = references.each_ref().map(|reference| &reference.more);
    let many = references.each_ref().map(|reference| &reference.many);
    let browser = InBrowser::start();
    let natively = references.iter().map(Reference::unit_ms);
    let in_browser = references.iter().map(|reference| browser.rust(reference));
    let mut ways = vec![
        Way::new("Rust", "natively", natively),
        Way::new("Rust", "in a browser", in_browser),
    ];
    for (language, module, samples, for_interpreter) in [
        (&INTERPRETED_JAVASCRIPT, javascript.as_path(), few, None),
        // Warming up would be a large part of a short task.
        (&JAVASCRIPT, javascript.as_path(), more, Some(many)),
        (&PYTHON, python, few, Some(more)),
    ] {
        ways.push(native.script(language, data, &samples));
        ways.push(browser.script(language, module, &samples));
        ways.extend(for_interpreter.map(|samples| native.interpreter(language, &samples)));
    }
    let interpreters = [JAVASCRIPT, PYTHON].map(|language| language.interpreter);
    let versions = interpreters.map(|interpreter| (interpreter, version(interpreter)));
    Ok(Figures {
        versions: versions.into(),
        ways,
    })
}

/// A program without arguments and input, with the highest limits.
fn program(path: &Path) -> Case {
    let name = path.display().to_string();
    let module = fs::read(path).unwrap_or_else(|error| panic!("{name}: {error}"));
    let mut program = Case::new(name, &module);
    program.fuel = MAX_FUEL;
    program.memory_pages = BASE_MEMORY_PAGES;
    program
}

fn with_args(program: &Case, args: &[&str]) -> Case {
    let words = iter::once("program").chain(args.iter().copied());
    Case {
        argv: words.map(|arg| arg.as_bytes().to_vec()).collect(),
        ..program.clone()
    }
}

/// The script of a language, without input. `module` is the program that runs the language.
fn script(language: &Language, module: &Path) -> Case {
    let args = [&["map", "code="], language.args].concat();
    Case {
        common: Some(language.script.into()),
        ..with_args(&program(module), &args)
    }
}
