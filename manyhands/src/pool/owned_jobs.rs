//! The jobs that must not outlive a pool, because only its client would read them.

use super::Pool;
use crate::failure::request_error;
use crate::job::cancel::cancel_with_reruns;
use anyhow::{Context as _, Result};
use futures_util::{StreamExt as _, stream};
use shared::api::problem::ProblemCode;
use shared::ids::JobId;
use std::collections::BTreeSet;
use std::sync::{Mutex, MutexGuard, PoisonError};
use submitter::error::ClientError;

/// Jobs that are cancelled at the same time.
const AT_ONCE: usize = 16;

#[derive(Debug, Default)]
pub(super) struct OwnedJobs(Mutex<BTreeSet<JobId>>);

impl OwnedJobs {
    pub(super) fn add(&self, job: JobId) {
        self.lock().insert(job);
    }

    pub(super) fn remove(&self, job: JobId) {
        self.lock().remove(&job);
    }

    /// Cancels a job now. If that fails, the end of the pool tries again.
    pub(super) async fn abandon(&self, job: JobId, pool: &Pool) {
        self.add(job);
        if cancel(&[job], pool).await.is_ok() {
            self.remove(job);
        }
    }

    pub(super) async fn cancel_all(&self, pool: &Pool) -> Result<()> {
        let jobs: Vec<JobId> = self.lock().iter().copied().collect();
        if jobs.is_empty() {
            return Ok(());
        }
        cancel(&jobs, pool).await
    }

    fn lock(&self) -> MutexGuard<'_, BTreeSet<JobId>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Tries all jobs, and returns the first error.
async fn cancel(jobs: &[JobId], pool: &Pool) -> Result<()> {
    let coordinator = &pool.coordinator;
    let session = coordinator.connect_to_withdraw(&pool.kept.console).await?;
    let cancel_one =
        async |job: &JobId| match Box::pin(cancel_with_reruns(&session.client, *job, coordinator))
            .await
        {
            Err(error) if !is_gone(&error) => {
                Err(error).with_context(|| format!("job {job} was not cancelled"))
            }
            _ => Ok(()),
        };
    let cancelling = stream::iter(jobs).map(cancel_one).buffer_unordered(AT_ONCE);
    cancelling.collect::<Vec<_>>().await.into_iter().collect()
}

/// Whether the job has ended, or has never reached the coordinator.
fn is_gone(error: &anyhow::Error) -> bool {
    let code = request_error(error).and_then(ClientError::code);
    matches!(code, Some(ProblemCode::JobEnded | ProblemCode::NotFound))
}
