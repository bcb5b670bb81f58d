//! How long a new job takes, on volunteers and on this machine, and which size of tasks is better.

use super::trial::TrialReport;
use crate::coordinator_args::Session;
use crate::print::size;
use indicatif::HumanDuration;
use shared::api::programs::ProgramView;
use shared::job::split::SplitSpec;
use shared::job::{Limits, Policy};
use shared::text::plural::counted;
use shared::vote::trust_odds::usual_runs;
use std::time::Duration;
use submitter::submission::{PreparedJob, SubmissionInput};
use submitter_core::sizing::TaskSize;
use submitter_core::time_estimate::{
    Cut, VolunteerCapacity, fuel_range, is_faster, job_seconds, local_seconds, ms_for_fuel,
    volunteer_ms,
};

/// Printed when a job's time cannot be estimated.
pub(super) const NO_TIME: &str = "Time: not enough data yet.";

/// A download above this takes seconds on a good line.
const LARGE_DOWNLOAD_BYTES: u64 = 16 << 20;

/// Published data is cut already, so there is no better size to suggest.
const ALREADY_CUT: &SplitSpec = &SplitSpec::Files;

/// How the input is split, and the option that changes it.
fn cut<'a>(session: &Session, prepared: &'a PreparedJob) -> (Cut<'a>, &'static str) {
    match prepared.input() {
        SubmissionInput::Files(files) => {
            let cut = Cut::Data {
                split: files.split(),
                bytes: prepared.input_bytes(),
                most: session.client.status().limits.chunk_bytes,
            };
            (cut, "--split")
        }
        SubmissionInput::Range(range) => (Cut::Range(*range), "--chunk"),
        SubmissionInput::Source { source, .. } => {
            let cut = Cut::Data {
                split: ALREADY_CUT,
                bytes: source.bytes,
                most: source.bytes,
            };
            (cut, "--split")
        }
    }
}

/// Shortest and longest time of a task, in ms: from the trial, or else from earlier jobs.
fn task_ms(
    session: &Session,
    program: &ProgramView,
    prepared: &PreparedJob,
    trial: TrialReport,
) -> Option<[u64; 2]> {
    if let Some(task) = trial.task {
        return Some([volunteer_ms(task.fuel, program.speed); 2]);
    }
    let speed = program.speed?;
    let (cut, _) = cut(session, prepared);
    let fuel = fuel_range(&speed, cut.parts(prepared.task_count()));
    Some(fuel.map(|fuel| ms_for_fuel(&speed, fuel)))
}

/// States how long the job takes with the connected volunteers, and with `program run`.
pub(super) fn times(
    session: &Session,
    program: &ProgramView,
    prepared: &PreparedJob,
    trial: TrialReport,
) -> String {
    let job = prepared.job();
    let crew = VolunteerCapacity::of(session.client.status(), &job.policy, job.trust);
    let runs = usual_runs(job.trust, &job.policy, job.task_count);
    let on_volunteers = task_ms(session, program, prepared, trial)
        .zip(crew)
        .and_then(|(task_ms, crew)| job_seconds(task_ms, job.task_count, runs.into(), crew));
    let span = |seconds: [u64; 2]| {
        let [from, to] = seconds.map(|one| HumanDuration(Duration::from_secs(one)).to_string());
        match trial.task {
            Some(task) if task.is_lower_bound && matches!(seconds, [0, _]) => {
                "not measured".to_owned()
            }
            Some(task) if task.is_lower_bound => format!("more than {from}"),
            _ if matches!(seconds, [0, _]) => format!("up to {to}"),
            _ if from == to => format!("about {to}"),
            _ => format!("{from} to {to}"),
        }
    };
    let files = prepared.files().map_or(0, |files| files.list.bytes());
    let condition = conditions(job.limits, program.module_bytes.saturating_add(files));
    let first_line = on_volunteers.map_or_else(
        || NO_TIME.to_owned(),
        |seconds| {
            format!(
                "Time with the connected volunteers: {}{condition}.",
                span(seconds)
            )
        },
    );
    let Some(task) = trial.task else {
        return first_line;
    };
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let cores = u32::try_from(cores).unwrap_or(u32::MAX);
    let here = local_seconds(task.fuel, program.speed, job.task_count, cores);
    // If enough volunteers are connected, only the policy prevents an estimate.
    let all = VolunteerCapacity::of(session.client.status(), &Policy::Balanced, job.trust);
    let (cause, verdict) = match on_volunteers {
        None if crew.is_none() && all.is_some() => {
            (" It depends on the volunteers that the policy admits.", "")
        }
        None => (" Too few volunteers are known to take this job.", ""),
        Some(seconds) if !is_faster(here, seconds) => ("", ""),
        Some(_) if task.is_lower_bound => ("", " This machine is likely to be faster."),
        Some(_) => ("", " This machine is faster."),
    };
    let (cores, here) = (counted(cores, "core"), span(here));
    format!(
        "{first_line}{cause}\nTime with manyhands program run on this machine ({cores}): {here}.{verdict}"
    )
}

/// What the time of volunteers leaves out. Each of them needs `download` bytes, which the server
/// compresses by an unknown factor.
fn conditions(limits: Limits, download: u64) -> String {
    let (usual, mut text) = (Limits::default(), String::new());
    if download > LARGE_DOWNLOAD_BYTES {
        let plain = size(download);
        text = format!(" once each has the program and files ({plain} before compression)");
    }
    if limits.memory_pages > usual.memory_pages || limits.wall_ms > usual.wall_ms {
        text.push_str(", if they all take tasks with these limits");
    }
    text
}

/// Suggests a better task size for the next job.
pub(super) fn advice(
    session: &Session,
    program: &ProgramView,
    prepared: &PreparedJob,
    trial: TrialReport,
) -> Option<String> {
    let is_told =
        trial.size != TaskSize::Default || trial.task.is_some_and(|task| task.is_lower_bound);
    if is_told || program.speed.is_none() {
        return None;
    }
    let task_ms = task_ms(session, program, prepared, trial)?;
    let (cut, option) = cut(session, prepared);
    let tasks = prepared.task_count();
    let slots = session.client.status().nodes.slots;
    let advice = cut.advice(task_ms, tasks, slots)?;
    let time = match advice.task_ms {
        ms @ ..1000 => format!("{ms} ms"),
        ms => format!("{}.{} s", ms / 1000, ms % 1000 / 100),
    };
    let size = if advice.larger { "larger" } else { "smaller" };
    let split = advice.split;
    Some(format!(
        "A task takes a volunteer about {time}: next time use {size} tasks, such as {option} {split}"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_of_a_large_job_comes_with_its_conditions() {
        let mut limits = Limits::default();
        assert_eq!(conditions(limits, LARGE_DOWNLOAD_BYTES), "");
        assert!(conditions(limits, 1 << 30).ends_with("GiB before compression)"));
        limits.wall_ms += 1;
        assert!(conditions(limits, 0).starts_with(", if they all take"));
    }
}
