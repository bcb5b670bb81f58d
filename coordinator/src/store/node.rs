//! Volunteer nodes: their counters, their reputation, and the reasons of bans.
//!
//! Idle nodes that have earned nothing are deleted: anyone can make any number of keys, and each
//! one that joins gets a row.

use super::column::{containing, text};
use super::connection::Pool;
use super::hour::hour_of;
use super::page::{Page, one_more};
use super::{Result, Store, Tx, device};
use server::query::{Batch, Columns as _, bind, sql};
use shared::api::nodes::NodeRecord;
use shared::ids::{DAY_MS, JobId, NodeKey, UnixMs};
use sqlx::any::AnyRow;
use std::sync::LazyLock;

/// Time since the node was last seen, in ms.
const FORGOTTEN_MS: u64 = 30 * DAY_MS;
/// Rows deleted in one transaction. Few, so that commits of certificates do not wait for long.
const AT_ONCE: i64 = 500;
/// `standing` holds what admins have decided about a node and its misbehaviour, so such a node
/// stays.
const FORGET: &str = "DELETE FROM nodes WHERE node_key IN \
     (SELECT n.node_key FROM nodes n WHERE n.last_seen_ms < $1 AND n.accepted = 0 AND n.standing IS NULL \
     AND NOT EXISTS (SELECT 1 FROM pool_members p WHERE p.node_key = n.node_key) LIMIT $2)";

const SET: &str = "INSERT INTO node_names (node_key, name, at_ms) VALUES ($1, $2, $3) \
     ON CONFLICT (node_key) DO UPDATE SET name = excluded.name, at_ms = excluded.at_ms \
     WHERE node_names.at_ms <= excluded.at_ms";
const HIDE: &str = "INSERT INTO node_names (node_key, name, at_ms, hidden) VALUES ($1, '', 0, $2) \
     ON CONFLICT (node_key) DO UPDATE SET hidden = excluded.hidden";
/// What an operator has hidden stays hidden when the node returns.
const FORGET_NAME: &str = "DELETE FROM node_names WHERE hidden = 0 \
     AND NOT EXISTS (SELECT 1 FROM nodes n WHERE n.node_key = node_names.node_key)";

/// Changes to a node's record since the last commit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeDelta {
    pub node_key: NodeKey,
    /// Added to its counters.
    pub add: NodeRecord,
    /// The new reputation if it has changed, encoded by the scheduler.
    pub reputation: Option<String>,
    /// Set if the node was banned since the last commit.
    pub ban_reason: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeRow {
    pub node_key: NodeKey,
    pub first_seen_ms: UnixMs,
    /// When it last joined or voted.
    pub last_seen_ms: UnixMs,
    /// The WebAssembly engine, as the node reported it.
    pub engine: String,
    /// Program and version of the node, as it reported them.
    pub agent: String,
    /// Counters of its assignments and votes.
    pub record: NodeRecord,
    /// Its reputation, encoded by the scheduler; `None` until it has earned something.
    pub reputation: Option<String>,
    /// Reason of the last ban.
    pub ban_reason: Option<String>,
    pub unbanned_at_ms: Option<UnixMs>,
    /// Number of owners for whom it is refuted.
    pub refutations: u32,
    /// The job of the newest of these refutations.
    pub refuted_in: Option<JobId>,
    /// Its name, unless the operator hides it.
    pub name: Option<String>,
}

