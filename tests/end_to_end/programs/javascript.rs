//! javascript: functions as people write them. They run in the module that the binary carries, and
//! in the one that this machine's clang makes of the same source.

mod calls;
mod checks;
mod compiler;
mod globals;
mod webassembly;

use crate::programs::job::{Job, assert_refused};
use bundle::builtin::{MISSING, built_in};
use guest_runner::local_run::{LocalJob, RunOver};
use guest_runner::{CompiledProgram, Engine, EngineChoice};
use shared::program::local::LocalProgram;
use shared::program::manifest::Manifest;
use std::sync::OnceLock;

/// A module of the program, ready to run.
struct Build {
    engine: Engine,
    program: CompiledProgram,
    manifest: Manifest,
}

static BUILDS: OnceLock<Vec<Build>> = OnceLock::new();

fn builds() -> Vec<Build> {
    let built_in = built_in("javascript").expect(MISSING);
    let rebuilt = std::fs::read(tests::prepared("MANYHANDS_JAVASCRIPT"));
    let rebuilt = rebuilt.expect("the module that cargo built");
    let mut modules = vec![built_in.module.to_vec(), rebuilt];
    modules.dedup();
    let engine = Engine::with(EngineChoice::Interpreter).expect("it needs nothing");
    let build = |module| {
        let local = LocalProgram::new(module, Some(built_in.manifest.to_vec()));
        let local = local.expect("a valid program");
        let program = engine.compile(&local.module);
        Build {
            engine: engine.clone(),
            program: program.expect("a module that runs"),
            manifest: local.manifest,
        }
    };
    modules.into_iter().map(build).collect()
}

impl Build {
    /// `compile` is the value of that arg.
    fn job(&self, script: &str, compile: &str) -> Job {
        let may_load = (compile != "never").to_string();
        let named = [
            ("load-code".to_owned(), may_load),
            ("compile".to_owned(), compile.to_owned()),
        ];
        let args = self.manifest.args_from_named(&named).expect("valid args");
        let local = LocalJob::new(
            self.engine.clone(),
            self.program.clone(),
            &self.manifest,
            args,
        );
        Job { local }.with_common(script.as_bytes())
    }
}

/// A job with this script for each module, and one that compiles it from the first call.
pub(crate) fn jobs(script: &str) -> Vec<Job> {
    let builds = BUILDS.get_or_init(builds).iter();
    let interpreted = builds.map(|build| build.job(script, "never"));
    interpreted.chain([job_with(script, "always")]).collect()
}

/// A job of the module that the binary carries.
fn job_with(script: &str, compile: &str) -> Job {
    BUILDS.get_or_init(builds)[0].job(script, compile)
}

fn assert_gives(script: &str, input: &str, expected: &str) {
    for job in jobs(script) {
        assert_eq!(job.text(input.as_bytes(), "files"), expected, "{script}");
    }
}

/// Checks that the script fails over the input and says all of this.
fn assert_fails(script: &str, input: &str, said: &[&str]) {
    for job in jobs(script) {
        let (_, result) = job.run(input.as_bytes(), "files");
        for part in said {
            assert_refused(result.clone(), part);
        }
    }
}

#[test]
fn the_function_is_found_however_it_is_written() {
    for script in [
        "function map(line) { return line.length }",
        "const map = line => line.length;",
        "let map = function (line) { return line.length; }",
        "line => line.length",
        "(function (line) { return line.length })",
        "export function map(line) { return line.length }",
        "const size = line => line.length;\nexport { size as map };",
        "export default line => line.length",
        "async function map(line) { return await line.length }",
        "\u{feff}// saved on Windows\r\nfunction map(line) {\r\n  return line.length\r\n}\r\n",
    ] {
        assert_gives(script, "one\n\nthree", "3\n0\n5\n");
    }
}

#[test]
fn what_a_function_returns_becomes_lines() {
    for (returned, expected) in [
        ("null", ""),
        ("undefined", ""),
        ("''", "\n"),
        ("'two\\nlines'", "two\nlines\n"),
        ("'one\\n'", "one\n"),
        ("0.1 + 0.2", "0.30000000000000004\n"),
        ("2n ** 70n", "1180591620717411303424\n"),
        ("1 > 2", "false\n"),
        (
            "({ b: 1, a: [null, 'x'] })",
            "{\"b\":1,\"a\":[null,\"x\"]}\n",
        ),
        (
            "['x', null, 2, [3, 4], { a: 1 }]",
            "x\n2\n[3,4]\n{\"a\":1}\n",
        ),
        ("[]", ""),
        ("new Set([3, 1, 3, 2])", "3\n1\n2\n"),
        ("new Map([['a', 1], ['b', 2]])", "[\"a\",1]\n[\"b\",2]\n"),
        ("(function* () { yield 1; yield 2 })()", "1\n2\n"),
        ("Promise.resolve([1, 2])", "1\n2\n"),
        ("'\\ud83d\\ude00'", "\u{1f600}\n"),
    ] {
        assert_gives(&format!("line => {returned}"), "a line", expected);
    }
}

