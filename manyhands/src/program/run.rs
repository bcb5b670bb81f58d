//! `program run`: runs a whole job on this machine, without a coordinator.

mod compare;
mod task_outputs;
mod tasks;

use crate::compiling::interpret_if_miscompiled;
use crate::console::Console;
use crate::crash::Debuggee;
use crate::data_args::DataArgs;
use crate::engine_args::EngineArgs;
use crate::equal_runs;
use crate::failure::{Exit, usage, with_exit};
use crate::function_check::{check_results, check_split};
use crate::module_file::{find_built_in, is_module_path, original_module, read_module};
use crate::output_check::{check_writable, write_error};
use crate::output_dir::check_output_dir;
use crate::own_function::python::PythonNeeds;
use crate::own_function::{FunctionArgs, OwnFunction, program_name};
use crate::print::{Printer, size};
use crate::program_input::{
    CommandDraft, FilesPlan, InputArgs, InputForm, ProgramInput, ToolArgs, check_common_file,
    warn_about_common_file,
};
use crate::read_files::ReadFiles;
use crate::result_format::FormatArgs;
use crate::small_file;
use crate::task_size::{size_tasks, warn_of_long_tasks};
use anyhow::{Context as _, Result, bail};
use bundle::builtin;
use bytes::Bytes;
use clap::Args;
use compare::{CompareArgs, Comparison};
use guest_runner::local_run::LocalJob;
use python_build::choice::Choice;
use python_build::linking::Linking;
use python_build::local;
use serde_json::json;
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::JobSeed;
use shared::job::split::MAX_CHUNK_LIMIT;
use shared::job::{Limits, MAX_FUEL, MAX_MEMORY_PAGES, MAX_TASKS};
use shared::program::compiling::{Compile, can_compile};
use shared::program::local::LocalProgram;
use shared::program::manifest::Reduce;
use shared::program::manifest::{Manifest, MediaType};
use shared::program::notes::Notes;
use shared::program::{PYTHON, is_program_name, is_python};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use submitter::draft::InputPlan;
use submitter::input_files::InputFiles;
use submitter::local_trial::{LocalTrial, blocking};
use submitter::output_file::{Output, Written};
use submitter::submission::SubmissionInput;
use submitter::trial::TrialInput;
use submitter_core::folding::joining::Joining;
use submitter_core::function::{EntryPoint, FunctionInput};
use submitter_core::job_request::{self, LimitArg};
use submitter_core::rows::Layout;
use submitter_core::sizing::{RangeList, TaskSize};
use task_outputs::{SweepResult, TaskOutputs};

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands program run wordcount --input book.txt --output counts.tsv\n  \
    manyhands program run wordcount --input book.txt --whole\n  \
    manyhands program run --function cities.js --input people.jsonl\n  \
    manyhands program run ./draw.wasm --input svg --files fonts --output-dir png -- {} out/{}.png\n  \
    manyhands program run ./tool.wasm --input data.txt --compare ./tool -- --verbose";

/// Largest common file of a run on this machine, which keeps it in memory.
const MAX_COMMON_BYTES: u64 = 1 << 30;

