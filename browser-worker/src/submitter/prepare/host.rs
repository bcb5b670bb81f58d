//! Gives a [`JobDraft`](submitter::draft::JobDraft) the files and texts of the form.

use super::input::DraftInput;
use super::script::Guest;
use super::values::prefers_table;
use super::{InputCaches, Material, PreparedInput};
use crate::submitter::api::Api;
use crate::submitter::chunks;
use crate::submitter::labels::DraftLabels;
use crate::submitter::stop::Stop;
use crate::submitter::table::{NAMED_HEADER, OPEN_HEADER};
use page_protocol::submit::{Cause, Draft, ErrorCode, InputDraft, PageError, SplitFacts};
use shared::job::split::SplitSpec;
use shared::program::function::TABLE_SPLIT;
use shared::program::manifest::DefaultSplit;
use std::rc::Rc;
use std::sync::Arc;
use submitter::draft::{DraftHost, EntryQuery, InputPlan, QueryEnd};
use submitter::input::survey_source_ends;
use submitter::trial::TrialInput;
use submitter_core::input::InputSurvey;
use submitter_core::rows::{open_header_doubt, reads_table};
use web_sys::Blob;

pub(super) struct FormHost<'a, OnProgress> {
    pub(super) api: &'a Api,
    pub(super) draft: &'a Draft,
    pub(super) material: &'a Material,
    pub(super) guest: Guest<'a>,
    pub(super) stop: &'a Stop,
    pub(super) caches: &'a InputCaches,
    pub(super) labels: Option<DraftLabels>,
    /// Gets the bytes done and the total, and returns whether to continue.
    pub(super) on_progress: OnProgress,
}

impl<OnProgress: Fn(u64, u64) -> bool> DraftHost for FormHost<'_, OnProgress> {
    type Input = (PreparedInput, SplitFacts, Rc<TrialInput>);
    type Error = PageError;

    async fn load_script(&mut self, query: EntryQuery) -> Result<QueryEnd, PageError> {
        let cache = &self.caches.script;
        cache.load(self.api, self.guest, query, self.stop).await
    }

    async fn open(&mut self, plan: &InputPlan) -> Result<Self::Input, PageError> {
        let files = input_files(self.draft, self.material, plan)?;
        let mut splits = plan.manifest.splits.clone();
        if prefers_table(plan, self.draft, &files) {
            splits.default = DefaultSplit::Data(TABLE_SPLIT);
        }

        let input = DraftInput {
            draft: self.draft,
            program: self.guest.program,
            splits,
            files,
            labels: self.labels.take(),
            options: plan.reading,
        };
        input.cut(self.api, self.caches, &self.on_progress).await
    }

    fn split((input, ..): &Self::Input) -> Option<SplitSpec> {
        input.split().cloned()
    }

    async fn survey(&mut self, (input, ..): &Self::Input) -> Result<Arc<InputSurvey>, PageError> {
        let cache = &self.caches.survey;
        cache.survey(self.api, input, &self.on_progress).await
    }

    async fn survey_ends(
        &mut self,
        (input, ..): &Self::Input,
    ) -> Result<Option<InputSurvey>, PageError> {
        let PreparedInput::Source(version) = input else {
            return Ok(None);
        };
        let survey = survey_source_ends(self.api, version.id, &version.source.label()).await?;
        Ok(Some(survey))
    }
}

/// The user's files, or the result of a job in the form that this program reads.
fn input_files(
    draft: &Draft,
    material: &Material,
    plan: &InputPlan,
) -> Result<Vec<Blob>, PageError> {
    let InputPlan {
        manifest, needs, ..
    } = plan;
    let converted = match draft.input {
        InputDraft::Files { .. } if needs.gets_values() => material.tables.get(1),
        InputDraft::Files { .. } if reads_table(manifest, *needs) => material.tables.first(),
        _ => None,
    };
    let Some(converted) = converted else {
        return Ok(material.files.clone());
    };

    let media_type = converted.type_();
    let has_header_row = !draft.header_row.trim().is_empty();
    if media_type.starts_with(NAMED_HEADER) && has_header_row {
        let error = PageError::new(ErrorCode::Split, "the columns have names already");
        return Err(error.caused_by(Cause::HeaderRow));
    }
    if media_type == OPEN_HEADER && !has_header_row {
        let doubt = open_header_doubt(&chunks::name(converted));
        let error = PageError::new(ErrorCode::Split, doubt.to_string());
        return Err(error.caused_by(Cause::Doubtful(Box::new(doubt))));
    }

    Ok(if chunks::len(converted) == 0 {
        material.files.clone()
    } else {
        vec![converted.clone()]
    })
}
