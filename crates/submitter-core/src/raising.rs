//! Raises the limits that tasks have passed: by how much, and which rerun a waiting client posts.
//!
//! The next rerun follows from the signed jobs and their results alone. So a restarted client
//! continues where it was, and two clients that see the same results post the same job.

#[cfg(test)]
mod tests;

use crate::job_request::{self, LimitArg};
use shared::api::status::ServerLimits;
use shared::ids::JobId;
use shared::job::results::TaskFate;
use shared::job::subset;
use shared::job::{Input, Job, Limits, MAX_FUEL};
use shared::text::size_words;
use shared::vote::fail::FailReason;
use shared::vote::outcome::Status;
use std::collections::BTreeMap;

/// Automatic reruns stop at this multiple of the program's limit.
const CEILING_FACTOR: u64 = 10;

/// One of the [`Limits`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LimitKind {
    Fuel,
    Memory,
    Output,
    Wall,
}

impl LimitKind {
    pub const ALL: [Self; 4] = [Self::Fuel, Self::Memory, Self::Output, Self::Wall];

    /// As in `--limit`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Fuel => "fuel",
            Self::Memory => "memory",
            Self::Output => "output",
            Self::Wall => "wall",
        }
    }

    pub fn from_name(name: &str) -> Result<Self, &'static str> {
        let found = Self::ALL.into_iter().find(|kind| kind.name() == name);
        found.ok_or("use fuel, memory, output or wall")
    }

    /// The limit that a task has passed. Volunteers who are unable have mostly run out of time.
    pub const fn passed_by<P>(fate: &TaskFate<P>) -> Option<Self> {
        match fate {
            TaskFate::NotOk(outcome) => match outcome.status {
                Status::OutOfFuel => Some(Self::Fuel),
                Status::OutOfMemory => Some(Self::Memory),
                Status::OutputTooLarge => Some(Self::Output),
                Status::Ok | Status::Exit | Status::Trap => None,
            },
            TaskFate::Failed(FailReason::Unable) => Some(Self::Wall),
            TaskFate::Failed(FailReason::NoMajority) | TaskFate::Open | TaskFate::Ok(_) => None,
        }
    }

    /// Its value as `--limit` takes it.
    pub fn text(self, limits: Limits) -> String {
        match (self, self.of(limits)) {
            (Self::Fuel, fuel) => fuel.to_string(),
            (Self::Memory, pages) => size_words::exact(pages << 16),
            (Self::Output, bytes) => size_words::exact(bytes),
            (Self::Wall, ms) if ms.is_multiple_of(60_000) => format!("{}min", ms / 60_000),
            (Self::Wall, ms) => format!("{}s", ms.div_ceil(1000)),
        }
    }

    fn of(self, limits: Limits) -> u64 {
        match self {
            Self::Fuel => limits.fuel,
            Self::Memory => limits.memory_pages.into(),
            Self::Output => limits.output_bytes.into(),
            Self::Wall => limits.wall_ms.into(),
        }
    }

    fn maximum(self, offered: &ServerLimits) -> u64 {
        match self {
            Self::Fuel => MAX_FUEL,
            Self::Memory => offered.memory_pages.into(),
            Self::Output => offered.output_bytes.into(),
            Self::Wall => offered.wall_ms.into(),
        }
    }

    /// Whether the server allows no more than `limits` give.
    pub fn is_highest(self, limits: Limits, offered: &ServerLimits) -> bool {
        self.of(limits) >= self.maximum(offered)
    }
}

