//! Draft of a job, and what the page knows about programs, files and tasks.

use super::{FileFacts, PolicySource, ToolCommand, UnusedEntries};
use serde::{Deserialize, Serialize};
use shared::api::jobs::Priority;
use shared::api::programs::ProgramSpeed;
use shared::guest::rewrite::Changes;
use shared::ids::{Digest, JobId};
use shared::job::{Limits, Policy, PolicyProgram, Shown};
use shared::program::caveat::Caveat;
use shared::program::notes::{PythonSet, Translation, whole_range_end};
use shared::program::{JAVASCRIPT, is_python};
use shared::text::shell::quoted;
use shared::text::size_words;
use std::collections::BTreeMap;
use submitter_core::compiling::NotCompiled;
use submitter_core::input::{DoubtfulRows, FirstRows, HiddenCells, InputNote, ValueReport};
use submitter_core::job_request::{self, LimitArg};
use submitter_core::sample::Recompute;
use submitter_core::sizing::{TaskFuel, TaskSize};
use submitter_core::time_estimate::SplitAdvice;

/// Names the draft of one tab in the browser's storage. It never leaves the browser.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct DraftId(pub u64);

/// What the user should know about the draft with which a form opens.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum DraftNotice {
    /// It was begun in another tab, or with an earlier release.
    Recovered,
    /// It is the copy of a job, and the tab's earlier draft is kept for a new tab.
    SetAside,
    /// An example was asked for, and was not filled in because the draft has the user's own data.
    ExampleLeftOut,
}

/// A draft of a job. All fields are as the user typed them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they are independent choices"
)]
pub struct Draft {
    pub program: ProgramChoice,
    /// The user's own function in JavaScript or Python. It is kept while another program is chosen.
    #[serde(default)]
    pub function: String,
    pub input: InputDraft,
    /// The encoding from which the input files were converted; empty if they were not.
    #[serde(default)]
    pub encoding: String,
    /// The sheet that was read from the input files; empty unless they were workbooks.
    #[serde(default)]
    pub sheet: String,
    /// Number of the row with the column names, in the input and in the file of parameters. Empty if
    /// it is guessed.
    #[serde(default)]
    pub header_row: String,
    /// What is done with rows of these tables that may not be data.
    #[serde(default)]
    pub doubtful_rows: Option<DoubtfulRows>,
    /// Types that the user has chosen for a function on values, each as for `--column-type`.
    #[serde(default)]
    pub column_types: Vec<String>,
    /// Parameters of a sweep, `NAME=VALUES` on each line.
    #[serde(default)]
    pub sweep: String,
    /// Name of a CSV file with further parameters.
    #[serde(default)]
    pub sweep_file: Option<String>,
    /// The sheet that was read from that file; empty unless it was a workbook.
    #[serde(default)]
    pub sweep_sheet: String,
    /// What was done with the hidden cells of the last workbook that had some.
    #[serde(default)]
    pub hidden_cells: Option<HiddenCells>,
    /// Files and folders that every task can read.
    #[serde(default)]
    pub task_files: Vec<FileFacts>,
    /// Whether the user asks for output files.
    #[serde(default)]
    pub output_files: bool,
    /// Args of a staged program by name. Missing ones have their defaults.
    pub args: Vec<(String, String)>,
    /// What the user typed for a plain tool. Read it with [`Self::tool_command`].
    #[serde(default)]
    pub command: ToolCommand,
    /// Args of a plain tool, one per line, in drafts of release 0.3.0 and in copies of signed jobs.
    pub plain_args: String,
    /// Plain text.
    pub title: String,
    /// What everybody may see of the job. Browsers have stored it as `face`.
    #[serde(default, rename = "face")]
    pub listing: ListingDraft,
    /// Volunteers for each task.
    pub trust: u8,
    /// Selection policy as text (see [`Policy`], [`PUBLISHED_POLICY`] and [`SCRIPT_POLICY`]); empty
    /// means [`DEFAULT_POLICY`].
    #[serde(default)]
    pub policy: String,
    /// The user's own selection policy in JavaScript. It is kept while another policy is chosen.
    #[serde(default)]
    pub policy_script: String,
    /// Whether a referee may settle disputes.
    #[serde(default)]
    pub referee: bool,
    /// Its priority among the jobs of its key.
    #[serde(default)]
    pub priority: Priority,
    /// Hours from posting until the job expires. `None` means the default.
    #[serde(default)]
    pub deadline_hours: Option<u64>,
    /// Whether all tasks are computed, also those whose results earlier jobs have.
    #[serde(default)]
    pub fresh: bool,
    /// Whether a function in JavaScript is interpreted. It is kept while another program is chosen.
    #[serde(default)]
    pub no_compile: bool,
    /// Number of tasks that this browser recomputes, or `all`. Empty means the default sample.
    #[serde(default)]
    pub recompute: String,
    /// Limits of each task. An empty one means the program's limit.
    pub limits: LimitsDraft,
    /// Seed of the program's random numbers; empty means 0.
    pub seed: String,
    /// The user's own job of which this is a copy. Deleting that job deletes the draft.
    #[serde(default)]
    pub copy_of: Option<JobId>,
    #[serde(default)]
    pub unused: UnusedEntries,
}

