//! Builds a Cargo project for WASI. Rust's own library for it has a sound allocator, dlmalloc.

use anyhow::{Context as _, Result, bail, ensure};
use serde::Deserialize;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

const TARGET: &str = "wasm32-wasip1";
const SIMD: &str = "-Ctarget-feature=+simd128";
const NO_RUST: &str = "Rust is missing: install it from https://rustup.rs";

/// A line that cargo prints (Cargo Book, "External Tools").
#[derive(Debug, Deserialize)]
struct Message {
    executable: Option<PathBuf>,
}

/// Builds the project and returns the path of its module.
pub fn build(manifest: &Path, flags: &[String], rustflags: Option<&str>) -> Result<PathBuf> {
    // rustup and cargo look for the project's settings from the working directory upwards.
    let mut folder = std::path::absolute(manifest)?;
    folder.pop();
    check_target(&folder)?;
    let mut cargo = Command::new("cargo");
    cargo
        .current_dir(folder)
        .args(["build", "--release", "--target", TARGET])
        .arg("--message-format=json-render-diagnostics")
        .args(flags);
    // With RUSTFLAGS cargo ignores the flags of its settings (Cargo Book, `build.rustflags`).
    match rustflags {
        Some(own) => cargo.env("RUSTFLAGS", format!("{SIMD} {own}")),
        None => cargo.arg(format!("--config=target.{TARGET}.rustflags=['{SIMD}']")),
    };
    let built = cargo.stderr(Stdio::inherit()).output().context(NO_RUST)?;
    ensure!(built.status.success(), "cargo has failed: see above");
    let lines = built.stdout.split(|byte| *byte == b'\n');
    let modules = lines.filter_map(|line| serde_json::from_slice::<Message>(line).ok()?.executable);
    match modules.collect::<Vec<_>>().as_slice() {
        [module] => Ok(module.clone()),
        [] => bail!("the project has no binary: it needs a src/main.rs"),
        several => {
            let names = several.iter().filter_map(|path| path.file_stem()?.to_str());
            let mut names: Vec<_> = names.collect();
            names.sort_unstable();
            let names = names.join(", ");
            bail!("the project has the binaries {names}: choose one with -- --bin NAME")
        }
    }
}

fn check_target(project: &Path) -> Result<()> {
    let mut rustc = Command::new("rustc");
    rustc.args(["--print=target-libdir", "--target", TARGET]);
    let said = rustc.current_dir(project).output().context(NO_RUST)?;
    ensure!(
        Path::new(String::from_utf8_lossy(&said.stdout).trim()).is_dir(),
        "Rust for WASI is missing: rustup target add {TARGET}"
    );
    Ok(())
}
