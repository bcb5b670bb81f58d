//! Tests of the warning about equal runs.

use super::*;

/// Each task is `[INPUT/]NAME=VALUE,…: STDOUT[ > CONTENT OF A FILE]`, with `; ` between them.
fn find(tasks: &str, args: &str) -> Option<EqualRuns> {
    let outputs = tasks.split("; ").map(|task| {
        let (label, answer) = task.split_once(": ").unwrap();
        let (name, point) = label.split_once('/').unwrap_or(("", label));
        let parameters = point.split(',').filter_map(|pair| pair.split_once('='));
        let parameters = parameters.map(|(name, value)| (name.to_owned(), value.to_owned()));
        let (stdout, file) = answer.split_once(" > ").unwrap_or((answer, ""));
        TaskOutput {
            label: TaskLabel {
                name: name.to_owned(),
                parameters: parameters.collect(),
            },
            stdout: stdout.as_bytes(),
            files: Vec::from_iter((!file.is_empty()).then_some((point, file.as_bytes()))),
        }
    });
    let outputs: Vec<_> = outputs.collect();
    let runs = outputs.iter().map(|one| (&one.label, Answer::of(one)));
    EqualRuns::find(&runs.collect::<Vec<_>>(), &[args.into()])
}

#[test]
fn repetitions_with_equal_answers_are_found() {
    for (tasks, args, name) in [
        (
            "n=9,run=1: 343; n=9,run=2: 343; n=9,run=3: 343",
            "{n}",
            "run",
        ),
        ("n=9,k=1: 343; n=9,k=2: 343; n=9,k=3: 343", "{n}", "k"),
        (
            "run=0,n=1: 4; run=0,n=2: 7; run=1,n=1: 4; run=1,n=2: 7",
            "",
            "run",
        ),
        (
            "Trial no=1: heads; Trial no=2: heads; Trial no=3: heads",
            "",
            "Trial no",
        ),
        ("seed=7: 0.84442185; seed=11: 0.84442185", "", "seed"),
        ("i=0: 0.84442185; i=1: 0.84442185; i=2: 0.84442185", "", "i"),
        (
            r#"run=0: {"run":0,"x":0.84442185}; run=1: {"run":1,"x":0.84442185}"#,
            "",
            "run",
        ),
        (
            "seed=0:  > plot; seed=1:  > plot; seed=2:  > plot",
            "{seed}",
            "seed",
        ),
        // Two parts of one input.
        ("a/run=0: 4; a/run=1: 4; a/run=0: 7; a/run=1: 7", "", "run"),
    ] {
        let expected = match args {
            "{n}" => EqualRuns::Label(name.to_owned()),
            _ => EqualRuns::Parameter(name.to_owned()),
        };
        assert_eq!(find(tasks, args), Some(expected), "{tasks}");
    }
}

#[test]
fn equal_points_are_found() {
    let repeated = find("p=0.5: 48; p=0.5: 48; p=0.1: 9; p=0.5: 48", "{p}");
    assert_eq!(repeated, Some(EqualRuns::RepeatedPoints(2)));
}

#[test]
fn ordinary_sweeps_get_no_warning() {
    for (tasks, args) in [
        ("run=0: 3; run=1: 3; run=2: 3; run=3: 5", ""),
        ("run=0: heads; run=1: heads", ""),
        ("run=0: 0.84442185", ""),
        ("run=0: ; run=1: ; run=2: ", ""),
        ("run=0: done > a; run=1: done > b; run=2: done > c", ""),
        (
            r#"run=0: {"run":5}; run=1: {"run":6}; run=2: {"run":7}"#,
            "",
        ),
        // Randomness works, although one value of `p` leaves it no room.
        (
            "p=1,run=0: 9; p=1,run=1: 9; p=1,run=2: 9; p=0.5,run=0: 4; p=0.5,run=1: 5",
            "",
        ),
        (
            "seed=1: 0 errors; seed=2: 0 errors; seed=3: 0 errors",
            "{seed}",
        ),
        ("n=1: true; n=2: true; n=3: true", ""),
        ("level=1: 42; level=2: 42; level=3: 42", "{level}"),
        (
            "level=1: 1.500000; level=2: 1.500000; level=3: 1.500000",
            "{level}",
        ),
        (
            "way=a: 3.14159265; way=b: 3.14159265; way=c: 3.14159265",
            "",
        ),
        ("run time=10: 42; run time=20: 42; run time=30: 42", ""),
        (
            "id=1,n=5: 25; id=2,n=5: 25; id=3,n=6: 36; id=4,n=7: 49; id=5,n=7: 49",
            "{n}",
        ),
        ("who=ann,n=5: 25; who=bob,n=5: 25; who=eve,n=5: 25", "{n}"),
        // Parts of one input, and tasks without parameters.
        ("a/n=1: 64; a/n=1: 64; a/n=1: 64", "{n}"),
        ("n=1: 64; n=1: 64; n=1: 12", "{n}"),
        ("a/: 0.84442185; a/: 0.84442185; a/: 0.84442185", ""),
    ] {
        assert_eq!(find(tasks, args), None, "{tasks}");
    }
}
