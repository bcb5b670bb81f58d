//! python: functions as people write them. Starting CPython takes time, so most
//! tests have many cases in one task.

mod checks;
mod numpy;

use crate::programs::job::{Job, assert_refused};
use guest_runner::local_run::{LocalJob, RunOver};
use guest_runner::{CompiledProgram, Engine, EngineChoice};
use shared::program::local::LocalProgram;
use shared::program::manifest::Manifest;
use std::path::Path;
use std::sync::OnceLock;
use tests::python_program::python_program;

struct Build {
    engine: Engine,
    program: CompiledProgram,
    manifest: Manifest,
}

static BUILD: OnceLock<Build> = OnceLock::new();
static WITH_NUMPY: OnceLock<Build> = OnceLock::new();

fn build() -> Build {
    build_of(python_program())
}

fn build_of(file: &Path) -> Build {
    let module = std::fs::read(file).expect("the program");
    let local = LocalProgram::new(module, None).expect("a valid program");
    let engine = Engine::with(EngineChoice::Interpreter).expect("it needs nothing");
    let program = engine.compile(&local.module).expect("a module that runs");
    Build {
        engine,
        program,
        manifest: local.manifest,
    }
}

/// A job with this script.
pub(super) fn job(script: impl AsRef<[u8]>) -> Job {
    job_of(BUILD.get_or_init(build), script.as_ref())
}

/// The same in the program `python-numpy`.
fn job_with_numpy(script: &str) -> Job {
    let build = || build_of(&python_program().with_file_name("python-numpy.wasm"));
    job_of(WITH_NUMPY.get_or_init(build), script.as_bytes())
}

fn job_of(build: &Build, script: &[u8]) -> Job {
    let args = build.manifest.args_from_named(&[]).expect("defaults");
    let (engine, program) = (build.engine.clone(), build.program.clone());
    let local = LocalJob::new(engine, program, &build.manifest, args);
    Job { local }.with_common(script)
}

/// The result of these tasks, and their notes.
fn result_and_notes(job: &Job, tasks: &[&str]) -> (String, String) {
    let (mut result, mut notes) = (Vec::new(), Vec::new());
    let mut tasks = tasks.iter().map(|task| task.as_bytes().to_vec());
    let ran = job
        .local
        .run::<RunOver>(|feed| tasks.try_for_each(feed), &mut result, &mut |done| {
            notes.extend_from_slice(done.stderr_tail);
        });
    ran.expect("all tasks end well");
    [result, notes]
        .map(|text| String::from_utf8(text).expect("UTF-8"))
        .into()
}

fn assert_gives(script: &str, input: &str, expected: &str) {
    let result = job(script).text(input.as_bytes(), "files");
    assert_eq!(result, expected, "{script}");
}

/// Checks that the script fails over the input and says all of this.
fn assert_fails(script: impl AsRef<[u8]>, input: &str, said: &[&str]) {
    let failed = job(script).run(input.as_bytes(), "files").1;
    for part in said {
        assert_refused(failed.clone(), part);
    }
}

/// Checks what a function gives that returns these expressions, one for each line.
fn assert_all_give(before: &str, cases: &[(&str, &str)]) {
    let function = |(returned, _): &(&str, &str)| format!("    lambda: {returned},\n");
    let functions: String = cases.iter().map(function).collect();
    let map = "def map(line): return functions[int(line)]()";
    let script = format!("{before}\nfunctions = [\n{functions}]\n{map}\n");
    let numbers: Vec<String> = (0..cases.len()).map(|number| number.to_string()).collect();
    let expected: String = cases.iter().map(|(_, lines)| *lines).collect();
    assert_gives(&script, &numbers.join("\n"), &expected);
}

#[test]
fn the_function_is_found_however_it_is_written() {
    for script in [
        "def map(line): return len(line)",
        "map = len",
        "lambda line: len(line)",
        "\u{feff}# saved on Windows\r\ndef map(line):\r\n    return len(line)\r\n",
        "def map_lines(lines):\n    for line in lines:\n        yield len(line)",
    ] {
        assert_gives(script, "one\n\nthree", "3\n0\n5\n");
    }
}

