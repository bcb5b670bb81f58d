//! Input files on this machine: finds and opens them for a [`TaskReader`].

mod collecting;
mod encoding;
mod known_chunks;
mod local_files;
mod pipe;
mod screening;
mod survey;
mod task_paths;
#[cfg(test)]
mod tests;
mod workbook_file;

pub use encoding::InputEncoding;
pub use known_chunks::KnownChunks;
pub use local_files::LocalFiles;
pub use screening::{Destination, Screening};
pub use workbook_file::{WorkbookFile, reads_sheets};

use crate::input::{InputFile, Labels, ReadError, TaskReader};
use crate::trial::{RepeatedRows, TrialInput};
use collecting::FoundFiles;
use pipe::Pipe;
use platform::files::identity;
use platform::paths::{sort_key, without_drive};
use shared::job::MAX_TASKS;
use shared::job::split::{Counts, SplitError, SplitSpec, Splitter};
use shared::job::task_path::task_path;
use shared::source::assembly::Assembly;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Read};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use submitter_core::input::{ChunkPlace, InputCutter, InputNotes, InputProblem, ReadOptions};

/// Path that stands for standard input.
pub const STANDARD_INPUT: &str = "-";
/// Place of a problem that belongs to no single file.
const WHOLE_INPUT: &str = "the input";

/// Input files and how they are split.
#[derive(Debug, Clone)]
pub struct InputFiles {
    files: Vec<FoundFile>,
    /// Whether any path was given. A folder may have no files.
    has_data: bool,
    split: SplitSpec,
    chunk_limit: usize,
    encoding: Option<InputEncoding>,
    options: ReadOptions,
    left_out: InputNotes,
    /// Notes about the last read, and about files that were left out.
    notes: Arc<Mutex<InputNotes>>,
    /// Notes about paths that mean the same file.
    overlaps: Vec<String>,
    /// Places of the tasks of the last read.
    places: Arc<Mutex<Vec<ChunkPlace>>>,
    /// Set in a job with files.
    labels: Option<Labels>,
}

/// A file, a pipe or standard input.
#[derive(Debug, Clone)]
struct FoundFile {
    /// Takes the place of the path in messages.
    title: Option<String>,
    path: PathBuf,
    /// Size as the file system reports it, bytes.
    len: u64,
    /// Number of names that its path adds to the one that the user gave.
    depth: usize,
    /// The path that tasks see, in a job with files. Empty for a pipe.
    task_name: String,
    /// Set if the source can be read only once.
    pipe: Option<Arc<Pipe>>,
    /// Set if a sheet of the file is read instead of its bytes.
    workbook: Option<WorkbookFile>,
}

#[derive(Debug, thiserror::Error)]
pub enum InputError {
    #[error("{}: {reason}", path.display())]
    File {
        path: PathBuf,
        /// Whether there is no such file.
        missing: bool,
        reason: String,
    },
    /// The content of a file does not suit the split.
    #[error("{}", placed(place, &problem.to_string()))]
    Unfit {
        /// The file, or the input as a whole.
        place: String,
        problem: InputProblem,
    },
    /// A rule or limit of jobs with files is broken.
    #[error("{0}")]
    Refused(String),
    /// The caller asked for no more chunks.
    #[error("the reading of the input was stopped")]
    Stopped,
}

impl InputFiles {
    /// Opens files, sorted by the bytes of their paths. A directory stands for all files below it,
    /// without system files. Pipes are read when the first chunk is needed.
    pub fn open(paths: &[PathBuf], split: SplitSpec, chunk_limit: u64) -> Result<Self, InputError> {
        Self::open_screened(paths, split, chunk_limit, &Screening::default())
    }

