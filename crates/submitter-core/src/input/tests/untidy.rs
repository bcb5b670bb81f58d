//! Files that are easily misread, and the places of their lines.

use super::*;

#[test]
fn a_stray_nul_does_not_make_a_text_utf16() {
    let western = b"the caf\xe9 is open all day\n";
    let gbk = b"\xbc\xcb\xb8\xf1,\xca\xfd\n".repeat(200);
    for line in [&b"pump ALARM\n"[..], "温度 ok\n".as_bytes(), western, &gbk] {
        for at in [0, line.len() - 2, line.len() - 1, line.len()] {
            let mut file = [line, line, b"!"].concat();
            file.insert(at, 0);
            assert_eq!(Encoding::of(&file).0, Encoding::Utf8, "{at} {line:x?}");
        }
    }
    assert_eq!(Encoding::of(b"a.c\0b.c\0c.c\0").0, Encoding::Utf8);
    for text in ["a\n", "众人拾柴火焰高。\n", "много рук\n", "人手が多い\n"] {
        for order in [u16::to_le_bytes, u16::to_be_bytes] {
            assert_eq!(text_of("lines:99", &utf16(text, order)), text);
        }
    }
}

#[test]
fn xz_with_any_check_or_filter_and_padded_gzip_are_read() {
    // Written by xz with `-C sha256`, with `--delta --lzma2` and with `--x86 --lzma2`.
    for hex in [
        "fd377a585a00000ae1fb0ca10200210116000000742fe5a30100076f6e650a74776f0a00c3f9c8c283a2b1f2 \
         f1896f27a01cbe3cddc0c9d93f752e4639035a0f5b36f6e800013808e281c239189b4b9a01000000000a595a",
        "fd377a585a000004e6d6b44602010301002101167920c4ee0100076ffff7a56a03f89b0051ab9eaf57757049 \
         00012008bb19d9bb1fb6f37d010000000004595a",
        "fd377a585a000004e6d6b44602010400210116000d86351f0100076f6e650a74776f0a0051ab9eaf57757049 \
         00012008bb19d9bb1fb6f37d010000000004595a",
    ] {
        assert_eq!(text_of("lines:99", &bytes(hex)), "one\ntwo\n");
    }
    let mut padded = bytes(PACKED[0].1);
    padded.resize(10_240, 0);
    assert_eq!(text_of("lines:99", &padded), "one\ntwo\nthree\n");
    padded.extend(b"more text that would be lost");
    assert!(cut("lines:99", &[&padded]).is_err());
}

#[test]
fn every_line_of_a_task_is_found_in_its_file() {
    let file = "sep=;\r\n\r\nn;\"a\r\nb\"\r\n1;x\r\n2;\"y\r\nz\"\r\n3;x\r\n4;x\r\n5;x";
    for split in ["lines:9", "csv:1", "csv:25", "csv:25:steady", "files"] {
        let mut cutter = InputCutter::new(&split.parse().unwrap(), 99).unwrap();
        for name in ["a", "b"] {
            let mut chunks = Vec::new();
            cutter.open(name, file.as_bytes()).unwrap();
            while cutter.read_on(|chunk| chunks.push(chunk)).unwrap() {}
            let places = cutter.take_places();
            assert_eq!(places.len(), chunks.len());
            for (chunk, place) in chunks.iter().zip(places) {
                for (line, number) in str::from_utf8(chunk).unwrap().lines().zip(1..) {
                    let in_file = file.lines().position(|other| other == line).unwrap() + 1;
                    let said = place.translate(&format!("line {number} of this task's input: no"));
                    assert_eq!(said, format!("line {in_file} of {name}: no"), "{split}");
                }
            }
        }
    }
    let others = "a line 7\nThis line is: line 1 of this task's input\n";
    assert_eq!(ChunkPlace::start_of("a").translate(others), others);
}
