//! What the ledger's public routes learn from the database, while too few storage nodes answer.

use crate::store::Store;
use futures_util::future::BoxFuture;
use storage_node::reads::LeaderRecords;

#[derive(Debug)]
pub(super) struct StoredBlocks(pub(super) Store);

impl LeaderRecords for StoredBlocks {
    fn newest_checkpoint(&self) -> BoxFuture<'_, Option<String>> {
        Box::pin(async {
            match self.0.ledger_last_stored().await {
                Ok(block) => block?.certificate,
                Err(error) => {
                    tracing::warn!(%error, "the newest stored block cannot be read");
                    None
                }
            }
        })
    }
}
