//! Functions in both languages: tables, seeds, and warnings about results that would be wrong.

mod entry_points;
mod tables;
mod values;

use super::program as python;
use crate::programs::javascript;
use crate::programs::job::{Job, assert_refused};
use guest_runner::RunEnd;
use guest_runner::local_run::RunOver;
use shared::guest::argv::Stage;
use shared::guest::files::{FileChunk, FileEntry, FileList, JobFiles, TaskOutput};
use shared::ids::Digest;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;

const NUMBERS: &str = "1\n2\n3\n4\n";

/// Jobs of the same function in both languages, over a table.
fn table_jobs(in_javascript: &str, in_python: &str) -> impl Iterator<Item = Job> + use<> {
    let jobs = javascript::jobs(in_javascript).into_iter();
    jobs.chain([python::job(in_python)]).map(|mut job| {
        job.local.args = vec![b"table=true".to_vec()];
        job
    })
}

/// The output of one task, without a reduce stage.
fn map_once(job: &Job, input: &[u8]) -> Vec<u8> {
    match job
        .local
        .try_stage(Stage::Map, input.to_vec(), job.local.limits.fuel)
    {
        RunEnd::Finished { output, .. } => output,
        RunEnd::Unable(reason) => panic!("{reason:?}"),
    }
}

/// The result of these tasks, and what both stages wrote to stderr.
fn run(job: &Job, tasks: &[&str]) -> (String, String) {
    let (mut result, mut notes) = (Vec::new(), Vec::new());
    let ran = job.local.run::<RunOver>(
        |feed| {
            tasks
                .iter()
                .try_for_each(|task| feed(task.as_bytes().to_vec()))
        },
        &mut result,
        &mut |done| notes.extend_from_slice(done.stderr_tail),
    );
    ran.expect("all tasks end well");
    notes.extend(job.local.reduce_warning.get().into_iter().flatten());
    [result, notes]
        .map(|text| String::from_utf8(text).expect("UTF-8"))
        .into()
}

#[test]
fn rows_have_their_cells_by_name() {
    let table = "\u{feff}\"a,b,c,d,e\"; x ;;x\r\n\"1;\"\"2\"\"\r\n3\"; 5\" ;;\r\n;;\r\n\r\nTotal";
    for job in table_jobs(
        "const mapRow = row => Object.entries(row).flat().join('|') + (row.y ?? '')",
        "def map_row(row): return '|'.join(sum(row.items(), ())) + row.get('y', '')",
    ) {
        let (rows, notes) = run(&job, &[table]);
        let expected = "a,b,c,d,e|1;\"2\"\n3|x|5\"|column 3||x (2)|\n\
                        a,b,c,d,e|Total|x||column 3||x (2)|\n";
        assert_eq!(rows, expected);
        let said = "line 2 of this task's input: the table has no column \"y\"; it has: a,b";
        assert!(notes.contains(said), "{notes}");
    }
}

#[test]
fn numbers_are_read_as_their_table_writes_them_and_a_guess_is_an_error() {
    let tables = [
        "rain;n\n3,5;1.200\n0,25;85\n",
        "a,n\nx,\"1,200.5\"\nx,1.250\nx,−1 200\nx,25e-2\nx,\nx,0x10\nx,NaN\nx,1_0\nx,\"1,5\"\nx,1 2\n",
        "a\tn\n1.5\t1.200\nx\t2,5\n",
        "n\n1,200\n",
    ];
    let expected = "1200 85 1200.5 1.25 -1200 0.25 no no no no no no 1200 2.5 no ";
    for job in table_jobs(
        "function mapRow(row) { try { return number(row.n) } catch { return 'no' } }",
        "def map_row(row):\n try: return number(row['n'])\n except ValueError: return 'no'",
    ) {
        let (numbers, notes) = run(&job, &tables);
        assert_eq!(numbers.replace('\n', " "), expected);
        assert_eq!(notes, "");
    }
}

#[test]
fn a_row_that_cannot_be_read_is_named_by_its_line() {
    for job in table_jobs(
        "const mapRows = rows => rows.map(row => number(row.n))",
        "def map_rows(rows): return [number(row['n']) for row in rows]",
    ) {
        for (row, said) in [
            ("x,n/a", "column n: "),
            ("x,1,5", "this row has 3 cells"),
            ("x,\"1", "column n: "),
        ] {
            let table = format!("a,n\n\"two\nlines\",1\n{row}\n");
            let said = format!("line 4 of this task's input: {said}");
            assert_refused(job.run(table.as_bytes(), "files").1, &said);
            // A failed task has stopped the job.
            job.local.stop.store(false, Ordering::Relaxed);
        }
    }
}

