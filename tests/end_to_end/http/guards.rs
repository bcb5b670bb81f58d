//! Limits for strangers: they cannot use up what others need, or reach a server under another name.

use coordinator::http::Hosts;
use coordinator::store::NewJob;
use futures_util::StreamExt as _;
use futures_util::future::select_all;
use futures_util::stream;
use platform::entropy::random_bytes;
use reqwest::Method;
use shared::api::jobs::{CancelJob, JobState, JobView};
use shared::api::keys::ApproveKey;
use shared::api::problem::ProblemCode;
use shared::api::programs::WithdrawProgram;
use shared::api::status::Submitters;
use shared::api::tokens::Scope;
use shared::ids::{Digest, JobId, RequestNonce, UnixMs};
use shared::job::Cancel;
use shared::job::leaf::Leaf;
use std::time::Duration;
use tests::programs::{self, Program};
use tests::server::TestServer;
use tests::user::{JobBuilder, TestUser};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

#[tokio::test]
async fn a_private_server_answers_no_request_for_another_host_not_even_a_read_or_a_socket() {
    let server = TestServer::builder().hosts(Hosts::Loopback).start().await;
    for target in [
        "/",
        "/livez",
        "/api/v1/status",
        "/api/v1/node",
        "/api/v1/nodes",
    ] {
        let ask = |host: &str| {
            let ask = server.anyone().ask_target(Method::GET, target);
            ask.header("host", host).send()
        };
        let problem = ask("evil.example").await.problem();
        assert_eq!(problem.code, ProblemCode::ForeignOrigin, "{target}");
        assert!(problem.detail.contains("--public-url"), "{problem:?}");
        assert_ne!(ask("localhost:8080").await.status, 403, "{target}");
    }
}

async fn published(server: &TestServer) -> Program {
    let program = programs::nothing("nothing", "1.0.0");
    server.submitter().publish(&program).await;
    program
}

/// A job that has not begun, because its input never arrives.
async fn waiting_job(user: &TestUser, program: &Program) -> JobView {
    let job = user.submit(&JobBuilder::chunks(program, &[b"input"])).await;
    user.get(&format!("jobs/{}", job.job_id)).await.ok()
}

#[tokio::test]
async fn a_token_that_posts_jobs_stops_only_those_whose_submitter_says_so() {
    let server = TestServer::start().await;
    let (user, program) = (server.submitter(), published(&server).await);
    let job = waiting_job(&user, &program).await;
    let cancel = format!("jobs/{}/cancel", job.job_id);
    let unsigned = CancelJob { cancel: None };
    let cancelled = Cancel {
        job_id: job.job_id,
        time_ms: UnixMs(1),
    };
    let signed = CancelJob {
        cancel: Some(cancelled.sign(user.chain(), user.secret())),
    };
    let token = server.token(&[Scope::JobsWrite]).await;
    let refused = token.post(&cancel, &unsigned).await;
    assert_eq!(refused.code(), ProblemCode::MissingScope);
    let still: JobView = user.get(&format!("jobs/{}", job.job_id)).await.ok();
    assert_eq!(still.state, JobState::Uploading);
    let _: JobView = token.post(&cancel, &signed).await.ok();
    server.until_stored().await;
    let ended: JobView = user.get(&format!("jobs/{}", job.job_id)).await.ok();
    assert_eq!(ended.state, JobState::Cancelled);

    let other = waiting_job(&server.submitter(), &program).await;
    let admin = server.token(&[Scope::Admin]).await;
    let cancel = format!("jobs/{}/cancel", other.job_id);
    assert_eq!(admin.post(&cancel, &unsigned).await.status, 200);
}

#[tokio::test]
async fn the_nonce_of_a_stranger_is_not_remembered() {
    let server = TestServer::start().await;
    let program = published(&server).await;
    let job = waiting_job(&server.submitter(), &program).await;
    let stranger = server.submitter();
    let nonce = RequestNonce(random_bytes());
    let unsigned = CancelJob { cancel: None };
    let withdrawal = WithdrawProgram {
        reason: "mine is better".to_owned(),
        signature: None,
    };
    // A refused request is refused in the same way again, and not as a replay.
    for _ in 0..2 {
        for path in [
            format!("jobs/{}", job.job_id),
            "blobs/".to_owned() + &"11".repeat(32),
        ] {
            let read = stranger.ask(Method::GET, &path).with_nonce(nonce);
            assert_eq!(read.send().await.code(), ProblemCode::NotFound, "{path}");
        }
        let listed = stranger.ask(Method::GET, "jobs").with_nonce(nonce);
        assert_eq!(listed.send().await.status, 200);
        let cancel = stranger.ask(Method::POST, &format!("jobs/{}/cancel", job.job_id));
        let cancel = cancel.json(&unsigned).with_nonce(nonce).send().await;
        assert_eq!(cancel.code(), ProblemCode::NotFound);
        let withdraw = stranger.ask(Method::POST, "programs/nothing@1.0.0/withdraw");
        let withdraw = withdraw.json(&withdrawal).with_nonce(nonce).send().await;
        assert_eq!(withdraw.code(), ProblemCode::Forbidden);
    }
}

