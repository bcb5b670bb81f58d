//! Results of `program run`: what is written between the outputs of tasks, which exit codes are
//! answers, and where the result goes.

use std::fs;
use std::os::unix::fs::symlink;
use tests::command_line::CommandLine;
use tests::programs::{TOTAL_MANIFEST, solver, total};

/// The numbers from 1 to 1000, a line each.
fn numbers() -> String {
    let lines: Vec<_> = (1..=1000).map(|number| format!("{number}\n")).collect();
    lines.concat()
}

#[test]
fn a_sum_is_the_same_with_every_split_although_the_program_ends_no_line() {
    let user = CommandLine::default();
    user.file("total.wasm", total());
    user.file("total.json", TOTAL_MANIFEST);
    user.file("numbers", numbers());
    let run = ["program", "run", "total.wasm", "--manifest", "total.json"];
    for split in [
        &["--split", "lines:100"][..],
        &["--split", "lines:1KiB"],
        &["--split", "lines:1MiB"],
        &["--split", "files"],
        &["--whole"],
    ] {
        let args = [&run[..], &["--input", "numbers"], split].concat();
        assert_eq!(user.run(&args).ended(0).text(), "500500", "{split:?}");
    }
}

#[test]
fn lines_of_files_that_do_not_end_their_last_line_stay_apart_but_bytes_are_not_touched() {
    let user = CommandLine::default();
    user.file("tool.wasm", solver());
    for (name, text) in [("a", "10\n20"), ("b", "30\n40"), ("c", "50")] {
        user.file(name, text);
    }
    let run = |split: &str| {
        let inputs = ["--input", "a", "--input", "b", "--input", "c"];
        let args = [
            &["program", "run", "tool.wasm", "--split", split][..],
            &inputs,
        ]
        .concat();
        user.run(&args).ended(0).text().to_owned()
    };
    assert_eq!(run("files"), "10\n20\n30\n40\n50");
    assert_eq!(run("lines:3"), "10\n20\n30\n40\n50");
    assert_eq!(run("bytes:2"), "10\n2030\n4050");
}

#[test]
fn an_exit_code_is_an_answer_when_that_is_said_and_otherwise_the_way_to_say_it_is_told() {
    let user = CommandLine::default();
    user.file("solver.wasm", solver());
    for (name, text) in [("a", "sat\n"), ("b", "unsat\n"), ("c", "sat\n")] {
        user.file(name, text);
    }
    let inputs = ["--input", "a", "--input", "b", "--input", "c"];
    let run = [
        &["program", "run", "solver.wasm", "--split", "files"][..],
        &inputs,
    ]
    .concat();
    for codes in ["10,20", "any"] {
        let args = [&run[..], &["--success-exit-codes", codes]].concat();
        assert_eq!(user.run(&args).ended(0).text(), "sat\nunsat\nsat\n");
    }
    let refused = user.run(&run).ended(1);
    let advice = "--success-exit-codes 10";
    assert!(refused.stderr.contains(advice), "{}", refused.stderr);
    let wrong = [&run[..], &["--success-exit-codes", "ten"]].concat();
    let wrong = user.run(&wrong).ended(2);
    assert!(
        wrong.stderr.contains("numbers such as 10,20"),
        "{}",
        wrong.stderr
    );
}

#[test]
fn a_result_goes_through_a_link_and_says_when_it_replaces_a_file() {
    let user = CommandLine::default();
    user.file("tool.wasm", solver());
    user.file("text", "any text\n");
    user.file("kept", "before");
    symlink("kept", user.home().join("link")).unwrap();
    let args = [
        "program",
        "run",
        "tool.wasm",
        "--input",
        "text",
        "--output",
        "link",
    ];
    let ran = user.run(&args).ended(0);
    assert!(ran.stderr.contains("to link (replaced)"), "{}", ran.stderr);
    let link = fs::symlink_metadata(user.home().join("link")).unwrap();
    assert!(link.is_symlink());
    assert_eq!(user.read_text("kept"), "any text\n");
}

#[test]
fn a_place_that_takes_no_result_is_refused_before_anything_is_computed_or_posted() {
    let user = CommandLine::default();
    user.file("tool.wasm", solver());
    user.file("text", "some text\n");
    fs::create_dir(user.home().join("folder")).unwrap();
    let run = ["program", "run", "tool.wasm", "--input", "text"];
    let submit = [
        "job",
        "submit",
        "--program",
        "tool.wasm",
        "--input",
        "text",
        "--wait",
    ];
    let id = "11".repeat(32);
    let results = ["job", "results", id.as_str()];
    for command in [&run[..], &submit, &results] {
        for place in ["none/result", "folder"] {
            let ran = user.run(&[command, &["--output", place]].concat()).ended(1);
            let words = format!("cannot write to {place}: ");
            assert!(ran.stderr.contains(&words), "{command:?}: {}", ran.stderr);
            assert_eq!(ran.stderr.lines().count(), 1, "{}", ran.stderr);
        }
    }
}

#[test]
fn an_input_that_does_not_fit_ends_a_local_run_as_it_ends_a_submission() {
    let user = CommandLine::default();
    user.file("tool.wasm", solver());
    user.file("long", "x".repeat((64 << 20) + 1));
    let run = ["program", "run", "tool.wasm", "--input", "long"];
    let ran = user.run(&run).ended(2);
    assert!(ran.stderr.contains("long"), "{}", ran.stderr);
    assert!(ran.stderr.contains("67108864 bytes"), "{}", ran.stderr);
}

#[test]
fn a_module_of_another_kind_is_refused_once_with_a_way_out() {
    let user = CommandLine::default();
    let foreign = r#"(module (import "env" "abort" (func (param i32)))
        (memory (export "memory") 1) (func (export "_start")))"#;
    user.file("foreign.wasm", wat::parse_str(foreign).unwrap());
    let ran = user.run(&["program", "inspect", "foreign.wasm"]).ended(1);
    assert_eq!(ran.stderr.matches("abort").count(), 1, "{}", ran.stderr);
    assert!(ran.stderr.contains("wasm32-wasip1"), "{}", ran.stderr);
}
