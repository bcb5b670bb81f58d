//! Runs with files, in this process and in others.

use super::processes::{COPY_COMMON, engine};
use super::*;
use shared::guest::files::{FileChunk, FileEntry, FileList, JobFiles};

/// The file `a.data`, in these chunks.
fn files(chunks: &[&str]) -> JobFiles {
    let entry = FileEntry {
        path: "a.data".to_owned(),
        len: chunks.concat().len() as u64,
    };
    let chunks: Vec<Vec<u8>> = chunks.iter().map(|&chunk| chunk.into()).collect();
    let listed = chunks.iter().map(|chunk| FileChunk {
        sha256: Digest::of(chunk).0,
        len: chunk.len().try_into().unwrap(),
    });
    JobFiles {
        list: Arc::new(FileList::new(vec![entry], listed.collect(), false).unwrap()),
        chunks: Arc::new(chunks),
    }
}

#[test]
fn each_run_reads_its_own_files_and_has_no_outcome_if_they_cannot_be_read() {
    let text = COPY_COMMON.replace("common", "a.data");
    let module = rewrite(&wat::parse_str(text).unwrap()).unwrap().module;
    let (one, two) = (files(&["o", "ne"]), files(&["two"]));
    // A process that has read a chunk keeps it, so these are others.
    let lost = JobFiles {
        chunks: Arc::new(Vec::<Vec<u8>>::new()),
        ..files(&["lost"])
    };
    for engine in ENGINES.iter().chain([&engine()]) {
        let program = engine.compile(&module).unwrap();
        for (files, expected) in [
            (Some(&one), Ok("one")),
            (Some(&lost), Err(UnableReason::Fetch)),
            (Some(&one), Ok("one")),
            (Some(&two), Ok("two")),
            (None, Ok("")),
        ] {
            let files = files.cloned();
            let end = match engine.run(&program, RunSpec { files, ..spec() }) {
                RunEnd::Finished { output, .. } => Ok(output),
                RunEnd::Unable(reason) => Err(reason),
            };
            assert_eq!(end, expected.map(Vec::from), "{}", engine.name());
        }
    }
}
