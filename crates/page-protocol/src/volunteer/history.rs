//! What a browser remembers of its volunteer between visits. The coordinator lists only the public
//! jobs that a volunteer has helped.

use super::{HelpedJob, MAX_RECEIPTS, Receipt, Snapshot};
use serde::{Deserialize, Serialize};
use shared::ids::NodeKey;

/// Maximum number of jobs that are remembered.
const MAX_JOBS: usize = 60;

/// The latest jobs and receipts of a key.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct History {
    /// `None` if this browser has never computed.
    pub node_key: Option<NodeKey>,
    /// The last one first.
    pub jobs: Vec<HelpedJob>,
    /// The newest first.
    pub receipts: Vec<Receipt>,
}

impl History {
    /// Adds what has happened between two states of a worker. Another key begins a new history.
    /// Returns the number of newly verified results.
    pub fn add(&mut self, before: Option<&Snapshot>, now: &Snapshot) -> u64 {
        if now.node_key.is_none() {
            return 0;
        }
        if self.node_key != now.node_key {
            *self = Self {
                node_key: now.node_key,
                ..Self::default()
            };
        }
        let before = before.filter(|before| before.started_at_ms == now.started_at_ms);
        let mut added = 0;
        for job in now.helped.iter().rev() {
            let is_same = |other: &HelpedJob| other.job_id == job.job_id;
            let counted =
                before.and_then(|before| before.helped.iter().find(|other| is_same(other)));
            let new = job
                .results
                .saturating_sub(counted.map_or(0, |job| job.results));
            if new > 0 {
                added += new;
                let known = self.jobs.iter().position(is_same);
                let earlier = known.map_or(0, |at| self.jobs.remove(at).results);
                let results = earlier.saturating_add(new);
                self.jobs.insert(
                    0,
                    HelpedJob {
                        results,
                        ..job.clone()
                    },
                );
            }
        }
        self.jobs.truncate(MAX_JOBS);
        let is_new =
            |receipt: &&Receipt| before.is_none_or(|before| !before.receipts.contains(receipt));
        for receipt in now.receipts.iter().rev().filter(is_new) {
            // A receipt changes when its certificate reaches the ledger.
            let vote = |receipt: &Receipt| (receipt.job_id, receipt.task, receipt.at_ms);
            match self
                .receipts
                .iter_mut()
                .find(|known| vote(known) == vote(receipt))
            {
                Some(known) => known.clone_from(receipt),
                None => self.receipts.insert(0, receipt.clone()),
            }
        }
        self.receipts.truncate(MAX_RECEIPTS);
        added
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volunteer::Reason;
    use shared::ids::{JobId, UnixMs};
    use shared::volunteer::protocol::Settlement;

    fn snapshot(key: u8, started: u64, jobs: &[(u8, u64)]) -> Snapshot {
        let job = |&(id, results): &(u8, u64)| HelpedJob {
            job_id: JobId([id; 32]),
            title: String::new(),
            program: String::new(),
            results,
        };
        Snapshot {
            node_key: Some(NodeKey([key; 32])),
            started_at_ms: Some(UnixMs(started)),
            helped: jobs.iter().map(job).collect(),
            ..Snapshot::off(Reason::NoWork)
        }
    }

    fn jobs(history: &History) -> Vec<(u8, u64)> {
        history
            .jobs
            .iter()
            .map(|job| (job.job_id.0[0], job.results))
            .collect()
    }

    #[test]
    fn each_result_counts_once_over_all_visits_of_one_key() {
        let mut history = History::default();
        let (first, second) = (
            snapshot(1, 10, &[(7, 2)]),
            snapshot(1, 10, &[(8, 1), (7, 5)]),
        );
        history.add(None, &first);
        assert_eq!(history.add(Some(&first), &second), 4);
        assert_eq!(history.add(Some(&second), &second), 0);
        assert_eq!(jobs(&history), [(8, 1), (7, 5)]);
        history.add(Some(&second), &Snapshot::off(Reason::Starting));
        history.add(Some(&second), &snapshot(1, 20, &[(7, 3)]));
        assert_eq!(jobs(&history), [(7, 8), (8, 1)]);
        history.add(None, &snapshot(2, 30, &[]));
        assert_eq!(
            (history.node_key, jobs(&history)),
            (Some(NodeKey([2; 32])), vec![])
        );
    }

    #[test]
    fn a_receipt_gets_its_entry_and_keeps_its_place() {
        let receipt = |task, ledger_index| Receipt {
            job_id: JobId([7; 32]),
            task,
            title: String::new(),
            program: String::new(),
            verdict: Settlement::Accepted { ledger_index },
            at_ms: UnixMs(task.into()),
        };
        let with = |receipts| Snapshot {
            receipts,
            ..snapshot(1, 10, &[])
        };
        let (first, second) = (
            with(vec![receipt(1, None), receipt(0, None)]),
            with(vec![receipt(1, None), receipt(0, Some(9))]),
        );
        let mut history = History::default();
        history.add(None, &first);
        history.add(Some(&first), &second);
        assert_eq!(history.receipts, second.receipts);
    }
}
