//! Outputs are deleted some days after their job's end. Every command says so then, and the votes
//! can still be verified.

use serde_json::{Value, json};
use shared::ids::DAY_MS;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions as _, Connection as _};
use tests::between::{Deed, between};
use tests::cluster::Cluster;
use tests::command_line::CommandLine;

/// Makes the coordinator's database say that its only job ended long ago.
pub(crate) fn expire_outputs(cluster: &mut Cluster, job: &str) {
    cluster.kill_server();
    let file = cluster.user.home().join("coordinator/manyhands.sqlite");
    let runtime = tokio::runtime::Runtime::new().expect("a runtime starts");
    runtime.block_on(async {
        let options = SqliteConnectOptions::new().filename(&file);
        let mut database = options.connect().await.expect("the database opens");
        let sql = "UPDATE jobs SET ended_at_ms = ended_at_ms - 3456000000";
        let done = sqlx::query(sql).execute(&mut database).await;
        assert_eq!(done.expect("it is changed").rows_affected(), 1);
        database.close().await.expect("it closes");
    });
    cluster.start_server();
    cluster.until("its outputs are deleted", |cluster| {
        cluster.job(job).outputs_expired.then_some(())
    });
}

/// Address of a server that answers like the coordinator in 40 days.
fn in_40_days(cluster: &Cluster) -> String {
    let (_, status) = cluster.get("/api/v1/status").expect("it answers");
    let mut status: Value = serde_json::from_slice(&status).expect("its status");
    let time = status.get_mut("server_time_ms").expect("a time");
    *time = json!(time.as_u64().expect("a number") + 40 * DAY_MS);
    let status: &[u8] = status.to_string().into_bytes().leak();
    between(cluster, move |asked| match asked {
        "GET /api/v1/status" => Deed::Instead(status),
        _ => Deed::Honest,
    })
}

#[test]
fn deleted_results_are_called_expired_and_the_ledger_still_verifies() {
    let mut cluster = Cluster::start_with_volunteers(&["ann", "bob", "eve"], 100_000);
    let job = cluster.count_words("lines:24KiB", &[]);
    let _ = cluster.result(&job);
    let export = ["job", "export", &job, "--output", "exported"];
    let _ = cluster.run(&export).ended(0);
    expire_outputs(&mut cluster, &job);
    for args in [
        &["job", "results", &job, "--output", "late"][..],
        &["job", "export", &job, "--output", "later"],
    ] {
        let said = cluster.run(args).ended(3).stderr;
        for words in ["have expired", "were kept until", "ledger verify", &job] {
            assert!(said.contains(words), "{words}: {said}");
        }
    }
    assert!(!cluster.user.home().join("late").exists());
    let offline = ["job", "results", "--from", "exported", "--output", "late"];
    let _ = cluster.user.run(&offline).ended(0);

    let verify = |url: &str| {
        let verify = ["ledger", "verify", "--url", url];
        let text = CommandLine::default().run(&verify).ended(0).stdout;
        String::from_utf8(text).expect("a text")
    };
    assert!(!verify(&cluster.url()).contains("expired"));
    let later = verify(&in_40_days(&cluster));
    assert!(later.contains("outputs of 1 job: expired"), "{later}");
}
