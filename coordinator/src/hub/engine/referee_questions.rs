//! Referee questions: what the scheduler asks the referee, and what follows from the answers.
//!
//! The referee also settles open contradictions between certificates: one of a long task and one
//! other at a time.

use super::nodes::{NewBan, REFUTED};
use super::{Engine, ToEngine};
use crate::hub::contradiction::{self, Contradiction, Refuted};
use crate::hub::job_context::Seat;
use crate::hub::referee_run::{self, Judged};
use crate::hub::void_certificate;
use crate::scheduler::{CaseId, Contradicted, Event, Lie};
use crate::store::{ContradictionRecord, Voided};
use shared::api::jobs::WaitingReason;
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, NodeKey, UnixMs};
use shared::ledger::entry::evidence::{Evidence, EvidenceKind};
use std::collections::VecDeque;
use tokio::task::JoinSet;

/// Maximum number of contradictions that wait in a lane. The store has the others, until the
/// coordinator starts again.
pub(super) const MAX_WAITING: u32 = 1024;

impl Engine {
    /// Has the referee run a task.
    pub(super) fn ask_referee(&mut self, job: JobId, task: u32, attempt: u16, case: CaseId) {
        let Some(running) = self.jobs.get_mut(&job) else {
            return self.event(Event::Refereed {
                job,
                task,
                case,
                result: None,
            });
        };
        let (hub, context) = (self.hub.clone(), running.context.clone());
        while running.judging.try_join_next().is_some() {}
        running.judging.spawn(async move {
            let judged = referee_run::judge(&hub, &context, task, attempt).await;
            let judged = judged.inspect_err(|error| {
                let error = format!("{error:#}");
                tracing::warn!(job.id = %job, task.id = task, error, "the referee could not run a task");
            });
            let message = ToEngine::Judged {
                job,
                task,
                case,
                judged: judged.ok().map(Box::new),
            };
            // If the engine has stopped, it no longer needs the answer.
            let _ = hub.engine.send(message).await;
        });
    }

    pub(super) fn on_judged(
        &mut self,
        job: JobId,
        task: u32,
        case: CaseId,
        judged: Option<Judged>,
    ) {
        let result = judged.map(|Judged { truth, output }| {
            // A decided task needs no output: the question was about a single vote.
            if let Some(output) = output
                && self.scheduler.task_view(job, task).is_some()
            {
                let sha256 = truth.outcome.output_sha256;
                self.outputs.keep(job, task, sha256, output);
            }
            truth
        });
        self.event(Event::Refereed {
            job,
            task,
            case,
            result,
        });
        self.apply_effects();
        self.complete_if_done(job);
    }

    /// Voids a committed certificate that the referee contradicts.
    pub(super) fn void_contradicted(&self, contradicted: Contradicted) {
        let hub = self.hub.clone();
        let (job, task) = (contradicted.job, contradicted.task);
        tokio::spawn(async move {
            let Some(voided) = void_certificate::declare(&hub, &contradicted).await else {
                return; // another coordinator leads
            };
            let message = ToEngine::Voided { job, task, voided };
            let _ = hub.engine.send(message).await;
        });
    }

    /// Reopens the task of a certificate that no longer counts, and those that took its result.
    pub(super) fn on_voided(&mut self, job: JobId, task: u32, voided: Voided) {
        match voided {
            Voided::TakenBack => self.forget_unsealed(job, task),
            Voided::Declared { again, .. } => self.run_again(&again),
            Voided::OnItsWay | Voided::NotCounting => {}
        }
        self.event(Event::Voided { job, task });
        self.apply_effects();
        // A job that was complete runs again.
        self.load_job(job);
        self.wake(job);
        self.complete_if_done(job);
    }

    /// Bans a node whose vote is refuted. The vote and its refutation become evidence on the
    /// ledger.
    pub(super) fn on_lie(&mut self, key: NodeKey, until: UnixMs, lie: &Lie) {
        let reason = REFUTED;
        self.bans.insert(key, NewBan { until, reason });
        let (chain, seat) = (self.hub.config.chain, lie.seat);
        let running = self.jobs.get(&seat.job);
        let known = running.and_then(|running| {
            let input_sha256 = running.context.input_sha256(seat.task)?;
            Some((&running.context, input_sha256))
        });
        let (Some((context, input_sha256)), Some(referee)) = (known, &self.hub.config.referee)
        else {
            return;
        };
        let assigned = Seat::from(seat);
        let vote = context.vote(assigned, input_sha256, lie.outcome, key);
        let mut first = vote.encode(chain);
        first.extend_from_slice(&lie.signature.0);
        let ruling = referee_run::ruling(
            context,
            (seat.task, lie.attempt),
            input_sha256,
            &lie.truth,
            referee.node_key(),
        );
        let mut second = ruling.encode_for_referee(chain);
        second.extend_from_slice(&lie.truth.signature.0);
        let evidence = Evidence {
            kind: EvidenceKind::RefutedVote,
            first,
            second,
        };
        self.batch.evidence(evidence.encode(chain));
    }

