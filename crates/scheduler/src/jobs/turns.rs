//! Turns: jobs with work to assign take turns, first by submitter and then by job.
//!
//! A submitter with a thousand jobs gets as many turns as one with a single job.
//! A submitter's turn goes to the jobs of the highest priority that have work for the node.

use crate::bounds::SAMPLE;
use crate::bug;
use crate::index::JobIndex;
use shared::api::jobs::Priority;
use shared::ids::SubmitterKey;
use slab::Slab;
use std::collections::HashMap;

/// A job's answer when it is offered a turn.
#[derive(Debug)]
pub(crate) enum Turn<T> {
    /// It used the turn.
    Taken(T),
    /// It has work, but not for this node. It keeps its place.
    NotForThisNode,
    /// It has nothing to assign. It leaves the round until it is enlisted again.
    NoWork,
}

#[derive(Debug, Default)]
pub(crate) struct Turns {
    submitters: Slab<Round>,
    by_key: HashMap<SubmitterKey, usize>,
    /// Submitters with jobs in the round. `next` is the index of the one whose turn it is.
    active: Vec<usize>,
    next: usize,
}

/// The jobs of one submitter.
#[derive(Debug)]
struct Round {
    key: SubmitterKey,
    /// Number of this submitter's jobs, in the round or not.
    known: usize,
    /// Its jobs in the round, highest priority first.
    levels: [Level; 3],
}

/// Jobs of one submitter and one priority. `next` is the index of the one whose turn it is.
#[derive(Debug, Default)]
struct Level {
    jobs: Vec<JobIndex>,
    next: usize,
}

impl Turns {
    /// Registers a job and returns its submitter's number, which is valid until [`Turns::forget`].
    pub(crate) fn register(&mut self, key: SubmitterKey) -> usize {
        let at = *self.by_key.entry(key).or_insert_with(|| {
            self.submitters.insert(Round {
                key,
                known: 0,
                levels: Default::default(),
            })
        });
        if let Some(round) = self.submitters.get_mut(at) {
            round.known += 1;
        }
        at
    }

    /// Removes a job that has ended.
    pub(crate) fn forget(&mut self, submitter: usize, job: JobIndex) {
        let Some(round) = self.submitters.get_mut(submitter) else {
            return bug("a job ends whose submitter is unknown");
        };
        round.remove(job);
        round.known = round.known.saturating_sub(1);
        let (is_unknown, is_empty, key) = (round.known == 0, round.is_empty(), round.key);
        if is_empty {
            self.active.retain(|other| *other != submitter);
        }
        if is_unknown {
            self.submitters.remove(submitter);
            self.by_key.remove(&key);
        }
    }

    /// Adds a job to the round. It must not be in it already.
    pub(crate) fn enlist(&mut self, submitter: usize, job: JobIndex, priority: Priority) {
        let Some(round) = self.submitters.get_mut(submitter) else {
            return bug("a job is enlisted whose submitter is unknown");
        };
        if round.is_empty() {
            self.active.push(submitter);
        }
        round.add(job, priority);
    }

    /// Moves a job that is in the round to another priority. Its submitter keeps its place.
    pub(crate) fn set_priority(&mut self, submitter: usize, job: JobIndex, priority: Priority) {
        let Some(round) = self.submitters.get_mut(submitter) else {
            return bug("a job gets a priority whose submitter is unknown");
        };
        round.remove(job);
        round.add(job, priority);
    }

    /// Whether the round has no jobs.
    pub(crate) fn is_empty(&self) -> bool {
        self.active.is_empty()
    }

    /// Offers the turn to one job after another until one takes it. Skips submitters that are not
    /// `admitted`. Removes jobs that answer with [`Turn::NoWork`].
    pub(crate) fn offer<T>(
        &mut self,
        is_admitted: impl Fn(usize) -> bool,
        mut visit: impl FnMut(JobIndex) -> Turn<T>,
    ) -> Option<T> {
        let (mut left, mut in_vain) = (self.active.len(), SAMPLE);
        while left > 0 && in_vain > 0 {
            left -= 1;
            if self.next >= self.active.len() {
                self.next = 0;
            }
            let submitter = *self.active.get(self.next)?;
            if !is_admitted(submitter) {
                self.next += 1;
                continue;
            }

            let round = self.submitters.get_mut(submitter)?;
            let taken = round.offer(&mut visit, &mut in_vain);
            if round.is_empty() {
                self.active.remove(self.next);
            } else {
                self.next += 1;
            }
            if taken.is_some() {
                return taken;
            }
        }
        None
    }
}

