//! Asks several storage nodes one question, so that a frozen one costs seconds and not the minute
//! that a request may take.
//!
//! A node that is silent for a moment may just be sending a long answer. So the next node is asked
//! as well, and the first request is given up only if its node does not answer a trivial one either.

use crate::error::LinkError;
use crate::link::Link;
use futures_util::StreamExt as _;
use futures_util::future::BoxFuture;
use futures_util::stream::FuturesUnordered;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::CancellationToken;

/// How long a node may be silent before the next one is asked as well.
const PATIENCE: Duration = Duration::from_secs(2);
/// A node counts as frozen if it does not answer a trivial request in this time.
const PROBE: Duration = Duration::from_secs(5);
/// Nobody waits for a frozen node again for this long, unless it answers a request meanwhile.
/// Catching up may take thousands of questions.
const FROZEN_FOR: Duration = Duration::from_secs(30);

type Request<'a, T> = BoxFuture<'a, Result<T, LinkError>>;

/// One question to several storage nodes. Dropping it cancels the requests that are still open.
pub struct Asking<'a, T> {
    ask: Box<dyn Fn(&'a Link) -> Request<'a, T> + Send + 'a>,
    unasked: std::vec::IntoIter<&'a Link>,
    asked: FuturesUnordered<BoxFuture<'a, (&'a Link, Result<T, LinkError>)>>,
    /// Cancelled when the first request ends. While all nodes are silent, none is given up: the
    /// fault is then more likely here, and there is no other answer to continue with.
    has_answer: CancellationToken,
}

/// How quickly a remote node has answered lately.
#[derive(Debug, Default)]
pub(super) struct Responsiveness(Mutex<Delay>);

#[derive(Debug, Clone, Copy, Default)]
struct Delay {
    /// Its last answer was overdue, so it is asked last.
    is_slow: bool,
    frozen_at: Option<Instant>,
}

impl<'a, T: Send + 'a> Asking<'a, T> {
    /// For a question that one node can answer. The next node is asked when the caller wants
    /// another answer, or the last one is overdue. Slow nodes come last.
    pub fn in_turn<F: Future<Output = Result<T, LinkError>> + Send + 'a>(
        links: impl IntoIterator<Item = &'a Link>,
        ask: impl Fn(&'a Link) -> F + Send + 'a,
    ) -> Self {
        let mut links: Vec<&Link> = links.into_iter().collect();
        // Other questions change the flags meanwhile, so each is read only once.
        links.sort_by_cached_key(|link| responsiveness(link).is_some_and(Responsiveness::is_slow));

        Self {
            ask: Box::new(move |link| Box::pin(ask(link))),
            unasked: links.into_iter(),
            asked: FuturesUnordered::new(),
            has_answer: CancellationToken::new(),
        }
    }

    /// For a question that every node should answer.
    pub fn at_once<F: Future<Output = Result<T, LinkError>> + Send + 'a>(
        links: impl IntoIterator<Item = &'a Link>,
        ask: impl Fn(&'a Link) -> F + Send + 'a,
    ) -> Self {
        let mut asking = Self::in_turn(links, ask);
        while asking.ask_next() {}
        asking
    }

    /// The next answer to arrive, with its node. A frozen node is reported as unreachable. `None`
    /// once every node has been reported.
    pub async fn next(&mut self) -> Option<(&'a Link, Result<T, LinkError>)> {
        loop {
            let has_asked = self.ask_next();
            tokio::select! {
                answer = self.asked.next() => {
                    self.has_answer.cancel();
                    return answer;
                }
                () = sleep(PATIENCE), if has_asked => {}
            }
        }
    }

    /// Like [`Self::next`], but logs and skips the nodes that fail.
    pub async fn next_ok(&mut self) -> Option<(&'a Link, T)> {
        loop {
            match self.next().await? {
                (link, Ok(answer)) => return Some((link, answer)),
                (_, Err(error)) => tracing::debug!(%error, "continuing without a storage node"),
            }
        }
    }

    /// Returns whether there was a node left to ask.
    fn ask_next(&mut self) -> bool {
        let Some(link) = self.unasked.next() else {
            return false;
        };
        let request = (self.ask)(link);
        let answer = unless_frozen(link, request, self.has_answer.clone());
        self.asked
            .push(Box::pin(async move { (link, answer.await) }));
        true
    }
}

impl<T> std::fmt::Debug for Asking<'_, T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Asking").finish_non_exhaustive()
    }
}

impl Responsiveness {
    /// Notes that the node has answered some request.
    pub(super) fn note_alive(&self) {
        self.lock().frozen_at = None;
    }

    fn is_slow(&self) -> bool {
        self.lock().is_slow
    }

    fn is_frozen(&self) -> bool {
        let frozen_at = self.lock().frozen_at;
        frozen_at.is_some_and(|at| at.elapsed() < FROZEN_FOR)
    }

    fn lock(&self) -> MutexGuard<'_, Delay> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// `None` for a node in this process, which cannot freeze by itself.
fn responsiveness(link: &Link) -> Option<&Responsiveness> {
    match link {
        Link::Remote(node) => Some(&node.responsiveness),
        Link::Embedded(_) | Link::Keyless(_) => None,
    }
}

/// Waits for the answer to `request`, unless the node is frozen and another one has answered.
async fn unless_frozen<T>(
    link: &Link,
    request: Request<'_, T>,
    has_answer: CancellationToken,
) -> Result<T, LinkError> {
    let Some(lately) = responsiveness(link) else {
        return request.await;
    };

    tokio::select! {
        biased;
        answer = request => {
            if answer.is_ok() {
                *lately.lock() = Delay::default();
            }
            answer
        }
        () = until_frozen(link, lately, &has_answer) => Err(LinkError::Unreachable {
            node: link.label().to_owned(),
            reason: "it does not answer".to_owned(),
        }),
    }
}

async fn until_frozen(link: &Link, lately: &Responsiveness, has_answer: &CancellationToken) {
    if lately.is_frozen() {
        return has_answer.cancelled().await;
    }

    loop {
        // Half of the wait, so that the node is marked before another one can answer in its place.
        sleep(PATIENCE / 2).await;
        lately.lock().is_slow = true;
        has_answer.cancelled().await;
        // The checkpoint is small, and comes from the node's database.
        if timeout(PROBE, link.checkpoint()).await.is_err() {
            lately.lock().frozen_at = Some(Instant::now());
            return;
        }
    }
}
