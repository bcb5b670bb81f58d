//! Runs one request of a pool, on a thread of its own: commands block theirs while they read files.

use super::Pool;
use super::context::Context;
use super::protocol::{Replies, Request};
use crate::console::Console;
use anyhow::{Context as _, Result, anyhow};
use futures_util::FutureExt as _;
use shared::ids::JobId;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;
use terminal::event::Code;
use tokio::sync::{mpsc, watch};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

/// That of a main thread, on which the same commands run outside a pool.
const STACK_BYTES: usize = 8 << 20;
/// A cancelled request waits this long for the answer to a job that it is posting. Otherwise the
/// job could reach the coordinator after its own cancellation.
const POSTING_TIME: Duration = Duration::from_secs(3);

/// How far a request has got with its job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Posting {
    Nothing,
    Sent(JobId),
    Answered(JobId),
}

impl Posting {
    const fn job(self) -> Option<JobId> {
        match self {
            Self::Nothing => None,
            Self::Sent(job) | Self::Answered(job) => Some(job),
        }
    }
}

/// How a request has ended.
pub(super) enum End {
    Done,
    Failed(anyhow::Error),
    Cancelled,
}

pub(super) fn spawn(
    request: Request,
    pool: Arc<Pool>,
    stop: &CancellationToken,
    ends: mpsc::Sender<(Replies, End)>,
) -> Result<()> {
    let runtime = tokio::runtime::Handle::current();
    let stop = stop.clone();
    let work = move || {
        let replies = Replies::of(&request);
        let context = Context {
            kept: Arc::clone(&pool.kept),
            replies: replies.clone(),
            folder: request.folder.clone(),
        };
        let running = context.enter(Box::pin(run(&request, &pool, &replies, &stop)));
        let running = AssertUnwindSafe(running).catch_unwind();
        let end = runtime.block_on(running);
        let end = end.unwrap_or_else(|_| End::Failed(anyhow!("the command has panicked")));
        // The channel has room for all requests, and closes only when the pool ends.
        let _ = ends.blocking_send((replies, end));
    };

    let thread = std::thread::Builder::new().stack_size(STACK_BYTES);
    thread.spawn(work).context("cannot start a thread")?;
    Ok(())
}

async fn run(
    request: &Request,
    pool: &Arc<Pool>,
    replies: &Replies,
    stop: &CancellationToken,
) -> End {
    let parsed = match pool.parser.parse(&request.run, &request.folder) {
        Ok(parsed) => parsed,
        Err(error) => return End::Failed(error),
    };

    if request.own
        && parsed.ends_with_job
        && let Some(job) = parsed.job
    {
        pool.jobs.add(job);
    }
    let (report, mut posting) = watch::channel(Posting::Nothing);
    let console = console_of(request, Arc::clone(pool), replies.clone(), report);

    let stopped = async {
        stop.cancelled().await;
        let answered = posting.wait_for(|now| !matches!(now, Posting::Sent(_)));
        let _ = timeout(POSTING_TIME, answered).await;
    };
    let end = tokio::select! {
        biased;
        () = stopped => End::Cancelled,
        done = parsed.command.run(&console) => done.map_or_else(End::Failed, |()| End::Done),
    };

    let posted = posting.borrow().job();
    match &end {
        End::Done => {}
        // The server may have other limits or another program by now.
        End::Failed(_) => pool.kept.expire(),
        End::Cancelled => console.remove_temporaries(),
    }

    if let Some(job) = posted
        && !matches!(end, End::Done)
    {
        // The client gets no ID to cancel, and some inputs may be missing.
        pool.jobs.abandon(job, pool).await;
    } else if parsed.ends_with_job
        && !matches!(end, End::Cancelled)
        && let Some(job) = posted.or(parsed.job)
    {
        // After an error too: the user is told to read the job again.
        pool.jobs.remove(job);
    }
    end
}

/// Passes the request's events on, and notes the job that it posts.
fn console_of(
    request: &Request,
    pool: Arc<Pool>,
    replies: Replies,
    posting: watch::Sender<Posting>,
) -> Console {
    let is_owned = request.own;
    Console::with_listener(move |event| {
        match (event.code, event.job_id) {
            (Code::Posting, Some(job)) => {
                if is_owned {
                    pool.jobs.add(job);
                }
                posting.send_replace(Posting::Sent(job));
            }
            (Code::Posted, Some(job)) => drop(posting.send_replace(Posting::Answered(job))),
            _ => {}
        }
        replies.event(event);
    })
}
