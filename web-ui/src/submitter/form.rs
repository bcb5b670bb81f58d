//! State of the submit page: the draft, and what the worker reports about it.

mod program;
#[cfg(test)]
mod tests;
mod trial;

pub(crate) use program::takes_sweep;
pub(crate) use trial::Trial;

use super::function::{Example, FunctionLanguage};
use page_protocol::call::ByteProgress;
use page_protocol::requests::form::{Preparation, SavedDraft};
use page_protocol::requests::secrets::{FoundSecret, RemainingFiles};
use page_protocol::submit::{
    CheckedPolicy, Draft, DraftNotice, ErrorCode, FileFacts, InputDraft, KeyFacts, PageError,
    PolicySource, ProgramChoice, ProgramFacts, ProgramLine, SplitFacts,
};
use shared::api::keys::PostingRight;
use shared::api::status::Status;
use shared::ids::{JobId, UnixMs};
use shared::job::Shown;
use std::mem::discriminant;
use std::rc::Rc;
use yew::Reducible;

/// Whether there is a draft.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
enum DraftStage {
    /// The worker has not yet looked for a saved draft. The form is disabled until then.
    #[default]
    Loading,
    /// There is none.
    Empty,
    /// There is one to save: a restored one, or one that the user has begun.
    Begun,
}

/// Whether the user has chosen input files. A workbook is not among the files until it is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
enum FileChoice {
    #[default]
    Untouched,
    Made,
    /// The worker converts the chosen files to UTF-8.
    Converting,
}

/// State of the check of a policy program.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum PolicyCheck {
    Running,
    Passed(CheckedPolicy),
    Failed(PageError),
}

#[derive(Debug, Clone, PartialEq, Default)]
pub(crate) struct Form {
    pub(crate) draft: Draft,
    /// Changes with the draft. Answers of the worker about older versions are ignored.
    pub(crate) version: u32,
    stage: DraftStage,
    pub(crate) notice: Option<DraftNotice>,
    /// The published programs. `None` while they load.
    pub(crate) programs: Option<Vec<ProgramLine>>,
    /// Why the programs could not be loaded.
    pub(crate) programs_error: Option<PageError>,
    /// Grows whenever the worker should list the programs again.
    pub(crate) program_lists: u32,
    /// Grows whenever the worker should load the program of the draft.
    pub(crate) program_choices: u32,
    /// The chosen program, once it was checked.
    pub(crate) program: Option<Rc<ProgramFacts>>,
    /// Why the program cannot be used.
    pub(crate) program_error: Option<PageError>,
    /// Whether to fill in the example of the chosen program once it is loaded.
    awaits_example: bool,
    /// What [`Self::is_public_picture`] said after the last change.
    was_public_picture: bool,
    pub(crate) files: Vec<FileFacts>,
    file_choice: FileChoice,
    /// Name of the folder that the files are from. Unknown once the page was loaded again.
    pub(crate) folder: Option<String>,
    /// The job whose result will be the input file, until that result is here.
    pub(crate) input_from: Option<JobId>,
    /// The language that pasted code has selected, until that code is edited.
    pub(crate) guessed_language: Option<FunctionLanguage>,
    pub(crate) common: Option<FileFacts>,
    /// Progress of splitting the input: bytes done, and all bytes.
    pub(crate) preparing: Option<(u64, u64)>,
    /// The tasks, once the draft can be submitted.
    pub(crate) split: Option<Rc<SplitFacts>>,
    /// The files about which the user must decide before there are tasks.
    pub(crate) secrets: Vec<FoundSecret>,
    /// Why the draft cannot be submitted.
    pub(crate) error: Option<PageError>,
    pub(crate) trial: Trial,
    /// Whether the user has pressed Post, and the job waits for its trial.
    pub(crate) is_held: bool,
    /// Grows whenever the worker should post the job.
    pub(crate) submissions: u32,
    /// Progress of the submission: bytes done, and all bytes.
    pub(crate) submitting: Option<(u64, u64)>,
    /// Why the submission failed.
    pub(crate) submit_error: Option<PageError>,
    /// The submitted job.
    pub(crate) submitted: Option<JobId>,
    /// State of the coordinator, for estimates.
    pub(crate) status: Option<Rc<Status>>,
    /// Number of connected volunteers that could take the job.
    pub(crate) able_volunteers: Option<u32>,
    /// The draft's policy program and its check, once that has begun.
    policy_check: Option<(PolicySource, PolicyCheck)>,
    /// Whether this browser may post jobs here. `None` until the server has said it.
    pub(crate) may_post: Option<bool>,
    /// When it asked the operator, if that request waits.
    pub(crate) asked_at_ms: Option<UnixMs>,
}

