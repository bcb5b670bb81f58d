//! Writes a log.

use crate::framing::{Chain, FLUSHED_AT, FORMAT, NAME, guard};
use crate::record::{Record, Start};
use serde::Serialize;
use std::io::{Error, Result, Seek, SeekFrom, Write};

#[derive(Debug)]
pub struct Writer<W> {
    sink: W,
    chain: Chain,
}

impl<W: Write> Writer<W> {
    /// Writes the header and the first record.
    pub fn begin(mut sink: W, start: &Start) -> Result<Self> {
        sink.write_all(&[NAME, FORMAT, &guard(0)].concat())?;
        let chain = Chain::default();
        let mut writer = Self { sink, chain };
        writer.write_record(start)?;
        Ok(writer)
    }

    pub fn write(&mut self, record: &Record) -> Result<()> {
        self.write_record(record)
    }

    pub fn flush(&mut self) -> Result<()> {
        self.sink.flush()
    }

    fn write_record(&mut self, record: &impl Serialize) -> Result<()> {
        let bytes = postcard::to_vec(record).map_err(Error::other)?;
        self.sink.write_all(&guard(bytes.len() as u64))?;
        self.sink.write_all(&bytes)?;
        self.sink.write_all(&self.chain.add(&bytes))
    }
}

impl<W: Write + Seek> Writer<W> {
    /// Flushes, and then notes the file's length in its header. A file that is shorter than that
    /// was cut off later, whereas the file of a killed coordinator is never shorter.
    pub fn flush_and_note_length(&mut self) -> Result<()> {
        self.sink.flush()?;
        let length = self.sink.stream_position()?;
        self.sink.seek(SeekFrom::Start(FLUSHED_AT))?;
        self.sink.write_all(&guard(length))?;
        self.sink.seek(SeekFrom::Start(length))?;
        self.sink.flush()
    }
}
