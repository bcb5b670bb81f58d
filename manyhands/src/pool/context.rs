//! What a command finds around it when it runs as a request of a pool.

use super::protocol::Replies;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::job::function_program::PreparedPython;
use crate::job::results::RETRY_TIME;
use anyhow::Result;
use shared::ids::Digest;
use std::collections::VecDeque;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use submitter::input_files::KnownChunks;

/// A session has the coordinator's clock, limits and programs from the time when it was opened.
const SESSION_TIME: Duration = Duration::from_mins(1);
/// Each has a snapshot, which can take a hundred megabytes.
const MOST_PYTHONS: usize = 4;

tokio::task_local! {
    static CURRENT: Context;
}

/// Takes the place of what a process has only once: its standard output and its working directory.
#[derive(Debug, Clone)]
pub(crate) struct Context {
    pub(crate) kept: Arc<Kept>,
    pub(super) replies: Replies,
    pub(crate) folder: PathBuf,
}

/// What a pool keeps from one request to the next.
#[derive(Debug)]
pub(crate) struct Kept {
    /// For the messages of the connection, which belong to no request.
    pub(super) console: Console,
    session: Mutex<Option<KeptSession>>,
}

#[derive(Debug)]
struct KeptSession {
    session: Session,
    expires_at: Instant,
    /// By the keys of their needs, the most recent first.
    pythons: VecDeque<(Digest, PreparedPython)>,
}

impl Context {
    /// `None` outside a pool, and in tasks and threads that a command has started.
    pub(crate) fn current() -> Option<Self> {
        CURRENT.try_with(Self::clone).ok()
    }

    pub(super) async fn enter<T>(self, command: impl Future<Output = T>) -> T {
        CURRENT.scope(self, command).await
    }

    /// Takes a value that the command prints.
    pub(crate) fn print(&self, json: &str) {
        self.replies.value(json);
    }
}

/// The chunks that the present pool has in memory. Outside a pool there are none.
pub(crate) fn known_chunks() -> KnownChunks {
    let mut chunks = KnownChunks::default();
    if let Some(request) = Context::current()
        && let Some(kept) = request.kept.lock().as_ref()
    {
        for (_, python) in &kept.pythons {
            chunks.extend(&python.chunks);
        }
    }
    chunks
}

impl Kept {
    pub(super) const fn new(console: Console) -> Self {
        Self {
            console,
            session: Mutex::new(None),
        }
    }

    /// The pool's session, with a request's `console`. Requests do not wait for each other to
    /// connect, because each may try for another time.
    pub(crate) async fn session(
        &self,
        connect: impl AsyncFnOnce(&Console) -> Result<Session>,
        console: &Console,
    ) -> Result<Session> {
        let mut session = if let Some(session) = self.fresh_session() {
            session
        } else {
            let mut session = connect(&self.console).await?;
            session.retry_for(RETRY_TIME);
            *self.lock() = Some(KeptSession {
                session: session.clone(),
                expires_at: Instant::now() + SESSION_TIME,
                pythons: VecDeque::new(),
            });
            session
        };

        session.console = console.clone();
        Ok(session)
    }

    fn fresh_session(&self) -> Option<Session> {
        let kept = self.lock();
        let kept = kept
            .as_ref()
            .filter(|kept| Instant::now() < kept.expires_at);
        kept.map(|kept| kept.session.clone())
    }

    /// What an earlier function with the same needs has got in this session.
    pub(crate) fn python(&self, key: Digest) -> Option<PreparedPython> {
        let kept = self.lock();
        let (_, prepared) = kept
            .as_ref()?
            .pythons
            .iter()
            .find(|(known, _)| *known == key)?;
        Some(prepared.clone())
    }

    pub(crate) fn keep_python(&self, key: Digest, prepared: PreparedPython) {
        if let Some(kept) = self.lock().as_mut() {
            kept.pythons.push_front((key, prepared));
            kept.pythons.truncate(MOST_PYTHONS);
        }
    }

    /// Makes the next request connect again.
    pub(super) fn expire(&self) {
        if let Some(kept) = self.lock().as_mut() {
            kept.expires_at = Instant::now();
        }
    }

    fn lock(&self) -> MutexGuard<'_, Option<KeptSession>> {
        self.session.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
