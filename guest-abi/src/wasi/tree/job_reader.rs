//! Reads the job's files from the host in pages, and caches some. Loading a page costs fuel, so the
//! size and the rule of this cache are part of the specification.

use super::index;
use crate::files::JobFiles;
use crate::wasi::{Fuel, WasiResult};
use std::collections::BTreeMap;

const PAGE_BYTES: u64 = 64 << 10;
/// Page n is cached in slot n modulo this. It is a prime, so that files whose sizes are powers of
/// two can be read side by side.
const SLOTS: u64 = 251;

#[derive(Debug)]
pub(super) struct JobReader {
    files: JobFiles,
    slots: BTreeMap<u64, Slot>,
}

#[derive(Debug, Default)]
struct Slot {
    page: Option<u64>,
    bytes: Vec<u8>,
}

impl JobReader {
    pub(super) const fn new(files: JobFiles) -> Self {
        Self {
            files,
            slots: BTreeMap::new(),
        }
    }

    /// The bytes of the joined contents from `from` to the end of its page.
    pub(super) fn piece(
        &mut self,
        fuel: &mut Fuel,
        from: u64,
    ) -> Result<Option<&[u8]>, WasiResult> {
        let page = from / PAGE_BYTES;
        let slot = self.slots.entry(page % SLOTS).or_default();
        if slot.page != Some(page) {
            let start = page * PAGE_BYTES;
            let len = self
                .files
                .list
                .bytes()
                .saturating_sub(start)
                .min(PAGE_BYTES);
            fuel.charge_for_bytes(len)?;
            slot.bytes.resize(index(len), 0);
            let read = self.files.read(start, &mut slot.bytes);
            read.map_err(|_| WasiResult::Unreadable)?;
            slot.page = Some(page);
        }
        Ok(slot.bytes.get(index(from % PAGE_BYTES)..))
    }
}
