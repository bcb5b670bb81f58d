//! `ledger policy status|add|remove|replace-key|withdraw`: lists and changes the ledger's storage
//! nodes and keys. For admins.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::print::{plain, table};
use anyhow::Result;
use clap::{Args, Subcommand, ValueEnum};
use serde_json::json;
use shared::api::storage::{
    AddStorageNode, PolicyView, ProposalView, ReplaceKeys, SeatChange, StorageNodeView, StorageView,
};
use shared::ids::Digest;
use shared::text::plural::{counted, counted_as};
use std::fmt::Write as _;

#[derive(Debug, Subcommand)]
pub(super) enum StorageNodesCommand {
    /// Show the storage nodes, and who has approved a proposed change
    #[command(before_help = "Examples:\n  manyhands ledger policy status")]
    Status(CoordinatorArgs),
    /// Propose adding a storage node; storage node operators must approve the change
    #[command(
        before_help = "Examples:\n  manyhands ledger policy add https://s4.example.org:8081\n  manyhands ledger policy add embedded"
    )]
    Add(AddArgs),
    /// Propose removing a storage node; storage node operators must approve the change
    #[command(before_help = "Examples:\n  manyhands ledger policy remove s2")]
    Remove(RemoveArgs),
    /// Propose a new key for the leader or the referee; storage node operators must approve the
    /// change
    #[command(
        before_help = "Examples:\n  manyhands ledger policy replace-key referee\n  manyhands ledger policy replace-key leader referee"
    )]
    ReplaceKey(ReplaceKeyArgs),
    /// Withdraw the proposed change
    #[command(before_help = "Examples:\n  manyhands ledger policy withdraw")]
    Withdraw(CoordinatorArgs),
}

