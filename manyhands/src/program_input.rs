//! Input and arguments of a program, for `job submit` and `program run`.

mod draft;
mod files;
mod secrets;
mod values;

pub(super) use draft::{CommandDraft, InputForm, PreparedCommand};
pub(super) use files::FilesPlan;

use super::console::Console;
use super::failure::{Exit, unreadable, usage, with_exit};
use super::print::plain;
use super::read_files::ReadFiles;
use super::screening_args::ScreeningArgs;
use super::table_args::TableArgs;
use anyhow::Result;
use clap::Args;
use platform::files::STANDARD_OUTPUT;
use shared::job::ArgvMode;
use shared::job::leaf::RangeInput;
use shared::job::split::SplitSpec;
use shared::program::compiling::Compile;
use shared::program::function::runs_functions;
use shared::program::manifest::{DefaultSplit, Manifest, SplitKind};
use shared::program::notes::{Notes, check_range, whole_range_end};
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use submitter::draft::InputPlan;
use submitter::input::{ChoiceError, choose_range, choose_split};
use submitter::input_files::{InputEncoding, InputFiles, STANDARD_INPUT, WorkbookFile};
use submitter::submission::SubmissionInput;
use submitter_core::compiling::{may_use_webassembly, requested_mode};
use submitter_core::function::FunctionInput;
use submitter_core::input::{ChunkPlace, InputNotes, ReadOptions, TypeChoice, note_unchanged};
use submitter_core::job_request::{NamedArg, RangeArg};

#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Input")]
pub(super) struct InputArgs {
    // It comes first, because clap removes the values of `input` when it fills that field.
    #[command(flatten)]
    listed: secrets::ListedPaths,
    /// Input file, directory (read recursively) or - for standard input; can be repeated
    #[arg(long, value_name = "FILE", conflicts_with = "range")]
    input: Vec<PathBuf>,
    /// Temporary input files, each with its name in messages.
    #[arg(skip)]
    titles: Vec<(PathBuf, String)>,
    /// How to split the input into tasks: lines:SIZE[:steady], bytes:SIZE,
    /// records:SEP:SIZE[:steady], csv:SIZE[:steady], lines:count=N, csv:count=N,
    /// fasta:SIZE[:overlap=N] or files [default: the program's split, with fewer lines per task if
    /// they are slow to compute]
    #[arg(long, value_name = "SPLIT", conflicts_with = "range")]
    split: Option<SplitSpec>,
    /// Convert the input to UTF-8 from this older encoding, such as windows-1252, gbk or shift_jis.
    /// With unchanged, bytes that are not UTF-8 are passed on
    #[arg(long, value_name = "NAME", conflicts_with = "range")]
    encoding: Option<InputEncoding>,
    /// Sheet to read from an .xlsx file [default: the first visible sheet]
    #[arg(long, value_name = "NAME", conflicts_with = "range")]
    sheet: Option<String>,
    #[command(flatten)]
    table: TableArgs,
    /// Type of a column for mapValue, map_value or a sweep's file: text, integer, number,
    /// decimal-comma, boolean, date, day-first or month-first; can be repeated. Without NAME= it
    /// applies to all other columns [default: decided from all cells of the column]
    #[arg(long, value_name = "[NAME=]TYPE", conflicts_with = "range")]
    column_type: Vec<TypeChoice>,
    /// Range of numbers to process instead of an input; END is not included
    #[arg(long, value_name = "START..END", allow_hyphen_values = true, conflicts_with_all = ["header_row", "doubtful_rows"])]
    range: Option<RangeArg>,
    /// How many numbers of the range each task gets [default: the program's setting, or fewer if
    /// they are slow to compute]
    #[arg(long, value_name = "N", requires = "range", value_parser = clap::value_parser!(u64).range(1..))]
    chunk: Option<u64>,
    /// File or directory that every task can read, under the same relative path; can be repeated
    #[arg(long, value_name = "PATH")]
    files: Vec<PathBuf>,
    /// Let each task read its input as the file {}, and keep the files that it writes to out/, so
    /// that you can fetch them later. --output-dir, --files and --sweep imply this
    #[arg(long)]
    keep_files: bool,
    /// Run a task for each value, such as rate=0.1,0.2, seed=1..100 or, with a step,
    /// rate=0.1..0.4:0.1 (the end is not included), or for each row of a CSV or .xlsx file. Repeat
    /// the option to run all combinations. In a tool's arguments, {rate} is replaced by the value;
    /// a function gets the values as its row
    #[arg(long, value_name = "NAME=VALUES | FILE.csv", conflicts_with = "range")]
    sweep: Vec<String>,
    #[command(flatten)]
    screening: ScreeningArgs,
}

