//! Selection policies as programs: publishing them, listing them, and jobs that name them. They run
//! in the referee process of the real binary, although these servers have no referee.

use super::standing_jobs::{body, post, standing_job, until};
use super::standing_runs::{complete, users};
use bundle::builtin::{MISSING, built_in};
use coordinator::store::ProgramRecord;
use shared::api::Page;
use shared::api::jobs::{JobState, JobView};
use shared::api::problem::ProblemCode;
use shared::api::programs::{PolicyReach, ProgramView, PublishProgram};
use shared::api::standing_jobs::{StandingJobProblem, StandingJobState};
use shared::api::tokens::Scope;
use shared::guest::rewrite::REWRITER;
use shared::ids::Digest;
use shared::job::Shown;
use shared::program::{JAVASCRIPT, Prog, ad_hoc_name};
use shared::selection::PolicyManifest;
use std::time::Duration;
use tests::programs::{self, Program};
use tests::server::TestServer;
use tests::user::{JobBuilder, TestUser};

/// Publishes the built-in program `javascript`, as a real server does when it starts.
async fn publish_javascript(server: &TestServer) -> Prog {
    let program = built_in(JAVASCRIPT).expect(MISSING);
    let (store, now) = (&server.store, server.clock.now());
    let module = store.blob_put(&program.rewritten, now).await.unwrap();
    let prog = Prog {
        name: JAVASCRIPT.to_owned(),
        version: "1.0.0".to_owned(),
        publisher_key: server.leader.submitter_key(),
        original_sha256: store.blob_put(&program.module, now).await.unwrap().sha256,
        module_sha256: module.sha256,
        manifest_sha256: Digest::of(&program.manifest),
        rewriter: REWRITER,
    };
    let record = ProgramRecord {
        signed: prog.sign(server.chain, &server.leader).unwrap(),
        prog: prog.clone(),
        manifest: program.manifest.to_vec(),
        module_len: module.len,
        added_at_ms: now,
        index: None,
        refused: None,
        withdrawn: None,
        notes: None,
    };
    store.program_add(&server.lease, &record).await.unwrap();
    prog
}

/// The body that publishes a script ad hoc, with the module of `engine`.
fn with_script(user: &TestUser, engine: &Prog, script: &str) -> PublishProgram {
    let policy = PolicyManifest::ad_hoc(Some(script.to_owned()));
    let manifest = policy.to_bytes();
    let manifest_sha256 = Digest::of(&manifest);
    let prog = Prog {
        name: ad_hoc_name(engine.original_sha256, manifest_sha256, user.key()),
        version: policy.version,
        publisher_key: user.key(),
        manifest_sha256,
        ..engine.clone()
    };
    PublishProgram {
        prog: prog.sign(user.chain(), user.secret()).unwrap(),
        manifest,
    }
}

async fn names(server: &TestServer, path: &str) -> Vec<String> {
    let page: Page<ProgramView> = server.anyone().get(path).await.ok();
    page.items.into_iter().map(|one| one.name).collect()
}

async fn withdraw(server: &TestServer, policy: &Program) {
    let admin = server.token(&[Scope::Admin]).await;
    let path = format!("programs/{}@{}/withdraw", policy.name, policy.version);
    let reason = serde_json::json!({"reason": "it is unfair"});
    admin.post(&path, &reason).await.ok::<ProgramView>();
}

