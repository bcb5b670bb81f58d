//! Reads the chunks of a job's files from blobs, while the guest waits.

use crate::run_request::RequestFiles;
use js_sys::Uint8Array;
use shared::guest::files::{ChunkReader, FileList, JobFiles, Unreadable};
use std::collections::VecDeque;
use std::sync::{Arc, Mutex};
use wasm_bindgen::JsValue;
use web_sys::{Blob, FileReaderSync};

/// How much is read at once where an earlier read has ended, bytes. In Chromium each read is a
/// request to another process (`storage/browser/blob/README.md`).
const READ_AHEAD_BYTES: u32 = 1 << 20;
/// Number of windows that are kept, for guests that read several files side by side.
const WINDOWS: usize = 4;

#[derive(Debug)]
struct BlobReader {
    chunks: Vec<Blob>,
    /// Newest first.
    windows: Mutex<VecDeque<Window>>,
}

/// A part of a chunk that was read.
#[derive(Debug)]
struct Window {
    chunk: usize,
    start: u32,
    bytes: Uint8Array,
}

pub(super) fn job_files(files: RequestFiles) -> Result<JobFiles, Unreadable> {
    let list = FileList::decode(&files.list.to_vec()).map_err(|_| Unreadable)?;
    Ok(JobFiles {
        list: Arc::new(list),
        chunks: Arc::new(BlobReader {
            chunks: files.chunks,
            windows: Mutex::default(),
        }),
    })
}

impl Window {
    fn end(&self) -> u32 {
        self.start + self.bytes.length()
    }

    fn part(&self, chunk: usize, start: u32, end: u32) -> Option<Uint8Array> {
        let is_inside = self.chunk == chunk && self.start <= start && end <= self.end();
        is_inside.then(|| self.bytes.subarray(start - self.start, end - self.start))
    }
}

impl ChunkReader for BlobReader {
    fn read(&self, chunk: usize, start: u32, into: &mut [u8]) -> Result<(), Unreadable> {
        let end = start + u32::try_from(into.len()).map_err(|_| Unreadable)?;
        let mut windows = self.windows.lock().map_err(|_| Unreadable)?;
        if let Some(part) = windows
            .iter()
            .find_map(|window| window.part(chunk, start, end))
        {
            part.copy_to(into);
            return Ok(());
        }
        let continues = windows
            .iter()
            .any(|window| (window.chunk, window.end()) == (chunk, start));
        let ahead = if continues { READ_AHEAD_BYTES } else { 0 };
        let blob = self.chunks.get(chunk).ok_or(Unreadable)?;
        let bytes = read_slice(blob, start, end + ahead).map_err(|_| Unreadable)?;
        let window = Window {
            chunk,
            start,
            bytes,
        };
        window
            .part(chunk, start, end)
            .ok_or(Unreadable)?
            .copy_to(into);
        windows.push_front(window);
        windows.truncate(WINDOWS);
        Ok(())
    }
}

/// The result is shorter if the blob ends before `end`.
fn read_slice(blob: &Blob, start: u32, end: u32) -> Result<Uint8Array, JsValue> {
    let slice = blob.slice_with_f64_and_f64(start.into(), end.into())?;
    let buffer = FileReaderSync::new()?.read_as_array_buffer(&slice)?;
    Ok(Uint8Array::new(&buffer))
}
