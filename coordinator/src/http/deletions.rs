//! Deletes data on request (`POST deletions`), and reports where it still is
//! (`GET deletions/{id}`). `background::deletions` does the work.

use super::auth::{Caller, Reader};
use super::extract::Path;
use super::posted::{Posted, PostedBody};
use super::sources::take_down::take_down_to_delete;
use super::{Api, ApiError};
use crate::store::{DeletionRecord, NodeDeletion};
use axum::Json;
use axum::extract::State;
use shared::api::deletions::{Deletion, Place, PlaceState, Target};
use shared::api::problem::Problem;
use shared::api::tokens::Scope;
use shared::ids::SubmitterKey;
use std::sync::Arc;

impl PostedBody for Target {
    type Received = Self;
    const SCOPE: Scope = Scope::Admin;
    const MAX_BYTES: usize = 4096;
    /// Owners may delete their data also after their key was revoked.
    const IS_POSTING: bool = false;
}

/// Deletes the data of a job, a source or a key, on the coordinator and all storage nodes.
///
/// For its owner, and for admins. Jobs and standing jobs that use the data are stopped. The ledger
/// keeps its entries, with hashes and arguments. Asking again gives the same deletion. An admin who
/// deletes a key also erases the notes about it, and a volunteer's name, team and device links.
#[utoipa::path(post, path = "/api/v1/deletions", tag = "jobs", request_body = Target,
    responses((status = 200, body = Deletion), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(super) async fn ask(
    State(api): State<Arc<Api>>,
    Posted {
        caller,
        body: target,
    }: Posted<Target>,
) -> Result<Json<Deletion>, ApiError> {
    let earlier = api.store.deletion_of(&target).await?;
    let mut has_work = !api.store.deletion_scope(&target).await?.is_empty();
    if let (Caller::Token(_), Target::Key(key)) = (&caller, &target) {
        // The deletion that follows removes the traces from the database's files.
        has_work |= erase_person(&api, *key).await?;
    }
    let owner = owner_of(&api, &target).await?;
    let owner = owner.or(earlier.as_ref().map(|earlier| earlier.owner));
    let owner = owner.filter(|owner| {
        caller.may_see(*owner)
            && (has_work
                || earlier.is_some()
                || matches!(target, Target::Job(_) | Target::Source(_)))
    });
    let owner = owner.ok_or_else(|| ApiError::not_found("data"))?;
    api.make_room();
    caller.change_once(&api).await?;
    if let (Caller::Token(_), Target::Source(name)) = (&caller, &target) {
        take_down_to_delete(&api, name).await?;
    }
    let num = match earlier {
        Some(earlier) if earlier.owner == owner && (!has_work || earlier.log_size.is_none()) => {
            earlier.num
        }
        _ => {
            let num = api
                .store
                .deletion_add(&target, owner, api.clock.now())
                .await?;
            api.deleting.asked.notify_one();
            let detail = serde_json::to_string(&target).map_err(ApiError::internal)?;
            api.audit(&caller.name(), "data.delete", &detail).await?;
            num
        }
    };
    let record = api.store.deletion_get(num).await?;
    let record = record.ok_or_else(|| ApiError::not_found("deletion"))?;
    view(&api, &caller, record).await.map(Json)
}

/// Returns whether there was anything to erase.
async fn erase_person(api: &Api, key: SubmitterKey) -> Result<bool, ApiError> {
    let _order = api.hub.lock_devices().await;
    let erased = api.store.person_erase(key, api.clock.now()).await?;
    for device in erased.unlinked {
        api.hub.devices_joined(vec![device]).await?;
    }
    Ok(erased.was_known)
}

async fn owner_of(api: &Api, target: &Target) -> Result<Option<SubmitterKey>, ApiError> {
    Ok(match target {
        Target::Job(id) => api
            .store
            .job_get(*id)
            .await?
            .map(|job| job.job.submitter_key),
        Target::Source(name) if name.contains('\0') => None,
        Target::Source(name) => api.store.source_owner(name).await?,
        Target::Key(key) => Some(*key),
    })
}

/// How far a deletion is, and where its data still is.
///
/// For the owner of the data, and for admins.
#[utoipa::path(get, path = "/api/v1/deletions/{id}", tag = "jobs", params(("id" = u32, Path)),
    responses((status = 200, body = Deletion), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(super) async fn one(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path(id): Path<u32>,
) -> Result<Json<Deletion>, ApiError> {
    if let Caller::Token(token) = &caller {
        token.require(Scope::Admin)?;
    }
    let record = api.store.deletion_get(id.into()).await?;
    let record = record.filter(|record| caller.may_see(record.owner));
    let record = record.ok_or_else(|| ApiError::not_found("deletion"))?;
    caller.read_once(&api)?;
    view(&api, &caller, record).await.map(Json)
}

async fn view(api: &Api, caller: &Caller, record: DeletionRecord) -> Result<Deletion, ApiError> {
    let is_admin = matches!(caller, Caller::Token(_));
    let own = record
        .is_erased
        .map(|is_erased| NodeDeletion { kept: 0, is_erased });
    let mut places = vec![place(None, own, api.deleting.trouble(None))];
    let answers = api.store.deletion_nodes(record.num).await?;
    for (name, key, _) in api.policy.nodes().await? {
        let trouble = api.deleting.trouble(Some(key));
        let trouble = trouble.filter(|_| record.log_size.is_some());
        places.push(place(Some(name), answers.get(&key).copied(), trouble));
    }
    Ok(Deletion {
        id: record.num.unsigned_abs(),
        places,
        still_used_by: api.store.deletion_holders(&record, is_admin).await?,
        results_of: api.store.deletion_results(&record.target).await?,
        asked_at_ms: record.asked_at_ms,
        target: Some(record.target),
    })
}

fn place(
    storage_node: Option<String>,
    done: Option<NodeDeletion>,
    trouble: Option<String>,
) -> Place {
    let (state, detail) = match (done, trouble) {
        (None, None) => (PlaceState::Deleting, None),
        (None, Some(trouble)) => (PlaceState::Waiting, Some(trouble)),
        (
            Some(NodeDeletion {
                kept: 0,
                is_erased: true,
            }),
            _,
        ) => (PlaceState::Erased, None),
        (Some(NodeDeletion { kept: 0, .. }), _) => {
            let detail = "fragments may remain in unused parts of its database's files";
            (PlaceState::Deleted, Some(detail.to_owned()))
        }
        (Some(NodeDeletion { kept, .. }), _) => {
            let detail = format!("it keeps {kept} blobs that programs, jobs or sources need too");
            (PlaceState::Deleted, Some(detail))
        }
    };
    Place {
        storage_node,
        state,
        detail,
    }
}
