//! Reuse: tasks that take the results of an earlier job (LEDGER.md section 2, Reuse).

use crate::crypto::codec::{Canonical, DecodeError, Reader};
use crate::ids::JobId;
use crate::job::MAX_TASKS;
use std::collections::BTreeMap;

/// Maximum number of ranges of a Reuse entry.
pub const MAX_REUSE_RANGES: usize = 5_000;
/// Maximum number of tasks of a Reuse entry. It limits what the check of one entry costs.
pub const MAX_REUSE_TASKS: u32 = 16_384;

/// Tasks of a job that are not run, because an earlier job has their results.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reuse {
    pub job_id: JobId,
    /// The earlier job.
    pub of_job: JobId,
    /// Sorted by task.
    pub ranges: Vec<ReuseRange>,
}

/// Tasks in a row that take the results of tasks in a row.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReuseRange {
    /// First task of the job.
    pub task: u32,
    /// First task of the earlier job.
    pub of_task: u32,
    /// Number of tasks, at least 1.
    pub count: u32,
}

/// A task and the earlier task whose result it takes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Taken {
    pub task: u32,
    pub of_job: JobId,
    pub of_task: u32,
}

impl ReuseRange {
    /// The task behind the last one.
    const fn end(&self) -> u32 {
        self.task.saturating_add(self.count)
    }

    const fn is_followed_by(&self, task: u32, of_task: u32) -> bool {
        self.end() == task && self.of_task.saturating_add(self.count) == of_task
    }

    /// Each task with the earlier one.
    pub fn pairs(&self) -> impl Iterator<Item = (u32, u32)> + use<> {
        let (task, of_task) = (self.task, self.of_task);
        (0..self.count).map(move |at| (task.saturating_add(at), of_task.saturating_add(at)))
    }
}

impl Canonical for Reuse {
    const LABEL: &'static [u8; 16] = b"manyhands/same/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.job_id.0);
        out.extend_from_slice(&self.of_job.0);
        let count = u16::try_from(self.ranges.len()).unwrap_or(u16::MAX);
        out.extend_from_slice(&count.to_be_bytes());
        for range in &self.ranges {
            out.extend_from_slice(&range.task.to_be_bytes());
            out.extend_from_slice(&range.of_task.to_be_bytes());
            out.extend_from_slice(&range.count.to_be_bytes());
        }
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let job_id = JobId(reader.array("job_id")?);
        let of_job = JobId(reader.array("of_job")?);
        let count = reader.u16("ranges")?;
        let ranges = (0..count).map(|_| {
            Ok(ReuseRange {
                task: reader.u32("task")?,
                of_task: reader.u32("of_task")?,
                count: reader.u32("length")?,
            })
        });
        let reuse = Self {
            job_id,
            of_job,
            ranges: ranges.collect::<Result<_, DecodeError>>()?,
        };
        reuse.check()?;
        Ok(reuse)
    }
}

impl Reuse {
    fn check(&self) -> Result<(), DecodeError> {
        let bad = |field, value: &dyn std::fmt::Display, rule| {
            Err(DecodeError::value(field, value, rule))
        };
        if self.of_job == self.job_id {
            return bad("of_job", &self.of_job, "must be another job");
        }
        if self.ranges.is_empty() || self.ranges.len() > MAX_REUSE_RANGES {
            return bad("ranges", &self.ranges.len(), "must be 1 to 5,000");
        }
        let is_possible = |range: &ReuseRange| {
            let last = range.task.max(range.of_task).checked_add(range.count);
            range.count > 0 && last.is_some_and(|end| end <= MAX_TASKS)
        };
        if !self.ranges.iter().all(is_possible) || self.task_count() > MAX_REUSE_TASKS {
            let rule = "must be at least 1, for tasks of a job, and together at most 16,384";
            return bad("length", &self.task_count(), rule);
        }
        for (range, next) in self.ranges.iter().zip(self.ranges.iter().skip(1)) {
            if next.task < range.end() || range.is_followed_by(next.task, next.of_task) {
                let rule = "ranges ascend and are as long as possible";
                return bad("task", &next.task, rule);
            }
        }
        Ok(())
    }

    /// Number of tasks.
    pub fn task_count(&self) -> u32 {
        let counts = self.ranges.iter().map(|range| range.count);
        counts.fold(0, u32::saturating_add)
    }

