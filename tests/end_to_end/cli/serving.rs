//! The command line against a real coordinator without volunteers: programs, tokens, keys, waiting
//! jobs.

use shared::api::jobs::{JobState, JobView};
use std::fs::{Permissions, set_permissions};
use std::io::Read as _;
use std::os::unix::fs::PermissionsExt as _;
use std::process::{Child, ChildStderr, Command, Stdio};
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran};

const MODULE: &str = r#"(module (memory (export "memory") 1) (func (export "_start")))"#;
const ADMIN: &str = "coordinator/admin.token";

fn manifest(summary: &str) -> String {
    format!(
        r#"{{ "name": "silent", "version": "1.0.0", "summary": "{summary}", "licence": "MIT",
        "argv_mode": "plain", "reduce": "none", "splits": {{ "accepted": ["lines"], "default": "lines:1KiB" }},
        "output": "text/plain", "example": {{ "input": "a" }} }}"#
    )
}

/// A coordinator, with a program file and an input in the user's home.
fn serving(args: &[&str]) -> Cluster {
    with_files(Cluster::start(args))
}

fn with_files(cluster: Cluster) -> Cluster {
    let user = &cluster.user;
    user.file("silent.wasm", wat::parse_str(MODULE).expect("a module"));
    user.file("silent.json", manifest("Says nothing"));
    user.file("text", "some words\n");
    cluster
}

/// Starts `job submit --wait`, and reads its messages until the job waits for volunteers.
fn waits_for_volunteers(cluster: &Cluster, more: &[&str]) -> (Child, ChildStderr, String) {
    let submit = ["job", "submit", "--program=silent.wasm", "--input=text"];
    let mut command = cluster.user.command(&submit);
    command.args(["--wait", "--url", &cluster.url()]).args(more);
    let waiting = command.stderr(Stdio::piped()).stdout(Stdio::null()).spawn();
    let mut waiting = waiting.expect("it starts");
    let mut stderr = waiting.stderr.take().expect("a pipe");
    let (mut said, mut byte) = (String::new(), [0]);
    while !said.contains("waiting for volunteers") {
        assert!(stderr.read_exact(&mut byte).is_ok(), "{said}");
        said.push(byte[0].into());
    }
    (waiting, stderr, said)
}

fn as_admin(cluster: &Cluster, args: &[&str]) -> Ran {
    cluster.run(&[args, &["--token-file", ADMIN]].concat())
}

#[test]
fn a_program_is_published_once_under_its_name_and_ad_hoc_by_anybody() {
    let cluster = serving(&[]);
    let add = ["program", "add", "silent.wasm", "--manifest", "silent.json"];
    let publish = || {
        let mut view = cluster.run(&add).ended(0).json();
        // It gets its place on the ledger at any time.
        view["index"] = serde_json::Value::Null;
        view
    };
    let first = publish();
    assert_eq!(first["name"], "silent");
    assert_eq!(publish(), first);
    let by_other = cluster
        .run(&[&add[..], &["--key", "other.key"]].concat())
        .ended(5);
    assert!(
        by_other.stderr.contains("belongs to"),
        "{}",
        by_other.stderr
    );
    cluster
        .user
        .file("silent.json", manifest("Says something else"));
    let _ = cluster.run(&add).ended(5);
    let ad_hoc = cluster
        .run(&["program", "add", "silent.wasm", "--ad-hoc"])
        .ended(0)
        .json();
    let name = ad_hoc["name"].as_str().expect("a name").to_owned();
    assert!(name.starts_with("x-"), "{name}");
    let listed = cluster.run(&["program", "list"]).ended(0).json();
    let names: Vec<_> = listed
        .as_array()
        .expect("a list")
        .iter()
        .map(|one| one["name"].clone())
        .collect();
    assert!(
        names.contains(&"silent".into()) && names.contains(&name.into()),
        "{names:?}"
    );
    let shown = cluster
        .run(&["program", "inspect", "silent@1.0.0"])
        .ended(0)
        .json();
    assert_eq!(shown["module_sha256"], first["module_sha256"]);
    let unknown = cluster.run(&["program", "inspect", "silent@2.0.0"]);
    let unknown = unknown.ended(3).stderr;
    assert!(unknown.contains("manyhands program list"), "{unknown}");
}

