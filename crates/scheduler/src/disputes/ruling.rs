//! Rulings: what follows for a task and its voters from the referee's answer.
//!
//! The referee's word alone bans no node: the signed vote of another volunteer must agree (ADR 16).

use super::Answer;
use crate::effect::{Contradicted, Effect, Lie, NodeFact};
use crate::event::{CaseId, Refereed, SeatRef};
use crate::index::TaskRef;
use crate::jobs::{Job, Task};
use crate::refutations::Refutation;
use crate::reputation::Conduct;
use crate::{Scheduler, bug};
use shared::ids::{JobId, NodeKey};
use shared::ledger::entry::void::VoidReason;
use shared::vote::cert::Dissent;
use shared::vote::outcome::Status;

impl Scheduler {
    /// Handles the referee's answer; `None` if it could not run the task.
    pub(crate) fn refereed(&mut self, id: CaseId, truth: Option<Refereed>) {
        let Some(case) = self.referee.end(id) else {
            return; // its job has ended
        };
        let Some(job_at) = self.jobs.find(case.job) else {
            return bug("the job of a case has ended");
        };
        if truth.is_some()
            && let Some(job) = self.jobs.get_mut(job_at)
        {
            let ms = self.now.since(case.began_at);
            job.clock.referee_took(ms.min(job.wall_ms.into()));
        }
        let task_at = job_at.task(case.task);
        let attempt = case.attempt;
        let Some(dispute) = self
            .dispute(task_at)
            .filter(|dispute| dispute.answer.is_none())
        else {
            return; // the run was for the clock, or the dissenter was caught elsewhere
        };
        match truth {
            None => self.give_up(task_at),
            // A Void needs a vote of the referee that names the certificate's attempt.
            Some(_) if dispute.sealed.is_some_and(|(sealed, _)| sealed != attempt) => {
                self.ask_referee(task_at);
            }
            Some(truth) => self.apply_ruling(task_at, Answer { attempt, truth }),
        }
        self.to_tally.insert(task_at);
    }

    /// Applies the referee's answer to a dispute, and again after each further vote.
    pub(super) fn apply_ruling(&mut self, task_at: TaskRef, answer: Answer) {
        let (Some(job), Some(dispute)) = (self.jobs.get(task_at.job), self.dispute(task_at)) else {
            return bug("a ruling has no dispute");
        };
        let id = job.id;
        let truth = answer.truth.outcome;
        let is_undecided = job.task(task_at.number).is_some_and(Task::is_undecided);
        // A certificate alone is no backing: the referee or caught liars may have signed it.
        let is_backed = dispute.votes.iter().any(|vote| vote.outcome == truth);
        let is_confirmed = dispute.outcomes().any(|outcome| outcome == truth);
        let was_void = dispute.is_void;
        let is_void = dispute.sealed.is_some_and(|(_, outcome)| outcome != truth);
        let (right, wrong): (Vec<Dissent>, Vec<Dissent>) =
            dispute.votes.iter().partition(|vote| vote.outcome == truth);
        let upheld: Vec<NodeKey> = right.iter().map(|one| one.vote.node_key).collect();
        self.change_dispute(task_at, |dispute| {
            dispute.answer = Some(answer);
            dispute.is_void = is_void;
            dispute
                .votes
                .retain(|vote| !is_backed || vote.outcome == truth);
        });
        if let Some(task) = self.jobs.task_mut(task_at) {
            task.answer = Some(Box::new(answer));
            for one in &wrong {
                task.former.bar(&one.vote.node_key);
            }
        }
        if is_confirmed {
            self.strike_votes(task_at, |outcome| outcome != truth);
        }
        if is_backed {
            self.reputations.pairs.count_lies(&wrong);
            for one in &wrong {
                self.convict(
                    one.vote.node_key,
                    Box::new(lie(id, task_at.number, one, answer)),
                );
            }
        } else {
            self.refute_votes(task_at, &wrong);
        }
        if is_void && !was_void {
            if !is_backed {
                // They are judged when the task is decided again, and the certificate is gone by then.
                self.effects.push(Effect::Disputed {
                    job: id,
                    task: task_at.number,
                    votes: wrong,
                });
            }
            // One vote shows that the referee is not alone. Those of different checks can share a seat.
            let unbanned = right
                .into_iter()
                .filter(|one| !self.reputations.is_banned(&one.vote.node_key, self.now));
            self.effects.push(Effect::Void(Box::new(Contradicted {
                job: id,
                task: task_at.number,
                reason: VoidReason::Referee,
                votes: unbanned.take(1).collect(),
                truth: answer.truth,
            })));
            self.end_check(task_at, false);
        } else if !is_void && !is_undecided {
            self.resolve(task_at);
        }
        // A referee that was repaired upholds what it had refuted.
        for key in upheld {
            self.uphold(key, id, task_at.number);
        }
    }

