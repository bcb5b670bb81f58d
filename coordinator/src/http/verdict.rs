//! The server's part of the verdict on a job or a version (TRUST.md, "The verdict"): what is known
//! against its own results, and against those that it was computed from.

pub(super) mod header;
mod lineage;
pub(super) mod origin;
mod results;
mod survey;

pub(super) use lineage::{check_input, of_version};
pub(super) use results::JobResults;
pub(super) use survey::Surveys;

use super::{Api, ApiError};
use crate::store::JobRecord;
use lineage::Lineage;
use shared::api::doubts::Doubts;
use shared::api::verdict::{Evidence, Verdict};
use shared::ids::NodeKey;

/// What the server reports about the result of a job.
#[derive(Debug)]
pub(super) struct Report {
    /// The summary of the job's own certificates, without reruns and inputs.
    pub(super) doubts: Option<Doubts>,
    /// The verdict for the job's owner. Others get [`Verdict::without_step`].
    pub(super) verdict: Verdict,
    pub(super) suspects: Vec<NodeKey>,
}

/// With `is_awaited`, the repairs that the job needs go before others.
pub(super) async fn of_job(
    api: &Api,
    record: &JobRecord,
    is_awaited: bool,
) -> Result<Report, ApiError> {
    let results = Box::pin(JobResults::read(api, record, is_awaited)).await?;
    let (evidence, suspects) = Box::pin(results.evidence(api, None)).await?;
    let mut lineage = Lineage::new(api, record.job.submitter_key, Some(record.job.id));
    lineage.is_awaited = is_awaited;
    lineage.add_inputs_of(record).await?;
    let input = Box::pin(lineage.worst()).await?;
    Ok(Report {
        doubts: results.own_doubts(),
        verdict: Verdict::of(Evidence { input, ..evidence }),
        suspects,
    })
}
