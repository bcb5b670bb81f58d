//! Reads what `cargo test` prints: how many tests passed, and why the others failed.

/// Lines of a panic's message that are repeated at the end, where a long log is read first.
const MESSAGE_LINES: usize = 6;
/// Longest such line, characters.
const LINE_LENGTH: usize = 400;

/// What the harnesses have reported so far.
#[derive(Debug, Default)]
pub(super) struct Report {
    passed: u64,
    panics: Vec<String>,
    /// Lines of the current panic that are still wanted.
    wanted: usize,
}

impl Report {
    /// Reads the next line.
    pub(super) fn read(&mut self, line: &str) {
        self.passed = self.passed.saturating_add(passed_in(line).unwrap_or(0));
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

    /// Number of tests that passed.
    pub(super) const fn passed(&self) -> u64 {
        self.passed
    }

    /// Test, place and beginning of the message of each panic.
    pub(super) fn panics(&self) -> String {
        self.panics.join("\n")
    }
}

/// The number in "test result: ok. 12 passed; 0 failed; …".
fn passed_in(line: &str) -> Option<u64> {
    let rest = line.strip_prefix("test result: ok. ")?;
    rest.split(' ').next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::Report;

    fn report_of(text: &str) -> Report {
        let mut report = Report::default();
        text.lines().for_each(|line| report.read(line));
        report
    }

    #[test]
    fn the_closing_line_of_each_harness_tells_how_many_tests_passed() {
        let report = report_of(
            "test a_test ... ok\n\
             test result: ok. 12 passed; 0 failed; 0 ignored; 0 measured; 3 filtered out\n\
             test result: ok. 1 passed; 0 failed; 0 ignored; 0 measured; 0 filtered out",
        );
        assert_eq!((report.passed(), report.panics().as_str()), (13, ""));
    }

    #[test]
    fn the_beginning_of_each_panic_is_kept() {
        let short = "thread 'one' (7) panicked at a.rs:1:5:\nit is wrong";
        let long = "thread 'two' (8) panicked at a.rs:9:5:\n1\n2\n3\n4\n5\n6";
        let report = report_of(&format!("a log\n{short}\n\nmore of it\n{long}\n7\n8"));
        assert_eq!(report.panics(), format!("{short}\n{long}"));
    }
}