impl Draft {
    /// The user's own function, if the chosen program runs it. It is then the common file.
    pub fn own_function(&self) -> Option<&str> {
        self.program
            .runs_functions()
            .then_some(self.function.as_str())
    }

    /// Whether the chosen program runs a function in JavaScript.
    pub fn has_javascript(&self) -> bool {
        self.own_function().is_some() && !self.has_python()
    }

    /// Whether the user has switched compiling off, and that applies to the chosen program.
    pub fn refuses_compiling(&self) -> bool {
        self.no_compile && self.has_javascript()
    }

    /// Whether the chosen program runs a function in Python.
    pub fn has_python(&self) -> bool {
        matches!(&self.program, ProgramChoice::Published(name) if is_python(name))
    }

    /// The chosen sample. `None` if the typed text is not valid.
    pub fn sample(&self) -> Option<Recompute> {
        match self.recompute.trim() {
            "" => Some(Recompute::Default),
            typed => typed.parse().ok(),
        }
    }

    pub fn has_sweep(&self) -> bool {
        !self.sweep.trim().is_empty() || self.sweep_file.is_some()
    }

    /// Whether it makes a job with files.
    pub fn has_files(&self) -> bool {
        self.has_sweep() || !self.task_files.is_empty() || self.output_files
    }

    /// The command line of a plain tool: the typed one, or one that gives it `plain_args`.
    pub fn tool_command(&self) -> ToolCommand {
        if self.plain_args.is_empty() {
            return self.command.clone();
        }
        let typed = |word: &str| {
            // `{}` needs no quotes.
            let rest = word.replace("{}", "_");
            if quoted(&rest) == rest {
                word.to_owned()
            } else {
                quoted(word)
            }
        };
        let words: Vec<_> = self.plain_args.lines().map(typed).collect();
        ToolCommand {
            tool: String::new(),
            line: words.join(" "),
        }
    }

    /// Parses the selection policy. The error says which policies there are. A policy program has
    /// hashes that no server accepts: the real ones are known only when the job is posted.
    pub fn chosen_policy(&self) -> Result<Policy, String> {
        match self.policy_source() {
            Some(source) if source.is_blank() => Err("no policy is chosen or written".to_owned()),
            Some(_) => Ok(Policy::Program(PolicyProgram {
                module_sha256: Digest([1; 32]),
                manifest_sha256: Digest([1; 32]),
            })),
            None if self.policy.is_empty() => DEFAULT_POLICY.parse(),
            None => self.policy.parse(),
        }
    }

    /// The selection policy, if it is a program.
    pub fn policy_source(&self) -> Option<PolicySource> {
        if self.policy == SCRIPT_POLICY {
            return Some(PolicySource::Script(self.policy_script.clone()));
        }
        let name = self.policy.strip_prefix(PUBLISHED_POLICY)?;
        Some(PolicySource::Published(name.to_owned()))
    }

    pub fn set_policy_source(&mut self, source: PolicySource) {
        match source {
            PolicySource::Published(name) => self.policy = format!("{PUBLISHED_POLICY}{name}"),
            PolicySource::Script(script) => {
                SCRIPT_POLICY.clone_into(&mut self.policy);
                self.policy_script = script;
            }
        }
    }
}

