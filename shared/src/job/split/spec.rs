//! Split syntax, such as `lines:64KiB`: the same in manifests, on the command line and on the page.

use super::Counts;
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// Longest separator of `records`, bytes.
pub const MAX_SEPARATOR_BYTES: usize = 255;

const FORMS: &str = "lines:SIZE[:steady], bytes:SIZE, records:SEP:SIZE[:steady], csv:SIZE[:steady], \
     lines:count=N, csv:count=N, fasta:SIZE[:overlap=N] or files";
/// The `size` of a split that has only a count.
const ANY_SIZE: u64 = u64::MAX;
/// End of a split whose cuts follow the content.
const STEADY: &str = ":steady";

/// How an input is cut into tasks (GUEST.md section 1).
///
/// The forms are `lines:SIZE[:steady]`, `bytes:SIZE`, `records:SEP:SIZE[:steady]`,
/// `csv:SIZE[:steady]`, `fasta:SIZE[:overlap=N]` and `files`. `lines[:SIZE]:count=N` and
/// `csv[:SIZE]:count=N` end a chunk after N lines or rows. See [`Counts`] for an N that changes.
///
/// SIZE is a decimal number of at least 1, in bytes. A suffix changes the unit: `K` or `KiB`
/// (1024), `M` or `MiB` (1024²), `G` or `GiB` (1024³). Other suffixes (`k`, `KB`, `MB`) are
/// refused, because people disagree about what they mean.
///
/// SEP is one or more characters, which stand for their UTF-8 bytes, and the escapes `\n`, `\r`,
/// `\t`, `\\`, `\:` and `\xHH` (one byte). Other escapes are refused. SIZE begins after the last
/// colon, so a colon in SEP needs no escape. SEP has at most 255 bytes.
///
/// The overlap is a decimal number of residues, below SIZE.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum SplitSpec {
    /// Whole lines, as many as fit into `size` bytes.
    Lines {
        /// Target size of a chunk, bytes.
        size: u64,
        /// Whether the content decides where chunks end, so that an edit changes few of them.
        steady: bool,
        /// Most lines of a chunk. Not for steady cuts.
        count: Option<Counts>,
    },
    /// Exactly `size` bytes. The last chunk of a file may have fewer.
    Bytes {
        /// Size of a chunk, bytes.
        size: u64,
    },
    /// Whole records, as many as fit into `size` bytes. The separator ends a record and belongs to
    /// it.
    Records {
        /// What ends a record; 1 to 255 bytes.
        separator: Vec<u8>,
        /// Target size of a chunk, bytes.
        size: u64,
        /// As for lines.
        steady: bool,
    },
    /// Whole CSV records after the file's header, as many as fit into `size` bytes.
    Csv {
        /// Target size of a chunk with its header, bytes.
        size: u64,
        /// As for lines.
        steady: bool,
        /// Most records of a chunk, without the header. Not for steady cuts.
        count: Option<Counts>,
    },
    /// Whole FASTA records, as many as fit into `size` bytes. A record of more than `size` residues
    /// is cut.
    Fasta {
        /// Target size of a chunk, bytes, and most residues of a piece.
        size: u64,
        /// Residues that each piece repeats from the previous one; below `size`.
        overlap: u64,
    },
    /// Each file is a task.
    Files,
}

impl SplitSpec {
    /// The word before the first colon, as manifests list the accepted splits.
    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Lines { .. } => "lines",
            Self::Bytes { .. } => "bytes",
            Self::Records { .. } => "records",
            Self::Csv { .. } => "csv",
            Self::Fasta { .. } => "fasta",
            Self::Files => "files",
        }
    }

    /// SIZE; `None` for `files`, and for a split that has only a count.
    pub const fn size(&self) -> Option<u64> {
        match self {
            Self::Lines {
                size: ANY_SIZE,
                count: Some(_),
                ..
            }
            | Self::Csv {
                size: ANY_SIZE,
                count: Some(_),
                ..
            }
            | Self::Files => None,
            Self::Lines { size, .. }
            | Self::Bytes { size }
            | Self::Records { size, .. }
            | Self::Csv { size, .. }
            | Self::Fasta { size, .. } => Some(*size),
        }
    }

    /// Most lines or rows of the first chunk, if the split counts them.
    pub fn count(&self) -> Option<u64> {
        self.counts().map(Counts::first)
    }

    pub(super) const fn counts(&self) -> Option<&Counts> {
        match self {
            Self::Lines { count, .. } | Self::Csv { count, .. } => count.as_ref(),
            _ => None,
        }
    }

    /// Returns the split with at most so many lines or rows in a chunk, if this kind counts them.
    #[must_use]
    pub fn with_count(mut self, new: impl Into<Counts>) -> Self {
        if let Self::Lines { count, steady, .. } | Self::Csv { count, steady, .. } = &mut self {
            (*count, *steady) = (Some(new.into()), false);
        }
        self
    }

    /// Whether the content decides where chunks end.
    pub const fn is_steady(&self) -> bool {
        match self {
            Self::Lines { steady, .. }
            | Self::Records { steady, .. }
            | Self::Csv { steady, .. } => *steady,
            Self::Bytes { .. } | Self::Fasta { .. } | Self::Files => false,
        }
    }

    /// Returns the split with cuts that follow the content, if this kind has them.
    #[must_use]
    pub fn with_steady_cuts(mut self) -> Self {
        if let Self::Lines {
            steady,
            count: None,
            ..
        }
        | Self::Records { steady, .. }
        | Self::Csv {
            steady,
            count: None,
            ..
        } = &mut self
        {
            *steady = true;
        }
        self
    }

    /// Returns the split with another SIZE.
    #[must_use]
    pub fn with_size(mut self, new: u64) -> Self {
        match &mut self {
            Self::Lines { size, .. }
            | Self::Bytes { size }
            | Self::Records { size, .. }
            | Self::Csv { size, .. }
            | Self::Fasta { size, .. } => *size = new,
            Self::Files => {}
        }
        self
    }
}

