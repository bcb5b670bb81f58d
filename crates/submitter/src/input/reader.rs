//! Reads files as a stream, and returns the input of one task after another.

use super::{InputFile, Labels, ReadError, TaskInput};
use std::cell::Cell;
use std::collections::VecDeque;
use std::io::{self, Read};
use std::rc::Rc;
use submitter_core::input::{InputCutter, InputNotes};

/// Iterator over the inputs of tasks. It holds only the chunks of one piece of a file in memory,
/// however large the files are. It ends after an error.
#[derive(Debug)]
pub struct TaskReader<F> {
    unopened: std::vec::IntoIter<F>,
    /// The file that is being read.
    open: Option<F>,
    /// `None` after the last file, and after an error.
    cutter: Option<InputCutter<'static>>,
    /// Chunks that have tasks left. All are from the file at `path`.
    chunks: VecDeque<TaskInput>,
    path: String,
    /// An error that comes after these chunks.
    failure: Option<ReadError>,
    /// The labels, and the most bytes of a labelled input.
    labels: Option<(Labels, u64)>,
    /// Number of chunks whose tasks were all returned, and the next point for the one after them.
    position: (u64, u32),
    bytes_read: Rc<Cell<u64>>,
    notes: InputNotes,
}

impl<F: InputFile> TaskReader<F> {
    /// Reads the files in this order.
    pub fn new(files: Vec<F>, cutter: InputCutter<'static>) -> Self {
        Self {
            unopened: files.into_iter(),
            cutter: Some(cutter),
            chunks: VecDeque::new(),
            ..Self::without_files()
        }
    }

    /// One empty chunk, for a job whose tasks have only labels.
    pub fn without_files() -> Self {
        Self {
            unopened: Vec::new().into_iter(),
            open: None,
            cutter: None,
            chunks: [TaskInput::unlabelled(Vec::new(), None)].into(),
            path: String::new(),
            failure: None,
            labels: None,
            position: (0, 0),
            bytes_read: Rc::default(),
            notes: InputNotes::default(),
        }
    }

    /// Adds labels to the chunks. With its label, an input may have at most `limit` bytes.
    #[must_use]
    pub fn with_labels(self, labels: Option<Labels>, limit: u64) -> Self {
        let labels = labels.map(|labels| (labels, limit));
        Self { labels, ..self }
    }

    /// Bytes of the files that were read so far, before they are unpacked or converted.
    pub fn bytes_read(&self) -> u64 {
        self.bytes_read.get()
    }

    /// What was changed, left out or looks doubtful in the files so far.
    pub const fn notes(&self) -> &InputNotes {
        &self.notes
    }

    /// Reads the next piece of the open file, opens the next file, or ends the input.
    fn read_on(&mut self, mut cutter: InputCutter<'static>) -> Result<(), ReadError> {
        let (file, has_more) = if let Some(file) = self.open.take() {
            let mut chunks = Vec::new();
            let has_more = cutter.read_on(|chunk| chunks.push(chunk));
            let mut places = cutter.take_places().into_iter();
            let with_place = |chunk| TaskInput::unlabelled(chunk, places.next());
            self.chunks.extend(chunks.into_iter().map(with_place));
            (file, has_more)
        } else if let Some(file) = self.unopened.next() {
            let source = file.open().map_err(|error| ReadError::NotOpened {
                file: file.name(),
                error,
            })?;
            let count = Rc::clone(&self.bytes_read);
            let opened = cutter.open(&file.name(), CountingReader { source, count });
            self.path = file.task_path();
            (file, opened.map(|()| true))
        } else {
            return cutter.finish().map(drop).map_err(|error| ReadError::Unfit {
                file: None,
                problem: error.into(),
            });
        };
        self.notes.clone_from(cutter.notes());
        let has_more = has_more.map_err(|problem| ReadError::Unfit {
            file: Some(file.name()),
            problem,
        })?;
        self.open = has_more.then_some(file);
        self.cutter = Some(cutter);
        Ok(())
    }

    /// The next task of the chunks that are read. `None` if there is none.
    fn next_task(&mut self) -> Result<Option<TaskInput>, ReadError> {
        let (Some((labels, limit)), Some(chunk)) = (&self.labels, self.chunks.front()) else {
            return Ok(self.chunks.pop_front());
        };
        let (chunks_done, point) = self.position;
        labels.check_count(chunks_done + 1)?;
        let task = TaskInput {
            bytes: labels.wrap(point, &self.path, &chunk.bytes),
            place: chunk.place.clone(),
            is_labelled: true,
        };
        let (len, limit) = (task.bytes.len() as u64, *limit);
        if len > limit {
            let path = self.path.clone();
            return Err(ReadError::TooLong { path, len, limit });
        }
        self.position = if point + 1 < labels.points() {
            (chunks_done, point + 1)
        } else {
            self.chunks.pop_front();
            (chunks_done + 1, 0)
        };
        Ok(Some(task))
    }
}

impl<F: InputFile> Iterator for TaskReader<F> {
    type Item = Result<TaskInput, ReadError>;

    fn next(&mut self) -> Option<Self::Item> {
        while self.chunks.is_empty() {
            let Some(cutter) = self.cutter.take() else {
                return self.failure.take().map(Err);
            };
            self.failure = self.read_on(cutter).err();
        }
        let task = self.next_task();
        if task.is_err() {
            (self.chunks, self.cutter, self.failure) = (VecDeque::new(), None, None);
        }
        task.transpose()
    }
}

struct CountingReader {
    source: Box<dyn Read>,
    count: Rc<Cell<u64>>,
}

impl Read for CountingReader {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let read = self.source.read(out)?;
        self.count.set(self.count.get().saturating_add(read as u64));
        Ok(read)
    }
}
