//! The order of the jobs in each project. Older jobs get volunteers first, so that the batches of a
//! long campaign finish one after another.

use crate::ProjectId;
use crate::index::JobIndex;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Debug, Default)]
pub(super) struct Batches {
    positions: BTreeMap<JobIndex, (ProjectId, u64)>,
    order: BTreeSet<(ProjectId, u64, JobIndex)>,
}

impl Batches {
    /// Sets a job's project and its position there. `None` takes it out.
    pub(super) fn set(&mut self, job: JobIndex, position: Option<(ProjectId, u64)>) {
        if let Some((project, position)) = self.positions.remove(&job) {
            self.order.remove(&(project, position, job));
        }
        if let Some((project, position)) = position {
            self.positions.insert(job, (project, position));
            self.order.insert((project, position, job));
        }
    }

    /// The jobs that come before this one in its project, oldest first.
    pub(super) fn before(&self, job: JobIndex) -> impl Iterator<Item = JobIndex> {
        let earlier = self.positions.get(&job).map(|&(project, position)| {
            let first = JobIndex(0);
            self.order
                .range((project, 0, first)..(project, position, first))
        });
        earlier.into_iter().flatten().map(|(_, _, job)| *job)
    }
}
