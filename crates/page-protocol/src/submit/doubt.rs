//! What speaks against the results of the open job, and how many this browser has recomputed.

use super::PageError;
use serde::{Deserialize, Serialize};
use shared::api::doubts::Obstacle;
use shared::submitter::time_taken::TimeTaken;

/// Results of the open job that do not count as verified, although their certificates are valid.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Doubt {
    /// Number of results in doubt, for any reason.
    pub results: u32,
    /// Those of them that only caught liars have signed.
    pub only_liars: u32,
    /// Those of them that were declared void after this browser had read them.
    pub replaced: u32,
    /// The first tasks for which this browser has computed a different result.
    pub differing: Vec<u32>,
    /// Whether the server took the request for its referee. `None` if it was not asked.
    pub appeal: Option<Result<(), PageError>>,
    /// Whether all results are being checked again, because several liars were caught.
    pub has_round: bool,
    /// Whether waiting can change the results or end the doubt.
    pub may_change: bool,
    pub obstacle: Option<Obstacle>,
}

impl Doubt {
    /// Whether the result must not be called verified.
    pub const fn is_open(&self) -> bool {
        self.results > 0 || self.has_round
    }

    /// Whether the result is probably wrong, so that it is shown only on request.
    pub const fn withholds_result(&self) -> bool {
        self.only_liars > 0 || self.replaced > 0 || !self.differing.is_empty()
    }
}

/// The random sample of the open job, once it has ended.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recomputed {
    /// Length of the completed prefix of the random order.
    pub tasks: u32,
    /// Why the next task could not run here.
    pub problem: Option<PageError>,
    pub time: Option<TimeTaken>,
}
