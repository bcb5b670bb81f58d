//! The parts of a job's input, on which its program is tried.

use crate::input::TaskInput;
use shared::job::leaf::RangeInput;
use shared::job::split::{SplitSpec, Splitter, halves};
use submitter_core::input::ChunkPlace;
use submitter_core::sizing::{QUICK_BYTES, RangeList, TaskUnits};

/// A quick check of a function uses so many numbers of a range.
const QUICK_NUMBERS: u64 = 1024;
/// Samples come from so much of the input, so that a large one is not read once more, bytes.
const SAMPLED_BYTES: usize = 64 << 20;

/// The first tasks of a job, and the later ones that have samples.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrialInput {
    pub cut: InputCut,
    pub range_list: RangeList,
    pub first: TaskInput,
    /// `None` if there is none, and for ranges and shared data.
    pub second: Option<TaskInput>,
    /// Whether it is shared data that has further chunks.
    pub has_unread_tasks: bool,
    /// The data of later tasks, each after the number of lines or rows before it.
    later: Vec<(u64, Vec<u8>)>,
    /// Lines, rows or numbers that were seen.
    pub(super) unit_count: u64,
    bytes: usize,
    is_divisible: bool,
}

/// How the input of a job is cut into tasks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum InputCut {
    Split(SplitSpec),
    Range(RangeInput),
}

impl TrialInput {
    /// Takes as many tasks of files as it needs. `None` if there is no task.
    pub fn of_tasks(split: SplitSpec, tasks: impl IntoIterator<Item = TaskInput>) -> Option<Self> {
        let mut tasks = tasks.into_iter();
        let mut input = Self::of_first(split, tasks.next()?);
        while input.wants_more()
            && let Some(task) = tasks.next()
        {
            input.add(&task);
        }
        Some(input)
    }

    pub fn of_first(split: SplitSpec, first: TaskInput) -> Self {
        let unit_count = TaskUnits::of_chunk(first.parts().1, &split, 0).units();
        Self {
            cut: InputCut::Split(split),
            range_list: RangeList::Never,
            bytes: first.bytes.len(),
            first,
            second: None,
            has_unread_tasks: false,
            later: Vec::new(),
            unit_count,
            is_divisible: unit_count > 1,
        }
    }

    /// The `first` chunk of shared data, which messages call `name`.
    pub fn of_source(split: SplitSpec, first: Vec<u8>, name: &str) -> Self {
        let place = Some(ChunkPlace::start_of(name));
        Self::of_first(split, TaskInput::unlabelled(first, place))
    }

    pub fn of_range(range: RangeInput) -> Self {
        let task = TaskUnits::of_range(range);
        let first = TaskInput::unlabelled(task.input(0..task.units()), None);
        Self {
            cut: InputCut::Range(range),
            unit_count: range.end.abs_diff(range.start),
            is_divisible: task.is_divisible(),
            ..Self::of_first(SplitSpec::Files, first)
        }
    }

    /// Takes note of the next task.
    pub fn add(&mut self, task: &TaskInput) {
        let (InputCut::Split(split), true) = (&self.cut, self.wants_more()) else {
            return;
        };
        self.second.get_or_insert_with(|| task.clone());
        self.bytes += task.bytes.len();
        // A sweep repeats each chunk for its other points.
        let point = |task: &TaskInput| task.parts().0.map(|label| label.parameters);
        if point(task) != point(&self.first) {
            return;
        }
        let data = task.parts().1;
        let units = TaskUnits::of_chunk(data, split, self.unit_count);
        if units.has_sample() || (units.is_divisible() && !self.is_divisible) {
            self.later.push((self.unit_count, data.to_vec()));
        }
        self.is_divisible |= units.is_divisible();
        self.unit_count += units.units();
    }

    fn wants_more(&self) -> bool {
        use SplitSpec::{Csv, Lines};
        let has_units = matches!(self.cut, InputCut::Split(Lines { .. } | Csv { .. }));
        self.second.is_none() || (has_units && self.bytes < SAMPLED_BYTES)
    }

    /// Whether a task has several lines, rows or numbers.
    pub const fn is_divisible(&self) -> bool {
        self.is_divisible
    }

    pub(super) fn sampled_tasks(&self) -> Vec<TaskUnits<'_>> {
        let split = match &self.cut {
            InputCut::Split(split) => split,
            InputCut::Range(range) => return vec![TaskUnits::of_range(*range)],
        };
        let mut tasks = vec![TaskUnits::of_chunk(self.data(), split, 0)];
        for (offset, data) in &self.later {
            tasks.push(TaskUnits::of_chunk(data, split, *offset));
        }
        tasks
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
                let task = TaskUnits::of_range(*range);
                task.input(0..task.units().min(QUICK_NUMBERS))
            }
            InputCut::Split(_) if data.len() as u64 <= QUICK_BYTES => data.to_vec(),
            InputCut::Split(split) => first_part(data, split).unwrap_or_else(|| data.to_vec()),
        }
    }

    /// The first task, with at most so many lines, rows or numbers if it can be cut.
    pub(super) fn first_units(&self, most: u64) -> Vec<u8> {
        let task = match &self.cut {
            InputCut::Range(range) => TaskUnits::of_range(*range),
            InputCut::Split(split) => TaskUnits::of_chunk(self.data(), split, 0),
        };
        task.input(0..task.units().min(most))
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
