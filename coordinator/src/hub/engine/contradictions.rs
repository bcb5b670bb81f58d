//! Turns at the referee for certificates that contradict those of earlier jobs: one of a long task
//! and one other at a time. The store has the certificates, so only their jobs are queued here.

use super::{Engine, ToEngine};
use crate::hub::contradiction::{self, Refuted};
use crate::store::ContradictionRecord;
use scheduler::{Event, Lie, Refutation, SeatRef};
use shared::api::jobs::WaitingReason;
use shared::ids::{Digest, JobId, SubmitterKey};
use shared::job::Job;
use shared::volunteer::protocol::SHORT_WALL_MS;
use shared::vote::cert::Cert;
use tokio::task::JoinSet;

/// Long tasks have their own lane, so that other jobs do not wait hours for them.
#[derive(Debug, Default)]
pub(super) struct Contradictions {
    long: Lane,
    short: Lane,
    /// The certificate whose voters were convicted last. Its job need not be loaded.
    refuted: Option<Cert>,
}

#[derive(Debug, Default)]
struct Lane {
    waiting: Vec<WaitingJob>,
    /// The job whose new certificate is being examined.
    current: Option<JobId>,
    /// The referee's current run.
    settling: JoinSet<()>,
}

#[derive(Debug, Clone, Copy)]
struct WaitingJob {
    id: JobId,
    submitter: Option<SubmitterKey>,
    has_policy_program: bool,
    /// Number of its new certificates that wait.
    tasks: u32,
}

impl Engine {
    /// Handles a new certificate with another outcome than that of an earlier job.
    pub(super) fn on_contradiction(&mut self, record: ContradictionRecord) {
        let ContradictionRecord { job, task, earlier } = record;
        let (earlier_job, earlier_task) = earlier;
        tracing::warn!(job.id = %job, task.id = task, earlier.job = %earlier_job, earlier.task = earlier_task, "a certificate contradicts that of an earlier job");
        let context = self.jobs.get(&job).map(|running| running.context.clone());
        self.compare_certificates(job, context.as_ref().map(|context| &context.job), 1);
    }

    /// Has the referee examine this many more of a job's stored contradictions.
    pub(super) fn compare_certificates(&mut self, id: JobId, job: Option<&Job>, tasks: u32) {
        // A job that is not known here must not delay short tasks.
        let is_long = job.is_none_or(|job| job.limits.wall_ms > SHORT_WALL_MS);
        let waiting = &mut self.contradictions.lane(is_long).waiting;
        match waiting.iter_mut().find(|one| one.id == id) {
            Some(known) => known.tasks += tasks,
            None => waiting.push(WaitingJob {
                id,
                submitter: job.map(|job| job.submitter_key),
                has_policy_program: job.is_some_and(|job| job.policy.program().is_some()),
                tasks,
            }),
        }
        self.settle_next(is_long);
    }

    /// Starts the next run of the referee in a lane, unless there is one.
    fn settle_next(&mut self, is_long: bool) {
        // Both lanes would examine the same certificate.
        let busy = self.contradictions.lane(!is_long).current;
        let lane = self.contradictions.lane(is_long);
        let Some(job) = lane.begin(busy) else {
            return;
        };
        while lane.settling.try_join_next().is_some() {}
        let hub = self.hub.clone();
        let context = self.jobs.get(&job).map(|running| running.context.clone());
        lane.settling.spawn(async move {
            let refuted = contradiction::settle(&hub, job, context).await;
            // If the engine has stopped, it no longer needs the answer.
            let _ = hub
                .engine
                .send(ToEngine::Settled { refuted, is_long })
                .await;
        });
    }

    /// Penalises the nodes that agreed with void certificates, and opens the tasks again. In this
    /// order, as other nodes should run them.
    pub(super) fn on_settled(&mut self, refuted: Vec<Refuted>, is_long: bool) {
        let job = self.contradictions.lane(is_long).current.take();
        for one in refuted {
            self.convict(&one);
            self.on_voided(one.cert.job_id, one.cert.task, one.voided);
        }
        self.outdate_reviews();
        self.settle_next(is_long);
        self.settle_next(!is_long);
        if let Some(job) = job {
            self.complete_if_done(job);
        }
    }

