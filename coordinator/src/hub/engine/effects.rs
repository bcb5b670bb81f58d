//! Carries out the scheduler's effects: messages to nodes, decisions to the committer.

use super::{AssignedSeat, Engine, Outgoing};
use crate::hub::commit::TaskDetails;
use crate::hub::connection::WantedOutput;
use crate::hub::job_context::Seat;
use crate::store::ReviewChange;
use scheduler::{Accepted, Decision, Effect, Failed, bug};
use shared::api::disputes::{Dispute, KeptOutput};
use shared::api::events::JobEvent;
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, UnixMs};
use shared::vote::cert::Cert;
use shared::vote::fail::Fail;
use shared::vote::outcome::Outcome;

/// Maximum number of disputes kept for one job, so that liars cannot fill the store.
const MAX_DISPUTES: u32 = 500;
/// Largest output that is kept beside the accepted one, in bytes.
const MAX_OUTPUT_BYTES: usize = 4 << 10;

impl Engine {
    /// Carries out all effects, including those that this causes.
    pub(super) fn apply_effects(&mut self) {
        while !self.effects.is_empty() {
            for effect in std::mem::take(&mut self.effects) {
                self.apply(effect);
            }
            self.apply_bans();
        }
    }

    fn apply(&mut self, effect: Effect) {
        match effect {
            Effect::Assign { node, seat } => {
                let Some(running) = self.jobs.get_mut(&seat.job) else {
                    return; // the job has ended since
                };
                let job = running.context.clone();
                let assigned = Seat::from(seat);
                let Some(entry) = self.nodes.get_mut(&node) else {
                    return; // the node has left since
                };
                running.pace.note_seat(node);
                if entry.unsent.is_empty() {
                    self.to_send.push(node);
                }
                entry.unsent.push(AssignedSeat {
                    job,
                    seat: assigned,
                });
            }
            Effect::Cancel { node, nonce } => self.tell(node, Outgoing::Cancel(nonce)),
            Effect::NeedOutput {
                node,
                job,
                task,
                sha256,
                len,
            } => {
                let wanted = WantedOutput {
                    job,
                    task,
                    sha256,
                    len,
                };
                self.tell(node, Outgoing::NeedOutput(Box::new(wanted)));
            }
            Effect::Settled {
                node,
                key,
                nonce,
                settlement,
            } => self.settle(node, key, nonce, settlement),
            Effect::Idle { node, reason } => self.tell(node, Outgoing::Idle(reason)),
            Effect::Record { key, what } => self.record(key, &what),
            Effect::Reputation { key, reputation } => self.on_reputation(key, *reputation),
            Effect::Referee {
                job,
                task,
                attempt,
                case,
            } => self.ask_referee(job, task, attempt, case),
            Effect::Lied { key, until, lie } => self.on_lie(key, until, &lie),
            Effect::Caught { key, job } => self.on_caught(key, Some(job)),
            Effect::Refuted(refutation) => self.on_refuted(refutation),
            Effect::Lifted(refutation) => self.on_lifted(refutation),
            Effect::Disputed { job, task, votes } => self.on_disputed(job, task, votes),
            Effect::LateDissent { job, task, vote } => self.open_dispute(job, task, vec![*vote]),
            Effect::Resolved { job, task } => self.end_dispute(job, task, ReviewChange::Resolved),
            Effect::Unresolved { job, task } => {
                self.end_dispute(job, task, ReviewChange::Unresolved);
            }
            Effect::Checked(checked) => self.on_checked(*checked),
            Effect::Void(contradicted) => self.void_contradicted(*contradicted),
            Effect::Decided(decision) => self.on_decided(decision),
            Effect::JobWaiting { job, reason } => {
                self.job_event(job, JobEvent::JobWaiting { reason });
            }
            Effect::Attempt {
                job,
                task,
                attempt,
                reason,
            } => {
                self.job_event(
                    job,
                    JobEvent::TaskAttempt {
                        task,
                        attempt,
                        reason,
                    },
                );
            }
        }
    }

    fn on_decided(&mut self, decision: Decision) {
        let job = match &decision {
            Decision::Accepted(accepted) => accepted.job,
            Decision::Failed(failed) => failed.job,
        };
        match decision {
            Decision::Accepted(accepted) => self.on_accepted(accepted),
            Decision::Failed(failed) => self.on_failed(failed),
        }

        let tasks = self.scheduler.job_counts(job);
        if tasks.is_some_and(|tasks| tasks.waiting == 0 && tasks.running == 0) {
            self.batch.finish_job();
        }
    }

