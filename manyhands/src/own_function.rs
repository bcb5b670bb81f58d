//! `--function`: the user's own function. It selects the program that runs the function's language,
//! and makes the function the job's common file.

mod bundle;
pub(crate) mod python;

use super::console::Console;
use super::failure::{Exit, usage, with_exit};
use crate::print::size;
use crate::python_args::PythonArgs;
use crate::read_files::ReadFiles;
use crate::small_file;
use anyhow::Result;
use bytes::Bytes;
use clap::Args;
use guest_runner::local_run::GuestFailed;
use python::PythonNeeds;
use shared::api::problem::ProblemCode;
use shared::job::split::SplitSpec;
use shared::program::{JAVASCRIPT, PYTHON};
use shared::vote::outcome::Status;
use std::path::{Path, PathBuf};
use submitter::error::ClientError;
use submitter::input_files::InputError;
use submitter_core::function::EntryPoint;
use submitter_core::input::{
    ChunkPlace, Doubt, DoubtfulLine, InputCutter, InputNotes, InputProblem, LegacyEncoding,
    QUOTED_LINE,
};

#[derive(Debug, Clone, Args)]
pub(super) struct FunctionArgs {
    /// Run your own function instead of a program: a JavaScript or TypeScript file (.js, .mjs, .ts)
    /// that defines mapValue(value), or a Python file (.py) with map_value(value) if the server has the python program
    #[arg(long, value_name = "FILE", conflicts_with_all = ["program", "common"])]
    function: Option<PathBuf>,
    /// Package that your Python function imports, such as scipy or 'sympy==1.14.0'; can be
    /// repeated. A package with native code needs a wheel for WebAssembly, as those of Pyodide are
    #[arg(long, value_name = "PACKAGE", requires = "function")]
    with: Vec<String>,
    /// File that lists the packages for your Python function, in pip's requirements format; can be
    /// repeated
    #[arg(long, value_name = "FILE", requires = "function")]
    requirements: Vec<PathBuf>,
    #[command(flatten)]
    python: PythonArgs,
    /// Name of the function that tasks call, so that the script need not be loaded to find it
    #[arg(long, hide = true, value_name = "NAME", requires = "function")]
    entry_point: Option<EntryPoint>,
    /// One of the script's own modules, which a snapshot of native packages imports too. It must
    /// need only its own package and the standard library
    #[arg(long, hide = true, value_name = "MODULE", requires = "function")]
    preload: Option<String>,
    /// Folder with the Python files of that module's innermost package. They are the client's own,
    /// so they are not searched for secrets or for the user's modules
    #[arg(long, hide = true, value_name = "DIR", requires = "preload")]
    preload_from: Option<PathBuf>,
    /// Take a snapshot for it even without native packages, unless a pool's trial finds slow calls
    #[arg(long, hide = true, requires = "preload")]
    pub(crate) preload_alone: bool,
}

/// Endings of files in each language.
const JAVASCRIPT_ENDINGS: [&str; 4] = ["js", "mjs", "ts", "mts"];
const PYTHON_ENDING: &str = "py";

/// The user's own function.
#[derive(Debug, Clone)]
pub(super) struct OwnFunction {
    pub(super) path: PathBuf,
    /// `None` in JavaScript.
    pub(super) python: Option<PythonNeeds>,
    /// The text of the file, as UTF-8.
    pub(super) source: Bytes,
    /// What tasks run: that text, or its bundle with what it imports.
    pub(super) script: Bytes,
    /// The files whose code is in that bundle.
    bundled: Vec<PathBuf>,
    /// The files that it imports or loads in a task, each with the path that tasks see.
    files: Vec<(String, PathBuf)>,
    /// Set if the Python client has written the script.
    pub(super) entry_point: Option<EntryPoint>,
}

impl FunctionArgs {
    /// Adds the function's file, the files that it imports, and those of its packages.
    pub(super) fn add_files(&self, function: Option<&OwnFunction>, read: &mut ReadFiles) {
        let Some(function) = function else { return };
        let loaded = function.files.iter().map(|(_, path)| path);
        read.add("imported by --function", loaded.chain(&function.bundled));
        read.add("--function", [&function.path]);
        read.add("--with", &self.with);
        read.add("--requirements", &self.requirements);
    }