on_both_databases! {
    async fn policies_have_a_list_of_their_own_and_jobs_name_them(server) {
        let (user, program) = server.publisher().await;
        let policy = programs::policy("anybody", |_| 1);
        user.publish(&policy).await;
        assert_eq!(names(&server, "programs").await, ["nothing"]);
        assert_eq!(names(&server, "programs?kind=policy").await, ["anybody"]);
        let unknown = user.get("programs?kind=other").await;
        assert_eq!(unknown.code(), ProblemCode::InvalidRequest);

        assert!(!server.store.uses_policies_feature().await.unwrap());
        let job = JobBuilder::range(&program, 0, 9, 1).with(|job| job.policy = policy.as_policy());
        let id = user.submit(&job).await.job_id;
        assert!(server.store.uses_policies_feature().await.unwrap());
        server.until_stored().await;
        user.show(id, Shown::Result).await;
        let view: JobView = server.anyone().get(&format!("jobs/{id}")).await.ok();
        assert_eq!(view.state, JobState::Running);
        assert_eq!(view.policy, policy.as_policy().to_string());
        assert_eq!(view.policy_program.as_deref(), Some("anybody@1.0.0"));
    }

    async fn nothing_new_with_a_withdrawn_policy_reaches_the_ledger(server) {
        let (ann, first, bob, program) = users(&server).await;
        let policy = programs::policy("anybody", |_| 1);
        bob.publish(&policy).await;
        let job = || JobBuilder::chunks(&program, &[b"input"]).with(|job| job.policy = policy.as_policy());
        let uploading = bob.submit(&job()).await.job_id;
        let mut standing = standing_job(&server, &bob, &program, first.id(&ann));
        standing.job.policy = policy.as_policy();
        let open = post(&bob, &standing).await.standing_id;
        let view = until(&bob, open, "a run", |view| view.runs == 1).await;
        standing.job.common_sha256 = Digest::of(b"common");
        let waiting = post(&bob, &standing).await.standing_id;

        withdraw(&server, &policy).await;
        let words = "anybody@1.0.0 was withdrawn and takes no new jobs: it is unfair";
        assert_eq!(bob.post("jobs", &job().body(&bob)).await.problem().detail, words);
        standing.runs += 1;
        assert_eq!(bob.post("orders", &body(&bob, &standing)).await.problem().detail, words);

        for blob in [b"input".as_slice(), b"common"] {
            bob.upload(blob).await;
        }
        let stopped: JobView = bob.get(&format!("jobs/{uploading}")).await.ok();
        assert_eq!(stopped.state, JobState::Stopped);
        assert!(stopped.reason.unwrap().contains("selection policy was withdrawn"));
        let ended = until(&bob, waiting, "its end", |view| view.state == StandingJobState::Ended).await;
        assert!(ended.problem.unwrap().to_string().contains("selection policy was withdrawn"));

        complete(&server, &bob, view.newest_runs[0].job_id, &[b"one", b"two"]).await;
        ann.publish_version(&first.next(&ann, &[b"three"])).await;
        let blocked = until(&bob, open, "a problem", |view| view.problem.is_some()).await;
        let detail = words.to_owned();
        assert_eq!(blocked.problem, Some(StandingJobProblem::Submitter { detail }));
    }
}

#[tokio::test]
async fn a_policy_and_a_program_cannot_take_each_others_place() {
    let server = TestServer::start().await;
    let (user, program) = server.publisher().await;
    let policy = programs::policy("anybody", |_| 1);
    user.publish(&policy).await;
    let unpublished = programs::policy("other", |_| 2);
    for (run, chooser, words) in [
        (&policy, &policy, "is a selection policy, not a program"),
        (&program, &program, "is a program for jobs, not a selection"),
        (&program, &unpublished, "no selection policy with module"),
    ] {
        let job = JobBuilder::range(run, 0, 9, 1).with(|job| job.policy = chooser.as_policy());
        let problem = user.post("jobs", &job.body(&user)).await.problem();
        assert!(problem.detail.contains(words), "{}", problem.detail);
    }
    let problem = user
        .is_refused(&programs::nothing("anybody", "2.0.0"))
        .await;
    assert_eq!(problem.code, ProblemCode::NameTaken);
    let reach = user.get("programs/nothing/volunteers").await;
    assert_eq!(reach.code(), ProblemCode::NotFound);
}

#[tokio::test]
async fn a_submitter_learns_how_many_volunteers_a_policy_admits() {
    let server = TestServer::start().await;
    let user = server.submitter();
    let _volunteers = [server.volunteer(1).await, server.volunteer(2).await];
    for (name, for_proven, admitted) in [("newcomers", false, 2), ("veterans", true, 0)] {
        let policy = programs::policy(name, |facts| u16::from(facts.proven == for_proven));
        user.publish(&policy).await;
        let path = format!("programs/{name}/volunteers");
        // A volunteer is welcomed just before the scheduler hears of it.
        let of_both = async {
            loop {
                let reach: PolicyReach = user.get(&path).await.ok();
                if reach.connected == 2 {
                    return reach;
                }
            }
        };
        let reach = tokio::time::timeout(Duration::from_mins(1), of_both).await;
        assert_eq!(reach.unwrap().admitted, admitted, "{name}");
    }
}

