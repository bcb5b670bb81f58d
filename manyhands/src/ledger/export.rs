//! `ledger export`: saves the ledger as files.

use super::place::{LedgerSourceArgs, pinned};
use super::progress::{EntryBar, as_json, as_text};
use crate::console::Console;
use crate::failure::usage;
use anyhow::Result;
use clap::Args;
use std::path::PathBuf;
use submitter::ledger::export::export;

#[derive(Debug, Args)]
pub(crate) struct ExportArgs {
    /// New or empty directory
    dir: PathBuf,
    /// Policy that you trust, as printed by `ledger policy`
    #[arg(long, value_name = "FILE")]
    policy: Option<PathBuf>,
    #[command(flatten)]
    place: LedgerSourceArgs,
}

impl ExportArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let is_used = std::fs::read_dir(&self.dir).is_ok_and(|mut dir| dir.next().is_some());
        if is_used {
            let dir = self.dir.display();
            return Err(usage(format!("{dir} is not empty: name a new directory")));
        }
        let pinned = pinned(self.policy.as_deref())?;
        let source = self.place.source(console)?;
        console.set("The directory is incomplete: it has no checkpoint yet.");
        let mut bar = EntryBar::new(console);
        let verified = export(&source, pinned.as_ref(), &self.dir, &mut bar).await?;
        drop(bar);
        // This comes last, so that a rewritten ledger can still be saved as evidence.
        console.set("The directory is complete.");
        self.place.compare(&source, &verified.note).await?;
        self.place
            .print()
            .show(&as_json(&verified), || as_text(&verified))
    }
}
