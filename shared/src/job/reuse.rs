//! Reuse: which jobs can take results of earlier ones, and random numbers that follow the input
//! (LEDGER.md section 2, Reuse).

use super::{Input, Job, Limits};
use crate::crypto::codec::{Canonical as _, DecodeError};
use crate::ids::{Digest, JobNonce, JobSeed, UnixMs};
use crate::ledger::feature;
use serde::{Deserialize, Serialize};

const FLAG_BY_INPUT: u16 = 2;
const FLAG_TAKES: u16 = 4;

/// Whether results are shared with other jobs of the submitter.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReuseMode {
    /// Random numbers follow the number of the task, so its result is good for this job only.
    #[default]
    Never,
    /// Random numbers follow the input, so later jobs can take the results. The job itself computes
    /// every task.
    Fresh,
    /// Tasks also take results of earlier jobs.
    Full,
}

impl ReuseMode {
    /// What a job has on a ledger with these features. `fresh` jobs take no earlier results.
    pub fn on(ledger_features: &[String], fresh: bool) -> Self {
        let knows = ledger_features.iter().any(|one| one == feature::REUSE);
        match (knows, fresh) {
            (false, _) => Self::Never,
            (true, true) => Self::Fresh,
            (true, false) => Self::Full,
        }
    }

    /// The bits of a job's flags that belong to it.
    pub(super) const FLAGS: u16 = FLAG_BY_INPUT | FLAG_TAKES;

    pub(super) const fn flags(self) -> u16 {
        match self {
            Self::Never => 0,
            Self::Fresh => FLAG_BY_INPUT,
            Self::Full => Self::FLAGS,
        }
    }

    pub(super) fn from_flags(flags: u16) -> Result<Self, DecodeError> {
        match flags & Self::FLAGS {
            0 => Ok(Self::Never),
            FLAG_BY_INPUT => Ok(Self::Fresh),
            Self::FLAGS => Ok(Self::Full),
            _ => Err(DecodeError::value(
                "flags",
                flags,
                "bit 2 is set only with bit 1",
            )),
        }
    }

    /// The value for a job that runs tasks again. Such a job computes all of them.
    #[must_use]
    pub const fn of_rerun(self) -> Self {
        match self {
            Self::Never => Self::Never,
            Self::Fresh | Self::Full => Self::Fresh,
        }
    }
}

/// Why a task was computed and has not taken the result of an earlier job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum NotReused {
    /// No earlier job of the submitter had this input.
    NewInput,
    /// One of the jobs does not share its results, or only runs tasks of another job again.
    NotShared,
    /// The program or its version differs.
    Program,
    Args,
    CommonFile,
    /// The seed of the random numbers differs.
    Seed,
    /// The memory limit differs. A program sees it, and may then print something else.
    Memory,
    /// Volunteers were chosen in another way.
    Policy,
    /// Only one of the jobs lets the referee settle disputes.
    Referee,
    /// The trust level is higher than it was.
    Trust,
    /// The fuel limit is lower than it was.
    Fuel,
    /// The limit of the output is lower than it was.
    Output,
    /// The earlier job has no good answer.
    Failed,
    /// The referee has contradicted the earlier answer.
    Void,
    /// The earlier output is deleted.
    OutputDeleted,
    /// The result was there. It is computed again to check it.
    Audited,
    /// A reason that this version does not know.
    #[serde(other)]
    Unknown,
}

impl NotReused {
    /// Text for people.
    pub const fn words(self) -> &'static str {
        match self {
            Self::NewInput => "new input",
            Self::NotShared => "results are not shared",
            Self::Program => "other program or version",
            Self::Args => "other arguments",
            Self::CommonFile => "other common file",
            Self::Seed => "other seed",
            Self::Memory => "other memory limit",
            Self::Policy => "other choice of volunteers",
            Self::Referee => "other use of the referee",
            Self::Trust => "higher trust level",
            Self::Fuel => "lower fuel limit",
            Self::Output => "lower output limit",
            Self::Failed => "it failed before",
            Self::Void => "the earlier result was wrong",
            Self::OutputDeleted => "the earlier output is deleted",
            Self::Audited => "checked again",
            Self::Unknown => "a reason that this version does not know",
        }
    }
}

