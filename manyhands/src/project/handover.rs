//! `project hand-over`: offers a project to another key, or takes that back.

use super::ProjectArgs;
use crate::console::Console;
use anyhow::Result;
use clap::{ArgGroup, Args};
use shared::api::projects::{ChangeProject, Handover};
use shared::ids::SubmitterKey;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands project hand-over owls --to KEY\n  \
    manyhands project hand-over owls --withdraw\n  \
    manyhands project hand-over owls --undo --token-file admin.token";

#[derive(Debug, Args)]
#[command(group(ArgGroup::new("step").args(["to", "withdraw", "undo"]).required(true)))]
pub(crate) struct HandOverArgs {
    /// Offer the project to this key, given in full as `key show` prints it. Its holder must run
    /// `project accept`
    #[arg(long, value_name = "KEY")]
    to: Option<SubmitterKey>,
    /// Withdraw the offer
    #[arg(long)]
    withdraw: bool,
    /// Give the project back to its previous owner (admins only)
    #[arg(long)]
    undo: bool,
    #[command(flatten)]
    project: ProjectArgs,
}

impl HandOverArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let step = match self.to {
            Some(key) => Handover::Offer(key),
            None if self.undo => Handover::Undo {},
            None => Handover::Withdraw {},
        };
        take_step(&self.project, step, console).await
    }
}

/// Acts as an admin if the user gives a token, or if only an admin can.
pub(super) async fn take_step(args: &ProjectArgs, step: Handover, console: &Console) -> Result<()> {
    let (name, coordinator) = (&args.name, &args.coordinator);
    let is_admin = match step {
        Handover::Offer(_) | Handover::Withdraw {} => coordinator.has_token()?,
        Handover::Accept {} => false,
        Handover::Undo {} => true,
    };
    let session = if is_admin {
        coordinator.connect(console).await?
    } else {
        coordinator.connect_to_post(console).await?
    };
    let client = &session.client;
    let project = if is_admin {
        client.hand_project_over(name, &step).await?
    } else {
        let change = ChangeProject::Handover(step);
        client.change_project(name, &change).await?;
        client.project(name).await?.project
    };
    session.print.show(&project, || match project.offered_to {
        Some(key) => format!(
            "project {name} is offered to key {key}; its holder takes it over with: manyhands project accept {name}"
        ),
        None => format!("project {name} belongs to key {}", project.owner_key),
    })
}
