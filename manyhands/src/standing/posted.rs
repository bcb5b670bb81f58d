//! Prints a standing job that was signed and posted.

use crate::coordinator_args::Session;
use crate::print::{plain, time};
use anyhow::Result;
use serde_json::json;
use shared::api::standing_jobs::StandingJobPosted;
use shared::standing_job::StandingJob;
use shared::text::plural::counted;

/// `reads` is the name of its source, and `program` that of its program, as `name@version`.
pub(crate) fn show_posted(
    session: &Session,
    posted: &StandingJobPosted,
    standing: &StandingJob,
    (reads, program): (&str, &str),
) -> Result<()> {
    let id = posted.standing_id;
    let (runs, until, most_tasks) = (standing.runs, standing.until_ms, standing.job.task_count);
    let publishes = standing.publishes.as_ref().map(|published| &published.name);
    let program = plain(program);
    session.console.say(&format!(
        "{program} runs for each new version of {reads} until {} UTC, at most {} and with at most {}. \
         To see its runs: manyhands standing show {id}",
        time(until),
        counted(runs, "time"),
        counted(most_tasks, "task"),
    ));
    if let (Some(old), Some(name)) = (posted.replaces, publishes) {
        session.console.say(&format!(
            "Warning: an older standing job publishes {name} too. The new one takes over, and the older one begins \
             no more runs. To end it: manyhands standing cancel {old}"
        ));
    }
    let summary = json!({
        "order_id": id,
        "program": program,
        "reads": reads,
        "publishes": publishes,
        "runs": runs,
        "until_ms": until,
        "most_tasks": most_tasks,
        "replaces": posted.replaces,
    });
    session.print.show(&summary, || id.to_string())
}
