//! Assignments of one connection: what votes on them must sign, and which inputs the node may
//! fetch.

use super::HubContext;
use super::blob_tokens::BlobToken;
use super::connection::AssignedSeat;
use super::engine::ToEngine;
use super::job_context::{JobContext, Seat, TaskInput};
use scheduler::{Event, NodeId, bug};
use shared::ids::{Digest, SeatNonce};
use shared::volunteer::protocol::{
    AssignedInput, Assignment, MAX_FRAME_BYTES, MAX_INLINE_BYTES, ToNode, UnableReason, encode,
};
use std::collections::hash_map::Entry;
use std::collections::{HashMap, VecDeque};
use std::sync::Arc;

/// Number of ended assignments to remember, so that a late or repeated vote can still be checked. A
/// node may hold as many at once.
const REMEMBERED: usize = 256;
/// An Assign frame is sent once its assignments reach this many bytes, or `FRAME_ASSIGNMENTS`. The
/// other half of the frame leaves room for the assignment that crosses this limit.
const FRAME_BYTES: usize = MAX_FRAME_BYTES / 2;
const FRAME_ASSIGNMENTS: usize = 256;
/// Room for the ids, hashes and limits of one assignment, bytes.
const FIXED_BYTES: usize = 400;

/// What a vote on an assignment is checked against.
#[derive(Debug, Clone)]
pub(super) struct KnownAssignment {
    pub(super) job: Arc<JobContext>,
    pub(super) seat: Seat,
    pub(super) input_sha256: Digest,
    /// Blobs that this assignment lets the node fetch.
    fetches: Vec<Digest>,
    /// It was settled, cancelled or returned.
    is_over: bool,
    /// The node has voted on it.
    has_vote: bool,
}

/// All assignments of one connection.
pub(super) struct Assigned {
    node: NodeId,
    token: BlobToken,
    open: HashMap<SeatNonce, KnownAssignment>,
    over: VecDeque<SeatNonce>,
    /// Those that ended without a vote. Settled votes must not displace them: a late vote may be
    /// the only honest one.
    cancelled: VecDeque<SeatNonce>,
    /// Number of live assignments that read each file list. The token reads its chunks meanwhile.
    file_readers: HashMap<Digest, u32>,
}

impl Assigned {
    pub(super) fn new(node: NodeId, token: BlobToken) -> Self {
        Self {
            node,
            token,
            open: HashMap::new(),
            over: VecDeque::new(),
            cancelled: VecDeque::new(),
            file_readers: HashMap::new(),
        }
    }

    pub(super) const fn token_sha256(&self) -> Digest {
        self.token.sha256()
    }

    /// Whether the node runs a long task, or waits for the verdict on one.
    pub(super) fn has_long(&self) -> bool {
        let mut all = self.open.values();
        all.any(|open| !open.is_over && open.job.needs().is_long())
    }

    /// Whether the node runs any task, or waits for the verdict on one.
    pub(super) fn has_live(&self) -> bool {
        self.open.values().any(|open| !open.is_over)
    }

    /// Whether the assignment is live or has recently ended.
    pub(super) fn knows(&self, nonce: SeatNonce) -> bool {
        self.open.contains_key(&nonce)
    }

    /// The live assignments without a vote, in those jobs for which `is_meant` holds.
    pub(super) fn running(&self, is_meant: impl Fn(&JobContext) -> bool) -> Vec<SeatNonce> {
        let all = self.open.iter();
        let running = all.filter(|(nonce, open)| self.is_running(**nonce) && is_meant(&open.job));
        running.map(|(nonce, _)| *nonce).collect()
    }

    /// Whether an assignment is live and has no vote.
    pub(super) fn is_running(&self, nonce: SeatNonce) -> bool {
        let open = self.open.get(&nonce);
        open.is_some_and(|open| !open.is_over && !open.has_vote)
    }

    /// Forgets the assignments that ended with a vote. Further votes are superseded from now on.
    pub(super) fn forget_ended(&mut self) {
        self.over.clear();
        self.open.retain(|_, open| !(open.is_over && open.has_vote));
    }

    /// The assignment with this nonce, open or recently ended, and whether this is its first vote.
    pub(super) fn vote_on(&mut self, nonce: SeatNonce) -> Option<(&KnownAssignment, bool)> {
        let open = self.open.get_mut(&nonce)?;
        let is_first = !std::mem::replace(&mut open.has_vote, true);
        Some((open, is_first))
    }

    /// Ends an assignment: its inputs may no longer be fetched.
    pub(super) fn end(&mut self, nonce: SeatNonce) {
        let open = self.open.get_mut(&nonce);
        let Some(open) = open.filter(|open| !open.is_over) else {
            return;
        };
        open.is_over = true;

        for blob in std::mem::take(&mut open.fetches) {
            self.token.forget(blob);
        }
        if let Some(files) = &open.job.files
            && let Entry::Occupied(mut readers) =
                self.file_readers.entry(open.job.job.common_sha256)
        {
            *readers.get_mut() -= 1;
            if *readers.get() == 0 {
                readers.remove();
                for chunk in files.chunks() {
                    self.token.forget(Digest(chunk.sha256));
                }
            }
        }

        let ended = if open.has_vote {
            &mut self.over
        } else {
            &mut self.cancelled
        };
        ended.push_back(nonce);
        if ended.len() > REMEMBERED
            && let Some(oldest) = ended.pop_front()
        {
            self.open.remove(&oldest);
        }
    }

