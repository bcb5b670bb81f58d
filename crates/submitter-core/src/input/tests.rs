//! Tests with files as systems and tools write them, compared with the bytes that tasks must read.

mod tables;
mod untidy;

use super::encoding::{Encoding, WideDecoder};
use super::line_ends::LineEnds;
use super::*;
use proptest::prelude::*;

/// Two members, `one\ntwo\n` and `three\n`, as the tools of these names write them. Between them
/// may be zeros, or a frame that must be skipped.
const PACKED: [(Packing, &str); 4] = [
    (
        Packing::Gzip,
        "1f8b0800000000000003cbcf4be52a29cfe70200e60bba12080000001f8b08000000000000032bc9284a4de50200d8c546ff \
         06000000",
    ),
    (
        Packing::Zstd,
        "28b52ffd24084100006f6e650a74776f0ae6a60e40502a4d1803000000aabbcc28b52ffd240631000074687265650ad706fd \
         28",
    ),
    (
        Packing::Xz,
        "fd377a585a000004e6d6b4460200210116000000742fe5a30100076f6e650a74776f0a0051ab9eaf5775704900012008bb19 \
         d9bb1fb6f37d010000000004595a0000000000000000fd377a585a0000016922de36020021010c0000008f98419c01000574 \
         687265650a000000d8c546ff00011a06c5eac8799042990d010000000001595a",
    ),
    (
        Packing::Bzip2,
        "425a6839314159265359a7142b77000002c180001002018480200021800c0238f51b8bb9229c2848538a15bb80425a683931 \
         415926535901c7336a000002c18000100240140020002183419a08b01c5dc914e14240071ccda8",
    ),
];

fn bytes(hex: &str) -> Vec<u8> {
    let digits: Vec<_> = hex
        .chars()
        .filter(|digit| *digit != ' ')
        .map(|digit| digit.to_digit(16).unwrap())
        .collect();
    let pairs = digits.chunks(2);
    pairs
        .map(|pair| u8::try_from(pair[0] * 16 + pair[1]).unwrap())
        .collect()
}

/// Returns the bytes in parts of these lengths, repeated.
struct InParts<'a> {
    rest: &'a [u8],
    lengths: std::iter::Cycle<std::vec::IntoIter<usize>>,
}

impl Read for InParts<'_> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let len = self
            .lengths
            .next()
            .unwrap()
            .min(out.len())
            .min(self.rest.len());
        let (now, rest) = self.rest.split_at(len);
        out[..len].copy_from_slice(now);
        self.rest = rest;
        Ok(len)
    }
}

/// The chunks of the files, joined by `|`, and the notes.
fn cut(split: &str, files: &[&[u8]]) -> Result<(String, Vec<String>), InputProblem> {
    let mut cutter = InputCutter::new(&split.parse().unwrap(), 1 << 20)?;
    let mut chunks = Vec::new();
    for (file, name) in files.iter().zip('a'..) {
        let source = InParts {
            rest: file,
            lengths: vec![1, 7, 100_000].into_iter().cycle(),
        };
        cutter.open(&name.to_string(), source)?;
        while cutter.read_on(|chunk| chunks.push(chunk))? {}
    }
    let notes = cutter.notes().lines();
    cutter.finish()?;
    Ok((
        String::from_utf8_lossy(&chunks.join(&b'|')).into_owned(),
        notes,
    ))
}

fn text_of(split: &str, file: &[u8]) -> String {
    cut(split, &[file]).unwrap().0
}

fn problem(split: &str, file: &[u8]) -> String {
    cut(split, &[file]).unwrap_err().to_string()
}

fn utf16(text: &str, order: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(order).collect()
}

#[test]
fn text_becomes_utf8_with_line_feeds_whatever_the_system_saved() {
    let text = "café 众手 😀\r\nzwei\r\n";
    let marked = format!("\u{feff}{text}");
    let utf32: Vec<u8> = marked
        .chars()
        .flat_map(|char| u32::from(char).to_le_bytes())
        .collect();
    for file in [
        text.as_bytes().to_vec(),
        marked.clone().into_bytes(),
        utf16(&marked, u16::to_le_bytes),
        utf16(&marked, u16::to_be_bytes),
        utf16(text, u16::to_le_bytes),
        utf16(text, u16::to_be_bytes),
        utf32,
        text.replace("\r\n", "\r").into_bytes(),
    ] {
        assert_eq!(
            text_of("lines:99", &file),
            "café 众手 😀\nzwei\n",
            "{file:x?}"
        );
    }
}

