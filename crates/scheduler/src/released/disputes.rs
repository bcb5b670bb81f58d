//! Disputes: votes that differ. A random node may break the tie, and the referee, which is the
//! coordinator itself, runs a task to settle it and before every ban.

mod lane;
mod queue;
mod ruling;
mod tie_breaks;

pub(crate) use queue::Disputes;
pub(crate) use tie_breaks::{TieBreak, TieBreaker, TieBreaks};

use crate::disputes::Answer;
use crate::effect::{Contradicted, Effect, Lie, NodeFact};
use crate::event::{CaseId, Refereed};
use crate::jobs::{Phase, Task};
use crate::reputation::Conduct;
use crate::seats::may_take;
use crate::votes::SeatedVote;
use crate::{Scheduler, bug};
use queue::{Certificate, Matter};
use shared::api::jobs::AttemptReason;
use shared::ids::JobId;
use shared::ledger::entry::void::VoidReason;
use shared::volunteer::protocol::{RejectReason, Settlement};
use shared::vote::cert::RefereeVote;
use shared::vote::fail::FailReason;
use shared::vote::outcome::{Outcome, Status};

impl Scheduler {
    /// Assigns a node a seat that waited for it.
    pub(crate) fn assign_tie_break(&mut self, at: usize) -> bool {
        let rules = self.rules();
        loop {
            let node = self.roster.get(at).filter(|node| node.free() > 0);
            let next = node.and_then(|node| self.released.tie_breaks.next_for(node.id));
            let Some((job_at, number)) = next else {
                return false;
            };
            let (Some(node), Some(job)) = (self.roster.able(at), self.jobs.get(job_at)) else {
                continue; // its network holds too much, or the job has ended
            };
            let may = |task: &Task| {
                task.tie_break.is_some_and(|chosen| chosen.node == node.id)
                    && task.wanted().is_some()
                    && rules.admit(node, job)
                    && may_take(rules, node, job, task)
            };
            if job.task(number).is_some_and(may) {
                self.set_tie_break(job_at, number, None);
                let has_assigned = self.assign_seat(at, job_at, number);
                self.offer(job_at, number);
                return has_assigned;
            }
        }
    }

