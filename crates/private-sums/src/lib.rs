//! Private sums (docs/spec/SUMS.md): a contributor's file becomes a report in two shares, two
//! aggregators verify reports and add them up, and the collector joins their sums.
//!
//! Nothing here does I/O. `prio` and `hpke` do all cryptography, and draw their own randomness.

#![forbid(unsafe_code)]

pub mod aggregator;
mod decimal;
pub mod encryption;
#[cfg(any(test, feature = "fixture"))]
pub mod fixture;
mod form;
mod function;
mod normalize;
mod one_row;
mod plan;
mod repairs;
mod statistics;
mod sum;
mod table;
#[cfg(test)]
mod tests;
pub mod vdaf;

pub use form::{RulesError, check_new_study, read_form};
pub use function::FunctionRun;
pub use plan::{Measurement, Plan, Step};
pub use sum::{OutgoingReport, PrivateSum, TotalError, report_hash};