    /// Builds the certificate of a task and queues it for the committer.
    fn on_accepted(&mut self, accepted: Accepted) {
        let (id, task) = (accepted.job, accepted.task);
        // The certificate does not list the votes of liars who were banned before it.
        let votes = self
            .scheduler
            .disputed_votes(id, task)
            .unwrap_or_default()
            .0;
        let against = votes.iter().filter(|seat| {
            seat.outcome
                .is_some_and(|outcome| outcome != accepted.outcome)
        });
        let mut nodes: Vec<_> = against.map(|seat| seat.node_key).collect();
        let dispute = self.dispute(id, task, Some(accepted.outcome));
        let Some(running) = self.jobs.get_mut(&id) else {
            return; // the job has ended since
        };
        let context = &running.context;
        let Some(input_sha256) = context.input_sha256(task) else {
            return bug("a task is decided that its job does not have");
        };
        let cert = Cert {
            job_id: id,
            task,
            attempt: accepted.attempt,
            chosen: accepted.chosen,
            relaxed: accepted.relaxed,
            input_sha256,
            module_sha256: context.job.module_sha256,
            outcome: accepted.outcome,
            agree: accepted.agree,
            dissent: accepted.dissent,
            referee: accepted.referee,
        };
        let bytes = cert.encode(self.hub.config.chain);
        running.ran(task, &cert.outcome);
        let output = self
            .outputs
            .take(id, task, Some(cert.outcome.output_sha256));
        let logs = running.take_logs(task);
        let kept = TaskDetails { logs, dispute };
        self.batch.accepted(&cert, bytes, output, kept);
        nodes.sort_unstable();
        nodes.dedup();
        if !nodes.is_empty() {
            self.job_event(id, JobEvent::TaskDissent { task, nodes });
        }
    }

    /// Builds the ledger entry of a task without a certificate and queues it for the committer.
    fn on_failed(&mut self, failed: Failed) {
        let (id, task) = (failed.job, failed.task);
        let dispute = self.dispute(id, task, None);
        self.outputs.take(id, task, None);
        let Some(running) = self.jobs.get_mut(&id) else {
            return; // the job has ended since
        };
        let context = &running.context;
        let Some(input_sha256) = context.input_sha256(task) else {
            return bug("a task fails that its job does not have");
        };
        let fail = Fail {
            job_id: id,
            task,
            attempt: failed.attempt,
            reason: failed.reason,
            input_sha256,
            module_sha256: context.job.module_sha256,
            votes: failed.votes,
        };
        let bytes = fail.encode(self.hub.config.chain);
        let logs = running.take_logs(task);
        let kept = TaskDetails { logs, dispute };
        self.batch.failed(&fail, bytes, kept);
    }

    /// Records an event of a running job. Its event streams wake up once it is committed.
    pub(super) fn job_event(&mut self, job: JobId, event: JobEvent) {
        if self.jobs.get(&job).is_some_and(|job| !job.has_ended) {
            self.batch.event(job, event);
        }
    }

    /// The dispute about a task that was just decided, as JSON for the store. `None` when all votes
    /// agreed or the job has too many disputes.
    pub(super) fn dispute(
        &mut self,
        job: JobId,
        task: u32,
        accepted: Option<Outcome>,
    ) -> Option<String> {
        let (votes, referee) = self.scheduler.disputed_votes(job, task)?;
        let running = self.jobs.get_mut(&job)?;
        if running.disputes >= MAX_DISPUTES {
            return None;
        }
        running.disputes += 1;
        let outputs = self.outputs.of_task(job, task).iter();
        let small = outputs.filter(|(_, bytes)| bytes.len() <= MAX_OUTPUT_BYTES);
        let outputs = small.map(|(sha256, bytes)| KeptOutput {
            sha256: *sha256,
            bytes: bytes.clone(),
        });
        let dispute = Dispute {
            decided_at_ms: UnixMs(0),
            accepted,
            referee,
            void: false,
            votes,
            outputs: outputs.collect(),
        };
        Some(serde_json::to_string(&dispute).expect("a dispute has no type that cannot serialise"))
    }
}
