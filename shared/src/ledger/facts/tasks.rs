//! The facts of decided tasks. A verifier keeps one for every task of the ledger, so each takes
//! only 8 bytes.

use crate::ids::JobId;
use serde::de::{SeqAccess, Visitor};
use serde::ser::SerializeSeq as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeMap;
use std::fmt;

/// Tasks in a row that share one allocation.
const PAGE_TASKS: u32 = 256;

/// Bits of a slot. The index of the entry is in the bits above them.
const DECIDED: u64 = 0b001;
const ACCEPTED: u64 = 0b010;
const VOID: u64 = 0b100;
const FLAG_BITS: u32 = 3;

/// A job, and the number of one of its tasks.
type Task = (JobId, u32);

/// A task that has a Cert or Fail, or that was decided again by a Reuse entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TaskFact {
    /// Index of the newest entry that decided it.
    pub index: u64,
    /// Whether that entry is a Cert with status 0, or a Reuse entry.
    pub accepted: bool,
    /// Whether that entry is a void Cert. [`super::Facts::is_void`] also covers results that were
    /// taken.
    pub void: bool,
    /// The earlier job and its task, if that entry is a Reuse entry.
    pub of: Option<Task>,
}

/// A map from tasks to their facts.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TaskFacts {
    pub(in crate::ledger) jobs: BTreeMap<JobId, JobTasks>,
    /// [`TaskFact::of`], for the few tasks that have one.
    pub(in crate::ledger) taken: BTreeMap<Task, Task>,
}

impl TaskFacts {
    pub fn get(&self, at: &Task) -> Option<TaskFact> {
        let decided = self.jobs.get(&at.0)?.get(at.1)?;
        Some(TaskFact {
            index: decided.index,
            accepted: decided.accepted,
            void: decided.void,
            of: self.taken.get(at).copied(),
        })
    }

    pub fn insert(&mut self, at: Task, fact: TaskFact) {
        self.jobs.entry(at.0).or_default().insert(Decided {
            task: at.1,
            index: fact.index,
            accepted: fact.accepted,
            void: fact.void,
        });
        match fact.of {
            Some(of) => self.taken.insert(at, of),
            None => self.taken.remove(&at),
        };
    }

    /// The task whose newest deciding entry has this index. This looks through all tasks.
    pub fn decided_by(&self, index: u64) -> Option<Task> {
        self.jobs.iter().find_map(|(job, tasks)| {
            let decided = tasks.iter().find(|decided| decided.index == index)?;
            Some((*job, decided.task))
        })
    }

    /// Number of tasks.
    pub fn count(&self) -> usize {
        self.jobs.values().map(|job| job.iter().count()).sum()
    }
}

/// The decided tasks of one job, in pages of slots.
///
/// A saved state has them as a list of [`Decided`]. That list is written and read one task at a
/// time, because it would take twice as much memory as the pages.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(in crate::ledger) struct JobTasks {
    pages: BTreeMap<u32, Vec<u64>>,
}

impl JobTasks {
    fn get(&self, task: u32) -> Option<Decided> {
        let page = self.pages.get(&(task / PAGE_TASKS))?;
        Decided::in_slot(task, *page.get((task % PAGE_TASKS) as usize)?)
    }

    fn insert(&mut self, decided: Decided) {
        let page = self.pages.entry(decided.task / PAGE_TASKS).or_default();
        let place = (decided.task % PAGE_TASKS) as usize;
        if page.len() <= place {
            // A power of two, so that a full page has no spare capacity.
            let length = (place + 1).next_power_of_two();
            page.reserve_exact(length - page.len());
            page.resize(length, 0);
        }
        if let Some(slot) = page.get_mut(place) {
            *slot = decided.slot();
        }
    }

    fn iter(&self) -> impl Iterator<Item = Decided> {
        self.pages.iter().flat_map(|(number, page)| {
            let slots = page.iter().zip(number * PAGE_TASKS..=u32::MAX);
            slots.filter_map(|(slot, task)| Decided::in_slot(task, *slot))
        })
    }
}

impl Serialize for JobTasks {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut list = serializer.serialize_seq(Some(self.iter().count()))?;
        for decided in self.iter() {
            list.serialize_element(&decided)?;
        }
        list.end()
    }
}

impl<'de> Deserialize<'de> for JobTasks {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_seq(JobTasksVisitor)
    }
}

struct JobTasksVisitor;

impl<'de> Visitor<'de> for JobTasksVisitor {
    type Value = JobTasks;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a list of decided tasks")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<JobTasks, A::Error> {
        let mut tasks = JobTasks::default();
        while let Some(decided) = list.next_element()? {
            tasks.insert(decided);
        }
        Ok(tasks)
    }
}

/// One decided task of a job.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
struct Decided {
    task: u32,
    index: u64,
    accepted: bool,
    void: bool,
}

impl Decided {
    fn in_slot(task: u32, slot: u64) -> Option<Self> {
        (slot & DECIDED != 0).then_some(Self {
            task,
            index: slot >> FLAG_BITS,
            accepted: slot & ACCEPTED != 0,
            void: slot & VOID != 0,
        })
    }

    /// No log has 2^61 entries, so the index fits.
    const fn slot(self) -> u64 {
        let accepted = if self.accepted { ACCEPTED } else { 0 };
        let void = if self.void { VOID } else { 0 };
        (self.index << FLAG_BITS) | void | accepted | DECIDED
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn it_behaves_like_a_map(
            inserts in prop::collection::vec(
                (0..2_u8, prop_oneof![0..600_u32, Just(u32::MAX)], 0..1_u64 << 61, any::<[bool; 3]>()),
                0..200,
            ),
        ) {
            let mut facts = TaskFacts::default();
            let mut map = BTreeMap::new();
            for (job, task, index, [accepted, void, is_taken]) in inserts {
                let at = (JobId([job; 32]), task);
                let of = is_taken.then_some((JobId([9; 32]), task));
                let fact = TaskFact { index, accepted, void, of };
                facts.insert(at, fact);
                map.insert(at, fact);
            }
            prop_assert_eq!(facts.count(), map.len());
            for task in (0..600).chain([u32::MAX]) {
                let at = (JobId([0; 32]), task);
                prop_assert_eq!(facts.get(&at), map.get(&at).copied());
            }
            for job in facts.jobs.values() {
                // Releases have saved the tasks as a vector.
                let list: Vec<Decided> = job.iter().collect();
                let saved = postcard::to_vec(&list).unwrap();
                prop_assert_eq!(&postcard::to_vec(job).unwrap(), &saved);
                prop_assert_eq!(&postcard::from_bytes::<JobTasks>(&saved).unwrap(), job);
            }
        }
    }

    #[test]
    fn a_finished_job_takes_8_bytes_a_task() {
        let mut tasks = JobTasks::default();
        for task in (0..10_240).map(|n| n * 7 % 10_240) {
            tasks.insert(Decided {
                task,
                index: 1,
                accepted: true,
                void: false,
            });
        }
        let slots: usize = tasks.pages.values().map(Vec::capacity).sum();
        assert_eq!(slots, 10_240);
    }
}
