//! The API routes for what others see of a job or a volunteer: its listing, its progress, its link
//! and its name. Also why the tasks of a job failed, and the inputs of a job that others have
//! posted.

use crate::call::{Call, Caller};
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use bytes::Bytes;
use shared::api::jobs::JobView;
use shared::api::nodes::NodeView;
use shared::api::problem::ProblemCode;
use shared::api::public::{
    Hide, JobFailures, JobLink, JobProgress, PublicJob, SetListing, ShareInputs, ShareJob,
    SharedInputs,
};
use shared::api::routes;
use shared::guest::files::{COMMON_PATH, FileList, MAX_LIST_BYTES};
use shared::ids::{ChainId, JobId, NodeKey, SubmitterKey};
use shared::job::leaf::{Leaf, decode_chunk_list};
use shared::job::{Input, SignedJob, read_job};
use submitter_core::reports::{FileFacts, InputList};

/// Maximum number of files that an [`InputList`] names.
const LISTED_FILES: usize = 20;

impl<T: Transport> Client<T> {
    /// The jobs that everybody may see, newest first. With a `search`, only those with this text.
    pub async fn public_jobs(&self, search: &str) -> Result<Vec<PublicJob>, ClientError> {
        let search = Some(search.trim()).filter(|search| !search.is_empty());
        self.list(Caller::Anyone, routes::public_jobs().search(search))
            .await
    }

    /// How far a job is, and who helps.
    pub async fn progress(&self, job: JobId) -> Result<JobProgress, ClientError> {
        let call = Call::of(Caller::Submitter, routes::progress(job));
        self.progress_from(job, &call).await
    }

    /// Says what everybody may see of a job.
    pub async fn set_listing(
        &self,
        job: JobId,
        body: &SetListing,
    ) -> Result<JobProgress, ClientError> {
        let call = Call::of(Caller::Submitter, routes::set_listing(job, body));
        self.progress_from(job, &call).await
    }

    /// Hides the listing of a job from everybody, or shows it again.
    pub async fn hide_job(&self, job: JobId, body: &Hide) -> Result<JobProgress, ClientError> {
        let call = Call::of(Caller::Admin, routes::hide_job(job, body));
        self.progress_from(job, &call).await
    }

    async fn progress_from(&self, job: JobId, call: &Call) -> Result<JobProgress, ClientError> {
        let progress: JobProgress = self.json(call).await?;
        if progress.job.job_id == job {
            return Ok(progress);
        }
        let reason = format!("it returned job {} instead of {job}", progress.job.job_id);
        Err(self.not_understood(reason))
    }

    /// The link with which others see a job and its result, if it has one.
    pub async fn link(&self, job: JobId) -> Result<JobLink, ClientError> {
        self.request(Caller::Submitter, routes::link(job)).await
    }

    /// Makes the link of a job, or takes it back.
    pub async fn share(&self, job: JobId, body: &ShareJob) -> Result<JobLink, ClientError> {
        self.request(Caller::Submitter, routes::share_job(job, body))
            .await
    }

    /// Who may read the inputs of a job, besides its submitter.
    pub async fn shared_inputs(&self, job: JobId) -> Result<SharedInputs, ClientError> {
        self.request(Caller::Submitter, routes::shared_inputs(job))
            .await
    }

    /// Shares the inputs of a job, or stops that.
    pub async fn share_inputs(
        &self,
        job: JobId,
        body: &ShareInputs,
    ) -> Result<SharedInputs, ClientError> {
        self.request(Caller::Submitter, routes::share_inputs(job, body))
            .await
    }

    /// What readers get if the inputs of a job are shared. A rerun shares those of its parent.
    pub async fn input_list(&self, id: JobId) -> Result<InputList, ClientError> {
        let mut view = self.job(id).await?;
        if let Some(parent) = view.parent {
            view = self.job(parent).await?;
        }
        let job = read_job(&view.job).map_err(|error| self.not_understood(error.to_string()))?;
        let mut list = InputList {
            is_over_source: job.input.source().is_some(),
            has_common: !job.common_sha256.is_none(),
            ..InputList::default()
        };
        if job.input == Input::Chunks {
            let leaves = decode_chunk_list(&self.leaves(&view).await?);
            let leaves = leaves.map_err(|error| self.not_understood(error.to_string()))?;
            let lengths = leaves.iter().map(|leaf| match leaf {
                Leaf::Chunk { len, .. } => *len,
                Leaf::Range { .. } | Leaf::Subset { .. } => 0,
            });
            list.data_bytes = Some(lengths.fold(0, u64::saturating_add));
        }
        if let Some(sha256) = job.file_list_sha256() {
            let bytes = self.blob(view.job_id, sha256, MAX_LIST_BYTES as u64);
            let files = FileList::decode(&bytes.await?);
            let files = files.map_err(|error| self.not_understood(error.to_string()))?;
            let (common, others): (Vec<_>, Vec<_>) = files
                .files()
                .iter()
                .partition(|file| file.path == COMMON_PATH);
            let named = others.iter().take(LISTED_FILES).map(|file| FileFacts {
                name: file.path.clone(),
                bytes: file.len,
            });
            list.files = named.collect();
            list.more_files = others.len().saturating_sub(LISTED_FILES);
            list.has_common = !common.is_empty();
        }
        Ok(list)
    }

