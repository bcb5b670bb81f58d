//! What the page says beside the verdict on the open job: about its repair, and about the sample.

use super::PageError;
use serde::{Deserialize, Serialize};
use submitter_core::time_taken::TimeTaken;

/// What comes of the open job's results in doubt.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Repair {
    /// The first tasks for which this browser has computed a different result.
    pub differing: Vec<u32>,
    /// Why the server did not take the appeal against them.
    pub appeal_error: Option<PageError>,
    /// Whether the browser could not store them for later visits.
    pub is_unsaved: bool,
    /// Whether the referee has run them, and agrees with the volunteers.
    pub is_overruled: bool,
    /// Whether waiting can change the results or end the doubt.
    pub may_change: bool,
}

/// The random sample of the open job, once it has ended.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recomputed {
    /// Length of the completed prefix of the random order.
    pub tasks: u32,
    /// The size of the whole sample.
    pub drawn: u32,
    /// Whether it is incomplete because its time was up.
    pub has_timed_out: bool,
    /// Why the next task could not run here.
    pub problem: Option<PageError>,
    pub time: Option<TimeTaken>,
}
