//! Results in doubt as readers see them, appeals, and bans that cast doubt. The server has no
//! working referee and no volunteers, so nothing is repaired.

use super::standing_jobs::{post, published_as, standing_job, until};
use super::standing_outputs::{correct, nth_run};
use super::standing_runs::{complete, decide, end, has_settled, run_once, users};
use coordinator::store::{Commit, ReviewChange};
use platform::clock::Clock;
use reqwest::Method;
use serde_json::json;
use shared::api::Page;
use shared::api::behind::BehindCause;
use shared::api::doubts::{Appeal, Doubts, DoubtsPage, Obstacle};
use shared::api::health::Health;
use shared::api::jobs::{EarlierResult, JobSubmitted, JobView};
use shared::api::problem::ProblemCode;
use shared::api::public::JobProgress;
use shared::api::sources::SourceView;
use shared::api::standing_jobs::{StandingJobProblem, StandingJobView};
use shared::api::tokens::Scope;
use shared::api::verdict::Reason;
use shared::ids::{Digest, NodeKey};
use shared::ledger::fixture::BEGAN;
use shared::source::Grant;
use std::time::Duration;
use tests::decided::Voters;
use tests::server::TestServer;
use tests::user::JobBuilder;

/// Returns whether the request is accepted.
async fn ban(server: &TestServer, node: NodeKey, banned: bool, doubt: bool) -> bool {
    server
        .store
        .node_joined(node, "", "", server.clock.now())
        .await
        .unwrap();
    let admin = server.token(&[Scope::NodesWrite]).await;
    let body = json!({"banned": banned, "doubt": doubt, "reason": ""});
    let request = admin.ask(Method::PUT, &format!("admin/nodes/{node}/ban"));
    request.json(&body).send().await.status == 200
}

#[tokio::test]
async fn a_ban_casts_doubt_only_on_request_and_readers_learn_why_there_is_no_repair() {
    let server = TestServer::start().await;
    let (ann, (bob, program)) = (server.submitter(), server.publisher().await);
    let data = ann.publish_source("air", &[b"one", b"two"]).await;
    let grant = async |number, until| {
        let grant = ann.grant("air", number, &[bob.key()], until);
        assert_eq!(ann.post("sources/air/grants", &grant).await.status, 200);
    };
    grant(1, None).await;
    let job = JobBuilder::source(&program, &data.version);
    let id = bob.submit(&job).await.job_id;
    let voters = Voters::of(&server, job.sign(&bob)).await;
    voters.accept(0, b"one", b"1", None).await;
    voters.accept(1, b"two", b"2", None).await;
    end(&server, id).await;
    grant(2, Grant::TAKEN_BACK).await;
    let page = async |token: &str| -> DoubtsPage {
        bob.get(&format!("jobs/{id}/doubts?page_size=1&page_token={token}"))
            .await
            .ok()
    };

    let [liar, rude, _] = voters.keys();
    assert!(ban(&server, rude, true, false).await);
    assert!(!ban(&server, rude, false, true).await);
    let clean = page("").await;
    assert!(
        clean.items.is_empty() && clean.doubts.is_none(),
        "{clean:?}"
    );
    assert!(ban(&server, liar, true, true).await);
    let first = page("").await;
    assert_eq!(first.items[0].caught, [liar]);
    let last = page(&first.next_page_token).await;
    assert_eq!((last.items[0].task, last.next_page_token.as_str()), (1, ""));

    assert!(ban(&server, liar, false, false).await);
    let view: JobView = bob.get(&format!("jobs/{id}")).await.ok();
    let jobs: Page<JobView> = bob.get("jobs").await.ok();
    let progress: JobProgress = bob.get(&format!("jobs/{id}/progress")).await.ok();
    let doubts = Doubts {
        results: 2,
        obstacle: Some(Obstacle::GrantRevoked),
        ..Doubts::default()
    };
    assert_eq!(
        [
            last.doubts,
            view.doubts,
            jobs.items[0].doubts,
            progress.job.doubts
        ],
        [Some(doubts); 4]
    );
}

