//! The options of a job that the coordinator gets beside its signed bytes.

use shared::api::jobs::{EarlierResult, Priority, SubmitJob};
use shared::job::SignedJob;
use shared::job::leaf::{Leaf, encode_list};
use std::num::NonZeroU32;

/// Settings that are not signed. New jobs, reruns, corrections and standing jobs all take these.
#[derive(Debug, Clone, Default)]
pub struct UnsignedOptions {
    /// Title for people, as plain text.
    pub title: String,
    /// Priority among the jobs of its key. With `None`, a rerun has that of its parent.
    pub priority: Option<Priority>,
    /// The number of failed tasks at which the coordinator stops the job. Not for standing jobs.
    pub max_failures: Option<NonZeroU32>,
    /// The results of earlier jobs that the input was made from. Not for standing jobs.
    pub input_from: Vec<EarlierResult>,
    /// Whether the job is to run even on an input that is known to be wrong.
    pub accepts_doubt: bool,
}

impl UnsignedOptions {
    /// The request that submits a job with these leaves.
    pub(crate) fn request(self, signed: &SignedJob, leaves: &[Leaf]) -> SubmitJob {
        let has_origin = !self.input_from.is_empty() || signed.job().input.source().is_some();
        SubmitJob {
            job: signed.encode(),
            leaves: encode_list(leaves),
            title: self.title,
            priority: self.priority,
            max_failures: self.max_failures,
            input_from: self.input_from,
            accept_doubt: has_origin.then_some(self.accepts_doubt),
            ..SubmitJob::default()
        }
    }
}
