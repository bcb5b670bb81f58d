//! Files that users mistake for text, such as archives and office documents, known by their first
//! bytes.

const UNPACK: &str = "unpack it first and give its files";
const SAVE_AS_TEXT: &str = "save it as plain text (UTF-8) or as CSV";
const BYTES: &str = "programs that read such files take the split files";

/// Offset, the bytes there, what the file is, and what to do.
type Kind = (usize, &'static [u8], &'static str, &'static str);

const KINDS: &[Kind] = &[
    (
        0,
        b"PK\x03\x04",
        "a ZIP archive or an office document (docx, xlsx, odt, ods, epub)",
        "save a document as plain text (UTF-8) or as CSV, or give a workbook as a file whose name ends in .xlsx; unpack an archive first and give its files",
    ),
    (0, b"%PDF-", "a PDF document", SAVE_AS_TEXT),
    (0, br"{\rtf", "rich text (RTF)", SAVE_AS_TEXT),
    (
        0,
        b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1",
        "an office document (doc, xls, ppt)",
        SAVE_AS_TEXT,
    ),
    (257, b"ustar", "a tar archive", UNPACK),
    (0, b"7z\xbc\xaf\x27\x1c", "a 7z archive", UNPACK),
    (0, b"Rar!\x1a\x07", "a RAR archive", UNPACK),
    (
        0,
        b"\x04\x22\x4d\x18",
        "compressed (lz4)",
        "unpack it first",
    ),
    (0, b"\x1f\x9d", "compressed (compress)", "unpack it first"),
    (0, b"LZIP\x01", "compressed (lzip)", "unpack it first"),
    (
        0,
        b"SQLite format 3\0",
        "an SQLite database",
        "export its tables as CSV",
    ),
    (0, b"PAR1\x15", "a Parquet file", "export it as CSV"),
    (0, b"\x89PNG\r\n\x1a\n", "an image (PNG)", BYTES),
    (0, b"\xff\xd8\xff", "an image (JPEG)", BYTES),
    (0, b"GIF8", "an image (GIF)", BYTES),
    // Files that were unpacked once and are still compressed.
    (0, b"\x1f\x8b\x08", "compressed twice", "unpack it first"),
    (
        0,
        b"\x28\xb5\x2f\xfd",
        "compressed twice",
        "unpack it first",
    ),
    (0, b"\xfd7zXZ\0", "compressed twice", "unpack it first"),
    (0, b"BZh91AY&SY", "compressed twice", "unpack it first"),
];

/// What kind of file begins with `head`, and what to do with it; `None` when it may be text.
pub(super) fn what(head: &[u8]) -> Option<(&'static str, &'static str)> {
    let found = KINDS.iter().find(|(offset, magic, ..)| {
        let there = head.get(*offset..).unwrap_or_default();
        there.starts_with(magic)
    });
    found.map(|(_, _, what, way_out)| (*what, *way_out))
}
