//! The evidence about the results of one job and its reruns, apart from their input.

use super::super::jobs::progress::reruns;
use super::super::{Api, ApiError};
use super::survey::{Survey, SurveyKey};
use crate::store::JobRecord;
use shared::api::doubts::{Doubts, Obstacle};
use shared::api::jobs::{EarlierResult, JobReason};
use shared::api::verdict::{Check, Evidence};
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::{JobId, NodeKey};
use std::iter::once;
use std::sync::Arc;

/// A job and its reruns, with the summaries of their doubts.
#[derive(Debug)]
pub(in super::super) struct JobResults {
    /// The job itself, then its reruns, oldest first.
    parts: Vec<(JobRecord, Option<Doubts>)>,
    id: JobId,
    task_count: u32,
    /// Jobs whose disproved certificates concern these, with the number of such certificates.
    disproved: Vec<(JobId, u32)>,
}

impl JobResults {
    pub(in super::super) async fn read(
        api: &Api,
        record: &JobRecord,
        is_awaited: bool,
    ) -> Result<Self, ApiError> {
        let mut results = Self {
            parts: Vec::new(),
            id: record.job.id,
            task_count: record.job.task_count,
            disproved: Vec::new(),
        };
        for part in once(record.clone()).chain(reruns(api, record).await?) {
            let mut doubts = None;
            if api.store.may_have_doubts(part.job.id).await? {
                doubts = api.hub.doubts(&part, is_awaited).await?;
                let disproved = api.store.disproved_counts(part.job.id).await?;
                results.disproved.extend(disproved);
            }
            results.parts.push((part, doubts));
        }
        Ok(results)
    }

    pub(super) const fn has_reruns(&self) -> bool {
        self.parts.len() > 1
    }

    pub(super) fn own_doubts(&self) -> Option<Doubts> {
        self.parts.first().and_then(|(_, doubts)| *doubts)
    }

    /// The evidence, and the volunteers who have signed a disproved result. Tasks that the reader of
    /// `used` has computed itself are left out.
    pub(super) async fn evidence(
        &self,
        api: &Api,
        used: Option<&EarlierResult>,
    ) -> Result<(Evidence, Vec<NodeKey>), ApiError> {
        let (mut evidence, suspects) = self.counted(api, used).await?;
        // No repair makes the result whole while a job that has ended has a void result.
        if evidence.void > 0
            && let Some(obstacle) = self.obstacle_to_replacing(api).await?
        {
            evidence.obstacle = Some(obstacle);
        }
        Ok((evidence, suspects))
    }

    async fn obstacle_to_replacing(&self, api: &Api) -> Result<Option<Obstacle>, ApiError> {
        for record in self.records() {
            if record.taken_back > 0 && record.ended_at_ms.is_some() {
                let (voided, replaced) = api.store.void_counts(record.num).await?;
                if voided > replaced {
                    return Ok(Some(obstacle_of_ended(record)));
                }
            }
        }
        Ok(None)
    }

    /// The evidence that sums give, or a survey where these are not exact.
    async fn counted(
        &self,
        api: &Api,
        used: Option<&EarlierResult>,
    ) -> Result<(Evidence, Vec<NodeKey>), ApiError> {
        let mut evidence = self.summary(api).await?;
        let own_tasks = used.map_or(&[][..], |used| &used.own_tasks);
        if own_tasks == [[0, self.task_count]] {
            return Ok((Evidence::default(), Vec::new()));
        }
        // The sums are exact unless several results of a task compete, or single tasks matter.
        let has_findings = evidence.in_doubt > 0 || evidence.void > 0;
        let accepted: u64 = self.records().map(|part| u64::from(part.accepted)).sum();
        // While a rerun runs, each of its results would need a new survey, only to count replacements.
        let has_ended = self.records().all(|part| part.ended_at_ms.is_some());
        let needs_survey = !self.disproved.is_empty()
            || (accepted > u64::from(self.task_count) && has_ended)
            || (has_findings && (self.has_reruns() || !own_tasks.is_empty()));
        if !needs_survey {
            return Ok((evidence, Vec::new()));
        }
        let survey = self.survey(api, used).await?;
        evidence.in_doubt = survey.in_doubt;
        evidence.only_liars = survey.only_liars;
        evidence.disproved = survey.disproved;
        evidence.repeated = evidence.repeated.min(survey.disproved);
        evidence.void = survey.void;
        evidence.replaced = survey.replaced;
        if survey.in_doubt == 0 && survey.void == 0 && evidence.check.is_none() {
            evidence.obstacle = None;
        } else if self.parts.iter().all(|(_, doubts)| doubts.is_none()) && survey.void == 0 {
            // The suspects were disproved in a job whose results this one has reused.
            evidence.obstacle = Some(Obstacle::RefereeUnable);
        }
        Ok((evidence, survey.suspects.iter().copied().collect()))
    }