#[tokio::test]
async fn appeals_put_results_in_doubt_and_are_limited() {
    let server = TestServer::builder()
        .clock(Clock::manual(BEGAN))
        .start()
        .await;
    let (user, program) = server.publisher().await;
    let job = JobBuilder::range(&program, 0, 66, 1);
    let id = user.submit(&job).await.job_id;
    let voters = Voters::of(&server, job.sign(&user)).await;
    for task in 0..65 {
        voters
            .accept(task, format!("{task} {}\n", task + 1).as_bytes(), b"", None)
            .await;
    }
    end(&server, id).await;
    let appeal = async |tasks: std::ops::Range<u32>| {
        let tasks = tasks.collect();
        user.post(
            &format!("jobs/{id}/appeals"),
            &Appeal {
                tasks,
                indexes: Vec::new(),
            },
        )
        .await
    };
    for invalid in [0..0, 66..67] {
        assert_eq!(appeal(invalid).await.code(), ProblemCode::InvalidRequest);
    }
    assert_eq!(appeal(65..66).await.ok::<Doubts>(), Doubts::default());
    for until in [16, 32, 48, 64] {
        let doubts: Doubts = appeal(until - 16..until).await.ok();
        assert_eq!(
            (doubts.contradicted, doubts.obstacle),
            (until, Some(Obstacle::RefereeOff))
        );
    }
    assert_eq!(appeal(64..65).await.code(), ProblemCode::RateLimited);
}

#[tokio::test]
async fn only_readers_link_a_job_and_a_wrong_input_is_refused_unless_the_client_accepts_it() {
    let server = TestServer::start().await;
    let (user, program) = server.publisher().await;
    let first = JobBuilder::range(&program, 0, 1, 1);
    let id = user.submit(&first).await.job_id;
    let voters = Voters::of(&server, first.sign(&user)).await;
    voters.accept(0, b"0 1\n", b"", None).await;
    end(&server, id).await;
    let appeal = Appeal {
        tasks: vec![0],
        indexes: Vec::new(),
    };
    let _: Doubts = user.post(&format!("jobs/{id}/appeals"), &appeal).await.ok();

    let next = JobBuilder::range(&program, 0, 2, 1);
    let link = EarlierResult::new(id, Digest::NONE, [].into_iter());
    let stranger = server.submitter();
    let mut body = next.body(&stranger);
    body.input_from = vec![link.clone()];
    let refused = stranger.post("jobs", &body).await;
    assert!(
        refused
            .problem()
            .detail
            .contains("whose result you may read")
    );

    let mut body = next.body(&user);
    (body.input_from, body.accept_doubt) = (vec![link], Some(false));
    assert_eq!(
        user.post("jobs", &body).await.code(),
        ProblemCode::InputWrong
    );
    // Released clients do not send the field.
    body.accept_doubt = None;
    let admitted: JobSubmitted = user.post("jobs", &body).await.ok();
    let view: JobView = user.get(&format!("jobs/{}", admitted.job_id)).await.ok();
    assert_eq!(view.verdict().reason, Some(Reason::InputWrong));
}

#[tokio::test]
async fn a_standing_job_publishes_no_outputs_that_are_in_doubt() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let mut standing = standing_job(&server, &bob, &program, first.id(&ann));
    standing.publishes = Some(published_as("letters"));
    let id = post(&bob, &standing).await.standing_id;
    let view = until(&bob, id, "the first run", |view| view.runs == 1).await;
    let run = view.newest_runs[0].job_id;
    decide(&server, &bob, run, &[b"one", b"two"]).await;
    let mut commit = Commit::default();
    commit.reviews.push((run, 0, ReviewChange::Unresolved));
    server
        .store
        .commit_decisions(&server.lease, &commit, server.clock.now())
        .await
        .unwrap();
    end(&server, run).await;
    let is_blocked = |view: &StandingJobView| matches!(&view.problem, Some(StandingJobProblem::NotPublished { detail }) if detail.contains("in doubt"));
    until(&bob, id, "the reason", is_blocked).await;
    assert_eq!(
        bob.get("sources/letters").await.code(),
        ProblemCode::NotFound
    );
}

