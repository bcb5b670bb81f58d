//! What a reader would ask for to accept a newer checkpoint, so that it can be sent with a proof.

use super::{LedgerReads, notices, tiles};
use axum::body::to_bytes;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, Uri};
use axum::response::Response;
use futures_util::future::{BoxFuture, try_join, try_join_all};
use server::problem::ApiError;
use shared::api::feed::LedgerPart;
use shared::crypto::merkle::Plan;
use shared::ledger::log::tiles::{TileId, TilePath};
use std::collections::BTreeSet;

/// Largest part, bytes. A tile has at most 8 KiB.
const MAX_PART_BYTES: usize = 64 << 10;

impl LedgerReads {
    /// The tiles which show that the log of `new` entries begins with that of `old` entries, and the
    /// notices about restorations. Empty unless the log has grown.
    pub fn growth_parts(
        &self,
        old: u64,
        new: u64,
    ) -> BoxFuture<'_, Result<Vec<LedgerPart>, ApiError>> {
        // Boxed, or the coordinator would compile these routes again.
        Box::pin(async move {
            if old >= new {
                return Ok(Vec::new());
            }

            let consistency = Plan::consistency(old, new).map_err(ApiError::internal)?;
            let old_root = Plan::root(old);
            let nodes = old_root.needs().chain(consistency.needs());
            let tiles: BTreeSet<TileId> = nodes.map(TileId::of_node).collect();

            let tiles = try_join_all(tiles.into_iter().map(|tile| self.tile_part(tile, new)));
            let (mut parts, notices) = try_join(tiles, self.notices_part()).await?;
            parts.push(notices);
            Ok(parts)
        })
    }

    async fn tile_part(&self, tile: TileId, size: u64) -> Result<LedgerPart, ApiError> {
        let width = tile.width_at(size);
        let path = TilePath::Hashes { tile, width }.to_string();
        let name = Path(path.trim_start_matches("tile/").to_owned());
        let answer = tiles::tile(State(self.clone()), name, HeaderMap::new(), uri(&path)?);
        part(path, answer.await?).await
    }

    async fn notices_part(&self) -> Result<LedgerPart, ApiError> {
        let path = "restored".to_owned();
        let answer = notices::restored(State(self.clone()), uri(&path)?);
        part(path, answer.await?).await
    }
}

/// The address at which a remote node is asked.
fn uri(path: &str) -> Result<Uri, ApiError> {
    let target = format!("{}/ledger/{path}", shared::api::ROOT);
    target.parse().map_err(ApiError::internal)
}

async fn part(path: String, answer: Response) -> Result<LedgerPart, ApiError> {
    let bytes = to_bytes(answer.into_body(), MAX_PART_BYTES).await;
    let bytes = bytes.map_err(ApiError::internal)?.into();
    Ok(LedgerPart { path, bytes })
}
