//! Indexes of a bundle's entries, and which of its tasks have an outcome.

use crate::db::{DecisionPlace, PolicyPlace, TakenPlace, VoidPlace};
use std::collections::BTreeMap;
use std::ops::Range;

/// The entries of a bundle under a checkpoint.
#[derive(Debug)]
pub(super) struct BundleIndexes {
    /// Size of the log under the checkpoint. Later entries are left out.
    size: u64,
    /// Requested tasks of the bundle's job.
    tasks: Range<u32>,
    /// Further tasks, whose entries the others need, and whether each has an outcome.
    others: BTreeMap<u32, bool>,
    indexes: Vec<u64>,
    /// Whether each of these tasks has an outcome.
    decided: Vec<bool>,
    /// Whether there is a Cert with status 0.
    has_good: bool,
}

impl BundleIndexes {
    pub(super) fn new(size: u64, tasks: Range<u32>) -> Self {
        Self {
            size,
            decided: vec![false; tasks.len()],
            tasks,
            others: BTreeMap::new(),
            indexes: Vec::new(),
            has_good: false,
        }
    }

    /// An empty collection for the same tasks and checkpoint.
    pub(super) fn empty(&self) -> Self {
        Self::new(self.size, self.tasks.clone())
    }

    pub(super) const fn size(&self) -> u64 {
        self.size
    }

    pub(super) const fn tasks(&self) -> &Range<u32> {
        &self.tasks
    }

    /// Lets the bundle have the entries about a task that was not requested.
    pub(super) fn add_task(&mut self, task: u32) {
        if !self.tasks.contains(&task) {
            self.others.entry(task).or_default();
        }
    }

    fn has_task(&self, task: u32) -> bool {
        self.tasks.contains(&task) || self.others.contains_key(&task)
    }

    /// Adds the entries of a subset job if it has a Cert with status 0. Returns whether it has.
    pub(super) fn take_used(&mut self, subset: Self) -> bool {
        if subset.has_good {
            self.indexes.extend(subset.indexes);
            for (decided, more) in self.decided.iter_mut().zip(subset.decided) {
                *decided |= more;
            }
        }
        subset.has_good
    }

    pub(super) fn add(&mut self, indexes: impl IntoIterator<Item = u64>) {
        let size = self.size;
        let under = indexes.into_iter().filter(|index| *index < size);
        self.indexes.extend(under);
    }

    /// Adds the newest decision of a task, or a result that it took before.
    pub(super) fn add_decision(&mut self, task: u32, decision: &DecisionPlace) {
        if self.has_task(task) && decision.index < self.size {
            self.indexes.push(decision.index);
            self.has_good |= decision.accepted;
            let counts = match &decision.taken {
                Some(taken) => self.add_taken(taken),
                None => !decision.void,
            };
            if counts {
                self.set_decided(task);
            }
        }
    }

    /// Adds the Cert behind a taken result, its job, and its Void. Returns whether the Cert counts
    /// under the checkpoint.
    fn add_taken(&mut self, taken: &TakenPlace) -> bool {
        self.add([taken.job_index, taken.cert_index]);
        self.add(taken.void_index);
        taken.void_index.is_none_or(|void| void >= self.size)
    }

    /// Adds a Void and its Cert, which still counts if the Void is not under the checkpoint.
    pub(super) fn add_void(&mut self, task: u32, void: &VoidPlace) {
        if self.has_task(task) {
            self.add([void.cert_index, void.index]);
            if (void.cert_index..void.index).contains(&self.size.saturating_sub(1)) {
                self.set_decided(task);
            }
        }
    }

    fn set_decided(&mut self, task: u32) {
        if let Some(decided) = self.others.get_mut(&task) {
            *decided = true;
        }
        let at = task.checked_sub(self.tasks.start);
        let at = at.and_then(|at| usize::try_from(at).ok());
        if let Some(decided) = at.and_then(|at| self.decided.get_mut(at)) {
            *decided = true;
        }
    }

    /// Whether a task that was not requested has an outcome all the same, because the Cert that it
    /// took is in the bundle. `decision` is its newest one. Call [`sort`](Self::sort) before.
    pub(super) fn has_outcome(&self, decision: &DecisionPlace) -> bool {
        if let Some(decided) = self.others.get(&decision.task) {
            return *decided;
        }
        let holds = |index| self.indexes.binary_search(&index).is_ok();
        let cert = decision.taken.map(|taken| taken.cert_index);
        holds(decision.index) && cert.is_some_and(holds)
    }

    /// Puts the indexes into the order of the log, each once.
    pub(super) fn sort(&mut self) {
        self.indexes.sort_unstable();
        self.indexes.dedup();
    }

    /// Whether every requested task has an outcome.
    pub(super) fn is_complete(&self) -> bool {
        self.decided.iter().all(|decided| *decided)
    }

    /// Adds the Policies that the reader needs as records, as they are not among the changes after
    /// the pinned one: the one in force for the newest block, and those in force for the other
    /// entries, whose referees may have voted.
    pub(super) fn add_policies(&mut self, policies: &BTreeMap<u64, PolicyPlace>, pinned: u64) {
        self.sort();
        let mut needed = Vec::new();
        for index in policies.range(..=pinned).map(|(index, _)| *index) {
            let next = policies.range(index + 1..).next().map(|(next, _)| *next);
            let from = self.indexes.partition_point(|entry| *entry <= index);
            let first = self.indexes.get(from);
            let is_used = first.is_some_and(|entry| next.is_none_or(|next| *entry < next));
            if is_used || next.is_none() {
                needed.push(index);
            }
        }
        self.indexes.extend(needed);
    }

    /// Indexes of the records in the order of the log.
    pub(super) fn into_indexes(mut self) -> Vec<u64> {
        self.sort();
        self.indexes
    }
}
