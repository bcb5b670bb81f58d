//! Which version a request means, and who may read it.
//!
//! Names come from users, and databases refuse some characters. So a name is looked up only if it
//! can be one.

use super::super::auth::{Caller, Reader};
use super::super::{Api, ApiError};
use crate::store::{VersionRecord, WhichSource};
use axum::extract::FromRequestParts;
use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use shared::api::problem::ProblemCode;
use shared::api::sources::SourceAccess;
use shared::api::tokens::Scope;
use shared::ids::{SourceId, SubmitterKey};
use shared::job::leaf::Leaf;
use shared::program::is_program_name;
use std::sync::Arc;

/// The sender of a read of shared data. `None` without an `Authorization` header, because data that
/// everybody may read needs no credentials.
#[derive(Debug)]
pub(in super::super) struct DataReader(pub(in super::super) Option<Caller>);

impl FromRequestParts<Arc<Api>> for DataReader {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, api: &Arc<Api>) -> Result<Self, ApiError> {
        if !parts.headers.contains_key(AUTHORIZATION) {
            return Ok(Self(None));
        }
        let Reader(caller) = Reader::from_request_parts(parts, api).await?;
        Ok(Self(Some(caller)))
    }
}

/// The version that `NAME`, `NAME@VERSION` or a source_id names. `NAME` means the newest one.
pub(in super::super) async fn find(api: &Api, source: &str) -> Result<VersionRecord, ApiError> {
    let found = api.store.source_find(which(source)?).await?;
    found.ok_or_else(unknown)
}

/// What `NAME`, `NAME@VERSION` or a source_id names. Fails if it is none of these.
pub(super) fn which(source: &str) -> Result<WhichSource<'_>, ApiError> {
    parse(source).ok_or_else(unknown)
}

/// A name has at most 40 characters, so none looks like a source_id.
fn parse(source: &str) -> Option<WhichSource<'_>> {
    if let Ok(id) = source.parse() {
        return Some(WhichSource::Id(id));
    }
    let (name, version) = match source.split_once('@') {
        Some((name, version)) => (name, Some(version.parse().ok()?)),
        None => (source, None),
    };
    let newest = WhichSource::Newest(name);
    let which = version.map_or(newest, |version| WhichSource::Version(name, version));
    is_program_name(name).then_some(which)
}

/// The newest version of the source with this name.
pub(super) async fn by_name(api: &Api, name: &str) -> Result<VersionRecord, ApiError> {
    if !is_program_name(name) {
        return Err(unknown());
    }
    let newest = api.store.source_find(WhichSource::Newest(name)).await?;
    newest.ok_or_else(unknown)
}

pub(super) fn unknown() -> ApiError {
    let detail = "no such data is published here; `manyhands source list` and GET sources list what there is";
    ApiError::new(ProblemCode::NotFound, detail)
}

/// Fails unless the caller may read this version and it is still kept. Uses up the nonce of a
/// signed read.
pub(in super::super) async fn admit(
    api: &Api,
    caller: Option<&Caller>,
    record: &VersionRecord,
) -> Result<(), ApiError> {
    check_kept(record)?;
    check_reader(api, caller, record).await?;
    match caller {
        Some(caller) if !record.everybody => caller.read_once(api),
        // Everybody may read, also with keys that were made for this. Their nonces would fill the
        // memory that submitters need.
        _ => Ok(()),
    }
}

/// Fails unless the caller may read the source.
pub(super) async fn check_reader(
    api: &Api,
    caller: Option<&Caller>,
    record: &VersionRecord,
) -> Result<(), ApiError> {
    if record.everybody {
        return Ok(());
    }
    match caller {
        Some(Caller::Key(signer)) => check_key(api, signer.key, record).await,
        Some(Caller::Token(token)) => token.require(Scope::JobsRead),
        None => {
            let name = &record.source.name;
            let detail =
                format!("{name} has readers: sign the request with a key that may read it");
            Err(ApiError::new(ProblemCode::Unauthenticated, detail))
        }
    }
}

/// Whether the caller may read the source of this version, which need not be kept.
pub(in super::super) async fn is_readable(
    api: &Api,
    id: SourceId,
    caller: Option<&Caller>,
) -> Result<bool, ApiError> {
    let Some(record) = api.store.source_find(WhichSource::Id(id)).await? else {
        return Ok(false);
    };
    if check_not_taken_down(&record).is_err() {
        return Ok(false);
    }
    match check_reader(api, caller, &record).await {
        Ok(()) => Ok(true),
        Err(ApiError::Refused(_)) => Ok(false),
        Err(error) => Err(error),
    }
}

