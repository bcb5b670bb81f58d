//! `--function`: the user's own function in JavaScript, on this machine and on volunteers.

use tests::cluster::Cluster;
use tests::command_line::CommandLine;

const UPPER: &str = "function map(line) {\n  return line.toUpperCase();\n}\n";
/// Compiling QuickJS takes far longer than these functions run.
const INTERPRETED: [&str; 2] = ["--engine", "wasmi"];

fn jobs(cluster: &Cluster) -> usize {
    let listed = cluster.run(&["job", "list"]).ended(0).json();
    listed.as_array().expect("a list of jobs").len()
}

#[test]
fn a_file_that_is_no_function_is_refused_before_anything_is_sent() {
    let user = CommandLine::default();
    user.file("text", "one\n");
    user.file("count.rb", "def map(line) = line\n");
    user.file("empty.js", "");
    user.file("nul.js", "a\0b");
    user.file("old.js", b"// caf\xe9\n");
    user.file("book.js", "PK\u{3}\u{4}word/document.xml");
    for (file, code, words) in [
        ("count.rb", 2, "TypeScript (.ts) or Python (.py)"),
        ("none.js", 3, "none.js: No such file"),
        ("empty.js", 2, "empty.js has no function"),
        ("nul.js", 2, "nul.js has no function"),
        (
            "old.js",
            2,
            "old.js is not UTF-8 (line 1); it may be Windows-1252",
        ),
        ("book.js", 2, "book.js: it is a ZIP archive"),
    ] {
        for command in [
            &["job", "submit", "--input", "text"][..],
            &["program", "run", "--input", "text"],
            &["call"],
        ] {
            let args = [command, &["--function", file]].concat();
            let ran = user.run(&args).ended(code);
            assert!(ran.stderr.contains(words), "{args:?}: {}", ran.stderr);
        }
    }
    for other in [["--program", "wordcount"], ["--common", "text"]] {
        let submit = ["job", "submit", "--input", "text", "--function", "a.js"];
        let ran = user.run(&[&submit[..], &other].concat()).ended(2);
        assert!(ran.stderr.contains("cannot be used with"), "{}", ran.stderr);
    }
}

#[test]
fn a_function_is_called_for_each_line_however_its_file_was_saved() {
    let user = CommandLine::default();
    user.file("text", "one\ntwo\n");
    let utf16 = format!("\u{feff}{UPPER}");
    let utf16: Vec<u8> = utf16.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let marked = format!("\u{feff}{UPPER}").into_bytes();
    for script in [UPPER.as_bytes(), &utf16, &marked] {
        user.file("upper.js", script);
        let args = ["program", "run", "--function", "upper.js", "--input"];
        let ran = user.run(&[&args[..], &["text", "--split", "lines:1"]].concat());
        assert_eq!(ran.ended(0).text(), "ONE\nTWO\n");
    }
}

#[test]
fn an_error_names_the_line_of_the_input_and_that_of_the_function() {
    let user = CommandLine::default();
    user.file("people", "{\"home\": {\"city\": \"Ulm\"}}\n{}\n");
    let script = "function map(line) {\n  return JSON.parse(line).home.city;\n}\n";
    user.file("cities.js", script);
    let args = ["program", "run", "--function", "cities.js", "--input"];
    let ran = user.run(&[&args[..], &["people"]].concat()).ended(1);
    for part in ["task 0: cities.js: line 2 of", "cities.js:2:"] {
        assert!(ran.stderr.contains(part), "{}", ran.stderr);
    }
    let advice = "--success-exit-codes";
    assert!(!ran.stderr.contains(advice), "{}", ran.stderr);
}

#[test]
fn a_function_that_fails_on_the_first_lines_is_not_posted_and_a_slow_one_is() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("text", "one\ntwo\n");
    let submit = |script: &str| {
        cluster.user.file("own.js", script);
        let args = ["job", "submit", "--function", "own.js", "--input", "text"];
        // The trial of the endless function ends with its fuel.
        cluster.run(&[&args[..], &INTERPRETED, &["--limit", "fuel=2e9"]].concat())
    };
    let reduce = format!("{UPPER}function reduce(lines) {{ return lines.city.name; }}\n");
    for (script, words) in [
        ("function map(line) {\n  return line +;\n}\n", "own.js:2"),
        ("function mop(line) {}\n", "own.js has no function map"),
        ("const map = line => line.city.name;\n", "line 1 of"),
        (&reduce, "reduce failed on the results of the first lines"),
    ] {
        let ran = submit(script).ended(2);
        for part in [words, "Nothing was posted"] {
            assert!(ran.stderr.contains(part), "{script}: {}", ran.stderr);
        }
    }
    assert_eq!(jobs(&cluster), 0);
    let _ = submit("function map(line) { for (;;); }\n").ended(0);
    assert_eq!(jobs(&cluster), 1);
}