    /// Reads the function, if one was given, and finds what it imports.
    pub(super) fn read(&self, console: &Console) -> Result<Option<OwnFunction>> {
        let has_version = self.python.python.is_some();
        let Some(path) = &self.function else {
            if has_version {
                return Err(usage(
                    "--python is for a function in Python: add --function FILE.py",
                ));
            }
            return Ok(None);
        };
        let is_known = |known: &&str| {
            let ending = path.extension();
            ending.is_some_and(|ending| ending.eq_ignore_ascii_case(known))
        };
        let is_python = is_known(&PYTHON_ENDING);
        if !is_python && !JAVASCRIPT_ENDINGS.iter().any(is_known) {
            return Err(usage(format!(
                "{}: --function takes a file in JavaScript (.js, .mjs), TypeScript (.ts) or Python (.py)",
                path.display()
            )));
        }
        if !is_python && (has_version || !self.with.is_empty() || !self.requirements.is_empty()) {
            return Err(usage(
                "--with, --requirements and --python are for Python; a function in JavaScript imports from node_modules",
            ));
        }
        if !is_python && self.preload.is_some() {
            return Err(usage("--preload is for Python"));
        }
        let (source, notes) = read_script(path)?;
        for line in notes.lines() {
            console.say(&line);
        }
        let text = String::from_utf8_lossy(&source);
        let mut function = OwnFunction {
            path: path.clone(),
            python: None,
            source: source.clone().into(),
            script: source.clone().into(),
            bundled: Vec::new(),
            files: Vec::new(),
            entry_point: self.entry_point,
        };
        if is_python {
            let needs = PythonNeeds::find(path, &text, self, console)?;
            function.files.clone_from(&needs.modules);
            function.python = Some(needs);
        } else {
            let bundle = bundle::prepare(path, &text, console)?;
            tell_files(&bundle.files, console);
            function.script = bundle.script.into();
            function.bundled = bundle.sources;
            function.files = bundle.files;
        }
        Ok(Some(function))
    }
}

/// Lists the files that a function in JavaScript adds to its job.
fn tell_files(files: &[(String, PathBuf)], console: &Console) {
    let with_size = |(name, path): &(String, PathBuf)| {
        let bytes = path.metadata().map_or(0, |file| file.len());
        format!("{name} ({})", size(bytes))
    };
    if !files.is_empty() {
        let names = files.iter().map(with_size).collect::<Vec<_>>().join(", ");
        console.status(&format!(
            "Tasks get the files that the function loads: {names}"
        ));
    }
}

/// The messages of a task, with the user's files and lines. `csv-stats` names lines too.
pub(super) fn with_file_names(
    messages: &str,
    function: Option<&OwnFunction>,
    place: Option<&ChunkPlace>,
) -> String {
    match (function, place) {
        (Some(function), _) => function.translate(messages, place),
        (None, Some(place)) => place.translate(messages),
        (None, None) => messages.to_owned(),
    }
}

impl OwnFunction {
    /// Name of the program that runs it, unless it needs native packages.
    pub(super) const fn program(&self) -> &'static str {
        match self.python {
            Some(_) => PYTHON,
            None => JAVASCRIPT,
        }
    }

    /// What that program calls the file. It is not told the name, because the arguments of a job
    /// are public on the ledger.
    const fn name_in_messages(&self) -> &'static str {
        match self.python {
            Some(_) => "function.py",
            None => "function.js",
        }
    }

    /// The files that it adds to its job, with the paths that tasks see. `None` if it needs no job
    /// with files.
    pub(super) fn files(&self) -> Option<&[(String, PathBuf)]> {
        let has_packages = self
            .python
            .as_ref()
            .is_some_and(|needs| needs.has_requirements() || !needs.client_files().is_empty());
        (has_packages || !self.files.is_empty()).then_some(&self.files)
    }

    /// Rewrites messages of the function, so that they name the user's files. `place` is that of
    /// the task's input.
    pub(super) fn translate(&self, messages: &str, place: Option<&ChunkPlace>) -> String {
        let mut name = self.path.file_name().unwrap_or_default().to_string_lossy();
        if self.script != self.source {
            // The numbers of lines are those of the bundle.
            name += " (bundled)";
        }
        let quote = messages.find(QUOTED_LINE).unwrap_or(messages.len());
        let (messages, quote) = messages.split_at(quote);
        let named = messages.replace(self.name_in_messages(), &name) + quote;
        match place {
            Some(place) => place.translate(&named),
            None => named,
        }
    }

    /// Says why the function has failed. The program that runs it explains that on stderr, unless a
    /// limit or a trap has ended it.
    pub(super) fn explain(&self, failed: &GuestFailed, place: Option<&ChunkPlace>) -> String {
        let name = self.path.file_name().unwrap_or_default().to_string_lossy();
        let has_exited = matches!(failed.ended, Some((Status::Exit, _)));
        let log = String::from_utf8_lossy(&failed.stderr_tail);
        let log = self.translate(&log, place);
        match log.trim() {
            "" => format!("{name} {}", failed.how),
            log if !has_exited => format!("{name} {}; its stderr ends with: {log}", failed.how),
            log if log.starts_with(&*name) => log.to_owned(),
            log => format!("{name}: {log}"),
        }
    }

    /// The error when the coordinator was asked for the program. Says how to get a missing one.
    pub(super) fn program_error(&self, error: ClientError) -> anyhow::Error {
        if error.code() != Some(ProblemCode::NotFound) {
            return error.into();
        }
        let program = self.program();
        let way_to_get = match self.python {
            Some(_) => format!("publish it there with: {}", python_build::command(program)),
            None => "it comes with a newer version of manyhands".to_owned(),
        };
        let path = self.path.display();
        with_exit(
            Exit::NotFound,
            format!("this coordinator has no program {program}, which runs {path}; {way_to_get}"),
        )
    }
}