/// An input that the program accepts.
#[derive(Debug)]
pub(super) enum ProgramInput {
    Files(InputFiles),
    Range(RangeInput),
}

impl ProgramInput {
    /// Keeps the file of a result out of the input. Without a path the result goes to stdout, which
    /// the shell may have redirected to a file.
    pub(super) fn leave_out_result(&mut self, path: Option<&Path>) {
        if let Self::Files(files) = self {
            let path = path.filter(|path| path.as_os_str() != "-");
            files.leave_out_result(path.unwrap_or(Path::new(STANDARD_OUTPUT)));
        }
    }

    pub(super) fn place(&self, task: u32) -> Option<ChunkPlace> {
        match self {
            Self::Files(files) => files.place(task),
            Self::Range(_) => None,
        }
    }
}

impl From<ProgramInput> for SubmissionInput {
    fn from(input: ProgramInput) -> Self {
        match input {
            ProgramInput::Files(files) => Self::Files(Arc::new(files)),
            ProgramInput::Range(range) => Self::Range(range),
        }
    }
}

impl InputArgs {
    /// Standard input.
    pub(super) fn standard_input() -> Self {
        Self {
            listed: secrets::ListedPaths::default(),
            input: vec![STANDARD_INPUT.into()],
            titles: Vec::new(),
            split: None,
            encoding: None,
            sheet: None,
            table: TableArgs::default(),
            column_type: Vec::new(),
            range: None,
            chunk: None,
            files: Vec::new(),
            sweep: Vec::new(),
            keep_files: false,
            screening: ScreeningArgs::default(),
        }
    }

    /// The same options, with these files as the input. Messages use their titles.
    pub(super) fn with_titled_input(self, titles: Vec<(PathBuf, String)>) -> Self {
        let input = titles.iter().map(|(path, _)| path.clone()).collect();
        Self {
            input,
            titles,
            ..self
        }
    }

    /// Fails if the program takes no data, or not with this split.
    pub(super) fn check_split(&self, manifest: &Manifest) -> Result<()> {
        let chosen = choose_split(&manifest.splits, self.split.clone());
        chosen
            .map(drop)
            .map_err(|error| refused_choice(error, manifest))
    }

    /// Adds the files that these options name.
    pub(super) fn add_files(&self, read: &mut ReadFiles) {
        read.add("--input", &self.input);
        read.add("--files", &self.files);
        read.add(
            "--sweep",
            self.sweep.iter().filter(|text| files::names_file(text)),
        );
        if self
            .input
            .iter()
            .any(|path| path.as_os_str() == STANDARD_INPUT)
        {
            // The shell may have redirected it from a file. Windows has no such path.
            read.add("standard input", ["/dev/stdin"]);
        }
    }

    const fn has_files_or_sweep(&self) -> bool {
        !self.files.is_empty() || !self.sweep.is_empty()
    }

    pub(super) const fn has_header_row(&self) -> bool {
        self.table.header_row.is_some()
    }

    /// Whether the user has chosen the size of tasks.
    pub(super) const fn names_size(&self) -> bool {
        self.split.is_some() || self.chunk.is_some()
    }

    /// What a function would be called with.
    pub(super) const fn for_function(&self) -> FunctionInput {
        if self.range.is_some() {
            FunctionInput::Range
        } else if self.sweep.is_empty() {
            FunctionInput::Data
        } else {
            FunctionInput::Sweep
        }
    }

    /// Checks that need not know the program.
    pub(super) fn check(&self) -> Result<()> {
        if self.input.is_empty() && self.range.is_none() && !self.has_files_or_sweep() {
            return Err(usage(
                "give --input FILE, or --range START..END for a program that computes a range, or --sweep NAME=VALUES",
            ));
        }
        if self.input.is_empty() && self.split.is_some() {
            return Err(usage("--split needs --input"));
        }
        if let Some(option) = self
            .table
            .given()
            .filter(|_| self.input.is_empty() && !self.sweeps_file())
        {
            return Err(usage(format!(
                "{option} needs --input, or --sweep with a file"
            )));
        }
        if self.input.is_empty() && self.encoding.is_some() && !self.sweeps_file() {
            return Err(usage("--encoding needs --input, or --sweep with a file"));
        }
        if self.input.is_empty() && self.sheet.is_some() && !self.sweeps_workbook() {
            return Err(usage("--sheet needs an .xlsx file as --input or --sweep"));
        }
        let mut is_empty = !self.input.is_empty();
        for path in &self.input {
            is_empty &= path.as_os_str() != STANDARD_INPUT && is_empty_file(path)?;
        }
        if is_empty {
            let names: Vec<_> = self
                .input
                .iter()
                .map(|path| path.display().to_string())
                .collect();
            return Err(usage(format!(
                "the input {} is empty: there is nothing to compute",
                names.join(", ")
            )));
        }
        Ok(())
    }