static ADD: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "INSERT INTO nodes (node_key, first_seen_ms, last_seen_ms, engine, agent, assigned, accepted, outvoted, \
         invalid, superseded, double_votes, replays, unable, returned, expired, credit, standing, ban_reason, \
         helped_hour)",
        19,
        "ON CONFLICT (node_key) DO UPDATE SET last_seen_ms = excluded.last_seen_ms, \
         assigned = nodes.assigned + excluded.assigned, accepted = nodes.accepted + excluded.accepted, \
         outvoted = nodes.outvoted + excluded.outvoted, invalid = nodes.invalid + excluded.invalid, \
         superseded = nodes.superseded + excluded.superseded, \
         double_votes = nodes.double_votes + excluded.double_votes, \
         replays = nodes.replays + excluded.replays, unable = nodes.unable + excluded.unable, \
         returned = nodes.returned + excluded.returned, expired = nodes.expired + excluded.expired, \
         credit = nodes.credit + excluded.credit, standing = COALESCE(excluded.standing, nodes.standing), \
         ban_reason = COALESCE(excluded.ban_reason, nodes.ban_reason), \
         helped_hour = COALESCE(excluded.helped_hour, nodes.helped_hour)",
    )
});
const SEEN: &str = "INSERT INTO nodes (node_key, first_seen_ms, last_seen_ms, engine, agent, assigned, accepted, \
     outvoted, invalid, superseded, double_votes, replays, unable, returned, expired, credit) \
     VALUES ($1, $2, $2, $3, $4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0) \
     ON CONFLICT (node_key) DO UPDATE SET last_seen_ms = excluded.last_seen_ms, engine = excluded.engine, \
     agent = excluded.agent";

macro_rules! select_nodes {
    ($tail:literal) => {
        concat!(
            "SELECT node_key, first_seen_ms, last_seen_ms, engine, agent, assigned, accepted, outvoted, invalid, \
             superseded, double_votes, replays, unable, returned, expired, credit, standing, ban_reason, \
             unbanned_at_ms, (SELECT COUNT(DISTINCT c.owner_key) FROM caught_keys c \
             WHERE c.node_key = nodes.node_key AND c.is_lifted = 0) AS refutations, \
             (SELECT j.id FROM caught_keys c JOIN jobs j ON j.num = c.job WHERE c.node_key = nodes.node_key \
             AND c.owner_key IS NOT NULL AND c.is_lifted = 0 ORDER BY c.num DESC LIMIT 1) AS refuted_in, \
             (SELECT n.name FROM node_names n WHERE n.node_key = nodes.node_key AND n.hidden = 0 AND n.name <> '') \
             AS name FROM nodes ",
            $tail
        )
    };
}
const GET: &str = select_nodes!("WHERE node_key = $1");
const PAGE: &str = select_nodes!("WHERE node_key > $1 ORDER BY node_key LIMIT $2");
/// `lower` of SQLite knows only A to Z, so a name is also compared as it was typed.
const FOUND: &str = select_nodes!(
    "WHERE node_key > $1 AND ($5 = 0 OR ban_reason IS NOT NULL OR node_key IN \
     (SELECT c.node_key FROM caught_keys c)) AND ($4 = '%%' OR node_key IN \
     (SELECT n.node_key FROM node_names n WHERE n.hidden = 0 \
     AND (lower(n.name) LIKE $4 ESCAPE '!' OR replace(n.name, $3, '') <> n.name))) ORDER BY node_key LIMIT $2"
);
static AMONG: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH wanted (wanted_key) AS (",
        1,
        concat!(") ", select_nodes!("JOIN wanted ON wanted_key = node_key")),
    )
});
const ONCE_BANNED: &str = select_nodes!("WHERE ban_reason IS NOT NULL");

impl Store {
    /// Records that a node has joined and what it reports about itself. Returns its record.
    pub async fn node_joined(
        &self,
        node: NodeKey,
        engine: &str,
        agent: &str,
        now: UnixMs,
    ) -> Result<NodeRow> {
        let mut tx = self.tx("node_joined").await?;
        let seen = sql!(SEEN, node, now, text(engine), text(agent));
        seen.execute(tx.conn()).await?;
        if let Some(row) = sql!(device::LOCK, node).fetch_all(tx.conn()).await?.pop() {
            device::share_profile(&mut tx, row.id("account")?, node).await?;
        }
        let row = sql!(GET, node).fetch_one(tx.conn()).await?;
        tx.commit().await?;
        record(&row)
    }