/// The next limits to try for tasks that have `passed` some of `limits`, within the server's.
///
/// Unused output costs nothing. Memory grows in small steps, because each excludes volunteers. Fuel
/// and time grow together and in a large step, because each failed try uses all of them.
pub fn raise(limits: Limits, passed: &[LimitKind], offered: &ServerLimits) -> Limits {
    let (usual, mut wanted) = (Limits::default(), limits);
    let longer = limits.wall_ms.saturating_mul(10).max(usual.wall_ms);
    if passed.contains(&LimitKind::Fuel) {
        wanted.fuel = limits.fuel.saturating_mul(10);
        let needed_ms = wanted.fuel / (usual.fuel / u64::from(usual.wall_ms));
        wanted.wall_ms = narrow(needed_ms).clamp(limits.wall_ms, longer);
    }
    if passed.contains(&LimitKind::Wall) {
        let is_short = limits.wall_ms < usual.wall_ms;
        wanted.wall_ms = if is_short { usual.wall_ms } else { longer };
        wanted.fuel = wanted
            .fuel
            .max(fuel_for_time(limits, wanted.wall_ms.min(offered.wall_ms)));
    }
    if passed.contains(&LimitKind::Memory) {
        wanted.memory_pages = limits.memory_pages.saturating_mul(2);
    }
    if passed.contains(&LimitKind::Output) {
        wanted.output_bytes = u32::MAX;
    }
    limits_with(|kind| kind.of(wanted).min(kind.maximum(offered)))
}

/// The names and values of `--limit` that turn `base` into `limits`.
pub fn options(base: Limits, limits: Limits) -> BTreeMap<&'static str, String> {
    let changed = LimitKind::ALL
        .into_iter()
        .filter(|kind| is_changed(*kind, base, limits));
    changed
        .map(|kind| (kind.name(), kind.text(limits)))
        .collect()
}

/// Whether a waiting client has posted this job by itself. Other reruns draw their nonce.
pub fn is_automatic(job: &Job, parent: &Job) -> bool {
    matches!(job.input, Input::Subset { .. }) && job.nonce == parent.nonce
}

/// A task whose last run has passed a limit.
#[derive(Debug, Clone, Copy)]
pub struct Overrun {
    pub task: u32,
    pub kind: LimitKind,
    /// The limits of that run.
    pub limits: Limits,
}

/// A job and its reruns, with the tasks that still fail because of a limit.
#[derive(Debug)]
pub struct Overruns<'a> {
    parent: &'a Job,
    reruns: Vec<(&'a Job, &'a [u32])>,
    tasks: Vec<Overrun>,
}

/// A subset job to post.
#[derive(Debug)]
pub struct Rerun {
    pub job: Job,
    pub tasks: Vec<u32>,
    /// Set if the job tries new limits on this one task.
    pub probe: Option<Overrun>,
}

impl<'a> Overruns<'a> {
    /// `reruns` come oldest first, with their tasks. `fates` are the merged results.
    pub fn new<P>(
        parent: &'a Job,
        reruns: Vec<(&'a Job, &'a [u32])>,
        fates: &[TaskFate<P>],
    ) -> Self {
        let tasks = fates.iter().zip(0..).filter_map(|(fate, task)| {
            let kind = LimitKind::passed_by(fate)?;
            let limits = last_run(&reruns, &[task]).unwrap_or(parent).limits;
            Some(Overrun { task, kind, limits })
        });
        let tasks = tasks.collect();
        Self {
            parent,
            reruns,
            tasks,
        }
    }

    /// For each limit, the first task that has failed with its highest value.
    pub fn worst(&self) -> Vec<Overrun> {
        let worst = LimitKind::ALL.into_iter().filter_map(|kind| {
            let tasks = self.tasks.iter().rev().filter(|one| one.kind == kind);
            tasks.max_by_key(|one| kind.of(one.limits)).copied()
        });
        worst.collect()
    }

    /// How far automatic reruns may go. It is 0 for the limits that the user has set: those that
    /// are `kept`, and those that differ from the program's `defaults` in a job of the user.
    pub fn ceiling(&self, defaults: Limits, kept: &[LimitKind], offered: &ServerLimits) -> Limits {
        limits_with(|kind| {
            let mut own = self.jobs().filter(|job| !is_automatic(job, self.parent));
            if kept.contains(&kind) || own.any(|job| is_changed(kind, defaults, job.limits)) {
                return 0;
            }
            kind.of(defaults)
                .saturating_mul(CEILING_FACTOR)
                .min(kind.maximum(offered))
        })
    }

