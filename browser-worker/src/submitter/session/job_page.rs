//! Requests of a job's page.

mod reuse;

use super::account::Account;
use crate::submitter::api::{Api, connect};
use crate::submitter::draft::TabDraft;
use crate::submitter::duplicate::copy_of;
use crate::submitter::file_list;
use crate::submitter::follow::{OpenJob, OwnWork, PostedJob, follow};
use crate::submitter::listing;
use crate::submitter::pinned::Pinned;
use crate::submitter::port::Port;
use crate::submitter::prepare::limit_args;
use crate::transport::FetchTransport;
use gloo_timers::future::TimeoutFuture;
use page_protocol::submit::{
    ErrorCode, FromSubmitter, JobDeletion, LimitsDraft, ListingDraft, PageError, RequestKind,
    RowsQuery, TableExport,
};
use shared::api::deletions::Target;
use shared::api::jobs::{CancelJob, Priority};
use shared::api::public::ShareJob;
use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use shared::job::{Cancel, Input};
use shared::submitter::job_request;
use shared::submitter::verified_job::VerifiedJob;
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use submitter::rerun::{RerunOptions, default_deadline, rerun};
use wasm_bindgen_futures::spawn_local;

/// Pause before the first attempt to reconnect, ms. It doubles each time.
const FIRST_WAIT_MS: u32 = 2_000;
/// Longest pause between attempts to reconnect, ms.
const LONGEST_WAIT_MS: u32 = 15_000;
/// Pause before the first question about how far a deletion is, ms. It doubles each time.
const DELETION_WAIT_MS: u32 = 250;

#[derive(Debug)]
pub(super) struct JobPage {
    port: Port,
    account: Rc<Account>,
    pinned: Rc<Pinned>,
    open: RefCell<Option<Rc<OpenJob>>>,
    /// A job that was just posted, and why it does not show what everybody should see. Its page
    /// says so.
    not_shown: RefCell<Option<(JobId, PageError)>>,
    pub(super) posted: RefCell<Option<PostedJob>>,
    own_work: RefCell<BTreeMap<JobId, Rc<OwnWork>>>,
    is_page_hidden: Rc<Cell<bool>>,
}

impl JobPage {
    pub(super) fn new(port: Port, account: Rc<Account>, pinned: Rc<Pinned>) -> Self {
        Self {
            port,
            account,
            pinned,
            open: RefCell::default(),
            not_shown: RefCell::default(),
            posted: RefCell::default(),
            own_work: RefCell::default(),
            is_page_hidden: Rc::default(),
        }
    }

    pub(super) fn set_not_shown(&self, not_shown: Option<(JobId, PageError)>) {
        self.not_shown.replace(not_shown);
    }

    /// A page that gets the user's attention asks the server at once.
    pub(super) fn set_hidden(&self, hidden: bool) {
        self.is_page_hidden.set(hidden);
        if !hidden {
            self.with_open(|open| open.changed(None));
        }
    }

    /// Opens a job, with its link if the page was opened with one. `number` is that of the page's
    /// request.
    pub(super) fn open(self: &Rc<Self>, number: u32, id: JobId, link: Option<String>) {
        self.close();
        self.port.post(&FromSubmitter::Opened { number });
        let not_shown = self.not_shown.borrow_mut().take_if(|(job, _)| *job == id);
        if let Some((_, error)) = not_shown {
            let what = RequestKind::Listing;
            self.port.post(&FromSubmitter::Failed { what, error });
        }
        let is_page_hidden = Rc::clone(&self.is_page_hidden);
        let posted = self.posted.borrow().clone().filter(|job| job.id == id);
        let own = Rc::clone(self.own_work.borrow_mut().entry(id).or_default());
        let open = Rc::new(OpenJob::new(
            self.port.clone(),
            id,
            link,
            posted,
            own,
            is_page_hidden,
        ));
        self.open.replace(Some(Rc::clone(&open)));
        let page = Rc::clone(self);
        spawn_local(async move { page.follow(open).await });
    }

    async fn follow(&self, open: Rc<OpenJob>) {
        let mut wait_ms = FIRST_WAIT_MS;
        while !open.is_closed() {
            match self.reader(&open).await {
                Ok(api) => return follow(api, Rc::clone(&self.pinned), open).await,
                Err(_) if open.is_closed() => return,
                Err(error) => {
                    let what = RequestKind::Job;
                    let is_temporary = error.is_temporary();
                    self.port.post(&FromSubmitter::Failed { what, error });
                    if !is_temporary {
                        return;
                    }
                    open.notifier.wait(Some(wait_ms)).await;
                    wait_ms = wait_ms.saturating_mul(2).min(LONGEST_WAIT_MS);
                }
            }
        }
    }

