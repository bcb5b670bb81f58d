use super::*;
use submitter_core::input::ReadOptions;
use submitter_core::sweep::{Axis, Sweep};

fn split(text: &str) -> SplitSpec {
    text.parse().unwrap()
}

fn recover_with(
    inputs: Vec<Vec<u8>>,
    splits: &[&str],
    change: impl FnOnce(&mut Recovery<'_>),
) -> Option<RecoveredInput> {
    let splits: Vec<_> = splits.iter().copied().map(split).collect();
    let mut recovery = Recovery {
        splits: &splits,
        args: &[b"{rate}".to_vec()],
        texts: TextParameters::default(),
        is_for_function: false,
        is_labelled: false,
    };
    change(&mut recovery);
    recovery.recover(&inputs.into_iter().map(Bytes::from).collect::<Vec<_>>())
}

fn of_chunks(chunks: &[&str], splits: &[&str]) -> Option<RecoveredInput> {
    let inputs = chunks.iter().map(|chunk| chunk.as_bytes().to_vec());
    recover_with(inputs.collect(), splits, |_| {})
}

fn file(name: &str, text: &str) -> RecoveredFile {
    (name.to_owned(), text.into())
}

fn sweep(typed: &[&str], table: Option<&str>) -> Sweep {
    let typed = typed.iter().map(|line| line.parse::<Axis>().unwrap());
    let table = table.map(|text| {
        Axis::from_csv(
            "own.csv",
            text.as_bytes(),
            None,
            ReadOptions::default(),
            &[],
        )
        .unwrap()
    });
    Sweep::new(typed.chain(table).collect()).unwrap()
}

fn of_function(sweep: &Sweep) -> (String, Option<String>) {
    let inputs = sweep
        .points()
        .map(submitter_core::sweep::Point::function_input);
    let found = recover_with(inputs.collect(), &[], |recovery| {
        recovery.texts = sweep.text_parameters();
        (recovery.is_for_function, recovery.is_labelled) = (true, true);
    });
    let found = found.unwrap();
    assert_eq!((found.files.len(), found.split), (0, None));
    (found.sweep, found.table)
}

#[test]
fn a_table_comes_back_as_one_file_with_one_header() {
    let chunks = ["a,b\n1,2\n3,4\n", "a,b\n5,6\n"];
    let found = of_chunks(&chunks, &["csv:1MiB"]).unwrap();
    assert_eq!(found.files, [file("input.csv", "a,b\n1,2\n3,4\n5,6\n")]);
    assert_eq!(found.split, Some(split("csv:12")));
}

#[test]
fn a_count_that_changes_comes_back() {
    let chunks = ["1\n2\n", "3\n4\n", "5\n", "6\n"];
    let found = of_chunks(&chunks, &["lines:1MiB"]).unwrap();
    assert_eq!(found.files, [file("input.txt", &chunks.concat())]);
    assert_eq!(found.split, Some(split("lines:1MiB:count=2,1@4")));
}

#[test]
fn the_usual_size_stays_if_it_gives_the_same_tasks() {
    let found = of_chunks(&["one\ntwo\n"], &["lines:1MiB"]).unwrap();
    assert_eq!(found.files, [file("input.txt", "one\ntwo\n")]);
    assert_eq!(found.split, Some(split("lines:1MiB")));
}

#[test]
fn the_last_line_of_a_file_is_not_joined_with_the_first_of_the_next() {
    let found = of_chunks(&["one", "two\n"], &["lines:1MiB"]).unwrap();
    let files = [file("input-1.txt", "one"), file("input-2.txt", "two\n")];
    assert_eq!(found.files, files);
}

#[test]
fn a_split_that_would_change_the_bytes_is_not_taken() {
    let chunks = ["one\r\n"];
    assert_eq!(of_chunks(&chunks, &["lines:1MiB"]), None);
    let found = of_chunks(&chunks, &["lines:1MiB", "files"]).unwrap();
    assert_eq!(found.files, [file("input", "one\r\n")]);
    assert_eq!(found.split, Some(SplitSpec::Files));
}

#[test]
fn typed_parameters_come_back_typed() {
    let found = of_function(&sweep(&["rate=0.5,x", "seed=1..100"], None));
    assert_eq!(found, ("rate=0.5,x\nseed=1..100".to_owned(), None));
}

#[test]
fn rows_and_quoted_numbers_come_back_as_a_table() {
    for table in ["rate\n\"10\"\n\"7\"\n", "width,depth\n1,2\n3,4\n"] {
        let found = of_function(&sweep(&["seed=1,2"], Some(table)));
        assert_eq!(found, ("seed=1,2".to_owned(), Some(table.to_owned())));
    }
}

#[test]
fn parameters_that_are_all_texts_come_back_in_numbered_rows() {
    let table = ",version,build\n1,\"1.10\",\"7\"\n2,\"1.20\",\"8\"\n";
    let sweep = sweep(&[], Some(table));
    assert!(sweep.text_parameters().contains(0));
    assert_eq!(of_function(&sweep), (String::new(), Some(table.to_owned())));
}

#[test]
fn a_tool_gets_each_named_file_once_and_its_parameters() {
    let sweep = sweep(&["rate=1,2"], None);
    let mut inputs = Vec::new();
    for (name, data) in [("in/a.jpg", b"same"), ("in/b.jpg", b"same")] {
        inputs.extend(sweep.points().map(|point| point.tool_input(name, data)));
    }
    let found = recover_with(inputs, &["files"], |recovery| recovery.is_labelled = true);
    let expected = RecoveredInput {
        files: vec![file("in/a.jpg", "same"), file("in/b.jpg", "same")],
        split: Some(SplitSpec::Files),
        sweep: "rate=1,2".to_owned(),
        table: None,
    };
    assert_eq!(found, Some(expected));
}
