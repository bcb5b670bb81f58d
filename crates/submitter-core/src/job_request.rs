//! Job requests: reads a submitter's choices (trust level, ranges, limits, seeds, args) and builds
//! the job from them.

use crate::raising::LimitKind;
use shared::ids::{DAY_MS, Digest, JobNonce, JobSeed, SourceId, SubmitterKey, UnixMs};
use shared::job::leaf::{Leaf, RangeInput, input_root};
use shared::job::split::SplitSpec;
use shared::job::whole_lines;
use shared::job::{
    ArgvMode, Input, Job, Limits, MAX_FUEL, MAX_MEMORY_PAGES, MAX_OUTPUT_BYTES, MAX_TASKS,
    MAX_TRUST, MIN_TRUST, Policy, ReuseMode,
};
use shared::source::Source;
use shared::text::number::whole_number;
use std::collections::BTreeSet;
use std::str::FromStr;

const PAGE_BYTES: u64 = 64 << 10;

/// Everything that a submitter chooses, except the input.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JobRequest {
    pub module_sha256: Digest,
    pub manifest_sha256: Digest,
    pub argv_mode: ArgvMode,
    /// In the order of the schema.
    pub args: Vec<Vec<u8>>,
    /// SHA-256 of the common file, or [`Digest::NONE`].
    pub common_sha256: Digest,
    /// Whether tasks have a file system. `common_sha256` is then the hash of the file list.
    pub files: bool,
    /// Volunteers for each task.
    pub trust: u8,
    pub policy: Policy,
    /// Whether the referee may settle a task that can reach no majority.
    pub referee_allowed: bool,
    /// Whether results are shared with other jobs. Servers take other values than
    /// [`ReuseMode::Never`] only if their status has [`REUSE`](shared::ledger::feature::REUSE).
    pub reuse: ReuseMode,
    pub limits: Limits,
    /// Seed of `random_get`.
    pub seed: JobSeed,
    /// When the job expires; 0 means 30 days after it is recorded.
    pub deadline_ms: UnixMs,
}

/// An input that was cut into tasks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tasks<'a> {
    /// Chunks of data, and the split that made them.
    Chunks(&'a [Leaf], &'a SplitSpec),
    /// Parts of a range.
    Range(RangeInput),
    /// The chunks of a version of a source.
    Source(SourceId, &'a Source),
}

impl JobRequest {
    /// Builds the job to sign. Its nonce is made from `drawn`. The result may still break a rule,
    /// which [`Job::check`] finds.
    pub fn job(&self, drawn: JobNonce, submitter_key: SubmitterKey, tasks: Tasks<'_>) -> Job {
        let nonce = match tasks {
            Tasks::Chunks(_, split) => whole_lines::nonce(drawn, split),
            Tasks::Range(_) => drawn,
            Tasks::Source(_, source) => {
                // An unknown split, from a later release, may cut lines. So it is treated like
                // `bytes`.
                let split = source.split.parse().unwrap_or(SplitSpec::Bytes { size: 1 });
                whole_lines::nonce(drawn, &split)
            }
        };
        let (input, task_count, input_root) = match tasks {
            Tasks::Chunks(leaves, _) => (
                Input::Chunks,
                u32::try_from(leaves.len()).unwrap_or(u32::MAX),
                input_root(leaves.iter().copied()),
            ),
            Tasks::Range(range) => (
                Input::Range(range),
                range.task_count().unwrap_or(0),
                input_root(range.leaves()),
            ),
            Tasks::Source(id, source) => (
                Input::Source { source: id },
                source.chunk_count,
                source.root,
            ),
        };
        Job {
            nonce,
            submitter_key,
            module_sha256: self.module_sha256,
            manifest_sha256: self.manifest_sha256,
            argv_mode: self.argv_mode,
            args: self.args.clone(),
            common_sha256: self.common_sha256,
            files: self.files,
            input,
            task_count,
            input_root,
            trust: self.trust,
            policy: self.policy.clone(),
            referee_allowed: self.referee_allowed,
            reuse: self.reuse,
            limits: self.limits,
            seed: self.seed,
            deadline_ms: self.deadline_ms,
        }
    }
}

/// Reads a trust level. The error says which levels there are.
pub fn trust(text: &str) -> Result<u8, String> {
    let level: Option<u8> = text.parse().ok();
    let is_good = |level: &u8| (MIN_TRUST..=MAX_TRUST).contains(level) && level % 2 == 1;
    level.filter(is_good).ok_or_else(|| {
        format!("the trust level is the number of volunteers asked for each task: odd, {MIN_TRUST} to {MAX_TRUST}")
    })
}

