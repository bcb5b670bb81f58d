//! Outputs of votes that are not settled yet: in memory up to a limit, then in one file without a
//! name. The file is gone when the process ends, so nothing has to be cleaned up in the user's
//! folder.

use anyhow::{Context as _, Result};
use platform::files::FileExt as _;
use platform::private_file;
use shared::ids::Digest;
use std::collections::{BTreeMap, HashMap};
use std::fs::File;
use std::path::PathBuf;
use std::sync::Arc;

/// Larger outputs always go to the file, bytes.
const MEMORY_BYTES: usize = 4 << 20;
/// Size limit for all outputs in memory together, bytes.
const MEMORY_BUDGET_BYTES: usize = 64 << 20;

/// Outputs by hash.
#[derive(Debug)]
pub(super) struct Outputs {
    folder: PathBuf,
    kept: HashMap<Digest, OutputLocation>,
    memory_bytes: usize,
    /// Created when the first output does not fit into memory.
    file: Option<Spool>,
}

/// Where an output is stored.
#[derive(Debug, Clone)]
enum OutputLocation {
    Memory(Arc<[u8]>),
    /// At this offset of the file.
    File(u64),
}

/// A file that reuses the space of removed outputs.
#[derive(Debug)]
struct Spool {
    file: File,
    /// Offsets and lengths of the outputs.
    used: BTreeMap<u64, u64>,
}

impl Outputs {
    /// Outputs that do not fit into memory go to a file in `folder`.
    pub(super) fn new(folder: PathBuf) -> Self {
        Self {
            folder,
            kept: HashMap::new(),
            memory_bytes: 0,
            file: None,
        }
    }

    /// Stores an output.
    pub(super) fn keep(&mut self, sha256: Digest, output: Vec<u8>) -> Result<()> {
        if self.kept.contains_key(&sha256) {
            return Ok(());
        }
        let together = self.memory_bytes.saturating_add(output.len());
        let kept = if output.len() <= MEMORY_BYTES && together <= MEMORY_BUDGET_BYTES {
            self.memory_bytes = together;
            OutputLocation::Memory(output.into())
        } else {
            let written = self.write(&output);
            let describe = || format!("cannot keep an output in {}", self.folder.display());
            OutputLocation::File(written.with_context(describe)?)
        };
        self.kept.insert(sha256, kept);
        Ok(())
    }

    fn write(&mut self, output: &[u8]) -> std::io::Result<u64> {
        let spool = match &mut self.file {
            Some(spool) => spool,
            none => none.insert(Spool {
                file: private_file::nameless(&self.folder)?,
                used: BTreeMap::new(),
            }),
        };
        spool.write(output)
    }

    pub(super) fn get(&self, sha256: Digest) -> Result<Arc<[u8]>> {
        match (self.kept.get(&sha256), &self.file) {
            (Some(OutputLocation::Memory(bytes)), _) => Ok(Arc::clone(bytes)),
            (Some(OutputLocation::File(at)), Some(spool)) => {
                let read = spool.read(*at);
                Ok(read.context("cannot read an output that was kept")?.into())
            }
            _ => anyhow::bail!("the output {sha256} is not kept"),
        }
    }

    /// Removes an output.
    pub(super) fn forget(&mut self, sha256: Digest) {
        match (self.kept.remove(&sha256), &mut self.file) {
            (Some(OutputLocation::Memory(bytes)), _) => {
                self.memory_bytes = self.memory_bytes.saturating_sub(bytes.len());
            }
            (Some(OutputLocation::File(at)), Some(spool)) => spool.free(at),
            _ => {}
        }
    }
}

impl Spool {
    /// Writes to the first gap that is large enough.
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<u64> {
        let len = bytes.len() as u64;
        let mut at = 0;
        for (begin, used) in &self.used {
            if begin - at >= len {
                break;
            }
            at = begin + used;
        }
        self.file.write_all_at(bytes, at)?;
        self.used.insert(at, len);
        Ok(at)
    }

    fn read(&self, at: u64) -> std::io::Result<Vec<u8>> {
        let len = self.used.get(&at).copied().unwrap_or_default();
        let mut bytes = vec![0; usize::try_from(len).unwrap_or_default()];
        self.file.read_exact_at(&mut bytes, at)?;
        Ok(bytes)
    }

    /// Frees the space of an output. Shortens the file if nothing is stored behind it.
    fn free(&mut self, at: u64) {
        self.used.remove(&at);
        let end = self.used.last_key_value().map_or(0, |(at, len)| at + len);
        if let Err(error) = self.file.set_len(end) {
            tracing::warn!(%error, "cannot shorten the file of kept outputs");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn large(byte: u8, more: usize) -> Vec<u8> {
        vec![byte; MEMORY_BYTES + more]
    }

    #[test]
    fn a_large_output_goes_to_a_file_and_comes_back_until_it_is_forgotten() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().to_owned();
        let mut outputs = Outputs::new(folder.clone());
        let all = [vec![1; 10], large(2, 1), large(3, 5)];
        for output in &all {
            outputs.keep(Digest::of(output), output.clone()).unwrap();
        }
        for output in &all {
            let found = outputs.get(Digest::of(output)).unwrap();
            assert_eq!(found.as_ref(), output.as_slice());
        }
        assert_eq!(outputs.memory_bytes, 10);
        for output in &all {
            outputs.forget(Digest::of(output));
            assert!(outputs.get(Digest::of(output)).is_err());
        }
        let len = outputs
            .file
            .as_ref()
            .unwrap()
            .file
            .metadata()
            .unwrap()
            .len();
        assert_eq!((len, outputs.memory_bytes), (0, 0));
        std::fs::remove_dir(folder).expect("nothing is left in it");
    }

    #[test]
    fn the_room_of_a_forgotten_output_is_used_again() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().to_owned();
        let mut outputs = Outputs::new(folder.clone());
        let all = [large(1, 9), large(2, 1), large(3, 5), large(4, 7)];
        for output in &all[..2] {
            outputs.keep(Digest::of(output), output.clone()).unwrap();
        }
        outputs.forget(Digest::of(&all[0]));
        for output in &all[2..] {
            outputs.keep(Digest::of(output), output.clone()).unwrap();
        }
        let used: Vec<u64> = outputs
            .file
            .as_ref()
            .unwrap()
            .used
            .keys()
            .copied()
            .collect();
        let end = (all[0].len() + all[1].len()) as u64;
        assert_eq!(used, [0, all[0].len() as u64, end]);
        for output in &all[1..] {
            let found = outputs.get(Digest::of(output)).unwrap();
            assert_eq!(found.as_ref(), output.as_slice());
        }
        std::fs::remove_dir(folder).unwrap();
    }
}
