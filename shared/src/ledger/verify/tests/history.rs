//! Compares checkpoints with a saved one.

use super::*;
use crate::crypto::merkle::{NodeId, leaf_hash, tree_hash};

/// Hash of a node in the ledger's tree.
fn node(book: &TestLedger, node: NodeId) -> Option<Digest> {
    let from = usize::try_from(node.index << node.level).ok()?;
    let leaves = book.log.get(from..from + (1 << node.level))?;
    Some(tree_hash(leaves))
}

/// What a reader finds that has saved `kept`, gets `found` and reads the tiles of `served`.
fn checked(
    kept: &Note,
    found: &Note,
    served: &TestLedger,
) -> Result<Option<ContradictionKind>, TilesMismatch> {
    let Ok(CheckpointRelation::NewerCheckpoint(newer)) =
        compare_checkpoints(&quorum_policy(), kept, found)
    else {
        panic!("the found checkpoint is larger");
    };
    let (root, consistency) = newer.plans().unwrap();
    let root = root.build(|id| node(served, id)).unwrap();
    let proof = consistency.build(|id| node(served, id)).unwrap();
    let contradiction = newer.check(root[0], &proof)?;
    Ok(contradiction.map(|contradiction| {
        assert_eq!((&contradiction.kept, &contradiction.found), (kept, found));
        contradiction.kind
    }))
}

/// A ledger with the same keys but other entries after block 1.
fn fork() -> TestLedger {
    let mut book = TestLedger::with_job();
    book.add(&[good(1), good(2)]);
    book.add(&[good(0)]);
    book
}

#[test]
fn a_log_that_grows_goes_on_from_what_was_kept() {
    let book = book();
    for size in 1..18 {
        let kept = book.certified(size);
        assert_eq!(checked(&kept, &book.certified(18), &book), Ok(None));
    }
    let same = compare_checkpoints(
        &quorum_policy(),
        &book.certified(8),
        &book.cosigned(8, &[2]),
    );
    assert_eq!(same, Ok(CheckpointRelation::Reuse));
}

#[test]
fn a_fork_is_proven_by_both_checkpoints() {
    let (book, fork) = (book(), fork());
    let kept = book.certified(8);
    let found = checked(&kept, &fork.certified(10), &fork);
    assert_eq!(found, Ok(Some(ContradictionKind::Fork)));
    let met = compare_checkpoints(&quorum_policy(), &kept, &fork.certified(8)).unwrap();
    let CheckpointRelation::Contradiction(contradiction) = met else {
        panic!("two roots of one size");
    };
    assert_eq!(contradiction.kind, ContradictionKind::Fork);
    assert!(contradiction.to_string().starts_with("rule fork: "));
    let before_the_fork = book.certified(5);
    assert_eq!(
        checked(&before_the_fork, &fork.certified(10), &fork),
        Ok(None)
    );
}

#[test]
fn a_log_that_shrinks_is_refused() {
    let book = book();
    let met =
        compare_checkpoints(&quorum_policy(), &book.certified(8), &book.certified(5)).unwrap();
    let CheckpointRelation::Contradiction(contradiction) = met else {
        panic!("the log has shrunk");
    };
    assert_eq!(contradiction.kind, ContradictionKind::Rollback);
    assert!(contradiction.to_string().contains("it has 5, it had 8"));
}

#[test]
fn what_the_log_has_not_signed_is_no_evidence() {
    let book = book();
    let text = book.certified(5).text().to_owned();
    let unsigned = Note::new(text).unwrap();
    compare_checkpoints(&quorum_policy(), &book.certified(8), &unsigned).unwrap_err();
}

#[test]
fn tiles_of_another_tree_prove_nothing() {
    let (book, fork) = (book(), fork());
    let kept = book.certified(8);
    assert_eq!(
        checked(&kept, &book.certified(10), &fork),
        Err(TilesMismatch)
    );
}

#[test]
fn another_ledger_at_a_known_place_is_only_told() {
    let book = book();
    let checkpoint = crate::ledger::log::checkpoint::Checkpoint {
        origin: "other.example/ledger".to_owned(),
        size: 1,
        root: leaf_hash(b"other"),
    };
    let other = checkpoint.sign(&log_key()).unwrap();
    let met = compare_checkpoints(&quorum_policy(), &book.certified(8), &other).unwrap();
    let CheckpointRelation::OtherLog { kept, found } = met else {
        panic!("it is another log");
    };
    assert_eq!(
        (kept.as_str(), found.as_str()),
        (ORIGIN, "other.example/ledger")
    );
}
