//! Event logs of the released versions replay with the output that version 0.5.0 gave.

use serde_json::json;
use tests::command_line::{CommandLine, Ran};

/// Each file, with the events and effects that version 0.5.0 counts in it.
const LOGS: &[(&str, u64, u64)] = &[
    ("0.2.0.log", 105, 130),
    ("0.4.0.log", 994, 1943),
    ("0.5.0.log", 216, 347),
];

fn released(name: &str) -> Vec<u8> {
    let folder = tests::workspace().join("tests/released/event-logs");
    std::fs::read(folder.join(name)).expect(name)
}

fn replay(log: &[u8], flags: &[&str]) -> Ran {
    let user = CommandLine::default();
    user.file("events.log", log);
    user.run(&[&["doctor", "replay", "events.log"], flags].concat())
}

#[test]
fn the_event_logs_of_all_released_versions_replay() {
    for (name, events, effects) in LOGS {
        let replayed = replay(&released(name), &["--json"]).ended(0);
        let counts = json!({ "events": events, "effects": effects });
        assert_eq!(replayed.json(), counts, "{name}");
    }
}

#[test]
fn a_released_event_log_fails_if_it_is_changed_but_not_if_it_ends_early() {
    let log = released("0.5.0.log");
    let whole = replay(&log, &[]).ended(0);
    assert_eq!(
        whole.text().trim(),
        "216 events replayed: all 347 effects are as recorded"
    );
    assert_eq!(
        replay(&log[..log.len() - 1], &[]).ended(0).text(),
        whole.text()
    );

    // The first frame ends with the seed.
    let second_frame = 4 + usize::from(log[3]);
    for (at, words) in [
        (
            second_frame - 1,
            "the schedule differs from the recorded one, at event 216 or up to 1000 events before",
        ),
        (
            second_frame + 4,
            "what follows event 0 is no frame of a log",
        ),
        (
            second_frame,
            "bytes is too large: this is not an event log, or it is damaged",
        ),
    ] {
        let mut changed = log.clone();
        changed[at] ^= 0x40;
        let failed = replay(&changed, &[]).ended(7);
        assert!(failed.stderr.contains(words), "{failed:?}");
    }
}