impl Job {
    /// Why this job cannot take results of `earlier`, whatever their inputs are. `None` if it can.
    pub fn difference(&self, earlier: &Self) -> Option<NotReused> {
        let is_rerun = |job: &Self| matches!(job.input, Input::Subset { .. });
        let is_shared = self.submitter_key == earlier.submitter_key
            && self.reuse == ReuseMode::Full
            && earlier.reuse != ReuseMode::Never
            && !is_rerun(self)
            && !is_rerun(earlier);
        let program = |job: &Self| (job.module_sha256, job.manifest_sha256, job.argv_mode);
        let (ours, theirs) = (&self.limits, &earlier.limits);
        let rules = [
            (NotReused::NotShared, is_shared),
            (NotReused::Program, program(self) == program(earlier)),
            (NotReused::Args, self.args == earlier.args),
            (
                NotReused::CommonFile,
                (self.common_sha256, self.files) == (earlier.common_sha256, earlier.files),
            ),
            (NotReused::Seed, self.seed == earlier.seed),
            (NotReused::Memory, ours.memory_pages == theirs.memory_pages),
            (NotReused::Policy, self.policy == earlier.policy),
            (
                NotReused::Referee,
                self.referee_allowed == earlier.referee_allowed,
            ),
            (NotReused::Trust, self.trust <= earlier.trust),
            (NotReused::Fuel, ours.fuel >= theirs.fuel),
            (NotReused::Output, ours.output_bytes >= theirs.output_bytes),
        ];
        let broken = rules.into_iter().find(|(_, holds)| !holds);
        broken.map(|(why, _)| why)
    }

    /// Number under which results are kept for later jobs. Jobs that can take each other's results
    /// have the same one. Others can have it too, as submitters can search for such jobs. So
    /// [`difference`](Self::difference) or [`computes_as`](Self::computes_as) decides. `None` if no
    /// job can take the results.
    pub fn computation(&self) -> Option<i64> {
        let mut bytes = Vec::new();
        self.computed()?.encode_fields(&mut bytes);
        let hash = Digest::of(&bytes).0;
        hash.first_chunk().map(|first| i64::from_be_bytes(*first))
    }

    /// Whether the tasks of both jobs end in the same way for equal inputs, as long as they keep
    /// within the limits of both.
    pub fn computes_as(&self, other: &Self) -> bool {
        let computed = self.computed();
        computed.is_some() && computed == other.computed()
    }

    /// The job without what does not change its results. `None` if no job can take them.
    fn computed(&self) -> Option<Self> {
        if self.reuse == ReuseMode::Never || matches!(self.input, Input::Subset { .. }) {
            return None;
        }
        Some(Self {
            nonce: JobNonce([0; 16]),
            input: Input::Chunks,
            task_count: 0,
            input_root: Digest::NONE,
            trust: 0,
            reuse: ReuseMode::Fresh,
            limits: Limits {
                fuel: 0,
                memory_pages: self.limits.memory_pages,
                output_bytes: 0,
                wall_ms: 0,
            },
            deadline_ms: UnixMs(0),
            ..self.clone()
        })
    }

    /// Seed and task number with which a map draws random numbers. `number` is that of the task, or
    /// for a job that runs tasks again, that of the parent's task.
    pub fn randomness(&self, number: u32, input_sha256: Digest) -> (JobSeed, u32) {
        match self.reuse {
            ReuseMode::Never => (self.seed, number),
            ReuseMode::Fresh | ReuseMode::Full => (seed_for_input(self.seed, input_sha256), 0),
        }
    }
}

