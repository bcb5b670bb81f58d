//! Looks at single results, for callers that do not use them as the job's result.

use crate::client::Client;
use crate::collection::CollectError;
use crate::transport::Transport;
use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use shared::job::verified_job::{Decision, VerifiedJob};
use shared::vote::cert::Cert;
use shared::vote::outcome::Outcome;

/// Number of tasks among which an example is looked for.
const EXAMPLE_TASKS: u32 = 16;

impl<T: Transport> Client<T> {
    /// The outcome that a majority has signed for the task, if its certificate is on the ledger.
    pub async fn voted_outcome(
        &self,
        job: &VerifiedJob,
        task: u32,
    ) -> Result<Option<Outcome>, CollectError> {
        let page = self.results(job.id(), task.checked_sub(1), 1).await?;
        let mut results = page.results.iter();
        let Some(result) = results.find(|result| result.task == task && result.index.is_some())
        else {
            return Ok(None);
        };
        Ok(match job.check(result)? {
            Decision::Accepted(cert) => Some(cert.outcome),
            Decision::Failed(_) => None,
        })
    }

    /// The first output that is not empty, unchecked. It shows the owner what others would get of
    /// the job. `None` if there is none yet, or if it cannot be read.
    pub async fn example_output(&self, job: JobId) -> Option<Vec<u8>> {
        let page = self.results(job, None, EXAMPLE_TASKS).await.ok()?;
        let (output, outcome) = page.results.into_iter().find_map(|result| {
            let (_, cert) = Cert::decode(&result.entry).ok()?;
            (cert.outcome.output_len > 0).then_some((result.output, cert.outcome))
        })?;
        if output.is_some() {
            return output;
        }
        let blob = self.blob(job, outcome.output_sha256, outcome.output_len);
        Some(blob.await.ok()?.to_vec())
    }
}
