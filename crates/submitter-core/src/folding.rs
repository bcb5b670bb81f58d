//! Reduction in groups: verified map outputs are reduced while other tasks still run (GUEST.md
//! section 1).
//!
//! Only associative programs are reduced in groups, and only consecutive outputs share a group. So
//! the result is the same as when all outputs are reduced at once.

pub mod joining;

use joining::Joining;
use shared::job::results::TaskFate;
use shared::program::manifest::Reduce;

/// A group with this many outputs is full.
const GROUP_PIECES: usize = 64;
/// A group with at least two outputs and this many bytes is full.
const GROUP_BYTES: u64 = 16 << 20;

/// Place of some stored bytes. Equal pieces hold equal bytes.
pub trait Piece: Clone + PartialEq {
    fn len_bytes(&self) -> u64;
    /// The result of [`joining::is_open_text`] for these bytes.
    fn is_open_text(&self) -> bool;
}

/// State of a reduction: the groups that are reduced, and what comes next.
#[derive(Debug, Clone)]
pub struct Folding<P> {
    mode: Reduce,
    joining: Joining,
    /// Reduced groups, which cover the first tasks.
    folded: Vec<P>,
    /// Outputs of the tasks in the groups. They are compared later, because a subset job may
    /// replace an output.
    taken: Vec<P>,
}

impl<P: Piece> Folding<P> {
    pub const fn new(mode: Reduce, joining: Joining) -> Self {
        Self {
            mode,
            joining,
            folded: Vec::new(),
            taken: Vec::new(),
        }
    }

    pub const fn mode(&self) -> Reduce {
        self.mode
    }

    /// How outputs are joined, before each reduction and in the final result.
    pub const fn joining(&self) -> Joining {
        self.joining
    }

    /// Number of tasks in groups, counted from the first task.
    pub const fn tasks_folded(&self) -> usize {
        self.taken.len()
    }

    /// Returns the full groups of consecutive outputs that are ready, if the program is
    /// associative. Pass each group to [`put`](Self::put) once it is reduced, in the same order.
    /// Groups that were not put are returned again. If an output in an earlier group has changed,
    /// grouping starts again from the first task.
    pub fn groups(&mut self, tasks: &[TaskFate<P>]) -> Vec<Vec<P>> {
        let mut groups = Vec::new();
        if self.mode != Reduce::Associative {
            return groups;
        }
        if !self.is_current(tasks) {
            self.folded.clear();
            self.taken.clear();
        }
        let mut group = Group::default();
        for fate in tasks.iter().skip(self.taken.len()) {
            let TaskFate::Ok(piece) = fate else { break };
            if group.add(piece) {
                groups.push(std::mem::take(&mut group).pieces);
            }
        }
        groups
    }

    /// Adds a group and what it was reduced to.
    pub fn put(&mut self, group: &[P], folded: P) {
        self.taken.extend_from_slice(group);
        self.folded.push(folded);
    }

    /// Whether the outputs in the groups are still those of `tasks`.
    fn is_current(&self, tasks: &[TaskFate<P>]) -> bool {
        let is_taken =
            |(piece, fate): (&P, &TaskFate<P>)| matches!(fate, TaskFate::Ok(now) if now == piece);
        self.taken.len() <= tasks.len() && self.taken.iter().zip(tasks).all(is_taken)
    }

    /// Everything that the result consists of, in order: the reduced groups, then the other
    /// outputs.
    pub fn rest(&self, tasks: &[TaskFate<P>]) -> Vec<P> {
        let (folded, done) = if self.is_current(tasks) {
            (self.folded.as_slice(), self.taken.len())
        } else {
            (&[][..], 0)
        };
        let outputs = tasks.iter().skip(done).filter_map(|fate| match fate {
            TaskFate::Ok(piece) => Some(piece.clone()),
            _ => None,
        });
        folded.iter().cloned().chain(outputs).collect()
    }

    /// Groups for one more round, if `pieces` are too large to reduce at once. Each round leaves
    /// fewer pieces.
    pub fn round(&self, pieces: &[P]) -> Option<Vec<Vec<P>>> {
        let total = pieces
            .iter()
            .fold(0_u64, |sum, piece| sum.saturating_add(piece.len_bytes()));
        let is_too_much = pieces.len() > 2 && total > GROUP_BYTES;
        (self.mode == Reduce::Associative && is_too_much).then(|| cut(pieces))
    }
}

/// Consecutive outputs that are reduced together.
#[derive(Debug)]
struct Group<P> {
    pieces: Vec<P>,
    bytes: u64,
}

impl<P> Default for Group<P> {
    fn default() -> Self {
        Self {
            pieces: Vec::new(),
            bytes: 0,
        }
    }
}

impl<P: Piece> Group<P> {
    /// Adds a piece and returns whether the group is full. A full group has at least two pieces, so
    /// each round leaves fewer.
    fn add(&mut self, piece: &P) -> bool {
        self.pieces.push(piece.clone());
        self.bytes = self.bytes.saturating_add(piece.len_bytes());
        self.pieces.len() >= GROUP_PIECES || (self.pieces.len() >= 2 && self.bytes >= GROUP_BYTES)
    }
}