#[test]
fn plain_text_stays_byte_for_byte_and_nothing_is_said() {
    for text in ["", "a\nb", "é\n\n", "10 %\r20 %\rdone\nnext\n"] {
        let found = cut("lines:9999", &[text.as_bytes(), b"x"]).unwrap();
        let expected = if text.is_empty() {
            "x".into()
        } else {
            format!("{text}|x")
        };
        assert_eq!(found, (expected, Vec::new()));
    }
}

#[test]
fn every_member_of_a_compressed_file_is_read() {
    for (packing, hex) in PACKED {
        let file = bytes(hex);
        let (text, notes) = cut("lines:99", &[&file]).unwrap();
        assert_eq!(text, "one\ntwo\nthree\n", "{packing}");
        assert_eq!(notes, [format!("Input: unpacked ({packing}): a")]);
    }
}

#[test]
fn a_compressed_file_that_is_cut_off_or_damaged_is_refused() {
    for (packing, hex) in PACKED {
        let file = bytes(hex);
        for len in [12, file.len() / 3, file.len() - 1] {
            let words = problem("lines:99", &file[..len]);
            assert!(
                words.starts_with(&format!("it is compressed ({packing})")),
                "{len}: {words}"
            );
        }
        let mut damaged = file.clone();
        // This byte is in the checksum of the last member, or close to it.
        let at = file.len() - if packing == Packing::Xz { 30 } else { 5 };
        damaged[at] ^= 0x10;
        assert!(cut("lines:99", &[&damaged]).is_err(), "{packing}");
    }
}

#[test]
fn other_splits_get_the_bytes_as_they_are_and_a_warning() {
    let gzip = bytes(PACKED[0].1);
    let wide = utf16("\u{feff}ab\r\n", u16::to_le_bytes);
    for split in ["files", "bytes:9999", "records:xyz:9999"] {
        let mut cutter = InputCutter::new(&split.parse().unwrap(), 1 << 20).unwrap();
        let mut chunks = Vec::new();
        for file in [&gzip, &wide] {
            cutter.open("f", &file[..]).unwrap();
            while cutter.read_on(|chunk| chunks.push(chunk)).unwrap() {}
        }
        assert_eq!(chunks, [&gzip[..], &wide], "{split}");
        let notes = cutter.notes().lines();
        assert!(
            notes[0].starts_with("Warning: compressed (gzip), and passed to programs unchanged: f")
        );
        assert!(notes[1].starts_with("Warning: UTF-16, and passed to programs unchanged: f"));
    }
}

#[test]
fn csv_and_fasta_keep_their_line_ends_and_lose_what_is_no_content() {
    assert_eq!(
        text_of("csv:9", "\u{feff}a;b\r\n1;2\r\n3;4\r\n".as_bytes()),
        "a;b\r\n1;2\r\n|a;b\r\n3;4\r\n"
    );
    assert_eq!(text_of("csv:9", b"a,b\r1,2\r3,4"), "a,b\n1,2\n|a,b\n3,4");
    assert_eq!(
        text_of("csv:9", b"sep=;\r\n\r\n;;\r\na;b\r\n;\r\n"),
        "a;b\r\n;\r\n"
    );
    let (text, notes) = cut("fasta:99", &["\u{feff}>a\r\n;x\r\nACGT\r\n".as_bytes()]).unwrap();
    assert_eq!(text, ">a\r\nACGT\r\n");
    assert_eq!(
        notes,
        ["Input: byte-order mark removed: a; comment lines (;) left out: a"]
    );
    let (_, notes) = cut("fasta:99", &[b">a\nAC\nGT:A\n"]).unwrap();
    assert!(
        notes[0].contains("characters other than letters, *, - and .: a (line 3)"),
        "{notes:?}"
    );
}

