//! Results that jobs take from earlier ones: how a storage node records, serves and keeps them.

use super::cleaning::done;
use super::damage::change_of;
use super::world::{World, chain, proof_of};
use crate::CleanReport;
use crate::wire::AppendAnswer;
use axum::body::{Body, to_bytes};
use axum::http::{Request, StatusCode};
use serde::de::DeserializeOwned;
use shared::api::jobs::{JobView, ResultsPage};
use shared::crypto::codec::Canonical as _;
use shared::crypto::http_auth::{Credentials, Http};
use shared::ids::{DAY_MS, Digest, RequestNonce};
use shared::job::leaf::{Leaf, input_root};
use shared::job::verified_job::{Decision, VerifiedJob};
use shared::job::{Input, Job, ReuseMode};
use shared::ledger::entry::reuse::{Reuse, ReuseRange};
use shared::ledger::fixture::{self, RANGE, id_of, job_entry, reuse_entry, sharing};
use tower::ServiceExt as _;

pub(super) fn lender() -> Job {
    sharing(10, ReuseMode::Fresh)
}

pub(super) fn taker() -> Job {
    sharing(11, ReuseMode::Full)
}

pub(super) fn good(job: &Job, task: u32) -> Vec<u8> {
    fixture::cert(job, task, &[0, 0, 0]).encode(chain())
}

/// A Void for the lender's Cert of a task.
pub(super) fn void(task: u32, cert_index: u64) -> Vec<u8> {
    let cert = fixture::cert(&lender(), task, &[0, 0, 0]);
    fixture::void(&cert, cert_index).encode(chain())
}

/// Nodes with both jobs. The lender's Certs are the three entries from the returned index on.
pub(super) async fn with_results(nodes: usize) -> (World, u64) {
    let mut world = World::with_program(nodes).await;
    let jobs = [lender(), taker()];
    world.add(1, &jobs.map(|job| job_entry(&job))).await;
    world.blobs = vec![vec![0]];
    let first = world.tip.size();
    world
        .add(1, &[0, 1, 2].map(|task| good(&lender(), task)))
        .await;
    (world, first)
}

/// The taker's entry for all its tasks.
pub(super) fn all_taken() -> Vec<u8> {
    reuse_entry(&taker(), &lender(), 0, 0, 3)
}

/// The job over `count` chunks that all have the input of the fixture's first task, and the list of
/// its leaves.
pub(super) fn over_equal_chunks(job: Job, count: u32) -> (Job, Vec<Leaf>) {
    let input = RANGE.leaf(0).and_then(|leaf| leaf.input_sha256());
    let leaf = Leaf::Chunk {
        sha256: input.unwrap(),
        len: 4,
    };
    let leaves = vec![leaf; count as usize];
    let job = Job {
        input: Input::Chunks,
        task_count: count,
        input_root: input_root(leaves.iter().copied()),
        ..job
    };
    (job, leaves)
}

/// What the first node answers to the submitter.
pub(super) async fn read<T: DeserializeOwned>(world: &World, target: String) -> T {
    let request = Http {
        method: "GET".to_owned(),
        target,
        body_sha256: Digest::of(&[]),
        time_ms: world.clock.now(),
        nonce: RequestNonce([1; 16]),
    };
    let signed = Credentials::sign(chain(), &fixture::submitter(), &request);
    let asking = Request::get(&request.target).header("authorization", signed.header());
    let asking = asking.body(Body::empty()).unwrap();
    let response = world.router().oneshot(asking).await.unwrap();
    assert_eq!(response.status(), StatusCode::OK);
    let body = to_bytes(response.into_body(), 1 << 24).await.unwrap();
    serde_json::from_slice(&body).unwrap()
}

async fn view(world: &World) -> JobView {
    read(world, format!("/api/v1/jobs/{}", id_of(&taker()))).await
}

