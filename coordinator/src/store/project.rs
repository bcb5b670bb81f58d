//! Projects, their updates and their allowed origins. A job's listing names its project.

use super::names::named;
use super::page::{Page, one_more};
use super::{JobRecord, Result, Store};
use server::query::{Columns as _, sql};
use shared::api::projects::{Project, ProjectTexts, ProjectUpdate};
use shared::ids::{SubmitterKey, UnixMs};
use sqlx::any::AnyRow;

/// Which projects a list has.
#[derive(Debug, Clone, Copy)]
pub enum ProjectFilter {
    Public,
    /// Those with a running job or rerun.
    Working,
    Owner(SubmitterKey),
    /// Includes those that were taken down.
    All,
}

/// A query for the numbers of the jobs of the project in this parameter, and of their reruns. These
/// are its public jobs, and those that were public until they were deleted.
macro_rules! jobs_of_project {
    ($name:literal) => {
        concat!(
            "SELECT f.job FROM job_faces f WHERE f.hidden = 0 AND f.project = ",
            $name,
            " UNION ALL SELECT r.num FROM job_faces f CROSS JOIN jobs o CROSS JOIN jobs r \
             WHERE f.hidden = 0 AND o.num = f.job AND r.parent = o.id AND f.project = ",
            $name,
            " UNION ALL SELECT g.num FROM jobs g WHERE g.former_project = ",
            $name
        )
    };
}
pub(super) use jobs_of_project;

/// A query for projects that are not deleted. Their origins are separated by spaces.
macro_rules! select {
    ($($rest:literal),+) => {
        concat!(
            "SELECT projects.*, COALESCE((SELECT string_agg(origin, ' ' ORDER BY origin) FROM project_origins \
             WHERE project = projects.name), '') AS origins FROM projects WHERE title <> '' ",
            $($rest),+
        )
    };
}

macro_rules! page {
    ($condition:literal) => {
        select!("AND num < $1 ", $condition, " ORDER BY num DESC LIMIT $2")
    };
}
const ALL: &str = page!("");
const PUBLIC: &str = page!("AND hidden = 0");
const OF_OWNER: &str = page!("AND hidden = 0 AND owner_key = $3");
const WORKING: &str = page!(
    "AND hidden = 0 AND name IN (SELECT f.project FROM jobs j LEFT JOIN jobs p ON p.id = j.parent \
     CROSS JOIN job_faces f WHERE j.state = 'running' AND f.job = COALESCE(p.num, j.num) AND f.hidden = 0)"
);
const GET: &str = select!("AND name = $1");
const OTHERS: &str = "SELECT COUNT(*) AS total FROM projects WHERE owner_key = $1 AND name <> $2";
const CREATE: &str = "INSERT INTO projects (name, title, author, purpose, owner_key) VALUES ($1, $2, $3, $4, $5) \
     ON CONFLICT (name) DO UPDATE SET title = $2, author = $3, purpose = $4 \
     WHERE projects.title = '' AND projects.hidden = 0 AND projects.owner_key = $5";
const EDIT: &str =
    "UPDATE projects SET title = $2, author = $3, purpose = $4 WHERE name = $1 AND title <> ''";
const HIDE: &str = "UPDATE projects SET hidden = $2 WHERE name = $1 AND title <> ''";
/// For one project of the key `$1`, or for all if `$2` is empty.
const DELETE: [&str; 5] = [
    "UPDATE projects SET title = '', author = '', purpose = '', offered_to = NULL, offered_by_admin = 0, \
     previous_owner = NULL WHERE owner_key = $1 AND $2 IN ('', name)",
    "DELETE FROM project_updates WHERE project IN (SELECT name FROM projects WHERE owner_key = $1 AND $2 IN ('', name))",
    "DELETE FROM project_origins WHERE project IN (SELECT name FROM projects WHERE owner_key = $1 AND $2 IN ('', name))",
    "UPDATE job_faces SET project = '' WHERE project IN (SELECT name FROM projects WHERE owner_key = $1 AND $2 IN ('', name))",
    "UPDATE jobs SET former_project = NULL WHERE former_project IN (SELECT name FROM projects WHERE owner_key = $1 AND $2 IN ('', name))",
];
const OFFER_AS_OWNER: &str = "UPDATE projects SET offered_to = $2 \
     WHERE name = $1 AND title <> '' AND owner_key = $3 AND offered_by_admin = 0";
const OFFER_AS_ADMIN: &str =
    "UPDATE projects SET offered_to = $2, offered_by_admin = $3 WHERE name = $1 AND title <> ''";
