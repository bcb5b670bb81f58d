//! Messages between pages and their workers, and pictures that pages draw.

pub mod curve;
pub mod ledger;
pub mod pixels;
pub mod submit;
pub mod sum;
pub mod volunteer;
pub mod wire;
