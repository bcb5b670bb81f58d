//! What the poster of a job keeps to recompute a sample without asking the server for inputs.
//!
//! The file has the sample's secret, and then blobs: SHA-256, length as a big-endian u32, bytes.
//! Blobs are found by their hashes, so an input that has changed since it was posted is missing.

use crate::input_files::KnownChunks;
use crate::job_files::read_chunk;
use crate::submission::{PreparedJob, SubmissionInput};
use bytes::Bytes;
use platform::entropy::random_bytes;
use platform::files::FileExt as _;
use shared::guest::files::{ChunkReader, FileList, JobFiles, Unreadable};
use shared::ids::Digest;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Write as _};
use std::sync::Arc;
use submitter_core::sample::{MAX_DEFAULT_TASKS, order};

#[derive(Debug)]
pub struct KeptSample {
    pub secret: [u8; 32],
    file: Arc<File>,
    /// Offset and length of each blob.
    places: BTreeMap<Digest, (u64, u32)>,
    /// The chunks of files that are not in the file.
    known: KnownChunks,
}

impl KeptSample {
    /// Draws a sample, and writes the job's files and the inputs of the first `tasks` to an empty
    /// file. It keeps at most 300 inputs, to spare the disk. Blocks.
    pub fn write(
        mut file: File,
        job: &PreparedJob,
        tasks: u32,
        known: KnownChunks,
    ) -> io::Result<Self> {
        let secret: [u8; 32] = random_bytes();
        file.write_all(&secret)?;
        let mut append = |blob: &[u8]| {
            let len = u32::try_from(blob.len()).map_err(io::Error::other)?;
            file.write_all(&Digest::of(blob).0)?;
            file.write_all(&len.to_be_bytes())?;
            file.write_all(blob)
        };
        let count = tasks.min(MAX_DEFAULT_TASKS) as usize;
        let wanted: BTreeSet<u32> = order(secret, job.task_count()).take(count).collect();
        if let SubmissionInput::Files(input) = job.input() {
            // Reads to the end, so that the time of the next request does not give the sample away.
            for (task, bytes) in (0..job.task_count()).zip(input.read_again()) {
                if wanted.contains(&task) {
                    append(&bytes)?;
                }
            }
        }
        if let Some(files) = job.files() {
            append(&files.list.encode())?;
            let chunks = files.list.chunks().iter().enumerate();
            let others = chunks.filter(|(_, chunk)| known.get(Digest(chunk.sha256)).is_none());
            for chunk in others.map_while(|(at, _)| read_chunk(files, at).ok()) {
                append(&chunk)?;
            }
        }
        Self::read(file, known)
    }

    pub fn read(file: File, known: KnownChunks) -> io::Result<Self> {
        let mut secret = [0; 32];
        file.read_exact_at(&mut secret, 0)?;
        let (mut at, end, mut places) = (32, file.metadata()?.len(), BTreeMap::new());
        // Reading fails if the last blob is cut off.
        while at != end {
            let (mut sha256, mut len) = ([0; 32], [0; 4]);
            file.read_exact_at(&mut sha256, at)?;
            file.read_exact_at(&mut len, at + 32)?;
            let (start, len) = (at + 36, u32::from_be_bytes(len));
            places.insert(Digest(sha256), (start, len));
            at = start + u64::from(len);
        }
        Ok(Self {
            secret,
            file: Arc::new(file),
            places,
            known,
        })
    }

    pub(crate) fn blob(&self, sha256: Digest) -> Option<Vec<u8>> {
        let (start, len) = *self.places.get(&sha256)?;
        let mut bytes = vec![0; len as usize];
        self.file.read_exact_at(&mut bytes, start).ok()?;
        (Digest::of(&bytes) == sha256).then_some(bytes)
    }

    /// The files of the list with this hash, if all are there.
    pub(crate) fn files(&self, sha256: Digest) -> Option<JobFiles> {
        let list = FileList::decode(&self.blob(sha256)?).ok()?;
        let place_of = |sha256| match self.places.get(&sha256) {
            Some((start, _)) => Some(Place::File(*start)),
            None => self.known.get(sha256).cloned().map(Place::Memory),
        };
        let places = list
            .chunks()
            .iter()
            .map(|chunk| place_of(Digest(chunk.sha256)));
        let chunks = KeptChunks {
            file: Arc::clone(&self.file),
            places: places.collect::<Option<_>>()?,
        };
        Some(JobFiles {
            list: Arc::new(list),
            chunks: Arc::new(chunks),
        })
    }
}

#[derive(Debug)]
struct KeptChunks {
    file: Arc<File>,
    places: Vec<Place>,
}

#[derive(Debug)]
enum Place {
    /// From this offset on.
    File(u64),
    Memory(Bytes),
}

impl ChunkReader for KeptChunks {
    fn read(&self, chunk: usize, offset: u32, into: &mut [u8]) -> Result<(), Unreadable> {
        match self.places.get(chunk).ok_or(Unreadable)? {
            Place::File(start) => {
                let read = self.file.read_exact_at(into, start + u64::from(offset));
                read.map_err(|_| Unreadable)
            }
            Place::Memory(bytes) => {
                let start = offset as usize;
                into.copy_from_slice(bytes.get(start..start + into.len()).ok_or(Unreadable)?);
                Ok(())
            }
        }
    }
}
