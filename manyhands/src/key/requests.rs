//! `key ask`, `key requests` and `key decline`: requests for the right to post.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::print::{plain, table, time};
use anyhow::Result;
use clap::Args;
use serde_json::json;
use shared::ids::SubmitterKey;

#[derive(Debug, Args)]
pub(crate) struct AskArgs {
    /// Message for the operator: who you are and what you want to compute
    #[arg(long)]
    note: String,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(crate) struct DeclineArgs {
    /// Key that made the request, as listed by `key requests`
    public_key: SubmitterKey,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl AskArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect_as_submitter(console).await?;
        let right = session.client.ask_to_post(self.note.clone()).await?;
        self.coordinator.print().show(&right, || {
            if right.may_post {
                "your key may post already"
            } else {
                "your request waits for the operator"
            }
            .to_owned()
        })
    }
}

pub(super) async fn list(coordinator: &CoordinatorArgs, console: &Console) -> Result<()> {
    let session = coordinator.connect(console).await?;
    let requests = session.client.posting_requests().await?;
    coordinator.print().show(&requests, || {
        if requests.is_empty() {
            return "no key asks to post".to_owned();
        }
        let rows = requests
            .iter()
            .map(|one| vec![one.key.to_string(), time(one.asked_at_ms), plain(&one.note)]);
        table(&["KEY", "ASKED", "NOTE"], rows)
    })
}

impl DeclineArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect(console).await?;
        let key = self.public_key;
        session.client.decline_posting(key).await?;
        let value = json!({ "key": key, "declined": true });
        self.coordinator
            .print()
            .show(&value, || format!("the request of {key} is declined"))
    }
}
