//! Requests of the pages of shared data, and about the standing jobs that read it.

use super::account::Account;
use crate::submitter::calls::{Answer, Call, Router};
use crate::submitter::pinned::Pinned;
use crate::submitter::publish::publish;
use crate::submitter::published_result::PublishedResult;
use crate::submitter::source_content::SourceContent;
use crate::submitter::split_cache::SplitCache;
use crate::submitter::standing_job::{begin, renew};
use page_protocol::call::Attachment;
use page_protocol::requests::data::{
    CountAccessRequests, Download, DownloadVersion, GetChain, GetReadership, GetRights,
    ListStandingJobs, PreviewVersion, PublishVersion, ReduceVersion, Reduced, SourceAction,
    StandingJobAction,
};
use page_protocol::submit::SourceRights;
use std::collections::BTreeSet;
use std::rc::Rc;

pub(super) fn add_handlers(router: &mut Router, page: &Rc<DataPage>) {
    router.on(page, DataPage::get_rights);
    router.on(page, DataPage::get_readership);
    router.on(page, DataPage::act_on_source);
    router.on(page, DataPage::count_access_requests);
    router.on(page, DataPage::get_chain);
    router.on(page, DataPage::preview);
    router.on_call(page, DataPage::download);
    router.on_call(page, DataPage::reduce);
    router.on_call(page, DataPage::publish);
    router.on(page, DataPage::list_standing_jobs);
    router.on(page, DataPage::act_on_standing_job);
}

#[derive(Debug)]
pub(super) struct DataPage {
    account: Rc<Account>,
    pinned: Rc<Pinned>,
    /// The last files to publish. Those of the job form stay in their own cache.
    to_publish: SplitCache,
}

impl DataPage {
    pub(super) fn new(account: Rc<Account>, pinned: Rc<Pinned>) -> Self {
        Self {
            account,
            pinned,
            to_publish: SplitCache::default(),
        }
    }

    async fn get_rights(&self, GetRights { name, is_own }: GetRights) -> Answer<GetRights> {
        let api = self.account.api().await?;
        let mut rights = SourceRights::default();
        if is_own {
            rights.requests = api.access_requests(&name).await?;
            rights.granted = api.granted_requests(&name).await?;
        } else {
            rights.access = Some(api.source_access(&name).await?);
        }
        Ok(rights)
    }

    async fn get_readership(&self, GetReadership { name }: GetReadership) -> Answer<GetReadership> {
        Ok(self.account.api().await?.readership(&name).await?)
    }

    async fn act_on_source(&self, action: SourceAction) -> Answer<SourceAction> {
        let api = self.account.api().await?;
        match action {
            SourceAction::Ask { name, note } => {
                api.ask_to_read(&name, note.trim()).await?;
            }
            SourceAction::Allow {
                name,
                reader,
                permission,
            } => {
                let until_ms = permission.until_ms(api.now());
                api.let_in(&name, &BTreeSet::from([reader]), until_ms)
                    .await?;
            }
            SourceAction::Decline { name, reader } => {
                api.decline_requests(&name, Some(reader)).await?;
            }
            SourceAction::TakeDown { name, reason } => {
                let (_, newest) = api.find_version(&name).await?;
                if !newest.source.takes_down() {
                    api.take_down_own_source(newest, reason.trim()).await?;
                }
            }
        }
        Ok(())
    }

    async fn count_access_requests(&self, _: CountAccessRequests) -> Answer<CountAccessRequests> {
        let api = self.account.api().await?;
        let Some(key) = api.submitter_key() else {
            return Ok(Vec::new());
        };
        let mut counts = Vec::new();
        for source in api.sources(None, Some(key)).await? {
            let name = source.version.name;
            let count = api.access_requests(&name).await?.len();
            if count > 0 {
                counts.push((name, count));
            }
        }
        Ok(counts)
    }

    async fn get_chain(&self, GetChain { name }: GetChain) -> Answer<GetChain> {
        Ok(self.account.api().await?.source_chain(&name).await?)
    }

    async fn preview(&self, PreviewVersion { version }: PreviewVersion) -> Answer<PreviewVersion> {
        let api = self.account.api().await?;
        let content = SourceContent::find(&api, &self.pinned, &version).await?;
        content.beginning(&api).await
    }

    async fn download(
        &self,
        DownloadVersion { version }: DownloadVersion,
        call: Call<DownloadVersion>,
    ) -> Answer<DownloadVersion> {
        let api = self.account.api().await?;
        let content = SourceContent::find(&api, &self.pinned, &version).await?;
        let (file, file_name) = content
            .download(&api, call.stop(), call.byte_reporter())
            .await?;
        Ok(Download {
            file: Attachment(file),
            file_name,
        })
    }

    async fn reduce(
        &self,
        ReduceVersion { version }: ReduceVersion,
        call: Call<ReduceVersion>,
    ) -> Answer<ReduceVersion> {
        let api = self.account.api().await?;
        let published = PublishedResult::find(&api, &self.pinned, &version).await?;
        let result = published
            .reduce(&api, call.stop().clone(), call.byte_reporter())
            .await?;
        Ok(Reduced {
            result: Attachment(result),
            media_type: published.media_type().to_owned(),
        })
    }

    async fn publish(
        &self,
        PublishVersion { draft, files }: PublishVersion,
        call: Call<PublishVersion>,
    ) -> Answer<PublishVersion> {
        self.pinned.check_history().await?;
        let api = self.account.api().await?;
        let files = Attachment::blobs(files);
        publish(&api, &draft, files, &self.to_publish, call.byte_reporter()).await
    }

    async fn list_standing_jobs(&self, _: ListStandingJobs) -> Answer<ListStandingJobs> {
        Ok(self.account.api().await?.standing_jobs(None).await?)
    }

    async fn act_on_standing_job(&self, action: StandingJobAction) -> Answer<StandingJobAction> {
        let api = self.account.api().await?;
        match action {
            StandingJobAction::Begin(draft) => {
                self.pinned.check_history().await?;
                begin(&api, &draft).await
            }
            StandingJobAction::Renew {
                standing,
                bounds,
                upgrade,
            } => {
                self.pinned.check_history().await?;
                renew(&api, standing, bounds, upgrade).await
            }
            StandingJobAction::Cancel { standing } => {
                api.cancel_standing(standing).await?;
                Ok(())
            }
        }
    }
}
