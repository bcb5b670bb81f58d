//! Job table: all jobs by index and by id, and whose turn it is.

use super::batches::Batches;
use super::job::Job;
use super::needs::Needs;
use super::plan::JobPlan;
use super::task::Task;
use super::turns::{Turn, Turns};
use crate::ProjectId;
use crate::bounds::{FEW, SCANNED, SEARCHED};
use crate::draw::Draw;
use crate::index::{JobIndex, TaskRef};
use shared::api::jobs::Priority;
use shared::ids::JobId;
use slab::Slab;
use std::cmp::Reverse;
use std::collections::HashMap;

#[derive(Debug, Default)]
pub(crate) struct Jobs {
    slab: Slab<Job>,
    places: usize,
    by_id: HashMap<JobId, JobIndex>,
    turns: Turns,
    batches: Batches,
    /// Where the next round of [`Jobs::next_round`] begins.
    next: usize,
}

impl Jobs {
    /// Adds a job and returns its index. The job must not be there yet.
    pub(crate) fn insert(&mut self, plan: JobPlan, needs: Needs) -> JobIndex {
        let id = plan.id;
        let submitter = self.turns.register(plan.submitter_key);
        let at = JobIndex(self.slab.insert(Job::new(plan, submitter, needs)));
        self.places = self.places.max(at.0 + 1);
        self.by_id.insert(id, at);
        at
    }

    pub(crate) fn remove(&mut self, id: JobId) -> Option<Job> {
        let at = self.by_id.remove(&id)?;
        let job = self.slab.try_remove(at.0)?;
        self.turns.forget(job.submitter, at);
        self.batches.set(at, None);
        Some(job)
    }

    /// Index of a job; `None` if it is not scheduled here, or no longer.
    pub(crate) fn find(&self, id: JobId) -> Option<JobIndex> {
        self.by_id.get(&id).copied()
    }

    pub(crate) fn by_id(&self, id: JobId) -> Option<&Job> {
        self.get(self.find(id)?)
    }

    pub(crate) fn get(&self, at: JobIndex) -> Option<&Job> {
        self.slab.get(at.0)
    }

    pub(crate) fn get_mut(&mut self, at: JobIndex) -> Option<&mut Job> {
        self.slab.get_mut(at.0)
    }

    /// An open task.
    pub(crate) fn task(&self, at: TaskRef) -> Option<&Task> {
        self.get(at.job)?.task(at.number)
    }

    /// An open task. Call [`Job::refile`] after a change of its seats or phase.
    pub(crate) fn task_mut(&mut self, at: TaskRef) -> Option<&mut Task> {
        self.get_mut(at.job)?.task_mut(at.number)
    }

    /// An open task with the id of its job.
    pub(crate) fn open_task(&mut self, at: TaskRef) -> Option<(JobId, &mut Task)> {
        let job = self.get_mut(at.job)?;
        Some((job.id, job.task_mut(at.number)?))
    }

    /// An open task with its job.
    pub(crate) fn job_and_task(&self, at: TaskRef) -> Option<(&Job, &Task)> {
        let job = self.get(at.job)?;
        Some((job, job.task(at.number)?))
    }

    pub(crate) fn len(&self) -> usize {
        self.slab.len()
    }

