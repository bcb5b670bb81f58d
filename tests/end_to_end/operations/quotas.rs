//! Fair use: quotas, pauses, priorities, revoked keys and a full disk.

use super::{LARGE, deleted, words};
use platform::clock::Clock;
use serde_json::{Value, json};
use shared::api::jobs::{Hold, JobState, Priority, WaitingReason};
use shared::ids::{DAY_MS, UnixMs};
use tests::cluster::Cluster;
use tests::small_disk::SmallDisk;

const SUBMIT: &str = "job submit --program wordcount --input input.txt --split";

fn own_key(cluster: &Cluster) -> String {
    let shown = cluster.user.run(&["key", "show"]).ended(0);
    shown.text().trim().to_owned()
}

fn set_quota(cluster: &Cluster, flags: &str) {
    let line = format!("key quota {} {flags}", own_key(cluster));
    let _ = cluster.run_as_admin(&words(&line)).ended(0);
}

fn refusal(cluster: &Cluster, split: &str) -> String {
    let refused = cluster.run(&words(&format!("{SUBMIT} {split}")));
    assert!(
        refused.stderr.contains("quota_exceeded"),
        "{}",
        refused.stderr
    );
    refused.stderr
}

fn until_held(cluster: &Cluster, job: &str, hold: Hold) {
    cluster.until(&format!("the job is held: {hold:?}"), |cluster| {
        let reason = WaitingReason::all_busy(Some(hold));
        (cluster.job(job).waiting == Some(reason)).then_some(())
    });
}

/// The text that an admin's command prints.
fn table(cluster: &Cluster, line: &str) -> String {
    let line = format!(
        "{line} --url {} --token-file coordinator/admin.token",
        cluster.url()
    );
    cluster.user.run(&words(&line)).ended(0).text().to_owned()
}

#[test]
fn each_quota_refuses_with_what_is_used_and_an_admin_makes_exceptions() {
    let mut cluster = Cluster::start(&["--quota-bytes", "1MiB", "--quota-tasks", "8"]);
    cluster.text_file(600_000);
    let first = cluster.count_words(LARGE, &[]);
    let told = refusal(&cluster, LARGE);
    assert!(told.contains("6 waiting tasks of its quota of 8"), "{told}");
    set_quota(&cluster, "--tasks none");
    let told = refusal(&cluster, "lines:90KiB");
    assert!(told.contains("KiB of its quota of 1.0 MiB"), "{told}");
    let usage = cluster.run(&["key", "usage"]).ended(0).json();
    assert_eq!(
        usage["used"]["waiting_tasks"], 6,
        "refused jobs do not count"
    );
    let quota = json!({"stored_bytes": 1 << 20, "waiting_tasks": null, "fuel_per_day": null});
    assert_eq!(usage["quota"], quota);
    assert!(table(&cluster, "key list --all").contains("KiB of 1.00 MiB"));

    // The bytes are free again after a deletion.
    deleted(&cluster, || cluster.run(&["job", "delete", &first]));
    let second = cluster.count_words("lines:90KiB", &[]);
    set_quota(&cluster, "--bytes 1KiB");
    until_held(&cluster, &second, Hold::StorageQuota);
    set_quota(&cluster, "--bytes 1GiB");
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.assert_wordcount(&second);

    cluster.kill_volunteer("bob");
    let third = cluster.count_words("lines:200KiB", &[]);
    set_quota(&cluster, "--fuel 1000");
    let told = refusal(&cluster, LARGE);
    assert!(told.contains("million instructions today"), "{told}");
    until_held(&cluster, &third, Hold::FuelQuota);
    set_quota(&cluster, "--fuel default");
    cluster.add_volunteers(&["eve"]);
    cluster.assert_wordcount(&third);
}

