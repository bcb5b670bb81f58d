//! Flags of `cargo xtask test`.

use super::suites::Suite;
use crate::step::step;
use crate::tools;
use anyhow::Result;
use clap::{ArgGroup, Args, ValueEnum};
use std::path::Path;
use std::process::Command;

#[derive(Debug, Args)]
#[command(group(ArgGroup::new("suites").args(["suite", "full", "ci"])))]
#[command(group(ArgGroup::new("resumable").args(["suite", "full"])))]
pub(crate) struct TestArgs {
    /// Of the chosen suites, run only the tests whose names contain this, or those of the crate
    /// with this name.
    pub(super) filter: Option<String>,
    /// Run this suite, after installing what it needs. Can be repeated.
    #[arg(long, value_enum, value_name = "NAME", value_delimiter = ',')]
    suite: Vec<Suite>,
    /// Run all suites, the lints and the demos.
    #[arg(long)]
    full: bool,
    /// With --full or --suite: leave out the parts that have passed on this commit.
    #[arg(long, requires = "resumable", conflicts_with_all = ["filter", "ci"])]
    pub(super) resume: bool,
    /// Run what CI runs: the core tests, the lints, the demos and .ci/main-paths.txt.
    #[arg(long, conflicts_with = "filter")]
    pub(super) ci: bool,
    /// The kinds of browsers in which jobs run, and programs must end as natively.
    #[arg(long, value_enum, default_value_t = Engines::Chromium, requires_if("all", "suites"))]
    pub(super) engines: Engines,
}

impl TestArgs {
    /// Whether no flag chooses suites. The core tests then run on the demo's build.
    pub(super) const fn is_default(&self) -> bool {
        !self.full && !self.ci && self.suite.is_empty()
    }

    pub(super) fn has_suite(&self, suite: Suite) -> bool {
        if self.is_default() {
            return suite == Suite::Core;
        }
        self.full || self.ci || self.suite.contains(&suite)
    }

    pub(super) const fn has_lints_and_demos(&self) -> bool {
        (self.full || self.ci) && self.filter.is_none()
    }

    /// Whether each chosen suite runs exactly as it does in `--full`.
    pub(super) const fn has_whole_suites(&self) -> bool {
        !self.is_default() && !self.ci && self.filter.is_none()
    }
}

/// Kinds of browsers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum Engines {
    /// Chromium alone.
    Chromium,
    /// Chromium, Firefox and WebKit.
    All,
}

impl Engines {
    /// Installs what is missing of them.
    pub(crate) fn install(self, target: &Path) -> Result<()> {
        step("Chromium", tools::chromium)?;
        if self == Self::All {
            step("Firefox", || tools::firefox(target))?;
            step("WebKit", tools::webkit)?;
        }
        Ok(())
    }

    /// Tells a command which browsers it is to drive, and where the installed tools are.
    pub(crate) fn tell(self, command: &mut Command, target: &Path) -> Result<()> {
        if self == Self::All {
            command.env("MANYHANDS_ENGINES", "chromium,firefox,webkit");
        }
        command.env("PATH", tools::path_with(&target.join(tools::BIN))?);
        Ok(())
    }
}