/// An event that changes the form.
#[derive(Debug, Clone)]
pub(crate) enum Change {
    /// The user changed the draft.
    Draft(Box<Draft>),
    /// The user chose a program, or none.
    Program(ProgramChoice),
    /// The user wants to try this program, `NAME@VERSION`, with its own example.
    ProgramWithExample(String),
    /// The user writes a function for this program, `NAME@VERSION`.
    Function(String),
    /// The user pasted code into the editor, which now has this text.
    Pasted(String),
    /// The user says that the code in the editor is in this language.
    Language(FunctionLanguage),
    /// The user wants the example of the chosen program, even instead of their own data.
    FillInExample,
    /// The user chose an example of a function, or their own text again.
    Example(Option<Example>),
    /// The user chose input files, all of them from `folder` if it has a name.
    Files {
        files: Vec<FileFacts>,
        folder: Option<String>,
    },
    /// The user has asked to convert the input files.
    Convert,
    /// The user chose a job whose result will be the input, or none.
    InputFrom(Option<JobId>),
    /// The user chose a common file, or none.
    Common(Option<FileFacts>),
    /// The user submits the job.
    Submit,
    Status(Rc<Status>),
    /// The server has counted the volunteers that could take the job.
    AbleVolunteers(u32),
    /// The check of a policy program has begun or ended.
    PolicyCheck(PolicySource, PolicyCheck),
    /// The user wants a trial without a bound.
    TryToEnd,
    StopTrial,
    /// The user expects that a program was published meanwhile.
    ReloadPrograms,
    /// This browser has got a key, or another one.
    Key,
    /// The worker has looked for a saved draft.
    DraftLoaded(Result<Option<Box<SavedDraft>>, PageError>),
    ProgramsListed(Result<Vec<ProgramLine>, PageError>),
    ProgramLoaded(Result<Box<ProgramFacts>, PageError>),
    PostingRight(PostingRight),
    /// The worker has replaced the input files by these, which it has converted from this encoding.
    Converted {
        encoding: String,
        files: Vec<FileFacts>,
    },
    /// The worker has applied the user's answer about likely secrets.
    SecretsDecided(RemainingFiles),
    /// News of the tasks of this version of the draft.
    Preparation(u32, Preparation),
    /// The trial with this number has ended.
    TrialEnded(u32, Trial),
    Submitting(ByteProgress),
    Submitted(Result<JobId, PageError>),
}

impl Reducible for Form {
    type Action = Change;

