//! Chooses whether a job in JavaScript is compiled, if its user has not said so.

use crate::call::Caller;
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use futures_util::future::join;
use shared::api::routes;
use shared::job::{Input, Job, ReuseMode, read_job};
use shared::program::compiling::{Compile, needs_webassembly};
use submitter_core::compiling::{NotCompiled, are_too_few};
use submitter_core::job_request::JobRequest;

/// Where a job will be listed. Some volunteers take only public jobs, or those of one project.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Audience {
    pub is_public: bool,
    pub project: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CompileChoice {
    Mode(Compile),
    Interpreted(NotCompiled),
}

impl<T: Transport> Client<T> {
    /// Chooses for a `request` whose args are complete, and do not compile yet.
    ///
    /// A request to the server that fails leaves the default. The choice changes no output, and a job
    /// that has to wait says why.
    pub async fn choose_compiling(
        &self,
        request: &JobRequest,
        audience: &Audience,
    ) -> CompileChoice {
        // Only volunteers that can load code get a job with WebAssembly anyway.
        let lacking = async {
            !needs_webassembly(&request.args)
                && matches!(self.lacks_volunteers(request, audience).await, Ok(true))
        };
        match join(self.earlier_mode(request), lacking).await {
            (Ok(Some(Compile::Never)), _) => CompileChoice::Interpreted(NotCompiled::AsBefore),
            (Ok(Some(mode)), _) => CompileChoice::Mode(mode),
            (Ok(None) | Err(_), true) => CompileChoice::Interpreted(NotCompiled::TooFewVolunteers),
            (Ok(None) | Err(_), false) => CompileChoice::Mode(Compile::Hot),
        }
    }

    /// The mode of the newest job whose results this one could reuse.
    async fn earlier_mode(&self, request: &JobRequest) -> Result<Option<Compile>, ClientError> {
        let (Some(key), ReuseMode::Full) = (self.submitter_key(), request.reuse) else {
            return Ok(None);
        };
        let newest = self
            .request(Caller::Submitter, routes::reusable_jobs(key))
            .await?;

        let mut jobs = newest.jobs.iter().filter_map(|one| read_job(&one.job).ok());
        let repeated = jobs.find(|job| repeats(request, job));
        Ok(repeated.map(|job| Compile::of(&job.args)))
    }

    async fn lacks_volunteers(
        &self,
        request: &JobRequest,
        audience: &Audience,
    ) -> Result<bool, ClientError> {
        let limits = request.limits;
        let supply = routes::supply()
            .memory_pages(limits.memory_pages)
            .wall_ms(limits.wall_ms)
            .public(audience.is_public)
            .project(audience.project.as_deref());

        let with_loading = supply.clone().loads_code(true);
        let loading = self.request(Caller::Anyone, with_loading).await?;
        if !loading.lacking.is_some_and(|lacking| lacking.loads_code) {
            return Ok(false);
        }
        let all = self.request(Caller::Anyone, supply).await?;
        Ok(are_too_few(loading, all, request.trust))
    }
}

/// Whether the tasks of both compute the same, and the `earlier` job shares its results. The input
/// may differ, as when data has grown.
fn repeats(request: &JobRequest, earlier: &Job) -> bool {
    earlier.reuse != ReuseMode::Never
        && !matches!(earlier.input, Input::Subset { .. })
        && earlier.module_sha256 == request.module_sha256
        && earlier.common_sha256 == request.common_sha256
        && earlier.seed == request.seed
        && earlier.args == Compile::of(&earlier.args).apply(&request.args)
}
