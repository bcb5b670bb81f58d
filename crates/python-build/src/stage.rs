//! Runs the stages of `programs/python/harness_stages.py` on this machine, in the sandbox.

use super::bytecode::FileStream;
use super::package_set::MANIFEST;
use anyhow::{Context as _, Result};
use bytes::Bytes;
use guest_runner::Engine;
use guest_runner::local_run::{LocalJob, LocalRunError, RunOver};
use shared::job::{ArgvMode, BASE_MEMORY_PAGES, Limits, MAX_FUEL};
use shared::program::manifest::{Manifest, Reduce};
use submitter::input_files::LocalFiles;
use terminal::console::Console;
use terminal::progress::file_bar;

#[derive(Debug)]
pub(super) struct Stage(LocalJob);

impl Stage {
    /// `module` is rewritten. `args` begin with the name of the stage.
    pub(super) fn new(engine: &Engine, module: &[u8], args: &[&str]) -> Result<Self> {
        let manifest = Manifest::parse(MANIFEST.as_bytes())?;
        let args = args.iter().map(|arg| arg.as_bytes().to_vec()).collect();
        Ok(Self(LocalJob {
            argv_mode: ArgvMode::Plain,
            reduce: Reduce::None,
            limits: Limits {
                fuel: MAX_FUEL,
                memory_pages: BASE_MEMORY_PAGES,
                output_bytes: u32::MAX,
                wall_ms: u32::MAX,
            },
            ..LocalJob::new(engine.clone(), engine.compile(module)?, &manifest, args)
        }))
    }

    /// Gives it a file system, with these files.
    pub(super) fn with_files(mut self, files: &[(String, Bytes)]) -> Result<Self> {
        let mut local = LocalFiles::default();
        for (name, bytes) in files {
            local.add_bytes(name.clone(), bytes.clone());
        }
        self.0.files = Some(local.hash(false, |_| {})?);
        Ok(self)
    }

    /// Runs it once, without input.
    pub(super) fn run(&self) -> Result<Vec<u8>, LocalRunError<RunOver>> {
        let mut output = Vec::new();
        let input = |feed: &mut dyn FnMut(_) -> _| feed(b"\n".to_vec());
        self.0.run(input, &mut output, &mut |_| {})?;
        Ok(output)
    }

    /// Runs it on each part, on all cores, and joins the outputs.
    pub(super) fn compile(&self, parts: Vec<FileStream>, console: &Console) -> Result<Vec<u8>> {
        let counts: Vec<usize> = parts.iter().map(|part| part.files().count()).collect();
        let bar = file_bar(console, "compiling", counts.iter().sum());
        let (mut counts, mut output) = (counts.into_iter(), Vec::new());
        let ran = self.0.run(
            |feed| parts.into_iter().map(Vec::from).try_for_each(feed),
            &mut output,
            &mut |_| bar.inc(counts.next().unwrap_or(0) as u64),
        );
        bar.finish_and_clear();
        ran.context("CPython cannot compile the files")?;
        Ok(output)
    }
}