    pub(crate) fn set_tie_break(
        &mut self,
        job_at: usize,
        number: u32,
        tie_break: Option<TieBreak>,
    ) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a tie is broken without a job");
        };
        let Some(task) = job.task_mut(number) else {
            return bug("a tie is broken without a task");
        };
        task.tie_break = tie_break;
        job.refile(number);
    }

    /// Offers a seat again if its node did not take it in time.
    pub(crate) fn expire_tie_breaks(&mut self) {
        while let Some((until, id, number)) = self.released.tie_breaks.next_expired(self.now) {
            let Some(job_at) = self.jobs.find(id) else {
                continue; // the job has ended
            };
            let task = self.jobs.task(job_at, number);
            let still_waits = |task: &Task| task.tie_break.is_some_and(|one| one.until == until);
            if task.is_some_and(still_waits) {
                self.set_tie_break(job_at, number, None);
                self.offer(job_at, number);
            }
        }
    }

    /// Handles a task on which no outcome can reach a majority of 15 seats: the referee settles it,
    /// or it fails.
    pub(crate) fn released_no_majority(&mut self, job_at: usize, number: u32) {
        let may_ask = self.config.defences.referee
            && self.jobs.get(job_at).is_some_and(|job| job.may_referee);
        let Some((id, task)) = self.jobs.open_task(job_at, number) else {
            return bug("a task without majority is not open");
        };
        // The referee's vote names an attempt, so it can only settle that attempt.
        let of_attempt = |answer: &Answer| answer.attempt == task.attempt;
        if let Some(answer) = task.answer().filter(of_attempt).filter(|_| may_ask) {
            let Refereed {
                nonce,
                outcome,
                signature,
            } = answer.truth;
            let referee = RefereeVote { nonce, signature };
            return self.certify(job_at, number, outcome, Some(referee));
        }
        if !may_ask || task.was_refereed {
            return self.fail(job_at, number, FailReason::NoMajority);
        }
        task.phase = Phase::Disputed;
        task.was_refereed = true;
        let attempt = task.attempt;
        self.call_back(job_at, number, None);
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a task is disputed whose job is gone");
        };
        job.refile(number);
        let matter = Matter::NoMajority;
        let question = self
            .released
            .disputes
            .ask_urgently((id, number), attempt, matter);
        self.effects.extend(question);
        self.say_waiting(job_at);
    }

    /// Asks the referee because the shadow seat's vote differs. Returns false if there is no
    /// referee.
    pub(crate) fn ask_about_shadow(&mut self, job_at: usize, number: u32) -> bool {
        if !self.config.defences.referee {
            return false;
        }
        let Some((id, task)) = self.jobs.open_task(job_at, number) else {
            return bug("a task that is held back is not open");
        };
        let (attempt, matter) = (task.attempt, Matter::Shadow);
        let question = self
            .released
            .disputes
            .ask_urgently((id, number), attempt, matter);
        self.effects.extend(question);
        true
    }

    /// Handles the referee's answer; `None` if it could not run the task.
    pub(crate) fn released_refereed(&mut self, id: CaseId, truth: Option<Refereed>) {
        let Some(case) = self.released.disputes.answered(id) else {
            return; // its job has ended
        };
        let answer = truth.map(|truth| Answer {
            attempt: case.attempt,
            truth,
        });
        match (self.jobs.find(case.job), &case.matter) {
            (None, _) => bug("the job of a case has ended"),
            (Some(job_at), Matter::NoMajority) => self.resolve_dispute(job_at, case.task, answer),
            (Some(job_at), Matter::Shadow) => self.resolve_shadow(job_at, case.task, answer),
            (Some(job_at), Matter::Certificate { outcome, votes }) => {
                if let Some(answer) = answer {
                    self.resolve_certificate(job_at, case.task, (*outcome, votes), answer);
                }
            }
        }
        self.released
            .disputes
            .release_voters(&case, &mut self.reputations);
        let question = self.released.disputes.start_next();
        self.effects.extend(question);
    }

    fn resolve_dispute(&mut self, job_at: usize, number: u32, answer: Option<Answer>) {
        let Some(task) = self.jobs.task_mut(job_at, number) else {
            return bug("a disputed task is not open");
        };
        task.answer = answer.or(task.answer()).map(Box::new);
        task.phase = Phase::Voting;
        self.tally_votes(job_at, number);
    }

    /// Finds out who is wrong: the voters of a held-back outcome or the shadow seat.
    fn resolve_shadow(&mut self, job_at: usize, number: u32, answer: Option<Answer>) {
        let Some((id, task)) = self.jobs.open_task(job_at, number) else {
            return bug("a task that is held back is not open");
        };
        let (Phase::Held(held), Some(answer)) = (&task.phase, answer) else {
            return self.release(job_at, number);
        };
        let held = *held;
        task.answer = Some(Box::new(answer));
        if answer.truth.outcome == held {
            if let Some(shadow) = &mut task.shadow {
                shadow.is_lie = true;
            }
            if let Some(vote) = &task.shadow_cast(id, number) {
                self.released_convict(vote, answer);
            }
        } else {
            self.released_refute(job_at, number, (held, answer));
        }
        self.release(job_at, number);
    }

    /// Voids the votes for an outcome that the referee contradicts. Other nodes then decide the
    /// task.
    pub(crate) fn released_refute(
        &mut self,
        job_at: usize,
        number: u32,
        (outcome, answer): (Outcome, Answer),
    ) {
        let Some((id, task)) = self.jobs.open_task(job_at, number) else {
            return bug("a refuted task is not open");
        };
        let attempt = task.attempt;
        let casts = task.casts(id, number);
        let shadow = task.shadow_cast(id, number);
        let mut votes = casts.iter().chain(&shadow);
        let is_backed = votes.any(|vote| vote.counted.outcome == answer.truth.outcome);
        let wrong = casts.iter().filter(|vote| vote.counted.outcome == outcome);
        for vote in wrong.clone() {
            task.strike(usize::from(vote.seat.seat), &vote.counted.holder.key);
        }
        let counted_votes = wrong.clone().map(|vote| &vote.counted);
        self.reputations
            .pairs
            .count(counted_votes, &answer.truth.outcome);
        self.effects.push(Effect::Attempt {
            job: id,
            task: number,
            attempt,
            reason: AttemptReason::Void,
        });
        for vote in wrong {
            let fact = is_backed.then_some(NodeFact::Outvoted);
            let outvoted = Settlement::Rejected(RejectReason::Outvoted);
            if is_backed {
                self.judge(&vote.counted.holder.key, Conduct::Wrong);
                self.released_convict(vote, answer);
            }
            self.settle(&vote.counted, outvoted, fact);
        }
    }

    /// Applies the referee's answer about a committed certificate.
    fn resolve_certificate(
        &mut self,
        job_at: usize,
        number: u32,
        (outcome, votes): (Outcome, &[SeatedVote]),
        answer: Answer,
    ) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("the job of a case has ended");
        };
        let (place, has_policy_program) = ((job.id, number), job.has_policy_program());
        let ruling = self.released.disputes.rule(place, (outcome, votes), answer);
        if ruling.is_void {
            job.answers.insert(number, answer);
            self.effects.push(Effect::Void(Box::new(Contradicted {
                job: job.id,
                task: number,
                reason: VoidReason::Referee,
                votes: ruling.dissent,
                truth: answer.truth,
            })));
        }
        let counted_votes = || votes.iter().map(|vote| &vote.counted);
        let truth = &answer.truth.outcome;
        if has_policy_program {
            // The certificate has cost nobody anything. Clearing a voter would take back a penalty
            // from another job.
            self.reputations.pairs.count(counted_votes(), truth);
            for lie in &ruling.lies {
                self.judge(&lie.counted.holder.key, Conduct::Wrong);
                self.record(lie.counted.holder.key, NodeFact::Outvoted);
            }
        } else if ruling.is_void {
            self.reputations.pairs.uncount(counted_votes(), &outcome);
            self.reputations.pairs.count(counted_votes(), truth);
            for key in &ruling.cleared {
                self.judge(key, Conduct::Cleared);
            }
            for key in &ruling.wrong {
                self.judge(key, Conduct::Wrong);
            }
        }
        for lie in &ruling.lies {
            self.released_convict(lie, answer);
        }
    }

    /// Handles a committed certificate. If the referee has run the task before, its voters may be
    /// banned now. Otherwise the certificate may go to the referee.
    pub(crate) fn certified(&mut self, place: (JobId, u32), task: &Task, outcome: Outcome) {
        if let Some(refuted) = self.released.disputes.backed(place, task) {
            // These votes were for an earlier certificate of the task, which is void.
            for vote in &refuted.votes {
                self.released_convict(vote, refuted.answer);
            }
        }
        if let Some(answer) = task.answer() {
            let votes = task.casts(place.0, place.1);
            if votes.iter().any(|vote| vote.counted.outcome == outcome) {
                for vote in votes.iter().filter(|vote| vote.counted.outcome != outcome) {
                    self.released_convict(vote, answer);
                }
            }
        } else if self.config.defences.referee {
            let certificate = Certificate::new(place, task, outcome);
            let question =
                self.released
                    .disputes
                    .certified(self.now, certificate, &mut self.reputations);
            self.effects.extend(question);
        }
    }

    /// Bans a node for a vote that the referee and at least one volunteer contradict.
    fn released_convict(&mut self, vote: &SeatedVote, answer: Answer) {
        let holder = vote.counted.holder;
        let Some(until) = self.ban_and_watch(&holder.key, holder.network) else {
            return;
        };
        let lie = Box::new(Lie {
            seat: vote.seat,
            outcome: vote.counted.outcome,
            signature: vote.counted.signature,
            attempt: answer.attempt,
            truth: answer.truth,
        });
        let key = holder.key;
        self.effects.push(Effect::Lied { key, until, lie });
        let question = self
            .released
            .disputes
            .review_wins(&key, &mut self.reputations);
        self.effects.extend(question);
    }

    /// Opens a task again after its certificate was declared void.
    pub(crate) fn released_voided(&mut self, id: JobId, number: u32) {
        let was = self.released.disputes.voided((id, number));
        let was_ok = was.is_none_or(|outcome| outcome.status == Status::Ok);
        if let Some(job_at) = self.jobs.find(id)
            && let Some(job) = self.jobs.get_mut(job_at)
            && job.reopen(number, was_ok)
        {
            self.jobs.enlist(job_at);
            self.assign_job(job_at);
            self.say_waiting(job_at);
        }
    }
}
