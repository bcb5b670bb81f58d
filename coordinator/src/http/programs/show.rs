//! Shows every published program version (`GET programs`), or one (`GET programs/{program}`) by
//! `NAME` or `NAME@VERSION`, or its module by `SHA256.wasm`.

use super::super::blobs::access::is_public_module;
use super::super::download::Codings;
use super::super::extract::{Path, Query};
use super::super::{Api, ApiError, cursor};
use super::{view, view_with};
use crate::store::ProgramRecord;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE, ETAG};
use axum::http::request::Parts;
use axum::response::{IntoResponse, Response};
use serde::Deserialize;
use server::etag::has_etag;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::programs::ProgramView;
use shared::api::{Page, PageQuery};
use shared::ids::Digest;
use shared::job::Policy;
use shared::selection::PolicyManifest;
use std::str::FromStr;
use std::sync::Arc;

/// Filter by kind.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct KindFilter {
    /// `program` for the programs that jobs run, or `policy` for selection policies, without ad-hoc
    /// ones. If absent, `program`.
    #[param(inline)]
    kind: Option<ProgramKind>,
}

#[derive(Debug, Clone, Copy, Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
enum ProgramKind {
    Program,
    Policy,
}

/// Published programs or selection policies, by name and version.
#[utoipa::path(get, path = "/api/v1/programs", tag = "programs", params(PageQuery, KindFilter),
    responses((status = 200, body = Page<ProgramView>)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    Query(query): Query<PageQuery>,
    Query(filter): Query<KindFilter>,
) -> Result<Json<Page<ProgramView>>, ApiError> {
    let after = cursor::read::<ProgramCursor>(&query)?;
    let after = after.map(|place| (place.name, place.version));
    let page = match filter.kind {
        None | Some(ProgramKind::Program) => api.store.programs_page(after, query.size()).await?,
        Some(ProgramKind::Policy) => api.store.policies_page(after, query.size()).await?,
    };
    let next = page.next.map(|(name, version)| format!("{name}@{version}"));
    let modules = page.items.iter().map(|record| record.prog.module_sha256);
    let speeds = api.hub.speeds(modules.collect()).await?;
    let items = page.items.into_iter().zip(speeds);
    let items = items.map(|(record, speed)| view_with(record, speed));
    Ok(Json(Page {
        items: items.collect(),
        next_page_token: next.as_ref().map_or_default(cursor::write),
    }))
}

/// Decoded page token, `name@version`. A name contains no `@`.
struct ProgramCursor {
    name: String,
    version: String,
}

impl FromStr for ProgramCursor {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (name, version) = text.split_once('@').ok_or(())?;
        Ok(Self {
            name: name.to_owned(),
            version: version.to_owned(),
        })
    }
}

const IMMUTABLE: &str = "public, max-age=31536000, immutable";

/// A program or selection policy by `NAME` or `NAME@VERSION`, or its module by `SHA256.wasm`.
///
/// `NAME` alone means its highest version that takes jobs. A module is sent as application/wasm and
/// never changes. A policy is also found by its hashes, as a job has them in `policy`.
#[utoipa::path(get, path = "/api/v1/programs/{program}", tag = "programs",
    params(("program" = String, Path, description = "NAME, NAME@VERSION, program:MODULE_SHA256:MANIFEST_SHA256 or SHA256.wasm", example = "wordcount",
        pattern = "^[a-z][a-z0-9-]{1,39}(@[^/]{1,64})?$|^program(:([0-9a-f]{2}){32}){2}$|^([0-9a-f]{2}){32}\\.wasm$")),
    responses(
        (status = 200, content(
            (ProgramView = "application/json"),
            (Vec<u8> = "application/wasm"),
        )),
        (status = 206, description = "The part of a module that Range names", content_type = "application/wasm", body = Vec<u8>),
        (status = 416, body = Problem),
        (status = 304, description = "The module with this ETag is the same as ever"),
        (status = 404, body = Problem),
    ))]
pub(in super::super) async fn get(
    State(api): State<Arc<Api>>,
    Path(program): Path<String>,
    parts: Parts,
) -> Result<Response, ApiError> {
    if !program.contains('@')
        && let Some(sha256) = program.strip_suffix(".wasm")
    {
        return module(&api, sha256, &parts).await;
    }
    let record = by_name(&api, &program).await?;
    Ok(Json(view(&api, record).await?).into_response())
}

/// The program `NAME` or `NAME@VERSION`, or the policy `program:…`.
pub(super) async fn by_name(api: &Api, program: &str) -> Result<ProgramRecord, ApiError> {
    if let Ok(Policy::Program(policy)) = program.parse::<Policy>() {
        let (module, manifest) = (policy.module_sha256, policy.manifest_sha256);
        let record = api.store.program_by_hashes(module, manifest).await?;
        let record = record.filter(|record| PolicyManifest::is_policy(&record.manifest));
        return record.ok_or_else(|| ApiError::not_found("policy"));
    }
    let (name, version) = match program.split_once('@') {
        Some((name, version)) => (name, Some(version)),
        None => (program, None),
    };
    let record = api.store.program_by_name(name, version).await?;
    if record.is_none()
        && version.is_none()
        && let Some(last) = api.store.program_last_withdrawn(name).await?
        && let Some(reason) = last.withdrawn
    {
        let version = last.prog.version;
        let detail =
            format!("{name}@{version} was withdrawn, and no other version takes jobs: {reason}");
        return Err(ApiError::new(ProblemCode::NotFound, detail));
    }
    record.ok_or_else(|| {
        let detail =
            "no program of this name and version is published here; `manyhands program list` and GET programs list them";
        ApiError::new(ProblemCode::NotFound, detail)
    })
}

async fn module(api: &Api, sha256: &str, parts: &Parts) -> Result<Response, ApiError> {
    let sha256: Digest = sha256.parse().map_err(|error: shared::ids::ParseIdError| {
        ApiError::new(ProblemCode::InvalidRequest, error.to_string())
    })?;
    let info = if is_public_module(api, sha256).await? {
        api.store.blob_info(sha256).await?
    } else {
        None
    };
    let info = info.ok_or_else(|| {
        ApiError::new(
            ProblemCode::NotFound,
            "no published program has this module",
        )
    })?;
    let codings = Codings::PlainOrGzip;
    let etag = format!("\"{sha256}\"");
    if has_etag(&parts.headers, &etag) {
        let caching = [(CACHE_CONTROL, IMMUTABLE.to_owned()), (ETAG, etag)];
        return Ok((StatusCode::NOT_MODIFIED, codings.vary(), caching).into_response());
    }
    let answer = api
        .downloads
        .answer(&api.store, parts, info, IMMUTABLE, codings);
    let answer = answer.await?;
    let headers = [(CONTENT_TYPE, "application/wasm")];
    Ok((answer.status().is_success().then_some(headers), answer).into_response())
}
