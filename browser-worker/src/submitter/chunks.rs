//! Splits input files into chunks. Files are read in slices and are never in memory as a whole.

use crate::fetch::words;
use js_sys::{Array, Uint8Array};
use shared::job::input::{
    ChunkPlace, InputCutter, InputNote, InputProblem, NewDecoder, PASTED_TEXT, is_system_file,
};
use shared::job::split::{SplitError, SplitSpec};
use shared::page::submit::{Cause, ErrorCode, PageError, TEXT_FILE};
use std::cell::Cell;
use std::collections::VecDeque;
use std::io::{self, BufReader, Read};
use std::rc::Rc;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, File, FileReaderSync};

/// Size of one read, bytes.
const SLICE_BYTES: usize = 1 << 20;

/// Reads files and returns one chunk after another.
#[derive(Debug)]
pub(super) struct Chunks {
    blobs: std::vec::IntoIter<Blob>,
    /// `None` after everything was read.
    cutter: Option<InputCutter<'static>>,
    /// Whether a file is open.
    is_open: bool,
    /// Path of the file that the last chunk is from.
    pub(super) path: String,
    ready: VecDeque<Vec<u8>>,
    bytes_read: Rc<Cell<u64>>,
    notes: Vec<InputNote>,
    /// Places of the first two chunks, for a trial run.
    pub(super) places: Vec<ChunkPlace>,
}

impl Chunks {
    /// Reads the blobs in this order. System files such as `.DS_Store` are left out, unless there
    /// are no other files.
    pub(super) fn new(blobs: Vec<Blob>, split: &SplitSpec, limit: u64) -> Result<Self, PageError> {
        let cutter = InputCutter::new(split, chunk_limit(limit));
        let mut cutter = cutter.map_err(|error| of_split(&error))?;
        let are_alone = blobs.iter().all(|blob| is_system_file(&name(blob)));
        let (left_out, blobs): (Vec<_>, Vec<_>) = blobs
            .into_iter()
            .partition(|blob| !are_alone && is_system_file(&name(blob)));
        for blob in left_out {
            cutter.leave_out(&name(&blob));
        }
        Ok(Self::of(cutter, blobs))
    }

    /// Reads the blobs without converting them. For uploads that were started by a version that did
    /// not convert files.
    pub(super) fn unchanged(
        blobs: Vec<Blob>,
        split: &SplitSpec,
        limit: u64,
    ) -> Result<Self, PageError> {
        let cutter = InputCutter::unchanged(split, chunk_limit(limit));
        Ok(Self::of(cutter.map_err(|error| of_split(&error))?, blobs))
    }

    fn of(cutter: InputCutter<'static>, blobs: Vec<Blob>) -> Self {
        Self {
            blobs: blobs.into_iter(),
            cutter: Some(cutter),
            is_open: false,
            path: String::new(),
            ready: VecDeque::new(),
            bytes_read: Rc::default(),
            notes: Vec::new(),
            places: Vec::new(),
        }
    }

    /// Converts files in a legacy encoding. Call this before the first chunk is read.
    pub(super) fn convert_with(&mut self, legacy: NewDecoder<'static>) {
        if let Some(cutter) = &mut self.cutter {
            cutter.convert_with(legacy);
        }
    }

    /// Bytes read so far.
    pub(super) fn bytes_read(&self) -> u64 {
        self.bytes_read.get()
    }

    /// Notes for the user: what was changed, left out or looks doubtful. Complete after the last
    /// chunk.
    pub(super) fn notes(self) -> Vec<InputNote> {
        self.notes
    }

    /// The next chunk, or `None` at the end.
    pub(super) fn next(&mut self) -> Result<Option<Vec<u8>>, PageError> {
        while self.ready.is_empty() {
            if self.cutter.is_none() {
                return Ok(None);
            }
            self.read_on()?;
        }
        Ok(self.ready.pop_front())
    }

    fn read_on(&mut self) -> Result<(), PageError> {
        let Some(cutter) = &mut self.cutter else {
            return Ok(());
        };
        if self.is_open {
            let ready = &mut self.ready;
            let has_more = cutter.read_on(|chunk| ready.push_back(chunk));
            self.places.extend(cutter.take_places());
            self.places.truncate(2);
            self.is_open = has_more.map_err(|problem| of_input(&problem))?;
        } else if let Some(blob) = self.blobs.next() {
            let source = BlobReader::open(&blob, Rc::clone(&self.bytes_read))?;
            let opened = cutter.open(&name(&blob), source);
            opened.map_err(|problem| of_input(&problem))?;
            self.is_open = true;
            self.path = path(&blob);
        } else if let Some(cutter) = self.cutter.take() {
            self.notes = cutter.notes().list();
            cutter.finish().map_err(|error| of_split(&error))?;
        }
        Ok(())
    }
}

fn chunk_limit(limit: u64) -> usize {
    usize::try_from(limit).unwrap_or(usize::MAX)
}

