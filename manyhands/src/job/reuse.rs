//! Reuse of earlier results: the flag `--fresh`, and the message that says how many results were
//! reused and why the other tasks are computed.

use crate::console::Console;
use crate::coordinator_args::Session;
use clap::Args;
use shared::api::jobs::{Computed, JobView, ReuseView};
use shared::job::{NotReused, ReuseMode};
use shared::text::plural::counted_as;
use std::io::{IsTerminal as _, stderr};
use std::time::Duration;
use submitter::submission::PreparedJob;
use tokio::time::{sleep, timeout};

/// How long a user waits for these numbers after posting a job. The coordinator has them once the
/// job is on the ledger, which takes about a second.
const TIMEOUT: Duration = Duration::from_secs(5);
const PAUSE: Duration = Duration::from_millis(200);

#[derive(Debug, Default, Args)]
pub(super) struct ReuseArgs {
    /// Compute all tasks; do not reuse results of your earlier jobs
    #[arg(long, help_heading = "Job")]
    fresh: bool,
}

impl ReuseArgs {
    /// What a new job shares on a ledger with these features.
    pub(super) fn on(&self, ledger_features: &[String]) -> ReuseMode {
        ReuseMode::on(ledger_features, self.fresh)
    }
}

/// `None` if there is nothing to say: the job shares no results, or all of its inputs are new.
pub(super) fn reuse_words(view: &JobView) -> Option<String> {
    words(view.reuse.as_ref()?, view.task_count)
}

/// Prints the [`reuse_words`], and returns whether there are any. Why nothing was reused is a detail.
pub(super) fn say_reuse(view: &JobView, console: &Console) -> bool {
    let Some(words) = reuse_words(view) else {
        return false;
    };
    if view.reuse.as_ref().is_some_and(|reuse| reuse.taken > 0) {
        console.status(&words);
    } else {
        console.detail(&words);
    }
    true
}

fn words(reuse: &ReuseView, task_count: u32) -> Option<String> {
    let is_new = |one: &Computed| one.because == NotReused::NewInput;
    if reuse.taken == 0 && reuse.computed.iter().all(is_new) {
        return None;
    }
    let results = counted_as(task_count, "result was", "results were");
    let found = format!("{} of {results} there already", reuse.taken);
    let reasons = reuse.computed.iter();
    let reasons = reasons.map(|one| format!("{} ({})", one.because.words(), one.tasks));
    let reasons: Vec<String> = reasons.collect();
    Some(match reasons.as_slice() {
        [] => found,
        reasons => format!("{found}; the others are computed: {}", reasons.join(", ")),
    })
}

/// Tells a user at a terminal what the coordinator has found for a new job. Scripts do not wait for
/// that.
pub(super) async fn tell_reuse(session: &Session, prepared: &PreparedJob) {
    if prepared.job().reuse != ReuseMode::Full || !stderr().is_terminal() {
        return;
    }
    let looking = async {
        loop {
            match session.client.job(prepared.id()).await {
                Ok(view) if view.reuse.is_none() && !view.state.has_ended() => sleep(PAUSE).await,
                // The job is posted, whatever is wrong now.
                looked => return looked.ok(),
            }
        }
    };
    if let Ok(Some(view)) = timeout(TIMEOUT, looking).await {
        say_reuse(&view, &session.console);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn said(reasons: &[Option<NotReused>]) -> Option<String> {
        let count = u32::try_from(reasons.len()).unwrap();
        words(&ReuseView::count(reasons.iter().copied()), count)
    }

    #[test]
    fn reasons_are_given_for_tasks_that_earlier_jobs_had() {
        let (new, audited) = (Some(NotReused::NewInput), Some(NotReused::Audited));
        assert_eq!(said(&[new, new]), None);
        assert_eq!(
            said(&[None, None]).as_deref(),
            Some("2 of 2 results were there already")
        );
        assert_eq!(
            said(&[None, new, audited, new]).as_deref(),
            Some(
                "1 of 4 results were there already; the others are computed: new input (2), checked again (1)"
            )
        );
        assert_eq!(
            said(&[Some(NotReused::Args)]).as_deref(),
            Some("0 of 1 result was there already; the others are computed: other arguments (1)")
        );
    }
}
