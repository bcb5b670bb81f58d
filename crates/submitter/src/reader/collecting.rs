//! Fetches results as they come, and starts again when a certificate is declared void.

use super::correcting::Corrections;
use super::delivered::Delivered;
use super::proving::Proving;
use super::reviewing::Reviewing;
use super::{Ledger, Machine, PAUSE, Pace, ReadError, Reader, Server, Stage, Wait};
use crate::client::Client;
use crate::collection::{CollectError, Host};
use crate::error::ClientError;
use crate::following::FollowedJobs;
use crate::log::error::LedgerError;
use crate::transport::Transport;
use shared::api::doubts::{Appeal, Doubts, Obstacle};
use shared::api::feed::Release;
use shared::api::jobs::{JobState, JobView};
use shared::api::public::JobProgress;
use std::time::Duration;

/// How often a job that is not being repaired is read again for a void certificate. A page waits
/// longer, because its server may repeat an old answer for some seconds.
const MAX_RESTARTS: u32 = 2;
const MAX_PAGE_RESTARTS: u32 = 8;
/// Pause before a page reads a job again.
const PAGE_RESTART_PAUSE: Duration = Duration::from_secs(2);
/// Each fetch reads again from the first open task on. So a stream's next one for only a few results
/// waits this many times as long as the last one took.
const STREAM_REST_FACTOR: u32 = 3;

#[derive(Debug, Default)]
pub(super) struct Collecting {
    /// How far the reader is with the results of a job that has ended.
    end: End,
    is_streamed: bool,
    stream_due_at: Duration,
    restarts: u32,
    /// Those of them that no repair explains.
    unexplained_restarts: u32,
    restart_pause: Duration,
    /// During a repair, void results are not read again before this time. The pauses double,
    /// because each restart fetches the whole job.
    restart_at: Duration,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum End {
    #[default]
    Expected,
    Fetched,
    Announced,
}

impl Collecting {
    pub(super) const fn expect_results(&mut self) {
        self.end = End::Expected;
    }

    /// Returns whether the caller has not heard yet that all results are in.
    pub(super) fn announce_end(&mut self) -> bool {
        std::mem::replace(&mut self.end, End::Announced) != End::Announced
    }

    pub(super) const fn is_streamed(&self) -> bool {
        self.is_streamed
    }

    pub(super) const fn restarts(&self) -> u32 {
        self.restarts
    }

