//! Reads and checks the ledger for the pages. Each question carries what the browser stored: the
//! policy pinned at the first visit, and the last head. `whole` verifies everything from block 0.

mod block;
mod entry;
mod error;
mod fetch;
mod head;
mod restored;
mod verified;
pub mod whole;

pub(crate) use fetch::Routes;

use shared::page::ledger::{Answer, Found, PinnedLedger, Question};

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
            None => error::broken(
                "policy_text",
                "this browser keeps nothing, so nothing is pinned",
            ),
        },
        Question::Explain => match kept {
            Some(kept) => restored::explain(&kept).await.map(Found::Explained),
            None => Ok(Found::Explained(None)),
        },
        Question::Accept { name } => match kept {
            Some(kept) => {
                let followed = restored::follow(kept, &name).await;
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
