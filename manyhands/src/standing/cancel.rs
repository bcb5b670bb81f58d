//! `standing cancel`: ends a standing job, signed by its submitter or with an admin token.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use shared::ids::StandingJobId;

#[derive(Debug, Args)]
pub(crate) struct CancelArgs {
    /// ID of the standing job
    #[arg(value_name = "ID")]
    standing: IdArg<StandingJobId>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl CancelArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let id = self.standing.resolve(&self.coordinator, console).await?;
        let session = self.coordinator.connect_as_submitter(console).await?;
        let standing = session.client.cancel_standing(id).await?;
        session.print.show(&standing, || {
            format!("standing job {id} has ended; a run that has already started continues")
        })
    }
}
