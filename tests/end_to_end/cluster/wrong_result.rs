//! A wrong result that several jobs have taken: one Void for each certificate revokes it in all of
//! them.

use reqwest::Method;
use tests::asked::Who;
use tests::between::{Deed, between};
use tests::cluster::Cluster;
use tests::programs;

/// Copies its input and adds random numbers.
const JOB: [&str; 6] = [
    "--program",
    "echo.wasm",
    "--input",
    "lines.txt",
    "--split",
    "lines:4",
];
/// Each line is a task.
const LINES: [&str; 3] = ["one\n", "two\n", "six\n"];

/// The results of a job as its submitter gets them now.
async fn results(cluster: &Cluster, job: &str) -> Vec<u8> {
    let (client, who) = (cluster.client(), Who::Key(cluster.submitter()));
    let target = format!("/api/v1/jobs/{job}/results?page_size=500");
    let ask = client.ask(cluster.address(), &who, Method::GET, &target);
    ask.send().await.body
}

#[tokio::test]
async fn three_jobs_that_took_a_lie_are_right_once_another_job_contradicts_it() {
    let mut cluster = Cluster::start(&["--block-timeout", "20"]);
    cluster.user.file("echo.wasm", programs::echo());
    cluster.user.file("lines.txt", LINES.concat());
    let local = [&["program", "run"], &JOB[1..]].concat();
    let right = cluster.user.run(&local).ended(0).stdout;
    cluster.until_results_are_shared();
    for name in ["eve", "mallory"] {
        cluster.volunteer(name, &["--misbehave", "wrong-output"]);
    }
    let first = cluster.submit(&JOB);
    let wrong = cluster.voted_result(&first);
    assert_ne!(wrong, right);
    for name in ["eve", "mallory"] {
        cluster.kill_volunteer(name);
    }
    // There are no volunteers now.
    let takers = [(); 3].map(|()| cluster.submit(&JOB));
    for job in &takers {
        assert_eq!(cluster.voted_result(job), wrong);
    }
    let old = results(&cluster, &takers[0]).await;

    cluster.add_volunteers(&["ann", "bob"]);
    let fresh = cluster.submit(&[&JOB[..], &["--fresh"]].concat());
    assert_eq!(cluster.result(&fresh), right);
    let voids = || cluster.entries().filter(|entry| entry.kind == "Void");
    cluster.until("the lies are void", |_| {
        (voids().count() == LINES.len()).then_some(())
    });
    for job in takers.iter().chain([&first]) {
        assert_eq!(cluster.result(job), right);
    }
    assert_eq!(voids().count(), LINES.len());
    cluster.until_banned(&["eve", "mallory"]);
    cluster.assert_unpunished(&["ann", "bob"]);

    // A coordinator that still gives out the old results is found out.
    let old: &'static [u8] = Box::leak(old.into_boxed_slice());
    let url = between(&cluster, move |asked| {
        if asked.contains("/results?") {
            Deed::Instead(old)
        } else {
            Deed::Honest
        }
    });
    let read = [
        "job",
        "results",
        &takers[0],
        "--recompute=0",
        "--output",
        "old",
        "--url",
    ];
    let refused = cluster.user.run(&[&read[..], &[&url]].concat()).ended(7);
    let words = refused.stderr;
    assert!(words.contains("rule bundle_void: "), "{words}");
    let stream = ["job", "results", &takers[0], "--stream", "--url", &url];
    assert_eq!(cluster.user.run(&stream).ended(7).text(), "");
}
