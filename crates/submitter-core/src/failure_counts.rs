//! Why tasks have no output, counted by the limit that was too low.

use crate::raising::{self, LimitKind};
use serde::{Deserialize, Serialize};
use shared::api::status::ServerLimits;
use shared::job::Limits;
use shared::job::results::TaskFate;

/// Counts why tasks have no output, so that users learn which limits were too low.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailureCounts {
    /// Tasks that ran out of fuel.
    pub fuel: u32,
    /// Tasks that needed more memory.
    pub memory: u32,
    /// Tasks that wrote too much output.
    pub output: u32,
    /// Tasks that too many volunteers were unable to run, mostly because they took too long.
    pub unable: u32,
    /// Tasks that no higher limit helps: exit codes, traps, no majority.
    pub other: u32,
}

impl FailureCounts {
    pub fn of<P>(tasks: &[TaskFate<P>]) -> Self {
        let mut counts = Self::default();
        for fate in tasks {
            let slot = match LimitKind::passed_by(fate) {
                Some(LimitKind::Fuel) => &mut counts.fuel,
                Some(LimitKind::Memory) => &mut counts.memory,
                Some(LimitKind::Output) => &mut counts.output,
                Some(LimitKind::Wall) => &mut counts.unable,
                None if matches!(fate, TaskFate::Open | TaskFate::Ok(_)) => continue,
                None => &mut counts.other,
            };
            *slot = slot.saturating_add(1);
        }
        counts
    }

    /// The next limits to try for these tasks.
    pub fn raise(&self, limits: Limits, offered: &ServerLimits) -> Limits {
        raising::raise(limits, &self.limits().collect::<Vec<_>>(), offered)
    }

    /// The limits that were too low.
    pub fn limits(&self) -> impl Iterator<Item = LimitKind> {
        let counts = [self.fuel, self.memory, self.output, self.unable];
        let kinds = LimitKind::ALL.into_iter().zip(counts);
        kinds.filter_map(|(kind, count)| (count > 0).then_some(kind))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::job::subset::failed;
    use shared::vote::fail::FailReason;
    use shared::vote::outcome::{Outcome, Status};

    #[test]
    fn what_was_lacking_is_counted_by_limit() {
        let bad = |status| TaskFate::<()>::NotOk(Outcome::failed(status, 0));
        let tasks = [
            TaskFate::Ok(()),
            TaskFate::Open,
            bad(Status::OutOfFuel),
            bad(Status::OutOfMemory),
            bad(Status::OutOfMemory),
            bad(Status::OutputTooLarge),
            bad(Status::Trap),
            TaskFate::Failed(FailReason::Unable),
            TaskFate::Failed(FailReason::NoMajority),
        ];
        let expected = FailureCounts {
            fuel: 1,
            memory: 2,
            output: 1,
            unable: 1,
            other: 2,
        };
        assert_eq!(FailureCounts::of(&tasks), expected);
        assert_eq!(failed(&tasks), [2, 3, 4, 5, 6, 7, 8]);
    }

    #[test]
    fn only_what_was_lacking_is_raised_and_never_above_what_is_offered() {
        let offered = ServerLimits::default();
        let low = Limits {
            fuel: 1_000,
            memory_pages: 1_024,
            output_bytes: 1_024,
            wall_ms: 5_000,
        };
        let lacking = FailureCounts {
            fuel: 1,
            output: 2,
            other: 3,
            ..FailureCounts::default()
        };
        let raised = Limits {
            fuel: 10_000,
            output_bytes: 16 << 20,
            ..low
        };
        assert_eq!(lacking.raise(low, &offered), raised);

        let lacking = FailureCounts {
            memory: 1,
            unable: 1,
            ..FailureCounts::default()
        };
        let raised = Limits {
            memory_pages: 2_048,
            wall_ms: 120_000,
            ..low
        };
        assert_eq!(lacking.raise(low, &offered), raised);

        let highest = Limits {
            memory_pages: offered.memory_pages,
            ..low
        };
        assert_eq!(lacking.raise(highest, &offered).memory_pages, 32_768);
    }
}
