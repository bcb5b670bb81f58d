//! Functions on values in both languages: what travels, typed columns, and what is refused.

mod random;

use super::{python, run};
use crate::programs::javascript;
use crate::programs::job::{Job, assert_refused};
use shared::program::function::TABLE_SPLIT;
use submitter_core::input::InputSurvey;
use submitter_core::values::ValueFormat;

/// Gives a job the args of a function on values.
fn with_args(mut job: Job, args: &[&str]) -> Job {
    job.local.args = args.iter().map(|arg| arg.as_bytes().to_vec()).collect();
    job
}

/// Jobs of the same function in both languages.
fn jobs(in_javascript: &str, in_python: &str, args: &[&str]) -> Vec<Job> {
    let jobs = javascript::jobs(in_javascript).into_iter();
    let jobs = jobs.chain([python::job(in_python)]);
    jobs.map(|job| with_args(job, args)).collect()
}

/// The same over this table, with the types that the submitter decides.
fn table_jobs(in_javascript: &str, in_python: &str, table: &str, choices: &[&str]) -> Vec<Job> {
    let mut survey = InputSurvey::new(&TABLE_SPLIT, "table");
    survey.add(table.as_bytes(), None);
    let choices: Vec<_> = choices
        .iter()
        .map(|text| text.parse().expect("a choice"))
        .collect();
    let types = survey.decide(&choices).expect("types").arg;
    jobs(
        in_javascript,
        in_python,
        &["table=true", &format!("values={types}")],
    )
}

#[test]
fn both_languages_read_the_cells_of_each_type_alike() {
    let table = "größe;n;x;y;id;big;ok\n\
                 NA;−1 200;1.200,5;1,200.5;007;+09007199254740993;Y\n\
                 ;n/a;-;-inf;008;\\N;0\n\
                 \"a \"\"b\"\"\";3000000000;1,5E-2;.25;009;-0;NULL\n";
    let expected = r#"["NA",-1200,1200.5,1200.5,"007",9007199254740993,true]
[null,null,null,-Infinity,"008",null,false]
["a \"b\"",3000000000,0.015,0.25,"009",0,null]
"#;
    for job in table_jobs(
        "const mapValue = (row) => Object.values(row)",
        "def map_value(row): return list(row.values())",
        table,
        &["big=integer", "ok=boolean"],
    ) {
        assert_eq!(run(&job, &[table]), (expected.to_owned(), String::new()));
    }
}

#[test]
fn both_languages_read_rare_forms_of_numbers_and_a_row_of_gaps_alike() {
    let table = "s,x,n,code\n\"\",3.25-,１２,０１０\n\"\",,,\n,,,\na,－１２．５,3,０２０\n";
    let expected = r#"["",-3.25,12,"０１０"]
[null,null,null,null]
["a",-12.5,3,"０２０"]
"#;
    for job in table_jobs(
        "const mapValue = (row) => Object.values(row)",
        "def map_value(row): return list(row.values())",
        table,
        &[],
    ) {
        assert_eq!(run(&job, &[table]), (expected.to_owned(), String::new()));
    }
}

#[test]
fn both_languages_read_dates_and_exact_text_alike() {
    let table = "a,d,m,s\n\
                 45322,31/01/2024 9:05,1/31/2024 12:30:01 AM,\" x \"\n\
                 31 Jan 2024,1.2.2024,2024-02-01T09:00:00.5+01:00,\"\"\n\
                 20240229,NA,\"Sept 3, 2024\",'=1\n\
                 ,,2/1/2024,\n";
    let expected = r#"["2024-01-31","2024-01-31T09:05:00","2024-01-31T00:30:01"," x "]
["2024-01-31","2024-02-01","2024-02-01T09:00:00.5+01:00",""]
["2024-02-29",null,"2024-09-03","=1"]
[null,null,"2024-02-01",null]
"#;
    for job in table_jobs(
        "const mapValue = (row) => Object.values(row)",
        "def map_value(row): return list(row.values())",
        table,
        &["date", "s=text"],
    ) {
        assert_eq!(run(&job, &[table]).0, expected);
    }
}

