//! What the ledger says that one volunteer has contributed. A certificate shows this.

use serde::{Deserialize, Serialize};
use shared::ids::{JobId, NodeKey, UnixMs};
use shared::ledger::entry::statement::Statement;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// Number of jobs that a [`Contribution`] names, so that a certificate fits on one sheet.
const TOP_JOBS: usize = 5;

/// Whose votes are counted, and in how many entries from the first one on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contributor {
    pub node_key: NodeKey,
    pub entries: u64,
}

/// Which entries a count reads.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Coverage {
    /// Those that the server lists for the volunteer. Each is proven, but the list may lack some.
    Listed,
    /// All of them, checked against every rule.
    WholeLedger,
}

/// The agreeing votes of a volunteer in Certs that are not void, since it was last caught lying.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contribution {
    pub of: Contributor,
    pub coverage: Coverage,
    /// Number of these votes.
    pub results: u64,
    /// Number of their jobs.
    pub jobs: u64,
    /// The jobs with the most of these votes, and how many. The largest number comes first.
    pub top_jobs: Vec<(JobId, u64)>,
    /// Their fuel.
    pub fuel: u64,
    /// Number of further votes that counted then, but are void now.
    pub revoked_since: u64,
    /// Number of further votes that no longer count, because of a ban for lying.
    pub discarded: u64,
    /// Whether the volunteer has a ban that was not lifted, in any entry. It may have expired.
    pub was_banned: bool,
    /// Times of the first and the last block with such a vote.
    pub period: Option<[UnixMs; 2]>,
}

/// Counts a [`Contribution`]. It must get the entries in the order of the ledger, except that a
/// Void may come at any time after its Cert.
#[derive(Debug)]
pub struct ContributionCounter {
    of: Contributor,
    /// Job and fuel of each Cert with the volunteer's vote, by index.
    certs: BTreeMap<u64, (JobId, u64)>,
    /// Time of each block with such a Cert, by the index of its header.
    times: BTreeMap<u64, UnixMs>,
    revoked_since: u64,
    discarded: u64,
    was_banned: bool,
}

impl ContributionCounter {
    pub const fn new(of: Contributor) -> Self {
        Self {
            of,
            certs: BTreeMap::new(),
            times: BTreeMap::new(),
            revoked_since: 0,
            discarded: 0,
            was_banned: false,
        }
    }

    /// Takes an entry; `None` if it cannot be read. A Void counts also after the last entry that
    /// was asked for, so a certificate shows no result that was revoked since.
    pub fn push(&mut self, index: u64, statement: Option<&Statement>) {
        match statement {
            Some(Statement::Cert(cert))
                if index < self.of.entries
                    && cert
                        .agree
                        .iter()
                        .any(|vote| vote.node_key == self.of.node_key) =>
            {
                self.certs.insert(index, (cert.job_id, cert.outcome.fuel));
            }
            Some(Statement::Void(void)) => {
                let is_own = self.certs.remove(&void.cert_index).is_some();
                self.revoked_since += u64::from(is_own && index >= self.of.entries);
            }
            Some(Statement::Ban(ban)) if ban.node_key == self.of.node_key => {
                self.was_banned = ban.banned;
                if ban.is_for_lying() {
                    self.discarded += self.certs.len() as u64;
                    self.certs.clear();
                }
            }
            // A header ends its block.
            Some(Statement::Header(header))
                if self.certs.keys().next_back() > self.times.keys().next_back() =>
            {
                self.times.insert(index, header.time_ms);
            }
            _ => {}
        }
    }

