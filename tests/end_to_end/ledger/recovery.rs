//! A coordinator that lost its database, or is gone for good: the storage nodes have everything
//! that counts.

use super::until_all_have_it;
use crate::jobs::staged::store_all_but_first_task;
use shared::api::jobs::{JobState, PolicyWait};
use shared::ledger::feature;
use std::path::Path;
use tests::between::{Deed, before};
use tests::cluster::Cluster;
use tests::command_line::CommandLine;
use tests::guests::Guest;
use tests::postgres;

const DATABASE: [&str; 3] = [
    "manyhands.sqlite",
    "manyhands.sqlite-wal",
    "manyhands.sqlite-shm",
];

/// A program that is not needed here.
const PRIMES: &str = "primes@1.0.1";

fn with_volunteers(cluster: &mut Cluster) {
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file(30_000);
}

/// A job of which a part is stored. It cannot end before [`start_again`].
fn unfinished(cluster: &mut Cluster, split: &str, more: &[&str]) -> String {
    cluster.kill_volunteer("bob");
    let job = cluster.count_words(split, more);
    store_all_but_first_task(cluster, "sue", &job);
    cluster.kill_volunteer("sue");
    job
}

/// Starts the coordinator, and the second volunteer that an unfinished job needs.
fn start_again(cluster: &mut Cluster) {
    cluster.start_server();
    cluster.volunteer("bob", &[]);
}

/// A job that has ended, and an unfinished one.
fn one_ended_one_running(cluster: &mut Cluster) -> [String; 2] {
    let ended = cluster.count_words("lines:24KiB", &["--title", "the first"]);
    let _ = cluster.result(&ended);
    [ended, unfinished(cluster, "lines:4KiB", &[])]
}

pub(super) fn delete_database(cluster: &Cluster) {
    for file in DATABASE {
        let path = cluster.user.home().join("coordinator").join(file);
        if path.exists() {
            std::fs::remove_file(path).expect("it can be deleted");
        }
    }
}

/// Both jobs are complete and have the result of a run on this machine alone.
fn are_right(cluster: &Cluster, jobs: &[String; 2]) {
    let expected = cluster.local("wordcount", "input.txt");
    for job in jobs {
        assert_eq!(cluster.result(job), expected, "{job}");
        assert_eq!(cluster.job(job).state, JobState::Complete);
    }
}

#[test]
fn a_lost_database_is_rebuilt_from_storage_nodes_elsewhere_and_jobs_go_on() {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    with_volunteers(&mut cluster);
    cluster.volunteer("joe", &[]);
    let liar = cluster.until("joe is known", |cluster| cluster.node("joe"));
    let liar = liar.node_key.to_string();
    let ban = ["node", "ban", &liar, "--reason", "it has lied elsewhere"];
    let _ = cluster.run_as_admin(&ban).ended(0);
    let withdraw = ["program", "withdraw", PRIMES, "--reason", "it is slow"];
    let _ = cluster.run_as_admin(&withdraw).ended(0);
    let jobs = one_ended_one_running(&mut cluster);
    cluster.kill_server();
    delete_database(&cluster);
    cluster.set_serve_args(&[]);
    let args = ["serve", "--data", "coordinator", "--listen", "127.0.0.1:0"];
    let refused = cluster.user.run(&args).ended(1);
    assert!(refused.stderr.contains("--recover-from"), "{refused:?}");
    // One address is enough, because the ledger's policy names the others.
    cluster.set_serve_args(&["--recover-from", &nodes.url("s2")]);
    start_again(&mut cluster);
    are_right(&cluster, &jobs);
    let banned = cluster.run_as_admin(&["node", "show", &liar]).ended(0);
    let banned = String::from_utf8_lossy(&banned.stdout).into_owned();
    assert!(banned.contains("it has lied elsewhere"), "{banned}");
    let job = ["job", "submit", "--program", PRIMES, "--range", "0..9"];
    let refused = cluster.run(&job).ended(1);
    let words = "takes no new jobs: it is slow";
    assert!(refused.stderr.contains(words), "{refused:?}");
    cluster.kill_server();
    cluster.set_serve_args(&[]);
    cluster.start_server();
    let next = cluster.count_words("lines:24KiB", &[]);
    cluster.assert_wordcount(&next);
}