#[test]
fn both_languages_read_a_result_file_with_the_values_that_were_written() {
    let several = r#"{"s":"3,5","n":[1,{"a":NaN}]," x":NaN,"any":"a\tb\r\nc\td"}
{"s":"","n":"[1] "," x":-Infinity,"any":18446744073709551616}
{"s":null,"n":null," x":null,"any":null}
{"s":"=1+1","n":{}," x":1.5,"any":true}
{"s":"NA","n":"[1]"," x":-7,"any":"Ulm"}
{"s":"base64:AA==","n":["base64\u003a"]," x":"base64:A","any":"base64\u003aAA=="}
"#;
    let single = "{\"s\":\"\"}\n{\"s\":null}\n{\"s\":\"3,5\"}\n";
    for values in [several, single] {
        for format in [ValueFormat::Csv, ValueFormat::Tsv] {
            let file = format.convert(values.as_bytes()).expect("a file");
            let file = String::from_utf8(file).expect("UTF-8");
            let copy = "def map_value(row): return row";
            for job in table_jobs("const mapValue = (row) => row", copy, &file, &[]) {
                assert_eq!(run(&job, &[&file]).0, values);
            }
        }
    }
}

#[test]
fn both_languages_find_a_column_in_another_letter_case_if_only_one_fits() {
    let table = "PLACE,Rain,dry,DRY\nUlm,3,1,2\n";
    let in_python = "def map_value(row): return [row['place'], row.get('rain', 0)]";
    for job in table_jobs(
        "const mapValue = (r) => [r.place, r.rain]",
        in_python,
        table,
        &[],
    ) {
        assert_eq!(run(&job, &[table]).0, "[\"Ulm\",3]\n");
    }

    let in_python = "def map_value(row): return row['Dry']";
    for job in table_jobs("const mapValue = (r) => r.Dry", in_python, table, &[]) {
        assert_refused(job.run(table.as_bytes(), "files").1, "no column \"Dry\"");
    }
}

#[test]
fn both_languages_read_typed_lines_and_fields_alike() {
    let jobs_for = |lines: &str, choices: &[&str]| {
        let mut survey = InputSurvey::new(&"lines:1MiB".parse().unwrap(), "lines");
        survey.add(lines.as_bytes(), None);
        let choices: Vec<_> = choices.iter().map(|text| text.parse().unwrap()).collect();
        jobs(
            "const mapValue = (value) => (value?.n === undefined ? value : value.n)",
            "def map_value(value): return value.get('n') if isinstance(value, dict) else value",
            &[&format!("values={}", survey.decide(&choices).unwrap().arg)],
        )
    };
    let numbers = "3\n\nNA\n05\n";
    for job in jobs_for(numbers, &[]) {
        assert_eq!(run(&job, &[numbers]).0, "3\nnull\n5\n");
    }
    let objects = "{\"n\":3}\n{\"n\":\"4\"}\n{\"n\":\"n/a\"}\n";
    for job in jobs_for(objects, &["n=integer"]) {
        assert_eq!(run(&job, &[objects]).0, "3\n4\nnull\n");
    }
    for job in jobs_for(objects, &[]) {
        assert_refused(job.run(objects.as_bytes(), "files").1, "\"n\" is ambiguous");
    }
}

#[test]
fn a_missing_value_in_a_single_column_is_a_row() {
    let table = "n\n1\n\"\"\n\n3\n";
    for job in table_jobs(
        "const mapValue = (row) => row.n",
        "def map_value(row): return row['n']",
        table,
        &[],
    ) {
        assert_eq!(run(&job, &[table]).0, "1\nnull\n3\n");
    }
}

#[test]
fn a_column_that_is_missing_ambiguous_or_changed_is_an_error() {
    let table = "item;kg;n\nsalt;1.200;1\n";
    let refused = |in_javascript: &str, in_python: &str, input: &str, said: &str| {
        let in_javascript = format!("const mapValue = (row) => ({in_javascript})");
        let in_python = format!("def map_value(row): return {in_python}");
        for job in table_jobs(&in_javascript, &in_python, table, &[]) {
            assert_refused(job.run(input.as_bytes(), "files").1, said);
        }
    };
    refused(
        "row.mass",
        "row.get('mass')",
        table,
        "no column \"mass\"; it has: item, kg, n",
    );
    refused(
        "{ ...row }",
        "{**row}",
        table,
        "the column \"kg\" is ambiguous",
    );
    refused(
        "1",
        "1",
        "item;kg;n\nsalt;1;1,5\n",
        "column n: \"1,5\" does not fit the type integer",
    );
    refused("1", "1", "n;kg;item\n1;1;salt\n", "has other columns");
}

#[test]
fn a_part_of_a_buffer_and_a_bytearray_are_bytes_whose_digits_cause_no_warning() {
    let expected = "\"base64\\u003aNaN/\"\n";
    for job in jobs(
        "const mapValue = () => Buffer.from([0, 0x35, 0xa3, 0x7f, 0]).subarray(1, 4)",
        "def map_value(_): return bytearray([0x35, 0xa3, 0x7f])",
        &["values=text"],
    ) {
        assert_eq!(run(&job, &["a\n"]), (expected.to_owned(), String::new()));
    }
}

