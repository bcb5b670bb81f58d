//! Applies the notes that storage nodes keep on the ends of jobs.

use super::{RebuildError, Rebuilding};
use crate::store::EndNote;
use shared::ids::{ChainId, JobId, LeaderKey};
use std::collections::BTreeMap;
use storage_node::{Asking, Link, LinkError};

impl Rebuilding {
    /// Asks all storage nodes, because any of them may have missed a note. Only notes that one of
    /// the `leaders` has signed count.
    pub async fn restore_job_ends(&self, leaders: &[LeaderKey]) -> Result<(), RebuildError> {
        let chain = self.chain;
        let mut notes = BTreeMap::new();
        let links = self.sources.working();
        let mut asking = Asking::at_once(links, |node| read_notes(node, chain, leaders));
        while let Some((node, answer)) = asking.next().await {
            match answer {
                Ok(kept) => notes.extend(kept.into_iter().map(|note| (note.job_id, note))),
                Err(error) => {
                    tracing::warn!(storage.node = node.label(), %error, "a storage node does not say which jobs were stopped");
                }
            }
        }

        let now = self.clock.now();
        for note in notes.values() {
            self.store.job_end_restore(&self.lease, note, now).await?;
        }
        Ok(())
    }
}

async fn read_notes(
    node: &Link,
    chain: ChainId,
    leaders: &[LeaderKey],
) -> Result<Vec<EndNote>, LinkError> {
    let mut notes = Vec::new();
    let mut after = JobId([0; 32]);
    loop {
        let page = node.job_ends(after).await?;
        let valid = page
            .iter()
            .filter_map(|bytes| EndNote::verify(bytes, chain, leaders));
        notes.extend(valid);

        // A node that repeats itself has nothing more to give.
        match notes.last() {
            Some(last) if last.job_id > after => after = last.job_id,
            _ => return Ok(notes),
        }
    }
}
