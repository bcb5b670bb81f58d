//! Restarts: which saved seats a new hub restores, and which rows it deletes.

use super::world::World;
use crate::hub::connection::Outgoing;
use crate::hub::engine::NewNode;
use crate::hub::fixture::{decide, sharing};
use crate::hub::handshake::Joined;
use crate::hub::reputation_record;
use crate::store::{Commit, JobEnd, NodeDelta};
use scheduler::{Event, Network, NodeId, Reputation};
use shared::api::nodes::NodeRecord;
use shared::ids::{Digest, JobId, NodeKey, UnixMs};
use shared::job::{Job, ReuseMode};
use shared::ledger::fixture::{BEGAN, node};
use shared::volunteer::protocol::{Capabilities, Capacity};
use tokio::sync::{mpsc, oneshot};

fn key(number: u8) -> NodeKey {
    node(number).node_key()
}

/// Connects a node that takes long tasks and never answers. Returns the messages to it.
async fn join(world: &World, number: u8, free: u16) -> mpsc::Receiver<Outgoing> {
    let store = &world.store.store;
    let joining = store.node_joined(key(number), "wasmi", "test", BEGAN);
    joining.await.unwrap();
    let (outgoing, messages) = mpsc::channel(16);
    let id = NodeId(100 + u64::from(number));
    let new = NewNode {
        node: id,
        joined: Joined {
            node_key: key(number),
            owners: Vec::new(),
            capabilities: Capabilities {
                slots: 1,
                engine: "wasmi".to_owned(),
                agent: "test".to_owned(),
                memory_pages: 10_000,
            },
            work_done: true,
            loads_code: false,
        },
        token_sha256: Some(Digest::of(&[number])),
        network: Network([number; 8]),
        reputation: Reputation::default(),
        pools: Vec::new(),
        outgoing,
    };
    let joining = world.ask(move |engine| {
        engine.on_joined(new);
        engine.event(Event::Capacity {
            node: id,
            capacity: Capacity::UNLIMITED,
            file_lists: Vec::new(),
        });
        engine.event(Event::Slots { node: id, free });
    });
    joining.await;
    messages
}

/// Number of saved tasks after the next commit.
async fn rows(world: &World) -> usize {
    let (answer, committed) = oneshot::channel();
    let committing = world.ask(move |engine| {
        // An empty batch is not committed.
        engine.batch.node(key(1));
        engine.batch.notify_when_committed(answer);
    });
    committing.await;
    committed.await.unwrap();
    world.store.store.long_tasks().await.unwrap().len()
}

/// Number of seats of a node; `None` if the hub does not wait for it.
async fn seats(world: &World, number: u8) -> Option<u32> {
    let asking = world.ask(move |engine| {
        let id = engine.by_key.get(&key(number))?;
        Some(engine.scheduler.in_flight(*id))
    });
    asking.await
}

fn long_job() -> Job {
    let mut job = sharing(1, 0, 1, ReuseMode::Fresh);
    job.limits.wall_ms = 3_600_000;
    job
}

/// A job whose only task is long, and is saved with seats of the nodes 1 and 2.
async fn running() -> (World, JobId, [mpsc::Receiver<Outgoing>; 2]) {
    let world = World::new().await;
    let nodes = [join(&world, 1, 1).await, join(&world, 2, 1).await];
    let id = world.submit(&long_job(), "").await;
    world.begun(id).await;
    assert_eq!(rows(&world).await, 1);
    (world, id, nodes)
}

#[tokio::test]
async fn a_node_that_was_banned_or_returns_as_a_new_process_loses_its_seat_at_once() {
    let (world, job, _nodes) = running().await;
    let mut reputation = Reputation::default();
    reputation.ban_until(UnixMs(u64::MAX));
    let ban = [NodeDelta {
        node_key: key(1),
        add: NodeRecord::default(),
        reputation: Some(reputation_record::write(&reputation)),
        ban_reason: None,
    }];
    world.store.store.nodes_apply(&ban, BEGAN).await.unwrap();

    let world = World::on(world.crash().await).await;
    world.begun(job).await;
    assert_eq!(seats(&world, 1).await, None);
    assert_eq!(seats(&world, 2).await, Some(1));
    assert_eq!(rows(&world).await, 1);
    let _again = join(&world, 2, 0).await;
    assert_eq!(seats(&world, 2).await, Some(0));
    assert_eq!(rows(&world).await, 0);
}

#[tokio::test]
async fn rows_of_an_ended_job_and_rows_that_cannot_be_read_are_deleted() {
    for has_ended in [true, false] {
        let (world, job, _nodes) = running().await;
        let store = world.crash().await;
        if has_ended {
            let end = JobEnd::Stopped;
            let closing = store.store.job_close(&store.lease, job, &end, None, BEGAN);
            closing.await.unwrap();
        } else {
            let commit = Commit {
                long_tasks: [((job, 0), Some("{}".to_owned()))].into(),
                ..Commit::default()
            };
            let committing = store.store.commit_decisions(&store.lease, &commit, BEGAN);
            committing.await.unwrap();
        }
        let world = World::on(store).await;
        assert_eq!(seats(&world, 1).await, None);
        assert_eq!(rows(&world).await, 0);
    }
}

#[tokio::test]
async fn a_task_that_the_ledger_has_decided_since_a_backup_is_not_restored() {
    let (world, job, _nodes) = running().await;
    let store = world.crash().await;
    decide(&store, &long_job(), 0..1).await;
    assert_eq!(store.store.long_tasks().await.unwrap().len(), 1);

    let world = World::on(store).await;
    assert_eq!(world.ended(job).await.accepted, 1);
    assert_eq!(seats(&world, 1).await.unwrap_or(0), 0);
    assert_eq!(rows(&world).await, 0);
}
