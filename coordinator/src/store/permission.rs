//! Permissions that are not on the ledger. A restored database has them as they were at the backup,
//! also those that were revoked since. So the operator is shown all of them.

use super::names::named;
use super::{Result, Store};
use serde::Serialize;
use serde_json::Value;
use server::query::{Columns as _, bind};
use shared::ids::{UnixMs, to_hex};

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Permission {
    pub kind: PermissionKind,
    /// Id of the token, invitation or job, or the key.
    pub id: String,
    /// Name of the token or group, note of the key, or title of the job.
    pub name: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PermissionKind {
    Token,
    ApprovedKey,
    TrustedVolunteer,
    GroupMember,
    Invitation,
    JobLink,
    PublicJob,
    SharedInputs,
    /// The admitted keys of a study, which only its owner can list.
    Admissions,
    /// The page of a project, with the key of its owner.
    Project,
    /// An allowed origin of a project, with the key of the project's owner.
    ProjectOrigin,
}

impl PermissionKind {
    pub(crate) const ALL: [Self; 11] = [
        Self::Token,
        Self::ApprovedKey,
        Self::TrustedVolunteer,
        Self::GroupMember,
        Self::Invitation,
        Self::JobLink,
        Self::PublicJob,
        Self::SharedInputs,
        Self::Admissions,
        Self::Project,
        Self::ProjectOrigin,
    ];

    pub const fn words(self) -> &'static str {
        match self {
            Self::Token => "token",
            Self::ApprovedKey => "approved key",
            Self::TrustedVolunteer => "trusted volunteer",
            Self::GroupMember => "member of group",
            Self::Invitation => "group invitation",
            Self::JobLink => "link to job",
            Self::PublicJob => "public job",
            Self::SharedInputs => "inputs of job",
            Self::Admissions => "keys of study",
            Self::Project => "project of key",
            Self::ProjectOrigin => "origin for key",
        }
    }

    /// Whether the query of this kind takes the time, and compares it with `expires_at_ms`.
    pub(crate) const fn expires(self) -> bool {
        !matches!(
            self,
            Self::TrustedVolunteer
                | Self::GroupMember
                | Self::PublicJob
                | Self::Admissions
                | Self::Project
                | Self::ProjectOrigin
        )
    }

    /// The permission in a row of [`Self::query`]; `None` for trust that has ended.
    pub(crate) fn permission(
        self,
        id: String,
        mut name: String,
        now: UnixMs,
    ) -> Option<Permission> {
        if self == Self::TrustedVolunteer {
            let standing: Value = serde_json::from_str(&std::mem::take(&mut name)).ok()?;
            let trusted = standing.get("trusted")?;
            if trusted.as_bool() != Some(true) && trusted.as_u64()? <= now.0 {
                return None;
            }
        }
        let kind = self;
        Some(Permission { kind, id, name })
    }

    /// The table of this kind, and a query for `id` and `name`. That for tokens gives ids as text.
    /// The others give them as bytes.
    pub(crate) const fn query(self) -> (&'static str, &'static str) {
        match self {
            Self::Token => (
                "tokens",
                "SELECT id, name FROM tokens WHERE revoked_at_ms IS NULL \
                 AND (expires_at_ms IS NULL OR expires_at_ms > $1) ORDER BY created_at_ms",
            ),
            Self::ApprovedKey => (
                "approved_keys",
                "SELECT submitter_key AS id, note AS name FROM approved_keys \
                 WHERE expires_at_ms IS NULL OR expires_at_ms > $1 ORDER BY approved_at_ms",
            ),
            // `standing` is a reputation in compact JSON, and has no text from the volunteer.
            Self::TrustedVolunteer => (
                "nodes",
                "SELECT node_key AS id, standing AS name FROM nodes \
                 WHERE standing NOT LIKE '%\"trusted\":false%' ORDER BY node_key",
            ),
            Self::GroupMember => (
                "pool_members",
                "SELECT node_key AS id, pool AS name FROM pool_members ORDER BY pool, node_key",
            ),
            Self::Invitation => (
                "invitations",
                "SELECT id, pool AS name FROM invitations WHERE revoked_at_ms IS NULL \
                 AND expires_at_ms > $1 AND admitted < machines ORDER BY created_at_ms",
            ),
            Self::JobLink => (
                "job_links",
                "SELECT j.id, j.title AS name FROM job_links l JOIN jobs j ON j.num = l.job \
                 WHERE l.expires_at_ms IS NULL OR l.expires_at_ms > $1 ORDER BY l.job",
            ),
            Self::PublicJob => (
                "job_faces",
                named!(
                    "SELECT j.id, j.title AS name FROM job_faces f JOIN jobs j ON j.num = f.job \
                     WHERE f.shown > {Shown::Nothing} AND f.hidden = 0 ORDER BY f.job"
                ),
            ),
            Self::SharedInputs => (
                "job_shared_inputs",
                "SELECT j.id, j.title AS name FROM job_shared_inputs s JOIN jobs j ON j.num = s.job \
                 WHERE s.expires_at_ms IS NULL OR s.expires_at_ms > $1 ORDER BY s.job",
            ),
            Self::Project => (
                "projects",
                "SELECT owner_key AS id, name FROM projects WHERE title <> '' AND hidden = 0 ORDER BY num",
            ),
            Self::ProjectOrigin => (
                "project_origins",
                "SELECT p.owner_key AS id, p.name || ' ' || o.origin AS name FROM project_origins o \
                 JOIN projects p ON p.name = o.project ORDER BY p.num, o.origin",
            ),
            Self::Admissions => (
                "studies",
                "SELECT id, name FROM studies WHERE admitted > 0 ORDER BY num",
            ),
        }
    }
}

impl Store {
    /// All permissions that are valid now.
    pub async fn permissions(&self, now: UnixMs) -> Result<Vec<Permission>> {
        let mut all = Vec::new();
        for kind in PermissionKind::ALL {
            let mut query = sqlx::query(kind.query().1);
            if kind.expires() {
                query = bind!(query, now);
            }
            for row in query.fetch_all(&self.reader).await? {
                let id = match kind {
                    PermissionKind::Token => row.string("id")?,
                    _ => to_hex(&row.bytes("id")?),
                };
                all.extend(kind.permission(id, row.string("name")?, now));
            }
        }
        Ok(all)
    }
}