    /// Refutes the keys of votes that only the referee contradicts, once for each vote.
    fn refute_votes(&mut self, task_at: TaskRef, wrong: &[Dissent]) {
        let Some(job) = self.jobs.get(task_at.job) else {
            return bug("a ruling has no job");
        };
        let Job {
            id,
            submitter_key: owner,
            ..
        } = *job;
        for Dissent { vote, .. } in wrong {
            if self
                .dispute(task_at)
                .is_some_and(|dispute| !dispute.refuted.contains(&vote.nonce))
            {
                self.change_dispute(task_at, |dispute| dispute.refuted.push(vote.nonce));
                self.refute(Refutation {
                    key: vote.node_key,
                    owner,
                    job: id,
                    task: task_at.number,
                });
            }
        }
    }

    /// Bans a node for a vote that the referee and at least one volunteer contradict.
    pub(crate) fn convict(&mut self, key: NodeKey, lie: Box<Lie>) {
        if self.reputations.is_caught(&key, self.now) {
            return;
        }
        let job = lie.seat.job;
        self.record(key, NodeFact::Outvoted);
        if !self.reputations.is_banned(&key, self.now) {
            self.judge(&key, Conduct::Wrong);
        }
        if let Some(until) = self.ban(&key) {
            self.effects.push(Effect::Lied { key, until, lie });
        }
        self.catch(key, job);
    }

    /// Takes the votes of a liar out of all disputes. Other open tasks lose them at their next tally.
    pub(crate) fn catch(&mut self, key: NodeKey, job: JobId) {
        self.reputations.set_caught(key);
        self.effects.push(Effect::Caught { key, job });
        self.forget_refutations(&key);
        self.tally_unconfirmed(&key);
        for job_at in self.jobs.indexes() {
            let disputed = self.jobs.get(job_at).map(|job| job.disputes.of_key(&key));
            for number in disputed.unwrap_or_default() {
                self.forget_caught_votes(job_at.task(number));
                self.to_tally.insert(job_at.task(number));
            }
        }
    }

    /// Opens a task again after its certificate was declared void.
    pub(crate) fn voided(&mut self, id: JobId, number: u32) {
        let Some(job_at) = self.jobs.find(id) else {
            return;
        };
        self.drop_checks(job_at.task(number));
        let (mut sealed, mut answer) = (None, None);
        self.change_dispute(job_at.task(number), |dispute| {
            (sealed, answer) = (dispute.sealed.take(), dispute.answer);
            dispute.is_void = false;
        });
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a job has an id but no place");
        };
        job.reopen(
            number,
            sealed.is_none_or(|(_, outcome)| outcome.status == Status::Ok),
        );
        if job.disputes.get(number).is_some() {
            job.open_restored(number, job.new_task());
        }
        if let Some(answer) = answer {
            self.apply_ruling(job_at.task(number), answer);
        }
        self.jobs.enlist(job_at);
        self.assign_job(job_at);
        self.say_waiting(job_at);
    }
}

fn lie(job: JobId, task: u32, dissent: &Dissent, answer: Answer) -> Lie {
    let Dissent { vote, outcome } = dissent;
    Lie {
        seat: SeatRef {
            nonce: vote.nonce,
            job,
            task,
            attempt: vote.attempt,
            seat: vote.seat,
        },
        outcome: *outcome,
        signature: vote.signature,
        attempt: answer.attempt,
        truth: answer.truth,
    }
}