#[test]
fn a_function_of_single_lines_does_not_get_the_header_of_a_table() {
    for job in table_jobs("line => line", "lambda line: line") {
        assert_eq!(job.text(b"a,b\n1,2\n3,4\n", "csv:99"), "1,2\n3,4\n");
    }
}

#[test]
fn a_function_gets_the_numbers_of_a_range() {
    for mut job in table_jobs("n => n + 1", "lambda n: n + 1") {
        job.local.args = vec![b"input=range".to_vec()];
        assert_eq!(job.run_range(-1, 2, 9).unwrap(), b"0\n1\n2\n");
    }
}

#[test]
fn a_point_of_a_sweep_has_numbers_and_no_reduce_stage() {
    let point = b"a,b,c,d,e,f\n-2,5e-1,007,FALSE,1-2,\n";
    for mut job in table_jobs("const mapRow = row => row", "def map_row(row): return row") {
        job.local.args.push(b"input=sweep".to_vec());
        let row = map_once(&job, point);
        let row = String::from_utf8(row).unwrap().replace([' ', '\n'], "");
        assert_eq!(
            row,
            r#"{"a":-2,"b":0.5,"c":"007","d":false,"e":"1-2","f":""}"#
        );
    }
    for mut job in table_jobs(
        "const mapRow = String, reduce = Array",
        "map_row = reduce = len",
    ) {
        job.local.args.push(b"input=sweep".to_vec());
        assert_refused(job.run(point, "files").1, "calls no reduce");
    }
}

#[test]
fn a_function_reads_the_files_of_its_job_and_writes_to_out() {
    let in_javascript = "const fs = require('node:fs');
        function map(line) {
            fs.writeFileSync('out/b', fs.readFileSync('data/a').subarray(1));
            return fs.readdirSync('data') + fs.readFileSync('data/a') + +fs.existsSync('b');
        }";
    let in_python = "
import os
left_open = open('out/b', 'wb')
def map(line):
    left_open.write(open('data/a', 'rb').read()[1:])
    return os.listdir('data')[0] + open('data/a').read() + str(+os.path.exists('b'))
";
    for mut job in table_jobs(in_javascript, in_python) {
        let contents = vec![job.local.common.take().unwrap().to_vec(), "é".into()];
        let describe = |(path, bytes): (&str, &Vec<u8>)| {
            let (sha256, len) = (Digest::of(bytes).0, u32::try_from(bytes.len()).unwrap());
            (
                FileEntry {
                    path: path.into(),
                    len: len.into(),
                },
                FileChunk { sha256, len },
            )
        };
        let (files, chunks) = ["common", "data/a"]
            .into_iter()
            .zip(&contents)
            .map(describe)
            .unzip();
        job.local.files = Some(JobFiles {
            list: Arc::new(FileList::new(files, chunks, false).unwrap()),
            chunks: Arc::new(contents),
        });
        job.local.args.clear();
        let (mut result, mut output) = (Vec::new(), Vec::new());
        let ran = job
            .local
            .run::<RunOver>(|feed| feed(b"1".to_vec()), &mut result, &mut |done| {
                output = done.output.to_vec();
            });
        ran.unwrap();
        assert_eq!(result, "aé0\n".as_bytes());
        assert_eq!(
            TaskOutput::decode(&output).unwrap().files,
            [("b", &b"\xa9"[..])]
        );
    }
}

#[test]
fn javascript_gives_the_values_that_node_gives() {
    let doubled = "2\n4\n6\n8\n";
    for (script, expected) in [
        (
            "export const map = l => l; function reduce(ls) { return ls.length }",
            "4\n",
        ),
        ("module.exports = { map: l => l * 2 }", doubled),
        ("const two = await 2; const map = l => l * two", doubled),
        (
            "const number = 2, URL = 1; const map = l => l * number * URL",
            doubled,
        ),
        ("const mapRow = l => l * 2; l => mapRow(l)", doubled),
        ("const page = globalThis.document; l => l * 2", doubled),
        ("const mapLines = ls => ls.map(async l => l * 2)", doubled),
        ("async function* map(l) { yield l * 2 }", doubled),
        (
            "async l => { try { await Promise.reject(1) } catch { return l * 2 } }",
            doubled,
        ),
        (
            "const mapLines = () => new Map([['a', new Set([1, 3])]])",
            "[\"a\",[1,3]]\n",
        ),
        (
            "const mapLines = () => ({ a: Promise.resolve(1), b: {} })",
            "{\"a\":1,\"b\":{}}\n",
        ),
        ("const mapLines = () => 'ab😀'.slice(0, 3)", "ab\u{fffd}\n"),
        (
            "let n = 0; const map = l => ++n; function reduce(ls) { let n = 7; return n }",
            "7\n",
        ),
    ] {
        for job in javascript::jobs(script) {
            assert_eq!(
                run(&job, &[NUMBERS]),
                (expected.into(), String::new()),
                "{script}"
            );
        }
    }
}

