//! A simulated page of a job. It makes the requests of `browser-worker/src/submitter/follow.rs`,
//! with the same code for what to ask and when. It verifies neither votes nor proofs: for fifty
//! pages that takes several cores.

use anyhow::{Context as _, Result};
use platform::remote::address::Address;
use shared::api::jobs::TaskResult;
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, JobId};
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::pinned::PinnedLedger;
use shared::submitter::folding::Piece;
use shared::submitter::verified_job::{Verdict, VerifiedJob, VerifyError};
use shared::vote::cert::Cert;
use std::cell::Cell;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use submitter::collection::{Collection, Host};
use submitter::connection::ApiClient;
use submitter::error::ClientError;
use submitter::following::{FollowedJobs, Polling, ProofPlan};
use submitter::job_proof;
use submitter::ledger::source::LogSource;
use submitter::log::{head, job_bundle};
use submitter::transport::Transport as _;

/// Pause while the ledger is behind.
const LEDGER_PAUSE: Duration = Duration::from_millis(500);
const MAX_PROOF_BYTES: u64 = 64 << 20;

/// Opens the page and watches the job, until an error. Adds the results whose proof it has fetched
/// to `results`.
pub(super) async fn watch(
    address: Address,
    folder: &Path,
    job: JobId,
    results: &Cell<usize>,
) -> Result<()> {
    let mut page = Page::open(address, folder, job).await?;
    loop {
        let before = page.collection.used().found_good();
        page.poll().await?;
        page.fetch().await?;
        let is_found = page.prove().await?;
        results.set(results.get() + page.collection.used().found_good() - before);
        let now = page.client.transport().elapsed();
        let pause = page.polling.pause(now, false, false).filter(|_| is_found);
        tokio::time::sleep(pause.unwrap_or(LEDGER_PAUSE)).await;
    }
}

struct Page {
    client: ApiClient,
    log: LogSource,
    /// The head that the browser keeps.
    pinned: PinnedLedger,
    /// Hash of the pinned policy's text.
    policy: Digest,
    /// The last checkpoint that was compared with the kept head.
    compared: String,
    polling: Polling,
    jobs: FollowedJobs,
    collection: Collection<Unverified>,
    plan: ProofPlan,
}

impl Page {
    /// Connects, and reads the job, its program and the ledger's head.
    async fn open(address: Address, folder: &Path, job: JobId) -> Result<Self> {
        let log = LogSource::server(address.clone(), None, Arc::new(|_| {}))?;
        let client = crate::job::connect(address, None, folder).await?;
        let mut polling = Polling::new(job, true);
        polling.ask(&client).await?;
        let view = polling.read(&client, false).await?;
        let view = view.context("the job is not public")?;
        polling.set_read();
        let verified = VerifiedJob::new(client.chain(), job, &view.job, &[])?;
        client.program(&view.program).await?;
        let (_, accepted) = head::accept_newest(&log, None, client.now()).await?;
        let policy = accepted.pinned.policies.first();
        let policy = policy.context("no policy is pinned")?;
        Ok(Self {
            client,
            log,
            policy: Digest::of(policy.text.as_bytes()),
            pinned: accepted.pinned,
            compared: String::new(),
            polling,
            jobs: FollowedJobs::new(view),
            collection: Collection::on(Unverified, Arc::new(verified)),
            plan: ProofPlan::default(),
        })
    }

    async fn poll(&mut self) -> Result<()> {
        let now = self.client.transport().elapsed();
        if self.polling.is_due(now, false) {
            self.polling.ask(&self.client).await?;
        }
        self.polling.update(&mut self.jobs.view);
        Ok(())
    }

    async fn fetch(&mut self) -> Result<()> {
        let progress = self.polling.progress();
        for mut fetch in self.jobs.page_fetches(&self.collection, progress) {
            while fetch.next_page(&self.client, &mut self.collection).await? {}
        }
        Ok(())
    }

    /// Fetches the proofs that are due, and compares their checkpoints with the kept head. Returns
    /// `false` if the ledger is behind.
    async fn prove(&mut self) -> Result<bool> {
        loop {
            let (client, collection) = (&self.client, &self.collection);
            let now = client.transport().elapsed();
            let Some(tasks) = self.plan.next_tasks(&self.jobs, collection, now) else {
                return Ok(true);
            };
            let wanted = Some(&tasks);
            let bytes =
                job_proof::download(client, self.policy, collection, wanted, MAX_PROOF_BYTES);
            let bundle = job_bundle::read(&bytes.await?, self.jobs.view.job_id)?;
            let checkpoint: Checkpoint = bundle.checkpoint_text().parse()?;
            if collection.used().open_in(&tasks).newest() >= Some(checkpoint.size) {
                return Ok(false);
            }
            let (note, kept) = (bundle.checkpoint(), Some(self.pinned.clone()));
            let text = note.to_string();
            if self.compared != text {
                self.pinned = head::compare(&self.log, kept, note, client.now()).await?;
                self.compared = text;
            }
            self.collection.used_mut().set_found(&tasks);
        }
    }
}

/// Believes every certificate, and keeps no output.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Unverified;

impl Piece for Unverified {
    fn len_bytes(&self) -> u64 {
        0
    }

    fn is_open_text(&self) -> bool {
        false
    }
}

impl Host for Unverified {
    type Piece = Self;

    fn store(&mut self, _output: &[u8], _sha256: Digest) -> Result<Self, ClientError> {
        Ok(Self)
    }

    async fn load(&self, _piece: &Self) -> Result<Vec<u8>, ClientError> {
        Ok(Vec::new())
    }

    async fn check(
        _job: &Arc<VerifiedJob>,
        results: Vec<TaskResult>,
    ) -> Result<Vec<(TaskResult, Verdict)>, VerifyError> {
        let decode = |result: TaskResult| {
            let task = result.task;
            let cert = Cert::decode(&result.entry);
            let (_, cert) = cert.map_err(|error| VerifyError::Encoding { task, error })?;
            Ok((result, Verdict::Accepted(cert)))
        };
        results.into_iter().map(decode).collect()
    }
}
