//! Audit log (`GET admin/audit`).

use super::super::auth::Admin;
use super::super::extract::Query;
use super::super::{Api, ApiError, cursor};
use crate::store::AuditRecord;
use axum::extract::State;
use shared::api::audit::AuditView;
use shared::api::problem::Problem;
use shared::api::{Page, PageQuery};
use std::sync::Arc;

/// What admins and tokens have changed, newest first.
#[utoipa::path(get, path = "/api/v1/admin/audit", tag = "admin", params(PageQuery),
    responses((status = 200, body = Page<AuditView>), (status = 404, body = Problem)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    Admin(_token): Admin,
    Query(query): Query<PageQuery>,
) -> Result<axum::Json<Page<AuditView>>, ApiError> {
    let before = cursor::read(&query)?;
    let page = api.store.audit_page(before, query.size()).await?;
    let view = |record: AuditRecord| AuditView {
        at_ms: record.at_ms,
        actor: record.actor,
        action: record.action,
        detail: record.detail,
    };
    Ok(axum::Json(cursor::page(page, view)))
}