    /// Handles a new certificate with another outcome than that of an earlier job.
    pub(super) fn on_contradiction(&mut self, record: ContradictionRecord) {
        let ContradictionRecord { job, task, earlier } = record;
        let (earlier_job, earlier_task) = earlier;
        tracing::warn!(job.id = %job, task.id = task, earlier.job = %earlier_job, earlier.task = earlier_task, "a certificate contradicts that of an earlier job");
        let running = self.jobs.get(&job);
        // A job that does not run here waits for nothing, so it must not delay short tasks.
        let is_long = running.is_none_or(|running| running.context.needs().is_long());
        let policy = running.and_then(|running| running.context.job.policy.program());
        self.compare_certificates(record, is_long, policy.is_some());
    }

    /// Has the referee compare two certificates. Without a referee both stand.
    pub(super) fn compare_certificates(
        &mut self,
        record: ContradictionRecord,
        is_long: bool,
        has_policy_program: bool,
    ) {
        let running = self.jobs.get(&record.job);
        let job = running.map(|running| running.context.clone());
        let new = Contradiction {
            record,
            has_policy_program,
            job,
        };
        // Under a policy program, accomplices can make any number of contradictions. These wait
        // behind all others, and take no room from them.
        let waiting = &mut self.contradictions.lane(is_long).waiting;
        let ahead = if has_policy_program {
            waiting.len()
        } else {
            waiting.partition_point(|one| !one.has_policy_program)
        };
        if self.hub.config.scheduler.defences.referee && ahead < MAX_WAITING as usize {
            waiting.insert(ahead, new);
            self.settle_next(is_long);
        }
    }

    /// Starts the next run of the referee in a lane, unless there is one.
    fn settle_next(&mut self, is_long: bool) {
        let open = self.contradictions.lane(is_long);
        if open.current.is_some() {
            return;
        }
        let Some(next) = open.waiting.pop_front() else {
            return;
        };
        open.current = Some(next.record.job);
        while open.settling.try_join_next().is_some() {}
        let hub = self.hub.clone();
        open.settling.spawn(async move {
            let refuted = contradiction::settle(&hub, &next).await;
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
        let voters = refuted.iter().flat_map(|one| one.voters.iter().copied());
        self.penalise(voters.collect());
        for one in refuted {
            self.on_voided(one.job, one.task, one.voided);
        }
        self.settle_next(is_long);
        if let Some(job) = job {
            self.complete_if_done(job);
        }
    }

    /// The reason for which a decided job waits, if only the referee's answers are missing.
    pub(super) fn waits_for_settling(&self, id: JobId) -> Option<WaitingReason> {
        let tasks = u32::try_from(self.contradictions.of_job(id)).unwrap_or(u32::MAX);
        let running = self.jobs.get(&id).filter(|_| tasks > 0)?;
        let is_decided = self.decided(id) >= running.context.job.task_count;
        is_decided.then_some(WaitingReason::Referee { tasks })
    }

    /// Counts a wrong vote for each of these nodes.
    fn penalise(&mut self, keys: Vec<NodeKey>) {
        if keys.is_empty() {
            return;
        }
        if self.hub.config.scheduler.defences.reputation {
            let is_forgotten = |key: &&NodeKey| self.scheduler.reputation(key).is_none();
            for key in keys.iter().filter(is_forgotten) {
                // Only the store has its reputation.
                self.batch.wrong_vote(*key, self.hub.clock.now());
            }
        }
        self.event(Event::Refuted { keys });
        self.apply_effects();
    }
}

/// Long tasks have their own lane, so that other jobs do not wait hours for them.
#[derive(Debug, Default)]
pub(super) struct Contradictions {
    long: Lane,
    short: Lane,
}

#[derive(Debug, Default)]
struct Lane {
    waiting: VecDeque<Contradiction>,
    /// The job whose new certificate is being examined.
    current: Option<JobId>,
    /// The referee's current run.
    settling: JoinSet<()>,
}

impl Contradictions {
    /// Number of a job's new certificates that are not settled.
    pub(super) fn of_job(&self, job: JobId) -> usize {
        self.long.of_job(job) + self.short.of_job(job)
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
    fn of_job(&self, job: JobId) -> usize {
        let waiting = self.waiting.iter().filter(|one| one.record.job == job);
        waiting.count() + usize::from(self.current == Some(job))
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
}