#[tokio::test]
async fn published_results_inherit_the_doubts_of_their_inputs() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let source =
        async |name: &str| -> SourceView { bob.get(&format!("sources/{name}")).await.ok() };
    let mut standing = standing_job(&server, &bob, &program, first.id(&ann));
    standing.publishes = Some(published_as("letters"));
    let id = run_once(&server, &bob, &standing, &[b"one", b"two"]).await;
    let mut next = standing_job(
        &server,
        &bob,
        &program,
        source("letters").await.version.source_id,
    );
    next.publishes = Some(published_as("initials"));
    run_once(&server, &bob, &next, &[b"o", b"t"]).await;

    let run = nth_run(&bob, id, 1).await;
    let appeal = Appeal {
        tasks: vec![1],
        indexes: Vec::new(),
    };
    let doubts: Doubts = bob.post(&format!("jobs/{run}/appeals"), &appeal).await.ok();
    assert_eq!(source("initials").await.doubts, Some(doubts));

    ann.publish_version(&first.next(&ann, &[b"oven", b"tea"]))
        .await;
    complete(
        &server,
        &bob,
        nth_run(&bob, id, 2).await,
        &[b"oven", b"tea"],
    )
    .await;
    until(&bob, id, "equal outputs", |view| has_settled(view, 2)).await;
    assert_eq!(
        source("initials").await.doubts,
        None,
        "a later run confirms the outputs"
    );

    // It still does so when a further run has published other outputs.
    let second = first.next(&ann, &[b"oven", b"tea"]);
    ann.publish_version(&second.next(&ann, &[b"sun", b"ice"]))
        .await;
    complete(&server, &bob, nth_run(&bob, id, 3).await, &[b"sun", b"ice"]).await;
    until(&bob, id, "other outputs", |view| has_settled(view, 3)).await;
    let verdict = source("letters@1").await.verdict.unwrap();
    assert!(!verdict.is_doubted(), "{verdict:?}");
}

#[tokio::test]
async fn an_older_version_is_reported_as_wrong_after_its_correction_is_published() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let mut standing = standing_job(&server, &bob, &program, first.id(&ann));
    standing.publishes = Some(published_as("letters"));
    let id = run_once(&server, &bob, &standing, &[b"one", b"two"]).await;
    correct(&server, &bob, nth_run(&bob, id, 1).await, b"one", b"v").await;
    until(&bob, id, "the correction", |view| {
        view.newest_runs[0].published == Some(2)
    })
    .await;
    let old: SourceView = bob.get("sources/letters@1").await.ok();
    let causes: Vec<_> = old.behind.unwrap().iter().map(|step| step.cause).collect();
    assert_eq!(causes, [BehindCause::Version, BehindCause::Correction]);
}

#[tokio::test]
async fn health_and_metrics_report_a_referee_that_cannot_keep_up() {
    let server = TestServer::builder().with_stuck_referee().start().await;
    let (user, program) = server.publisher().await;
    let job = JobBuilder::range(&program, 0, 32, 1);
    let id = user.submit(&job).await.job_id;
    let voters = Voters::of(&server, job.sign(&user)).await;
    for task in 0..32 {
        voters
            .accept(task, format!("{task} {}\n", task + 1).as_bytes(), b"", None)
            .await;
    }
    end(&server, id).await;
    for tasks in [0..16, 16..32] {
        let appeal = Appeal {
            tasks: tasks.collect(),
            indexes: Vec::new(),
        };
        let _: Doubts = user.post(&format!("jobs/{id}/appeals"), &appeal).await.ok();
    }
    let admin = server.token(&[Scope::Admin]).await;
    let mut polls = tokio::time::interval(Duration::from_millis(100));
    let alert = async {
        while admin
            .get("admin/health")
            .await
            .ok::<Health>()
            .jobs_behind_referee
            == 0
        {
            polls.tick().await;
        }
    };
    tokio::time::timeout(Duration::from_mins(1), alert)
        .await
        .unwrap();
    let metrics = admin.ask_target(Method::GET, "/metrics").send().await.body;
    assert!(
        String::from_utf8(metrics)
            .unwrap()
            .contains("\nmanyhands_jobs_behind_referee 1\n")
    );
}