/// Range `START..END`. The end is not included.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RangeArg {
    /// First number.
    pub start: i64,
    /// First number after the range.
    pub end: i64,
}

impl FromStr for RangeArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let form = || "a range is START..END with whole numbers, such as 0..256".to_owned();
        let (start, end) = text.split_once("..").ok_or_else(form)?;
        let number = |text: &str| text.trim().parse::<i64>().map_err(|_| form());
        let (start, end) = (number(start)?, number(end)?);
        if end <= start {
            return Err(format!(
                "the range {start}..{end} is empty: END must be greater than START (END itself is not part of the range)"
            ));
        }
        Ok(Self { start, end })
    }
}

/// Selection of a job's tasks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TasksArg {
    /// Tasks that are decided but have no output.
    Failed,
    /// Tasks that have no output, whether they are decided or not.
    Missing,
    /// These tasks, ascending.
    Listed(Vec<u32>),
}

impl FromStr for TasksArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "failed" => return Ok(Self::Failed),
            "missing" => return Ok(Self::Missing),
            _ => {}
        }
        let form = || "tasks are failed, missing, or numbers such as 0,4,7-9".to_owned();
        let number = |text: &str| -> Result<u32, String> {
            let number: u32 = text.trim().parse().map_err(|_| form())?;
            if number < MAX_TASKS {
                return Ok(number);
            }
            Err(format!(
                "there is no task {number}: a job has at most {MAX_TASKS} tasks, from 0 on"
            ))
        };
        let mut tasks = BTreeSet::new();
        for part in text.split(',') {
            let (first, last) = part.split_once('-').unwrap_or((part, part));
            let (first, last) = (number(first)?, number(last)?);
            if last < first {
                return Err(form());
            }
            tasks.extend(first..=last);
        }
        Ok(Self::Listed(tasks.into_iter().collect()))
    }
}

/// An arg `NAME=VALUE`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NamedArg {
    pub name: String,
    pub value: String,
}

impl FromStr for NamedArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text.split_once('=') {
            Some((name, value)) if !name.is_empty() => Ok(Self {
                name: name.to_owned(),
                value: value.to_owned(),
            }),
            _ => Err(
                "an arg is NAME=VALUE, such as width=1024; put the arguments of a plain tool after --"
                    .into(),
            ),
        }
    }
}

/// One limit of a task, such as `fuel=2e9`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LimitArg {
    Fuel(u64),
    /// Pages of 64 KiB.
    MemoryPages(u32),
    OutputBytes(u32),
    WallMs(u32),
}

impl LimitArg {
    pub const fn kind(self) -> LimitKind {
        match self {
            Self::Fuel(_) => LimitKind::Fuel,
            Self::MemoryPages(_) => LimitKind::Memory,
            Self::OutputBytes(_) => LimitKind::Output,
            Self::WallMs(_) => LimitKind::Wall,
        }
    }
}

impl FromStr for LimitArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, value) = text
            .split_once('=')
            .ok_or("a limit is fuel=N, memory=SIZE, output=SIZE or wall=TIME")?;
        match name {
            "fuel" => count(value).map(Self::Fuel),
            "memory" => {
                let pages = size(value)?.div_ceil(PAGE_BYTES);
                let pages = u32::try_from(pages).ok();
                pages
                    .filter(|pages| (1..=MAX_MEMORY_PAGES).contains(pages))
                    .map(Self::MemoryPages)
                    .ok_or_else(|| "memory must be 64KiB to 2GiB".into())
            }
            "output" => u32::try_from(size(value)?)
                .ok()
                .filter(|bytes| *bytes <= MAX_OUTPUT_BYTES)
                .map(Self::OutputBytes)
                .ok_or_else(|| "output must be at most 64MiB".into()),
            "wall" => {
                let seconds: Option<u32> = value.strip_suffix('s').unwrap_or(value).parse().ok();
                let ms = seconds.and_then(|seconds| seconds.checked_mul(1000));
                let ms = ms.or_else(|| u32::try_from(duration_ms(value).ok()?).ok());
                ms.filter(|ms| *ms > 0)
                    .map(Self::WallMs)
                    .ok_or_else(|| "wall is a number of seconds, such as wall=120, or a time such as 30min or 6h".into())
            }
            _ => Err(format!(
                "unknown limit {name:?}; use fuel, memory, output or wall"
            )),
        }
    }
}