#[derive(Debug, Args)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub(crate) struct RunArgs {
    /// Name of a built-in program, or a .wasm file
    #[arg(value_name = "NAME | FILE.wasm", required_unless_present = "function")]
    program: Option<String>,
    #[command(flatten)]
    function: FunctionArgs,
    /// Manifest of the .wasm file [default: the module's custom section `manyhands`]
    #[arg(long, value_name = "FILE")]
    manifest: Option<PathBuf>,
    #[command(flatten)]
    input: InputArgs,
    /// Do not split the input: one task reads all of it
    #[arg(long, help_heading = "Input", conflicts_with_all = ["split", "range", "sweep"])]
    whole: bool,
    /// Skip the trial before the run, which checks a function and sizes tasks
    #[arg(long, help_heading = "Input")]
    no_trial: bool,
    /// File that every task can read as /common
    #[arg(long, help_heading = "Input", value_name = "FILE")]
    common: Option<PathBuf>,
    #[command(flatten)]
    tool: ToolArgs,
    /// Limit for each task: fuel=N, memory=SIZE, output=SIZE or wall=TIME; can be repeated
    /// [default: the program's limits]
    #[arg(long = "limit", help_heading = "Program", value_name = "NAME=VALUE")]
    limits: Vec<LimitArg>,
    /// Seed for the program's random numbers: a number or 64 hex digits
    #[arg(long, help_heading = "Program", default_value = "0", value_parser = job_request::seed)]
    seed: JobSeed,
    #[command(flatten, next_help_heading = "Program")]
    engine: EngineArgs,
    // Where the program python is kept.
    #[command(flatten, next_help_heading = "Program")]
    data: DataArgs,
    /// Write the result to this file. If omitted or -, the result goes to stdout (with --json, only
    /// a summary is printed)
    #[arg(long, short, help_heading = "Result", value_name = "FILE")]
    output: Option<PathBuf>,
    /// Directory for the files that tasks write to out/, or for each task's stdout, named after its
    /// input or parameters. With this option, the combined result is written only if you also give
    /// --output
    #[arg(long, help_heading = "Result", value_name = "DIR")]
    output_dir: Option<PathBuf>,
    #[command(flatten, next_help_heading = "Result")]
    format: FormatArgs,
    /// Exit codes other than 0 that count as success: a list such as 10,20, or any
    #[arg(long, help_heading = "Result", value_name = "CODES")]
    success_exit_codes: Option<SuccessCodes>,
    #[command(flatten, next_help_heading = "Result")]
    compare: CompareArgs,
    /// Accept runs of a sweep that should differ and are equal
    #[arg(long)]
    accept_doubt: bool,
    /// Print JSON
    #[arg(long, help_heading = "Result")]
    json: bool,
}

/// What a run needs of a program.
struct Runnable {
    /// Rewritten.
    module: Vec<u8>,
    manifest: Manifest,
    stated_output: Option<MediaType>,
}

impl From<LocalProgram> for Runnable {
    fn from(program: LocalProgram) -> Self {
        Self {
            stated_output: program.stated_output(),
            module: program.module,
            manifest: program.manifest,
        }
    }
}

impl RunArgs {
    pub(super) async fn run(mut self, console: &Console) -> Result<()> {
        self.input.check()?;
        check_writable(self.output.as_deref())?;
        self.output_dir
            .as_deref()
            .map_or(Ok(()), check_output_dir)?;
        check_common_file(self.common.as_deref())?;

        self.input.stay_on_this_machine();
        console.set("Nothing was written.");
        let console = console.clone();
        let running = tokio::task::spawn_blocking(move || self.run_here(&console));
        running.await.context("the run has panicked")?
    }

    fn run_here(&self, console: &Console) -> Result<()> {
        let function = self.function.read(console)?;
        let name = program_name(function.as_ref(), self.program.as_deref())?;
        let read = self.check_read_files(name, function.as_ref())?;
        let common = self.common.as_deref();
        self.input
            .check_secrets(common, function.as_ref(), console)?;
        let native_tool = self.compare.find_tool(name)?;

        let output = self.output.as_deref();
        let folder = self.output_dir.as_deref();
        let mut plan =
            self.input
                .plan_files(output, None, folder, function.as_ref(), &self.tool, console)?;
        let program = self.program_to_run(name, function.as_ref(), plan.as_mut(), console)?;
        let (mut job, entry_point, mut input) =
            self.prepare(name, &program, function.as_ref(), plan, console)?;

        let wants_result = self.output.is_some() || self.output_dir.is_none();
        let is_sweep = self.input.for_function() == FunctionInput::Sweep;
        if is_sweep {
            job.reduce = Reduce::None;
        }
        if !self.whole && !self.no_trial {
            self.try_job(
                &mut job,
                &program.manifest,
                entry_point,
                &mut input,
                function.as_ref(),
                console,
            )?;
        }
        if !wants_result {
            job.reduce = Reduce::None;
        }

        let sweep = match &input {
            ProgramInput::Files(files) if wants_result => files.sweep(),
            _ => None,
        };
        let table = sweep.map(|sweep| SweepResult::new(sweep.text_parameters(), &job.args));
        let mut kept = TaskOutputs::new(table, self.output_dir.as_deref())?;
        let output = Output::of(self.output.as_deref(), self.json || !wants_result);
        self.format.check(&output, wants_result)?;
        let layout = Layout::of(&notes(name)?, &job.args, is_sweep, "en");
        let wall_ms = job_request::limits(program.manifest.limits, &self.limits).wall_ms;
        let mut comparison = native_tool.map(|tool| self.compare.begin(tool, wall_ms));

        let original: &dyn Fn() -> _ = &|| original_module(name);
        let debuggee = Debuggee {
            job: &job,
            rewritten: &program.module,
            original: function.is_none().then_some(original),
        };
        let ran = write_result(&output, |out| {
            self.format
                .convert(&layout, (&output, out), console, |out| {
                    let mut nowhere = io::sink();
                    let joined: &mut dyn Write = if is_sweep { &mut nowhere } else { &mut *out };
                    let tasks = self.perform(
                        &debuggee,
                        &input,
                        (joined, &mut kept),
                        comparison.as_mut(),
                        function.as_ref(),
                        console,
                    )?;
                    equal_runs::check(kept.equal_runs(&job.args), self.accept_doubt, console)?;
                    if let Some(table) = &kept.table {
                        table.write(self.format.table_format(&output), out)?;
                    }
                    Ok(tasks)
                })
        });

        // Also after a failure: these notes may explain it.
        tell_notes(&input, console);
        let name = &program.manifest.name;
        self.show_difference(name, comparison.as_ref())?;
        let (tasks, written) = ran?;

        read.record_result(self.output.as_deref());
        let written = wants_result.then_some(written);
        let result = written.map_or_else(String::new, |written| {
            let bytes = size(written.bytes);
            let replaced = written.replaced_words();
            format!("; result: {bytes} to {output}{replaced}")
        });
        console.say(&format!("{name}: tasks: {tasks}{result}"));
        let file_count = kept.write_files(tasks, job.joining, &read, console)?;
        tell_warnings(&job, console);

        if self.json {
            let mut summary = json!({
                "program": name,
                "task_count": tasks,
                "output": self.output,
                "output_bytes": written.map(|written| written.bytes),
                "output_sha256": written.map(|written| written.sha256),
                "output_dir": self.output_dir,
                "output_files": file_count,
            });
            if let (Some(fields), Some(comparison)) = (summary.as_object_mut(), &comparison) {
                fields.insert("comparison".to_owned(), comparison.to_json());
            }
            Printer::new(true).show(&summary, String::new)?;
        }
        Ok(())
    }

