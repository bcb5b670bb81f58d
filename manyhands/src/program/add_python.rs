//! `program add-python`: publishes a program that runs functions in Python.

use super::add::publish_with_notes;
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::engine_args::EngineArgs;
use crate::module_file::read_module;
use crate::python_args::PythonArgs;
use anyhow::{Context as _, Result};
use clap::Args;
use python_build::choice::with_fallback;
use python_build::linking::Linking;
use python_build::local;
use python_build::package_set::PackageSet;
use python_build::packages::Requirements;
use serde_json::json;
use shared::program::PYTHON;
use std::path::PathBuf;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands program add-python\n  \
    manyhands program add-python --with scipy --with pandas\n  \
    manyhands program add-python --local";

#[derive(Debug, Clone, Args)]
pub(crate) struct AddPythonArgs {
    /// Publish a Python that includes this package, so that submitters do not have to download and
    /// link it; can be repeated
    #[arg(long, value_name = "PACKAGE")]
    with: Vec<String>,
    /// Same as --with numpy
    #[arg(long)]
    numpy: bool,
    #[command(flatten)]
    python: PythonArgs,
    /// Keep it on this machine for `program run`, without publishing it
    #[arg(long)]
    local: bool,
    /// Same as --wheels DIR
    #[arg(long, value_name = "DIR")]
    sources: Option<PathBuf>,
    #[command(flatten)]
    engine: EngineArgs,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl AddPythonArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        // First, so that nothing is linked in vain.
        let session = if self.local {
            None
        } else {
            Some(self.coordinator.connect_to_post(console).await?)
        };
        let (args, own_console) = (self.clone(), console.clone());
        let making = tokio::task::spawn_blocking(move || args.make(&own_console));
        let (set, file) = making.await.context("making the program has panicked")??;
        if let Some(session) = session {
            let program = read_module(&file, None)?;
            return publish_with_notes(&program, Some(set.notes()?), &session, false).await;
        }
        console.say("Now `program run --function FILE.py` works on this machine.");
        let print = self.coordinator.print();
        if print.is_json() {
            print.show(&json!({ "file": file }), String::new)?;
        }
        Ok(())
    }

    /// Returns the set and the file of its program. Blocks.
    fn make(&self, console: &Console) -> Result<(PackageSet, PathBuf)> {
        let data = self.coordinator.data_directory()?;
        let mut requirements = Requirements::default();
        requirements.packages.clone_from(&self.with);
        requirements
            .packages
            .extend(self.numpy.then(|| "numpy".to_owned()));
        let mut options = self.python.clone();
        let given = self.sources.as_ref();
        options
            .wheels
            .extend(given.map(|folder| folder.display().to_string()));
        let sources = options.sources(&self.engine, console)?;
        with_fallback(options.python, &requirements, true, &sources, |set, _| {
            let packaged = local::packaged().filter(|_| set.name() == PYTHON && given.is_none());
            let linking = Linking {
                set: &set,
                sources: &sources,
            };
            let file = packaged.map_or_else(|| local::keep(linking, &data), Ok)?;
            Ok((set, file))
        })
    }
}