    /// Like [`Self::open`], without the files and cells that the user has excluded.
    pub fn open_screened(
        paths: &[PathBuf],
        split: SplitSpec,
        chunk_limit: u64,
        screening: &Screening,
    ) -> Result<Self, InputError> {
        let chunk_limit = usize::try_from(chunk_limit).unwrap_or(usize::MAX);
        Splitter::new(&split, chunk_limit).map_err(|error| unfit("--split", error))?;
        let FoundFiles {
            mut files,
            left_out,
        } = FoundFiles::below(paths, screening)?;
        files.sort_by_cached_key(|file| sort_key(&file.path));
        if reads_sheets(&split) {
            for file in &mut files {
                file.workbook = WorkbookFile::at(&file.path).map(|book| book.screened(screening));
            }
        }
        let mut input = Self {
            files,
            has_data: !paths.is_empty(),
            split,
            chunk_limit,
            encoding: None,
            options: ReadOptions::default(),
            notes: Arc::new(Mutex::new(left_out.clone())),
            left_out,
            overlaps: Vec::new(),
            places: Arc::default(),
            labels: None,
        };
        if paths.len() > 1 {
            input.leave_out_repeats();
        }
        Ok(input)
    }

    /// The tasks of a range, from [`Counts::list_range`].
    pub fn of_range_list((text, split): (String, SplitSpec)) -> Result<Self, InputError> {
        let mut input = Self::open(&[], split, u64::MAX)?;
        let path = PathBuf::from("the range");
        let pipe = Pipe::holding(text.as_bytes()).map_err(|error| unreadable(&path, &error))?;
        input.files.push(FoundFile {
            title: None,
            path,
            len: text.len() as u64,
            depth: 0,
            task_name: String::new(),
            pipe: Some(Arc::new(pipe)),
            workbook: None,
        });
        Ok(input)
    }

    /// Converts the files from this encoding. Fails if the split leaves bytes as they are.
    pub fn in_encoding(self, encoding: Option<InputEncoding>) -> Result<Self, InputError> {
        if encoding.is_some()
            && !InputCutter::whole(&self.split).is_ok_and(|cutter| cutter.is_for_text())
        {
            return Err(InputError::Refused(format!(
                "--encoding needs a split by lines, csv or fasta; {} leaves the bytes as they are",
                self.split
            )));
        }
        Ok(Self { encoding, ..self })
    }

    /// Reads this sheet of each workbook. Fails if no workbook is read.
    pub fn with_sheet(mut self, sheet: Option<&str>) -> Result<Self, InputError> {
        if sheet.is_some() && !self.has_workbook() {
            let words = "--sheet needs an .xlsx file as input, and a split by lines or csv";
            return Err(InputError::Refused(words.to_owned()));
        }
        for file in &mut self.files {
            file.workbook = file.workbook.take().map(|book| book.with_sheet(sheet));
        }
        Ok(self)
    }

    /// Fails if an option for tables cannot be honoured.
    pub fn with_options(mut self, options: ReadOptions) -> Result<Self, InputError> {
        let is_table = matches!(self.split, SplitSpec::Csv { .. });
        let is_for_workbook = options.header_row.is_none() && self.has_workbook();
        if let Some(option) = options
            .table_option()
            .filter(|_| !is_table && !is_for_workbook)
        {
            return Err(InputError::Refused(format!(
                "{option} needs a split by csv; {} has no header",
                self.split
            )));
        }
        for file in &mut self.files {
            let workbook = file.workbook.take();
            file.workbook = workbook.map(|book| book.with_doubtful_rows(options.doubtful_rows));
        }
        Ok(Self { options, ..self })
    }

    /// Whether a file is a workbook of which a sheet is read.
    pub fn has_workbook(&self) -> bool {
        self.files.iter().any(|file| file.workbook.is_some())
    }

    pub const fn split(&self) -> &SplitSpec {
        &self.split
    }

    /// Ends each chunk after so many lines or rows at the latest.
    pub fn limit_count(&mut self, count: Counts) {
        self.split = self.split.clone().with_count(count);
    }

    /// Size of all files together, as the file system reports it. Pipes are not included.
    pub fn total_bytes(&self) -> u64 {
        let lengths = self.files.iter().map(|file| file.len);
        lengths.fold(0, u64::saturating_add)
    }

