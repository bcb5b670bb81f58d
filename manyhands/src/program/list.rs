//! `program list`: the published programs, or the selection policies.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::print::{plain, size, table, time};
use crate::selection_policy::label;
use anyhow::Result;
use clap::Args;
use shared::api::programs::ProgramView;
use shared::program::manifest::Manifest;
use shared::selection::PolicyManifest;

#[derive(Debug, Args)]
pub(crate) struct ListArgs {
    /// List the selection policies instead, for `job submit --policy`
    #[arg(long)]
    policies: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl ListArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect(console).await?;
        if self.policies {
            let policies = session.client.policies().await?;
            return session.print.show(&policies, || {
                let rows = policies.iter().map(policy_row);
                table(&["POLICY", "PUBLISHED", "SUMMARY"], rows)
            });
        }
        let programs = session.client.programs().await?;
        session.print.show(&programs, || {
            let rows = programs.iter().map(row);
            table(&["PROGRAM", "SIZE", "PUBLISHED", "SUMMARY"], rows)
        })
    }
}

fn policy_row(policy: &ProgramView) -> Vec<String> {
    let summary = PolicyManifest::parse(&policy.manifest).map_or_else(
        |error| format!("(its manifest is not valid: {error})"),
        |manifest| manifest.summary,
    );
    vec![label(policy), time(policy.created_at_ms), plain(&summary)]
}

fn row(program: &ProgramView) -> Vec<String> {
    let summary = Manifest::parse(&program.manifest).map_or_else(
        |error| format!("(its manifest is not valid: {error})"),
        |manifest| manifest.summary,
    );
    vec![
        plain(&format!("{}@{}", program.name, program.version)),
        size(program.module_bytes),
        time(program.created_at_ms),
        plain(&summary),
    ]
}
