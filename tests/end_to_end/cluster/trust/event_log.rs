//! `doctor replay` on the logs of this version, and on the same logs as another version sees them.

use event_log::{Fact, ReadError, Reader, Record, Start, Writer};
use shared::ids::UnixMs;
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran};

fn replay(log: &[u8], flags: &[&str]) -> Ran {
    let user = CommandLine::default();
    user.file("events.log", log);
    user.run(&[&["doctor", "replay", "events.log"], flags].concat())
}

#[track_caller]
fn assert_fails(log: &[u8], words: &str) {
    let failed = replay(log, &[]).ended(7);
    assert!(failed.stderr.contains(words), "{failed:?}");
}

fn read(log: &[u8]) -> Result<(Start, Vec<Record>), ReadError> {
    let (mut reader, start) = Reader::open(log)?;
    let mut records = Vec::new();
    while let Some(record) = reader.next_record()? {
        records.push(record);
    }
    Ok((start, records))
}

fn is_end_of_job(record: &Record) -> bool {
    matches!(record, Record::Event { facts, .. } if matches!(facts[..], [Fact::JobEnded { .. }]))
}

/// A changed log with valid checksums.
fn rewritten(log: &[u8], change: impl FnOnce(&mut Start, &mut [Record])) -> Vec<u8> {
    let (mut start, mut records) = read(log).unwrap();
    change(&mut start, &mut records);
    let mut bytes = Vec::new();
    let mut writer = Writer::begin(&mut bytes, &start).unwrap();
    for record in &records {
        writer.write(record).unwrap();
    }
    bytes
}

/// Makes a log that of a version whose settings and events this one cannot read.
fn make_foreign(start: &mut Start, records: &mut [Record]) {
    "99.0.0".clone_into(&mut start.version);
    start.settings = vec![0xff];
    for record in records {
        if let Record::Event { encoded, .. } = record {
            *encoded = vec![0xff];
        }
    }
}

fn ban_nodes_as_they_join(records: &mut [Record]) {
    for record in records {
        if let Record::Event { facts, .. } = record
            && let [Fact::NodeJoined { node, .. }] = facts[..]
        {
            let until = UnixMs(u64::MAX);
            facts.push(Fact::BannedUntil { node, until });
        }
    }
}

#[test]
fn the_event_log_of_a_killed_coordinator_replays_unless_it_is_changed_or_cut_off() {
    let mut cluster = Cluster::start(&["--event-log", "events.log"]);
    cluster.add_volunteers(&["ann", "bob", "joe"]);
    cluster.text_file(10_000);
    let job = cluster.count_words("lines:1KiB", &[]);
    let _ = cluster.result(&job);
    let half = cluster.user.read("events.log").len() / 2;
    cluster.until("the job's end is flushed", |cluster| {
        let log = cluster.user.read("events.log");
        let has_ended = read(&log).ok()?.1.iter().any(is_end_of_job);
        (has_ended && read(&log[..half]).is_err()).then_some(())
    });
    cluster.kill_server();
    let log = cluster.user.read("events.log");

    let own = replay(&log, &["--json"]).ended(0).json();
    assert!(own["assignments"].as_u64() >= Some(20), "{own}");
    assert!(own["replayed"] == true && own["closed"] == false, "{own}");
    let text = replay(&log, &[]).ended(0);
    assert!(text.text().contains("was killed"), "{text:?}");

    assert_fails(&log[..half], "the log was cut off");
    let mut changed = log.clone();
    changed[half] ^= 1;
    assert_fails(&changed, "the log was changed or damaged");
    let other_seed = rewritten(&log, |start, _| start.seed[0] ^= 1);
    assert_fails(&other_seed, "the schedule differs from the recorded one");

    let foreign = rewritten(&log, make_foreign);
    let checked = replay(&foreign, &["--json"]).ended(0).json();
    assert_eq!(checked["assignments"], own["assignments"]);
    assert_eq!(checked["replayed"], false);
    let text = replay(&foreign, &[]).ended(0);
    assert!(text.text().contains("Only version 99.0.0"), "{text:?}");
    let banned = rewritten(&foreign, |_, records| ban_nodes_as_they_join(records));
    assert_fails(&banned, "although it was banned");
}

#[test]
fn a_coordinator_that_shuts_down_closes_its_event_log() {
    let mut cluster = Cluster::start(&["--event-log", "events.log"]);
    cluster.coordinator.terminate();
    assert!(cluster.coordinator.until_ended().success());
    let log = cluster.user.read("events.log");
    assert_eq!(replay(&log, &["--json"]).ended(0).json()["closed"], true);
    assert_fails(&log[..log.len() - 1], "the log was cut off");
}
