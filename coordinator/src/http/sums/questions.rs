//! Asks, shows and closes questions, and gives out the shares of their totals.

use super::super::auth::{Caller, Reader, check_not_stolen};
use super::super::extract::{Path, Query};
use super::super::posted::{Posted, PostedBody};
use super::super::signed_body::SignedBody;
use super::super::{Api, ApiError, cursor};
use super::{conflict, invalid, question, reserve, rules, signer, study};
use crate::background::sums::helpers::{self, HelperError};
use crate::background::sums::private_sum;
use crate::store::StudyRecord;
use axum::Json;
use axum::extract::State;
use platform::entropy::random_bytes;
use private_sums::aggregator::Secrets;
use private_sums::encryption::HpkeSecret;
use private_sums::{Plan, PrivateSum};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::sums::{
    CloseQuestion, PostQuestion, QuestionState, QuestionView, ReportState, TotalShares,
};
use shared::api::tokens::Scope;
use shared::api::{Page, PageQuery};
use shared::ids::QuestionId;
use shared::ledger::rules::StudyFact;
use shared::sum::{MAX_OPEN_MS, OpenQuestion, Question, Signed, Study};
use std::sync::Arc;
use storage_node::wire::OpenSum;

/// Questions in one page. Each is read with its study.
const MAX_PAGE: u32 = 100;

impl PostedBody for PostQuestion {
    type Received = SignedBody<Self>;
    const SCOPE: Scope = Scope::JobsWrite;
    const MAX_BYTES: usize = 16 << 10;
    const IS_POSTING: bool = true;
}

impl PostedBody for CloseQuestion {
    type Received = Self;
    const SCOPE: Scope = Scope::JobsWrite;
    const MAX_BYTES: usize = 1 << 10;
    const IS_POSTING: bool = false;
}

/// Asks the contributors of a study.
///
/// The question goes on the public ledger, and spends its part of the privacy budget whether it
/// gets a total or not. The same question again gets the same answer.
#[utoipa::path(post, path = "/api/v1/studies/{name}/questions", tag = "sums",
    params(("name" = String, Path, example = "wards", pattern = "^[a-z][a-z0-9-]{1,39}$")), request_body = PostQuestion,
    responses((status = 200, body = QuestionView),
    (status = 401, body = Problem), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 422, body = Problem), (status = 503, body = Problem)))]
pub(in super::super) async fn ask(
    State(api): State<Arc<Api>>,
    Path(name): Path<String>,
    Posted { caller, body }: Posted<PostQuestion>,
) -> Result<Json<QuestionView>, ApiError> {
    let record = study(&api, &name).await?;
    let verified = body.verify(|body| {
        let asked = decode(&api, &caller, &record, &body.question)?;
        Ok((asked.collector_key, asked))
    })?;
    let (body, asked) = verified.admit(&api).await?;
    // A thief may have admitted contributors, and handed out invitations.
    check_not_stolen(&api, record.owner_key).await?;
    let id = asked.id();
    if api.store.question_get(id).await?.is_none() {
        let study = rules(&api, &record.view.study)?;
        let plan = check(&api, &record, &study, &asked)?;
        let bytes = body.question.len() + 2 * plan.share_bytes();
        let _room = reserve(&api, asked.collector_key, bytes).await?;
        let (sum, secrets) = open(&api, study, asked).await?;
        api.store
            .question_add(&api.lease, &record, &sum, &secrets, api.clock.now())
            .await?;
        api.sums.due.notify_one();
    }
    let added = api.store.question_get(id).await?;
    let added = added.ok_or_else(|| {
        ApiError::later(
            ProblemCode::Busy,
            1,
            "another question came at the same time",
        )
    })?;
    Ok(Json(added.view))
}