    fn reduce(self: Rc<Self>, change: Change) -> Rc<Self> {
        let mut form = (*self).clone();
        match change {
            Change::Draft(draft) => form.edit(*draft),
            Change::Program(choice) => form.choose_program(choice),
            Change::ProgramWithExample(name) => form.try_program(name),
            Change::Pasted(code) => form.paste(code),
            Change::Language(language) => form.set_language(language),
            Change::FillInExample => form.fill_in_example(),
            Change::Function(name) => form.write_function(name),
            Change::Example(example) => form.choose_example(example),
            Change::Files { files, folder } => form.choose_files(files, folder),
            Change::Convert => form.file_choice = FileChoice::Converting,
            Change::InputFrom(job) => form.wait_for_result(job),
            Change::Common(common) => {
                form.common = common;
                form.draft_changed();
            }
            Change::Submit => form.submit(),
            Change::Status(status) => form.status = Some(status),
            Change::AbleVolunteers(count) => form.able_volunteers = Some(count),
            Change::PolicyCheck(source, check) => {
                if form.draft.policy_source().as_ref() == Some(&source) {
                    form.policy_check = Some((source, check));
                }
            }
            Change::TryToEnd => form.start_trial(false),
            Change::StopTrial => form.trial = Trial::Stopped,
            Change::ReloadPrograms => form.program_lists += 1,
            // Another key may be allowed to read the data.
            Change::Key if form.lacks_source() => form.draft_changed(),
            Change::DraftLoaded(Ok(Some(saved))) => form.restore(*saved),
            Change::DraftLoaded(Ok(None)) => form.loaded(),
            Change::DraftLoaded(Err(error)) => {
                form.loaded();
                form.program_error = Some(error);
            }
            Change::ProgramsListed(Ok(programs)) => {
                form.programs = Some(programs);
                form.programs_error = None;
            }
            Change::ProgramsListed(Err(error)) => form.programs_error = Some(error),
            Change::ProgramLoaded(Ok(program)) => form.set_program(*program),
            Change::ProgramLoaded(Err(error)) => {
                form.program = None;
                form.program_error = Some(error);
                form.split = None;
            }
            Change::PostingRight(right) => {
                form.may_post = Some(right.may_post);
                form.asked_at_ms = right.asked_at_ms;
            }
            // If the user has chosen other files meanwhile, the worker has those by now.
            Change::Converted { encoding, files } if form.file_choice == FileChoice::Converting => {
                form.file_choice = FileChoice::Made;
                form.draft.encoding = encoding;
                form.files = files;
                form.draft_changed();
            }
            Change::SecretsDecided(files) => form.keep_only(files),
            Change::Preparation(version, news) if form.is_current(version) => form.prepared(news),
            Change::Key | Change::Converted { .. } | Change::Preparation(..) => {}
            Change::TrialEnded(number, end) => form.end_trial(number, end),
            Change::Submitting(ByteProgress { done, total }) => {
                form.submitting = Some((done, total));
            }
            Change::Submitted(result) => {
                form.submitting = None;
                match result {
                    Ok(job) => form.submitted = Some(job),
                    Err(error) => form.submit_error = Some(error),
                }
            }
        }
        form.start_due_trial();
        Rc::new(form)
    }
}

impl Form {
    pub(crate) fn new() -> Self {
        Self {
            draft: Draft {
                trust: 3,
                ..Draft::default()
            },
            ..Self::default()
        }
    }

    /// Whether the worker has answered which programs there are, or why it cannot.
    pub(crate) fn knows_programs(&self) -> bool {
        self.programs.is_some() || self.programs_error.is_some()
    }

    /// The newest version of a published program.
    pub(crate) fn newest(&self, name: &str) -> Option<&ProgramLine> {
        newest_program(self.programs.as_deref().unwrap_or_default(), name)
    }

    /// Whether the worker checks the draft. It does once a usable program is chosen.
    pub(crate) fn is_being_checked(&self) -> bool {
        let has_program = self.draft.program != ProgramChoice::None;
        self.has_draft() && has_program && self.program_error.is_none()
    }

    /// Whether there will be no tasks until the user changes the draft or answers a question.
    pub(crate) const fn is_blocked(&self) -> bool {
        self.error.is_some() || !self.secrets.is_empty()
    }

    /// The check of the draft's policy program. `None` until it has begun.
    pub(crate) fn policy_check(&self) -> Option<&PolicyCheck> {
        self.policy_check.as_ref().map(|(_, check)| check)
    }

