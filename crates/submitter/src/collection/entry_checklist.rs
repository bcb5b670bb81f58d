//! Ledger entries that a result depends on, and which of them were found. Only results whose
//! entries were found are verified.

use shared::job::verified_job::{Decision, VerifiedJob};
use shared::ledger::bundle::UsedEntries;
use shared::vote::outcome::{Outcome, Status};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// The publication of a program. On the ledger a name belongs to its first publisher, so only that
/// publisher can sign notes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Publication {
    /// `NAME@VERSION`, by which the server is asked for the index.
    pub(crate) program: String,
    /// The signed Prog entry.
    pub(crate) prog: Vec<u8>,
    /// Its claimed index in the log. `None` if it is not on the ledger yet.
    pub(crate) index: Option<u64>,
}

/// Entries that a result depends on. `note` says for each where it is looked up: in the proof
/// bundle of the job, or by itself.
#[derive(Debug, Default)]
pub struct EntryChecklist {
    /// Entries of tasks with a good answer that were not found yet. `others` has those of other
    /// tasks.
    good: UsedEntries,
    others: UsedEntries,
    /// Entries that no bundle contains and that were not found yet.
    alone: Vec<SeparateEntry>,
    /// Tasks of the job itself whose results were taken before their block.
    pub(crate) unsealed: BTreeSet<u32>,
    /// Those of them for which the server has put another outcome on the ledger, or none.
    pub(crate) contradicted: BTreeSet<u32>,
    found: UsedEntries,
    found_good: usize,
    /// Outcomes that were signed again after a Void, by task, as the bundles show them.
    pub(crate) repeated: BTreeMap<u32, Outcome>,
    /// Needed as soon as an answer with a non-zero exit code counts, if the program's notes say
    /// which codes are answers.
    publication: Option<Publication>,
}

/// An entry that is looked up by itself.
#[derive(Debug)]
pub(crate) struct SeparateEntry {
    pub(crate) entry: Vec<u8>,
    pub(crate) place: Place,
    /// The task that it decided. `None` for the program's publication.
    task: Option<u32>,
}

/// Where the server says that an entry is.
#[derive(Debug)]
pub(crate) enum Place {
    Index(u64),
    /// The publication of this program was not on the ledger when the server was last asked.
    Pending {
        program: String,
    },
}

impl EntryChecklist {
    /// Sets the publication of a program whose notes say which exit codes are answers.
    pub(super) fn set_publication(&mut self, publication: Publication) {
        self.publication = Some(publication);
    }

    /// Adds the entry, with its claimed index, that decided a task of `job`. `is_good` says whether
    /// the task's output counts.
    pub(super) fn note(
        &mut self,
        job: &VerifiedJob,
        decision: &Decision,
        is_good: bool,
        (entry, index): (&[u8], u64),
    ) {
        let of_parent = usize::try_from(decision.task()).ok();
        let of_parent = of_parent.and_then(|at| job.parent_tasks().get(at));
        let has_exit_code =
            matches!(decision, Decision::Accepted(cert) if cert.outcome.status != Status::Ok);
        // A proof bundle has all entries of the job itself, but of subset jobs only those with
        // status 0.
        if job.parent_tasks().is_empty() || (is_good && !has_exit_code) {
            let entries = if is_good {
                &mut self.good
            } else {
                &mut self.others
            };
            let task = of_parent.copied().unwrap_or(decision.task());
            let is_taken = matches!(decision, Decision::Accepted(cert) if cert.job_id != job.id());
            if is_taken {
                entries.note_taken(task, entry, index);
            } else {
                entries.note(task, entry, index);
            }
        } else if is_good {
            self.alone.push(SeparateEntry {
                entry: entry.to_vec(),
                place: Place::Index(index),
                task: of_parent.copied(),
            });
        }
        if is_good && has_exit_code {
            let publication = self.publication.take();
            self.alone
                .extend(publication.map(|publication| SeparateEntry {
                    entry: publication.prog,
                    place: match publication.index {
                        Some(index) => Place::Index(index),
                        None => Place::Pending {
                            program: publication.program,
                        },
                    },
                    task: None,
                }));
        }
    }

    /// Whether nothing was noted.
    pub fn is_empty(&self) -> bool {
        self.open() == 0 && self.found.is_empty() && self.found_good == 0
    }

    /// Number of entries that were not found yet.
    pub fn open(&self) -> usize {
        self.good.len() + self.others.len() + self.alone.len() + self.unsealed.len()
    }

    /// The tasks with an entry that was not found yet.
    pub(crate) fn open_tasks(&self) -> BTreeSet<u32> {
        let alone = self.alone.iter().filter_map(|one| one.task);
        let in_bundles = self.good.tasks().chain(self.others.tasks());
        let unsealed = self.unsealed.iter().copied();
        in_bundles.chain(alone).chain(unsealed).collect()
    }

    /// Number of good answers whose entry was found.
    pub const fn found_good(&self) -> usize {
        self.found_good
    }

    /// The next tasks to look up, at most `most` of them.
    pub fn next(&self, most: u32) -> Option<Range<u32>> {
        let firsts = [&self.good, &self.others].map(UsedEntries::first_task);
        let first = firsts.into_iter().flatten().min();
        // Only entries that are looked up by themselves are left. Any bundle has the checkpoint for
        // that.
        let first = first.or_else(|| (!self.alone.is_empty()).then_some(0))?;
        Some(first..first.saturating_add(most))
    }

    /// Whether a log of `size` entries has all that were not found yet, as far as their claimed
    /// indexes say.
    pub(crate) fn is_covered(&self, size: u64) -> bool {
        let alone = self.alone.iter().filter_map(|one| match one.place {
            Place::Index(index) => Some(index),
            Place::Pending { .. } => None,
        });
        let alone = alone.max();
        let newest = [self.good.newest(), self.others.newest(), alone];
        newest.into_iter().flatten().all(|newest| newest < size)
    }

    /// Entries that the bundle of these tasks must have and that were not found yet.
    pub fn open_in(&self, tasks: &Range<u32>) -> UsedEntries {
        let mut open = self.good.within(tasks);
        open.extend(&self.others.within(tasks));
        open
    }

    /// All entries that the bundle of the whole job must have, also those that were found before.
    pub(crate) fn all_in_bundle(&self) -> UsedEntries {
        let mut all = self.found.clone();
        all.extend(&self.good);
        all.extend(&self.others);
        all
    }

    /// Marks the entries of these tasks as found, but for those that are looked up by themselves.
    /// Call it only after their bundle was verified.
    pub(crate) fn set_found(&mut self, tasks: &Range<u32>) {
        let (good, others) = (self.good.take(tasks), self.others.take(tasks));
        self.found_good = self.found_good.saturating_add(good.len());
        self.found.extend(&good);
        self.found.extend(&others);
    }

    /// Marks the entries that were found in bundles as not found, so that they are looked up again.
    pub(crate) fn reopen(&mut self) {
        self.others.extend(&std::mem::take(&mut self.found));
    }

    /// The next entry that must be looked up by itself.
    pub(crate) fn next_alone(&self) -> Option<&SeparateEntry> {
        self.alone.last()
    }

    /// Marks the entry of `next_alone` as found.
    pub(crate) fn set_alone_found(&mut self) {
        if self.alone.pop().is_some_and(|found| found.task.is_some()) {
            self.found_good = self.found_good.saturating_add(1);
        }
    }
}
