//! `--function` with a file in Python.

use crate::tools::guides::{Example, PYTHON};
use tests::command_line::{CommandLine, words};
use tests::python_program::copy_python_program;

#[test]
fn a_function_in_python_is_tried_here_and_computed_by_volunteers() {
    let mut example = Example::titled(PYTHON);
    let cluster = example.starts_volunteers();
    copy_python_program(&cluster.user.data());
    example.does_what_is_shown();
}

#[test]
fn a_function_in_python_runs_here_once_the_program_is_built() {
    let user = CommandLine::default();
    user.file("text", "one\n");
    user.file("own.py", "def map(line): return line.upper()\n");
    let run = ["program", "run", "--function", "own.py", "--input", "text"];
    let run = [&run[..], &["--engine", "wasmi"]].concat();
    let ran = user.run(&run).ended(3);
    let advice = "manyhands program add-python --local";
    assert!(ran.stderr.contains(advice), "{}", ran.stderr);
    copy_python_program(&user.data());
    assert_eq!(user.run(&run).ended(0).text(), "ONE\n");
    user.file("own.py", "def map(line): return line.city\n");
    let ran = user.run(&run).ended(1);
    let said = "own.py: line 1 of text: AttributeError: 'str' object has no \
                attribute 'city', at map (own.py:1)";
    assert!(ran.stderr.contains(said), "{}", ran.stderr);
    user.file("model.py", "\nRATE = 1 / 0\n");
    user.file("own.py", "import model\ndef map(line): return line\n");
    let ran = user.run(&run).ended(1);
    let said = "(own.py:1), while importing model.py:2";
    assert!(ran.stderr.contains(said), "{}", ran.stderr);
}

#[test]
fn lost_files_and_a_constant_seed_are_warned_of_in_python() {
    let user = CommandLine::default();
    copy_python_program(&user.data());
    let run = |first_line: &str| {
        let function = format!(
            "import random, tempfile, time
def map_row(row):
    {first_line}
    tempfile.mkstemp()
    return {{**row, 'x': random.random()}}
"
        );
        user.file("f.py", function);
        let line = "program run --function f.py --sweep run=0..2 --engine wasmi";
        let args: Vec<_> = line.split(' ').collect();
        user.run(&args).ended(0).stderr
    };
    let said = run("random.seed(1); open('plot.svg', 'w').close()");
    assert!(said.contains("are lost: plot.svg. "), "{said}");
    assert!(said.contains("run gave the same result"), "{said}");
    let said = run("random.seed(time.time())");
    assert!(!said.contains("Warning"), "{said}");
}

#[test]
fn points_and_files_share_no_seeded_generator_and_files_are_not_all_lost() {
    let user = CommandLine::default();
    copy_python_program(&user.data());
    user.file("one", "a\n");
    user.file("two", "b\n");
    let seeded = "import random
rng = random.Random(42)
def map_value(_):
    return rng.random()
";
    let lost = "def map_value(_): open('plot.svg', 'w').close()\n";

    for (function, input, code, said) in [
        (seeded, "--sweep mean=0..2", 1, "each task the same numbers"),
        (
            seeded,
            "--input one --input two --split files",
            2,
            "instead of keeping a seeded generator",
        ),
        (lost, "--sweep mean=0..2", 2, "would be lost: plot.svg"),
    ] {
        user.file("f.py", function);
        let line = format!("program run --function f.py --engine wasmi {input}");
        let ran = user.run(&words(&line)).ended(code);
        assert!(ran.stderr.contains(said), "{}", ran.stderr);
    }
}

#[test]
fn the_date_is_checked_in_a_function_that_writes_files_and_they_stay_as_they_are() {
    let user = CommandLine::default();
    copy_python_program(&user.data());
    user.file("lines", "a\nb\n");
    let run = |written: &str, returned: &str| {
        let function = format!(
            "import datetime, os
table = open('out/table', 'w')
def map(line):
    years = [datetime.date.today().year]
    print(years, file=open('out/run.log', 'a'))
    print({written}, file=table)
    with open('out/new', 'x') as file: file.write(line)
    os.replace('out/new', 'out/last')
    return {returned}
"
        );
        user.file("f.py", function);
        let line = "program run --function f.py --input lines --output-dir saved --engine wasmi";
        user.run(&words(line))
    };

    for (written, returned) in [("line", "years"), ("years", "line")] {
        let said = run(written, returned).ended(1).stderr;
        assert!(said.contains("depends on the current date"), "{said}");
    }

    let _ = run("line", "line").ended(0);
    let folder = user.home().join("saved/lines");
    let saved = |name: &str| std::fs::read_to_string(folder.join(name)).unwrap();
    assert_eq!([saved("table"), saved("last")], ["a\nb\n", "b"]);
    assert_eq!(saved("run.log").lines().count(), 2);
}