#[test]
fn a_rebuilt_job_continues_under_its_withdrawn_selection_policy() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("small", &["--memory", "256"]);
    cluster.volunteer("ann", &["--memory", "1024"]);
    cluster.text_file(2_000);
    let roomy = "function weight(volunteer) { return volunteer.memory_mib >= 1024 ? 1 : 0; }";
    cluster.user.file("roomy.js", roomy);
    cluster.until("jobs can have a policy program", |cluster| {
        let mut features = cluster.status()?.ledger_features.into_iter();
        features.any(|name| name == feature::POLICIES).then_some(())
    });
    let job = cluster.count_words("lines:256", &["--policy", "roomy.js"]);
    let name = cluster.job(&job).policy_program.expect("it has a policy");
    let withdraw = ["program", "withdraw", &name, "--reason", "too strict"];
    let _ = cluster.run(&withdraw).ended(0);
    cluster.until("the withdrawal is on the ledger", |cluster| {
        let mut entries = cluster.entries();
        entries.any(|entry| entry.kind == "Withdraw").then_some(())
    });
    cluster.kill_server();
    delete_database(&cluster);
    cluster.set_serve_args(&["--recover-from", "embedded"]);
    cluster.start_server();

    cluster.until("the policy has run again", |cluster| {
        let wait = cluster.job(&job).waiting?.policy()?;
        (wait == PolicyWait::Excludes { volunteers: 1 }).then_some(())
    });
    cluster.volunteer("bob", &["--memory", "1024"]);
    cluster.assert_wordcount(&job);
    let small = cluster.node("small").expect("it has joined again");
    assert_eq!(small.record.assigned, 0);
    assert_eq!(cluster.job(&job).policy_program, Some(name));
    let show = ["job", "show", &job, "--url", &cluster.url()];
    let shown = cluster.user.run(&show).ended(0);
    assert!(shown.text().contains("withdrawn: too strict"), "{shown:?}");
    let refused = cluster.run(&["job", "submit", "--rerun", &job, "--tasks", "0"]);
    let said = refused.ended(3).stderr;
    assert!(said.contains("was withdrawn: too strict"), "{said}");
    let policies = cluster.run(&["program", "list", "--policies"]).ended(0);
    assert!(policies.text().contains("careful"), "{policies:?}");
}

#[test]
fn a_rebuilding_that_is_killed_goes_on_where_it_was() {
    let mut cluster = Cluster::start(&[]);
    with_volunteers(&mut cluster);
    let jobs = one_ended_one_running(&mut cluster);
    cluster.kill_server();
    delete_database(&cluster);
    cluster.set_serve_args(&["--recover-from", "embedded"]);
    let is_rebuilt = |log: &str| log.contains("the database has everything");
    let interrupts = |_: &u32| {
        cluster.spawn_server();
        cluster.until("it has written a block", |cluster| {
            let log = cluster.log();
            (log.contains("rebuilding the database block") || is_rebuilt(&log)).then_some(())
        });
        cluster.kill_server();
        let is_too_late = is_rebuilt(&cluster.log());
        if is_too_late {
            delete_database(&cluster);
        }
        !is_too_late
    };
    assert_eq!((0..30).filter(interrupts).take(3).count(), 3);
    start_again(&mut cluster);
    are_right(&cluster, &jobs);
}

#[test]
fn a_lost_postgresql_database_is_rebuilt_in_an_empty_one() {
    let database = postgres::new_database();
    let mut cluster = Cluster::start(&["--database", &database]);
    with_volunteers(&mut cluster);
    let jobs = one_ended_one_running(&mut cluster);
    cluster.kill_server();
    let database = postgres::new_database();
    cluster.set_serve_args(&["--database", &database, "--recover-from", "embedded"]);
    start_again(&mut cluster);
    are_right(&cluster, &jobs);
}