    /// Applies `--encoding`, `--sheet` and the options for tables.
    fn converted(&self, files: InputFiles, plan: &InputPlan) -> Result<ProgramInput> {
        let is_for_input = files.has_workbook() || !self.sweeps_workbook();
        let sheet = self.sheet.as_deref().filter(|_| is_for_input);
        let mut files = files.in_encoding(self.encoding)?.with_sheet(sheet)?;
        if self.split.is_none() && files.are_tables(plan) {
            files.split_as_tables();
        }

        let is_table = matches!(files.split(), SplitSpec::Csv { .. });
        let options = if is_table || !self.sweeps_file() {
            plan.reading
        } else {
            ReadOptions::default()
        };
        Ok(ProgramInput::Files(files.with_options(options)?))
    }

    fn sweeps_file(&self) -> bool {
        self.sweep.iter().any(|text| files::names_file(text))
    }

    fn sweeps_workbook(&self) -> bool {
        let mut paths = self.sweep.iter().map(Path::new);
        paths.any(|path| WorkbookFile::at(path).is_some())
    }

    /// Opens files for a task that reads all of them. They are converted as for the program's own
    /// split.
    pub(super) fn open_whole(&self, plan: &InputPlan) -> Result<ProgramInput> {
        let split = match &plan.manifest.splits.default {
            DefaultSplit::Data(split) => split.clone(),
            DefaultSplit::Range { .. } => SplitSpec::Files,
        };
        let files = self.open_files(split, u64::MAX)?;
        self.converted(files, plan)
    }

    /// Opens files for a job of one task, if they fit into a chunk. They are split in the program's
    /// own way.
    pub(super) fn open_one_task(&self, plan: &InputPlan, chunk_bytes: u64) -> Result<ProgramInput> {
        let DefaultSplit::Data(split) = &plan.manifest.splits.default else {
            let name = &plan.manifest.name;
            return Err(usage(format!(
                "{name} computes a range of numbers: use manyhands job submit --program {name} --range START..END --wait"
            )));
        };
        let split = split.clone().with_size(chunk_bytes);
        let files = self.open_files(split, chunk_bytes)?;
        self.converted(files, plan)
    }

    pub(super) fn open(
        &self,
        plan: &InputPlan,
        chunk_bytes: u64,
        max_tasks: u32,
    ) -> Result<ProgramInput> {
        let manifest = &plan.manifest;
        let refused = |error| refused_choice(error, manifest);
        if let Some(range) = self.range {
            let range = choose_range(&manifest.splits, range, self.chunk, max_tasks);
            return range.map(ProgramInput::Range).map_err(refused);
        }
        if self.input.is_empty() {
            if self.sweep.is_empty() && runs_functions(manifest) {
                return Err(usage(
                    "a function needs --input, --range or --sweep beside --files",
                ));
            }
            let nothing = InputFiles::open(&[], SplitSpec::Files, chunk_bytes)?;
            return Ok(ProgramInput::Files(nothing));
        }
        let split = choose_split(&manifest.splits, self.split.clone()).map_err(refused)?;
        let mut files = self.open_files(split, chunk_bytes)?;
        for (path, title) in &self.titles {
            files.set_title(path, title);
        }
        self.converted(files, plan)
    }
}

fn refused_choice(error: ChoiceError, manifest: &Manifest) -> anyhow::Error {
    let (name, takes) = (&manifest.name, manifest.splits.names());
    usage(match error {
        ChoiceError::NoSplit if takes == SplitKind::Range.name() => {
            format!("{name} computes a range: give --range START..END instead of --input")
        }
        ChoiceError::NoSplit => format!(
            "{name} computes a range by default: give --range START..END, or --split; it takes {takes}"
        ),
        ChoiceError::SplitRefused(split) => {
            format!("{name} does not take the split {split}; it takes {takes}")
        }
        ChoiceError::NoChunk => "give --chunk N: how many numbers each task gets".to_owned(),
        ChoiceError::RangeRefused => format!("{name} does not take a range; it takes {takes}"),
        ChoiceError::TooManyTasks { range, limit } => {
            let RangeInput { start, end, chunk } = range;
            let tasks = end.abs_diff(start).div_ceil(chunk);
            format!(
                "the range {start}..{end} in chunks of {chunk} makes {tasks} tasks; at most {limit} are allowed: use a larger --chunk"
            )
        }
    })
}

