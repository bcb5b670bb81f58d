//! Jobs with files: which chunks are asked for, who may read them, and what is refused.

use super::standing_jobs::{self, open_source, published_as, standing_job};
use shared::api::problem::ProblemCode;
use shared::guest::files::FileList;
use shared::ids::Digest;
use shared::job::Shown;
use shared::job::leaf::Leaf;
use shared::ledger::fixture::file_list;
use tests::programs::{self, Program};
use tests::server::TestServer;
use tests::user::{JobBuilder, TestUser};

const FUNCTION: &[u8] = b"function";
const MODEL: &[u8] = b"weights";

fn list() -> Vec<u8> {
    file_list(&[("a/model", MODEL), ("common", FUNCTION)])
}

fn with_files(job: JobBuilder, list: &[u8]) -> JobBuilder {
    job.with(|job| (job.files, job.common_sha256) = (true, Digest::of(list)))
}

fn range_job(program: &Program, list: &[u8]) -> JobBuilder {
    with_files(JobBuilder::range(program, 0, 1, 1), list)
}

/// A user who has published a program and uploaded [`list`].
async fn prepared(server: &TestServer) -> (TestUser, Program) {
    let (user, program) = (server.submitter(), programs::nothing("nothing", "1.0.0"));
    user.publish(&program).await;
    user.upload(&list()).await;
    (user, program)
}

async fn refusal(user: &TestUser, job: &JobBuilder) -> String {
    user.post("jobs", &job.body(user)).await.problem().detail
}

/// Whether the user gets the list, the function and the model.
async fn readable(user: &TestUser, query: &str) -> Vec<bool> {
    let mut found = Vec::new();
    for blob in [list().as_slice(), FUNCTION, MODEL] {
        let answer = user
            .get(&format!("blobs/{}?{query}", Digest::of(blob)))
            .await;
        assert!(
            matches!(answer.status, 200 | 401 | 404),
            "{}",
            answer.status
        );
        found.push(answer.body == blob);
    }
    found
}

#[tokio::test]
async fn naming_the_list_or_the_chunks_of_another_key_grants_nothing() {
    let server = TestServer::start().await;
    let (ann, program) = prepared(&server).await;
    ann.upload(FUNCTION).await;
    ann.upload(MODEL).await;
    let (eve, job) = (server.submitter(), range_job(&program, &list()));
    for job in [&job, &range_job(&program, b"unknown")] {
        assert!(refusal(&eve, job).await.starts_with("upload the file list"));
    }
    eve.upload(&list()).await;
    let posted = eve.submit(&job).await;
    assert_eq!(posted.missing_total, 2);
    eve.show(posted.job_id, Shown::Result).await;
    let link = server.bearer(&eve.share(posted.job_id, true).await.link.unwrap());
    let query = format!("job={}", posted.job_id);
    for user in [eve, link, server.anyone()] {
        assert_eq!(readable(&user, &query).await, [true, false, false]);
    }
}

#[tokio::test]
async fn missing_chunks_are_named_before_more_inputs_than_an_answer_has() {
    let server = TestServer::start().await;
    let (ann, program) = prepared(&server).await;
    let leaves = (0..10_000_u32).map(|task| {
        let mut sha256 = Digest::NONE;
        sha256.0[28..].copy_from_slice(&task.to_be_bytes());
        Leaf::Chunk { sha256, len: 1 }
    });
    let job = JobBuilder::of_leaves(&program, &leaves.collect::<Vec<_>>());
    let posted = ann.submit(&with_files(job, &list())).await;
    assert_eq!(
        (posted.missing.len(), posted.missing_total),
        (10_000, 10_002)
    );
    for chunk in [FUNCTION, MODEL] {
        assert!(posted.missing.contains(&Digest::of(chunk)));
    }
}

#[tokio::test]
async fn bad_lists_and_files_over_the_limits_are_refused() {
    let server = TestServer::builder().limits(|limits| {
        limits.files_bytes = 10;
        limits.chunk_bytes = 1 << 20;
    });
    let server = server.start().await;
    let (ann, program) = prepared(&server).await;
    let labelled = FileList::new(Vec::new(), Vec::new(), true).unwrap();
    for (list, words) in [
        (list(), "--max-files"),
        (b"no list".to_vec(), "not a valid file list"),
        (labelled.encode(), "labels"),
    ] {
        ann.upload(&list).await;
        let said = refusal(&ann, &range_job(&program, &list)).await;
        assert!(said.contains(words), "{said}");
    }

    // A module may have this size. A common file may not, whether it comes before or after its job.
    let [early, late] = [1_u8, 2].map(|byte| vec![byte; (1 << 20) + 1]);
    let naming = |file: &[u8]| range_job(&program, file).with(|job| job.files = false);
    ann.upload(&early).await;
    assert!(refusal(&ann, &naming(&early)).await.contains("--max-chunk"));
    ann.submit(&naming(&late)).await;
    assert_eq!(
        ann.put(&late).send().await.code(),
        ProblemCode::BodyTooLarge
    );
}

#[tokio::test]
async fn a_standing_job_runs_with_its_files_and_their_outputs_are_not_published() {
    let server = TestServer::start().await;
    let (ann, program) = prepared(&server).await;
    let source = ann.publish_version(&open_source("air", &[b"one"])).await;
    let mut standing = standing_job(&server, &ann, &program, source.version.source_id);
    (standing.job.files, standing.job.common_sha256) = (true, Digest::of(&list()));
    ann.upload(FUNCTION).await;
    let posted = standing_jobs::post(&ann, &standing).await;
    assert_eq!(posted.missing_chunks, [Digest::of(MODEL)]);
    ann.upload(MODEL).await;
    assert_eq!(standing_jobs::post(&ann, &standing).await.missing, None);
    let view =
        standing_jobs::until(&ann, posted.standing_id, "it runs", |view| view.runs == 1).await;

    standing.publishes = Some(published_as("outputs"));
    let run = view.newest_runs[0].job_id;
    let outputs = open_source("outputs", &[b"1"]).with(|source| source.made_by = Some(run));
    for answer in [
        ann.post("orders", &standing_jobs::body(&ann, &standing))
            .await,
        ann.post("sources", &outputs.body(&ann)).await,
    ] {
        let said = answer.problem().detail;
        assert!(said.contains("cannot be published"), "{said}");
    }
}

on_both_databases! {
    async fn chunks_are_uploaded_once_and_visitors_get_only_the_list_and_the_common_file(server) {
        let (ann, program) = prepared(&server).await;
        ann.upload(FUNCTION).await;
        let job = range_job(&program, &list());
        let posted = ann.submit(&job).await;
        assert_eq!(posted.missing, [Digest::of(MODEL)]);
        ann.upload(MODEL).await;
        server.until_stored().await;
        for next in [range_job(&program, &list()), job.again(&ann, &[0])] {
            assert_eq!(ann.submit(&next).await.missing_total, 0);
        }

        let query = format!("job={}", posted.job_id);
        let link = server.bearer(&ann.share(posted.job_id, true).await.link.unwrap());
        assert_eq!(readable(&ann, &query).await, [true; 3]);
        assert_eq!(readable(&link, &query).await, [true; 3]);
        assert_eq!(readable(&server.anyone(), &query).await, [false; 3]);
        ann.show(posted.job_id, Shown::Result).await;
        for visitor in [server.anyone(), server.submitter()] {
            assert_eq!(readable(&visitor, &query).await, [true, true, false]);
        }
    }
}
