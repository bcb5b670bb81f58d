//! Tells submitters when the program of a job was withdrawn or has a newer version.

use shared::api::events::JobEvent;
use shared::api::jobs::JobView;

/// What is new about the program of a job; `None` if nothing is.
pub(super) fn program_notice(job: &JobView) -> Option<String> {
    let withdrawn = job.program_withdrawn.as_deref();
    words(&job.program, withdrawn, job.program_newer.as_deref())
}

/// The same, as an event of the job says it.
pub(super) fn notice_of_event(program: &str, event: &JobEvent) -> Option<String> {
    let JobEvent::JobState {
        program_withdrawn,
        program_newer,
        ..
    } = event
    else {
        return None;
    };
    let withdrawn = program_withdrawn.as_deref();
    words(program, withdrawn, program_newer.as_deref())
}

fn words(program: &str, withdrawn: Option<&str>, newer: Option<&str>) -> Option<String> {
    let name = program.split('@').next().unwrap_or_default();
    match (withdrawn, newer) {
        (Some(reason), None) => Some(format!("The program {program} was withdrawn: {reason}")),
        (Some(reason), Some(newer)) => Some(format!(
            "The program {program} was withdrawn: {reason}. New jobs can use {name}@{newer}"
        )),
        (None, Some(newer)) => Some(format!(
            "The program {program} has a newer version: {name}@{newer}"
        )),
        (None, None) => None,
    }
}
