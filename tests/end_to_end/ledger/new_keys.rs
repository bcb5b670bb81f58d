//! The leader's and the referee's key are replaced.

use super::policy::{hash_of_proposal, policy, proposal, status, until_in_force, verifies};
use super::recovery::delete_database;
use super::until_all_have_it;
use crate::sums::{Party, SCORES, make_helper, sum};
use coordinator::app::{self, ServeConfig};
use platform::clock::Clock;
use shared::api::problem::ProblemCode;
use shared::api::programs::{ProgramView, SignedNotes, WithdrawProgram};
use shared::crypto::codec::Canonical as _;
use shared::ids::Digest;
use shared::ledger::entry::withdraw::Withdraw;
use shared::program::built_in::BuiltIn;
use shared::program::notes::NotesStatement;
use std::fs;
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, words};
use tests::gates::Step;
use tests::postgres;
use tests::programs::nothing;
use tests::storage_nodes::StorageNodes;
use tests::user::TestUser;
use tokio::sync::oneshot;
use tokio_util::sync::CancellationToken;

const BOTH: [&str; 3] = ["replace-key", "leader", "referee"];

/// The exit code of `doctor`, and its faults as "check verdict found". Backups do not count.
pub(super) fn doctor(cluster: &Cluster) -> (i32, Vec<String>) {
    let ran = cluster.run_as_admin(&["doctor"]);
    let findings = ran.json();
    let findings = findings.as_array().expect("a list of findings").iter();
    let faults = findings.filter(|one| one["verdict"] != "ok" && one["check"] != "backup");
    let faults = faults.map(|one| {
        let fields = ["check", "verdict", "found"].map(|field| one[field].as_str());
        fields.map(Option::unwrap_or_default).join(" ")
    });
    (ran.code, faults.collect())
}

/// Runs a job whose result is checked against the ledger, and verifies the whole ledger.
pub(super) fn make_new_job_verify(cluster: &Cluster) -> String {
    let job = cluster.count_words("lines:128KiB", &["--fresh"]);
    cluster.assert_wordcount(&job);
    verifies(cluster);
    job
}

/// Replaces both keys, with the approval of the standalone storage nodes `by`.
pub(crate) fn replace_keys(cluster: &Cluster, nodes: &StorageNodes, by: &[&str]) {
    let view = policy(cluster, &BOTH);
    for name in by {
        nodes.approve(&cluster.user, name, &hash_of_proposal(&view));
    }
    let new = until_in_force(cluster, view.policy.version + 1).policy;
    assert_ne!(new.leader_key, view.policy.leader_key);
    assert_ne!(new.referee_key, view.policy.referee_key);
    let leader = cluster.status().map(|status| status.leader_key);
    assert_eq!(leader, new.leader_key);
}

fn replace_keys_alone(cluster: &Cluster) {
    replace_keys(cluster, &StorageNodes::start(&cluster.user, 0), &[]);
}

fn run(cluster: &Cluster, line: &str) {
    let _ = cluster.user.run(&words(line)).ended(0);
}

fn program(cluster: &Cluster, name: &str) -> Option<ProgramView> {
    let (_, view) = cluster.get(&format!("/api/v1/programs/{name}"))?;
    serde_json::from_slice(&view).ok()
}

#[test]
fn jobs_projects_and_credit_are_kept_when_both_keys_are_replaced() {
    let mut cluster = Cluster::start_with_volunteers(&["ann", "bob"], 200_000);
    let project = "project create owls --title Owls --purpose Counting";
    let _ = cluster.run(&words(project)).ended(0);
    let before = make_new_job_verify(&cluster);
    let credit = |cluster: &Cluster| cluster.node("ann").expect("it is known").record.accepted;
    let earned = credit(&cluster);
    assert!(earned > 0);
    cluster.kill_volunteer("bob");
    let during = cluster.count_words("lines:64KiB", &["--fresh"]);

    replace_keys_alone(&cluster);
    // No block has the new keys yet.
    cluster.assert_wordcount(&before);
    assert!(credit(&cluster) >= earned);
    assert_eq!(cluster.get("/api/v1/projects/owls").unwrap().0, 200);
    cluster.volunteer("bob", &[]);
    cluster.assert_wordcount(&during);
    let after = make_new_job_verify(&cluster);
    assert_eq!(doctor(&cluster), (0, Vec::new()));
    let stranger = CommandLine::default();
    let verify = ["ledger", "verify", "--url", &cluster.url()];
    let _ = stranger.run(&verify).ended(0);

    cluster.kill_server();
    delete_database(&cluster);
    cluster.set_serve_args(&["--recover-from", "embedded"]);
    cluster.start_server();
    for job in [before, during, after] {
        cluster.assert_wordcount(&job);
    }
    make_new_job_verify(&cluster);
}

