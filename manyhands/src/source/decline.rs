//! `source decline`: declines requests to read a source.

use super::name;
use super::reader_keys::{key, whole_keys};
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::failure::usage;
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use shared::ids::SubmitterKey;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands source decline logs 1f2e3d4c\n  \
    manyhands source decline logs --all";

#[derive(Debug, Args)]
pub(crate) struct DeclineArgs {
    /// Name of your source
    #[arg(value_parser = name::parse)]
    name: String,
    /// Key that requested access, or its first digits
    #[arg(required_unless_present = "all", value_name = "KEY", value_parser = key)]
    keys: Vec<IdArg<SubmitterKey>>,
    /// Decline all pending requests
    #[arg(long, conflicts_with = "keys")]
    all: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl DeclineArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect_to_post(console).await?;
        let (client, name) = (&session.client, &self.name);
        let keys = whole_keys(client, name, &self.keys).await?;
        let mut requests = client.access_requests(name).await?;
        let asks = |key: &SubmitterKey| requests.iter().any(|request| request.key == *key);
        if let Some(key) = keys.iter().find(|key| !asks(key)) {
            return Err(usage(format!(
                "{key} does not ask to read {name}; a permission ends with: manyhands source allow {name} KEY --take-back"
            )));
        }
        if self.all {
            client.decline_requests(name, None).await?;
        } else {
            requests.retain(|request| keys.contains(&request.key));
            for key in keys {
                client.decline_requests(name, Some(key)).await?;
            }
        }
        session.print.show(&requests, || match requests.as_slice() {
            [] => format!("nobody asks to read {name}"),
            [one] => format!("declined the request of {} to read {name}", one.key),
            all => format!("declined {} requests to read {name}", all.len()),
        })
    }
}
