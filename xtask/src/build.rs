//! Everything that is built: the guest programs and the web part, then the binary that carries
//! them.

use crate::cargo::{self, Metadata};
use crate::programs::{self, Kernels};
use crate::step::step;
use crate::tools;
use crate::wasm_targets;
use crate::web::{self, Size};
use anyhow::{Error, Result};
use std::path::{Path, PathBuf};

/// `cargo xtask build`.
pub(crate) fn release() -> Result<()> {
    step("C compiler", tools::c_compiler)?;
    embed(Kernels::Without)?;
    // Not for `cargo install`: another compiler may make larger modules, which work as well.
    step("size of the pages", || {
        web::check_size(&embedded().join("web"))
    })?;
    step("manyhands, release", || {
        cargo::run(&["build", "--release", "--locked", "--package", "manyhands"])
    })
}

/// Builds everything for the demo. A release would take much longer, and the demo would not be much
/// faster: what computes in it is optimised in every profile (Cargo.toml).
pub(crate) fn trial(target: &Path) -> Result<PathBuf> {
    step("C compiler", tools::c_compiler)?;
    embed_programs(Kernels::Without)?;
    debug_pages(&embedded().join("web"))?;
    unoptimised_binary(target)
}

/// Builds `manyhands` with what is embedded now, and returns its file.
pub(crate) fn unoptimised_binary(target: &Path) -> Result<PathBuf> {
    step("manyhands", || {
        let mut build = cargo::command(&["build", "--locked", "--workspace", "--bin", "manyhands"]);
        // There are no examples, but asking for them enables the features of dev-dependencies (The
        // Cargo Book, "Feature resolver version 2"). Otherwise `cargo xtask test` would compile
        // tokio and everything above it again.
        build.arg("--examples");
        cargo::finish(cargo::compiled_once(build))
    })?;
    Ok(target.join(format!("debug/manyhands{}", std::env::consts::EXE_SUFFIX)))
}

/// The folder that the crate `bundle` embeds.
pub(crate) fn embedded() -> PathBuf {
    cargo::workspace().join("crates/bundle/embedded")
}

/// Builds everything that a release carries.
pub(crate) fn embed(kernels: Kernels) -> Result<()> {
    embed_programs(kernels)?;
    release_pages(&embedded().join("web"))
}

/// `cargo xtask release-pages`: the web part of a release, built into `folder`.
pub(crate) fn release_pages(folder: &Path) -> Result<()> {
    step("web part", || web::build(Size::Small, folder))
}

/// `cargo xtask debug-pages`: the web part of the demo, built into `folder`.
pub(crate) fn debug_pages(folder: &Path) -> Result<()> {
    step("web part", || web::build(Size::Unoptimised, folder))
}

/// `cargo xtask web`: the pages and the browser's workers.
pub(crate) fn web_part() -> Result<()> {
    add_wasm_targets()?;
    step("web part", || {
        web::build(Size::Quick, &embedded().join("web"))
    })
}

/// `cargo xtask programs`: the guest programs.
pub(crate) fn guest_programs() -> Result<()> {
    embed_programs(Kernels::With)
}

pub(crate) fn embed_programs(kernels: Kernels) -> Result<()> {
    add_wasm_targets()?;
    step("guest programs", || {
        let target = Metadata::of_workspace()?.target_directory()?;
        programs::build(&embedded().join("programs"), &target, kernels)
    })
}

pub(crate) fn add_wasm_targets() -> Result<()> {
    step("wasm targets", || {
        wasm_targets::install().map_err(Error::msg)
    })
}