#[test]
fn what_a_function_returns_becomes_lines() {
    let cases = [
        ("None", ""),
        ("''", "\n"),
        ("'two\\nlines'", "two\nlines\n"),
        ("'one\\n'", "one\n"),
        ("0.1 + 0.2", "0.30000000000000004\n"),
        ("2 ** 70", "1180591620717411303424\n"),
        ("1 > 2", "False\n"),
        (
            "{'b': 1, 'a': [None, 'é']}",
            "{\"b\": 1, \"a\": [null, \"é\"]}\n",
        ),
        (
            "['x', None, 2, [3, 4], {'a': 1}, (5, 'y')]",
            "x\n2\n[3, 4]\n{\"a\": 1}\n[5, \"y\"]\n",
        ),
        ("[]", ""),
        ("{3, 1, 3, 2}", "1\n2\n3\n"),
        ("{'a': 1, 'b': 2}.items()", "[\"a\", 1]\n[\"b\", 2]\n"),
        ("(number for number in (1, 2))", "1\n2\n"),
        ("'é'.encode()", "é\n"),
        ("'\\ud83d'", "?\n"),
        // The function's own name is `map` too.
        ("sum(map(int, '1 2 3'.split()))", "6\n"),
    ];
    assert_all_give("", &cases);
}

#[test]
fn a_value_is_written_whole_or_is_an_error() {
    let before = "
import collections, datetime, decimal, harness, re, types

class Point:
    def __repr__(self): return '<Point 1 2>'
    def norm(self): pass

def problem(value):
    try: harness.to_line({'a': [value]})
    except (TypeError, ValueError) as error: return str(error).split(',')[0].split(':')[0]
";
    let refused = |kind| format!("the result has a value of the type {kind}\n");
    let cases = [
        ("collections.UserDict(a=1)", "{\"a\": 1}\n"),
        ("[types.MappingProxyType({'a': 1})]", "{\"a\": 1}\n"),
        (
            "[[datetime.date(2026, 1, 2), decimal.Decimal('1.50'), 1j, Point()]]",
            "[\"2026-01-02\", \"1.50\", \"1j\", \"<Point 1 2>\"]\n",
        ),
        ("problem(object())", &refused("object")),
        ("problem(re.match('a+', 'a' * 99))", &refused("Match")),
        ("problem(Point().norm)", &refused("method")),
        (
            "problem(types.SimpleNamespace(a=object()))",
            &refused("SimpleNamespace"),
        ),
        (
            "problem(b'\\xff')",
            "the result has bytes that are not UTF-8\n",
        ),
    ];
    assert_all_give(before, &cases);
    let said = "line 1 of this task's input: TypeError: the result has a value of the type";
    assert_fails("lambda line: line.upper", "a line", &[said]);
}

#[test]
fn a_restored_state_of_a_generator_counts_as_its_seed() {
    let script = "
import pickle, random
restored, reseeded = pickle.loads(pickle.dumps(random.Random(1))), random.Random(2)
def map(line):
    reseeded.seed(2)
    return restored.random(), reseeded.random()
";
    let (result, notes) = result_and_notes(&job(script), &["a"]);
    assert_eq!(result, "0.13436424411240122\n0.9560342718892494\n");
    assert!(notes.contains("each task the same numbers"), "{notes}");
    let [first, second] = [1, 2].map(|seed| {
        let restore = format!("random.setstate(random.Random({seed}).getstate())");
        let script = format!("import random\n{restore}\nmap = lambda _: random.random()");
        job(script).text(b"a", "files")
    });
    assert_ne!(first, second);
}

#[test]
fn a_generator_that_a_call_keeps_follows_the_later_lines() {
    let script = "
import random
kept = []
def map(line):
    if line == 'keep': kept.extend(random.Random().random for _ in range(10))
    else: return [draw() for draw in kept]
";
    let tasks = ["keep\nkeep\nkeep\nAnn\n", "keep\nkeep\nkeep\nBob\n"];
    let (result, _) = result_and_notes(&job(script), &tasks);
    let numbers: std::collections::BTreeSet<_> = result.lines().collect();
    assert_eq!(numbers.len(), 2 * 30, "{result}");
}

