//! Finds out which ignored tests this machine can run. It tries each right, because root in a
//! container lacks some.

use crate::step::step;
use crate::tools::{runs, servers};
use anyhow::Result;
use std::fs;
use std::path::Path;
use std::sync::OnceLock;

/// Whether a test with this reason in its `#[ignore]` can run. `target` is cargo's target directory.
pub(super) fn can_run(reason: &str, target: &Path) -> bool {
    let probe = target.join(format!("probe-{}", std::process::id()));
    let path = &*probe.to_string_lossy();
    let is_possible = match reason {
        "needs the right to mount" => {
            fs::create_dir(path).is_ok()
                && runs("mount", &["-t", "tmpfs", "tmpfs", path])
                && runs("umount", &["--lazy", path])
        }
        // The numbers of /dev/null (null(4)).
        "needs the right to make devices" => {
            runs("mknod", &[path, "c", "1", "3"]) && fs::write(path, "probe").is_ok()
        }
        #[cfg(target_os = "linux")]
        "needs Landlock" => has_landlock(),
        "needs micromamba, for MinIO and nginx" => {
            static HAS: OnceLock<bool> = OnceLock::new();
            *HAS.get_or_init(|| installs("MinIO and nginx", || servers::minio_and_nginx(target)))
        }
        "needs promtool, from Debian" => installs("promtool", || servers::promtool(target)),
        // Plain `cargo test` lacks the programs and pages that this command builds.
        _ => reason.contains(": cargo xtask test"),
    };
    let _ = fs::remove_dir(path).or_else(|_| fs::remove_file(path));
    is_possible
}

fn installs(name: &str, install: impl FnOnce() -> Result<()>) -> bool {
    let tell = |error: &anyhow::Error| eprintln!("the tests with {name} are skipped: {error:#}");
    step(name, install).inspect_err(tell).is_ok()
}

/// A hard requirement that the kernel does not meet is an error (`CompatLevel` of landlock).
#[cfg(target_os = "linux")]
fn has_landlock() -> bool {
    use landlock::{AccessFs, CompatLevel, Compatible as _, Ruleset, RulesetAttr as _};
    let rules = Ruleset::default().set_compatibility(CompatLevel::HardRequirement);
    let rules = rules.handle_access(AccessFs::Execute);
    rules.and_then(Ruleset::create).is_ok()
}