#[test]
fn files_that_are_no_text_are_refused_with_a_way_out() {
    let mut tar = vec![0; 512];
    tar[257..262].copy_from_slice(b"ustar");
    for (file, what) in [
        (
            &b"PK\x03\x04rest"[..],
            "a ZIP archive or an office document",
        ),
        (b"%PDF-1.7\n", "a PDF document"),
        (&tar, "a tar archive"),
        (br"{\rtf1 text}", "rich text"),
    ] {
        for split in ["lines:9", "csv:9", "fasta:9"] {
            let words = problem(split, file);
            assert!(words.starts_with(&format!("it is {what}")), "{words}");
        }
        assert!(cut("files", &[file]).is_ok());
    }
}

#[test]
fn text_in_a_legacy_encoding_is_refused_and_binary_data_is_never_converted() {
    assert_eq!(
        problem("lines:99", b"one\r\ncaf\xe9\r\n"),
        "line 2 is not UTF-8. It may be Windows-1252: to convert it, add --encoding windows-1252. \
         To pass its bytes on, add --encoding unchanged"
    );
    assert!(problem("lines:99", b"\xff\xfea\0\0\xd8").contains("no characters"));
    let data = b"\0\x01\r\n\xff\0\r\nx";
    let mut cutter = InputCutter::new(&"lines:99".parse().unwrap(), 99).unwrap();
    cutter.open("data", &data[..]).unwrap();
    let mut chunks = Vec::new();
    while cutter.read_on(|chunk| chunks.push(chunk)).unwrap() {}
    assert_eq!(chunks, [data]);
    assert!(cutter.notes().lines()[0].contains("contains NUL bytes"));
}

/// 4 MiB of text in a few KiB. Chunks are emitted while the file is unpacked.
#[test]
fn a_small_file_that_unpacks_to_a_large_one_is_never_held_whole() {
    let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::best());
    let line = format!("{}\n", "x".repeat(1023));
    io::Write::write_all(&mut packed, line.repeat(4096).as_bytes()).unwrap();
    let packed = packed.finish().unwrap();
    let mut cutter = InputCutter::new(&"lines:64KiB".parse().unwrap(), 1 << 20).unwrap();
    cutter.open("a", &packed[..]).unwrap();
    let (mut at_once, mut tasks) = (0, 0);
    loop {
        let mut now = 0;
        let has_more = cutter.read_on(|_| now += 1).unwrap();
        at_once = at_once.max(now);
        tasks += now;
        if !has_more {
            break;
        }
    }
    assert_eq!((tasks, at_once), (64, 4));
}

#[test]
fn files_that_systems_and_tools_keep_are_known() {
    for name in [
        ".DS_Store",
        "._one.txt",
        "Thumbs.db",
        "desktop.ini",
        "Desktop.ini",
        ".git",
        "__MACOSX",
        "$RECYCLE.BIN",
        "~$report.txt",
        ".notes.txt.swp",
    ] {
        assert!(is_system_file(name), "{name}");
    }
    for name in [
        "one.txt",
        ".notes",
        ".env",
        "git",
        "_one",
        "thumbs.db.txt",
        "",
    ] {
        assert!(!is_system_file(name), "{name}");
    }
}

#[test]
fn many_files_are_counted_in_one_line() {
    let mut notes = InputNotes::default();
    for name in ["a", "b", "c", "d", "e"] {
        notes.add(Remark::CrLfReplaced, name);
    }
    notes.add(Remark::SystemFile, "x");
    assert_eq!(
        notes.lines(),
        ["Input: CR LF line endings converted to LF: a, b, c and 2 more; system files left out: x"]
    );
}

