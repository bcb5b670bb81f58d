//! Selection policies as programs: what they see, what they answer, and their manifests (TRUST.md
//! section 3).
//!
//! A policy sees so few facts that it runs once over all their combinations. The result is a table
//! of weights, and choosing a volunteer only reads that table.

mod facts;
mod manifest;
mod weights;

pub use facts::{CLASSES, Class, Engine, Facts, Speed, input};
pub use manifest::PolicyManifest;
pub use weights::{Weights, WeightsError};

use crate::job::Limits;

/// Limits of the one run of a policy over all classes.
pub const LIMITS: Limits = Limits {
    fuel: 1_000_000_000,
    memory_pages: 1024,
    output_bytes: 64 << 10,
    wall_ms: 10_000,
};
