//! The compiler gives what the interpreter gives. All volunteers would sign a mistake of it.

use crate::programs::job::Job;

const RANDOM_FUNCTIONS: &str = concat!(
    include_str!("compiler/grammar.js"),
    include_str!("compiler/source.js"),
    include_str!("compiler/values.js"),
    include_str!("compiler/world.js"),
    include_str!("compiler/describe.js"),
    include_str!("compiler/random_functions.js"),
);
const CHANGES: &str = concat!(
    include_str!("compiler/describe.js"),
    include_str!("compiler/changes.js"),
);

/// A job in the engine that volunteers prefer, which is much quicker here than wasmi.
fn job(script: &str, compile: &str) -> Job {
    let may_load = (compile != "never").to_string();
    let args = [("load-code", may_load.as_str()), ("compile", compile)];
    Job::of("javascript", &args).with_common(script.as_bytes())
}

/// Tasks of twenty lines stay below the 256 modules that a run may load.
fn assert_compiles_alike(script: &str, lines: &str) {
    let [interpreted, compiled] =
        ["never", "always"].map(|mode| job(script, mode).text(lines.as_bytes(), "lines:count=20"));

    assert_eq!(interpreted.lines().count(), lines.lines().count());
    for (interpreted, compiled) in interpreted.lines().zip(compiled.lines()) {
        assert_eq!(compiled, interpreted);
    }
    assert_eq!(compiled.len(), interpreted.len());
}

#[test]
fn random_functions_give_the_same_results_compiled() {
    let count = if tests::is_full() { 200 } else { 40 };
    let first = tests::seed() % 1_000_000 * count;
    let seeds: Vec<String> = (first..first + count)
        .map(|seed| format!("seed {seed}"))
        .collect();
    assert_compiles_alike(RANDOM_FUNCTIONS, &seeds.join("\n"));
}

#[test]
fn compiled_code_notices_what_changes_after_warming_up() {
    let names = job(CHANGES, "never").text(b"names", "files");
    assert!(names.lines().count() > 100, "{names}");
    assert_compiles_alike(CHANGES, &names);
}

fn with_fuel(script: &str, mode: &str, fuel: u64) -> Job {
    let mut job = job(script, mode);
    job.local.limits.fuel = fuel;
    job
}

#[test]
fn one_long_call_is_compiled_while_it_runs_and_again_after_a_wrong_guess() {
    // The sum passes 2^53 after 300,000 steps. Interpreting would take eight times this fuel.
    let script = "function map() {
        let sum = 0;
        for (let i = 0; i < 5e6; i++) sum += i * i;
        return sum;
    }";
    let fuel = 1_000_000_000;

    let compiled = with_fuel(script, "hot", fuel).text(b"a line", "files");
    assert_eq!(compiled, "41666654166732900000\n");
    let (_, interpreted) = with_fuel(script, "never", fuel).run(b"a line", "files");
    assert!(interpreted.unwrap_err().contains("fuel"));
}

#[test]
fn a_check_ends_a_compiled_loop_that_its_other_values_make_endless() {
    let script = "function map(line) {
        const stop = Date.now();
        for (let i = 0; i < 2e6 || stop > 0; i++);
        return line;
    }";
    assert_eq!(
        with_fuel(script, "hot", 10_000_000_000).text(b"a line", "files"),
        "a line\n"
    );
}

#[test]
fn a_function_that_keeps_leaving_its_code_is_interpreted_again() {
    // Interpreting takes 2.5 billion. An exit for each `finally` would take several times as much.
    let script = "function map() {
        let sum = 0;
        for (let i = 0; i < 1e6; i++) try { sum += i % 7 } finally { sum++ }
        return sum;
    }";
    assert_eq!(
        with_fuel(script, "hot", 4_000_000_000).text(b"a line", "files"),
        "3999997\n"
    );
}