proptest! {
    #[test]
    fn wide_text_and_line_ends_survive_every_cut(
        text in "(a|é|众|😀|\r\n|\n){0,40}", lengths in prop::collection::vec(1usize..9, 1..5), big in any::<bool>(),
    ) {
        let order = if big { u16::to_be_bytes } else { u16::to_le_bytes };
        let file = utf16(&format!("\u{feff}{text}\n"), order);
        let mut decoder = WideDecoder::new(Encoding::of(&file).0).unwrap();
        let mut line_ends = LineEnds::new(true);
        line_ends.convert(&mut b"\n".to_vec(), false);
        let (mut rest, mut found) = (&file[2..], Vec::new());
        let mut lengths = lengths.into_iter().cycle();
        while !rest.is_empty() {
            let (now, later) = rest.split_at(lengths.next().unwrap().min(rest.len()));
            let mut piece = now.to_vec();
            decoder.decode(&mut piece, later.is_empty());
            line_ends.convert(&mut piece, later.is_empty());
            found.extend(piece);
            rest = later;
        }
        prop_assert_eq!(String::from_utf8(found).unwrap(), format!("{text}\n").replace("\r\n", "\n"));
        prop_assert!(!decoder.is_damaged());
    }

    /// Tests every decoder: no file makes it panic or loop without end.
    #[test]
    fn no_file_makes_it_panic(
        kind in 0..5_usize, changes in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>()), 1..5),
        split in prop::sample::select(vec!["lines:9", "csv:9", "fasta:9:overlap=2", "files"]),
    ) {
        let mut file = match PACKED.get(kind) {
            Some((_, hex)) => bytes(hex),
            None => "\u{feff}>a;b\r\n;\r1,2\r\nACGT".as_bytes().to_vec(),
        };
        for (at, byte) in changes {
            let at = at.index(file.len());
            file[at] = byte;
        }
        let _ = cut(split, &[&file]);
    }
}

#[test]
fn json_is_never_read_as_a_table() {
    let long = format!("{{\"a\":\"{}\"}}\n", "x".repeat(PIECE_BYTES));
    for json in [
        "{\"a\":1,\"b\":2}\r\n\r\n{\"a\":3,\"b\":4}\r\n",
        "\u{feff}{\"a\":NaN}\n{\"a\":1}",
        "[\"a\",1]\n[\"b\",2]\n",
        "[\n  {\"a\": 1, \"b\": 2}\n]\n",
        "{\"a\":1,\"b\":2}\nskipped\n",
        &long,
    ] {
        assert!(problem("csv:99", json.as_bytes()).contains("JSON Lines"));
    }
    for table in ["[a],[b]\n1,2\n", "[1],[2]\n1,2\n", "[1]\n2\n", "a\n{}\n"] {
        assert_eq!(text_of("csv:99", table.as_bytes()), table);
    }
}

#[test]
fn json_lines_of_plain_values_are_told_from_a_table_by_their_name() {
    for (name, is_json) in [
        ("k.jsonl", true),
        ("k.NDJSON", true),
        ("k.csv", false),
        ("k.jsonl.csv", false),
        ("jsonl", false),
    ] {
        let mut cutter = InputCutter::new(&"csv:99".parse().unwrap(), 99).unwrap();
        let opened = cutter.open(name, &b"\"x\"\n\"y\"\n"[..]);
        let read = opened.and_then(|()| cutter.read_on(drop));
        assert_eq!(matches!(read, Err(InputProblem::Json)), is_json, "{name}");
    }
}

#[test]
fn a_json_array_is_told_from_json_lines() {
    for (text, is_array) in [
        ("[\n {\"a\": 1}\n]\n", true),
        ("[{\"a\":1},{\"a\":2}]", true),
        ("[{\"a\":1}]\n[{\"a\":2}]\n", false),
        ("[1,2]\n", false),
        ("[12:00] up\n[12:01] down\n", false),
    ] {
        let (_, notes) = cut("lines:99", &[text.as_bytes()]).unwrap();
        assert_eq!(
            notes.concat().contains("one JSON array"),
            is_array,
            "{text}"
        );
    }
}

#[test]
fn a_named_header_row_replaces_the_guess() {
    let file = "\"Rain,\nall\",\n,\nplace,7\nUlm,1\n";
    let read = |row| -> Result<_, InputProblem> {
        let cutter = InputCutter::new(&"csv:99".parse().unwrap(), 99)?;
        let mut cutter = cutter.with_options(ReadOptions {
            header_row: Some(row),
            ..ReadOptions::default()
        });
        cutter.open("a", file.as_bytes())?;
        let mut task = Vec::new();
        while cutter.read_on(|chunk| task = chunk)? {}
        Ok((task, cutter.take_places()[0].lines_above))
    };
    assert_eq!(read(1).unwrap(), (file.into(), 0));
    assert_eq!(read(3).unwrap(), ("place,7\nUlm,1\n".into(), 3));
    for row in [2, 5, u32::MAX] {
        assert!(matches!(read(row), Err(InputProblem::NoHeader(_))), "{row}");
    }
}