#[test]
fn a_function_with_likely_faults_is_posted_with_hints() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("numbers", "7\n1\n2\n");
    let script = "const map = line => `${line.size}`;";
    cluster.user.file("own.js", script);
    let args = [
        "job",
        "submit",
        "--function",
        "own.js",
        "--input",
        "numbers",
    ];
    let ran = cluster.run(&[&args[..], &INTERPRETED].concat()).ended(0);
    let hint = "Hint: for the first lines, map returned undefined";
    assert!(ran.stderr.contains(hint), "{}", ran.stderr);
}

#[test]
fn a_function_that_needs_all_lines_of_a_task_is_posted() {
    let cluster = Cluster::start(&[]);
    // Longer than the beginning on which functions are tried.
    let document = format!("[\n{}0\n]\n", "1,\n".repeat(10_000));
    cluster.user.file("numbers.json", document);
    let script = "const mapLines = lines => JSON.parse(lines.join('')).length;";
    cluster.user.file("count.js", script);
    let own = ["--function", "count.js", "--input", "numbers.json"];
    let _ = cluster.submit(&[&own[..], &INTERPRETED].concat());
}

#[test]
fn volunteers_give_what_this_machine_gives() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster.text_file(3_000);
    let script = "const map = line => line.split(' ').filter(word => word).length;
        const reduce = lines => lines.reduce((sum, line) => sum + Number(line), 0);";
    cluster.user.file("count.js", script);
    let own = ["--function", "count.js", "--input", "input.txt"];
    let own = [
        &own[..],
        &INTERPRETED,
        &["--split", "lines:1KiB", "--output"],
    ]
    .concat();
    let submit = [&["job", "submit", "--wait"][..], &own, &["ours"]].concat();
    let _ = cluster.run(&submit).ended(0);
    let run = [&["program", "run"][..], &own, &["mine"]].concat();
    let _ = cluster.user.run(&run).ended(0);
    let read = |name| cluster.user.read_text(name);
    let words = read("input.txt").split_whitespace().count();
    assert_eq!(read("ours"), format!("{words}\n"));
    assert_eq!(read("mine"), read("ours"));
}

#[test]
fn a_language_without_a_program_is_named_with_the_way_to_get_it() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("text", "one\n");
    cluster.user.file("own.py", "def map(line): return line\n");
    let submit = ["job", "submit", "--function", "own.py", "--input", "text"];
    let ran = cluster.run(&submit).ended(3);
    for part in ["no program python", "own.py", "manyhands program add"] {
        assert!(ran.stderr.contains(part), "{}", ran.stderr);
    }
}

#[test]
fn a_function_of_rows_needs_no_split_and_its_random_numbers_follow_the_seed() {
    let user = CommandLine::default();
    user.file(
        "t.tsv",
        "Title\r\n\r\nitem\tsold\r\nsalt\t1,5\r\ntea\t2\r\n",
    );
    user.file(
        "own.js",
        "const mapRow = row => [number(row.sold), Math.random()]",
    );
    let run = |more: &[&str]| {
        let args = ["program", "run", "--function", "own.js", "--input", "t.tsv"];
        user.run(&[&args[..], &INTERPRETED, more].concat())
    };
    let first = run(&["--seed", "1"]).ended(0);
    assert!(first.text().starts_with("1.5\n0."), "{}", first.text());
    assert_eq!(
        run(&["--seed", "1", "--split", "csv:1"]).ended(0).text(),
        first.text()
    );
    assert_ne!(run(&["--seed", "2"]).ended(0).text(), first.text());
    for (more, said) in [
        (["--split", "lines:9"], "--split csv:1MiB"),
        (["--arg", "seed=5"], "leave it out"),
    ] {
        let ran = run(&more).ended(2);
        assert!(ran.stderr.contains(said), "{}", ran.stderr);
    }
}