/// A text is not a valid split.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{text:?} is not a split: {problem}; use {FORMS}")]
pub struct ParseSplitError {
    /// The first 80 characters of the text.
    pub text: String,
    pub problem: String,
}

impl FromStr for SplitSpec {
    type Err = ParseSplitError;

    fn from_str(text: &str) -> Result<Self, ParseSplitError> {
        parse(text).map_err(|problem| ParseSplitError {
            text: text.chars().take(80).collect(),
            problem,
        })
    }
}

impl TryFrom<String> for SplitSpec {
    type Error = ParseSplitError;

    fn try_from(text: String) -> Result<Self, ParseSplitError> {
        text.parse()
    }
}

impl From<SplitSpec> for String {
    fn from(spec: SplitSpec) -> Self {
        spec.to_string()
    }
}

fn parse(text: &str) -> Result<SplitSpec, String> {
    if text == "files" {
        return Ok(SplitSpec::Files);
    }
    let (kind, rest) = text
        .split_once(':')
        .ok_or_else(|| "it has no SIZE".to_owned())?;
    let sized = rest.strip_suffix(STEADY);
    let (rest, steady) = (sized.unwrap_or(rest), sized.is_some());
    Ok(match kind {
        "bytes" | "fasta" if steady => {
            return Err(format!("{kind} cannot be steady"));
        }
        "lines" => {
            let (size, count) = parse_size_and_count(rest, steady)?;
            SplitSpec::Lines {
                size,
                steady,
                count,
            }
        }
        "bytes" => SplitSpec::Bytes {
            size: parse_size(rest)?,
        },
        "csv" => {
            let (size, count) = parse_size_and_count(rest, steady)?;
            SplitSpec::Csv {
                size,
                steady,
                count,
            }
        }
        "records" => {
            let (separator, size) = rest
                .rsplit_once(':')
                .ok_or_else(|| "records needs a SEP and a SIZE".to_owned())?;
            SplitSpec::Records {
                separator: parse_separator(separator)?,
                size: parse_size(size)?,
                steady,
            }
        }
        "fasta" => parse_fasta(rest)?,
        "files" => return Err("files takes no SIZE".to_owned()),
        _ => return Err(format!("{kind:?} is no kind of split")),
    })
}

/// Reads `SIZE`, `count=N` or `SIZE:count=N`.
fn parse_size_and_count(text: &str, steady: bool) -> Result<(u64, Option<Counts>), String> {
    let (size, count) = match (text.strip_prefix("count="), text.split_once(":count=")) {
        (Some(count), _) => (ANY_SIZE, count),
        (None, Some((size, count))) => (parse_size(size)?, count),
        (None, None) => return Ok((parse_size(text)?, None)),
    };
    match count.parse::<Counts>()? {
        _ if steady => Err("a split with a count cannot be steady".to_owned()),
        count => Ok((size, Some(count))),
    }
}

fn parse_fasta(rest: &str) -> Result<SplitSpec, String> {
    let (size, overlap) = match rest.split_once(':') {
        None => (parse_size(rest)?, 0),
        Some((size, option)) => {
            let count = option
                .strip_prefix("overlap=")
                .ok_or_else(|| format!("{option:?} should be overlap=N"))?;
            (parse_size(size)?, parse_number(count)?)
        }
    };
    if overlap >= size {
        return Err(format!(
            "an overlap of {overlap} residues leaves nothing new in a piece of {size}"
        ));
    }
    Ok(SplitSpec::Fasta { size, overlap })
}

