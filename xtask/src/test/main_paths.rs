//! The tests of the named suites that CI runs: the main path of each feature.

use super::suites::is_within;
use anyhow::{Result, ensure};

const LIST: &str = include_str!("../../../.ci/main-paths.txt");

/// Paths of tests and of folders.
pub(super) fn all() -> impl Iterator<Item = &'static str> {
    LIST.lines()
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
}

pub(super) fn contains(test: &str) -> bool {
    all().any(|line| is_within(test, line))
}

/// Fails if a line matches none of these tests. Otherwise a renamed test would drop out of CI.
pub(super) fn check(tests: &[&str]) -> Result<()> {
    let is_unused = |line: &&str| !tests.iter().any(|test| is_within(test, line));
    let unused: Vec<&str> = all().filter(is_unused).collect();
    ensure!(
        unused.is_empty(),
        ".ci/main-paths.txt names tests that do not exist: {}",
        unused.join(", ")
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::{all, check};

    #[test]
    fn a_line_without_a_test_is_an_error() {
        let mut tests: Vec<&str> = all().collect();
        check(&tests).unwrap();
        let gone = tests.pop().unwrap();
        assert!(check(&tests).unwrap_err().to_string().ends_with(gone));
    }
}
