//! Reads a log as a stream, and checks its integrity and the invariants on the way.

use crate::framing::{CHECKSUM_BYTES, Chain, FORMAT, GUARDED_BYTES, NAME, unguard};
use crate::invariants::{Invariants, Violation};
use crate::record::{Fact, Record, Start};
use serde::de::DeserializeOwned;
use std::io::{self, Read};

#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("this is not an event log")]
    NotALog,
    #[error("the log has a format that this version does not know: use a later version")]
    UnknownFormat,
    #[error("the log was changed or damaged after event {after}")]
    Changed { after: u64 },
    #[error("the log was cut off after event {after}: the coordinator had written more")]
    Truncated { after: u64 },
    #[error("at event {event}, {violation}")]
    Violated {
        event: u64,
        violation: Box<Violation>,
    },
}

/// What was read so far.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Summary {
    pub events: u64,
    pub effects: u64,
    pub assignments: u64,
    /// Whether the coordinator has ended the log. Otherwise it was killed or is still running.
    pub is_closed: bool,
}

#[derive(Debug)]
pub struct Reader<R> {
    source: R,
    /// Bytes read so far.
    position: u64,
    /// The length that the header promises.
    flushed: u64,
    chain: Chain,
    invariants: Invariants,
    summary: Summary,
}

impl<R: Read> Reader<R> {
    /// Reads the header and the first record.
    pub fn open(source: R) -> Result<(Self, Start), ReadError> {
        let mut reader = Self {
            source,
            position: 0,
            flushed: 0,
            chain: Chain::default(),
            invariants: Invariants::default(),
            summary: Summary::default(),
        };
        if reader.read(NAME.len() as u64)?.as_deref() != Some(NAME) {
            return Err(ReadError::NotALog);
        }
        let truncated = || ReadError::Truncated { after: 0 };
        if reader.read(FORMAT.len() as u64)?.ok_or_else(truncated)? != FORMAT {
            return Err(ReadError::UnknownFormat);
        }
        reader.flushed = reader.read_length()?.ok_or_else(truncated)?;
        let start = reader.read_record()?.ok_or_else(truncated)?;
        Ok((reader, start))
    }

    /// `None` at the end, and for a last record that the coordinator has not finished.
    pub fn next_record(&mut self) -> Result<Option<Record>, ReadError> {
        let Some(record) = self.read_record()? else {
            if self.position < self.flushed {
                let after = self.summary.events;
                return Err(ReadError::Truncated { after });
            }
            return Ok(None);
        };
        match &record {
            Record::Event { .. } => self.summary.events += 1,
            Record::Effects { count, facts, .. } => {
                let seats = facts
                    .iter()
                    .filter(|fact| matches!(fact, Fact::Assigned(_)));
                self.summary.assignments += seats.count() as u64;
                self.summary.effects = self.summary.effects.saturating_add(*count);
            }
            Record::End if self.read(1)?.is_some() => return Err(self.changed()),
            Record::End => self.summary.is_closed = true,
        }
        let event = self.summary.events;
        let checked = self.invariants.check(&record);
        checked.map_err(|violation| ReadError::Violated { event, violation })?;
        Ok(Some(record))
    }

    pub const fn summary(&self) -> Summary {
        self.summary
    }

    fn read_record<T: DeserializeOwned>(&mut self) -> Result<Option<T>, ReadError> {
        let Some(length) = self.read_length()? else {
            return Ok(None);
        };
        let Some(bytes) = self.read(length)? else {
            return Ok(None);
        };
        let Some(checksum) = self.read(CHECKSUM_BYTES as u64)? else {
            return Ok(None);
        };
        if checksum != self.chain.add(&bytes) {
            return Err(self.changed());
        }
        let record = postcard::from_bytes_exact(&bytes).map_err(|_| self.changed())?;
        Ok(Some(record))
    }

    fn read_length(&mut self) -> Result<Option<u64>, ReadError> {
        let bytes = self.read(GUARDED_BYTES as u64)?;
        let length = bytes.map(|bytes| unguard(&bytes).ok_or_else(|| self.changed()));
        length.transpose()
    }

    /// `None` if the file ends before. Takes no more memory than the file has bytes.
    fn read(&mut self, length: u64) -> io::Result<Option<Vec<u8>>> {
        let mut bytes = Vec::new();
        let read = self.source.by_ref().take(length).read_to_end(&mut bytes)? as u64;
        self.position += read;
        Ok((read == length).then_some(bytes))
    }

    const fn changed(&self) -> ReadError {
        let after = self.summary.events;
        ReadError::Changed { after }
    }
}
