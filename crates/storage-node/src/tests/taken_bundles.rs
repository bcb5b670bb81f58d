//! Proof bundles of a job that took results from an earlier one: whole, and for each part of its
//! tasks, whatever became of the results.

use super::bundles::{bundle_of, verify};
use super::reuse::{all_taken, good, lender, over_equal_chunks, taker, void, with_results};
use super::world::{World, chain};
use shared::crypto::codec::Canonical as _;
use shared::job::Job;
use shared::ledger::bundle::VerifiedBundle;
use shared::ledger::entry::done::DoneReason;
use shared::ledger::entry::reuse::{Reuse, ReuseRange};
use shared::ledger::fixture::{self, id_of, job_entry, reuse_entry};

/// The taker's end.
fn done(accepted: u32, failed: u32) -> Vec<u8> {
    fixture::done_of(id_of(&taker()), accepted, failed, DoneReason::Complete).encode(chain())
}

async fn verified(world: &World, job: &Job, query: &str) -> VerifiedBundle {
    let bundle = bundle_of(&world.router(), id_of(job), query).await;
    let verified = verify(&bundle, &world.text());
    verified.unwrap_or_else(|fault| panic!("{query}: {fault}"))
}

/// Verifies the bundle of each part of the taker's tasks, and returns the whole one.
async fn in_all_parts(world: &World) -> VerifiedBundle {
    let whole = verified(world, &taker(), "").await;
    for first in 0..3 {
        for count in 1..=3 - first {
            let query = format!("?first={first}&count={count}");
            let part = verified(world, &taker(), &query).await;
            for task in first..first + count {
                assert_eq!(part.tasks.get(&task), whole.tasks.get(&task), "{query}");
            }
        }
    }
    whole
}

#[tokio::test]
async fn taken_results_are_proven_with_the_certificates_of_the_earlier_job() {
    let (mut world, first) = with_results(1).await;
    let reuse = world.tip.size();
    world.add_certified(&[all_taken(), done(3, 0)]).await;
    let whole = in_all_parts(&world).await;
    assert!(!whole.partial);
    let counted = &whole.tasks[&1];
    assert_eq!(
        (counted.job_id, counted.index, counted.reuse),
        (id_of(&lender()), first + 1, Some(reuse))
    );
    let part = verified(&world, &taker(), "?first=1&count=1").await;
    assert!(part.partial);
    assert_eq!(part.tasks.keys().copied().collect::<Vec<_>>(), [1]);
}

#[tokio::test]
async fn a_taken_result_counts_until_its_void_is_certified() {
    let (mut world, first) = with_results(1).await;
    world.add_certified(&[all_taken(), done(3, 0)]).await;
    world.add(1, &[void(0, first)]).await;
    assert!(!in_all_parts(&world).await.partial);
    world.add(1, &[good(&taker(), 0)]).await;
    let before = in_all_parts(&world).await;
    assert!(!before.partial);
    assert_eq!(before.tasks[&0].index, first);
}

#[tokio::test]
async fn a_task_that_lost_its_result_is_open_until_it_is_decided_again() {
    let (mut world, first) = with_results(1).await;
    world.add(1, &[all_taken(), done(3, 0)]).await;
    world.add_certified(&[void(0, first)]).await;
    let open = in_all_parts(&world).await;
    assert!(open.partial && !open.tasks.contains_key(&0));
    assert_eq!(open.voids[0].cert_index, first);

    let own = world.tip.size();
    world.add_certified(&[good(&taker(), 0)]).await;
    let whole = in_all_parts(&world).await;
    assert!(!whole.partial);
    assert_eq!((whole.tasks[&0].index, whole.tasks[&0].reuse), (own, None));
    assert_eq!(whole.voids.len(), 1);
}

#[tokio::test]
async fn a_task_can_take_the_result_with_which_a_wrong_one_was_replaced() {
    let (mut world, first) = with_results(1).await;
    world.add(1, &[all_taken(), done(3, 0)]).await;
    world
        .add(1, &[void(0, first), good(&lender(), 0), void(1, first + 1)])
        .await;
    let both = [
        good(&lender(), 1),
        reuse_entry(&taker(), &lender(), 0, 0, 2),
    ];
    world.add_certified(&both).await;
    let whole = in_all_parts(&world).await;
    assert!(!whole.partial);
    assert!(
        [0, 1]
            .iter()
            .all(|task| whole.tasks[task].index > first + 2)
    );
}

#[tokio::test]
async fn everything_may_happen_in_one_block() {
    let (mut world, first) = with_results(1).await;
    let block = [
        all_taken(),
        done(3, 0),
        void(0, first),
        good(&lender(), 0),
        good(&taker(), 0),
    ];
    let size = world.tip.size();
    world.add_certified(&block).await;
    let whole = in_all_parts(&world).await;
    assert!(!whole.partial);
    assert_eq!(whole.tasks[&0].index, size + 4);
}

#[tokio::test]
async fn a_result_may_be_replaced_by_a_failure_before_the_end() {
    let (mut world, first) = with_results(1).await;
    let failed = fixture::fail(&taker(), 0).encode(chain());
    world.add(1, &[all_taken()]).await;
    world.add(1, &[void(0, first), failed]).await;
    world.add_certified(&[done(2, 1)]).await;
    assert!(!in_all_parts(&world).await.partial);
}

#[tokio::test]
async fn a_bundle_of_some_tasks_may_prove_all_that_read_the_same() {
    let mut world = World::with_program(1).await;
    let (lender, one) = over_equal_chunks(lender(), 1);
    let (taker, two) = over_equal_chunks(taker(), 2);
    for leaves in [one, two] {
        super::sources::note(&mut world, &leaves);
    }
    world.add(1, &[job_entry(&lender), job_entry(&taker)]).await;
    world.blobs = vec![vec![0]];
    let reuse = Reuse {
        job_id: id_of(&taker),
        of_job: id_of(&lender),
        ranges: [0, 1].map(|task| range(task, 0)).to_vec(),
    };
    let entries = [good(&lender, 0), reuse.encode(chain())];
    world.add_certified(&entries).await;
    for query in ["", "?count=1", "?first=1"] {
        let verified = verified(&world, &taker, query).await;
        assert!(!verified.partial, "{query}");
        assert_eq!(verified.tasks.len(), 2, "{query}");
    }
}

const fn range(task: u32, of_task: u32) -> ReuseRange {
    ReuseRange {
        task,
        of_task,
        count: 1,
    }
}