#[tokio::test]
async fn large_bodies_in_the_name_of_an_approved_key_take_nothing_from_it() {
    let server = TestServer::builder().submitters(Submitters::Approved);
    let server = server.start().await;
    let user = server.submitter();
    let admin = server.token(&[Scope::Admin]).await;
    admin.approve(user.key()).await;

    // Signed by another key, 40 MiB long and never at an end. It comes slowly enough that the
    // client is there to read the answer.
    let forged = |states_digest: bool| {
        let stranger = server.submitter();
        let ask = stranger.ask(Method::POST, "jobs").json(&"");
        let own = ask.authorization().unwrap();
        let forged = own.replace(&stranger.key().to_string(), &user.key().to_string());
        let ask = ask.header("authorization", &forged);
        let ask = if states_digest {
            ask
        } else {
            ask.without_digest()
        };
        let now_and_then = tokio::time::interval(Duration::from_millis(10));
        let pieces = stream::unfold(now_and_then, async |mut now_and_then| {
            now_and_then.tick().await;
            let piece = Ok::<_, std::io::Error>(vec![b' '; 1 << 20]);
            Some((piece, now_and_then))
        });
        let endless = pieces.take(40).chain(stream::pending());
        Box::pin(ask.begin_with(reqwest::Body::wrap_stream(endless)))
    };
    assert_eq!(forged(true).await.status(), 401);
    // Clients of the first release do not state the hash of the body. So the server can check the
    // signature only after the body has arrived, and such bodies may take only a small part of the
    // memory.
    let all = [forged(false), forged(false), forged(false)];
    let (refused, _, held) = select_all(all).await;
    assert_eq!(refused.status(), 503);

    let program = programs::nothing("nothing", "1.0.0");
    user.publish(&program).await;
    let large = JobBuilder::range(&program, 0, 9, 1).body(&user);
    let mut body = serde_json::to_vec(&large).unwrap();
    body.resize(45 << 20, b' ');
    let ask = user
        .ask(Method::POST, "jobs")
        .body("application/json", body);
    assert_eq!(ask.send().await.status, 200);
    drop(held);
}

#[tokio::test]
async fn who_can_read_the_data_directory_is_an_admin_without_sending_the_token() {
    let server = TestServer::start().await;
    let admin = server.on_this_machine();
    assert_eq!(admin.get("admin/tokens").await.status, 200);
    let request = ApproveKey {
        key: server.submitter().key(),
        note: "by proof".to_owned(),
        expires_in_days: None,
        permanent: false,
    };
    assert_eq!(admin.post("admin/keys", &request).await.status, 200);
    let blob = server.submitter().upload(b"bytes").await;
    assert_eq!(admin.get(&format!("blobs/{blob}")).await.body, b"bytes");
    // The signature is over the body, whose hash is stated.
    let other = admin.ask(Method::POST, "admin/keys").json(&request);
    let other = other.signed_over(b"{}").send().await;
    assert_eq!(other.code(), ProblemCode::BadSignature);
    let silent = admin.ask(Method::POST, "admin/keys").json(&request);
    let silent = silent.signed_over(b"").without_digest().send().await;
    assert_eq!(silent.code(), ProblemCode::BadCredentials);
    let once = || {
        let ask = admin.ask(Method::GET, "admin/keys");
        ask.with_nonce(RequestNonce([7; 16])).send()
    };
    assert_eq!(once().await.status, 200);
    assert_eq!(once().await.code(), ProblemCode::ReplayedRequest);
}

#[tokio::test]
async fn a_caller_has_so_many_event_streams_and_others_still_get_theirs() {
    let server = TestServer::start().await;
    let (user, other) = (server.submitter(), server.submitter());
    let program = published(&server).await;
    let job = waiting_job(&user, &program).await;
    let others = waiting_job(&other, &program).await;
    let open = |user: &TestUser, job: &JobView| {
        let ask = user.ask(Method::GET, &format!("jobs/{}/events", job.job_id));
        ask.begin()
    };
    let mut streams = Vec::new();
    for _ in 0..64 {
        streams.push(open(&user, &job).await);
    }
    assert!(streams.iter().all(|stream| stream.status() == 200));
    assert_eq!(open(&user, &job).await.status(), 429);
    assert_eq!(open(&other, &others).await.status(), 200);
}

