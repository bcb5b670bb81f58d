//! What `manyhands volunteer` prints, and how its owner controls it.

use serde_json::{Value, json};
use shared::volunteer::protocol::Pause;
use std::process::Command;
use std::time::{Duration, Instant};
use tests::cluster::{Cluster, SEATS_TOGETHER};
use tests::command_line::words;
use tests::running::Started;

#[test]
fn a_volunteer_prints_a_json_object_for_each_event_and_ends_with_its_numbers() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let url = cluster.url();
    let args = ["volunteer", "--json", "--data", "bob", "--url", &url];
    let bob = cluster.user.start_with_output(&args, "bob.log", "bob.json");
    cluster.text_file(100);
    // The verdict on the first job reaches bob before the second job does.
    for _ in 0..2 {
        let _ = cluster.result(&cluster.count_words("lines:2KiB", &["--fresh", SEATS_TOGETHER]));
    }
    bob.terminate();
    bob.until_done();

    let printed = cluster.user.read_text("bob.json");
    let events = printed.lines().map(|line| line.parse().unwrap());
    let events: Vec<Value> = events.collect();
    assert_eq!(events[0]["event"], "starts");
    assert_eq!(events[0]["url"], url);
    let last = events.last().unwrap();
    assert_eq!(last["event"], "ends");
    let number = |name: &str| {
        last[name]
            .as_u64()
            .unwrap_or_else(|| panic!("{name}: {last}"))
    };
    assert!(number("verified") >= 1, "{last}");
    assert_eq!(number("verified") + number("pending"), 2, "{last}");
    assert!(number("stored") <= number("verified"), "{last}");
    for name in ["rejected", "superseded", "cancelled", "unable"] {
        assert_eq!(number(name), 0, "{name}");
    }
}

/// No task runs here: beside the other tests it would starve.
#[test]
fn guests_get_the_lowest_priority_and_the_owner_pauses_and_resumes_a_volunteer() {
    let control = |cluster: &Cluster, action: &str| {
        let line = format!("volunteer {action} --data ann --json");
        cluster.user.run(&words(&line))
    };
    let until_pause_is = |cluster: &Cluster, pause: Option<Pause>| {
        cluster.until("the coordinator knows", |cluster| {
            (cluster.node("ann")?.pause == pause).then_some(())
        });
    };
    let mut cluster = Cluster::start(&[]);
    let _ = control(&cluster, "pause").ended(3);
    cluster.volunteer("ann", &["--priority", "lowest"]);

    let read = |path: &str| std::fs::read_to_string(path).unwrap_or_default();
    let guest = cluster.guest_processes("ann")[0];
    let stat = read(&format!("/proc/{guest}/stat"));
    let fields: Vec<_> = stat.split(' ').collect();
    // Fields 19 and 41 of proc_pid_stat(5): the nice value, and the policy `SCHED_IDLE`.
    assert_eq!([fields[18], fields[40]], ["19", "5"], "{stat}");
    let has_autogroups = read("/proc/sys/kernel/sched_autogroup_enabled") == "1\n";
    let autogroup = read(&format!("/proc/{guest}/autogroup"));
    assert!(
        !has_autogroups || autogroup.ends_with("nice 19\n"),
        "{autogroup}"
    );
    assert!(!has_autogroups || autogroup != read("/proc/self/autogroup"));
    // Field 4 is the parent. All guests inherit its autogroup.
    assert_eq!(read(&format!("/proc/{}/autogroup", fields[3])), autogroup);

    let paused = |action: &str| control(&cluster, action).ended(0).json()["paused"].clone();
    assert_eq!(paused("status"), json!([]));
    assert_eq!(paused("pause"), json!(["request"]));
    until_pause_is(&cluster, Some(Pause::Other));
    let key = cluster.node("ann").unwrap().node_key.to_string();
    for command in [&["node", "list"][..], &["node", "show", &key]] {
        let shown = cluster
            .user
            .run(&[command, &["--url", &cluster.url()]].concat());
        assert!(shown.text().contains(" paused"), "{shown:?}");
    }
    assert_eq!(paused("resume"), json!([]));
    until_pause_is(&cluster, None);
    cluster.kill_volunteer("ann");
    cluster.until("the volunteer and its guest have ended", |cluster| {
        // A zombie has no command line.
        let has_ended = read(&format!("/proc/{guest}/cmdline")).is_empty();
        (has_ended && control(cluster, "status").code == 3).then_some(())
    });
}