    /// Why tasks of a job failed.
    pub async fn failures(&self, job: JobId) -> Result<JobFailures, ClientError> {
        self.request(Caller::Submitter, routes::failures(job)).await
    }

    /// Like [`leaves`](Self::leaves), for a job that others may have posted. `None` if it is over
    /// shared data that this client may not read.
    pub async fn shown_leaves(&self, view: &JobView) -> Result<Option<Bytes>, ClientError> {
        let leaves = self.leaves(view).await;
        if let Err(error) = &leaves
            && error.code() == Some(ProblemCode::NotFound)
            && may_lack_list(self.chain(), &view.job, self.submitter_key())
        {
            return Ok(None);
        }
        leaves.map(Some)
    }

    /// Hides the name of a volunteer, or shows it again.
    pub async fn hide_name(&self, node: NodeKey, body: &Hide) -> Result<NodeView, ClientError> {
        self.request(Caller::Admin, routes::hide_name(node, body))
            .await
    }
}

/// Whether the coordinator may keep the list of a job's inputs from `reader`. The submitter always
/// gets it: without the list, a task could get another input unnoticed.
fn may_lack_list(chain: ChainId, job: &[u8], reader: Option<SubmitterKey>) -> bool {
    SignedJob::decode(chain, job).is_ok_and(|signed| {
        let job = signed.job();
        job.input.source().is_some() && reader != Some(job.submitter_key)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scripted::{Scripted, ScriptedAnswer};
    use futures_util::FutureExt as _;
    use shared::ledger::fixture;

    #[test]
    fn only_jobs_of_others_over_shared_data_may_lack_the_list_of_their_inputs() {
        let chain = fixture::chain();
        let over_data = fixture::job_entry(&fixture::job_over(&fixture::source(1)));
        let over_files = fixture::job_entry(&fixture::job());
        let submitter = Some(fixture::submitter().submitter_key());
        assert!(may_lack_list(chain, &over_data, None));
        assert!(!may_lack_list(chain, &over_data, submitter));
        assert!(!may_lack_list(chain, &over_files, None));
    }

    #[test]
    fn each_call_asks_its_route_with_its_credentials() {
        let refusals = std::iter::repeat_with(|| ScriptedAnswer::refused(ProblemCode::NotFound));
        let transport = Scripted::new(refusals.take(9));
        let asking = async {
            let client = Client::open(transport).await.unwrap();
            let (job, node) = (JobId([0x11; 32]), NodeKey([0x22; 32]));
            let (hide, bytes) = (Hide { hidden: true }, vec![1]);
            client.public_jobs("").await.unwrap_err();
            client.public_jobs(" a&b ").await.unwrap_err();
            client.progress(job).await.unwrap_err();
            let listing = SetListing {
                listing: bytes,
                project: None,
            };
            client.set_listing(job, &listing).await.unwrap_err();
            client.hide_job(job, &hide).await.unwrap_err();
            client.link(job).await.unwrap_err();
            let share = ShareJob {
                shared: true,
                expires_in_days: None,
            };
            client.share(job, &share).await.unwrap_err();
            client.failures(job).await.unwrap_err();
            client.hide_name(node, &hide).await.unwrap_err();
            let callers = client.transport().requests.borrow();
            let callers: Vec<_> = callers.iter().map(|(caller, _)| *caller).collect();
            (callers, client.transport().asked.borrow().clone())
        };
        let (callers, asked) = asking.now_or_never().unwrap();
        let (job, node) = ("11".repeat(32), "22".repeat(32));
        let expected = [
            (Caller::Anyone, "GET status".to_owned()),
            (Caller::Anyone, "GET jobs/public?page_size=200".to_owned()),
            (
                Caller::Anyone,
                "GET jobs/public?search=a%26b&page_size=200".to_owned(),
            ),
            (Caller::Submitter, format!("GET jobs/{job}/progress")),
            (Caller::Submitter, format!("POST jobs/{job}/face")),
            (Caller::Admin, format!("PUT admin/jobs/{job}/hidden")),
            (Caller::Submitter, format!("GET jobs/{job}/link")),
            (Caller::Submitter, format!("POST jobs/{job}/link")),
            (Caller::Submitter, format!("GET jobs/{job}/failures")),
            (Caller::Admin, format!("PUT admin/nodes/{node}/name")),
        ];
        let found: Vec<_> = callers.into_iter().zip(asked).collect();
        assert_eq!(found, expected);
    }
}
