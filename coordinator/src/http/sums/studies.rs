//! Creates and shows studies.

use super::super::auth::Caller;
use super::super::extract::{Path, Query};
use super::super::ledger_features::require;
use super::super::posted::{Posted, PostedBody};
use super::super::signed_body::SignedBody;
use super::super::{Api, ApiError, cursor};
use super::{invalid, reserve, study};
use crate::background::sums::helpers::{self, HelperError};
use axum::Json;
use axum::extract::State;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::sums::{PostStudy, StudyView};
use shared::api::tokens::Scope;
use shared::api::{Page, PageQuery};
use shared::ledger::feature;
use shared::sum::{Signed, Study};
use std::sync::Arc;

/// Studies in one page. Each may have 64 KiB.
const MAX_PAGE: u32 = 100;

impl PostedBody for PostStudy {
    type Received = SignedBody<Self>;
    const SCOPE: Scope = Scope::JobsWrite;
    /// An entry in base64, and some room.
    const MAX_BYTES: usize = 96 << 10;
    const IS_POSTING: bool = true;
}

/// Creates a study.
///
/// Its rules go on the public ledger and never change. The same study again gets the same answer.
#[utoipa::path(post, path = "/api/v1/studies", tag = "sums", request_body = PostStudy,
    responses((status = 200, body = StudyView),
    (status = 401, body = Problem), (status = 403, body = Problem), (status = 409, body = Problem),
    (status = 422, body = Problem), (status = 503, body = Problem)))]
pub(in super::super) async fn post(
    State(api): State<Arc<Api>>,
    Posted { caller, body }: Posted<PostStudy>,
) -> Result<Json<StudyView>, ApiError> {
    let verified = body.verify(|body| {
        let signed = Signed::<Study>::decode(api.chain, &body.study).map_err(invalid)?;
        if matches!(caller, Caller::Key(sender) if sender.key != signed.owner_key) {
            return Err(invalid(
                "the study and the request are signed by different keys",
            ));
        }
        Ok((signed.owner_key, signed))
    })?;
    let (body, signed) = verified.admit(&api).await?;

    if api.store.study_get(&signed.name).await?.is_none() {
        private_sums::check_new_study(&signed).map_err(invalid)?;
        let _room = reserve(&api, signed.owner_key, body.study.len()).await?;
        require(&api, feature::SUMS).await?;
        let (name, helper) = helpers::find(&api.policy, signed.helper.key).await?;
        if (name.as_str(), helper.label()) != (&signed.helper.name, &signed.helper.url) {
            return Err(invalid(
                "the policy has another name or address for the second aggregator",
            ));
        }
        helper.check_is_helper().await.map_err(HelperError::from)?;
        api.store.study_add(&api.lease, &signed).await?;
    }
    let view = study(&api, &signed.name).await?.view;
    if view.id != signed.id() {
        let detail = format!(
            "there is a study {} with other rules, and rules never change; choose another name",
            view.name
        );
        return Err(ApiError::new(ProblemCode::NameTaken, detail));
    }
    Ok(Json(view))
}

/// All studies, newest first. A page has at most 100.
#[utoipa::path(get, path = "/api/v1/studies", tag = "sums", params(PageQuery), responses((status = 200, body = Page<StudyView>)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    Query(query): Query<PageQuery>,
) -> Result<Json<Page<StudyView>>, ApiError> {
    let studies = api
        .store
        .studies_page(cursor::read(&query)?, query.size().min(MAX_PAGE))
        .await?;
    Ok(Json(cursor::page(studies, |study| study.view)))
}

/// One study.
#[utoipa::path(get, path = "/api/v1/studies/{name}", tag = "sums",
    params(("name" = String, Path, example = "wards", pattern = "^[a-z][a-z0-9-]{1,39}$")),
    responses((status = 200, body = StudyView), (status = 404, body = Problem)))]
pub(in super::super) async fn one(
    State(api): State<Arc<Api>>,
    Path(name): Path<String>,
) -> Result<Json<StudyView>, ApiError> {
    Ok(Json(study(&api, &name).await?.view))
}
