//! Submitter keys that an admin has revoked as stolen.

use super::names::named;
use super::{Result, Store};
use server::query::{Columns as _, sql};
use shared::api::keys::Publication;
use shared::ids::{SubmitterKey, to_hex};

const SET: &str = "INSERT INTO stolen_keys (submitter_key, is_stolen) VALUES ($1, $2) \
     ON CONFLICT (submitter_key) DO UPDATE SET is_stolen = excluded.is_stolen";
const IS_STOLEN: &str =
    "SELECT 1 AS yes FROM stolen_keys WHERE submitter_key = $1 AND is_stolen = 1";
const ALL: &str = "SELECT submitter_key, is_stolen FROM stolen_keys ORDER BY submitter_key";
const END_RIGHTS: [&str; 5] = [
    "UPDATE projects SET offered_to = NULL, offered_by_admin = 0 \
     WHERE offered_to = $1 OR (owner_key = $1 AND offered_by_admin = 0)",
    super::approved_key::REVOKE,
    "DELETE FROM posting_requests WHERE submitter_key = $1",
    "DELETE FROM job_links WHERE job IN (SELECT num FROM jobs WHERE submitter_key = $1)",
    "DELETE FROM job_shared_inputs WHERE job IN (SELECT num FROM jobs WHERE submitter_key = $1)",
];

const PUBLIC_JOBS: &str = named!(
    "SELECT j.id FROM job_faces f JOIN jobs j ON j.num = f.job \
     WHERE j.submitter_key = $1 AND f.shown > {Shown::Nothing} AND f.hidden = 0 ORDER BY f.at_ms DESC LIMIT 100"
);
/// Each kind of publication that has a name, with its query. The newest come first. Modules that were
/// uploaded for a single job are left out, because nobody finds them by name.
const NAMED: [(&str, &str); 3] = [
    (
        "project",
        "SELECT name FROM projects WHERE owner_key = $1 AND title <> '' AND hidden = 0 \
         ORDER BY num DESC LIMIT 100",
    ),
    (
        "source",
        "SELECT name FROM sources WHERE owner_key = $1 AND version > 0 AND first_kept <= version \
         ORDER BY num DESC LIMIT 100",
    ),
    (
        "program",
        "SELECT name || '@' || version AS name FROM programs WHERE publisher_key = $1 \
         AND withdrawn IS NULL AND NOT (name LIKE 'x-%' AND version = '0.0.0') \
         ORDER BY added_at_ms DESC LIMIT 100",
    ),
];

impl Store {
    /// Marks a key as stolen, and ends its approval, its links, its shared inputs and its offers
    /// of projects. After a failure, call it again.
    pub async fn key_mark_stolen(&self, key: SubmitterKey) -> Result<()> {
        // The mark comes first, so that the thief cannot replace what is deleted.
        self.change_audience(sql!(SET, key, true)).await?;
        for delete in END_RIGHTS {
            self.change_audience(sql!(delete, key)).await?;
        }
        Ok(())
    }

    /// Removes the mark. What was deleted with it does not return.
    pub async fn key_unmark_stolen(&self, key: SubmitterKey) -> Result<()> {
        self.change_audience(sql!(SET, key, false)).await?;
        Ok(())
    }

    pub async fn key_is_stolen(&self, key: SubmitterKey) -> Result<bool> {
        let row = sql!(IS_STOLEN, key).fetch_optional(&self.reader).await?;
        Ok(row.is_some())
    }

    /// All keys that were ever marked or unmarked, each with whether it counts as stolen now.
    pub async fn stolen_marks(&self) -> Result<Vec<(SubmitterKey, bool)>> {
        let rows = sqlx::query(ALL).fetch_all(&self.reader).await?;
        let mut marks = Vec::new();
        for row in rows {
            marks.push((row.id("submitter_key")?, row.flag("is_stolen")?));
        }
        Ok(marks)
    }

    /// What others can still see or use of a key.
    pub async fn key_publications(&self, key: SubmitterKey) -> Result<Vec<Publication>> {
        let mut all = Vec::new();
        for (kind, query) in NAMED {
            for row in sql!(query, key).fetch_all(&self.reader).await? {
                all.push(Publication {
                    kind: kind.to_owned(),
                    name: row.string("name")?,
                });
            }
        }
        for row in sql!(PUBLIC_JOBS, key).fetch_all(&self.reader).await? {
            all.push(Publication {
                kind: "public job".to_owned(),
                name: to_hex(&row.bytes("id")?),
            });
        }
        Ok(all)
    }
}
