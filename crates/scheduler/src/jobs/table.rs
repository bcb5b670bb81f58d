//! Job table: all jobs by index and by id, and whose turn it is.
//!
//! Indexes are reused. Code that keeps one for later also keeps the job's id, or checks what it
//! finds there.

use super::job::Job;
use super::needs::Needs;
use super::plan::JobPlan;
use super::task::Task;
use super::turns::{Offer, Turn, Turns};
use shared::api::jobs::Priority;
use shared::ids::JobId;
use slab::Slab;
use std::cmp::Reverse;
use std::collections::HashMap;

#[derive(Debug, Default)]
pub(crate) struct Jobs {
    slab: Slab<Job>,
    places: usize,
    by_id: HashMap<JobId, usize>,
    turns: Turns,
    /// Where the next round of [`Jobs::next_round`] begins.
    next: usize,
}

impl Jobs {
    /// Adds a job and returns its index. The job must not be there yet.
    pub(crate) fn insert(&mut self, plan: JobPlan, needs: Needs) -> usize {
        let id = plan.id;
        let submitter = self.turns.register(plan.submitter_key);
        let at = self.slab.insert(Job::new(plan, submitter, needs));
        self.places = self.places.max(at + 1);
        self.by_id.insert(id, at);
        at
    }

    pub(crate) fn remove(&mut self, id: JobId) -> Option<Job> {
        let at = self.by_id.remove(&id)?;
        let job = self.slab.try_remove(at)?;
        self.turns.forget(job.submitter, at);
        Some(job)
    }

    /// Index of a job; `None` if it is not scheduled here, or no longer.
    pub(crate) fn find(&self, id: JobId) -> Option<usize> {
        self.by_id.get(&id).copied()
    }

    pub(crate) fn by_id(&self, id: JobId) -> Option<&Job> {
        self.get(self.find(id)?)
    }

    pub(crate) fn get(&self, at: usize) -> Option<&Job> {
        self.slab.get(at)
    }

    pub(crate) fn get_mut(&mut self, at: usize) -> Option<&mut Job> {
        self.slab.get_mut(at)
    }

    /// An open task.
    pub(crate) fn task(&self, at: usize, number: u32) -> Option<&Task> {
        self.get(at)?.task(number)
    }

    /// An open task. Call [`Job::refile`] after a change of its seats or phase.
    pub(crate) fn task_mut(&mut self, at: usize, number: u32) -> Option<&mut Task> {
        self.get_mut(at)?.task_mut(number)
    }

    /// An open task with the id of its job.
    pub(crate) fn open_task(&mut self, at: usize, number: u32) -> Option<(JobId, &mut Task)> {
        let job = self.get_mut(at)?;
        Some((job.id, job.task_mut(number)?))
    }

    pub(crate) fn len(&self) -> usize {
        self.slab.len()
    }

    /// One more than the highest index ever used. Some indexes below it have no job.
    pub(crate) fn places(&self) -> usize {
        self.places
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Job> {
        self.slab.iter().map(|(_, job)| job)
    }

    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = (usize, &mut Job)> {
        self.slab.iter_mut()
    }

    /// Indexes of at most `most` jobs. The next round goes on where this one ends.
    pub(crate) fn next_round(
        &mut self,
        most: usize,
    ) -> impl Iterator<Item = usize> + Clone + use<> {
        let places = self.places();
        let jobs = (0..places).cycle().skip(self.next.min(places));
        self.next = (self.next + most) % places.max(1);
        jobs.take(places.min(most))
    }

    /// Adds a job to the turns if it has something to assign.
    pub(crate) fn enlist(&mut self, at: usize) {
        let Some(job) = self.slab.get_mut(at) else {
            return;
        };
        if !job.enlisted && job.has_work() {
            job.enlisted = true;
            self.turns.enlist(job.submitter, at, job.priority);
        }
        if !job.shadows.is_empty() {
            self.turns.note_shadow(job.submitter, at);
        }
    }

    /// Changes which of a submitter's jobs get its turns. Seats that are assigned stay so.
    pub(crate) fn set_priority(&mut self, id: JobId, priority: Priority) {
        if let Some(at) = self.find(id)
            && let Some(job) = self.slab.get_mut(at)
            && job.priority != priority
        {
            job.priority = priority;
            if job.enlisted {
                self.turns.set_priority(job.submitter, at, priority);
            }
        }
    }

    /// The jobs at these indexes, in the order in which to release them: the first one takes all
    /// free nodes. The jobs of each submitter are sorted by priority, within the positions that
    /// they have. So no submitter moves ahead of another.
    pub(crate) fn by_priority(&self, places: impl Iterator<Item = usize>) -> Vec<usize> {
        let jobs: Vec<(usize, &Job)> = places.filter_map(|at| Some((at, self.get(at)?))).collect();
        let mut sorted: Vec<_> = jobs.iter().collect();
        sorted.sort_by_key(|(_, job)| (job.submitter, Reverse(job.priority)));
        let mut positions: Vec<_> = jobs.iter().enumerate().collect();
        positions.sort_by_key(|(_, (_, job))| job.submitter);
        let order = positions.into_iter().zip(sorted);
        let mut order: Vec<(usize, usize)> = order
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
    /// [`Offer::AnySeat`] with [`Turn::NoWork`] leaves the turns until it is enlisted again.
    pub(crate) fn offer_turn<T>(
        &mut self,
        mut visit: impl FnMut(usize, &mut Job, Offer) -> Turn<T>,
    ) -> Option<T> {
        let slab = &mut self.slab;
        self.turns.offer(|at, offer| {
            let Some(job) = slab.get_mut(at) else {
                return Turn::NoWork;
            };
            let turn = visit(at, job, offer);
            if offer == Offer::AnySeat {
                job.enlisted = !matches!(turn, Turn::NoWork);
            }
            turn
        })
    }
}
