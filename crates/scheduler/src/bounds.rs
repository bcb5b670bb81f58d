//! Bounds on the work of one event. With them, an event takes as long among 100,000 nodes as among
//! 1,000. Whatever one search leaves out, a later one finds.

/// A list of this length is examined whole. In a longer one, random entries are tried.
pub(crate) const FEW: usize = 16;
/// Random entries that are tried before a search.
pub(crate) const TRIES: usize = 32;
/// Suitable entries that are enough to choose from.
pub(crate) const COMPARED: usize = 8;
/// Entries that a search examines if it may run for every seat.
pub(crate) const SAMPLE: usize = 64;
/// Entries that a search examines if it runs for every tick, join or leave. Up to this many nodes,
/// all counts are exact.
pub(crate) const SCANNED: usize = 256;
/// Entries that a search examines if it runs rarely, or after the cheaper ones have failed.
pub(crate) const SEARCHED: usize = 1024;
/// Seats that one event assigns to nodes that did not ask. The next ticks assign the rest.
pub(crate) const PER_EVENT: usize = 16_384;
