//! What a task of `python/room.py` would answer, and how long it would take.

use anyhow::{Context as _, Result};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use shared::guest::files::{TaskLabel, TaskOutput};
use shared::ids::Digest;
use shared::vote::outcome::{Outcome, Status};
use std::fmt::Write as _;
use std::time::Duration;

/// Speed of an average laptop, as measured for a plain Python loop in wasmtime.
const FUEL_PER_NS: u64 = 7;
const MARK: &str = ":seconds=";

pub(super) struct Task {
    /// The same on every stand-in, so the referee never sees the invented fuel.
    pub(super) outcome: Outcome,
    pub(super) output: Vec<u8>,
    /// Time of the calls on an average laptop.
    pub(super) calls: Duration,
    /// Time of the whole run there.
    pub(super) run: Duration,
}

impl Task {
    pub(super) fn answer(input: &[u8], startup: Duration, fuel_limit: u64) -> Result<Self> {
        let (label, data) = TaskLabel::split(input).unwrap_or((TaskLabel::default(), input));
        let (mut calls, mut stdout) = (Duration::ZERO, String::new());
        for line in str::from_utf8(data)?.lines() {
            // A call of a pool, as in `clients/python/src/manyhands/_guest/wire.py`.
            if let Some((_, pickle)) = line.split_once(' ') {
                let call = String::from_utf8_lossy(&BASE64_STANDARD.decode(pickle)?).into_owned();
                calls += time_of(&call)?;
                // With `where="auto"` it is a piece, and those of slow calls have one each.
                let value = if call.contains(";auto") {
                    r#"["list",1],"findings":{"obstacle":null,"changed":null,"state":{},"imported":[]}"#
                } else {
                    "1"
                };
                let key = Digest::of(line.as_bytes()).to_string();
                writeln!(stdout, "{key:.32} {{\"value\":{value}}}")?;
            } else {
                calls += time_of(line)?;
                stdout.push_str("1\n");
            }
        }
        let fuel = u64::try_from((startup + calls).as_nanos())? * FUEL_PER_NS;
        let (outcome, output) = if fuel > fuel_limit {
            (Outcome::failed(Status::OutOfFuel, fuel_limit), Vec::new())
        } else {
            let (stdout, files) = (stdout.as_bytes(), Vec::new());
            let output = TaskOutput {
                label,
                stdout,
                files,
            }
            .encode();
            (Outcome::ok(&output, fuel), output)
        };
        let run = Duration::from_nanos(outcome.fuel / FUEL_PER_NS);
        Ok(Self {
            outcome,
            output,
            calls,
            run,
        })
    }
}

fn time_of(call: &str) -> Result<Duration> {
    let found = call
        .split_once(MARK)
        .and_then(|(_, rest)| rest.split_once(';'));
    let (seconds, _) = found.with_context(|| format!("the call {call:?} has no time"))?;
    Ok(Duration::from_secs_f64(seconds.parse()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_task_takes_the_time_of_its_calls_or_stops_at_its_fuel_limit() {
        let (input, second) = (b"0:seconds=1.5;\n1:seconds=0.5;\n", Duration::from_secs(1));
        let task = Task::answer(input, second, 21_000_000_000).unwrap();
        assert_eq!((task.run, task.output), (3 * second, b"1\n1\n".to_vec()));
        let task = Task::answer(input, second, 7_000_000_000).unwrap();
        assert_eq!((task.run, task.outcome.status), (second, Status::OutOfFuel));
    }
}
