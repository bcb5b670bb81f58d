//! Chunks are found in the files that they were written to, also after an interruption.

use super::CutFile;
use super::chunk_files::{ChunkFiles, Files, Record};
use super::spares::Spares;
use super::version_writer::VersionWriter;
use crate::input_files::InputFiles;
use crate::submission::Progress;
use shared::ids::Digest;
use shared::job::leaf::Leaf;
use shared::job::split::{SplitSpec, Splitter};
use shared::source::assembly::Assembly;
use std::collections::BTreeSet;
use std::fs::{self, OpenOptions};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tempfile::TempDir;

/// A version that is cut from these files.
struct Version {
    split: SplitSpec,
    chunks: Vec<Vec<u8>>,
}

impl Version {
    fn cut(split: &str, files: &[&str]) -> Self {
        let split: SplitSpec = split.parse().unwrap();
        let mut splitter = Splitter::new(&split, 1000).unwrap();
        let mut chunks = Vec::new();
        for file in files {
            splitter
                .push(file.as_bytes(), |chunk| chunks.push(chunk))
                .unwrap();
            splitter.end_file(|chunk| chunks.push(chunk)).unwrap();
        }
        Self { split, chunks }
    }

    fn leaves(&self) -> Vec<Leaf> {
        let leaf = |chunk: &Vec<u8>| Leaf::Chunk {
            sha256: Digest::of(chunk),
            len: chunk.len() as u64,
        };
        self.chunks.iter().map(leaf).collect()
    }

    fn files(&self, scratch: &TempDir) -> Files {
        Files::of_version(scratch.path(), Assembly::new(&self.split).is_some())
    }

    fn writer(&self, scratch: &TempDir) -> VersionWriter {
        let list = scratch.path().join("list");
        let assembly = Assembly::new(&self.split);
        VersionWriter::open(self.files(scratch), &list, assembly, &self.leaves()).unwrap()
    }

    /// Writes the chunks that are not there yet, until `end`.
    fn write(&self, scratch: &TempDir, end: usize) {
        let mut writer = self.writer(scratch);
        for chunk in &self.chunks[writer.written()..end] {
            writer.append(Digest::of(chunk), chunk).unwrap();
        }
        writer.finish().unwrap();
    }

    /// Writes all chunks, and returns their records.
    fn write_all(&self, scratch: &TempDir) -> Vec<Record> {
        self.write(scratch, self.chunks.len());
        Record::read_all(&fs::read(scratch.path().join("list")).unwrap()).collect()
    }

    /// The spares for a version that needs all these chunks.
    fn spares(&self, scratch: &TempDir) -> Spares {
        let wanted: BTreeSet<Digest> = self.chunks.iter().map(|chunk| Digest::of(chunk)).collect();
        Spares::open(scratch.path().join("spares"), wanted).unwrap()
    }

    /// Fails unless each chunk is a spare, and the files are gone.
    fn check_spares(&self, scratch: &TempDir, spares: &Spares) {
        for (number, chunk) in (0..).zip(&self.chunks) {
            assert_eq!(spares.read(Digest::of(chunk)).as_ref(), Some(chunk));
            assert!(!self.files(scratch).path(number).exists());
        }
    }

    /// Fails unless each chunk is found by its hash.
    fn check(&self, scratch: &TempDir) {
        let list = fs::read(scratch.path().join("list")).unwrap();
        let found = ChunkFiles::new(self.files(scratch), Record::read_all(&list));
        for chunk in &self.chunks {
            assert_eq!(found.read(Digest::of(chunk)).as_ref(), Some(chunk));
        }
        assert_eq!(found.read(Digest::of(b"other")), None);
    }
}

fn versions() -> [Version; 5] {
    [
        Version::cut("lines:4", &["a\nb\nc", "d\ne\nf\n"]),
        Version::cut("csv:8", &["id\n1\n2\n3", "id\n4\n5\n6\n", "n\n7\n8\n9\n"]),
        Version::cut("records:;:3", &["a;b;c;d", "e;f"]),
        Version::cut("fasta:6", &[">a\nACGT\n>b\nAC\n"]),
        Version::cut("files", &["one", "two", "three"]),
    ]
}

#[test]
fn every_chunk_is_found_where_it_was_written() {
    for version in versions() {
        let scratch = tempfile::tempdir().unwrap();
        version.write(&scratch, version.chunks.len());
        version.check(&scratch);
    }
}

#[test]
fn writing_goes_on_after_the_last_whole_chunk() {
    for version in versions() {
        let whole = tempfile::tempdir().unwrap();
        version.write(&whole, version.chunks.len());
        for end in 1..version.chunks.len() {
            let scratch = tempfile::tempdir().unwrap();
            version.write(&scratch, end);
            // The process was killed while it wrote the next chunk and its record.
            let next = version.files(&scratch).path(u32::try_from(end).unwrap());
            for torn in [next, scratch.path().join("list")] {
                let mut options = OpenOptions::new();
                let mut file = options.append(true).create(true).open(torn).unwrap();
                std::io::Write::write_all(&mut file, b"torn").unwrap();
            }
            assert_eq!(version.writer(&scratch).written(), end);
            version.write(&scratch, version.chunks.len());
            version.check(&scratch);
            for chunk in 0..u32::try_from(version.chunks.len()).unwrap() {
                let written = fs::read(version.files(&scratch).path(chunk)).unwrap();
                let expected = fs::read(version.files(&whole).path(chunk)).unwrap();
                assert_eq!(written, expected);
            }
        }
    }
}

