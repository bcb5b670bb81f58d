//! The feed of a small job that this worker has just posted. It brings the progress, and the
//! results as soon as they are stored, so that the page need not poll.
//!
//! Other pages only poll: visitors get no feed, and over HTTP/1.1 a browser has six connections to
//! a server for all of its tabs.

use super::followed_job::FollowedJob;
use super::open_job::OpenJob;
use super::page_ledger::PageLedger;
use crate::submitter::api::Api;
use crate::transport::FetchTransport;
use shared::api::feed::{JobUpdate, MAX_FEED_TASKS};
use shared::api::jobs::JobState;
use submitter::following::Feed;

pub(super) struct OwnFeed<'a> {
    api: &'a Api,
    feed: Option<Feed<'a, FetchTransport>>,
    /// Whether the server has refused the feed. Polls bring the same, only later.
    has_failed: bool,
}

impl<'a> OwnFeed<'a> {
    pub(super) const fn new(api: &'a Api) -> Self {
        Self {
            api,
            feed: None,
            has_failed: false,
        }
    }

    pub(super) const fn is_open(&self) -> bool {
        self.feed.is_some()
    }

    /// Opens the feed if the user is waiting for the job, and closes it otherwise.
    pub(super) async fn adjust(&mut self, open: &OpenJob, job: &FollowedJob, ledger: &PageLedger) {
        let view = &job.jobs().view;
        let is_small = view.task_count <= MAX_FEED_TASKS;
        let is_watched = open.posted.is_some() && !open.is_hidden();
        if self.has_failed || !is_small || !is_watched || view.state != JobState::Running {
            self.feed = None;
        } else if self.feed.is_none() {
            let log = ledger.known_log().await;
            self.feed = Some(Feed::with_progress(self.api, open.id, log));
        }
    }

    /// Waits for the next update. Without a feed, it never returns.
    pub(super) async fn next(&mut self) -> JobUpdate {
        if let Some(feed) = &mut self.feed {
            match feed.streamed().await {
                Ok(update) => return update,
                Err(_) => self.has_failed = true,
            }
        }
        std::future::pending().await
    }
}
