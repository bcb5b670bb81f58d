//! What this browser may read of the open job.

use crate::submitter::api::Api;
use crate::submitter::listing;
use crate::submitter::result_error::ResultError;
use page_protocol::submit::JobReader;
use shared::api::jobs::JobView;
use shared::ids::SubmitterKey;
use shared::job::verified_job::VerifiedJob;
use shared::job::{Input, Listing};
use submitter::following::Polling;

#[derive(Debug)]
pub(super) struct Rights {
    pub(super) reader: JobReader,
    /// What the submitter shows to everybody, and the signed bytes of that.
    pub(super) listing: Option<Listing>,
    signed_listing: Option<Vec<u8>>,
}

impl Rights {
    /// The rights of this client on a job of `submitter`.
    pub(super) fn of(api: &Api, submitter: SubmitterKey) -> Self {
        let reader = if api.transport().has_link() {
            JobReader::Link
        } else if api.submitter_key() == Some(submitter) {
            JobReader::Owner
        } else {
            JobReader::Anyone
        };
        Self {
            reader,
            listing: None,
            signed_listing: None,
        }
    }

    /// Whether this reader gets everything that the tasks read.
    pub(super) fn may_read_inputs(&self, view: &JobView, verified: &VerifiedJob) -> bool {
        let has_list = !verified.lacks_list();
        let shown = self.listing.as_ref().map(|listing| listing.shown);
        let shown = shown.unwrap_or_default();
        (view.inputs_shared && has_list)
            || self.reader.may_read_inputs(verified.job(), has_list, shown)
    }

    /// Checks what the submitter shows to everybody, if that has changed.
    pub(super) fn check_listing(
        &mut self,
        api: &Api,
        polling: &Polling,
        verified: &VerifiedJob,
    ) -> Result<(), ResultError> {
        let progress = polling.progress();
        let signed = progress.and_then(|progress| progress.listing.as_ref());
        if signed == self.signed_listing.as_ref() {
            return Ok(());
        }
        self.listing = None;
        self.signed_listing = signed.cloned();
        let Some(signed) = signed else {
            return Ok(());
        };
        let job = verified.job();
        let mut jobs = vec![verified.id()];
        if let Input::Subset { parent } = job.input {
            // A rerun has the listing of its parent.
            jobs.push(parent);
        }
        let listing = listing::read(api.chain(), job.submitter_key, &jobs, signed);
        self.listing = Some(listing.map_err(ResultError::Broken)?);
        Ok(())
    }
}