#[test]
fn all_lines_of_a_task_are_mapped_at_once_and_all_results_reduced_at_the_end() {
    let script = "
from collections import Counter

def map_lines(lines):
    return [f'{name} {count}' for name, count in Counter(lines).items()]

def reduce(lines):
    counts = Counter()
    for line in lines:
        name, count = line.split()
        counts[name] += int(count)
    return [f'{name}: {count}' for name, count in sorted(counts.items())]
";
    let job = job(script);
    for split in ["files", "lines:10"] {
        let result = job.text(b"fig\npear\nfig\nkiwi\nfig\n", split);
        assert_eq!(result, "fig: 3\nkiwi: 1\npear: 1\n", "{split}");
    }
}

#[test]
fn the_library_has_its_modules_in_c_and_time_zones() {
    let before = "import bz2, ctypes, datetime, decimal, lzma, os, sqlite3, time, zlib, zoneinfo
from xml.etree import ElementTree";
    let cases = [
        (
            "bz2.decompress(bz2.compress(zlib.decompress(zlib.compress(b'a'))))",
            "a\n",
        ),
        (
            "sqlite3.connect(':memory:').execute('select 6 * 7').fetchone()",
            "42\n",
        ),
        (
            "datetime.datetime(2026, 7, 1, tzinfo=zoneinfo.ZoneInfo('Europe/Berlin'))",
            "2026-07-01 00:00:00+02:00\n",
        ),
        ("decimal.Decimal(1) / 8", "0.125\n"),
        (
            "ElementTree.fromstring('<a>众</a>').text.encode('gbk').hex()",
            "d6da\n",
        ),
        ("sum(os.times()[1:4])", "0.0\n"),
        ("lzma.decompress(lzma.compress(b'a'))", "a\n"),
        ("ctypes.string_at(ctypes.c_char_p(b'ab'), 1)", "a\n"),
        ("open(os.devnull, 'w').write('a')", "1\n"),
        ("__file__", "/function.py\n"),
        (
            "time.strftime('%F', time.gmtime(time.mktime((1900, 14, 29, 0, 0, 0, 0, 0, 0))))",
            "1901-03-01\n",
        ),
    ];
    assert_all_give(before, &cases);
    assert_fails(
        "import tkinter",
        "a line",
        &["only a part of the standard library"],
    );
}

/// `tests/released/python-modules-3.txt` lists what could be imported in release 0.3.0.
#[test]
fn the_standard_modules_of_the_released_program_are_there() {
    let script = "def map(line): __import__(line)";
    let modules = include_str!("../../released/python-modules-3.txt");
    assert_gives(script, modules, "");
}

#[test]
fn each_call_has_a_clock_that_advances_from_the_same_time() {
    let script = "
import time
def map(line):
    start, turns = time.monotonic(), 0
    import decimal, logging
    while time.monotonic() < start + 0.0995: turns += 1
    time.sleep(2)
    return start, turns, round(time.monotonic() - start, 1)
";
    assert_gives(script, "a\nb", &"0.0\n99\n2.1\n".repeat(2));
}