    /// The tasks that a rerun may still help. Once a task has had the ceiling of a limit and can
    /// get no further, the others are not tried. While a rerun `is_running`, that is still open.
    pub fn pending(&self, ceiling: Limits, is_running: bool) -> impl Iterator<Item = Overrun> {
        let reaches = |kind: LimitKind, limits| kind.of(limits) >= kind.of(ceiling);
        let mut open = LimitKind::ALL.to_vec();
        open.retain(|kind| !reaches(*kind, self.parent.limits));
        for one in &self.tasks {
            if !is_running && reaches(one.kind, one.limits) {
                open.retain(|kind| !reaches(*kind, one.limits));
            }
        }
        self.tasks
            .iter()
            .copied()
            .filter(move |one| open.contains(&one.kind))
    }

    /// The rerun to post for the job `id` when all earlier ones are decided.
    pub fn next_rerun(&self, id: JobId, ceiling: Limits, offered: &ServerLimits) -> Option<Rerun> {
        let pending: Vec<_> = self.pending(ceiling, false).collect();
        let tried = highest(&self.jobs().map(|job| job.limits).collect::<Vec<_>>());
        let probe = pending
            .iter()
            .copied()
            .find(|one| one.kind.of(one.limits) == one.kind.of(tried));
        let (tasks, wanted) = match probe {
            Some(one) => (vec![one.task], raise(tried, &[one.kind], offered)),
            None if pending.is_empty() => return None,
            None => (pending.iter().map(|one| one.task).collect(), tried),
        };
        // The user may have rerun these tasks with another policy, trust level or limit.
        let last = last_run(&self.reruns, &tasks).unwrap_or(self.parent);
        let limits = limits_with(|kind| {
            kind.of(wanted)
                .min(kind.of(ceiling))
                .max(kind.of(last.limits))
        });
        let mut job = subset::again(last, id, &tasks, limits, self.parent.nonce);
        job.deadline_ms = last.deadline_ms;
        Some(Rerun { job, tasks, probe })
    }

    fn jobs(&self) -> impl Iterator<Item = &'a Job> {
        std::iter::once(self.parent).chain(self.reruns.iter().map(|(job, _)| *job))
    }
}

/// The highest value of each limit.
pub fn highest(all: &[Limits]) -> Limits {
    limits_with(|kind| all.iter().map(|limits| kind.of(*limits)).max().unwrap_or(0))
}

/// The newest rerun that has all of these tasks.
fn last_run<'a>(reruns: &[(&'a Job, &[u32])], tasks: &[u32]) -> Option<&'a Job> {
    let has_all = |own: &[u32]| tasks.iter().all(|task| own.binary_search(task).is_ok());
    reruns
        .iter()
        .rfind(|(_, own)| has_all(own))
        .map(|(job, _)| *job)
}

/// Fuel that only follows the time counts as unchanged.
fn is_changed(kind: LimitKind, base: Limits, limits: Limits) -> bool {
    let fuel = fuel_for_time(base, limits.wall_ms);
    kind.of(limits) != kind.of(Limits { fuel, ..base })
}

fn fuel_for_time(base: Limits, wall_ms: u32) -> u64 {
    job_request::limits(base, &[LimitArg::WallMs(wall_ms)]).fuel
}

fn limits_with(value: impl Fn(LimitKind) -> u64) -> Limits {
    Limits {
        fuel: value(LimitKind::Fuel),
        memory_pages: narrow(value(LimitKind::Memory)),
        output_bytes: narrow(value(LimitKind::Output)),
        wall_ms: narrow(value(LimitKind::Wall)),
    }
}

fn narrow(value: u64) -> u32 {
    u32::try_from(value).unwrap_or(u32::MAX)
}