#[test]
fn a_chunk_that_has_changed_is_not_taken() {
    let version = Version::cut("lines:4", &["a\nb\nc\nd\n"]);
    let scratch = tempfile::tempdir().unwrap();
    version.write(&scratch, 2);
    fs::write(version.files(&scratch).path(0), "a\nx\nc\nd\n").unwrap();
    assert_eq!(version.writer(&scratch).written(), 0);
}

#[test]
fn a_file_with_other_or_more_bytes_counts_as_changed() {
    for version in versions() {
        let scratch = tempfile::tempdir().unwrap();
        let (records, files) = (version.write_all(&scratch), version.files(&scratch));
        let all = files.unchanged(&records);
        assert_eq!(all.first(), Some(&0));
        let bytes = fs::read(files.path(0)).unwrap();
        for changed in [[&bytes[..], b"#"].concat(), [b"#", &bytes[1..]].concat()] {
            fs::write(files.path(0), changed).unwrap();
            assert_eq!(files.unchanged(&records), all[1..]);
        }
    }
}

#[test]
fn a_version_becomes_spares_and_a_hard_link_keeps_its_bytes() {
    for version in versions() {
        let scratch = tempfile::tempdir().unwrap();
        let (records, files) = (version.write_all(&scratch), version.files(&scratch));
        let link = scratch.path().join("link");
        fs::hard_link(files.path(0), &link).unwrap();
        let before = fs::read(&link).unwrap();
        let mut spares = version.spares(&scratch);
        spares.take_apart(&files, &records).unwrap();
        version.check_spares(&scratch, &spares);
        assert_eq!(fs::read(&link).unwrap(), before);
    }
}

#[test]
fn taking_a_file_apart_needs_no_more_room_and_goes_on_after_any_chunk() {
    for version in &versions()[..3] {
        let scratch = tempfile::tempdir().unwrap();
        let records = version.write_all(&scratch);
        let most = version
            .chunks
            .iter()
            .map(|chunk| chunk.len() + 1)
            .sum::<usize>();
        let (data, mut spares) = (scratch.path().join("data"), version.spares(&scratch));
        let from_the_end = records.iter().rev().copied().inspect(|_| {
            // This copy is what a kill at this moment leaves.
            let killed = tempfile::tempdir().unwrap();
            fs::create_dir(killed.path().join("spares")).unwrap();
            let mut size = fs::copy(&data, killed.path().join("data")).unwrap();
            for spare in fs::read_dir(scratch.path().join("spares")).unwrap() {
                let spare = spare.unwrap();
                let copy = killed.path().join("spares").join(spare.file_name());
                size += fs::copy(spare.path(), copy).unwrap();
            }
            assert!(size <= most as u64, "{size} of {most}");
            let mut resumed = version.spares(&killed);
            resumed
                .take_apart(&version.files(&killed), &records)
                .unwrap();
            version.check_spares(&killed, &resumed);
        });
        spares.take_joined_apart(&data, from_the_end).unwrap();
        version.check_spares(&scratch, &spares);
    }
}

/// Counts the bytes that are read.
#[derive(Default)]
struct ReadBytes(AtomicU64);

impl Progress for ReadBytes {
    fn hashed(&self, bytes: u64) {
        self.0.fetch_add(bytes, Ordering::Relaxed);
    }

    fn to_upload(&self, _bytes: u64) {}

    fn uploaded(&self, _bytes: u64) {}
}

#[tokio::test]
async fn a_file_is_read_once_to_know_its_chunks_and_where_they_are() {
    let text = "id\n1\n2\n3\n4\n";
    let version = Version::cut("csv:8", &[text]);
    let scratch = tempfile::tempdir().unwrap();
    let path = scratch.path().join("table");
    fs::write(&path, text).unwrap();
    let split = version.split.clone();
    let files = InputFiles::open(std::slice::from_ref(&path), split, 1000).unwrap();
    let assembly = Assembly::new(&version.split).unwrap();
    let read = Arc::new(ReadBytes::default());
    let progress = Arc::clone(&read) as Arc<dyn Progress>;
    let cutting = CutFile::read(&path, Arc::new(files), assembly, progress);
    let (leaves, file) = cutting.await.unwrap();
    assert_eq!(leaves, version.leaves());
    for chunk in &version.chunks {
        assert_eq!(file.chunks.read(Digest::of(chunk)).as_ref(), Some(chunk));
    }
    assert_eq!(read.0.load(Ordering::Relaxed), text.len() as u64);
}
