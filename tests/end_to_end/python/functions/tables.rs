//! One set of tables for all readers: functions in both languages, `csv-stats`, sweeps and private
//! sums. Python has its own code for the rules of the crate `tables`.

use super::{map_once, run, table_jobs};
use crate::programs::job::{Job, assert_refused};
use private_sums::{Plan, Step};
use shared::program::function::TABLE_SPLIT;
use shared::sum::form::{Asked, Column, Form, Range, Statistics, Values};
use shared::sum::{FileNote, Statistic, Study};
use submitter_core::input::{InputCutter, ReadOptions};
use submitter_core::sweep::{Axis, Sweep};

/// Files whose column `rain…` has the numbers 3.5 and 2.5.
const FILES: [&str; 13] = [
    "# station 12\n# exported 3 May, 2026\nplace,rain\nUlm,3.5\nRome,2.5\n",
    "Station:,12\nplace,rain\nUlm,3.5\nRome,2.5\n",
    "\"place\",\"rain\"\n\"1\",\"Ulm\",3.5\n\"2\",\"Rome\",2.5\n",
    "place;rain (mm, total)\nUlm;3,5\nRome;2,5\n",
    "place;rain, mm, total\nUlm;3,5\nRome;2,5\n",
    "place;rain,mm\nUlm;3,5\nRome;2,5\n",
    "place, country\train\nUlm, DE\t3.5\nRome, IT\t2.5\n",
    "rain (mm, total)\n3,5\n2,5\n",
    "place, rain\n\"Ulm, DE\", \"3.5\"\r\n\r\n\"Rome, IT\", \"2.5\"",
    "place\train\n\"Open end\t3.5\nA 12\" record\t2.5\n",
    "place,rain\n\"Best\" of all,3.5\n\"a\nb\"\u{a0},2.5\n",
    "colour,rain\n#fff,3.5\n#000,2.5\n",
    "place,rain\nUlm,3.5\n#N/A,2.5\n",
];

/// The input of the file's only task.
fn task_of(file: &str) -> String {
    let mut cutter = InputCutter::whole(&TABLE_SPLIT).expect("a split");
    cutter.open("file", file.as_bytes()).expect("a text");
    let mut task = Vec::new();
    while cutter.read_on(|chunk| task = chunk).expect("a table") {}
    String::from_utf8(task).expect("UTF-8")
}

/// Checks the rain that a reader finds in each file, and that it has no warning.
fn assert_reads_all(reader: &str, expected: &str, read: impl Fn(&str) -> (String, String)) {
    for file in FILES {
        assert_eq!(
            read(file),
            (expected.to_owned(), String::new()),
            "{reader}: {file}"
        );
    }
}

#[test]
fn functions_read_the_common_tables() {
    for job in table_jobs(
        "const mapRow = row => number(row[Object.keys(row).find(name => /^rain/.test(name))])",
        "def map_row(row): return [number(row[name]) for name in row if name[:4] == 'rain']",
    ) {
        assert_reads_all("function", "3.5 2.5", |file| {
            let (rain, said) = run(&job, &[&task_of(file)]);
            (rain.trim().replace('\n', " "), said)
        });
    }
}

#[test]
fn an_exact_table_keeps_all_rows_and_white_space() {
    let table = "\"a;b:\",\"7\"\r\n\" x\r\ny \",\"\"\"\"\n\"\",\"\"\n\"total\",\" \"\n";
    assert_eq!(task_of(table), table);
    for job in table_jobs(
        "const mapRow = row => JSON.stringify(row['a;b:'] + '|' + row[7])",
        "import json\ndef map_row(row): return json.dumps(row['a;b:'] + '|' + row['7'])",
    ) {
        let (rows, said) = run(&job, &[table]);
        assert_eq!(rows, "\" x\\r\\ny |\\\"\"\n\"|\"\n\"total| \"\n");
        assert_eq!(said, "");
        // With only one kind of line end, it is an ordinary table.
        let (rows, _) = run(&job, &[&table.replace('\r', "")]);
        assert_eq!(rows, "\"x\\ny|\\\"\"\n\"total|\"\n");
    }
}

#[test]
fn csv_stats_and_sweeps_read_the_common_tables() {
    let job = Job::of("csv-stats", &[]);
    assert_reads_all("csv-stats", "3.5 2.5", |file| {
        let (columns, said) = run(&job, &[&task_of(file)]);
        let rain = columns.lines().find(|line| line.starts_with("rain"));
        let cells: Vec<&str> = rain.unwrap().split('\t').collect();
        (format!("{} {}", cells[5], cells[4]), said)
    });
    assert_reads_all("sweep", "3.5 2.5", |file| {
        let axis =
            Axis::from_csv("file", file.as_bytes(), None, ReadOptions::default(), &[]).unwrap();
        let sweep = Sweep::new(vec![axis]).unwrap();
        let parameters = sweep.points().flat_map(|point| point.parameters);
        let rain = parameters.filter(|(name, _)| name.starts_with("rain"));
        let rain: Vec<String> = rain.map(|(_, value)| value).collect();
        let notes = sweep.notes().map(|note| note.text.as_str());
        (
            rain.join(" "),
            notes.filter(|note| note.starts_with("Warning")).collect(),
        )
    });
}

