//! The feed of a job: which results it has, what its last update adds, and what it leaves out.

use reqwest::Method;
use shared::api::feed::JobUpdate;
use shared::api::jobs::{CancelJob, TaskResult};
use shared::api::problem::ProblemCode;
use shared::api::tokens::Scope;
use shared::ids::{Digest, JobId};
use shared::job::Cancel;
use tests::decided::Voters;
use tests::event_reader::EventReader;
use tests::server::TestServer;
use tests::user::{JobBuilder, TestUser};

const INPUT: &[u8] = b"input";

async fn open(user: &TestUser, job: JobId, query: &str) -> EventReader {
    let path = format!("jobs/{job}/feed?{query}");
    EventReader::new(user.ask(Method::GET, &path).begin().await)
}

/// A job of `tasks` tasks, with its owner and its volunteers.
async fn running(server: &TestServer, tasks: usize) -> (TestUser, JobId, Voters<'_>) {
    let (user, program) = server.publisher().await;
    user.upload(INPUT).await;
    let job = JobBuilder::chunks(&program, &vec![INPUT; tasks]);
    let id = user.submit(&job).await.job_id;
    let voters = Voters::of(server, job.sign(&user)).await;
    (user, id, voters)
}

async fn cancel(server: &TestServer, user: &TestUser, job_id: JobId) {
    let time_ms = server.clock.now();
    let cancel = Some(Cancel { job_id, time_ms }.sign(user.chain(), user.secret()));
    let path = format!("jobs/{job_id}/cancel");
    assert_eq!(user.post(&path, &CancelJob { cancel }).await.status, 200);
}

/// Reads a feed to its end. Returns all of its results, and the last update.
async fn read_to_end(mut feed: EventReader) -> (Vec<TaskResult>, JobUpdate) {
    let mut results = Vec::new();
    let mut last = None;
    while let Some(update) = feed.next::<JobUpdate>().await {
        results.extend(update.results.clone());
        last = Some(update);
    }
    (results, last.unwrap())
}

#[tokio::test]
async fn a_feed_has_each_stored_result_once_and_ends_with_what_the_other_routes_say() {
    let server = TestServer::start().await;
    let (user, id, voters) = running(&server, 3).await;
    let policy = Digest::of(b"a policy");
    let query = format!("results=on_ledger&policy={policy}&known_size=1&progress=true");
    let feed = open(&user, id, &query).await;
    let bare = open(&user, id, "").await;

    voters.accept(2, INPUT, b"two", None).await;
    voters.exit(0, INPUT, 3, b"a warning").await;
    cancel(&server, &user, id).await;
    let (results, last) = read_to_end(feed).await;

    let stored = results.iter().map(|one| (one.task, one.index.is_some()));
    assert_eq!(stored.collect::<Vec<_>>(), [(2, true), (0, true)]);
    assert!(last.job.state.has_ended());
    let get = async |route: &str| user.get(&format!("jobs/{id}/{route}")).await;
    assert_eq!(last.doubts, Some(get("doubts").await.ok()));
    assert_eq!(last.warnings, Some(get("warnings").await.ok()));
    let progress = last.progress.unwrap();
    assert_eq!(progress.job.state, last.job.state);
    assert!(progress.squares.starts_with('x') && progress.squares.ends_with('+'));
    // This server has no storage nodes, which must not hold back the end.
    assert_eq!(last.proof, None);

    let (results, last) = read_to_end(bare).await;
    assert!(results.is_empty() && last.doubts.is_none() && last.proof.is_none());
    assert_eq!(last.progress, None);
    for refused in ["known_size=1", "results=soon"] {
        let answer = get(&format!("feed?{refused}")).await;
        assert_eq!(answer.code(), ProblemCode::InvalidRequest, "{refused}");
    }
}

#[tokio::test]
async fn large_results_are_left_to_the_other_routes() {
    let server = TestServer::start().await;
    let (user, id, voters) = running(&server, 6).await;
    for task in 0..5 {
        voters.accept(task, INPUT, &vec![7; 60_000], None).await;
    }
    cancel(&server, &user, id).await;

    let (results, last) = read_to_end(open(&user, id, "results=before_block").await).await;
    assert_eq!(last.job.tasks.stored, 5);
    assert!(results.is_empty() && last.doubts.is_none());
}

#[tokio::test]
async fn the_feed_of_a_revoked_token_ends_before_its_next_result() {
    let server = TestServer::start().await;
    let (user, id, voters) = running(&server, 2).await;
    let token = server.token(&[Scope::JobsRead]).await;
    let mut feed = open(&token, id, "results=before_block").await;
    feed.next::<JobUpdate>().await.unwrap();

    for record in server.store.tokens_page(None, 9).await.unwrap().items {
        let now = server.clock.now();
        server
            .store
            .token_revoke(&record.token.id, now)
            .await
            .unwrap();
    }
    voters.accept(0, INPUT, b"secret", None).await;
    cancel(&server, &user, id).await;
    while let Some(update) = feed.next::<JobUpdate>().await {
        assert!(update.results.is_empty());
    }
}
