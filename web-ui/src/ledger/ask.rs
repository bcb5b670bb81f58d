//! Questions about the ledger to the submitter worker.

use super::pinned;
use crate::submitter::Submitter;
use page_protocol::ledger::{
    Answer, Block, BlockPage, CheckError, EarlierHead, EntryStep, Found, Head, Loss, NotFetched,
    PinnedLedger, Question, VerifiedRange,
};
use page_protocol::submit::{FromSubmitter, ToSubmitter};
use shared::api::ledger::EntryView;

/// Reads the latest head and pins it.
pub(super) async fn read_head(submitter: &Submitter) -> Result<Head, CheckError> {
    match ask(submitter, Question::Head).await? {
        Found::Head(head) => Ok(*head),
        _ => no_answer(),
    }
}

/// Texts of the policies since the pinned one, if this head extends the pinned head.
pub(super) async fn compare(
    submitter: &Submitter,
    certificate: String,
) -> Result<Vec<String>, CheckError> {
    match ask(submitter, Question::Compare { certificate }).await? {
        Found::Compared(policies) => Ok(policies),
        _ => no_answer(),
    }
}

/// Blocks below a height, newest first.
pub(crate) async fn read_block_page(
    submitter: &Submitter,
    head: &Head,
    before: Option<u64>,
    limit: u32,
) -> Result<BlockPage, CheckError> {
    let question = Question::Blocks {
        head: Box::new(head.clone()),
        before,
        limit,
    };
    match ask(submitter, question).await? {
        Found::Blocks(block_page) => Ok(block_page),
        _ => no_answer(),
    }
}

/// One block. Its entries match its header.
pub(crate) async fn read_block(
    submitter: &Submitter,
    head: &Head,
    height: u64,
) -> Result<Block, CheckError> {
    let head = Box::new(head.clone());
    match ask(submitter, Question::Block { head, height }).await? {
        Found::Block(block) => Ok(*block),
        _ => no_answer(),
    }
}

/// Verifies an entry under a head. Returns the steps that passed, and why the next one failed.
pub(crate) async fn read_steps(
    submitter: &Submitter,
    view: EntryView,
    before: Option<EarlierHead>,
) -> (Vec<EntryStep>, Option<CheckError>) {
    let view = Box::new(view);
    match ask(submitter, Question::Entry { view, before }).await {
        Ok(Found::Entry(steps, error)) => (steps, error),
        Ok(_) => (Vec::new(), Some(NotFetched::Unreachable.into())),
        Err(error) => (Vec::new(), Some(error)),
    }
}

/// The operator's notice about lost entries, if it explains why the ledger does not extend the
/// pinned head.
pub(crate) async fn read_loss(submitter: &Submitter) -> Result<Option<Loss>, CheckError> {
    match ask(submitter, Question::Explain).await? {
        Found::Explained(loss) => Ok(loss),
        _ => no_answer(),
    }
}

/// Accepts the loss with this name and pins the current head.
pub(crate) async fn accept_loss(submitter: &Submitter, name: String) -> Result<(), CheckError> {
    match ask(submitter, Question::Accept { name }).await? {
        Found::Head(_) => Ok(()),
        _ => no_answer(),
    }
}

/// How much of the ledger with this head this browser has verified.
pub(super) async fn read_verified_range(
    submitter: &Submitter,
    head: &Head,
) -> Result<Option<VerifiedRange>, CheckError> {
    let head = Box::new(head.clone());
    match ask(submitter, Question::Verified { head }).await? {
        Found::Verified(range) => Ok(range),
        _ => no_answer(),
    }
}

/// The error when the worker fails, or gives an answer of the wrong kind, which one of the same
/// build never does.
fn no_answer<T>() -> Result<T, CheckError> {
    Err(NotFetched::Unreachable.into())
}

/// Asks with what is pinned, and pins what the answer says. If something else was pinned in the
/// meantime, by another tab or another part of the page, the answer was not checked against that.
/// Then it asks again.
async fn ask(submitter: &Submitter, question: Question) -> Result<Found, CheckError> {
    loop {
        let base = pinned::load();
        let answer = ask_once(submitter, question.clone(), base.clone()).await;
        let Some(Answer { kept, found }) = answer else {
            return no_answer();
        };
        let is_current = match kept {
            Some(kept) if matches!(question, Question::Accept { .. }) => {
                pinned::replace(&kept);
                true
            }
            Some(kept) => pinned::save(&kept, base.as_ref()),
            // The user may have accepted a loss or forgotten the ledger since.
            None => !is_refusal(&found) || pinned::is_current(base.as_ref()),
        };
        if is_current {
            return found;
        }
    }
}

/// Whether the ledger failed a check.
fn is_refusal(found: &Result<Found, CheckError>) -> bool {
    matches!(found, Err(_) | Ok(Found::Entry(_, Some(_))))
}

async fn ask_once(
    submitter: &Submitter,
    question: Question,
    kept: Option<PinnedLedger>,
) -> Option<Answer> {
    let number = submitter.next_number();
    let request = ToSubmitter::Ledger {
        number,
        question,
        kept: kept.map(Box::new),
    };
    let answer = submitter.ask(&request, &[], move |message, _| match message {
        FromSubmitter::Ledger { number: of, answer } if *of == number => Some((**answer).clone()),
        _ => None,
    });
    answer.await.ok()
}
