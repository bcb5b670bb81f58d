//! `program build --run`: runs a tool's own build with our toolchain in front of the search path,
//! and with settings that keep Autotools, CMake, Meson and pkg-config away from this machine's
//! libraries.

use super::c_runtime::{Runtime, boinc};
use super::configure_script::BUILD_PROCESS;
use super::driver::{BUILT_IN_LIBRARIES, HOW_TO_BUILD_A_LIBRARY, MISSING_LIST, prefix};
use super::launcher::{quoted, script, write_executable};
use super::work_unit;
use super::zig::Zig;
use anyhow::{Context as _, Result, bail};
use platform::private_file;
use std::fs;
use std::path::Path;
use std::process::Command;

/// Files for the build systems, with their paths in the runtime's folder.
const SETTINGS: [(&str, &str); 4] = [
    ("config.site", include_str!("settings/config.site")),
    ("toolchain.cmake", include_str!("settings/toolchain.cmake")),
    ("meson.ini", include_str!("settings/meson.ini")),
    ("lib/pkgconfig/zlib.pc", include_str!("settings/zlib.pc")),
];
const MESON: &str = include_str!("settings/meson.sh");
/// Variables that name tools. They have no folder, which Make would split at its spaces. Some
/// scripts, such as that of CaDiCaL, optimise less for a compiler that is not called gcc or g++.
const TOOLS: [(&str, &str); 7] = [
    ("CC", "gcc"),
    ("CXX", "g++"),
    ("AR", "ar"),
    ("RANLIB", "ranlib"),
    ("STRIP", "strip"),
    ("CC_FOR_BUILD", "cc"),
    ("CXX_FOR_BUILD", "c++"),
];
/// Variables that would lead to this machine's compiler, headers or libraries.
const NATIVE_VARIABLES: [&str; 8] = [
    "CPP",
    "CXXCPP",
    "CPATH",
    "C_INCLUDE_PATH",
    "CPLUS_INCLUDE_PATH",
    "LIBRARY_PATH",
    "PKG_CONFIG_PATH",
    "CMAKE_PREFIX_PATH",
];
/// Checks also look for many files that a build does not need. The last ones are most likely the
/// reason for its failure.
const MISSING_SHOWN: usize = 3;

/// Runs a shell command in the current folder. `data` is absolute.
pub fn run(command: &str, work_unit: Option<&str>, zig: Zig, data: &Path) -> Result<()> {
    let runtime = Runtime::unpack(zig, data)?;
    let (folder, prefix) = (runtime.folder(), prefix(data));
    let written = write_toolchain(&runtime, data);
    written.with_context(|| format!("cannot write {}", folder.display()))?;
    runtime.unlock()?;
    let native_path = std::env::var_os("PATH").unwrap_or_default();
    let path = std::iter::once(folder.join("bin")).chain(std::env::split_paths(&native_path));
    let packages = [
        prefix.join("lib/pkgconfig"),
        prefix.join("share/pkgconfig"),
        folder.join("lib/pkgconfig"),
    ];
    let missing = tempfile::NamedTempFile::new()?;
    let mut shell = Command::new("sh");
    for name in NATIVE_VARIABLES {
        shell.env_remove(name);
    }
    shell
        .args(["-c", command])
        .envs(TOOLS)
        .env_remove(work_unit::VARIABLE)
        .envs(work_unit.map(|name| (work_unit::VARIABLE, name)))
        .env("MANYHANDS_BOINC", folder.join(boinc::FOLDER))
        .env("PATH", std::env::join_paths(path)?)
        .env("MANYHANDS_NATIVE_PATH", &native_path)
        .env("MANYHANDS_PREFIX", &prefix)
        .env(BUILD_PROCESS, std::process::id().to_string())
        .env(MISSING_LIST, missing.path())
        .env("CONFIG_SITE", folder.join("config.site"))
        .env("CMAKE_TOOLCHAIN_FILE", folder.join("toolchain.cmake"))
        .env("PKG_CONFIG_LIBDIR", std::env::join_paths(packages)?);
    let status = shell.status().context("cannot start sh")?;
    if !status.success() {
        let missing = last_missing(&fs::read_to_string(missing.path())?);
        bail!("the build has failed ({status}): see above.\n{missing} {HOW_TO_BUILD_A_LIBRARY}");
    }
    Ok(())
}

/// Writes the tools and settings into the runtime's folder. Their paths stay the same from one
/// build to the next, because build systems remember them.
fn write_toolchain(runtime: &Runtime, data: &Path) -> Result<()> {
    let (folder, zig) = (runtime.folder(), quoted(&runtime.zig().binary)?);
    let prefix = prefix(data).display().to_string();
    let (manyhands, data) = (quoted(&std::env::current_exe()?)?, quoted(data)?);
    let driver = format!("exec {manyhands} toolchain --zig {zig} --data {data}");
    let tools = [
        ("cc gcc clang", format!(r#"{driver} -- "$@""#)),
        ("c++ g++ clang++", format!(r#"{driver} --cpp -- "$@""#)),
        ("ar gcc-ar llvm-ar", format!(r#"exec {zig} ar "$@""#)),
        (
            "ranlib gcc-ranlib llvm-ranlib",
            format!(r#"exec {zig} ranlib "$@""#),
        ),
        // A module has only the names of its functions to lose, and crashes are reported with them.
        ("strip llvm-strip", "exit 0".to_owned()),
        ("meson", MESON.to_owned()),
    ];
    private_file::make_folder(&folder.join("bin"))?;
    for (names, commands) in tools {
        let script = script(&commands);
        for path in names.split(' ').map(|name| folder.join("bin").join(name)) {
            if !has_text(&path, &script) {
                // Another build may be using the old one.
                let new = path.with_extension("new");
                write_executable(&new, script.as_bytes())?;
                fs::rename(new, path)?;
            }
        }
    }
    let zlib = fs::read_to_string(folder.join("include/zlib.h"))?;
    let version = zlib.split_once("#define ZLIB_VERSION \"");
    let version = version.and_then(|(_, rest)| rest.split('"').next());
    let version = version.context("zlib.h has no version")?;
    // CMake looks for the file of a library. These are empty archives.
    let libraries = BUILT_IN_LIBRARIES.map(|name| format!("lib/lib{name}.a"));
    let libraries = libraries
        .into_iter()
        .chain(boinc::ARCHIVES.map(str::to_owned));
    let libraries = libraries.map(|name| (name, "!<arch>\n"));
    let settings = SETTINGS.map(|(name, text)| (name.to_owned(), text));
    for (name, text) in settings.into_iter().chain(libraries) {
        let text = text.replace("@PREFIX@", &prefix);
        let text = text.replace("@ZLIB_VERSION@", version);
        if !has_text(&folder.join(&name), &text) {
            private_file::replace(&folder.join(name), text.as_bytes())?;
        }
    }
    Ok(())
}

fn has_text(path: &Path, text: &str) -> bool {
    fs::read(path).is_ok_and(|bytes| bytes == text.as_bytes())
}

/// A sentence about the list of libraries and headers that the compiler did not find.
fn last_missing(list: &str) -> String {
    let mut names = Vec::new();
    for name in list.lines().rev() {
        if names.len() < MISSING_SHOWN && !names.contains(&name) {
            names.push(name);
        }
    }
    if names.is_empty() {
        return "Does it report a missing library?".to_owned();
    }
    format!(
        "It may need what it last looked for and did not find: {}.",
        names.join(", ")
    )
}
