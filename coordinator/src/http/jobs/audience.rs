//! Who may see a job besides its submitter. Every request of a visitor asks this, so the listing
//! and the link are kept in memory: for a second, and only until any listing or link changes.
//! Expiry times are compared on every request.

use super::super::auth::Viewer;
use super::super::{Api, ApiError};
use super::Sight;
use crate::store::JobRecord;
use shared::api::public::{InputReaders, JobLink, SharedInputs};
use shared::ids::UnixMs;
use shared::job::Shown;

/// What a job shows to everybody, the link that shows its result, and who gets its inputs.
#[derive(Debug, Default)]
pub(in super::super) struct Audience {
    shown: Shown,
    link: JobLink,
    inputs: SharedInputs,
    /// [`crate::store::Store::audience_changes`] before these were read.
    changes: u64,
}

/// Whether a job shows this to viewers that are not its submitter. That follows from what its
/// submitter has chosen, and from nothing that others can change later.
pub(in super::super) async fn is_shown(
    api: &Api,
    viewer: &Viewer,
    record: &JobRecord,
    sight: Sight,
) -> Result<bool, ApiError> {
    // A rerun has the link and the listing of the job whose tasks it runs again.
    let id = record.job.parent.unwrap_or(record.job.id);
    let steady_ms = api.clock.steady_ms();
    let mut slot = api.audiences.slot(id, 1, steady_ms).await;
    let now = api.clock.now();
    let changes = api.store.audience_changes();
    if !slot.is_recent(steady_ms) || slot.value.changes != changes {
        let listing = api.store.job_listing(id).await?;
        let shown = listing
            .filter(|listing| !listing.hidden)
            .map(|listing| listing.listing.shown);
        slot.value = Audience {
            shown: shown.unwrap_or_default(),
            link: api.store.job_link(id, now).await?,
            inputs: api.store.job_shared_inputs(id, now).await?,
            changes,
        };
        // The revocation deletes links, but a request of the thief may add one at the same time.
        if api.store.key_is_stolen(record.job.submitter_key).await? {
            slot.value.link = JobLink::default();
            slot.value.inputs = SharedInputs::default();
        }
        slot.set_made(steady_ms);
    }
    Ok(slot.value.sees(viewer, sight, now))
}

impl Audience {
    fn sees(&self, viewer: &Viewer, sight: Sight, now: UnixMs) -> bool {
        let is_valid = |end: Option<UnixMs>| end.is_none_or(|end| now < end);
        let shares_inputs = is_valid(self.inputs.expires_at_ms);
        let shares_result = is_valid(self.link.expires_at_ms) && sight != Sight::Inputs;
        let has =
            |link: Option<&String>| matches!(viewer, Viewer::Link(sent) if link == Some(sent));
        if (shares_inputs && has(self.inputs.link.as_ref()))
            || (shares_result && has(self.link.link.as_ref()))
        {
            return true;
        }
        match self.shown {
            Shown::Nothing => false,
            Shown::Progress => sight == Sight::Progress,
            Shown::Picture => matches!(sight, Sight::Progress | Sight::Result),
            Shown::Result => {
                (shares_inputs && self.inputs.readers == InputReaders::Everybody)
                    || !matches!(sight, Sight::Files | Sight::Inputs)
            }
        }
    }
}
