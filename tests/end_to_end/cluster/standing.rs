//! A standing job whose coordinator is killed again and again while its submitter is away.

use shared::api::standing_jobs::{RunView, StandingJobEnd};
use tests::cluster::Cluster;
use tests::postgres;

const VERSIONS: u64 = 10;
/// Each line is a chunk, because no two fit into 16 bytes.
const SPLIT: &str = "lines:16";

/// Whether the run over the newest version has come so far. Gets `None` if there is no run yet.
type Step = fn(Option<&RunView>) -> bool;

/// Steps after which the coordinator is killed, one for each version.
const STEPS: [(&str, Step); 5] = [
    ("the version is published", |_| true),
    ("its run has begun", |run| run.is_some()),
    ("its run has taken earlier results", |run| {
        run.is_some_and(|run| run.taken > 0)
    }),
    ("its run has ended", |run| {
        run.is_some_and(|run| run.state.has_ended())
    }),
    PUBLISHED,
];
const PUBLISHED: (&str, Step) = ("the outputs are published", |run| {
    run.is_some_and(|run| run.published.is_some())
});

/// Publishes a version, which has one line more than the one before.
fn publish(cluster: &Cluster, version: u64) {
    let lines = (0..version + 4).map(|line| format!("entry number {line:02}\n"));
    cluster.user.file("log.txt", lines.collect::<String>());
    let publish = ["source", "publish", "log", "--input", "log.txt"];
    let publish = [&publish[..], &["--split", SPLIT]].concat();
    let _ = cluster.run(&publish).ended(0);
}

fn until_run(cluster: &Cluster, id: &str, version: u64, (what, is_done): (&str, Step)) {
    cluster.until(&format!("{what}, version {version}"), |cluster| {
        let standing = cluster.standing_job(id)?;
        let newest = standing.newest_runs.first();
        is_done(newest.filter(|run| run.version == version)).then_some(())
    });
}

/// Kills the coordinator ten times: in each run of a standing job at another step.
fn survives_ten_kills(serve_args: &[&str]) {
    // Blocks need not wait for more entries.
    let mut cluster = Cluster::start(&[&["--block-timeout", "20"], serve_args].concat());
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.until_results_are_shared();
    publish(&cluster, 1);
    let over_log = ["--program", "wordcount", "--source", "log"];
    let bounds = ["--runs", "10", "--most-tasks", "50", "--publish", "counts"];
    let id = cluster.submit_standing(&[&over_log[..], &bounds].concat());
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
    let kept_before = cluster.user.kept_ledger_size();
    for (version, step) in (1..=VERSIONS).zip(STEPS.into_iter().cycle()) {
        if version > 1 {
            publish(&cluster, version);
        }
        until_run(&cluster, &id, version, step);
        cluster.restart_server();
        until_run(&cluster, &id, version, PUBLISHED);
    }

    let standing = cluster.until("the standing job has had its runs", |cluster| {
        let standing = cluster.standing_job(&id)?;
        standing.end.is_some().then_some(standing)
    });
    assert_eq!(standing.end, Some(StandingJobEnd::Runs));
    let runs = standing.newest_runs.iter();
    let runs: Vec<(u64, Option<u64>)> = runs.map(|run| (run.version, run.published)).collect();
    let each_once = (1..=VERSIONS).rev().map(|version| (version, Some(version)));
    assert_eq!(runs, each_once.collect::<Vec<_>>());
    let result = ["source", "result", "counts", "--output", "counts.tsv"];
    assert_eq!(cluster.user.kept_ledger_size(), kept_before);
    let _ = cluster.run(&result).ended(0);
    assert!(cluster.user.kept_ledger_size() > kept_before);
    let counts = std::fs::read(cluster.user.home().join("counts.tsv"));
    assert_eq!(counts.unwrap(), cluster.local("wordcount", "log.txt"));
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

#[test]
fn a_standing_job_survives_ten_kills_of_the_coordinator_on_sqlite() {
    survives_ten_kills(&[]);
}

#[test]
fn a_standing_job_survives_ten_kills_of_the_coordinator_on_postgresql() {
    let database = postgres::new_database();
    survives_ten_kills(&["--database", &database]);
}