    pub(super) const fn restart_pause(&self) -> Duration {
        self.restart_pause
    }
}

/// New results that are worth a fetch while a job of `tasks` tasks runs.
fn enough_results(tasks: u32) -> u32 {
    (tasks / 16).max(8)
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// The job or rerun whose results the reader waits for.
    pub fn awaited(&self) -> Option<&JobView> {
        let waits = self.options.wait != Wait::No;
        let mut views = self.jobs.iter().flat_map(FollowedJobs::all);
        views.find(|view| {
            // A job with all of its results keeps running while some are in doubt.
            let is_decided = view.tasks.stored.saturating_add(view.tasks.failed) == view.task_count;
            let skips = |doubts: Doubts| {
                self.options.wait == Wait::ForRepair && self.skips_repair(doubts.obstacle)
            };
            waits && !view.state.has_ended() && !(is_decided && view.doubts.is_some_and(skips))
        })
    }

    /// Fetches and verifies the results that are there, without judging them.
    pub async fn fetch<T: Transport>(&mut self, client: &Client<T>) -> Result<(), CollectError> {
        if let Some(jobs) = &mut self.jobs {
            jobs.update_subsets(client, &mut self.collection).await?;
        }
        self.runs.beside(self.collection.fetch(client)).await
    }

    pub(super) fn is_collected(&self) -> bool {
        self.awaited().is_none()
    }

    /// Whether the reader does without further results from volunteers.
    pub(super) fn has_last_results(&self) -> bool {
        self.is_computing || self.is_collected()
    }

    /// Number of verified decisions in the job and its reruns.
    pub(super) fn decided(&self) -> u32 {
        let jobs = self.collection.jobs();
        jobs.map(|job| self.collection.decided(job.id())).sum()
    }

    pub(super) async fn collect<T: Transport, L: Ledger>(
        &mut self,
        server: &Server<'_, T, L>,
        on_progress: &mut impl FnMut(&Self),
    ) -> Result<(), CollectError> {
        let client = server.client;
        self.collecting.is_streamed = matches!(server.pace, Pace::Stream(_));
        let may_be_early = self.options.wait != Wait::No && !self.options.computes_here;
        self.collection.set_release(match server.pace {
            Pace::Stream(release) if may_be_early => release,
            Pace::Stream(_) | Pace::Bulk | Pace::Page(_) => Release::OnLedger,
        });
        let Some(jobs) = &mut self.jobs else {
            return Ok(());
        };
        // A job whose inputs are still being uploaded has no results.
        let is_uploading = jobs.view.state == JobState::Uploading;
        let had_ended = jobs.has_ended();
        let updating = jobs.update_subsets(client, &mut self.collection);
        if self.runs.beside(updating).await? || jobs.has_ended() != had_ended {
            self.collecting.expect_results();
        }
        self.take_delivered(client).await?;

        let is_last = self.has_last_results() && self.collecting.end == End::Expected;
        match server.pace {
            Pace::Page(_) if is_uploading => {}
            Pace::Page(progress) => self.fetch_sections(client, progress, on_progress).await?,
            Pace::Bulk | Pace::Stream(_)
                if is_last || self.has_enough_new() || self.is_block_overdue() =>
            {
                let began = self.machine().elapsed();
                self.runs.beside(self.collection.fetch(client)).await?;
                let now = self.machine().elapsed();
                self.collecting.stream_due_at =
                    now + now.saturating_sub(began) * STREAM_REST_FACTOR;
            }
            Pace::Bulk | Pace::Stream(_) => {}
        }
        if is_last {
            self.collecting.end = End::Fetched;
            if self.jobs.as_ref().is_some_and(FollowedJobs::has_ended) {
                self.collection.give_up_unsealed();
            }
            self.notice_reopening(client).await?;
        }
        Ok(self.redraw_sample_if_outdated()?)
    }

    fn has_enough_new(&self) -> bool {
        let Collecting {
            is_streamed,
            stream_due_at,
            ..
        } = self.collecting;
        let takes_one = is_streamed && self.machine().elapsed() >= stream_due_at;
        let enough = |tasks| if takes_one { 1 } else { enough_results(tasks) };
        let jobs = self.jobs.as_ref();
        !self.is_collected()
            && jobs.is_some_and(|jobs| !jobs.worth_fetching(&self.collection, enough).is_empty())
    }

    async fn fetch_sections<T: Transport>(
        &mut self,
        client: &Client<T>,
        progress: Option<&JobProgress>,
        on_progress: &mut impl FnMut(&Self),
    ) -> Result<(), CollectError> {
        let jobs = self.jobs.as_ref();
        let wanted = jobs.map(|jobs| jobs.page_fetches(&self.collection, progress));
        for mut fetch in wanted.unwrap_or_default() {
            loop {
                let fetching = fetch.next_page(client, &mut self.collection);
                let has_more = self.runs.beside(fetching).await;
                if !matches!(has_more, Ok(true)) {
                    // Also after an error, because a part of the page may have been taken.
                    self.collection.merge();
                }
                on_progress(self);
                if !has_more? {
                    break;
                }
            }
        }
        Ok(())
    }

    /// A result may be missing because it was declared void just after the job had ended.
    async fn notice_reopening<T: Transport>(
        &mut self,
        client: &Client<T>,
    ) -> Result<(), ClientError> {
        let is_missing = self.options.wait == Wait::ForRepair && self.collection.open() > 0;
        let jobs = self.jobs.as_ref();
        if let Some(jobs) = jobs.filter(|jobs| is_missing && jobs.view.state.has_ended()) {
            let view = client.job(jobs.view.job_id).await?;
            self.update(view);
        }
        Ok(())
    }

    /// Whether to read the job again now, because the collection has a void certificate. A repair
    /// can void any number of them, one after another.
    pub(super) fn is_restart_due(&self) -> bool {
        match self.options.wait {
            _ if !self.findings.may_change => true,
            Wait::No if !self.options.computes_here => true,
            Wait::ForRepair if !self.is_computing => {
                !self.is_collected() || !self.waits_for_repair()
            }
            _ => self.machine().elapsed() >= self.collecting.restart_at,
        }
    }

    /// Forgets all results. Returns `error` if that has happened too often.
    pub(super) async fn restart<T: Transport, L: Ledger>(
        &mut self,
        server: &Server<'_, T, L>,
        error: LedgerError,
    ) -> Result<Stage, ReadError<M::Error>> {
        let review = &self.reviewing.review;
        // The findings leave out tasks that were computed here, although their repair goes on.
        let is_changing =
            !review.void.is_empty() || !review.repairable.is_empty() || self.findings.may_change;
        let outlasts_repair = self.options.wait != Wait::No || self.options.computes_here;
        let (is_repair, most, pause) = if let Pace::Page(_) = server.pace {
            let is_repair = self.findings.may_change || !self.is_collected();
            (is_repair, MAX_PAGE_RESTARTS, PAGE_RESTART_PAUSE)
        } else if outlasts_repair && is_changing {
            (true, MAX_RESTARTS, PAUSE)
        } else {
            (false, MAX_RESTARTS, Duration::ZERO)
        };
        let before = &self.collecting;
        let unexplained_restarts = before.unexplained_restarts + u32::from(!is_repair);
        if unexplained_restarts > most {
            return Err(error.into());
        }
        let restarts = before.restarts + 1;
        let rest = PAGE_RESTART_PAUSE.saturating_mul(2_u32.saturating_pow(restarts));
        let view = server.client.job(self.collection.job().id()).await?;
        self.collecting = Collecting {
            restarts,
            unexplained_restarts,
            restart_pause: pause,
            restart_at: self.machine().elapsed().saturating_add(rest),
            ..Collecting::default()
        };
        self.jobs = Some(FollowedJobs::new(view));
        self.collection.clear()?;
        self.delivered = Delivered::default();
        self.corrections = Corrections::default();
        self.reviewing = Reviewing::default();
        self.proving = Proving::default();
        self.redraw_sample()?;
        self.judge();
        Ok(Stage::Restarted)
    }

    /// Returns `error`, unless it is about an output that no program can have made and the job is
    /// being repaired. Without a repair, such an output is a reason to appeal.
    pub(super) async fn handle_malformed<T: Transport, L: Ledger>(
        &mut self,
        server: &Server<'_, T, L>,
        error: CollectError,
    ) -> Result<Stage, ReadError<M::Error>> {
        let CollectError::Client(error @ ClientError::BadOutput { task, .. }) = error else {
            return Err(error.into());
        };
        let (client, id) = (server.client, self.collection.job().id());
        if self.options.wait != Wait::No {
            let view = client.job(id).await?;
            let is_coming = |doubts: Doubts| doubts.obstacle.is_none_or(Obstacle::is_temporary);
            if view.doubts.is_some_and(is_coming) {
                self.update(view);
                self.collecting.expect_results();
                return Ok(Stage::Repairing);
            }
        }
        // The error does not say whether the task is that of a rerun.
        if !self.options.may_appeal || self.collection.jobs().count() > 1 {
            return Err(error.into());
        }
        let appeal = Appeal {
            tasks: vec![task],
            ..Appeal::default()
        };
        Err(ReadError::Malformed {
            appealed: Box::new(client.appeal(id, appeal).await),
            error,
            task,
        })
    }
}