    /// With `--json`, prints how the module differs from the native tool.
    fn show_difference(&self, name: &str, comparison: Option<&Comparison>) -> Result<()> {
        let Some(comparison) = comparison.filter(|one| self.json && one.has_difference()) else {
            return Ok(());
        };
        let summary = json!({ "program": name, "comparison": comparison.to_json() });
        Printer::new(true).show(&summary, String::new)
    }

    /// Cuts heavy work and checks a function, as `job submit` does.
    fn try_job(
        &self,
        job: &mut LocalJob,
        manifest: &Manifest,
        entry_point: EntryPoint,
        input: &mut ProgramInput,
        function: Option<&OwnFunction>,
        console: &Console,
    ) -> Result<()> {
        let is_compiled = Compile::of(&job.args) != Compile::Never;
        if self.input.names_size() && function.is_none() && !is_compiled {
            return Ok(());
        }

        let first = match &*input {
            ProgramInput::Files(files) => files.for_trial(),
            ProgramInput::Range(range) => Some(TrialInput::of_range(*range)),
        };
        let Some(mut first) = first else {
            return Ok(());
        };
        first.range_list = RangeList::of(manifest, false);
        interpret_if_miscompiled(job, &first, console);
        let trial = LocalTrial::of_job(job, &first);

        // A function that fails does so again in its task, with a better message.
        if let Some(function) = function
            && let Ok(found) = blocking(trial.check_function_quickly(&manifest.name))
            && found.map.is_success
        {
            check_results(&trial, &found, function)?;
        }

        let mut size = TaskSize::Default;
        if first.is_divisible() && !self.input.names_size() {
            size = cut_heavy_work(&trial, (manifest, entry_point), input, console)?;
        }
        let Some(function) = function else {
            return Ok(());
        };
        check_split(&trial, function, size, |rows| match input {
            ProgramInput::Files(files) => Ok(files.search_rows(rows)?),
            ProgramInput::Range(_) => Ok(()),
        })
    }

    /// The files that the run reads. Fails if the result would replace one.
    fn check_read_files(&self, program: &str, function: Option<&OwnFunction>) -> Result<ReadFiles> {
        let mut read = ReadFiles::new(self.data.directory().ok());
        self.input.add_files(&mut read);
        self.function.add_files(function, &mut read);
        read.add("the program", is_module_path(program).then_some(program));
        read.add("--manifest", &self.manifest);
        read.add("--common", &self.common);
        read.add("--compare", &self.compare.compare);
        read.check_output(self.output.as_deref())?;
        Ok(read)
    }