/// The published `wordcount` under another name and version.
fn built_in(cluster: &Cluster, name: &str, version: &str) -> BuiltIn {
    let view = program(cluster, "wordcount").expect("it is built in");
    let module = |sha256: Digest| {
        let module = cluster.get(&format!("/api/v1/programs/{sha256}.wasm"));
        module.expect("the coordinator answers").1.into()
    };
    let mut manifest: serde_json::Value = serde_json::from_slice(&view.manifest).expect("JSON");
    manifest["name"] = name.into();
    manifest["version"] = version.into();
    BuiltIn {
        name: name.to_owned(),
        module: module(view.original_sha256),
        rewritten: module(view.module_sha256),
        manifest: manifest.to_string().into_bytes().into(),
        notes: view.notes.map(|signed| signed.notes.into()),
    }
}

/// Starts the coordinator once in this process, as a release with these built-in programs.
async fn start_once_with(cluster: &Cluster, built_ins: Vec<BuiltIn>) {
    let mut config = ServeConfig::new(cluster.coordinator.directory());
    config.listen.set_port(0);
    config.built_ins = built_ins;
    let (listening, is_serving) = oneshot::channel();
    let stop = CancellationToken::new();
    let running = app::run(config, Clock::System, listening, stop.clone());
    let stopping = async {
        let _ = is_serving.await;
        stop.cancel();
    };
    tokio::join!(running, stopping)
        .0
        .expect("it starts and stops");
}

/// Tries to publish, annotate and withdraw `wordcount` with the key that owns its name.
async fn assert_is_shut_out(thief: &TestUser, version: &str) {
    let refused = thief.is_refused(&nothing("wordcount", "100.0.0")).await;
    assert_eq!(refused.code, ProblemCode::Forbidden);
    let (name, chain) = ("wordcount".to_owned(), thief.chain());
    let statement = NotesStatement {
        name: name.clone(),
        version: version.to_owned(),
        time_ms: Clock::System.now(),
        notes_sha256: Digest::of(b"{}"),
    };
    let notes = SignedNotes {
        statement: statement.sign(chain, thief.secret()),
        notes: b"{}".to_vec(),
    };
    let path = format!("programs/wordcount@{version}");
    let answer = thief.post(&format!("{path}/notes"), &notes).await;
    assert_eq!(answer.code(), ProblemCode::Forbidden);
    let withdraw = Withdraw {
        name,
        version: version.to_owned(),
        reason: "stolen".to_owned(),
    };
    let body = WithdrawProgram {
        signature: Some(thief.secret().sign(&withdraw.encode(chain))),
        reason: withdraw.reason,
    };
    let answer = thief.post(&format!("{path}/withdraw"), &body).await;
    assert_eq!(answer.code(), ProblemCode::Forbidden);
}

