//! Results that later jobs take: what is known about a computation, and what a job has of it.

use crate::store::fixture::{DAY, Database, NOW, on_both_databases};
use crate::store::sharing::{decision, input, sharing, unsigned};
use coordinator::store::{
    Committed, Dropped, INLINE_BYTES, JobEnd, JobStage, KeptResult, OutputPlace, TaskLogRecord,
};
use shared::api::events::JobEvent;
use shared::ids::{Digest, JobId, NodeKey, UnixMs};
use shared::job::{Job, NotReused, ReuseMode};
use shared::ledger::fixture::id_of;
use shared::vote::outcome::{Outcome, Status};
use std::collections::BTreeMap;
use tests::playing_sealer;

/// Why each task's result cannot be taken. Unknown ones are left out.
async fn problems(db: &Database, job: &Job, kept_since: UnixMs) -> Vec<Option<NotReused>> {
    let known = known(db, job, kept_since).await;
    known.into_iter().map(|one| one.problem).collect()
}

/// What is known about the inputs of a job, by task.
async fn known(db: &Database, job: &Job, kept_since: UnixMs) -> Vec<KeptResult> {
    let inputs: Vec<Digest> = (0..job.task_count).map(|task| input(job, task)).collect();
    let computation = job.computation().unwrap();
    let known = db.store.results_of(computation, &inputs, kept_since).await;
    let known = known.unwrap().into_iter();
    let known: BTreeMap<Digest, KeptResult> = known.map(|one| (one.input_sha256, one)).collect();
    let in_order = inputs.iter().filter_map(|input| known.get(input));
    in_order.copied().collect()
}

/// Decides the first tasks of a job, with these outputs.
async fn accept(db: &Database, job: &Job, outputs: &[&[u8]]) -> Vec<Committed> {
    let decisions = (0..).zip(outputs).map(|(task, output)| {
        let cert = unsigned(job, task, Outcome::ok(output, 5));
        decision(&cert, OutputPlace::Here(output.to_vec()))
    });
    db.decide(decisions.collect()).await
}

/// A job with results that are on the ledger.
async fn with_results(db: &Database, job: &Job, outputs: &[&[u8]]) -> JobId {
    let id = begin(db, job).await;
    accept(db, job, outputs).await;
    db.store_all().await;
    id
}

async fn begin(db: &Database, job: &Job) -> JobId {
    let id = db.submit(job).await;
    db.store_all().await;
    id
}

/// The outputs that readers get, by task.
async fn outputs(db: &Database, job: JobId) -> Vec<Option<Vec<u8>>> {
    let page = db.store.decisions_after(job, None, 100, true).await;
    let decisions = page.unwrap().items.into_iter();
    decisions.map(|one| one.output).collect()
}

