//! `job priority`: changes which of a key's jobs get volunteers first.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::short_id::IdArg;
use anyhow::Result;
use clap::{Args, ValueEnum};
use shared::api::jobs::Priority;
use shared::ids::JobId;

// The variants have no doc comments, so that the help stays short.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum Level {
    Low,
    Normal,
    High,
}

impl From<Level> for Priority {
    fn from(level: Level) -> Self {
        match level {
            Level::Low => Self::Low,
            Level::Normal => Self::Normal,
            Level::High => Self::High,
        }
    }
}

#[derive(Debug, Args)]
pub(crate) struct PriorityArgs {
    /// ID of the job
    job: IdArg<JobId>,
    /// Its new priority. Your jobs of a higher priority get volunteers first; the jobs of other
    /// keys are not affected
    level: Level,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl PriorityArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let id = self.job.resolve(&self.coordinator, console).await?;
        let session = self.coordinator.connect_as_submitter(console).await?;
        let job = session.client.set_priority(id, self.level.into()).await?;
        session.print.show(&job, || {
            let priority = job.priority.as_str();
            format!("job {id} has {priority} priority among the jobs of its key")
        })
    }
}
