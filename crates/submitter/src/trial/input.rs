//! The beginning of a job's input, on which its program is tried.

use crate::input::TaskInput;
use shared::job::input::ChunkPlace;
use shared::job::leaf::RangeInput;
use shared::job::split::{SplitSpec, Splitter, halves};
use shared::submitter::sizing::{FirstTask, QUICK_BYTES};

/// A quick check of a function uses so many numbers of a range.
const QUICK_NUMBERS: u64 = 1024;

/// The first tasks of a job.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrialInput {
    pub cut: InputCut,
    pub first: TaskInput,
    /// `None` if there is none, and for ranges and shared data.
    pub second: Option<TaskInput>,
    pub(super) is_only_task: bool,
}

/// How the input of a job is cut into tasks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum InputCut {
    Split(SplitSpec),
    Range(RangeInput),
}

impl TrialInput {
    /// Takes the first two tasks of files. `None` if there is no task.
    pub fn of_tasks(split: SplitSpec, tasks: impl IntoIterator<Item = TaskInput>) -> Option<Self> {
        let mut tasks = tasks.into_iter();
        let (first, second) = (tasks.next()?, tasks.next());
        Some(Self {
            cut: InputCut::Split(split),
            is_only_task: second.is_none(),
            first,
            second,
        })
    }

    /// The `first` of so many `chunks` of shared data, which messages call `name`.
    pub fn of_source(split: SplitSpec, first: Vec<u8>, chunks: u32, name: &str) -> Self {
        Self {
            cut: InputCut::Split(split),
            first: TaskInput::unlabelled(first, Some(ChunkPlace::start_of(name))),
            second: None,
            is_only_task: chunks == 1,
        }
    }

    pub fn of_range(range: RangeInput) -> Self {
        let task = FirstTask::of_range(range);
        Self {
            cut: InputCut::Range(range),
            first: TaskInput::unlabelled(task.input(0..task.units()), None),
            second: None,
            is_only_task: range.task_count() == Some(1),
        }
    }

    /// Whether the first task has several lines, rows or numbers.
    pub fn is_divisible(&self) -> bool {
        self.units().is_divisible()
    }

    pub(super) fn units(&self) -> FirstTask<'_> {
        match &self.cut {
            InputCut::Split(split) => FirstTask::of_chunk(self.data(), split),
            InputCut::Range(range) => FirstTask::of_range(*range),
        }
    }

    /// The input of the first task, without its label.
    pub(super) fn data(&self) -> &[u8] {
        self.first.parts().1
    }

    /// Puts the label of task 0 or 1 before `data`, if the job has labels.
    pub(super) fn labelled(&self, task: u32, data: &[u8]) -> Vec<u8> {
        let second = self.second.as_ref().filter(|_| task == 1);
        let (label, _) = second.unwrap_or(&self.first).parts();
        label.map_or_else(|| data.to_vec(), |label| label.wrap(data))
    }

    /// The first lines or numbers of the first task. All of it, if it is small or cannot be cut.
    pub(super) fn beginning(&self) -> Vec<u8> {
        let data = self.data();
        match &self.cut {
            InputCut::Range(range) => {
                let task = FirstTask::of_range(*range);
                task.input(0..task.units().min(QUICK_NUMBERS))
            }
            InputCut::Split(_) if data.len() as u64 <= QUICK_BYTES => data.to_vec(),
            InputCut::Split(split) => first_part(data, split).unwrap_or_else(|| data.to_vec()),
        }
    }

    /// Cuts some lines in two.
    pub(super) fn halves(&self, lines: &[u8]) -> Option<[Vec<u8>; 2]> {
        match &self.cut {
            InputCut::Split(split) => halves(lines, split),
            InputCut::Range(_) => None,
        }
    }
}

/// Cuts a chunk again, and returns the first part of about [`QUICK_BYTES`].
fn first_part(chunk: &[u8], split: &SplitSpec) -> Option<Vec<u8>> {
    let size = split.size().map_or(QUICK_BYTES, |own| own.min(QUICK_BYTES));
    let mut splitter = Splitter::new(&split.clone().with_size(size), usize::MAX).ok()?;
    let mut first = None;
    let mut keep_first = |part: Vec<u8>| {
        first.get_or_insert(part);
    };
    splitter.push(chunk, &mut keep_first).ok()?;
    splitter.end_file(&mut keep_first).ok()?;
    first
}
