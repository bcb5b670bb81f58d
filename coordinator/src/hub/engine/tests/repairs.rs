//! Repairs: checks, appeals and rounds in jobs that have ended or are about to.

use super::world::{LIES, World, truth};
use crate::hub::AdminDecision;
use crate::hub::fixture::{decide, sharing, store_queue, submit};
use crate::store::fixture::TestStore;
use crate::store::{
    CaughtKey, Commit, JobEnd, JobStage, NewDecision, OutputPlace, ReviewChange, Store,
};
use scheduler::Event;
use shared::api::doubts::Obstacle;
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, JobId, SeatNonce, Signature, UnixMs};
use shared::job::{Job, Policy, ReuseMode};
use shared::ledger::fixture::{self, BEGAN, node};
use shared::vote::cert::{Cert, Dissent, Relaxed, SeatVote};
use shared::vote::outcome::Outcome;
use std::time::Duration;

/// A complete job of three tasks, all signed by the nodes 1 and 2.
async fn finished(title: &str) -> (World, JobId) {
    let mut world = World::new().await;
    world.join(1..=2).await;
    let job = world
        .submit(&sharing(1, 0, 3, ReuseMode::Full), title)
        .await;
    world.ended(job).await;
    (world, job)
}

async fn ban(world: &World, number: u8, doubt: bool) {
    let row = world.store.store.node_get(node(number).node_key()).await;
    let ban = AdminDecision::Ban {
        until: UnixMs(u64::MAX),
        doubt,
        reason: String::new(),
    };
    world.hub.judge(&row.unwrap().unwrap(), ban).await.unwrap();
}

/// The number of check votes of each reviewed task.
async fn checks(world: &World, job: JobId) -> Vec<usize> {
    let page = world.store.store.reviews_page(job, 0, 100).await.unwrap();
    page.items.iter().map(|one| one.checks.len()).collect()
}

async fn until_no_volunteers(world: &World, job: JobId) {
    world
        .until_doubts(job, |doubts| {
            doubts.unwrap().obstacle == Some(Obstacle::NoVolunteers)
        })
        .await;
}

async fn until_nothing_due(store: &Store) {
    let mut polls = tokio::time::interval(Duration::from_millis(20));
    let repaired = async {
        while !store.repairs_due(BEGAN).await.unwrap().is_empty() {
            polls.tick().await;
        }
    };
    tokio::time::timeout(Duration::from_mins(1), repaired)
        .await
        .unwrap();
}

/// What a coordinator leaves that has stopped during a dispute about a lie of the nodes 1 and 2.
async fn disputed_lie() -> (TestStore, JobId) {
    let (db, job) = (TestStore::new().await, sharing(1, 0, 1, ReuseMode::Never));
    let id = submit(&db, &job, "").await;
    store_queue(&db.store, &db.lease).await;
    let mut cert = Cert {
        job_id: id,
        task: 0,
        attempt: 1,
        chosen: 3,
        relaxed: Relaxed::NONE,
        input_sha256: Digest::of(&truth(0)),
        module_sha256: job.module_sha256,
        outcome: Outcome::ok(b"a lie", 5),
        agree: Vec::new(),
        dissent: Vec::new(),
        referee: None,
    };
    fixture::add_votes(&mut cert, fixture::chain(), &[1, 2]);
    for vote in &mut cert.agree {
        vote.node_key = node(vote.seat + 1).node_key();
        db.store
            .node_joined(vote.node_key, "", "", BEGAN)
            .await
            .unwrap();
    }
    cert.agree.sort_by_key(|vote| vote.node_key);
    let output = OutputPlace::Here(b"a lie".to_vec());
    let commit = Commit {
        decisions: vec![NewDecision::of_cert(
            &cert,
            cert.encode(fixture::chain()),
            output,
        )],
        reviews: vec![(id, 0, ReviewChange::Disputed(Vec::new()))],
        ..Commit::default()
    };
    db.store
        .commit_decisions(&db.lease, &commit, BEGAN)
        .await
        .unwrap();
    store_queue(&db.store, &db.lease).await;
    (db, id)
}

#[tokio::test]
async fn checks_that_agree_end_the_doubt_and_leave_the_ended_job_as_it_was() {
    let (mut world, job) = finished("").await;
    let (record, decisions) = (world.ended(job).await, world.decisions(job).await);
    ban(&world, 2, false).await;
    assert_eq!(world.hub.doubts(&record, true).await.unwrap(), None);
    ban(&world, 1, true).await;
    let doubts = world.hub.doubts(&record, true).await.unwrap().unwrap();
    assert_eq!((doubts.results, doubts.only_liars), (3, 0));
    until_no_volunteers(&world, job).await;
    assert_eq!(world.hub.totals().await.unwrap().jobs_open, 0);

    world.join(4..=6).await;
    world.repaired(job).await;
    assert_eq!(checks(&world, job).await, [1, 1, 1]);
    assert_eq!(world.decisions(job).await, decisions);
    assert_eq!(world.ended(job).await.last_seq, record.last_seq);
}