    /// The client with the best rights that this browser has on the job.
    async fn reader(&self, open: &OpenJob) -> Result<Rc<Api>, PageError> {
        if let Some(link) = open.link.as_ref().filter(|link| is_link(link)) {
            let transport = FetchTransport::of_visitor(Some(link.clone()));
            let api = connect(transport).await?;
            let is_visitor = match api.job(open.id).await {
                Ok(view) => !self.account.has_key(view.submitter_key).await,
                Err(error) if error.is_temporary() => return Err(error.into()),
                // The link was taken back. Perhaps everybody may see the job.
                Err(_) => false,
            };
            if is_visitor {
                return Ok(Rc::new(api));
            }
        }
        let loaded = self.account.load_key().await;
        if self.account.key().is_some() {
            return self.account.api().await;
        }
        let api = connect(FetchTransport::of_visitor(None)).await?;
        if let Err(error) = loaded {
            // Nobody needs a key to see a public job.
            match api.progress(open.id).await {
                Ok(_) => {}
                Err(error) if error.is_temporary() => return Err(error.into()),
                Err(_) => return Err(error),
            }
        }
        Ok(Rc::new(api))
    }

    pub(super) async fn list_tasks(
        &self,
        failed_only: bool,
        page_token: &str,
    ) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.account.api().await?);
        Box::pin(open.list_tasks(&api, failed_only, page_token)).await
    }

    pub(super) async fn find_task(&self, task: u32) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.account.api().await?);
        let view = Box::new(api.task(open.id, task).await?);
        // Most tasks have no log. Show the task even if its log cannot be read.
        let log = api.task_log(open.id, task).await.ok();
        open.post(&FromSubmitter::Task { view, log });
        Ok(())
    }

    pub(super) async fn find_rows(&self, query: &RowsQuery) -> Result<(), PageError> {
        let open = self.open_job()?;
        let rows = open
            .rows()
            .ok_or_else(|| PageError::new(ErrorCode::NotFound, "there is no result yet"))?;
        let page = Box::new(rows.page(query).await?);
        open.post(&FromSubmitter::Rows(page));
        Ok(())
    }

    pub(super) async fn spreadsheet(
        &self,
        export: TableExport,
        columns: Vec<String>,
    ) -> Result<wasm_bindgen::JsValue, PageError> {
        let open = self.open_job()?;
        let rows = open
            .rows()
            .ok_or_else(|| PageError::new(ErrorCode::NotFound, "there is no result yet"))?;
        Ok(rows.export(export, columns).await?.into())
    }

    pub(super) async fn list_files(&self, first: usize) -> Result<(), PageError> {
        let open = self.open_job()?;
        let files = open.files.borrow().clone();
        let files =
            files.ok_or_else(|| PageError::new(ErrorCode::NotFound, "there are no files yet"))?;
        let (page, blobs) = file_list::list(&files, first).await?;
        open.post_with(&FromSubmitter::OutputFiles(page), &blobs);
        Ok(())
    }

    /// Asks for the deletion of the open job, and reports on it until it is done or the page leaves.
    pub(super) async fn delete(&self) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.account.api().await?);
        let mut deletion = api.delete(&Target::Job(open.id)).await?;
        let mut wait_ms = DELETION_WAIT_MS;
        loop {
            open.post(&FromSubmitter::Deleting(JobDeletion {
                job_id: open.id,
                is_done: deletion.is_done(),
                is_partly_kept: !deletion.still_used_by.is_empty(),
            }));
            if deletion.is_done() || open.is_closed() {
                return Ok(());
            }
            TimeoutFuture::new(wait_ms).await;
            wait_ms = wait_ms.saturating_mul(2).min(LONGEST_WAIT_MS);
            // The deletion is recorded. Without an answer, the page keeps saying that it goes on.
            if let Ok(newer) = api.deletion(deletion.id).await {
                deletion = newer;
            }
        }
    }

    pub(super) async fn save_files(&self) -> Result<(), PageError> {
        let open = self.open_job()?;
        let files = open.files.borrow().clone();
        let files =
            files.ok_or_else(|| PageError::new(ErrorCode::NotFound, "there are no files yet"))?;
        let on_progress = |done| {
            open.post(&FromSubmitter::Zipping { done });
            !open.is_closed()
        };
        let zip = files.zip(on_progress).await?;
        open.post_with(&FromSubmitter::Zip, &zip);
        Ok(())
    }

    pub(super) async fn duplicate(&self, tab: &TabDraft) -> Result<(), PageError> {
        let open = self.open_job()?;
        // An earlier reduction may have been stopped. Leaving the job sets the flag again.
        open.stop.clear();
        let api = Box::pin(self.reader(&open)).await?;
        let copy = copy_of(&api, open.id, &open.stop).await?;
        // Otherwise it would replace what the user types in the form meanwhile.
        if !open.is_closed() {
            tab.begin_copy(copy).await;
            open.post(&FromSubmitter::Duplicated);
        }
        Ok(())
    }

    pub(super) async fn cancel(&self) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.account.api().await?);
        let cancel = Cancel {
            job_id: open.id,
            time_ms: api.now(),
        };
        let cancel = api.sign(cancel.encode(api.chain())).await?;
        api.cancel(open.id, &CancelJob { cancel }).await?;
        open.changed(None);
        Ok(())
    }

    pub(super) async fn set_priority(&self, priority: Priority) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.account.api().await?);
        api.set_priority(open.id, priority).await?;
        open.changed(None);
        Ok(())
    }

    /// Runs tasks of the open job again, as a new job: the failed ones with these limits, or
    /// without limits those in doubt. The page shows it at once.
    pub(super) async fn rerun(&self, limits: Option<&LimitsDraft>) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.account.api().await?);
        let (job, failed) = open
            .verified()
            .ok_or_else(|| PageError::new(ErrorCode::NotFound, "the job is not verified yet"))?;
        let (tasks, limits) = if let Some(limits) = limits {
            (failed, limits.clone())
        } else {
            let newest = open
                .reruns
                .borrow()
                .last()
                .map(|rerun| LimitsDraft::of(&rerun.job().limits));
            (
                open.in_doubt.borrow().iter().copied().collect(),
                newest.unwrap_or_default(),
            )
        };
        rerun_tasks(&api, &job, &tasks, &limits).await?;
        open.changed(None);
        Ok(())
    }

    pub(super) fn open_job(&self) -> Result<Rc<OpenJob>, PageError> {
        let open = self.open.borrow().clone();
        open.ok_or_else(|| PageError::new(ErrorCode::NotFound, "no job is open"))
    }

    pub(super) fn with_open(&self, then: impl FnOnce(&OpenJob)) {
        if let Some(open) = &*self.open.borrow() {
            then(open);
        }
    }

    pub(super) fn close(&self) {
        if let Some(open) = self.open.take() {
            open.close();
        }
    }

    /// Signs and posts what everybody may see of the open job.
    pub(super) async fn show_job(
        &self,
        title: &str,
        draft: &ListingDraft,
    ) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.account.api().await?);
        let id = shared_id(&open);
        let listing = listing::sign(&api, id, title, draft).await?;
        let progress = api.set_listing(id, &listing).await?;
        open.post(&FromSubmitter::ListingRecorded);
        open.changed(Some(progress).filter(|progress| progress.job.job_id == open.id));
        Ok(())
    }

    /// Makes the link of the open job or takes it back, and tells the page. `None` only looks.
    pub(super) async fn link_job(
        &self,
        shared: Option<bool>,
        expires_in_days: Option<u32>,
    ) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.account.api().await?);
        let id = shared_id(&open);
        if shared.is_none() {
            // A finished job is not polled, and may have been published from elsewhere.
            open.changed(None);
        }
        let found = match shared {
            Some(shared) => {
                let request = ShareJob {
                    shared,
                    expires_in_days,
                };
                api.share(id, &request).await?
            }
            None => api.link(id).await?,
        };
        open.post(&FromSubmitter::Link(found));
        Ok(())
    }
}