const ACCEPT: &str = "UPDATE projects SET previous_owner = owner_key, owner_key = offered_to, \
     offered_to = NULL, offered_by_admin = 0 WHERE name = $1 AND title <> '' AND offered_to = $2";
const GIVE_BACK: &str = "UPDATE projects SET owner_key = previous_owner, previous_owner = NULL, \
     offered_to = NULL, offered_by_admin = 0 WHERE name = $1 AND title <> '' AND previous_owner IS NOT NULL";
const NEXT_UPDATE: &str = "UPDATE projects SET last_update = last_update + 1 WHERE name = $1";
const ADD_UPDATE: &str = "INSERT INTO project_updates (project, number, at_ms, text) \
     SELECT name, last_update, $2, $3 FROM projects WHERE name = $1 AND title <> '' \
     AND (SELECT COUNT(*) FROM project_updates WHERE project = $1) < $4";
const REMOVE_UPDATE: &str = "DELETE FROM project_updates WHERE project = $1 AND number = $2";
const UPDATES: &str =
    "SELECT number, at_ms, text FROM project_updates WHERE project = $1 ORDER BY number DESC";
/// Locks the project's row, so that a deletion or another origin waits.
const LOCK: &str = "UPDATE projects SET hidden = hidden WHERE name = $1";
const ADD_ORIGIN: &str = "INSERT INTO project_origins (project, origin) \
     SELECT name, $2 FROM projects WHERE name = $1 AND title <> '' \
     AND (SELECT COUNT(*) FROM project_origins WHERE project = $1) < $3 ON CONFLICT DO NOTHING";
const REMOVE_ORIGIN: &str = "DELETE FROM project_origins WHERE project = $1 AND origin = $2";
/// Results of the job `$2` that were taken from other jobs of the project.
const REUSED: &str = concat!(
    "SELECT COUNT(*) AS total FROM decisions WHERE job = $2 AND idx IS NOT NULL AND of_job IN (",
    jobs_of_project!("$1"),
    ")"
);
const HAS_EXPIRING_DATA: &str = named!(
    "SELECT 1 AS yes FROM job_faces f CROSS JOIN jobs j WHERE f.project = $1 \
     AND f.hidden = 0 AND f.shown <= {Shown::Progress} AND j.num = f.job AND j.blobs_deleted = 0 LIMIT 1"
);

impl Store {
    /// A project, even if it was taken down.
    pub async fn project(&self, name: &str) -> Result<Option<Project>> {
        let row = sql!(GET, name).fetch_optional(&self.reader).await?;
        row.as_ref().map(project).transpose()
    }

    /// Newest first. The cursor is their `num`.
    pub async fn projects(
        &self,
        filter: ProjectFilter,
        before: Option<i64>,
        limit: u32,
    ) -> Result<Page<Project, i64>> {
        let (before, rows) = (before.unwrap_or(i64::MAX), one_more(limit));
        let query = match filter {
            ProjectFilter::Public => sql!(PUBLIC, before, rows),
            ProjectFilter::Working => sql!(WORKING, before, rows),
            ProjectFilter::Owner(key) => sql!(OF_OWNER, before, rows, key),
            ProjectFilter::All => sql!(ALL, before, rows),
        };
        let rows = query.fetch_all(&self.reader).await?;
        let page = Page::cut(rows, limit, |last| last.signed("num"));
        Ok(Page {
            items: page.items.iter().map(project).collect::<Result<_>>()?,
            next: page.next.transpose()?,
        })
    }

    /// Number of the names that a key holds besides this one, including those of deleted projects.
    pub async fn other_project_names(&self, owner: SubmitterKey, name: &str) -> Result<u32> {
        let query = sql!(OTHERS, owner, name);
        query.fetch_one(&self.reader).await?.number("total")
    }

    /// Returns `false` if the name is taken.
    pub async fn project_create(
        &self,
        name: &str,
        owner: SubmitterKey,
        texts: &ProjectTexts,
    ) -> Result<bool> {
        let create = sql!(CREATE, name, texts.title, texts.by, texts.purpose, owner);
        Ok(create.execute(&self.writer).await?.rows_affected() == 1)
    }

    pub async fn project_edit(&self, name: &str, texts: &ProjectTexts) -> Result<()> {
        let edit = sql!(EDIT, name, texts.title, texts.by, texts.purpose);
        edit.execute(&self.writer).await?;
        Ok(())
    }

    pub async fn project_hide(&self, name: &str, hidden: bool) -> Result<()> {
        self.change_audience(sql!(HIDE, name, hidden)).await?;
        Ok(())
    }