/// The file or folder with which a path begins.
pub fn top_name(path: &str) -> &str {
    path.split_once('/').map_or(path, |(top, _)| top)
}

/// Name of pasted text, for tasks and on the command line.
pub const TEXT_FILE: &str = "input.txt";
/// Selection policy when the user chooses none.
pub const DEFAULT_POLICY: &str = "balanced";
/// Prefix of the policy for a private group. The name of the group follows.
pub const POOL_POLICY: &str = "pool:";
/// Prefix of a published policy program in a draft. Its `NAME@VERSION` follows.
pub const PUBLISHED_POLICY: &str = "published:";
/// The user's own script as the policy, in a draft and on the command line.
pub const SCRIPT_POLICY: &str = "./policy.js";

/// Program of a draft.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProgramChoice {
    /// No program is chosen yet.
    #[default]
    None,
    /// `NAME` or `NAME@VERSION`.
    Published(String),
    /// A module that the user uploads.
    Upload {
        module: FileFacts,
        /// Its manifest, if that is a separate file.
        manifest: Option<FileFacts>,
    },
}

impl ProgramChoice {
    /// Whether it runs the user's own function, in JavaScript or Python.
    pub fn runs_functions(&self) -> bool {
        let Self::Published(name) = self else {
            return false;
        };
        name.split('@').next() == Some(JAVASCRIPT) || is_python(name)
    }
}

/// Input of a draft.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum InputDraft {
    /// The files that the user chose.
    Files {
        /// The split; empty means the program's default.
        split: String,
    },
    /// Text that the user typed or pasted.
    Text {
        text: String,
        /// The split; empty means the program's default.
        split: String,
    },
    Range {
        /// First number.
        start: String,
        /// First number after the range.
        end: String,
        /// Numbers in each task; empty means the program's default.
        chunk: String,
    },
    /// Shared data.
    Source {
        /// `NAME`, `NAME@VERSION` or the id of a version.
        source: String,
    },
    /// No data: tasks get only their parameters and files.
    Parameters,
}

impl InputDraft {
    pub const fn empty_text() -> Self {
        Self::Text {
            text: String::new(),
            split: String::new(),
        }
    }

    pub const fn empty_range() -> Self {
        Self::Range {
            start: String::new(),
            end: String::new(),
            chunk: String::new(),
        }
    }
}

impl Default for InputDraft {
    fn default() -> Self {
        Self::Files {
            split: String::new(),
        }
    }
}

/// Limits of each task as typed: `2e9`, `64MiB`, `16MiB`, seconds.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LimitsDraft {
    pub fuel: String,
    pub memory: String,
    pub output: String,
    pub wall: String,
}

impl LimitsDraft {
    /// Writes limits as a user would type them.
    pub fn of(limits: &Limits) -> Self {
        Self {
            fuel: limits.fuel.to_string(),
            memory: size_words::exact(u64::from(limits.memory_pages) << 16),
            output: size_words::exact(limits.output_bytes.into()),
            wall: limits.wall_ms.div_ceil(1000).to_string(),
        }
    }

    /// Limits for the copy of a job. Fuel that follows from the program's `defaults` stays empty,
    /// so that it grows with the time.
    pub fn for_copy(limits: &Limits, defaults: Option<Limits>) -> Self {
        let mut draft = Self::of(limits);
        if defaults.is_some_and(|base| draft.fuel_for_time(base) == limits.fuel) {
            draft.fuel.clear();
        }
        draft
    }

    /// Limits for a rerun, where those of the `last` run that were too low are `raised`.
    pub fn for_rerun(last: Limits, raised: Limits) -> Self {
        let mut draft = Self::of(&raised);
        draft.fuel = draft.rerun_fuel(last, raised);
        draft
    }

    /// Lets the fuel of a rerun follow an edit of its time, unless the user has typed other fuel.
    pub fn follow_time(&mut self, before: &Self, last: Limits, raised: Limits) {
        if self.wall != before.wall && self.fuel == before.rerun_fuel(last, raised) {
            self.fuel = self.rerun_fuel(last, raised);
        }
    }

