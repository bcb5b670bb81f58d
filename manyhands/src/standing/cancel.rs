//! `standing cancel`: ends a standing job, signed by its submitter or with an admin token.

use super::StandingJobArgs;
use crate::console::Console;
use anyhow::Result;

impl StandingJobArgs {
    pub(super) async fn cancel(&self, console: &Console) -> Result<()> {
        let id = self.standing.resolve(&self.coordinator, console).await?;
        let session = self.coordinator.connect_to_withdraw(console).await?;
        let standing = session.client.cancel_standing(id).await?;
        session.print.show(&standing, || {
            format!("standing job {id} has ended; a run that has already started continues")
        })
    }
}
