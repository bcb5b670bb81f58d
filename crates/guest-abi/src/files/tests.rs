use super::*;
use std::collections::BTreeSet;

fn entry(path: &str, len: u64) -> FileEntry {
    FileEntry {
        path: path.into(),
        len,
    }
}

fn chunk(len: u32) -> FileChunk {
    FileChunk {
        sha256: [0xcc; 32],
        len,
    }
}

fn label() -> TaskLabel {
    TaskLabel {
        name: "a".into(),
        parameters: vec![("n".into(), "7".into())],
    }
}

/// The bytes of a test vector in GUEST.md: its label, then hex.
fn vector(label: &str, hex: &str) -> Vec<u8> {
    let hex = hex.replace(' ', "");
    let bytes = (0..hex.len())
        .step_by(2)
        .map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap());
    label.bytes().chain(bytes).collect()
}

const LABEL_HEX: &str = "00000001 61 00000001 00000001 6e 00000001 37";

#[test]
fn a_list_has_one_encoding() {
    let list = FileList::new(vec![entry("d/x", 5)], vec![chunk(5)], true).unwrap();
    let hash = "cc".repeat(32);
    let hex = format!("01 00000001 00000003 642f78 0000000000000005 00000001 {hash} 00000005");
    let bytes = vector("manyhands/file/1", &hex);
    assert_eq!(list.encode(), bytes);
    assert_eq!(FileList::decode(&bytes), Ok(list));
    assert!(FileList::decode(&[&bytes[..], &[0]].concat()).is_err());
    for at in 0..bytes.len() {
        assert!(FileList::decode(&bytes[..at]).is_err());
        let mut changed = bytes.clone();
        changed[at] ^= 0x42;
        assert!(
            FileList::decode(&changed)
                .ok()
                .is_none_or(|list| list.encode() == changed)
        );
    }
}

#[test]
fn an_input_is_its_label_and_its_data() {
    let bytes = vector("manyhands/inpt/1", &format!("{LABEL_HEX} 6869"));
    assert_eq!(label().wrap(b"hi"), bytes);
    assert_eq!(TaskLabel::split(&bytes), Ok((label(), &b"hi"[..])));
}

#[test]
fn an_output_has_one_encoding() {
    let output = TaskOutput {
        label: label(),
        stdout: b"hi",
        files: vec![("x", b"y")],
    };
    let hex = format!("{LABEL_HEX} 00000002 6869 00000001 00000001 78 00000001 79");
    let bytes = vector("manyhands/outp/1", &hex);
    assert_eq!(output.encode(), bytes);
    assert_eq!(TaskOutput::decode(&bytes), Ok(output));
    for (stdout, is_plain) in [(&b"hi"[..], true), (&bytes, false)] {
        let output = TaskOutput {
            stdout,
            ..TaskOutput::default()
        };
        assert_eq!(output.encode() == stdout, is_plain);
        assert_eq!(TaskOutput::decode(&output.encode()), Ok(output.clone()));
    }
    assert!(TaskOutput::decode(&vector("manyhands/outp/1", &"00".repeat(16))).is_err());
}

#[test]
fn paths_that_are_no_tree_below_one_folder_are_refused() {
    let (long, deep) = ("n".repeat(256), "n/".repeat(512) + "n");
    for paths in [
        "",
        "/a",
        "a/",
        "a//b",
        "./a",
        "a/../b",
        "a\\b",
        "a\nb",
        &long,
        &deep,
        "a a",
        "b a",
        "a a.b a/b",
    ] {
        let entries: Vec<_> = paths.split(' ').map(|path| entry(path, 0)).collect();
        assert!(FileList::check_files(&entries).is_err(), "{paths}");
        let files = paths.split(' ').map(|path| (path, &[][..])).collect();
        let output = TaskOutput {
            files,
            ..TaskOutput::default()
        };
        assert!(TaskOutput::decode(&output.encode()).is_err(), "{paths}");
    }
    for (path, is_allowed) in [
        ("out/a", false),
        ("tmp", false),
        ("tmp/a", true),
        ("outer/..数 据", true),
    ] {
        assert_eq!(
            FileList::check_files(&[entry(path, 0)]).is_ok(),
            is_allowed,
            "{path}"
        );
    }
}

#[test]
fn a_list_keeps_its_limits() {
    let many = |count, below| {
        let files: Vec<_> = (0..count)
            .map(|n| entry(&format!("{n:05}{below}"), 0))
            .collect();
        FileList::check_files(&files)
    };
    assert_eq!(many(MAX_FILES, "/a"), Ok(0));
    assert_eq!(many(MAX_FILES + 1, ""), Err(FilesError::TooManyFiles));
    assert_eq!(many(MAX_FILES, "/a/b"), Err(FilesError::TooManyFolders));
    let huge = [entry("a", u64::MAX), entry("b", 1)];
    assert_eq!(FileList::check_files(&huge), Err(FilesError::TooLarge));
    let len = MAX_CHUNK_BYTES + 1;
    for chunks in [
        vec![chunk(len)],
        vec![chunk(1)],
        vec![chunk(len - 1), chunk(0), chunk(1)],
    ] {
        let list = FileList::new(vec![entry("a", len.into())], chunks, false);
        assert_eq!(list, Err(FilesError::Chunks));
    }
}

#[test]
fn large_files_and_the_common_file_have_chunks_of_their_own() {
    let files = [
        entry("a", 1),
        entry("b", 2),
        entry("common", 4),
        entry("d", 5),
        entry("e", 9 << 20),
        entry("f", 0),
    ];
    assert_eq!(chunk_lengths(&files), [3, 4, 5, 4 << 20, 4 << 20, 1 << 20]);
}

#[test]
fn a_removed_file_moves_few_cuts() {
    let files: Vec<_> = (0..2000)
        .map(|n| entry(&format!("{n:04}"), 50_000 + n))
        .collect();
    let lengths = |files| BTreeSet::from_iter(chunk_lengths(files));
    let (before, after) = (lengths(&files[..]), lengths(&files[1..]));
    assert!(before.len() > 50 && before.last() <= Some(&MAX_CHUNK_BYTES));
    assert!(after.difference(&before).count() <= 2);
}