    fn rerun_fuel(&self, last: Limits, raised: Limits) -> String {
        self.fuel_for_time(last).max(raised.fuel).to_string()
    }

    /// The fuel that `--limit wall=…` alone gives.
    fn fuel_for_time(&self, base: Limits) -> u64 {
        let wall: Option<LimitArg> = format!("wall={}", self.wall.trim()).parse().ok();
        job_request::limits(base, wall.as_slice()).fuel
    }

    /// The limits that the user typed, with their names on the command line.
    pub fn named(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let all = [
            ("fuel", self.fuel.trim()),
            ("memory", self.memory.trim()),
            ("output", self.output.trim()),
            ("wall", self.wall.trim()),
        ];
        all.into_iter().filter(|(_, value)| !value.is_empty())
    }
}

/// A published program in a list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProgramLine {
    /// `NAME@VERSION`.
    pub name: String,
    /// What it does, in its author's words.
    pub summary: String,
    /// Title and summary by language, from its notes.
    pub titles: BTreeMap<String, (String, String)>,
    /// Its packages, if it is a Python that the imports of a function may select.
    pub python: Option<PythonSet>,
}

/// Everything that a form needs to know about a program. The texts are its author's.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ProgramFacts {
    /// `NAME@VERSION`, or the name of the file.
    pub name: String,
    /// Set when the user uploads the module. It is then published with the job.
    pub upload: Option<UploadFacts>,
    pub summary: String,
    pub licence: String,
    /// An https URL.
    pub source: Option<String>,
    /// SHA-256 of the module that runs.
    pub module_sha256: Digest,
    /// Length of that module, bytes.
    pub module_bytes: u64,
    /// How its outputs are reduced: `none`, `final` or `associative`.
    pub reduce: String,
    /// Whether it takes plain args, from a command line.
    pub takes_plain_args: bool,
    pub args: Vec<ArgFacts>,
    /// The kinds of split that it accepts. One of them may be [`RANGE`].
    pub splits: Vec<String>,
    /// Default split; `None` when that is a range.
    pub default_split: Option<String>,
    /// Default number of numbers in each task of a range.
    pub default_chunk: Option<u64>,
    /// Media type of the result.
    pub output: String,
    /// Default limits of a task.
    pub limits: Limits,
    /// Args whose product is the end of a whole range, from its notes. Empty when any range is
    /// allowed.
    pub range_end: Vec<String>,
    /// Whether its outputs are tiles of a picture.
    pub draws: bool,
    /// Summary and help in other languages, from its notes.
    pub translations: BTreeMap<String, Translation>,
    /// Input for a trial.
    pub example_input: InputDraft,
    /// Args for a trial.
    pub example_args: Vec<(String, String)>,
}

/// The kind of split for a range of numbers.
pub const RANGE: &str = "range";

impl ProgramFacts {
    pub fn takes_range(&self) -> bool {
        self.splits.iter().any(|kind| kind == RANGE)
    }

    pub fn takes_data(&self) -> bool {
        self.splits.iter().any(|kind| kind != RANGE)
    }

    /// End of the whole range with these args, if the notes define it.
    pub fn whole_range_end(&self, given: &[(String, String)]) -> Option<i64> {
        whole_range_end(&self.range_end, given, |name| {
            let known = self.args.iter().find(|arg| arg.name == name);
            known?.default.clone()
        })
    }

    /// What it does, in this language if there is a translation.
    pub fn summary_in(&self, language: &str) -> &str {
        let translation = self.translations.get(language);
        let summary = translation.and_then(|translation| translation.summary.as_deref());
        summary.unwrap_or(&self.summary)
    }

    /// What forms call one of its args in this language. Without a label that is its name.
    pub fn label_in<'a>(&'a self, language: &str, arg: &'a str) -> &'a str {
        let translation = self.translations.get(language);
        let label = translation.and_then(|translation| translation.labels.get(arg));
        label.map_or(arg, String::as_str)
    }

    /// Help of one of its args, in this language if there is a translation.
    pub fn help_in<'a>(&'a self, language: &str, arg: &'a ArgFacts) -> &'a str {
        let translation = self.translations.get(language);
        let help = translation.and_then(|translation| translation.args.get(&arg.name));
        help.unwrap_or(&arg.help)
    }

