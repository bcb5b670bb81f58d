//! Requests of the pages of shared data, and about the standing jobs that read it.

use super::account::Account;
use crate::submitter::api::Api;
use crate::submitter::pinned::Pinned;
use crate::submitter::port::Port;
use crate::submitter::publish::publish;
use crate::submitter::published_result::PublishedResult;
use crate::submitter::source_content::SourceContent;
use crate::submitter::split_cache::SplitCache;
use crate::submitter::standing_job::{begin, renew};
use crate::submitter::stop::Stop;
use page_protocol::submit::{
    FromSubmitter, PageError, SourceRequest, SourceRights, SourceUpdate, StandingJobEvent,
    StandingJobRequest, VersionDraft,
};
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;
use web_sys::Blob;

#[derive(Debug)]
pub(super) struct DataPage {
    port: Port,
    account: Rc<Account>,
    pinned: Rc<Pinned>,
    /// The last files to publish. Those of the job form stay in their own cache.
    to_publish: SplitCache,
}

impl DataPage {
    pub(super) fn new(port: Port, account: Rc<Account>, pinned: Rc<Pinned>) -> Self {
        Self {
            port,
            account,
            pinned,
            to_publish: SplitCache::default(),
        }
    }

    /// `files` are those to publish.
    pub(super) async fn share(
        &self,
        request: SourceRequest,
        files: Vec<Blob>,
        running: &RefCell<Stop>,
    ) -> Result<(), PageError> {
        let api = self.account.api().await?;
        let update = match request {
            SourceRequest::Look { name, is_own } => {
                let mut rights = SourceRights {
                    name,
                    access: None,
                    requests: Vec::new(),
                    granted: Vec::new(),
                };
                if is_own {
                    rights.requests = api.access_requests(&rights.name).await?;
                    rights.granted = api.granted_requests(&rights.name).await?;
                } else {
                    rights.access = Some(api.source_access(&rights.name).await?);
                }
                SourceUpdate::Rights(rights)
            }
            SourceRequest::Ask { name, note } => SourceUpdate::Rights(SourceRights {
                access: Some(api.ask_to_read(&name, note.trim()).await?),
                name,
                requests: Vec::new(),
                granted: Vec::new(),
            }),
            SourceRequest::Decline { name, reader } => {
                api.decline_requests(&name, Some(reader)).await?;
                SourceUpdate::Decided
            }
            SourceRequest::CountRequests => SourceUpdate::Requests(count_requests(&api).await?),
            SourceRequest::Preview { version } => {
                let content = SourceContent::find(&api, &self.pinned, &version).await?;
                let beginning = content.beginning(&api).await?;
                SourceUpdate::Beginning { version, beginning }
            }
            SourceRequest::Download { version } => {
                return self.download(&api, &version, running).await;
            }
            SourceRequest::Allow {
                name,
                reader,
                permission,
            } => {
                let until_ms = permission.until_ms(api.now());
                let reader = BTreeSet::from([reader]);
                api.let_in(&name, &reader, until_ms).await?;
                SourceUpdate::Decided
            }
            SourceRequest::TakeDown { name, reason } => {
                let (_, newest) = api.find_version(&name).await?;
                if !newest.source.takes_down() {
                    api.take_down_own_source(newest, reason.trim()).await?;
                }
                SourceUpdate::Decided
            }
            SourceRequest::Publish(draft) => self.publish(&api, &draft, files).await,
            SourceRequest::GetChain { name } => {
                let chain = api.source_chain(&name).await?;
                SourceUpdate::Chain { name, chain }
            }
            SourceRequest::Reduce { version } => return self.reduce(&api, version, running).await,
        };
        self.port.post(&FromSubmitter::Source(update));
        Ok(())
    }

    async fn publish(&self, api: &Api, draft: &VersionDraft, files: Vec<Blob>) -> SourceUpdate {
        let on_progress = |done_bytes, total_bytes| {
            self.port
                .post(&FromSubmitter::Source(SourceUpdate::Publishing {
                    name: draft.name.clone(),
                    done_bytes,
                    total_bytes,
                }));
        };
        let publishing = publish(api, draft, files, &self.to_publish, on_progress);
        let published = publishing.await;
        published.unwrap_or_else(|error| SourceUpdate::NotPublished {
            name: draft.name.clone(),
            error,
        })
    }

    async fn download(
        &self,
        api: &Api,
        version: &str,
        running: &RefCell<Stop>,
    ) -> Result<(), PageError> {
        let stop = Stop::default();
        running.replace(stop.clone());
        let on_progress = |done_bytes, total_bytes| {
            let update = SourceUpdate::Downloading {
                done_bytes,
                total_bytes,
            };
            self.port.post(&FromSubmitter::Source(update));
        };
        let content = SourceContent::find(api, &self.pinned, version).await?;
        let (file, file_name) = content.download(api, &stop, on_progress).await?;
        self.port.post_with(
            &FromSubmitter::Source(SourceUpdate::Downloaded { file_name }),
            &file,
        );
        Ok(())
    }

    /// Reduces a version that has the outputs of a job, and gives the page the result.
    async fn reduce(
        &self,
        api: &Api,
        version: String,
        running: &RefCell<Stop>,
    ) -> Result<(), PageError> {
        let stop = Stop::default();
        running.replace(stop.clone());
        let on_progress = |done_bytes, total_bytes| {
            self.port
                .post(&FromSubmitter::Source(SourceUpdate::Reducing {
                    version: version.clone(),
                    done_bytes,
                    total_bytes,
                }));
        };
        let published = PublishedResult::find(api, &self.pinned, &version).await?;
        let result = published.reduce(api, stop, on_progress).await?;
        let media_type = published.media_type().to_owned();
        let update = SourceUpdate::Reduced {
            version,
            media_type,
        };
        self.port.post_with(&FromSubmitter::Source(update), &result);
        Ok(())
    }

    pub(super) async fn standing_job(&self, request: StandingJobRequest) -> Result<(), PageError> {
        let api = self.account.api().await?;
        match request {
            StandingJobRequest::List => {
                let standing_jobs = StandingJobEvent::Listed(api.standing_jobs(None).await?);
                self.port.post(&FromSubmitter::StandingJob(standing_jobs));
                return Ok(());
            }
            StandingJobRequest::Begin(draft) => begin(&api, &draft).await?,
            StandingJobRequest::Renew {
                standing,
                bounds,
                upgrade,
            } => renew(&api, standing, bounds, upgrade).await?,
            StandingJobRequest::Cancel { standing } => {
                api.cancel_standing(standing).await?;
            }
        }
        self.port
            .post(&FromSubmitter::StandingJob(StandingJobEvent::Recorded));
        Ok(())
    }
}

/// The key's sources that others ask to read, with the numbers of requests.
async fn count_requests(api: &Api) -> Result<Vec<(String, usize)>, PageError> {
    let Some(key) = api.submitter_key() else {
        return Ok(Vec::new());
    };
    let mut counts = Vec::new();
    for source in api.sources(None, Some(key)).await? {
        let name = source.version.name;
        let count = api.access_requests(&name).await?.len();
        counts.extend((count > 0).then_some((name, count)));
    }
    Ok(counts)
}