/// Verifies all results of the taker. Returns their tasks, and whether each was taken.
async fn results(world: &World) -> Vec<(u32, bool)> {
    let id = id_of(&taker());
    let job = VerifiedJob::new(chain(), id, &job_entry(&taker()), &[]).unwrap();
    let page: ResultsPage = read(world, format!("/api/v1/jobs/{id}/results")).await;
    let results = page.results.iter().map(|result| {
        let verdict = job.check(result).unwrap();
        assert!(matches!(verdict, Decision::Accepted(_)), "{verdict:?}");
        assert_eq!(result.output.as_deref(), Some(&[0][..]));
        (result.task, result.earlier_job.is_some())
    });
    results.collect()
}

#[tokio::test]
async fn a_submitter_verifies_taken_results_until_they_are_void() {
    let (mut world, first) = with_results(1).await;
    world.add(1, &[all_taken(), done(&taker(), 3)]).await;
    assert_eq!(results(&world).await, [(0, true), (1, true), (2, true)]);
    assert_eq!(view(&world).await.tasks.stored, 3);

    world.add(1, &[void(0, first)]).await;
    assert_eq!(results(&world).await, [(1, true), (2, true)]);
    let tasks = view(&world).await.tasks;
    assert_eq!((tasks.stored, tasks.waiting), (2, 1));

    world.restart(0).await;
    world.add(1, &[good(&taker(), 0)]).await;
    assert_eq!(results(&world).await, [(0, false), (1, true), (2, true)]);
    assert_eq!(view(&world).await.tasks.stored, 3);
}

#[tokio::test]
async fn ten_thousand_results_are_taken_at_once() {
    let mut world = World::with_program(1).await;
    let (lender, few) = over_equal_chunks(lender(), 100);
    let (taker, many) = over_equal_chunks(taker(), 10_000);
    for leaves in [few, many] {
        super::sources::note(&mut world, &leaves);
    }
    world.add(1, &[job_entry(&lender), job_entry(&taker)]).await;
    world.blobs = vec![vec![0]];
    let certs = (0..100).map(|task| fixture::cert_of(&lender, task, 0, &[0, 0, 0]));
    let certs: Vec<Vec<u8>> = certs.map(|cert| cert.encode(chain())).collect();
    world.add(1, &certs).await;
    let ranges = (0..100).map(|range| ReuseRange {
        task: 100 * range,
        of_task: 0,
        count: 100,
    });
    let reuse = Reuse {
        job_id: id_of(&taker),
        of_job: id_of(&lender),
        ranges: ranges.collect(),
    };
    let place = world.tip.size();
    world.add(1, &[reuse.encode(chain())]).await;
    world.restart(0).await;
    world.add(1, &[done(&taker, 10_000)]).await;

    let (tasks, has_more) = world
        .first()
        .jobs
        .tasks(id_of(&taker), 9_950, 500)
        .await
        .unwrap();
    assert!(!has_more);
    assert_eq!(tasks.len(), 50);
    for (task, number) in tasks.iter().zip(9_950..) {
        let of_task = usize::try_from(number % 100).unwrap();
        assert_eq!((task.task, task.index), (number, place));
        assert_eq!(task.entry, certs[of_task]);
        assert_eq!(task.earlier_job.as_deref(), Some(&lender));
    }
}

async fn has_output(world: &World) -> bool {
    let missing = world.first().blobs.missing(&[Digest::of(&[0])]).await;
    missing.unwrap().is_empty()
}

#[tokio::test]
async fn an_earlier_job_keeps_its_outputs_for_a_job_that_took_them() {
    let (mut world, _) = with_results(1).await;
    world.add(1, &[all_taken(), done(&lender(), 3)]).await;
    world.clock.advance(30 * DAY_MS);
    let nothing = CleanReport::default();
    assert_eq!(world.first().clean(7).await.unwrap(), nothing);
    world.add(1, &[done(&taker(), 3)]).await;
    world.clock.advance(6 * DAY_MS);
    assert_eq!(world.first().clean(7).await.unwrap(), nothing);
    assert!(has_output(&world).await);
    world.clock.advance(2 * DAY_MS);
    let cleaned = world.first().clean(7).await.unwrap();
    assert_eq!((cleaned.expired_tasks, cleaned.blobs), (6, 1));
}

