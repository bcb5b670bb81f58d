//! Fuel for a second of wasmi. Volunteers earn by fuel, so compiled programs and the interpreters
//! of other languages should use about the same.

use super::job::Job;
use super::{
    INTERPRETED_JAVASCRIPT, PYTHON, javascript, program, programs, python, script, with_args,
};
use crate::guests::KERNELS;
use crate::table::row;
use ::tests::guest_case::Case;
use anyhow::Result;
use serde::Serialize;
use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};
use std::time::Duration;

/// How often each program runs. The shortest time counts.
const RUNS: usize = 3;
/// Shortest time of a kernel's run.
const LONG_ENOUGH: Duration = Duration::from_millis(300);

/// What was measured.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Figures {
    /// Millions of fuel for a second, by the name of the kernel or script.
    million_a_second: BTreeMap<String, f64>,
    /// The highest of them divided by the lowest.
    spread: f64,
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "fuel for a second of wasmi")?;
        for (name, million) in &self.million_a_second {
            writeln!(f, "  {name:<40}{million:>12.0} million")?;
        }
        let spread = row("highest to lowest", self.spread, "times");
        writeln!(f, "{spread}")
    }
}

/// Measures the kernels, and the three jobs in both languages.
pub(crate) fn run() -> Result<Figures> {
    let mut million_a_second = BTreeMap::new();
    for name in KERNELS {
        million_a_second.insert(name.to_owned(), rate(&kernel(name)));
    }
    for (language, module) in [
        (&INTERPRETED_JAVASCRIPT, javascript().as_path()),
        (&PYTHON, python()?),
    ] {
        let program = script(language, module);
        for job in Job::ALL {
            let [few, ..] = job.units();
            let input = format!("{}\n{}", job.name(), job.input(few.div_ceil(4)));
            let name = format!("{}, {}", language.name, job.name());
            million_a_second.insert(name, rate(&program.clone().reads(input)));
        }
    }
    let rates = || million_a_second.values().copied();
    let spread = rates().fold(0.0, f64::max) / rates().fold(f64::INFINITY, f64::min);
    Ok(Figures {
        million_a_second,
        spread,
    })
}

/// A kernel with enough rounds.
fn kernel(name: &str) -> Case {
    let kernel = program(&programs().join(format!("kernel-{name}.wasm")));
    let mut rounds = 1_u32;
    loop {
        let case = with_args(&kernel, &[&rounds.to_string()]);
        if case.fuel_and_time().1 >= LONG_ENOUGH {
            return case;
        }
        rounds = rounds.saturating_mul(2);
    }
}

/// Millions of fuel for a second.
fn rate(case: &Case) -> f64 {
    let rates = (0..RUNS).map(|_| {
        let (fuel, time) = case.fuel_and_time();
        let million = u32::try_from(fuel / 1_000_000).unwrap_or(u32::MAX);
        f64::from(million) / time.as_secs_f64()
    });
    rates.fold(0.0, f64::max)
}
