//! Remembers which parts of `--full` have passed on the current commit, for `--resume`.

use crate::cargo::workspace;
use anyhow::{Context as _, Result};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// A folder with a file for each part that has passed. The file names the commit and the settings.
pub(super) struct Passed {
    folder: PathBuf,
    commit: Option<String>,
    settings: String,
}

impl Passed {
    /// `commit` is the one being tested, if any. `settings` are all options that change the tests.
    pub(super) fn new(target: &Path, commit: Option<String>, settings: String) -> Self {
        Self {
            folder: target.join("passed-suites"),
            commit,
            settings,
        }
    }

    fn mark(&self) -> Option<String> {
        Some(format!("{} {}\n", self.commit.as_ref()?, self.settings))
    }

    pub(super) fn contains(&self, part: &str) -> bool {
        fs::read_to_string(self.folder.join(part)).is_ok_and(|mark| Some(mark) == self.mark())
    }

    /// Records that a part has passed, unless the files have changed since the run began.
    pub(super) fn add(&self, part: &str, commit_now: Option<&str>) -> Result<()> {
        let mark = self.mark().filter(|_| commit_now == self.commit.as_deref());
        self.write(part, &mark.unwrap_or_default())
    }

    pub(super) fn remove(&self, part: &str) -> Result<()> {
        self.write(part, "")
    }

    fn write(&self, part: &str, mark: &str) -> Result<()> {
        fs::create_dir_all(&self.folder)
            .and_then(|()| fs::write(self.folder.join(part), mark))
            .with_context(|| format!("cannot write into {}", self.folder.display()))
    }
}

/// The commit that is checked out. `None` if there are uncommitted changes, or without git.
pub(super) fn clean_commit() -> Option<String> {
    let git = |args: &[&str]| {
        let output = Command::new("git")
            .current_dir(workspace())
            .args(args)
            .output();
        let output = output.ok().filter(|output| output.status.success())?;
        Some(String::from_utf8_lossy(&output.stdout).trim().to_owned())
    };
    git(&["status", "--porcelain", "--untracked-files=normal"]).filter(String::is_empty)?;
    git(&["rev-parse", "HEAD"])
}

#[cfg(test)]
mod tests {
    use super::Passed;

    #[test]
    fn a_part_counts_as_passed_only_on_the_same_commit_with_the_same_settings() {
        let target = tempfile::tempdir().unwrap();
        let run = |commit: Option<&str>, seed: &str| {
            Passed::new(target.path(), commit.map(str::to_owned), seed.to_owned())
        };
        let first = run(Some("a"), "1");
        first.add("core", Some("a")).unwrap();
        assert!(run(Some("a"), "1").contains("core") && !first.contains("tools"));
        for other in [run(Some("b"), "1"), run(Some("a"), "2"), run(None, "1")] {
            assert!(!other.contains("core"));
        }
        first.remove("core").unwrap();
        assert!(!first.contains("core"), "it has failed since");
        first.add("core", None).unwrap();
        assert!(!first.contains("core"), "a file was edited during the run");
        let uncommitted = run(None, "1");
        uncommitted.add("core", None).unwrap();
        assert!(!uncommitted.contains("core"));
    }
}
