//! Everything that is built: the guest programs and the web part, then the binary that carries
//! them.

use crate::cargo;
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
    let folder = embedded();
    embed(&folder)?;
    // Not for `cargo install`: another compiler may make larger modules, which work as well.
    step("size of the pages", || web::check_size(&folder.join("web")))?;
    step("manyhands, release", || {
        cargo::run(&["build", "--release", "--locked", "--package", "manyhands"])
    })
}

/// Builds everything for the demo. A release would take much longer, and the demo would not be much
/// faster: what computes in it is optimised in every profile (Cargo.toml).
pub(crate) fn trial() -> Result<()> {
    step("C compiler", tools::c_compiler)?;
    programs_into(&embedded(), Kernels::Without)?;
    step("web part", || {
        web::build(Size::Unoptimised, &embedded().join("web"))
    })?;
    step("manyhands", || {
        let build = cargo::command(&["build", "--locked", "--workspace", "--bin", "manyhands"]);
        cargo::finish(cargo::compiled_once(build))
    })
}

/// The folder that the crate `bundle` embeds.
pub(crate) fn embedded() -> PathBuf {
    cargo::workspace().join("bundle/embedded")
}

/// `cargo xtask embed`: everything that the binary carries, built into `folder`.
pub(crate) fn embed(folder: &Path) -> Result<()> {
    programs_into(folder, Kernels::With)?;
    step("web part", || web::build(Size::Small, &folder.join("web")))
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
    programs_into(&embedded(), Kernels::With)
}

fn programs_into(folder: &Path, kernels: Kernels) -> Result<()> {
    add_wasm_targets()?;
    step("guest programs", || {
        programs::build(&folder.join("programs"), kernels)
    })
}

pub(crate) fn add_wasm_targets() -> Result<()> {
    step("wasm targets", || {
        wasm_targets::install().map_err(Error::msg)
    })
}
