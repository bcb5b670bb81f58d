//! Outputs on their way to a result: exit codes that are answers, outputs without a last line feed,
//! warnings.

use std::fs;
use tests::cluster::Cluster;
use tests::programs::{TOTAL_MANIFEST, solver, total};

fn cluster() -> Cluster {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob", "eve"]);
    cluster
}

#[test]
fn a_tool_whose_exit_code_is_an_answer_gives_its_output() {
    let cluster = cluster();
    let user = &cluster.user;
    user.file("solver.wasm", solver());
    fs::create_dir(user.home().join("in")).unwrap();
    for (name, text) in [("in/a", "sat\n"), ("in/b", "unsat\n"), ("in/c", "sat\n")] {
        user.file(name, text);
    }
    let job = [
        "--program",
        "solver.wasm",
        "--input",
        "in",
        "--split",
        "files",
    ];
    let submit = [
        &["job", "submit"][..],
        &job,
        &["--wait", "--output", "answers"],
    ]
    .concat();
    let refused = cluster.run(&submit).ended(1).stderr;
    assert!(refused.contains("--success-exit-codes 10"), "{refused}");
    assert!(!refused.contains("other limits"), "{refused}");
    let codes = ["--success-exit-codes", "10,20"];
    let _ = cluster.run(&[&submit[..], &codes].concat()).ended(0);
    let answers = user.read_text("answers");
    assert_eq!(answers, "sat\nunsat\nsat\n");
    // The program's notes explain the codes now, so that readers of the result need not know them.
    let later = cluster.submit(&job);
    assert_eq!(cluster.result(&later), answers.as_bytes());
}

#[test]
fn a_sum_of_sums_does_not_depend_on_the_split() {
    let cluster = cluster();
    cluster.user.file("total.wasm", total());
    cluster.user.file("total.json", TOTAL_MANIFEST);
    let numbers: Vec<_> = (1..=1000).map(|number| format!("{number}\n")).collect();
    cluster.user.file("numbers", numbers.concat());
    let program = ["--program", "total.wasm", "--manifest", "total.json"];
    for split in ["lines:1KiB", "lines:1MiB"] {
        let input = ["--input", "numbers", "--split", split];
        let job = cluster.submit(&[program, input].concat());
        assert_eq!(cluster.result(&job), b"500500", "{split}");
    }
}

#[test]
fn a_user_who_waits_for_a_result_hears_what_the_guests_warned_of() {
    let cluster = cluster();
    cluster.user.file("tool.wasm", solver());
    cluster
        .user
        .file("text", "warned of \u{1b}[2J this\nall is well\n");
    let tool = [
        "--program",
        "tool.wasm",
        "--input",
        "text",
        "--split",
        "lines:1",
    ];
    let submit = [
        &["job", "submit"][..],
        &tool,
        &["--wait", "--output", "out"],
    ]
    .concat();
    let said = cluster.run(&submit).ended(0).stderr;
    let warning = "Warnings in 1 of 2 tasks: warned of \u{fffd}[2J this";
    assert!(said.contains(warning), "{said}");
    assert!(said.contains("--task 0"), "{said}");
}