    /// What a choice of one of its args is called in this language. Without a name there, it is the
    /// choice itself.
    pub fn choice_in<'a>(&'a self, language: &str, arg: &str, choice: &'a str) -> &'a str {
        let translation = self.translations.get(language);
        let choices = translation.and_then(|translation| translation.choices.get(arg));
        let name = choices.and_then(|choices| choices.get(choice));
        name.map_or(choice, String::as_str)
    }

    /// Whether it was uploaded without a manifest.
    pub fn is_plain_tool(&self) -> bool {
        self.upload
            .as_ref()
            .is_some_and(|upload| upload.is_plain_tool)
    }
}

/// Facts about a module that the user uploads.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UploadFacts {
    /// Whether it has no manifest and is treated as a tool that knows no stages.
    pub is_plain_tool: bool,
    /// WASI functions that it imports.
    pub imports: Vec<String>,
    /// SHA-256 of the module before rewriting.
    pub original_sha256: Digest,
    /// Length of that module, bytes.
    pub original_bytes: u64,
    /// Changes that made it deterministic and metered.
    pub changes: Changes,
    /// Reasons why it may fail when it runs.
    pub caveats: Vec<Caveat>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ArgFacts {
    pub name: String,
    pub help: String,
    pub kind: ArgKindFacts,
    pub default: Option<String>,
}

/// Type and range of an arg.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ArgKindFacts {
    /// A number in a range.
    Number {
        /// Lowest value, as text.
        min: String,
        /// Highest value, as text.
        max: String,
        /// Whether it is a whole number.
        whole: bool,
    },
    Text {
        /// Whether it may have several lines, such as a FASTA record or a script.
        has_lines: bool,
    },
    Choice(Vec<String>),
    Boolean,
}

/// Result of cutting a draft's input into tasks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SplitFacts {
    pub task_count: u32,
    /// Bytes of all chunks; 0 for a range.
    pub total_bytes: u64,
    /// Length of the longest chunk, bytes.
    pub longest_bytes: u64,
    /// Preview of the first tasks.
    pub first: Vec<PreviewTask>,
    /// The beginning of the first task, if the input is a table.
    pub first_rows: Option<FirstRows>,
    /// The split that was used.
    pub split: String,
    /// The version that the tasks read, as `NAME@VERSION`; `None` unless it is shared data.
    pub source: Option<String>,
    /// Changes, omissions and warnings about the files.
    pub notes: Vec<InputNote>,
    /// What a function on values gets from the data.
    pub values: Option<ValueReport>,
    /// Limits of each task.
    pub limits: Limits,
    /// Whether only volunteers that can load code may take the job.
    pub loads_code: bool,
    pub not_compiled: Option<NotCompiled>,
    /// Estimated time for a task.
    pub pace: TaskEstimate,
}

/// Estimated time for a task, and advice about its size.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskEstimate {
    /// Time on a volunteer, ms, lowest and highest. `None` until it is measured.
    pub task_ms: Option<[u64; 2]>,
    /// A better split, if there is one.
    pub advice: Option<SplitAdvice>,
    /// `None` while the trial runs that size the tasks go on.
    pub sizing: Option<TaskSizing>,
}

/// What trial runs say about the tasks of a draft.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskSizing {
    pub size: TaskSize,
    /// `None` if the program has failed, or cannot run in this browser.
    pub fuel: Option<TaskFuel>,
    /// How fast volunteers run the program.
    pub speed: Option<ProgramSpeed>,
}

impl TaskSizing {
    pub const UNKNOWN: Self = Self {
        size: TaskSize::Default,
        fuel: None,
        speed: None,
    };
}

/// Preview of one task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PreviewTask {
    /// Length of its input, bytes.
    pub bytes: u64,
    /// Beginning of its input. Invalid UTF-8 is replaced.
    pub beginning: String,
}

/// Draft of a [`Listing`](shared::job::Listing). All texts are as typed. The title is the job's.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListingDraft {
    /// What the job is for.
    pub purpose: String,
    /// Who posts it, in their own words.
    pub by: String,
    /// Name of the project that the job belongs to; empty if there is none.
    #[serde(default)]
    pub project: String,
    pub shown: Shown,
}
