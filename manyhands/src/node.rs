//! `node` commands: volunteers, the results of their votes, and an admin's decisions about them.

mod invitation;
mod room;

use super::console::Console;
use super::coordinator_args::CoordinatorArgs;
use super::print::{plain, table, time};
use super::short_id::{IdArg, IdColumn};
use anyhow::Result;
use clap::{Args, Subcommand};
use shared::api::nodes::{
    BanNode, ChangePool, Lifted, NodePair, NodeReputation, NodeState, NodeView, PoolMember,
};
use shared::api::public::Hide;
use shared::ids::{NodeKey, UnixMs};
use shared::text::fuel_words::instructions;
use shared::text::plural::counted;
use std::fmt::Write as _;

#[derive(Debug, Subcommand)]
pub(super) enum NodeCommand {
    /// List volunteers and their voting records
    #[command(before_help = "Examples:\n  manyhands node list\n  manyhands node list --json")]
    List(CoordinatorArgs),
    /// Show a volunteer
    #[command(before_help = "Examples:\n  manyhands node show 1f2e3d4c")]
    Show(NodeArgs),
    /// List pairs of volunteers that gave the same wrong answer, most frequent first
    #[command(before_help = "Examples:\n  manyhands node pairs\n  manyhands node pairs --json")]
    Pairs(CoordinatorArgs),
    /// Mark a volunteer as proven
    #[command(before_help = "Examples:\n  manyhands node trust 1f2e3d4c")]
    Trust(NodeArgs),
    /// List the connected volunteers, and trust them for some hours
    #[command(
        before_help = "Examples:\n  manyhands node trust-room --hours 3\n  manyhands node trust-room --hours 3 --except 1f2e3d4c"
    )]
    TrustRoom(room::TrustRoomArgs),
    /// Stop trusting a volunteer; its own record still counts
    #[command(before_help = "Examples:\n  manyhands node untrust 1f2e3d4c")]
    Untrust(NodeArgs),
    /// Ban a volunteer; the ban is recorded on the ledger
    #[command(
        before_help = "Examples:\n  manyhands node ban 1f2e3d4c --days 7 --reason \"unstable memory\""
    )]
    Ban(BanArgs),
    /// Lift a volunteer's ban and pause, and overrule the referee where it has contradicted the
    /// volunteer
    #[command(before_help = "Examples:\n  manyhands node unban 1f2e3d4c")]
    Unban(UnbanArgs),
    /// Hide a volunteer's name, and any name that it chooses later
    #[command(
        before_help = "Examples:\n  manyhands node hide-name 1f2e3d4c\n  manyhands node hide-name 1f2e3d4c --undo"
    )]
    HideName(HideNameArgs),
    /// Manage private groups, for jobs with --policy pool:NAME
    #[command(
        subcommand,
        before_help = "Examples:\n  manyhands node pool add 1f2e3d4c lab3"
    )]
    Pool(PoolCommand),
    /// Count the volunteers who would take a private job now, for the Python client
    #[command(hide = true, before_help = "Examples:\n  manyhands node count")]
    Count {
        /// Count for a job of this project instead
        #[arg(long, value_name = "NAME")]
        project: Option<String>,
        #[command(flatten)]
        coordinator: CoordinatorArgs,
    },
}

#[derive(Debug, Subcommand)]
pub(super) enum PoolCommand {
    /// Add a volunteer to a group
    #[command(before_help = "Examples:\n  manyhands node pool add 1f2e3d4c lab3")]
    Add(PoolArgs),
    /// List the members of all groups, or of one
    #[command(
        before_help = "Examples:\n  manyhands node pool list\n  manyhands node pool list lab3"
    )]
    List(PoolListArgs),
    /// Remove a volunteer from a group
    #[command(before_help = "Examples:\n  manyhands node pool remove 1f2e3d4c lab3")]
    Remove(PoolArgs),
    /// Create an invitation, with which volunteers join a group without further approval
    #[command(
        before_help = "Examples:\n  manyhands node pool invite lab3 --machines 30 --output lab3.invitation"
    )]
    Invite(invitation::InviteArgs),
    /// List invitations, and how many volunteers each has admitted
    #[command(before_help = "Examples:\n  manyhands node pool invitations")]
    Invitations(CoordinatorArgs),
    /// Revoke an invitation; the volunteers that it admitted remain members
    #[command(before_help = "Examples:\n  manyhands node pool revoke 5a6b7c8d")]
    Revoke(invitation::RevokeArgs),
}

