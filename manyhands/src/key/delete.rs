//! `key delete`: deletes all data of a key, as its owner or as an admin. Admins also erase a
//! volunteer's name with it.

use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, Session};
use crate::deletion::delete;
use crate::failure::usage;
use crate::print::size;
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use shared::api::deletions::Target;
use shared::ids::{NodeKey, SubmitterKey};
use std::collections::BTreeSet;

#[derive(Debug, Args)]
pub(crate) struct DeleteArgs {
    /// Your public key, as printed by `key show`; admins can give any submitter's or volunteer's
    /// key, or its first digits
    public_key: IdArg<SubmitterKey>,
    /// Confirm the deletion; without this, the command only reports how much would be deleted
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl DeleteArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let mut session = if self.coordinator.key_path()?.exists() {
            self.coordinator.connect_to_withdraw(console).await?
        } else {
            self.coordinator.connect(console).await?
        };
        let own = session.client.submitter_key();
        let named = self.public_key.find(own).ok();
        let key = match named {
            Some(key) if named == own || !self.coordinator.has_token()? => key,
            _ => {
                session = self.coordinator.connect(console).await?;
                self.find_as_admin(&session).await?
            }
        };
        if !self.yes {
            if let Ok(node) = session.client.node(NodeKey(key.0)).await {
                let name = node.name.map_or_default(|name| format!(" ({name})"));
                return Err(usage(format!(
                    "this permanently erases the name and team of the volunteer {key}{name} and of its linked devices, and unlinks them. To do it, add --yes"
                )));
            }
            let stored = size(session.client.key_usage(key).await?.used.stored_bytes);
            return Err(usage(format!(
                "this stops all jobs, standing jobs and private sums of key {key}, and deletes their data and all its sources and projects permanently: {stored}. To do it, add --yes"
            )));
        }
        delete(&session, &Target::Key(key)).await
    }

    /// Finds the key among those of submitters and volunteers.
    async fn find_as_admin(&self, session: &Session) -> Result<SubmitterKey> {
        if let Some(key) = self.public_key.whole() {
            return Ok(key);
        }
        let submitters = session.client.known_keys().await?;
        let volunteers = session.client.nodes().await?;
        let mut keys: BTreeSet<_> = submitters.iter().map(|one| one.key).collect();
        keys.extend(volunteers.iter().map(|node| SubmitterKey(node.node_key.0)));
        let lists = "manyhands key list --all, or manyhands node list";
        self.public_key.find_in(keys, "key", lists)
    }
}
