//! Teams of volunteers. A team has no row of its own: it exists while it has members.

use super::column::text;
use super::device::{COPY_TEAM, LOCK, listed_key};
use super::names::named;
use super::numbers::{Ranking, variant};
use super::{Result, Store};
use server::query::{Columns as _, sql};
use shared::api::teams::{RankedMember, TeamView};
use shared::ids::{NodeKey, TeamId};
use shared::volunteer::team::{Membership, TeamChoice};
use sqlx::any::AnyRow;

/// Result of [`Store::team_join`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TeamJoined {
    Joined,
    /// The node has a later statement.
    Outdated,
    /// The team has members, and they know it by another name.
    OtherName,
}

const OTHER_NAME: &str = "SELECT 1 AS yes FROM team_members \
     WHERE team = $1 AND name <> '' AND name <> $2 LIMIT 1";
/// A member that only changes `ranked` keeps what it has done for the team.
macro_rules! keep_contribution {
    () => {
        "ON CONFLICT (node_key) DO UPDATE SET team = excluded.team, name = excluded.name, \
         ranked = excluded.ranked, at_ms = excluded.at_ms, \
         accepted_before = CASE WHEN team_members.team = excluded.team AND team_members.name = excluded.name \
         THEN team_members.accepted_before ELSE excluded.accepted_before END, \
         credit_before = CASE WHEN team_members.team = excluded.team AND team_members.name = excluded.name \
         THEN team_members.credit_before ELSE excluded.credit_before END"
    };
}
pub(super) use keep_contribution;
const JOIN: &str = concat!(
    "INSERT INTO team_members (node_key, team, name, ranked, at_ms, accepted_before, credit_before) \
     SELECT node_key, $2, $3, $4, $5, accepted, credit FROM nodes WHERE node_key = $1 ",
    keep_contribution!(),
    " WHERE team_members.at_ms <= excluded.at_ms"
);
/// Linked devices are one member.
const TOTALS: &str = "SELECT m.name, COUNT(DISTINCT COALESCE(d.account, m.node_key)) AS members, \
     CAST(SUM(n.accepted - m.accepted_before) AS BIGINT) AS results, CAST(SUM(n.credit - m.credit_before) AS BIGINT) AS credit \
     FROM team_members m JOIN nodes n ON n.node_key = m.node_key LEFT JOIN devices d ON d.node_key = m.node_key \
     WHERE m.team = $1 AND m.name <> '' GROUP BY m.name ORDER BY members DESC LIMIT 1";
const RANKING: &str = named!(
    "SELECT ",
    listed_key!(),
    ", g.name, g.results, g.credit FROM (SELECT COALESCE(d.account, m.node_key) AS who, a.name, \
     CAST(SUM(n.accepted - m.accepted_before) AS BIGINT) AS results, \
     CAST(SUM(n.credit - m.credit_before) AS BIGINT) AS credit \
     FROM team_members m JOIN nodes n ON n.node_key = m.node_key JOIN node_names a ON a.node_key = m.node_key \
     LEFT JOIN devices d ON d.node_key = m.node_key \
     WHERE m.team = $1 AND m.name <> '' AND m.ranked > {Ranking::None} \
     AND a.hidden = 0 AND a.name <> '' GROUP BY who, a.name) g ORDER BY g.credit DESC, g.name LIMIT 100"
);

impl Store {
    /// Records the team of a node that has joined the coordinator.
    pub async fn team_join(&self, membership: &Membership) -> Result<TeamJoined> {
        let (node, team) = (membership.node_key, &membership.team);
        let mut tx = self.tx("team_join").await?;
        sql!(LOCK, node).execute(tx.conn()).await?;
        let other = sql!(OTHER_NAME, team.id, text(&team.name));
        if !team.name.is_empty() && other.fetch_optional(tx.conn()).await?.is_some() {
            return Ok(TeamJoined::OtherName);
        }
        let join = sql!(
            JOIN,
            node,
            team.id,
            text(&team.name),
            u32::from(team.visibility()),
            membership.time_ms
        );
        if join.execute(tx.conn()).await?.rows_affected() == 0 {
            return Ok(TeamJoined::Outdated);
        }
        sql!(COPY_TEAM, node).execute(tx.conn()).await?;
        tx.commit().await?;
        Ok(TeamJoined::Joined)
    }

    /// A team without its ranking. `None` if it has no members.
    pub async fn team(&self, id: TeamId) -> Result<Option<TeamView>> {
        let query = sql!(TOTALS, id);
        let Some(row) = query.fetch_optional(&self.reader).await? else {
            return Ok(None);
        };
        Ok(Some(TeamView {
            name: row.string("name")?,
            members: row.number("members")?,
            results: row.number("results")?,
            credit: row.number("credit")?,
            ranking: Vec::new(),
        }))
    }

    pub async fn team_ranking(&self, id: TeamId) -> Result<Vec<(NodeKey, RankedMember)>> {
        let rows = sql!(RANKING, id).fetch_all(&self.reader).await?;
        let members = rows.iter().map(|row| {
            let member = RankedMember {
                name: row.string("name")?,
                results: row.number("results")?,
                credit: row.number("credit")?,
            };
            Ok((row.id("node_key")?, member))
        });
        members.collect()
    }
}

/// Reads the columns `team`, `name` and `ranked` of a member.
pub(super) fn team_choice(row: &AnyRow) -> Result<TeamChoice> {
    let ranking = variant::<Ranking>(row, "ranked")?;
    Ok(TeamChoice {
        id: row.id("team")?,
        name: row.string("name")?,
        is_ranked: ranking != Ranking::None,
        is_public: ranking == Ranking::Public,
    })
}
