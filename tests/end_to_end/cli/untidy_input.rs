//! Folders with more than data in them, and functions that misread their lines: the user is told.

use std::fs;
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran, words};

const SUM: &str = "const reduce = lines => lines.reduce((sum, line) => sum + Number(line), 0);";

/// Makes the folder `in`.
fn folder(user: &CommandLine, files: &[(&str, &str)]) {
    fs::create_dir(user.home().join("in")).expect("a new folder");
    for (name, text) in files {
        user.file(&format!("in/{name}"), text);
    }
}

#[track_caller]
fn assert_says(ran: &Ran, part: &str) {
    assert!(ran.stderr.contains(part), "{part}: {}", ran.stderr);
}

#[test]
fn neither_an_earlier_result_nor_a_file_beside_its_folder_is_counted() {
    let user = CommandLine::default();
    folder(&user, &[("t", "red blue red\n")]);
    let count = |more| {
        user.run(&words(&format!("program run wordcount {more}")))
            .ended(0)
    };
    let _ = count("--input in --output in/counts");
    let ran = count("--input in --input ./in/t --output in/../in/counts");
    let counts = user.read_text("in/counts");
    assert_eq!(counts, "blue\t1\nred\t2\n");
    assert_says(&ran, "given twice and read once: in/t");
    assert_says(&ran, "the result is written to it: in/counts");
}

#[test]
fn no_result_replaces_a_file_that_its_command_reads() {
    let user = CommandLine::default();
    let book = tests::spreadsheet::workbook(&[("Plan", &["'n'", "1"][..])]);
    let script = b"const map = n => require('fs').writeFileSync('out/t.csv', 'new')";
    let files: [(&str, &[u8]); 6] = [
        ("plan.xlsx", &book),
        ("t.csv", b"n\n1\n"),
        ("f.js", script),
        ("f.py", b"import own\ndef map(n): return own.N"),
        ("own.py", b"N = 1"),
        ("echo.wasm", &tests::programs::echo()),
    ];
    for (name, bytes) in files {
        user.file(name, bytes);
    }
    std::os::unix::fs::symlink("t.csv", user.home().join("soft")).unwrap();
    fs::hard_link(user.home().join("t.csv"), user.home().join("hard")).unwrap();
    let assert_refused = |line: &str| {
        assert_says(&user.run(&words(line)).ended(2), "which this command reads");
        for (name, bytes) in files {
            assert_eq!(user.read(name), bytes, "{line}");
        }
    };
    let cluster = Cluster::start(&[]);
    let submit = format!("job submit --url {} --wait", cluster.url());
    for flags in [
        "f.js --sweep plan.xlsx --output ./plan.xlsx",
        "f.js --input plan.xlsx --output plan.xlsx",
        "f.js --input t.csv --output soft",
        "f.js --input t.csv --output f.js",
        "f.js --sweep n=1 --files soft --output hard",
        "f.py --range 0..1 --output own.py",
    ] {
        assert_refused(&format!("program run --function {flags}"));
        assert_refused(&format!("{submit} --function {flags}"));
    }
    assert_refused("program run echo.wasm --input t.csv --output echo.wasm");
    assert_refused("program run --function f.js --range 0..1 --files t.csv --output-dir .");
    assert_refused(&format!(
        "{submit} --program grep --input f.js --common t.csv --proof t.csv"
    ));
    assert_refused("program run --function f.js --range 0..1 --files . --output own.py");
    assert_refused(&format!(
        "{submit} --function f.js --range 0..1 --files . --proof t.csv"
    ));
    for command in [
        "job submit --wait --function f.js --range 0..1",
        "job results 0123456789abcdef",
        "source result counts",
        "sum total wards",
    ] {
        for secret in ["--key", "--token-file", "--ca"] {
            assert_refused(&format!(
                "{command} --url {} {secret} t.csv --output t.csv",
                cluster.url()
            ));
        }
    }
}