#[tokio::test]
async fn one_appeal_corrects_all_lies_of_an_ended_job_and_of_the_job_that_reused_them() {
    let (mut world, job) = finished(LIES).await;
    let taker = world.submit(&sharing(2, 0, 3, ReuseMode::Full), "").await;
    world.ended(taker).await;
    world.join(4..=8).await;
    world.hub.appeal(vec![(job, 1)]).await.unwrap();
    for job in [job, taker] {
        world.repaired(job).await;
        for task in 0..3 {
            assert_eq!(world.output(job, task).await, truth(task));
        }
    }
    assert_eq!(world.punished(1..=2).await, [1, 2]);
    assert!(world.punished(4..=8).await.is_empty());
    assert_eq!(
        checks(&world, job).await,
        [1, 1, 1],
        "one round, which finds nothing"
    );
}

#[tokio::test]
async fn an_appeal_against_a_right_result_changes_nothing() {
    let (world, job) = finished("").await;
    world.hub.appeal(vec![(job, 1)]).await.unwrap();
    world.repaired(job).await;
    assert_eq!(world.ended(job).await.taken_back, 0);
    assert!(world.punished(1..=2).await.is_empty());
}

#[tokio::test]
async fn a_job_does_not_complete_before_a_dispute_from_before_the_restart_is_settled() {
    let (db, job) = disputed_lie().await;
    let mut world = World::on(db).await;
    world.join(4..=6).await;
    world.ended(job).await;
    assert_eq!(world.output(job, 0).await, truth(0));
    assert_eq!(world.punished(1..=2).await, [1, 2]);
}

#[tokio::test]
async fn a_lie_in_an_expired_job_convicts_its_voters_and_the_job_stays_expired() {
    let (db, job) = disputed_lie().await;
    db.store
        .job_close(&db.lease, job, &JobEnd::Expired, None, BEGAN)
        .await
        .unwrap();
    store_queue(&db.store, &db.lease).await;
    let mut world = World::on(db).await;
    world.join(4..=6).await;
    let store = &world.store.store;
    until_nothing_due(store).await;
    assert_eq!(world.punished(1..=2).await, [1, 2]);
    let record = store.job_get(job).await.unwrap().unwrap();
    assert_eq!((record.stage, record.accepted), (JobStage::Expired, 0));
}

#[tokio::test]
async fn jobs_that_wait_for_their_group_get_no_strangers_and_hold_up_no_other_repair() {
    let (mut world, open) = finished("").await;
    for number in 1..=2 {
        let (key, pools) = (node(number).node_key(), vec!["lab".to_owned()]);
        world
            .ask(move |engine| engine.event(Event::Pools { key, pools }))
            .await;
    }
    let mut private = Vec::new();
    for number in 2..=6 {
        let job = Job {
            policy: Policy::Pool("lab".to_owned()),
            ..sharing(number, 0, 1, ReuseMode::Never)
        };
        private.push(world.ended(world.submit(&job, "").await).await.job.id);
    }
    world.join(4..=5).await;
    ban(&world, 1, true).await;
    world.repaired(open).await;
    for job in private {
        until_no_volunteers(&world, job).await;
    }
    assert!(world.ask(|engine| engine.jobs.len()).await <= 4);
}

#[tokio::test]
async fn cancelling_a_job_during_a_dispute_does_not_save_the_liar() {
    let db = TestStore::new().await;
    let job = submit(&db, &sharing(1, 0, 1, ReuseMode::Never), "").await;
    store_queue(&db.store, &db.lease).await;
    let mut commit = Commit::default();
    for (seat, output) in [(1, b"a lie".to_vec()), (2, truth(0))] {
        let node_key = node(seat).node_key();
        db.store.node_joined(node_key, "", "", BEGAN).await.unwrap();
        let vote = SeatVote {
            node_key,
            attempt: 1,
            seat,
            nonce: SeatNonce([seat; 16]),
            signature: Signature([0; 64]),
        };
        let outcome = Outcome::ok(&output, 5);
        commit.reviews.push((
            job,
            0,
            ReviewChange::Disputed(vec![Dissent { vote, outcome }]),
        ));
    }
    db.store
        .commit_decisions(&db.lease, &commit, BEGAN)
        .await
        .unwrap();
    let end = JobEnd::Cancelled { cancel: vec![1] };
    db.store
        .job_close(&db.lease, job, &end, None, BEGAN)
        .await
        .unwrap();
    store_queue(&db.store, &db.lease).await;
    let world = World::on(db).await;
    until_nothing_due(&world.store.store).await;
    assert_eq!(world.punished(1..=2).await, [1]);
}

#[tokio::test]
async fn nothing_is_reused_from_a_job_whose_round_is_due() {
    let world = World::new().await;
    let db = &world.store;
    // Its last task stays undecided, so the round cannot begin.
    let first = sharing(1, 0, 2, ReuseMode::Full);
    let id = world.submit(&first, "").await;
    world.begun(id).await;
    decide(db, &first, 0..1).await;
    for (number, taken) in [(2, 1), (3, 0)] {
        let mut commit = Commit::default();
        commit.caught.insert(CaughtKey {
            key: node(number).node_key(),
            job: Some(id),
        });
        db.store
            .commit_decisions(&db.lease, &commit, BEGAN)
            .await
            .unwrap();
        let later = world
            .submit(&sharing(number, 0, 1, ReuseMode::Full), "")
            .await;
        if taken == 0 {
            world.begun(later).await;
        } else {
            world.ended(later).await;
        }
        assert_eq!(world.decisions(later).await.len(), taken);
    }
}