/// Applies the submitter's limits to those of the program. Unless the submitter names the fuel, it
/// grows with a wall-clock limit above the default, so that tasks can use their time.
pub fn limits(base: Limits, requested: &[LimitArg]) -> Limits {
    let mut limits = base;
    for limit in requested {
        match *limit {
            LimitArg::Fuel(fuel) => limits.fuel = fuel,
            LimitArg::MemoryPages(pages) => limits.memory_pages = pages,
            LimitArg::OutputBytes(bytes) => limits.output_bytes = bytes,
            LimitArg::WallMs(ms) => limits.wall_ms = ms,
        }
    }
    let names_fuel = requested
        .iter()
        .any(|limit| matches!(limit, LimitArg::Fuel(_)));
    if !names_fuel && limits.wall_ms > Limits::default().wall_ms {
        let factor = limits.wall_ms.div_ceil(base.wall_ms.max(1));
        limits.fuel = base.fuel.saturating_mul(factor.into()).min(MAX_FUEL);
    }
    limits
}

fn count(text: &str) -> Result<u64, String> {
    let fuel = whole_number(text)
        .ok_or("fuel is a whole number of at least 1, such as 2000000000 or 2e9")?;
    if fuel == 0 || fuel > MAX_FUEL {
        return Err("fuel must be 1 to 2^63 - 1".into());
    }
    Ok(fuel)
}

/// Reads a size in bytes: 65536, 64KiB, 64K, 10GiB and so on.
pub fn size(text: &str) -> Result<u64, String> {
    let form = || format!("{text:?} is not a size; write it like 65536, 64KiB or 16MiB");
    let digits = text.trim_end_matches(|char: char| char.is_ascii_alphabetic());
    let unit = text.get(digits.len()..).unwrap_or_default();
    let factor = match unit {
        "" => 1,
        "K" | "KiB" => 1 << 10,
        "M" | "MiB" => 1 << 20,
        "G" | "GiB" => 1 << 30,
        "T" | "TiB" => 1 << 40,
        _ => return Err(form()),
    };
    let number: u64 = digits.parse().map_err(|_| form())?;
    number.checked_mul(factor).ok_or_else(form)
}

/// Reads a duration, such as 30min, 6h or 7d, as milliseconds.
pub fn duration_ms(text: &str) -> Result<u64, String> {
    let form = || format!("{text:?} is not a duration; write it like 30min, 6h or 7d");
    let digits = text.trim_end_matches(|char: char| char.is_ascii_alphabetic());
    let unit = match text.get(digits.len()..).unwrap_or_default() {
        "min" => 60_000,
        "h" => 3_600_000,
        "d" => DAY_MS,
        _ => return Err(form()),
    };
    let number: u64 = digits.parse().map_err(|_| form())?;
    let duration = number.checked_mul(unit);
    duration.filter(|ms| *ms > 0).ok_or_else(form)
}

