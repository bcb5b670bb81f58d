//! `standing show`: the state and the newest runs of a standing job.

use super::StandingJobArgs;
use crate::console::Console;
use crate::print::{plain, table, time};
use crate::selection_policy::shown::{ShownPolicy, look_up, programs_of};
use anyhow::Result;
use serde::Serialize;
use shared::api::standing_jobs::{RunView, StandingJobView};
use std::fmt::Write as _;

#[derive(Debug, Serialize)]
struct Shown<'a> {
    #[serde(flatten)]
    standing: &'a StandingJobView,
    selection_policies: &'a [ShownPolicy],
}

impl StandingJobArgs {
    pub(super) async fn show(&self, console: &Console) -> Result<()> {
        let id = self.standing.resolve(&self.coordinator, console).await?;
        let session = self.coordinator.connect(console).await?;
        let standing = session.client.standing_job(id).await?;
        let signed = session.client.signed_standing(&standing)?;
        let policies = look_up(&session.client, programs_of([&signed.job]), None).await?;
        let shown = Shown {
            standing: &standing,
            selection_policies: &policies,
        };
        session.print.show(&shown, || text(&standing, &policies))
    }
}

fn text(standing: &StandingJobView, policies: &[ShownPolicy]) -> String {
    let mut text = format!("{}\n", plain(&standing.program));
    let mut add = |name: &str, value: &dyn std::fmt::Display| {
        // Writing to a String does not fail.
        let _ = writeln!(text, "  {name:<11}{value}");
    };
    add("state", &plain(&standing.status().to_string()));
    add("reads", &plain(&standing.reads));
    if let Some(name) = &standing.publishes {
        add("publishes", &plain(name));
    }
    add(
        "runs",
        &format!("{} of {}", standing.runs, standing.most_runs),
    );
    if let Some(priority) = standing.priority.unless_normal() {
        add("priority", &priority.as_str());
    }
    for policy in policies {
        add("policy", &policy.words("             "));
    }
    add("until", &time(standing.until_ms));
    add("posted", &time(standing.created_at_ms));
    add("submitter", &standing.submitter_key);
    add("id", &standing.standing_id);
    if standing.newest_runs.is_empty() {
        return text;
    }
    let head = [
        "JOB",
        "VERSION",
        "STATE",
        "TASKS",
        "THERE ALREADY",
        "FAILED",
        "BEGAN",
        "PUBLISHED AS",
    ];
    text + "\n" + &table(&head, standing.newest_runs.iter().map(row))
}

fn row(run: &RunView) -> Vec<String> {
    let published = run.published.map(|version| version.to_string());
    vec![
        run.job_id.to_string(),
        run.version.to_string(),
        run.state.as_str().to_owned(),
        run.task_count.to_string(),
        run.taken.to_string(),
        run.failed.to_string(),
        time(run.created_at_ms),
        published.unwrap_or_else(|| "-".to_owned()),
    ]
}
