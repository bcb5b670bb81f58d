//! Functions that would give a wrong value without an error, on this machine and in a job.
//! `programs/javascript/checks.txt` has many more scripts.

use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran, words};

const GAPS: &str = "place,temp\nUlm,12\nRome,NA\nOslo,18\nBern,\n";
const SUM: &str = "const reduceValues = (v) => v.reduce((a, b) => a + b, 0);";
const MEAN: &str = "const mapValue = (row) => row.temp;
const reduceValues = (v) => ({ mean: v.reduce((a, b) => a + b, 0) / v.length, min: Math.min(...v) });";
pub(crate) const COLD: &str = "const mapValue = (row) => (row.temp < 5 ? row.place : undefined);";
pub(crate) const AGE: &str =
    "const mapValue = (row) => new Date().getFullYear() - (row.temp ?? 0);";
pub(crate) const ENDLESS_TASK: &str = "const mapLines = (lines) => { while (lines.length); };";
const COIN: &str = "const mapValue = () => (Math.random() < 0.5 ? 1 : 0);";
const DEDUPE: &str = "const seen = new Set();
const mapValue = (row) => (seen.has(row.place) ? undefined : (seen.add(row.place), row.place));
const reduceValues = (v) => v.length;";

fn run(user: &CommandLine, script: &str, flags: &str) -> Ran {
    user.file("own.js", script);
    let line = format!("program run --function own.js --engine wasmi --input {flags}");
    user.run(&words(&line))
}

#[track_caller]
fn assert_says(ran: &Ran, words: &str) {
    assert!(ran.stderr.contains(words), "{}", ran.stderr);
}

/// 2,000 rows. The first thousand have different places, and the others repeat these.
fn places() -> String {
    let rows = (0..2_000).map(|row| format!("p{},{row}\n", row % 1_000));
    "place,row\n".to_owned() + &rows.collect::<String>()
}

#[test]
fn gaps_codes_and_dates_of_a_table_are_not_calculated_with_by_accident() {
    let user = CommandLine::default();
    user.file("gap.csv", GAPS);
    for script in [MEAN, COLD] {
        let ran = run(&user, script, "gap.csv").ended(1);
        assert_says(&ran, "line 3 of gap.csv: \"temp\" is missing");
    }
    let total = format!("const mapValue = (row) => row.temp; {SUM}");
    for split in ["gap.csv", "gap.csv --split csv:count=1"] {
        assert_eq!(run(&user, &total, split).ended(0).text(), "30\n");
    }

    user.file("post.csv", "zip,day\n01067,03/04/2024\n10115,05/06/2024\n");
    let codes = format!("const mapValue = (row) => row.zip; {SUM}");
    assert_says(&run(&user, &codes, "post.csv").ended(1), "\"zip\" is text");
    let ran = run(&user, &codes, "post.csv --column-type zip=integer");
    assert_eq!(ran.ended(0).text(), "11182\n");

    let month = "const mapValue = (row) => new Date(row.day).getMonth() + 1;";
    let ran = run(&user, month, "post.csv").ended(1);
    assert_says(&ran, "\"03/04/2024\" may have the day first");
    let ran = run(&user, month, "post.csv --column-type day=day-first");
    assert_eq!(ran.ended(0).text(), "4\n6\n");
}

#[test]
fn a_column_in_another_letter_case_is_checked_too_and_its_rows_are_not_passed_on() {
    let user = CommandLine::default();
    user.file("gap.csv", GAPS.replace("place,temp", "PLACE,TEMP"));
    let total = format!("const mapValue = (row) => row.temp; {SUM}");
    assert_eq!(run(&user, &total, "gap.csv").ended(0).text(), "30\n");
    assert_says(&run(&user, MEAN, "gap.csv").ended(1), "\"TEMP\" is missing");

    let warm = "const mapValue = (row) => (row.temp > 15 ? row : undefined);";
    let ran = run(&user, warm, "gap.csv").ended(1);
    assert_says(&ran, "spell the columns as the table does");
}

#[test]
fn equal_rows_get_independent_random_numbers_unless_they_are_in_different_tasks() {
    let user = CommandLine::default();
    user.file("same.csv", "group\n".to_owned() + &"a\n".repeat(1_000));
    let coin = format!("{COIN} {SUM}");
    let heads = run(&user, &coin, "same.csv").ended(0);
    let heads: u32 = heads.text().trim().parse().expect("a number");
    assert!((440..560).contains(&heads), "{heads}");
    let ran = run(&user, &coin, "same.csv --split csv:count=100").ended(2);
    assert_says(&ran, "several tasks have the line \"a\" of same.csv");

    let numbers: Vec<String> = (0..3_000).chain([1_500]).map(|n| n.to_string()).collect();
    user.file("late.txt", numbers.join("\n"));
    let ran = run(&user, &coin, "late.txt --split lines:count=10").ended(2);
    assert_says(&ran, "several tasks have the line \"1500\" of late.txt");

    user.file("places.csv", places());
    let whole = run(&user, &coin, "places.csv").ended(0);
    let cut = run(&user, &coin, "places.csv --split csv:4KiB");
    assert_eq!(cut.ended(0).text(), whole.text());
    let batch = format!("const mapBatch = (rows) => [rows.length * Math.random()]; {SUM}");
    let _ = run(&user, &batch, "places.csv --split csv:4KiB").ended(0);
}

