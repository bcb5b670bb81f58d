//! Features of the ledger that older storage nodes do not know. An older one refuses the first
//! block that uses a feature, and with it all later ones. So nothing that needs a feature is taken
//! before all storage nodes know it.

use super::{Api, ApiError};
use shared::api::problem::ProblemCode;
use shared::ledger::feature;

/// When to try again while a storage node does not answer, seconds.
const SILENT_SECONDS: u64 = 5;

/// Fails unless all storage nodes know this feature, one of [`feature::KNOWN`].
pub(super) async fn require(api: &Api, name: &str) -> Result<(), ApiError> {
    let without = api.policy.without(name).await?;
    if !without.older.is_empty() {
        let what = match name {
            feature::SOURCES => "shared data",
            feature::EMPTY => "an empty version",
            feature::SUMS => "a private sum",
            feature::POLICIES => "a job with its own selection policy",
            feature::FILES => {
                "a job with files, more than 1 GiB of memory or a module of over 16 MiB"
            }
            _ => "sharing results between jobs",
        };
        let older = without.older.join(", ");
        let detail = format!("{what} needs newer storage nodes: upgrade {older}");
        return Err(ApiError::new(ProblemCode::NotOffered, detail));
    }
    if !without.silent.is_empty() {
        let silent = without.silent.join(", ");
        let detail = format!("waiting for storage nodes that do not answer: {silent}");
        return Err(ApiError::later(ProblemCode::Busy, SILENT_SECONDS, detail));
    }
    Ok(())
}

/// Features that all storage nodes know, as far as the last check saw.
pub(super) fn known_by_all(api: &Api) -> Vec<String> {
    let health = api.policy.health();
    let features = health.map_or_default(|health| health.without);
    let known = features.iter().filter(|(_, without)| without.is_empty());
    known.map(|(name, _)| (*name).to_owned()).collect()
}
