//! Backlog: the queued entries that are in no block, and which of them form the next one
//! (LEDGER.md section 4). It does no I/O.
//!
//! Entries stand in lanes, which take turns: one for the jobs of each submitter, one for evidence
//! and bans, and a common one for the rest. Within a lane they keep their order, except that blocked
//! entries are passed over. An entry never overtakes one that the ledger's rules need before it.

#[cfg(test)]
mod tests;

use crate::store::{EntryKind, Waiting, WaitingFact};
use shared::ids::{JobId, SubmitterKey};
use shared::ledger::rules::MAX_BLOCK_ENTRIES;
use std::collections::{HashMap, HashSet, VecDeque};
use tokio::time::Instant;

/// Size of entries and blobs at which a block is cut.
const MAX_BLOCK_BYTES: u64 = 2 << 20;

/// A copy of the store's queue, so that each entry is read once however long it waits. It may have
/// entries that the store has deleted since.
#[derive(Debug, Default)]
pub(super) struct Backlog {
    /// In queue order.
    entries: Vec<Entry>,
    /// Queue number of the last entry that was added.
    last_num: i64,
    /// Lanes with entries. The one that has waited longest for a block is first.
    turns: Vec<Lane>,
}

#[derive(Debug)]
pub(super) struct Entry {
    pub(super) waiting: Waiting,
    /// When it was queued.
    pub(super) since: Instant,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Lane {
    /// Programs, shared data with the Jobs over it, standing jobs and private sums.
    Common,
    /// Evidence and bans.
    Nodes,
    Submitter(SubmitterKey),
}

#[derive(Debug, Default)]
pub(super) struct NextBlock<'a> {
    /// In queue order.
    pub(super) entries: Vec<&'a Entry>,
    /// Whether another entry does not fit, or none could, so that the block need not wait for more.
    pub(super) is_full: bool,
    bytes: u64,
}

impl Backlog {
    pub(super) const fn last_num(&self) -> i64 {
        self.last_num
    }

    /// Adds entries that follow [`Backlog::last_num`] in the queue.
    pub(super) fn add(&mut self, new: Vec<Waiting>, since: Instant) {
        for waiting in new {
            let entry = Entry { waiting, since };
            if !self.turns.contains(&entry.lane()) {
                self.turns.push(entry.lane());
            }
            self.last_num = entry.waiting.num;
            self.entries.push(entry);
        }
    }

    /// Removes the entries with these ascending numbers. Their lanes have had their turn.
    pub(super) fn remove(&mut self, nums: &[i64]) {
        let is_removed = |entry: &mut Entry| nums.binary_search(&entry.waiting.num).is_ok();
        let removed = self.entries.extract_if(.., is_removed);
        let served: HashSet<Lane> = removed.map(|entry| entry.lane()).collect();

        let left: HashSet<Lane> = self.entries.iter().map(Entry::lane).collect();
        self.turns.retain(|lane| left.contains(lane));
        self.turns.sort_by_key(|lane| served.contains(lane));
    }

    /// Chooses the entries of the next block. `has_inputs` says whether a quorum holds the inputs of
    /// the Job or Source with a queue number.
    pub(super) fn next_block(&self, has_inputs: impl Fn(i64) -> bool) -> NextBlock<'_> {
        let mut lanes = Lanes::default();
        let mut obstacles = Obstacles::default();
        for entry in &self.entries {
            if !obstacles.block(&entry.waiting, &has_inputs) {
                lanes.0.entry(entry.lane()).or_default().push_back(entry);
            }
        }

        let mut block = NextBlock::default();
        let mut turns = self.turns.clone();
        loop {
            let before = block.entries.len();
            for turn in &turns {
                if let Some(lane) = lanes.serve(*turn) {
                    block.take_from(lane);
                }
            }
            if block.entries.len() == before {
                break;
            }
            turns.retain(|lane| lanes.first_num(*lane).is_some());
        }

        block.entries.sort_by_key(|entry| entry.waiting.num);
        block
    }
}

impl Entry {
    const fn lane(&self) -> Lane {
        match self.waiting.fact {
            WaitingFact::Job {
                job,
                waits_for_block: false,
                ..
            }
            | WaitingFact::OfJob(_, job) => Lane::Submitter(job.submitter),
            WaitingFact::Evidence(_) | WaitingFact::Ban | WaitingFact::Unban => Lane::Nodes,
            _ => Lane::Common,
        }
    }
}

impl<'a> NextBlock<'a> {
    pub(super) fn nums(&self) -> Vec<i64> {
        self.entries.iter().map(|one| one.waiting.num).collect()
    }