#[test]
fn a_function_that_remembers_rows_runs_only_as_one_task_but_a_cache_does_no_harm() {
    let user = CommandLine::default();
    user.file("places.csv", places());
    assert_eq!(run(&user, DEDUPE, "places.csv").ended(0).text(), "1000\n");
    let ran = run(&user, DEDUPE, "places.csv --split csv:4KiB").ended(2);
    assert_says(&ran, "depends on where places.csv is cut into tasks");
    let ran = run(&user, DEDUPE, "places.csv --split csv:4KiB --no-trial");
    assert_eq!(ran.ended(0).text(), "2000\n");

    let cached =
        "const cache = {}; const mapValue = ({ place }) => (cache[place] ??= place.length);";
    let ran = run(
        &user,
        &format!("{cached} {SUM}"),
        "places.csv --split csv:4KiB",
    );
    assert_eq!(ran.ended(0).text(), "7780\n");
}

#[test]
fn heavy_work_that_may_need_its_lines_together_is_cut_only_as_the_user_says() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("own.js", ENDLESS_TASK);
    let own = "--function own.js --range 1..4 --limit fuel=4000000000";
    for command in ["program run", "job submit"] {
        let line = format!("{command} {own}");
        let ran = match command {
            "job submit" => cluster.run(&words(&line)),
            _ => cluster.user.run(&words(&line)),
        };
        assert_says(&ran.ended(2), "independent, add --chunk 1.");
    }
    let jobs = cluster.run(&["job", "list"]).ended(0).json();
    assert_eq!(jobs.as_array().map(Vec::len), Some(0));

    let job = cluster.submit(&words(&format!("{own} --chunk 2 --no-trial")));
    assert_eq!(cluster.job(&job).task_count, 2);
}

#[test]
fn a_maximum_of_only_gaps_is_not_posted_unless_later_tasks_may_have_numbers() {
    let cluster = Cluster::start(&[]);
    let script = "const mapValue = (row) => row;
const reduceValues = (rows) =>
  Object.values(Object.groupBy(rows, (r) => r.k)).map((g) => Math.max(...g.map((r) => r.v)));";
    cluster.user.file("own.js", script);
    cluster
        .user
        .file("only.csv", "k,v\na,12\na,9\na,05\nb,\nb,\n");
    cluster.user.file("later.csv", "k,v\na,12\nb,\nb,3\n");
    let submit = |flags: &str| {
        let line = format!("job submit --function own.js --engine wasmi --input {flags}");
        cluster.run(&words(&line))
    };

    assert_says(&submit("only.csv").ended(2), "a maximum takes it for 0");
    let _ = submit("later.csv --split csv:count=2").ended(0);
}

#[test]
fn such_a_function_is_not_posted_and_without_a_trial_its_task_fails() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster.user.file("gap.csv", GAPS);
    cluster.user.file("places.csv", places());
    let submit = |script: &str, flags: &str| {
        cluster.user.file("own.js", script);
        let line = format!("job submit --function own.js --engine wasmi --input {flags}");
        cluster.run(&words(&line))
    };
    let lost = "const mapValue = () => require('fs').writeFileSync('plot.svg', '');";
    for (script, flags, said) in [
        (MEAN, "gap.csv", "line 3 of gap.csv"),
        (AGE, "gap.csv", "depends on the current time"),
        (DEDUPE, "places.csv --split csv:4KiB", "depends on where"),
        (
            lost,
            "gap.csv --files places.csv",
            "would be lost: plot.svg",
        ),
    ] {
        assert_says(&submit(script, flags).ended(2), said);
    }
    let ran = run(&cluster.user, lost, "gap.csv --files places.csv");
    assert_says(&ran.ended(2), "would be lost: plot.svg");
    let jobs = cluster.run(&["job", "list"]).ended(0).json();
    assert_eq!(jobs.as_array().map(Vec::len), Some(0));

    let ran = submit(MEAN, "gap.csv --no-trial --wait --output mean.txt").ended(1);
    assert_says(&ran, "is missing, and the function calculates with it");
}

#[test]
fn a_row_of_the_column_value_is_not_calculated_with_as_a_whole() {
    let user = CommandLine::default();
    user.file("numbers.csv", "value\n1\n2\n");
    let ran = run(&user, "const mapValue = (n) => n * 2", "numbers.csv").ended(1);
    assert_says(&ran, "read its column with row.value");
}