#[test]
fn built_in_programs_get_new_versions_afterwards_but_not_from_a_thief_of_the_old_key() {
    let mut cluster = Cluster::start_with_volunteers(&["ann", "bob"], 20_000);
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let thief = TestUser::at(&cluster.url(), cluster.client().chain, cluster.leader());
    runtime.block_on(thief.publish(&nothing("primes", "100.0.0")));
    replace_keys_alone(&cluster);
    // What the thief has published before is withdrawn with the new key.
    let withdraw = words("program withdraw primes@100.0.0 --reason stolen");
    let _ = cluster.run_as_admin(&withdraw).ended(0);

    let newer = [("wordcount", "99.0.0"), ("newcomer", "1.0.0")];
    let newer = newer.map(|(name, version)| built_in(&cluster, name, version));
    cluster.kill_server();
    runtime.block_on(start_once_with(&cluster, newer.into()));
    drop(runtime);
    cluster.start_server();
    let stored = |name| {
        cluster.until("the program is on the ledger", |cluster| {
            program(cluster, name).filter(|view| view.index.is_some())
        })
    };
    let wordcount = stored("wordcount");
    assert_eq!(wordcount.version, "99.0.0");
    assert_eq!(wordcount.publisher_key, thief.key());
    assert!(wordcount.notes.is_some());
    let leader = cluster.status().unwrap().leader_key;
    assert_eq!(stored("newcomer").publisher_key.0, leader.0);
    assert_ne!(stored("primes").version, "100.0.0");
    let job = make_new_job_verify(&cluster);
    assert_eq!(cluster.job(&job).program, "wordcount@99.0.0");
    // A script runs in the module of `javascript`, which the old key has published.
    cluster
        .user
        .file("all.js", "function weight(node) {\n  return 1;\n}\n");
    cluster.assert_wordcount(&cluster.count_words("lines:8KiB", &["--policy", "all.js"]));

    let runtime = tokio::runtime::Runtime::new().unwrap();
    let thief = TestUser::at(&cluster.url(), thief.chain(), cluster.leader());
    runtime.block_on(assert_is_shut_out(&thief, "99.0.0"));
}

#[test]
fn the_leader_may_be_killed_at_every_step_of_a_replacement() {
    let (mut cluster, nodes, gates) = Cluster::start_with_gates();
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file(20_000);
    let first = make_new_job_verify(&cluster);
    let steps = [
        Step::Persisted,
        Step::Accepted(1),
        Step::Accepted(2),
        Step::Acknowledged,
        Step::Cosigned(1),
        Step::Cosigned(2),
        Step::Certified(2),
    ];
    for (version, step) in (1..).zip(steps) {
        until_all_have_it(&cluster, &nodes);
        let hash = hash_of_proposal(&policy(&cluster, &BOTH));
        gates.stop_next_at(step);
        for name in nodes.names() {
            nodes.approve(&cluster.user, name, &hash);
        }
        let _ = gates.wait_until_stopped();
        cluster.kill_server();
        gates.open();
        cluster.start_server();
        until_in_force(&cluster, version);
    }
    cluster.assert_wordcount(&first);
    make_new_job_verify(&cluster);
    assert!(
        gates
            .cosigned_roots()
            .values()
            .all(|roots| roots.len() == 1)
    );
}

#[test]
fn what_the_old_key_has_signed_is_stored_before_the_new_one_counts() {
    let (mut cluster, nodes, gates) = Cluster::start_with_gates();
    cluster.until("the built-in programs are stored", |cluster| {
        program(cluster, "workstations")?.index
    });
    let hash = hash_of_proposal(&policy(&cluster, &BOTH));
    gates.stop_next_at(Step::Persisted);
    let primes = format!("primes@{}", program(&cluster, "primes").unwrap().version);
    let withdraw = ["program", "withdraw", &primes, "--reason", "unused"];
    let _ = cluster.run_as_admin(&withdraw).ended(0);
    let _ = gates.wait_until_stopped();
    cluster.kill_server();
    for name in nodes.names() {
        nodes.approve(&cluster.user, name, &hash);
    }
    gates.open();
    cluster.start_server();
    until_in_force(&cluster, 1);
    assert!(program(&cluster, &primes).unwrap().withdrawn.is_some());
    assert!(cluster.entries().any(|entry| entry.kind == "Withdraw"));
}

/// Replaces the keys while s3 is away. Then s3 returns, s2 is wiped and a fourth node joins: each
/// of them knows the leader only by its first key. `binary` runs the new node.
pub(crate) fn replace_keys_while_storage_nodes_come_and_go(
    cluster: &mut Cluster,
    nodes: &mut StorageNodes,
    binary: Option<std::path::PathBuf>,
) {
    nodes.kill("s3");
    replace_keys(cluster, nodes, &["s1", "s2"]);
    make_new_job_verify(cluster);
    cluster.user.use_binary(binary);
    nodes.start_again(&cluster.user, "s3");
    until_all_have_it(cluster, nodes);
    nodes.kill("s2");
    nodes.wipe("s2");
    nodes.start_again(&cluster.user, "s2");
    until_all_have_it(cluster, nodes);
    nodes.add(&cluster.user, "s4");
    cluster.user.use_binary(None);
    let view = policy(cluster, &["add", &nodes.url("s4")]);
    nodes.approve(&cluster.user, "s4", &view.policy_zero_sha256.to_string());
    for name in nodes.names() {
        nodes.approve(&cluster.user, name, &hash_of_proposal(&view));
    }
    until_in_force(cluster, view.policy.version + 1);
    // The quorum is three of four, so all three must work.
    nodes.kill("s1");
    make_new_job_verify(cluster);
}

