//! Automatic reruns: while a command waits, tasks that pass a default limit get a higher one.

use super::ResultCollector;
use crate::coordinator_args::Session;
use crate::job::resume;
use anyhow::Result;
use platform::clock::Clock;
use shared::api::jobs::{CancelJob, JobView, WaitingReason};
use shared::job::{Cancel, Limits};
use shared::program::manifest::Manifest;
use shared::text::plural::counted;
use std::time::{Duration, Instant};
use submitter::draft::UnsignedOptions;
use submitter::reader::Stage;
use submitter::rerun::post_subset;
use submitter_core::raising::{LimitKind, Overruns, Rerun, is_automatic, options};
use terminal::event::Code;

/// How long a rerun waits for volunteers who offer its limits.
const PATIENCE: Duration = Duration::from_mins(1);
/// The same, if the server does not say whether the limits are the cause.
const LONG_PATIENCE: Duration = Duration::from_mins(10);

/// What one command knows about its automatic reruns.
#[derive(Debug, Default)]
pub(in crate::job) struct AutoReruns {
    /// Limits that the user has set, perhaps to their default values.
    pub(in crate::job) kept: Vec<LimitKind>,
    pub(super) is_enabled: bool,
    /// Whether the server has refused one while the job ran. Its end may free a quota.
    is_deferred: bool,
    /// Since when the limits of the current one have left too few volunteers.
    stuck_since: Option<Instant>,
    /// The last reason for a standstill that was printed.
    reported: Option<WaitingReason>,
}

impl AutoReruns {
    /// Says why an automatic rerun waits, and cancels it if the connected volunteers cannot take it.
    async fn cancel_if_stuck(&mut self, session: &Session, rerun: &JobView) {
        if let Some(reason) = rerun.waiting.filter(WaitingReason::is_standstill)
            && self.reported.replace(reason) != Some(reason)
        {
            let id = rerun.job_id;
            let notice = format!("Rerun: {reason}. To give up: manyhands job cancel {id}");
            session.console.report(Code::Rerun, &notice);
        }
        if !self.is_enabled || !self.is_stuck(rerun.waiting, Instant::now()) {
            return;
        }
        let (client, job_id, time_ms) = (&session.client, rerun.job_id, Clock::System.now());
        let request = Cancel { job_id, time_ms };
        let cancel = client.key().map(|key| request.sign(client.chain(), key));
        // After an error, the next view leads here again.
        if client.cancel(job_id, &CancelJob { cancel }).await.is_ok() {
            self.is_enabled = false;
            let notice = "Rerun: cancelled, because too few volunteers can take it.";
            session.console.report(Code::Rerun, notice);
        }
    }

    fn is_stuck(&mut self, waiting: Option<WaitingReason>, now: Instant) -> bool {
        let lacking = waiting.as_ref().and_then(WaitingReason::lacking);
        let excludes = lacking.is_some_and(|what| {
            what.version || what.memory_mib.is_some() || what.wall_seconds.is_some()
        });
        let may_exclude = matches!(
            waiting,
            Some(WaitingReason::TooFewNetworks { .. } | WaitingReason::TooFewProven { .. })
        );
        let patience = if excludes { PATIENCE } else { LONG_PATIENCE };
        self.stuck_since = (excludes || may_exclude).then_some(self.stuck_since.unwrap_or(now));
        self.stuck_since
            .is_some_and(|since| now.duration_since(since) >= patience)
    }
}

