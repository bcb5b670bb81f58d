//! Tests when a block is cut and which entries it has (LEDGER.md section 4).

use super::world::{AT_ONCE, NEVER, World, evidence};
use crate::sealer::cutting::Urgency;
use std::time::Duration;
use tokio::time::Instant;

async fn sizes(world: &World) -> Vec<usize> {
    world.blocks().await.iter().map(Vec::len).collect()
}

#[tokio::test]
async fn a_block_is_cut_when_500_entries_wait_also_when_they_come_one_after_the_other() {
    let world = World::new().await;
    let mut sealing = world.seal(NEVER).await;
    world.queue(vec![evidence(1); 400]).await;
    world.queue(vec![evidence(2); 300]).await;
    sealing.stored().await;
    assert_eq!(sizes(&world).await, [1, 500]);
    world.queue(vec![evidence(3); 300]).await;
    sealing.stored().await;
    assert_eq!(sizes(&world).await, [1, 500, 500]);
}

#[tokio::test]
async fn a_block_is_cut_at_2_mib_and_what_is_larger_gets_its_own() {
    let world = World::new().await;
    let mut sealing = world.seal(NEVER).await;
    for name in ["first", "second", "third"] {
        world.publish(name, 900 << 10).await;
    }
    sealing.stored().await;
    world.publish("large", 3 << 20).await;
    sealing.stored().await;
    sealing.stored().await;
    assert_eq!(sizes(&world).await, [1, 2, 1, 1]);
}

#[tokio::test]
async fn a_few_entries_are_cut_a_time_after_the_first_of_them() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    world.queue(vec![evidence(1)]).await;
    sealing.stored().await;
    assert_eq!(world.blocks().await[1..], [[evidence(1)]]);
    drop(sealing);

    let timeout = Duration::from_millis(250);
    let (sealer, _reports) = world.sealer(timeout, world.links()).await;
    let began = Instant::now();
    for now in [began, began + Duration::from_millis(200)] {
        let due_at = sealer.due_at(Urgency::Ordinary, began, now);
        assert_eq!(due_at, began + timeout);
    }
}

#[tokio::test]
async fn a_block_that_a_job_waits_for_is_cut_at_once_unless_the_ledger_is_busy() {
    let world = World::new().await;
    let timeout = Duration::from_millis(250);
    let (mut sealer, _reports) = world.sealer(timeout, world.links()).await;
    let now = Instant::now();
    assert_eq!(sealer.due_at(Urgency::JobWaits, now, now), now);
    for _ in 0..100 {
        sealer.block_rate.count(now);
    }
    assert_eq!(sealer.due_at(Urgency::JobWaits, now, now), now + timeout);
}

#[tokio::test]
async fn unread_results_wait_ten_seconds_and_the_job_of_a_running_job_one() {
    let world = World::new().await;
    let timeout = Duration::from_millis(250);
    let (sealer, _reports) = world.sealer(timeout, world.links()).await;
    let now = Instant::now();
    for (urgency, seconds) in [(Urgency::Unread, 10), (Urgency::Running, 1)] {
        let expected = now + Duration::from_secs(seconds);
        assert_eq!(sealer.due_at(urgency, now, now), expected);
    }
}

#[tokio::test]
async fn a_policy_that_is_withdrawn_while_its_block_is_cut_stops_nobody() {
    let world = World::new().await;
    let (mut sealer, _reports) = world.sealer(AT_ONCE, world.links()).await;
    let policy = world.store.ledger_queued_policy().await.unwrap().unwrap();
    let withdrawn = world.store.ledger_withdraw_proposal(&world.lease).await;
    assert!(withdrawn.unwrap());
    assert!(sealer.cut(vec![policy]).await.unwrap().is_none());
    assert_eq!(world.store.ledger_block(0).await.unwrap(), None);
}