    /// The contribution in a ledger of `size` entries.
    pub fn contribution(&self, size: u64, coverage: Coverage) -> Contribution {
        let time_of = |cert: Option<&u64>| self.times.range(cert?..).next().map(|(_, time)| *time);
        let mut jobs = BTreeMap::<JobId, u64>::new();
        for (job, _) in self.certs.values() {
            let results = jobs.entry(*job).or_default();
            *results = results.saturating_add(1);
        }
        let job_count = jobs.len() as u64;
        let mut top_jobs: Vec<(JobId, u64)> = jobs.into_iter().collect();
        top_jobs.sort_by_key(|(_, results)| Reverse(*results));
        top_jobs.truncate(TOP_JOBS);
        Contribution {
            of: Contributor {
                entries: self.of.entries.min(size),
                ..self.of
            },
            coverage,
            results: self.certs.len() as u64,
            jobs: job_count,
            top_jobs,
            fuel: self
                .certs
                .values()
                .fold(0, |sum, (_, fuel)| sum.saturating_add(*fuel)),
            revoked_since: self.revoked_since,
            discarded: self.discarded,
            was_banned: self.was_banned,
            period: time_of(self.certs.keys().next())
                .zip(time_of(self.certs.keys().next_back()))
                .map(Into::into),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::{Digest, SeatNonce, Signature};
    use shared::ledger::entry::ban::{BAN_DOUBTED, BAN_REFUTED, Ban};
    use shared::ledger::entry::void::{Void, VoidReason};
    use shared::vote::cert::SeatVote;
    use shared::vote::cert::{Cert, Relaxed};
    use shared::vote::outcome::Outcome;

    fn cert(job: u8, fuel: u64, voters: [u8; 2]) -> Statement {
        let vote = |key| SeatVote {
            node_key: NodeKey([key; 32]),
            attempt: 0,
            seat: 0,
            nonce: SeatNonce([0; 16]),
            signature: Signature([0; 64]),
        };
        Statement::Cert(Box::new(Cert {
            job_id: JobId([job; 32]),
            task: 0,
            attempt: 0,
            chosen: 3,
            relaxed: Relaxed::default(),
            input_sha256: Digest::NONE,
            module_sha256: Digest::NONE,
            outcome: Outcome::ok(b"", fuel),
            agree: voters.map(vote).into(),
            dissent: Vec::new(),
            referee: None,
        }))
    }

    #[test]
    fn the_jobs_with_the_most_votes_are_named() {
        let mut counter = ContributionCounter::new(Contributor {
            node_key: NodeKey([1; 32]),
            entries: u64::MAX,
        });
        for (index, job) in (0..).zip([1, 2, 3, 4, 5, 6, 6]) {
            counter.push(index, Some(&cert(job, 1, [1, 2])));
        }
        let found = counter.contribution(7, Coverage::Listed);
        let expected = [(6, 2), (1, 1), (2, 1), (3, 1), (4, 1)];
        let expected = expected.map(|(job, results)| (JobId([job; 32]), results));
        assert_eq!((found.jobs, found.top_jobs), (6, expected.to_vec()));
    }

    #[test]
    fn a_later_ban_of_the_volunteer_is_shown_until_it_is_lifted() {
        let mut counter = ContributionCounter::new(Contributor {
            node_key: NodeKey([1; 32]),
            entries: 1,
        });
        for (key, banned, expected) in [(2, true, false), (1, true, true), (1, false, false)] {
            counter.push(
                1,
                Some(&Statement::Ban(Ban {
                    node_key: NodeKey([key; 32]),
                    banned,
                    until_ms: None,
                    evidence_index: None,
                    reason: String::new(),
                })),
            );
            assert_eq!(
                counter.contribution(2, Coverage::Listed).was_banned,
                expected
            );
        }
    }

    #[test]
    fn a_ban_for_lying_discards_the_earlier_votes_even_if_it_is_lifted() {
        let ban = |banned, reason: &str| {
            Statement::Ban(Ban {
                node_key: NodeKey([1; 32]),
                banned,
                until_ms: None,
                evidence_index: None,
                reason: reason.to_owned(),
            })
        };
        for (reason, expected) in [
            ("rude", (3, 0)),
            (BAN_DOUBTED, (1, 2)),
            (BAN_REFUTED, (1, 2)),
        ] {
            let mut counter = ContributionCounter::new(Contributor {
                node_key: NodeKey([1; 32]),
                entries: u64::MAX,
            });
            let vote = || cert(1, 1, [1, 2]);
            let entries = [vote(), vote(), ban(true, reason), ban(false, ""), vote()];
            for (index, entry) in (0..).zip(&entries) {
                counter.push(index, Some(entry));
            }
            let found = counter.contribution(5, Coverage::Listed);
            assert_eq!((found.results, found.discarded), expected, "{reason}");
        }
    }

    #[test]
    fn only_own_votes_count_that_are_early_enough_and_not_void() {
        let void = Void {
            cert_index: 3,
            reason: VoidReason::Audit,
            votes: Vec::new(),
            referee: None,
        };
        let entries = [
            cert(1, 5, [1, 2]),
            cert(1, 60, [2, 3]),
            cert(2, 700, [1, 3]),
            cert(3, 8000, [1, 2]),
            cert(2, 90_000, [1, 2]),
            Statement::Void(Box::new(void)),
        ];
        let count = |entries_asked| {
            let mut counter = ContributionCounter::new(Contributor {
                node_key: NodeKey([1; 32]),
                entries: entries_asked,
            });
            for (index, entry) in (0..).zip(&entries) {
                counter.push(index, Some(entry));
            }
            let found = counter.contribution(6, Coverage::Listed);
            (
                found.of.entries,
                found.results,
                found.jobs,
                found.fuel,
                found.revoked_since,
            )
        };
        assert_eq!(count(4), (4, 2, 2, 705, 1));
        assert_eq!(count(u64::MAX), (6, 3, 2, 90_705, 0));
    }
}
