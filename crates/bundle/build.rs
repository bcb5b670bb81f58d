//! Chooses the folder whose pages and programs are embedded, and rewrites the programs.
//!
//! `cargo xtask` fills `embedded` before it builds the binary. If that is empty, plain cargo makes
//! them here. A release build such as `cargo install` also does so whenever their sources have
//! changed. Other builds do not, so that `cargo check` stays quick while you edit.

#[path = "../../xtask/src/programs.rs"]
#[expect(dead_code, reason = "xtask uses the rest")]
mod programs;
#[path = "../../xtask/src/wasm_targets.rs"]
mod wasm_targets;

use guest_abi::rewrite::rewrite;
use programs::Kernels;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::SystemTime;
use std::{env, fs, io};

/// `cargo xtask` sets this variable: embed what there is, even if it is nothing.
const AS_IT_IS: &str = "MANYHANDS_EMBED_AS_IT_IS";

/// Without the pages, neither xtask nor the web part is compiled.
const HAS_PAGES: bool = cfg!(feature = "pages");

/// What pages and programs are made of, as paths in the workspace.
const SOURCES: [&str; 12] = [
    "Cargo.lock",
    "Cargo.toml",
    "browser-worker",
    "crates/guest-abi",
    "crates/page-protocol",
    "programs",
    "shared",
    "crates/submitter",
    "crates/submitter-core",
    "crates/private-sums",
    "web-ui",
    "xtask",
];

fn main() -> ExitCode {
    match write_structs() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            println!("cargo::error={error}");
            ExitCode::FAILURE
        }
    }
}

/// Writes the structs that embed the files. `rust-embed` takes only a literal as the folder.
fn write_structs() -> Result<(), String> {
    let output = directory("OUT_DIR")?;
    let folder = folder(&output)?;
    let programs = folder.join("programs");
    let rewritten = output.join("rewritten");
    rewrite_programs(&programs, &rewritten)?;
    let embed = |name: &str, folder: &Path| {
        // As a string literal of Rust.
        let folder = folder.to_string_lossy();
        format!(
            "#[derive(rust_embed::Embed)]\n#[folder = {folder:?}]\n#[allow_missing = true]\n\
             pub(crate) struct {name};\n"
        )
    };
    let mut structs = vec![embed("Programs", &programs), embed("Rewritten", &rewritten)];
    if HAS_PAGES {
        let web = output.join("web");
        if web.exists() {
            fs::remove_dir_all(&web).map_err(at(&web))?;
        }
        copy_smallest_forms(&folder.join("web"), &web).map_err(at(&web))?;
        structs.push(embed("Web", &web));
    }
    let file = output.join("files.rs");
    fs::write(&file, structs.concat()).map_err(at(&file))
}

/// Rewrites each program in the folder `programs` into `NAME.wasm` in the folder `rewritten`, so
/// that new servers need not do it. Cargo runs this script again when the rewriter or what it
/// depends on has changed. So the result is always what the binary itself would make.
fn rewrite_programs(programs: &Path, rewritten: &Path) -> Result<(), String> {
    // It may have programs that were removed or renamed.
    if rewritten.exists() {
        fs::remove_dir_all(rewritten).map_err(at(rewritten))?;
    }
    fs::create_dir_all(rewritten).map_err(at(rewritten))?;
    // Without programs there may be no folder either.
    let Ok(folders) = fs::read_dir(programs) else {
        return Ok(());
    };
    for folder in folders {
        let folder = folder.map_err(at(programs))?;
        let original = folder.path().join("program.wasm");
        if !original.is_file() {
            continue;
        }
        let module = fs::read(&original).map_err(at(&original))?;
        let made = rewrite(&module).map_err(|error| format!("{}: {error}", original.display()))?;
        let file = rewritten.join(folder.file_name()).with_extension("wasm");
        fs::write(&file, made.module).map_err(at(&file))?;
    }
    Ok(())
}

/// Copies a folder without the files that it also has in compressed form.
fn copy_smallest_forms(from: &Path, to: &Path) -> io::Result<()> {
    if !from.exists() {
        return Ok(());
    }
    fs::create_dir(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let (path, copy) = (entry.path(), to.join(entry.file_name()));
        if path.is_dir() {
            copy_smallest_forms(&path, &copy)?;
        } else if !path.with_added_extension("br").exists() {
            fs::copy(path, copy)?;
        }
    }
    Ok(())
}