#[test]
fn a_token_works_until_it_is_revoked() {
    let cluster = serving(&["--submitters", "approved"]);
    let add = ["program", "add", "silent.wasm", "--ad-hoc"];
    let refused = cluster.run(&add).ended(4);
    assert!(
        refused.stderr.contains("not approved"),
        "{}",
        refused.stderr
    );
    let create = [
        "token",
        "create",
        "--scope",
        "jobs:write",
        "--scope",
        "programs:write",
        "--name",
        "a test",
        "--output",
        "my.token",
    ];
    let created = as_admin(&cluster, &create).ended(0);
    let secret = cluster.user.read_text("my.token");
    assert!(
        !created.text().contains(secret.trim()),
        "the secret is only in the file"
    );
    let with_token = [&add[..], &["--token-file", "my.token"]].concat();
    let _ = cluster.run(&with_token).ended(0);
    let submit = [
        "job",
        "submit",
        "--program",
        "silent.wasm",
        "--input",
        "text",
        "--token-file",
        "my.token",
    ];
    let _ = cluster.run(&submit).ended(0);
    let id = created.json()["id"].as_str().expect("an id").to_owned();
    let _ = cluster
        .run(&["token", "list", "--token-file", "my.token"])
        .ended(4);
    let _ = as_admin(&cluster, &["token", "revoke", &id]).ended(0);
    let unknown = as_admin(&cluster, &["token", "revoke", &id])
        .ended(3)
        .stderr;
    assert!(unknown.contains("manyhands token list"), "{unknown}");
    let _ = cluster.run(&with_token).ended(4);
    let _ = as_admin(&cluster, &create).ended(2);
}

#[test]
fn a_token_that_may_only_post_waits_for_its_job_by_the_key_that_signed_it() {
    let mut cluster = serving(&["--submitters", "approved"]);
    cluster.add_volunteers(&["ann", "bob", "eve"]);
    let create = ["token", "create", "--scope", "jobs:write", "--scope"];
    let create = [&create[..], &["programs:write", "--name", "ci"]].concat();
    let create = [&create[..], &["--output", "ci.token"]].concat();
    let _ = as_admin(&cluster, &create).ended(0);
    let token = ["--token-file", "ci.token"];
    let submit = [
        "job",
        "submit",
        "--program",
        "silent.wasm",
        "--input",
        "text",
        "--wait",
    ];
    let done = cluster.run(&[&submit[..], &token].concat()).ended(0).json();
    let job = done["job_id"].as_str().expect("an id");
    let _ = cluster
        .run(&[&["job", "results", job][..], &token].concat())
        .ended(0);
    let listed = cluster
        .run(&[&["job", "list"][..], &token].concat())
        .ended(0);
    assert_eq!(listed.json()[0]["job_id"], job);
}

#[test]
fn an_admin_without_a_key_reads_all_jobs_and_makes_none() {
    let cluster = serving(&[]);
    let job = cluster.submit(&["--program", "silent.wasm", "--input", "text"]);
    let as_admin = |args: &[&str]| cluster.run(&[args, &["--data", "coordinator"]].concat());
    let listed = as_admin(&["job", "list"]).ended(0);
    assert_eq!(listed.json()[0]["job_id"], job);
    assert!(listed.stderr.contains("all jobs"), "{}", listed.stderr);
    assert_eq!(
        as_admin(&["job", "cancel", &job]).ended(0).json()["job_id"],
        job
    );
    let key = cluster.user.home().join("coordinator/submitter.key");
    assert!(!key.exists());
}

/// Root makes the data directory of a service beforehand, and then every user can look into it.
#[test]
fn databases_in_an_existing_data_directory_are_readable_by_their_owner_only() {
    let user = CommandLine::default();
    let data = user.home().join("coordinator");
    std::fs::create_dir(&data).expect("it is a new directory");
    set_permissions(&data, Permissions::from_mode(0o755)).expect("it is ours");
    let _cluster = Cluster::start_in(user, &[]);
    for name in [
        "manyhands.sqlite",
        "manyhands.sqlite-wal",
        "storage/s1/storage.sqlite",
    ] {
        let about = std::fs::metadata(data.join(name)).expect("the database is open");
        assert_eq!(about.permissions().mode() & 0o777, 0o600, "{name}");
    }
}

