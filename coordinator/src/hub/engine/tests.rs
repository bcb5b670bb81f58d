//! Jobs that share results, with volunteers, a referee and a fake sealer.

mod policies;
mod repairs;
mod restarts;
mod world;

use crate::hub::fixture::{context, decide_as, sharing, store_queue, submit};
use crate::hub::load::LoadedJob;
use crate::store::ContradictionRecord;
use crate::store::fixture::TestStore;
use shared::api::jobs::{Computed, Priority, ReuseView};
use shared::ids::DAY_MS;
use shared::job::{NotReused, ReuseMode};
use shared::ledger::fixture::{BEGAN, id_of};
use std::sync::Arc;
use world::{LIES, World, truth};

#[tokio::test]
async fn a_job_whose_results_are_all_there_ends_without_a_run() {
    let mut world = World::new().await;
    world.join(1..=3).await;
    let first = world.submit(&sharing(1, 0, 20, ReuseMode::Full), "").await;
    assert_eq!(world.ended(first).await.accepted, 20);
    assert_eq!(world.runs(first).len(), 20);
    let second = world.submit(&sharing(2, 0, 20, ReuseMode::Full), "").await;
    let record = world.ended(second).await;
    let reuse = ReuseView {
        taken: 20,
        computed: Vec::new(),
    };
    assert_eq!((record.accepted, record.reuse), (20, Some(reuse)));
    assert!(world.runs(second).is_empty());
    assert_eq!(world.output(second, 7).await, truth(7));
}

#[tokio::test]
async fn after_an_edit_volunteers_run_new_tasks_and_one_audit() {
    let mut world = World::new().await;
    world.join(1..=3).await;
    let first = world.submit(&sharing(1, 0, 20, ReuseMode::Full), "").await;
    world.ended(first).await;
    let edited = world.submit(&sharing(2, 3, 20, ReuseMode::Full), "").await;
    let record = world.ended(edited).await;
    let computed = |because, tasks| Computed { because, tasks };
    let reuse = ReuseView {
        taken: 16,
        computed: vec![
            computed(NotReused::NewInput, 3),
            computed(NotReused::Audited, 1),
        ],
    };
    assert_eq!((record.accepted, record.reuse), (20, Some(reuse)));
    let runs = world.runs(edited);
    assert_eq!(runs.len(), 4);
    assert!([17, 18, 19].iter().all(|task| runs.contains(task)));
}

#[tokio::test]
async fn an_audit_finds_an_accepted_lie_and_every_job_that_took_it_runs_the_task_again() {
    let mut world = World::new().await;
    world.join(1..=2).await;
    let lying = world
        .submit(&sharing(1, 0, 20, ReuseMode::Full), LIES)
        .await;
    world.ended(lying).await;
    let mut takers = Vec::new();
    for number in 2..=4 {
        let job = sharing(number, 0, 20, ReuseMode::Full);
        let taker = world.submit(&job, "").await;
        world.ended(taker).await;
        assert!(world.runs(taker).is_empty());
        takers.push(taker);
    }

    world.join(4..=9).await;
    let edited = world.submit(&sharing(5, 0, 25, ReuseMode::Full), "").await;
    world.ended(edited).await;
    for job in takers.into_iter().chain([lying, edited]) {
        world.repaired(job).await;
        for task in 0..20 {
            assert_eq!(world.output(job, task).await, truth(task));
        }
    }
    assert_eq!(world.punished(1..=2).await, [1, 2]);
    assert!(world.punished(4..=9).await.is_empty());
}

