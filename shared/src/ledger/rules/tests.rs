//! Blocks that the rules allow, and faults that only storage nodes can see. All other faults are in
//! [`crate::ledger::fixture::broken`].

mod blocks;
mod jobs;
mod nodes;
mod programs;
mod reuse;
mod selection;
mod sources;
mod standing_jobs;
mod sums;
mod tasks;

use crate::crypto::codec::Canonical as _;
use crate::ledger::fixture::*;
