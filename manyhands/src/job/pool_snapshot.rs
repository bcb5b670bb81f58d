//! Whether the tasks of a pool start from a snapshot that has nothing but the pool's own code.
//!
//! It saves each task a tenth of a second, but each volunteer must download it. So only a job whose
//! first call is quick keeps it. A longer map then has the same files, and can reuse results.

use anyhow::{Context as _, Result};
use python_build::snapshot::SNAPSHOT;
use shared::guest::files::{ChunkReader, FileChunk, FileList, JobFiles, Unreadable, chunk_lengths};
use shared::ids::Digest;
use std::sync::Arc;
use submitter::local_trial::{LocalTrial, blocking};
use submitter::submission::Submission;
use submitter_core::time_estimate::USUAL_FUEL_PER_SECOND;

/// Of a task with one quick call, including its start.
const QUICK_FUEL: u64 = USUAL_FUEL_PER_SECOND / 8;

/// Runs the first call of a pool. Blocks.
pub(super) fn is_first_call_quick(trial: &LocalTrial<'_>) -> bool {
    blocking(trial.run_first_line(QUICK_FUEL)).is_ok_and(|run| run.is_success)
}

/// Gives the job the files that it would have had without a snapshot. Blocks.
pub(super) fn remove(submission: &mut Submission) -> Result<()> {
    if let Some(files) = &mut submission.files {
        *files = without_file(files, SNAPSHOT)?;
        submission.request.common_sha256 = Digest::of(&files.list.encode());
    }
    Ok(())
}

/// Only the chunks next to the removed file change, so no others are hashed again.
fn without_file(files: &JobFiles, path: &str) -> Result<JobFiles> {
    let mut entries = files.list.files().to_vec();
    let Some(index) = entries.iter().position(|entry| entry.path == path) else {
        return Ok(files.clone());
    };

    let gap_at = entries.iter().take(index).map(|entry| entry.len).sum();
    let gap_bytes = entries.remove(index).len;
    let lengths = chunk_lengths(&entries);
    let reader = WithGap {
        old_starts: starts(files.list.chunks().iter().map(|chunk| chunk.len)),
        starts: starts(lengths.iter().copied()),
        old: files.clone(),
        gap_at,
        gap_bytes,
    };

    let mut chunks = Vec::new();
    for (index, len) in lengths.into_iter().enumerate() {
        if let Some(same) = reader.old_chunk(index, len) {
            chunks.push(same);
            continue;
        }
        let mut bytes = vec![0; len as usize];
        let read = reader.read(index, 0, &mut bytes).ok();
        read.context("a file of the job has changed or cannot be read")?;
        let sha256 = Digest::of(&bytes).0;
        chunks.push(FileChunk { sha256, len });
    }

    let list = FileList::new(entries, chunks, files.list.labelled_inputs())?;
    Ok(JobFiles {
        list: Arc::new(list),
        chunks: Arc::new(reader),
    })
}

/// Where chunks with these lengths begin in the joined contents of the files.
fn starts(lengths: impl Iterator<Item = u32>) -> Vec<u64> {
    let mut end = 0;
    let advance = |len| {
        end += u64::from(len);
        end - u64::from(len)
    };
    lengths.map(advance).collect()
}

/// Reads the joined contents of other files, and skips a part of them.
#[derive(Debug)]
struct WithGap {
    old: JobFiles,
    old_starts: Vec<u64>,
    starts: Vec<u64>,
    gap_at: u64,
    gap_bytes: u64,
}

impl WithGap {
    /// The old chunk that has the byte at this place, and the byte's offset there.
    fn find(&self, at: u64) -> Option<(usize, u32)> {
        let at = if at < self.gap_at {
            at
        } else {
            at + self.gap_bytes
        };
        let index = self
            .old_starts
            .partition_point(|start| *start <= at)
            .checked_sub(1)?;
        Some((index, u32::try_from(at - self.old_starts.get(index)?).ok()?))
    }

    /// The old chunk with the same bytes as this one, if any.
    fn old_chunk(&self, index: usize, len: u32) -> Option<FileChunk> {
        let start = *self.starts.get(index)?;
        let (old, offset) = self.find(start)?;
        let chunk = *self.old.list.chunks().get(old)?;
        let spans_gap = start < self.gap_at && self.gap_at < start + u64::from(len);
        (offset == 0 && chunk.len == len && !spans_gap).then_some(chunk)
    }
}

impl ChunkReader for WithGap {
    fn read(&self, chunk: usize, offset: u32, mut into: &mut [u8]) -> Result<(), Unreadable> {
        let mut at = self.starts.get(chunk).ok_or(Unreadable)? + u64::from(offset);
        while !into.is_empty() {
            let (old, offset) = self.find(at).ok_or(Unreadable)?;
            let old_len = self.old.list.chunks().get(old).ok_or(Unreadable)?.len;
            let mut len = u64::from(old_len.saturating_sub(offset));
            if at < self.gap_at {
                len = len.min(self.gap_at - at);
            }

            let len = usize::try_from(len).map_or(0, |len| len.min(into.len()));
            if len == 0 {
                return Err(Unreadable);
            }
            let (now, later) = into.split_at_mut(len);
            self.old.chunks.read(old, offset, now)?;
            at += len as u64;
            into = later;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use submitter::input_files::LocalFiles;

    fn hashed(files: &[(&str, usize)]) -> JobFiles {
        let mut local = LocalFiles::default();
        for (name, len) in files {
            let bytes: Vec<u8> = name.bytes().cycle().take(*len).collect();
            local.add_bytes((*name).to_owned(), bytes.into());
        }
        local.hash(true, |_| {}).unwrap()
    }

    #[test]
    fn files_without_one_equal_those_that_never_had_it() {
        let others = [("ab", 1 << 20), ("bcd", 5), ("xyz", 7), ("za", 1 << 20)];
        let expected = hashed(&others);
        for len in [5, 1 << 20] {
            let all = hashed(&[others.as_slice(), &[("middle", len)]].concat());
            let rest = without_file(&all, "middle").unwrap();
            assert_eq!(rest.list.encode(), expected.list.encode());

            let mut joined = [0; 10];
            rest.chunks.read(1, 2, &mut joined).unwrap();
            assert_eq!(&joined, b"dbcxyzxyzx");
        }
    }
}
