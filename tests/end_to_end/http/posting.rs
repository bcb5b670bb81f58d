//! Who may post jobs, and how they learn it: this machine while posting is open, otherwise a token
//! or an approved key.

use reqwest::Method;
use shared::api::keys::{ApproveKey, ApproveOwnKey, PostingRight};
use shared::api::problem::ProblemCode;
use shared::api::status::Submitters;
use shared::api::tokens::Scope;
use tests::programs;
use tests::server::{APPROVAL_CODE, TestServer};
use tests::user::{JobBuilder, TestUser};

#[tokio::test]
async fn while_posting_is_open_only_this_machine_posts() {
    let server = TestServer::start().await;
    let user = server.submitter();
    for (name, value, quoted) in [
        ("host", "evil.example", "evil.example"),
        ("host", "192.168.0.7:8080", "192.168.0.7"),
        ("host", "localhost.evil.example", "localhost.evil.example"),
        ("origin", "https://evil.example", "https://evil.example"),
        ("origin", "null", "null"),
        ("origin", "http://127.0.0.1:1", "127.0.0.1:1"),
        ("forwarded", "for=192.0.2.1", "forwarded"),
        ("x-forwarded-for", "127.0.0.1", "x-forwarded-for"),
        ("x-forwarded-proto", "https", "x-forwarded-proto"),
        ("via", "1.1 proxy", "via"),
        ("x-real-ip", "192.0.2.1", "x-real-ip"),
    ] {
        let job = JobBuilder::range(&programs::nothing("a1", "1.0.0"), 0, 9, 1).body(&user);
        let publication = user.publication(&programs::nothing("a1", "1.0.0"));
        for ask in [
            user.put(b"bytes"),
            user.ask(Method::POST, "jobs").json(&job),
            user.ask(Method::POST, "programs").json(&publication),
        ] {
            let problem = ask.header(name, value).send().await.problem();
            assert_eq!(problem.code, ProblemCode::ForeignOrigin, "{name}: {value}");
            assert!(problem.detail.contains(quoted), "{}", problem.detail);
        }
    }
}

#[tokio::test]
async fn behind_a_proxy_that_hides_itself_nobody_counts_as_this_machine() {
    // A page's requests as nginx 1.30 forwards them with only `proxy_pass http://127.0.0.1:8080`.
    let socket = [("sec-websocket-key", "dGhlIHNhbXBsZSBub25jZQ==")];
    let fetch = [
        ("sec-fetch-site", "same-origin"),
        ("origin", "https://hands.example.org"),
    ];
    for headers in [&socket[..], &fetch] {
        let server = TestServer::start().await;
        let user = server.submitter();
        let metrics = || server.anyone().ask_target(Method::GET, "/metrics").send();
        assert_eq!(user.put(b"bytes").send().await.status, 200);
        assert_eq!(metrics().await.status, 200);
        let mut page = server.anyone().ask_target(Method::GET, "/livez");
        for &(name, value) in headers {
            page = page.header(name, value);
        }
        assert_eq!(page.send().await.status, 200);
        let problem = user.put(b"bytes").send().await.problem();
        assert_eq!(problem.code, ProblemCode::ForeignOrigin);
        assert!(problem.detail.contains("--public-url"), "{problem:?}");
        assert_eq!(metrics().await.status, 401);
    }
}

#[tokio::test]
async fn this_machine_posts_by_any_of_its_names_and_from_its_own_page() {
    let server = TestServer::start().await;
    let user = server.submitter();
    for host in ["localhost:99", "127.9.9.9", "[::1]:8080"] {
        let ask = user.put(b"bytes").header("host", host);
        assert_eq!(ask.send().await.status, 200, "{host}");
        let own = format!("http://{host}");
        let ask = user.put(b"bytes").header("host", host);
        assert_eq!(
            ask.header("origin", &own).send().await.status,
            200,
            "{host}"
        );
    }
}

#[tokio::test]
async fn where_keys_are_approved_others_learn_which_command_approves_theirs() {
    let server = TestServer::builder().submitters(Submitters::Approved);
    let server = server.start().await;
    let user = server.submitter();
    let problem = user.put(b"bytes").send().await.problem();
    assert_eq!(problem.code, ProblemCode::NotApproved);
    let command = format!("manyhands key approve {}", user.key());
    assert!(problem.detail.contains(&command), "{}", problem.detail);
}

#[tokio::test]
async fn an_approved_key_posts_from_anywhere_until_it_is_revoked() {
    for submitters in [Submitters::Open, Submitters::Approved] {
        let server = TestServer::builder().submitters(submitters).start().await;
        let (user, admin) = (server.submitter(), server.token(&[Scope::Admin]).await);
        let put = || {
            user.put(b"bytes")
                .header("host", "manyhands.example")
                .send()
        };
        assert_eq!(put().await.status, 403);
        let request = ApproveKey {
            key: user.key(),
            note: "ann".to_owned(),
            expires_in_days: None,
            permanent: false,
        };
        assert_eq!(admin.post("admin/keys", &request).await.status, 200);
        assert_eq!(put().await.status, 200);
        let revoked = admin.delete(&format!("admin/keys/{}", user.key())).await;
        assert_eq!(revoked.status, 204);
        assert_eq!(put().await.status, 403);
    }
}

