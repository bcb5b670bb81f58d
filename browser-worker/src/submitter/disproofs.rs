//! What this browser has proved wrong. Each disproof is a record of its own, so tabs that save at
//! the same time cannot undo each other's changes.

use crate::database::{Database, DatabaseError};
use shared::ids::{Digest, JobId};
use std::collections::BTreeSet;
use submitter::reader::{Disproof, DisproofChanges};

/// The names of its records are `COMPUTATION JOB ROLE HASH`.
const DATABASE: &str = "manyhands-findings";

/// Who has found a difference. A visitor's findings leave when the job is no longer shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Owner,
    Visitor,
}

impl Role {
    const fn name(self) -> &'static str {
        match self {
            Self::Owner => "owner",
            Self::Visitor => "visitor",
        }
    }
}

pub(super) async fn load(computation: Digest) -> Result<Vec<Disproof>, DatabaseError> {
    let database = Database::open_named(DATABASE).await?;
    let prefix = computation.to_string();
    let mut names = database.names().await?;
    names.retain(|name| name.starts_with(&prefix));

    // Another tab may have removed a record since.
    let records = database.get_many(&names).await?.into_iter();
    let disproofs = records.filter_map(|record| serde_json::from_str(&record.as_string()?).ok());
    Ok(disproofs.collect())
}

pub(super) async fn save(
    computation: Digest,
    role: Role,
    changes: &DisproofChanges,
) -> Result<(), DatabaseError> {
    let mut records = Vec::new();
    for removed in &changes.removed {
        for role in [Role::Owner, Role::Visitor] {
            records.push((record_name(computation, role, removed), None));
        }
    }
    for added in &changes.added {
        let text = serde_json::to_string(added).expect("plain fields serialise");
        records.push((record_name(computation, role, added), Some(text.into())));
    }

    let database = Database::open_named(DATABASE).await?;
    database.change_many(&records).await
}

/// The jobs in which differences were found.
pub(super) async fn jobs() -> Result<BTreeSet<JobId>, DatabaseError> {
    let names = Database::open_named(DATABASE).await?.names().await?;
    let jobs = names.iter().filter_map(|name| name.split(' ').nth(1));
    Ok(jobs.filter_map(|job| job.parse().ok()).collect())
}

/// Removes what was found in a job that is deleted.
pub(super) async fn forget_deleted(job: JobId) -> Result<(), DatabaseError> {
    remove_names_with(&format!(" {job} ")).await
}

/// Removes what was found as a visitor of a job that the server no longer shows. An owner keeps it:
/// the browser may only have another key for now, or the server may have lost the job.
pub(super) async fn forget_withdrawn(job: JobId) {
    // After a failure, the next visit of the job's page tries again.
    let _ = remove_names_with(&format!(" {job} {} ", Role::Visitor.name())).await;
}

async fn remove_names_with(part: &str) -> Result<(), DatabaseError> {
    let database = Database::open_named(DATABASE).await?;
    let mut names = database.names().await?;
    names.retain(|name| name.contains(part));
    if names.is_empty() {
        return Ok(());
    }

    let removals: Vec<_> = names.into_iter().map(|name| (name, None)).collect();
    database.change_many(&removals).await
}

fn record_name(computation: Digest, role: Role, disproof: &Disproof) -> String {
    let id = serde_json::to_vec(&disproof.id()).expect("plain fields serialise");
    let hash = Digest::of(&id);
    format!("{computation} {} {} {hash}", disproof.job, role.name())
}