impl ResultCollector<'_> {
    pub(super) fn is_owner(&self, session: &Session) -> bool {
        session.client.submitter_key() == Some(self.job.collection().job().job().submitter_key)
    }

    /// Tasks whose failure is not final yet.
    pub(super) fn awaiting_rerun(&self, session: &Session) -> Vec<u32> {
        let Some((overruns, ceiling)) = self.raisable(session) else {
            return Vec::new();
        };
        let pending = overruns.pending(ceiling, self.has_open_rerun());
        pending.map(|one| one.task).collect()
    }

    /// Watches the present rerun, or posts the next one.
    pub(super) async fn tend_reruns(&mut self, session: &Session) -> Result<()> {
        let (reader, collection) = (&self.job.reader, self.job.collection());
        let stage = reader.stage();
        if let Some(view) = reader.awaited().filter(|_| stage == Stage::Collecting)
            && let Some(rerun) = collection.jobs().find(|job| job.id() == view.job_id)
            && is_automatic(rerun.job(), collection.job().job())
        {
            self.reruns.cancel_if_stuck(session, view).await;
        }
        match stage {
            Stage::Collecting => self.rerun(session, false).await,
            Stage::Collected => self.rerun(session, true).await,
            _ => Ok(()),
        }
    }

    /// Posts the next rerun, if one is needed. Until the job `has_ended`, it only probes, so that
    /// all other tasks share one rerun.
    async fn rerun(&mut self, session: &Session, has_ended: bool) -> Result<()> {
        if self.has_open_rerun() || (self.reruns.is_deferred && !has_ended) {
            return Ok(());
        }
        let (client, parent) = (&session.client, self.job.collection().job());
        let next = self.raisable(session).and_then(|(overruns, ceiling)| {
            overruns.next_rerun(parent.id(), ceiling, &client.status().limits)
        });
        let Some(next) = next.filter(|next| has_ended || next.probe.is_some()) else {
            // Tasks without an agreed outcome may succeed in a new job.
            if has_ended && self.job.collection().checked().failed > 0 {
                resume::forget(session, parent.job());
            }
            return Ok(());
        };
        let notice = announcement(&next, parent.job().limits);
        let title = self.job.view().map(|view| view.latest_title().to_owned());
        let unsigned = UnsignedOptions {
            title: title.unwrap_or_default(),
            ..UnsignedOptions::default()
        };
        match post_subset(client, parent, next.job, &next.tasks, unsigned).await {
            Ok(posted) if self.job.collection().counts(posted.id()) => {
                self.reruns.is_enabled = false;
            }
            Ok(posted) => {
                resume::remember(session, parent.job());
                session.console.report(Code::Rerun, &notice);
                let view = client.job(posted.id()).await?;
                self.job.reader.add_rerun(posted, view);
            }
            Err(error) if has_ended => {
                session.console.report(
                    Code::Rerun,
                    &format!(
                        "Rerun: tasks need a higher limit, but could not be posted again: {error}"
                    ),
                );
                self.reruns.is_enabled = false;
            }
            Err(_) => self.reruns.is_deferred = true,
        }
        Ok(())
    }

    /// The tasks over a limit and the ceiling for them, if this command may rerun any.
    fn raisable(&self, session: &Session) -> Option<(Overruns<'_>, Limits)> {
        let reruns = &self.reruns;
        let has_overruns = self.job.collection().lacking().limits().next().is_some();
        if !reruns.is_enabled || !has_overruns || self.job.reader.jobs()?.is_cut_short() {
            return None;
        }
        let defaults = Manifest::parse(&self.job.program.manifest).ok()?.limits;
        let overruns = self.job.collection().overruns();
        let ceiling = overruns.ceiling(defaults, &reruns.kept, &session.client.status().limits);
        Some((overruns, ceiling))
    }

    fn has_open_rerun(&self) -> bool {
        let mut reruns = self.job.collection().jobs().skip(1);
        reruns.any(|job| self.job.collection().decided(job.id()) < job.job().task_count)
    }
}

/// The Python client shows the lines that start with `Rerun:`.
fn announcement(rerun: &Rerun, before: Limits) -> String {
    let limits = rerun.job.limits;
    let what = match rerun.probe {
        Some(one) => format!(
            "task {} exceeded its {} limit, so it is tried",
            one.task,
            one.kind.name()
        ),
        None => format!("running {} again", counted(rerun.tasks.len(), "more task")),
    };
    let raised = options(before, limits).into_iter();
    let raised: Vec<_> = raised
        .map(|(name, value)| format!("{name}={value}"))
        .collect();
    let excluded = if limits.memory_pages > before.memory_pages || limits.wall_ms > before.wall_ms {
        " This excludes volunteers who offer less."
    } else {
        ""
    };
    format!("Rerun: {what} with {}.{excluded}", raised.join(" and "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::jobs::Lacking;

    #[test]
    fn a_rerun_also_gives_up_in_a_group_and_under_strict_diversity() {
        let lacking = Some(Lacking {
            memory_mib: Some(512),
            ..Lacking::default()
        });
        let needed = 2;
        for (reason, expected) in [
            (
                WaitingReason::PoolOnly {
                    members: 0,
                    needed,
                    lacking,
                },
                [false, true, true],
            ),
            (
                WaitingReason::TooFewProven { proven: 0, needed },
                [false, false, true],
            ),
            (WaitingReason::BUSY, [false; 3]),
        ] {
            let (mut reruns, start) = (AutoReruns::default(), Instant::now());
            let waits = [Duration::ZERO, PATIENCE, LONG_PATIENCE];
            let found = waits.map(|wait| reruns.is_stuck(Some(reason), start + wait));
            assert_eq!(found, expected, "{reason}");
        }
    }

    #[test]
    fn a_rerun_is_stuck_only_after_its_limits_have_excluded_volunteers_for_a_while() {
        let (mut reruns, start) = (AutoReruns::default(), Instant::now());
        let steps = [
            (Some(512), false),
            (None, false),
            (Some(512), false),
            (Some(512), true),
        ];
        for ((memory_mib, expected), step) in steps.into_iter().zip(0_u32..) {
            let waiting = WaitingReason::TooFewVolunteers {
                eligible: 0,
                needed: 2,
                lacking: Some(Lacking {
                    memory_mib,
                    ..Lacking::default()
                }),
                timed_out: false,
                policy: None,
                has_lone_votes: false,
            };
            assert_eq!(
                reruns.is_stuck(Some(waiting), start + PATIENCE * step),
                expected
            );
        }
    }
}
