//! The coordinator is killed or frozen, or loses its database, its disk or blobs, at random moments.
//! The job finishes with the same result.

use crate::jobs::staged::hold_first_task;
use shared::ids::Digest;
use tests::cluster::{Cluster, LongTask, ONLY_SHORT_TASKS};
use tests::files::files_below;
use tests::postgres::{self, OwnServer};
use tests::small_disk::SmallDisk;

const KILLS: u32 = 10;
const OUTAGES: u32 = 3;

/// A random number that chooses the moment of the outage or kill with this number.
fn moment(number: u32) -> u32 {
    let seed = format!("manyhands outages {} {number}", tests::seed());
    Digest::of(seed.as_bytes()).0[0].into()
}

/// Kills the coordinator ten times while a job runs: each time after a random number of further
/// tasks. A long task of another job runs through all the kills.
fn survives_ten_kills(serve_args: &[&str]) {
    let mut cluster = Cluster::start(serve_args);
    LongTask::add_volunteers(&mut cluster, &[]);
    let long_task = LongTask::begin(&cluster);
    cluster.add_volunteers_with(&["ann", "bob"], &ONLY_SHORT_TASKS);
    cluster.text_file(80_000);
    let expected = cluster.local("wordcount", "input.txt");
    let mut job = cluster.count_words("lines:512", &[]);
    let tasks = cluster.job(&job).task_count;
    let mut kill = 0;
    while kill < KILLS {
        let more = moment(kill) % (tasks / (2 * KILLS));
        println!("kill {kill}: after {more} more tasks");
        let before = cluster.decided(&job);
        let wanted = (before + more).min(tasks);
        cluster.until("further tasks are accepted", |cluster| {
            (cluster.decided(&job) >= wanted).then_some(())
        });
        cluster.restart_server();
        let after = cluster.decided(&job);
        assert!(after >= before, "nothing that was told is lost");
        if after < tasks {
            kill += 1;
        } else {
            // This kill may have come too late, so it does not count.
            assert_eq!(cluster.result(&job), expected);
            job = cluster.count_words("lines:512", &["--fresh"]);
        }
    }
    assert_eq!(cluster.result(&job), expected);
    assert_eq!(cluster.job(&job).tasks.stored, tasks);
    long_task.finish(&cluster);
}

#[test]
fn a_job_survives_ten_kills_of_the_coordinator_on_sqlite() {
    survives_ten_kills(&[]);
}

#[test]
fn a_job_survives_ten_kills_of_the_coordinator_on_postgresql() {
    let database = postgres::new_database();
    survives_ten_kills(&["--database", &database]);
}

/// After a random number of further tasks the coordinator is frozen. Meanwhile its copy of some
/// inputs and outputs is removed or damaged. Storage nodes have the inputs and the older outputs.
#[test]
fn a_job_survives_lost_and_damaged_blobs_while_the_coordinator_is_frozen() {
    let mut cluster = Cluster::start(&[]);
    cluster.text_file(800_000);
    let objects = cluster.coordinator.directory().join("manyhands.blobs");
    let modules = files_below(&objects);
    let grep = ["grep", "--arg", "pattern=Wort[1-3]", "--input", "input.txt"];
    let job = cluster.submit(&[&["--split", "lines:100KiB", "--program"][..], &grep].concat());
    cluster.until_on_ledger(&job);
    cluster.add_volunteers(&["ann", "bob"]);
    let (tasks, mut draws) = (cluster.job(&job).task_count, 0..);
    let mut draw = || moment(draws.next().unwrap());
    for _ in 0..OUTAGES {
        let wanted = (cluster.decided(&job) + 1 + draw() % 2).min(tasks);
        cluster.until("further tasks are accepted", |cluster| {
            (cluster.decided(&job) >= wanted).then_some(())
        });
        cluster.coordinator.pause();
        let mut files = files_below(&objects);
        files.retain(|file| !modules.contains(file) && file.parent() != Some(&objects));
        for file in files {
            match draw() % 3 {
                // The coordinator may have renamed or replaced it just before it was frozen.
                0 => drop(std::fs::remove_file(file)),
                1 => std::fs::write(file, vec![b'x'; 100_000]).unwrap(),
                _ => {}
            }
        }
        cluster.coordinator.resume();
    }
    let local = cluster.user.run(&[&["program", "run"][..], &grep].concat());
    assert_eq!(cluster.result(&job), local.ended(0).stdout);
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

/// Runs one job for each outage, which `begin` causes after a random number of tasks. In the last
/// outage the coordinator is also killed and started. No process may end by itself.
fn survives_outages(cluster: &mut Cluster, words: &str, begin: impl Fn(u32), end: impl Fn()) {
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file(12_000);
    let url = cluster.url();
    let failures = |cluster: &Cluster| {
        let log = cluster.log();
        log.matches("cannot be sealed").count() + log.matches("cannot be renewed").count()
    };
    let expected = cluster.local("wordcount", "input.txt");
    for outage in 0..OUTAGES {
        // Three must agree, so the job cannot end before the outage.
        let job = cluster.count_words("lines:512", &["--fresh", "--trust", "5"]);
        hold_first_task(cluster, "sue", &job);
        let results = [
            "job", "results", &job, "--wait", "--url", &url, "--output", &job,
        ];
        let client = cluster
            .user
            .start(&results, &format!("client-{outage}.log"));
        let wanted = moment(outage) % (cluster.job(&job).task_count / 2);
        cluster.until("some tasks are accepted", |cluster| {
            (cluster.decided(&job) >= wanted).then_some(())
        });
        let before = failures(cluster);
        begin(outage);
        cluster.until("the coordinator notices", |cluster| {
            (failures(cluster) > before).then_some(())
        });
        cluster.until("the metrics show it", |cluster| {
            let metrics = String::from_utf8(cluster.get("/metrics")?.1).ok()?;
            metrics
                .contains("\nmanyhands_database_writable 0\n")
                .then_some(())
        });
        if outage + 1 == OUTAGES {
            cluster.kill_server();
            cluster.spawn_server();
            cluster.until("the start names the outage", |cluster| {
                let (code, body) = cluster.get("/api/v1/status")?;
                let is_named = String::from_utf8_lossy(&body).contains(words);
                (code == 503 && is_named && cluster.log().contains(words)).then_some(())
            });
        }
        end();
        cluster.until_ready();
        assert!(!cluster.job(&job).state.has_ended());
        cluster.kill_volunteer("sue");
        cluster.volunteer("eve", &[]);
        client.until_done();
        let result = std::fs::read(cluster.user.home().join(job));
        assert_eq!(result.expect("it was written"), expected);
        cluster.kill_volunteer("eve");
    }
    cluster.until_connected(2);
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

#[test]
fn jobs_survive_restarts_and_crashes_of_postgresql() {
    let database = OwnServer::start();
    let mut cluster = Cluster::start(&["--database", &database.url]);
    let stop = |outage| database.stop(if outage % 2 == 0 { "fast" } else { "immediate" });
    survives_outages(&mut cluster, "the database is unavailable", stop, || {
        database.start_again();
    });
}

#[test]
#[ignore = "needs the right to mount"]
fn jobs_survive_a_disk_that_fills_up_while_they_run() {
    let mut cluster = Cluster::start(&[]);
    cluster.kill_server();
    let disk = SmallDisk::mount(&cluster.coordinator.directory());
    cluster.start_server();
    survives_outages(
        &mut cluster,
        "the disk is full",
        |_| disk.fill(),
        || disk.make_room(),
    );
}
