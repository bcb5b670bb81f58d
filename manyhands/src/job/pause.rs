//! `job pause` and `job resume`, as the submitter or with an admin token.

use super::args::JobArgs;
use crate::console::Console;
use anyhow::Result;

impl JobArgs {
    pub(super) async fn pause(&self, paused: bool, console: &Console) -> Result<()> {
        let id = self.job.resolve(&self.coordinator, console).await?;
        let session = self.coordinator.connect_to_withdraw(console).await?;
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
