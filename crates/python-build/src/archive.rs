//! The read-only files inside a program, as `programs/python/runtime/archive.c` reads them.
//!
//! ```text
//! count  length of the index  count × (name, offset, stored length, length)  names  contents
//! ```
//!
//! Numbers are little-endian u32. Entries are sorted by their names, which are absolute paths that
//! end with NUL. `name` counts from the first name, and `offset` from the start of the archive. A
//! content whose two lengths differ is compressed with zlib.

use super::bytecode::FileStream;
use anyhow::{Context as _, Result};
use bytes::Bytes;
use std::collections::BTreeMap;

#[derive(Debug, Default)]
pub(super) struct Archive {
    /// The length and the stored content of each file.
    files: BTreeMap<String, (usize, Bytes)>,
}

impl Archive {
    /// Adds files without compressing them.
    pub(super) fn add(&mut self, folder: &str, files: &FileStream) {
        for (name, content) in files.files() {
            let path = format!("{folder}/{name}");
            self.files.insert(path, (content.len(), content));
        }
    }

    /// Adds the output of the stage `pack`, in which each content begins with its length.
    pub(super) fn add_packed(&mut self, folder: &str, files: &FileStream) -> Result<()> {
        for (name, packed) in files.files() {
            let (length, stored) = packed.split_first_chunk().context("a file is not packed")?;
            let file = (
                u32::from_le_bytes(*length) as usize,
                packed.slice_ref(stored),
            );
            self.files.insert(format!("{folder}/{name}"), file);
        }
        Ok(())
    }

    pub(super) fn encode(&self) -> Result<Vec<u8>> {
        let names = self.files.keys().map(|name| name.len() + 1);
        let index_length = 16 * self.files.len() + names.sum::<usize>();
        let mut numbers = vec![self.files.len(), index_length];
        let (mut name_at, mut content_at) = (0, 8 + index_length);
        for (name, (length, stored)) in &self.files {
            numbers.extend([name_at, content_at, stored.len(), *length]);
            name_at += name.len() + 1;
            content_at += stored.len();
        }
        let mut bytes = Vec::with_capacity(content_at);
        for number in numbers {
            let number = u32::try_from(number).context("the packages have too many bytes")?;
            bytes.extend(number.to_le_bytes());
        }
        for name in self.files.keys() {
            bytes.extend(name.bytes().chain([0]));
        }
        for (_, stored) in self.files.values() {
            bytes.extend_from_slice(stored);
        }
        Ok(bytes)
    }
}