    /// Why the draft cannot be submitted, if the reason is the value of this arg or limit.
    pub(crate) fn error_with(&self, code: ErrorCode, name: &str) -> Option<&PageError> {
        let error = self.error.as_ref();
        error.filter(|error| error.code == code && error.arg.as_deref() == Some(name))
    }

    fn edit(&mut self, mut draft: Draft) {
        self.fit_range(&mut draft);
        // Only when `{}` appears, so that the user can turn files off for a tool that needs the
        // braces themselves.
        draft.output_files |= draft.command.has_braces() && !self.draft.tool_command().has_braces();
        if discriminant(&draft.input) != discriminant(&self.draft.input) {
            Example::fit_to_input(&mut draft, true);
        }
        if !matches!(draft.input, InputDraft::Files { .. }) {
            self.input_from = None;
        }
        if draft.function != self.draft.function {
            self.guessed_language = None;
        }
        let is_same_work = trial::is_same_work(&self.draft, &draft);
        let trial = std::mem::take(&mut self.trial);
        self.draft = draft;
        self.draft_changed();
        if is_same_work {
            self.trial = trial;
        }
    }

    fn choose_files(&mut self, files: Vec<FileFacts>, folder: Option<String>) {
        // The row was chosen for the former files, unless it belongs to the sweep's file.
        if !self.files.is_empty() && self.draft.sweep_file.is_none() {
            self.draft.header_row.clear();
            self.draft.doubtful_rows = None;
        }
        if !self.files.is_empty() {
            self.draft.column_types.clear();
        }
        self.files = files;
        self.file_choice = FileChoice::Made;
        self.folder = folder;
        self.input_from = None;
        self.draft.encoding.clear();
        self.draft_changed();
    }

    fn keep_only(&mut self, remaining: RemainingFiles) {
        self.files = remaining.input;
        self.common = remaining.common;
        self.draft.task_files.retain_mut(|file| {
            let mut kept = remaining.task_files.iter();
            let Some(kept) = kept.find(|kept| kept.name == file.name) else {
                return false;
            };
            file.bytes = kept.bytes;
            true
        });
        self.draft_changed();
    }

    /// Whether the user has chosen input files, or a job whose result becomes one.
    fn has_files(&self) -> bool {
        self.file_choice == FileChoice::Made || !self.files.is_empty() || self.input_from.is_some()
    }

    /// The result replaces the input at once, so that the old one is not posted by mistake.
    fn wait_for_result(&mut self, job: Option<JobId>) {
        self.input_from = job;
        if job.is_none() {
            return;
        }
        if !matches!(self.draft.input, InputDraft::Files { .. }) {
            self.draft.switch_input(InputDraft::default());
            Example::fit_to_input(&mut self.draft, true);
        }
        self.files.clear();
        self.file_choice = FileChoice::Untouched;
        self.folder = None;
        self.draft.sheet.clear();
        self.draft.header_row.clear();
        self.draft.doubtful_rows = None;
        self.draft.column_types.clear();
        self.draft_changed();
    }

    /// Whether an answer is about the draft as it is now. Without a program there is none: the
    /// worker still has the last program, and answers for that.
    fn is_current(&self, number: u32) -> bool {
        number == self.version && self.draft.program != ProgramChoice::None
    }

    /// Whether people will watch a picture grow. Results of a rehearsal would leave them nothing to do.
    pub(crate) fn is_public_picture(&self) -> bool {
        self.draft.listing.shown != Shown::Nothing
            && self.program.as_ref().is_some_and(|program| program.draws)
    }

    /// Whether published data is the input and cannot be read.
    fn lacks_source(&self) -> bool {
        self.error.is_some() && matches!(self.draft.input, InputDraft::Source { .. })
    }

    /// Whether the worker has looked for a saved draft.
    pub(crate) fn is_loaded(&self) -> bool {
        self.stage != DraftStage::Loading
    }

