//! Logs that are whole, changed, cut off or against the invariants.

use crate::{Fact, ReadError, Reader, Record, Seat, Start, Summary, Writer};
use shared::ids::{Digest, JobId, NodeKey, SeatNonce, SubmitterKey, UnixMs};
use std::io::Cursor;

const ANN: NodeKey = NodeKey([1; 32]);
const BOB: NodeKey = NodeKey([2; 32]);
const JOB: JobId = JobId([3; 32]);
const SUBMITTER: SubmitterKey = SubmitterKey([4; 32]);
const NOW: UnixMs = UnixMs(1000);

const fn nonce(number: u8) -> SeatNonce {
    SeatNonce([number; SeatNonce::LEN])
}

/// A seat of task 7.
const fn assigned(node: NodeKey, number: u8) -> Fact {
    Fact::Assigned(Seat {
        node,
        job: JOB,
        task: 7,
        attempt: 1,
        number,
        nonce: nonce(number),
    })
}

const fn joined(node: NodeKey, owners: Vec<SubmitterKey>) -> Fact {
    Fact::NodeJoined { node, owners }
}

const fn banned(node: NodeKey, until: UnixMs) -> Fact {
    Fact::BannedUntil { node, until }
}

/// An event that adds the job and both nodes, and effects with these facts.
fn records(facts: Vec<Fact>) -> Vec<Record> {
    let job = Fact::JobAdded {
        job: JOB,
        submitter: SUBMITTER,
    };
    let event = Record::Event {
        at: NOW,
        encoded: b"opaque".to_vec(),
        facts: vec![job, joined(ANN, Vec::new()), joined(BOB, Vec::new())],
    };
    let effects = Record::Effects {
        count: 9,
        sha256: Digest([5; 32]),
        facts,
    };
    vec![event, effects]
}

/// A log whose coordinator wrote `unflushed` after its last flush.
fn log(flushed: &[Record], unflushed: &[Record]) -> Vec<u8> {
    let start = Start {
        version: "0.6.0".to_owned(),
        seed: [6; 32],
        settings: b"settings".to_vec(),
    };
    let mut bytes = Vec::new();
    let mut writer = Writer::begin(Cursor::new(&mut bytes), &start).unwrap();
    for record in flushed {
        writer.write(record).unwrap();
    }
    writer.flush_and_note_length().unwrap();
    for record in unflushed {
        writer.write(record).unwrap();
    }
    bytes
}

/// A closed log with every kind of record and fact.
fn closed_log() -> Vec<u8> {
    let (node, nonce) = (ANN, nonce(0));
    let mut records = records(vec![
        assigned(ANN, 0),
        Fact::Voted { node, nonce },
        Fact::Returned { node, nonce },
        Fact::Settled { node, nonce },
        banned(ANN, UnixMs(2000)),
        Fact::NodeLeft { node },
        Fact::JobEnded { job: JOB },
    ]);
    records.push(Record::End);
    log(&records, &[])
}

fn read(bytes: &[u8]) -> Result<Summary, ReadError> {
    let (mut reader, _) = Reader::open(bytes)?;
    while reader.next_record()?.is_some() {}
    Ok(reader.summary())
}

#[test]
fn the_bytes_of_format_1_never_change() {
    let bytes = closed_log();
    let summary = Summary {
        events: 1,
        effects: 9,
        assignments: 1,
        is_closed: true,
    };
    assert_eq!(read(&bytes).unwrap(), summary);
    assert_eq!(
        Digest::of(&bytes).to_string(),
        "75124ea41e206c1a1ddb1746fcf5684dbf390f0a70236c9cc5c8f4ba4d1d0412"
    );
}

#[test]
fn every_changed_bit_is_found_in_closed_and_open_logs() {
    for bytes in [closed_log(), log(&[], &records(vec![assigned(ANN, 0)]))] {
        for bit in 0..bytes.len() * 8 {
            let mut changed = bytes.clone();
            changed[bit / 8] ^= 1 << (bit % 8);
            assert!(read(&changed).is_err(), "bit {bit}");
        }
    }
}

#[test]
fn a_removed_record_and_bytes_after_the_end_are_found() {
    let records = records(Vec::new());
    let whole = log(&[], &records);
    let (start, event) = (log(&[], &[]), log(&[], &records[..1]));
    let without_event = [&start[..], &whole[event.len()..]].concat();
    let extended = [closed_log(), vec![0]].concat();
    for bytes in [without_event, extended] {
        assert!(matches!(read(&bytes), Err(ReadError::Changed { .. })));
    }
}

#[test]
fn a_log_may_end_anywhere_after_its_last_flush_but_not_before() {
    let records = records(vec![assigned(ANN, 0)]);
    let (event, effects) = records.split_at(1);
    let flushed = log(event, &[]).len();
    let bytes = log(event, effects);
    for length in crate::framing::NAME.len()..=bytes.len() {
        match read(&bytes[..length]) {
            Ok(summary) => assert!(length >= flushed && !summary.is_closed, "{length}"),
            Err(ReadError::Truncated { .. }) => assert!(length < flushed, "{length}"),
            Err(error) => panic!("{length}: {error}"),
        }
    }
}

#[test]
fn other_files_and_later_formats_are_told_apart() {
    assert!(matches!(read(b"many words"), Err(ReadError::NotALog)));
    let later = read(b"manyhands event log 2\n");
    assert!(matches!(later, Err(ReadError::UnknownFormat)));
}

#[test]
fn seats_that_no_scheduler_may_assign_are_found() {
    let (node, nonce) = (ANN, nonce(0));
    let first = assigned(ANN, 0);
    let voted = Fact::Voted { node, nonce };
    let left = Fact::NodeLeft { node };
    let second_seat = "it already had a seat of that task";
    let cases = [
        (vec![Fact::JobEnded { job: JOB }], "was not scheduled"),
        (vec![left.clone()], "it was not connected"),
        (vec![banned(ANN, NOW.plus(1))], "it was banned"),
        (vec![joined(ANN, vec![SUBMITTER])], "the job's submitter"),
        (vec![assigned(BOB, 1)], "the same nonce"),
        (vec![first.clone()], second_seat),
        (
            vec![first.clone(), Fact::Settled { node: BOB, nonce }],
            second_seat,
        ),
        (
            vec![first.clone(), voted.clone(), Fact::Returned { node, nonce }],
            second_seat,
        ),
        (
            vec![first, voted, left, joined(ANN, Vec::new())],
            second_seat,
        ),
    ];
    for (mut facts, reason) in cases {
        facts.push(assigned(ANN, 1));
        let error = read(&log(&records(facts), &[])).unwrap_err().to_string();
        let start = format!("at event 1, node {ANN} got task 7 of job {JOB}, although ");
        assert!(
            error.starts_with(&start) && error.ends_with(reason),
            "{error}"
        );
    }
}

#[test]
fn a_node_may_get_a_task_again_once_its_seat_or_its_ban_has_ended() {
    let (node, nonce) = (ANN, nonce(0));
    let settled = Fact::Settled { node, nonce };
    for between in [
        vec![Fact::Returned { node, nonce }],
        vec![Fact::NodeLeft { node }, joined(ANN, Vec::new())],
        vec![Fact::Voted { node, nonce }, settled.clone()],
        vec![settled, banned(ANN, NOW.plus(1)), banned(ANN, NOW)],
    ] {
        let facts = [vec![assigned(ANN, 0)], between, vec![assigned(ANN, 1)]].concat();
        assert_eq!(read(&log(&records(facts), &[])).unwrap().assignments, 2);
    }
}
