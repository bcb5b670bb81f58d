//! `node trust-room`: shows the connected volunteers, and trusts exactly those for some hours.

use super::super::console::Console;
use super::super::coordinator_args::CoordinatorArgs;
use super::super::failure::{Exit, usage, with_exit};
use super::super::print::{plain, table, time};
use super::super::short_id::{IdArg, IdColumn};
use anyhow::Result;
use clap::Args;
use shared::api::nodes::{ConnectedNodes, MAX_TRUST_HOURS, NodeView, TrustRoom};
use shared::ids::NodeKey;
use shared::text::plural::counted;
use std::io::{IsTerminal as _, stdin};

#[derive(Debug, Args)]
pub(in super::super) struct TrustRoomArgs {
    /// How long the trust lasts; 0 ends it. Permanent trust from `node trust` stays
    #[arg(long, value_name = "HOURS", value_parser = clap::value_parser!(u32).range(..=i64::from(MAX_TRUST_HOURS)))]
    hours: u32,
    /// Leave out this volunteer: its key, or the first digits. Can be repeated
    #[arg(long, value_name = "NODE")]
    except: Vec<IdArg<NodeKey>>,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

pub(super) async fn trust(args: &TrustRoomArgs, console: &Console) -> Result<()> {
    let session = args.coordinator.connect(console).await?;
    let ConnectedNodes { mut nodes, more } = session.client.connected_nodes().await?;
    for id in &args.except {
        let key = id.resolve(&args.coordinator, console).await?;
        // A mistyped key must fail, or the volunteer that was meant would be trusted.
        session.client.node(key).await?;
        nodes.retain(|node| node.node_key != key);
    }
    if nodes.is_empty() {
        let words = "there is no connected volunteer to trust; try again when they have joined";
        return Err(with_exit(Exit::NotFound, words));
    }
    console.say(list(&nodes).trim_end());
    if more > 0 {
        console.say(&format!(
            "{more} more are connected, and will not be trusted."
        ));
    }
    let (hours, volunteers) = (args.hours, counted(nodes.len(), "volunteer"));
    if !args.yes {
        confirm(
            console,
            &format!("Trust {volunteers} for {}?", counted(hours, "hour")),
        )?;
    }
    let nodes = nodes.iter().map(|node| node.node_key).collect();
    let room = session
        .client
        .trust_room(&TrustRoom { nodes, hours })
        .await?;
    for key in &room.banned {
        console.say(&format!("Skipped {key}, which has been banned."));
    }
    session.print.show(&room, || {
        let volunteers = counted(room.trusted.len(), "volunteer");
        match hours {
            0 => format!("ended the temporary trust in {volunteers}"),
            _ => format!("trusting {volunteers} until {}", time(room.until_ms)),
        }
    })
}

fn list(nodes: &[NodeView]) -> String {
    let ids = IdColumn::of(nodes.iter().map(|node| node.node_key));
    let row = |node: &NodeView| {
        vec![
            ids.text(&node.node_key),
            node.slots.to_string(),
            time(node.first_seen_ms),
            plain(&node.engine),
            plain(node.name.as_deref().unwrap_or_default()),
        ]
    };
    let head = ["NODE", "SLOTS", "FIRST SEEN", "ENGINE", "NAME"];
    table(&head, nodes.iter().map(row))
}

fn confirm(console: &Console, question: &str) -> Result<()> {
    if !stdin().is_terminal() {
        return Err(usage(
            "nothing has changed; to confirm without a terminal, add --yes",
        ));
    }
    console.say("Trusted volunteers that lie together can get wrong results accepted.");
    console.say(&format!("{question} [y/N]"));
    let mut answer = String::new();
    stdin().read_line(&mut answer)?;
    match answer.trim().to_lowercase().as_str() {
        "y" | "yes" => Ok(()),
        _ => Err(with_exit(
            Exit::Failed,
            "not confirmed, so nothing has changed",
        )),
    }
}
