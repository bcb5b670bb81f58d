//! Rewriting at publication: a module that becomes too large by it, and programs from before the
//! current rewriter.

use coordinator::store::{ProgramAdded, ProgramRecord};
use shared::api::problem::ProblemCode;
use shared::api::programs::{ProgramView, PublishProgram};
use shared::guest::rewrite::{FIRST_REWRITER, REWRITER, rewrite_by};
use shared::ids::Digest;
use tests::programs::{self, Program};
use tests::server::TestServer;
use tests::user::{JobBuilder, TestUser};

#[tokio::test]
async fn a_module_over_the_limit_only_when_it_is_rewritten_is_refused_with_both_numbers() {
    let program = programs::nothing("grown", "1.0.0");
    let (original, running) = (program.module.len(), program.running().len());
    let server = TestServer::builder().limits(|limits| limits.module_bytes = original as u64);
    let server = server.start().await;
    let user = server.submitter();
    let problem = user.is_refused(&program).await;
    assert_eq!(problem.code, ProblemCode::ModuleRefused);
    let words = format!(
        "made deterministic and metered the module has {running} bytes: at most {}, twice `manyhands serve --max-module`",
        2 * original
    );
    assert!(problem.detail.contains(&words), "{}", problem.detail);
    let answer = server.anyone().get("programs/grown").await;
    assert_eq!(answer.code(), ProblemCode::NotFound);
}

/// A program of which each version of the rewriter makes other bytes.
fn looks() -> Program {
    let module = r#"(module
        (import "wasi_snapshot_preview1" "path_filestat_get" (func (param i32 i32 i32 i32 i32) (result i32)))
        (memory (export "memory") 1) (func (export "_start")))"#;
    Program::from_text("looks", "1.0.0", module)
}

/// The publication of a client of the first release, which knows only version 1, and the hash of
/// the module that runs.
fn released_publication(user: &TestUser, program: &Program) -> (PublishProgram, Digest) {
    let earlier = rewrite_by(FIRST_REWRITER, &program.module).expect("it may be a program");
    let module = Digest::of(&earlier.module);
    let mut prog = program.prog(user.key());
    assert_ne!(prog.module_sha256, module);
    (prog.rewriter, prog.module_sha256) = (FIRST_REWRITER, module);
    let signed = prog.sign(user.chain(), user.secret());
    let publication = PublishProgram {
        prog: signed.expect("a publication"),
        ..user.publication(program)
    };
    (publication, module)
}

#[tokio::test]
async fn a_program_of_an_earlier_rewriter_takes_jobs_and_stays_when_it_is_published_again() {
    let server = TestServer::start().await;
    let user = server.submitter();
    let program = looks();
    let (publication, module) = released_publication(&user, &program);
    user.upload(&program.module).await;
    let first: ProgramView = user.post("programs", &publication).await.ok();
    assert_eq!(
        (first.rewriter, first.module_sha256),
        (FIRST_REWRITER, module)
    );
    let again = user.publish(&program).await;
    assert_eq!(again.module_sha256, module);
    let job = JobBuilder::range(&program, 0, 9, 1).with(|job| job.module_sha256 = module);
    user.submit(&job).await;
    let list = user.upload(&shared::ledger::fixture::file_list(&[])).await;
    let with_files = job
        .clone()
        .with(|job| (job.files, job.common_sha256) = (true, list));
    for job in [with_files, job.with(|job| job.limits.memory_pages = 16_385)] {
        let detail = user.post("jobs", &job.body(&user)).await.problem().detail;
        assert!(detail.contains("publish it again"), "{detail}");
    }
}

#[tokio::test]
async fn a_released_client_that_publishes_a_program_again_gets_the_one_that_is_there() {
    let server = TestServer::start().await;
    let user = server.submitter();
    let program = looks();
    let first = user.publish(&program).await;
    let (publication, _) = released_publication(&user, &program);
    let again: ProgramView = user.post("programs", &publication).await.ok();
    assert_eq!(again.rewriter, REWRITER);
    assert_eq!(again.module_sha256, first.module_sha256);
    user.submit(&JobBuilder::range(&program, 0, 9, 1)).await;
}

/// Old ledgers may have such a program. Today none can be published.
#[tokio::test]
async fn a_program_that_was_never_rewritten_takes_no_new_jobs_until_it_is_published_again() {
    let server = TestServer::start().await;
    let user = server.submitter();
    let program = programs::nothing("nothing", "1.0.0");
    let mut prog = program.prog(user.key());
    (prog.rewriter, prog.module_sha256) = (0, prog.original_sha256);
    let signed = prog.sign(server.chain, user.secret());
    user.upload(&program.module).await;
    let record = ProgramRecord {
        signed: signed.expect("the publication keeps the rules"),
        manifest: program.manifest.clone(),
        module_len: program.module.len() as u64,
        added_at_ms: server.clock.now(),
        index: None,
        refused: None,
        withdrawn: None,
        notes: None,
        prog,
    };
    let added = server.store.program_add(&server.lease, &record).await;
    assert_eq!(added.expect("the store works"), ProgramAdded::New);

    let original = Digest::of(&program.module);
    let job = JobBuilder::range(&program, 0, 9, 1).with(|job| job.module_sha256 = original);
    let problem = user.post("jobs", &job.body(&user)).await.problem();
    assert_eq!(problem.code, ProblemCode::NotOffered);
    for words in ["nothing@1.0.0 was published before", "publish it again"] {
        assert!(problem.detail.contains(words), "{}", problem.detail);
    }

    let same = user.post("programs", &user.publication(&program)).await;
    assert_eq!(same.code(), ProblemCode::VersionTaken);
    let again = programs::nothing("nothing", "1.0.1");
    assert_eq!(user.publish(&again).await.rewriter, REWRITER);
    user.submit(&JobBuilder::range(&again, 0, 9, 1)).await;
}
