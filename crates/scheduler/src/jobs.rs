//! Jobs: begin, end, and are checked from time to time. Submitters hear what a job waits for, and
//! idle nodes what keeps them from work.

mod batches;
mod census;
mod job;
mod needs;
mod plan;
mod pool;
mod selection;
mod shortage;
mod table;
mod task;
mod turns;
mod waiting;

pub(super) use census::Recounts;
pub(super) use job::{Depth, Job, SearchOrder, SearchResult};
pub use needs::{NeededFiles, Needs};
pub use plan::{JobPlan, TaskSet};
pub(super) use pool::Wants;
pub(super) use table::Jobs;
pub(super) use task::{OutputWait, Phase, Seat, SeatState, Seating, Task};
pub(super) use turns::Turn;

use super::effect::Effect;
use super::nodes::Load;
use super::reputation::Reputation;
use super::seats::{JobRule, Rules, is_weighted, job_rule, may_take};
use super::{Scheduler, bug};
use crate::bounds::{FEW, SAMPLE, SEARCHED};
use crate::index::{JobIndex, NodeIndex};
use census::Effort;
use shared::api::jobs::{Hold, PolicyWait, WaitingReason};
use shared::ids::{JobId, SubmitterKey};
use shared::job::Policy;
use shared::selection::{Class, Weights};
use shared::volunteer::protocol::IdleReason;
use waiting::{has_candidate, idle_reason, waiting_reason};

impl Scheduler {
    /// A job that is already known changes nothing.
    pub(super) fn job_added(&mut self, plan: JobPlan, needs: Needs) {
        if self.jobs.find(plan.id).is_some() {
            return;
        }
        let at = self.jobs.insert(plan, needs);
        if let Some(job) = self.jobs.get_mut(at) {
            self.roster.watch_takers(job);
            job.is_key_held = self.held_keys.contains(&job.submitter_key);
        }
        if let (Some(job), Some((id, hold))) = (self.jobs.get_mut(at), self.next_hold.take())
            && job.id == id
        {
            job.set_hold(Some(hold));
        }
        self.take_census(at, Effort::Some);
        self.note_short_work(at);
        if needs.is_long() {
            self.update_reserve();
        }
        self.restore_tasks(at);
        self.jobs.enlist(at);
        self.assign_job(at);
        self.say_waiting(at);
    }

    pub(super) fn hold_job(&mut self, id: JobId, hold: Option<Hold>) {
        let Some(at) = self.jobs.find(id) else {
            self.next_hold = hold.map(|hold| (id, hold));
            return;
        };
        if let Some(job) = self.jobs.get_mut(at).filter(|job| job.hold() != hold) {
            job.set_hold(hold);
            self.jobs.enlist(at);
            self.assign_job(at);
            self.say_waiting(at);
        }
    }

    /// Changes whether nodes that take only public jobs may have new seats of a job.
    pub(super) fn list_job(&mut self, id: JobId, is_private: bool) {
        if let Some(at) = self.jobs.find(id)
            && let Some(job) = self.jobs.get_mut(at)
        {
            job.needs.is_private = is_private;
            if is_private {
                (job.needs.project, job.lone.are_allowed) = (None, false);
                self.jobs.set_position(id, None);
            }
            self.takers_changed(at);
        }
    }

    /// Gives a job the weights of its policy program; `None` if the run failed.
    pub(super) fn policy_run(&mut self, id: JobId, weights: Option<Weights>) {
        let Some(at) = self.jobs.find(id) else { return };
        let selection = self.jobs.get_mut(at).and_then(|job| job.selection.as_mut());
        let Some(selection) = selection.filter(|selection| selection.wait.is_some()) else {
            return;
        };
        if let Some(weights) = weights {
            selection.top_weight = Class::all().fold(0, |top, class| top.max(weights.of(class)));
            (selection.weights, selection.wait) = (weights, None);
            self.takers_changed(at);
        } else {
            selection.wait = Some(PolicyWait::Failed);
            self.say_waiting(at);
        }
    }

    /// Finds the nodes for a job again, after a change of its needs or weights.
    fn takers_changed(&mut self, at: JobIndex) {
        let Some(job) = self.jobs.get_mut(at) else {
            return bug("a job changes that is gone");
        };
        self.roster.forget_takers(job);
        self.roster.watch_takers(job);
        for task in job.stuck().clone() {
            job.unstick(task);
        }
        self.take_census(at, Effort::Some);
        self.jobs.enlist(at);
        self.assign_job(at);
        self.say_waiting(at);
    }

