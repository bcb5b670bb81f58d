//! Event log: all events of a scheduler, from which its schedule can be replayed.
//!
//! The log is a sequence of frames. Marks between events hold a hash of all effects so far, which
//! shows where a replay differs. The log contains the secret seed: keep it as private as the
//! coordinator's keys.

use super::{Effect, Event, Release, Scheduler, SchedulerConfig};
use serde::{Deserialize, Serialize};
use shared::ids::{Digest, UnixMs};

/// Events between two marks.
const MARK_EVERY: u64 = 1000;

#[derive(Debug, Serialize, Deserialize)]
#[expect(clippy::large_enum_variant, reason = "nearly all frames are events")]
enum Frame {
    /// The first frame up to version 0.2.0.
    BeginWithLateShadows {
        config: SchedulerConfig,
        seed: [u8; 32],
    },
    Event {
        now: UnixMs,
        event: Event,
    },
    Mark(Wanted),
    /// The first frame of version 0.3.0.
    BeginWithoutTimeouts {
        config: SchedulerConfig,
        seed: [u8; 32],
    },
    /// The first frame of version 0.4.0.
    BeginWithoutRevocation {
        config: SchedulerConfig,
        seed: [u8; 32],
    },
    /// The first frame.
    Begin {
        config: SchedulerConfig,
        seed: [u8; 32],
    },
}

/// Makes the frames of one scheduler's log. The caller writes them.
#[derive(Debug)]
pub struct EventLog {
    events: u64,
    wanted: Wanted,
}

/// Replays a log frame by frame.
#[derive(Debug, Default)]
pub struct Replay {
    scheduler: Option<Scheduler>,
    events: u64,
    effects: u64,
    wanted: Wanted,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplayError {
    /// The bytes are not a frame, or the frame is out of place.
    Frame {
        /// Events before it.
        after: u64,
    },
    /// The effects differ from the recorded ones: the scheduler is another version, or the log was
    /// changed.
    Differs {
        /// Events up to the mark that does not match.
        after: u64,
    },
}

impl std::fmt::Display for ReplayError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Frame { after } => write!(f, "what follows event {after} is no frame of a log"),
            Self::Differs { after } => write!(
                f,
                "the schedule differs from the recorded one, at event {after} or up to {MARK_EVERY} events before"
            ),
        }
    }
}

impl std::error::Error for ReplayError {}

fn frame(frame: &Frame) -> Vec<u8> {
    postcard::to_extend(frame, Vec::new()).expect("events have no type that cannot serialise")
}

/// Hash of all effects so far.
type Wanted = [u8; 32];

fn chain(wanted: Wanted, effects: &[Effect]) -> Wanted {
    if effects.is_empty() {
        return wanted;
    }
    let bytes = postcard::to_extend(effects, wanted.to_vec());
    Digest::of(&bytes.expect("effects have no type that cannot serialise")).0
}

impl EventLog {
    /// Also returns the first frame.
    pub fn begin(config: &SchedulerConfig, seed: [u8; 32]) -> (Self, Vec<u8>) {
        let log = Self {
            events: 0,
            wanted: Wanted::default(),
        };
        let config = config.clone();
        (log, frame(&Frame::Begin { config, seed }))
    }

    /// The frame of an event. Write it before the scheduler handles the event.
    pub fn event(now: UnixMs, event: Event) -> Vec<u8> {
        frame(&Frame::Event { now, event })
    }

    /// Records the effects of an event. Returns a mark from time to time, which must be written
    /// too.
    #[must_use]
    pub fn wanted(&mut self, effects: &[Effect]) -> Option<Vec<u8>> {
        self.wanted = chain(self.wanted, effects);
        self.events += 1;
        let is_due = self.events.is_multiple_of(MARK_EVERY);
        is_due.then(|| self.mark())
    }

    /// The mark that ends a log.
    pub fn mark(&self) -> Vec<u8> {
        frame(&Frame::Mark(self.wanted))
    }
}

impl Replay {
    /// Replays the next frame. Fails if the frame is out of place or the schedule differs from the
    /// recorded one.
    pub fn frame(&mut self, bytes: &[u8]) -> Result<(), ReplayError> {
        let after = self.events;
        let no_frame = ReplayError::Frame { after };
        let (frame, rest) = postcard::take_from_bytes(bytes).map_err(|_| no_frame)?;
        if !rest.is_empty() {
            return Err(no_frame);
        }
        match (frame, &mut self.scheduler) {
            (Frame::Begin { config, seed }, None) => {
                self.scheduler = Some(Scheduler::new(config, seed));
            }
            (Frame::BeginWithLateShadows { config, seed }, None) => {
                self.scheduler = Some(Release::V0_2.scheduler(config, seed));
            }
            (Frame::BeginWithoutTimeouts { config, seed }, None) => {
                self.scheduler = Some(Release::V0_3.scheduler(config, seed));
            }
            (Frame::BeginWithoutRevocation { config, seed }, None) => {
                self.scheduler = Some(Release::V0_4.scheduler(config, seed));
            }
            (Frame::Event { now, event }, Some(scheduler)) => {
                scheduler.on_event(now, event);
                let effects = scheduler.drain_effects().collect::<Vec<_>>();
                self.wanted = chain(self.wanted, &effects);
                self.events += 1;
                self.effects += effects.len() as u64;
            }
            (Frame::Mark(wanted), Some(_)) if wanted == self.wanted => {}
            (Frame::Mark(_), Some(_)) => return Err(ReplayError::Differs { after }),
            _ => return Err(no_frame),
        }
        Ok(())
    }

    /// Events and effects so far.
    pub const fn counts(&self) -> (u64, u64) {
        (self.events, self.effects)
    }

    /// The scheduler after the frames so far; `None` before the first one.
    pub const fn scheduler(&self) -> Option<&Scheduler> {
        self.scheduler.as_ref()
    }
}
