//! Which tasks a browser takes, and how much it keeps for them.

use crate::module_cache;
use shared::guest::files::MAX_FILES_BYTES;
use shared::guest::module_check::{MAX_REWRITTEN_BYTES, SMALL_MODULE_BYTES};
use shared::job::MAX_WALL_MS;
use shared::volunteer::protocol::{Capacity, SHORT_WALL_MS};

#[derive(Debug, Clone, Copy)]
pub(super) struct Offer {
    pub(super) most: Capacity,
    /// Cache size for compiled modules, as bytes of their wasm.
    pub(super) program_cache_bytes: u64,
    /// Cache size for modules on disk.
    pub(super) module_cache_bytes: u64,
    pub(super) file_cache_bytes: u64,
}

impl Offer {
    /// For phones, and for users who want no large tasks.
    pub(super) const SMALL: Self = Self {
        most: Capacity {
            module_bytes: SMALL_MODULE_BYTES as u64,
            files_bytes: 16 << 20,
            wall_ms: SHORT_WALL_MS,
            ..Capacity::UNLIMITED
        },
        program_cache_bytes: 64 << 20,
        module_cache_bytes: 64 << 20,
        file_cache_bytes: 64 << 20,
    };

    pub(super) const LARGE: Self = Self {
        most: Capacity {
            module_bytes: MAX_REWRITTEN_BYTES as u64,
            files_bytes: MAX_FILES_BYTES,
            wall_ms: MAX_WALL_MS,
            ..Capacity::UNLIMITED
        },
        program_cache_bytes: MAX_REWRITTEN_BYTES as u64,
        module_cache_bytes: module_cache::BUDGET_BYTES,
        file_cache_bytes: 2 * MAX_FILES_BYTES,
    };

    /// The capacity of a node that has room for this many more bytes of a module and of files. Small
    /// modules are always taken: the data limit pauses the node after them.
    pub(super) fn capacity(self, module_room: u64, files_room: u64) -> Capacity {
        Capacity {
            module_bytes: module_room.clamp(Self::SMALL.most.module_bytes, self.most.module_bytes),
            files_bytes: files_room.min(self.most.files_bytes),
            ..self.most
        }
    }
}

/// Rounds down by less than an eighth. Each change of the capacity costs a message.
pub(super) fn coarse(bytes: u64) -> u64 {
    let shift = bytes.checked_ilog2().unwrap_or(0).saturating_sub(3);
    (bytes >> shift) << shift
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_capacity_is_within_the_offer_and_the_room() {
        assert_eq!(Offer::SMALL.capacity(u64::MAX, u64::MAX), Offer::SMALL.most);
        let capacity = Offer::LARGE.capacity(coarse(0), coarse(100 << 20));
        assert_eq!(
            (capacity.module_bytes, capacity.files_bytes),
            (16 << 20, 96 << 20)
        );
    }
}