#[tokio::test]
async fn a_job_that_is_too_much_is_refused_with_the_limit() {
    let server = TestServer::start().await;
    let (user, program) = (server.submitter(), published(&server).await);
    // One chunk more than a tebibyte.
    let chunk = Leaf::Chunk {
        sha256: Digest::of(b"chunk"),
        len: 16 << 20,
    };
    let large = JobBuilder::of_leaves(&program, &vec![chunk; (1 << 16) + 1]);
    let year_ms = 365 * 24 * 3600 * 1000;
    let late = server.clock.now().plus(year_ms + 60_000);
    let late = JobBuilder::range(&program, 0, 9, 1).with(|job| job.deadline_ms = late);
    for (job, code, limit) in [
        (large, ProblemCode::LeavesMismatch, "1099511627776"),
        (late, ProblemCode::JobInvalid, "a year"),
    ] {
        let problem = user.post("jobs", &job.body(&user)).await.problem();
        assert_eq!(problem.code, code);
        assert!(problem.detail.contains(limit), "{}", problem.detail);
    }
    waiting_job(&user, &program).await;
    assert_eq!(server.store.jobs_open_of(user.key()).await.unwrap(), 1);
}

#[tokio::test]
async fn a_key_has_so_many_open_jobs_and_others_still_post_theirs() {
    let server = TestServer::start().await;
    let (user, other) = (server.submitter(), server.submitter());
    let program = published(&server).await;
    let first = waiting_job(&user, &program).await.job_id;
    let first = server.store.job_get(first).await.unwrap().unwrap().job;
    for number in 1..1_000_u32 {
        let id = JobId(Digest::of(&number.to_be_bytes()).0);
        let job = NewJob {
            id,
            ..first.clone()
        };
        server.store.job_add(&job, &[]).await.unwrap();
    }
    let one_more = JobBuilder::range(&program, 0, 9, 1);
    let refused = user.post("jobs", &one_more.body(&user)).await.problem();
    assert_eq!(refused.code, ProblemCode::RateLimited);
    assert!(refused.detail.contains("1000 jobs"), "{}", refused.detail);
    let posted = other.post("jobs", &one_more.body(&other)).await;
    assert_eq!(posted.status, 200);
}

/// Sends requests of a client behind the proxy over one connection, and returns all answers. The
/// quota grows while a slow machine asks, so they must be cheap: nothing is there, and no HTTP
/// client is used.
async fn ask_at_once(server: &TestServer, client: &str, count: usize) -> String {
    let host = server.url.strip_prefix("http://").expect("it has no TLS");
    let head = format!("GET /api/v1/none HTTP/1.1\r\nHost: {host}\r\nX-Forwarded-For: {client}");
    let others = format!("{head}\r\n\r\n").repeat(count - 1);
    let requests = format!("{others}{head}\r\nConnection: close\r\n\r\n");
    let mut connection = TcpStream::connect(host).await.expect("the server listens");
    let sent = connection.write_all(requests.as_bytes()).await;
    sent.expect("the server reads");
    let mut answers = String::new();
    let read = connection.read_to_string(&mut answers).await;
    read.expect("the server answers");
    answers
}

#[tokio::test]
async fn an_address_that_asks_too_much_is_told_so_and_others_are_not_disturbed() {
    let server = TestServer::builder().behind_proxy().start().await;
    let mut is_refused = false;
    for _ in 0..80 {
        let answers = ask_at_once(&server, "192.0.2.1", 250).await;
        is_refused = answers.contains("HTTP/1.1 429 ");
        if is_refused {
            break;
        }
    }
    assert!(is_refused, "there is no limit");
    let answer = ask_at_once(&server, "192.0.2.2", 1).await;
    assert!(answer.starts_with("HTTP/1.1 404 "), "{answer}");
}

#[tokio::test]
async fn text_that_hides_something_is_refused() {
    let server = TestServer::start().await;
    let (user, program) = (server.submitter(), published(&server).await);
    let titled = |title: &str| {
        JobBuilder::range(&program, 0, 9, 1)
            .titled(title)
            .body(&user)
    };
    let problem = user
        .post("jobs", &titled("gnp.\u{202e}exe"))
        .await
        .problem();
    assert!(problem.detail.contains("U+202E"), "{}", problem.detail);
    let persian = titled("\u{645}\u{6cc}\u{200c}\u{631}\u{648}\u{645}");
    assert_eq!(user.post("jobs", &persian).await.status, 200);
}
