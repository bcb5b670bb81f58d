//! Processes that run the guests of native volunteers.

use std::collections::BTreeSet;
use std::fs;
use tests::cluster::Cluster;
use tests::running::open_file_limits;

/// Whether a process can open no file from now on. `None` if it has ended.
fn is_confined(process: &str) -> Option<bool> {
    Some(open_file_limits(process)? == [0, 0])
}

#[test]
fn the_guest_process_of_a_volunteer_has_one_socket_no_environment_and_can_open_nothing() {
    let cluster = Cluster::start_with_volunteers(&["ann"], 1000);
    let process = cluster.until("ann has a confined guest process", |cluster| {
        let process = format!("/proc/{}", cluster.guest_processes("ann").first()?);
        is_confined(&process)?.then_some(process)
    });
    assert_eq!(fs::read(format!("{process}/environ")).unwrap(), b"");
    let open = fs::read_dir(format!("{process}/fd")).unwrap();
    let open: BTreeSet<_> = open
        .map(|file| fs::read_link(file.unwrap().path()).unwrap())
        .filter(|file| !file.ends_with("dev/null"))
        .collect();
    assert_eq!(open.len(), 1, "{open:?}");
    assert!(
        open.iter()
            .all(|file| file.to_string_lossy().starts_with("socket:")),
        "{open:?}"
    );
}

#[test]
fn a_guest_process_that_is_killed_costs_no_job() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob", "eve", "joe"], 3_000_000);
    let job = cluster.count_words("lines:48KiB", &[]);
    cluster.until("ann has lost a task with its process", |cluster| {
        cluster.kill_guest_processes("ann");
        let log = fs::read_to_string(cluster.user.home().join("ann.log")).ok()?;
        log.contains("could not be run").then_some(())
    });
    cluster.assert_wordcount(&job);
    let ann = cluster.node("ann").unwrap();
    assert!(ann.slots > 0, "it is still connected");
}