on_both_databases! {
    async fn nearly_all_results_of_a_large_job_are_taken_with_one_entry(db) {
        let first = sharing(1, 10_000, ReuseMode::Fresh);
        let id = begin(&db, &first).await;
        let decisions = (0..10_000).map(|task| {
            decision(&unsigned(&first, task, Outcome::ok(b"x", 5)), OutputPlace::Here(b"x".to_vec()))
        });
        db.decide(decisions.collect()).await;
        db.store_all().await;
        let next = sharing(2, 10_000, ReuseMode::Full);
        let taker = begin(&db, &next).await;
        let known = known(&db, &next, NOW).await;
        assert_eq!(known.len(), 10_000);
        assert!(known.iter().zip(0..).all(|(one, task)| {
            (one.job, one.task, one.problem) == (id, task, None)
        }));
        let before = db.record(taker).await.last_seq;
        let most = || (0..10_000).filter(|task| task % 1000 != 500);
        assert_eq!(db.take(taker, id, most()).await, 9_990);
        assert_eq!(db.take(taker, id, most()).await, 0, "they are decided");
        let events = db.store.events_after(taker, before, 10).await.unwrap();
        let events: Vec<_> = events.into_iter().map(|one| one.event).collect();
        assert_eq!(events, [JobEvent::TaskReused { tasks: 9_990 }]);
        let queued = db.store.ledger_uncut(10, u64::MAX).await.unwrap();
        assert_eq!(queued.len(), 1);
        assert!(queued[0].body.len() < 300, "{} bytes", queued[0].body.len());
        let stored = db.store_all().await;
        assert_eq!(stored[0].reused, [taker]);
        let record = db.record(taker).await;
        assert_eq!((record.accepted, record.stored, record.votes), (9_990, 9_990, 0));
        assert_eq!(db.store.decided_tasks(taker).await.unwrap().len(), 9_990);
        let copy = db.store.decision_get(taker, 7).await.unwrap().unwrap();
        let earlier = db.store.decision_get(id, 7).await.unwrap().unwrap();
        assert_eq!((copy.of_job, earlier.of_job), (Some(id), None));
        assert_eq!((copy.entry, copy.output), (earlier.entry, earlier.output));
        assert_eq!(db.store.figures().await.unwrap().taken_results, 9_990);
    }

    async fn a_taken_output_is_kept_as_long_as_the_last_job_that_has_taken_it(db) {
        let lease = db.lease().await;
        let first = sharing(1, 2, ReuseMode::Fresh);
        let id = begin(&db, &first).await;
        let large = vec![7; INLINE_BYTES + 1];
        let blob = db.store.blob_put(&large, NOW).await.unwrap().sha256;
        let certs = [0, 1].map(|task| {
            let output = if task == 0 { &b"small"[..] } else { &large };
            unsigned(&first, task, Outcome::ok(output, 5))
        });
        let small = decision(&certs[0], OutputPlace::Here(b"small".to_vec()));
        db.decide(vec![small, decision(&certs[1], OutputPlace::Blob)]).await;
        db.store_all().await;
        db.end(id, JobEnd::Complete).await;
        let next = sharing(2, 2, ReuseMode::Full);
        let taker = begin(&db, &next).await;
        assert_eq!(db.take(taker, id, 0..2).await, 2);
        let later = NOW.plus(20 * DAY);
        db.store.job_close(&lease, taker, &JobEnd::Complete, None, later).await.unwrap();
        playing_sealer::store_all(&db.store, &lease, later).await;

        db.store.gc(NOW.plus(40 * DAY), 30).await.unwrap();
        assert!(db.record(id).await.blobs_deleted);
        assert_eq!(outputs(&db, id).await, [None, None]);
        assert_eq!(outputs(&db, taker).await, [Some(b"small".to_vec()), None]);
        assert!(db.store.blob_info(blob).await.unwrap().is_some());
        assert_eq!(problems(&db, &next, later).await, [None, None]);
        let third = begin(&db, &sharing(3, 2, ReuseMode::Full)).await;
        assert_eq!(db.take(third, id, 0..2).await, 2, "from the certificates of the first job");
        assert_eq!(outputs(&db, third).await, [Some(b"small".to_vec()), None]);
        db.store_all().await;
        db.end(third, JobEnd::Complete).await;

        db.store.gc(NOW.plus(60 * DAY), 30).await.unwrap();
        assert_eq!(db.store.blob_info(blob).await.unwrap(), None);
        let deleted = Some(NotReused::OutputDeleted);
        assert_eq!(problems(&db, &next, UnixMs(0)).await, [deleted, deleted]);
        let fourth = begin(&db, &sharing(4, 2, ReuseMode::Full)).await;
        assert_eq!(db.take(fourth, id, 0..2).await, 0);
        db.store.gc(NOW.plus(90 * DAY), 30).await.unwrap();
        assert_eq!(problems(&db, &next, UnixMs(0)).await, []);
    }

    async fn a_taken_result_has_its_warnings_also_after_the_first_job_has_expired(db) {
        let lease = db.lease().await;
        let first = sharing(1, 2, ReuseMode::Fresh);
        let id = with_results(&db, &first, &[b"x"]).await;
        let (outcome, warning) = (Outcome::ok(b"y", 5), b"skipped bad row 2".to_vec());
        let mut warned = decision(&unsigned(&first, 1, outcome), OutputPlace::Here(b"y".to_vec()));
        let log = |seat| {
            let stderr = warning.clone();
            TaskLogRecord { node_key: NodeKey([seat; 32]), attempt: 1, seat, outcome, stderr }
        };
        warned.logs = vec![log(0), log(1)];
        db.decide(vec![warned]).await;
        db.store_all().await;
        db.end(id, JobEnd::Complete).await;
        let expected = vec![(1, warning); 2];
        let second = begin(&db, &sharing(2, 2, ReuseMode::Full)).await;
        assert_eq!(db.take(second, id, 0..2).await, 2);
        assert_eq!(db.store.first_logs(second).await.unwrap(), expected);
        let later = NOW.plus(20 * DAY);
        db.store.job_close(&lease, second, &JobEnd::Complete, None, later).await.unwrap();
        playing_sealer::store_all(&db.store, &lease, later).await;

        db.store.gc(NOW.plus(40 * DAY), 30).await.unwrap();
        assert_eq!(db.store.first_logs(id).await.unwrap(), []);
        let third = begin(&db, &sharing(3, 2, ReuseMode::Full)).await;
        assert_eq!(db.take(third, id, 0..2).await, 2);
        assert_eq!(db.store.first_logs(third).await.unwrap(), expected);
        assert_eq!(db.store.tasks_with_logs(third, 2).await.unwrap(), 1);
    }

    async fn a_result_is_taken_once_its_certificate_is_on_the_ledger(db) {
        let first = sharing(1, 3, ReuseMode::Fresh);
        let id = begin(&db, &first).await;
        accept(&db, &first, &[b"x"]).await;
        let trapped = unsigned(&first, 1, Outcome::failed(Status::Trap, 1));
        db.decide(vec![decision(&trapped, OutputPlace::Here(Vec::new()))]).await;
        let (deleted, failed) = (Some(NotReused::OutputDeleted), Some(NotReused::Failed));
        assert_eq!(problems(&db, &first, NOW).await, [deleted, failed]);
        let taker = db.submit(&sharing(2, 3, ReuseMode::Full)).await;
        assert_eq!(db.take(taker, id, 0..3).await, 0, "it does not run yet");
        db.store_all().await;
        assert_eq!(problems(&db, &first, NOW).await, [None, failed]);
        assert_eq!(db.take(taker, id, 0..3).await, 1, "one failed, and one is not decided");
        assert_eq!(db.take(id, id, 2..3).await, 0, "no job takes results of itself");
    }

    async fn only_jobs_of_the_same_key_with_the_same_input_are_compared(db) {
        let old = with_results(&db, &sharing(1, 2, ReuseMode::Fresh), &[b"x"]).await;
        let mut other = sharing(2, 2, ReuseMode::Full);
        other.args = vec![b"width=10".to_vec()];
        let newer = with_results(&db, &other, &[b"y"]).await;
        assert_ne!(old, newer);
        let inputs = [input(&other, 0), input(&other, 1)];
        let key = other.submitter_key;
        let found = db.store.jobs_with_inputs(key, &inputs).await.unwrap();
        assert_eq!(found.into_iter().collect::<Vec<_>>(), [(inputs[0], newer)]);
        let of_nobody = shared::ids::SubmitterKey([9; 32]);
        assert!(db.store.jobs_with_inputs(of_nobody, &inputs).await.unwrap().is_empty());
        assert!(db.store.has_reuse().await.unwrap());
    }

    async fn each_input_has_its_newest_job_among_many_computations(db) {
        let mut ids = Vec::new();
        for number in 1..=20_u8 {
            let mut job = sharing(number, 3, ReuseMode::Full);
            job.args = vec![format!("width={number}").into_bytes()];
            let outputs: &[&[u8]] = if number <= 7 { &[b"x", b"y"] } else { &[b"x"] };
            ids.push(with_results(&db, &job, outputs).await);
        }
        let next = sharing(21, 3, ReuseMode::Full);
        let inputs = [0, 1, 2].map(|task| input(&next, task));
        let found = db.store.jobs_with_inputs(next.submitter_key, &inputs).await.unwrap();
        assert_eq!(found, BTreeMap::from([(inputs[0], ids[19]), (inputs[1], ids[6])]));
    }

    async fn a_certificate_with_another_outcome_names_the_one_that_it_contradicts(db) {
        let first = sharing(1, 2, ReuseMode::Fresh);
        let id = with_results(&db, &first, &[b"lie", b"x"]).await;
        let contradictions = async |job: &Job, outputs: &[&[u8]]| {
            begin(&db, job).await;
            let answers = accept(&db, job, outputs).await.into_iter();
            let named = answers.map(|answer| match answer {
                Committed::First { contradicts, .. } => contradicts,
                _ => panic!("{answer:?}"),
            });
            named.collect::<Vec<_>>()
        };
        let second = sharing(2, 2, ReuseMode::Fresh);
        assert_eq!(contradictions(&second, &[b"truth", b"x"]).await, [Some((id, 0)), None]);
        assert_eq!(known(&db, &first, NOW).await[0].job, id, "a known result stays");
        // The first output is too long for this job, so its tasks may end in another way.
        let mut small = sharing(3, 2, ReuseMode::Fresh);
        small.limits.output_bytes = 2;
        assert_eq!(contradictions(&small, &[b"", b"x"]).await, [None, None]);
        let mut strict = sharing(4, 2, ReuseMode::Fresh);
        strict.trust = 5;
        assert_eq!(contradictions(&strict, &[b"truth", b"x"]).await, [Some((id, 0)), None]);
        assert_eq!(known(&db, &first, NOW).await[0].job, id_of(&strict), "its trust level is higher");
    }

    async fn a_result_gives_way_to_the_same_one_within_a_lower_limit(db) {
        let mut first = sharing(1, 1, ReuseMode::Full);
        first.trust = 5;
        with_results(&db, &first, &[b"x"]).await;
        let with_limits = |number: u8, fuel: u64, output_bytes| {
            let mut job = sharing(number, 1, ReuseMode::Full);
            job.limits.fuel = fuel;
            job.limits.output_bytes = output_bytes;
            job
        };
        let (fuel, output_bytes) = (first.limits.fuel, first.limits.output_bytes);
        let less_fuel = with_limits(2, fuel - 1, output_bytes);
        assert_eq!(less_fuel.difference(&first), Some(NotReused::Fuel));
        let id = with_results(&db, &less_fuel, &[b"x"]).await;
        assert_eq!(known(&db, &first, NOW).await[0].job, id, "less fuel");
        let id = with_results(&db, &with_limits(3, fuel - 1, 2), &[b"x"]).await;
        assert_eq!(known(&db, &first, NOW).await[0].job, id, "less output");
        with_results(&db, &with_limits(4, fuel, output_bytes), &[b"x"]).await;
        assert_eq!(known(&db, &first, NOW).await[0].job, id, "higher limits can take it");
        let taker = begin(&db, &with_limits(5, fuel - 1, 2)).await;
        assert_eq!(db.take(taker, id, 0..1).await, 1);
    }

    async fn tasks_whose_taken_results_are_refused_are_open_again(db) {
        let lease = db.lease().await;
        let first = sharing(1, 3, ReuseMode::Fresh);
        let id = with_results(&db, &first, &[b"a", b"b", b"c"]).await;
        let taker = begin(&db, &sharing(2, 3, ReuseMode::Full)).await;
        assert_eq!(db.take(taker, id, 0..3).await, 3);
        db.store.job_close(&lease, taker, &JobEnd::Complete, None, NOW).await.unwrap();
        let queued = db.store.ledger_uncut(10, u64::MAX).await.unwrap();
        assert_eq!(queued.len(), 2);
        let dropping = db.store.ledger_drop(&lease, queued[0].num, "same_kept", NOW);
        assert_eq!(dropping.await.unwrap(), Some(Dropped::Taken { job: taker }));
        assert!(db.store.ledger_uncut(10, u64::MAX).await.unwrap().is_empty(), "nor is it complete");
        let record = db.record(taker).await;
        assert_eq!((record.stage, record.accepted, record.stored), (JobStage::Running, 0, 0));
        assert_eq!(outputs(&db, taker).await, []);
        assert!(db.store.lost_tasks(taker).await.unwrap().is_empty());
        let closing = db.store.job_close(&lease, taker, &JobEnd::Complete, None, NOW);
        assert_eq!(closing.await.unwrap(), None, "the hub may not know it yet");
        assert_eq!(problems(&db, &first, NOW).await, [None; 3]);
    }
}
