//! Asks the page for the pinned policies. The pages store them and the last head, so that pages and
//! worker trust the same signatures and compare with the same head.

use super::calls::{Answer, Call, Watchers};
use super::result_error::ResultError;
use super::stop::Notifier;
use page_protocol::requests::ledger::{HeadQuestion, ReportHead, WatchHeads};
use page_protocol::submit::{ErrorCode, HeadCheck, PageError};
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

/// Timeout for the page's answer, ms. It only has to read a few tiles.
const TIMEOUT_MS: u32 = 60_000;

#[derive(Debug, Default)]
pub(super) struct Pinned {
    page: Watchers<WatchHeads>,
    next: Cell<u32>,
    pending: RefCell<BTreeMap<u32, Rc<Question>>>,
}

#[derive(Debug, Default)]
struct Question {
    answer: RefCell<Option<HeadCheck>>,
    notifier: Notifier,
}

impl Pinned {
    pub(super) async fn watch(&self, _: WatchHeads, call: Call<WatchHeads>) -> Answer<WatchHeads> {
        self.page.watch(call).await
    }

    #[expect(clippy::unused_async, reason = "all handlers have the same signature")]
    pub(super) async fn take_report(
        &self,
        ReportHead { number, check }: ReportHead,
    ) -> Answer<ReportHead> {
        if let Some(question) = self.pending.borrow_mut().remove(&number) {
            question.answer.replace(Some(check));
            question.notifier.notify();
        }
        Ok(())
    }

    /// Fails if the server has lost or changed entries that this browser has seen. Call it before
    /// posting. A ledger that cannot be read now is no error, because results are compared anyway.
    pub(super) async fn check_history(&self) -> Result<(), PageError> {
        match self.policies(None).await {
            Ok(_) | Err(ResultError::Page(_)) => Ok(()),
            Err(broken) => Err(broken.into_error()),
        }
    }

    /// Texts of the policies, starting with the pinned one. Fails if this checkpoint does not
    /// extend the stored head. `None` stands for the server's newest checkpoint.
    pub(super) async fn policies(
        &self,
        certificate: Option<String>,
    ) -> Result<Vec<String>, ResultError> {
        let number = self.next.get();
        self.next.set(number.wrapping_add(1));
        let question = Rc::new(Question::default());
        let pending = Rc::clone(&question);
        self.pending.borrow_mut().insert(number, pending);
        self.page.report(&HeadQuestion {
            number,
            certificate,
        });
        question.notifier.wait(Some(TIMEOUT_MS)).await;
        self.pending.borrow_mut().remove(&number);
        let answer = question.answer.take();
        match answer {
            Some(HeadCheck::Good { policies }) => Ok(policies),
            Some(HeadCheck::Broken(fault)) => Err(ResultError::Broken(fault)),
            Some(HeadCheck::Unknown(error)) => Err(error.into()),
            None => {
                let detail = "the ledger’s head was not read in time";
                Err(PageError::new(ErrorCode::Unreachable, detail).into())
            }
        }
    }
}
