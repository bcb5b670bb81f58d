//! Requests about jobs. This file opens a job and steers the task that follows it.

mod changes;
mod result;
mod reuse;

use super::account::Account;
use crate::submitter::api::{Api, connect};
use crate::submitter::calls::{Answer, Call, Router};
use crate::submitter::draft::{TabDraft, purge};
use crate::submitter::follow::{Loss, OpenJob, OwnWork, PostedJob, follow};
use crate::submitter::pinned::Pinned;
use crate::transport::FetchTransport;
use futures_util::future::try_join;
use page_protocol::requests::job::{
    AcceptDoubt, ContinueSample, FoldPartial, FollowJob, GetTask, JobEvent, JobList, ListJobs,
    ListTasks, RetryNow, SetComputingHere, SetHidden, SkipSample, StopFolding,
};
use page_protocol::submit::{ErrorCode, PageError};
use shared::ids::JobId;
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

/// Pause before the first attempt to reconnect, ms. It doubles each time.
const FIRST_WAIT_MS: u32 = 2_000;
/// Longest pause between attempts to reconnect, ms.
const LONGEST_WAIT_MS: u32 = 15_000;

pub(super) fn add_handlers(router: &mut Router, page: &Rc<JobPage>) {
    router.on(page, JobPage::list_jobs);
    router.on_call(page, JobPage::open);
    router.on(page, JobPage::set_hidden);
    router.on(page, JobPage::retry_now);
    router.on(page, JobPage::fold_partial);
    router.on(page, JobPage::stop_folding);
    router.on(page, JobPage::set_computing_here);
    router.on(page, JobPage::accept_doubt);
    router.on(page, JobPage::skip_sample);
    router.on(page, JobPage::continue_sample);
    router.on_call(page, JobPage::list_tasks);
    router.on(page, JobPage::get_task);
    changes::add_handlers(router, page);
    result::add_handlers(router, page);
    reuse::add_handlers(router, page);
}

#[derive(Debug)]
pub(super) struct JobPage {
    account: Rc<Account>,
    pinned: Rc<Pinned>,
    tab: Rc<TabDraft>,
    open: RefCell<Option<Rc<OpenJob>>>,
    /// A job that was just posted, and why it does not show what everybody should see. Its page
    /// says so.
    not_shown: RefCell<Option<(JobId, PageError)>>,
    pub(super) posted: RefCell<Option<PostedJob>>,
    own_work: RefCell<BTreeMap<JobId, Rc<OwnWork>>>,
    is_page_hidden: Rc<Cell<bool>>,
}

