//! Referee questions: what the scheduler asks the referee, and what follows from the answers.

use super::nodes::NewBan;
use super::{Engine, ToEngine};
use crate::hub::referee_run::{self, Judged};
use crate::hub::void_certificate;
use crate::store::Voided;
use scheduler::{CaseId, Contradicted, Event, Lie};
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, NodeKey, UnixMs};
use shared::ledger::entry::ban::BAN_REFUTED;
use shared::ledger::entry::evidence::{Evidence, EvidenceKind};
use shared::vote::{REFEREE_SEAT, Vote};

impl Engine {
    /// Has the referee run a task.
    pub(super) fn ask_referee(&mut self, job: JobId, task: u32, attempt: u16, case: CaseId) {
        let Some(running) = self.jobs.get_mut(&job) else {
            return self.event(Event::Refereed { case, result: None });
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
            self.note_ruling(job, task, truth.outcome);
            truth
        });
        self.event(Event::Refereed { case, result });
        self.apply_effects();
        self.complete_if_done(job);
    }

    /// Voids a committed certificate that the referee contradicts.
    pub(super) fn void_contradicted(&mut self, contradicted: Contradicted) {
        let hub = self.hub.clone();
        let (job, task) = (contradicted.job, contradicted.task);
        self.begin_voiding(job, task);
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
            Voided::Declared { runs, again } => {
                if runs {
                    self.reopen(job);
                }
                self.run_again(&again);
            }
            Voided::OnItsWay | Voided::NotCounting => {}
        }
        self.end_voiding(job, task);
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
        let reason = BAN_REFUTED;
        self.bans.insert(key, NewBan { until, reason });
        let (chain, seat) = (self.hub.config.chain, lie.seat);
        let running = self.jobs.get(&seat.job);
        let known = running.and_then(|running| {
            let input_sha256 = running.context.input_sha256(seat.task)?;
            Some((input_sha256, running.context.job.module_sha256))
        });
        let known = known.or_else(|| self.contradictions.refuted_hashes(seat));
        let (Some((input_sha256, module_sha256)), Some(referee)) =
            (known, &self.hub.config.referee)
        else {
            return;
        };
        let vote = Vote {
            job_id: seat.job,
            task: seat.task,
            attempt: seat.attempt,
            seat: seat.seat,
            nonce: seat.nonce,
            input_sha256,
            module_sha256,
            outcome: lie.outcome,
            node_key: key,
        };
        let mut first = vote.encode(chain);
        first.extend_from_slice(&lie.signature.0);
        let ruling = Vote {
            attempt: lie.attempt,
            seat: REFEREE_SEAT,
            nonce: lie.truth.nonce,
            outcome: lie.truth.outcome,
            node_key: referee.node_key(),
            ..vote
        };
        let mut second = ruling.encode_for_referee(chain);
        second.extend_from_slice(&lie.truth.signature.0);
        let evidence = Evidence {
            kind: EvidenceKind::RefutedVote,
            first,
            second,
        };
        self.batch.evidence(evidence.encode(chain));
    }
}