/// Name of the program to use: the one that runs the function, or the one that was given.
pub(super) fn program_name<'a>(
    function: Option<&OwnFunction>,
    given: Option<&'a str>,
) -> Result<&'a str> {
    let own = function.map(OwnFunction::program);
    own.or(given)
        .ok_or_else(|| usage("give a program, or --function FILE"))
}

fn read_script(path: &Path) -> Result<(Vec<u8>, InputNotes)> {
    let (script, notes) = read_text(path)?;
    if script.is_empty() || script.contains(&0) {
        let name = path.display();
        return Err(usage(format!(
            "{name} has no function: it is empty or not text"
        )));
    }
    Ok((script, notes))
}

/// Reads a small file, which must be text. It is converted like an input of lines, because editors
/// also save UTF-16 and byte-order marks.
pub(super) fn read_text(path: &Path) -> Result<(Vec<u8>, InputNotes)> {
    let name = path.display().to_string();
    let unfit = |problem: InputProblem| InputError::Unfit {
        place: name.clone(),
        problem,
    };
    let bytes = small_file::read(path)?;
    let cutter = InputCutter::whole(&SplitSpec::Lines {
        size: 1,
        steady: false,
        count: None,
    });
    let mut cutter = cutter.map_err(|error| unfit(error.into()))?;
    cutter.open(&name, bytes.as_slice()).map_err(unfit)?;
    let mut script = Vec::new();
    let unreadable = |problem| match problem {
        InputProblem::Doubtful(DoubtfulLine {
            doubt: Doubt::NotUtf8(encoding),
            place,
        }) => not_utf8(&name, place.line, encoding),
        other => unfit(other).into(),
    };
    while cutter.read_on(|text| script = text).map_err(unreadable)? {}
    Ok((script, cutter.notes().clone()))
}

fn not_utf8(name: &str, line: u64, encoding: Option<LegacyEncoding>) -> anyhow::Error {
    let way_out = match encoding {
        Some(encoding) => format!(
            "it may be {encoding}: save it as UTF-8, or convert it with: {}",
            encoding.command()
        ),
        None => "save it as UTF-8".to_owned(),
    };
    usage(format!("{name} is not UTF-8 (line {line}); {way_out}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notes_of_a_function_do_not_hide_the_limit_that_has_ended_it() {
        let function = OwnFunction {
            path: "own/cities.js".into(),
            python: None,
            source: Bytes::new(),
            script: Bytes::new(),
            bundled: Vec::new(),
            files: Vec::new(),
            entry_point: None,
        };
        let explain = |status, stderr: &str| {
            function.explain(
                &GuestFailed {
                    what: "the task".to_owned(),
                    how: "has ended".to_owned(),
                    ended: Some((status, 0)),
                    stderr_tail: stderr.into(),
                },
                None,
            )
        };
        let failed = "function.js has no function map\n";
        for (status, stderr, expected) in [
            (Status::Exit, failed, "cities.js has no function map"),
            (Status::Exit, "line 2 of …", "cities.js: line 2 of …"),
            (Status::OutputTooLarge, "", "cities.js has ended"),
            (
                Status::OutputTooLarge,
                "seen Ulm\n",
                "cities.js has ended; its stderr ends with: seen Ulm",
            ),
        ] {
            assert_eq!(explain(status, stderr), expected);
        }
    }
}
