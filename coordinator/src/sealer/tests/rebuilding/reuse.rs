//! A lost store learns which results were taken, and the standing jobs.

use super::super::world::{AT_ONCE, NEVER, Sealing, World};
use super::{allow, begin, new_store, queue, rebuilding, record, signed};
use crate::store::{
    Commit, Committed, Contradicted, JobClosed, JobEnd, JobRecord, JobStage, NewDecision,
    NewStandingJob, OutputPlace, StandingJobRecord, StandingJobStage, Store, Voided,
};
use shared::api::jobs::Priority;
use shared::api::standing_jobs::StandingJobEnd;
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, JobId, StandingJobId, UnixMs};
use shared::job::{Job, ReuseMode, SignedJob};
use shared::ledger::entry::done::DoneReason;
use shared::ledger::entry::reuse::Taken;
use shared::ledger::fixture::{self, BEGAN, chain};
use shared::program::Prog;
use shared::standing_job::StandingJob;
use shared::vote::cert::Cert;

/// The range job with shared results, for a program that is on the ledger.
fn sharing(prog: &Prog, number: u8, reuse: ReuseMode) -> Job {
    Job {
        module_sha256: prog.module_sha256,
        manifest_sha256: prog.manifest_sha256,
        ..fixture::sharing(number, reuse)
    }
}

async fn decide(world: &World, sealing: &mut Sealing, certs: &[Cert]) {
    commit(world, certs).await;
    sealing.stored().await;
}

async fn commit(world: &World, certs: &[Cert]) {
    let decision = |cert: &Cert| {
        let encoded = cert.encode(chain());
        NewDecision::of_cert(cert, encoded, OutputPlace::Here(vec![0]))
    };
    let commit = Commit {
        decisions: certs.iter().map(decision).collect(),
        ..Commit::default()
    };
    let committing = world.store.commit_decisions(&world.lease, &commit, BEGAN);
    for answer in committing.await.unwrap() {
        assert!(matches!(answer, Committed::First { .. }), "{answer:?}");
    }
}

async fn complete(world: &World, id: JobId) -> Option<JobClosed> {
    let (store, lease) = (&world.store, &world.lease);
    let closing = store.job_close(lease, id, &JobEnd::Complete, None, BEGAN);
    closing.await.unwrap()
}

/// Decisions of a job: the entry, its index, and the job from which it was taken.
async fn decisions(store: &Store, id: JobId) -> Vec<(Vec<u8>, Option<u64>, Option<JobId>)> {
    let page = store.decisions_after(id, None, 10, true).await.unwrap();
    let decisions = page.items.into_iter().inspect(|one| {
        assert_eq!(one.output.as_deref(), Some(&[0][..]));
    });
    decisions
        .map(|one| (one.entry, one.index, one.of_job))
        .collect()
}

#[tokio::test]
async fn a_short_job_has_one_block_with_all_its_entries_and_a_lost_store_learns_it() {
    let world = World::new().await;
    let prog = world.publish("count", 100).await;
    let mut sealing = world.seal(NEVER).await;

    let lender = sharing(&prog, 1, ReuseMode::Fresh);
    let of_job = begin(&world, &signed(&lender), &[], &[]).await;
    let certs = [0, 1, 2].map(|task| fixture::cert(&lender, task, &[0, 0, 0]));
    commit(&world, &certs).await;
    complete(&world, of_job).await;
    assert_eq!(sealing.stored().await.ended, [of_job]);

    let job = sharing(&prog, 2, ReuseMode::Full);
    let id = begin(&world, &signed(&job), &[], &[]).await;
    let taken = [0, 1].map(|task| Taken {
        task,
        of_job,
        of_task: task,
    });
    let taking = world.store.results_take(&world.lease, id, &taken, BEGAN);
    assert_eq!(taking.await.unwrap(), 2);
    commit(&world, &[fixture::cert(&job, 2, &[0, 0, 0])]).await;
    complete(&world, id).await;
    assert_eq!(sealing.stored().await.ended, [id]);
    drop(sealing);

    // Policy 0; the Prog with Job, Certs and Done; Job, Reuse, Cert and Done.
    let sizes: Vec<usize> = world.blocks().await.iter().map(Vec::len).collect();
    assert_eq!(sizes, [1, 6, 4]);

    let store = new_store(&world, "rebuilt.sqlite").await;
    rebuilding(&world, &store).await.read().await.unwrap();
    for id in [of_job, id] {
        let record = store.job_get(id).await.unwrap().unwrap();
        assert_eq!((record.stage, record.stored), (JobStage::Complete, 3));
        assert_eq!(
            decisions(&store, id).await,
            decisions(&world.store, id).await
        );
    }
}

