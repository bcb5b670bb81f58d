//! Indexes of the scheduler's nodes, jobs and tasks.
//!
//! They are cheaper to look up than ids, but are reused once a node has left or a job has ended.
//! Code that keeps one for later also keeps the id, or checks what it finds there.

/// The place of a connected node in the roster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub(crate) struct NodeIndex(pub(crate) usize);

/// The place of a job in the job table.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct JobIndex(pub(crate) usize);

/// One task of a scheduled job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct TaskRef {
    pub(crate) job: JobIndex,
    pub(crate) number: u32,
}

impl JobIndex {
    pub(crate) const fn task(self, number: u32) -> TaskRef {
        TaskRef { job: self, number }
    }
}
