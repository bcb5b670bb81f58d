//! Repairs of ended jobs: searches them for the votes of caught keys, and decides which few of them
//! are in the scheduler for their disputes and checks.

use super::{Engine, ToEngine};
use crate::hub::load::Purpose;
use crate::hub::repair_work::SEARCH_STEPS;
use crate::store::StoreError;
use shared::api::doubts::Obstacle;
use shared::api::jobs::{Priority, WaitingReason};
use shared::ids::JobId;
use std::collections::{HashMap, HashSet};
use std::time::Duration;
use tokio::time::Instant;

/// Ended jobs that are loaded at once. Each may hold a leaf list of 40 MB.
const MAX_LOADED: usize = 4;
/// The limit for a job that somebody waits for, so that long repairs of others do not delay it.
const MAX_LOADED_AWAITED: usize = 2 * MAX_LOADED;
/// How long a job counts as awaited after a request, and how long a blocked one stands back.
const TURN: Duration = Duration::from_secs(10);
/// Longest time between two surveys. Nothing else notices that a grant was renewed.
const SURVEY_EVERY: Duration = Duration::from_secs(30);

#[derive(Debug, Default)]
pub(super) struct Repairs {
    /// Ended jobs with work that are not loaded, newest first.
    due: Vec<JobId>,
    /// Jobs that were admitted and are still loading or loaded.
    admitted: HashSet<JobId>,
    awaited: HashMap<JobId, Instant>,
    /// Jobs that gave up their place: when, and why.
    blocked: HashMap<JobId, (Instant, Obstacle)>,
    /// When the last survey began; `None` if the store has changed since.
    surveyed: Option<Instant>,
    is_surveying: bool,
}

impl Repairs {
    pub(super) const fn outdate(&mut self) {
        self.surveyed = None;
    }

    /// Makes an admitted job wait for another turn.
    pub(super) fn block(&mut self, job: JobId, obstacle: Obstacle) {
        if self.admitted.remove(&job) {
            self.blocked.insert(job, (Instant::now(), obstacle));
            self.due.push(job);
        }
    }

    /// The job whose turn it is. Awaited ones come first. A blocked one sits out a turn.
    fn next(&self) -> Option<JobId> {
        let blocked_at = |job: &JobId| self.blocked.get(job).map(|(at, _)| *at);
        let ready = self
            .due
            .iter()
            .copied()
            .filter(|job| blocked_at(job).is_none_or(|at| at.elapsed() >= TURN));
        ready.min_by_key(|job| (!self.awaited.contains_key(job), blocked_at(job)))
    }
}

impl Engine {
    /// What delays the repair of a job's certificates, as far as the engine knows.
    pub(super) fn repair_obstacle(&mut self, job: JobId, is_awaited: bool) -> Option<Obstacle> {
        let repairs = &mut self.repairs;
        if is_awaited && repairs.awaited.insert(job, Instant::now()).is_none() {
            repairs.outdate();
        }
        if self.jobs.contains_key(&job) {
            return self.standstill(job);
        }
        repairs.blocked.get(&job).map(|(_, obstacle)| *obstacle)
    }

    fn standstill(&self, job: JobId) -> Option<Obstacle> {
        if self.scheduler.open_cases(job) + self.scheduler.void_certificates(job) > 0 {
            return None;
        }
        match self.scheduler.waiting_reason(job)? {
            WaitingReason::AllBusy { held: Some(_), .. } => Some(Obstacle::Held),
            WaitingReason::StorageQuorum { .. } => None,
            reason => reason.is_standstill().then_some(Obstacle::NoVolunteers),
        }
    }

    pub(super) fn tend_repairs(&mut self) {
        self.repairs.awaited.retain(|_, at| at.elapsed() < TURN);
        self.admit_repairs();
        for job in self.repairs.admitted.clone() {
            if self.has_ended(job) {
                let is_awaited = self.repairs.awaited.contains_key(&job);
                self.on_priority(
                    job,
                    if is_awaited {
                        Priority::High
                    } else {
                        Priority::Low
                    },
                );
            }
        }
        let repairs = &self.repairs;
        if !repairs.is_surveying
            && repairs
                .surveyed
                .is_none_or(|at| at.elapsed() >= SURVEY_EVERY)
        {
            self.survey();
        }
    }

    /// Loads due jobs into free places, and into those of jobs that stand still.
    pub(super) fn admit_repairs(&mut self) {
        let (jobs, loading) = (&self.jobs, &self.loading);
        self.repairs
            .admitted
            .retain(|id| loading.contains_key(id) || jobs.get(id).is_some_and(|job| job.has_ended));
        self.repairs
            .due
            .retain(|id| !loading.contains_key(id) && !jobs.contains_key(id));
        while let Some(next) = self.repairs.next() {
            let is_awaited = self.repairs.awaited.contains_key(&next);
            let most = if is_awaited {
                MAX_LOADED_AWAITED
            } else {
                MAX_LOADED
            };
            if self.repairs.admitted.len() < most {
                self.repairs.due.retain(|id| *id != next);
                self.repairs.admitted.insert(next);
                self.load_job_for(next, Purpose::Repair);
                continue;
            }
            let mut admitted = self.repairs.admitted.iter();
            let Some((job, obstacle)) =
                admitted.find_map(|job| Some((*job, self.standstill(*job)?)))
            else {
                return;
            };
            self.drop_job(job);
            self.repairs.block(job, obstacle);
        }
    }

    /// Unloads all ended jobs. Those that can still be repaired get another turn.
    pub(super) fn interrupt_repairs(&mut self) {
        let ended = self.jobs.iter().filter(|(_, job)| job.has_ended);
        for job in ended.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.drop_job(job);
        }
    }

    /// Continues the searches, and reads which jobs are due.
    fn survey(&mut self) {
        (self.repairs.is_surveying, self.repairs.surveyed) = (true, Some(Instant::now()));
        let (hub, committed) = (self.hub.clone(), self.reviews_committed());
        tokio::spawn(async move {
            committed.await;
            let found = async {
                let is_searched = hub
                    .store
                    .search_votes(&hub.lease, None, SEARCH_STEPS)
                    .await?;
                Ok((hub.store.repairs_due(hub.time.now()).await?, is_searched))
            };
            let found = found.await;
            let answer = move |engine: &mut Self| engine.on_surveyed(found);
            // If the engine has stopped, it no longer needs the answer.
            let _ = hub.engine.send(ToEngine::Request(Box::new(answer))).await;
        });
    }

    fn on_surveyed(&mut self, found: Result<(Vec<JobId>, bool), StoreError>) {
        let repairs = &mut self.repairs;
        repairs.is_surveying = false;
        match found {
            Ok((due, is_searched)) => {
                let listed: HashSet<&JobId> = due.iter().collect();
                repairs.blocked.retain(|job, _| listed.contains(job));
                repairs.due = due;
                if !is_searched {
                    repairs.outdate();
                }
                self.admit_repairs();
            }
            Err(error) => {
                tracing::warn!(%error, "the jobs to repair cannot be read yet; trying again");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_awaited_job_goes_first_unless_it_is_blocked() {
        let [newer, older] = [1, 2].map(|number| JobId([number; 32]));
        let mut repairs = Repairs {
            due: vec![newer, older],
            ..Repairs::default()
        };
        assert_eq!(repairs.next(), Some(newer));
        repairs.awaited.insert(older, Instant::now());
        assert_eq!(repairs.next(), Some(older));
        repairs.admitted.insert(older);
        repairs.block(older, Obstacle::NoVolunteers);
        assert_eq!(repairs.next(), Some(newer));
    }
}
