//! Tests void certificates on a real ledger: the task is decided again, and a rebuilt store has
//! both decisions.

use super::rebuilding::rebuilding;
use super::world::{AT_ONCE, Sealing, World};
use crate::sealer::Rebuilt;
use crate::store::{
    Commit, Committed, Contradicted, EntryKind, JobClosed, JobEnd, JobRecord, JobStage,
    NewDecision, NewJob, OutputPlace, Store, StoreTarget, Voided,
};
use shared::api::jobs::Priority;
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, UnixMs};
use shared::job::{DEFAULT_DEADLINE_MS, Job};
use shared::ledger::entry::ban::{BAN_DOUBTED, BAN_REFUTED, Ban};
use shared::ledger::fixture::{self, BEGAN};
use shared::vote::cert::Cert;

/// Publishes a program and records a job of three tasks.
pub(super) async fn record(world: &World, sealing: &mut Sealing) -> Job {
    let prog = world.publish("count", 100).await;
    sealing.stored().await;
    let job = Job {
        module_sha256: prog.module_sha256,
        manifest_sha256: prog.manifest_sha256,
        ..fixture::job()
    };
    let new = NewJob {
        id: fixture::id_of(&job),
        submitter_key: job.submitter_key,
        signed: fixture::job_entry(&job),
        title: String::new(),
        program: format!("{}@{}", prog.name, prog.version),
        task_count: job.task_count,
        leaves_sha256: None,
        parent: None,
        source: None,
        created_at_ms: BEGAN,
        deadline_ms: BEGAN.plus(DEFAULT_DEADLINE_MS),
        lasts_ms: Some(DEFAULT_DEADLINE_MS),
        priority: Priority::Normal,
    };
    world.store.job_add(&new, &[]).await.unwrap();
    let begun = world.store.job_begin(&world.lease, new.id, BEGAN).await;
    assert!(begun.unwrap().is_some());
    assert_eq!(sealing.stored().await.begun, [new.id]);
    job
}

fn decision(cert: &Cert) -> NewDecision {
    let encoded = cert.encode(fixture::chain());
    NewDecision::of_cert(cert, encoded, OutputPlace::Here(vec![0]))
}

async fn decide(world: &World, certs: &[Cert]) {
    let commit = Commit {
        decisions: certs.iter().map(decision).collect(),
        ..Commit::default()
    };
    let committing = world.store.commit_decisions(&world.lease, &commit, BEGAN);
    for answer in committing.await.unwrap() {
        assert!(matches!(answer, Committed::First { .. }), "{answer:?}");
    }
}

/// Declares a certificate void, as if the referee had come to another outcome.
async fn contradict(world: &World, sealing: &mut Sealing, cert: &Cert) {
    let bytes = cert.encode(fixture::chain());
    let contradicted = Contradicted {
        job: cert.job_id,
        task: cert.task,
        cert: &bytes,
    };
    let void = |index| fixture::void(cert, index).encode(fixture::chain());
    let voiding = world
        .store
        .certificate_void(&world.lease, contradicted, void, BEGAN);
    let declared = Voided::Declared {
        runs: true,
        again: Vec::new(),
    };
    assert_eq!(voiding.await.unwrap(), declared);
    sealing.stored().await;
}

async fn close(store: &Store, world: &World, job: JobId) -> Option<JobClosed> {
    let closing = store.job_close(&world.lease, job, &JobEnd::Complete, None, BEGAN);
    closing.await.unwrap()
}

/// Rebuilds another database from the storage nodes.
async fn rebuild(world: &World, store: &Store) -> Rebuilt {
    let mut rebuilding = rebuilding(world, store).await;
    rebuilding.read().await.unwrap();
    rebuilding.rebuilt()
}

fn what_counts(record: &JobRecord) -> (u32, u32, u32, u64, u64, Option<u64>) {
    let JobRecord {
        accepted,
        stored,
        failed,
        votes,
        dissent,
        done_index,
        ..
    } = record;
    (*accepted, *stored, *failed, *votes, *dissent, *done_index)
}