#[derive(Debug, Args)]
pub(super) struct AddArgs {
    /// Address at which the coordinator and the other storage nodes can reach the new node, or
    /// `embedded` to create one inside the coordinator
    #[arg(value_name = "STORAGE_URL")]
    storage_url: String,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(super) struct RemoveArgs {
    /// Name of the storage node in the policy
    name: String,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(super) struct ReplaceKeyArgs {
    /// Whose key to replace
    #[arg(value_name = "ROLE", required = true)]
    roles: Vec<Role>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Role {
    Leader,
    Referee,
}

impl StorageNodesCommand {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        match self {
            Self::Status(coordinator) => {
                let session = coordinator.connect(console).await?;
                let view = session.client.storage_nodes().await?;
                session.print.show(&view, || words(&view))
            }
            Self::Add(args) => {
                let session = args.coordinator.connect(console).await?;
                let request = AddStorageNode {
                    url: args.storage_url.clone(),
                };
                let view = session.client.add_storage_node(&request).await?;
                session.print.show(&view, || words(&view))
            }
            Self::Remove(args) => {
                let session = args.coordinator.connect(console).await?;
                let view = session.client.remove_storage_node(&args.name).await?;
                session.print.show(&view, || words(&view))
            }
            Self::ReplaceKey(args) => {
                let session = args.coordinator.connect(console).await?;
                let request = ReplaceKeys {
                    leader: args.roles.contains(&Role::Leader),
                    referee: args.roles.contains(&Role::Referee),
                };
                let view = session.client.replace_keys(&request).await?;
                session.print.show(&view, || words(&view))?;
                console.say(
                    "Each new key is a file in the coordinator's folder keys. Make a backup now, and copy that folder to every \
                     standby coordinator. Keep the old files too.",
                );
                Ok(())
            }
            Self::Withdraw(coordinator) => {
                let session = coordinator.connect(console).await?;
                session.client.withdraw_policy().await?;
                let withdrawn = json!({ "withdrawn": true });
                session.print.show(&withdrawn, || {
                    "the proposal is withdrawn; the storage nodes and keys are unchanged".to_owned()
                })
            }
        }
    }
}

fn words(view: &StorageView) -> String {
    let rows = view.nodes.iter().map(|node| row(node, view.blocks));
    let mut text = format!(
        "Policy {} ({}): {} of {} a quorum. {}.\n",
        view.policy.version,
        view.policy.sha256,
        view.policy.threshold,
        counted_as(view.nodes.len(), "storage node is", "storage nodes are"),
        counted(view.blocks, "block")
    );
    for (role, key) in keys(&view.policy) {
        let _ = writeln!(text, "The {role}'s key is {key}.");
    }
    text.push('\n');
    text += &table(&["NAME", "BLOCKS", "WHERE", "STATE"], rows);
    // Storage nodes inside the coordinator approve automatically.
    if view.blocks == 0 && view.nodes.iter().any(|node| node.url.is_some()) {
        let _ = write!(
            text,
            "\nThe ledger begins once {} approved this policy. Their operators run:\n  {}",
            counted_as(
                view.policy.threshold,
                "storage node has",
                "storage nodes have"
            ),
            approval(view.policy.sha256)
        );
    }
    if let Some(proposal) = &view.proposal {
        text += &proposal_words(proposal, view);
    }
    text
}

/// The public keys of a policy, by role.
fn keys(policy: &PolicyView) -> Vec<(&'static str, String)> {
    let leader = policy.leader_key.map(|key| ("leader", key.to_string()));
    let referee = policy.referee_key.map(|key| ("referee", key.to_string()));
    leader.into_iter().chain(referee).collect()
}

fn row(node: &StorageNodeView, blocks: u64) -> Vec<String> {
    let state = match (&node.error, node.blocks) {
        (Some(error), _) => plain(error),
        (None, _) if node.wiped => "lost its database, does not count yet".to_owned(),
        (None, _) if blocks == 0 => "has approved, waits for the first block".to_owned(),
        (None, Some(has)) if has.saturating_add(1) < blocks => "catching up".to_owned(),
        (None, _) => "up to date".to_owned(),
    };
    vec![
        plain(&node.name),
        node.blocks
            .map_or_else(|| "-".to_owned(), |blocks| blocks.to_string()),
        node.url
            .as_deref()
            .map_or_else(|| "in the coordinator".to_owned(), plain),
        state,
    ]
}

fn proposal_words(proposal: &ProposalView, view: &StorageView) -> String {
    let policy = &proposal.policy;
    let mut text = format!(
        "\n\nProposed: policy {} ({}), quorum {}.\n",
        policy.version, policy.sha256, policy.threshold
    );
    let present = keys(&view.policy);
    for (role, key) in keys(policy).iter().filter(|key| !present.contains(key)) {
        let _ = writeln!(text, "The {role}'s new key is {key}.");
    }
    text.push('\n');
    let rows = proposal.approvals.iter().map(|one| {
        let change = match one.change {
            SeatChange::Stays => "stays",
            SeatChange::Added => "is added",
            SeatChange::Removed => "is removed",
            SeatChange::Unknown => "unknown",
        };
        let approved = if one.approved { "yes" } else { "not yet" };
        vec![plain(&one.name), change.to_owned(), approved.to_owned()]
    });
    text += &table(&["NAME", "CHANGE", "APPROVED"], rows);
    if proposal.is_approved {
        text += "\n\nEnough operators have approved it. It takes effect ";
        match &proposal.waits {
            Some(waits) => text.extend(["later. ", &plain(waits), "."]),
            None => text += "with the next block.",
        }
        return text;
    }
    let _ = write!(
        text,
        "\n\nIt takes effect once {} of the current storage nodes and every new one have approved it. Their operators run:\n  {}",
        view.policy.threshold,
        approval(policy.sha256)
    );
    if proposal
        .approvals
        .iter()
        .any(|one| one.change == SeatChange::Added)
    {
        let _ = write!(
            text,
            "\nThe operator of a new one also runs:\n  {}",
            approval(view.policy_zero_sha256)
        );
    }
    text
}

/// The command with which the operator of a storage node approves a policy.
fn approval(policy: Digest) -> String {
    format!("manyhands storage --data DIR --accept-policy {policy}")
}
