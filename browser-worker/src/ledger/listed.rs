//! Counts a volunteer's votes in the entries that the server lists for its key. Each entry is proven
//! to be under the pinned head, and the storage nodes that signed the head have checked its rules.

use super::fetch;
use page_protocol::ledger::{
    CheckError, ContributionCounter, Contributor, Coverage, NotFetched, PinnedLedger,
    VerificationProgress, VerificationState, VerifiedRange,
};
use page_protocol::submit::Fault;
use shared::api::ledger::NodeEntries;
use shared::api::routes;
use shared::crypto::merkle::{leaf_hash, verify_inclusion};
use shared::ids::ChainId;
use shared::ledger::entry::statement::Statement;

/// `None` if the server has no such list, as with storage nodes of an earlier release. `tell` gets
/// the progress, and the result is the last message.
pub async fn count(
    kept: &PinnedLedger,
    of: Contributor,
    tell: impl Fn(VerificationProgress),
) -> Option<VerificationProgress> {
    let (_, checkpoint) = kept.checkpoint()?;
    let chain = ChainId::of_origin(&checkpoint.origin);
    let size = checkpoint.size;
    let progress = |reached, state| VerificationProgress {
        verified: Some(VerifiedRange {
            height: 0,
            size: reached,
            at_ms: crate::clock::now(),
        }),
        size,
        state,
        contribution: None,
    };
    let mut counter = ContributionCounter::new(of);
    let mut from = 0;
    loop {
        let page = match read_page(of, from, size).await {
            Ok(page) => page,
            Err(CheckError::NotFetched(NotFetched::NotFound)) => return None,
            Err(error) => return Some(progress(from, VerificationState::Failed(error))),
        };
        for one in page.entries {
            let index = one.index;
            let leaf = leaf_hash(&one.entry);
            if let Err(error) = verify_inclusion(leaf, index, size, &one.path, checkpoint.root) {
                let fault = Fault::new("inclusion", error);
                return Some(progress(from, VerificationState::Broken { index, fault }));
            }
            counter.push(index, Statement::read(chain, &one.entry).as_ref());
        }
        match page.next {
            Some(next) if next > from => from = next,
            _ => break,
        }
        tell(progress(from, VerificationState::Running));
    }
    Some(VerificationProgress {
        contribution: Some(counter.contribution(size, Coverage::Listed)),
        ..progress(size, VerificationState::Ended)
    })
}

async fn read_page(of: Contributor, from: u64, size: u64) -> Result<NodeEntries, CheckError> {
    let request = routes::node_entries(of.node_key).size(size).from(from);
    let text = fetch::text(request.read_as()).await?;
    serde_json::from_str(&text).map_err(|error| Fault::new("", error).into())
}
