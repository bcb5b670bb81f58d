//! Publishing programs: what is refused, who owns a name, and how modules are served.

use reqwest::Method;
use shared::api::Page;
use shared::api::jobs::JobView;
use shared::api::problem::ProblemCode;
use shared::api::programs::{Preloads, ProgramView, WithdrawProgram};
use shared::api::tokens::Scope;
use shared::crypto::codec::Canonical as _;
use shared::guest::rewrite::REWRITER;
use shared::ids::{Digest, JobId, RequestNonce};
use shared::ledger::entry::withdraw::Withdraw;
use shared::program::{AD_HOC_VERSION, ad_hoc_name};
use tests::programs::{self, Program};
use tests::server::TestServer;
use tests::user::{JobBuilder, TestUser};

#[tokio::test]
async fn a_published_program_is_public_by_name_version_and_hash() {
    let server = TestServer::start().await;
    let (user, anyone) = (server.submitter(), server.anyone());
    for version in ["1.9.0", "1.10.0", "1.2.0"] {
        user.publish(&programs::nothing("nothing", version)).await;
    }
    let highest: ProgramView = anyone.get("programs/nothing").await.ok();
    assert_eq!(highest.version, "1.10.0");
    assert_eq!(highest.publisher_key, user.key());
    let one: ProgramView = anyone.get("programs/nothing@1.2.0").await.ok();
    assert_eq!(one.version, "1.2.0");
    assert_eq!(Digest::of(&one.manifest), one.manifest_sha256);

    let module = anyone
        .get(&format!("programs/{}.wasm", one.module_sha256))
        .await;
    assert_eq!(module.body, programs::nothing("nothing", "1.2.0").running());
    let original = format!("programs/{}.wasm", one.original_sha256);
    let uploaded = programs::nothing("nothing", "1.2.0").module;
    assert_eq!(anyone.get(&original).await.body, uploaded);
    assert_ne!(one.original_sha256, one.module_sha256);
    assert_eq!(module.header("content-type"), "application/wasm");
    assert!(module.header("cache-control").contains("immutable"));
    let again = anyone.ask(Method::GET, &format!("programs/{}.wasm", one.module_sha256));
    let again = again
        .header("if-none-match", module.header("etag"))
        .send()
        .await;
    assert_eq!((again.status, again.body.len()), (304, 0));
    let ask = anyone.ask(Method::GET, &original);
    let beyond = ask.header("range", "bytes=9000000-").send().await;
    assert_eq!(beyond.header("content-type"), "application/problem+json");

    let page: Page<ProgramView> = anyone.get("programs?page_size=2").await.ok();
    let versions = |page: &Page<ProgramView>| -> Vec<String> {
        page.items.iter().map(|one| one.version.clone()).collect()
    };
    assert_eq!(versions(&page), ["1.10.0", "1.2.0"]);
    let next = format!("programs?page_token={}", page.next_page_token);
    let page: Page<ProgramView> = anyone.get(&next).await.ok();
    assert_eq!(
        (versions(&page), page.next_page_token),
        (vec!["1.9.0".to_owned()], String::new())
    );
}

#[tokio::test]
async fn what_is_not_published_is_not_found() {
    let server = TestServer::start().await;
    let user = server.submitter();
    let secret = user.upload(b"\0asm but never published").await;
    for path in [
        "programs/unknown".to_owned(),
        "programs/unknown@1.0.0".to_owned(),
        format!("programs/{secret}.wasm"),
    ] {
        assert_eq!(
            server.anyone().get(&path).await.code(),
            ProblemCode::NotFound,
            "{path}"
        );
    }
    let answer = server.anyone().get("programs/zz.wasm").await;
    assert_eq!(answer.code(), ProblemCode::InvalidRequest);
}