#[test]
fn the_log_warns_of_a_leaders_key_that_every_user_can_read() {
    let mut cluster = Cluster::start(&[]);
    let warning = "every user of this machine can read this key";
    assert!(!cluster.log().contains(warning), "{}", cluster.log());
    cluster.kill_server();
    let key = cluster.coordinator.directory().join("keys/leader.key");
    set_permissions(key, Permissions::from_mode(0o644)).expect("it is ours");
    cluster.start_server();
    assert!(cluster.log().contains(warning), "{}", cluster.log());
}

#[test]
fn an_approved_key_may_post() {
    let cluster = serving(&["--submitters", "approved"]);
    let add = ["program", "add", "silent.wasm", "--ad-hoc"];
    let _ = cluster.run(&add).ended(4);
    let key = cluster.user.run(&["key", "show"]).ended(0);
    let key = key.text().trim();
    let _ = as_admin(&cluster, &["key", "approve", key, "--note", "me"]).ended(0);
    let keys = as_admin(&cluster, &["key", "list"]).ended(0).json();
    assert_eq!(keys[0]["key"], key);
    let _ = cluster.run(&add).ended(0);
}

#[test]
fn a_job_that_nobody_computes_is_listed_waits_and_can_be_cancelled() {
    let cluster = serving(&[]);
    let job = cluster.submit(&[
        "--program",
        "silent.wasm",
        "--input",
        "text",
        "--title",
        "quiet",
    ]);
    let view = cluster.job(&job);
    assert_eq!((view.title.as_str(), view.task_count), ("quiet", 1));
    let open = cluster.run(&["job", "results", &job]).ended(1);
    assert!(
        open.stderr.contains("add --wait to wait for the rest"),
        "{}",
        open.stderr
    );
    let _ = cluster.run(&["job", "log", &job, "--task", "0"]).ended(0);
    let _ = cluster
        .run(&["job", "results", &job, "--key", "other.key"])
        .ended(3);
    let _ = cluster.run(&["job", "cancel", &job]).ended(0);
    let _ = cluster.run(&["job", "cancel", &job]).ended(5);
    let ended = cluster.run(&["job", "results", &job, "--wait"]).ended(1);
    let has = |words: &str| ended.stderr.contains(words);
    // Waiting brings no more results.
    assert!(
        has("the job is cancelled") && !has("--wait"),
        "{}",
        ended.stderr
    );
    let watched = cluster.run(&["job", "watch", &job]).ended(0);
    assert!(
        watched.text().contains("\"cancelled\""),
        "{}",
        watched.text()
    );
    let _ = cluster
        .run(&["job", "export", &job, "--output", "exported"])
        .ended(0);
    let _ = cluster
        .run(&["job", "export", &job, "--output", "exported"])
        .ended(2);
    let _ = cluster
        .user
        .run(&["job", "results", "--from", "exported"])
        .ended(1);
}

#[test]
fn who_waits_for_a_job_hears_that_its_time_is_over() {
    let mut cluster = with_files(Cluster::start_in_the_past());
    // The shortest time that can be given.
    let (mut waiting, mut stderr, mut said) = waits_for_volunteers(&cluster, &["--deadline=1min"]);
    cluster.return_to_the_present();
    stderr.read_to_string(&mut said).expect("stderr is text");
    assert_eq!(waiting.wait().expect("it ends").code(), Some(1), "{said}");
    let words = "the job is expired: its deadline passed";
    assert!(said.contains(words), "{said}");
}

