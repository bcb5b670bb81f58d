//! Lists the tests in test programs, and runs a selection of them.

use super::report::Report;
use super::suites::{self, Suite};
use crate::harness::Harness;
use anyhow::{Context as _, Result, ensure};
use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader};
use std::process::{Command, Stdio};

pub(super) struct Test<'a> {
    harness: &'a Harness,
    /// Its name within its test program.
    name: String,
    /// Its name among all tests.
    pub(super) path: String,
    pub(super) suite: Suite,
    /// The reason in its `#[ignore]`.
    pub(super) ignored: Option<String>,
}

/// The tests whose names contain `filter`, and all tests of a crate with that name.
pub(super) fn list<'a>(harnesses: &'a [Harness], filter: Option<&str>) -> Result<Vec<Test<'a>>> {
    let mut tests = Vec::new();
    for harness in harnesses {
        let filter = filter.filter(|filter| harness.name() != filter.replace('-', "_"));
        let filter = filter.unwrap_or_default();
        let mut reasons = ignored(harness, filter)?;
        for name in names(harness, &[filter])? {
            let ignored = reasons.remove(&name);
            if ignored
                .as_ref()
                .is_some_and(|reason| reason.starts_with("not a test"))
            {
                continue;
            }
            let path = suites::path_of(harness.name(), &name);
            let suite = suites::suite_of(harness.name(), &path)?;
            tests.push(Test {
                harness,
                name,
                path,
                suite,
                ignored,
            });
        }
    }
    Ok(tests)
}

/// Runs the programs of these tests in turn, even after one has failed. `tell` sets their variables.
pub(super) fn run(
    tests: &[&Test<'_>],
    tell: impl Fn(&mut Command) -> Result<()>,
    report: &mut Report,
) -> Result<()> {
    let mut failed = Vec::new();
    for batch in tests.chunk_by(|one, next| std::ptr::eq(one.harness, next.harness)) {
        let harness = batch.first().expect("chunks are not empty").harness;
        let (name, mut command) = (harness.name(), harness.command());
        command.args(["--include-ignored", "--exact"]);
        command.args(batch.iter().map(|test| &test.name));
        // libtest accepts unstable flags if this variable is set (`is_nightly` in its cli.rs).
        // For a compiler that a test starts, the value names no crate and so unlocks nothing.
        command.env("RUSTC_BOOTSTRAP", "no_crate");
        command.args(["-Zunstable-options", "--report-time"]);
        tell(&mut command)?;
        println!("tests of {name}:");
        let cannot = || format!("cannot run the tests of {name}");
        let mut child = command
            .stdout(Stdio::piped())
            .spawn()
            .with_context(cannot)?;
        let expected = report.passed() + batch.len();
        for line in BufReader::new(child.stdout.take().with_context(cannot)?).lines() {
            let line = line.with_context(cannot)?;
            println!("{line}");
            report.read(name, &line);
        }
        let status = child.wait().with_context(cannot)?;
        if !status.success() || report.passed() < expected {
            failed.push(format!("not all tests of {name} passed ({status})"));
        }
    }
    ensure!(failed.is_empty(), "{}", failed.join("; "));
    Ok(())
}

/// Names of the tests that these arguments choose.
fn names(harness: &Harness, args: &[&str]) -> Result<Vec<String>> {
    let text = ask(harness, "--list", args)?;
    let names = text.lines().filter_map(|line| line.strip_suffix(": test"));
    Ok(names.map(str::to_owned).collect())
}

/// The reasons of the ignored tests, by their names. A list has no reasons, but a run prints them.
fn ignored(harness: &Harness, filter: &str) -> Result<BTreeMap<String, String>> {
    let names = names(harness, &["--ignored", filter])?;
    // No test has an empty name. Without any name, all tests would run.
    let exact: Vec<&str> = names.iter().map(String::as_str).chain([""]).collect();
    let text = ask(harness, "--exact", &exact)?;
    let lines = text.lines().filter_map(|line| line.strip_prefix("test "));
    let pairs = lines.filter_map(|line| line.split_once(" ... ignored, "));
    Ok(pairs.map(|(name, why)| (name.into(), why.into())).collect())
}

fn ask(harness: &Harness, flag: &str, args: &[&str]) -> Result<String> {
    let cannot = || format!("cannot list the tests of {}", harness.name());
    let output = harness.command().arg(flag).args(args).output();
    let output = output.with_context(cannot)?;
    ensure!(output.status.success(), cannot());
    String::from_utf8(output.stdout).with_context(cannot)
}

#[cfg(test)]
mod tests {
    use super::{Report, ignored, list, run};
    use crate::harness::Harness;
    use crate::harness::tests::harness;

    fn own() -> [Harness; 1] {
        [harness(
            "xtask",
            std::env::current_exe().unwrap().to_str().unwrap(),
        )]
    }

    #[test]
    #[ignore = "not a test: another test finds it in the list"]
    fn a_filter_sample() {}

    #[test]
    fn a_filter_matches_parts_of_names_or_a_whole_crate_and_reasons_are_read() {
        let own = own();
        let count = |filter| list(&own, filter).unwrap().len();
        assert_eq!(count(Some("::a_filter_")), 1);
        assert_eq!(count(Some("no such test")), 0);
        assert!(count(None) > 2 && count(Some("xtask")) == count(None));
        let reasons: Vec<String> = ignored(&own[0], "::a_filter_")
            .unwrap()
            .into_values()
            .collect();
        assert_eq!(reasons, ["not a test: another test finds it in the list"]);
    }

    #[test]
    fn only_the_chosen_tests_run_and_one_that_does_not_run_is_a_failure() {
        let (own, mut report) = (own(), Report::default());
        let mut test = list(&own, Some("::a_filter_")).unwrap().remove(0);
        run(&[&test], |_| Ok(()), &mut report).unwrap();
        assert_eq!(report.passed(), 1);
        test.name.pop();
        assert!(run(&[&test], |_| Ok(()), &mut report).is_err());
    }
}