#[tokio::test]
async fn a_module_that_cannot_run_here_is_refused_with_the_reason() {
    let server = TestServer::start().await;
    let user = server.submitter();
    let start = r#"(func (export "_start"))"#;
    let memory = r#"(memory (export "memory") 1)"#;
    for (text, reason) in [
        (format!("(module {memory})"), "_start"),
        (format!("(module {start})"), "memory"),
        (
            format!(r#"(module (import "env" "steal" (func)) {memory} {start})"#),
            "steal",
        ),
        (
            format!(
                r#"(module (import "wasi_snapshot_preview1" "sock_steal" (func)) {memory} {start})"#
            ),
            "sock_steal",
        ),
        (
            format!("(module {memory} {start} (func $f) (start $f))"),
            "start function",
        ),
    ] {
        let program = Program::from_text("refused", "1.0.0", &text);
        let problem = user.is_refused(&program).await;
        assert_eq!(problem.code, ProblemCode::ModuleRefused, "{text}");
        assert!(
            problem.detail.contains(reason),
            "{text}: {}",
            problem.detail
        );
    }
    let mut program = programs::nothing("refused", "1.0.0");
    program.module = b"#!/bin/sh\necho not wasm".to_vec();
    let problem = user.is_refused(&program).await;
    assert_eq!(problem.code, ProblemCode::ModuleRefused);
    assert!(
        problem.detail.contains("not a WebAssembly module"),
        "{}",
        problem.detail
    );
    let answer = server.anyone().get("programs/refused").await;
    assert_eq!(answer.code(), ProblemCode::NotFound);
}

#[tokio::test]
async fn a_module_over_the_limit_is_refused_with_the_flag_that_sets_it() {
    let server = TestServer::builder().limits(|limits| limits.module_bytes = 30);
    let server = server.start().await;
    let user = server.submitter();
    let program = programs::nothing("large", "1.0.0");
    let problem = user.is_refused(&program).await;
    assert_eq!(problem.code, ProblemCode::ModuleRefused);
    for words in ["at most 30", "`manyhands serve --max-module`"] {
        assert!(problem.detail.contains(words), "{}", problem.detail);
    }
}

#[tokio::test]
async fn a_publication_must_be_of_a_module_that_its_key_uploaded() {
    let server = TestServer::start().await;
    let (ann, eve) = (server.submitter(), server.submitter());
    let program = programs::nothing("nothing", "1.0.0");
    ann.upload(&program.module).await;
    let problem = eve
        .post("programs", &eve.publication(&program))
        .await
        .problem();
    assert_eq!(problem.code, ProblemCode::ProgramInvalid);
    assert!(
        problem.detail.contains("upload the module first"),
        "{}",
        problem.detail
    );
}

#[tokio::test]
async fn a_name_belongs_to_its_first_publisher_and_a_version_never_changes() {
    let server = TestServer::start().await;
    let (ann, eve) = (server.submitter(), server.submitter());
    let program = programs::nothing("nothing", "1.0.0");
    let first = ann.publish(&program).await;
    assert_same_program(ann.publish(&program).await, &first);

    eve.upload(&program.module).await;
    let taken = eve.publication(&programs::nothing("nothing", "2.0.0"));
    assert_eq!(
        eve.post("programs", &taken).await.code(),
        ProblemCode::NameTaken
    );

    let text = r#"(module (memory (export "memory") 2) (func (export "_start")))"#;
    let changed = Program::from_text("nothing", "1.0.0", text);
    ann.upload(&changed.module).await;
    let answer = ann.post("programs", &ann.publication(&changed)).await;
    assert_eq!(answer.code(), ProblemCode::VersionTaken);
}

#[tokio::test]
async fn a_publication_that_breaks_a_rule_is_refused_with_the_rule() {
    let server = TestServer::start().await;
    let (user, eve) = (server.submitter(), server.submitter());
    let program = programs::nothing("nothing", "1.0.0");
    user.upload(&program.module).await;

    let mut body = user.publication(&program);
    body.prog[100] ^= 1;
    assert_eq!(
        user.post("programs", &body).await.code(),
        ProblemCode::ProgramInvalid
    );

    let mut body = user.publication(&program);
    body.manifest.push(b' ');
    let problem = user.post("programs", &body).await.problem();
    assert_eq!(problem.errors[0].pointer, "/manifest");

    let body = user.publication(&program);
    let problem = eve.post("programs", &body).await.problem();
    assert_eq!(problem.code, ProblemCode::ProgramInvalid);
    assert!(problem.detail.contains("signed by"), "{}", problem.detail);

    let mut prog = program.prog(user.key());
    for (rewriter, module, words) in [
        (0, prog.original_sha256, "rewriter is 0"),
        (REWRITER + 1, prog.module_sha256, "rewriter is 5"),
        (1, prog.original_sha256, "the rewriter makes"),
        (2, Digest::of(b"something else"), "the rewriter makes"),
    ] {
        (prog.rewriter, prog.module_sha256) = (rewriter, module);
        let mut body = user.publication(&program);
        body.prog = prog.sign(server.chain, user.secret()).unwrap();
        let problem = user.post("programs", &body).await.problem();
        assert_eq!(problem.code, ProblemCode::ProgramInvalid);
        assert!(problem.detail.contains(words), "{}", problem.detail);
    }

    let body = user.publication(&programs::nothing("nothing", "first"));
    let problem = user.post("programs", &body).await.problem();
    assert!(problem.detail.contains("version"), "{}", problem.detail);
}

#[tokio::test]
async fn a_manifest_that_breaks_a_rule_or_is_of_another_program_is_refused() {
    let server = TestServer::start().await;
    let user = server.submitter();
    let good = programs::nothing("nothing", "1.0.0");
    user.upload(&good.module).await;
    let manifest: serde_json::Value = serde_json::from_slice(&good.manifest).unwrap();
    for (field, value, words) in [
        ("source", serde_json::json!("http://example.org"), "source"),
        ("output", serde_json::json!("text/html"), "text/html"),
        ("surprise", serde_json::json!(1), "surprise"),
        ("name", serde_json::json!("other"), "other@1.0.0"),
        ("version", serde_json::json!("2.0.0"), "nothing@2.0.0"),
    ] {
        let mut changed = manifest.clone();
        changed[field] = value;
        let mut program = good.clone();
        program.manifest = serde_json::to_vec(&changed).unwrap();
        let problem = user.is_refused(&program).await;
        assert_eq!(problem.code, ProblemCode::ManifestInvalid, "{field}");
        assert!(
            problem.detail.contains(words),
            "{field}: {}",
            problem.detail
        );
    }
}

#[tokio::test]
async fn an_ad_hoc_upload_has_the_name_that_its_hashes_make() {
    let server = TestServer::start().await;
    let user = server.submitter();
    let mut program = programs::nothing("nothing", "1.0.0");
    let hash = Digest::of;
    program.name = ad_hoc_name(hash(&program.module), hash(&program.manifest), user.key());
    program.version = AD_HOC_VERSION.to_owned();
    let view = user.publish(&program).await;
    assert!(view.name.starts_with("x-"));
    let found: ProgramView = server
        .anyone()
        .get(&format!("programs/{}", view.name))
        .await
        .ok();
    assert_same_program(found, &view);
}

/// A program gets its index when its block is stored, which may be between two answers.
#[track_caller]
fn assert_same_program(mut later: ProgramView, earlier: &ProgramView) {
    if earlier.index.is_none() {
        later.index = None;
    }
    assert_eq!(&later, earlier);
}

pub(super) fn withdrawal(user: &TestUser, version: &str, reason: &str) -> WithdrawProgram {
    let withdraw = Withdraw {
        name: "nothing".to_owned(),
        version: version.to_owned(),
        reason: reason.to_owned(),
    };
    WithdrawProgram {
        reason: reason.to_owned(),
        signature: Some(user.secret().sign(&withdraw.encode(user.chain()))),
    }
}

#[tokio::test]
async fn a_withdrawn_version_takes_no_new_jobs_and_the_others_do() {
    let server = TestServer::start().await;
    let (user, anyone) = (server.submitter(), server.anyone());
    let old = programs::nothing("nothing", "1.0.0");
    let new = programs::nothing("nothing", "2.0.0");
    for program in [&old, &new] {
        user.publish(program).await;
    }
    let path = "programs/nothing@2.0.0/withdraw";
    let request = withdrawal(&user, "2.0.0", "it counts wrong");
    for _ in 0..2 {
        let view: ProgramView = user.post(path, &request).await.ok();
        assert_eq!(view.withdrawn.as_deref(), Some("it counts wrong"));
    }
    // Someone who repeats an entry of the ledger changes nothing, not even the list of nonces.
    let stranger = server.submitter();
    for _ in 0..2 {
        let again = stranger.ask(Method::POST, path).json(&request);
        let again = again.with_nonce(RequestNonce([7; 16])).send().await;
        assert_eq!(again.status, 200);
    }
    // The program must have its index before two answers about it are compared.
    server.until_stored().await;
    let highest: ProgramView = anyone.get("programs/nothing").await.ok();
    assert_eq!(highest.version, "1.0.0");
    let page: Page<ProgramView> = anyone.get("programs").await.ok();
    assert_eq!(page.items, [highest]);
    let job = JobBuilder::range(&new, 0, 9, 1).body(&user);
    let problem = user.post("jobs", &job).await.problem();
    assert_eq!(problem.code, ProblemCode::NotOffered);
    let words = "nothing@2.0.0 was withdrawn and takes no new jobs: it counts wrong";
    assert_eq!(problem.detail, words);
    let _ = user.submit(&JobBuilder::range(&old, 0, 9, 1)).await;
}

#[tokio::test]
async fn who_posted_a_job_learns_what_becomes_of_its_program() {
    let server = TestServer::start().await;
    let user = server.submitter();
    let mut jobs = Vec::new();
    for version in ["1.0.0", "2.0.0"] {
        let program = programs::nothing("nothing", version);
        user.publish(&program).await;
        let job = JobBuilder::range(&program, 0, 9, 1);
        jobs.push(user.submit(&job).await.job_id);
    }
    let status = async |job: JobId| {
        let view: JobView = user.get(&format!("jobs/{job}")).await.ok();
        (view.program_withdrawn, view.program_newer)
    };
    assert_eq!(status(jobs[0]).await, (None, Some("2.0.0".to_owned())));
    assert_eq!(status(jobs[1]).await, (None, None));
    let reason = "it counts wrong";
    let request = withdrawal(&user, "2.0.0", reason);
    let answer = user.post("programs/nothing@2.0.0/withdraw", &request).await;
    assert_eq!(answer.status, 200);
    assert_eq!(status(jobs[0]).await, (None, None));
    assert_eq!(status(jobs[1]).await, (Some(reason.to_owned()), None));
}

#[tokio::test]
async fn only_the_publisher_or_an_admin_withdraws_a_program_and_says_why() {
    let server = TestServer::start().await;
    let (user, stranger) = (server.submitter(), server.submitter());
    user.publish(&programs::nothing("nothing", "1.0.0")).await;
    let path = "programs/nothing@1.0.0/withdraw";
    let unsigned = |reason: &str| WithdrawProgram {
        reason: reason.to_owned(),
        signature: None,
    };
    let forged = withdrawal(&stranger, "1.0.0", "mine is better");
    let of_another = withdrawal(&user, "1.0.1", "mine is better");
    for (request, code) in [
        (forged, ProblemCode::Forbidden),
        (of_another, ProblemCode::Forbidden),
        (unsigned("mine is better"), ProblemCode::Forbidden),
        (withdrawal(&user, "1.0.0", " "), ProblemCode::InvalidRequest),
        (unsigned(&"a".repeat(256)), ProblemCode::InvalidRequest),
    ] {
        assert_eq!(
            stranger.post(path, &request).await.code(),
            code,
            "{request:?}"
        );
    }
    for path in ["programs/nothing/withdraw", "programs/no@1.0.0/withdraw"] {
        let answer = user.post(path, &unsigned("it is there")).await;
        assert_eq!(answer.code(), ProblemCode::NotFound);
    }
    let request = unsigned("mine is better");
    let other = server.token(&[Scope::ProgramsWrite]).await;
    assert_eq!(
        other.post(path, &request).await.code(),
        ProblemCode::Forbidden
    );
    let admin = server.token(&[Scope::Admin]).await;
    let view: ProgramView = admin.post(path, &unsigned("it steals time")).await.ok();
    assert_eq!(view.withdrawn.as_deref(), Some("it steals time"));
}

#[tokio::test]
async fn the_programs_to_preload_follow_new_and_withdrawn_versions() {
    let server = TestServer::start().await;
    let (user, admin) = (server.submitter(), server.token(&[Scope::Admin]).await);
    let set = async |names: &[&str]| {
        let body = serde_json::json!({"programs": names});
        admin
            .ask(Method::PUT, "admin/preload")
            .json(&body)
            .send()
            .await
    };
    user.publish(&programs::nothing("nothing", "1.0.0")).await;
    let list: Preloads = set(&["nothing", "nothing@1.0.0"]).await.ok();
    assert_eq!(list.programs[0].program, "nothing@1.0.0");

    let new = user.publish(&programs::nothing("nothing", "2.0.0")).await;
    let request = withdrawal(&user, "1.0.0", "it counts wrong");
    let _: ProgramView = user
        .post("programs/nothing@1.0.0/withdraw", &request)
        .await
        .ok();
    for name in ["unknown", "nothing@1.0.0", "nothing@3.0.0", "", "a\0"] {
        assert_eq!(set(&["nothing", name]).await.code(), ProblemCode::NotFound);
    }
    assert_eq!(
        set(&["nothing"; 5]).await.code(),
        ProblemCode::InvalidRequest
    );
    let list: Preloads = server.anyone().get("preload").await.ok();
    let [only] = list.programs.as_slice() else {
        panic!("{list:?}");
    };
    assert_eq!(
        (only.program.as_str(), only.module_bytes),
        ("nothing@2.0.0", new.module_bytes)
    );
    assert_eq!(list.withdrawn, ["nothing@1.0.0"]);
}
