//! The ledger's head, for pages, also after the ledger was restored from a copy (LEDGER.md section
//! 8). The rules are the submitter's.

use super::fetch::Routes;
use super::{broken, check_error};
use crate::clock;
use page_protocol::ledger::{CheckError, EarlierHead, Head, Loss, PinnedLedger};
use page_protocol::submit::Fault;
use shared::ledger::log::note::Note;
use submitter::log::head::{self, AcceptedHead};
use submitter::log::{reader, restored};

/// Fetches and checks the newest head. The caller must store the returned state.
pub(super) async fn read_head(
    kept: Option<PinnedLedger>,
) -> Result<(Head, PinnedLedger), CheckError> {
    let before = kept.as_ref().and_then(earlier);
    let accepted = head::accept_newest(&Routes, kept, clock::now()).await;
    let (_, accepted) = accepted.map_err(check_error)?;
    Ok(for_page(accepted, before))
}

/// Checks the checkpoint of a proof. Returns what to store now.
pub(super) async fn compare(
    kept: Option<PinnedLedger>,
    certificate: &str,
) -> Result<PinnedLedger, CheckError> {
    let note = Note::parse(certificate.as_bytes());
    let note = note.map_err(|error| Fault::new("certificate", error))?;
    let compared = head::compare(&Routes, kept, &note, clock::now()).await;
    compared.map_err(check_error)
}

fn earlier(kept: &PinnedLedger) -> Option<EarlierHead> {
    let (_, checkpoint) = kept.checkpoint()?;
    Some(EarlierHead {
        size: checkpoint.size,
        at_ms: kept.at_ms,
    })
}

/// What a page shows of a head, and what to store. `before` is the head that was kept until now.
pub(super) fn for_page(
    accepted: AcceptedHead,
    before: Option<EarlierHead>,
) -> (Head, PinnedLedger) {
    let AcceptedHead {
        certified,
        policy,
        pinned,
    } = accepted;
    let cosigned = certified.cosigned.into_iter();
    let head = Head {
        origin: certified.checkpoint.origin,
        size: certified.checkpoint.size,
        root: certified.checkpoint.root,
        cosigned: cosigned.map(|one| (one.witness, one.time_s)).collect(),
        threshold: policy.threshold(),
        members: policy.witnesses().len(),
        is_embedded: policy.witnesses().iter().all(|node| node.url.is_none()),
        before,
    };
    (head, pinned)
}

/// Looks for a notice that explains why the current log does not extend the stored head.
pub(super) async fn explain_loss(kept: &PinnedLedger) -> Result<Option<Loss>, CheckError> {
    let (found, _) = reader::newest(&Routes).await.map_err(check_error)?;
    let explained = restored::explain(&Routes, kept, &found).await;
    let explained = explained.map_err(check_error)?;
    Ok(explained.map(|(restoration, lost)| Loss {
        name: restoration.name,
        at_ms: restoration.notice.time_ms,
        reason: restoration.notice.reason,
        lost,
        size: restoration.size,
    }))
}

/// Continues from the current head. The user has accepted the restoration with this name.
pub(super) async fn accept_loss(
    kept: PinnedLedger,
    name: &str,
) -> Result<(Head, PinnedLedger), CheckError> {
    let (found, _) = reader::newest(&Routes).await.map_err(check_error)?;
    let explained = restored::explain(&Routes, &kept, &found).await;
    let explained = explained.map_err(check_error)?;
    let Some((restoration, _)) = explained.filter(|(found, _)| found.name == name) else {
        return broken("restored", "the operator no longer declares this");
    };
    let accepted = restored::accept(&Routes, kept, &restoration, &found, clock::now()).await;
    Ok(for_page(accepted.map_err(check_error)?, None))
}
