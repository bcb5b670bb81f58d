//! No new task begins while too many decided ones wait for their storage quorum: 2,000 of its key,
//! or 10,000 of all keys.

use coordinator::hub::{Hub, HubConfig};
use coordinator::scheduler::SchedulerConfig;
use coordinator::store::{
    Commit, Decided, Lease, NewDecision, NewJob, OutputPlace, Store, StoreTarget,
};
use platform::clock::Clock;
use shared::api::jobs::{Priority, WaitingReason};
use shared::api::status::ServerLimits;
use shared::crypto::SecretKey;
use shared::ids::JobId;
use shared::job::leaf::{RangeInput, input_root};
use shared::job::{Input, Job};
use shared::ledger::fixture::{self, ORIGIN};
use shared::vote::outcome::Outcome;
use std::time::Duration;
use tests::playing_sealer;
use tests::temp_dir::temp_dir;
use tokio_util::sync::CancellationToken;

const TIMEOUT: Duration = Duration::from_mins(1);

/// A running job of the key number `key` with one open task, and `unsealed` decided ones.
async fn decided(store: &Store, lease: &Lease, clock: &Clock, key: u8, unsealed: u32) -> JobId {
    let (key, task_count) = (SecretKey::from_seed(&[key; 32]), unsealed + 1);
    let range = RangeInput {
        start: 0,
        end: task_count.into(),
        chunk: 1,
    };
    let job = Job {
        input: Input::Range(range),
        input_root: input_root(range.leaves()),
        task_count,
        submitter_key: key.submitter_key(),
        ..fixture::job()
    };
    let now = clock.now();
    let signed = job.sign(fixture::chain(), &key).expect("it is its key");
    let new = NewJob {
        id: signed.id(),
        submitter_key: key.submitter_key(),
        signed: signed.encode(),
        title: String::new(),
        program: "count@1.0.0".to_owned(),
        task_count,
        leaves_sha256: None,
        parent: None,
        source: None,
        created_at_ms: now,
        deadline_ms: now.plus(3_600_000),
        lasts_ms: None,
        priority: Priority::Normal,
    };
    store.job_add(&new, &[]).await.expect("the store answers");
    store
        .job_begin(lease, new.id, now)
        .await
        .expect("the store answers");
    let decisions = (1..task_count).map(|task| NewDecision {
        job_id: new.id,
        task,
        attempt: 1,
        decided: Decided::Cert {
            outcome: Outcome::ok(b"", 5),
            relaxed: 0,
            cert: b"cert".to_vec(),
            output: OutputPlace::Here(Vec::new()),
        },
        votes: 2,
        dissent: 0,
        logs: Vec::new(),
        dispute: None,
    });
    let commit = Commit {
        decisions: decisions.collect(),
        ..Commit::default()
    };
    store
        .commit_decisions(lease, &commit, now)
        .await
        .expect("the store answers");
    new.id
}

/// Waits until the job says that it waits for the storage quorum, or for something else.
async fn until_held(hub: &Hub, job: JobId, held: bool) {
    let mut events = hub.subscribe(job).await.expect("the hub answers");
    let waits = async {
        loop {
            let live = hub.job_live(job).await.expect("the hub answers");
            let waiting = live.and_then(|live| live.activity.waiting);
            if waiting.is_some_and(|why| matches!(why, WaitingReason::StorageQuorum { .. }) == held)
            {
                return;
            }
            events.changed().await.expect("the hub answers");
        }
    };
    let waited = tokio::time::timeout(TIMEOUT, waits).await;
    waited.unwrap_or_else(|_| panic!("the job is not held: {held}"));
}

#[tokio::test]
async fn unsealed_results_hold_back_their_own_key_and_beyond_10_000_all_keys() {
    let dir = temp_dir();
    let clock = Clock::System;
    let target = StoreTarget::Sqlite(dir.path().join("store.sqlite"));
    let store = Store::open(&target).await.unwrap();
    let lease = store.lease_take("leader", "test", clock.now(), 3_600_000);
    let lease = lease.await.unwrap().unwrap();
    let large = decided(&store, &lease, &clock, 1, 2_500).await;
    decided(&store, &lease, &clock, 2, 7_500).await;
    let small = decided(&store, &lease, &clock, 3, 0).await;
    let config = HubConfig {
        chain: fixture::chain(),
        origin: ORIGIN.to_owned(),
        public_origin: None,
        limits: ServerLimits::default(),
        join_work: 0,
        max_nodes: 10,
        max_per_network: 10,
        signatures: std::sync::Arc::default(),
        scheduler: SchedulerConfig::default(),
        scheduler_seed: [7; 32],
        referee: None,
        event_log: None,
    };
    let stop = CancellationToken::new();
    let started = Hub::start(
        config,
        store.clone(),
        clock.clone(),
        lease.clone(),
        stop.clone(),
    );
    let (hub, tasks, _sockets) = started.await.unwrap();
    until_held(&hub, small, true).await;

    let store_block = async || {
        let now = clock.now();
        let (block, entries) = playing_sealer::cut(&store, &lease, now).await.unwrap();
        let stored = store.ledger_stored(&lease, block.height, &entries, "certificate", now);
        hub.stored(stored.await.unwrap()).await.unwrap();
    };
    store_block().await;
    until_held(&hub, small, false).await;
    until_held(&hub, large, true).await;

    store_block().await;
    until_held(&hub, large, false).await;
    stop.cancel();
    tasks.stopped().await.unwrap();
}
