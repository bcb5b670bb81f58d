//! Ledgers restored from a copy (LEDGER.md section 8). The operator's notices can explain missing
//! entries, and the user may accept the loss.

use super::LogPaths;
use super::error::{HeadError, LedgerError};
use super::head::{self, AcceptedHead};
use super::policies::certifier;
use super::reader::LogReader;
use crate::error::ClientError;
use shared::api::ledger::RestoredList;
use shared::ids::UnixMs;
use shared::ledger::log::note::{Note, VKey};
use shared::ledger::log::pinned::PinnedLedger;
use shared::ledger::log::restore_notice::Restoration;

/// Size limit for the list of notices, bytes.
const MAX_LIST_BYTES: u64 = 1 << 20;

/// Epoch of the newest notice, 0 if there is none.
pub(crate) async fn newest_epoch<S: LogPaths>(source: &S, log: &VKey) -> Result<u64, LedgerError> {
    let newest = Restoration::since(log, 0, &notices(source).await?);
    Ok(newest.map_or(0, |restoration| restoration.notice.epoch))
}

/// Looks for a notice that explains why the log of the checkpoint `found` does not extend the kept
/// head. Also returns how many of the entries that were seen are lost.
pub async fn explain<S: LogPaths>(
    source: &S,
    kept: &PinnedLedger,
    found: &Note,
) -> Result<Option<(Restoration, u64)>, LedgerError> {
    let policy = certifier(kept, 0)?;
    let found = policy.checkpoint(found)?;
    let notices = notices(source).await?;
    let restoration = Restoration::since(policy.log(), kept.restored, &notices);
    let (Some(restoration), Some((_, old))) = (restoration, kept.checkpoint()) else {
        return Ok(None);
    };
    let lost = restoration.lost_of(old.size);
    let copy = (restoration.notice.size, restoration.notice.root);
    let mut reader = LogReader::new(source, found.size);
    let explains = lost > 0 && reader.begins_with(copy, found.root).await?;
    Ok(explains.then_some((restoration, lost)))
}

/// Goes on from the checkpoint `found`. The user has accepted this restoration.
pub async fn accept<S: LogPaths>(
    source: &S,
    mut kept: PinnedLedger,
    restoration: &Restoration,
    found: &Note,
    now: UnixMs,
) -> Result<AcceptedHead, HeadError> {
    // Drop policies that were lost. The first one is the pinned policy, which stays.
    let mut is_first = true;
    kept.policies
        .retain(|policy| std::mem::take(&mut is_first) || policy.above <= restoration.size);
    kept.certificate = found.to_string();
    kept.restored = restoration.notice.epoch;
    kept.newest = None; // it may be lost too
    head::accept(source, Some(kept), found, now).await
}

/// The signed notices. Servers of earlier releases do not have this route.
async fn notices<S: LogPaths>(source: &S) -> Result<Vec<Vec<u8>>, LedgerError> {
    let list = match source.read("restored", MAX_LIST_BYTES).await {
        Ok(Some(list)) => list,
        Err(error) if error.is_temporary() => return Err(error.into()),
        Ok(None) | Err(ClientError::Refused(_)) => return Ok(Vec::new()),
        Err(error) => return Err(error.into()),
    };
    let list: RestoredList =
        serde_json::from_slice(&list).map_err(|error| ClientError::NotUnderstood {
            url: source.name(),
            reason: format!("the list of notices: {error}"),
        })?;
    Ok(list.notices.into_iter().map(|one| one.notice).collect())
}