#[test]
fn a_paused_job_begins_nothing_also_after_a_restart_while_others_go_on() {
    let mut cluster = Cluster::start(&[]);
    cluster.text_file(20_000);
    let job = cluster.count_words_later("lines:4KiB");
    let _ = cluster.run(&["job", "pause", &job]).ended(0);
    until_held(&cluster, &job, Hold::Paused);
    let _ = cluster.run_as_admin(&["job", "pause", &job]).ended(0);
    let refused = cluster.run(&["job", "resume", &job]).ended(4).stderr;
    assert!(refused.contains("only an admin"), "{refused}");
    cluster.restart_server();
    cluster.add_volunteers(&["ann", "bob"]);
    let other = cluster.count_words("lines:5KiB", &[]);
    cluster.assert_wordcount(&other);
    until_held(&cluster, &job, Hold::PausedByAdmin);
    assert_eq!(cluster.job(&job).votes, 0);
    let _ = cluster.run_as_admin(&["job", "resume", &job]).ended(0);
    cluster.assert_wordcount(&job);
    let _ = cluster.run(&["job", "pause", &job]).ended(5);
}

#[test]
fn a_priority_is_chosen_with_the_job_and_a_later_one_holds_after_a_restart() {
    let mut cluster = Cluster::start(&[]);
    cluster.text_file(100);
    let job = cluster.count_words("lines:1KiB", &["--priority", "low"]);
    assert_eq!(cluster.job(&job).priority, Priority::Low);
    let _ = cluster.run(&["job", "priority", &job, "urgent"]).ended(2);
    let _ = cluster.run(&["job", "priority", &job, "high"]).ended(0);
    cluster.restart_server();
    assert_eq!(cluster.job(&job).priority, Priority::High);
}

#[test]
fn approvals_and_shares_end_after_the_given_days() {
    let cluster = Cluster::start(&["--submitters", "approved"]);
    let days_of = |answer: Value| {
        let end = UnixMs(answer["expires_at_ms"].as_u64().unwrap());
        (end.since(Clock::System.now()) + DAY_MS / 2) / DAY_MS
    };
    let approve = format!("key approve {} --days 90", own_key(&cluster));
    assert_eq!(
        days_of(cluster.run_as_admin(&words(&approve)).ended(0).json()),
        90
    );
    cluster.text_file(100);
    let job = cluster.count_words("lines:1KiB", &[]);
    let share = |flags: &str| cluster.run(&words(&format!("job share {job} {flags}")));
    assert_eq!(days_of(share("--days 7").ended(0).json()), 7);
    assert_eq!(
        days_of(share("--days 3 --inputs link --yes").ended(0).json()),
        3
    );
    for flags in [
        "--days 0",
        "--days 1 --take-back",
        "--days 1 --inputs nobody",
    ] {
        let _ = share(flags).ended(2);
    }
}

#[test]
fn an_owner_is_told_what_stays_shared_and_cannot_share_a_deleted_job() {
    let cluster = Cluster::start(&[]);
    cluster.text_file(100);
    let job = cluster.count_words("lines:1KiB", &["--title", "Tides", "--show", "result"]);
    let run = |line: &str| {
        cluster
            .user
            .run(&words(&format!("job {line} {job} --url {}", cluster.url())))
    };
    let _ = run("share --days 7").ended(0);
    let _ = run("share --inputs everybody --yes").ended(0);
    let shown = run("show").ended(0);
    for line in [
        "link       active until ",
        "inputs     shared with everybody\n",
    ] {
        assert!(shown.text().contains(line), "{shown:?}");
    }
    assert!(run("show --key no.key --json").ended(0).json()["sharing"].is_null());
    let said = run("share --take-back").ended(0).stderr;
    assert!(
        said.contains("--inputs nobody") && said.contains("--show nothing"),
        "{said}"
    );
    assert_eq!(
        run("show --json").ended(0).json()["sharing"]["has_link"],
        false
    );

    deleted(&cluster, || run("delete --json"));
    assert!(run("delete").ended(0).text().contains("later stages"));
    for line in [
        "share",
        "share --inputs link --yes",
        "publish --show result --title Tides",
    ] {
        let refused = run(line).ended(3);
        assert!(refused.stderr.contains("was deleted"), "{refused:?}");
    }
    // The command reads the job's progress, which can be a second old.
    cluster.until("nothing is said to stay shared", |_| {
        let said = run("share --take-back").ended(0).stderr;
        said.is_empty().then_some(())
    });
}

