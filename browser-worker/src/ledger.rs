//! Reads and checks the ledger for the pages. Each question carries what the browser stored: the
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
use page_protocol::ledger::{Alarm, Answer, CheckError, Found, NotFetched, PinnedLedger, Question};
use page_protocol::submit::Fault;
use shared::ledger::verify::Contradiction;
use submitter::log::error::{HeadError, LedgerError};

/// Answers a page's question. `kept` is what the page's browser stored earlier.
pub async fn answer(question: Question, kept: Option<PinnedLedger>) -> Answer {
    let mut keeps = None;
    let found = match question {
        Question::Head => head::read_head(kept).await.map(|(head, kept)| {
            keeps = Some(Box::new(kept));
            Found::Head(Box::new(head))
        }),
        Question::Compare { certificate } => head::compare(kept, &certificate).await.map(|kept| {
            let policies = kept.texts();
            keeps = Some(Box::new(kept));
            Found::Compared(policies)
        }),
        Question::Blocks {
            head,
            before,
            limit,
        } => block::read_block_page(&head, before, limit)
            .await
            .map(Found::Blocks),
        Question::Block { head, height } => {
            let block = block::read_block(&head, height).await;
            block.map(|block| Found::Block(Box::new(block)))
        }
        Question::Entry { view, before } => match kept {
            Some(kept) => {
                let mut check = entry::EntryCheck::new(*view, kept, before);
                let (steps, error) = check.run().await;
                keeps = check.keeps().map(Box::new);
                Ok(Found::Entry(steps, error))
            }
            None => broken(
                "policy_text",
                "this browser keeps nothing, so nothing is pinned",
            ),
        },
        Question::Explain => match kept {
            Some(kept) => head::explain_loss(&kept).await.map(Found::Explained),
            None => Ok(Found::Explained(None)),
        },
        Question::Accept { name } => match kept {
            Some(kept) => {
                let followed = head::accept_loss(kept, &name).await;
                followed.map(|(head, kept)| {
                    keeps = Some(Box::new(kept));
                    Found::Head(Box::new(head))
                })
            }
            None => head::read_head(None).await.map(|(head, kept)| {
                keeps = Some(Box::new(kept));
                Found::Head(Box::new(head))
            }),
        },
        Question::Verified { head } => verified::extent(&head).await.map(Found::Verified),
    };
    Answer { kept: keeps, found }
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
        HeadError::Ledger(LedgerError::Missing { .. } | LedgerError::NotFound(_)) => {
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
