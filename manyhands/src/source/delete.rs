//! `source delete`: deletes all versions of a source, as its owner or as an admin.

use super::name;
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::deletion::delete;
use anyhow::Result;
use clap::Args;
use shared::api::deletions::Target;

pub(super) const EXAMPLES: &str = "Examples:\n  manyhands source delete logs";

#[derive(Debug, Args)]
pub(crate) struct DeleteArgs {
    /// Name of the source
    #[arg(value_parser = name::parse)]
    name: String,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl DeleteArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let mut session = self.coordinator.connect_to_withdraw(console).await?;
        let owner = session.client.source(&self.name).await?.owner_key;
        if session.client.submitter_key() != Some(owner) && self.coordinator.has_token()? {
            session = self.coordinator.connect(console).await?;
        }
        delete(&session, &Target::Source(self.name.clone())).await
    }
}
