//! The admitted keys of a study. Only its owner reads and changes them.

use super::super::auth::{Caller, Reader};
use super::super::extract::{Path, Query};
use super::super::posted::{Posted, PostedBody, check_may_post};
use super::super::{Api, ApiError, cursor};
use super::{MAX_CONTRIBUTORS, invalid, question, reserve, rules, signer, study};
use crate::store::StudyRecord;
use axum::Json;
use axum::extract::State;
use axum::http::request::Parts;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::sums::{
    ChangeContributors, Contributor, MAX_KEYS_AT_ONCE, SignedAdmission, StudyView,
};
use shared::api::tokens::Scope;
use shared::api::{Page, PageQuery};
use shared::ids::{ChainId, QuestionId};
use shared::sum::{Admission, Signed};
use std::sync::Arc;

impl PostedBody for ChangeContributors {
    type Received = Self;
    const SCOPE: Scope = Scope::JobsWrite;
    const MAX_BYTES: usize = MAX_KEYS_AT_ONCE * 512;
    /// An owner who may no longer post can still remove keys.
    const IS_POSTING: bool = false;
}

async fn own_study(api: &Api, name: &str, caller: &Caller) -> Result<StudyRecord, ApiError> {
    let record = study(api, name).await?;
    if signer(caller)?.key != record.owner_key {
        let detail = format!(
            "only its owner, the key {}, sees and changes the contributors of {name}",
            record.owner_key
        );
        return Err(ApiError::new(ProblemCode::Forbidden, detail));
    }
    Ok(record)
}

#[derive(Debug, serde::Deserialize, utoipa::IntoParams)]
pub(in super::super) struct ContributorQuery {
    /// A question of the study. Each key then says whether it has answered.
    question: Option<QuestionId>,
}

/// The admitted keys, for the study's owner.
#[utoipa::path(get, path = "/api/v1/studies/{name}/contributors", tag = "sums",
    params(("name" = String, Path, example = "wards", pattern = "^[a-z][a-z0-9-]{1,39}$"), PageQuery, ContributorQuery),
    responses((status = 200, body = Page<Contributor>),
    (status = 401, body = Problem), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    Path(name): Path<String>,
    Reader(caller): Reader,
    Query(query): Query<PageQuery>,
    Query(wanted): Query<ContributorQuery>,
) -> Result<Json<Page<Contributor>>, ApiError> {
    let record = own_study(&api, &name, &caller).await?;
    caller.read_once(&api)?;
    let asked = match wanted.question {
        Some(id) => Some(question(&api, id).await?),
        None => None,
    };
    if asked.as_ref().is_some_and(|one| one.study != record.num) {
        let detail = format!("{name} has no such question");
        return Err(ApiError::new(ProblemCode::NotFound, detail));
    }
    let asked = asked.map(|one| one.num);
    let contributors = api
        .store
        .study_contributors(record.num, asked, cursor::read(&query)?, query.size())
        .await?;
    Ok(Json(cursor::page(contributors, |contributor| contributor)))
}

/// Admits and removes keys.
///
/// Reports that a removed key has sent still count.
#[utoipa::path(post, path = "/api/v1/studies/{name}/contributors", tag = "sums",
    params(("name" = String, Path, example = "wards", pattern = "^[a-z][a-z0-9-]{1,39}$")),
    request_body = ChangeContributors, responses((status = 200, body = StudyView),
    (status = 401, body = Problem), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 422, body = Problem)))]
pub(in super::super) async fn change(
    State(api): State<Arc<Api>>,
    Path(name): Path<String>,
    parts: Parts,
    Posted { caller, body }: Posted<ChangeContributors>,
) -> Result<Json<StudyView>, ApiError> {
    let record = own_study(&api, &name, &caller).await?;
    let ChangeContributors { admit, remove } = body;
    if admit.len().max(remove.len()) > MAX_KEYS_AT_ONCE {
        return Err(invalid("each list has at most 1,000 keys"));
    }
    let _room = if admit.is_empty() {
        api.make_room();
        None
    } else {
        check_may_post(&api, &parts, &caller).await?;
        if record.view.admitted as usize + admit.len() > MAX_CONTRIBUTORS as usize {
            return Err(invalid("a study has at most 1,000,000 admitted keys"));
        }
        let bytes = admit.iter().map(|signed| signed.admission.len()).sum();
        Some(reserve(&api, record.owner_key, bytes).await?)
    };
    let rules = rules(&api, &record.view.study)?;
    if rules.is_open && !(admit.is_empty() && remove.is_empty()) {
        return Err(invalid(format!(
            "anybody may contribute to {name}, so it has no admitted keys"
        )));
    }
    caller.change_once(&api).await?;
    let (chain, num) = (api.chain, record.num);
    let checking = tokio::task::spawn_blocking(move || check(chain, &record, &admit));
    let admit = checking.await.map_err(ApiError::internal)??;
    api.store
        .study_admit(num, &admit, &remove, api.clock.now())
        .await?;
    if !remove.is_empty() {
        api.accounts.expire(rules.owner_key);
        api.store
            .questions_close_answered(num, rules.min_contributors)
            .await?;
        api.sums.due.notify_one();
    }
    Ok(Json(study(&api, &name).await?.view))
}

fn check(
    chain: ChainId,
    study: &StudyRecord,
    admit: &[SignedAdmission],
) -> Result<Vec<Signed<Admission>>, ApiError> {
    let checked = admit.iter().map(|signed| {
        let admission = Signed::<Admission>::decode(chain, &signed.admission).map_err(invalid)?;
        if (admission.study_id, admission.owner_key) != (study.view.id, study.owner_key) {
            return Err(invalid("an Admission is not the owner's for this study"));
        }
        Ok(admission)
    });
    checked.collect()
}