#[test]
fn in_a_folder_that_is_read_a_result_replaces_only_an_unchanged_result_or_an_empty_file() {
    let user = CommandLine::default();
    user.file("f.js", "const mapRow = (row) => row.x;");
    folder(&user, &[("a", "red\n")]);
    for (flags, name) in [
        ("wordcount --input in", "in/b.csv"),
        ("--function f.js --sweep x=1 --files in", "in/b.json"),
        ("--function f.js --sweep x=1 --files in", "in/b.xlsx"),
    ] {
        let run = || user.run(&words(&format!("program run {flags} --output {name}")));
        let assert_kept = |bytes: &[u8]| {
            let path = user.file(name, bytes);
            assert_says(&run().ended(2), "which this command reads");
            assert_eq!(fs::read(path).unwrap(), bytes, "{name}");
        };
        assert_kept(b"[1]\n");
        let path = user.file(name, "");
        let _ = run().ended(0);
        assert_says(&run().ended(0), "replaced");
        let mut edited = fs::read(path).unwrap();
        edited[0] ^= 1;
        assert_kept(&edited);
    }
}

#[test]
fn a_result_is_written_even_if_it_cannot_be_recorded() {
    let user = CommandLine::default();
    folder(&user, &[("a", "red\n")]);
    user.file("result-hashes", "not a folder");
    let line = words("program run wordcount --data . --input in --output in/b");
    let _ = user.run(&line).ended(0);
    assert_eq!(user.read("in/b"), b"red\t1\n");
    assert_says(&user.run(&line).ended(2), "delete the file");
}

#[test]
fn an_output_folder_may_lie_in_a_folder_that_is_read_but_replaces_nothing_else_there() {
    let user = CommandLine::default();
    let script = "const fs = require('fs');
        function map(n) { fs.mkdirSync('out/d'); fs.writeFileSync('out/d/t.csv', 'new'); }";
    user.file("f.js", script);
    fs::create_dir(user.home().join("d")).unwrap();
    let data = user.file("d/t.csv", "raw");
    let run = |output_dir: &str| {
        user.run(&words(&format!(
            "program run --function f.js --range 0..1 --files d --output-dir {output_dir}"
        )))
    };
    let _ = run("d/results").ended(0);
    assert_says(&run("d/results").ended(0), "replaced");
    assert_says(&run(".").ended(2), "which this command reads");
    assert_eq!(fs::read(data).unwrap(), b"raw");
    let edited = user.file("d/results/d/t.csv", "edited");
    assert_says(&run("d/results").ended(2), "which this command reads");
    assert_eq!(fs::read(edited).unwrap(), b"edited");
}

#[test]
fn all_commands_leave_out_empty_files() {
    let cluster = Cluster::start(&[]);
    folder(
        &cluster.user,
        &[("a", "one\n"), ("b", ""), (".env", "A=1\n")],
    );
    let url = cluster.url();
    for (command, count) in [
        ("program run wordcount".to_owned(), "task_count"),
        (
            format!("job submit --program wordcount --url {url}"),
            "task_count",
        ),
        (format!("source publish texts --url {url}"), "chunk_count"),
    ] {
        let command = format!("{command} --input in --split files --json");
        let ran = cluster.user.run(&words(&command)).ended(0);
        assert_says(&ran, "empty files left out: in/b");
        assert_eq!(ran.json()[count], 2, "{command}");
    }
}

#[test]
fn an_error_of_a_function_names_the_file_and_its_line() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    // The later tasks fail alike, so their words are the most frequent ones.
    let files = [
        ("a", "1\n"),
        ("b", "1\n2\n3\n\n"),
        ("c", "x\n"),
        ("d", "x\n"),
    ];
    folder(&cluster.user, &files);
    cluster.user.file(
        "sum.js",
        "const map = line => line[0].length && JSON.parse(line);",
    );
    let args = "--function sum.js --input in --split lines:4 --engine wasmi";
    for ran in [
        cluster.user.run(&words(&format!("program run {args}"))),
        cluster.run(&words(&format!("job submit --wait {args}"))),
    ] {
        let ran = ran.ended(1);
        for part in ["line 4 of in/b: ", "sum.js:1:", "This line is empty."] {
            assert_says(&ran, part);
        }
        assert!(!ran.stderr.contains("--success"), "{}", ran.stderr);
    }
}

