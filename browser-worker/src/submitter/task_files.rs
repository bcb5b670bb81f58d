//! The user's files that every task can read. Their chunks are slices of the browser's `Blob`s, so
//! only one chunk at a time is in memory.

use super::chunks::{self, blob_of};
use page_protocol::submit::{Cause, Draft, ErrorCode, FileFacts, PageError, top_name};
use shared::api::status::ServerLimits;
use shared::guest::files::{COMMON_PATH, FileChunk, FileEntry, FileList, chunk_lengths};
use shared::ids::Digest;
use shared::program::wheel::native_package;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::rc::Rc;
use web_sys::Blob;

/// The files of a job, with its common file among them.
#[derive(Debug, Clone)]
pub(super) struct TaskFiles {
    pub(super) list: Rc<FileList>,
    /// One for each chunk of the list.
    pub(super) chunks: Vec<Blob>,
}

/// Hashes of chunks, by the path and offset at which they begin, and their length.
type Hashes = RefCell<BTreeMap<(String, u64, u32), Digest>>;

/// The files that the user has chosen. They are hashed once, however often the function changes.
#[derive(Debug, Clone, Default)]
pub(super) struct ChosenFiles {
    by_path: Rc<BTreeMap<String, Blob>>,
    hashes: Rc<Hashes>,
}

impl ChosenFiles {
    /// The names of the files are their paths.
    pub(super) fn new(files: Vec<Blob>) -> Self {
        let by_path = files.into_iter().map(|file| (chunks::path(&file), file));
        Self {
            by_path: Rc::new(by_path.collect()),
            hashes: Rc::default(),
        }
    }

    pub(super) fn all(&self) -> Vec<Blob> {
        self.by_path.values().cloned().collect()
    }

    /// The files and folders as a draft lists them.
    pub(super) fn top_level(&self) -> Vec<FileFacts> {
        let mut sizes = BTreeMap::<&str, u64>::new();
        for (path, file) in self.by_path.iter() {
            *sizes.entry(top_name(path)).or_default() += chunks::len(file);
        }
        let facts = |(name, bytes): (&str, u64)| FileFacts {
            name: name.to_owned(),
            bytes,
        };
        sizes.into_iter().map(facts).collect()
    }

    /// The files with these names, or in folders with these names.
    pub(super) fn below(&self, names: &[String]) -> Vec<Blob> {
        let names: BTreeSet<&str> = names.iter().map(String::as_str).collect();
        let files = self
            .by_path
            .iter()
            .filter(|(path, _)| names.contains(top_name(path)));
        files.map(|(_, file)| file.clone()).collect()
    }

    /// Lists the files and the common one. Fails if they are not those that the draft names.
    pub(super) fn list(
        &self,
        draft: &Draft,
        common: Option<&[u8]>,
        limits: &ServerLimits,
    ) -> Result<ListedFiles, PageError> {
        let mut kept: BTreeSet<&str> = self.by_path.keys().map(|path| top_name(path)).collect();
        if common.is_some() && kept.contains(COMMON_PATH) {
            return Err(refused(format!(
                "the name {COMMON_PATH} is needed for the common file or the function; rename yours"
            )));
        }
        if let Some(lost) = draft
            .task_files
            .iter()
            .find(|file| !kept.remove(&*file.name))
        {
            return Err(not_kept(&lost.name));
        }
        let mut names = draft.task_files.iter().filter(|_| draft.has_python());
        if let Some(name) = names.find_map(|file| native_package(&file.name)) {
            return Err(refused(name).caused_by(Cause::NativeWheel(name.to_owned())));
        }
        // A draft of an earlier release may have files that it does not name.
        let mut files = (*self.by_path).clone();
        files.retain(|path, _| !kept.contains(top_name(path)));
        if let Some(common) = common {
            files.insert(COMMON_PATH.to_owned(), blob_of(common)?);
        }
        let entry = |(path, file): (&String, &Blob)| FileEntry {
            path: path.clone(),
            len: chunks::len(file),
        };
        let entries: Vec<_> = files.iter().map(entry).collect();
        let bytes = FileList::check_files(&entries).map_err(refused)?;
        limits.check_files(bytes).map_err(refused)?;
        Ok(ListedFiles {
            entries,
            joined: chunks::concat(files.values())?,
            hashes: if kept.is_empty() {
                Rc::clone(&self.hashes)
            } else {
                Rc::default()
            },
        })
    }
}

/// Files that are within the limits, and not hashed yet.
#[derive(Debug)]
pub(super) struct ListedFiles {
    entries: Vec<FileEntry>,
    joined: Blob,
    hashes: Rc<Hashes>,
}

impl ListedFiles {
    /// `on_progress` gets the bytes done and the total, and returns whether to continue.
    pub(super) async fn hash(
        self,
        labelled_inputs: bool,
        on_progress: impl Fn(u64, u64) -> bool,
    ) -> Result<TaskFiles, PageError> {
        let mut files = BTreeMap::new();
        let mut total = 0;
        for file in &self.entries {
            files.insert(total, file);
            total += file.len;
        }
        let (mut hashed, mut blobs, mut start) = (Vec::new(), Vec::new(), 0);
        for len in chunk_lengths(&self.entries) {
            let end = start + u64::from(len);
            let blob = chunks::part(&self.joined, start, len.into())?;
            let first = files.range(..=start).next_back();
            let (at, first) = first.expect("the first file begins at 0");
            let key = (first.path.clone(), start - at, len);
            let known = self.hashes.borrow().get(&key).copied();
            let sha256 = match known {
                Some(known) if first.path != COMMON_PATH => known,
                _ if !on_progress(start, total) => {
                    return Err(PageError::new(ErrorCode::Stopped, "another draft came"));
                }
                _ => Digest::of(&chunks::whole(&blob, len.into()).await?),
            };
            self.hashes.borrow_mut().insert(key, sha256);
            hashed.push(FileChunk {
                sha256: sha256.0,
                len,
            });
            blobs.push(blob);
            start = end;
        }
        let list = FileList::new(self.entries, hashed, labelled_inputs).map_err(refused)?;
        Ok(TaskFiles {
            list: Rc::new(list),
            chunks: blobs,
        })
    }
}

pub(super) fn refused(why: impl Display) -> PageError {
    PageError::new(ErrorCode::Files, why.to_string())
}

pub(super) fn not_kept(name: &str) -> PageError {
    refused(name).caused_by(Cause::NotKept(name.to_owned()))
}
