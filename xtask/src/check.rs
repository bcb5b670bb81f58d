//! `cargo xtask check`: the checks that take about a minute, for a change that is being made.
//! `cargo xtask test` runs all of them.

use crate::cargo;
use crate::javascript;
use crate::programs::WORKSPACE;
use crate::step::step;
use crate::test;
use anyhow::{Context as _, Result, ensure};
use std::process::Stdio;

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
    step("format", format)?;
    step("lints", || {
        let what = ["clippy", "--workspace", "--lib", "--bins", "--locked"];
        cargo::run(&[&what[..], &["--", "--deny", "warnings"]].concat())
    })?;
    step("unit tests, and rules for the files", || {
        let what = [
            "test",
            "--workspace",
            "--lib",
            "--test",
            "source",
            "--locked",
        ];
        let mut tests = cargo::command(&what);
        tests.env("PROPTEST_CASES", CASES).stdin(Stdio::null());
        tests.env("RUST_TEST_THREADS", test::threads().to_string());
        tests.args(["--", "--quiet"]);
        tests.args(SLOW.iter().flat_map(|name| ["--skip", name]));
        let status = tests.status().context("cannot start cargo")?;
        ensure!(status.success(), "the tests ended with {status}");
        Ok(())
    })
}

/// Whether all files are formatted.
pub(crate) fn format() -> Result<()> {
    cargo::run(&["fmt", "--all", "--check"])?;
    cargo::run(&["fmt", "--all", "--check", WORKSPACE])?;
    cargo::run(&["fmt", "--all", "--check", javascript::WORKSPACE])
}