    /// Registers new assignments and encodes them as Assign frames.
    pub(super) async fn assign(
        &mut self,
        hub: &HubContext,
        seats: Vec<AssignedSeat>,
    ) -> Vec<Vec<u8>> {
        let mut frames = Vec::with_capacity(1);
        let mut batch = Vec::<Assignment>::new();
        let mut bytes = 0;
        for assigned in seats {
            let nonce = assigned.seat.nonce;
            let Some(assignment) = self.register(hub, assigned).await else {
                // An input that was there before is missing or cannot be read: return the
                // assignment.
                let unable = Event::Unable {
                    node: self.node,
                    nonce,
                    reason: UnableReason::Fetch,
                };
                if hub.engine.send(ToEngine::event(unable)).await.is_err() {
                    break;
                }
                continue;
            };

            let is_other_kind = batch
                .last()
                .is_some_and(|last| last.files != assignment.files);
            if is_other_kind || bytes > FRAME_BYTES || batch.len() >= FRAME_ASSIGNMENTS {
                frames.push(frame(std::mem::take(&mut batch)));
                bytes = 0;
            }
            bytes += size(&assignment);
            batch.push(assignment);
        }

        if !batch.is_empty() {
            frames.push(frame(batch));
        }
        frames
    }

    async fn register(&mut self, hub: &HubContext, assigned: AssignedSeat) -> Option<Assignment> {
        let AssignedSeat { job, seat } = assigned;
        let input = match job.input(seat.task)? {
            TaskInput::Line(line) => AssignedInput::Inline(line.into_bytes()),
            TaskInput::Blob { sha256, len } if len <= MAX_INLINE_BYTES as u64 => {
                AssignedInput::Inline(hub.inputs.get(&job, seat.task, sha256).await?.to_vec())
            }
            TaskInput::Blob { sha256, len } => AssignedInput::Fetch { sha256, len },
        };
        let assignment = job.assignment(seat, input)?;
        self.insert(job, seat, false);
        Some(assignment)
    }

    /// Adds a new or restored assignment, and lets the node fetch its inputs.
    pub(super) fn insert(&mut self, job: Arc<JobContext>, seat: Seat, has_vote: bool) {
        let Some(input_sha256) = job.input_sha256(seat.task) else {
            return bug("a seat is of a task that its job does not have");
        };

        let mut fetches = Vec::new();
        if let Some(TaskInput::Blob { sha256, len }) = job.input(seat.task)
            && len > MAX_INLINE_BYTES as u64
        {
            fetches.push(sha256);
        }
        if !job.job.common_sha256.is_none() {
            fetches.push(job.job.common_sha256);
        }
        for blob in &fetches {
            self.token.allow(*blob);
        }

        if let Some(files) = &job.files {
            let readers = self.file_readers.entry(job.job.common_sha256).or_default();
            *readers += 1;
            if *readers == 1 {
                for chunk in files.chunks() {
                    self.token.allow(Digest(chunk.sha256));
                }
            }
        }

        self.open.insert(
            seat.nonce,
            KnownAssignment {
                job,
                seat,
                input_sha256,
                fetches,
                is_over: false,
                has_vote,
            },
        );
    }
}

/// Encodes assignments of which all have files, or none.
fn frame(batch: Vec<Assignment>) -> Vec<u8> {
    if batch.first().is_some_and(|first| first.files) {
        encode(&ToNode::AssignWithFiles(batch))
    } else {
        encode(&ToNode::Assign(batch))
    }
}

/// Approximate size of an assignment in a frame, in bytes.
fn size(assignment: &Assignment) -> usize {
    let input = match &assignment.input {
        AssignedInput::Inline(bytes) => bytes.len(),
        AssignedInput::Fetch { .. } => 40,
    };
    let args: usize = assignment.args.iter().map(Vec::len).sum();
    FIXED_BYTES + assignment.title.len() * 4 + input + args
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::hub::blob_tokens::BlobTokens;
    use crate::hub::fixture::{context, sharing};
    use shared::job::ReuseMode;

    #[test]
    fn a_late_vote_is_still_checked_after_many_settlements_and_a_resume() {
        let job = Arc::new(context(&sharing(1, 0, 1000, ReuseMode::Never)));
        let mut assigned = Assigned::new(NodeId(1), Arc::new(BlobTokens::default()).issue().0);
        let nonce = |task: u32| SeatNonce(u128::from(task).to_be_bytes());
        for task in 0..1000 {
            let seat = Seat {
                task,
                attempt: 1,
                number: 0,
                nonce: nonce(task),
            };
            assigned.insert(job.clone(), seat, task > 0);
            assigned.end(seat.nonce);
        }
        assigned.forget_ended();
        assert!(assigned.vote_on(nonce(0)).is_some());
        assert!(assigned.vote_on(nonce(999)).is_none());
    }
}
