//! Builds the Rust examples of docs/programs with the commands that the pages show. The
//! tests in `tests/end_to_end/tools/guides.rs` run the other commands.

mod guide;

use crate::cargo;
use anyhow::{Context as _, Result, ensure};
use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

/// Writes the files of each example into a folder of its own below `root`, and runs its commands of
/// cargo there.
pub(crate) fn build(root: &Path) -> Result<()> {
    let page = guide::read(cargo::workspace()).context("cannot read docs/programs")?;
    for heading in guide::headings_with_commands(&page) {
        let folder = root.join(guide::folder_name(heading));
        build_example(&guide::blocks(&page, heading), &folder)
            .with_context(|| format!("docs/programs, {heading}"))?;
    }
    Ok(())
}

fn build_example(blocks: &[guide::Block], folder: &Path) -> Result<()> {
    let cannot = || format!("cannot write into {}", folder.display());
    fs::create_dir_all(folder).with_context(cannot)?;
    for block in blocks {
        block.write_into(folder).with_context(cannot)?;
        if block.kind == "sh" {
            let mut commands = block.text.lines().filter(|line| guide::runs_cargo(line));
            commands.try_for_each(|command| run(command, folder))?;
        }
    }
    Ok(())
}

fn run(command: &str, folder: &Path) -> Result<()> {
    let status = Command::new("sh")
        .args(["-c", command])
        .current_dir(folder)
        // The page names files in the example's own `target`.
        .env_remove("CARGO_TARGET_DIR")
        .stdin(Stdio::null())
        .status()
        .context("cannot start a shell")?;
    ensure!(status.success(), "`{command}` ended with {status}");
    Ok(())
}