    /// Takes the first entry of a lane if it fits. An empty block takes an entry of any size.
    fn take_from(&mut self, lane: &mut VecDeque<&'a Entry>) {
        let Some(first) = lane.front() else { return };
        let bytes = self.bytes.saturating_add(first.waiting.bytes);
        let fits = self.entries.len() < MAX_BLOCK_ENTRIES && bytes <= MAX_BLOCK_BYTES;
        if fits || self.entries.is_empty() {
            self.entries.extend(lane.pop_front());
            self.bytes = bytes;
        }
        self.is_full |= bytes >= MAX_BLOCK_BYTES || self.entries.len() == MAX_BLOCK_ENTRIES;
    }
}

/// The entries that are not blocked and not chosen yet.
#[derive(Default)]
struct Lanes<'a>(HashMap<Lane, VecDeque<&'a Entry>>);

impl<'a> Lanes<'a> {
    fn first_num(&self, lane: Lane) -> Option<i64> {
        Some(self.0.get(&lane)?.front()?.waiting.num)
    }

    /// The lane whose first entry uses the turn of `lane`. `None` if other lanes must go on first.
    fn serve(&mut self, lane: Lane) -> Option<&mut VecDeque<&'a Entry>> {
        let first = &self.0.get(&lane)?.front()?.waiting;
        let is_earlier = |other: &Lane| self.first_num(*other).is_some_and(|num| num < first.num);

        let served = match lane {
            // A Job needs its Prog before it.
            Lane::Submitter(_) if is_earlier(&Lane::Common) => Lane::Common,
            // Storage nodes refuse the votes of a node between its Ban and the end of that.
            Lane::Submitter(_) if self.has_unban_before(first.num) => return None,
            Lane::Nodes if first.fact != WaitingFact::Unban && self.0.keys().any(is_earlier) => {
                return None;
            }
            _ => lane,
        };
        self.0.get_mut(&served)
    }

    fn has_unban_before(&self, num: i64) -> bool {
        let entries = self.0.get(&Lane::Nodes).into_iter().flatten();
        let mut earlier = entries.take_while(|entry| entry.waiting.num < num);
        earlier.any(|entry| entry.waiting.fact == WaitingFact::Unban)
    }
}

/// What the earlier entries of the queue keep out of the next block. It all begins with inputs that
/// are still being copied, or with an entry that needs another one in an earlier block.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
struct Obstacles<'a> {
    /// Queued Jobs, and whether each is blocked.
    jobs: HashMap<JobId, bool>,
    /// Their programs.
    programs: HashSet<&'a str>,
    has_policy_program: bool,
    /// Submitters with a blocked Reuse entry. A Void would make it invalid.
    reusing: HashSet<SubmitterKey>,
    /// Submitters with a blocked Void. Any later entry of theirs may decide its task again.
    voiding: HashSet<SubmitterKey>,
    has_blocked_votes: bool,
    are_nodes_blocked: bool,
    has_blocked_unban: bool,
}

impl<'a> Obstacles<'a> {
    /// Whether an entry is blocked. Call this for all entries, in queue order.
    fn block(&mut self, entry: &'a Waiting, has_inputs: impl Fn(i64) -> bool) -> bool {
        match &entry.fact {
            WaitingFact::Job {
                job,
                parent,
                program,
                has_policy_program,
                ..
            } => {
                let is_parent_queued = parent.is_some_and(|id| self.jobs.contains_key(&id));
                let is_blocked = is_parent_queued || !has_inputs(entry.num);
                self.jobs.insert(job.id, is_blocked);
                self.programs.insert(program);
                self.has_policy_program |= has_policy_program;
                is_blocked
            }
            WaitingFact::OfJob(kind, job) => self.block_of_job(*kind, job.id, job.submitter),
            WaitingFact::Source(_) => !has_inputs(entry.num),
            WaitingFact::Withdraw(program) => {
                self.has_policy_program || self.programs.contains(program.as_str())
            }
            WaitingFact::Evidence(job) => {
                let lacks_job = job.is_some_and(|id| self.is_job_blocked(id));
                self.are_nodes_blocked |= lacks_job || self.has_blocked_votes;
                self.are_nodes_blocked
            }
            WaitingFact::Ban => {
                self.are_nodes_blocked |= self.has_blocked_votes;
                self.are_nodes_blocked
            }
            WaitingFact::Unban => {
                self.has_blocked_unban = self.are_nodes_blocked;
                self.are_nodes_blocked
            }
            WaitingFact::Other => false,
        }
    }

    fn block_of_job(&mut self, kind: EntryKind, job: JobId, submitter: SubmitterKey) -> bool {
        if kind == EntryKind::Void && self.reusing.contains(&submitter) {
            self.voiding.insert(submitter);
        }
        let is_blocked =
            self.is_job_blocked(job) || self.voiding.contains(&submitter) || self.has_blocked_unban;

        if is_blocked && kind == EntryKind::Reuse {
            self.reusing.insert(submitter);
        }
        self.has_blocked_votes |= is_blocked && matches!(kind, EntryKind::Cert | EntryKind::Fail);
        is_blocked
    }

    fn is_job_blocked(&self, id: JobId) -> bool {
        self.jobs.get(&id) == Some(&true)
    }
}