    /// The fewest entries with which a job takes these results. `taken` ascends by task.
    pub fn of_tasks(job_id: JobId, taken: impl IntoIterator<Item = Taken>) -> Vec<Self> {
        let mut entries: Vec<Self> = Vec::new();
        // The newest entry about each earlier job.
        let mut open: BTreeMap<JobId, (usize, u32)> = BTreeMap::new();
        for one in taken {
            let known = open.get(&one.of_job).copied();
            let known = known.filter(|(_, tasks)| *tasks < MAX_REUSE_TASKS);
            if let Some((at, tasks)) = known
                && let Some(entry) = entries.get_mut(at)
                && entry.push(one)
            {
                open.insert(one.of_job, (at, tasks.saturating_add(1)));
                continue;
            }
            open.insert(one.of_job, (entries.len(), 1));
            entries.push(Self {
                job_id,
                of_job: one.of_job,
                ranges: vec![ReuseRange::one(one)],
            });
        }
        entries
    }

    /// Adds a task behind the last one. `false` if there is no room.
    fn push(&mut self, one: Taken) -> bool {
        if let Some(last) = self.ranges.last_mut()
            && last.is_followed_by(one.task, one.of_task)
        {
            last.count = last.count.saturating_add(1);
            return true;
        }
        let has_room = self.ranges.len() < MAX_REUSE_RANGES;
        if has_room {
            self.ranges.push(ReuseRange::one(one));
        }
        has_room
    }
}

impl ReuseRange {
    const fn one(taken: Taken) -> Self {
        Self {
            task: taken.task,
            of_task: taken.of_task,
            count: 1,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ledger::fixture::chain;
    use proptest::collection::btree_map;
    use proptest::prelude::*;

    fn taken(task: u32, of_job: u8, of_task: u32) -> Taken {
        Taken {
            task,
            of_job: JobId([of_job; 32]),
            of_task,
        }
    }

    fn pairs(entries: &[Reuse]) -> Vec<Taken> {
        let pairs = entries.iter().flat_map(|reuse| {
            let ranges = reuse.ranges.iter().flat_map(ReuseRange::pairs);
            ranges.map(|(task, of_task)| Taken {
                task,
                of_job: reuse.of_job,
                of_task,
            })
        });
        let mut pairs: Vec<Taken> = pairs.collect();
        pairs.sort_unstable();
        pairs
    }

    #[test]
    fn tasks_in_a_row_take_few_bytes() {
        let old = (0..10_000).filter(|task| task % 1000 != 500);
        let old = old.map(|task| taken(task, 7, task));
        let entries = Reuse::of_tasks(JobId([1; 32]), old.clone());
        assert_eq!(pairs(&entries), old.collect::<Vec<_>>());
        let bytes: usize = entries
            .iter()
            .map(|reuse| reuse.encode(chain()).len())
            .sum();
        assert!(bytes < 300, "{bytes} bytes");
    }

    proptest! {
        #[test]
        fn every_choice_of_tasks_reads_back(
            from in btree_map(0..60_000_u32, (2..4_u8, 0..40_000_u32), 0..9_000),
        ) {
            let all = from.into_iter().map(|(task, (job, of))| taken(task, job, of));
            let all: Vec<Taken> = all.collect();
            let entries = Reuse::of_tasks(JobId([1; 32]), all.clone());
            for reuse in &entries {
                let read = Reuse::decode(&reuse.encode(chain()));
                prop_assert_eq!(read, Ok((chain(), reuse.clone())));
            }
            prop_assert_eq!(pairs(&entries), all);
        }
    }

    #[test]
    fn ranges_have_one_spelling() {
        let range = |task, of_task, count| ReuseRange {
            task,
            of_task,
            count,
        };
        let wrong = [
            vec![],
            vec![range(0, 0, 0)],
            vec![range(4, 0, 1), range(0, 8, 1)],
            vec![range(0, 0, 2), range(1, 8, 1)],
            vec![range(0, 5, 2), range(2, 7, 1)],
            vec![range(MAX_TASKS, 0, 1)],
            vec![range(0, MAX_TASKS, 1)],
            vec![range(0, 0, MAX_REUSE_TASKS + 1)],
        ];
        for ranges in wrong {
            let reuse = Reuse {
                job_id: JobId([1; 32]),
                of_job: JobId([2; 32]),
                ranges,
            };
            assert!(Reuse::decode(&reuse.encode(chain())).is_err(), "{reuse:?}");
        }
    }
}
