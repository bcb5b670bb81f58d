//! Compiles `manyhands` for other systems: with MinGW-w64 for Windows, and with
//! zig for macOS and for old versions of glibc.

use crate::cargo::{self, Metadata, compiled_once};
use crate::{tools, wasm_targets};
use anyhow::{Context as _, Error, Result};
use clap::ValueEnum;
use clap::builder::PossibleValue;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The oldest glibc that the binaries for Linux run with, as in Debian 10 and RHEL 8.
const GLIBC: &str = "2.28";
/// The first macOS for Apple silicon.
const MACOS: &str = "11.0";
/// The frameworks of macOS that our dependencies use. Linking fails if one is missing here.
const FRAMEWORKS: [&str; 4] = ["CoreFoundation", "IOKit", "Security", "SystemConfiguration"];

/// An operating system on a kind of processor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum System {
    Windows,
    MacOs,
    LinuxX86,
    LinuxArm,
}

/// A profile of cargo.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Profile {
    Release,
    Test,
}

impl ValueEnum for System {
    fn value_variants<'a>() -> &'a [Self] {
        &[Self::Windows, Self::MacOs, Self::LinuxX86, Self::LinuxArm]
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        Some(PossibleValue::new(self.triple()))
    }
}

impl System {
    /// Its name as a target of rustc.
    pub(crate) const fn triple(self) -> &'static str {
        match self {
            Self::Windows => "x86_64-pc-windows-gnu",
            Self::MacOs => "aarch64-apple-darwin",
            Self::LinuxX86 => "x86_64-unknown-linux-gnu",
            Self::LinuxArm => "aarch64-unknown-linux-gnu",
        }
    }

    /// The platform tag of its wheel ("Platform compatibility tags" in Python's packaging guide).
    pub(crate) fn wheel_tag(self) -> String {
        let tag = match self {
            Self::Windows => "win_amd64".to_owned(),
            Self::MacOs => format!("macosx_{MACOS}_arm64"),
            Self::LinuxX86 => format!("manylinux_{GLIBC}_x86_64"),
            Self::LinuxArm => format!("manylinux_{GLIBC}_aarch64"),
        };
        tag.replace('.', "_")
    }

    pub(crate) const fn binary_name(self) -> &'static str {
        match self {
            Self::Windows => "manyhands.exe",
            Self::MacOs | Self::LinuxX86 | Self::LinuxArm => "manyhands",
        }
    }

    /// Installs Rust's standard library for this system, and a C compiler and linker. `target` is
    /// cargo's target directory.
    pub(crate) fn install_tools(self, target: &Path) -> Result<()> {
        wasm_targets::add(self.triple()).map_err(Error::msg)?;
        match self {
            Self::Windows => tools::cross::mingw(),
            Self::MacOs | Self::LinuxX86 | Self::LinuxArm => tools::cross::zigbuild(target),
        }
    }

    /// The file with the licences of the C runtime that the linker adds to the binary.
    pub(crate) fn runtime_licences(self, target: &Path) -> PathBuf {
        match self {
            Self::Windows => tools::cross::MINGW_LICENCES.into(),
            Self::MacOs | Self::LinuxX86 | Self::LinuxArm => tools::cross::zig_licence(target),
        }
    }

    /// Builds the binary with the programs and pages in `crates/bundle/embedded`, and returns its file.
    pub(crate) fn build(self, target: &Path, profile: Profile) -> Result<PathBuf> {
        let (flag, folder) = match profile {
            Profile::Release => ("--release", "release"),
            Profile::Test => ("--profile=test", "debug"),
        };
        let triple = self.triple();
        let (mut build, rustc_flags) = match self {
            Self::Windows => {
                let build = cargo::command(&["build", flag, "--target", triple]);
                (build, Vec::new())
            }
            Self::MacOs => (zigbuild(target, flag, triple)?, link_without_sdk(target)?),
            // With a version, zig links only the symbols that this glibc has.
            Self::LinuxX86 | Self::LinuxArm => {
                let build = zigbuild(target, flag, &format!("{triple}.{GLIBC}"))?;
                (build, Vec::new())
            }
        };
        // This replaces the user's flags: with `target-cpu=native`, other machines would crash.
        build.env("CARGO_ENCODED_RUSTFLAGS", rustc_flags.join("\u{1f}"));
        build.args(["--locked", "--package", "manyhands"]);
        cargo::finish(compiled_once(build))?;
        Ok(target.join(triple).join(folder).join(self.binary_name()))
    }
}

/// `cargo xtask cross-check`: lints the binary and xtask for Windows, and checks everything with its
/// tests for macOS.
pub(crate) fn check() -> Result<()> {
    let target = Metadata::of_workspace()?.target_directory()?;
    System::Windows.install_tools(&target)?;
    let packages = ["--package", "manyhands", "--package", "xtask"];
    let mut windows = cargo::linted(&["check", "--locked", "--target", System::Windows.triple()]);
    windows.args(packages);
    cargo::finish(compiled_once(windows))?;

    System::MacOs.install_tools(&target)?;
    for tests in ["--all-targets", "--test=end_to_end"] {
        // The same as `cargo check`, with zig as the C compiler of build scripts.
        let mut macos = Command::new(target.join(tools::BIN).join("cargo-zigbuild"));
        macos
            .current_dir(cargo::workspace())
            .env("MANYHANDS_EMBED_AS_IT_IS", "1")
            .args(["check", "--locked", "--workspace", tests])
            .args(["--target", System::MacOs.triple()]);
        use_zig(&mut macos, &target)?;
        cargo::finish(compiled_once(macos))?;
    }
    Ok(())
}

/// `cargo build` with zig as C compiler and linker.
fn zigbuild(target: &Path, profile_flag: &str, triple: &str) -> Result<Command> {
    let mut build = cargo::command(&["zigbuild", profile_flag, "--target", triple]);
    use_zig(&mut build, target)?;
    Ok(build)
}

/// cargo-zigbuild reads these variables in its src/zig/locate.rs and src/zig/wrapper.rs.
fn use_zig(command: &mut Command, target: &Path) -> Result<()> {
    let bin = target.join(tools::BIN);
    command
        .env("PATH", tools::path_with(&bin)?)
        .env("CARGO_ZIGBUILD_ZIG_COMMAND", bin.join("zig"))
        .env("MACOSX_DEPLOYMENT_TARGET", MACOS);
    Ok(())
}

/// Flags of rustc that link for macOS without Apple's SDK.
///
/// zig knows the C library, but no framework. Each gets a text-based stub with its path and no
/// symbols. So the binary loads the frameworks, and macOS looks up their symbols at run time.
fn link_without_sdk(target: &Path) -> Result<Vec<String>> {
    let stubs = target.join("tools/frameworks");
    for name in FRAMEWORKS {
        let folder = stubs.join(format!("{name}.framework"));
        let stub = format!(
            "--- !tapi-tbd\ntbd-version: 4\ntargets: [ arm64-macos ]\n\
             install-name: '/System/Library/Frameworks/{name}.framework/Versions/A/{name}'\n...\n"
        );
        fs::create_dir_all(&folder)
            .and_then(|()| fs::write(folder.join(format!("{name}.tbd")), stub))
            .with_context(|| format!("cannot fill {}", folder.display()))?;
    }
    let search = format!("-F{}", stubs.display());
    let args = [search.as_str(), "-undefined", "dynamic_lookup"];
    Ok(args.map(|arg| format!("-Clink-arg={arg}")).into())
}
