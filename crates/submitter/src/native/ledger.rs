//! Reads and verifies the ledger, from a server or from files. Neither is trusted.

pub mod export;
pub mod finding;
mod history;
mod kept_tiles;
pub mod known;
pub mod pinning;
pub mod session;
pub mod source;
pub mod verifying;

pub use crate::log::{error, reader};
