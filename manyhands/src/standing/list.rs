//! `standing list`: the submitter's standing jobs, or all for a user with a token.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::owners::Owners;
use crate::print::{plain, time};
use crate::short_id::IdColumn;
use anyhow::Result;
use clap::Args;
use shared::api::standing_jobs::{StandingJobState, StandingJobView};

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands standing list\n  \
    manyhands standing list --state blocked --json";

const STATES: [StandingJobState; 5] = [
    StandingJobState::Recording,
    StandingJobState::Waiting,
    StandingJobState::Running,
    StandingJobState::Blocked,
    StandingJobState::Ended,
];

#[derive(Debug, Args)]
pub(crate) struct ListArgs {
    /// Only standing jobs in this state: recording, waiting, running, blocked or ended
    #[arg(long, value_name = "STATE", value_parser = state)]
    state: Option<StandingJobState>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

fn state(text: &str) -> Result<StandingJobState, String> {
    let mut states = STATES.into_iter();
    let found = states.find(|state| state.as_str() == text);
    found.ok_or_else(|| {
        let names = STATES.map(StandingJobState::as_str);
        format!("a state is one of {}", names.join(", "))
    })
}

impl ListArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect_as_submitter(console).await?;
        let standing_jobs = session.client.standing_jobs(self.state).await?;
        let owners = Owners::of_others(&session, &self.coordinator).await;
        session.print.show(&standing_jobs, || {
            let ids = IdColumn::of(standing_jobs.iter().map(|standing| standing.standing_id));
            let rows = standing_jobs.iter();
            let rows = rows.map(|standing| (standing.submitter_key, row(standing, ids)));
            let head = [
                "ID",
                "PROGRAM",
                "READS",
                "PUBLISHES",
                "RUNS",
                "UNTIL",
                "STATE",
            ];
            owners.table(&head, "STATE", rows)
        })
    }
}

fn row(standing: &StandingJobView, ids: IdColumn) -> Vec<String> {
    vec![
        ids.text(&standing.standing_id),
        plain(&standing.program),
        plain(&standing.reads),
        plain(standing.publishes.as_deref().unwrap_or("-")),
        format!("{}/{}", standing.runs, standing.most_runs),
        time(standing.until_ms),
        plain(&standing.status().to_string()),
    ]
}
