//! What the program refuses because the result would be wrong, and what it must go on accepting.

use super::jobs;
use std::collections::BTreeSet;

const SUM: &str = "const reduceValues = (v) => v.reduce((a, b) => a + b, 0)";
const MEAN: &str = "const reduceValues = (v) => v.reduce((a, b) => a + b, 0) / v.length";
const GROUPS: &str = "const reduceValues = ((f) => (rows) =>
    Object.entries(Object.groupBy(rows, (row) => row.place)).map(([place, g]) => [place, f(g)]))";

/// The result of a script, or its error.
fn outcome(script: &str, args: &str, input: &str) -> Result<String, String> {
    let script = script.replace("SUM", SUM).replace("MEAN", MEAN);
    let script = script.replace("GROUPS", GROUPS);
    let mut job = jobs(&script).pop().expect("a module");
    job.local.args = args.split(' ').map(Into::into).collect();
    let (_, result) = job.run(input.as_bytes(), "files");
    Ok(String::from_utf8(result?).expect("UTF-8"))
}

#[test]
fn a_script_gives_the_right_value_or_an_error() {
    let mut args = "";
    let mut input = String::new();
    let mut wrong = Vec::new();
    let lines = include_str!("checks.txt").lines();
    for line in lines.filter(|line| !line.starts_with('#')) {
        if let Some(setting) = line.strip_prefix("> ") {
            let (new_args, text) = setting.split_once(" | ").expect("args and input");
            args = new_args;
            input = text.replace("\\n", "\n") + "\n";
        } else if let Some((script, expected)) = line.split_once(" ==> ") {
            let found = outcome(script, args, &input);
            let lines = found.as_ref().map(|text| text.trim().replace('\n', " "));
            if lines.as_deref() != Ok(expected) {
                wrong.push(format!("{line}\n    {found:?}"));
            }
        } else if let Some((script, words)) = line.split_once(" =!> ") {
            let found = outcome(script, args, &input);
            if !found.as_ref().is_err_and(|error| error.contains(words)) {
                wrong.push(format!("{line}\n    {found:?}"));
            }
        } else {
            assert!(line.is_empty(), "{line}");
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_gap_is_found_far_into_a_task() {
    let input = "7\n".repeat(3_000) + "null\n7\n";
    let error = outcome("const mapValue = (n) => n; MEAN", "values=json", &input).unwrap_err();
    assert!(error.contains("line 3001 of"), "{error}");
}

#[test]
fn a_maximum_is_refused_only_if_its_whole_group_has_no_number() {
    let script = "const mapValue = (r) => r; GROUPS((g) => Math.max(...g.map((r) => r.temp)))";
    let row = |place: &str, temp: &str| format!("{{\"place\":\"{place}\",\"temp\":{temp}}}\n");
    // The function runs again on all of the smaller input, and only on a sample of the larger.
    for count in [20, 2_100] {
        let input = row("Ulm", "7").repeat(count) + &row("Rome", "null");
        let error = outcome(script, "values=json", &input).unwrap_err();
        assert!(error.contains("\"temp\" is missing"), "{error}");

        let complete = outcome(script, "values=json", &(input + &row("Rome", "2")));
        assert_eq!(complete.unwrap(), "[\"Ulm\",7]\n[\"Rome\",2]\n");
    }
}

#[test]
fn a_maximum_of_gaps_is_found_outside_the_sample_and_its_error_has_no_other_advice() {
    let script = "const mapValue = (r) => r;
const reduceValues = (v) =>
  Object.values(Object.groupBy(v, (r) => r.k)).map((g) => Math.max(...g.map((r) => r.temp)))";
    let pairs = "{\"k\":1,\"temp\":7}\n{\"k\":1,\"temp\":null}\n".repeat(201);
    let input = format!("{pairs}{{\"k\":2,\"temp\":null}}\n{pairs}");
    let error = outcome(script, "values=json", &input).unwrap_err();
    assert!(error.contains("a maximum takes it for 0"), "{error}");
    assert!(!error.contains("long inputs"), "{error}");
    assert_eq!(outcome(script, "values=json", &pairs).unwrap(), "7\n");
}

#[test]
fn equal_lines_get_their_own_random_numbers_and_the_first_keeps_those_of_its_text() {
    let numbers = outcome("line => Math.random()", "values=", &"one\n".repeat(50)).unwrap();
    assert!(numbers.starts_with("0.7727148260777505\n"), "{numbers}");
    assert_eq!(numbers.lines().collect::<BTreeSet<_>>().len(), 50);
}
