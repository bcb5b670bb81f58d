//! Converts the end of a guest into an outcome: status and fuel follow from how it stopped and from
//! its own counters (GUEST.md section 3).

use crate::guest::rewrite::{FLAG_GROW_REFUSED, FLAG_HOST_REFUSED, FLAG_OUT_OF_FUEL};
use crate::guest::wasi::Written;
use crate::vote::outcome::{Outcome, Status};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Halt {
    /// `_start` returned.
    Returned,
    /// It called `proc_exit`.
    Exit(u32),
    /// A call of the host cost more fuel than was left.
    OutOfFuel,
    /// The guest wrote more output than it may.
    OutputTooLarge,
    /// The guest's files would take more memory than they may.
    OutOfMemory,
    /// The guest trapped, whatever the engine's message is. If the engine itself ran out of stack
    /// or memory, the run has no outcome.
    Trapped,
}

impl Halt {
    /// Applies the output limit to the files below `out/`, which count when the guest has ended.
    #[must_use]
    pub const fn with_output(self, written: &Written) -> Self {
        match self {
            Self::Returned | Self::Exit(_) if written.too_large => Self::OutputTooLarge,
            _ => self,
        }
    }
}

/// Counters of a rewritten program after its run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Counters {
    /// Remaining fuel, below zero if it was used up.
    pub rest: i64,
    /// One of the flags of [`crate::guest::rewrite`].
    pub flag: i32,
}

/// The host lacked memory that the guest may have. What the guest would have done with it is
/// unknown, so the run has no outcome.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the host had too little memory")]
pub struct HostOutOfMemory;

/// Outcome of a run that got `limit` fuel and wrote `stdout`.
pub fn outcome_of(
    halt: Halt,
    counters: Counters,
    limit: u64,
    stdout: &[u8],
) -> Result<Outcome, HostOutOfMemory> {
    if counters.flag == FLAG_HOST_REFUSED {
        return Err(HostOutOfMemory);
    }
    let all_used = Outcome::failed(Status::OutOfFuel, limit);
    // A function that keeps the fuel counter in a local traps without writing it back.
    if counters.flag == FLAG_OUT_OF_FUEL {
        return Ok(all_used);
    }
    let Ok(rest) = u64::try_from(counters.rest) else {
        return Ok(all_used);
    };
    let used = limit.saturating_sub(rest);
    let was_refused = counters.flag == FLAG_GROW_REFUSED;
    Ok(match halt {
        Halt::Returned | Halt::Exit(0) => Outcome::ok(stdout, used),
        Halt::OutOfFuel => all_used,
        Halt::OutputTooLarge => Outcome::failed(Status::OutputTooLarge, used),
        Halt::OutOfMemory => Outcome::failed(Status::OutOfMemory, used),
        Halt::Exit(_) | Halt::Trapped if was_refused => Outcome::failed(Status::OutOfMemory, used),
        Halt::Exit(code) => Outcome::exit(code, stdout, used),
        Halt::Trapped => Outcome::failed(Status::Trap, used),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::guest::rewrite::FLAG_NOTHING;

    const LIMIT: u64 = 1_000;

    fn outcome(halt: Halt, rest: i64, flag: i32) -> Outcome {
        outcome_of(halt, Counters { rest, flag }, LIMIT, b"out").expect("the host had memory")
    }

    #[test]
    fn what_was_used_is_the_limit_without_the_rest() {
        let end = |halt| outcome(halt, 400, FLAG_NOTHING);
        assert_eq!(end(Halt::Returned), Outcome::ok(b"out", 600));
        assert_eq!(end(Halt::Exit(0)), Outcome::ok(b"out", 600));
        assert_eq!(end(Halt::Exit(7)), Outcome::exit(7, b"out", 600));
        assert_eq!(end(Halt::Trapped), Outcome::failed(Status::Trap, 600));
        let flood = Outcome::failed(Status::OutputTooLarge, 600);
        assert_eq!(end(Halt::OutputTooLarge), flood);
    }

    #[test]
    fn out_of_fuel_is_the_whole_limit_however_it_was_noticed() {
        let all = Outcome::failed(Status::OutOfFuel, LIMIT);
        assert_eq!(outcome(Halt::Trapped, -3, FLAG_OUT_OF_FUEL), all);
        assert_eq!(outcome(Halt::Trapped, 700, FLAG_OUT_OF_FUEL), all);
        assert_eq!(outcome(Halt::Trapped, i64::MIN, FLAG_GROW_REFUSED), all);
        assert_eq!(outcome(Halt::OutOfFuel, -1, FLAG_NOTHING), all);
        assert_eq!(outcome(Halt::OutOfFuel, 5, FLAG_NOTHING), all);
    }

    #[test]
    fn a_trap_or_exit_code_after_a_refused_growth_is_a_lack_of_memory() {
        let end = |halt| outcome(halt, 0, FLAG_GROW_REFUSED);
        let lack = Outcome::failed(Status::OutOfMemory, LIMIT);
        assert_eq!(end(Halt::Trapped), lack);
        assert_eq!(end(Halt::Exit(1)), lack);
        assert_eq!(end(Halt::Exit(0)), Outcome::ok(b"out", LIMIT));
        assert_eq!(end(Halt::Returned), Outcome::ok(b"out", LIMIT));
    }

    #[test]
    fn a_host_without_memory_gives_no_outcome() {
        let counters = Counters {
            rest: -1,
            flag: FLAG_HOST_REFUSED,
        };
        assert_eq!(
            outcome_of(Halt::Trapped, counters, LIMIT, b""),
            Err(HostOutOfMemory)
        );
    }
}