    /// The job as `job submit` would post it, and its input.
    fn prepare(
        &self,
        name: &str,
        program: &Runnable,
        function: Option<&OwnFunction>,
        plan: Option<FilesPlan>,
        console: &Console,
    ) -> Result<(LocalJob, EntryPoint, ProgramInput)> {
        let manifest = &program.manifest;
        let engine = self.engine.for_local_run()?;
        let compiled = engine.compile(&program.module)?;
        let notes = notes(name)?;
        let mode = self.tool.compile_mode(manifest)?.unwrap_or(Compile::Hot);

        let draft = CommandDraft {
            manifest,
            args: self.tool.args_for(manifest)?,
            may_use_webassembly: self.tool.may_use_webassembly(manifest),
            seed: self.seed,
            limits: self.limits(manifest),
            function,
            not_loaded: |words| with_exit(Exit::Failed, words),
            common: self.read_common(function, console)?,
            files: plan,
            input: &self.input,
            form: if self.whole {
                InputForm::Whole
            } else {
                InputForm::Split
            },
            console,
        };
        let preparing = draft.prepare(
            async || Ok((engine.clone(), compiled.clone())),
            async |plan: &InputPlan| self.open_input(plan, &notes),
        );
        let prepared = tokio::runtime::Handle::current().block_on(preparing)?;

        let split = if self.whole {
            None
        } else {
            prepared.draft.input.split()
        };
        let mut args = prepared.draft.args;
        if can_compile(manifest) {
            args = mode.apply(&args);
        }

        let listed = SuccessCodes::Listed(notes.success_exit_codes);
        let job = LocalJob {
            seed: self.seed,
            limits: self.limits(manifest),
            common: prepared.common.as_deref().map(Arc::from),
            files: prepared.files,
            success: self.success_exit_codes.clone().unwrap_or(listed),
            joining: Joining::new(split.as_ref(), program.stated_output),
            ..LocalJob::new(engine, compiled, manifest, args)
        };
        let input = match prepared.draft.input {
            SubmissionInput::Files(files) => ProgramInput::Files(Arc::unwrap_or_clone(files)),
            SubmissionInput::Range(range) => ProgramInput::Range(range),
            SubmissionInput::Source { .. } => bail!("shared data needs a coordinator"),
        };
        Ok((job, prepared.draft.needs.entry_point, input))
    }

    fn limits(&self, manifest: &Manifest) -> Limits {
        // With --whole, the only task does all the work, so it starts from the highest limits.
        let highest = Limits {
            fuel: MAX_FUEL,
            memory_pages: MAX_MEMORY_PAGES,
            output_bytes: u32::MAX,
            wall_ms: u32::MAX,
        };
        let base = if self.whole { highest } else { manifest.limits };
        job_request::limits(base, &self.limits)
    }

    fn read_common(
        &self,
        function: Option<&OwnFunction>,
        console: &Console,
    ) -> Result<Option<Bytes>> {
        let Some(path) = &self.common else {
            return Ok(function.map(|function| function.script.clone()));
        };
        let bytes = small_file::read_at_most(path, MAX_COMMON_BYTES, "give it with --files")?;
        warn_about_common_file(path, &bytes, console);
        Ok(Some(bytes.into()))
    }

    fn open_input(&self, plan: &InputPlan, notes: &Notes) -> Result<SubmissionInput> {
        let output = Output::of(self.output.as_deref(), false);
        self.format.check_kind(&output, plan.needs.gets_values())?;

        let mut input = if self.whole {
            self.input.open_whole(plan)?
        } else {
            self.input.open(plan, MAX_CHUNK_LIMIT, MAX_TASKS)?
        };
        input.leave_out_result(self.output.as_deref());
        self.tool.check_range(&input, &plan.manifest, notes)?;
        Ok(input.into())
    }

    fn program_to_run(
        &self,
        name: &str,
        function: Option<&OwnFunction>,
        plan: Option<&mut FilesPlan>,
        console: &Console,
    ) -> Result<Runnable> {
        match function.and_then(|one| one.python.as_ref()) {
            Some(needs) => self.load_python(needs, plan, console),
            None => self.load(name),
        }
    }

