//! Reads and checks the ledger for the pages. Each request carries what the browser stored: the
//! policy pinned at the first visit, and the last head. `whole` verifies everything from block 0.

mod block;
mod entry;
mod fetch;
mod head;
pub mod listed;
mod verified;
pub mod whole;

pub(crate) use fetch::Routes;

use crate::clock;
use crate::submitter::Answer;
use page_protocol::ledger::{Alarm, CheckError, NotFetched, PinnedLedger};
use page_protocol::requests::ledger::{
    AcceptLoss, CheckEntry, CompareHead, ExplainLoss, GetVerifiedRange, Pinning, ReadBlock,
    ReadBlocks, ReadHead,
};
use page_protocol::submit::Fault;
use shared::ledger::verify::Contradiction;
use submitter::log::error::{HeadError, LedgerError};

pub(crate) async fn read_head(ReadHead { kept }: ReadHead) -> Answer<ReadHead> {
    Ok(pinning(head::read_head(kept).await))
}

pub(crate) async fn compare_head(request: CompareHead) -> Answer<CompareHead> {
    let compared = head::compare(request.kept, &request.certificate).await;
    Ok(pinning(compared.map(|kept| (kept.texts(), kept))))
}

pub(crate) async fn check_entry(request: CheckEntry) -> Answer<CheckEntry> {
    let Some(kept) = request.kept else {
        let words = "this browser keeps nothing, so nothing is pinned";
        return Ok(pinning(broken("policy_text", words)));
    };
    let mut check = entry::EntryCheck::new(request.view, kept, request.before);
    let found = Ok(check.run().await);
    let kept = check.keeps();
    Ok(Pinning { kept, found })
}

pub(crate) async fn explain_loss(ExplainLoss { kept }: ExplainLoss) -> Answer<ExplainLoss> {
    let found = match kept {
        Some(kept) => head::explain_loss(&kept).await,
        None => Ok(None),
    };
    Ok(Pinning { kept: None, found })
}

pub(crate) async fn accept_loss(AcceptLoss { kept, name }: AcceptLoss) -> Answer<AcceptLoss> {
    let accepted = match kept {
        Some(kept) => head::accept_loss(kept, &name).await,
        None => head::read_head(None).await,
    };
    Ok(pinning(accepted))
}

pub(crate) async fn read_blocks(request: ReadBlocks) -> Answer<ReadBlocks> {
    Ok(block::read_block_page(&request.head, request.before, request.limit).await)
}

pub(crate) async fn read_block(ReadBlock { head, height }: ReadBlock) -> Answer<ReadBlock> {
    Ok(block::read_block(&head, height).await)
}

pub(crate) async fn get_verified_range(request: GetVerifiedRange) -> Answer<GetVerifiedRange> {
    Ok(verified::extent(&request.0).await)
}

/// The answer of a check that has something new to pin if it passes.
fn pinning<T>(checked: Result<(T, PinnedLedger), CheckError>) -> Pinning<T> {
    match checked {
        Ok((found, kept)) => Pinning {
            kept: Some(kept),
            found: Ok(found),
        },
        Err(error) => Pinning {
            kept: None,
            found: Err(error),
        },
    }
}

/// `Err` for a broken rule.
fn broken<T>(rule: &str, words: impl std::fmt::Display) -> Result<T, CheckError> {
    Err(CheckError::Broken(Fault::new(rule, words)))
}

/// What a page shows of an error. A contradiction raises the alarm.
fn check_error(error: impl Into<HeadError>) -> CheckError {
    match error.into() {
        HeadError::OtherLedger { kept, found } => CheckError::OtherLedger { kept, found },
        HeadError::Contradiction(found) => alarm(&found),
        HeadError::Ledger(LedgerError::Client(_)) => NotFetched::Unreachable.into(),
        HeadError::Ledger(LedgerError::NoLedger { .. } | LedgerError::NotFound(_)) => {
            NotFetched::NotFound.into()
        }
        error => Fault::read(&error.to_string()).into(),
    }
}

/// Alarm for two checkpoints that contradict each other.
fn alarm(found: &Contradiction) -> CheckError {
    CheckError::Alarm(Box::new(Alarm {
        kind: found.kind,
        kept: found.kept.to_string(),
        found: found.found.to_string(),
        at_ms: clock::now(),
    }))
}