    /// Whether the outputs that count now are not those that were `used`, or one of them is void.
    pub(in super::super) async fn differ_from(
        &self,
        api: &Api,
        used: &EarlierResult,
    ) -> Result<bool, ApiError> {
        let is_untouched = matches!(self.parts.as_slice(), [(only, _)] if only.taken_back == 0);
        if is_untouched {
            return Ok(false);
        }
        // A repair changes the job all the time, so it would be surveyed for each request.
        if self.parts.len() == 1 && used.own_tasks.is_empty() && self.summary(api).await?.void > 0 {
            return Ok(true);
        }
        let root = self.survey(api, Some(used)).await?.outputs_root;
        Ok(root.is_some_and(|root| root != used.outputs_root))
    }

    fn records(&self) -> impl Iterator<Item = &JobRecord> {
        self.parts.iter().map(|(record, _)| record)
    }

    /// The sums over all parts.
    async fn summary(&self, api: &Api) -> Result<Evidence, ApiError> {
        let mut sum = Evidence::default();
        let mut obstacles = Vec::new();
        for (record, doubts) in &self.parts {
            let part = Evidence::of_doubts(*doubts);
            sum.in_doubt += part.in_doubt;
            sum.only_liars += part.only_liars;
            sum.disproved += part.disproved;
            sum.repeated += part.repeated;
            if sum.check != Some(Check::Search) {
                sum.check = part.check.or(sum.check);
            }
            if doubts.is_some() {
                obstacles.push(part.obstacle);
            }
            if record.taken_back > 0 {
                let (voided, replaced) = api.store.void_counts(record.num).await?;
                sum.void += voided - replaced;
                sum.replaced += replaced;
            }
            let results = record.stored.saturating_add(record.failed);
            sum.results = sum.results.saturating_add(results).min(self.task_count);
        }
        sum.obstacle = Obstacle::of_repairs(obstacles);
        Ok(sum)
    }

    /// The exit codes that are answers. They matter only where results of reruns compete.
    async fn success_codes(&self, api: &Api) -> Result<SuccessCodes, ApiError> {
        let [(own, _), _, ..] = self.parts.as_slice() else {
            return Ok(SuccessCodes::default());
        };
        let program = api.store.job_program(own).await?;
        let notes = program.map(|program| program.notes_for(own.job.submitter_key));
        Ok(SuccessCodes::Listed(
            notes.unwrap_or_default().success_exit_codes,
        ))
    }

    async fn survey(
        &self,
        api: &Api,
        used: Option<&EarlierResult>,
    ) -> Result<Arc<Survey>, ApiError> {
        let versions = self.parts.iter();
        let versions = versions.map(|(record, doubts)| (record.last_seq, *doubts));
        let key = SurveyKey {
            versions: versions.collect(),
            disproved: self.disproved.clone(),
            success: self.success_codes(api).await?,
        };
        let records: Vec<&JobRecord> = self.records().collect();
        Box::pin(api.surveys.get(api, self.id, &records, used, key)).await
    }
}

/// Why a job that has ended does not replace its void results.
fn obstacle_of_ended(record: &JobRecord) -> Obstacle {
    let reason = record.reason.as_deref().and_then(JobReason::from_words);
    if record.blobs_deleted || reason == Some(JobReason::Lost) {
        Obstacle::InputsDeleted
    } else {
        Obstacle::JobEnded
    }
}