#[test]
fn private_sums_read_the_common_tables() {
    assert_reads_all("private sum", "6.0", |file| {
        let names = ["rain (mm, total)", "rain, mm, total", "rain,mm", "rain"];
        let name = names.into_iter().find(|name| file.contains(name)).unwrap();
        let range = Range {
            min: 0.0,
            max: 9.0,
            decimals: 1,
        };
        let rain = Column {
            name: name.to_owned(),
            values: Values::Numbers(range),
            optional: false,
        };
        let form = Form {
            max_rows: 2,
            columns: vec![rain],
            ..Form::default()
        };
        let study = Study {
            programs: vec![Statistics::program()],
            form: form.encode(),
            ..shared::ledger::fixture::sums::study()
        };
        let asked = Statistics {
            sums: vec![name.to_owned()],
            ..Statistics::default()
        };
        let plan = Plan::new(&study, Asked::Statistics(asked)).unwrap();
        let Step::Measured(read) = plan
            .read(submitter_core::table_text::read(file.as_bytes()).unwrap())
            .unwrap()
        else {
            panic!("statistics run no function");
        };
        let sum = read
            .figures
            .iter()
            .find(|figure| figure.statistic == Statistic::Sum);
        // The other readers mention row names when they cut the file, before any of these warnings.
        let warnings = read.notes.iter().filter(|it| **it != FileNote::RowNames);
        (
            sum.unwrap().value.clone(),
            warnings.map(ToString::to_string).collect(),
        )
    });
}

#[test]
fn number_refuses_a_cell_that_may_be_a_list() {
    for job in table_jobs(
        "function mapRow(row) { try { return number(row.a) } catch { return 'no' } }",
        "def map_row(row):\n try: return number(row['a'])\n except ValueError: return 'no'",
    ) {
        let tables = [
            "a;b\n64,32;x\n8,4,2;\n",
            "a;b\n64,32;x\n256,128,128;\n",
            "a;b\n64,32;8,4,2\n",
        ];
        assert_eq!(run(&job, &tables).0, "no\nno\nno\nno\n64.32\n");
    }
}

#[test]
fn the_second_row_of_a_point_marks_missing_and_ambiguous_values() {
    for mut job in table_jobs(
        "const mapRow = row => row.a === null ? 'none' : row.b",
        "def map_row(row): return 'none' if row['a'] is None else row['b']",
    ) {
        job.local.args.push(b"input=sweep".to_vec());
        assert_eq!(map_once(&job, b"a,b\nNA,1\nmissing,ambiguous\n"), b"none\n");
        let refused = job.run(b"a,b\n1,1\n,ambiguous\n", "files").1;
        assert_refused(refused, "the column \"b\" is ambiguous");
    }
}

#[test]
fn quotes_keep_a_text_in_a_point_of_a_sweep() {
    let point = b"a (,b ),c,d\n\"12E3\",\"x,\"\"y\",12E3,\"1.50\"\n";
    for mut job in table_jobs(
        "const mapRow = row => Object.values(row).map(value => +(typeof value == 'string'))",
        "def map_row(row): return [+isinstance(value, str) for value in row.values()]",
    ) {
        job.local.args.push(b"input=sweep".to_vec());
        let output = map_once(&job, point);
        assert_eq!(output, b"1\n1\n0\n1\n");
    }
}

#[test]
fn empty_lines_among_json_are_left_out_with_a_warning() {
    for mut job in table_jobs(
        "line => JSON.parse(line).n",
        "import json\ndef map(line): return json.loads(line)['n']",
    ) {
        job.local.args.clear();
        let (numbers, said) = run(&job, &["{\"n\":1}\n\n{\"n\":2}\n \n\n"]);
        assert_eq!(numbers, "1\n2\n");
        assert!(
            said.contains("line 2 of this task's input: empty lines"),
            "{said}"
        );
        assert!(job.run(b"{\n", "files").1.is_err());
    }
}

#[test]
fn a_function_of_all_lines_that_fails_at_an_empty_one_is_told_which() {
    for mut job in table_jobs(
        "const mapLines = lines => lines.map(line => JSON.parse(line).n)",
        "import json\ndef map_lines(lines): return [json.loads(line)['n'] for line in lines]",
    ) {
        job.local.args.clear();
        let said = "line 2 of this task's input: empty lines are not JSON: leave them out";
        assert_refused(job.run(b"{\"n\":1}\n\n", "files").1, said);
    }
}
