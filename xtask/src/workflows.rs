//! Checks the workflows in `.github/workflows`, which run only on GitHub.

use crate::cargo::workspace;
use crate::tools;
use anyhow::Result;
use std::path::Path;
use std::process::Command;

/// Runs actionlint. `target` is cargo's target directory.
pub(crate) fn lint(target: &Path) -> Result<()> {
    tools::servers::actionlint(target)?;
    let mut actionlint = Command::new("actionlint");
    actionlint
        .current_dir(workspace())
        .env("PATH", tools::path_with(&target.join(tools::BIN))?);
    tools::succeed(&mut actionlint)
}
