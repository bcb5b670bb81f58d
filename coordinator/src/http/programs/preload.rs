//! The programs that volunteers preload (`GET preload`, `PUT admin/preload`).

use super::super::auth::Admin;
use super::super::extract::Json;
use super::super::{Api, ApiError};
use axum::extract::State;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::programs::{MAX_PRELOADS, Preload, Preloads, SetPreloads};
use shared::program::manifest::Manifest;
use shared::text::plain::plain;
use std::sync::Arc;

/// The programs that volunteers download and compile before they get a task.
#[utoipa::path(get, path = "/api/v1/preload", tag = "programs", responses((status = 200, body = Preloads)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
) -> Result<axum::Json<Preloads>, ApiError> {
    let names = api.store.preload_names().await?;
    resolve(&api, &names).await.map(axum::Json)
}

/// Replaces the list of programs to preload.
#[utoipa::path(put, path = "/api/v1/admin/preload", tag = "admin",
    request_body = SetPreloads,
    responses((status = 200, body = Preloads), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn set(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Json(SetPreloads { programs }): Json<SetPreloads>,
) -> Result<axum::Json<Preloads>, ApiError> {
    if programs.len() > MAX_PRELOADS {
        let detail = format!("at most {MAX_PRELOADS} programs can be preloaded");
        return Err(ApiError::new(ProblemCode::InvalidRequest, detail));
    }
    let preloads = resolve(&api, &programs).await?;
    if let Some(name) = preloads.withdrawn.first() {
        let detail = format!(
            "no program {} takes jobs here; `manyhands program list` shows those that do",
            plain(name)
        );
        return Err(ApiError::new(ProblemCode::NotFound, detail));
    }
    api.store.set_preload_names(&programs).await?;
    api.audit(&token.id, "program.preload", &programs.join(" "))
        .await?;
    Ok(axum::Json(preloads))
}

/// Finds the version that each name means now.
async fn resolve(api: &Api, names: &[String]) -> Result<Preloads, ApiError> {
    let mut preloads = Preloads::default();
    for program in names {
        let (name, version) = match program.split_once('@') {
            Some((name, version)) => (name, Some(version)),
            None => (program.as_str(), None),
        };
        if let Some(record) = api.store.program_by_name(name, version).await?
            && record.withdrawn.is_none()
            && record.refused.is_none()
            // This fails for a selection policy.
            && let Ok(manifest) = Manifest::parse(&record.manifest)
        {
            preloads.programs.push(Preload {
                program: format!("{name}@{}", record.prog.version),
                module_sha256: record.prog.module_sha256,
                module_bytes: record.module_len,
                memory_pages: manifest.limits.memory_pages,
                wall_ms: manifest.limits.wall_ms,
            });
        } else {
            preloads.withdrawn.push(program.clone());
        }
    }
    Ok(preloads)
}
