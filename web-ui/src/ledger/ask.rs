//! Questions about the ledger to the submitter worker.

use super::pinned;
use crate::submitter::Submitter;
use page_protocol::call::Request;
use page_protocol::ledger::{
    Block, BlockPage, CheckError, EarlierHead, EntryStep, Head, Loss, NotFetched, PinnedLedger,
    VerifiedRange,
};
use page_protocol::requests::ledger::{
    AcceptLoss, CheckEntry, CompareHead, ExplainLoss, GetVerifiedRange, Pinning, ReadBlock,
    ReadBlocks, ReadHead,
};
use page_protocol::submit::PageError;
use shared::api::ledger::EntryView;

/// Reads the latest head and pins it.
pub(super) async fn read_head(submitter: &Submitter) -> Result<Head, CheckError> {
    ask_with_pinned(submitter, |kept| ReadHead { kept }, Result::is_err).await
}

/// Texts of the policies since the pinned one, if this head extends the pinned head.
pub(super) async fn compare(
    submitter: &Submitter,
    certificate: String,
) -> Result<Vec<String>, CheckError> {
    let request = |kept| CompareHead {
        kept,
        certificate: certificate.clone(),
    };
    ask_with_pinned(submitter, request, Result::is_err).await
}

/// Blocks below a height, newest first.
pub(crate) async fn read_block_page(
    submitter: &Submitter,
    head: &Head,
    before: Option<u64>,
    limit: u32,
) -> Result<BlockPage, CheckError> {
    let head = head.clone();
    let call = submitter.call(&ReadBlocks {
        head,
        before,
        limit,
    });
    call.await.map_err(no_answer)?
}

/// One block. Its entries match its header.
pub(crate) async fn read_block(
    submitter: &Submitter,
    head: &Head,
    height: u64,
) -> Result<Block, CheckError> {
    let head = head.clone();
    let call = submitter.call(&ReadBlock { head, height });
    call.await.map_err(no_answer)?
}

/// Verifies an entry under a head. Returns the steps that passed, and why the next one failed.
pub(crate) async fn read_steps(
    submitter: &Submitter,
    view: EntryView,
    before: Option<EarlierHead>,
) -> (Vec<EntryStep>, Option<CheckError>) {
    let request = |kept| CheckEntry {
        kept,
        view: view.clone(),
        before,
    };
    let has_failed = |found: &_| !matches!(found, Ok((_, None)));
    let found = ask_with_pinned(submitter, request, has_failed).await;
    found.unwrap_or_else(|error| (Vec::new(), Some(error)))
}

/// The operator's notice about lost entries, if it explains why the ledger does not extend the
/// pinned head.
pub(crate) async fn read_loss(submitter: &Submitter) -> Result<Option<Loss>, CheckError> {
    ask_with_pinned(submitter, |kept| ExplainLoss { kept }, Result::is_err).await
}

/// Accepts the loss with this name and pins the current head, whatever was pinned meanwhile.
pub(crate) async fn accept_loss(submitter: &Submitter, name: String) -> Result<(), CheckError> {
    let kept = pinned::load();
    let call = submitter.call(&AcceptLoss { kept, name });
    let answer = call.await.map_err(no_answer)?;
    if let Some(kept) = &answer.kept {
        pinned::replace(kept);
    }
    answer.found.map(drop)
}

/// How much of the ledger with this head this browser has verified.
pub(super) async fn read_verified_range(
    submitter: &Submitter,
    head: &Head,
) -> Result<Option<VerifiedRange>, CheckError> {
    let call = submitter.call(&GetVerifiedRange(head.clone()));
    call.await.map_err(no_answer)?
}

/// These requests fail only if the worker cannot be loaded.
fn no_answer(_: PageError) -> CheckError {
    NotFetched::Unreachable.into()
}

/// Asks with what is pinned, and pins what the answer says. If something else was pinned in the
/// meantime, by another tab or another part of the page, the answer was not checked against that.
/// Then it asks again.
async fn ask_with_pinned<T, R: Request<Answer = Pinning<T>>>(
    submitter: &Submitter,
    request: impl Fn(Option<PinnedLedger>) -> R,
    has_failed: fn(&Result<T, CheckError>) -> bool,
) -> Result<T, CheckError> {
    loop {
        let base = pinned::load();
        let call = submitter.call(&request(base.clone()));
        let Pinning { kept, found } = call.await.map_err(no_answer)?;
        let is_current = match kept {
            Some(kept) => pinned::save(&kept, base.as_ref()),
            // The user may have accepted a loss or forgotten the ledger since.
            None => !has_failed(&found) || pinned::is_current(base.as_ref()),
        };
        if is_current {
            return found;
        }
    }
}
