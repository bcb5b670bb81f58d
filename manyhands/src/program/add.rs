//! `program add`: checks a module or a selection policy on this machine, then publishes it.

use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, Session};
use crate::failure::{Exit, usage, with_exit};
use crate::module_file::read_module;
use crate::print::plain;
use crate::selection_policy::file::PolicyFile;
use anyhow::{Context as _, Result};
use clap::Args;
use shared::api::programs::ProgramView;
use shared::program::AD_HOC_VERSION;
use shared::program::local::LocalProgram;
use shared::program::notes::Notes;
use shared::selection::PolicyManifest;
use std::path::{Path, PathBuf};
use submitter::publication::{annotate, publish};

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands program add wordcount.wasm --manifest wordcount.json\n  \
    manyhands program add solver.wasm --manifest solver.json --notes notes.json\n  \
    manyhands program add tool.wasm --ad-hoc\n  \
    manyhands program add --policy lab.js --name lab --version 1.0.0 --summary \"Prefers large machines\"";

#[derive(Debug, Args)]
pub(crate) struct AddArgs {
    /// Module, built for wasm32-wasip1
    #[arg(required_unless_present = "policy")]
    module: Option<PathBuf>,
    /// Program manifest [default: the module's custom section `manyhands`]
    #[arg(long, value_name = "FILE")]
    manifest: Option<PathBuf>,
    /// JSON file with notes on the program, such as {"success_exit_codes": [10, 20]}; they replace
    /// the notes of a published version
    #[arg(long, value_name = "FILE")]
    notes: Option<PathBuf>,
    /// Publish under a generated name (x- followed by 8 hex digits) instead of the manifest's name;
    /// a module without a manifest is run as a command-line tool
    #[arg(long)]
    ad_hoc: bool,
    #[command(flatten)]
    selection: PolicyArgs,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
#[command(next_help_heading = "Selection policy")]
struct PolicyArgs {
    /// Publish this .js, .mjs or .wasm file as a policy for `job submit --policy`, instead of a
    /// program; needs --name, --version and --summary. Everybody can read the file
    #[arg(
        long,
        value_name = "FILE",
        conflicts_with_all = ["module", "manifest", "notes", "ad_hoc"]
    )]
    policy: Option<PathBuf>,
    /// Name of the policy
    #[arg(long, conflicts_with = "module")]
    name: Option<String>,
    /// Its version, such as 1.0.0; a published version never changes
    #[arg(long, conflicts_with = "module")]
    version: Option<String>,
    /// One sentence that says which volunteers it prefers
    #[arg(long, value_name = "TEXT", conflicts_with = "module")]
    summary: Option<String>,
}

impl AddArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let Some(module) = &self.module else {
            return Box::pin(self.add_policy(console)).await;
        };
        let program = read_module(module, self.manifest.as_deref())?;
        if program.is_plain_tool && !self.ad_hoc {
            let module = module.display();
            return Err(usage(format!(
                "{module} contains no program manifest: give one with --manifest FILE, or publish it as a plain tool with --ad-hoc"
            )));
        }
        let notes = self.notes.as_deref().map(read_notes).transpose()?;
        let session = self.coordinator.connect_to_post(console).await?;
        publish_with_notes(&program, notes, &session, self.ad_hoc).await
    }

    async fn add_policy(&self, console: &Console) -> Result<()> {
        let PolicyArgs {
            policy: Some(path),
            name: Some(name),
            version: Some(version),
            summary: Some(summary),
        } = &self.selection
        else {
            return Err(usage("--policy needs --name, --version and --summary"));
        };
        if version == AD_HOC_VERSION {
            return Err(usage(
                "version 0.0.0 is for generated names; choose a higher one, such as 1.0.0",
            ));
        }
        let file = PolicyFile::read(path, console)?;
        let manifest = PolicyManifest {
            name: name.clone(),
            version: version.clone(),
            summary: summary.clone(),
            ..file.ad_hoc_manifest()
        };
        file.check(&manifest)?;
        let session = self.coordinator.connect_to_post(console).await?;
        let view = file.publish(&session.client, &manifest).await?;
        show_published(view, None, &session).await
    }
}

/// Publishes a program and its notes, and prints its name.
pub(super) async fn publish_with_notes(
    program: &LocalProgram,
    notes: Option<Vec<u8>>,
    session: &Session,
    ad_hoc: bool,
) -> Result<()> {
    let view = publish(program, &session.client, ad_hoc).await?;
    show_published(view, notes, session).await
}

/// Adds the notes to a publication and prints its name. Fails if it was withdrawn.
async fn show_published(
    mut view: ProgramView,
    notes: Option<Vec<u8>>,
    session: &Session,
) -> Result<()> {
    if let Some(reason) = &view.withdrawn {
        let (name, version) = (&view.name, &view.version);
        let words = format!(
            "{name}@{version} was withdrawn and takes no new jobs: {reason}. Publish it under a higher version"
        );
        return Err(with_exit(Exit::Conflict, plain(&words)));
    }
    if let Some(notes) = notes {
        view = annotate(&view, notes, &session.client).await?;
    }
    session
        .print
        .show(&view, || plain(&format!("{}@{}", view.name, view.version)))
}

/// Reads and checks notes before anything is published.
fn read_notes(path: &Path) -> Result<Vec<u8>> {
    let notes = crate::small_file::read(path)?;
    Notes::parse(&notes).with_context(|| path.display().to_string())?;
    Ok(notes)
}