#[test]
fn a_value_that_cannot_travel_is_named() {
    let refused = |job: Job, said: &str| {
        let job = with_args(job, &["values=text"]);
        assert_refused(job.run(b"line\n", "files").1, said);
    };
    for (value, said) in [
        ("{ a: [1, new Map()] }", "result.a[1] has the type Map"),
        ("[new ArrayBuffer(1)]", "return new Uint8Array(buffer)"),
        ("new Uint8ClampedArray(1)", "return new Uint8Array(value)"),
        ("{ a: undefined }", "result.a has the type undefined"),
        ("new (class Point {})()", "result has the type Point"),
        ("((a) => (a.push(a), a))([])", "contains itself"),
    ] {
        for job in javascript::jobs(&format!("const mapValue = () => ({value})")) {
            refused(job, said);
        }
    }
    for (value, said) in [
        ("{'a': [1, {2}]}", "result['a'][1] has the type set"),
        ("memoryview(b'a')", "return view.tobytes()"),
        ("[{1: 2}]", "result[0] has the key 1"),
    ] {
        refused(
            python::job(format!("def map_value(_): return {value}")),
            said,
        );
    }
}

#[test]
fn generators_and_batches_give_several_values_and_a_list_is_otherwise_one() {
    let args = ["input=range", "values=range"];
    for (in_javascript, in_python, expected) in [
        (
            "const mapValue = async (n) => [n]",
            "async def map_value(n): return [n]",
            "[0]\n[1]\n",
        ),
        (
            "function* mapValue(n) { if (n) { yield n; yield null; } }",
            "def map_value(n):\n if n: yield n; yield None",
            "1\nnull\n",
        ),
        (
            "const mapBatch = (all) => all; const reduceValues = (all) => ({ all })",
            "def map_batch(all): return all\ndef reduce_values(all): return {'all': all}",
            "{\"all\":[0,1]}",
        ),
    ] {
        for job in jobs(in_javascript, in_python, &args) {
            assert_eq!(run(&job, &["0 2\n"]).0, expected);
        }
    }
    let small = "const mapValue = (n) => BigInt(n);
        const reduceValues = (all) => [all.reduce((a, b) => a + b, 2n ** 64n), ...all]";
    for job in javascript::jobs(small) {
        let (result, _) = run(&with_args(job, &args), &["0 2\n"]);
        assert_eq!(result, "18446744073709551617\n0n\n1n\n");
    }
}

#[test]
fn a_reduce_on_text_fails_only_if_numbers_change_its_result() {
    for (in_javascript, in_python, is_refused) in [
        (
            "lines.reduce((a, b) => (a > b ? a : b))",
            "max(lines)",
            true,
        ),
        (
            "Math.max(...lines)",
            "max(float(line) for line in lines)",
            false,
        ),
        (
            "(console.log('once'), calls++)",
            "print('once') or next(calls)",
            false,
        ),
        (
            "{ while (lines[0] !== '9'); return 1 }",
            "next(1 for _ in iter(int, 1) if lines[0] == '9')",
            false,
        ),
    ] {
        let in_javascript = format!(
            "let calls = 0; const map = (line) => line; const reduce = (lines) => {in_javascript}"
        );
        let in_python = format!(
            "calls = iter(range(9))\ndef map(line): return line\ndef reduce(lines): return {in_python}"
        );
        for job in jobs(&in_javascript, &in_python, &[]) {
            if is_refused {
                assert_refused(job.run(b"9\n10\n", "files").1, "reduce gets text");
                continue;
            }
            let (_, notes) = run(&job, &["9\n10\n"]);
            assert!(notes.matches("once").count() <= 1, "{notes}");
        }
    }
}

#[test]
fn decimal_commas_from_an_earlier_stage_are_read_by_the_cells_around_them() {
    // `twice` was computed, and the other columns were copied from a table with decimal commas.
    let table =
        "\"kg\",\"price\",\"twice\"\r\n\"1,250\",\"3,5\",\"2.5\"\n\"2,125\",\"1,75\",\"4.25\"\n";
    for job in super::table_jobs(
        "const mapRow = (row) => [number(row.kg), number(row.twice)]",
        "def map_row(row): return [number(row['kg']), number(row['twice'])]",
    ) {
        assert_eq!(
            run(&job, &[table]),
            ("1.25\n2.5\n2.125\n4.25\n".to_owned(), String::new())
        );
    }
    let stats = Job::of("csv-stats", &[]).text(table.as_bytes(), "files");
    assert!(
        stats.contains("kg\t2\t0\t0\t1.25\t2.125\t3.375\t"),
        "{stats}"
    );
}
