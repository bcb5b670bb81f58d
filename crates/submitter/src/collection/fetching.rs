//! Takes results into a collection: fetches them, verifies them and stores their outputs.

#[cfg(not(target_family = "wasm"))]
use super::Received;
use super::unsealed::may_be_early;
use super::{CollectError, Collection, Host};
use crate::client::Client;
use crate::error::ClientError;
use crate::routes::RESULTS_PAGE;
use crate::transport::Transport;
use futures_util::{StreamExt as _, TryStreamExt as _};
use shared::api::jobs::TaskResult;
use shared::crypto::codec::Canonical as _;
use shared::guest::exit_codes::SuccessCodes;
use shared::guest::files::TaskOutput;
use shared::ids::{Digest, JobId};
use shared::job::backing::Backing;
use shared::job::verified_job::{Decision, VerifiedJob, check_received, must_fetch_output};
use shared::vote::cert::Cert;
use std::collections::BTreeSet;
use std::sync::Arc;
use submitter_core::equal_runs::Answer;
use submitter_core::output_tree::{StoredOutput, is_plain_text};
use submitter_core::reports::Checked;

/// Parallel downloads of large outputs.
const FETCHES_AT_ONCE: usize = 6;

impl<H: Host> Collection<H> {
    /// Fetches, verifies and stores all new results.
    pub(crate) async fn fetch<T: Transport>(
        &mut self,
        client: &Client<T>,
    ) -> Result<(), CollectError> {
        let is_open = |job: &&Arc<VerifiedJob>| self.sealed(job.id()) < job.job().task_count;
        let open: Vec<JobId> = self.jobs().filter(is_open).map(|job| job.id()).collect();
        for id in open {
            let mut after = self.asked_after(id);
            let mut has_more = true;
            while has_more {
                has_more = self
                    .fetch_page(client, id, &mut after, RESULTS_PAGE)
                    .await?;
            }
        }
        self.merge();
        Ok(())
    }

    /// The task after which the next new results of a job may come.
    pub(crate) fn asked_after(&self, id: JobId) -> Option<u32> {
        let part = self.parts.iter().find(|part| part.job.id() == id);
        let decided = part.and_then(|part| part.results.asked_after());
        match self.unsealed_of(id).next() {
            Some(first) => decided.min(first.checked_sub(1)),
            None => decided,
        }
    }

    /// Fetches, verifies and stores the results of one job after the task `after`, which is then
    /// the last one that was read. Returns whether there may be more. Call [`merge`](Self::merge)
    /// after the last page.
    pub(crate) async fn fetch_page<T: Transport>(
        &mut self,
        client: &Client<T>,
        id: JobId,
        after: &mut Option<u32>,
        page_size: u32,
    ) -> Result<bool, CollectError> {
        let page = client.results(id, *after, page_size).await?;
        self.take_fetched(client, id, page.results).await?;

        if self.merged.is_none() {
            self.checked = Checked {
                folded: self.checked.folded,
                ..self.own().checked.clone()
            };
        }

        if page.more && page.last_task <= *after {
            let error = client.not_understood("its pages of results do not go forward");
            return Err(error.into());
        }
        *after = page.last_task;
        Ok(page.more)
    }

    /// Verifies and stores results of one job from the coordinator. Call [`merge`](Self::merge)
    /// after the last ones.
    pub(crate) async fn take_fetched<T: Transport>(
        &mut self,
        client: &Client<T>,
        id: JobId,
        mut results: Vec<TaskResult>,
    ) -> Result<(), CollectError> {
        let unsealed: BTreeSet<u32> = self.unsealed_of(id).collect();
        let is_sealed = |result: &TaskResult| result.index.is_some();
        let recorded = results.extract_if(.., |one| is_sealed(one) && unsealed.contains(&one.task));
        self.seal(recorded.collect()).await?;
        let Some((at, part)) = self.find_part(id) else {
            return Ok(());
        };

        // A result that is not on the ledger yet may still change. A feed sends it again then.
        let is_early = at == 0 && self.takes_unsealed();
        let sealed = results.iter().filter(|result| is_sealed(result));
        let sealed: BTreeSet<u32> = sealed.map(|result| result.task).collect();
        results.retain(|result| {
            let is_wanted = is_sealed(result) || (is_early && !sealed.contains(&result.task));
            is_wanted && part.results.is_open(result.task)
        });
        if results.is_empty() {
            return Ok(());
        }
        let mut decisions = H::check(&part.job, results).await?;
        decisions.retain(|(result, decision)| is_sealed(result) || may_be_early(decision));

        // A later reader of the record may accept other exit codes, so fetch the outputs of all.
        let wanted = match self.recorder {
            Some(_) => &SuccessCodes::Any,
            None => &self.success.clone(),
        };
        let outputs = futures_util::stream::iter(decisions)
            .map(|(mut result, decision)| async move {
                let output = match (result.output.take(), &decision) {
                    (Some(output), _) => Some(output),
                    (None, Decision::Accepted(cert)) if must_fetch_output(cert, wanted) => {
                        let outcome = &cert.outcome;
                        let blob = client.blob(id, outcome.output_sha256, outcome.output_len);
                        Some(blob.await?.to_vec())
                    }
                    (None, _) => None,
                };
                Ok::<_, ClientError>((result, decision, output))
            })
            .buffered(FETCHES_AT_ONCE);

        let mut outputs = std::pin::pin!(outputs);
        while let Some((result, decision, output)) = outputs.try_next().await? {
            self.keep(at, &result, &decision, output.as_deref())?;
            if !is_sealed(&result) {
                self.used.unsealed.insert(decision.task());
            }
        }
        Ok(())
    }

