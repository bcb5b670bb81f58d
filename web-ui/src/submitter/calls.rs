//! The page's end of its calls to the submitter worker.

use super::Submitter;
use futures_util::Stream;
use page_protocol::call::{Body, CallId, Request};
use page_protocol::submit::{ErrorCode, PageError};
use std::collections::VecDeque;
use std::marker::PhantomData;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};

/// A request that was sent. As a [`Stream`] it yields the progress, and ends when the answer is
/// there. As a [`Future`] it yields the answer. Dropping it cancels the call.
#[must_use = "dropping a call cancels it"]
pub(crate) struct Call<R> {
    submitter: Submitter,
    id: CallId,
    request: PhantomData<fn(R)>,
}

impl<R> Call<R> {
    pub(super) const fn new(submitter: Submitter, id: CallId) -> Self {
        Self {
            submitter,
            id,
            request: PhantomData,
        }
    }
}

impl<R: Request> Stream for Call<R> {
    type Item = R::Progress;

    fn poll_next(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<R::Progress>> {
        let progress = self
            .submitter
            .inboxes()
            .poll_progress(self.id, context.waker());
        progress.map(|progress| progress?.decode())
    }
}

impl<R: Request> Future for Call<R> {
    type Output = Result<R::Answer, PageError>;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        let answer = self
            .submitter
            .inboxes()
            .poll_answer(self.id, context.waker());
        answer.map(|answer| answer?.decode().ok_or_else(not_understood))
    }
}

impl<R> Drop for Call<R> {
    fn drop(&mut self) {
        self.submitter.cancel(self.id);
    }
}

/// Page and worker come from one build, so they should always understand each other.
pub(super) fn not_understood() -> PageError {
    PageError::new(ErrorCode::NotUnderstood, "")
}

/// The replies that the open calls have not read yet. Replies to other calls are discarded.
#[derive(Default)]
pub(super) struct Inboxes(Vec<Inbox>);

struct Inbox {
    id: CallId,
    progress: VecDeque<Body>,
    answer: Option<Result<Body, PageError>>,
    reader: Waker,
}

impl Inboxes {
    pub(super) fn open(&mut self, id: CallId) {
        self.0.push(Inbox {
            id,
            progress: VecDeque::new(),
            answer: None,
            reader: Waker::noop().clone(),
        });
    }

    /// Returns whether the call still lacked its answer.
    pub(super) fn close(&mut self, id: CallId) -> bool {
        let is_running = self.find(id).is_some_and(|inbox| inbox.answer.is_none());
        self.0.retain(|inbox| inbox.id != id);
        is_running
    }

    pub(super) fn add_progress(&mut self, id: CallId, progress: Body) {
        if let Some(inbox) = self.find(id) {
            inbox.progress.push_back(progress);
            inbox.reader.wake_by_ref();
        }
    }

    pub(super) fn add_answer(&mut self, id: CallId, answer: Result<Body, PageError>) {
        if let Some(inbox) = self.find(id) {
            inbox.answer = Some(answer);
            inbox.reader.wake_by_ref();
        }
    }

    /// Ends all calls that have no answer yet.
    pub(super) fn fail_all(&mut self, error: &PageError) {
        for inbox in &mut self.0 {
            inbox.answer.get_or_insert_with(|| Err(error.clone()));
            inbox.reader.wake_by_ref();
        }
    }

    fn poll_progress(&mut self, id: CallId, reader: &Waker) -> Poll<Option<Body>> {
        let Some(inbox) = self.find(id) else {
            return Poll::Ready(None);
        };
        inbox.reader.clone_from(reader);
        match inbox.progress.pop_front() {
            None if inbox.answer.is_none() => Poll::Pending,
            progress => Poll::Ready(progress),
        }
    }

    /// Discards the progress that was not read.
    fn poll_answer(&mut self, id: CallId, reader: &Waker) -> Poll<Result<Body, PageError>> {
        let inbox = self.find(id).expect("a future is not polled after its end");
        inbox.reader.clone_from(reader);
        inbox.progress.clear();
        let Some(answer) = inbox.answer.take() else {
            return Poll::Pending;
        };
        self.close(id);
        Poll::Ready(answer)
    }

    fn find(&mut self, id: CallId) -> Option<&mut Inbox> {
        self.0.iter_mut().find(|inbox| inbox.id == id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIRST: CallId = CallId(1);
    const SECOND: CallId = CallId(2);

    fn body(text: &str) -> Body {
        Body::encode(&text)
    }

    fn two_calls() -> Inboxes {
        let mut inboxes = Inboxes::default();
        inboxes.open(FIRST);
        inboxes.open(SECOND);
        inboxes
    }

    #[test]
    fn a_call_gets_its_own_progress_in_order_and_then_its_answer() {
        let mut inboxes = two_calls();
        inboxes.add_progress(SECOND, body("a third"));
        inboxes.add_progress(SECOND, body("two thirds"));
        inboxes.add_answer(SECOND, Ok(body("done")));
        assert_eq!(inboxes.poll_progress(FIRST, Waker::noop()), Poll::Pending);
        assert_eq!(inboxes.poll_answer(FIRST, Waker::noop()), Poll::Pending);
        for expected in [Some(body("a third")), Some(body("two thirds")), None] {
            assert_eq!(
                inboxes.poll_progress(SECOND, Waker::noop()),
                Poll::Ready(expected)
            );
        }
        assert_eq!(
            inboxes.poll_answer(SECOND, Waker::noop()),
            Poll::Ready(Ok(body("done")))
        );
    }

    #[test]
    fn only_a_running_call_is_cancelled_and_its_late_replies_are_not_kept() {
        let mut inboxes = two_calls();
        inboxes.add_answer(SECOND, Ok(body("done")));
        assert!(inboxes.close(FIRST));
        assert!(!inboxes.close(SECOND));
        inboxes.add_progress(FIRST, body("late"));
        inboxes.add_answer(FIRST, Ok(body("late")));
        assert!(inboxes.0.is_empty());
    }

    #[test]
    fn a_worker_that_fails_ends_every_call_but_takes_no_answer_back() {
        let mut inboxes = two_calls();
        inboxes.add_answer(SECOND, Ok(body("done")));
        let error = PageError::new(ErrorCode::Browser, "gone");
        inboxes.fail_all(&error);
        assert_eq!(
            inboxes.poll_progress(FIRST, Waker::noop()),
            Poll::Ready(None)
        );
        assert_eq!(
            inboxes.poll_answer(FIRST, Waker::noop()),
            Poll::Ready(Err(error))
        );
        assert_eq!(
            inboxes.poll_answer(SECOND, Waker::noop()),
            Poll::Ready(Ok(body("done")))
        );
    }
}
