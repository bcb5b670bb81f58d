//! Advice for submitters on the command line: odds and costs before a job is posted, and a hint
//! when tasks are too short.

use tests::cluster::Cluster;
use tests::command_line::words;

#[test]
fn short_tasks_bring_advice_from_the_second_job_on() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 40_000);
    let submit = ["job", "submit", "--verbose", "--program", "wordcount"];
    let submit = [
        &submit[..],
        &["--input", "input.txt", "--split", "lines:1KiB"],
    ]
    .concat();
    let first = cluster.run(&submit).ended(0);
    assert!(
        !first.stderr.contains("next time"),
        "nobody knows yet: {}",
        first.stderr
    );
    let job = first.json()["job_id"]
        .as_str()
        .expect("a job id")
        .to_owned();
    let _ = cluster.result(&job);
    // The estimate uses the server's status, which can be a second old.
    cluster.until_connected(2);
    let second = cluster.run(&submit).ended(0);
    let advice = "next time use larger tasks, such as --split lines:2KiB";
    assert!(second.stderr.contains(advice), "{}", second.stderr);
    let time = "Time with the connected volunteers: ";
    assert!(second.stderr.contains(time), "{}", second.stderr);
    assert!(
        second.stderr.contains("This machine is faster"),
        "{}",
        second.stderr
    );
}

/// Copies its input. Each byte costs 2^27 fuel and next to no time: asking for too much memory is
/// charged like getting it.
const HEAVY: &str = r#"(module
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (memory (export "memory") 1)
    (data (i32.const 0) "\10\00\00\00\01")
    (func (export "_start")
        (loop $more
            (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
            (if (i32.load (i32.const 8)) (then
                (drop (memory.grow (i32.const 131072)))
                (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8)))
                (br $more))))))"#;

#[test]
fn heavy_work_is_cut_alike_by_both_commands_unless_a_split_is_named() {
    let cluster = Cluster::start(&[]);
    cluster
        .user
        .file("heavy.wasm", wat::parse_str(HEAVY).unwrap());
    // A line needs 2^30 fuel, so 32 of them fit into ten seconds.
    cluster.user.file("lines", "1234567\n".repeat(100));
    let submit = [
        "job",
        "submit",
        "--program",
        "heavy.wasm",
        "--input",
        "lines",
        "--verbose",
    ];
    let here = ["program", "run", "heavy.wasm", "--input", "lines", "--json"];
    for ran in [cluster.run(&submit), cluster.user.run(&here)] {
        let ran = ran.ended(0);
        assert_eq!(ran.json()["task_count"], 4, "{}", ran.stderr);
        assert!(ran.stderr.contains(":count=32 "), "{}", ran.stderr);
    }
    let named = cluster
        .run(&[&submit[..], &["--split", "lines:count=99"]].concat())
        .ended(0);
    assert_eq!(named.json()["task_count"], 2);
    // 99 lines take 26.6 s on a usual core. With one core the two tasks take twice as long.
    let said = named.stderr;
    assert!(
        said.contains("): 19 seconds to ") || said.contains("): 39 seconds to "),
        "{said}"
    );
    cluster.user.file("lines", "1".repeat(200));
    let said = cluster.run(&submit).ended(0).stderr;
    for part in ["stopped before its end", "): more than 3 seconds"] {
        assert!(said.contains(part), "{said}");
    }
    // Slow lines after quick ones get a task each, also if the limit would allow one long task.
    let slow = format!("{}\n", "1".repeat(200));
    cluster
        .user
        .file("lines", "1\n".repeat(7) + &slow.repeat(5));
    let ran = cluster
        .run(&[&submit[..], &["--limit", "wall=1h"]].concat())
        .ended(0);
    assert_eq!(ran.json()["task_count"], 5, "{}", ran.stderr);
    assert!(ran.stderr.contains(":count=8,1@8 "), "{}", ran.stderr);
}

