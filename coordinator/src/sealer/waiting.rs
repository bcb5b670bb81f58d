//! Finds the entries of another leader's block in the queue.

use crate::store::{CutEntry, Queued, QueuedFact};
use shared::crypto::codec::Canonical as _;
use shared::ids::Digest;
use shared::ledger::entry::ban::Ban;
use shared::ledger::entry::done::Done;
use std::collections::{BTreeMap, VecDeque};

/// Finds a block's entries among the waiting ones. Returns `None` if one of them is not there.
pub(super) fn in_queue(waiting: &[Queued], entries: &[Vec<u8>]) -> Option<Vec<CutEntry>> {
    // Equal entries may be queued more than once. They are taken in queue order.
    let mut by_body: BTreeMap<Digest, VecDeque<i64>> = BTreeMap::new();
    let mut ends = BTreeMap::new();
    for queued in waiting {
        if let QueuedFact::Done { job, .. } = &queued.fact {
            ends.insert(*job, queued.num);
        } else {
            let body = without_evidence(&queued.body);
            let body = Digest::of(body.as_deref().unwrap_or(&queued.body));
            by_body.entry(body).or_default().push_back(queued.num);
        }
    }
    let found = entries.iter().map(|entry| {
        // The Done of a standing job is queued with its bytes, as its counts are always zero.
        if let Ok((_, done)) = Done::decode(entry)
            && let Some(num) = ends.get(&done.job_id)
        {
            let (num, body) = (*num, Some(entry.clone()));
            return Some(CutEntry { num, body });
        }
        let ban = without_evidence(entry);
        let nums = by_body.get_mut(&Digest::of(ban.as_deref().unwrap_or(entry)))?;
        let num = nums.pop_front()?;
        let body = ban.map(|_| entry.clone());
        Some(CutEntry { num, body })
    });
    found.collect()
}

/// A Ban as it is queued: without the index of its evidence, which is known only in a block. `None`
/// for other entries.
fn without_evidence(entry: &[u8]) -> Option<Vec<u8>> {
    let (chain, ban) = Ban::decode(entry).ok()?;
    let ban = Ban {
        evidence_index: None,
        ..ban
    };
    Some(ban.encode(chain))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::{EntryKind, JobEnd};
    use shared::ids::JobId;
    use shared::ledger::entry::done::DoneReason;
    use shared::ledger::fixture::chain;

    fn done(job_id: JobId, accepted: u32) -> Vec<u8> {
        let done = Done {
            job_id,
            accepted,
            failed: 0,
            reason: DoneReason::Stopped,
            cancel: Vec::new(),
        };
        done.encode(chain())
    }

    #[test]
    fn the_ends_of_jobs_and_of_standing_jobs_are_found() {
        let (job, standing) = (JobId([1; 32]), JobId([2; 32]));
        let queued = |num, fact, body| Queued {
            num,
            fact,
            body,
            blobs: Vec::new(),
        };
        let end = QueuedFact::Done {
            job,
            end: JobEnd::Stopped,
            accepted: 3,
            failed: 0,
        };
        let of_standing = QueuedFact::Other(EntryKind::StandingJobDone);
        let waiting = [
            queued(1, end, Vec::new()),
            queued(2, of_standing, done(standing, 0)),
        ];
        let entries = [done(standing, 0), done(job, 3)];
        let cut = in_queue(&waiting, &entries).unwrap();
        let expected = [(2, None), (1, Some(done(job, 3)))];
        assert_eq!(cut, expected.map(|(num, body)| CutEntry { num, body }));
        let unknown = [done(JobId([3; 32]), 0)];
        assert_eq!(in_queue(&waiting, &unknown), None);
    }
}