#[tokio::test]
async fn a_job_that_took_results_takes_none_away_when_it_expires() {
    let (mut world, _) = with_results(1).await;
    world.add(1, &[all_taken(), done(&taker(), 3)]).await;
    world.clock.advance(8 * DAY_MS);
    let cleaned = world.first().clean(7).await.unwrap();
    assert_eq!((cleaned.expired_tasks, cleaned.blobs), (3, 0));
    assert!(has_output(&world).await);
    world.add(1, &[done(&lender(), 3)]).await;
    world.clock.advance(8 * DAY_MS);
    let cleaned = world.first().clean(7).await.unwrap();
    assert_eq!((cleaned.expired_tasks, cleaned.blobs), (3, 1));
}

#[tokio::test]
async fn outputs_that_the_accepted_block_takes_stay() {
    let (mut world, _) = with_results(1).await;
    world.add(1, &[done(&lender(), 3)]).await;
    world.clock.advance(8 * DAY_MS);
    let made = world.make(1, &[all_taken()]);
    let acks = world.acks(&[0], 1, &made).await;
    let nothing = CleanReport::default();
    assert_eq!(world.first().clean(7).await.unwrap(), nothing);
    world.commit(0, &proof_of(&made, acks)).await;
    world.go_on(&made);
    assert_eq!(world.first().clean(7).await.unwrap(), nothing);
    assert!(has_output(&world).await);
}

#[tokio::test]
async fn expired_outputs_are_taken_only_if_a_quorum_still_has_them() {
    let (mut world, _) = with_results(3).await;
    world.add(1, &[done(&lender(), 3)]).await;
    world.clock.advance(8 * DAY_MS);
    assert_eq!(world.first().clean(7).await.unwrap().expired_tasks, 3);
    let made = world.make(1, &[all_taken()]);
    let refused = world.append(0, 1, &made).await;
    let AppendAnswer::Broken { entry: 0, rule } = refused else {
        panic!("{refused:?}");
    };
    assert!(rule.starts_with("rule same_kept: "), "{rule}");

    let proof = proof_of(&made, world.acks(&[1, 2], 1, &made).await);
    let mut missed = world.message(1, &made);
    missed.committed = Some(proof.clone());
    let taken = world.first().append(missed.into()).await.unwrap();
    assert!(matches!(taken, AppendAnswer::Ack(_)), "{taken:?}");
    for (node, has_expired) in [(0, true), (1, false)] {
        world.commit(node, &proof).await;
        let job = world.nodes[node].jobs.get(id_of(&taker())).await;
        assert_eq!(job.unwrap().unwrap().expired, has_expired);
    }
}

/// Makes a database what it was before tasks could take results.
const OLDER: [&str; 10] = [
    "DROP TRIGGER a_replaced_result_is_kept",
    "DROP INDEX tasks_taken",
    "DROP INDEX voids_by_cert",
    "DROP TABLE replaced_results",
    "DROP TABLE takes",
    "DROP TABLE orders",
    "ALTER TABLE tasks DROP COLUMN of_job",
    "ALTER TABLE tasks DROP COLUMN of_task",
    "ALTER TABLE tasks DROP COLUMN cert_idx",
    "DELETE FROM _sqlx_migrations WHERE version = 7",
];

#[tokio::test]
async fn the_results_in_an_older_database_can_be_taken() {
    let (mut world, _) = with_results(1).await;
    for sql in OLDER {
        change_of(&world, 0, sql).await;
    }
    world.restart(0).await;
    world.add(1, &[all_taken(), done(&taker(), 3)]).await;
    assert_eq!(results(&world).await.len(), 3);
}