/// Checks the signature of a question, and that it belongs to this request and this study.
fn decode(
    api: &Api,
    caller: &Caller,
    record: &StudyRecord,
    bytes: &[u8],
) -> Result<Signed<Question>, ApiError> {
    let asked = Signed::<Question>::decode(api.chain, bytes).map_err(invalid)?;
    if matches!(caller, Caller::Key(sender) if sender.key != asked.collector_key) {
        return Err(invalid(
            "the question and the request are signed by different keys",
        ));
    }
    if asked.study_id != record.view.id {
        return Err(invalid("the question is of another study"));
    }
    Ok(asked)
}

fn check(
    api: &Api,
    record: &StudyRecord,
    study: &Study,
    asked: &Question,
) -> Result<Plan, ApiError> {
    let (now, name) = (api.clock.now(), &study.name);
    if !study.may_ask(asked.collector_key) {
        let detail = format!(
            "the rules of {name} do not let the key {} ask",
            asked.collector_key
        );
        return Err(ApiError::new(ProblemCode::Forbidden, detail));
    }
    let plan = Plan::of_question(study, asked).map_err(invalid)?;
    if asked.closes_ms <= now || asked.closes_ms > now.plus(MAX_OPEN_MS) {
        return Err(invalid(
            "a question closes in the future, and within 90 days",
        ));
    }
    let mut fact = StudyFact::new(study);
    (fact.questions, fact.asked_ms) = (
        record.view.questions,
        record.asked_at_ms.map(|asked| asked.min(now)),
    );
    fact.check_question(asked, now).map_err(invalid)?;
    if record.view.index.is_none() {
        return Err(ApiError::later(
            ProblemCode::Busy,
            1,
            "the study is not on the ledger yet",
        ));
    }
    Ok(plan)
}

/// Agrees on the keys of a question with the helper.
async fn open(
    api: &Api,
    study: Signed<Study>,
    question: Signed<Question>,
) -> Result<(PrivateSum, Secrets), ApiError> {
    let (_, helper) = helpers::find(&api.policy, study.helper.key).await?;
    let hpke_seed = random_bytes();
    let request = OpenSum {
        study: study.bytes().to_vec(),
        question: question.bytes().to_vec(),
        leader_hpke_key: HpkeSecret::derive(&hpke_seed).public(),
    };
    let opened = helper.open_sum(&request).await.map_err(HelperError::from)?;
    let checked = Signed::decode(api.chain, &opened.opening)
        .ok()
        .and_then(|opening| {
            let secrets = Secrets::of_leader(hpke_seed, &opening, &opened.verify_key)?;
            let open = OpenQuestion::new(question, opening).ok()?;
            Some((PrivateSum::new(api.chain, study, open).ok()?, secrets))
        });
    checked.ok_or_else(|| invalid("the second aggregator has answered with wrong keys"))
}

#[derive(Debug, serde::Deserialize, utoipa::IntoParams)]
pub(in super::super) struct QuestionFilter {
    /// Only the questions that have not ended.
    unfinished: Option<bool>,
}

/// The questions of a study, newest first. A page has at most 100.
#[utoipa::path(get, path = "/api/v1/studies/{name}/questions", tag = "sums",
    params(("name" = String, Path, example = "wards", pattern = "^[a-z][a-z0-9-]{1,39}$"), PageQuery, QuestionFilter),
    responses((status = 200, body = Page<QuestionView>), (status = 404, body = Problem)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    Path(name): Path<String>,
    Query(query): Query<PageQuery>,
    Query(filter): Query<QuestionFilter>,
) -> Result<Json<Page<QuestionView>>, ApiError> {
    let study = study(&api, &name).await?;
    let questions = api
        .store
        .questions_page(
            study.num,
            filter.unfinished == Some(true),
            cursor::read(&query)?,
            query.size().min(MAX_PAGE),
        )
        .await?;
    Ok(Json(cursor::page(questions, |question| question.view)))
}

