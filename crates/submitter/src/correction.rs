//! Posts a correction: an ordinary job that runs tasks of an earlier one with another program.

use crate::client::Client;
use crate::rerun::RerunOptions;
use crate::transport::Transport;
use crate::upload::{Chunk, JobUpload, SubmitError};
use futures_util::stream;
use shared::api::jobs::{CorrectedTasks, JobView};
use shared::api::programs::ProgramView;
use shared::ids::Digest;
use shared::job::Job;
use shared::job::leaf::{Leaf, encode_list};
use shared::job::verified_job::VerifiedJob;
use shared::job::{correction, subset};

/// Signs and submits a job that runs `tasks` of `original` with `program`. `view` describes the
/// original. Fails with [`SubmitError::InputsGone`] if the coordinator no longer has their inputs.
pub async fn post<T: Transport>(
    client: &Client<T>,
    (original, view): (&VerifiedJob, &JobView),
    tasks: &[u32],
    program: &ProgramView,
    options: RerunOptions,
) -> Result<JobUpload, SubmitError> {
    let chunks = tasks.iter().filter_map(|task| original.chunk_of(*task));
    let chunks: Vec<Leaf> = chunks.collect();
    let number = u8::try_from(view.corrections.len() + 1).unwrap_or(u8::MAX);
    let job = Job {
        module_sha256: program.module_sha256,
        manifest_sha256: Digest::of(&program.manifest),
        limits: options.limits,
        trust: options.trust,
        policy: options.policy,
        deadline_ms: options.deadline_ms,
        ..correction::job(original.job(), &chunks, number)
    };
    let corrected = CorrectedTasks {
        job_id: original.id(),
        tasks: encode_list(&subset::leaves(tasks).collect::<Vec<_>>()),
    };
    let mut unsigned = options.unsigned;
    unsigned.priority = unsigned.priority.or(view.priority.unless_normal());
    // The coordinator has the common file and all other files already.
    let upload = JobUpload::sign(client, job, chunks, unsigned, None)
        .await?
        .correcting(corrected);
    let submitted = upload.submit(client).await?;
    // It has the chunks of the original too, but a range has none.
    if submitted.missing_total > 0 && original.range_input(0).is_none() {
        return Err(SubmitError::InputsGone {
            id: upload.id(),
            missing: submitted.missing_total,
        });
    }
    let read = || {
        let lines = tasks.iter().filter_map(|task| original.range_input(*task));
        Ok(stream::iter(lines.map(|line| Ok(Chunk::new(line)))))
    };
    upload.upload(client, submitted, read, |_| {}).await?;
    Ok(upload)
}
