//! Notifications about standing jobs: wakes their engine, and tells the readers of a source about
//! runs over it.

use shared::api::sources::SourceEvent;
use std::future::pending;
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::{Notify, broadcast};

/// Events that may wait for a slow reader. One that misses some does not hear of them again.
const MAX_WAITING: usize = 256;

#[derive(Debug)]
pub(crate) struct Notifier {
    posted: Notify,
    runs: broadcast::Sender<RunNotice>,
}

/// A run that has begun or ended.
#[derive(Debug, Clone)]
struct RunNotice {
    /// Name of the source that it reads.
    source: String,
    event: SourceEvent,
}

impl Default for Notifier {
    fn default() -> Self {
        let (runs, _) = broadcast::channel(MAX_WAITING);
        Self {
            posted: Notify::new(),
            runs,
        }
    }
}

impl Notifier {
    /// Wakes the engine for a standing job that was posted.
    pub(crate) fn wake(&self) {
        self.posted.notify_one();
    }

    /// Waits until the engine was woken since the last call. Only the engine may wait.
    pub(super) async fn until_woken(&self) {
        self.posted.notified().await;
    }

    /// Tells the readers of this source about a run.
    pub(super) fn tell(&self, source: &str, event: SourceEvent) {
        // It fails if nobody follows any source.
        let _ = self.runs.send(RunNotice {
            source: source.to_owned(),
            event,
        });
    }

    /// The runs over this source from now on.
    pub(crate) fn follow(&self, source: &str) -> RunEvents {
        RunEvents {
            source: source.to_owned(),
            runs: self.runs.subscribe(),
        }
    }
}

/// Receives the events of the runs over one source.
#[derive(Debug)]
pub(crate) struct RunEvents {
    source: String,
    runs: broadcast::Receiver<RunNotice>,
}

impl RunEvents {
    /// Waits for the next event. Nothing is lost if the future is dropped.
    pub(crate) async fn next(&mut self) -> SourceEvent {
        loop {
            match self.runs.recv().await {
                Ok(notice) if notice.source == self.source => return notice.event,
                Ok(_) | Err(RecvError::Lagged(_)) => {}
                Err(RecvError::Closed) => pending::<()>().await,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::jobs::JobState;
    use shared::ids::JobId;

    #[tokio::test]
    async fn a_reader_hears_only_of_runs_over_its_source() {
        let run = |version| SourceEvent::Run {
            job_id: JobId([1; 32]),
            version,
            state: JobState::Running,
        };
        let notifier = Notifier::default();
        notifier.tell("logs", run(1));
        let mut events = notifier.follow("logs");
        notifier.tell("other", run(2));
        notifier.tell("logs", run(3));
        assert_eq!(events.next().await, run(3));
    }
}