/// Accepts only digits. `u64::from_str` would also accept a `+`.
pub(super) fn parse_number(text: &str) -> Result<u64, String> {
    if text.is_empty() || !text.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(format!("{text:?} is not a number"));
    }
    text.parse().map_err(|_| format!("{text} is too large"))
}

fn parse_size(text: &str) -> Result<u64, String> {
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    let (number, suffix) = text.split_at(digits);
    let unit: u64 = match suffix {
        "" => 1,
        "K" | "KiB" => 1 << 10,
        "M" | "MiB" => 1 << 20,
        "G" | "GiB" => 1 << 30,
        _ => {
            return Err(format!(
                "the SIZE {text:?} is not a number, alone or with K, KiB, M, MiB, G or GiB behind it"
            ));
        }
    };
    let size = parse_number(number)?
        .checked_mul(unit)
        .ok_or_else(|| format!("the SIZE {text} is too large"))?;
    if size == 0 {
        return Err("SIZE must be at least 1".to_owned());
    }
    Ok(size)
}

fn parse_separator(text: &str) -> Result<Vec<u8>, String> {
    let mut separator = Vec::with_capacity(text.len());
    let mut chars = text.chars();
    while let Some(char) = chars.next() {
        if char != '\\' {
            separator.extend_from_slice(char.encode_utf8(&mut [0; 4]).as_bytes());
            continue;
        }
        separator.push(match chars.next() {
            Some('n') => b'\n',
            Some('r') => b'\r',
            Some('t') => b'\t',
            Some('\\') => b'\\',
            Some(':') => b':',
            Some('x') => parse_hex_byte(&mut chars)?,
            _ => {
                return Err(
                    "SEP has an escape other than \\n, \\r, \\t, \\\\, \\: and \\xHH".to_owned(),
                );
            }
        });
    }
    if separator.is_empty() || separator.len() > MAX_SEPARATOR_BYTES {
        return Err(format!(
            "SEP has {} bytes, it must have 1 to {MAX_SEPARATOR_BYTES}",
            separator.len()
        ));
    }
    Ok(separator)
}

fn parse_hex_byte(chars: &mut std::str::Chars<'_>) -> Result<u8, String> {
    let mut digit = || chars.next().and_then(|char| char.to_digit(16));
    let (high, low) = (digit(), digit());
    match (high, low) {
        (Some(high), Some(low)) => {
            Ok(u8::try_from(high * 16 + low).expect("two hex digits are at most 255"))
        }
        _ => Err("\\x in SEP must be followed by two hexadecimal digits".to_owned()),
    }
}

impl fmt::Display for SplitSpec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.kind())?;
        if let Self::Records { separator, .. } = self {
            f.write_str(":")?;
            for byte in separator {
                match byte {
                    b'\n' => f.write_str("\\n")?,
                    b'\r' => f.write_str("\\r")?,
                    b'\t' => f.write_str("\\t")?,
                    b'\\' => f.write_str("\\\\")?,
                    b':' => f.write_str("\\:")?,
                    0x20..=0x7e => write!(f, "{}", char::from(*byte))?,
                    _ => write!(f, "\\x{byte:02x}")?,
                }
            }
        }
        if let Some(size) = self.size() {
            write_size(f, size)?;
        }
        if let Some(count) = self.counts() {
            write!(f, ":count={count}")?;
        }
        match self {
            Self::Fasta { overlap, .. } if *overlap > 0 => write!(f, ":overlap={overlap}"),
            _ if self.is_steady() => f.write_str(STEADY),
            _ => Ok(()),
        }
    }
}