#[test]
fn storage_nodes_that_are_behind_wiped_or_new_follow_the_new_leader_key() {
    let (mut cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file(20_000);
    let first = make_new_job_verify(&cluster);
    run(&cluster, "backup --data coordinator before.tar");
    replace_keys_while_storage_nodes_come_and_go(&mut cluster, &mut nodes, None);
    run(&cluster, "backup --data coordinator after.tar");

    // A backup with only the old key can neither read the storage nodes nor lead them.
    let source = nodes.url("s3");
    cluster.set_serve_args(&["--recover-from", &source]);
    cluster.kill_server();
    fs::remove_dir_all(cluster.coordinator.directory()).unwrap();
    run(&cluster, "restore --data coordinator before.tar");
    cluster.spawn_server();
    assert!(!cluster.coordinator.until_ended().success());
    assert!(cluster.log().contains("was replaced"), "{}", cluster.log());

    fs::remove_dir_all(cluster.coordinator.directory()).unwrap();
    run(&cluster, "restore --data coordinator after.tar");
    delete_database(&cluster);
    cluster.start_server();
    cluster.assert_wordcount(&first);
    make_new_job_verify(&cluster);
}

#[test]
fn a_question_that_is_open_during_a_replacement_gets_its_total() {
    let (cluster, mut nodes) = Cluster::start_with_storage(1, &[]);
    make_helper(&cluster, &mut nodes, "s1");
    cluster.user.file("rules.toml", SCORES);
    let run = |line| sum(&cluster, line).ended(0);
    let _ = run("create marks --rules rules.toml");
    let links = run("invite marks --count 3").json();
    let _ = run("ask marks --sum score");
    for at in 0..3 {
        if at == 1 {
            replace_keys(&cluster, &nodes, &["s1"]);
        }
        let party = Party::new(&cluster, "marks", links[at]["link"].as_str());
        party.contributes("score\n3\n4\n");
    }
    let total = run("total marks --wait").json();
    let mut figures = total["figures"].as_array().unwrap().iter();
    assert!(figures.any(|figure| figure["value"] == "21"), "{total}");
}

#[test]
fn a_standby_takes_over_only_with_the_new_keys_and_never_puts_keys_in_force_that_it_lacks() {
    let database = postgres::new_database();
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &["--database", &database]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file(20_000);
    let job = make_new_job_verify(&cluster);
    let mut other = cluster.coordinator.another(&cluster.user, "second");
    let hash = hash_of_proposal(&policy(&cluster, &BOTH));
    let stop = |cluster: &mut Cluster| {
        cluster.coordinator.terminate();
        cluster.coordinator.until_ended();
    };
    stop(&mut cluster);
    for name in nodes.names() {
        nodes.approve(&cluster.user, name, &hash);
    }
    std::mem::swap(&mut cluster.coordinator, &mut other);
    cluster.start_server();
    let view = status(&cluster);
    let waits = proposal(&view).waits.as_deref().unwrap_or_default();
    assert!(waits.contains("second/keys/leader-"), "{waits}");
    assert_eq!(view.policy.version, 0);

    stop(&mut cluster);
    std::mem::swap(&mut cluster.coordinator, &mut other);
    cluster.start_server();
    until_in_force(&cluster, 1);
    other.start(&cluster.user);
    assert!(!other.until_ended().success());
    assert!(
        other.log().contains("copy the folder keys"),
        "{}",
        other.log()
    );

    let mut other = cluster.coordinator.another(&cluster.user, "second");
    other.start(&cluster.user);
    make_new_job_verify(&cluster);
    stop(&mut cluster);
    cluster.coordinator = other;
    cluster.until_ready();
    cluster.assert_wordcount(&job);
    cluster.add_volunteers(&["joe", "sue"]);
    make_new_job_verify(&cluster);
}
