//! Lets keys read a source, or takes that back (`POST sources/{name}/grants`), with the owner's
//! signature.

use super::super::extract::Path;
use super::super::posted::{Posted, PostedBody, check_may_post};
use super::super::signed_body::SignedBody;
use super::super::{Api, ApiError};
use super::readers;
use super::reading::{by_name, check_not_taken_down, unknown};
use crate::store::{GrantAdded, VersionRecord};
use axum::Json;
use axum::extract::State;
use axum::http::request::Parts;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::sources::{AllowReaders, Readers};
use shared::api::tokens::Scope;
use shared::crypto::PublicKey as _;
use shared::crypto::codec::Canonical as _;
use shared::ids::{DAY_MS, SubmitterKey};
use shared::source::{Grant, SignedGrant};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Maximum number of keys that may read a source by a Grant. One answer lists them all.
const MAX_READERS: usize = 10_000;
/// Maximum number of keys that the Grants of a source name in a day. Each stays on the ledger.
const MAX_KEYS_A_DAY: u64 = 20_000;

impl PostedBody for AllowReaders {
    type Received = SignedBody<Self>;
    const SCOPE: Scope = Scope::JobsWrite;
    /// A Grant of 1,000 keys in base64, and some room.
    const MAX_BYTES: usize = 64 << 10;
    /// An owner who may no longer post can still take permissions back.
    const IS_POSTING: bool = false;
}

/// Lets keys read a source, or takes that back.
///
/// The owner signs a Grant with the number after `last_grant`. It counts at once. A key that may
/// not post can only take back permissions that readers have, and so can the owner of a source that
/// was taken down.
#[utoipa::path(post, path = "/api/v1/sources/{name}/grants", tag = "sources",
    params(("name" = String, Path, example = "logs", pattern = "^[a-z][a-z0-9-]{1,39}$")),
    request_body = AllowReaders, responses(
    (status = 200, body = Readers), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 409, body = Problem), (status = 410, body = Problem), (status = 422, body = Problem),
    (status = 429, body = Problem),
))]
pub(in super::super) async fn allow(
    State(api): State<Arc<Api>>,
    Path(name): Path<String>,
    parts: Parts,
    Posted { caller, body }: Posted<AllowReaders>,
) -> Result<Json<Readers>, ApiError> {
    let record = by_name(&api, &name).await?;
    let verified = body.verify(|body| {
        let grant = check(&api, &record, &body.grant)?;
        Ok((record.owner_key, grant))
    })?;
    let (body, grant) = verified.admit(&api).await?;

    // By now the ledger shows older Grants to everyone. Those who send one again must not write
    // nonces into the store.
    let next = record.last_grant.saturating_add(1);
    if grant.number != next {
        return Err(not_next(&grant, next));
    }
    let present = readers::read(&api, &name).await?.readers;
    let present: BTreeSet<SubmitterKey> = present.iter().map(|reader| reader.key).collect();
    let new = grant
        .keys
        .iter()
        .filter(|key| !present.contains(key))
        .count();
    if grant.until_ms != Grant::TAKEN_BACK || new > 0 {
        check_may_post(&api, &parts, &caller).await?;
        check_not_taken_down(&record)?;
        check_readers(&grant, present.len(), new)?;
        count_keys(&api, &grant).await?;
    } else {
        api.make_room();
    }
    caller.change_once(&api).await?;
    let granted = api.store.source_grant(&api.lease, &grant, &body.grant);
    match granted.await? {
        GrantAdded::New => Ok(Json(readers::read(&api, &name).await?)),
        GrantAdded::NotNext(next) => Err(not_next(&grant, next)),
        GrantAdded::NoSource => Err(unknown()),
    }
}

/// Decodes a Grant. Fails unless it is for this source and its owner has signed it.
fn check(api: &Api, record: &VersionRecord, signed: &[u8]) -> Result<Grant, ApiError> {
    let invalid = |detail| ApiError::field(ProblemCode::SourceInvalid, "/grant", detail);
    let signed = SignedGrant::decode(api.chain, signed);
    let signed = signed.map_err(|error| invalid(format!("the Grant: {error}")))?;
    let SignedGrant { grant, signature } = signed;
    let name = &record.source.name;
    if grant.name != *name {
        let detail = format!("the Grant is for {:?}, the request for {name}", grant.name);
        return Err(invalid(detail));
    }
    let owner = record.owner_key;
    if owner.verifies(&grant.encode(api.chain), &signature) {
        return Ok(grant);
    }
    let detail = format!("only its owner, the key {owner}, lets others read {name}");
    Err(ApiError::field(ProblemCode::Forbidden, "/grant", detail))
}

/// Fails if `new` keys beside the `present` readers are too many.
fn check_readers(grant: &Grant, present: usize, new: usize) -> Result<(), ApiError> {
    if new == 0 || grant.until_ms == Grant::TAKEN_BACK || present + new <= MAX_READERS {
        return Ok(());
    }
    let detail = format!(
        "{} has {present} readers and can have {MAX_READERS}; take permissions back, or let everybody read it",
        grant.name
    );
    Err(ApiError::field(ProblemCode::NotOffered, "/grant", detail))
}

/// Counts the keys of a Grant towards today's limit.
async fn count_keys(api: &Api, grant: &Grant) -> Result<(), ApiError> {
    let now = api.clock.now().0;
    let counted = api
        .store
        .source_count_granted(grant, now / DAY_MS, MAX_KEYS_A_DAY);
    if counted.await? {
        return Ok(());
    }
    let detail = format!(
        "the permissions of {} may name {MAX_KEYS_A_DAY} keys a day; try again after midnight UTC",
        grant.name
    );
    let seconds = (DAY_MS - now % DAY_MS).div_ceil(1000);
    Err(ApiError::later(ProblemCode::QuotaExceeded, seconds, detail))
}

fn not_next(grant: &Grant, next: u64) -> ApiError {
    let detail = format!(
        "Grant {next} of {} comes next, not {}; sign one with that number",
        grant.name, grant.number
    );
    ApiError::field(ProblemCode::VersionTaken, "/grant", detail)
}
