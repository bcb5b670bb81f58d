//! Requests with which the owner changes the open job.

use super::{JobPage, LONGEST_WAIT_MS};
use crate::submitter::api::Api;
use crate::submitter::calls::{Answer, Call, Router};
use crate::submitter::follow::OpenJob;
use crate::submitter::listing;
use crate::submitter::prepare::limit_args;
use gloo_timers::future::TimeoutFuture;
use page_protocol::requests::job::{
    CancelJob, DeleteJob, JobEvent, Link, Rerun, SetListing, SetPriority,
};
use page_protocol::submit::{ErrorCode, JobDeletion, LimitsDraft, PageError};
use shared::api::deletions::Target;
use shared::api::jobs;
use shared::api::public::ShareJob;
use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use shared::job::verified_job::VerifiedJob;
use shared::job::{Cancel, Input};
use std::rc::Rc;
use submitter::draft::UnsignedOptions;
use submitter::rerun::{RerunOptions, default_deadline, rerun};
use submitter_core::job_request;

/// Pause before the first question about how far a deletion is, ms. It doubles each time.
const DELETION_WAIT_MS: u32 = 250;

pub(super) fn add_handlers(router: &mut Router, page: &Rc<JobPage>) {
    router.on(page, JobPage::cancel);
    router.on(page, JobPage::set_priority);
    router.on_call(page, JobPage::delete);
    router.on(page, JobPage::rerun);
    router.on(page, JobPage::set_listing);
    router.on(page, JobPage::link);
}

impl JobPage {
    async fn cancel(&self, _: CancelJob) -> Answer<CancelJob> {
        let open = self.open_job()?;
        let api = self.account.api().await?;
        let cancel = Cancel {
            job_id: open.id,
            time_ms: api.now(),
        };
        let cancel = api.sign(cancel.encode(api.chain())).await?;
        api.cancel(open.id, &jobs::CancelJob { cancel }).await?;
        open.changed(None);
        Ok(())
    }

    async fn set_priority(&self, SetPriority(priority): SetPriority) -> Answer<SetPriority> {
        let open = self.open_job()?;
        let api = self.account.api().await?;
        api.set_priority(open.id, priority).await?;
        open.changed(None);
        Ok(())
    }

    /// Asks for the deletion, and reports on it until it is done.
    async fn delete(&self, _: DeleteJob, call: Call<DeleteJob>) -> Answer<DeleteJob> {
        let open = self.open_job()?;
        let job_id = open.id;
        let api = self.account.api().await?;
        let mut deletion = api.delete(&Target::Job(job_id)).await?;
        open.close();
        self.forget_deleted(job_id).await;

        let mut wait_ms = DELETION_WAIT_MS;
        loop {
            call.report(&JobDeletion {
                job_id,
                is_done: deletion.is_done(),
                is_partly_kept: !deletion.still_used_by.is_empty(),
            });
            if deletion.is_done() || call.is_cancelled() {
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

    async fn rerun(&self, request: Rerun) -> Answer<Rerun> {
        let open = self.open_job()?;
        let api = self.account.api().await?;
        let (job, failed) = open
            .verified()
            .ok_or_else(|| PageError::new(ErrorCode::NotFound, "the job is not verified yet"))?;
        match request {
            Rerun::Failed(limits) => rerun_tasks(&api, &job, &failed, &limits).await?,
            Rerun::InDoubt => {
                let tasks: Vec<u32> = open.in_doubt.borrow().iter().copied().collect();
                let limits = match open.reruns.borrow().last() {
                    Some(newest) => LimitsDraft::of(&newest.job().limits),
                    None => LimitsDraft::default(),
                };
                rerun_tasks(&api, &job, &tasks, &limits).await?;
            }
        }
        open.changed(None);
        Ok(())
    }

    async fn set_listing(&self, request: SetListing) -> Answer<SetListing> {
        let open = self.open_job()?;
        let api = self.account.api().await?;
        let id = shared_id(&open);
        let listing = listing::sign(&api, id, &request.title, &request.listing).await?;
        let progress = api.set_listing(id, &listing).await?;
        open.report(&JobEvent::Listed);
        open.changed(Some(progress).filter(|progress| progress.job.job_id == open.id));
        Ok(())
    }

    async fn link(&self, request: Link) -> Answer<Link> {
        let open = self.open_job()?;
        let api = self.account.api().await?;
        let id = shared_id(&open);
        let change = match request {
            Link::Get => {
                // A finished job is not polled, and may have been published from elsewhere.
                open.changed(None);
                return Ok(api.link(id).await?);
            }
            Link::Share { days } => ShareJob {
                shared: true,
                expires_in_days: days,
            },
            Link::Revoke => ShareJob {
                shared: false,
                expires_in_days: None,
            },
        };
        Ok(api.share(id, &change).await?)
    }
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
        unsigned: UnsignedOptions {
            title: view.latest_title().to_owned(),
            ..UnsignedOptions::default()
        },
    };
    rerun(api, parent, tasks, options).await?;
    Ok(())
}
