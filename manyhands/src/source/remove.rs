//! `source remove`: takes a source down, as its owner or as an admin.

use super::name;
use super::publication::{RETRY_TIME, show};
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use anyhow::Result;
use clap::Args;
use clap::builder::NonEmptyStringValueParser;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands source remove logs --reason \"it has addresses of users\"";

#[derive(Debug, Args)]
pub(crate) struct RemoveArgs {
    /// Name of the source
    #[arg(value_parser = name::parse)]
    name: String,
    /// Why it is removed; everyone can read it on the ledger
    #[arg(long, value_name = "TEXT", value_parser = NonEmptyStringValueParser::new())]
    reason: String,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl RemoveArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let mut session = self.coordinator.connect_to_withdraw(console).await?;
        session.retry_for(RETRY_TIME);
        let client = &session.client;
        let (view, newest) = client.find_version(&self.name).await?;
        let is_owner = client.submitter_key() == Some(view.owner_key);
        // An admin goes on, because the owner could otherwise publish again.
        if newest.source.takes_down() && (is_owner || !self.coordinator.has_token()?) {
            console.say(&format!("{} was taken down already", self.name));
            return show(session.print, &view, (0, 0));
        }
        let view = if is_owner {
            client.take_down_own_source(newest, &self.reason).await?
        } else {
            // The request is the admin's, and the leader signs.
            let taken_down = client.take_down_source(&self.name, &self.reason).await?;
            let view = client.until_published(taken_down.source_id, None).await?;
            console.say(&format!("The name {} cannot be used again.", self.name));
            view
        };
        console.say(&format!(
            "Nobody can read {0} any longer. Copies that others have made stay with them. To delete it from the servers now: manyhands source delete {0}",
            self.name
        ));
        show(session.print, &view, (0, 0))
    }
}
