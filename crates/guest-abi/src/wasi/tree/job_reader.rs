//! Reads the job's files from the host in pages, and caches some. Loading a page costs fuel, so the
//! size and the rule of this cache are part of the specification.

use super::index;
use crate::files::JobFiles;
use crate::wasi::{Fuel, WasiResult, low_half};
use std::collections::BTreeMap;
use std::ops::Range;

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
    /// The part of one page that lies in one chunk.
    loaded: Range<u64>,
    bytes: Vec<u8>,
}

impl JobReader {
    pub(super) const fn new(files: JobFiles) -> Self {
        Self {
            files,
            slots: BTreeMap::new(),
        }
    }

    /// The bytes of the joined contents from `from` to the end of its page or chunk.
    pub(super) fn piece(
        &mut self,
        fuel: &mut Fuel,
        from: u64,
    ) -> Result<Option<&[u8]>, WasiResult> {
        let page = from / PAGE_BYTES;
        let slot = self.slots.entry(page % SLOTS).or_default();
        if !slot.loaded.contains(&from) {
            // A host may have only some chunks: readers of a public result get those of `common`.
            let (chunk, rest) = self.files.list.locate(from).ok_or(WasiResult::Unreadable)?;
            let before = rest.start.min(low_half(from % PAGE_BYTES));
            let end = (from + rest.len() as u64).min((page + 1) * PAGE_BYTES);
            let start = from - u64::from(before);
            fuel.charge_for_bytes(PAGE_BYTES)?;
            slot.bytes.resize(index(end - start), 0);
            let read = self
                .files
                .chunks
                .read(chunk, rest.start - before, &mut slot.bytes);
            read.map_err(|_| WasiResult::Unreadable)?;
            slot.loaded = start..end;
        }
        Ok(slot.bytes.get(index(from - slot.loaded.start)..))
    }
}