#[tokio::test]
async fn a_task_is_decided_again_before_and_after_its_jobs_end_and_a_lost_store_learns_it() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let job = record(&world, &mut sealing).await;
    let id = fixture::id_of(&job);
    let [lie, second, third] = [0, 1, 2].map(|task| fixture::cert(&job, task, &[0, 0, 0]));
    decide(&world, &[lie.clone(), second.clone()]).await;
    sealing.stored().await;
    contradict(&world, &mut sealing, &lie).await;
    let truth = fixture::cert(&job, 0, &[0, 0, 1]);
    decide(&world, &[truth.clone(), third]).await;
    sealing.stored().await;
    assert_eq!(
        close(&world.store, &world, id).await,
        Some(JobClosed::Closing)
    );
    assert_eq!(sealing.stored().await.ended, [id]);

    contradict(&world, &mut sealing, &second).await;
    let redone = fixture::cert(&job, 1, &[0, 1, 0]);
    decide(&world, std::slice::from_ref(&redone)).await;
    sealing.stored().await;
    assert!(matches!(
        close(&world.store, &world, id).await,
        Some(JobClosed::Ended(_))
    ));
    drop(sealing);
    let blocks = world.blocks().await;
    assert_eq!(blocks.len(), 9, "the storage nodes took everything");

    let target = StoreTarget::Sqlite(world.folder.path().join("rebuilt.sqlite"));
    let rebuilt = Store::open(&target).await.unwrap();
    assert_eq!(rebuild(&world, &rebuilt).await.blocks, 9);
    for (task, cert) in [(0, &truth), (1, &redone)] {
        let decided = rebuilt.decision_get(id, task).await.unwrap().unwrap();
        assert_eq!(decided.entry, cert.encode(fixture::chain()));
        let before = world.store.decision_get(id, task).await.unwrap().unwrap();
        assert_eq!(decided.index, before.index);
    }
    // When the coordinator starts, it loads the job and finds it complete.
    let record = rebuilt.job_get(id).await.unwrap().unwrap();
    assert_eq!(record.stage, JobStage::Running);
    let before = world.store.job_get(id).await.unwrap().unwrap();
    assert_eq!(what_counts(&record), what_counts(&before));
    // A second rebuilding only compares, also the void certificates.
    assert_eq!(rebuild(&world, &rebuilt).await, Rebuilt::default());
}

#[tokio::test]
async fn a_void_that_the_storage_nodes_refuse_changes_nothing() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let job = record(&world, &mut sealing).await;
    let cert = fixture::cert(&job, 0, &[0, 0, 0]);
    decide(&world, std::slice::from_ref(&cert)).await;
    sealing.stored().await;
    let bytes = cert.encode(fixture::chain());
    let contradicted = Contradicted {
        job: cert.job_id,
        task: 0,
        cert: &bytes,
    };
    let of_another = |index: u64| fixture::void(&cert, index + 1).encode(fixture::chain());
    let voiding =
        world
            .store
            .certificate_void(&world.lease, contradicted, of_another, UnixMs(BEGAN.0));
    voiding.await.unwrap();
    let dropped = sealing.dropped().await;
    assert_eq!(dropped, crate::store::Dropped::Entry(EntryKind::Void));
    let decided = world.store.decision_get(cert.job_id, 0).await.unwrap();
    assert_eq!(decided.unwrap().entry, bytes);
}

#[tokio::test]
async fn only_a_ban_for_lying_casts_doubt_in_a_rebuilt_store() {
    assert_only_this_ban_casts_doubt(BAN_REFUTED).await;
    assert_only_this_ban_casts_doubt(BAN_DOUBTED).await;
}

async fn assert_only_this_ban_casts_doubt(for_lying: &str) {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let cert = fixture::cert(&record(&world, &mut sealing).await, 0, &[0, 0]);
    decide(&world, std::slice::from_ref(&cert)).await;
    sealing.stored().await;
    for (vote, reason) in cert.agree.iter().zip([for_lying, "rude"]) {
        let ban = Ban {
            node_key: vote.node_key,
            banned: true,
            until_ms: None,
            evidence_index: None,
            reason: reason.to_owned(),
        };
        let ban = ban.encode(fixture::chain());
        world
            .store
            .ledger_add(&world.lease, EntryKind::Ban, &ban)
            .await
            .unwrap();
        sealing.stored().await;
    }
    drop(sealing);
    let target = StoreTarget::Sqlite(world.folder.path().join("rebuilt.sqlite"));
    let store = Store::open(&target).await.unwrap();
    rebuild(&world, &store).await;
    let page = store.reviews_page(cert.job_id, 0, 10).await.unwrap();
    assert_eq!(page.items[0].caught, [cert.agree[0].node_key]);
}