    /// Notes about the last read, one per line: what was changed, left out or looks doubtful.
    pub fn notes(&self) -> Vec<String> {
        let notes = self.notes.lock().unwrap_or_else(PoisonError::into_inner);
        let workbooks = self.files.iter().filter_map(|file| file.workbook.as_ref());
        let sheets: Vec<_> = workbooks.flat_map(WorkbookFile::notes).cloned().collect();
        [self.overlaps.clone(), sheets, notes.lines()].concat()
    }

    /// Has messages call a temporary file by this title.
    pub fn set_title(&mut self, path: &Path, title: &str) {
        for file in self.files.iter_mut().filter(|file| file.path == path) {
            file.title = Some(title.to_owned());
        }
    }

    /// Where the input of a task was in the last read, if the split keeps lines whole.
    pub fn place(&self, task: u32) -> Option<ChunkPlace> {
        self.places()
            .get(task as usize)
            .filter(|_| self.has_data)
            .cloned()
    }

    fn places(&self) -> MutexGuard<'_, Vec<ChunkPlace>> {
        self.places.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether the user has given files, and not only a sweep or nothing.
    pub const fn has_data(&self) -> bool {
        self.has_data
    }

    /// Reads the files and calls `on_chunk` with the input of each task. `read` gets the number of
    /// bytes read since its last call. Returns the number of tasks. Blocks. If `on_chunk` breaks
    /// off, the error is [`InputError::Stopped`].
    pub fn each_chunk(
        &self,
        read: impl FnMut(u64),
        on_chunk: impl FnMut(Vec<u8>) -> ControlFlow<()>,
    ) -> Result<u32, InputError> {
        self.read_all(self.tasks()?, read, on_chunk)
    }

    /// The input of each task, up to the first error. Leaves places and notes as they are. Blocks.
    pub(crate) fn read_again(&self) -> impl Iterator<Item = Vec<u8>> {
        let tasks = self.tasks().into_iter().flatten();
        tasks.map_while(Result::ok).map(|task| task.bytes)
    }

    fn tasks(&self) -> Result<TaskReader<FoundFile>, InputError> {
        let reader = if self.labels.is_some() && !self.has_data {
            TaskReader::without_files()
        } else {
            self.reader(InputCutter::new(&self.split, self.chunk_limit))?
        };
        Ok(reader.with_labels(self.labels.clone(), self.chunk_limit as u64))
    }

    fn reader(
        &self,
        cutter: Result<InputCutter<'static>, SplitError>,
    ) -> Result<TaskReader<FoundFile>, InputError> {
        let cutter = cutter.map_err(|error| unfit(WHOLE_INPUT, error))?;
        let decoders = self.encoding.and_then(InputEncoding::decoders);
        let is_unchanged = self.encoding.is_some() && decoders.is_none();
        let mut cutter = cutter.with_options(ReadOptions {
            keeps_bytes: self.options.keeps_bytes || is_unchanged,
            ..self.options
        });
        if let Some(decoders) = decoders {
            cutter.convert_with(decoders);
        }
        Ok(TaskReader::new(self.files.clone(), cutter))
    }

    /// Reads tasks to try. Blocks. `None` if something is wrong with the first one, which is
    /// reported when all of the input is read.
    pub fn for_trial(&self) -> Option<TrialInput> {
        let mut tasks = self.tasks().ok()?;
        let first = TrialInput::of_tasks(self.split.clone(), tasks.by_ref().map_while(Result::ok));
        self.keep_notes(&tasks);
        first
    }

    /// Gives `rows` the data of all tasks. Blocks.
    pub fn search_rows(&self, rows: &mut RepeatedRows) -> Result<(), InputError> {
        for task in self.tasks()? {
            if !rows.add(task?.parts().1) {
                break;
            }
        }
        Ok(())
    }

