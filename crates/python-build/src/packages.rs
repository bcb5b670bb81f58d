//! The packages of a function in Python. Native ones are linked into its program. Pure ones travel
//! among the job's files, as bytecode.

use super::bytecode::FileStream;
use super::release::Release;
use super::resolver::Resolver;
use super::size;
use super::sources::{Sources, Wheel};
use super::stage::Stage;
use anyhow::Result;
use bytes::Bytes;
use guest_runner::{Engine, ProcessSettings};
use shared::ids::Digest;
use shared::program::notes::PythonSet;
use std::collections::BTreeSet;
use std::path::PathBuf;
use terminal::console::Console;
use terminal::event::Code;

/// Folder of the job's files in which `harness_packages.py` looks for packages.
pub const FOLDER: &str = "site-packages";

/// What the user asks for.
#[derive(Debug, Clone, Default)]
pub struct Requirements {
    /// Such as `simpy>=4` (PEP 508), or paths.
    pub packages: Vec<String>,
    pub files: Vec<PathBuf>,
    /// Whether to refuse packages that must be built, which runs their code outside the sandbox.
    pub only_wheels: bool,
    /// The full names of the modules that the function and the user's own modules import.
    pub imports: BTreeSet<String>,
}

/// The packages that meet some requirements.
#[derive(Debug, Clone)]
pub struct Resolution {
    /// What goes into the program, sorted by name. Empty if all packages are pure.
    pub linked: Vec<Wheel>,
    /// What goes among the job's files.
    pub packages: Option<Packages>,
}

/// Installed packages, with their sources.
#[derive(Debug, Clone)]
pub struct Packages {
    sources: FileStream,
    cache: PathBuf,
}

impl Requirements {
    pub fn is_empty(&self) -> bool {
        self.packages.is_empty() && self.files.is_empty()
    }

    /// The index of the smallest set that has all the native packages needed, and the remaining
    /// pure packages. `None` if no set fits, or if no native package is needed. Of two sets of one
    /// size, it takes the first.
    pub fn in_sets(
        &self,
        sets: &[PythonSet],
        sources: &Sources,
    ) -> Result<Option<(usize, Option<Packages>)>> {
        Ok(Resolver::new(self, sources)?.in_sets(sets))
    }

    /// With `all_inside`, pure packages are linked too.
    pub fn resolve(
        &self,
        release: Release,
        all_inside: bool,
        sources: &Sources,
    ) -> Result<Resolution> {
        Resolver::new(self, sources)?.resolve(release, all_inside)
    }
}

impl Packages {
    /// `None` without files: a list may be empty, or name only packages for other systems.
    pub(super) fn of(sources: FileStream, cache: PathBuf) -> Option<Self> {
        let has_files = sources.files().next().is_some();
        has_files.then_some(Self { sources, cache })
    }

    /// The job's files for a program with this rewritten module. Blocks.
    pub fn compile(
        &self,
        module: &[u8],
        engine: &ProcessSettings,
        console: &Console,
    ) -> Result<Vec<(String, Bytes)>> {
        size::check_job_files(&self.sources)?;
        let (program, sources) = (Digest::of(module), self.sources.digest());
        let name = Digest::of(&[program.0, sources.0].concat());
        let path = self.cache.join(format!("{name}.bytecode"));
        let compiled = if let Some(compiled) = FileStream::read(&path) {
            compiled
        } else {
            console.report(
                Code::State,
                "Compiling the packages, once for these versions…",
            );
            let engine = Engine::in_processes(engine.clone())?;
            let stage = Stage::new(&engine, module, &["compile"])?;
            let compiled = FileStream::from(stage.compile(self.sources.parts(true), console)?);
            compiled.write(&path)?;
            compiled
        };
        let files = compiled.files();
        Ok(files
            .map(|(name, content)| (format!("{FOLDER}/{name}"), content))
            .collect())
    }
}