#[test]
fn a_file_of_parameters_is_converted_on_request_and_an_unread_doubt_costs_nothing() {
    let user = CommandLine::default();
    user.file(
        "own.js",
        "const mapRow = row => ({ file: `${row.id}.txt` });",
    );
    let table = b"id,town,n\n\"12E3\",K\xf6ln,1\n\"1.50\",Ulm,\n";
    fs::write(user.home().join("p.csv"), table).unwrap();
    let run = |more: &str| {
        let command = format!("program run --function own.js --engine wasmi --sweep {more}");
        user.run(&words(&command))
    };
    assert_says(&run("p.csv").ended(2), "add --encoding windows-1252");
    assert_says(&run("n=1 --encoding gbk").ended(2), "--encoding needs");
    let ran = run("p.csv --encoding latin-1").ended(0);
    assert_eq!(
        ran.text(),
        "id\ttown\tn\tfile\n12E3\tKöln\t1\t12E3.txt\n1.50\tUlm\t\t1.50.txt\n"
    );
    assert_says(&ran, "the column n is ambiguous");
}

#[test]
fn a_total_row_stops_every_reader_of_tables_until_it_is_kept_or_skipped() {
    let user = CommandLine::default();
    user.file(
        "t.csv",
        "# sales\nplace,amount\nPier,10\nMill,20\nTotal,30\n",
    );
    user.file("own.js", "const mapValue = (row) => row.amount;");
    for (reader, skipped) in [
        ("csv-stats --input", "\t10\t20\t30\t15\n"),
        ("--function own.js --input", "10\n20\n"),
        ("--function own.js --sweep", "Mill\t20\t20\n"),
    ] {
        let run = |more: &str| user.run(&words(&format!("program run {reader} t.csv{more}")));
        assert_says(
            &run("").ended(2),
            "t.csv: line 5 (\"Total,30\") may be a total",
        );
        let ran = run(" --doubtful-rows skip").ended(0);
        assert!(ran.text().ends_with(skipped), "{}", ran.text());
        assert_says(&ran, "1 doubtful row left out: t.csv");
    }
}

#[test]
fn shared_data_with_a_doubtful_row_needs_a_choice_from_its_owner_and_from_each_job() {
    let cluster = Cluster::start(&[]);
    cluster
        .user
        .file("t.csv", "place,amount\nPier,10\nTotal,10\n");
    cluster
        .user
        .file("own.js", "const mapValue = (row) => row.amount;");
    for command in [
        "source publish sales --input t.csv --split csv:22",
        "job submit --no-trial --function own.js --source sales",
        "job submit --no-trial --program csv-stats --source sales",
    ] {
        assert_says(&cluster.run(&words(command)).ended(2), "may be a total");
        let _ = cluster
            .run(&words(&format!("{command} --doubtful-rows keep")))
            .ended(0);
    }
}

#[test]
fn the_trial_shows_messages_and_refuses_a_result_that_depends_on_the_cut() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("text", "5\n1\n2\n3\n4\n");
    let submit = |script: &str, split: &str| {
        cluster.user.file("own.js", script);
        let command = "job submit --function own.js --input text --engine wasmi --split";
        cluster.run(&words(&format!("{command} {split}")))
    };
    for (map, split, depends) in [
        ("lines.slice(1)", "lines:count=3", true),
        ("lines.slice(1)", "lines:1MiB", false),
        ("lines.slice(1)", "files", false),
        ("lines.length", "lines:count=3", false),
    ] {
        let ran = submit(&format!("const mapLines = lines => {map};\n{SUM}"), split);
        let said = ran.ended(if depends { 2 } else { 0 }).stderr;
        assert_eq!(said.contains("result depends on"), depends, "{map}: {said}");
    }
    let script = "const map = line => console.error('skipped', line);
        const reduce = lines => console.error('got nothing');";
    let ran = submit(script, "files").ended(0);
    assert_says(&ran, "skipped 5");
    assert_says(&ran, "got nothing");
}
