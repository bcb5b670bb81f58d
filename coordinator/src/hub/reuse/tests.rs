//! Which results a job takes, and which tasks it computes.

use super::*;
use crate::hub::fixture::{context, decide, sharing, store_queue, submit};
use crate::store::fixture::TestStore;
use shared::api::events::JobEvent;
use shared::api::jobs::Computed;
use shared::job::{Job, ReuseMode};
use shared::ledger::fixture::BEGAN;

/// Looks results up for a job, as if it was loaded from the store.
async fn look_up(world: &TestStore, job: &Job, is_first: bool) {
    let context = context(job);
    let lookup = Lookup {
        store: &world.store,
        lease: &world.lease,
        now: BEGAN,
        kept_since: UnixMs(0),
        secret: [3; 32],
        job: &context,
        differences: without_itself(&context),
    };
    if let Some(view) = lookup.take(is_first).await.unwrap() {
        let recording = world.store.job_set_reuse(&world.lease, context.id, &view);
        recording.await.unwrap();
    }
}

/// A store with a job whose tasks are all decided and stored.
async fn with_results(job: &Job) -> TestStore {
    let world = TestStore::new().await;
    begin(&world, job).await;
    decide(&world, job, 0..job.task_count).await;
    store_queue(&world.store, &world.lease).await.unwrap();
    world
}

async fn begin(world: &TestStore, job: &Job) -> JobId {
    let id = submit(world, job, "").await;
    let stored = store_queue(&world.store, &world.lease).await.unwrap();
    assert_eq!(stored.begun, [id]);
    id
}

async fn view(world: &TestStore, id: JobId) -> ReuseView {
    let record = world.store.job_get(id).await.unwrap().unwrap();
    record.reuse.unwrap()
}

fn computed(because: NotReused, tasks: u32) -> Computed {
    Computed { because, tasks }
}

#[test]
fn one_in_a_hundred_results_is_checked_but_no_more_than_one_for_five_new_tasks() {
    let cases = [
        ((0, 10), 0),
        ((10_000, 0), 0),
        ((1, 1), 1),
        ((9_990, 10), 2),
        ((10_000, 500), 100),
        ((199, 500), 1),
    ];
    for ((taken, computed), expected) in cases {
        assert_eq!(audits(taken, computed), expected, "{taken}, {computed}");
    }
}

#[test]
fn a_result_is_taken_if_it_is_kept_for_another_day() {
    let now = UnixMs(100 * DAY_MS);
    assert_eq!(kept_since(now, 30), UnixMs(71 * DAY_MS));
    assert_eq!(kept_since(now, 1), UnixMs(99 * DAY_MS + DAY_MS / 2));
    assert_eq!(kept_since(now, 0), now);
}

#[tokio::test]
async fn ten_thousand_results_take_one_entry_and_one_event() {
    let world = with_results(&sharing(1, 0, 10_000, ReuseMode::Fresh)).await;
    let job = sharing(2, 0, 10_000, ReuseMode::Full);
    let id = begin(&world, &job).await;
    let before = world.store.job_last_seq(id).await.unwrap();
    look_up(&world, &job, true).await;
    let expected = ReuseView {
        taken: 10_000,
        computed: Vec::new(),
    };
    assert_eq!(view(&world, id).await, expected);
    let queued = world.store.ledger_uncut(10, u64::MAX).await.unwrap();
    assert_eq!(queued.len(), 1);
    let events = world.store.events_after(id, before, 10).await.unwrap();
    let events: Vec<JobEvent> = events.into_iter().map(|one| one.event).collect();
    assert_eq!(events, [JobEvent::TaskReused { tasks: 10_000 }]);
}

#[tokio::test]
async fn after_an_edit_only_new_tasks_and_audits_are_left_also_after_a_crash() {
    let world = with_results(&sharing(1, 0, 300, ReuseMode::Full)).await;
    // Ten inputs are gone and ten are new, so all others have another number.
    let job = sharing(2, 10, 300, ReuseMode::Full);
    let id = begin(&world, &job).await;
    look_up(&world, &job, true).await;
    let expected = ReuseView {
        taken: 288,
        computed: vec![
            computed(NotReused::NewInput, 10),
            computed(NotReused::Audited, 2),
        ],
    };
    assert_eq!(view(&world, id).await, expected);
    let decided = world.store.decided_tasks(id).await.unwrap();
    assert_eq!(decided.len(), 288);
    assert!(decided.iter().all(|task| *task < 290));
    // The first lookup may not be recorded when the coordinator is killed.
    look_up(&world, &job, true).await;
    assert_eq!(view(&world, id).await, expected);
    assert_eq!(world.store.decided_tasks(id).await.unwrap(), decided);
    // Once it is recorded, only tasks with void results are looked up.
    look_up(&world, &job, false).await;
    assert_eq!(world.store.decided_tasks(id).await.unwrap(), decided);
}

#[tokio::test]
async fn a_job_that_computes_something_else_says_what_differs() {
    let world = with_results(&sharing(1, 0, 5, ReuseMode::Full)).await;
    let other = sharing(2, 0, 5, ReuseMode::Full);
    let stricter = Job {
        trust: 5,
        ..other.clone()
    };
    let with_args = Job {
        args: vec![b"width=10".to_vec()],
        ..other
    };
    for (job, why) in [(stricter, NotReused::Trust), (with_args, NotReused::Args)] {
        let id = begin(&world, &job).await;
        look_up(&world, &job, true).await;
        let expected = ReuseView {
            taken: 0,
            computed: vec![computed(why, 5)],
        };
        assert_eq!(view(&world, id).await, expected);
    }
}
