//! Linked devices. An account has no row of its own: it exists while it has devices. Its name and
//! team are copied to each device that has connected, so they are read like those of any node.

use super::team::{keep_contribution, team_choice};
use super::{Result, Store, Tx};
use server::query::{Columns as _, sql};
use shared::api::accounts::{AccountView, DeviceView};
use shared::crypto::http_auth::MAX_SKEW_MS;
use shared::ids::{Digest, NodeKey, UnixMs};
use shared::volunteer::account::MAX_DEVICES;
use std::collections::BTreeMap;

/// Result of [`Store::device_link`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DeviceLinked {
    /// With the keys of all devices of the account.
    Done(Vec<NodeKey>),
    /// The account does not exist, and only a node that has connected may create one.
    NoAccount,
    Full,
    /// The device has signed a later request.
    Outdated,
}

/// For lists that are grouped by `g.who`, which is an account or the key of an unlinked node: the
/// key that stands for the group. A banned device comes last, so that its ban hides no other device.
macro_rules! listed_key {
    () => {
        "COALESCE((SELECT x.node_key FROM devices v JOIN nodes x ON x.node_key = v.node_key \
         WHERE v.account = g.who ORDER BY x.ban_reason IS NOT NULL, x.last_seen_ms DESC LIMIT 1), g.who) AS node_key"
    };
}
pub(super) use listed_key;

/// Joins the row `s` of node `$1` with the nodes `n` of its account.
macro_rules! with_account {
    () => {
        " s JOIN devices d ON d.node_key = s.node_key JOIN devices o ON o.account = d.account \
         JOIN nodes n ON n.node_key = o.node_key WHERE s.node_key = $1 "
    };
}
pub(super) const COPY_NAME: &str = concat!(
    "INSERT INTO node_names (node_key, name, at_ms, hidden) SELECT n.node_key, s.name, s.at_ms, s.hidden FROM node_names",
    with_account!(),
    "ON CONFLICT (node_key) DO UPDATE SET name = excluded.name, at_ms = excluded.at_ms, hidden = excluded.hidden"
);
pub(super) const COPY_TEAM: &str = concat!(
    "INSERT INTO team_members (node_key, team, name, ranked, at_ms, accepted_before, credit_before) \
     SELECT n.node_key, s.team, s.name, s.ranked, s.at_ms, n.accepted, n.credit FROM team_members",
    with_account!(),
    keep_contribution!()
);
/// Makes other changes to the account of node `$1` wait. Only PostgreSQL has several writers.
pub(super) const LOCK: &str = "UPDATE devices SET linked_at_ms = linked_at_ms \
     WHERE account = (SELECT account FROM devices WHERE node_key = $1) RETURNING account";
/// The name and the team of an account. Those of device `$2` count only if the others have none.
/// Linking must not show a name that the operator hides.
const NAME: &str = "SELECT s.node_key, s.name, s.hidden FROM devices d JOIN node_names s ON s.node_key = d.node_key \
     WHERE d.account = $1 ORDER BY s.hidden DESC, s.name = '', s.node_key = $2 LIMIT 1";
const TEAM: &str = "SELECT s.node_key, s.team, s.name, s.ranked FROM devices d JOIN team_members s ON s.node_key = d.node_key \
     WHERE d.account = $1 ORDER BY s.name = '', s.node_key = $2 LIMIT 1";
const DEVICES: &str = "SELECT d.node_key, COALESCE(n.accepted, 0) AS results, COALESCE(n.credit, 0) AS credit \
     FROM devices d LEFT JOIN nodes n ON n.node_key = d.node_key WHERE d.account = $1 ORDER BY d.linked_at_ms, d.node_key";
const ALL: &str = "SELECT node_key, account FROM devices";
/// The latest request counts, as with names.
const NOTE_REQUEST: &str = "INSERT INTO device_requests (node_key, signed_at_ms) VALUES ($1, $2) \
     ON CONFLICT (node_key) DO UPDATE SET signed_at_ms = excluded.signed_at_ms \
     WHERE device_requests.signed_at_ms <= excluded.signed_at_ms";
const FORGET_REQUESTS: &str = "DELETE FROM device_requests WHERE signed_at_ms < $1";
/// Requests older than [`MAX_SKEW_MS`] are refused. The margin is for those that wait their turn.
const REQUESTS_KEPT_MS: u64 = 10 * MAX_SKEW_MS;
const LINK: &str = "INSERT INTO devices (node_key, account, linked_at_ms) VALUES ($1, $2, $3) \
     ON CONFLICT (node_key) DO UPDATE SET account = excluded.account";
