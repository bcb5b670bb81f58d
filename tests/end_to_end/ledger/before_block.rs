//! `job results --before-block` while the ledger stands still, and across a crash of the coordinator.

use crate::jobs::recompute::{JOB, LINES, prepare};
use tests::between::recording;
use tests::cluster::Cluster;
use tests::command_line::words;
use tests::programs::hard_working;

#[test]
fn values_come_before_their_block_and_are_confirmed_after_a_crash() {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    cluster.user.file("echo.wasm", hard_working());
    cluster.user.file("lines.txt", LINES);
    let job = cluster.submit(&words(JOB));
    cluster.until("the job is on the ledger", |cluster| {
        cluster.entries().find(|entry| entry.kind == "Job")
    });

    let (url, requests) = recording(&cluster);
    let [mut early, mut usual] =
        [("early", " --before-block"), ("usual", "")].map(|(name, flag)| {
            let line =
                format!("job results {job} --wait --stream --recompute 2 --json --url {url}");
            let line = line + flag;
            let log = format!("{name}.log");
            let running = cluster.user.start_with_output(&words(&line), &log, name);
            cluster.until("the reader listens", |_| {
                requests.try_iter().find(|one| one.what().contains("/feed"))
            });
            running
        });

    for name in nodes.names() {
        nodes.pause(name);
    }
    prepare(&mut cluster, "");
    let printed = cluster.until("all values and the sample are done", |cluster| {
        let printed = cluster.user.read_text("early");
        printed.contains("provisional").then_some(printed)
    });
    assert_eq!(printed.matches(r#""state":"ok""#).count(), 4, "{printed}");
    assert!(printed.contains(r#""level":"sampled""#), "{printed}");
    assert_eq!(cluster.user.read_text("usual"), "");
    assert_eq!((early.exit_code(), usual.exit_code()), (None, None));

    cluster.kill_server();
    for name in nodes.names() {
        nodes.resume(name);
    }
    cluster.start_server();
    for (running, name) in [(early, "early"), (usual, "usual")] {
        running.until_ended(0);
        let printed = cluster.user.read_text(name);
        assert_eq!(printed.matches(r#""state":"ok""#).count(), 4, "{printed}");
        assert!(printed.contains(r#""verified":true"#), "{printed}");
    }
}
