//! Taken results in a proof bundle. A Same covers many tasks, and readers check all of it. So a
//! bundle of some tasks also has the entries that are needed to check the Same's other tasks.

use super::super::super::db::JobPlace;
use super::super::super::error::Result;
use super::super::StorageNode;
use super::indexes::BundleIndexes;
use std::ops::Range;

/// Decisions that are read in one query. Usually the first one settles the matter.
const PAGE: u32 = 64;

impl StorageNode {
    /// Adds results that tasks took before they were decided again, and everything about tasks that
    /// were decided more than once, or whose earlier task was. Without these entries, readers would
    /// find the tasks of a Same decided twice, or that it takes a result which is void.
    pub(super) async fn gather_taken(
        &self,
        own: &JobPlace,
        gathered: &mut BundleIndexes,
    ) -> Result<()> {
        for decision in self.db().revised_decisions(own).await? {
            gathered.add_task(decision.task);
            gathered.add_decision(decision.task, &decision);
        }
        // Read after the decisions, as they may be replaced meanwhile.
        for decision in self.db().replaced_results(own).await? {
            gathered.add_decision(decision.task, &decision);
        }
        for void in self.db().void_places(own).await? {
            gathered.add_void(void.task, &void);
        }
        Ok(())
    }

    /// Whether a bundle of some tasks proves an outcome for `all` of them. This happens if the
    /// others read the same inputs and took the same Certs.
    pub(super) async fn has_all_outcomes(
        &self,
        own: &JobPlace,
        all: &Range<u32>,
        gathered: &mut BundleIndexes,
    ) -> Result<bool> {
        if !gathered.is_complete() {
            return Ok(false);
        }
        gathered.sort();
        let requested = gathered.tasks().clone();
        for others in [all.start..requested.start, requested.end..all.end] {
            let mut next = others.start;
            while next < others.end {
                let page = self.db().decision_places(own, next, others.end, PAGE);
                let page = page.await?;
                if page.is_empty() {
                    return Ok(false);
                }
                for decision in page {
                    if decision.task != next || !gathered.has_outcome(&decision) {
                        return Ok(false);
                    }
                    next = next.saturating_add(1);
                }
            }
        }
        Ok(true)
    }
}
