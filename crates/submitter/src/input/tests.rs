//! The inputs of tasks, from files in memory.

use super::*;
use shared::program::manifest::{AcceptedSplits, DefaultSplit, SplitKind};
use submitter_core::input::InputCutter;
use submitter_core::output_tree::label_text;
use submitter_core::sweep::Sweep;

/// Name and content of a file. One without a name never ends.
pub(crate) type TestFile = (&'static str, &'static str);

impl InputFile for TestFile {
    fn name(&self) -> String {
        self.0.to_owned()
    }

    fn task_path(&self) -> String {
        format!("in/{}", self.0)
    }

    fn open(&self) -> io::Result<Box<dyn Read>> {
        if self.0.is_empty() {
            return Ok(Box::new(io::repeat(b'x')));
        }
        Ok(Box::new(self.1.as_bytes()))
    }
}

pub(crate) fn reader(files: &[TestFile], split: &str) -> TaskReader<TestFile> {
    let cutter = InputCutter::new(&split.parse().unwrap(), 99).unwrap();
    TaskReader::new(files.to_vec(), cutter)
}

pub(crate) fn sweep(axis: &str, is_for_function: bool) -> Labels {
    let sweep = Sweep::new(vec![axis.parse().unwrap()]).unwrap();
    Labels::new(Some(sweep), is_for_function)
}

/// Label and data of each task.
fn tasks(reader: TaskReader<TestFile>, labels: Labels) -> Vec<String> {
    let text = |task: TaskInput| {
        let (label, data) = task.parts();
        format!("{}: {}", label_text(&label.unwrap()), data.escape_ascii())
    };
    let reader = reader.with_labels(Some(labels), 99);
    reader.map(Result::unwrap).map(text).collect()
}

#[test]
fn each_chunk_is_a_task_for_each_point() {
    let files = || reader(&[("a", "xy"), ("b", "z")], "bytes:1");
    let plain = tasks(files(), Labels::new(None, false));
    assert_eq!(plain, ["in/a: x", "in/a: y", "in/b: z"]);
    let swept = tasks(files(), sweep("n=1,2", false));
    assert_eq!(swept.len(), 6);
    assert_eq!(swept[1..3], ["in/a, n=2: x", "in/a, n=1: y"]);
    let points = |labels| tasks(TaskReader::without_files(), labels);
    assert_eq!(points(sweep("n=1,2", false)), ["n=1: ", "n=2: "]);
    assert_eq!(points(sweep("n=7", true)), ["n=7: n\\n7\\n"]);
}

#[test]
fn an_endless_file_is_read_only_as_far_as_needed() {
    let mut tasks = reader(&[("", "")], "bytes:2");
    assert_eq!(tasks.next().unwrap().unwrap().bytes, b"xx");
    assert!((2..1 << 20).contains(&tasks.bytes_read()));
}

#[test]
fn an_error_comes_after_the_tasks_before_it_and_ends_the_input() {
    let long = format!("one\ntwo\n{}\n", "x".repeat(100)).leak();
    let mut tasks = reader(&[("a", long), ("b", "more\n")], "lines:1");
    assert_eq!(tasks.next().unwrap().unwrap().bytes, b"one\n");
    let last = tasks.last().unwrap();
    assert!(matches!(last, Err(ReadError::Unfit { file: Some(file), .. }) if file == "a"));
    let empty = reader(&[], "lines:1").next().unwrap();
    assert!(matches!(empty, Err(ReadError::Unfit { file: None, .. })));
}

#[test]
fn labels_count_towards_the_limits_of_a_job() {
    let labels = sweep("n=0..1024", false);
    assert!(labels.check_count(1024).is_ok() && labels.check_count(1025).is_err());
    let mut tasks = reader(&[("a", "xy")], "bytes:1").with_labels(Some(labels), 9);
    let first = tasks.next().unwrap();
    assert!(matches!(first, Err(ReadError::TooLong { limit: 9, .. })));
    assert!(tasks.next().is_none());
}

#[test]
fn the_users_choice_replaces_the_default_if_the_program_takes_it() {
    let splits = AcceptedSplits {
        accepted: vec![SplitKind::Range, SplitKind::Lines],
        default: DefaultSplit::Range { chunk: 5 },
    };
    let split = |named: &str| choose_split(&splits, named.parse().ok());
    assert_eq!(split("lines:9").unwrap().to_string(), "lines:9");
    assert_eq!(split(""), Err(ChoiceError::NoSplit));
    assert!(matches!(split("files"), Err(ChoiceError::SplitRefused(_))));
    let range = |named| choose_range(&splits, "0..20".parse().unwrap(), named, 4);
    assert_eq!(range(None).unwrap().chunk, 5);
    assert_eq!(range(Some(7)).unwrap().chunk, 7);
    assert!(matches!(
        range(Some(4)),
        Err(ChoiceError::TooManyTasks { .. })
    ));
}