/// Whether a text from the page's address has the form of a link: `mhl_` and 32 hex digits. Others
/// are not sent.
fn is_link(text: &str) -> bool {
    let secret = text.strip_prefix("mhl_");
    secret.is_some_and(|secret| {
        secret.len() == 32 && secret.bytes().all(|byte| byte.is_ascii_hexdigit())
    })
}

/// The open job, or its parent if it runs tasks again: both have one listing and one link.
fn shared_id(open: &OpenJob) -> JobId {
    let verified = open.verified();
    match verified.map(|(job, _)| job.job().input) {
        Some(Input::Subset { parent }) => parent,
        _ => open.id,
    }
}

/// Submits a job that runs `tasks` of the job `parent` again.
async fn rerun_tasks(
    api: &Api,
    parent: &VerifiedJob,
    tasks: &[u32],
    limits: &LimitsDraft,
) -> Result<(), PageError> {
    let requested = limit_args(limits)?;
    let job = parent.job();
    let view = api.job(parent.id()).await?;
    let options = RerunOptions {
        limits: job_request::limits(job.limits, &requested),
        trust: job.trust,
        policy: job.policy.clone(),
        deadline_ms: default_deadline(&view, api.now()),
        title: view.title,
        priority: None,
        max_failures: None,
    };
    rerun(api, parent, tasks, options).await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::is_link;

    #[test]
    fn only_texts_of_the_right_form_are_sent_as_links() {
        assert!(is_link(&format!("mhl_{}", "0f".repeat(16))));
        for text in ["", "mhl_", "mh_0f", "task=7"] {
            assert!(!is_link(text), "{text}");
        }
        assert!(!is_link(&format!("mhl_{}\n", "0f".repeat(16))));
        assert!(!is_link(&format!("mhl_{}", "0g".repeat(16))));
    }
}
