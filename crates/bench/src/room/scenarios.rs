//! The scenarios and their targets.

use clap::{Parser, ValueEnum};
use serde::Serialize;

/// Names, and the fields of [`Scenario`] as flags. The longest come first, to overlap with the rest.
#[rustfmt::skip]
pub(super) const SCENARIOS: &[(&str, &str)] = &[
    ("web-10min", "120 600 --crowd web --program cold --chunksize 1 --wall 1h --minutes 75 --target 0.4"),
    // Eight hours of one core, which take 2.2 times as long in the sandbox.
    ("goal-third", "8000 7.92 --crowd mixed --program scipy --trusted --preload --target 0.88"),
    ("web-2min", "360 120 --crowd web --program cold --chunksize 1 --wall 10min --target 0.65"),
    ("proven", "1200 6 --proven 2"),
    ("map-1000-wall", "1000 30 --wall 1h --target 0.75"),
    ("web-scipy", "1800 10 --crowd web --program scipy"),
    ("web-10s", "3600 10 --crowd web --program cold --target 0.85"),
    ("steady", "2400 8 --program cold --target 0.85"),
    ("auto-room", "2400 8 --home 8 --target 0.75"),
    ("mixed", "2400 8 --crowd mixed --phones 4"),
    ("behind", "100 1 --behind 300"),
    ("map-500-slow", "500 20 --target 0.75"),
    ("map-100000", "100000 0.1 --target 0.85"),
    ("tail-100000", "100000 0.1 --shape tail"),
    ("tail-1000", "1000 8 --shape tail"),
    ("tail-100", "100 8 --shape tail"),
    ("cheap-first", "1000 8 --shape cheap-first"),
    ("rising", "1000 6 --shape rising --target 0.75"),
    ("submit", "1000 8 --command"),
    ("submit-wall", "120 30 --command --wall 1h --minutes 5"),
    ("late", "50 90 --crowd late --program cold --trusted --target 0.6"),
    ("optimiser", "100 1 --maps 30 --trusted --target 0.75"),
    ("between", "100 1 --behind 300 --earlier-maps 1"),
    ("map-1000", "1000 1"),
    ("map-100", "100 8 --trusted --target 0.6"),
    ("auto-alone", "300 0.1 --home 2 --crowd nobody --against-standard 1"),
    ("auto-cheap", "16 0.0001 --maps 700 --home 2 --against-standard 5"),
];

/// A call takes so many times as long on an average volunteer as on a core at home.
const SLOWDOWN: f64 = 2.2;

#[derive(Debug, Parser, Serialize)]
#[command(no_binary_name = true)]
pub(super) struct Scenario {
    calls: u32,
    /// Mean time of a call on a volunteer.
    seconds: f64,
    #[arg(long, default_value = "even", value_parser = ["even", "tail", "rising", "cheap-first"])]
    shape: String,
    /// Maps of one pool, one after the other.
    #[arg(long, default_value_t = 1)]
    maps: u32,
    #[arg(long)]
    chunksize: Option<u32>,
    #[arg(long)]
    wall: Option<String>,
    /// `job submit` instead of `Pool.map`.
    #[arg(long)]
    command: bool,
    /// A job of low priority with tasks of this many seconds is there first.
    #[arg(long)]
    behind: Option<u32>,
    /// Short maps before that job, which are not measured.
    #[arg(long, default_value_t = 0, requires = "behind")]
    earlier_maps: u32,
    /// Workers at home, with `where="auto"`.
    #[arg(long, default_value_t = 0)]
    pub(super) home: u16,
    #[arg(skip = SLOWDOWN)]
    pub(super) slowdown: f64,
    /// Compares so many runs with those of `multiprocessing`. Calls compute for their `seconds`.
    #[arg(long)]
    against_standard: Option<u32>,
    #[arg(long, default_value = "steady")]
    pub(super) crowd: Crowd,
    #[arg(long, default_value_t = 0)]
    pub(super) phones: u16,
    #[arg(long, default_value = "warm")]
    pub(super) program: Program,
    /// The operator trusts this many laptops.
    #[arg(long, default_value_t = 0)]
    pub(super) proven: u16,
    /// The operator trusts the whole room.
    #[arg(long)]
    pub(super) trusted: bool,
    #[arg(long)]
    pub(super) preload: bool,
    /// The scenario fails after this time.
    #[arg(long, default_value_t = 45)]
    pub(super) minutes: u64,
    /// The ideal time divided by the real one.
    #[arg(long)]
    pub(super) target: Option<f64>,
    #[arg(skip)]
    pub(super) seed: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ValueEnum)]
pub(super) enum Crowd {
    /// Nearly equal laptops on one network.
    Steady,
    /// The fastest laptop is four times as fast as the slowest.
    Mixed,
    /// One laptop joins each second after the job is posted.
    Late,
    /// Visitors come and go, each on a network of its own.
    Web,
    Nobody,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ValueEnum)]
pub(super) enum Program {
    /// The volunteers already have Python and the job's files.
    Warm,
    Cold,
    /// Cold, and with the sizes and the startup time of the tested set with scipy.
    Scipy,
}

impl Scenario {
    pub(super) fn new(flags: &str, seed: u64, defaults: bool) -> Self {
        let mut scenario = Self::try_parse_from(flags.split(' ')).expect("a test parses each row");
        scenario.seed = seed;
        if defaults && (scenario.trusted || scenario.preload) {
            (scenario.trusted, scenario.preload, scenario.target) = (false, false, None);
        }
        scenario
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_scenario_parses_and_can_finish_in_its_time() {
        for (name, flags) in SCENARIOS {
            let one = Scenario::new(flags, 1, false);
            let ideal = 2.0 * f64::from(one.calls * one.maps) * one.seconds / 120.0;
            let limit = std::time::Duration::from_mins(one.minutes).as_secs_f64();
            assert!(ideal / one.target.unwrap_or(0.5) < limit, "{name}");
        }
    }
}