    pub(super) fn job_ended(&mut self, id: JobId) {
        self.delete_saved(id);
        let Some(job) = self.jobs.remove(id) else {
            return; // it was never scheduled here
        };
        self.roster.forget_takers(&job);
        for number in job.open_tasks() {
            if let Some(task) = job.task(number) {
                self.drop_task(task);
            }
        }
        self.referee.drop_job(id);
    }

    /// Holds all new tasks back, or stops doing so.
    pub(super) fn set_held(&mut self, held: bool) {
        self.held = held;
        for at in self.jobs.by_priority(self.jobs.indexes()) {
            if !held {
                self.jobs.enlist(at);
                self.assign_job(at);
            }
            self.say_waiting(at);
        }
    }

    /// Holds the new tasks of one submitter back, or stops doing so. On a busy ledger this changes
    /// with every block, so only ticks report it.
    pub(super) fn hold_key(&mut self, key: SubmitterKey, held: bool) {
        if held {
            self.held_keys.insert(key);
        } else {
            self.held_keys.remove(&key);
        }

        for at in self.jobs.by_priority(self.jobs.indexes()) {
            if let Some(job) = self.jobs.get_mut(at).filter(|job| job.submitter_key == key) {
                job.is_key_held = held;
                self.jobs.enlist(at);
            }
        }
        if !held {
            self.fill_idle_nodes();
        }
    }

    /// Recounts the jobs after a change of the connected nodes or of what they may do.
    pub(super) fn roster_changed(&mut self) {
        if self.recounts.roster_changed(&self.roster, self.jobs.len()) {
            for at in self.jobs.by_priority(self.jobs.indexes()) {
                self.recount(at, Effort::Some);
            }
        }
    }

    fn take_census(&mut self, at: JobIndex, effort: Effort) {
        let Some(job) = self.jobs.get_mut(at) else {
            return; // no job has this place
        };
        let diversity = self.config.diversity;
        let could_start = job.census.may_start;
        self.recounts
            .recount(job, &self.roster, &mut self.draw, diversity, effort);
        job.lots.slots = self.roster.slots_of(job.census.eligible);
        job.prefers_stayers = job.needs.is_long() && is_weighted(job);
        job.needs_trust = !matches!(job.policy, Policy::Fast | Policy::Pool(_));
        job.update_lone_rules(diversity);
        let is_together =
            (!job.needs_trust || !job.census.has_strangers) && !job.lone.are_collected;
        let was_together = std::mem::replace(&mut job.is_together, is_together);
        if is_together != was_together || job.census.may_start != could_start {
            let waiting = job
                .pool()
                .first(usize::MAX)
                .chain(job.stuck().iter().copied());
            self.to_tally.extend(waiting.map(|number| at.task(number)));
        }
        self.note_throttled(at);
    }

    /// Remembers a job that begins nothing for now.
    pub(super) fn note_throttled(&mut self, at: JobIndex) {
        if self.jobs.get(at).is_some_and(Job::is_throttled) {
            self.throttled.insert(at);
        }
    }

    /// Lets the jobs go on whose nodes have caught up with their lots.
    pub(super) fn resume_throttled(&mut self) {
        let may_go_on = |at: &JobIndex| !self.jobs.get(*at).is_some_and(Job::is_throttled);
        for at in self.throttled.extract_if(.., may_go_on).collect::<Vec<_>>() {
            self.jobs.enlist(at);
            self.assign_job(at);
        }
    }

    fn recount(&mut self, at: JobIndex, effort: Effort) {
        let could_start = self.jobs.get(at).is_some_and(|job| job.census.may_start);
        self.take_census(at, effort);
        self.jobs.enlist(at);
        if !could_start && self.jobs.get(at).is_some_and(|job| job.census.may_start) {
            self.assign_job(at);
        }
        self.say_waiting(at);
    }

    /// Puts stuck tasks that a new node may take back into the pool.
    pub(super) fn unstick_for(&mut self, node_at: NodeIndex) {
        let rules = Rules::lasting(self.config.diversity);
        if self.jobs.len() > SAMPLE {
            return; // the next ticks do it
        }
        let Some(node) = self.roster.get(node_at) else {
            return bug("a node that joined is unknown");
        };
        let mut changed = Vec::new();
        for (at, job) in self.jobs.iter_mut() {
            if job.stuck().is_empty() || job_rule(node, job) != JobRule::May {
                continue;
            }
            let may = |number: &u32| {
                let task = job.task(*number);
                task.is_some_and(|task| may_take(rules, node, job, task))
            };
            let tried = job.stuck().iter().copied().take(SEARCHED);
            let freed: Vec<u32> = tried.filter(may).collect();
            for task in freed {
                job.unstick(task);
            }
            changed.push(at);
        }
        for at in changed {
            self.jobs.enlist(at);
            self.say_waiting(at);
        }
    }

