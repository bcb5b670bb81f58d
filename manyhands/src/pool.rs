//! `pool`: one process that runs the commands of a client library, several at once, and keeps
//! what they have in common. docs/reference/pool.md describes its protocol.

mod command;
pub(crate) mod context;
mod owned_jobs;
mod protocol;
mod request;

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::failure::{Exit, usage, with_exit};
use anyhow::Result;
use clap::Args;
use command::Parser;
use context::Kept;
use owned_jobs::OwnedJobs;
use platform::signals::Signals;
use protocol::{Incoming, Replies, Request, RequestId};
use request::End;
use std::collections::BTreeMap;
use std::io::BufRead as _;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    echo '{\"id\":1,\"run\":[\"node\",\"count\"]}' | manyhands pool --url https://hands.example.org";

/// Each running request has a thread.
const MOST_REQUESTS: usize = 4096;
/// At the end, requests get this long to stop. Then the server gets as long to cancel jobs.
const ENDING_TIME: Duration = Duration::from_secs(5);

#[derive(Debug, Args)]
pub(super) struct PoolArgs {
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

/// What all requests share.
#[derive(Debug)]
struct Pool {
    coordinator: CoordinatorArgs,
    parser: Parser,
    kept: Arc<Kept>,
    jobs: OwnedJobs,
}

/// The requests that have not ended.
struct Running {
    stops: BTreeMap<RequestId, CancellationToken>,
    report_end: mpsc::Sender<(Replies, End)>,
    ends: mpsc::Receiver<(Replies, End)>,
}

impl PoolArgs {
    pub(super) async fn run(&self) -> Result<()> {
        let console = Console::with_listener(|event| Replies::GENERAL.event(event));
        let pool = Arc::new(Pool {
            coordinator: self.coordinator.clone(),
            parser: Parser::new(&self.coordinator)?,
            kept: Arc::new(Kept::new(console)),
            jobs: OwnedJobs::default(),
        });

        let mut signals = Signals::stop_requests()?;
        let mut lines = read_lines()?;
        let mut running = Running::new();
        protocol::greet();

        loop {
            tokio::select! {
                Some((replies, end)) = running.ends.recv() => running.finish(&replies, &end),
                () = signals.receive() => break,
                line = lines.recv() => match line {
                    Some(line) => running.take(&line, &pool),
                    None => break,
                },
            }
        }

        // A request that is busy with files notices its cancellation late, but before it posts.
        let _ = timeout(ENDING_TIME, running.stop_all()).await;
        let cancelled = timeout(ENDING_TIME, pool.jobs.cancel_all(&pool)).await;
        cancelled.unwrap_or_else(|_| {
            let words = "the coordinator has not answered, so some jobs may continue";
            Err(with_exit(Exit::Unreachable, words))
        })
    }
}

impl Running {
    fn new() -> Self {
        let (report_end, ends) = mpsc::channel(MOST_REQUESTS);
        Self {
            stops: BTreeMap::new(),
            report_end,
            ends,
        }
    }

    /// Acts on a line of the client.
    fn take(&mut self, line: &[u8], pool: &Arc<Pool>) {
        match Incoming::parse(line) {
            Ok(Incoming::Request(request)) => self.start(request, pool),
            Ok(Incoming::Cancel(id)) => {
                // The request may have ended meanwhile.
                if let Some(stop) = self.stops.get(&id) {
                    stop.cancel();
                }
            }
            Ok(Incoming::Disown(job)) => pool.jobs.remove(job),
            Err((id, error)) => {
                // The error must not look like the end of another request.
                let id = id.filter(|id| !self.stops.contains_key(id));
                id.map_or(Replies::GENERAL, Replies::to).error(&error);
            }
        }
    }

    fn start(&mut self, request: Request, pool: &Arc<Pool>) {
        let id = request.id;
        if self.stops.contains_key(&id) {
            let error = usage(format!("request {id} is still running: use another id"));
            return Replies::GENERAL.error(&error);
        }
        if self.stops.len() >= MOST_REQUESTS {
            let words = format!("{MOST_REQUESTS} requests are running: wait until one has ended");
            return Replies::to(id).error(&with_exit(Exit::Failed, words));
        }

        let stop = CancellationToken::new();
        match request::spawn(request, Arc::clone(pool), &stop, self.report_end.clone()) {
            Ok(()) => drop(self.stops.insert(id, stop)),
            Err(error) => Replies::to(id).error(&error),
        }
    }

    /// Tells the client that a request has ended. It may then use the ID again.
    fn finish(&mut self, replies: &Replies, end: &End) {
        if let Some(id) = replies.id {
            self.stops.remove(&id);
        }
        match end {
            End::Done => replies.done(),
            End::Failed(error) => replies.error(error),
            End::Cancelled => replies.cancelled(),
        }
    }

    async fn stop_all(&mut self) {
        self.stops.values().for_each(CancellationToken::cancel);
        while !self.stops.is_empty()
            && let Some((replies, end)) = self.ends.recv().await
        {
            self.finish(&replies, &end);
        }
    }
}

/// The lines of standard input. An error ends it too.
fn read_lines() -> Result<mpsc::Receiver<Vec<u8>>> {
    let (sender, lines) = mpsc::channel(1);
    std::thread::Builder::new().spawn(move || {
        for line in std::io::stdin().lock().split(b'\n').map_while(Result::ok) {
            if !line.trim_ascii().is_empty() && sender.blocking_send(line).is_err() {
                break;
            }
        }
    })?;
    Ok(lines)
}
