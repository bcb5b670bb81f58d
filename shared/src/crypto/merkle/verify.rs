//! Verifies proofs in constant memory (RFC 9162 sections 2.1.3.2 and 2.1.4.2). A proof with hashes
//! left over is refused.

use super::{MAX_SIZE, empty_root, node_hash};
use crate::ids::Digest;

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ProofError {
    /// Also if the tree is larger than [`MAX_SIZE`].
    #[error("there is no leaf {index} in a tree of {size}")]
    NoSuchLeaf { index: u64, size: u64 },
    /// Also if the new tree is larger than [`MAX_SIZE`].
    #[error("a tree of {new} leaves does not extend one of {old}")]
    Shrinks {
        /// Size of the old tree.
        old: u64,
        /// Size of the new tree.
        new: u64,
    },
    #[error("the proof needs {expected} hashes, it has {found}")]
    Length { expected: usize, found: usize },
    #[error("the audit path leads to another root")]
    Root,
    /// The proof does not lead to the old tree that the verifier knows.
    #[error("the consistency proof leads to another root of the old tree")]
    OldRoot,
    /// The new tree does not begin with the old one.
    #[error("the consistency proof leads to another root of the new tree")]
    NewRoot,
}

/// Returns the root to which the audit path of leaf `index` leads in a tree of `size` leaves.
/// Compare it with the known root.
pub fn root_by_path(
    leaf_hash: Digest,
    index: u64,
    size: u64,
    path: &[Digest],
) -> Result<Digest, ProofError> {
    if index >= size || size > MAX_SIZE {
        return Err(ProofError::NoSuchLeaf { index, size });
    }
    let (inner, border) = lengths(index, size);
    check_length(path, inner + border)?;
    let (inner, border) = path.split_at(inner);
    Ok(climb_right_edge(climb(leaf_hash, index, inner), border))
}

/// Checks that the leaf with this hash is leaf `index` of the tree with this size and root.
pub fn verify_inclusion(
    leaf_hash: Digest,
    index: u64,
    size: u64,
    path: &[Digest],
    root: Digest,
) -> Result<(), ProofError> {
    match root_by_path(leaf_hash, index, size, path)? {
        found if found == root => Ok(()),
        _ => Err(ProofError::Root),
    }
}

/// Checks that the tree of `new` leaves begins with the tree of `old` leaves. The proof is empty if
/// `old` is 0 or equal to `new`.
pub fn verify_consistency(
    old: u64,
    new: u64,
    proof: &[Digest],
    old_root: Digest,
    new_root: Digest,
) -> Result<(), ProofError> {
    if old > new || new > MAX_SIZE {
        return Err(ProofError::Shrinks { old, new });
    }
    if old == 0 && old_root != empty_root() {
        return Err(ProofError::OldRoot);
    }
    if old == 0 || old == new {
        check_length(proof, 0)?;
        return if old == new && old_root != new_root {
            Err(ProofError::NewRoot)
        } else {
            Ok(())
        };
    }
    // The proof is the path of the largest full subtree at the end of the old tree. The hash of
    // that subtree comes first, unless it is the whole old tree.
    let height = old.trailing_zeros();
    let last = (old - 1) >> height;
    let (inner, border) = lengths(old - 1, new);
    let inner = inner - height as usize;
    let seeds = usize::from(!old.is_power_of_two());
    check_length(proof, seeds + inner + border)?;
    let (seed, path) = proof.split_at(seeds);
    let seed = seed.first().copied().unwrap_or(old_root);
    let (inner, border) = path.split_at(inner);
    let to_old = climb_left_only(seed, last, inner);
    if climb_right_edge(to_old, border) != old_root {
        return Err(ProofError::OldRoot);
    }
    let to_new = climb(seed, last, inner);
    if climb_right_edge(to_new, border) != new_root {
        return Err(ProofError::NewRoot);
    }
    Ok(())
}

/// Number of hashes in a leaf's path below the point where it reaches the tree's right edge, and
/// number of those along the edge.
const fn lengths(index: u64, size: u64) -> (usize, usize) {
    let inner = (index ^ (size - 1)).bit_width();
    let along = match index.checked_shr(inner) {
        Some(above) => above.count_ones(),
        None => 0,
    };
    (inner as usize, along as usize)
}

const fn check_length(proof: &[Digest], expected: usize) -> Result<(), ProofError> {
    let found = proof.len();
    if found == expected {
        return Ok(());
    }
    Err(ProofError::Length { expected, found })
}

/// Climbs through subtrees that continue to the right. Bit `i` of `index` says on which side the
/// path is at height `i`.
fn climb(start: Digest, index: u64, siblings: &[Digest]) -> Digest {
    let step = |(hash, index): (Digest, u64), sibling: &Digest| match index & 1 {
        0 => (node_hash(&hash, sibling), index >> 1),
        _ => (node_hash(sibling, &hash), index >> 1),
    };
    siblings.iter().fold((start, index), step).0
}

/// Like [`climb`], but in the old tree, which has nothing to the right of the path.
fn climb_left_only(start: Digest, index: u64, siblings: &[Digest]) -> Digest {
    let step = |(hash, index): (Digest, u64), sibling: &Digest| match index & 1 {
        0 => (hash, index >> 1),
        _ => (node_hash(sibling, &hash), index >> 1),
    };
    siblings.iter().fold((start, index), step).0
}

/// Climbs along the right edge, where every sibling is on the left.
fn climb_right_edge(start: Digest, siblings: &[Digest]) -> Digest {
    let step = |hash: Digest, sibling: &Digest| node_hash(sibling, &hash);
    siblings.iter().fold(start, step)
}