#[tokio::test]
async fn a_lost_store_learns_which_results_were_taken_and_which_of_them_are_void() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let prog = world.publish("count", 100).await;
    sealing.stored().await;
    let lender = sharing(&prog, 1, ReuseMode::Fresh);
    let of_job = record(&world, &mut sealing, &signed(&lender), &[], &[]).await;
    let certs = [0, 1, 2].map(|task| fixture::cert(&lender, task, &[0, 0, 0]));
    decide(&world, &mut sealing, &certs).await;

    let job = sharing(&prog, 2, ReuseMode::Full);
    let id = record(&world, &mut sealing, &signed(&job), &[], &[]).await;
    let taken = [0, 1, 2].map(|task| Taken {
        task,
        of_job,
        of_task: task,
    });
    let taking = world.store.results_take(&world.lease, id, &taken, BEGAN);
    assert_eq!(taking.await.unwrap(), 3);
    assert_eq!(sealing.stored().await.reused, [id]);
    assert_eq!(complete(&world, id).await, Some(JobClosed::Closing));
    assert_eq!(sealing.stored().await.ended, [id]);

    let lie = certs[0].encode(chain());
    let contradicted = Contradicted {
        job: of_job,
        task: 0,
        cert: &lie,
    };
    let void = |index| fixture::void(&certs[0], index).encode(chain());
    let voiding = world
        .store
        .certificate_void(&world.lease, contradicted, void, BEGAN);
    let declared = Voided::Declared {
        runs: true,
        again: vec![id],
    };
    assert_eq!(voiding.await.unwrap(), declared);
    sealing.stored().await;
    let truth = fixture::cert(&job, 0, &[0, 0, 1]);
    decide(&world, &mut sealing, &[truth]).await;
    assert!(matches!(
        complete(&world, id).await,
        Some(JobClosed::Ended(_))
    ));
    drop(sealing);

    let store = new_store(&world, "reuse.sqlite").await;
    let mut rebuilding = rebuilding(&world, &store).await;
    rebuilding.read().await.unwrap();
    for id in [of_job, id] {
        assert_eq!(
            decisions(&store, id).await,
            decisions(&world.store, id).await
        );
        let [found, before] = [&store, &world.store].map(|store| store.job_get(id));
        let (found, before) = (
            found.await.unwrap().unwrap(),
            before.await.unwrap().unwrap(),
        );
        let counts = |job: &JobRecord| (job.accepted, job.stored, job.done_index);
        assert_eq!(counts(&found), counts(&before));
        assert!(store.lost_tasks(id).await.unwrap().is_empty());
    }
    let inputs: Vec<Digest> = certs.iter().map(|cert| cert.input_sha256).collect();
    let computation = job.computation().unwrap();
    let known = async |store: &Store| {
        let known = store.results_of(computation, &inputs, UnixMs(0)).await;
        let mut known = known.unwrap();
        known.sort_by_key(|one| one.input_sha256);
        known
    };
    let found = known(&store).await;
    assert_eq!(found.len(), 3);
    assert_eq!(found, known(&world.store).await);
}

async fn standing_job(store: &Store, id: StandingJobId) -> StandingJobRecord {
    store.standing_get(id).await.unwrap().unwrap()
}

#[tokio::test]
async fn a_lost_store_learns_standing_jobs_with_their_runs_and_ends() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let prog = world.publish("count", 100).await;
    sealing.stored().await;
    let (store, lease) = (&world.store, &world.lease);
    let (source, chunks) = (fixture::source(1), fixture::chunks(1));
    queue((store, lease), &source, &fixture::owner(), &[], &chunks).await;
    sealing.stored().await;
    allow(&world, &mut sealing, fixture::grant(1, None)).await;

    let mut ids = Vec::new();
    for runs in [1, 2] {
        let standing = fixture::standing_job();
        let standing = StandingJob {
            runs,
            job: Job {
                module_sha256: prog.module_sha256,
                manifest_sha256: prog.manifest_sha256,
                ..standing.job
            },
            ..standing
        };
        let signed = fixture::signed_standing(&standing);
        let new = NewStandingJob {
            id: signed.id(),
            submitter_key: standing.submitter_key(),
            signed: signed.encode(),
            title: String::new(),
            program: "count@1.0.0".to_owned(),
            reads: "logs".to_owned(),
            publishes: Some("counts".to_owned()),
            version: 0,
            created_at_ms: BEGAN,
            priority: Priority::Normal,
            refuses_wrong_input: false,
        };
        store.standing_add(&new).await.unwrap();
        assert!(store.standing_begin(lease, new.id).await.unwrap());
        sealing.stored().await;
        let run = SignedJob::of_run(fixture::run(&standing, &source)).unwrap();
        record(&world, &mut sealing, &run, &chunks, &chunks).await;
        ids.push(new.id);
    }
    let done = fixture::done_of(JobId(ids[1].0), 0, 0, DoneReason::Stopped);
    let done = done.encode(chain());
    let ending = store.standing_end(lease, ids[1], StandingJobEnd::Stopped, Some(&done));
    assert!(ending.await.unwrap());
    sealing.stored().await;
    drop(sealing);

    let rebuilt = new_store(&world, "orders.sqlite").await;
    let mut rebuilding = rebuilding(&world, &rebuilt).await;
    rebuilding.read().await.unwrap();
    rebuilding.fetch_inputs().await.unwrap();
    for (id, stage) in ids
        .into_iter()
        .zip([StandingJobStage::Open, StandingJobStage::Ended])
    {
        let mut found = standing_job(&rebuilt, id).await;
        assert_eq!((found.stage, found.runs, found.last_version), (stage, 1, 1));
        // A rebuilt store has the time of the block.
        found.posted.created_at_ms = BEGAN;
        assert_eq!(found, standing_job(store, id).await);
        let runs = rebuilt.standing_runs(id, 10).await.unwrap();
        assert_eq!(runs.len(), 1);
    }
}