const UNLINK: &str = "DELETE FROM devices WHERE node_key = $1 RETURNING account";
/// Keys cost nothing, so an account needs a device that has passed the handshake.
const END_UNUSED: &str = "DELETE FROM devices WHERE account = $1 \
     AND NOT EXISTS (SELECT 1 FROM devices d JOIN nodes n ON n.node_key = d.node_key WHERE d.account = $1)";
pub(super) const FORGET: &str = "DELETE FROM devices WHERE linked_at_ms < $1 \
     AND NOT EXISTS (SELECT 1 FROM nodes n WHERE n.node_key = devices.node_key)";

impl Store {
    /// Moves a node to an account, or to none. A node that is unlinked keeps its name and team.
    pub async fn device_link(
        &self,
        node: NodeKey,
        account: Option<Digest>,
        signed_at: UnixMs,
        now: UnixMs,
    ) -> Result<DeviceLinked> {
        let mut tx = self.tx("device_link").await?;
        let forget = sql!(
            FORGET_REQUESTS,
            UnixMs(now.0.saturating_sub(REQUESTS_KEPT_MS))
        );
        forget.execute(tx.conn()).await?;
        let noted = sql!(NOTE_REQUEST, node, signed_at)
            .execute(tx.conn())
            .await?;
        if noted.rows_affected() == 0 {
            return Ok(DeviceLinked::Outdated);
        }
        let former = sql!(UNLINK, node).fetch_optional(tx.conn()).await?;
        let mut keys = Vec::new();
        if let Some(account) = account {
            sql!(LINK, node, account, now).execute(tx.conn()).await?;
            sql!(LOCK, node).execute(tx.conn()).await?;
            sql!(END_UNUSED, account).execute(tx.conn()).await?;
            for row in sql!(DEVICES, account).fetch_all(tx.conn()).await? {
                keys.push(row.id("node_key")?);
            }
            match keys.len() {
                0 => return Ok(DeviceLinked::NoAccount),
                1..=MAX_DEVICES => share_profile(&mut tx, account, node).await?,
                _ => return Ok(DeviceLinked::Full),
            }
        }
        if let Some(row) = former {
            let former: Digest = row.id("account")?;
            sql!(END_UNUSED, former).execute(tx.conn()).await?;
        }
        tx.commit().await?;
        Ok(DeviceLinked::Done(keys))
    }

    /// The keys of each account that has several devices.
    pub async fn device_groups(&self) -> Result<Vec<Vec<NodeKey>>> {
        let mut groups = BTreeMap::<Digest, Vec<NodeKey>>::new();
        for row in sqlx::query(ALL).fetch_all(&self.reader).await? {
            let keys = groups.entry(row.id("account")?).or_default();
            keys.push(row.id("node_key")?);
        }
        Ok(groups.into_values().filter(|keys| keys.len() > 1).collect())
    }

    pub async fn account(&self, id: Digest) -> Result<AccountView> {
        let (mut account, nobody) = (AccountView::default(), NodeKey([0; 32]));
        for row in sql!(DEVICES, id).fetch_all(&self.reader).await? {
            account.devices.push(DeviceView {
                node_key: row.id("node_key")?,
                results: row.number("results")?,
                credit: row.number("credit")?,
            });
        }
        if let Some(row) = sql!(NAME, id, nobody).fetch_optional(&self.reader).await?
            && !row.flag("hidden")?
        {
            account.name = row.string("name")?;
        }
        let team = sql!(TEAM, id, nobody).fetch_optional(&self.reader).await?;
        account.team = team.as_ref().map(team_choice).transpose()?;
        Ok(account)
    }
}

/// Gives all devices of an account the same name and team, after the device `new` has arrived.
pub(super) async fn share_profile(tx: &mut Tx, account: Digest, new: NodeKey) -> Result<()> {
    for (find, copy) in [(NAME, COPY_NAME), (TEAM, COPY_TEAM)] {
        if let Some(row) = sql!(find, account, new).fetch_optional(tx.conn()).await? {
            let source: NodeKey = row.id("node_key")?;
            sql!(copy, source).execute(tx.conn()).await?;
        }
    }
    Ok(())
}