#[tokio::test]
async fn a_module_that_gives_no_weights_is_not_published() {
    let server = TestServer::start().await;
    let user = server.submitter();
    let module = |pages: u32, code: &str| {
        let memory = format!(r#"(memory (export "memory") {pages})"#);
        let text = format!(r#"(module {memory} (func (export "_start") {code}))"#);
        Program::policy_from_text("faulty", &text)
    };
    // These instructions cost fuel but no time, which keeps the test short.
    let idle = "(drop (i32.const 0))".repeat(1000);
    let endless = format!("(loop $ever {idle} (br $ever))");
    for (policy, words) in [
        (module(1, &endless), "the policy ran out of fuel"),
        (module(1, "unreachable"), "the policy trapped"),
        (module(2000, ""), "more than 64 MiB of memory"),
        (module(1, ""), "but it printed 0"),
        (programs::policy("faulty", |_| 0), "the weight 0"),
    ] {
        let problem = user.is_refused(&policy).await;
        assert_eq!(problem.code, ProblemCode::ProgramInvalid, "{words}");
        assert!(problem.detail.contains(words), "{}", problem.detail);
    }
    let answer = user.get("programs/faulty").await;
    assert_eq!(answer.code(), ProblemCode::NotFound);
}

#[tokio::test]
async fn a_script_sees_only_the_facts_and_runs_only_in_the_built_in_javascript() {
    let server = TestServer::start().await;
    let user = server.submitter();
    let javascript = publish_javascript(&server).await;
    let script = r#"function map() { throw "map is called"; }
        export default function (...args) {
          const seen = Reflect.ownKeys(args[0]).join();
          const facts = "proven,record,kind,engine,speed,memory_mib";
          if (args.length !== 1 || seen !== facts) throw "it sees " + JSON.stringify(args);
          return 1;
        } // no line end"#;
    let body = with_script(&user, &javascript, script);
    user.post("programs", &body).await.ok::<ProgramView>();
    assert!(names(&server, "programs?kind=policy").await.is_empty());
    let stored = server.store.stored_bytes(user.key()).await.unwrap();
    assert_eq!(stored, body.manifest.len() as u64);

    let misspelt = with_script(&user, &javascript, "const weight = v => v.prooven ? 2 : 1");
    let problem = user.post("programs", &misspelt).await.problem();
    let words = "the policy failed: there is no fact prooven";
    assert!(problem.detail.starts_with(words), "{}", problem.detail);

    let own = programs::policy("own", |_| 1);
    user.upload(&own.module).await;
    let disguised = with_script(&user, &own.prog(user.key()), script);
    let problem = user.post("programs", &disguised).await.problem();
    assert!(problem.detail.contains("of javascript@"), "{problem:?}");
}

#[tokio::test]
async fn scripts_of_every_form_run_or_are_refused_in_their_authors_terms() {
    let server = TestServer::start().await;
    let user = server.submitter();
    let javascript = publish_javascript(&server).await;
    for script in [
        include_str!("../../../programs/policies/careful.js"),
        include_str!("../../../programs/policies/workstations.js"),
        "export function weight(v) {\r\n  console.log(v.kind);\r\n  return 1;\r\n}\r\n",
        "module.exports = { weight: () => 1 }",
        "const weight = () => 1; export default () => 0; export const reduce = () => 0",
    ] {
        let body = with_script(&user, &javascript, script);
        user.post("programs", &body).await.ok::<ProgramView>();
    }
    for (script, words) in [
        ("function wieght() { return 1 }", "has no function weight"),
        ("const weight = () => {\nthrow Error('no') }", "(line 2:"),
        ("function weight() {\nreturn 1 +* 2 }", ", at line 2:"),
        ("function weight() {\nreturn 1", "syntax error at its end"),
        ("const weight = v => v.proven", "returned false instead of"),
        ("const weight = v => v.kind * 2", "the policy gave \"NaN\""),
        ("function weight() { for (;;); }", "ran out of fuel"),
    ] {
        let body = with_script(&user, &javascript, script);
        let problem = user.post("programs", &body).await.problem();
        assert!(problem.detail.contains(words), "{}", problem.detail);
    }
}