fn write_size(f: &mut fmt::Formatter<'_>, size: u64) -> fmt::Result {
    let units = [(1 << 30, "GiB"), (1 << 20, "MiB"), (1 << 10, "KiB")];
    match units.iter().find(|(unit, _)| size.is_multiple_of(*unit)) {
        Some((unit, suffix)) => write!(f, ":{}{suffix}", size / unit),
        None => write!(f, ":{size}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn problem(text: &str) -> String {
        text.parse::<SplitSpec>().unwrap_err().problem
    }

    #[test]
    fn sizes_are_bytes_or_powers_of_1024() {
        for (text, size) in [
            ("1000", 1000),
            ("256K", 256 << 10),
            ("64KiB", 64 << 10),
            ("3M", 3 << 20),
            ("1MiB", 1 << 20),
            ("2G", 2 << 30),
            ("1GiB", 1 << 30),
        ] {
            let spec: SplitSpec = format!("lines:{text}").parse().unwrap();
            let steady = false;
            assert_eq!(
                spec,
                SplitSpec::Lines {
                    size,
                    steady,
                    count: None
                }
            );
        }
    }

    #[test]
    fn a_size_of_zero_or_of_another_unit_is_refused_with_the_reason() {
        assert_eq!(problem("lines:0"), "SIZE must be at least 1");
        for text in [
            "lines:64kb",
            "bytes:1KB",
            "csv:-1",
            "csv:+1",
            "lines:1 K",
            "lines:K",
            "lines:",
        ] {
            assert!(
                problem(text).contains("number"),
                "{text}: {}",
                problem(text)
            );
        }
        assert!(problem("bytes:99999999999999999999").contains("too large"));
        assert!(problem("bytes:99999999999999999G").contains("too large"));
        let error = "words:5".parse::<SplitSpec>().unwrap_err().to_string();
        assert!(
            error.contains("\"words\" is no kind of split; use lines:SIZE"),
            "{error}"
        );
    }

    #[test]
    fn a_separator_may_hold_any_byte_and_even_a_bare_colon() {
        for (text, separator) in [
            (r"\n\n", &b"\n\n"[..]),
            (r"\x00\xFF", b"\x00\xff"),
            (r"\\n", b"\\n"),
            (r"\:", b":"),
            ("a:b", b"a:b"),
            ("é", "é".as_bytes()),
        ] {
            let spec: SplitSpec = format!("records:{text}:5").parse().unwrap();
            let records = SplitSpec::Records {
                separator: separator.to_vec(),
                size: 5,
                steady: false,
            };
            assert_eq!(spec, records, "{text}");
        }
    }

    #[test]
    fn an_empty_separator_or_an_unknown_escape_is_refused() {
        assert!(problem("records::5").contains("0 bytes"));
        assert!(problem(r"records:\q:5").contains("escape"));
        assert!(problem(r"records:\xg0:5").contains("hexadecimal"));
        assert!(problem("records:5").contains("SEP and a SIZE"));
    }

    #[test]
    fn an_overlap_must_leave_something_new_in_each_piece() {
        let spec: SplitSpec = "fasta:64KiB:overlap=30".parse().unwrap();
        assert_eq!(
            (spec.size(), spec.to_string().as_str()),
            (Some(65_536), "fasta:64KiB:overlap=30")
        );
        assert!(problem("fasta:30:overlap=30").contains("nothing new"));
        assert!(problem("fasta:30:lap=3").contains("overlap=N"));
        assert!(problem("files:3").contains("no SIZE"));
    }

    #[test]
    fn lines_records_and_csv_can_be_steady() {
        for text in ["lines:5:steady", "records:a:5:steady", "csv:5:steady"] {
            let spec: SplitSpec = text.parse().unwrap();
            assert!(spec.is_steady() && spec.size() == Some(5), "{text}");
        }
        let colon: SplitSpec = "records:a:steady:5".parse().unwrap();
        assert!(!colon.is_steady(), "it is part of the separator");
        assert_eq!(problem("bytes:5:steady"), "bytes cannot be steady");
        assert!(problem("lines:steady").contains("number"));
    }

    #[test]
    fn lines_and_csv_can_have_a_count_with_or_without_a_size() {
        for (text, size) in [("lines:count=7", None), ("csv:1KiB:count=7", Some(1024))] {
            let spec: SplitSpec = text.parse().unwrap();
            assert_eq!((spec.size(), spec.count()), (size, Some(7)));
            assert_eq!(spec.to_string(), text);
        }
        assert!(problem("lines:count=0").contains("at least 1"));
        assert!(problem("lines:count=2:steady").contains("cannot be steady"));
    }

    fn specs() -> impl Strategy<Value = SplitSpec> {
        let size = prop_oneof![1u64.., (1u64..1 << 20).prop_map(|size| size << 20)];
        (
            0..6,
            size,
            proptest::collection::vec(any::<u8>(), 1..9),
            any::<u64>(),
            any::<bool>(),
        )
            .prop_map(|(kind, size, separator, overlap, steady)| match kind {
                0 => SplitSpec::Lines {
                    size,
                    steady,
                    count: None,
                },
                1 => SplitSpec::Bytes { size },
                2 => SplitSpec::Records {
                    separator,
                    size,
                    steady,
                },
                3 => SplitSpec::Csv {
                    size,
                    steady,
                    count: None,
                },
                4 => SplitSpec::Fasta {
                    size,
                    overlap: overlap % size,
                },
                _ => SplitSpec::Files,
            })
    }

    proptest! {
        #[test]
        fn a_printed_split_reads_back_as_itself(spec in specs()) {
            prop_assert_eq!(spec.to_string().parse::<SplitSpec>().unwrap(), spec.clone());
            let json = serde_json::to_string(&spec).unwrap();
            prop_assert_eq!(serde_json::from_str::<SplitSpec>(&json).unwrap(), spec);
        }

        #[test]
        fn no_text_makes_the_parser_panic(text in "(records|fasta|lines|files)?:?[\\\\:xna0-9KMGiB=é]{0,12}") {
            let _ = text.parse::<SplitSpec>();
        }
    }
}