/// What the server says to a user who asks from this machine.
async fn may_post(user: &TestUser) -> bool {
    let right: PostingRight = user.get("posting").await.ok();
    right.may_post
}

#[tokio::test]
async fn everybody_can_ask_whether_they_may_post_before_they_do() {
    let open = TestServer::start().await;
    assert!(may_post(&open.anyone()).await && may_post(&open.submitter()).await);
    let elsewhere = open.submitter().ask(Method::GET, "posting");
    let elsewhere = elsewhere.header("host", "manyhands.example").send().await;
    assert!(!elsewhere.ok::<PostingRight>().may_post);

    let server = TestServer::builder().submitters(Submitters::Approved);
    let server = server.start().await;
    let (user, admin) = (server.submitter(), server.token(&[Scope::Admin]).await);
    assert!(!may_post(&server.anyone()).await && !may_post(&user).await);
    admin.approve(user.key()).await;
    assert!(may_post(&user).await && may_post(&admin).await);
}

#[tokio::test]
async fn the_operators_link_approves_the_first_browser_that_opens_it_and_no_other() {
    let server = TestServer::builder().submitters(Submitters::Approved);
    let server = server.start().await;
    let [own, other] = [server.submitter(), server.submitter()];
    let request = |code: &str| ApproveOwnKey {
        code: code.to_owned(),
    };
    let guessed = own.post("posting", &request("mha_0")).await;
    assert_eq!(guessed.code(), ProblemCode::NotApproved);
    // The second time, the link was only opened again.
    for _ in 0..2 {
        let answer = own.post("posting", &request(APPROVAL_CODE)).await;
        assert!(answer.ok::<PostingRight>().may_post);
    }
    assert_eq!(own.put(b"bytes").send().await.status, 200);
    let late = other.post("posting", &request(APPROVAL_CODE)).await;
    assert_eq!(late.code(), ProblemCode::NotApproved);
    assert!(!may_post(&other).await);
}

#[tokio::test]
async fn a_token_uploads_and_submits_for_the_key_that_signed_the_job() {
    let server = TestServer::builder().submitters(Submitters::Approved);
    let server = server.start().await;
    let (user, token) = (server.submitter(), server.token(&[Scope::Admin]).await);
    let program = programs::nothing("nothing", "1.0.0");
    let digest = shared::ids::Digest::of(&program.module);
    let upload = |query: String| {
        let ask = token.ask(Method::PUT, &format!("blobs/{digest}{query}"));
        ask.body("application/octet-stream", program.module.clone())
    };
    let refused = upload(String::new()).send().await.problem();
    assert_eq!(refused.code, ProblemCode::InvalidRequest);
    assert!(
        refused.detail.contains("submitter_key"),
        "{}",
        refused.detail
    );
    let query = format!("?submitter_key={}", user.key());
    assert_eq!(upload(query).send().await.status, 200);

    let publication = user.publication(&program);
    assert_eq!(token.post("programs", &publication).await.status, 200);
    let job = JobBuilder::range(&program, 0, 9, 1).body(&user);
    assert_eq!(
        user.post("jobs", &job).await.code(),
        ProblemCode::NotApproved
    );
    assert_eq!(token.post("jobs", &job).await.status, 200);
}

#[tokio::test]
async fn a_token_for_programs_uploads_and_publishes_but_submits_nothing() {
    let server = TestServer::builder().submitters(Submitters::Approved);
    let server = server.start().await;
    let (user, token) = (
        server.submitter(),
        server.token(&[Scope::ProgramsWrite]).await,
    );
    let program = programs::nothing("nothing", "1.0.0");
    let digest = shared::ids::Digest::of(&program.module);
    let path = format!("blobs/{digest}?submitter_key={}", user.key());
    let upload = token.ask(Method::PUT, &path);
    let upload = upload.body("application/octet-stream", program.module.clone());
    assert_eq!(upload.send().await.status, 200);
    let publication = user.publication(&program);
    assert_eq!(token.post("programs", &publication).await.status, 200);
    let job = JobBuilder::range(&program, 0, 9, 1).body(&user);
    assert_eq!(
        token.post("jobs", &job).await.code(),
        ProblemCode::MissingScope
    );
}

#[tokio::test]
async fn a_changing_request_of_another_content_type_is_refused() {
    let server = TestServer::start().await;
    let user = server.submitter();
    for media_type in [
        "text/plain",
        "application/x-www-form-urlencoded",
        "multipart/form-data",
    ] {
        let job = user.ask(Method::POST, "jobs").body(media_type, "{}");
        assert_eq!(job.send().await.code(), ProblemCode::UnsupportedMediaType);
        let blob = user.put(b"bytes").header("content-type", media_type);
        assert_eq!(blob.send().await.code(), ProblemCode::UnsupportedMediaType);
    }
    let with_parameter = user.put(b"bytes");
    let media_type = "Application/Octet-Stream; charset=binary";
    let answer = with_parameter.header("content-type", media_type).send();
    assert_eq!(answer.await.status, 200);
}