#[derive(Debug, Args)]
pub(super) struct BanArgs {
    /// Length of the ban in days [default: permanent]
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(1..=3650))]
    days: Option<u32>,
    /// Stop counting the volunteer's earlier votes, so that others check those results again.
    /// Lifting the ban does not undo this
    #[arg(long)]
    doubt: bool,
    #[command(flatten)]
    why: UnbanArgs,
}

#[derive(Debug, Args)]
pub(super) struct UnbanArgs {
    /// Reason for this decision; everyone can read it on the ledger
    #[arg(
        long,
        value_name = "TEXT",
        default_value = "by the operator",
        hide_default_value = true
    )]
    reason: String,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Args)]
pub(super) struct HideNameArgs {
    /// Show the name again
    #[arg(long)]
    undo: bool,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Args)]
pub(super) struct PoolArgs {
    /// Key of the volunteer, or its first digits, as listed by `node list`
    node: IdArg<NodeKey>,
    /// Name of the group
    pool: String,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(super) struct PoolListArgs {
    /// Name of the group [default: all groups]
    pool: Option<String>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(super) struct NodeArgs {
    /// Key of the volunteer, or its first digits, as listed by `node list`
    node: IdArg<NodeKey>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl NodeCommand {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        match self {
            Self::List(args) => list(args, console).await,
            Self::Count {
                project,
                coordinator,
            } => {
                let session = coordinator.connect(console).await?;
                let supply = session.client.supply(project.as_deref()).await?;
                session.print.show(&supply, || supply.able.to_string())
            }
            Self::Show(args) => show(args, console).await,
            Self::Pairs(args) => pairs(args, console).await,
            Self::Trust(args) => trust(args, true, console).await,
            Self::TrustRoom(args) => room::trust(args, console).await,
            Self::Untrust(args) => trust(args, false, console).await,
            Self::Ban(args) => ban(&args.why, Some(args), console).await,
            Self::Unban(args) => ban(args, None, console).await,
            Self::HideName(args) => hide_name(args, console).await,
            Self::Pool(PoolCommand::Add(args)) => pool(args, true, console).await,
            Self::Pool(PoolCommand::List(args)) => pool_list(args, console).await,
            Self::Pool(PoolCommand::Remove(args)) => pool(args, false, console).await,
            Self::Pool(PoolCommand::Invite(args)) => invitation::invite(args, console).await,
            Self::Pool(PoolCommand::Invitations(args)) => invitation::list(args, console).await,
            Self::Pool(PoolCommand::Revoke(args)) => invitation::revoke(args, console).await,
        }
    }
}

async fn list(coordinator: &CoordinatorArgs, console: &Console) -> Result<()> {
    let session = coordinator.connect(console).await?;
    let nodes = session.client.nodes().await?;
    session.print.show(&nodes, || {
        let ids = IdColumn::of(nodes.iter().map(|node| node.node_key));
        let head = [
            "NODE", "STATE", "PROVEN", "SLOTS", "ACCEPTED", "OUTVOTED", "INVALID", "DOUBLE",
            "REPLAYS", "LATE", "UNABLE", "EXPIRED", "REFUTED", "NAME",
        ];
        table(&head, nodes.iter().map(|node| row(node, ids)))
    })
}

const fn state(node: &NodeView) -> &'static str {
    match (node.state, node.pause) {
        (NodeState::Offline, _) => "offline",
        (_, Some(_)) => "paused",
        (NodeState::Idle, None) => "idle",
        (NodeState::Computing, None) => "computing",
        (NodeState::Unknown, None) => "unknown",
    }
}

fn row(node: &NodeView, ids: IdColumn) -> Vec<String> {
    let record = &node.record;
    let mut row = vec![
        ids.text(&node.node_key),
        state(node).to_owned(),
        if node.proven { "yes" } else { "no" }.to_owned(),
        node.slots.to_string(),
    ];
    let counts = [
        record.accepted,
        record.outvoted,
        record.invalid,
        record.double_votes,
        record.replays,
        record.superseded,
        record.unable,
        record.expired,
        node.reputation.refutations.into(),
    ];
    row.extend(counts.map(|count| count.to_string()));
    row.push(plain(node.name.as_deref().unwrap_or_default()));
    row
}

async fn show(args: &NodeArgs, console: &Console) -> Result<()> {
    let key = args.node.resolve(&args.coordinator, console).await?;
    let session = args.coordinator.connect(console).await?;
    let node = session.client.node(key).await?;
    session.print.show(&node, || describe(&node))
}

fn describe(node: &NodeView) -> String {
    let record = &node.record;
    let mut text = format!("node {}\n", node.node_key);
    let mut add = |name: &str, value: &dyn std::fmt::Display| {
        // Writing to a String does not fail.
        let _ = writeln!(text, "  {name:<13}{value}");
    };
    if let Some(name) = &node.name {
        add("name", &plain(name));
    }
    add("state", &state(node));
    add("running", &node.running);
    add("slots", &node.slots);
    add("engine", &plain(&node.engine));
    add("agent", &plain(&node.agent));
    let NodeReputation {
        streak,
        trusted,
        rests_until_ms,
        banned_until_ms,
        ban_reason,
        missing,
        quota,
        ..
    } = &node.reputation;
    let proven = match (node.proven, trusted) {
        (true, true) => "yes, marked by an admin".to_owned(),
        (true, false) => "yes".to_owned(),
        (false, _) => format!("no: it needs {missing} more accepted answers"),
    };
    add("proven", &proven);
    if let Some(until) = node.reputation.trusted_until_ms {
        add("trust ends", &time(until));
    }
    add("streak", &streak);
    if let Some(quota) = quota {
        add("may hold", &format!("{} at once", counted(*quota, "task")));
    }
    if let Some(until) = rests_until_ms {
        add("paused until", &time(*until));
    }
    if let Some(until) = banned_until_ms {
        add("banned until", &until_words(*until));
    }
    if let Some(reason) = ban_reason {
        add("banned for", &plain(reason));
    }
    if let Some(job) = node.reputation.refuted_in {
        let owners = counted(node.reputation.refutations, "submitter");
        add("refuted", &format!("for {owners}, last in job {job}"));
    }
    if let Some(at) = node.reputation.unbanned_at_ms {
        add("unbanned", &time(at));
    }
    add("first seen", &time(node.first_seen_ms));
    add("last seen", &time(node.last_seen_ms));
    add("assigned", &record.assigned);
    add("accepted", &record.accepted);
    add("outvoted", &record.outvoted);
    add("invalid", &record.invalid);
    add("double votes", &record.double_votes);
    add("replays", &record.replays);
    add("too late", &record.superseded);
    add("unable", &record.unable);
    add("returned", &record.returned);
    add("expired", &record.expired);
    add("credit", &instructions(record.credit));
    text
}

async fn pairs(coordinator: &CoordinatorArgs, console: &Console) -> Result<()> {
    let session = coordinator.connect(console).await?;
    let found = session.client.node_pairs().await?;
    if found.more > 0 {
        console.say(&format!("There are {} more pairs.", found.more));
    }
    session.print.show(&found, || {
        let pairs = found.pairs.iter();
        let ids = IdColumn::of(pairs.flat_map(|pair| [pair.node, pair.other]));
        let row = |pair: &NodePair| {
            vec![
                pair.tasks.to_string(),
                ids.text(&pair.node),
                ids.text(&pair.other),
            ]
        };
        let rows = found.pairs.iter().map(row);
        table(&["TASKS", "NODE", "SAME WRONG ANSWER AS"], rows)
    })
}

async fn trust(args: &NodeArgs, proven: bool, console: &Console) -> Result<()> {
    let key = args.node.resolve(&args.coordinator, console).await?;
    let session = args.coordinator.connect(console).await?;
    let node = session.client.trust_node(key, proven).await?;
    session.print.show(&node, || {
        let words = if node.proven {
            "is proven"
        } else {
            "is not proven"
        };
        format!("node {} {words}", node.node_key)
    })
}

/// Bans a node, or without `terms` lifts its ban.
async fn ban(args: &UnbanArgs, terms: Option<&BanArgs>, console: &Console) -> Result<()> {
    let key = args
        .node
        .node
        .resolve(&args.node.coordinator, console)
        .await?;
    let session = args.node.coordinator.connect(console).await?;
    let request = BanNode {
        banned: terms.is_some(),
        days: terms.and_then(|terms| terms.days),
        doubt: terms.is_some_and(|terms| terms.doubt),
        reason: args.reason.clone(),
    };
    let node = session.client.ban_node(key, &request).await?;
    session.print.show(&node, || {
        let words = node.reputation.banned_until_ms.map_or_else(
            || "is not banned".to_owned(),
            |until| format!("is banned until {}", until_words(until)),
        );
        let doubt = if request.doubt {
            "; its earlier votes no longer count"
        } else {
            ""
        };
        let lifted = node.lifted.map_or_default(lifted_words);
        format!("node {} {words}{doubt}{lifted}", node.node_key)
    })
}

/// A line for each thing that an unban has lifted.
fn lifted_words(lifted: Lifted) -> String {
    let mut lines = Vec::new();
    if lifted.ban {
        lines.push("Its ban is lifted.".to_owned());
    }
    if lifted.refutations > 0 {
        let owners = counted(lifted.refutations, "submitter");
        lines.push(format!("Its votes count again in the jobs of {owners}."));
    }
    if lifted.void_results > 0 {
        let results = counted(lifted.void_results, "void result");
        lines.push(format!(
            "The outcomes of its {results} may be accepted again."
        ));
    }
    if lines.is_empty() {
        lines.push("It was neither banned nor refuted.".to_owned());
    }
    format!("\n{}", lines.join("\n"))
}

async fn hide_name(args: &HideNameArgs, console: &Console) -> Result<()> {
    let NodeArgs { node, coordinator } = &args.node;
    let key = node.resolve(coordinator, console).await?;
    let session = coordinator.connect(console).await?;
    let hidden = !args.undo;
    let node = session.client.hide_name(key, &Hide { hidden }).await?;
    session.print.show(&node, || {
        let is = if hidden { "is" } else { "is not" };
        format!("the name of node {key} {is} hidden")
    })
}

fn until_words(until: UnixMs) -> String {
    if until == UnixMs(u64::MAX) {
        "an admin ends the ban".to_owned()
    } else {
        time(until)
    }
}

async fn pool_list(args: &PoolListArgs, console: &Console) -> Result<()> {
    let session = args.coordinator.connect(console).await?;
    let members = session.client.pool_members(args.pool.as_deref()).await?;
    session.print.show(&members, || {
        let ids = IdColumn::of(members.iter().map(|member| member.node_key));
        let row = |member: &PoolMember| vec![plain(&member.pool), ids.text(&member.node_key)];
        table(&["GROUP", "NODE"], members.iter().map(row))
    })
}

async fn pool(args: &PoolArgs, member: bool, console: &Console) -> Result<()> {
    // A member that has not joined yet is in no list of volunteers, so look it up in the group.
    let key = match (args.node.whole(), member) {
        (Some(key), _) => key,
        (None, true) => args.node.resolve(&args.coordinator, console).await?,
        (None, false) => {
            let session = args.coordinator.connect(console).await?;
            let members = session.client.pool_members(Some(&args.pool)).await?;
            let what = format!("member of {}", plain(&args.pool));
            let members = members.into_iter().map(|member| member.node_key);
            args.node
                .find_in(members, &what, "manyhands node pool list")?
        }
    };
    let session = args.coordinator.connect(console).await?;
    let request = ChangePool {
        pool: args.pool.clone(),
        member,
    };
    let node = session.client.change_pool(key, &request).await?;
    session.print.show(&node, || {
        let (key, pool) = (node.node_key, plain(&args.pool));
        let all = match node.pools.as_slice() {
            [] => "it is in no group".to_owned(),
            pools => format!("its groups: {}", plain(&pools.join(", "))),
        };
        let is = if member { "is" } else { "is not" };
        format!("node {key} {is} a member of {pool}; {all}")
    })
}
