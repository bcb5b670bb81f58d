//! Submitter keys that the leader has reported as stolen. They get no results from this node.

use super::Db;
use crate::error::{Result, StorageError};
use crate::wire;
use shared::ids::SubmitterKey;
use std::collections::BTreeSet;

/// Meta entry with the keys.
const STOLEN_KEYS: &str = "stolen_keys";

impl Db {
    pub(crate) async fn stolen_keys(&self) -> Result<BTreeSet<SubmitterKey>> {
        let Some(kept) = self.meta(STOLEN_KEYS).await? else {
            return Ok(BTreeSet::new());
        };
        wire::decode(&kept).map_err(|_| StorageError::Corrupt(STOLEN_KEYS))
    }

    /// Records for each of these keys whether it is stolen. Other keys stay as they are, so a
    /// leader that was restored from an older backup does not let a thief back in.
    pub(crate) async fn note_stolen_keys(&self, marks: &[(SubmitterKey, bool)]) -> Result<()> {
        let mut tx = self.tx(STOLEN_KEYS).await?;
        let before = self.stolen_keys().await?;
        let mut keys = before.clone();
        for (key, is_stolen) in marks {
            if *is_stolen {
                keys.insert(*key);
            } else {
                keys.remove(key);
            }
        }
        if keys != before {
            tx.put_meta(STOLEN_KEYS, &wire::encode(&keys)).await?;
        }
        tx.commit().await
    }
}