    /// The reason for which a decided job waits, if only the referee's answers are missing.
    pub(super) fn waits_for_settling(&self, id: JobId) -> Option<WaitingReason> {
        let tasks = self.contradictions.of_job(id);
        let running = self.jobs.get(&id).filter(|_| tasks > 0)?;
        let is_decided = self.decided(id) >= running.context.job.task_count;
        is_decided.then_some(WaitingReason::Referee { tasks })
    }

    /// Bans the voters of a void certificate if another volunteer agrees with the referee. Otherwise
    /// they are only refuted.
    fn convict(&mut self, refuted: &Refuted) {
        let cert = &refuted.cert;
        self.contradictions.refuted = Some(cert.clone());

        for vote in &cert.agree {
            let key = vote.node_key;
            if refuted.backers.iter().all(|backer| *backer == key) {
                self.event(Event::Refuted(Refutation {
                    key,
                    owner: refuted.owner,
                    job: cert.job_id,
                    task: cert.task,
                }));
                continue;
            }
            let seat = SeatRef {
                nonce: vote.nonce,
                job: cert.job_id,
                task: cert.task,
                attempt: vote.attempt,
                seat: vote.seat,
            };
            let lie = Box::new(Lie {
                seat,
                outcome: cert.outcome,
                signature: vote.signature,
                attempt: cert.attempt,
                truth: refuted.truth,
            });
            self.event(Event::Lied { key, lie });
        }
        self.apply_effects();
    }
}

impl Contradictions {
    /// Number of a job's new certificates that are not settled.
    pub(super) fn of_job(&self, job: JobId) -> u32 {
        self.long.of_job(job) + self.short.of_job(job)
    }

    /// The hashes of input and module, if the seat is of the certificate that was refuted last.
    pub(super) fn refuted_hashes(&self, seat: SeatRef) -> Option<(Digest, Digest)> {
        let cert = self.refuted.as_ref()?;
        ((cert.job_id, cert.task) == (seat.job, seat.task))
            .then_some((cert.input_sha256, cert.module_sha256))
    }

    const fn lane(&mut self, is_long: bool) -> &mut Lane {
        if is_long {
            &mut self.long
        } else {
            &mut self.short
        }
    }
}

impl Lane {
    fn of_job(&self, job: JobId) -> u32 {
        let waiting = self.waiting.iter().find(|one| one.id == job);
        waiting.map_or(0, |one| one.tasks) + u32::from(self.current == Some(job))
    }

    /// Gives a free lane to the next job other than `busy`. Submitters take turns. Jobs with a
    /// policy program come last, because accomplices can make any number of contradictions there.
    fn begin(&mut self, busy: Option<JobId>) -> Option<JobId> {
        if self.current.is_some() {
            return None;
        }
        let free = self.waiting.iter_mut().filter(|one| Some(one.id) != busy);
        let next = free.min_by_key(|one| one.has_policy_program)?;
        next.tasks -= 1;
        let next = *next;
        self.waiting.retain(|one| one.tasks > 0);
        self.waiting
            .sort_by_key(|one| (one.submitter == next.submitter, one.id == next.id));
        self.current = Some(next.id);
        self.current
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_task_leaves_the_other_lane_free_and_jobs_wait_for_both() {
        let (long, short) = (JobId([1; 32]), JobId([2; 32]));
        let mut open = Contradictions::default();
        open.lane(true).current = Some(long);
        assert_eq!(open.lane(false).current.replace(short), None);
        assert_eq!([open.of_job(long), open.of_job(short)], [1, 1]);
    }

    #[test]
    fn submitters_take_turns_policy_programs_come_last_and_nothing_is_dropped() {
        let mut lane = Lane::default();
        for (job, submitter, tasks) in [(0, 0, 2000), (1, 1, 2), (2, 1, 1), (3, 2, 2)] {
            lane.waiting.push(WaitingJob {
                id: JobId([job; 32]),
                submitter: Some(SubmitterKey([submitter; 32])),
                has_policy_program: job == 0,
                tasks,
            });
        }
        let mut order = Vec::new();
        while let Some(job) = lane.begin(None) {
            order.push(job.0[0]);
            lane.current = None;
        }
        assert_eq!(order[..6], [1, 3, 2, 3, 1, 0]);
        assert_eq!(order.len(), 2005);
    }
}