/// One question.
#[utoipa::path(get, path = "/api/v1/questions/{id}", tag = "sums", params(("id" = QuestionId, Path)),
    responses((status = 200, body = QuestionView), (status = 404, body = Problem)))]
pub(in super::super) async fn one(
    State(api): State<Arc<Api>>,
    Path(id): Path<QuestionId>,
) -> Result<Json<QuestionView>, ApiError> {
    Ok(Json(question(&api, id).await?.view))
}

/// Closes a question before its time, for its collector or the study's owner.
#[utoipa::path(post, path = "/api/v1/questions/{id}/close", tag = "sums", params(("id" = QuestionId, Path)),
    request_body = CloseQuestion, responses((status = 200, body = QuestionView),
    (status = 401, body = Problem), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 409, body = Problem), (status = 503, body = Problem)))]
pub(in super::super) async fn close(
    State(api): State<Arc<Api>>,
    Path(id): Path<QuestionId>,
    Posted { caller, body }: Posted<CloseQuestion>,
) -> Result<Json<QuestionView>, ApiError> {
    let record = question(&api, id).await?;
    let (sum, key) = (private_sum(api.chain, &record)?, signer(&caller)?.key);
    if key != sum.open.question.collector_key && key != sum.study.owner_key {
        return Err(ApiError::new(
            ProblemCode::Forbidden,
            "only its collector and the study's owner close a question",
        ));
    }
    caller.change_once(&api).await?;
    let (counted, least) = (record.view.counted, sum.study.min_contributors);
    match record.view.state {
        QuestionState::Recording => {
            return Err(ApiError::later(
                ProblemCode::Busy,
                1,
                "the question is not on the ledger yet",
            ));
        }
        QuestionState::Open if counted < least && !body.without_total => {
            return Err(conflict(format!(
                "a total needs {least} reports, and it has {counted}"
            )));
        }
        _ if body.without_total => {
            let now = api.clock.now();
            api.store
                .question_abandon(&api.lease, record.num, least, now)
                .await?;
        }
        _ => {}
    }
    api.store.question_close(record.num).await?;
    api.sums.due.notify_one();
    Ok(Json(question(&api, id).await?.view))
}

/// The two encrypted shares of a total that is on the ledger, for its collector.
///
/// Where the rules share totals, also for each contributor whose report counts.
#[utoipa::path(get, path = "/api/v1/questions/{id}/shares", tag = "sums", params(("id" = QuestionId, Path)),
    responses((status = 200, body = TotalShares),
    (status = 401, body = Problem), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 409, body = Problem), (status = 410, body = Problem)))]
pub(in super::super) async fn shares(
    State(api): State<Arc<Api>>,
    Path(id): Path<QuestionId>,
    Reader(caller): Reader,
) -> Result<Json<TotalShares>, ApiError> {
    let record = question(&api, id).await?;
    let (sum, key) = (private_sum(api.chain, &record)?, signer(&caller)?.key);
    let collector = sum.open.question.collector_key;
    if key != collector {
        let is_shared = sum.shared_secret().is_some();
        let report = api.store.report_get(record.num, key).await?;
        if !(is_shared && matches!(report, Some((_, ReportState::Counted)))) {
            let detail = if is_shared {
                format!(
                    "only the key {collector}, which has asked, and contributors whose reports count read the total"
                )
            } else {
                format!("only the key {collector}, which has asked, reads the total")
            };
            return Err(ApiError::new(ProblemCode::Forbidden, detail));
        }
    }
    // Anybody may contribute to an open study, and must not fill the memory for nonces.
    if key == collector || !sum.study.is_open {
        caller.read_once(&api)?;
    }
    if record.view.state != QuestionState::Complete {
        return Err(conflict("the question has no total"));
    }
    let shares = api.store.total_shares(record.num).await?;
    shares.map(Json).ok_or_else(|| {
        ApiError::new(
            ProblemCode::VersionGone,
            "the coordinator no longer has the shares of this total",
        )
    })
}
