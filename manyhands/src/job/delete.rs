//! `job delete`: deletes the data of a job, as its submitter or with an admin token.

use super::args::JobArgs;
use super::cancel::{cancel, cancel_reruns, has_ended};
use crate::console::Console;
use crate::deletion::delete;
use anyhow::Result;
use shared::api::deletions::Target;

impl JobArgs {
    pub(super) async fn delete(&self, console: &Console) -> Result<()> {
        let job = self.job.resolve(&self.coordinator, console).await?;
        let session = self.coordinator.connect_to_withdraw(console).await?;
        let client = &session.client;
        // The ledger is to say that the submitter has ended the job, and not the operator.
        if client.key().is_some() && !self.coordinator.has_token_file() {
            let view = client.job(job).await?;
            if !view.state.has_ended()
                && let Err(error) = cancel(client, job, &self.coordinator).await
                && !has_ended(&error)
            {
                return Err(error.into());
            }
            cancel_reruns(client, &view, &self.coordinator).await?;
        }
        delete(&session, &Target::Job(job)).await
    }
}
