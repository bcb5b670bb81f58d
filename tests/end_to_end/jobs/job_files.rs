//! Jobs with files on the command line: `--files`, `--sweep` and `--output-dir`.

use shared::ids::Digest;
use std::fs;
use tests::cluster::Cluster;
use tests::command_line::{Ran, words};

/// `join OUT IN…` writes the short files IN to the file OUT and to stdout.
pub(crate) const JOIN: &str = r#"(module
  (import "wasi_snapshot_preview1" "args_get" (func $args (param i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "path_open"
    (func $path_open (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
  ;; 0: an iovec, 8: a result, 100: argv, 1000: its texts, 9000: a file
  (memory (export "memory") 1)
  (func $open (param $arg i32) (param $flags i32) (param $rights i64) (result i32)
    (local $path i32) (local $len i32)
    (local.set $path (i32.load (local.get $arg)))
    (loop $count
      (local.set $len (i32.add (local.get $len) (i32.const 1)))
      (br_if $count (i32.load8_u (i32.add (local.get $path) (local.get $len)))))
    (if (call $path_open (i32.const 3) (i32.const 0) (local.get $path) (local.get $len)
          (local.get $flags) (local.get $rights) (i64.const 0) (i32.const 0) (i32.const 8))
      (then (call $exit (i32.const 1))))
    (i32.load (i32.const 8)))
  (func (export "_start") (local $out i32) (local $arg i32)
    (drop (call $args (i32.const 100) (i32.const 1000)))
    (local.set $out (call $open (i32.const 104) (i32.const 1) (i64.const 64)))
    (local.set $arg (i32.const 108))
    (i32.store (i32.const 0) (i32.const 9000))
    (loop $next
      (i32.store (i32.const 4) (i32.const 1000))
      (drop (call $read (call $open (local.get $arg) (i32.const 0) (i64.const 2))
        (i32.const 0) (i32.const 1) (i32.const 4)))
      (drop (call $write (local.get $out) (i32.const 0) (i32.const 1) (i32.const 8)))
      (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8)))
      (br_if $next (i32.load (local.tee $arg (i32.add (local.get $arg) (i32.const 4))))))))"#;

fn cluster() -> Cluster {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob", "eve"]);
    for folder in ["in", "data"] {
        fs::create_dir(cluster.user.home().join(folder)).expect("a folder can be made");
    }
    for (name, text) in [
        ("in/a", "A"),
        ("in/b", "B"),
        ("data/x", "X"),
        ("data/y", "Y"),
    ] {
        cluster.user.file(name, text);
    }
    cluster.user.file(
        "join.wasm",
        wat::parse_str(JOIN).expect("the tool is valid"),
    );
    cluster.until_results_are_shared();
    cluster
}

#[test]
fn a_tool_reads_and_writes_files_on_volunteers_as_on_this_machine() {
    let cluster = cluster();
    cluster.user.file("data/w", "W");
    let there =
        |command: &str| cluster.run(&words(&format!("job submit --wait --program {command}")));
    let here = |command: &str| cluster.user.run(&words(&format!("program run {command}")));
    for (to, run) in [("there", &there as &dyn Fn(&str) -> Ran), ("here", &here)] {
        // No option asks for files, so only the arguments do.
        let _ = run("join.wasm --input in/b -o braces -- out/all {}").ended(0);
        assert_eq!(cluster.user.read_text("braces"), "B");

        let run = |rest: &str| run(&format!("join.wasm --files data {rest}"));
        let sweep = format!("--input in --sweep d=x,y --output-dir {to} -o {to}.csv");
        let _ = run(&format!("{sweep} -- out/all {{}} data/{{d}}")).ended(0);
        assert_eq!(cluster.user.read_text(format!("{to}/in/b/d=x/all")), "BX");
        let table = "input,d,result\nin/a,x,AX\nin/a,y,AY\nin/b,x,BX\nin/b,y,BY\n";
        assert_eq!(cluster.user.read_text(format!("{to}.csv")), table);
        cluster.user.file("p.csv", "n,id\n1.50,\"1234.50\"\n");
        let _ = run("--sweep d=x --sweep p.csv -o r.xlsx -- tmp/{id} data/{d}").ended(0);
        let workbook = cluster.user.read("r.xlsx");
        assert_eq!(
            tests::spreadsheet::rows(&workbook),
            ["'d'|'n'|'id'|'result'", "'x'|1.5|'1234.50'|'X'"]
        );

        let said = run("-o one -- out/all data/y data/x").ended(0).stderr;
        assert_eq!(cluster.user.read_text("one"), "YX");
        assert!(said.contains("--output-dir DIR"), "{said}");

        cluster.user.file("a", "an earlier result");
        let home = cluster.user.home();
        let input = format!("--input {}/in/a", home.display());
        let _ = run(&format!("{input} --output-dir . -- tmp/all {{}}")).ended(0);
        assert_eq!(cluster.user.read_text("a"), "A");

        for (rest, code, expected) in [
            (
                "--input in/a --sweep d=x,z -- tmp/all data/{d}",
                1,
                "(in/a, d=z)",
            ),
            (
                "--sweep d=x --sweep n=1 -- tmp/all data/{d}",
                0,
                "write {n}",
            ),
            ("--sweep n=1 -- tmp/all data/x", 2, "write {n}"),
            (
                "--input in --output-dir . -- tmp/all {}",
                2,
                "would replace in/a",
            ),
        ] {
            let said = run(rest).ended(code).stderr;
            assert!(said.contains(expected), "{said}");
            assert!(!said.contains("reduce"), "a sweep has none: {said}");
        }
    }

    let more = "join.wasm --files data --input in --sweep d=w,x,y -- out/all {} data/{d}";
    let summary = there(more).ended(0).json();
    // Of the four earlier results, one is checked again.
    assert_eq!(summary["reuse"]["taken"], 3, "{summary}");

    let whole = || {
        let _ = here("join.wasm --input in --whole --output-dir in/to -- tmp/all {}").ended(0);
        cluster.user.read_text("in/to/stdout")
    };
    let first = whole();
    assert_eq!(whole(), first, "the first result is no input");
}

#[test]
fn lost_files_and_equal_runs_are_reported_on_volunteers_as_on_this_machine() {
    let cluster = cluster();
    cluster.user.file("data/sum", "343");
    cluster.user.file("twice.csv", "d\nx\ny\nx\n");
    for command in ["job submit --wait --program", "program run"] {
        let ending_with = |code, rest: &str| {
            let line = format!("{command} join.wasm --files data {rest}");
            let line = words(&line);
            let ran = match command {
                "program run" => cluster.user.run(&line),
                _ => cluster.run(&line),
            };
            ran.ended(code).stderr
        };
        let warnings = |rest: &str| ending_with(0, rest);
        let said = warnings("--input in --output-dir to -- {}.up {}");
        assert!(said.contains("out/ are lost: in/a.up"), "{said}");
        assert_eq!(cluster.user.read_text("to/in/a"), "A", "names stay");
        let said = ending_with(1, "--sweep d=sum --sweep run=1..4 -- tmp/{.} data/{d}");
        assert!(said.contains("run gave the same result"), "{said}");
        assert!(said.contains("gets {.} unchanged"), "{said}");
        for (code, flag) in [(1, ""), (0, " --accept-doubt")] {
            let said = ending_with(
                code,
                &format!("--sweep twice.csv{flag} -- tmp/all data/{{d}}"),
            );
            assert!(said.contains("repeats 1 of its points"), "{said}");
        }
        let said = warnings("--sweep d=x,y --output-dir to -- out/all data/{d}");
        assert!(!said.contains("Warning"), "{said}");
    }
}

#[test]
fn a_job_that_writes_into_its_folder_can_be_repeated_after_tasks_have_failed() {
    let cluster = cluster();
    let job = "job submit --wait --program join.wasm --files data --sweep d=x,z";
    let outputs = "-o data/r.csv --proof data/proof --output-dir data/to";
    let run = |more: &str| {
        cluster.run(&words(&format!(
            "{job} {outputs} {more} out/all data/{{d}}"
        )))
    };
    let _ = run("--partial --").ended(0);
    let _ = run("--").ended(1);
    cluster.user.file("data/z", "Z");
    let _ = run("--").ended(0);
    assert_eq!(cluster.user.read_text("data/r.csv"), "d,result\nx,X\nz,Z\n");
    // The second task fails, because the earlier proof is not among its files.
    let job = job.replace("d=x,z", "d=x,proof");
    let line = format!("{job} {outputs} -- out/all data/{{d}}");
    let _ = cluster.run(&words(&line)).ended(1);
}

#[test]
fn no_file_of_a_task_replaces_the_key() {
    let cluster = cluster();
    let job = cluster.submit(&words("--program join.wasm --files data -- out/key data/x"));
    assert_eq!(cluster.result(&job), b"X");
    let _ = cluster
        .run(&["job", "export", &job, "-o", "saved"])
        .ended(0);
    let key = cluster.user.data().join("submitter.key");
    let copy = cluster.user.home().join("in/key");
    fs::copy(&key, &copy).unwrap();
    for source in [job.as_str(), "--from saved"] {
        let line = format!("job results {source} --key in/key --output-dir in");
        let said = cluster.run(&words(&line)).ended(2).stderr;
        assert!(said.contains("reads (--key)"), "{said}");
        assert_eq!(fs::read(&copy).unwrap(), fs::read(&key).unwrap());
    }
}

#[test]
fn files_of_a_rerun_are_named_by_the_task_of_its_parent() {
    let cluster = cluster();
    let job = "--program join.wasm --files data --range 0..2 --chunk 1 --limit output=1 -- out/all data/x";
    let job = cluster.submit(&words(job));
    let rerun = format!(
        "job submit --rerun {job} --tasks 1 --limit output=1K --wait --partial --output-dir to"
    );
    let summary = cluster.run(&words(&rerun)).ended(0).json();
    assert_eq!(cluster.user.read_text("to/1/all"), "X");
    assert_eq!(summary["output_files"], 2, "also its stdout");
}

#[test]
fn the_reduce_stage_gets_the_files_from_the_server_and_from_an_export() {
    let cluster = cluster();
    let function = "const read = (name) => require('fs').readFileSync(name, 'utf8');
        const map = (line) => line + read('data/x');
        const reduce = (lines) => lines.length > 1 ? lines.join(read('data/y')) : lines;";
    cluster.user.file("own.js", function);
    let [job, short] = ["in", "in/a"].map(|input| {
        let job = format!("--function own.js --input {input} --files data --title T --show result");
        cluster.submit(&words(&job))
    });
    fs::remove_dir_all(cluster.user.home().join("data")).unwrap();
    assert_eq!(cluster.result(&job), b"AXYBX\n");
    // Visitors get only the function, which is enough unless its reduce reads a file.
    let visit = |id: &str| cluster.run(&words(&format!("job results {id} --data other -o seen")));
    assert!(visit(&job).ended(1).stderr.contains("job share"));
    assert_eq!(cluster.result(&short), b"AX\n");
    let _ = visit(&short).ended(0);
    assert_eq!(cluster.user.read_text("seen"), "AX\n");
    let _ = cluster
        .run(&["job", "export", &job, "-o", "saved"])
        .ended(0);
    let offline = words("job results --from saved -o - --output-dir each");
    assert_eq!(cluster.user.run(&offline).ended(0).text(), "AXYBX\n");
    assert_eq!(cluster.user.read_text("each/in/b"), "BX\n");
    let chunk = format!("saved/files/{}", Digest::of(b"XY"));
    cluster.user.file(&chunk, "XZ");
    let _ = cluster.user.run(&offline).ended(7);
}
