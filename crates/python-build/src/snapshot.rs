//! The memory of a program after it has imported a function's packages. It is a file of the job,
//! from which each task starts.

use super::cache::get_or_make;
use super::stage::Stage;
use anyhow::Result;
use bytes::Bytes;
use guest_runner::{Engine, ProcessSettings};
use shared::ids::Digest;
use std::path::Path;
use terminal::console::Console;
use terminal::event::Code;

/// `programs/python/runtime/start.c` looks for it.
pub const SNAPSHOT: &str = "site-packages/.snapshot";

/// Takes it with this rewritten module and these files of packages. Blocks.
pub fn take(
    module: &[u8],
    (imports, packages): (&[&str], &[(String, Bytes)]),
    (cache, engine): (&Path, &ProcessSettings),
    console: &Console,
) -> Result<(String, Bytes)> {
    let imports = format!("modules={}", imports.join(" "));
    let files = packages
        .iter()
        .map(|(name, bytes)| (name, Digest::of(bytes)));
    let files: Vec<_> = files.collect();
    let key = format!("snapshot {} {imports} {files:?}", Digest::of(module));
    let memory = get_or_make(cache, &key, || {
        console.report(
            Code::State,
            "Importing the packages once, so that tasks start quickly…",
        );
        let engine = Engine::in_processes(engine.clone())?;
        let stage = Stage::new(&engine, module, &["snapshot", &imports])?;
        Ok(stage.with_files(packages)?.run()?)
    })?;
    Ok((SNAPSHOT.to_owned(), memory.into()))
}
