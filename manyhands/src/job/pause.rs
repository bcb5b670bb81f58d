//! `job pause` and `job resume`, as the submitter or with an admin token.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use shared::ids::JobId;

#[derive(Debug, Args)]
pub(crate) struct PauseArgs {
    /// ID of the job
    job: IdArg<JobId>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl PauseArgs {
    pub(super) async fn run(&self, paused: bool, console: &Console) -> Result<()> {
        let id = self.job.resolve(&self.coordinator, console).await?;
        let session = self.coordinator.connect_as_submitter(console).await?;
        let job = session.client.pause(id, paused).await?;
        session.print.show(&job, || {
            if paused {
                format!(
                    "job {id} is paused; running tasks finish, and its deadline is unchanged. To continue: manyhands job resume {id}"
                )
            } else {
                format!("job {id} is resumed")
            }
        })
    }
}
