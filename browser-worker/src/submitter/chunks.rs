//! Reads the browser's files in slices, so that they are never in memory as a whole.

use crate::fetch::words;
use js_sys::{Array, Uint8Array};
use page_protocol::submit::{Cause, ErrorCode, PageError, TEXT_FILE};
use shared::job::MAX_TASKS;
use shared::job::split::{MAX_CHUNK_LIMIT, SplitError, SplitSpec};
use std::io::{self, BufReader, Read};
use submitter::input::{InputFile, ReadError, TaskReader};
use submitter_core::input::{
    DoubtfulRows, InputCutter, InputProblem, LegacyDecoder, PASTED_TEXT, ReadOptions,
    UNCHANGED_ENCODING, is_system_file,
};
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, File, FileReaderSync, TextDecodeOptions, TextDecoder};

/// Size of one read, bytes.
const SLICE_BYTES: usize = 1 << 20;

/// A file or a pasted text.
#[derive(Debug)]
pub(super) struct InputBlob(pub(super) Blob);

impl InputFile for InputBlob {
    fn name(&self) -> String {
        name(&self.0)
    }

    fn task_path(&self) -> String {
        path(&self.0)
    }

    fn open(&self) -> io::Result<Box<dyn Read>> {
        let reader = BlobReader::open(&self.0).map_err(|error| io::Error::other(error.detail))?;
        Ok(Box::new(reader))
    }
}

/// A cutter for chunks of at most `limit` bytes.
pub(super) fn cutter(split: &SplitSpec, limit: u64) -> Result<InputCutter<'static>, PageError> {
    InputCutter::new(split, chunk_limit(limit)).map_err(|error| of_split(&error))
}

/// The options that the fields of a form stand for.
pub(super) fn read_options(
    header_row: &str,
    doubtful_rows: Option<DoubtfulRows>,
    encoding: &str,
) -> Result<ReadOptions, PageError> {
    let typed = Some(header_row.trim()).filter(|typed| !typed.is_empty());
    let header_row = typed.map(str::parse).transpose();
    Ok(ReadOptions {
        header_row: header_row.map_err(|_| no_header_row())?,
        doubtful_rows,
        keeps_bytes: encoding == UNCHANGED_ENCODING,
        ..ReadOptions::default()
    })
}

/// The error for a header row that is no number, or has no table.
pub(super) fn no_header_row() -> PageError {
    PageError::new(ErrorCode::Split, "no table has this row").caused_by(Cause::HeaderRow)
}

/// Reads the blobs in this order. System files such as `.DS_Store` are left out, unless there are
/// no other files.
pub(super) fn read(blobs: &[Blob], mut cutter: InputCutter<'static>) -> TaskReader<InputBlob> {
    let are_alone = blobs.iter().all(|blob| is_system_file(&name(blob)));
    let mut files = Vec::new();
    for blob in blobs {
        if !are_alone && is_system_file(&name(blob)) {
            cutter.leave_out(&name(blob));
        } else {
            files.push(InputBlob(blob.clone()));
        }
    }
    TaskReader::new(files, cutter)
}

/// Reads all blobs without converting them. For uploads that were started by a version that did not
/// convert files.
pub(super) fn read_unchanged(
    blobs: &[Blob],
    split: &SplitSpec,
    limit: u64,
) -> Result<TaskReader<InputBlob>, PageError> {
    let cutter = InputCutter::unchanged(split, chunk_limit(limit));
    let cutter = cutter.map_err(|error| of_split(&error))?;
    let files = blobs.iter().cloned().map(InputBlob);
    Ok(TaskReader::new(files.collect(), cutter))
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
}

impl BlobReader {
    pub(super) fn open(blob: &Blob) -> Result<BufReader<Self>, PageError> {
        let reader = Self {
            blob: blob.clone(),
            at: 0,
            reader: FileReaderSync::new().map_err(|error| unreadable(&error))?,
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
        Ok(len)
    }
}

fn of_split(error: &SplitError) -> PageError {
    PageError::new(ErrorCode::Split, error.to_string()).caused_by(Cause::of_split(error))
}

pub(super) fn of_reading(error: ReadError) -> PageError {
    match error {
        ReadError::NotOpened { error, .. } => {
            PageError::new(ErrorCode::InputChanged, error.to_string())
        }
        ReadError::Unfit { problem, .. } => {
            let code = match problem {
                InputProblem::Unreadable(_) => ErrorCode::InputChanged,
                InputProblem::InvalidCharacters => ErrorCode::Encoding,
                _ => ErrorCode::Split,
            };
            PageError::new(code, problem.to_string()).caused_by(Cause::of_input(&problem))
        }
        ReadError::TooManyTasks { .. } => too_many_tasks(MAX_TASKS),
        ReadError::TooLong { len, limit, .. } => {
            let cause = Cause::LargeFile {
                found: len,
                most: limit,
            };
            PageError::new(ErrorCode::TooLarge, "an input with its label").caused_by(cause)
        }
    }
}

pub(super) fn too_many_tasks(limit: u32) -> PageError {
    let detail = format!("the input comes to more than {limit} tasks");
    PageError::new(ErrorCode::Split, detail).caused_by(Cause::TooManyTasks)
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

pub(super) fn with_type(blob: &Blob, media_type: &str) -> Result<Blob, PageError> {
    blob.slice_with_f64_and_f64_and_content_type(0.0, blob.size(), media_type)
        .map_err(|error| unreadable(&error))
}

/// Reading fails if the file was changed or removed after the user chose it.
fn unreadable(error: &JsValue) -> PageError {
    PageError::new(ErrorCode::InputChanged, words(error))
}

/// The browser's own decoder for a legacy encoding.
struct Decoder(TextDecoder);

impl LegacyDecoder for Decoder {
    fn decode(&mut self, piece: &[u8], is_last: bool) -> String {
        let options = TextDecodeOptions::new();
        options.set_stream(!is_last);
        // Only a decoder with `fatal` fails (WHATWG Encoding Standard, "TextDecoder").
        let text = self.0.decode_with_u8_array_and_options(piece, &options);
        text.unwrap_or_default()
    }
}

/// A file of the same name in UTF-8. `label` names its present encoding. Empty files and system
/// files stay as they are.
pub(super) fn to_utf8(file: &Blob, label: &str) -> Result<Blob, PageError> {
    if len(file) == 0 || is_system_file(&name(file)) {
        return Ok(file.clone());
    }
    let failed = |error| PageError::new(ErrorCode::Browser, words(&error));
    // After the last piece of a file a decoder is as new, so one is enough.
    let decoder = TextDecoder::new_with_label(label).map_err(failed)?;
    let split: SplitSpec = "lines:1MiB".parse().expect("this is a split");
    let mut cutter = cutter(&split, MAX_CHUNK_LIMIT)?;
    cutter.convert_with(Box::new(move || Box::new(Decoder(decoder.clone()))));
    let parts = Array::new();
    for piece in read(std::slice::from_ref(file), cutter) {
        parts.push(&blob_of(&piece.map_err(of_reading)?.bytes)?.into());
    }
    Ok(File::new_with_blob_sequence(&parts, &path(file))
        .map_err(failed)?
        .into())
}