    /// Whether there is a draft to save.
    pub(crate) fn has_draft(&self) -> bool {
        self.stage == DraftStage::Begun
    }

    /// Enables the form. A draft stays.
    fn loaded(&mut self) {
        if self.stage == DraftStage::Loading {
            self.stage = DraftStage::Empty;
        }
    }

    /// Discards everything that was reported about the old draft.
    fn draft_changed(&mut self) {
        // A class would have nothing to do if the results of a rehearsal were taken.
        let is_public_picture = self.is_public_picture();
        if std::mem::replace(&mut self.was_public_picture, is_public_picture) != is_public_picture {
            self.draft.fresh = is_public_picture;
        }
        let source = self.draft.policy_source();
        self.policy_check
            .take_if(|(checked, _)| source.as_ref() != Some(&*checked));
        self.version = self.version.wrapping_add(1);
        self.stage = DraftStage::Begun;
        self.split = None;
        self.secrets.clear();
        self.error = None;
        self.preparing = None;
        self.trial = Trial::Due;
        self.is_held = false;
        self.submit_error = None;
    }

    /// False if the program's settings define its range, as for a picture.
    pub(crate) fn needs_data(&self) -> bool {
        let defines_range = self
            .program
            .as_ref()
            .is_some_and(|program| !program.range_end.is_empty());
        !(defines_range && matches!(self.draft.input, InputDraft::Range { .. }))
    }

    fn restore(&mut self, saved: SavedDraft) {
        self.notice = saved.notice;
        self.draft = saved.draft;
        self.files = saved.files;
        self.folder = None;
        self.common = saved.common;
        self.program_choices += 1;
        self.draft_changed();
    }

    fn prepared(&mut self, news: Preparation) {
        self.preparing = None;
        match news {
            Preparation::Reading(ByteProgress { done, total }) => {
                self.preparing = Some((done, total));
            }
            Preparation::Ready(split) => self.split = Some(Rc::new(*split)),
            Preparation::Secrets(found) => self.secrets = found,
            Preparation::Refused(error) => {
                self.split = None;
                self.is_held = false;
                self.error = Some(error);
            }
        }
    }
}

/// State of the card with the submitter's key.
#[derive(Debug, Clone, PartialEq, Default)]
pub(crate) struct KeyCard {
    pub(crate) key: Option<KeyFacts>,
    /// Whether the worker has looked for a key.
    pub(crate) is_known: bool,
    /// Why the key cannot be read.
    pub(crate) error: Option<PageError>,
}

impl KeyCard {
    /// Whether the worker has looked for a key, even if the browser did not let it.
    pub(crate) const fn is_looked_up(&self) -> bool {
        self.is_known || self.error.is_some()
    }

    /// Whether the user must make, save or load a key before anything can be signed. `false` until
    /// the worker has looked for one.
    pub(crate) fn needs_key(&self) -> bool {
        self.is_looked_up() && !self.has_saved_key()
    }

    /// Whether the server has refused the key as stolen.
    pub(crate) fn is_stolen(&self) -> bool {
        self.key.as_ref().is_some_and(|key| key.is_stolen)
    }

    /// Whether there is a key, and its file is saved or can no longer be saved.
    pub(crate) fn has_saved_key(&self) -> bool {
        let key = self.key.as_ref();
        key.is_some_and(|key| !key.can_save || key.is_saved)
    }
}

/// The highest version of the program with this name.
pub(crate) fn newest_program<'a>(
    programs: &'a [ProgramLine],
    name: &str,
) -> Option<&'a ProgramLine> {
    let is_named = |line: &&ProgramLine| line.name.split('@').next() == Some(name);
    let version = |line: &&ProgramLine| -> Vec<u32> {
        let parts = line.name.split(['@', '.']);
        parts.filter_map(|part| part.parse().ok()).collect()
    };

    programs.iter().filter(is_named).max_by_key(version)
}