#[test]
#[ignore = "needs the right to mount"]
fn an_owner_revokes_a_link_on_a_full_disk() {
    let mut cluster = Cluster::start(&[]);
    cluster.kill_server();
    let disk = SmallDisk::mount(&cluster.coordinator.directory());
    cluster.start_server();
    cluster.text_file(100);
    let job = cluster.count_words_later("lines:1KiB");
    let shared = cluster.run(&["job", "share", &job]).ended(0).json();
    disk.fill();
    let _ = cluster.run(&["job", "share", &job, "--take-back"]).ended(0);
    let show = ["job", "show", "--link", shared["url"].as_str().unwrap()];
    let _ = cluster.user.run(&show).ended(3);
}

#[test]
fn lists_show_owners_and_a_revoked_key_loses_its_jobs_on_request() {
    let cluster = Cluster::start(&["--submitters", "approved"]);
    let key = own_key(&cluster);
    let approve = ["key", "approve", &key, "--note", "lab 3"];
    let _ = cluster.run_as_admin(&approve).ended(0);
    cluster.text_file(2_000);
    let job = cluster.count_words_later("lines:1KiB");
    let publish = words("source publish notes --input input.txt --everybody");
    let _ = cluster.run(&publish).ended(0);
    let standing = cluster.submit_standing(&words("--program wordcount --source notes"));
    let owner = format!("{} lab 3", &key[..8]);
    for list in ["job list", "source list", "standing list"] {
        let listed = table(&cluster, list);
        assert!(
            listed.contains("OWNER") && listed.contains(&owner),
            "{listed}"
        );
    }
    let public = cluster
        .user
        .run(&["source", "list", "--url", &cluster.url()]);
    assert!(public.text().contains(&key[..8]) && !public.text().contains("lab 3"));
    let of_another = format!("job list --owner {}", "0".repeat(64));
    assert!(!table(&cluster, &of_another).contains(&job));

    let revoke = ["key", "revoke", &key[..8], "--cancel-jobs"];
    let revoked = cluster.run_as_admin(&revoke).ended(0).json();
    assert_eq!(revoked["cancelled"]["standing_jobs"], 1);
    cluster.until("both have ended", |cluster| {
        let has_ended = cluster.standing_job(&standing)?.state.as_str() == "ended";
        (has_ended && cluster.job(&job).state == JobState::Stopped).then_some(())
    });
}

#[test]
#[ignore = "needs the right to mount"]
fn uploads_leave_a_reserve_and_an_admin_frees_a_disk_that_something_else_has_filled() {
    let mut cluster = Cluster::start(&[]);
    cluster.kill_server();
    let disk = SmallDisk::mount(&cluster.coordinator.directory());
    cluster.start_server();
    cluster.text_file(4 << 20);
    let job = cluster.count_words_later("lines:1MiB");

    // It would fit once, but not with its copy.
    cluster.text_file(24 << 20);
    let line = format!("{SUBMIT} lines:2MiB --url {}", cluster.url());
    let submitting = cluster.user.start(&words(&line), "submit.log");
    cluster.until("the submitter is told", |cluster| {
        let log = std::fs::read_to_string(cluster.user.home().join("submit.log")).ok()?;
        log.contains("with their copies").then_some(())
    });
    drop(submitting);

    disk.fill();
    assert!(table(&cluster, "job list").contains(&job));
    set_quota(&cluster, "--bytes 1MiB");
    let doctor = cluster.run_as_admin(&["doctor"]).ended(1);
    assert!(
        doctor.text().contains("Enlarge the disk"),
        "{}",
        doctor.text()
    );
    deleted(&cluster, || cluster.run_as_admin(&["job", "delete", &job]));
    cluster.until_ready();
}