    /// All indexes that were ever used. Some of them have no job.
    pub(crate) fn indexes(&self) -> impl Iterator<Item = JobIndex> + Clone + use<> {
        (0..self.places).map(JobIndex)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Job> {
        self.slab.iter().map(|(_, job)| job)
    }

    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = (JobIndex, &mut Job)> {
        self.slab.iter_mut().map(|(at, job)| (JobIndex(at), job))
    }

    /// The jobs for one tick. The next round goes on where this one ends.
    pub(crate) fn next_round(&mut self) -> impl Iterator<Item = JobIndex> + Clone + use<> {
        let first = self.next;
        self.next = (first + SCANNED) % self.places.max(1);
        self.round_from(first)
    }

    /// As many jobs, from a random one on.
    pub(crate) fn random_round(&self, draw: &mut Draw) -> impl Iterator<Item = JobIndex> + use<> {
        self.round_from(draw.below(self.places))
    }

    fn round_from(&self, first: usize) -> impl Iterator<Item = JobIndex> + Clone + use<> {
        let places = self.places;
        (0..places.min(SCANNED)).map(move |nth| JobIndex((first + nth) % places))
    }

    /// Adds a job to the turns if it has something to assign.
    pub(crate) fn enlist(&mut self, at: JobIndex) {
        let Some(job) = self.slab.get_mut(at.0) else {
            return;
        };
        if !job.enlisted && job.has_work() {
            job.enlisted = true;
            self.turns.enlist(job.submitter, at, job.priority);
        }
    }

    /// Changes which of a submitter's jobs get its turns. Seats that are assigned stay so.
    pub(crate) fn set_priority(&mut self, id: JobId, priority: Priority) {
        if let Some(at) = self.find(id)
            && let Some(job) = self.slab.get_mut(at.0)
            && job.priority != priority
        {
            job.priority = priority;
            if job.enlisted {
                self.turns.set_priority(job.submitter, at, priority);
            }
        }
    }

    /// Sets a job's project and its position there. `None` takes it out.
    pub(crate) fn set_position(&mut self, id: JobId, position: Option<(ProjectId, u64)>) {
        if let Some(at) = self.find(id) {
            self.batches.set(at, position);
        }
    }

    /// The jobs at these indexes, in the order in which to release them: the first one takes all
    /// free nodes. The jobs of each submitter are sorted by priority, within the positions that
    /// they have. So no submitter moves ahead of another.
    pub(crate) fn by_priority(&self, places: impl Iterator<Item = JobIndex>) -> Vec<JobIndex> {
        let jobs: Vec<(JobIndex, &Job)> =
            places.filter_map(|at| Some((at, self.get(at)?))).collect();
        let mut sorted: Vec<_> = jobs.iter().collect();
        sorted.sort_by_key(|(_, job)| (job.submitter, Reverse(job.priority)));
        let mut positions: Vec<_> = jobs.iter().enumerate().collect();
        positions.sort_by_key(|(_, (_, job))| job.submitter);
        let order = positions.into_iter().zip(sorted);
        let mut order: Vec<(usize, JobIndex)> = order
            .map(|((position, _), (at, _))| (position, *at))
            .collect();
        order.sort_unstable();
        order.into_iter().map(|(_, at)| at).collect()
    }

    /// Whether no job has anything to assign.
    pub(crate) fn are_idle(&self) -> bool {
        self.turns.is_empty()
    }

    /// Offers the turn to one job after another until one takes it. A job that answers
    /// with [`Turn::NoWork`] leaves the turns until it is enlisted again. A job of a project first
    /// offers its turn to the oldest jobs there that have the same submitter and priority.
    pub(crate) fn offer_turn<T>(
        &mut self,
        is_admitted: impl Fn(usize) -> bool,
        mut visit: impl FnMut(JobIndex, &mut Job) -> Turn<T>,
    ) -> Option<T> {
        let (slab, batches) = (&mut self.slab, &self.batches);
        let level = |job: &Job| (job.submitter, job.priority);
        self.turns.offer(is_admitted, |at| {
            let own_level = slab.get(at.0).map(level);
            // An older job without work leaves the turns at its own turn.
            let is_in_line = |older: &JobIndex| {
                let older = slab.get(older.0);
                older.is_some_and(|job| job.enlisted && Some(level(job)) == own_level)
            };
            let older = batches.before(at).take(SEARCHED).filter(is_in_line);
            for older_at in older.take(FEW).collect::<Vec<_>>() {
                if let Some(older) = slab.get_mut(older_at.0)
                    && let Turn::Taken(value) = visit(older_at, older)
                {
                    return Turn::Taken(value);
                }
            }
            let Some(job) = slab.get_mut(at.0) else {
                return Turn::NoWork;
            };
            let turn = visit(at, job);
            job.enlisted = !matches!(turn, Turn::NoWork);
            turn
        })
    }
}
