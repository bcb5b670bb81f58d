//! Reads what test programs print: how many tests passed, why the others did not, and how long each
//! took.

use super::cpu_time;
use super::suites::Suite;
use std::collections::BTreeMap;
use std::time::Instant;

/// Lines of a panic's message that are repeated at the end, where a long log is read first.
const MESSAGE_LINES: usize = 6;
/// Longest such line, characters.
const LINE_LENGTH: usize = 400;

/// What the harnesses have reported so far.
#[derive(Debug, Default)]
pub(super) struct Report {
    passed: usize,
    failed: usize,
    /// A line for each suite that ran, and for each part that `--resume` left out.
    parts: Vec<String>,
    /// Number of tests in each suite that were not chosen.
    left_out: BTreeMap<Suite, usize>,
    /// Number of skipped tests for each reason.
    skipped: BTreeMap<String, usize>,
    panics: Vec<String>,
    /// Lines of the current panic that are still wanted.
    wanted: usize,
    /// Seconds and name of each test that ran.
    times: Vec<(f64, String)>,
}

impl Report {
    /// Reads the next line of the test program `harness`.
    pub(super) fn read(&mut self, harness: &str, line: &str) {
        if let Some((test, seconds)) = time_in(line) {
            self.times.push((seconds, format!("{harness}::{test}")));
        }
        if let Some((passed, failed)) = counts_in(line) {
            self.passed += passed;
            self.failed += failed;
        }
        if line.starts_with("thread '") && line.contains(" panicked at ") {
            self.wanted = 1 + MESSAGE_LINES;
        } else if line.is_empty() {
            self.wanted = 0;
        }
        if self.wanted > 0 {
            self.wanted -= 1;
            self.panics.push(line.chars().take(LINE_LENGTH).collect());
        }
    }

    /// Counts a test that cannot run here.
    pub(super) fn skip(&mut self, reason: &str) {
        *self.skipped.entry(reason.to_owned()).or_default() += 1;
    }

    /// Counts a test that was not chosen.
    pub(super) fn leave_out(&mut self, suite: Suite) {
        *self.left_out.entry(suite).or_default() += 1;
    }

    /// Notes that `--resume` has left out a part.
    pub(super) fn passed_before(&mut self, part: &str) {
        self.parts
            .push(format!("{part:<8} passed earlier on this commit"));
    }

    /// Runs the tests of a suite, and notes their number and time.
    pub(super) fn measure<T>(&mut self, suite: Suite, run: impl FnOnce(&mut Self) -> T) -> T {
        let (passed, failed) = (self.passed, self.failed);
        let (started, cpu) = (Instant::now(), cpu_time::seconds());
        let result = run(self);
        let cpu = cpu.and_then(|before| cpu_time::seconds()?.checked_sub(before));
        let line = format!(
            "{:<8} {:>4} passed, {} failed in {:>4} s{}",
            suite.name(),
            self.passed - passed,
            self.failed - failed,
            started.elapsed().as_secs(),
            cpu.map_or_default(|cpu| format!(", CPU time {cpu:>4} s"))
        );
        eprintln!("{line}");
        self.parts.push(line);
        result
    }

    /// The last lines of a run: each suite, the totals, and the suites that did not run.
    pub(super) fn summary(&self) -> String {
        let (passed, failed) = (self.passed, self.failed);
        let skipped: usize = self.skipped.values().sum();
        let mut total = vec![format!(
            "tests: {passed} passed, {failed} failed, {skipped} skipped"
        )];
        let reasons = self.skipped.iter();
        total.extend(reasons.map(|(reason, count)| format!("({count}: {reason})")));
        let mut lines = self.parts.clone();
        lines.push(total.join(" "));
        if !self.left_out.is_empty() {
            let counts = self.left_out.iter();
            let counts: Vec<_> = counts
                .map(|(suite, count)| format!("{} ({count})", suite.name()))
                .collect();
            lines.push(format!("Tests not run, by suite: {}", counts.join(", ")));
            lines.push(
                "Run a suite with `cargo xtask test --suite NAME`, or all with `--full`.".into(),
            );
        }
        lines.join("\n")
    }

    /// One line for each test with its time, the slowest first.
    pub(super) fn times(&self) -> Vec<String> {
        let mut times = Vec::from_iter(&self.times);
        times.sort_by(|one, other| other.0.total_cmp(&one.0));
        let line = |(seconds, test): &(f64, String)| format!("{seconds:>7.1} s  {test}");
        times.into_iter().map(line).collect()
    }

    /// Number of tests that passed.
    pub(super) const fn passed(&self) -> usize {
        self.passed
    }

    /// Test, place and beginning of the message of each panic.
    pub(super) fn panics(&self) -> String {
        self.panics.join("\n")
    }
}

/// The first two numbers in "test result: ok. 12 passed; 0 failed; …".
fn counts_in(line: &str) -> Option<(usize, usize)> {
    let words = line.strip_prefix("test result: ")?.split(' ');
    let mut numbers = words.filter_map(|word| word.parse().ok());
    Some((numbers.next()?, numbers.next()?))
}

/// The name and the seconds in "test a::b ... ok <1.250s>".
fn time_in(line: &str) -> Option<(&str, f64)> {
    let (test, result) = line.strip_prefix("test ")?.split_once(" ... ")?;
    let (_, seconds) = result.strip_suffix("s>")?.rsplit_once('<')?;
    Some((test, seconds.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::{Report, Suite};

    fn report_of(text: &str) -> Report {
        let mut report = Report::default();
        text.lines().for_each(|line| report.read("unit", line));
        report
    }

    #[test]
    fn the_closing_line_of_each_harness_tells_how_many_tests_passed() {
        let mut report = report_of(
            "test a_test ... ok\n\
             test result: ok. 12 passed; 0 failed; 0 ignored; 0 measured; 3 filtered out\n\
             test result: FAILED. 1 passed; 2 failed; 0 ignored; 0 measured; 0 filtered out",
        );
        assert_eq!((report.passed(), report.panics().as_str()), (13, ""));
        for reason in ["needs b", "needs a", "needs b"] {
            report.skip(reason);
        }
        let summary = "tests: 13 passed, 2 failed, 3 skipped (1: needs a) (2: needs b)";
        assert_eq!(report.summary(), summary);
        for suite in [Suite::Tools, Suite::Browser, Suite::Tools] {
            report.leave_out(suite);
        }
        let left_out = "Tests not run, by suite: browser (1), tools (2)";
        assert_eq!(report.summary().lines().nth(1), Some(left_out));
    }

    #[test]
    fn tests_are_listed_by_their_time() {
        let report = report_of(
            "test quick ... ok <0.210s>\n\
             test a::slow ... FAILED <12.000s>\n\
             test left_out ... ignored, slow",
        );
        let times = ["   12.0 s  unit::a::slow", "    0.2 s  unit::quick"];
        assert_eq!(report.times(), times);
    }

    #[test]
    fn the_beginning_of_each_panic_is_kept() {
        let short = "thread 'one' (7) panicked at a.rs:1:5:\nit is wrong";
        let long = "thread 'two' (8) panicked at a.rs:9:5:\n1\n2\n3\n4\n5\n6";
        let report = report_of(&format!("a log\n{short}\n\nmore of it\n{long}\n7\n8"));
        assert_eq!(report.panics(), format!("{short}\n{long}"));
    }
}