#[test]
fn who_lists_jobs_hears_what_became_of_their_programs() {
    let cluster = serving(&[]);
    let add = ["program", "add", "silent.wasm", "--manifest", "silent.json"];
    let _ = cluster.run(&add).ended(0);
    let _ = cluster.submit(&["--program", "silent", "--input", "text"]);
    let notice = || cluster.run(&["job", "list"]).ended(0).stderr;
    let nothing = notice();
    assert!(!nothing.contains("silent@1.0.0"), "{nothing}");

    let next = manifest("Says nothing").replace("1.0.0", "1.1.0");
    cluster.user.file("silent.json", next);
    let _ = cluster.run(&add).ended(0);
    let newer = notice();
    let words = "The program silent@1.0.0 has a newer version: silent@1.1.0";
    assert!(newer.contains(words), "{newer}");

    let withdraw = ["program", "withdraw", "silent@1.0.0"];
    let why = ["--reason", "it is too quiet"];
    let _ = cluster.run(&[&withdraw[..], &why].concat()).ended(0);
    let withdrawn = notice();
    let words = "was withdrawn: it is too quiet. New jobs can use silent@1.1.0";
    assert!(withdrawn.contains(words), "{withdrawn}");
}

#[test]
fn who_watches_a_job_hears_what_becomes_of_its_program() {
    let cluster = serving(&[]);
    let add = ["program", "add", "silent.wasm", "--manifest", "silent.json"];
    let _ = cluster.run(&add).ended(0);
    let job = cluster.submit(&["--program", "silent", "--input", "text"]);
    let url = cluster.url();
    let watch = ["job", "watch", &job, "--url", &url];
    let _watching = cluster.user.start(&watch, "watch.log");
    let until_told = |words: &str| {
        cluster.until(words, |cluster| {
            cluster
                .user
                .read_text("watch.log")
                .contains(words)
                .then_some(())
        });
    };
    let next = manifest("Says nothing").replace("1.0.0", "1.1.0");
    cluster.user.file("silent.json", next);
    let _ = cluster.run(&add).ended(0);
    until_told("The program silent@1.0.0 has a newer version: silent@1.1.0");
    let withdraw = ["program", "withdraw", "silent@1.0.0"];
    let why = ["--reason", "it is too quiet"];
    let _ = cluster.run(&[&withdraw[..], &why].concat()).ended(0);
    until_told("The program silent@1.0.0 was withdrawn: it is too quiet");
}

#[test]
fn jobs_are_listed_by_their_state() {
    let cluster = serving(&[]);
    let submit = || cluster.submit(&["--program", "silent.wasm", "--input", "text"]);
    let (cancelled, running) = (submit(), submit());
    let _ = cluster.run(&["job", "cancel", &cancelled]).ended(0);
    cluster.until("the end of the job is on the ledger", |cluster| {
        let state = cluster.job(&cancelled).state;
        (state == JobState::Cancelled).then_some(())
    });
    let listed = |states: &[&str]| {
        let ran = cluster.run(&[&["job", "list"], states].concat()).ended(0);
        let jobs: Vec<JobView> = serde_json::from_value(ran.json()).expect("a list of jobs");
        jobs.iter()
            .map(|view| view.job_id.to_string())
            .collect::<Vec<_>>()
    };
    assert_eq!(listed(&["--state", "cancelled"]), [cancelled.as_str()]);
    assert_eq!(listed(&["--state", "running"]), [running.as_str()]);
    let both = ["--state", "cancelled", "--state", "running"];
    assert_eq!(listed(&both), [running.as_str(), cancelled.as_str()]);
    for none in ["expired", "done"] {
        assert!(listed(&["--state", none]).is_empty(), "{none}");
    }
    let unknown = cluster.run(&["job", "list", "--state", "over"]).ended(2);
    assert!(unknown.stderr.contains("complete"), "{}", unknown.stderr);
}

#[test]
fn an_interrupt_ends_the_waiting_at_once_and_says_how_to_go_on() {
    let cluster = serving(&[]);
    let (mut waiting, mut stderr, mut said) = waits_for_volunteers(&cluster, &[]);
    let interrupted = Command::new("kill")
        .args(["-INT", &waiting.id().to_string()])
        .status();
    assert!(interrupted.expect("kill runs").success());
    assert_eq!(waiting.wait().expect("it ends").code(), Some(130));
    stderr.read_to_string(&mut said).expect("stderr is text");
    let hint = said
        .split("with: manyhands ")
        .nth(1)
        .expect("it says how to go on");
    let id = hint
        .split_whitespace()
        .nth(2)
        .expect("the command names the job");
    assert_eq!(cluster.job(id).task_count, 1, "{said}");
}