/// Reads a seed for `random_get`: 64 hex digits, or a number, which fills the last 8 bytes.
pub fn seed(text: &str) -> Result<JobSeed, String> {
    if let Ok(seed) = text.parse() {
        return Ok(seed);
    }
    let number: u64 = text
        .parse()
        .map_err(|_| "a seed is a number from 0 to 2^64 - 1 or 64 hexadecimal digits")?;
    let mut seed = [0; 32];
    if let Some(last) = seed.last_chunk_mut::<8>() {
        *last = number.to_be_bytes();
    }
    Ok(JobSeed(seed))
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ledger::fixture;

    #[test]
    fn trust_is_odd_and_3_to_15() {
        assert_eq!(trust("3"), Ok(3));
        assert_eq!(trust("15"), Ok(15));
        for bad in ["0", "1", "2", "4", "17", "-3", "x", "300"] {
            assert!(trust(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn ranges_go_forward() {
        assert_eq!("-5..10".parse(), Ok(RangeArg { start: -5, end: 10 }));
        for bad in [
            "",
            "5",
            "5..",
            "..5",
            "5..5",
            "6..5",
            "a..b",
            "0..9223372036854775808",
        ] {
            assert!(bad.parse::<RangeArg>().is_err(), "{bad}");
        }
    }

    #[test]
    fn tasks_are_the_failed_ones_or_numbers_in_any_order_each_once() {
        assert_eq!("failed".parse(), Ok(TasksArg::Failed));
        let listed = TasksArg::Listed(vec![0, 4, 7, 8, 9]);
        assert_eq!("7-9, 4,0,8".parse(), Ok(listed));
        for bad in [
            "",
            "all",
            "1,",
            "-1",
            "9-7",
            "1-2-3",
            "1048576",
            "0-4294967295",
        ] {
            assert!(bad.parse::<TasksArg>().is_err(), "{bad}");
        }
    }

    #[test]
    fn limits_have_units_and_bounds() {
        assert_eq!("fuel=2e9".parse(), Ok(LimitArg::Fuel(2_000_000_000)));
        assert_eq!("memory=64MiB".parse(), Ok(LimitArg::MemoryPages(1024)));
        assert_eq!("memory=1".parse(), Ok(LimitArg::MemoryPages(1)));
        assert_eq!("output=16M".parse(), Ok(LimitArg::OutputBytes(16 << 20)));
        assert_eq!("wall=120".parse(), Ok(LimitArg::WallMs(120_000)));
        assert_eq!("wall=6h".parse(), Ok(LimitArg::WallMs(21_600_000)));
        assert_eq!("memory=2GiB".parse(), Ok(LimitArg::MemoryPages(32_768)));
        assert_eq!("wall=5s".parse(), Ok(LimitArg::WallMs(5000)));
        for bad in [
            "fuel",
            "fuel=0",
            "fuel=-1",
            "fuel=1e30",
            "fuel=1e19",
            "memory=2049MiB",
            "memory=0",
            "memory=1kb",
            "output=65MiB",
            "wall=0",
            "wall=x",
            "time=1",
        ] {
            assert!(bad.parse::<LimitArg>().is_err(), "{bad}");
        }
    }

    #[test]
    fn fuel_grows_with_a_long_wall_limit_unless_it_is_named() {
        let base = Limits::default();
        let hour = LimitArg::WallMs(3_600_000);
        assert_eq!(limits(base, &[hour]).fuel, 30 * base.fuel);
        assert_eq!(limits(base, &[LimitArg::Fuel(7), hour]).fuel, 7);
        assert_eq!(limits(base, &[LimitArg::WallMs(1000)]).fuel, base.fuel);
    }

    #[test]
    fn a_size_is_in_bytes_or_has_a_unit() {
        assert_eq!(size("5000"), Ok(5000));
        assert_eq!(size("64K"), Ok(64 << 10));
        assert_eq!(size("10GiB"), Ok(10 << 30));
        for bad in ["", "-1", "10GB", "10 GiB", "GiB", "many", "99999999999G"] {
            assert!(size(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_duration_has_a_unit() {
        assert_eq!(duration_ms("30min"), Ok(1_800_000));
        assert_eq!(duration_ms("6h"), Ok(21_600_000));
        assert_eq!(duration_ms("7d"), Ok(604_800_000));
        for bad in ["", "7", "d", "0d", "-1d", "7m", "9999999999999d"] {
            assert!(duration_ms(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_job_over_a_source_has_the_tasks_of_the_version() {
        let request = JobRequest {
            module_sha256: Digest::NONE,
            manifest_sha256: Digest::NONE,
            argv_mode: ArgvMode::Staged,
            args: Vec::new(),
            common_sha256: Digest::NONE,
            files: false,
            trust: MIN_TRUST,
            policy: Policy::Balanced,
            referee_allowed: false,
            reuse: ReuseMode::Full,
            limits: Limits::default(),
            seed: JobSeed([0; 32]),
            deadline_ms: UnixMs(7),
        };
        let source = fixture::source(2);
        let id = source.id(fixture::chain());
        let key = fixture::submitter().submitter_key();
        let drawn = JobNonce([1; 16]);
        let job = request.job(drawn, key, Tasks::Source(id, &source));
        assert_eq!(job.input, Input::Source { source: id });
        assert_eq!((job.task_count, job.input_root), (4, source.root));
        assert_eq!(job.deadline_ms, UnixMs(7));
        assert_ne!(job.nonce, drawn, "it says that the chunks have whole lines");
    }

    #[test]
    fn a_seed_is_a_number_or_32_bytes() {
        let mut one = [0; 32];
        one[31] = 1;
        assert_eq!(seed("1"), Ok(JobSeed(one)));
        assert_eq!(seed(&"ab".repeat(32)), Ok(JobSeed([0xab; 32])));
        assert!(seed("x").is_err());
        assert!(seed("").is_err());
    }

    #[test]
    fn an_arg_has_a_name_and_may_have_an_empty_value() {
        let arg = |name: &str, value: &str| NamedArg {
            name: name.into(),
            value: value.into(),
        };
        assert_eq!("a=b=c".parse(), Ok(arg("a", "b=c")));
        assert_eq!("a=".parse(), Ok(arg("a", "")));
        assert!("a".parse::<NamedArg>().is_err());
        assert!("=a".parse::<NamedArg>().is_err());
    }
}
