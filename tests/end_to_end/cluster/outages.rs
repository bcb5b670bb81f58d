//! Connections that break in the middle of tasks: the job continues by itself.

use tests::bad_ends::{ENDLESS_FUEL, endless};
use tests::cluster::{Cluster, SEATS_TOGETHER};
use tests::programs;
use tests::relay::Relay;

const NAMES: [&str; 3] = ["ann", "bob", "cleo"];

/// Three volunteers behind one router, and a job whose first tasks they have when the router
/// restarts. Their processes are stopped meanwhile, so that none can answer too early.
#[test]
fn a_job_goes_on_after_the_router_of_its_only_volunteers_was_restarted_in_the_middle_of_tasks() {
    let mut cluster = Cluster::start(&[]);
    let relay = Relay::before(cluster.address());
    for name in NAMES {
        cluster.volunteer(name, &["--url", &relay.url()]);
    }
    cluster.text_file(100_000);
    let expected = cluster.local("wordcount", "input.txt");
    for _ in 0..3 {
        let mut job = String::new();
        cluster.while_paused(&NAMES, |cluster| {
            job = cluster.count_words("lines:16KiB", &["--fresh"]);
            cluster.until("its tasks are given out", |cluster| {
                (cluster.job(&job).tasks.running > 0).then_some(())
            });
            relay.turn_off();
            cluster.until_connected(0);
            relay.turn_on();
        });
        assert_eq!(cluster.result(&job), expected);
        cluster.until_connected(3);
    }
}

#[test]
fn a_long_task_goes_on_while_the_router_of_its_volunteers_restarts() {
    // They can come back only if their lost connections no longer count.
    let mut cluster = Cluster::start(&["--max-nodes", "2"]);
    let relay = Relay::before(cluster.address());
    let names = ["ann", "bob"];
    for name in names {
        cluster.volunteer(name, &["--url", &relay.url(), "--slots", "2"]);
    }
    cluster.user.file("work.wasm", programs::hard_working());
    cluster.user.file("endless.wasm", endless());
    cluster.user.file("short.txt", "a");
    let limits = ["--limit=wall=3600", ENDLESS_FUEL, "--title=Endless"];
    cluster.submit(
        &[
            &[
                "--program=endless.wasm",
                "--input=short.txt",
                SEATS_TOGETHER,
            ],
            &limits[..],
        ]
        .concat(),
    );
    for name in names {
        let log = cluster.user.home().join(format!("{name}.log"));
        cluster.until("the task runs", |_| {
            std::fs::read_to_string(&log)
                .ok()?
                .contains("Endless")
                .then_some(())
        });
    }
    relay.turn_off();
    relay.turn_on();
    // Its result shows that both are back.
    let short = cluster.submit(&["--program=work.wasm", "--input=short.txt", SEATS_TOGETHER]);
    assert_eq!(cluster.result(&short), b"a");
    for name in names {
        let node = cluster.node(name).unwrap();
        assert_eq!((node.running, node.record.assigned), (1, 2), "{node:?}");
    }
}

#[test]
fn two_volunteers_that_are_killed_in_the_middle_of_tasks_and_started_again_finish_the_job() {
    let mut cluster = Cluster::start(&[]);
    // They hold their tasks until they are killed.
    for name in ["ann", "bob"] {
        cluster.volunteer(name, &["--misbehave", "silent"]);
    }
    cluster.text_file(60_000);
    let job = cluster.count_words("lines:16KiB", &[]);
    for name in ["ann", "bob"] {
        cluster.until(&format!("{name} has a task"), |cluster| {
            (cluster.node(name)?.running > 0).then_some(())
        });
    }
    for name in ["ann", "bob"] {
        cluster.kill_volunteer(name);
    }
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.assert_wordcount(&job);
}
