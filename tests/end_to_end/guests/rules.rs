//! Tests of `shared` and the other crates without I/O, built for wasm32-wasip1 and run as guests. So
//! the rules and vectors hold in wasm too, and large programs run in our sandbox.

use guest_runner::{Engine, EngineChoice, RunEnd, RunSpec};
use shared::guest::rewrite::rewrite;
use shared::ids::{Digest, JobSeed};
use shared::job::{Limits, MAX_FUEL};
use shared::vote::outcome::Outcome;
use std::path::PathBuf;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::guest_case::{Answer, Case};

/// Runs the test program with `args` and returns its outcome and what it printed.
fn run(module: &[u8], args: &[&str]) -> (Outcome, String) {
    // Interpreting it meanwhile would take longer than compiling it first.
    let engine = Engine::with(EngineChoice::Jit).expect("this machine may compile guests");
    let rewritten = rewrite(module).expect("the test program is a valid guest");
    let program = engine
        .compile(&rewritten.module)
        .expect("what was rewritten can be run");
    let words = ["program"]
        .iter()
        .chain(args)
        .map(|arg| arg.as_bytes().to_vec())
        .collect();
    let limits = Limits {
        fuel: MAX_FUEL,
        memory_pages: 16_384,
        wall_ms: 600_000,
        ..Limits::default()
    };
    // In wasm, proptest reads no variables (its `contextualize_config`) and asks WASI for a seed.
    let seed = JobSeed(Digest::of(&tests::seed().to_be_bytes()).0);
    let spec = RunSpec::task(words, Vec::new(), seed, 0, &limits);
    match engine.run(&program, spec) {
        RunEnd::Finished {
            outcome,
            output,
            stderr_tail,
            ..
        } => {
            let text = String::from_utf8_lossy(&output) + String::from_utf8_lossy(&stderr_tail);
            (outcome, text.into_owned())
        }
        RunEnd::Unable(reason) => panic!("the guest was ended: {reason:?}"),
    }
}

/// The test program of `private-sums`, or the others.
fn programs(of_sums: bool) -> Vec<PathBuf> {
    let all = tests::prepared("MANYHANDS_WASM_TESTS");
    let is_of_sums = |path: &PathBuf| {
        path.file_name()
            .unwrap()
            .to_string_lossy()
            .starts_with("private_sums")
    };
    std::env::split_paths(&all)
        .filter(|path| is_of_sums(path) == of_sums)
        .collect()
}

#[test]
fn the_vectors_of_prio_pass_in_a_browser_too() {
    let mut case = Case::new("private-sums", &std::fs::read(&programs(true)[0]).unwrap());
    case.argv = ["program", "--test-threads=1", "vectors"]
        .map(Vec::from)
        .to_vec();
    case.common = Some(private_sums::fixture::vectors().to_string().into_bytes());
    (case.fuel, case.memory_pages) = (MAX_FUEL, 4_096);
    let printed = case.output();
    let text = String::from_utf8_lossy(&printed);
    assert!(text.contains("test result: ok. 3 passed"), "{text}");

    let (cluster, browser) = (Cluster::start(&[]), Browser::start());
    browser.open(&cluster.url());
    let answer = browser.runs_guests(&[case]).remove(0);
    assert!(
        matches!(&answer, Answer::Finished(outcome, _) if outcome.output_sha256 == Digest::of(&printed)),
        "{answer:?}"
    );
}

#[test]
fn the_tests_of_the_rules_pass_in_wasm_under_our_own_wasi() {
    let mut said = String::new();
    for module in programs(false) {
        let module = std::fs::read(module).expect("the program that cargo built");
        // A failed test aborts the program: what it says must already be on stderr.
        let (outcome, text) = run(&module, &["--test-threads=1", "--nocapture"]);
        println!("{text}");
        assert_eq!((outcome.status.words(), outcome.code), ("ok", 0), "{text}");
        let summary = text
            .lines()
            .find(|line| line.starts_with("test result: ok."));
        let summary = summary.expect("the harness reports its result");
        assert!(summary.contains(" 0 failed; 0 ignored;"), "{summary}");
        said.push_str(&text);
    }
    for name in [
        "job::split::tests::",
        "vectors::entries::",
        "vectors::ledger::",
        "vectors::notes::",
        "vote::cert::tests::",
        "module_check::tests::",
        "wasi::",
    ] {
        assert!(
            said.contains(&format!("test {name}")),
            "no test of {name} ran in wasm"
        );
    }
}
