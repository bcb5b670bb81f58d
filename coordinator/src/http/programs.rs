//! Program routes (`programs`). Published versions are public and never change. They can be
//! withdrawn.

pub(super) mod notes;
pub(super) mod policies;
pub(super) mod preload;
pub(super) mod publish;
mod rewrite_queue;
pub(super) mod show;
pub(super) mod withdraw;

pub(super) use rewrite_queue::RewriteQueue;

use super::{Api, ApiError};
use crate::store::ProgramRecord;
use shared::api::problem::ProblemCode;
use shared::api::programs::{ProgramSpeed, ProgramView};
use shared::ids::{LeaderKey, SubmitterKey};

/// Whether a publisher's key was the leader's until it was replaced.
fn is_former_leader(api: &Api, publisher: SubmitterKey) -> bool {
    api.former_leaders.contains(&LeaderKey(publisher.0))
}

/// Refuses what a former key of the leader has signed. The ledger's rules leave it the names of the
/// built-in programs, and it may have been replaced because it was stolen.
fn refuse_former_leader(api: &Api, publisher: SubmitterKey) -> Result<(), ApiError> {
    if is_former_leader(api, publisher) {
        let detail = format!(
            "the key {publisher} was the leader's and has been replaced; its signatures are refused"
        );
        return Err(ApiError::new(ProblemCode::Forbidden, detail));
    }
    Ok(())
}

/// A program with its measured speed.
async fn view(api: &Api, record: ProgramRecord) -> Result<ProgramView, ApiError> {
    let speeds = api.hub.speeds(vec![record.prog.module_sha256]).await?;
    Ok(view_with(record, speeds.first().copied().flatten()))
}

fn view_with(record: ProgramRecord, speed: Option<ProgramSpeed>) -> ProgramView {
    let prog = record.prog;
    ProgramView {
        name: prog.name,
        version: prog.version,
        publisher_key: prog.publisher_key,
        original_sha256: prog.original_sha256,
        module_sha256: prog.module_sha256,
        module_bytes: record.module_len,
        manifest_sha256: prog.manifest_sha256,
        rewriter: prog.rewriter,
        manifest: record.manifest,
        prog: record.signed,
        index: record.index,
        created_at_ms: record.added_at_ms,
        withdrawn: record.withdrawn,
        speed,
        notes: record.notes,
    }
}

/// The version `NAME@VERSION`, unless the storage nodes refused it: such a version cannot be used.
async fn find(api: &Api, program: &str) -> Result<ProgramRecord, ApiError> {
    let record = match program.split_once('@') {
        Some((name, version)) => api.store.program_by_name(name, Some(version)).await?,
        None => None,
    };
    record
        .filter(|record| record.refused.is_none())
        .ok_or_else(|| {
            let detail = "no program NAME@VERSION is published here; `manyhands program list` and GET programs list them";
            ApiError::new(ProblemCode::NotFound, detail)
        })
}