/// Whether a file is empty. Pipes are not read. Some system files report no length, so this reads a
/// byte.
fn is_empty_file(path: &Path) -> Result<bool> {
    let unreadable = |error| unreadable(path, &error);
    let about = std::fs::metadata(path).map_err(unreadable)?;
    if !about.is_file() || about.len() > 0 {
        return Ok(false);
    }
    let mut file = File::open(path).map_err(unreadable)?;
    Ok(file.read(&mut [0]).map_err(unreadable)? == 0)
}

/// Checks that the common file exists and is no folder.
pub(super) fn check_common_file(path: Option<&Path>) -> Result<()> {
    let Some(path) = path else { return Ok(()) };
    let about = std::fs::metadata(path).map_err(|error| unreadable(path, &error))?;
    if about.is_dir() {
        let path = path.display();
        let words =
            format!("--common takes one file, and {path} is a directory: use --files {path}");
        // Exit code of the first release, which scripts may rely on.
        return Err(with_exit(Exit::Failed, words));
    }
    Ok(())
}

/// Warns if the common file is compressed or is not plain UTF-8: programs get it unchanged.
pub(super) fn warn_about_common_file(path: &Path, bytes: &[u8], console: &Console) {
    let mut notes = InputNotes::default();
    note_unchanged(&path.display().to_string(), bytes, &mut notes);
    for line in notes.lines() {
        console.say(&line);
    }
}

#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Program")]
pub(super) struct ToolArgs {
    /// Named argument for the program; can be repeated, in any order. A job's arguments stay on the
    /// public ledger permanently
    #[arg(long = "arg", value_name = "NAME=VALUE")]
    named: Vec<NamedArg>,
    /// Interpret a JavaScript function instead of compiling it. Heavy work then takes several times
    /// as long, but volunteers older than version 0.7.0 can run it
    #[arg(long)]
    no_compile: bool,
    /// Arguments for a tool (a program without a manifest); {} is the input file with out/ or
    /// --split files, or in a job with files
    #[arg(last = true, value_name = "ARGS")]
    plain: Vec<String>,
}

impl ToolArgs {
    pub(super) const fn is_given(&self) -> bool {
        !self.named.is_empty() || !self.plain.is_empty()
    }

    /// The arguments in the form that the program expects.
    pub(super) fn args_for(&self, manifest: &Manifest) -> Result<Vec<Vec<u8>>> {
        let name = &manifest.name;
        match manifest.argv_mode {
            ArgvMode::Plain if !self.named.is_empty() => Err(usage(format!(
                "{name} is a plain tool: give its arguments after --"
            ))),
            ArgvMode::Plain => Ok(self
                .plain
                .iter()
                .map(|arg| arg.clone().into_bytes())
                .collect()),
            ArgvMode::Staged if !self.plain.is_empty() => Err(usage(format!(
                "{name} takes named arguments: give them as --arg NAME=VALUE"
            ))),
            ArgvMode::Staged => manifest
                .args_from_named(&self.named_values())
                .map_err(|error| usage(format!("{name}: {error}{}", help(manifest)))),
        }
    }

    pub(super) fn may_use_webassembly(&self, manifest: &Manifest) -> bool {
        may_use_webassembly(manifest, &self.named_values())
    }

    /// Which functions are to be compiled. `None` if the command may choose.
    pub(super) fn compile_mode(&self, manifest: &Manifest) -> Result<Option<Compile>> {
        requested_mode(manifest, &self.named_values(), self.no_compile)
            .map_err(|error| usage(error.to_string()))
    }

    fn named_values(&self) -> Vec<(String, String)> {
        let named = self.named.iter();
        named
            .map(|arg| (arg.name.clone(), arg.value.clone()))
            .collect()
    }

    /// Refuses a range that does not fit the arguments, if the program's notes say how long it must
    /// be.
    pub(super) fn check_range(
        &self,
        input: &ProgramInput,
        manifest: &Manifest,
        notes: &Notes,
    ) -> Result<()> {
        let ProgramInput::Range(range) = input else {
            return Ok(());
        };
        let given = self.named_values();
        let whole = whole_range_end(&notes.range_end, &given, |name| {
            let known = manifest.args.iter().find(|arg| arg.name == name);
            known?.default.clone()
        });
        check_range(&notes.range_end, whole, *range)
            .map_err(|error| usage(format!("{}: {error}", manifest.name)))
    }
}

/// List of the program's arguments, to follow an error about them.
fn help(manifest: &Manifest) -> String {
    manifest.args.iter().fold(String::new(), |text, arg| {
        format!("{text}\n  {}", plain(&arg.help_line()))
    })
}
