//! `key delete`: deletes all data of a key, as its owner or as an admin.

use super::known_key;
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::deletion::delete;
use crate::failure::usage;
use crate::print::size;
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use shared::api::deletions::Target;
use shared::ids::SubmitterKey;

#[derive(Debug, Args)]
pub(crate) struct DeleteArgs {
    /// Your public key, as printed by `key show`; admins can give any key or its first digits
    public_key: IdArg<SubmitterKey>,
    /// Confirm the deletion; without this, the command only reports how much would be deleted
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl DeleteArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let mut session = self.coordinator.connect_to_look(console).await?;
        let own = session.client.submitter_key();
        let named = self.public_key.find(own).ok();
        let key = match named {
            Some(key) if named == own || !self.coordinator.has_token()? => key,
            _ => {
                session = self.coordinator.connect(console).await?;
                known_key(&self.public_key, &session).await?
            }
        };
        if !self.yes {
            let stored = size(session.client.key_usage(key).await?.used.stored_bytes);
            return Err(usage(format!(
                "this stops all jobs, standing jobs and private sums of key {key}, and deletes their data and all its sources and projects permanently: {stored}. To do it, add --yes"
            )));
        }
        delete(&session, &Target::Key(key)).await
    }
}