impl Round {
    fn add(&mut self, job: JobIndex, priority: Priority) {
        let [high, normal, low] = &mut self.levels;
        let level = match priority {
            Priority::High => high,
            Priority::Normal => normal,
            Priority::Low => low,
        };
        level.jobs.push(job);
    }

    fn remove(&mut self, job: JobIndex) {
        for level in &mut self.levels {
            level.jobs.retain(|other| *other != job);
        }
    }

    fn is_empty(&self) -> bool {
        self.levels.iter().all(|level| level.jobs.is_empty())
    }

    /// Each level may use all of `in_vain`. Otherwise many jobs that are not for this node would
    /// hide all jobs of a lower priority.
    fn offer<T>(
        &mut self,
        visit: &mut impl FnMut(JobIndex) -> Turn<T>,
        in_vain: &mut usize,
    ) -> Option<T> {
        let most = *in_vain;
        self.levels.iter_mut().find_map(|level| {
            let mut left = most;
            let taken = level.offer(visit, &mut left);
            *in_vain = left.min(*in_vain);
            taken
        })
    }
}

impl Level {
    fn offer<T>(
        &mut self,
        visit: &mut impl FnMut(JobIndex) -> Turn<T>,
        in_vain: &mut usize,
    ) -> Option<T> {
        let mut left = self.jobs.len();
        while left > 0 && *in_vain > 0 {
            left -= 1;
            if self.next >= self.jobs.len() {
                self.next = 0;
            }
            let job = *self.jobs.get(self.next)?;
            match visit(job) {
                Turn::Taken(value) => {
                    self.next += 1;
                    return Some(value);
                }
                Turn::NotForThisNode => {
                    self.next += 1;
                    *in_vain -= 1;
                }
                Turn::NoWork => {
                    self.jobs.remove(self.next);
                }
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::jobs::Priority::{High, Low, Normal};

    fn turns(jobs: &[(u8, usize, Priority)]) -> Turns {
        let mut turns = Turns::default();
        for (submitter, job, priority) in jobs {
            let at = turns.register(SubmitterKey([*submitter; 32]));
            turns.enlist(at, JobIndex(*job), *priority);
        }
        turns
    }

    /// The jobs that get the next turns, if all take them.
    fn next(turns: &mut Turns, count: usize) -> Vec<usize> {
        let take = |_| turns.offer(|_| true, |job| Turn::Taken(job.0)).unwrap();
        (0..count).map(take).collect()
    }

    #[test]
    fn a_submitter_with_many_jobs_gets_no_more_turns_than_one_with_a_single_job() {
        let jobs = [(1, 10), (1, 11), (1, 12), (2, 20)];
        let mut turns = turns(&jobs.map(|(submitter, job)| (submitter, job, Normal)));
        assert_eq!(next(&mut turns, 6), [10, 20, 11, 20, 12, 20]);
    }

    #[test]
    fn priorities_order_the_jobs_of_a_submitter_and_gain_it_no_turns() {
        let mut turns = turns(&[(1, 10, Normal), (1, 11, High), (1, 12, High), (2, 20, Low)]);
        assert_eq!(next(&mut turns, 6), [11, 20, 12, 20, 11, 20]);
        turns.set_priority(0, JobIndex(11), Low);
        turns.set_priority(0, JobIndex(12), Low);
        turns.set_priority(1, JobIndex(20), High);
        assert_eq!(next(&mut turns, 4), [10, 20, 10, 20]);
    }

    #[test]
    fn no_number_of_jobs_that_are_not_for_this_node_hides_one_of_a_lower_priority() {
        let mut jobs: Vec<_> = (1..=2 * SAMPLE).map(|job| (1, job, High)).collect();
        jobs.push((1, 0, Low));
        let visit = |JobIndex(job)| match job {
            0 => Turn::Taken(job),
            _ => Turn::NotForThisNode,
        };
        assert_eq!(turns(&jobs).offer(|_| true, visit), Some(0));
    }

    #[test]
    fn a_job_without_work_leaves_the_round() {
        let mut turns = turns(&[(1, 10, High), (1, 11, Low), (2, 20, Normal)]);
        assert!(turns.offer(|_| true, |_| Turn::<()>::NoWork).is_none());
        assert!(turns.is_empty());
    }

    #[test]
    fn a_job_that_is_not_for_this_node_keeps_its_place() {
        let mut turns = turns(&[(1, 10, Normal), (1, 20, Normal)]);
        let visit = |JobIndex(job)| match job {
            10 => Turn::NotForThisNode,
            _ => Turn::Taken(job),
        };
        assert_eq!(turns.offer(|_| true, visit), Some(20));
        assert_eq!(next(&mut turns, 1), [10]);
    }
}