    /// Verifies and stores results that were not fetched from the coordinator. Call
    /// [`merge`](Self::merge) after the last ones.
    #[cfg(not(target_family = "wasm"))]
    pub(crate) async fn take(
        &mut self,
        id: JobId,
        received: Vec<Received>,
    ) -> Result<(), CollectError> {
        let Some((at, part)) = self.find_part(id) else {
            return Ok(());
        };
        let (results, outputs): (Vec<_>, Vec<_>) = received
            .into_iter()
            .map(|one| (one.result, one.output))
            .unzip();
        let decisions = H::check(&part.job, results).await?;
        for ((result, decision), output) in decisions.into_iter().zip(outputs) {
            self.keep(at, &result, &decision, output.as_deref())?;
        }
        Ok(())
    }

    fn keep(
        &mut self,
        at: usize,
        result: &TaskResult,
        decision: &Decision,
        output: Option<&[u8]>,
    ) -> Result<(), CollectError> {
        if let Decision::Accepted(cert) = decision {
            check_received(cert, output, &self.success)?;
        }

        let part = self.parts.get_mut(at);
        let Some(part) = part.filter(|part| part.results.is_open(decision.task())) else {
            return Ok(());
        };
        if let Some(recorder) = &mut self.recorder {
            recorder.record(part.job.id(), result, output)?;
        }

        let piece = match decision {
            Decision::Accepted(cert) if self.success.accept(&cert.outcome) => {
                let sha256 = cert.outcome.output_sha256;
                let has_files = part.job.job().files;
                let output = output.unwrap_or_default();
                let stored = store_output(&mut self.host, has_files, cert.task, output, sha256)?;
                let stdout = stored.stdout.clone();
                if has_files {
                    part.unpacked.insert(cert.task, stored);
                }
                Some(stdout)
            }
            _ => None,
        };

        if let Some(index) = result.index {
            let entry = (result.entry.as_slice(), index);
            self.used.note(&part.job, decision, piece.is_some(), entry);
        }
        // The decision of a reused result lacks the task number that its votes name.
        if let Ok((_, cert)) = Cert::decode(&result.entry) {
            part.backings
                .insert(decision.task(), Box::new(Backing::of(&cert)));
        }

        part.keep(decision, piece, result.index);
        Ok(())
    }
}

/// Stores the output of `task`, whose hash is `sha256`. Unless the job `has_files`, all of it is
/// standard output.
pub fn store_output<H: Host>(
    host: &mut H,
    has_files: bool,
    task: u32,
    output: &[u8],
    sha256: Digest,
) -> Result<StoredOutput<H::Piece>, ClientError> {
    let unpacked = if has_files {
        TaskOutput::decode(output).map_err(|reason| ClientError::BadOutput { task, reason })?
    } else {
        TaskOutput {
            stdout: output,
            ..TaskOutput::default()
        }
    };

    let mut store = |part: &[u8]| {
        let is_whole = part.len() == output.len();
        host.store(part, if is_whole { sha256 } else { Digest::of(part) })
    };

    let answer = Answer::of(&unpacked);
    let stdout = store(unpacked.stdout)?;
    let mut files = Vec::with_capacity(unpacked.files.len());
    for (path, content) in unpacked.files {
        files.push((path.to_owned(), store(content)?));
    }
    Ok(StoredOutput {
        task,
        label: unpacked.label,
        stdout,
        files,
        is_plain_text: has_files && is_plain_text(unpacked.stdout),
        answer,
    })
}
