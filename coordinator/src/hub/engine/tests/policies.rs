//! Jobs whose selection policy is a program.

use super::world::{POLICY_RUNS, World};
use crate::hub::fixture::{sharing, store_queue, submit};
use crate::store::fixture::TestStore;
use shared::job::{Job, Policy, ReuseMode};
use std::sync::atomic::Ordering;

#[tokio::test]
async fn after_a_restart_a_policy_runs_until_it_succeeds_and_then_serves_further_jobs() {
    let store = TestStore::new().await;
    let policy = store.publish_policy().await;
    let job = |number| Job {
        policy: Policy::Program(policy),
        ..sharing(number, 0, 3, ReuseMode::Never)
    };
    let first = submit(&store, &job(1), "").await;
    store_queue(&store.store, &store.lease).await.unwrap();

    let mut world = World::on(store).await;
    world.join(1..=3).await;
    assert_eq!(world.ended(first).await.accepted, 3);
    let second = world.submit(&job(2), "").await;
    assert_eq!(world.ended(second).await.accepted, 3);
    assert_eq!(POLICY_RUNS.load(Ordering::Relaxed), 2);
}
