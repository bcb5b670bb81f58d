//! Functions on values on the command line: typed tables, stages, shared data and output formats.
//! `python/functions/values.rs` tests the values themselves, in both languages.

use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran, words};
use tests::spreadsheet;

const SAME: &str = "const mapValue = (value) => value;";
const WEIGHTS: &str = "item;kg;price\nsalt;1,250;3,5\ntea;1,500;2,25\nrice;2,125;1,75\n";
const SUM_KG: &str = "const mapValue = (row) => row.kg;
const reduceValues = (all) => all.reduce((sum, kg) => sum + kg, 0);";

fn run(user: &CommandLine, script: &str, flags: &str) -> Ran {
    user.file("own.js", script);
    user.run(&words(&format!("program run --function own.js {flags}")))
}

#[track_caller]
fn assert_says(ran: &Ran, words: &str) {
    assert!(ran.stderr.contains(words), "{}", ran.stderr);
}

#[test]
fn reduce_values_gets_numbers_and_a_reduce_that_needs_them_fails() {
    let user = CommandLine::default();
    let largest = "(all) => all.reduce((a, b) => (a > b ? a : b))";
    let script = format!("const mapValue = (n) => n * n; const reduceValues = {largest};");
    let ran = run(&user, &script, "--range 1..101 --chunk 30").ended(0);
    assert_eq!(ran.text(), "10000\n");
    let script = format!("const map = (n) => n * n; const reduce = {largest};");
    let ran = run(&user, &script, "--range 1..101 --chunk 30").ended(1);
    assert_says(&ran, "Use mapValue and reduceValues");
}

#[test]
fn the_last_row_of_a_table_decides_a_type_for_the_first_task_too() {
    let user = CommandLine::default();
    user.file(
        "t.csv",
        "zip;kg;ok\n10115;1.200;true\n20095;NA;\n01067;0,5;FALSE\n",
    );
    let rows = "{\"zip\":\"10115\",\"kg\":1200,\"ok\":true}\n\
                {\"zip\":\"20095\",\"kg\":null,\"ok\":null}\n\
                {\"zip\":\"01067\",\"kg\":0.5,\"ok\":false}\n";
    for split in ["", "--split csv:count=1", "--whole"] {
        let ran = run(&user, SAME, format!("--input t.csv {split}").trim()).ended(0);
        assert_eq!(ran.text(), rows, "{split}");
        assert_says(
            &ran,
            "Columns: zip (text), kg (decimal-comma, 1 missing), ok (boolean, 1 missing)",
        );
    }
}

#[test]
fn an_ambiguous_column_is_named_and_can_be_read_only_with_a_type() {
    let user = CommandLine::default();
    user.file("t.csv", "item;kg\nsalt;1.200\n");
    let ran = run(
        &user,
        "const mapValue = (row) => row.item;",
        "--input t.csv",
    )
    .ended(0);
    assert_says(
        &ran,
        "the column kg is ambiguous: \"1.200\" in line 2 of t.csv",
    );
    assert_says(
        &run(&user, SUM_KG, "--input t.csv").ended(1),
        "--column-type",
    );
    for (choice, kg) in [("kg=number", "1.2\n"), ("kg=decimal-comma", "1200\n")] {
        let ran = run(
            &user,
            SUM_KG,
            &format!("--input t.csv --column-type {choice}"),
        );
        assert_eq!(ran.ended(0).text(), kg);
    }
}

#[test]
fn options_that_cannot_be_honoured_are_refused() {
    let user = CommandLine::default();
    user.file("t.csv", WEIGHTS);
    user.file("v.jsonl", "{\"n\":1}\n{\"n\":\n");
    let on_text = "const mapRow = (row) => row;";
    for (script, flags, said) in [
        (
            SAME,
            "--input t.csv --column-type Kg=text",
            "it has: item, kg, price",
        ),
        (
            SAME,
            "--input t.csv --column-type kg=integer",
            "\"1,250\" in line 2",
        ),
        (
            SAME,
            "--input t.csv --split lines:count=1",
            "t.csv is a table",
        ),
        (
            SAME,
            "--input t.csv --output t.parquet",
            "use .csv, .tsv, .xlsx",
        ),
        (SAME, "--input v.jsonl", "in line 2 of v.jsonl is not JSON"),
        (
            on_text,
            "--input t.csv --column-type text",
            "is for a function named mapValue",
        ),
        (
            on_text,
            "--input t.csv --format json",
            "is for a function named mapValue",
        ),
    ] {
        assert_says(&run(&user, script, flags).ended(2), said);
    }
}

#[test]
fn the_ending_of_the_output_file_chooses_the_format() {
    let user = CommandLine::default();
    let script =
        "const mapValue = ({ n }) => ({ id: `00${n}`, half: n / 2, note: '=1', odd: n == 1 });";
    let written = |name: &str| {
        let _ = run(&user, script, &format!("--sweep n=1 --output {name}")).ended(0);
        user.read(name)
    };
    let object = r#"{"n":1,"id":"001","half":0.5,"note":"=1","odd":true}"#;
    assert_eq!(written("r.jsonl"), format!("{object}\n").as_bytes());
    assert_eq!(written("r.json"), format!("[\n  {object}\n]\n").as_bytes());
    assert_eq!(
        written("r.csv"),
        b"n,id,half,note,odd\n1,\"001\",0.5,'=1,true\n"
    );
    assert!(written("r.tsv").starts_with(b"n\tid\thalf\tnote\todd\n1\t\"001\"\t0.5\t"));
    assert_eq!(
        spreadsheet::rows(&written("r.XLSX")),
        ["'n'|'id'|'half'|'note'|'odd'", "1|'001'|0.5|'=1'|true"]
    );
}

