//! What the form says about showing a job to everybody.

use crate::job::Shown;
use serde::{Deserialize, Serialize};

/// Draft of a [`Listing`](crate::job::Listing). All texts are as typed. The title is the job's.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListingDraft {
    /// What the job is for.
    pub purpose: String,
    /// Who posts it, in their own words.
    pub by: String,
    pub shown: Shown,
}
