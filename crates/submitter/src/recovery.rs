//! Recovers the files and parameters of a job from the inputs of its tasks, for a copy of the job.
//!
//! A signed job says neither how its files were cut nor how its parameters were written. So each
//! guess is cut or expanded again, and counts only if it gives the same tasks.

mod parameters;
#[cfg(test)]
mod tests;

use bytes::Bytes;
use shared::guest::files::TaskLabel;
use shared::job::split::{Counts, MAX_CHUNK_LIMIT, SplitSpec};
use submitter_core::input::{InputCutter, InputProblem, ReadOptions};
use submitter_core::sweep::TextParameters;

/// Name of the recovered table of parameters.
pub const TABLE_FILE: &str = "parameters.csv";

/// What is known of a job besides its inputs.
#[derive(Debug, Clone, Copy)]
pub struct Recovery<'a> {
    /// The kinds of split that it may have, the likeliest first, each with its usual size.
    pub splits: &'a [SplitSpec],
    pub args: &'a [Vec<u8>],
    pub texts: TextParameters,
    pub is_for_function: bool,
    /// Whether its inputs begin with labels.
    pub is_labelled: bool,
}

/// A name and contents.
pub type RecoveredFile = (String, Vec<u8>);

#[derive(Debug, Default, PartialEq, Eq)]
pub struct RecoveredInput {
    /// Only labels have the original names. Other files are called `input`.
    pub files: Vec<RecoveredFile>,
    /// `None` if the tasks have no data.
    pub split: Option<SplitSpec>,
    /// `NAME=VALUES` on each line.
    pub sweep: String,
    /// A CSV file with the parameters that cannot be typed.
    pub table: Option<String>,
}

#[derive(Debug)]
struct Task<'a> {
    label: TaskLabel,
    data: &'a [u8],
}

impl Task<'_> {
    fn has_chunk_of(&self, other: &Self) -> bool {
        self.label.name == other.label.name && self.data == other.data
    }
}

impl Recovery<'_> {
    /// `inputs` are those of all tasks, in order. `None` if no guess gives them.
    pub fn recover(&self, inputs: &[Bytes]) -> Option<RecoveredInput> {
        let mut tasks = Vec::with_capacity(inputs.len());
        for input in inputs {
            let (label, data) = if self.is_labelled {
                TaskLabel::split(input).ok()?
            } else {
                (TaskLabel::default(), &**input)
            };
            tasks.push(Task { label, data });
        }
        let mut found = RecoveredInput::default();
        let mut points = 1;
        if !tasks.first()?.label.parameters.is_empty() {
            // The data of a function's task only repeats its parameters.
            points = if self.is_for_function {
                tasks.len()
            } else {
                point_count(&tasks)?
            };
            (found.sweep, found.table) = self.parameters(tasks.get(..points)?)?;
            if self.is_for_function {
                return Some(found);
            }
        }
        let chunks: Vec<Task<'_>> = tasks.into_iter().step_by(points).collect();
        let has_data = |chunk: &Task<'_>| !chunk.label.name.is_empty() || !chunk.data.is_empty();
        if chunks.iter().any(has_data) {
            let mut guesses = self.splits.iter();
            let (files, split) = guesses.find_map(|kind| files_of(&chunks, kind))?;
            (found.files, found.split) = (files, Some(split));
        }
        Some(found)
    }
}

