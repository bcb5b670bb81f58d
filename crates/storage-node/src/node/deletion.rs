//! Deletes blobs at once, because their owner or an admin has asked the leader for it. What the
//! ledger needs to verify stays, and so does what running jobs and kept versions read.

use super::clean::{BLOBS, Cleanup};
use crate::error::Result;
use crate::keys::DATABASE;
use crate::opening::has_set_aside;
use crate::wire::{Delete, Deleted, MAX_DIGESTS, Refusal};
use server::blob_store::INLINE_BYTES;
use server::compaction;
use shared::ids::{ChainId, Digest};
use shared::program::Prog;
use std::collections::{BTreeSet, HashSet};

impl Cleanup<'_> {
    pub(super) async fn delete_on_request(&self, request: &Delete) -> Result<Deleted> {
        if request.blobs.len().max(request.openings.len()) > MAX_DIGESTS {
            let words = format!("at most {MAX_DIGESTS} hashes in one list");
            return Err(Refusal::Limit(words).into());
        }
        let (view, db) = (self.node.view(), &self.node.db);
        let chain = view.chain.ok_or(Refusal::NoLedger)?;
        if view.wiped || view.place().size < request.log_size {
            return Ok(Deleted::Behind);
        }
        db.delete_aggregations(&request.openings).await?;
        let needed = if request.blobs.is_empty() {
            HashSet::new()
        } else {
            self.needed(chain).await?
        };
        let (kept, unneeded): (Vec<Digest>, Vec<Digest>) =
            request.blobs.iter().partition(|blob| needed.contains(blob));
        let mut kept = kept.len();
        for blobs in unneeded.chunks(BLOBS) {
            // The lock keeps new blocks out.
            let locked = self.node.lock().await?;
            let accepted = self.named_by_accepted(chain).await?;
            let free = blobs.iter().filter(|blob| !accepted.contains(blob));
            let free: BTreeSet<Digest> = free.copied().collect();
            let stored = db.blobs(&free).await?;

            let mut tx = db.tx("delete_on_request").await?;
            let mut dropped = tx.drop_bytes(free.into_iter().collect()).await?;
            kept += blobs.len() - dropped.len();
            tx.commit().await?;
            locked.done();

            // A small blob has no object. One that is no longer stored may have left its object
            // behind, if the node was killed here.
            let len_of = |blob: &Digest| stored.get(blob).map(|info| info.len);
            dropped.retain(|blob| len_of(blob).is_none_or(|len| len > INLINE_BYTES as u64));
            db.objects()?.release(&dropped).await?;
            // A shared object stays until the last node releases it, which a copy never can.
            db.objects()?.store().ensure_owner().await?;
        }
        let database = self.node.data.join(DATABASE);
        Ok(Deleted::Done {
            kept: kept as u64,
            is_erased: request.is_last
                && compaction::erase_deleted(&database).await?
                && !has_set_aside(&self.node.data),
        })
    }

    async fn needed(&self, chain: ChainId) -> Result<HashSet<Digest>> {
        let db = &self.node.db;
        let mut needed = self.in_use(chain).await?;
        needed.extend(self.of_programs(chain).await?);
        for common in db.files_of_standing_jobs(self.node.time.now()).await? {
            needed.insert(common);
            needed.extend(db.file_chunks(common).await?.unwrap_or_default());
        }
        Ok(needed)
    }

    /// Modules and manifests.
    async fn of_programs(&self, chain: ChainId) -> Result<HashSet<Digest>> {
        let mut blobs = HashSet::new();
        for index in self.node.db.program_indexes().await? {
            for entry in self.node.log.entries(index, 1).await?.unwrap_or_default() {
                if let Ok((prog, _)) = Prog::decode_signed(chain, &entry) {
                    blobs.extend([
                        prog.original_sha256,
                        prog.module_sha256,
                        prog.manifest_sha256,
                    ]);
                }
            }
        }
        Ok(blobs)
    }
}
