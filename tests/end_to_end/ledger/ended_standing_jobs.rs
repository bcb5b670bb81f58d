//! A coordinator that goes on with standing jobs which have ended: separate storage nodes refuse
//! their runs, and everything else goes on.

use shared::api::jobs::JobState;
use shared::api::standing_jobs::{StandingJobEnd, StandingJobState};
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions as _, Connection as _};
use tests::cluster::Cluster;

/// Publishes a version of the source `log` with this text.
fn publish(cluster: &Cluster, text: &str) {
    cluster.user.file("log.txt", text);
    let publish = ["source", "publish", "log", "--input", "log.txt"];
    let _ = cluster.run(&publish).ended(0);
}

/// Makes the coordinator forget that standing jobs have had runs and have ended. The submitter's
/// signature is still there.
fn forget_the_ends(cluster: &Cluster) {
    let file = cluster.coordinator.directory().join("manyhands.sqlite");
    let forget = async {
        let mut database = SqliteConnectOptions::new().filename(file).connect().await?;
        for change in [
            "UPDATE orders SET state = 'open', end_reason = NULL, done_idx = NULL, stored_runs = 0",
            "UPDATE jobs SET order_id = NULL",
        ] {
            sqlx::query(change).execute(&mut database).await?;
        }
        database.close().await
    };
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    runtime.block_on(forget).expect("it is its database");
}

/// Number of runs on the ledger.
fn runs(cluster: &Cluster) -> usize {
    let entries = cluster.entries();
    entries.filter(|entry| entry.kind == "Run").count()
}

/// Signs a standing job of at most so many runs, and waits until it has run once.
fn run_once(cluster: &Cluster, most_runs: &str) -> String {
    let over_log = ["--program", "wordcount", "--source", "log", "--runs"];
    let id = cluster.submit_standing(&[&over_log[..], &[most_runs]].concat());
    cluster.until("the first run has ended", |cluster| {
        let standing = cluster.standing_job(&id)?;
        let run = standing.newest_runs.first()?;
        (run.state == JobState::Complete).then_some(())
    });
    id
}

#[test]
fn no_run_follows_the_signed_end_whatever_the_coordinator_believes() {
    let (mut cluster, _nodes) = Cluster::start_with_storage(3, &["--block-timeout", "20"]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.until_results_are_shared();
    publish(&cluster, "one\n");
    let cancelled = run_once(&cluster, "5");
    let _ = cluster.run(&["standing", "cancel", &cancelled]).ended(0);
    // Its run is behind that end on the ledger. So the coordinator has recorded both.
    let once = run_once(&cluster, "1");
    cluster.until("it has had its only run", |cluster| {
        let standing = cluster.standing_job(&once)?;
        (standing.end == Some(StandingJobEnd::Runs)).then_some(())
    });

    cluster.kill_server();
    forget_the_ends(&cluster);
    cluster.start_server();
    publish(&cluster, "one\ntwo\n");
    for (id, rule) in [(&once, "run_count"), (&cancelled, "order_ended")] {
        let refused = cluster.until("its next run is refused", |cluster| {
            let standing = cluster.standing_job(id)?;
            let problem = standing.problem.as_ref()?.to_string();
            problem.contains(rule).then_some(standing)
        });
        assert_eq!(refused.state, StandingJobState::Blocked);
        assert_eq!(refused.newest_runs[0].state, JobState::Stopped);
    }
    let job = cluster.submit(&["--program", "wordcount", "--input", "log.txt"]);
    assert_eq!(cluster.result(&job), cluster.local("wordcount", "log.txt"));
    assert_eq!(runs(&cluster), 2, "only the first ones are on the ledger");
}
