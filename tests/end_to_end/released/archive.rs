//! Checks of what the archives of formats 2 to 6 have in common.

use super::data::{KEEP, jobs};
use shared::api::jobs::{JobState, JobView};
use shared::api::sources::SourceView;
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran};

pub(super) fn serve(user: CommandLine, more: &[&str]) -> Cluster {
    Cluster::start_in(user, &[&KEEP, &["--submitters", "approved"], more].concat())
}

pub(super) fn run(cluster: &Cluster, line: &str) -> Ran {
    cluster.run(&line.split_whitespace().collect::<Vec<_>>())
}

pub(super) fn read(cluster: &Cluster, file: &str) -> String {
    std::fs::read_to_string(cluster.user.home().join(file)).expect(file)
}

/// Checks that a command writes what a released file has.
#[track_caller]
pub(super) fn assert_writes(cluster: &Cluster, line: &str, file: &str) {
    let _ = run(cluster, &format!("{line} --output written")).ended(0);
    let bytes = |file| std::fs::read(cluster.user.home().join(file)).expect(file);
    let [written, released] = ["written", file].map(bytes);
    let text = String::from_utf8_lossy(&written);
    assert!(written == released, "{line} wrote {text}");
}

pub(super) fn job_titled(cluster: &Cluster, title: &str) -> JobView {
    let found = jobs(cluster).into_iter().find(|job| job.title == title);
    found.expect(title)
}

pub(super) fn has_results(cluster: &Cluster, count: usize) {
    assert_eq!(jobs(cluster).len(), count);
    for (list, who) in [("ids.txt", ""), ("ids-reader.txt", "--data reader")] {
        for line in read(cluster, list).lines() {
            let (job, file) = line.split_once(' ').unwrap();
            assert_writes(cluster, &format!("job results {job} {who}"), file);
        }
    }
    assert_eq!(
        job_titled(cluster, "a cancelled job").state,
        JobState::Cancelled
    );
    let failed = job_titled(cluster, "a failed job").job_id;
    let _ = run(
        cluster,
        &format!("job results {failed} --partial --output partial"),
    );
    assert_eq!(
        read(cluster, "partial"),
        read(cluster, "failed-partial.csv")
    );
    let proof = [
        "ledger",
        "verify",
        "--proof",
        "wordcount.proof",
        "--policy",
        "policy.txt",
    ];
    let _ = cluster.user.run(&proof).ended(0);
}

/// Reads a result as a stranger, with the released link in this file.
pub(super) fn open_link(cluster: &Cluster, file: &str) -> Ran {
    let link = read(cluster, file);
    let (_, job) = link.trim().split_once("/jobs/").unwrap();
    let link = format!("{}/jobs/{job}", cluster.url());
    cluster
        .user
        .run(&["job", "results", "--link", &link, "--data", "linked"])
}

pub(super) fn has_rights_as_given(cluster: &Cluster, approved_keys: usize) {
    let linked = open_link(cluster, "link.txt");
    assert_eq!(linked.ended(0).text(), read(cluster, "cities.csv"));
    for (title, status) in [("a public job", 200), ("reused results", 401)] {
        let results = format!("/api/v1/jobs/{}/results", job_titled(cluster, title).job_id);
        assert_eq!(cluster.get(&results).unwrap().0, status, "{title}");
    }
    let listed = run(
        cluster,
        "job list --data nobody --token-file jobs-read.token",
    );
    assert!(listed.ended(0).text().contains("a failed job"));
    let approved = cluster.run_as_admin(&["key", "list"]).ended(0).json();
    assert_eq!(approved.as_array().unwrap().len(), approved_keys);
}

pub(super) fn has_sources(cluster: &Cluster) {
    // For format 2, a migration has counted these.
    let get = |path: &str| -> serde_json::Value {
        serde_json::from_slice(&cluster.get(&format!("/api/v1/sources/{path}")).unwrap().1).unwrap()
    };
    let air: SourceView = serde_json::from_value(get("air")).unwrap();
    assert_eq!((air.jobs, air.version.owners), (4, 1));
    assert_eq!(get("air/jobs")["items"].as_array().unwrap().len(), 4);
    assert_eq!(get("air/chain")["orders"][0]["runs"], 3);
    for version in 1..=3 {
        let result = format!("source result air-stats@{version} --data reader");
        assert_writes(cluster, &result, &format!("air-stats-{version}.tsv"));
    }
    let _ = run(cluster, "source check air@2 --input inputs/air-2.csv").ended(0);
    let gone = run(cluster, "source follow gone --into gone --once");
    assert!(
        gone.stderr.contains("gone was taken down"),
        "{}",
        gone.stderr
    );
}

/// Needs volunteers, with the released one among them.
pub(super) fn finishes_open_work(cluster: &Cluster) {
    assert!(cluster.node("volunteer").unwrap().record.accepted > 0);
    let _ = run(cluster, "source publish air --input inputs/air-4.csv").ended(0);
    let _ = run(
        cluster,
        "source follow air --into followed --once --data reader",
    )
    .ended(0);
    assert_eq!(
        read(cluster, "followed/4/data"),
        read(cluster, "inputs/air-4.csv")
    );
    let job = job_titled(cluster, "an unfinished job").job_id;
    assert_writes(
        cluster,
        &format!("job results {job} --wait"),
        "unfinished.tsv",
    );
    cluster.until("the standing job has published its run", |cluster| {
        let (status, _) = cluster.get("/api/v1/sources/air-stats@4")?;
        (status == 200).then_some(())
    });
    assert_writes(
        cluster,
        "source result air-stats@4 --data reader",
        "air-stats-4.tsv",
    );
}