    /// The part of a tick that handles no deadlines: outdated node counts, stuck tasks and idle
    /// nodes. With many jobs, each tick continues where the last one stopped.
    pub(super) fn check_jobs(&mut self) {
        let jobs = self.jobs.next_round();
        let mut may_see_all = true;
        for at in self.jobs.by_priority(jobs.clone()) {
            let job = self.jobs.get(at);
            let due = job.and_then(|job| self.recounts.is_due(&job.census, may_see_all));
            if let Some(effort) = due {
                may_see_all &= effort != Effort::All;
                self.recount(at, effort);
            }
        }
        self.set_stuck_aside();
        if self.jobs.are_idle() {
            let idle = self.roster.free();
            for at in idle.some(&mut self.draw, Load::Nothing, SAMPLE) {
                self.say_idle(at);
            }
        } else {
            self.fill_idle_nodes();
        }
        for at in jobs {
            self.note_short_work(at);
            self.check_timeouts(at);
            self.sample_shortage(at);
            self.say_waiting(at);
        }
    }

    /// Takes tasks that no connected node may take out of the pools, where they hide others. Not
    /// needed while all nodes are busy.
    fn set_stuck_aside(&mut self) {
        let free = self.roster.free();
        if free.len(Load::Nothing, false) + free.len(Load::Slot, false) == 0 {
            return;
        }
        let mut left = SAMPLE;
        let rules = Rules::lasting(self.config.diversity);
        for at in self.jobs.random_round(&mut self.draw) {
            let Some(job) = self.jobs.get_mut(at) else {
                continue; // a free place
            };
            let sample = job.pool().some(&mut self.draw, None, left);
            left -= sample.len();
            for number in sample {
                if !has_candidate(job, number, &self.roster, &mut self.draw, rules) {
                    job.set_stuck(number);
                    // A round does not wait for volunteers that have left.
                    if job.task(number).is_some_and(Task::is_round_check) {
                        self.to_tally.insert(at.task(number));
                    }
                }
            }
            let first = job.stuck().first().copied().unwrap_or(0);
            let last = job.stuck().last().copied().unwrap_or(0);
            let from = first + self.draw.below_u32(last - first + 1);
            let again = job.stuck().range(from..).take(FEW).copied();
            for number in again.collect::<Vec<u32>>() {
                if has_candidate(job, number, &self.roster, &mut self.draw, rules) {
                    job.unstick(number);
                }
            }
            // With only stuck tasks it had left the turns.
            self.jobs.enlist(at);
            if left == 0 {
                return;
            }
        }
    }

    /// Reports what a job waits for, if that has changed.
    pub(super) fn say_waiting(&mut self, at: JobIndex) {
        let diversity = self.config.diversity;
        let Some(job) = self.jobs.get_mut(at) else {
            return; // a free place
        };
        let reason = if job.hold().is_some() && job.counts().waiting > 0 {
            Some(WaitingReason::all_busy(job.hold()))
        } else if self.held && !job.is_all_open() {
            Some(WaitingReason::storage_quorum(true))
        } else if job.is_key_held && !job.is_all_open() {
            Some(WaitingReason::storage_quorum(false))
        } else {
            waiting_reason(job, diversity)
        };
        if reason != job.waiting {
            job.waiting = reason;
            let job = job.id;
            self.effects.push(Effect::JobWaiting { job, reason });
        }
    }

    /// Tells an idle node why it gets no work, if the reason has changed.
    pub(super) fn say_idle(&mut self, at: NodeIndex) {
        let Some(node) = self.roster.get_mut(at).filter(|node| node.is_idle()) else {
            return;
        };
        let reason = if node.may_work() {
            idle_reason(self.now, node, self.jobs.iter().take(SAMPLE))
        } else {
            let reputation = self.reputations.reputation(&node.key);
            let until_ms = reputation.map_or_default(Reputation::rests_until);
            IdleReason::Backoff { until_ms }
        };
        if node.idle != Some(reason) {
            node.idle = Some(reason);
            let node = node.id;
            self.effects.push(Effect::Idle { node, reason });
        }
    }
}
