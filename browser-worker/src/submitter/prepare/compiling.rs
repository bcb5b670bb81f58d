//! Keeps the choice whether a draft is compiled. The server is not asked again for each edit, and the
//! choice cannot change between the sizing of the tasks and their cutting.

use crate::submitter::api::Api;
use page_protocol::submit::Draft;
use shared::job::Shown;
use std::cell::RefCell;
use submitter::draft::{Audience, CompileChoice};
use submitter_core::job_request::JobRequest;

#[derive(Debug, Default)]
pub(super) struct CompilingCache(RefCell<Option<(JobRequest, Audience, CompileChoice)>>);

impl CompilingCache {
    pub(super) async fn choose(
        &self,
        api: &Api,
        draft: &Draft,
        request: &JobRequest,
    ) -> CompileChoice {
        let project = &draft.listing.project;
        let audience = Audience {
            is_public: draft.listing.shown != Shown::Nothing,
            project: (!project.is_empty()).then(|| project.clone()),
        };
        if let Some((last_request, last_audience, choice)) = &*self.0.borrow()
            && last_request == request
            && *last_audience == audience
        {
            return *choice;
        }

        let choice = api.choose_compiling(request, &audience).await;
        self.0.replace(Some((request.clone(), audience, choice)));
        choice
    }
}