#[test]
fn a_volunteer_without_a_control_folder_warns_and_ctrl_c_reaches_its_low_session() {
    let cluster = Cluster::start(&[]);
    let (user, url) = (&cluster.user, cluster.url());
    std::fs::create_dir(user.home().join("ann")).unwrap();
    // Permissions would not stop root.
    user.file("ann/control", "");
    let line = format!("volunteer --data ann --priority lowest --url {url}");
    let ann = user.start(&words(&line), "ann.log");
    let log = || user.read_text("ann.log");
    cluster.until("ann has joined", |_| {
        log().contains("joined the ledger").then_some(())
    });
    assert!(log().contains("cannot use the folder control"), "{}", log());
    // The exit code comes out of that session too.
    let _ = user.run(&words(&line)).ended(1);
    ann.interrupt(0);
    assert!(log().contains("Stopping."), "{}", log());
}

#[test]
fn a_task_that_the_owners_programs_starve_is_handed_back_promptly() {
    let spin = r#"(module (memory (export "memory") 1) (func (export "_start") (loop (br 0))))"#;
    let mut cluster = Cluster::start(&[]);
    cluster
        .user
        .file("spin.wasm", wat::parse_str(spin).unwrap());
    cluster.user.file("input", "x");
    cluster.volunteer("ann", &words("--priority lowest --engine wasmi"));
    // A task needs two volunteers.
    cluster.volunteer("bob", &words("--engine wasmi"));
    let job = "--program spin.wasm --input input --no-trial --limit fuel=1e12";
    let _ = cluster.submit(&[&words(job)[..], &[SEATS_TOGETHER]].concat());
    cluster.until("ann has the task", |cluster| {
        cluster.node("ann").filter(|node| node.record.assigned > 0)
    });

    // The volunteer measures all cores, even those that this test may not use.
    let times = std::fs::read_to_string("/proc/stat").unwrap();
    let cores = times.lines().filter(|line| line.starts_with("cpu")).skip(1);
    let start = |_| {
        Command::new("sh")
            .args(["-c", "while :; do :; done"])
            .spawn()
    };
    let began = Instant::now();
    // Each program of the machine's owner uses one core until it is dropped.
    let programs: Vec<_> = cores
        .map(start)
        .map(|child| Started(child.unwrap()))
        .collect();
    let node = cluster.until("ann has handed the task back", |cluster| {
        let node = cluster.node("ann")?;
        // The record is stored a moment after the seat is free.
        let is_recorded = node.record.unable + node.record.expired > 0;
        (node.pause.is_some() && node.running == 0 && is_recorded).then_some(node)
    });
    // The rule takes 10 s. The rest is for other tests, which slow the volunteer down.
    assert!(began.elapsed() < Duration::from_mins(1));
    assert_eq!([node.record.unable, node.record.expired], [1, 0]);
    // The coordinator hears of the pause before the status is written.
    cluster.until("the status names the cause", |cluster| {
        let line = words("volunteer status --data ann --json");
        let status = cluster.user.run(&line).ended(0).json();
        (status["paused"] == json!(["starved"])).then_some(())
    });
    drop(programs);
    let log = cluster.user.read_text("ann.log");
    let (_, after) = log.split_once("paused: other programs").unwrap();
    assert!(!after.contains("waiting:"), "{log}");
}