/// Prints an empty line for each number of a range. As in [`HEAVY`], a number costs 2^29 fuel, and
/// from 200 on eight times as much. Without input it names an entry point, as `javascript` does.
const RISING: &str = r#"(module
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (memory (export "memory") 1)
    (data (i32.const 0) "\10\00\00\00\01")
    (data (i32.const 32) "\28\00\00\00\03\00\00\00map")
    (func $number (result i32) (local $value i32) (local $digit i32)
        (loop $more
            (local.set $value (i32.add (i32.mul (local.get $value) (i32.const 10)) (local.get $digit)))
            (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
            (local.set $digit (i32.sub (i32.load8_u (i32.const 16)) (i32.const 48)))
            (br_if $more (i32.lt_u (local.get $digit) (i32.const 10))))
        (local.get $value))
    (func (export "_start") (local $at i32) (local $end i32)
        (local.set $at (call $number))
        (local.set $end (call $number))
        (if (i32.eqz (local.get $end)) (then
            (drop (call $write (i32.const 1) (i32.const 32) (i32.const 1) (i32.const 8)))))
        (loop $more (if (i32.lt_u (local.get $at) (local.get $end)) (then
            (drop (memory.grow (select (i32.const 0x80000) (i32.const 0x400000)
                (i32.lt_u (local.get $at) (i32.const 200)))))
            (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8)))
            (local.set $at (i32.add (local.get $at) (i32.const 1)))
            (br $more))))))"#;

#[test]
fn a_range_that_is_extended_by_heavier_numbers_reuses_its_first_tasks() {
    // With this manifest, the module counts as a program for functions.
    let manifest = include_str!("../../../programs/javascript/manifest.json");
    extend_range(RISING, manifest, "--arg code=0 --range", 7);
}

#[test]
fn a_program_that_takes_only_ranges_reuses_its_first_tasks_too() {
    let manifest = include_str!("../../../programs/primes/manifest.json");
    // The sample at 256 outlasts the trial, so each later number is a task.
    let steeper = RISING.replace("0x400000", "0x800000").replace("200", "250");
    extend_range(&steeper, manifest, "--range", 4 + 24);
}

fn extend_range(module: &str, manifest: &str, flags: &str, tasks: u32) {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.until_results_are_shared();
    let mut manifest: serde_json::Value = serde_json::from_str(manifest).unwrap();
    manifest["reduce"] = "none".into();
    cluster.user.file("p.json", manifest.to_string());
    cluster.user.file("p.wasm", wat::parse_str(module).unwrap());
    let flags = format!("p.wasm --manifest p.json --output result {flags}");
    let [short, long] = [192, 280].map(|end| {
        let line = format!("job submit --wait --recompute all --program {flags} 0..{end}");
        cluster.run(&words(&line)).ended(0).json()
    });
    assert_eq!(cluster.user.read("result"), [b'\n'; 280]);
    let here = format!("program run --json {flags} 0..280");
    let here = cluster.user.run(&words(&here)).ended(0).json();
    assert_eq!(
        [&short, &long, &here].map(|one| &one["task_count"]),
        [3, tasks, tasks]
    );
    let mut computed = long["reuse"]["computed"].as_array().unwrap().iter();
    let new = computed.find(|one| one["because"] != "audited");
    assert_eq!(new.unwrap()["tasks"], tasks - 3, "{long}");
    assert!(computed.all(|one| one["because"] == "audited"), "{long}");
}

#[test]
fn odds_and_price_are_said_before_the_job_is_posted() {
    let cluster = Cluster::start(&[]);
    let job = ["--program", "primes", "--range", "0..100", "--trust", "5"];
    let posted = cluster.run(&[&["job", "submit", "--verbose"], &job[..]].concat());
    let said = posted.ended(0).stderr;
    let odds = said.find(
        "about 3 runs of each task, or up to 5 in a job under 20 tasks. If 5 out of 100 volunteers cheated together, about 1 task in 863",
    );
    let posted = said.find("Job ");
    let time = said.find("Time: not enough data yet.");
    assert!(odds.is_some() && odds < posted, "{said}");
    assert!(time.is_some() && time < posted, "{said}");
}
