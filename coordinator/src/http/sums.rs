//! Private sums (docs/spec/SUMS.md). The coordinator is their first aggregator, the leader.

pub(super) mod contributors;
pub(super) mod helpers;
pub(super) mod questions;
pub(super) mod reports;
pub(super) mod studies;

use super::auth::{Caller, Signer};
use super::quotas::{self, Reserved};
use super::recent::RecentAnswers;
use super::{Api, ApiError};
use crate::store::{QuestionRecord, StoreError, StudyRecord};
use shared::api::problem::ProblemCode;
use shared::ids::{Digest, QuestionId, SubmitterKey};
use shared::program::is_program_name;
use shared::sum::{Helper, Signed, Study};
use std::collections::BTreeMap;
use std::fmt::Display;
use std::sync::Arc;
use tokio::sync::{Notify, Semaphore};

/// Most admitted keys of a study, and most reports of a question.
const MAX_CONTRIBUTORS: u32 = 1_000_000;

#[derive(Debug)]
pub(super) struct SumsState {
    /// Wakes the task that aggregates.
    pub(super) due: Notify,
    /// One permit for each core: a report takes up to a tenth of a second and 10 MB to verify.
    verifying: Arc<Semaphore>,
    helpers: RecentAnswers<(), Vec<Helper>>,
}

impl Default for SumsState {
    fn default() -> Self {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        Self {
            due: Notify::new(),
            verifying: Arc::new(Semaphore::new(cores)),
            helpers: RecentAnswers::new(1),
        }
    }
}

fn invalid(detail: impl Display) -> ApiError {
    ApiError::new(ProblemCode::SumInvalid, detail.to_string())
}

fn conflict(detail: impl Into<String>) -> ApiError {
    ApiError::new(ProblemCode::SumConflict, detail)
}

/// The key that has signed a request. No token stands in for owners, collectors or contributors.
fn signer(caller: &Caller) -> Result<Signer, ApiError> {
    match caller {
        Caller::Key(signer) => Ok(*signer),
        Caller::Token(_) => Err(no_token()),
    }
}

fn no_token() -> ApiError {
    ApiError::new(
        ProblemCode::Forbidden,
        "this route needs a signature, not a token",
    )
}

/// Keeps room for so many more bytes, on the disk and in the key's quota.
async fn reserve(api: &Api, key: SubmitterKey, bytes: usize) -> Result<Reserved, ApiError> {
    let new = BTreeMap::from([(Digest::NONE, bytes as u64)]);
    quotas::reserve(api, key, &new).await
}

async fn study(api: &Api, name: &str) -> Result<StudyRecord, ApiError> {
    let record = if is_program_name(name) {
        api.store.study_get(name).await?
    } else {
        None
    };
    record.ok_or_else(|| ApiError::new(ProblemCode::NotFound, "there is no such study"))
}

async fn question(api: &Api, id: QuestionId) -> Result<QuestionRecord, ApiError> {
    let record = api.store.question_get(id).await?;
    record.ok_or_else(|| ApiError::new(ProblemCode::NotFound, "there is no such question"))
}

fn rules(api: &Api, entry: &[u8]) -> Result<Signed<Study>, StoreError> {
    Signed::read(api.chain, entry).map_err(|_| StoreError::Corrupt("studies.entry"))
}
