//! The event log of a run: every schedule must replay, and keep the invariants that later versions
//! check.

use event_log::{Invariants, Record};
use scheduler::{Effect, Event, Recorder, Replay, Scheduler, SchedulerConfig};
use shared::ids::UnixMs;

pub(crate) struct Log {
    recorder: Recorder,
    replay: Replay,
    invariants: Invariants,
}

impl Log {
    pub(crate) fn begin(config: &SchedulerConfig, seed: [u8; 32]) -> Self {
        let (recorder, start) = Recorder::begin(config, seed);
        Self {
            recorder,
            replay: Replay::begin(&start).unwrap(),
            invariants: Invariants::default(),
        }
    }

    /// Lets the scheduler handle an event, and returns its effects.
    pub(crate) fn tell(
        &mut self,
        scheduler: &mut Scheduler,
        now: UnixMs,
        event: Event,
    ) -> Vec<Effect> {
        let record = self.recorder.event(now, &event);
        self.check(&record);
        scheduler.on_event(now, event);
        let effects: Vec<Effect> = scheduler.drain_effects().collect();
        if let Some(record) = self.recorder.effects(now, &effects) {
            self.check(&record);
        }
        effects
    }

    fn check(&mut self, record: &Record) {
        self.invariants.check(record).unwrap();
        assert!(self.replay.reproduces(record), "{record:?}");
    }
}
