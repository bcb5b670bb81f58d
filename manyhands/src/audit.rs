//! `audit`: lists changes made by admins and tokens.

use super::console::Console;
use super::coordinator_args::CoordinatorArgs;
use super::print::{plain, table, time};
use anyhow::Result;
use clap::Args;
use shared::api::audit::AuditView;
use std::collections::HashMap;

#[derive(Debug, Args)]
pub(super) struct AuditArgs {
    /// Number of changes to show, newest first
    #[arg(long, value_name = "N", default_value = "50", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    last: u32,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl AuditArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect(console).await?;
        let last = usize::try_from(self.last).unwrap_or(usize::MAX);
        let changes = session.client.audit(last).await?;
        let tokens = session.client.tokens().await?.into_iter();
        let names = tokens.map(|token| (token.id, token.name)).collect();
        session.print.show(&changes, || {
            let rows = changes.iter().map(|change| row(change, &names));
            table(&["WHEN", "WHO", "WHAT", "DETAIL"], rows)
        })
    }
}

/// `names` has the name of each token by its id.
fn row(change: &AuditView, names: &HashMap<String, String>) -> Vec<String> {
    // Earlier releases wrote this word before some ids.
    let actor = change.actor.trim_start_matches("token ");
    let who = match names.get(actor) {
        Some(name) if !name.is_empty() => format!("{actor} ({name})"),
        _ => actor.to_owned(),
    };
    vec![
        time(change.at_ms),
        plain(&who),
        plain(&change.action),
        plain(&change.detail),
    ]
}
