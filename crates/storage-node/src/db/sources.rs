//! Shared data: facts about sources for the rules, and the chunks that a storage node must keep.

use super::{Db, Tx};
use crate::error::Result;
use server::query::{Columns as _, sql};
use shared::ids::{Digest, SourceId};
use shared::ledger::entry::Entry;
use shared::ledger::facts::{Facts, Needs, SourceFact, VersionFact};
use shared::ledger::rules::Block;
use shared::source::Reach;

const SOURCE: &str = "SELECT owner_key, version, id, everybody, first_kept, last_grant FROM sources \
     WHERE name = ?";
const VERSION: &str =
    "SELECT idx, name, version, chunk_count, root FROM source_versions WHERE id = ?";
const GRANT: &str = "SELECT until_ms FROM grants WHERE name = ? AND reader_key = ?";
const PUT_SOURCE: &str = "INSERT INTO sources (name, owner_key, version, id, everybody, first_kept, last_grant) \
     VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT (name) DO UPDATE SET version = excluded.version, id = excluded.id, \
     everybody = excluded.everybody, first_kept = excluded.first_kept, last_grant = excluded.last_grant";
const PUT_VERSION: &str = "INSERT INTO source_versions (id, idx, name, version, chunk_count, root) \
     VALUES (?, ?, ?, ?, ?, ?)";
const PUT_GRANT: &str = "INSERT INTO grants (name, reader_key, until_ms) VALUES (?, ?, ?) \
     ON CONFLICT (name, reader_key) DO UPDATE SET until_ms = excluded.until_ms";
const KEPT: &str = "SELECT DISTINCT v.root FROM source_versions v JOIN sources s ON s.name = v.name \
     WHERE v.version >= s.first_kept AND v.chunk_count > 0";
const INCOMPLETE: &str = "SELECT v.id, v.root FROM source_versions v JOIN sources s ON s.name = v.name \
     WHERE v.whole = 0 AND v.version >= s.first_kept AND v.chunk_count > 0 ORDER BY v.idx";
const PUT_WHOLE: &str = "UPDATE source_versions SET whole = 1 WHERE id = ?";

impl Db {
    /// Loads the sources that `entries` change or read. The jobs must be loaded already.
    pub(super) async fn load_sources(
        &self,
        facts: &mut Facts,
        needs: &Needs,
        entries: &[Entry],
    ) -> Result<()> {
        for name in &needs.sources {
            self.load_source(facts, name).await?;
        }
        // Two rounds, as only the versions tell the names of sources that are read.
        for _ in 0..2 {
            let reads = facts.source_reads(entries);
            for id in &reads.versions {
                self.load_version(facts, *id).await?;
            }
            for (name, key) in reads.readers {
                self.load_source(facts, &name).await?;
                let row = sql!(GRANT, name, key).fetch_optional(&self.reader).await?;
                if let Some(row) = row {
                    let until = row.time_or_null("until_ms")?;
                    facts.grants.insert((name, key), until);
                }
            }
        }
        Ok(())
    }

    async fn load_source(&self, facts: &mut Facts, name: &str) -> Result<()> {
        let query = sql!(SOURCE, name);
        let Some(row) = query.fetch_optional(&self.reader).await? else {
            return Ok(());
        };
        let reach = if row.flag("everybody")? {
            Reach::Everybody
        } else {
            Reach::Readers
        };
        let source = SourceFact {
            owner_key: row.id("owner_key")?,
            version: row.number("version")?,
            id: row.id("id")?,
            reach,
            first_kept: row.number("first_kept")?,
            last_grant: row.number("last_grant")?,
        };
        facts.sources.insert(name.to_owned(), source);
        Ok(())
    }

    async fn load_version(&self, facts: &mut Facts, id: SourceId) -> Result<()> {
        let query = sql!(VERSION, id);
        let Some(row) = query.fetch_optional(&self.reader).await? else {
            return Ok(());
        };
        let version = VersionFact {
            index: row.number("idx")?,
            name: row.string_or_null("name")?.unwrap_or_default(),
            version: row.number("version")?,
            chunk_count: row.number("chunk_count")?,
            root: row.digest("root")?,
        };
        facts.versions.insert(id, version);
        Ok(())
    }

    /// Roots of the chunk lists of all versions that are kept.
    pub(crate) async fn kept_lists(&self) -> Result<Vec<Digest>> {
        let rows = sqlx::query(KEPT).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("root")).collect()
    }

    /// Kept versions of which this node may lack chunks, oldest first, with the roots of their
    /// chunk lists.
    pub(crate) async fn incomplete_versions(&self) -> Result<Vec<(SourceId, Digest)>> {
        let rows = sqlx::query(INCOMPLETE).fetch_all(&self.reader).await?;
        rows.iter()
            .map(|row| Ok((row.id("id")?, row.digest("root")?)))
            .collect()
    }
}

impl Tx {
    /// Records the Source and Grant entries of a committed block. `facts` are those after it.
    pub(super) async fn record_sources(
        &mut self,
        facts: &Facts,
        needs: &Needs,
        block: &Block,
    ) -> Result<()> {
        for name in &needs.sources {
            let Some(source) = facts.sources.get(name) else {
                continue;
            };
            let put = sql!(
                PUT_SOURCE,
                name,
                source.owner_key,
                source.version,
                source.id,
                source.reach == Reach::Everybody,
                source.first_kept,
                source.last_grant
            );
            put.execute(self.conn()).await?;
        }
        for (index, entry) in (block.header.first_index..).zip(&block.entries) {
            match entry {
                Entry::Source(source) => {
                    let id = source.id(facts.chain);
                    let put = sql!(
                        PUT_VERSION,
                        id,
                        index,
                        source.name,
                        source.version,
                        source.chunk_count,
                        source.root
                    );
                    put.execute(self.conn()).await?;
                }
                Entry::Grant(signed) => {
                    let grant = &signed.grant;
                    for key in &grant.keys {
                        let put = sql!(PUT_GRANT, grant.name, key, grant.until_ms);
                        put.execute(self.conn()).await?;
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Records that this node has all chunks of a version.
    pub(crate) async fn put_whole(&mut self, id: SourceId) -> Result<()> {
        sql!(PUT_WHOLE, id).execute(self.conn()).await?;
        Ok(())
    }
}
