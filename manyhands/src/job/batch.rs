//! Writes all that a job has produced into a folder, for `project follow`.

use super::reading::{CheckArgs, SamplePlan};
use super::result::{OutputArgs, ResultCollector};
use crate::coordinator_args::Session;
use anyhow::Result;
use serde_json::Value;
use shared::ids::JobId;
use std::path::Path;
use submitter::reader::Wait;

/// The subfolder for the files that tasks have written.
pub(crate) const FILES: &str = "files";

/// Reads a job with its reruns and corrections, and writes the result to the file `name` in
/// `folder`. Tasks without an output are left out. Returns the summary of `job results --json`.
pub(crate) async fn write(
    session: &Session,
    job: JobId,
    checks: &CheckArgs,
    (folder, name): (&Path, &str),
) -> Result<Value> {
    let args = OutputArgs::for_batch(checks, folder.join(name), folder.join(FILES));
    args.check()?;
    let sample = SamplePlan::default;
    let mut collector = ResultCollector::begin(session, job, &args, sample(), Wait::No).await?;
    Box::pin(collector.read_with_corrections(session, sample)).await?;
    let mut summary = Box::pin(collector.finish(Some(session), (false, &session.console))).await?;
    if let Some(fields) = summary.as_object_mut() {
        // The folder is renamed once it is complete.
        fields.insert("output".to_owned(), name.into());
        let missing = collector.job.collection().missing();
        fields.insert("missing_tasks".to_owned(), missing.into());
        let program = collector.job.view().map(|view| view.program.as_str());
        fields.insert("program".to_owned(), program.into());
    }
    Ok(summary)
}