fn cut<P: Piece>(pieces: &[P]) -> Vec<Vec<P>> {
    let mut groups = Vec::new();
    let mut group = Group::default();
    for piece in pieces {
        if group.add(piece) {
            groups.push(std::mem::take(&mut group).pieces);
        }
    }
    if !group.pieces.is_empty() {
        groups.push(group.pieces);
    }
    groups
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Number of bytes, and an id.
    #[derive(Debug, Clone, PartialEq, Eq)]
    struct Bytes(u64, usize);

    impl Piece for Bytes {
        fn len_bytes(&self) -> u64 {
            self.0
        }

        fn is_open_text(&self) -> bool {
            false
        }
    }

    fn outputs(count: usize, len: u64) -> Vec<TaskFate<Bytes>> {
        (0..count).map(|at| TaskFate::Ok(Bytes(len, at))).collect()
    }

    #[test]
    fn full_groups_of_neighbours_are_reduced_while_others_are_open() {
        let mut tasks = outputs(200, 1);
        tasks[150] = TaskFate::Open;
        let mut folding = Folding::new(Reduce::Associative, Joining::Bytes);
        let groups = folding.groups(&tasks);
        assert_eq!(groups.iter().map(Vec::len).collect::<Vec<_>>(), [64, 64]);
        for (group, id) in groups.iter().zip(1000..) {
            folding.put(group, Bytes(9, id));
        }
        assert_eq!(folding.tasks_folded(), 128);
        assert!(folding.groups(&tasks).is_empty());
        tasks[150] = TaskFate::Ok(Bytes(1, 150));
        let rest = folding.rest(&tasks);
        assert_eq!(rest.len(), 2 + 72);
        assert_eq!(rest[..3], [Bytes(9, 1000), Bytes(9, 1001), Bytes(1, 128)]);
    }

    #[test]
    fn a_group_whose_reduction_failed_is_returned_again_and_no_output_is_lost() {
        let tasks = outputs(130, 1);
        let mut folding = Folding::new(Reduce::Associative, Joining::Bytes);
        let groups = folding.groups(&tasks);
        assert_eq!(groups.len(), 2);
        // The first group is reduced, the second fails.
        folding.put(&groups[0], Bytes(9, 1000));
        assert_eq!(folding.tasks_folded(), 64);
        let rest = folding.rest(&tasks);
        assert_eq!((rest.len(), &rest[1]), (1 + 66, &Bytes(1, 64)));
        assert_eq!(folding.groups(&tasks), groups[1..]);
    }

    #[test]
    fn an_output_that_a_subset_job_replaces_is_reduced_again_with_its_neighbours() {
        let mut tasks = outputs(70, 1);
        let mut folding = Folding::new(Reduce::Associative, Joining::Bytes);
        let groups = folding.groups(&tasks);
        assert_eq!(groups.len(), 1);
        folding.put(&groups[0], Bytes(9, 1000));
        tasks[69] = TaskFate::Ok(Bytes(1, 690));
        assert_eq!(folding.rest(&tasks)[0], Bytes(9, 1000), "it is in no group");
        tasks[3] = TaskFate::Ok(Bytes(1, 30));
        let rest = folding.rest(&tasks);
        assert_eq!((rest.len(), &rest[3]), (70, &Bytes(1, 30)));
        let groups = folding.groups(&tasks);
        assert_eq!((groups.len(), groups[0].len()), (1, 64));
        assert_eq!(groups[0][3], Bytes(1, 30));
    }

    #[test]
    fn a_program_that_is_not_associative_is_reduced_at_once() {
        let tasks = outputs(200, 1);
        for mode in [Reduce::None, Reduce::Final] {
            let mut folding = Folding::new(mode, Joining::Bytes);
            assert!(folding.groups(&tasks).is_empty());
            let rest = folding.rest(&tasks);
            assert_eq!(rest.len(), 200);
            assert_eq!(
                folding.round(&[Bytes(GROUP_BYTES, 0), Bytes(1, 1), Bytes(1, 2)]),
                None
            );
        }
    }

    #[test]
    fn each_round_of_groups_makes_fewer_pieces_and_keeps_their_order() {
        let len = |at: usize| if at.is_multiple_of(3) { GROUP_BYTES } else { 4 };
        let pieces: Vec<_> = (0..1000).map(|at| Bytes(len(at), at)).collect();
        let groups = Folding::new(Reduce::Associative, Joining::Bytes)
            .round(&pieces)
            .unwrap();
        assert!(groups.len() <= pieces.len().div_ceil(2), "{}", groups.len());
        assert!(groups.iter().all(|group| group.len() <= GROUP_PIECES));
        assert_eq!(groups.concat(), pieces);
    }

    #[test]
    fn rounds_come_to_an_end() {
        let folding = Folding::<Bytes>::new(Reduce::Associative, Joining::Bytes);
        let mut pieces: Vec<_> = (0..50).map(|at| Bytes(GROUP_BYTES, at)).collect();
        let mut rounds = 0;
        while let Some(groups) = folding.round(&pieces) {
            assert!(groups.len() < pieces.len());
            pieces = groups.iter().map(|_| Bytes(GROUP_BYTES, 0)).collect();
            rounds += 1;
        }
        assert!(pieces.len() <= 2 && rounds < 10);
    }
}