/// Number of points of a tool's sweep. Each chunk has a task for each of them, in a row.
fn point_count(tasks: &[Task<'_>]) -> Option<usize> {
    let first = tasks.first()?;
    let most = tasks.iter().take_while(|task| task.has_chunk_of(first));
    (1..=most.count()).rev().find(|count| {
        tasks.len().is_multiple_of(*count)
            && tasks.chunks(*count).all(|row| {
                row.iter().zip(tasks).all(|(task, point)| {
                    task.label.parameters == point.label.parameters
                        && row.first().is_some_and(|head| task.has_chunk_of(head))
                })
            })
    })
}

/// Files that a split of this kind cuts into the chunks.
fn files_of(chunks: &[Task<'_>], kind: &SplitSpec) -> Option<(Vec<RecoveredFile>, SplitSpec)> {
    let longest = chunks.iter().map(|chunk| chunk.data.len() as u64).max()?;
    let usual = kind.size().unwrap_or(0).max(longest);
    let usual = kind.clone().with_size(usual);
    let lines = lines_of(chunks.first()?.data).skip(header_lines(kind));
    // A split fills each chunk as far as it can, so the longest one stands for the unknown size.
    let splits = [
        usual.clone(),
        kind.clone().with_size(longest),
        usual.clone().with_count(lines.count() as u64),
        usual.clone().with_count(sampled_counts(chunks, kind)?),
    ];
    let by_name = chunks.chunk_by(|one, other| one.label.name == other.label.name);
    let by_name: Vec<_> = by_name.collect();
    let joined = splits
        .into_iter()
        .find_map(|split| checked_files(&by_name, split));
    if joined.is_some() || chunks.iter().any(|chunk| !chunk.label.name.is_empty()) {
        return joined;
    }
    // Nothing says where a file has ended, so each chunk becomes one.
    checked_files(&chunks.chunks(1).collect::<Vec<_>>(), usual)
}

/// The counts that a trial may have chosen. It changes them only at powers of two.
fn sampled_counts(chunks: &[Task<'_>], kind: &SplitSpec) -> Option<Counts> {
    let (mut steps, mut position) = (vec![(0, 1)], 0_u64);
    for chunk in chunks {
        if position.is_power_of_two() {
            steps.push((position, 1));
        }
        let lines = lines_of(chunk.data).skip(header_lines(kind)).count() as u64;
        let (_, count) = steps.last_mut()?;
        *count = lines.next_power_of_two().max(*count);
        position += lines;
    }
    let mut counts = Counts::from(steps.first()?.1);
    for (position, count) in steps {
        counts.set_after(position, count);
    }
    Some(counts)
}

/// Makes a file of each group of chunks. `None` unless the split cuts it into them again.
fn checked_files(
    groups: &[&[Task<'_>]],
    split: SplitSpec,
) -> Option<(Vec<RecoveredFile>, SplitSpec)> {
    // A size or count that was guessed may be one that nobody can type.
    split.to_string().parse::<SplitSpec>().ok()?;
    let ending = match split.kind() {
        "lines" => ".txt",
        "csv" => ".csv",
        "fasta" => ".fasta",
        _ => "",
    };
    // Forms sort files by name.
    let digits = groups.len().to_string().len();
    let mut files = Vec::with_capacity(groups.len());
    for (number, chunks) in (1_u32..).zip(groups) {
        let name = match chunks.first()?.label.name.as_str() {
            "" if groups.len() == 1 => format!("input{ending}"),
            "" => format!("input-{number:0digits$}{ending}"),
            name => name.to_owned(),
        };
        let mut file = Vec::new();
        for chunk in *chunks {
            let repeated = if file.is_empty() {
                0
            } else {
                header_lines(&split)
            };
            for line in lines_of(chunk.data).skip(repeated) {
                file.extend_from_slice(line);
            }
        }
        files.push((name, file));
    }
    let limit = usize::try_from(MAX_CHUNK_LIMIT).unwrap_or(usize::MAX);
    let cutter = InputCutter::new(&split, limit).ok()?;
    let mut cutter = cutter.with_options(ReadOptions::UNCHECKED);
    for ((name, file), chunks) in files.iter().zip(groups) {
        cutter.open(name, file.as_slice()).ok()?;
        if !is_cut_into(&mut cutter, chunks).ok()? {
            return None;
        }
    }
    drop(cutter);
    Some((files, split))
}

fn lines_of(data: &[u8]) -> impl Iterator<Item = &[u8]> {
    data.split_inclusive(|byte| *byte == b'\n')
}

/// Number of lines that each chunk of a file repeats.
fn header_lines(split: &SplitSpec) -> usize {
    usize::from(matches!(split, SplitSpec::Csv { .. }))
}

fn is_cut_into(cutter: &mut InputCutter<'_>, chunks: &[Task<'_>]) -> Result<bool, InputProblem> {
    let mut expected = chunks.iter();
    let (mut is_same, mut has_more) = (true, true);
    while is_same && has_more {
        has_more = cutter.read_on(|chunk| {
            is_same &= expected.next().is_some_and(|task| task.data == chunk);
        })?;
    }
    Ok(is_same && expected.next().is_none())
}
