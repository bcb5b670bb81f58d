//! Names that volunteers have given themselves.

use crate::store::column::{at, text};
use crate::store::{Result, Store};
use shared::ids::{NodeKey, UnixMs};

const SET: &str = "INSERT INTO node_names (node_key, name, at_ms) VALUES ($1, $2, $3) \
     ON CONFLICT (node_key) DO UPDATE SET name = excluded.name, at_ms = excluded.at_ms \
     WHERE node_names.at_ms <= excluded.at_ms";
const HIDE: &str = "INSERT INTO node_names (node_key, name, at_ms, hidden) VALUES ($1, '', 0, $2) \
     ON CONFLICT (node_key) DO UPDATE SET hidden = excluded.hidden";
/// What an operator has hidden stays hidden when the node returns.
const FORGET: &str = "DELETE FROM node_names WHERE hidden = 0 \
     AND NOT EXISTS (SELECT 1 FROM nodes n WHERE n.node_key = node_names.node_key)";

impl Store {
    /// Names a node; an empty name takes the last one back. Returns `false` if it has a later one.
    pub async fn node_name_set(
        &self,
        node: NodeKey,
        name: &str,
        signed_at: UnixMs,
    ) -> Result<bool> {
        let set = sqlx::query(SET)
            .bind(&node.0[..])
            .bind(text(name))
            .bind(at(signed_at));
        Ok(set.execute(&self.writer).await?.rows_affected() == 1)
    }

    /// Hides the name of a node and all later ones, or shows it again.
    pub async fn node_name_hide(&self, node: NodeKey, hidden: bool) -> Result<()> {
        let hide = sqlx::query(HIDE).bind(&node.0[..]).bind(i64::from(hidden));
        hide.execute(&self.writer).await?;
        Ok(())
    }

    /// Deletes the names of nodes that were forgotten.
    pub(in crate::store) async fn forget_node_names(&self) -> Result<()> {
        sqlx::query(FORGET).execute(&self.writer).await?;
        Ok(())
    }
}
