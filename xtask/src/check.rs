//! `cargo xtask check`: the checks that take under a minute, for a change that is being made.
//! `cargo xtask test --full` runs all of them.

use crate::cargo;
use crate::harness;
use crate::javascript;
use crate::programs::WORKSPACE;
use crate::step::step;
use crate::test;
use anyhow::Result;

/// Random cases of each property; in `cargo xtask test` 256.
const CASES: &str = "16";
/// Parts of the names of tests that take two thirds of the time of all unit tests.
const SLOW: [&str; 6] = [
    "tests::hostile::",
    "tests::oracle::",
    "tests::defence::",
    "bundle::tests::",
    "what_reads_as_a_proof",
    "whatever_reads_as_a_policy",
];

/// Runs all steps.
pub(crate) fn run() -> Result<()> {
    let seed = test::seed()?;
    step("format", format)?;
    step("lints", || {
        let what = ["clippy", "--workspace", "--lib", "--bins", "--locked"];
        cargo::run(&[&what[..], &["--", "--deny", "warnings"]].concat())
    })?;
    step(
        &format!("unit tests and rules for the files, {seed}"),
        || {
            let what = [
                "test",
                "--workspace",
                "--lib",
                "--test",
                "source",
                "--locked",
            ];
            harness::run_all(&harness::build(cargo::command(&what))?, |tests| {
                tests.env("PROPTEST_CASES", CASES).arg("--quiet");
                test::prepare(tests);
                tests.args(SLOW.iter().flat_map(|name| ["--skip", name]));
            })
        },
    )
}

/// Whether all files are formatted.
pub(crate) fn format() -> Result<()> {
    cargo::run(&["fmt", "--all", "--check"])?;
    cargo::run(&["fmt", "--all", "--check", WORKSPACE])?;
    cargo::run(&["fmt", "--all", "--check", javascript::WORKSPACE])
}
