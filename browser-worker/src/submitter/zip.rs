//! Packs the output files of a job into a zip. The browser keeps it outside this worker's memory.

use super::chunks::{blob_of, concat};
use super::pieces::{Piece, joined_runs};
use crate::clock;
use flate2::Compression;
use flate2::write::DeflateEncoder;
use gloo_timers::future::TimeoutFuture;
use page_protocol::submit::{ErrorCode, PageError};
use rawzip::time::UtcDateTime;
use rawzip::{CompressionMethod, ZipArchiveWriter};
use std::fmt::Display;
use std::io::{self, Write};
use submitter_core::folding::joining::Joining;
use submitter_core::output_tree::OutputFile;
use web_sys::Blob;

/// The zip leaves this worker's memory in parts of this size, bytes.
const PART_BYTES: usize = 4 << 20;
/// Time after which progress is told and other work runs, ms.
const YIELD_EVERY_MS: u64 = 100;
/// A regular file that is not executable.
const FILE_MODE: u32 = 0o100_644;

/// Verified files, under the names that `--output-dir` gives them.
#[derive(Debug)]
pub(super) struct OutputFiles {
    pub(super) files: Vec<OutputFile<Piece>>,
    pub(super) joining: Joining,
}

impl OutputFiles {
    /// `on_progress` gets the number of packed files, and returns whether to continue.
    pub(super) async fn zip(&self, on_progress: impl Fn(u32) -> bool) -> Result<Blob, PageError> {
        let mut told = clock::now();
        let modified = UtcDateTime::from_unix((told.0 / 1000).cast_signed());
        let mut archive = ZipArchiveWriter::new(BlobParts::default());
        for (file, done) in self.files.iter().zip(1..) {
            let entry = archive
                .new_file(file.path.as_str())
                .compression_method(CompressionMethod::DEFLATE)
                .last_modified(modified)
                .unix_permissions(FILE_MODE);
            let (mut entry, config) = entry.start().map_err(failed)?;
            let mut content = config.wrap(DeflateEncoder::new(&mut entry, Compression::fast()));
            for run in joined_runs(self.joining, &file.pieces) {
                content.write_all(&run.await?.to_vec()).map_err(failed)?;
            }
            let (encoder, descriptor) = content.finish().map_err(failed)?;
            encoder.finish().map_err(failed)?;
            entry.finish(descriptor).map_err(failed)?;
            if clock::now() >= told.plus(YIELD_EVERY_MS) {
                TimeoutFuture::new(0).await;
                told = clock::now();
                if !on_progress(done) {
                    return Err(PageError::new(ErrorCode::Stopped, "the job was closed"));
                }
            }
        }
        let mut parts = archive.finish().map_err(failed)?;
        parts.end_part()?;
        concat(&parts.ended)
    }
}

#[derive(Debug, Default)]
struct BlobParts {
    ended: Vec<Blob>,
    open: Vec<u8>,
}

impl BlobParts {
    fn end_part(&mut self) -> Result<(), PageError> {
        self.ended.push(blob_of(&self.open)?);
        self.open.clear();
        Ok(())
    }
}

impl Write for BlobParts {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.open.extend_from_slice(bytes);
        if self.open.len() >= PART_BYTES {
            self.end_part()
                .map_err(|error| io::Error::other(error.detail))?;
        }
        Ok(bytes.len())
    }

    /// Is called after each file, for which a blob of its own would cost too much.
    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn failed(error: impl Display) -> PageError {
    PageError::new(ErrorCode::Browser, error.to_string())
}
