//! The runtime of the Python programs. It is written in C, and its module is part of the
//! repository, so that users need no compiler.

use crate::cargo::{Metadata, workspace};
use crate::step::step;
use crate::tools;
use crate::tools::succeed;
use anyhow::{Result, ensure};
use std::fs;
use std::path::Path;
use std::process::Command;

const SOURCES: &str = "programs/python/runtime";
const MODULE: &str = "programs/python/runtime.wasm";
/// A side module for Emscripten, without its headers.
const COMPILE: &str = "clang --target=wasm32-emscripten -std=c23 -O2 -fPIC -fvisibility=hidden \
    -mbulk-memory -nostdinc -ffreestanding -Wall -Werror -c";
const LINK: &str = "wasm-ld -shared -Bsymbolic --experimental-pic --strip-all \
    --unresolved-symbols=import-dynamic";

/// `cargo xtask python-runtime`: builds the module and puts it beside its sources.
pub(crate) fn replace() -> Result<()> {
    let target = Metadata::of_workspace()?.target_directory()?;
    step("zig and esbuild", || tools::compilers(&target))?;
    let module = step("the runtime of Python", || build(&target))?;
    Ok(fs::write(workspace().join(MODULE), module)?)
}

/// The pinned zig makes the same bytes everywhere.
pub(crate) fn check(target: &Path) -> Result<()> {
    ensure!(
        build(target)? == fs::read(workspace().join(MODULE))?,
        "{MODULE} is not made of its sources: run cargo xtask python-runtime"
    );
    Ok(())
}

fn build(target: &Path) -> Result<Vec<u8>> {
    let (sources, folder) = (workspace().join(SOURCES), target.join("python-runtime"));
    fs::create_dir_all(&folder)?;
    let zig = |flags: &str| {
        let mut command = Command::new(target.join(tools::BIN).join("zig"));
        command.args(flags.split_whitespace()).current_dir(&sources);
        command
    };
    let mut objects = Vec::new();
    for entry in fs::read_dir(&sources)? {
        let name = entry?.file_name();
        if Path::new(&name).extension() == Some("c".as_ref()) {
            let object = folder.join(&name).with_extension("o");
            succeed(zig(COMPILE).arg(&name).arg("-o").arg(&object))?;
            objects.push(object);
        }
    }
    objects.sort();
    let module = folder.join("runtime.wasm");
    succeed(zig(LINK).args(objects).arg("-o").arg(&module))?;
    Ok(fs::read(module)?)
}
