//! Event logs since version 0.6.0 (docs/spec/EVENT-LOG.md): who got which task, in a format that
//! every later version reads.
//!
//! This crate knows no scheduler. A scheduler's own settings and events are opaque bytes here,
//! which only the version that wrote them can replay.

mod framing;
mod invariants;
mod reader;
mod record;
#[cfg(test)]
mod tests;
mod writer;

pub use framing::FIRST_BYTE;
pub use invariants::{Invariants, Violation};
pub use reader::{ReadError, Reader, Summary};
pub use record::{Fact, Record, Seat, Start};
pub use writer::Writer;
