//! Replay: a log gives the same schedule again, and no other log does. The model test replays all
//! its runs too.

use super::world::{job, key, proven};
use crate::{Defences, Effect, Event, Recorder, Replay, Reputation, Scheduler, SchedulerConfig};
use event_log::{Fact, Record, Start};
use shared::ids::UnixMs;

const NOW: UnixMs = UnixMs(1_000_000);

struct Recorded {
    start: Start,
    records: Vec<Record>,
    effects: Vec<Effect>,
}

impl Recorded {
    fn of(config: SchedulerConfig, now: UnixMs, events: Vec<Event>) -> Self {
        let (mut recorder, start) = Recorder::begin(&config, [6; 32]);
        let mut scheduler = Scheduler::new(config, start.seed);
        let mut records = Vec::new();
        let mut effects = Vec::new();
        for event in events {
            records.push(recorder.event(now, &event));
            scheduler.on_event(now, event);
            // Only the coordinator saves, a replay does not.
            drop(scheduler.take_unsaved());
            let new = scheduler.drain_effects();
            records.extend(recorder.effects(now, new.as_slice()));
            effects.extend(new);
        }
        records.push(Record::End);
        Self {
            start,
            records,
            effects,
        }
    }

    /// Three nodes join and get seats of a job. Then an admin bans the first.
    fn short() -> Self {
        let mut events = vec![Event::JobAdded(job(5))];
        for info in (1..=3).map(proven) {
            let node = info.id;
            events.extend([Event::NodeJoined(info), Event::Slots { node, free: 1 }]);
        }
        let mut reputation = Reputation::default();
        reputation.ban_until(NOW.plus(1));
        let key = key(1);
        events.push(Event::SetReputation { key, reputation });
        let config = SchedulerConfig {
            defences: Defences::FULL,
            ..SchedulerConfig::default()
        };
        Self::of(config, NOW, events)
    }

    fn replays(&self) -> bool {
        let mut replay = Replay::begin(&self.start).unwrap();
        self.records.iter().all(|record| replay.reproduces(record))
    }

    fn facts(&mut self) -> impl Iterator<Item = &mut Fact> {
        self.records.iter_mut().flat_map(|record| match record {
            Record::Event { facts, .. } | Record::Effects { facts, .. } => facts.as_mut_slice(),
            Record::End => &mut [],
        })
    }
}

/// The effects of these events. Checks that their log replays.
pub(super) fn replayed_effects(
    config: SchedulerConfig,
    now: UnixMs,
    events: Vec<Event>,
) -> Vec<Effect> {
    let recorded = Recorded::of(config, now, events);
    assert!(recorded.replays());
    recorded.effects
}

#[test]
fn a_log_names_the_key_of_every_seat_and_every_ban() {
    let mut log = Recorded::short();
    assert!(log.replays());
    let assigned = log.effects.iter().filter_map(|effect| match effect {
        Effect::Assign { node, seat } => Some((key(node.0), seat.task, seat.nonce)),
        _ => None,
    });
    let assigned: Vec<_> = assigned.collect();
    let recorded = log.facts().filter_map(|fact| match fact {
        Fact::Assigned(seat) => Some((seat.node, seat.task, seat.nonce)),
        _ => None,
    });
    assert_eq!(recorded.collect::<Vec<_>>(), assigned);
    assert_eq!(assigned.len(), 3);
    let ban = Fact::BannedUntil {
        node: key(1),
        until: NOW.plus(1),
    };
    assert!(log.facts().any(|fact| *fact == ban));
}

#[test]
fn a_short_log_with_another_seed_does_not_replay() {
    let mut log = Recorded::short();
    log.start.seed[0] ^= 1;
    assert!(!log.replays());
}

#[test]
fn a_log_with_any_fact_changed_does_not_replay() {
    for at in 0..Recorded::short().facts().count() {
        let mut log = Recorded::short();
        *log.facts().nth(at).unwrap() = Fact::NodeLeft { node: key(9) };
        assert!(!log.replays(), "fact {at}");
    }
}

#[test]
fn a_log_with_any_effects_left_out_does_not_replay() {
    let records = Recorded::short().records;
    for (at, record) in records.iter().enumerate() {
        let mut log = Recorded::short();
        log.records.remove(at);
        assert!(!matches!(record, Record::Effects { .. }) || !log.replays());
    }
}

#[test]
fn the_log_of_another_version_is_not_replayed() {
    let mut start = Recorded::short().start;
    start.version = "99.0.0".to_owned();
    assert!(Replay::begin(&start).is_none());
}