/// Fails unless this key may read the source.
pub(super) async fn check_key(
    api: &Api,
    key: SubmitterKey,
    record: &VersionRecord,
) -> Result<(), ApiError> {
    let name = &record.source.name;
    if access(api, name, key).await?.may_read {
        return Ok(());
    }
    let detail = format!(
        "the key {key} may not read {name}; ask its owner with `manyhands source ask {name}`"
    );
    Err(ApiError::new(ProblemCode::Forbidden, detail))
}

/// What a key may do with a source.
pub(in crate::http) async fn access(
    api: &Api,
    name: &str,
    key: SubmitterKey,
) -> Result<SourceAccess, ApiError> {
    // A wrong clock must not end a permission.
    let now = api.hub.time().now();
    let access = api.store.source_access(name, key, now).await?;
    access.ok_or_else(unknown)
}

/// Fails with `VersionGone` unless the chunks of this version are kept. The error names the
/// versions that are there.
fn check_kept(record: &VersionRecord) -> Result<(), ApiError> {
    if record.is_kept() {
        return Ok(());
    }
    check_not_taken_down(record)?;
    let (name, version) = (&record.source.name, record.source.version);
    let kept = if record.first_kept == record.newest {
        format!("version {} is", record.newest)
    } else {
        format!("versions {} to {} are", record.first_kept, record.newest)
    };
    let detail = format!("{name}@{version} is not kept any longer; {kept}");
    Err(ApiError::new(ProblemCode::VersionGone, detail))
}

/// Fails with `VersionGone` if the source was taken down. Nobody can read it then.
pub(super) fn check_not_taken_down(record: &VersionRecord) -> Result<(), ApiError> {
    if record.first_kept <= record.newest {
        return Ok(());
    }
    let name = &record.source.name;
    let detail = format!("{name} was taken down; `manyhands source show {name}` says why");
    Err(ApiError::new(ProblemCode::VersionGone, detail))
}

/// The version that a job of `key` reads. Fails unless it is kept and the key may read it.
pub(in super::super) async fn for_job(
    api: &Api,
    id: SourceId,
    key: SubmitterKey,
) -> Result<VersionRecord, ApiError> {
    let record = of_job(api, id).await?;
    check_kept(&record)?;
    check_key(api, key, &record).await?;
    Ok(record)
}

/// A version that need not be kept: a job that runs tasks again has the chunks, and a standing job
/// begins with a newer version. Fails unless `key` may read its source.
pub(in super::super) async fn readable_version(
    api: &Api,
    id: SourceId,
    key: SubmitterKey,
) -> Result<VersionRecord, ApiError> {
    let record = of_job(api, id).await?;
    check_not_taken_down(&record)?;
    check_key(api, key, &record).await?;
    Ok(record)
}

async fn of_job(api: &Api, id: SourceId) -> Result<VersionRecord, ApiError> {
    let record = api.store.source_find(WhichSource::Id(id)).await?;
    record.ok_or_else(|| {
        let detail = format!("this coordinator has no data with the version {id}");
        ApiError::field(ProblemCode::NotOffered, "/job", detail)
    })
}

/// The list of a version's chunks, 40 bytes each. Empty if the version has none.
pub(in super::super) async fn chunk_list(
    api: &Api,
    record: &VersionRecord,
) -> Result<Vec<u8>, ApiError> {
    let Some(sha256) = record.leaves_sha256 else {
        return Ok(Vec::new());
    };
    let len = u64::from(record.source.chunk_count).saturating_mul(Leaf::CHUNK_LEN as u64);
    let list = api.store.blob_bytes(sha256, len).await?;
    list.ok_or_else(|| ApiError::internal(ListGone(record.id)))
}

/// The store has lost a list that was stored with its version.
#[derive(Debug, thiserror::Error)]
#[error("the list of chunks of version {0} is not in the store")]
struct ListGone(SourceId);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_source_has_a_name_a_version_or_an_id() {
        let id = "ab".repeat(32);
        assert_eq!(parse("logs"), Some(WhichSource::Newest("logs")));
        assert_eq!(parse("logs@7"), Some(WhichSource::Version("logs", 7)));
        let by_id = WhichSource::Id(SourceId([0xab; 32]));
        assert_eq!(parse(&id), Some(by_id));
        for wrong in [
            "",
            "Logs",
            "logs@",
            "logs@x",
            "logs@-1",
            "@7",
            "lo\0gs",
            &id[1..],
        ] {
            assert_eq!(parse(wrong), None, "{wrong:?}");
        }
    }
}