    /// Changes records of nodes outside a commit of decisions.
    pub async fn nodes_apply(&self, deltas: &[NodeDelta], now: UnixMs) -> Result<()> {
        let mut tx = self.tx("nodes_apply").await?;
        apply(&mut tx, deltas, now).await?;
        tx.commit().await
    }

    pub async fn node_get(&self, node: NodeKey) -> Result<Option<NodeRow>> {
        let row = sql!(GET, node).fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// Nodes in the order of their keys.
    pub async fn nodes_page(
        &self,
        after: Option<NodeKey>,
        limit: u32,
    ) -> Result<Page<NodeRow, NodeKey>> {
        let query = sql!(
            PAGE,
            after.map_or_else(Vec::new, |node| node.0.to_vec()),
            one_more(limit)
        );
        let rows = query.fetch_all(&self.reader).await?;
        let nodes = rows.iter().map(record).collect::<Result<_>>()?;
        Ok(Page::cut(nodes, limit, |last: &NodeRow| last.node_key))
    }

    /// Nodes whose name has this text, and with `once_banned` only those that were ever banned.
    pub async fn nodes_found(
        &self,
        (name, once_banned): (&str, bool),
        after: Option<NodeKey>,
        limit: u32,
    ) -> Result<Page<NodeRow, NodeKey>> {
        let query = sql!(
            FOUND,
            after.map_or_else(Vec::new, |node| node.0.to_vec()),
            one_more(limit),
            text(name),
            containing(name),
            once_banned
        );
        let rows = query.fetch_all(&self.reader).await?;
        let nodes = rows.iter().map(record).collect::<Result<_>>()?;
        Ok(Page::cut(nodes, limit, |last: &NodeRow| last.node_key))
    }

    /// The records of those of these nodes that have one, in any order.
    pub async fn nodes_get(&self, keys: &[NodeKey]) -> Result<Vec<NodeRow>> {
        let mut nodes = Vec::new();
        for (sql, keys) in AMONG.cut(self.dialect, keys) {
            let query = keys
                .iter()
                .fold(sqlx::query(sql), |query, key| bind!(query, key));
            for row in query.fetch_all(&self.reader).await? {
                nodes.push(record(&row)?);
            }
        }
        Ok(nodes)
    }

    /// Deletes nodes that never had a vote accepted and were not seen for 30 days, and their names.
    pub(in crate::store) async fn forget_idle_nodes(&self, now: UnixMs) -> Result<()> {
        let seen_before = UnixMs(now.0.saturating_sub(FORGOTTEN_MS));
        loop {
            let forget = sql!(FORGET, seen_before, AT_ONCE);
            if forget.execute(&self.writer).await?.rows_affected() == 0 {
                let links = sql!(device::FORGET, seen_before);
                links.execute(&self.writer).await?;
                return self.forget_node_names().await;
            }
        }
    }

    /// Names a node; an empty name takes the last one back. Returns `false` if it has a later one.
    pub async fn node_name_set(
        &self,
        node: NodeKey,
        name: &str,
        signed_at: UnixMs,
    ) -> Result<bool> {
        let mut tx = self.tx("node_name_set").await?;
        sql!(device::LOCK, node).execute(tx.conn()).await?;
        let set = sql!(SET, node, text(name), signed_at);
        let is_set = set.execute(tx.conn()).await?.rows_affected() == 1;
        sql!(device::COPY_NAME, node).execute(tx.conn()).await?;
        tx.commit().await?;
        Ok(is_set)
    }

    /// Hides the name of a node and all later ones, or shows it again.
    pub async fn node_name_hide(&self, node: NodeKey, hidden: bool) -> Result<()> {
        let mut tx = self.tx("node_name_hide").await?;
        sql!(device::LOCK, node).execute(tx.conn()).await?;
        sql!(HIDE, node, hidden).execute(tx.conn()).await?;
        sql!(device::COPY_NAME, node).execute(tx.conn()).await?;
        tx.commit().await
    }

    /// Deletes the names of nodes that were forgotten.
    pub(in crate::store) async fn forget_node_names(&self) -> Result<()> {
        sqlx::query(FORGET_NAME).execute(&self.writer).await?;
        Ok(())
    }
}

pub(super) async fn once_banned(reader: &Pool) -> Result<Vec<NodeRow>> {
    let rows = sqlx::query(ONCE_BANNED).fetch_all(reader).await?;
    rows.iter().map(record).collect()
}

/// Applies changes in the order of the keys, so that two transactions cannot deadlock.
pub(super) async fn apply(tx: &mut Tx, deltas: &[NodeDelta], now: UnixMs) -> Result<()> {
    let mut deltas: Vec<NodeDelta> = deltas.to_vec();
    deltas.sort_unstable_by_key(|delta| delta.node_key);
    deltas.dedup_by(|later, earlier| earlier.merge(later));
    for (sql, chunk) in ADD.cut(tx.dialect, &deltas) {
        let mut query = sqlx::query(sql);
        for delta in chunk {
            let add = &delta.add;
            query = bind!(query, delta.node_key, now, now, "", "");
            for counter in [
                add.assigned,
                add.accepted,
                add.outvoted,
                add.invalid,
                add.superseded,
                add.double_votes,
                add.replays,
                add.unable,
                add.returned,
                add.expired,
                add.credit,
            ] {
                query = bind!(query, counter);
            }
            query = bind!(
                query,
                delta.reputation,
                delta.ban_reason.as_deref().map(text),
                (add.accepted > 0).then(|| hour_of(now))
            );
        }
        query.execute(tx.conn()).await?;
    }
    Ok(())
}

impl NodeDelta {
    /// Adds a later change of the same node. Returns `false` if it is another node's.
    fn merge(&mut self, later: &Self) -> bool {
        if self.node_key != later.node_key {
            return false;
        }
        let (sum, add) = (&mut self.add, &later.add);
        for (sum, add) in [
            (&mut sum.assigned, add.assigned),
            (&mut sum.accepted, add.accepted),
            (&mut sum.outvoted, add.outvoted),
            (&mut sum.invalid, add.invalid),
            (&mut sum.superseded, add.superseded),
            (&mut sum.double_votes, add.double_votes),
            (&mut sum.replays, add.replays),
            (&mut sum.unable, add.unable),
            (&mut sum.returned, add.returned),
            (&mut sum.expired, add.expired),
            (&mut sum.credit, add.credit),
        ] {
            *sum = sum.saturating_add(add);
        }
        if later.reputation.is_some() {
            self.reputation.clone_from(&later.reputation);
        }
        if later.ban_reason.is_some() {
            self.ban_reason.clone_from(&later.ban_reason);
        }
        true
    }
}

fn record(row: &AnyRow) -> Result<NodeRow> {
    Ok(NodeRow {
        node_key: row.id("node_key")?,
        first_seen_ms: row.time("first_seen_ms")?,
        last_seen_ms: row.time("last_seen_ms")?,
        engine: row.string("engine")?,
        agent: row.string("agent")?,
        record: NodeRecord {
            assigned: row.number("assigned")?,
            accepted: row.number("accepted")?,
            outvoted: row.number("outvoted")?,
            invalid: row.number("invalid")?,
            superseded: row.number("superseded")?,
            double_votes: row.number("double_votes")?,
            replays: row.number("replays")?,
            unable: row.number("unable")?,
            returned: row.number("returned")?,
            expired: row.number("expired")?,
            credit: row.number("credit")?,
        },
        reputation: row.string_or_null("standing")?,
        ban_reason: row.string_or_null("ban_reason")?,
        unbanned_at_ms: row.time_or_null("unbanned_at_ms")?,
        refutations: row.number("refutations")?,
        refuted_in: row.id_or_null("refuted_in")?,
        name: row.string_or_null("name")?,
    })
}