impl JobPage {
    pub(super) fn new(account: Rc<Account>, pinned: Rc<Pinned>, tab: Rc<TabDraft>) -> Self {
        Self {
            account,
            pinned,
            tab,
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

    fn open_job(&self) -> Result<Rc<OpenJob>, PageError> {
        let open = self.open.borrow().clone();
        open.ok_or_else(|| PageError::new(ErrorCode::NotFound, "no job is open"))
    }

    /// Removes a deleted job from this worker and from the browser's storage.
    pub(super) async fn forget_deleted(&self, id: JobId) {
        self.forget_work(id);
        self.tab.forget_job(id).await;
        // After a failure, the worker of the next page tries again.
        let _ = purge::forget_job(id).await;
    }

    /// Drops the inputs and outputs that this worker keeps for the next visit of a job's page.
    fn forget_work(&self, id: JobId) {
        self.own_work.borrow_mut().remove(&id);
        self.posted.borrow_mut().take_if(|posted| posted.id == id);
    }

    /// Leaves out deleted jobs.
    async fn list_jobs(&self, _: ListJobs) -> Answer<ListJobs> {
        let api = self.account.api().await?;
        let listed = api.newest_jobs().await;
        self.account.note_answer(&api, &listed);
        let (mut jobs, is_truncated) = listed?;

        // After a failure, the next listing tries again.
        let _ = purge::forget_deleted(&jobs).await;
        for deleted in jobs.extract_if(.., |job| job.deleted_at_ms.is_some()) {
            self.forget_work(deleted.job_id);
        }
        Ok(JobList { jobs, is_truncated })
    }

    /// The job stays open until the page cancels the call, or opens another job.
    async fn open(&self, request: FollowJob, call: Call<FollowJob>) -> Answer<FollowJob> {
        let id = request.id;
        let not_shown = self.not_shown.borrow_mut().take_if(|(job, _)| *job == id);
        if let Some((_, error)) = not_shown {
            call.report(&JobEvent::NotListed(error));
        }
        let is_page_hidden = Rc::clone(&self.is_page_hidden);
        let posted = self.posted.borrow().clone().filter(|job| job.id == id);
        let own = Rc::clone(self.own_work.borrow_mut().entry(id).or_default());
        let open = Rc::new(OpenJob::new(
            request,
            call.clone(),
            posted,
            own,
            is_page_hidden,
        ));
        if let Some(earlier) = self.open.replace(Some(Rc::clone(&open))) {
            earlier.close();
        }
        let close = || {
            self.open
                .borrow_mut()
                .take_if(|newest| Rc::ptr_eq(newest, &open));
            open.close();
        };
        let closing = async {
            let end = call.until_cancelled().await;
            close();
            Ok(end)
        };

        let ended = try_join(self.follow(Rc::clone(&open)), closing).await;
        close();
        let ((), end) = ended?;
        end
    }

    /// Fails if this browser loses the job.
    async fn follow(&self, open: Rc<OpenJob>) -> Result<(), PageError> {
        let mut wait_ms = FIRST_WAIT_MS;
        while !open.is_closed() {
            match self.reader(&open).await {
                Ok(api) => {
                    let pinned = Rc::clone(&self.pinned);
                    return match follow(Rc::clone(&api), pinned, Rc::clone(&open)).await {
                        Some(loss) => Err(self.give_up(&api, &open, loss).await),
                        None => Ok(()),
                    };
                }
                Err(_) if open.is_closed() => break,
                Err(error) => {
                    let is_temporary = error.is_temporary();
                    open.report(&JobEvent::Failed(error));
                    if !is_temporary {
                        break;
                    }
                    open.notifier.wait(Some(wait_ms)).await;
                    wait_ms = wait_ms.saturating_mul(2).min(LONGEST_WAIT_MS);
                }
            }
        }
        Ok(())
    }

    /// Drops a job that this browser has lost. Returns the error for its page.
    async fn give_up(&self, api: &Api, open: &OpenJob, loss: Loss) -> PageError {
        self.forget_work(open.id);
        let error = match loss {
            Loss::Deleted => {
                self.forget_deleted(open.id).await;
                PageError::new(ErrorCode::Deleted, "")
            }
            Loss::Withdrawn => PageError::new(ErrorCode::NotFound, ""),
            Loss::StolenKey(refusal) => {
                self.account.set_stolen(api, true);
                refusal
            }
        };

        open.report(&JobEvent::Withdrawn);
        error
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

    /// A page that gets the user's attention asks the server at once.
    async fn set_hidden(&self, SetHidden(is_hidden): SetHidden) -> Answer<SetHidden> {
        self.is_page_hidden.set(is_hidden);
        if !is_hidden && let Ok(open) = self.open_job() {
            open.changed(None);
        }
        Ok(())
    }

    async fn retry_now(&self, _: RetryNow) -> Answer<RetryNow> {
        self.open_job()?.notifier.notify();
        Ok(())
    }

    async fn fold_partial(&self, _: FoldPartial) -> Answer<FoldPartial> {
        self.open_job()?.fold_partial();
        Ok(())
    }

    async fn stop_folding(&self, _: StopFolding) -> Answer<StopFolding> {
        self.open_job()?.stop.set();
        Ok(())
    }

    async fn set_computing_here(&self, request: SetComputingHere) -> Answer<SetComputingHere> {
        self.open_job()?.compute_here(request.0);
        Ok(())
    }

    async fn accept_doubt(&self, _: AcceptDoubt) -> Answer<AcceptDoubt> {
        self.open_job()?.accept_doubt();
        Ok(())
    }

    async fn skip_sample(&self, _: SkipSample) -> Answer<SkipSample> {
        self.open_job()?.skip_sample();
        Ok(())
    }

    async fn continue_sample(&self, _: ContinueSample) -> Answer<ContinueSample> {
        self.open_job()?.continue_sample();
        Ok(())
    }

    async fn list_tasks(&self, request: ListTasks, call: Call<ListTasks>) -> Answer<ListTasks> {
        let open = self.open_job()?;
        let api = self.account.api().await?;
        open.list_tasks(&api, request, call.clone()).await?;
        call.until_cancelled().await
    }

    async fn get_task(&self, GetTask(task): GetTask) -> Answer<GetTask> {
        let id = self.open_job()?.id;
        let api = self.account.api().await?;
        let view = api.task(id, task).await?;
        // Most tasks have no log. Show the task even if its log cannot be read.
        let log = api.task_log(id, task).await.ok();
        Ok((view, log))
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
