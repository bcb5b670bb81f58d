//! Source of a ledger command: a server or a directory of files.

use crate::console::Console;
use crate::coordinator_args::DEFAULT_URL;
use crate::data_args::DataArgs;
use crate::failure::usage;
use crate::print::Printer;
use anyhow::{Context as _, Result};
use clap::Args;
use platform::remote::address::Address;
use shared::ledger::entry::policy::MAX_TEXT_BYTES;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::QuorumPolicy;
use std::path::{Path, PathBuf};
use submitter::error::ClientError;
use submitter::ledger::known::KnownLedgers;
use submitter::ledger::pinning::compare_if_known;
use submitter::ledger::source::{LogSource, read_file};

#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Ledger")]
pub(super) struct LedgerSourceArgs {
    /// Address of a coordinator or storage node
    #[arg(long, value_name = "URL", default_value = DEFAULT_URL, env = "MANYHANDS_URL")]
    url: Address,
    /// Read the ledger from this directory, written by `ledger export`
    #[arg(long, value_name = "DIR")]
    pub(super) folder: Option<PathBuf>,
    /// PEM file with additional certificates to trust for https [default: tls.pem in the data
    /// directory, on the coordinator's machine]
    #[arg(long, value_name = "FILE")]
    ca: Option<PathBuf>,
    /// Accept that a restored ledger has lost entries. Hidden: the refusal message gives the NAME
    #[arg(long, value_name = "NAME", hide = true)]
    accept_restored: Option<String>,
    #[command(flatten)]
    data: DataArgs,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl LedgerSourceArgs {
    pub(super) const fn print(&self) -> Printer {
        Printer::new(self.json)
    }

    pub(super) fn source(&self, console: &Console) -> Result<LogSource> {
        match &self.folder {
            Some(folder) => Ok(LogSource::Folder(folder.clone())),
            None => Ok(LogSource::server(
                self.url.clone(),
                self.data.ca(self.ca.as_deref(), &self.url),
                console.notice(),
            )?),
        }
    }

    /// Compares a server's checkpoint with the one that the user has seen before, if any. A folder
    /// is a copy of any age, and a user without a data directory has seen nothing.
    pub(super) async fn compare(&self, source: &LogSource, found: &Note) -> Result<()> {
        if self.folder.is_none()
            && let Ok(known) = self.known()
        {
            Box::pin(compare_if_known(source, &known, found)).await?;
        }
        Ok(())
    }

    pub(super) fn known(&self) -> Result<KnownLedgers> {
        let known = KnownLedgers::new(self.data.directory()?);
        Ok(known.accepting(self.accept_restored.clone()))
    }
}

/// Reads the policy that the user trusts, if a file is named.
pub(super) fn pinned(file: Option<&Path>) -> Result<Option<QuorumPolicy>> {
    let Some(path) = file else {
        return Ok(None);
    };
    let bytes = expect_file(path, MAX_TEXT_BYTES as u64)?;
    let text = String::from_utf8_lossy(&bytes);
    let policy = QuorumPolicy::parse(&text)
        .map_err(|error| usage(format!("this is not a policy: {error}")))
        .with_context(|| path.display().to_string())?;
    Ok(Some(policy))
}

/// Reads a file. A missing file is an error.
pub(super) fn expect_file(path: &Path, max: u64) -> Result<bytes::Bytes> {
    match read_file(path, max) {
        Ok(Some(bytes)) => Ok(bytes),
        Ok(None) => {
            let missing = std::io::Error::from(std::io::ErrorKind::NotFound);
            Err(crate::failure::unreadable(path, &missing))
        }
        Err(ClientError::File { path, reason }) => {
            Err(anyhow::anyhow!("{}: {reason}", path.display()))
        }
        Err(error) => Err(error.into()),
    }
}