/// Seed of a map whose random numbers follow its input (GUEST.md section 2). Its task number is 0.
pub fn seed_for_input(seed: JobSeed, input_sha256: Digest) -> JobSeed {
    let parts = [&b"manyhands/rand/2"[..], &seed.0, &input_sha256.0];
    JobSeed(Digest::of(&parts.concat()).0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{JobId, SubmitterKey};
    use crate::job::tests::job;
    use crate::job::{ArgvMode, Policy, PolicyProgram};

    fn with(change: impl FnOnce(&mut Job)) -> Job {
        let mut job = Job {
            reuse: ReuseMode::Full,
            trust: 5,
            ..job()
        };
        change(&mut job);
        job
    }

    /// Makes one field of a job differ.
    type Change = fn(&mut Job);

    #[test]
    fn results_are_taken_only_if_the_job_would_compute_the_same() {
        let changes: [(NotReused, Change); 15] = [
            (NotReused::NotShared, |job| {
                job.submitter_key = SubmitterKey([7; 32]);
            }),
            (NotReused::NotShared, |job| {
                job.input = Input::Subset {
                    parent: JobId([7; 32]),
                };
            }),
            (NotReused::Program, |job| job.module_sha256 = Digest::NONE),
            (NotReused::Program, |job| job.manifest_sha256 = Digest::NONE),
            (NotReused::Program, |job| job.argv_mode = ArgvMode::Plain),
            (NotReused::Args, |job| job.args.clear()),
            (NotReused::CommonFile, |job| {
                job.common_sha256 = Digest::of(b"file");
            }),
            (NotReused::CommonFile, |job| job.files = true),
            (NotReused::Seed, |job| job.seed = JobSeed([9; 32])),
            (NotReused::Memory, |job| job.limits.memory_pages += 1),
            (NotReused::Policy, |job| job.policy = Policy::Proven),
            (NotReused::Referee, |job| job.referee_allowed = false),
            (NotReused::Trust, |job| job.trust = 7),
            (NotReused::Fuel, |job| job.limits.fuel -= 1),
            (NotReused::Output, |job| job.limits.output_bytes -= 1),
        ];
        let earlier = with(|job| job.reuse = ReuseMode::Fresh);
        for (why, change) in changes {
            assert_eq!(with(change).difference(&earlier), Some(why));
        }
        let easier = with(|job| {
            job.trust = 3;
            job.limits.fuel += 1;
            job.limits.output_bytes += 1;
            job.limits.wall_ms += 1;
            job.nonce.0[0] ^= 1;
            job.deadline_ms = UnixMs(5);
        });
        assert_eq!(easier.difference(&earlier), None);
        assert_eq!(easier.computation(), earlier.computation());
        assert!(easier.computes_as(&earlier) && earlier.computes_as(&easier));
        assert!(!with(|job| job.args.clear()).computes_as(&earlier));
    }

    #[test]
    fn results_are_taken_only_under_the_same_policy_program() {
        let under = |module: u8, manifest: u8| {
            let program = PolicyProgram {
                module_sha256: Digest([module; 32]),
                manifest_sha256: Digest([manifest; 32]),
            };
            with(|job| job.policy = Policy::Program(program))
        };
        let earlier = under(1, 1);
        assert_eq!(under(1, 1).difference(&earlier), None);
        for other in [under(2, 1), under(1, 2), with(|_| {})] {
            assert_eq!(other.difference(&earlier), Some(NotReused::Policy));
            assert_ne!(other.computation(), earlier.computation());
        }
    }

    #[test]
    fn jobs_without_shared_results_take_and_give_none() {
        let with = |reuse| with(|job| job.reuse = reuse);
        let takes = |job, earlier| with(job).difference(&with(earlier)).is_none();
        assert!(
            takes(ReuseMode::Full, ReuseMode::Full) && takes(ReuseMode::Full, ReuseMode::Fresh)
        );
        assert!(
            !takes(ReuseMode::Fresh, ReuseMode::Full) && !takes(ReuseMode::Full, ReuseMode::Never)
        );
        assert_eq!(with(ReuseMode::Never).computation(), None);
        assert!(!with(ReuseMode::Never).computes_as(&with(ReuseMode::Never)));
    }

    #[test]
    fn a_released_server_gets_jobs_that_it_knows() {
        let features = [feature::SOURCES, feature::REUSE].map(str::to_owned);
        assert_eq!(ReuseMode::on(&features[..1], false), ReuseMode::Never);
        assert_eq!(ReuseMode::on(&features, false), ReuseMode::Full);
        assert_eq!(ReuseMode::on(&features, true), ReuseMode::Fresh);
    }

    #[test]
    fn random_numbers_follow_the_input_if_results_are_shared() {
        let input = Digest::of(b"input");
        let never = with(|job| job.reuse = ReuseMode::Never);
        assert_eq!(never.randomness(7, input), (never.seed, 7));
        let shared = with(|_| {});
        let (seed, task) = shared.randomness(7, input);
        assert_eq!((seed, task), shared.randomness(8, input));
        assert_eq!((seed, task), (seed_for_input(shared.seed, input), 0));
        assert_ne!(seed, shared.randomness(7, Digest::NONE).0);
    }
}
