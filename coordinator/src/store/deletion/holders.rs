//! What is left after a deletion: things that need the same bytes, and results of a source.

use super::DeletionRecord;
use crate::store::column::Columns as _;
use crate::store::{Result, Store};
use shared::api::deletions::{Holder, Target};
use shared::ids::{JobId, to_hex};

/// Each finds holders of the kept blobs of the deletion `$1`: those of the key `$2`, or all if `$3`
/// is 1.
macro_rules! holders {
    ($name:literal, $from:literal, $owner:literal, $condition:literal) => {
        concat!(
            "SELECT DISTINCT ",
            $name,
            " AS name FROM deleted_blobs x ",
            $from,
            " WHERE x.deletion = $1 AND x.kept = 1 AND (",
            $owner,
            " = $2 OR $3 = 1) AND ",
            $condition,
            " LIMIT 100"
        )
    };
}

/// The kind of holder, whether an id names it, and the query.
const HOLDERS: [(&str, bool, &str); 6] = [
    (
        "job",
        true,
        holders!(
            "j.id",
            "JOIN job_blobs b ON b.sha256 = x.sha256 JOIN jobs j ON j.num = b.job",
            "j.submitter_key",
            "1 = 1"
        ),
    ),
    (
        "job",
        true,
        holders!(
            "j.id",
            "JOIN decisions d ON d.output_sha256 = x.sha256 JOIN jobs j ON j.num = d.job",
            "j.submitter_key",
            "d.output IS NOT NULL"
        ),
    ),
    (
        "standing job",
        true,
        holders!(
            "o.id",
            "JOIN order_blobs k ON k.sha256 = x.sha256 JOIN orders o ON o.num = k.order_num",
            "o.submitter_key",
            "o.state <> 'ended'"
        ),
    ),
    (
        "source",
        false,
        holders!(
            "s.name",
            "JOIN source_chunks c ON c.sha256 = x.sha256 JOIN sources s ON s.num = c.source",
            "s.owner_key",
            "1 = 1"
        ),
    ),
    (
        "program",
        false,
        holders!(
            "p.name || '@' || p.version",
            "JOIN programs p ON p.original_sha256 = x.sha256",
            "p.publisher_key",
            "1 = 1"
        ),
    ),
    (
        "upload",
        true,
        holders!(
            "o.owner",
            "JOIN blob_owners o ON o.sha256 = x.sha256",
            "o.owner",
            "o.referenced = 0"
        ),
    ),
];
const RESULTS: &str = "SELECT j.id FROM sources s JOIN jobs j ON j.source_num = s.num \
     WHERE (s.name = $1 OR s.owner_key = $2) AND j.blobs_deleted = 0 AND j.accepted + j.failed > 0 \
     ORDER BY j.num LIMIT 100";
const MAX_HOLDERS: usize = 100;

impl Store {
    /// What needs blobs of a deletion. Without `of_all`, only what belongs to its owner: the others
    /// would tell that somebody else has the same bytes.
    pub async fn deletion_holders(
        &self,
        deletion: &DeletionRecord,
        of_all: bool,
    ) -> Result<Vec<Holder>> {
        let mut holders = Vec::new();
        for (kind, has_id, sql) in HOLDERS {
            let query = sqlx::query(sql)
                .bind(deletion.num)
                .bind(&deletion.owner.0[..]);
            for row in query
                .bind(i64::from(of_all))
                .fetch_all(&self.reader)
                .await?
            {
                let name = if has_id {
                    to_hex(&row.bytes("name")?)
                } else {
                    row.string("name")?
                };
                let kind = kind.to_owned();
                let holder = Holder { kind, name };
                if !holders.contains(&holder) && holders.len() < MAX_HOLDERS {
                    holders.push(holder);
                }
            }
        }
        Ok(holders)
    }

    /// Jobs on the ledger that have results of the sources of a target.
    pub async fn deletion_results(&self, target: &Target) -> Result<Vec<JobId>> {
        let (name, owner) = match target {
            Target::Job(_) => return Ok(Vec::new()),
            Target::Source(name) => (name.as_str(), &[][..]),
            Target::Key(key) => ("", &key.0[..]),
        };
        let query = sqlx::query(RESULTS).bind(name).bind(owner);
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.job_id("id")).collect()
    }
}
