//! Reads the chunks of versions. A version that a standing job published counts only if it is on
//! the ledger: its owner has not signed it, but storage nodes compare it with the outputs of the
//! run.

use crate::coordinator_args::Session;
use anyhow::Result;
use platform::clock::Clock;
use shared::api::sources::VersionView;
use shared::job::leaf::Leaf;
use submitter::error::ClientError;
use submitter::ledger::pinning::pinned;
use submitter::ledger::source::LogSource;
use submitter::log::entry_check::{NOT_COVERED, check_entry};

/// The chunks of a version, for its readers.
pub(super) async fn chunks_of(session: &Session, view: &VersionView) -> Result<Vec<Leaf>> {
    let client = &session.client;
    if client.signed_source(&view.source)?.publication().is_some() {
        check_on_ledger(session, &view.source, view.index).await?;
    }
    Ok(client.source_chunks(view).await?)
}

/// Fails unless the ledger has this entry at `index`.
pub(crate) async fn check_on_ledger(
    session: &Session,
    entry: &[u8],
    index: Option<u64>,
) -> Result<()> {
    let index = index.ok_or(ClientError::from(NOT_COVERED))?;
    let (client, known) = (&session.client, &session.known);
    let source = LogSource::of_client(client);
    // Pins the ledger at the first visit, and keeps evidence if the log was rewritten.
    let pinned = pinned(&source, known, client.chain()).await?;
    let kept = known.ledger(client.chain())?;
    let found = check_entry(&source, kept, (entry, index), Clock::System.now()).await?;
    Ok(Box::pin(pinned.remember(&source, known, &found)).await?)
}