#[test]
fn a_result_reads_back_with_the_same_values_from_each_format() {
    let user = CommandLine::default();
    let odd = "const mapValue = (n) => ({ zip: `1011${n}`, ver: n ? '1.10' : '1.1', na: 'NA', \
               t: 'true', sum: '=1', sp: ' a ', n: n / 2, none: null });";
    let expected = run(&user, odd, "--range 0..2").ended(0).text().to_owned();
    for name in ["r.csv", "r.xlsx", "r.json"] {
        let _ = run(&user, odd, &format!("--range 0..2 --output {name}")).ended(0);
        let read = run(&user, SAME, &format!("--input {name}")).ended(0);
        assert_eq!(read.text(), expected, "{name}");
    }
}

#[test]
fn later_stages_and_shared_data_keep_the_types() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let post = |script: &str, flags: &str| {
        cluster.user.file("own.js", script);
        cluster.submit(&words(&format!("--no-trial --function own.js {flags}")))
    };
    let result = |script: &str, flags: &str| {
        cluster.user.file("own.js", script);
        let line = format!(
            "job submit --no-trial --recompute 0 --function own.js {flags} --wait --output r"
        );
        let ran = cluster.run(&words(&line)).ended(0);
        (cluster.user.read_text("r"), ran)
    };

    let best = "function* mapValue(row) { if (row.converged) yield row; }
        const reduceValues = (rows) => [rows.length, rows.reduce((a, b) => (b.score > a.score ? b : a)).n];";
    for name in ["mapValue", "mapRow"] {
        let model = format!("const {name} = ({{ n }}) => ({{ score: n * n, converged: n > 3 }});");
        let sweep = post(&model, "--sweep n=3..6");
        assert_eq!(
            result(best, &format!("--input-from {sweep}")).0,
            "2\n5\n",
            "{name}"
        );
    }

    cluster.user.file("weights.csv", WEIGHTS);
    let values = post(SAME, "--input weights.csv");
    assert_eq!(
        result(SUM_KG, &format!("--input-from {values}")).0,
        "4.875\n"
    );
    let on_text = "const mapRow = (row) => number(row.kg);
        const reduce = (lines) => lines.reduce((sum, line) => sum + Number(line), 0);";
    let strings = post("const mapRow = (row) => row;", "--input weights.csv");
    for earlier in [values, strings] {
        let (kg, ran) = result(on_text, &format!("--input-from {earlier}"));
        assert_eq!(kg, "4.875\n");
        assert!(!ran.stderr.contains("Warning"), "{}", ran.stderr);
    }

    cluster.user.file("input.txt", "1984 a a\n");
    let counts = cluster.count_words("lines:1KiB", &["--no-trial"]);
    let (rows, _) = result(
        "const mapValue = (row) => row.count + 1;",
        &format!("--input-from {counts}"),
    );
    assert_eq!(rows, "2\n3\n");

    let publish = "source publish weights --input weights.csv --split csv:16";
    let _ = cluster.run(&words(publish)).ended(0);
    assert_eq!(result(SUM_KG, "--source weights").0, "4.875\n");

    let refused = "job submit --function own.js --source weights --wait --output r.parquet";
    assert_says(
        &cluster.run(&words(refused)).ended(2),
        "cannot write r.parquet",
    );
}

#[test]
fn tables_of_functions_on_text_leave_whole_or_with_a_warning() {
    let user = CommandLine::default();
    let same = "const mapRow = (row) => row;";
    user.file("cold.csv", "place;temp\nUlm;-3,5\nOslo;NA\n");
    let ran = run(&user, same, "--input cold.csv --format csv").ended(0);
    assert_eq!(ran.text(), "place,temp\nUlm,\"-3,5\"\nOslo,NA\n");
    for (name, said) in [
        ("o.xlsx", "these columns are text in the workbook"),
        ("o.tsv", "is not a TSV file"),
        ("o.csv.gz", "is plain text"),
    ] {
        assert_says(
            &run(&user, same, &format!("--input cold.csv -o {name}")).ended(0),
            said,
        );
    }
    let wide = "const map = (n) => Object.fromEntries(Array.from({ length: 300 }, (_, i) => ['g' + i, n]));";
    for input in ["--range 0..2", "--sweep n=0"] {
        let ran = run(&user, wide, &format!("{input} --format csv")).ended(0);
        assert!(
            ran.text().contains("g0,g1,g2,") && ran.text().contains(",g299\n"),
            "{input}"
        );
    }
    user.file("piped.csv", "place|temp\nUlm|3\n");
    assert_says(
        &run(&user, same, "--input piped.csv").ended(2),
        "the rows seem to have several cells",
    );
    for (input, said) in [
        ("cold.csv", "out\n"),
        ("piped.csv --header-row 1", "1 other file or folder"),
    ] {
        assert_says(
            &run(&user, same, &format!("--input {input} --output-dir out")).ended(0),
            said,
        );
    }
}