    /// Reads all files into one buffer, for an input that is one task. They are converted as for
    /// the split. Between text files, a line feed is added if the first does not end with one.
    /// Tables must have the same header, which is kept once.
    pub fn read_whole(&self) -> Result<Vec<u8>, InputError> {
        let cutter = InputCutter::whole(&self.split);
        let is_text = cutter.as_ref().is_ok_and(InputCutter::is_for_text);
        let mut bytes = Vec::new();
        let is_table = matches!(self.split, SplitSpec::Csv { .. });
        let mut table = Assembly::new(&self.split).filter(|_| is_table);
        let read = self.read_all(self.reader(cutter)?, drop, |mut file| {
            if let Some(table) = &mut table {
                if !table.can_append(&file) {
                    return ControlFlow::Break(());
                }
                table.append(&file, &mut bytes);
                return ControlFlow::Continue(());
            }
            if is_text && !file.is_empty() && !bytes.is_empty() && !bytes.ends_with(b"\n") {
                bytes.push(b'\n');
            }
            bytes.append(&mut file);
            ControlFlow::Continue(())
        });
        if let (Err(InputError::Stopped), Some(last)) = (&read, self.places().last()) {
            return Err(InputError::File {
                path: PathBuf::from(&*last.file),
                missing: false,
                reason: "its header is not that of the tables before it: leave out --whole".into(),
            });
        }
        read?;
        if self.place(1).is_some() {
            // The task has lines of several files.
            self.places().clear();
        }
        if bytes.is_empty() {
            return Err(unfit(WHOLE_INPUT, SplitError::Empty { missing: "bytes" }));
        }
        Ok(bytes)
    }

    /// Keeps the places and the notes of this read for later messages, also if it fails.
    fn read_all(
        &self,
        mut tasks: TaskReader<FoundFile>,
        mut read: impl FnMut(u64),
        mut on_chunk: impl FnMut(Vec<u8>) -> ControlFlow<()>,
    ) -> Result<u32, InputError> {
        self.places().clear();
        let (mut count, mut reported) = (0, 0);
        let ended = loop {
            let task = tasks.next();
            read(tasks.bytes_read() - reported);
            reported = tasks.bytes_read();
            let task = match task {
                Some(Ok(task)) => task,
                Some(Err(error)) => break Err(error.into()),
                None => break Ok(count),
            };
            count += 1;
            self.places().extend(task.place);
            if on_chunk(task.bytes).is_break() {
                break Err(InputError::Stopped);
            }
        };
        self.keep_notes(&tasks);
        ended
    }

    fn keep_notes(&self, tasks: &TaskReader<FoundFile>) {
        let mut notes = tasks.notes().clone();
        notes.append(&self.left_out);
        *self.notes.lock().unwrap_or_else(PoisonError::into_inner) = notes;
    }

    /// Leaves out files of folders that the input has already. A file that is named twice stays
    /// twice, as for `cat`.
    fn leave_out_repeats(&mut self) {
        let real = |file: &FoundFile| fs::canonicalize(&file.path).ok();
        let named = self
            .files
            .iter()
            .filter(|file| file.is_named() && file.pipe.is_none());
        let mut seen: BTreeSet<_> = named.filter_map(real).collect();
        let mut repeats = self.files.extract_if(.., |file| {
            !file.is_named() && real(file).is_some_and(|path| !seen.insert(path))
        });
        let Some(first) = repeats.next() else { return };
        let words = match repeats.count() {
            0 => first.name(),
            more => format!("{} and {more} more", first.name()),
        };
        self.overlaps
            .push(format!("Input: given twice and read once: {words}"));
    }

    /// Leaves out the file that a result goes to, if it is in an input folder. Otherwise each run
    /// would read the result of the run before. If it is named as an input, it gets a warning.
    pub fn leave_out_result(&mut self, result: &Path) {
        if fs::metadata(result).is_ok_and(|about| !about.is_file()) {
            return;
        }
        let Ok(result) = identity(result) else {
            return;
        };
        self.files.retain(|file| {
            if file.pipe.is_some() || identity(&file.path).ok() != Some(result) {
                return true;
            }
            let name = file.name();
            self.overlaps.push(if file.is_named() {
                format!("Warning: the result replaces a file of the input: {name}")
            } else {
                format!("Input: left out, because the result is written to it: {name}")
            });
            file.is_named()
        });
    }