    /// Deletes the named project of a key, or all of its projects.
    pub async fn projects_delete(&self, owner: SubmitterKey, name: Option<&str>) -> Result<()> {
        let mut tx = self.tx("projects_delete").await?;
        for sql in DELETE {
            let delete = sql!(sql, owner, name.unwrap_or_default());
            delete.execute(tx.conn()).await?;
        }
        tx.commit().await
    }

    /// Returns `false` if the project has `limit` updates already.
    pub async fn project_update_add(
        &self,
        name: &str,
        text: &str,
        now: UnixMs,
        limit: u32,
    ) -> Result<bool> {
        let mut tx = self.tx("project_update_add").await?;
        sql!(NEXT_UPDATE, name).execute(tx.conn()).await?;
        let add = sql!(ADD_UPDATE, name, now, text, limit);
        if add.execute(tx.conn()).await?.rows_affected() == 0 {
            return Ok(false);
        }
        tx.commit().await?;
        Ok(true)
    }

    /// Returns `false` if there is no such update.
    pub async fn project_update_remove(&self, name: &str, number: u32) -> Result<bool> {
        let remove = sql!(REMOVE_UPDATE, name, number);
        Ok(remove.execute(&self.writer).await?.rows_affected() == 1)
    }

    /// Allows an origin, unless the project has `limit` of them already.
    pub async fn project_origin_add(&self, name: &str, origin: &str, limit: u32) -> Result<()> {
        let mut tx = self.tx("project_origin_add").await?;
        sql!(LOCK, name).execute(tx.conn()).await?;
        let add = sql!(ADD_ORIGIN, name, origin, limit);
        add.execute(tx.conn()).await?;
        tx.commit().await
    }

    /// Returns `false` if the origin was not allowed.
    pub async fn project_origin_remove(&self, name: &str, origin: &str) -> Result<bool> {
        let remove = sql!(REMOVE_ORIGIN, name, origin);
        Ok(remove.execute(&self.writer).await?.rows_affected() == 1)
    }

    /// Offers a project to a key, or with `None` withdraws the offer. `owner` is `None` for an admin.
    /// Returns `false` if the project is not that owner's, or has an admin's offer.
    pub async fn project_offer(
        &self,
        name: &str,
        to: Option<SubmitterKey>,
        owner: Option<SubmitterKey>,
    ) -> Result<bool> {
        let offer = match owner {
            Some(owner) => sql!(OFFER_AS_OWNER, name, to, owner),
            None => sql!(OFFER_AS_ADMIN, name, to, to.is_some()),
        };
        Ok(offer.execute(&self.writer).await?.rows_affected() == 1)
    }

    /// Makes a key the owner. Returns `false` unless the project is offered to it.
    pub async fn project_accept(&self, name: &str, key: SubmitterKey) -> Result<bool> {
        let accept = sql!(ACCEPT, name, key);
        Ok(accept.execute(&self.writer).await?.rows_affected() == 1)
    }

    /// Undoes the last handover. Returns `false` if there is none.
    pub async fn project_give_back(&self, name: &str) -> Result<bool> {
        let undo = sql!(GIVE_BACK, name);
        Ok(undo.execute(&self.writer).await?.rows_affected() == 1)
    }

    /// Number of the results that a job has taken from other jobs of a project.
    pub async fn project_reused(&self, name: &str, job: &JobRecord) -> Result<u32> {
        let query = sql!(REUSED, name, job.num);
        query.fetch_one(&self.reader).await?.number("total")
    }

    /// Whether a project has inputs or outputs that are deleted some time after its last job.
    pub async fn project_has_expiring_data(&self, name: &str) -> Result<bool> {
        let row = sql!(HAS_EXPIRING_DATA, name).fetch_optional(&self.reader);
        Ok(row.await?.is_some())
    }

    /// Newest first.
    pub async fn project_updates(&self, name: &str) -> Result<Vec<ProjectUpdate>> {
        let rows = sql!(UPDATES, name).fetch_all(&self.reader).await?;
        let updates = rows.iter().map(|row| {
            Ok(ProjectUpdate {
                number: row.number("number")?,
                at_ms: row.time("at_ms")?,
                text: row.string("text")?,
            })
        });
        updates.collect()
    }
}

fn project(row: &AnyRow) -> Result<Project> {
    let origins = row.string("origins")?;
    Ok(Project {
        name: row.string("name")?,
        owner_key: row.id("owner_key")?,
        title: row.string("title")?,
        by: row.string("author")?,
        purpose: row.string("purpose")?,
        hidden: row.flag("hidden")?,
        offered_to: row.id_or_null("offered_to")?,
        origins: origins.split_whitespace().map(str::to_owned).collect(),
    })
}
