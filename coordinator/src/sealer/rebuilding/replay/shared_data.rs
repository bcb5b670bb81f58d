//! Writes the entries of shared data into the store: versions of sources, and grants.

use super::BlockContext;
use crate::sealer::rebuilding::{RebuildError, Rebuilding};
use crate::store::{GrantAdded, NewVersion, QueuedFact, SourceAdded, WhichSource};
use shared::ids::SourceId;
use shared::job::leaf::{Leaf, decode_chunk_list};
use shared::source::difference::added;
use shared::source::{SignedGrant, SignedSource};

impl Rebuilding {
    pub(super) async fn write_source(
        &mut self,
        source: &SignedSource,
        bytes: &[u8],
        at: &BlockContext<'_>,
    ) -> Result<(), RebuildError> {
        let mut chunks = Vec::new();
        let mut leaves_sha256 = None;
        if let Some(list) = at.lists.get(&source.root) {
            chunks = decode_chunk_list(list).unwrap_or_default();
            leaves_sha256 = Some(self.store.blob_put(list, self.clock.now()).await?.sha256);
        }

        let before = self.chunks_of(source.before).await?;
        let new = NewVersion {
            id: source.id(self.chain),
            source,
            signed: bytes,
            chunks: &chunks,
            leaves_sha256,
            added: added(&before, &chunks),
            is_by_leader: source.owner_key.0 == at.leader_key.0,
        };
        let added = self.add_version(&new, at).await?;
        // It exists if it was queued here before, also by an interrupted rebuilding.
        if !matches!(added, SourceAdded::New | SourceAdded::Existing) {
            let (name, version) = (&source.name, source.version);
            return Err(at.does_not_fit(format!("it cannot add {name}@{version}: {added:?}")));
        }

        // This does not wait for the chunks, because the storage nodes have them.
        self.store.source_begin(&self.lease, new.id).await?;
        self.rebuilt.sources += 1;
        match source.publication() {
            Some(publication) => self.write_publication(publication).await,
            None => Ok(()),
        }
    }

    /// The chunks of an earlier version. Empty if it takes its source down.
    async fn chunks_of(&self, version: Option<SourceId>) -> Result<Vec<Leaf>, RebuildError> {
        let Some(id) = version else {
            return Ok(Vec::new());
        };
        let record = self.store.source_find(WhichSource::Id(id)).await?;
        let Some(sha256) = record.and_then(|record| record.leaves_sha256) else {
            return Ok(Vec::new());
        };
        let list = self.stored_list(sha256).await?;
        Ok(decode_chunk_list(&list).unwrap_or_default())
    }

    async fn add_version(
        &self,
        new: &NewVersion<'_>,
        at: &BlockContext<'_>,
    ) -> Result<SourceAdded, RebuildError> {
        let add = || self.store.source_add(&self.lease, new, None, at.time);
        let added = add().await?;
        if !matches!(added, SourceAdded::Busy | SourceAdded::NameTaken(_)) {
            return Ok(added);
        }
        // An older copy of the database may have queued a version that was refused later.
        self.drop_versions(&new.source.name, at).await?;
        Ok(add().await?)
    }

    /// Drops what is queued of a source.
    async fn drop_versions(&self, name: &str, at: &BlockContext<'_>) -> Result<(), RebuildError> {
        for queued in self.store.ledger_uncut(u32::MAX, u64::MAX).await? {
            if !matches!(queued.fact, QueuedFact::Source { .. }) {
                continue;
            }
            let source = SignedSource::decode(self.chain, &queued.body);
            if source.is_ok_and(|source| source.name == name) {
                let rule = "the ledger has another version of this source";
                self.store
                    .ledger_drop(&self.lease, queued.num, rule, at.time)
                    .await?;
            }
        }
        Ok(())
    }

    pub(super) async fn write_grant(
        &self,
        signed: &SignedGrant,
        bytes: &[u8],
        at: &BlockContext<'_>,
    ) -> Result<(), RebuildError> {
        let grant = &signed.grant;
        match self.store.source_grant(&self.lease, grant, bytes).await? {
            GrantAdded::New => Ok(()),
            // It is still queued from before. If that is another one, the block cannot be sealed.
            GrantAdded::NotNext(next) if next > grant.number => Ok(()),
            other => {
                let (name, number) = (&grant.name, grant.number);
                Err(at.does_not_fit(format!("it cannot add Grant {number} of {name}: {other:?}")))
            }
        }
    }
}
