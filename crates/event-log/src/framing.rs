//! The bytes around the records: the header, guarded lengths, and the chain of checksums.

use shared::ids::Digest;

/// Tells these logs from those up to version 0.5.0, which begin with the byte 0 or 1.
pub const FIRST_BYTE: u8 = b'm';

pub(crate) const NAME: &[u8] = b"manyhands event log ";
/// Follows the name.
pub(crate) const FORMAT: &[u8] = b"1\n";
/// Where the header says how many bytes the file had at the last flush.
pub(crate) const FLUSHED_AT: u64 = (NAME.len() + FORMAT.len()) as u64;

pub(crate) const GUARDED_BYTES: usize = 16;
pub(crate) const CHECKSUM_BYTES: usize = 8;

/// A length followed by its complement. Without that, a changed length could pass for a record
/// that a killed coordinator did not finish.
pub(crate) fn guard(length: u64) -> [u8; GUARDED_BYTES] {
    (u128::from(length) << 64 | u128::from(!length)).to_be_bytes()
}

pub(crate) fn unguard(bytes: &[u8]) -> Option<u64> {
    let length = u64::from_be_bytes(*bytes.first_chunk()?);
    (guard(length) == bytes).then_some(length)
}

/// Hash of all records so far.
#[derive(Debug, Default)]
pub(crate) struct Chain([u8; 32]);

impl Chain {
    /// Adds a record and returns its checksum.
    pub(crate) fn add(&mut self, record: &[u8]) -> [u8; CHECKSUM_BYTES] {
        self.0 = Digest::of(&[&self.0, record].concat()).0;
        *self
            .0
            .first_chunk()
            .expect("a hash is longer than a checksum")
    }
}