/// Puts the path in front of an error.
fn at(path: &Path) -> impl Fn(io::Error) -> String {
    move |error| format!("{}: {error}", path.display())
}

fn directory(variable: &str) -> Result<PathBuf, String> {
    let directory = env::var_os(variable).map(PathBuf::from);
    directory.ok_or_else(|| format!("cargo has not set {variable}"))
}

/// Returns a folder with `programs` and `web`, and tells cargo when to choose again.
fn folder(output: &Path) -> Result<PathBuf, String> {
    println!("cargo::rerun-if-changed=embedded");
    let package = directory("CARGO_MANIFEST_DIR")?;
    let embedded = package.join("embedded");
    println!("cargo::rerun-if-env-changed={AS_IT_IS}");
    if env::var_os(AS_IT_IS).is_some() {
        return Ok(embedded);
    }
    let is_release = env::var_os("PROFILE").is_some_and(|profile| profile == "release");
    if !is_release {
        if is_newer_than(&embedded, None) {
            return Ok(embedded);
        }
        return build(output, "debug-pages");
    }
    for source in SOURCES {
        println!("cargo::rerun-if-changed=../../{source}");
    }
    // After an update of the checkout, the files of an earlier build are older than their sources.
    let sources = SOURCES.iter().map(|source| cargo::workspace().join(source));
    let changed = sources.filter_map(|source| last_change(&source)).max();
    if is_newer_than(&embedded, changed) {
        return Ok(embedded);
    }
    build(output, "release-pages")
}

/// Whether there are pages and programs, and they are newer than the time `changed`.
fn is_newer_than(embedded: &Path, changed: Option<SystemTime>) -> bool {
    let is_newer = |part| last_change(&embedded.join(part)) > changed;
    is_newer("programs") && (!HAS_PAGES || is_newer("web"))
}

/// Time of a file, or of the newest file in a folder. `None` if there is none.
fn last_change(path: &Path) -> Option<SystemTime> {
    let about = fs::metadata(path).ok()?;
    if !about.is_dir() {
        return about.modified().ok();
    }
    let entries = fs::read_dir(path).ok()?.flatten();
    let entries = entries.filter(|entry| {
        let name = entry.file_name();
        // `.gitkeep` is in every clone, and `target` has only build output.
        name != ".gitkeep" && name != "target"
    });
    entries.filter_map(|entry| last_change(&entry.path())).max()
}

/// Makes programs and pages. All output goes below `output`: the checkout may be read-only, and this
/// cargo holds the lock of its own target directory. `pages_task` is the task of xtask that makes the
/// pages.
fn build(output: &Path, pages_task: &str) -> Result<PathBuf, String> {
    wasm_targets::install()?;
    let (embedded, target) = (output.join("embedded"), output.join("target"));
    programs::build(&embedded.join("programs"), &target, Kernels::Without)
        .map_err(|error| format!("cannot build the programs: {error:#}"))?;
    if !HAS_PAGES {
        return Ok(embedded);
    }
    let status = cargo::command(&["run", "--locked", "--package", "xtask", "--", pages_task])
        .arg(embedded.join("web"))
        .env("CARGO_TARGET_DIR", target)
        .status()
        .map_err(|error| format!("cannot start cargo: {error}"))?;
    if status.success() {
        return Ok(embedded);
    }
    Err(format!(
        "cannot build the pages ({status}): the reason is in the output above"
    ))
}

/// Takes the place of xtask's module of this name, which `programs` uses.
mod cargo {
    use std::path::Path;
    use std::process::Command;
    use std::{env, io};

    pub(crate) fn workspace() -> &'static Path {
        let package = Path::new(env!("CARGO_MANIFEST_DIR"));
        package
            .ancestors()
            .nth(2)
            .expect("this crate is in crates/")
    }

    pub(crate) fn command(args: &[&str]) -> Command {
        let mut command = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
        command
            .current_dir(workspace())
            .args(args)
            // Flags and target of the binary are wrong for wasm and for xtask.
            .env("CARGO_ENCODED_RUSTFLAGS", "")
            .env_remove("CARGO_BUILD_TARGET")
            // `cargo clippy` sets it.
            .env_remove("RUSTC_WORKSPACE_WRAPPER")
            // Cargo reads instructions from stdout.
            .stdout(io::stderr());
        command
    }
}
