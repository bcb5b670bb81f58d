//! Local programs: .wasm files with their manifest, and the programs built into this binary.

use super::failure::{Exit, with_exit};
use super::small_file::read_at_most;
pub(super) use super::small_file::read_module;
use anyhow::Result;
use bundle::builtin::{self, BuiltIn};
use shared::guest::custom_sections::MAX_FILE_BYTES;
use shared::program::local::LocalProgram;
use std::path::Path;

/// Whether `program` is a file: names of programs have no dots and slashes.
pub(super) fn is_module_path(program: &str) -> bool {
    program.contains(['.', '/']) && !program.contains('@')
        || Path::new(program)
            .extension()
            .is_some_and(|extension| extension == "wasm")
}

/// The module of a file or a built-in program as it was built. Unlike a [`LocalProgram`], a large
/// one keeps its custom sections.
pub(super) fn original_module(program: &str) -> Option<Vec<u8>> {
    if is_module_path(program) {
        return read_at_most(Path::new(program), MAX_FILE_BYTES as u64, "").ok();
    }
    Some(builtin::built_in(program)?.module.into_owned())
}

/// The built-in program `name`, with what the rewriter finds in it.
pub(super) fn built_in_program(name: &str) -> Result<LocalProgram> {
    let found = find_built_in(name)?;
    let manifest = found.manifest.into_owned();
    Ok(LocalProgram::new(
        found.module.into_owned(),
        Some(manifest),
    )?)
}

/// The files of the built-in program `name`. The build has rewritten it already.
pub(super) fn find_built_in(name: &str) -> Result<BuiltIn> {
    builtin::built_in(name).ok_or_else(|| {
        let programs = builtin::built_ins().into_iter();
        let known: Vec<_> = programs.map(|program| program.name).collect();
        let hint = if known.is_empty() {
            builtin::MISSING.to_owned()
        } else {
            format!(
                "built-in programs: {}; or give a .wasm file",
                known.join(", ")
            )
        };

        let words = format!("there is no built-in program {name:?}; {hint}");
        with_exit(Exit::NotFound, words)
    })
}
