//! Replay: a log gives the same schedule again.

use super::world::{JOB, job, key, lie, proven, truth};
use crate::{
    Defences, Effect, Event, EventLog, JobPlan, Release, Replay, ReplayError, Scheduler,
    SchedulerConfig,
};
use shared::ids::{Signature, UnixMs};

/// The first 105 events that a released coordinator logged, each frame after its length.
const RELEASED: &[u8] = include_bytes!("released.log");

/// 120 tasks under the rules of 0.4.0, among 20 newcomers of which five lie quickly. The log has
/// shadow seats, tie-breaks, newcomers above their share, five bans and three void certificates.
const WITH_LIARS: &[u8] = include_bytes!("released-0.4.0.log");

fn replayed(mut log: &[u8]) -> Replay {
    let mut replay = Replay::default();
    while let Some((len, rest)) = log.split_first_chunk() {
        let (frame, rest) = rest.split_at(u32::from_be_bytes(*len) as usize);
        replay.frame(frame).unwrap();
        log = rest;
    }
    replay
}

/// The frames of a run with lots and lies, and the number of its events.
fn recorded() -> (Vec<Vec<u8>>, u64) {
    let config = SchedulerConfig {
        defences: Defences {
            referee: false,
            ..Defences::FULL
        },
        tail: true,
        ..SchedulerConfig::default()
    };
    let seed = [4; 32];
    let (mut log, begin) = EventLog::begin(&config, seed);
    let mut scheduler = Scheduler::new(config, seed);
    let (mut frames, mut events) = (vec![begin], 0);
    let mut hear = |now, event: Event, running: &mut Vec<_>| {
        frames.push(EventLog::event(now, event.clone()));
        scheduler.on_event(now, event);
        let effects = scheduler.drain_effects().collect::<Vec<_>>();
        frames.extend(log.wanted(&effects));
        events += 1;
        for effect in effects {
            if let Effect::Assign { node, seat } = effect {
                running.push((node, seat));
            }
        }
        frames.len()
    };
    let mut now = UnixMs(1_000_000);
    let mut running = Vec::new();
    for number in 1..=9 {
        let info = proven(number);
        let id = info.id;
        hear(now, Event::NodeJoined(info), &mut running);
        hear(now, Event::Slots { node: id, free: 3 }, &mut running);
    }
    hear(
        now,
        Event::JobAdded(JobPlan {
            trust: 5,
            ..job(200)
        }),
        &mut running,
    );
    while let Some((node, seat)) = running.pop() {
        now = now.plus(3);
        let outcome = if (node.0 + u64::from(seat.task)) % 7 == 0 {
            lie(0)
        } else {
            truth()
        };
        let vote = Event::Voted {
            node,
            nonce: seat.nonce,
            outcome,
            signature: Signature([1; 64]),
            has_output: true,
        };
        hear(now, vote, &mut running);
        hear(now, Event::Slots { node, free: 3 }, &mut running);
        let committed = Event::Committed {
            job: JOB,
            task: seat.task,
        };
        hear(now, committed, &mut running);
        hear(now, Event::Tick, &mut running);
    }
    let keys = vec![key(1), key(2)];
    hear(now, Event::Refuted { keys }, &mut running);
    frames.push(log.mark());
    (frames, events)
}

#[test]
fn a_log_gives_the_same_schedule_again() {
    let (frames, events) = recorded();
    assert!(events > 2000, "marks are part of it");
    let mut replay = Replay::default();
    for frame in &frames {
        replay.frame(frame).unwrap();
    }
    assert_eq!(replay.counts().0, events);
    assert!(replay.scheduler().unwrap().job_counts(JOB).is_some());
}

#[test]
fn the_log_of_a_released_coordinator_can_be_read() {
    let replay = replayed(RELEASED);
    assert_eq!(replay.counts().0, 105);
    let scheduler = replay.scheduler().unwrap();
    assert_eq!(
        (scheduler.nodes(), scheduler.config.release),
        (6, Some(Release::V0_2))
    );
}

#[test]
fn a_log_with_the_defences_of_version_0_4_gives_the_same_schedule_again() {
    let replay = replayed(WITH_LIARS);
    assert_eq!(replay.counts().0, 994);
    let scheduler = replay.scheduler().unwrap();
    assert_eq!(scheduler.config.release, Some(Release::V0_4));
    assert_eq!(scheduler.job_counts(JOB).unwrap().accepted, 120);
}

#[test]
fn a_log_with_an_event_left_out_is_found_out_at_the_next_mark() {
    let (mut frames, _) = recorded();
    frames.remove(40);
    let mut replay = Replay::default();
    let error = frames.iter().find_map(|frame| replay.frame(frame).err());
    assert!(matches!(error, Some(ReplayError::Differs { after }) if after < 1001));
}

#[test]
fn what_is_no_log_is_refused() {
    let (frames, _) = recorded();
    let no_frame = Err(ReplayError::Frame { after: 0 });
    assert_eq!(Replay::default().frame(&frames[1]), no_frame);
    assert_eq!(Replay::default().frame(b"\xff\xff"), no_frame);
    assert_eq!(
        Replay::default().frame(&[&frames[0][..], b"x"].concat()),
        no_frame
    );
}