#[test]
fn the_clock_and_the_process_id_give_each_line_its_own_seed() {
    let job = job("
import os, random, time
def map(line): return [random.Random(seed).random() for seed in (int(time.time()), os.getpid())]
");
    let (result, notes) = result_and_notes(&job, &["a\nb", "b"]);
    let numbers: Vec<&str> = result.lines().collect();
    assert!(numbers[0] != numbers[2] && numbers[1] != numbers[3]);
    assert_eq!(numbers[2..4], numbers[4..]);
    assert_eq!(notes, "");
}

#[test]
fn a_function_that_measures_time_gets_one_warning() {
    let warnings = |call: &str| {
        let script = format!("import random, time\ndef map(line): return str({call})");
        let (_, notes) = result_and_notes(&job(script), &["a\nb"]);
        notes.matches("reads the clock").count()
    };
    assert_eq!(warnings("time.process_time() - time.perf_counter()"), 1);
    assert_eq!(warnings("time.sleep(1)"), 0);
}

#[test]
fn functions_for_numba_run_uncompiled_with_a_warning() {
    let script = "
from numba import int64, njit, prange
@njit(int64(int64), cache=True)
def total(count): return sum(prange(count))
def map(line): return njit(total)(int(line))
";
    let (result, notes) = result_and_notes(&job(script), &["5"]);
    assert_eq!(result, "10\n");
    assert!(notes.contains("total runs as ordinary Python"), "{notes}");
}

/// The expected values are those of numba 0.68.
#[test]
fn functions_for_numba_give_its_integers_or_an_error() {
    let script = "
import random
from numba import njit
@njit('uint32(uint32)')
def mix(x): return x ^ x << 13
@njit
def step(x): return (x * 6364136223846793005 + 1) % 1000003
@njit
def draw(seed):
    random.seed(seed)
    return random.random()
def map(line): return mix(2463534242), step(int(line)), draw(3)
";
    assert_gives(script, "1", "1128451234\n398521\n0.5507979025745755\n");
    assert_fails(script, "12345", &["numba would wrap this integer"]);
}

/// They know the rewriter's version 2, and modules of 16 MiB.
#[test]
fn released_servers_and_volunteers_take_the_program() {
    let module = std::fs::read(python_program()).expect("the program");
    LocalProgram::made_by(2, module.clone(), None).unwrap();
    assert!(LocalProgram::new(module, None).unwrap().module.len() <= 16 << 20);
}

#[test]
fn an_imported_reduce_is_not_that_of_the_job() {
    let script = "from functools import reduce\nmap = lambda line: reduce(max, line)";
    assert_gives(script, "one\ntwo\n", "o\nw\n");
}

#[test]
fn an_error_names_its_place_in_the_input_and_in_the_script() {
    let script = "
import json

def city(row):
    return row['home']['city']

def map(line):
    return city(json.loads(line))
";
    let input = "{\"home\": {\"city\": \"Ulm\"}}\n{\"name\": \"bob\"}\n";
    let said = [
        "line 2 of this task's input: KeyError: 'home', at city (function.py:5)",
        "This line is: {\"name\": \"bob\"}",
    ];
    assert_fails(script, input, &said);
    let said = ["SyntaxError: ", ", at function.py:1"];
    assert_fails("def map(line:\n    pass", "a line", &said);
    for (script, said) in [
        (
            "\nlookup.load()",
            "NameError: name 'lookup' is not defined, at <module> (function.py:2)",
        ),
        ("def mop(line): pass", "function.py has no function map"),
        ("", "function.py has no function map"),
        (
            "import sys\nmap = lambda line: sys.exit('no city')",
            "line 1 of this task's input: SystemExit: no city, at <lambda> (function.py:2)",
        ),
        (
            "map = len\ndef reduce(lines): return lines.city",
            "no attribute 'city', at reduce (function.py:2)",
        ),
    ] {
        assert_fails(script, "a line", &[said]);
    }
    assert_fails(
        b"# caf\xe9",
        "a line",
        &["function.py is not text in UTF-8"],
    );
}

#[test]
fn a_recursion_that_is_too_deep_is_a_recursion_error_of_the_script() {
    let before = "
import functools, json

class Endless:
    def __init__(self, depth=0): self.depth = depth
    def __repr__(self): return f'{self}'
    def __add__(self, other): return self + other
    def __getattr__(self, name): return getattr(self, name + 'x')
    def __eq__(self, other): return self == other
    def __call__(self): return Endless()()

class Nested:
    def __init__(self, depth): self.next = Nested(depth - 1) if depth else None

def call(): return call()
def key(_=0): return sorted([2, 1], key=key)
def code(text='code()'):
    try: return eval(text)
    except MemoryError: raise RecursionError  # The parser has its own error for a full stack.
def chain(length): return functools.reduce(lambda inner, _: {0: inner}, range(length))

@functools.cache
def cached(depth): return cached(depth - 1) + 1 if depth else 0

def fails(function):
    try: function()
    except RecursionError: return 'too deep'
";
    let endless = [
        "call()",
        "key()",
        "code()",
        "code('(' * 190 + ')' * 190)",
        "json.dumps(chain(5000))",
        "cached(100000)",
        "Nested(100000)",
        "repr(Endless())",
        "Endless() + Endless()",
        "Endless().x",
        "Endless() == Endless()",
        "Endless()()",
    ];
    let endless = endless.map(|call| format!("fails(lambda: {call})"));
    let mut cases: Vec<(&str, &str)> = Vec::new();
    cases.extend(endless.iter().map(|call| (call.as_str(), "too deep\n")));
    cases.push(("len(chain(5000))", "1\n"));
    cases.push(("code('(' * 50 + '1' + ')' * 50)", "1\n"));
    cases.push(("cached(80)", "80\n"));
    cases.push(("fails(lambda: Nested(80))", ""));
    assert_all_give(before, &cases);
    let said = "RecursionError: maximum recursion depth exceeded, at map (function.py:1)";
    assert_fails("def map(line): return map(line)", "a line", &[said]);
}

#[test]
fn a_script_that_never_ends_or_wants_too_much_is_ended_by_the_limit_that_it_breaks() {
    for (script, said) in [
        ("def map(line):\n    while True: pass", "ran out of fuel"),
        (
            "lambda line: 'x' * 2000",
            "wrote more output than the job allows",
        ),
        (
            "def map(line):\n    every = []\n    while True: every.append(bytearray(10 ** 6))",
            "wanted more memory than the job allows",
        ),
    ] {
        let mut job = job(script);
        job.local.limits.fuel = 2_000_000_000;
        job.local.limits.memory_pages = 1024;
        job.local.limits.output_bytes = 1000;
        let problem = job.run(b"a line", "files").1.expect_err(script);
        assert!(problem.contains(said), "{script}: {problem}");
    }
}

#[test]
fn dates_random_numbers_sets_and_sorting_do_not_depend_on_the_split() {
    let script = "
import os, random, secrets, time, uuid

salt = random.random()

def map(line):
    words = line.split()
    return ' '.join([
        str(salt), str(random.random()), str(random.Random().random()), random.choice(words),
        str(uuid.uuid4()), secrets.token_hex(4), os.urandom(4).hex(),
        str(time.perf_counter()),
        *set(words), *sorted(words), str(hash(line)),
    ])
";
    let job = job(script);
    let input = "ann bob eve\nzoe ann bob eve kim\n";
    let whole = job.text(input.as_bytes(), "files");
    let lines: Vec<&str> = whole.lines().collect();
    assert!(lines.len() == 2 && lines[0] != lines[1]);
    assert_eq!(job.text(input.as_bytes(), "lines:1"), whole);
    // Published versions never change: neither do their numbers.
    let script = "import random\nmap = lambda line: random.random()";
    assert_gives(script, "one", "0.9399342226745768\n");
}

#[test]
fn what_a_function_prints_is_a_note_and_not_the_result() {
    let job = job("def map(line): print('seen', line, [1, None])");
    let (result, notes) = result_and_notes(&job, &["one\n"]);
    assert_eq!(notes, "seen one [1, None]\n");
    assert_eq!(result, "");
}

#[test]
fn lines_are_the_same_however_the_file_was_saved_and_other_bytes_are_replaced() {
    let job = job("lambda line: ascii(line)");
    let input = b"\xef\xbb\xbfone\r\ncaf\xe9\r\na\x0cb\nlast";
    let expected = "'one'\n'caf\\ufffd'\n'a\\x0cb'\n'last'\n";
    assert_eq!(job.text(input, "files"), expected);
}

#[test]
fn the_example_of_the_manifest_needs_no_common_file() {
    let (build, mut job) = (BUILD.get_or_init(build), job(""));
    let args = &build.manifest.example.args;
    job.local.args = build.manifest.args_from_named(args).expect("valid args");
    job.local.common = None;
    assert_eq!(job.text(b"one\ntwo\n", "files"), "ONE\nTWO\n");
}