    fn load(&self, program: &str) -> Result<Runnable> {
        if is_module_path(program) {
            return Ok(read_module(Path::new(program), self.manifest.as_deref())?.into());
        }
        if self.manifest.is_some() {
            return Err(usage(
                "--manifest is for a .wasm file; a built-in program has its own manifest",
            ));
        }
        if is_program_name(program) && is_python(program) {
            return Ok(local::kept(program, &self.data.directory()?)?.into());
        }

        let built_in = find_built_in(program)?;
        let manifest = Manifest::parse(&built_in.manifest)?;
        Ok(Runnable {
            module: built_in.rewritten.into_owned(),
            stated_output: Some(manifest.output),
            manifest,
        })
    }

    /// Finds or links the program for a function, and adds its packages to `plan`.
    fn load_python(
        &self,
        needs: &PythonNeeds,
        plan: Option<&mut FilesPlan>,
        console: &Console,
    ) -> Result<Runnable> {
        let data = self.data.directory()?;
        let engine = &self.engine;
        let (mut names, sets): (Vec<_>, Vec<_>) = local::sets(&data).into_iter().unzip();
        let (choice, packages) = needs.choose(&sets, engine, console)?;

        let program = match choice {
            Choice::Plain => self.load(PYTHON)?,
            Choice::Existing(index) => self.load(&names.swap_remove(index))?,
            Choice::Linked(set, original) => {
                let set = &set;
                let sources = &needs.options.sources(engine, console)?;
                let manifest = Manifest::parse(set.manifest()?.as_bytes())?;
                Runnable {
                    module: Linking { set, sources }.rewritten(&original)?,
                    stated_output: Some(manifest.output),
                    manifest,
                }
            }
        };

        packages.check_version(&program.manifest, console)?;
        if let Some(plan) = plan
            && packages.has_files()
        {
            plan.add(packages.files(&program.module, engine, console)?);
        }
        Ok(program)
    }
}

fn tell_notes(input: &ProgramInput, console: &Console) {
    if let ProgramInput::Files(files) = input {
        for note in files.notes() {
            console.say(&note);
        }
    }
}

/// Prints the warnings of a job that has run to its end.
fn tell_warnings(job: &LocalJob, console: &Console) {
    if let Some(warning) = job.reduce_warning.get() {
        let warning = String::from_utf8_lossy(warning);
        console.say(&format!("the reduce stage: {}", warning.trim_end()));
    }
    let mut warnings = job.lost_files().warnings();
    warnings.extend(job.engine.take_warning());
    for warning in warnings {
        console.say(&warning);
    }
}

fn cut_heavy_work(
    trial: &LocalTrial<'_>,
    program: (&Manifest, EntryPoint),
    input: &mut ProgramInput,
    console: &Console,
) -> Result<TaskSize> {
    let sizing = size_tasks(trial, program, Some(MAX_TASKS), console);
    let sizing = sizing.map_err(|error| usage(error.to_string()))?.choice;
    match (sizing.counts, &mut *input) {
        (Some(units), ProgramInput::Files(files)) => files.limit_count(units),
        (Some(units), ProgramInput::Range(range)) => match units.list_range(*range) {
            Some(list) => *input = ProgramInput::Files(InputFiles::of_range_list(list)?),
            None => range.chunk = units.first(),
        },
        (None, _) => {}
    }

    if let Some(task) = sizing.fuel {
        warn_of_long_tasks(
            task,
            trial.fuel_limit,
            sizing.size == TaskSize::Default,
            console,
        );
    }
    Ok(sizing.size)
}

/// The notes of a built-in program.
fn notes(program: &str) -> Result<Notes> {
    let built_in = (!is_module_path(program)).then(|| builtin::built_in(program));
    let notes = built_in.flatten().and_then(|program| program.notes);
    let notes = notes.map(|notes| Notes::parse(&notes)).transpose()?;
    Ok(notes.unwrap_or_default())
}

/// Writes the output of `run`. If `run` fails, returns its error and not the write error that
/// follows.
fn write_result(
    output: &Output,
    run: impl FnOnce(&mut dyn Write) -> Result<u32>,
) -> Result<(u32, Written)> {
    let mut tasks = 0;
    let mut failed = None;
    let written = output.write(|out| match run(out).map_err(anyhow::Error::downcast) {
        Ok(count) => {
            tasks = count;
            Ok(())
        }
        Err(Ok(writing)) => Err(writing),
        Err(Err(error)) => {
            failed = Some(error);
            Err(io::Error::other("the run has failed"))
        }
    });

    match (written, failed) {
        (_, Some(error)) => Err(error),
        (Ok(written), None) => Ok((tasks, written)),
        (Err(error), None) => {
            let again = "run it again with another --output";
            Err(write_error("the result", output, &error, again))
        }
    }
}