    /// Leaves out the folder that results go to, if it is inside an input folder.
    pub fn leave_out_results(&mut self, folder: &Path) {
        let count = self.files.len();
        self.files.retain(|file| !file.is_found_through(folder));
        if self.files.len() < count {
            let folder = folder.display();
            self.overlaps.push(format!(
                "Input: left out, because results are written to it: {folder}"
            ));
        }
    }
}

impl FoundFile {
    /// Whether the user gave its path, and not only that of a folder.
    const fn is_named(&self) -> bool {
        self.depth == 0
    }

    /// Whether `path` is this file or one of its folders, below the folder that the user gave.
    fn is_found_through(&self, path: &Path) -> bool {
        let mut found = self.path.ancestors().take(self.depth);
        found.any(|one| is_same_file(path, one))
    }
}

impl InputFile for FoundFile {
    fn name(&self) -> String {
        if let Some(title) = &self.title {
            return title.clone();
        }
        if self.path == Path::new(STANDARD_INPUT) {
            return "standard input".into();
        }
        self.path.display().to_string()
    }

    fn task_path(&self) -> String {
        self.task_name.clone()
    }

    fn open(&self) -> io::Result<Box<dyn Read>> {
        if let Some(workbook) = &self.workbook {
            let csv = workbook.read().map_err(io::Error::other)?;
            return Ok(Box::new(io::Cursor::new(csv)));
        }
        match &self.pipe {
            Some(pipe) => Ok(Box::new(pipe.read()?)),
            None => Ok(Box::new(File::open(&self.path)?)),
        }
    }
}

impl From<ReadError> for InputError {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::NotOpened { file, error } => {
                // The error of a workbook is one of these already.
                let own = error.downcast::<Self>();
                own.unwrap_or_else(|error| unreadable(Path::new(&file), &error))
            }
            ReadError::Unfit { file, problem } => Self::Unfit {
                place: file.unwrap_or_else(|| WHOLE_INPUT.to_owned()),
                problem,
            },
            ReadError::TooManyTasks { points } => Self::Refused(format!(
                "the parts of the input times the {points} points of --sweep make more than {MAX_TASKS} tasks: use fewer values or a larger --split"
            )),
            ReadError::TooLong { path, len, limit } => Self::Refused(format!(
                "with its name and parameters, the input {path} of a task has {len} bytes, and at most {limit} are allowed: use a smaller --split, or give the file with --files"
            )),
        }
    }
}

/// Puts the place before a problem, unless the problem already begins with it.
fn placed(place: &str, problem: &str) -> String {
    if problem.starts_with(place) {
        problem.to_owned()
    } else {
        format!("{place}: {problem}")
    }
}

fn unfit(place: &str, error: SplitError) -> InputError {
    InputError::Unfit {
        place: place.into(),
        problem: error.into(),
    }
}

fn unreadable(path: &Path, error: &io::Error) -> InputError {
    InputError::File {
        path: path.to_owned(),
        missing: platform::paths::is_missing(error),
        reason: error.to_string(),
    }
}

/// Whether both paths lead to the same file or folder.
pub fn is_same_file(one: &Path, other: &Path) -> bool {
    identity(one).is_ok_and(|one| identity(other).is_ok_and(|other| one == other))
}

/// The path under which tasks see a file.
fn path_for_tasks(path: &Path) -> Result<String, InputError> {
    let seen = path.to_str().map(|text| task_path(&without_drive(text)));
    seen.ok_or_else(|| {
        let path = path.display();
        InputError::Refused(format!("the name {path} is not UTF-8: rename the file"))
    })
}

/// Fails if two files would have the same `name` in tasks.
fn check_same(name: &str, one: &Path, other: &Path) -> Result<(), InputError> {
    if is_same_file(one, other) {
        return Ok(());
    }
    let (one, other) = (one.display(), other.display());
    Err(InputError::Refused(format!(
        "tasks would see both {one} and {other} as {name}: give relative paths, from a folder that has both below it"
    )))
}
