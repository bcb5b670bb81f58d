//! Fields of the canonical encodings: big-endian numbers, and bytes behind a length of 32 bits.

use super::FilesError;

pub(super) fn put_count(to: &mut Vec<u8>, count: usize) {
    // The limits of lists, inputs and outputs are all below 4 GiB.
    to.extend(u32::try_from(count).unwrap_or(u32::MAX).to_be_bytes());
}

pub(super) fn put_bytes(to: &mut Vec<u8>, bytes: &[u8]) {
    put_count(to, bytes.len());
    to.extend_from_slice(bytes);
}

pub(super) struct Reader<'a> {
    pub(super) rest: &'a [u8],
}

impl<'a> Reader<'a> {
    pub(super) fn after(label: &[u8; 16], bytes: &'a [u8]) -> Result<Self, FilesError> {
        let rest = bytes.strip_prefix(label).ok_or(FilesError::Encoding)?;
        Ok(Self { rest })
    }

    pub(super) fn array<const N: usize>(&mut self) -> Result<[u8; N], FilesError> {
        let (array, rest) = self.rest.split_first_chunk().ok_or(FilesError::Encoding)?;
        self.rest = rest;
        Ok(*array)
    }

    fn count(&mut self) -> Result<usize, FilesError> {
        Ok(u32::from_be_bytes(self.array()?) as usize)
    }

    pub(super) fn bytes(&mut self) -> Result<&'a [u8], FilesError> {
        let len = self.count()?;
        let (bytes, rest) = self
            .rest
            .split_at_checked(len)
            .ok_or(FilesError::Encoding)?;
        self.rest = rest;
        Ok(bytes)
    }

    pub(super) fn text(&mut self) -> Result<&'a str, FilesError> {
        str::from_utf8(self.bytes()?).map_err(|_| FilesError::Encoding)
    }

    /// Reads a count of at most `max`, and that many items.
    pub(super) fn list<T>(
        &mut self,
        max: usize,
        item: impl Fn(&mut Self) -> Result<T, FilesError>,
    ) -> Result<Vec<T>, FilesError> {
        let count = self.count()?;
        if count > max {
            return Err(FilesError::Encoding);
        }
        (0..count).map(|_| item(self)).collect()
    }

    pub(super) fn finish(self) -> Result<(), FilesError> {
        self.rest
            .is_empty()
            .then_some(())
            .ok_or(FilesError::Encoding)
    }
}