#[tokio::test]
async fn certificates_that_were_not_compared_before_a_crash_are_compared_at_the_next_start() {
    let store = TestStore::new().await;
    let [lying, other] = [1, 2].map(|number| sharing(number, 0, 1, ReuseMode::Fresh));
    for (job, output) in [(&lying, b"a lie".to_vec()), (&other, truth(0))] {
        submit(&store, job, "").await;
        store_queue(&store.store, &store.lease).await.unwrap();
        decide_as(&store, job, 0..1, &output).await;
        store_queue(&store.store, &store.lease).await.unwrap();
    }
    let (lying, other) = (id_of(&lying), id_of(&other));
    let open = ContradictionRecord {
        job: other,
        task: 0,
        earlier: (lying, 0),
    };
    assert_eq!(
        store.store.contradiction_first(other).await.unwrap(),
        Some(open)
    );

    let mut world = World::on(store).await;
    world.join(1..=3).await;
    // It waits for the referee.
    world.ended(other).await;
    world.ended(lying).await;
    assert_eq!(world.output(lying, 0).await, truth(0));
    assert!(world.runs(other).is_empty());
    let open = world.store.store.contradictions().await;
    assert!(open.unwrap().is_empty());
}

#[tokio::test]
async fn an_outdated_state_of_a_job_is_not_taken_up() {
    let mut world = World::new().await;
    let job = sharing(1, 0, 20, ReuseMode::Full);
    let id = world.submit(&job, "").await;
    world.begun(id).await;
    let outdated = LoadedJob {
        context: Arc::new(context(&job)),
        decided: (0..20).collect(),
        accepted: 20,
        failed: 0,
        created_at_ms: BEGAN,
        deadline_ms: BEGAN.plus(DAY_MS),
        priority: Priority::Normal,
        has_ended: false,
        disputes: Vec::new(),
        is_deadline_final: true,
        lookup: None,
    };
    let is_taken_up = world.ask(move |engine| {
        engine.drop_job(id);
        engine.load_job(id);
        engine.on_loaded(id, engine.last_load - 1, Some(outdated));
        engine.jobs.contains_key(&id)
    });
    assert!(!is_taken_up.await);
    world.join(1..=3).await;
    world.ended(id).await;
    assert_eq!(world.runs(id).len(), 20);
}

#[tokio::test]
async fn a_job_that_was_loaded_before_its_block_does_not_expire_before_the_deadline_of_the_ledger()
{
    let world = World::new().await;
    let job = sharing(1, 0, 20, ReuseMode::Fresh);
    let id = world.submit(&job, "").await;
    world.begun(id).await;
    let early = LoadedJob {
        context: Arc::new(context(&job)),
        decided: Vec::new(),
        accepted: 0,
        failed: 0,
        created_at_ms: BEGAN,
        deadline_ms: BEGAN,
        is_deadline_final: false,
        priority: Priority::Normal,
        has_ended: false,
        disputes: Vec::new(),
        lookup: None,
    };

    let is_read_again = world.ask(move |engine| {
        engine.drop_job(id);
        engine.load_job(id);
        engine.on_loaded(id, engine.last_load, Some(early));
        engine.expire_jobs();
        engine.loading.contains_key(&id)
    });
    assert!(is_read_again.await);
    world.begun(id).await;
}

#[tokio::test]
async fn a_priority_holds_after_a_restart_and_can_change_while_the_job_is_loaded() {
    let store = TestStore::new().await;
    let job = sharing(1, 0, 20, ReuseMode::Fresh);
    let id = id_of(&job);
    submit(&store, &job, "").await;
    store_queue(&store.store, &store.lease).await.unwrap();
    let is_set = store.store.job_set_priority(id, Priority::Low).await;
    assert!(is_set.unwrap());

    let world = World::on(store).await;
    let scheduled = async || {
        world.begun(id).await;
        world.ask(move |engine| engine.scheduler.priority(id)).await
    };
    assert_eq!(scheduled().await, Some(Priority::Low));
    let changing = world.ask(move |engine| engine.on_priority(id, Priority::Normal));
    changing.await;
    assert_eq!(scheduled().await, Some(Priority::Normal));
    let reloading = world.ask(move |engine| {
        engine.drop_job(id);
        engine.load_job(id);
        engine.on_priority(id, Priority::High);
    });
    reloading.await;
    assert_eq!(scheduled().await, Some(Priority::High));
}