/// Name of a file for notes. Pasted text has none.
pub(super) fn name(blob: &Blob) -> String {
    let file = blob.dyn_ref::<File>();
    file.map_or_else(|| PASTED_TEXT.to_owned(), File::name)
}

/// Path of a file for tasks. The page names the files of a folder by their paths.
pub(super) fn path(blob: &Blob) -> String {
    let file = blob.dyn_ref::<File>();
    file.map_or_else(|| TEXT_FILE.to_owned(), File::name)
}

/// Sorts files by the bytes of their names, without their folders. For files of one folder the
/// command line uses the same order, so both make the same chunks.
pub(super) fn sort_by_name(files: &mut [Blob]) {
    files.sort_by_cached_key(|file| path(file).rsplit('/').next().unwrap_or_default().to_owned());
}

/// Reads a blob synchronously, because decoders cannot wait for a promise.
pub(super) struct BlobReader {
    blob: Blob,
    at: u64,
    reader: FileReaderSync,
    bytes_read: Rc<Cell<u64>>,
}

impl BlobReader {
    pub(super) fn open(
        blob: &Blob,
        bytes_read: Rc<Cell<u64>>,
    ) -> Result<BufReader<Self>, PageError> {
        let reader = Self {
            blob: blob.clone(),
            at: 0,
            reader: FileReaderSync::new().map_err(|error| unreadable(&error))?,
            bytes_read,
        };
        Ok(BufReader::with_capacity(SLICE_BYTES, reader))
    }
}

impl Read for BlobReader {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let part = part(&self.blob, self.at, out.len() as u64);
        let part = part.map_err(|error| io::Error::other(error.detail))?;
        let buffer = self.reader.read_as_array_buffer(&part);
        let buffer = buffer.map_err(|error| io::Error::other(words(&error)))?;
        let bytes = Uint8Array::new(&buffer);
        let len = bytes.length() as usize;
        if let Some(out) = out.get_mut(..len) {
            bytes.copy_to(out);
        }
        self.at = self.at.saturating_add(len as u64);
        let read = self.bytes_read.get().saturating_add(len as u64);
        self.bytes_read.set(read);
        Ok(len)
    }
}

fn of_split(error: &SplitError) -> PageError {
    PageError::new(ErrorCode::Split, error.to_string()).caused_by(Cause::of_split(error))
}

fn of_input(problem: &InputProblem) -> PageError {
    let code = match problem {
        InputProblem::Unreadable(_) => ErrorCode::InputChanged,
        _ => ErrorCode::Split,
    };
    PageError::new(code, problem.to_string()).caused_by(Cause::of_input(problem))
}

/// Length in bytes.
pub(super) fn len(blob: &Blob) -> u64 {
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "a length is not negative, and a cast of any float saturates"
    )]
    let len = blob.size() as u64;
    len
}

/// Reads at most `max` bytes, starting at `from`.
pub(super) async fn slice(blob: &Blob, from: u64, max: u64) -> Result<Vec<u8>, PageError> {
    let part = part(blob, from, max)?;
    let buffer = JsFuture::from(part.array_buffer()).await;
    let buffer = buffer.map_err(|error| unreadable(&error))?;
    Ok(Uint8Array::new(&buffer).to_vec())
}

/// At most `max` bytes, starting at `from`. Reads nothing.
pub(super) fn part(blob: &Blob, from: u64, max: u64) -> Result<Blob, PageError> {
    #[expect(
        clippy::cast_precision_loss,
        reason = "lengths of files are exact in 53 bits"
    )]
    let (start, end) = (from as f64, from.saturating_add(max) as f64);
    blob.slice_with_f64_and_f64(start, end)
        .map_err(|error| unreadable(&error))
}

/// Blobs in a row. Reads nothing.
pub(super) fn concat<'a>(blobs: impl IntoIterator<Item = &'a Blob>) -> Result<Blob, PageError> {
    let parts: Array = blobs.into_iter().collect();
    Blob::new_with_blob_sequence(&parts).map_err(|error| unreadable(&error))
}

/// Reads a whole blob. Fails if it has more than `max` bytes.
pub(super) async fn whole(blob: &Blob, max: u64) -> Result<Vec<u8>, PageError> {
    let bytes = len(blob);
    if bytes > max {
        let detail = format!("it has {bytes} bytes; at most {max} are allowed");
        let cause = Cause::LargeFile {
            found: bytes,
            most: max,
        };
        return Err(PageError::new(ErrorCode::TooLarge, detail).caused_by(cause));
    }
    slice(blob, 0, max).await
}

/// Copies bytes into a blob, which the browser may keep outside this worker's memory.
pub(super) fn blob_of(bytes: &[u8]) -> Result<Blob, PageError> {
    let parts = Array::of1(&Uint8Array::from(bytes));
    Blob::new_with_u8_array_sequence(&parts).map_err(|error| unreadable(&error))
}

/// Reading fails if the file was changed or removed after the user chose it.
fn unreadable(error: &JsValue) -> PageError {
    PageError::new(ErrorCode::InputChanged, words(error))
}
