//! `WebAssembly` in a function: its API, and translated code against wasmi.

use crate::programs::job::{Job, assert_refused};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use shared::ids::Digest;
use tests::random_accesses::RandomAccesses;
use tests::random_modules::{LOOKER, SEEN_BYTES, random_modules};
use tests::trace::Trace;

const API: &str = include_str!("webassembly/api.js");

/// A job of this script, in which each wat`…` stands for the bytes of that module.
fn job(script: &str, args: &[(&str, &str)]) -> Job {
    let mut parts = script.split("wat`");
    let mut source = parts.next().unwrap().to_owned();
    for part in parts {
        let (text, rest) = part.split_once('`').unwrap();
        let module = BASE64_STANDARD.encode(wat::parse_str(text).unwrap());
        source.extend(["Uint8Array.fromBase64('", &module, "')", rest]);
    }
    Job::of("javascript", args).with_common(source.as_bytes())
}

fn loading_job(script: &str) -> Job {
    job(script, &[("load-code", "true")])
}

#[test]
fn the_api_behaves_as_the_standard_says() {
    let names = loading_job(API).text(b"names", "files");
    assert!(names.lines().count() > 10, "{names}");

    for compile in ["never", "always"] {
        let job = job(API, &[("load-code", "true"), ("compile", compile)]);
        assert_eq!(job.text(names.as_bytes(), "files"), names);
    }
}

#[test]
fn random_modules_do_what_they_do_in_wasmi_also_after_a_trap() {
    let script = format!(
        "const looker = new WebAssembly.Module(wat`{LOOKER}`);
         function map(line) {{
           const module = new WebAssembly.Module(Uint8Array.fromBase64(line));
           const guest = new WebAssembly.Instance(module).exports;
           const {{ start, f, look, seen }} = new WebAssembly.Instance(looker, {{ guest }}).exports;
           let cameBack = 0;
           try {{
             for (const call of [start, f]) call(), cameBack++;
           }} catch (error) {{
             if (!(error instanceof WebAssembly.RuntimeError)) throw error;
           }}
           look();
           const text = (...part) => new Uint8Array(...part).toBase64();
           return [cameBack, text(seen.buffer, 0, {SEEN_BYTES}), text(guest.memory.buffer)].join(' ');
         }}"
    );
    let count = if tests::is_full() { 400 } else { 40 };
    let runs = random_modules().filter_map(|one| Some((Trace::of(&one.bytes, None)?, one)));
    let (traces, modules): (Vec<_>, Vec<_>) = runs.take(count).unzip();

    let lines = modules.iter().map(|one| BASE64_STANDARD.encode(&one.bytes));
    let input = lines.collect::<Vec<_>>().join("\n");
    let output = loading_job(&script).text(input.as_bytes(), "lines:count=15");
    assert_eq!(output.lines().count(), count);

    for ((line, expected), module) in output.lines().zip(traces).zip(modules) {
        let [came_back, seen, memory] = line.split(' ').collect::<Vec<_>>().try_into().unwrap();
        let found = Trace {
            came_back: came_back.parse().unwrap(),
            seen: BASE64_STANDARD.decode(seen).unwrap(),
            memory: Digest::of(&BASE64_STANDARD.decode(memory).unwrap())
                .0
                .to_vec(),
            counters: None,
        };
        assert_eq!(found, expected, "module {}", module.number);
    }
}

#[test]
fn accesses_near_the_end_of_a_memory_trap_where_they_do_in_wasmi() {
    let count = if tests::is_full() { 1000 } else { 300 };
    let module = RandomAccesses::new(count);
    let text = module.text();
    let expected = module.run_in_wasmi();
    for end in ["true", "false"] {
        assert!(expected.iter().filter(|line| line.starts_with(end)).count() > 20);
    }

    let script = format!(
        "const module = new WebAssembly.Module(wat`{text}`);
         const map = () => Array.from({{ length: {count} }}, (_, number) => {{
           const {{ exports }} = new WebAssembly.Instance(module);
           try {{
             exports['f' + number]();
             return 'true ' + exports.digest();
           }} catch {{
             return 'false ' + exports.digest();
           }}
         }});"
    );
    let output = loading_job(&script).text(b"a", "files");
    assert_eq!(output.lines().count(), expected.len());
    for ((found, expected), function) in output.lines().zip(expected).zip(module.functions) {
        assert_eq!(found, expected, "{function}");
    }
}

#[test]
fn a_memory_grows_in_place_and_is_freed_with_its_instance() {
    // Three times 80 MiB, in steps of 4 MiB.
    let script = r#"
        const module = new WebAssembly.Module(wat`(module (memory 1)
          (func (export "grow") (result i32) (memory.grow (i32.const 64))))`);
        function map() {
          const { grow } = new WebAssembly.Instance(module).exports;
          return Array.from({ length: 20 }, grow).at(-1);
        }"#;
    let mut job = loading_job(script);
    job.local.limits.memory_pages = 100 * 16;
    assert_eq!(job.text(b"a\nb\nc", "files"), "1217\n".repeat(3));
}

#[test]
fn instances_and_equal_modules_do_not_load_code_again() {
    // A run may load 256 times.
    let script = r#"
        const bytes = wat`(module (func (export "seven") (result i32) (i32.const 7)))`;
        const seven = () => new WebAssembly.Instance(new WebAssembly.Module(bytes)).exports.seven();
        const map = () => Math.sumPrecise(Array.from({ length: 300 }, seven));"#;
    assert_eq!(loading_job(script).text(b"a", "files"), "2100\n");
}

#[test]
fn a_gap_that_a_module_takes_for_zero_is_refused() {
    let outcome = |function: &str| {
        let script = format!(
            r#"const module = new WebAssembly.Module(wat`(module (func (export "kelvin")
                 (param f64) (result f64) (f64.add (local.get 0) (f64.const 273))))`);
               const {{ kelvin }} = new WebAssembly.Instance(module).exports;
               const mapValue = ({{ temp }}) => {function};"#
        );
        let job = job(&script, &[("values", "json"), ("load-code", "true")]);
        job.run(b"{\"temp\":12}\n{\"temp\":null}\n", "files").1
    };

    let problem = outcome("kelvin(temp)").unwrap_err();
    assert!(problem.contains("\"temp\" is missing"), "{problem}");
    let careful = outcome("temp === null ? null : kelvin(temp)");
    assert_eq!(careful.unwrap(), b"285\nnull\n");
}

#[test]
fn the_end_of_fuel_or_stack_cannot_be_caught() {
    for (code, said) in [("(loop (br 0))", "fuel"), ("(call 0)", "trapped")] {
        let script = format!(
            r#"const module = new WebAssembly.Module(wat`(module (func (export "f") {code}))`);
               function map() {{ try {{ new WebAssembly.Instance(module).exports.f() }} catch {{}} }}"#
        );
        let mut job = loading_job(&script);
        job.local.limits.fuel = 300_000_000;
        let problem = job.run(b"a", "files").1.unwrap_err();
        assert!(problem.contains(said), "{problem}");
    }
}

#[test]
fn without_loading_no_module_is_valid_and_the_error_says_why() {
    let job = job(
        "const bytes = wat`(module)`;
         const map = (line) => line == 'validate' ? WebAssembly.validate(bytes) : WebAssembly.compile(bytes);",
        &[],
    );
    assert_eq!(job.text(b"validate", "files"), "false\n");
    assert_refused(job.run(b"compile", "files").1, "load-code=true");
}