#[test]
fn javascript_names_the_cause_of_a_result_that_node_would_not_give() {
    for (script, said) in [
        (
            "l => ({ rain: l == 3 ? NaN : 1 })",
            "line 3 of this task's input: the field \"rain\" is NaN",
        ),
        ("l => ({ sum: l.at })", "the field \"sum\" is a function"),
        ("l => ({ day: new Date('') })", "is an invalid date"),
        (
            "l => typeof globalThis.localStorage",
            "localStorage is not available",
        ),
        ("l => `${l.size}`", "the result has undefined"),
        ("l => { l * 2 }", "map returns nothing"),
        (
            "const map = l => Array(30).fill(l), reduce = ls => Math.max(...ls)",
            "at most 65,535",
        ),
    ] {
        for job in javascript::jobs(script) {
            let (_, notes) = run(&job, &[NUMBERS]);
            assert!(notes.contains(said), "{script}: {notes}");
        }
    }
    for (script, said) in [
        (
            "l => [l].forEach(async l => { throw new Error('bad') })",
            "bad, at",
        ),
        (
            "import net from 'net'; const map = l => l",
            "could not load module 'net'",
        ),
        ("l => Math.max(...Array(70000))", "use values.reduce"),
        ("const mapRow = row => row", "use the split csv"),
    ] {
        for job in javascript::jobs(script) {
            assert_refused(job.run(b"1", "files").1, said);
        }
    }
}

#[test]
fn a_function_on_text_does_not_take_the_cells_of_an_earlier_stage_for_values() {
    // Only the table of an earlier stage has these quotes and line ends.
    let table = b"\"a\",\"b\",\"ok\"\r\n\"9\",\"25\",\"false\"\n\"0\",\"3\",\"true\"\n";
    let jobs = |in_javascript: &str, in_python: &str| {
        table_jobs(
            &format!("const mapRow = ({{ a, b, ok }}) => {in_javascript};"),
            &format!("def map_row(row):\n  a, b, ok = row.values()\n  return {in_python}"),
        )
    };

    for (in_javascript, in_python) in [
        ("(a > b ? 1 : 0)", "int(a > b)"),
        ("a + b", "a + b"),
        ("(ok ? 1 : 0)", "1 if ok else 0"),
    ] {
        for job in jobs(in_javascript, in_python) {
            assert_refused(job.run(table, "files").1, "gets the cells as text");
        }
    }

    for (in_javascript, in_python, lines) in [
        ("Number(a) + Number(b)", "int(a) + int(b)", "34\n3\n"),
        ("`${a}${b}`", "f'{a}{b}'", "925\n03\n"),
        ("Number(ok === 'true')", "int(ok == 'true')", "0\n1\n"),
        ("b.length", "len(b)", "2\n1\n"),
        ("(a ? 1 : 0)", "1 if a else 0", "1\n1\n"),
        ("[[ok]]", "[[ok]]", "[\"false\"]\n[\"true\"]\n"),
    ] {
        for job in jobs(in_javascript, in_python) {
            assert_eq!(job.text(table, "files"), lines, "{in_python}");
        }
    }
}

#[test]
fn python_gives_the_values_that_python3_gives_or_names_the_cause() {
    let script = "
import sys
for line in sys.stdin: pass
async def double(n): return n * 2
async def map(line):
    yield await double(int(line))
    yield {'all': map(int, line), 'seen': {line}}
def reduce(lines): return lines
";
    let job = python::job(script);
    let (result, notes) = run(&job, &["12\n"]);
    assert_eq!(result, "24\n{\"all\": [1, 2], \"seen\": [\"12\"]}\n");
    assert!(notes.contains("reads sys.stdin"), "{notes}");
}

#[test]
fn every_generator_of_python_follows_the_line_and_both_seeds() {
    let mut numbers = BTreeSet::new();
    for (own_seed, arg) in [(7, "seed="), (42, "seed="), (42, "seed=01")] {
        let script = format!(
            "import random\nrandom.seed({own_seed})\nouter = random.Random()\ndef map(line):
                yield from (own.random() for own in (random, outer, random.Random()))
                random.seed()
                yield random.random()"
        );
        let mut job = python::job(script);
        job.local.args = vec![arg.into()];
        numbers.extend(job.text(b"1\n2\n1\n", "files").lines().map(str::to_owned));
    }
    // Three jobs with three lines, of which two are equal, and four generators.
    assert_eq!(numbers.len(), 3 * 3 * 4);
}