#[test]
fn a_value_inside_a_result_arrives_whole_or_is_an_error() {
    let script = "line => ({ a: eval(line) })";
    let (values, expected): (String, String) = [
        ("Float64Array.of(0, 0.5)", "[0,0.5]"),
        ("[{ b: Int8Array.of(-1) }]", r#"[{"b":[-1]}]"#),
        (
            "BigUint64Array.of(2n ** 64n - 1n)",
            "[18446744073709551615]",
        ),
        ("2n ** 70n", "1180591620717411303424"),
        ("Uint8Array.of(1, 2).buffer", "[1,2]"),
        ("new DataView(Uint8Array.of(1, 2, 3).buffer, 1)", "[2,3]"),
        ("Object.assign(new Set([1]), { b: 2 })", "[1]"),
        (
            "Object.assign(new Error('b'), { code: 2 })",
            r#"{"name":"Error","message":"b","code":2}"#,
        ),
        ("Symbol('b')", r#""Symbol(b)""#),
        // These were always complete.
        ("new Date(0)", r#""1970-01-01T00:00:00.000Z""#),
        ("({ 0: 1 })", r#"{"0":1}"#),
        (
            "[new String(''), new (class {})(), /b/]",
            r#"["",{},"/b/"]"#,
        ),
    ]
    .into_iter()
    .map(|(value, json)| (format!("{value}\n"), format!("{{\"a\":{json}}}\n")))
    .unzip();
    assert_gives(script, &values, &expected);
    for (value, name) in [
        ("new WeakMap()", "WeakMap"),
        ("new (class Sum { #n = 1; add() { this.#n++ } })()", "Sum"),
        ("new (class Mean { get n() { return 1 } })()", "Mean"),
    ] {
        let said = format!("JSON would keep nothing of the field \"a\" ({name})");
        assert_fails(script, value, &[&said]);
    }
}

/// The expected values are those of node 26.
#[test]
fn buffers_and_text_decoders_give_what_node_gives() {
    let script =
        "// Buffer\nline => { try { return `${eval(line)}` } catch (e) { return e.name } }";
    let (calls, expected): (String, String) = [
        ("Buffer.from('é😀').toString('hex')", "c3a9f09f9880"),
        ("Buffer.from('w6k_ \\n', 'base64').toString('latin1')", "Ã©?"),
        ("Buffer.from('ab', 'utf16le').toString('base64')", "YQBiAA=="),
        ("Buffer.concat([Buffer.from('ab'), Uint8Array.of(99)])", "abc"),
        ("b = Buffer.from('abc'), b.slice(1).fill('x'), b", "axx"),
        ("b = Buffer.from('abcd'), b.copy(b, 1, 0, 2), b", "aabd"),
        ("Buffer.alloc(3).write('aa😀')", "2"),
        ("Buffer.from('abab').lastIndexOf('ab')", "2"),
        ("Buffer.from([0, 1, 2]).subarray(1).readUInt16BE()", "258"),
        ("Buffer.alloc(1).writeInt8(128)", "RangeError"),
        ("new TextEncoder().encode('é\\ud800')", "195,169,239,191,189"),
        ("new TextDecoder().decode(Buffer.from('\\ufeffé'))", "é"),
        (
            "d = new TextDecoder(), [0xc3, 0xa9].map(b => d.decode(Uint8Array.of(b), { stream: true }))",
            ",é",
        ),
        (
            "new TextDecoder('utf-8', { fatal: true }).decode(Uint8Array.of(0xff))",
            "TypeError",
        ),
    ]
    .into_iter()
    .map(|(call, value)| (format!("{call}\n"), format!("{value}\n")))
    .unzip();
    assert_gives(script, &calls, &expected);
}

#[test]
fn all_lines_of_a_task_are_mapped_at_once_and_all_results_reduced_at_the_end() {
    let script = "
        function mapLines(lines) {
            const counts = {};
            for (const line of lines) counts[line] = (counts[line] ?? 0) + 1;
            return Object.entries(counts).map(entry => entry.join(' '));
        }
        const reduce = lines => {
            const counts = new Map();
            for (const line of lines) {
                const [name, count] = line.split(' ');
                counts.set(name, (counts.get(name) ?? 0) + Number(count));
            }
            return [...counts].sort().map(([name, count]) => `${name}: ${count}`);
        };";
    let input = "fig\npear\nfig\nkiwi\nfig\n".repeat(3);
    for job in jobs(script) {
        for split in ["files", "lines:20", "lines:1"] {
            let result = job.text(input.as_bytes(), split);
            assert_eq!(result, "fig: 9\nkiwi: 3\npear: 3\n", "{split}");
        }
    }
}

#[test]
fn an_error_names_its_place_in_the_input_and_in_the_script() {
    let script = "
        const city = row => row.home.city;
        function map(line) {
            return city(JSON.parse(line));
        }";
    let input = "{\"home\":{\"city\":\"Ulm\"}}\n{\"name\":\"bob\"}\n";
    let said = [
        "line 2 of this task's input: cannot read property 'city' of undefined",
        "of undefined, at city (function.js:2:",
        "This line is: {\"name\":\"bob\"}",
    ];
    assert_fails(script, input, &said);
    assert_fails(script, "{", &["JSON", "at map (function.js:4:"]);
    for (script, said) in [
        ("function map(line {\n}", "at function.js:1:"),
        ("export const map = line =>;", "at function.js:1:"),
        (
            "\nlookup.load()",
            "lookup is not defined, at <eval> (function.js:2:",
        ),
        ("function mop(line) {}", "function.js has no function map"),
        (
            "line => { throw 'no city' }",
            "line 1 of this task's input: no city",
        ),
        (
            "async line => line.a.b",
            "cannot read property 'b' of undefined",
        ),
        (
            "line => new Promise(() => {})",
            "its promise waits for something",
        ),
        (
            "line => queueMicrotask(() => { throw new Error('late') })",
            "late, at",
        ),
        (
            "const map = line => line; const reduce = lines => lines.a.b",
            "of undefined, at reduce (function.js:1:",
        ),
    ] {
        assert_fails(script, "a line", &[said]);
    }
    assert_fails("", "a line", &["function.js has no function map"]);
}

#[test]
fn a_script_that_never_ends_or_wants_too_much_is_ended_by_the_limit_that_it_breaks() {
    for (script, said) in [
        ("line => { for (;;); }", "ran out of fuel"),
        ("line => /(a+)+b/.test('a'.repeat(40))", "ran out of fuel"),
        (
            "line => 'x'.repeat(2000)",
            "wrote more output than the job allows",
        ),
        (
            "line => { const all = []; for (;;) all.push(new Uint8Array(1e6)) }",
            "wanted more memory than the job allows",
        ),
    ] {
        for mut job in jobs(script) {
            job.local.limits.fuel = 1_000_000_000;
            job.local.limits.memory_pages = 256;
            job.local.limits.output_bytes = 1000;
            let problem = job.run(b"a line", "files").1.expect_err(script);
            assert!(problem.contains(said), "{script}: {problem}");
        }
    }
}

#[test]
fn dates_random_numbers_sets_and_sorting_do_not_depend_on_the_split() {
    let script = "
        const salt = Math.random();
        const map = line => {
            const words = line.split(' ');
            return [
                salt, Math.random(), Math.random(),
                new Date(2020, 1, 29).toISOString(),
                [...new Set(words)].join(), words.sort().join(), words.sort(() => 0).join(),
                Math.sin(line.length), Math.exp(1 / line.length), (1234.5).toLocaleString(),
                performance.now(), typeof WeakRef,
            ].join('|');
        };";
    let lines = (0..14).map(|n| format!("{} ann bob {} ann\n", n % 7, n * 31 % 11));
    let input: String = lines.collect();
    for job in jobs(script) {
        let whole = job.text(input.as_bytes(), "files");
        assert_eq!(whole.lines().count(), 14);
        for split in ["lines:1", "lines:100", "lines:1KiB"] {
            assert!(job.text(input.as_bytes(), split) == whole, "{split}");
        }
    }
    // Published versions never change: neither do their numbers.
    let pair = "line => `${Math.random()} ${Math.random()}`";
    assert_gives(pair, "one", "0.7727148260777505 0.4283957762352144\n");
    assert_gives("line => new Date().getTimezoneOffset()", "one", "0\n");
}

#[test]
fn the_console_writes_notes_and_not_the_result() {
    let script = "const map = line => {
        console.log('seen', line, [1, { a: 2 }], new Map([['b', 3]]), null);
        console.error(new Error('odd'));
    };";
    for job in jobs(script) {
        let (mut result, mut notes) = (Vec::new(), Vec::new());
        let ran =
            job.local
                .run::<RunOver>(|feed| feed(b"one\n".to_vec()), &mut result, &mut |done| {
                    notes.extend_from_slice(done.stderr_tail);
                });
        ran.expect("the task ends well");
        let notes = String::from_utf8(notes).expect("UTF-8");
        let mut notes = notes.lines();
        let first = notes.next();
        assert_eq!(first, Some("seen one [1,{\"a\":2}] [[\"b\",3]] null"));
        assert_eq!(notes.next(), Some("Error: odd"));
        assert_eq!(result, b"");
    }
}

#[test]
fn lines_are_the_same_however_the_file_was_saved_and_other_bytes_are_replaced() {
    for job in jobs("line => JSON.stringify(line)") {
        let input = b"\xef\xbb\xbfone\r\ncaf\xe9\r\nlast";
        let expected = "\"one\"\n\"caf\u{fffd}\"\n\"last\"\n";
        assert_eq!(job.text(input, "files"), expected);
    }
}