#[test]
fn an_older_copy_keeps_what_is_not_on_the_ledger_and_learns_the_rest() {
    let mut cluster = Cluster::start(&[]);
    with_volunteers(&mut cluster);
    let before = unfinished(&mut cluster, "lines:8KiB", &["--title", "before the copy"]);
    cluster.kill_server();
    let coordinator = cluster.user.home().join("coordinator");
    copy(&coordinator, cluster.user.home());
    start_again(&mut cluster);
    let _ = cluster.result(&before);
    let [ended, running] = one_ended_one_running(&mut cluster);
    cluster.kill_server();
    delete_database(&cluster);
    copy(cluster.user.home(), &coordinator);
    let args = ["serve", "--data", "coordinator", "--listen", "127.0.0.1:0"];
    let refused = cluster.user.run(&args).ended(1).stderr;
    assert!(refused.contains("--recover-from embedded"), "{refused}");
    cluster.set_serve_args(&["--recover-from", "embedded"]);
    start_again(&mut cluster);
    assert_eq!(cluster.job(&before).title, "before the copy");
    are_right(&cluster, &[before, ended]);
    cluster.assert_wordcount(&running);
}

fn copy(from: &Path, to: &Path) {
    for file in DATABASE.iter().filter(|file| from.join(file).exists()) {
        std::fs::copy(from.join(file), to.join(file)).expect("it can be copied");
    }
}

#[test]
fn without_a_coordinator_any_storage_node_gives_results_to_who_has_the_key_and_no_lie_is_believed()
{
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    with_volunteers(&mut cluster);
    let [job, running] = one_ended_one_running(&mut cluster);
    until_all_have_it(&cluster, &nodes);
    cluster.kill_server();
    let away = cluster.run(&["job", "results", &job]).ended(6);
    assert!(away.stderr.contains(&nodes.url("s1")), "{away:?}");

    let other = CommandLine::default();
    let key = cluster.user.data().join("submitter.key");
    other.file(
        "submitter.key",
        std::fs::read(key).expect("the submitter's key"),
    );
    let results = |url: &str, job: &str, key: &str| {
        other.run(&[
            "job", "results", job, "--url", url, "--key", key, "--output", "result",
        ])
    };
    for name in ["s1", "s2", "s3"] {
        let _ = results(&nodes.url(name), &job, "submitter.key").ended(0);
        let result = std::fs::read(other.home().join("result")).expect("the result was written");
        assert_eq!(result, cluster.local("wordcount", "input.txt"), "{name}");
        std::fs::remove_file(other.home().join("result")).expect("it can be deleted");
    }
    let _ = results(&nodes.url("s1"), &running, "submitter.key").ended(1);
    let _ = results(&nodes.url("s1"), &job, "another.key").ended(3);
    let liar = before(nodes.address("s1"), |asked| {
        if asked.contains("/results") {
            Deed::Changed("output")
        } else {
            Deed::Honest
        }
    });
    let _ = results(&liar, &job, "submitter.key").ended(7);
    assert!(!other.home().join("result").exists());
}

#[test]
fn a_storage_node_has_the_common_file_that_a_result_is_folded_with() {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    with_volunteers(&mut cluster);
    cluster.user.file("heading.wasm", Guest::Headed.module());
    cluster.user.file("lines.txt", "one\ntwo\nthree\n");
    cluster.user.file("common.txt", "everybody reads this\n");
    let input = ["--program", "heading.wasm", "--input", "lines.txt"];
    let job = cluster.submit(&[&input[..], &["--common", "common.txt"]].concat());
    let files = ["--common", "common.txt", "--files", "heading.wasm"];
    let with_files = cluster.submit(&[&input[..], &files].concat());
    let expected = cluster.result(&job);
    assert_eq!(cluster.result(&with_files), expected);
    let text = String::from_utf8_lossy(&expected);
    assert!(text.starts_with("everybody reads this\n"), "{text}");
    cluster.kill_server();
    let cases = ["s1", "s2", "s3"].map(|name| [(name, &job), (name, &with_files)]);
    for (name, job) in cases.concat() {
        let url = nodes.url(name);
        let results = ["job", "results", job, "--url", &url, "--output", "again"];
        // The coordinator copies it to a quorum; the third one gets it from those.
        cluster.until("it has the file", |cluster| {
            (cluster.user.run(&results).code == 0).then_some(())
        });
        let again = std::fs::read(cluster.user.home().join("again"));
        assert_eq!(again.expect("the result was written"), expected, "{name}");
    }
}
