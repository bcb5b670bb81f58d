//! What happens after an error that ends following a job. If its outputs have only expired, the
//! page can still save what it has read. If the job was deleted or withdrawn, it cannot.

use super::updates::tell_end;
use super::{JobWatcher, answer_rechecks};
use crate::submitter::result_error::ResultError;
use crate::submitter::{disproofs, key};
use page_protocol::submit::{ErrorCode, JobReader, PageError};
use shared::api::jobs::JobView;
use submitter::error::ClientError;

/// Why this browser may no longer have a job.
#[derive(Debug)]
pub(in crate::submitter) enum Loss {
    /// Only the owner is told so.
    Deleted,
    /// The server no longer shows it to this visitor.
    Withdrawn,
    /// The server's refusal of this browser's key.
    StolenKey(PageError),
}

impl JobWatcher<'_> {
    /// Tells the page of the error, and answers its questions until it closes the job. Returns at
    /// once when the job is lost.
    pub(super) async fn end(&self, mut error: ResultError) -> Option<Loss> {
        let code = match &error {
            ResultError::Page(error) => Some(error.code),
            ResultError::Broken(_) => None,
        };
        if code == Some(ErrorCode::Deleted) {
            return Some(Loss::Deleted);
        }

        if code.is_some_and(|code| code == ErrorCode::Refused || is_withheld(code)) {
            let answer = self.ask_for_job().await;
            if let Some(loss) = self.loss_in(&answer) {
                return Some(loss);
            }
            if let Ok(view) = answer
                && view.outputs_expired
                && code == Some(ErrorCode::NotFound)
            {
                let kept_until_ms = view.kept_until_ms;
                error = PageError::new(ErrorCode::Expired { kept_until_ms }, "").into();
            }
        }

        let still_holds = !matches!(error, ResultError::Broken(_));
        tell_end(&self.open, self.known.as_ref(), error);
        self.answer_until_closed(still_holds).await
    }

    /// The job may still be lost later, so each request of the page has the server asked again.
    async fn answer_until_closed(&self, still_holds: bool) -> Option<Loss> {
        loop {
            answer_rechecks(&self.open, self.open.rechecks.take(), still_holds);
            self.open.notifier.wait(None).await;
            if self.open.is_closed() {
                return None;
            }

            if self.known.is_some()
                && let Some(loss) = self.loss_in(&self.ask_for_job().await)
            {
                return Some(loss);
            }
        }
    }

    /// Sends `GET jobs/{id}`. If the job is not shown, a visitor's findings about it are removed.
    async fn ask_for_job(&self) -> Result<JobView, ClientError> {
        let answer = self.api.job(self.open.id).await;
        if let Err(refusal) = &answer
            && is_withheld(PageError::from(refusal).code)
        {
            disproofs::forget_withdrawn(self.open.id).await;
        }
        answer
    }

    /// Interprets the answer to `GET jobs/{id}`.
    fn loss_in(&self, answer: &Result<JobView, ClientError>) -> Option<Loss> {
        let refusal = match answer {
            Ok(view) => return view.deleted_at_ms.map(|_| Loss::Deleted),
            Err(refusal) => refusal,
        };
        let error = PageError::from(refusal);
        if key::is_stolen(refusal) {
            return Some(Loss::StolenKey(error));
        }

        // If a server has lost the job, its owner can still save what the page has.
        let is_visitor = match &self.known {
            Some(known) => known.rights.reader != JobReader::Owner,
            None => self.told.is_some(),
        };
        (is_visitor && is_withheld(error.code)).then_some(Loss::Withdrawn)
    }
}

/// Whether the server says that there is no such job, or asks who wants to know.
const fn is_withheld(code: ErrorCode) -> bool {
    matches!(
        code,
        ErrorCode::NotFound | ErrorCode::NoKey | ErrorCode::NotApproved
    )
}
