//! Speed of nodes: fuel per millisecond for each program, learnt from accepted runs. Speeds of
//! different programs are never compared: how much fuel a program uses in a millisecond depends on
//! the version of the rewriter too. A node's pace compares it with other nodes in the same jobs.

use crate::event::NodeId;
use crate::key_prefix;
use shared::ids::Digest;
use shared::selection::Speed as SpeedClass;
use smallvec::SmallVec;
use std::collections::BTreeMap;

/// Programs remembered for each node. The oldest entry is dropped first.
const PROGRAMS: usize = 4;
/// A new run has one part in this many of the average.
const SMOOTH: u64 = 4;
/// Nodes whose slowest runs a job remembers. The oldest connection is dropped first.
const MAX_STARTED_NODES: usize = 4096;
/// The pace of a node that is as fast as the others, in fixed point.
const USUAL_PACE: u64 = 1024;
/// A run counts as at most this many times as fast or as slow as usual. So one odd run does not
/// make a usual node fast or slow.
const MAX_PACE_FACTOR: u64 = 2;
/// Runs after which a node's pace is known.
const PACE_RUNS: u8 = 3;

/// Fuel per millisecond, at least 1.
pub(crate) type Speed = u64;

#[derive(Debug, Default)]
pub(crate) struct Speeds {
    /// The first eight bytes of the program's hash, and the speed.
    known: SmallVec<(u64, Speed), PROGRAMS>,
}

impl Speeds {
    pub(crate) fn of(&self, module: &Digest) -> Option<Speed> {
        let prefix = key_prefix(&module.0);
        let known = self.known.iter().find(|(program, _)| *program == prefix);
        known.map(|(_, speed)| *speed)
    }

    pub(crate) fn learn(&mut self, module: &Digest, run: Speed) {
        let prefix = key_prefix(&module.0);
        if let Some((_, speed)) = self
            .known
            .iter_mut()
            .find(|(program, _)| *program == prefix)
        {
            *speed = smooth(*speed, run);
            return;
        }
        if self.known.len() == PROGRAMS {
            self.known.remove(0);
        }
        self.known.push((prefix, run));
    }
}

/// Speed of a node relative to the other nodes that ran the same jobs.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Pace {
    /// Moving average, in the fixed point of [`USUAL_PACE`].
    relative: u64,
    runs: u8,
}

impl Pace {
    /// Adds a run of a job whose earlier runs had the speed `usual`.
    pub(super) fn learn(&mut self, run: Speed, usual: Speed) {
        let relative = run.saturating_mul(USUAL_PACE) / usual.max(1);
        let relative = relative.clamp(USUAL_PACE / MAX_PACE_FACTOR, USUAL_PACE * MAX_PACE_FACTOR);
        self.relative = if self.runs == 0 {
            relative
        } else {
            smooth(self.relative, relative)
        };
        self.runs = self.runs.saturating_add(1);
    }

    /// Slow is below two thirds of the usual speed, and fast is above one and a half times.
    pub(super) const fn class(self) -> SpeedClass {
        if self.runs < PACE_RUNS {
            SpeedClass::Unknown
        } else if self.relative * 3 < USUAL_PACE * 2 {
            SpeedClass::Slow
        } else if self.relative * 2 > USUAL_PACE * 3 {
            SpeedClass::Fast
        } else {
            SpeedClass::Usual
        }
    }
}

/// All accepted runs of a job together.
#[derive(Debug, Default)]
pub(crate) struct Runs {
    fuel: u64,
    ms: u64,
    /// Fuel and time of the slowest runs of each node.
    starts: BTreeMap<NodeId, Vec<(u64, u64)>>,
}

impl Runs {
    /// Holds back the slowest runs of a node, one for each of its slots. They may have waited for
    /// the download or the compiler, and need not be its first: a native node interprets for a
    /// while. Takes the fuel and time of a run, and returns those of one that now counts.
    pub(crate) fn without_start(
        &mut self,
        node: NodeId,
        slots: u16,
        run: (u64, u64),
    ) -> Option<(u64, u64)> {
        if self.starts.len() > MAX_STARTED_NODES {
            self.starts.pop_first();
        }
        let slowest = self.starts.entry(node).or_default();
        let at = slowest.partition_point(|(fuel, ms)| speed(*fuel, *ms) <= speed(run.0, run.1));
        slowest.insert(at, run);
        if slowest.len() <= usize::from(slots.max(1)) {
            return None;
        }
        slowest.pop()
    }

    pub(crate) const fn add(&mut self, fuel: u64, ms: u64) {
        self.fuel = self.fuel.saturating_add(fuel);
        self.ms = self.ms.saturating_add(ms);
    }

    /// Mean speed over the whole running time; `None` before the first run. It tells how long tasks
    /// take, also when some nodes compile the program and others need ten times as long.
    pub(crate) const fn speed(&self) -> Option<Speed> {
        if self.fuel == 0 && self.ms == 0 {
            return None;
        }
        Some(speed(self.fuel, self.ms))
    }
}

/// Speed of a run that used `fuel` in `ms`.
pub(crate) const fn speed(fuel: u64, ms: u64) -> Speed {
    let ms = if ms == 0 { 1 } else { ms };
    let speed = fuel / ms;
    if speed == 0 { 1 } else { speed }
}

/// Moving average: `old` after one more run.
pub(crate) const fn smooth(old: Speed, run: Speed) -> Speed {
    let smooth = (old / SMOOTH * (SMOOTH - 1)).saturating_add(run / SMOOTH);
    if smooth == 0 { 1 } else { smooth }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pace_is_known_after_three_runs_and_one_odd_run_does_not_change_it() {
        let class = |runs: &[Speed]| {
            let mut pace = Pace::default();
            for run in runs {
                pace.learn(*run, 100);
            }
            pace.class()
        };
        assert_eq!(class(&[900, 900]), SpeedClass::Unknown);
        assert_eq!(class(&[160, 160, 160]), SpeedClass::Fast);
        assert_eq!(class(&[60, 60, 60]), SpeedClass::Slow);
        assert_eq!(class(&[100, 100, u64::MAX]), SpeedClass::Usual);
        assert_eq!(class(&[100, 100, 1]), SpeedClass::Usual);
    }

    #[test]
    fn a_wait_of_all_slots_never_counts_even_if_it_comes_after_other_runs() {
        let mut runs = Runs::default();
        let counted = [30, 20, 9_000, 9_001, 2].map(|ms| {
            let run = runs.without_start(NodeId(1), 2, (1_000_000, ms));
            run.map(|(_, ms)| ms)
        });
        assert_eq!(counted, [None, None, Some(20), Some(30), Some(2)]);
        assert_eq!(runs.without_start(NodeId(2), 1, (1_000_000, 2)), None);
    }
}
