//! The scheduler of version 0.5.0 as a WebAssembly module, with which `doctor replay` replays the
//! event logs of all versions up to that one. The module is part of the repository, so that no
//! other build needs the history.

use crate::cargo::{self, Metadata};
use crate::step::step;
use crate::tools::succeed;
use crate::{compat, programs};
use anyhow::{Context as _, Result, ensure};
use std::path::Path;
use std::process::Command;

/// Version 0.5.0.
const COMMIT: &str = "2883652b";
const TARGET: &str = "wasm32-unknown-unknown";
const PATCH: &str = "xtask/src/frozen_scheduler/wasm32.patch";
const MODULE: &str = "manyhands/src/servers/replay/scheduler-0.5.0.wasm";

/// The stack is that of a main thread on Linux, where version 0.5.0 replayed logs.
const BUILD: &str = "rustc --locked --package scheduler --crate-type cdylib --profile wasm \
    --config profile.wasm.opt-level=3 --config profile.wasm.strip=true \
    -- -C link-arg=-zstack-size=8388608";

/// `cargo xtask frozen-scheduler`: builds the module and puts it where the binary embeds it.
pub(crate) fn replace_module() -> Result<()> {
    let target = Metadata::of_workspace()?.target_directory()?;
    let folder = target.join("frozen-scheduler");
    let source = folder.join("source");
    step("source of version 0.5.0", || unpack(&folder, &source))?;
    step("the scheduler of version 0.5.0", || {
        let mut build = cargo::command(&BUILD.split(' ').collect::<Vec<_>>());
        build
            .current_dir(&source)
            .env("RUSTUP_TOOLCHAIN", compat::RELEASED_TOOLCHAIN)
            .env("CARGO_BUILD_TARGET", TARGET)
            .env("CARGO_TARGET_DIR", &folder)
            .env("CARGO_INCREMENTAL", "0")
            .env("CARGO_ENCODED_RUSTFLAGS", programs::flags(&source)?);
        cargo::finish(build)
    })?;
    let module = folder.join(TARGET).join("wasm/scheduler.wasm");
    programs::lay(&module, &cargo::workspace().join(MODULE))
}

/// Puts the patched commit into `source`, which lies in `folder`.
fn unpack(folder: &Path, source: &Path) -> Result<()> {
    ensure!(
        compat::has_commit(COMMIT)?,
        "this clone does not have the released commit {COMMIT}: get the whole history with `git fetch --unshallow`"
    );
    if source.exists() {
        let removed = std::fs::remove_dir_all(source);
        removed.with_context(|| format!("cannot remove {}", source.display()))?;
    }
    compat::unpack_commit(source, COMMIT)?;
    // Inside a clone, git would silently ignore paths outside the current folder (git-apply(1)).
    let mut apply = Command::new("git");
    apply
        .current_dir(source)
        .env("GIT_CEILING_DIRECTORIES", folder)
        .arg("apply")
        .arg(cargo::workspace().join(PATCH));
    succeed(&mut apply)
}
