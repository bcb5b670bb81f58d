//! Measured speed of programs, from accepted tasks of the newest jobs since this coordinator
//! started.

use shared::api::programs::ProgramSpeed;
use shared::ids::{Digest, JobId};
use std::collections::VecDeque;

/// Maximum number of remembered jobs.
const MAX_JOBS: usize = 256;
/// Number of a program's newest jobs that its speed is computed from.
const JOBS_OF_PROGRAM: usize = 8;
/// Lowest speed that is believed, a hundredth of the usual one. Even interpreters are faster. A job
/// seems slower if its tasks are so short that their time is mostly that of the network, or if liars
/// have claimed to use almost no fuel.
const MIN_FUEL_PER_MS: u64 = 40_000;

/// Total work of a job's accepted tasks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Work {
    /// Fuel that they used.
    pub(super) fuel: u64,
    /// Bytes of their inputs, or numbers of their ranges.
    pub(super) parts: u64,
}

impl Work {
    /// Adds one task.
    pub(super) const fn add(&mut self, fuel: u64, parts: u64) {
        self.fuel = self.fuel.saturating_add(fuel);
        self.parts = self.parts.saturating_add(parts);
    }

    fn fuel_per_1024(self) -> u64 {
        let fuel = u128::from(self.fuel) * 1024 / u128::from(self.parts.max(1));
        u64::try_from(fuel).unwrap_or(u64::MAX)
    }
}

/// Measurements of one job.
#[derive(Debug)]
struct Measured {
    module: Digest,
    job: JobId,
    work: Work,
    fuel_per_ms: u64,
}

/// The newest jobs, oldest first.
#[derive(Debug, Default)]
pub(super) struct Speeds(VecDeque<Measured>);

impl Speeds {
    /// Adds the measurements of a job, or replaces its earlier ones.
    pub(super) fn learn(&mut self, module: Digest, job: JobId, work: Work, fuel_per_ms: u64) {
        let measured = Measured {
            module,
            job,
            work,
            fuel_per_ms,
        };
        if let Some(known) = self.0.iter_mut().rev().find(|known| known.job == job) {
            *known = measured;
            return;
        }
        if self.0.len() == MAX_JOBS {
            self.0.pop_front();
        }
        self.0.push_back(measured);
    }

    /// Speed of a program; `None` until one of its jobs was measured.
    pub(super) fn of(&self, module: &Digest) -> Option<ProgramSpeed> {
        let jobs = self.0.iter().rev().filter(|known| known.module == *module);
        let mut jobs = jobs.take(JOBS_OF_PROGRAM);
        let newest = jobs.next()?;
        let fuel = newest.work.fuel_per_1024();
        let range = jobs.fold([fuel; 2], |[least, most], job| {
            let fuel = job.work.fuel_per_1024();
            [least.min(fuel), most.max(fuel)]
        });
        Some(ProgramSpeed {
            fuel_per_second: newest.fuel_per_ms.max(MIN_FUEL_PER_MS).saturating_mul(1000),
            fuel_per_1024: range,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_is_as_fast_as_in_its_newest_job_and_its_work_a_range_over_the_last_ones() {
        let (one, other) = (Digest([1; 32]), Digest([2; 32]));
        let mut speeds = Speeds::default();
        let mut ran = |module, job, fuel, parts, fuel_per_ms| {
            speeds.learn(module, JobId([job; 32]), Work { fuel, parts }, fuel_per_ms);
            speeds.of(&one)
        };
        assert_eq!(ran(other, 1, 7, 7, 7), None);
        assert!(ran(one, 2, 1, 1, 1).is_some());
        let speed = |fuel_per_second, fuel_per_1024| {
            Some(ProgramSpeed {
                fuel_per_second,
                fuel_per_1024,
            })
        };
        // Newer measurements of a job replace the older ones.
        assert_eq!(
            ran(one, 2, 300, 1024, 500_000),
            speed(500_000_000, [300, 300])
        );
        assert_eq!(
            ran(one, 3, 200, 2048, 600_000),
            speed(600_000_000, [100, 300])
        );
        for job in 4..11 {
            ran(one, job, 200, 1024, 600_000);
        }
        assert_eq!(
            ran(one, 11, 200, 1024, 600_000),
            speed(600_000_000, [200, 200])
        );
    }

    #[test]
    fn a_job_that_claims_almost_no_fuel_does_not_make_its_program_seem_to_take_hours() {
        let module = Digest([1; 32]);
        let mut speeds = Speeds::default();
        speeds.learn(module, JobId([1; 32]), Work { fuel: 1, parts: 20 }, 1);

        // About the fuel of a JavaScript function on a table of two rows.
        let seconds = 30_000_000 / speeds.of(&module).unwrap().fuel_per_second;
        assert_eq!(seconds, 0);
    }

    #[test]
    fn only_so_many_jobs_are_remembered() {
        let mut speeds = Speeds::default();
        for job in 0..300_u32 {
            let mut id = [0; 32];
            id[..4].copy_from_slice(&job.to_be_bytes());
            let module = Digest([u8::from(job > 0); 32]);
            speeds.learn(module, JobId(id), Work::default(), 1);
        }
        assert_eq!(speeds.0.len(), MAX_JOBS);
        assert_eq!(speeds.of(&Digest([0; 32])), None);
    }
}
