//! Recording: turns events and effects into the records of an event log, and replays those.
//!
//! Only the version that wrote a log replays it, so events, effects and rules are free to change.
//! The facts must keep their meaning (docs/spec/EVENT-LOG.md), because every version checks them.

use super::{Effect, Event, NodeId, Scheduler, SchedulerConfig};
use event_log::{Fact, Record, Seat, Start};
use rustc_hash::FxHashMap;
use serde::Serialize;
use shared::ids::{Digest, NodeKey, UnixMs};

/// Makes the records of one scheduler's log. The caller writes them.
#[derive(Debug)]
pub struct Recorder {
    keys: FxHashMap<NodeId, NodeKey>,
    /// Without reputations the scheduler ignores bans, and the hub disconnects a banned node.
    has_bans: bool,
}

/// Shows that the records of a log follow from its seed and events.
#[derive(Debug)]
pub struct Replay {
    scheduler: Scheduler,
    recorder: Recorder,
    /// The record of the last event's effects, until the log has had it.
    expected: Option<Record>,
}

impl Recorder {
    /// The version whose logs this scheduler writes and replays.
    pub const VERSION: &str = env!("CARGO_PKG_VERSION");

    /// Also returns the first record.
    pub fn begin(config: &SchedulerConfig, seed: [u8; 32]) -> (Self, Start) {
        let recorder = Self {
            keys: FxHashMap::default(),
            has_bans: config.defences.reputation,
        };
        let start = Start {
            version: Self::VERSION.to_owned(),
            seed,
            settings: encode(config),
        };
        (recorder, start)
    }

    /// Write this before the scheduler handles the event, so that a panic can be reproduced.
    pub fn event(&mut self, now: UnixMs, event: &Event) -> Record {
        Record::Event {
            at: now,
            encoded: encode(event),
            facts: self.fact_of_event(event).into_iter().collect(),
        }
    }

    /// The record of all effects of that event, if it had any.
    pub fn effects(&self, now: UnixMs, effects: &[Effect]) -> Option<Record> {
        let facts = effects.iter();
        let facts = facts.filter_map(|effect| self.fact_of_effect(now, effect));
        (!effects.is_empty()).then(|| Record::Effects {
            count: effects.len() as u64,
            sha256: Digest::of(&encode(effects)),
            facts: facts.collect(),
        })
    }

    fn fact_of_event(&mut self, event: &Event) -> Option<Fact> {
        Some(match event {
            Event::JobAdded(plan) | Event::JobAddedWithNeeds(plan, _) => Fact::JobAdded {
                job: plan.id,
                submitter: plan.submitter_key,
            },
            Event::JobEnded { job } => Fact::JobEnded { job: *job },
            Event::NodeJoined(info) => {
                self.keys.insert(info.id, info.key);
                Fact::NodeJoined {
                    node: info.key,
                    owners: info.owners.clone(),
                }
            }
            Event::NodeLeft { node } => Fact::NodeLeft {
                node: self.keys.remove(node)?,
            },
            Event::Voted { node, nonce, .. } => Fact::Voted {
                node: *self.keys.get(node)?,
                nonce: *nonce,
            },
            Event::InvalidVote { node, nonce } | Event::Unable { node, nonce, .. } => {
                Fact::Returned {
                    node: *self.keys.get(node)?,
                    nonce: *nonce,
                }
            }
            Event::SetReputation { key, reputation } if self.has_bans => Fact::BannedUntil {
                node: *key,
                until: reputation.banned_until(),
            },
            _ => return None,
        })
    }

    fn fact_of_effect(&self, now: UnixMs, effect: &Effect) -> Option<Fact> {
        Some(match effect {
            Effect::Assign { node, seat } => Fact::Assigned(Seat {
                // A seat for an unknown connection must fail the check, not go unrecorded.
                node: self.keys.get(node).copied().unwrap_or(NodeKey([0; 32])),
                job: seat.job,
                task: seat.task,
                attempt: seat.attempt,
                number: seat.seat,
                nonce: seat.nonce,
            }),
            Effect::Cancel { node, nonce } => Fact::Returned {
                node: *self.keys.get(node)?,
                nonce: *nonce,
            },
            Effect::Settled { key, nonce, .. } => Fact::Settled {
                node: *key,
                nonce: *nonce,
            },
            Effect::Reputation { key, reputation } if reputation.is_banned(now) => {
                Fact::BannedUntil {
                    node: *key,
                    until: reputation.banned_until(),
                }
            }
            Effect::Lied { key, until, .. } if self.has_bans => Fact::BannedUntil {
                node: *key,
                until: *until,
            },
            _ => return None,
        })
    }
}

impl Replay {
    /// `None` unless this version could have written the record.
    pub fn begin(start: &Start) -> Option<Self> {
        let config = postcard::from_bytes(&start.settings).ok()?;
        let (recorder, own) = Recorder::begin(&config, start.seed);
        (own == *start).then(|| Self {
            scheduler: Scheduler::new(config, start.seed),
            recorder,
            expected: None,
        })
    }

    /// Replays the next record. Returns whether the scheduler has made the same one.
    #[must_use]
    pub fn reproduces(&mut self, record: &Record) -> bool {
        match (record, self.expected.take()) {
            (Record::Event { at, encoded, .. }, None) => {
                let Ok(event) = postcard::from_bytes(encoded) else {
                    return false;
                };
                let own = self.recorder.event(*at, &event);
                self.scheduler.on_event(*at, event);
                let effects = self.scheduler.drain_effects();
                self.expected = self.recorder.effects(*at, effects.as_slice());
                own == *record
            }
            (Record::Effects { .. }, Some(expected)) => expected == *record,
            (Record::End, None) => true,
            _ => false,
        }
    }
}

fn encode(value: &(impl Serialize + ?Sized)) -> Vec<u8> {
    postcard::to_vec(value).expect("the scheduler's types can all be serialised")
}
