//! Ledger check of a result: its certificates must be on the ledger, under the policy that the user
//! pinned.

use crate::coordinator_args::Session;
use crate::output_check::write_error;
use anyhow::Result;
use std::path::Path;
use submitter::guest_reducer::SpooledCollection;
use submitter::job_proof::{find_all, find_in_one};
use submitter::ledger::pinning::{PinnedSource, pinned};
use submitter::ledger::source::LogSource;
use submitter::output_file::Output;

/// The ledger that contains the certificates of a result.
#[derive(Debug)]
pub(super) struct CheckedLedger {
    pub(super) origin: String,
    /// Number of entries.
    pub(super) size: u64,
}

/// Checks the certificates that were used against the ledger. Writes the proof bundle, which shows
/// this offline, to `save`. `again` is the command to repeat it, for error messages.
pub(super) async fn compare(
    session: &Session,
    collection: &mut SpooledCollection,
    save: Option<&Path>,
    again: &str,
) -> Result<CheckedLedger> {
    let client = &session.client;
    let source = LogSource::of_client(client)?;
    let pinned = pinned(&source, &session.known, client.chain()).await?;
    let log = PinnedSource {
        source: &source,
        pinned: &pinned,
        known: &session.known,
    };
    let certified = match save {
        None => find_all(client, &log, collection).await?,
        Some(path) => {
            let (bundle, verified) = find_in_one(client, &log, collection).await?;
            let output = Output::of(Some(path), true);
            output
                .write(|out| write!(out, "{bundle}"))
                .map_err(|error| write_error("the proof", &output, &error, again))?;
            verified.checkpoint
        }
    };
    let origin = pinned.policy.origin().to_owned();
    let size = certified.checkpoint.size;
    Ok(CheckedLedger { origin, size })
}
