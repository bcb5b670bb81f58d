//! Notes about an input for its submitter: one line for all changes and omissions, and one for each
//! warning.

use super::encoding::Encoding;
use super::packing::Packing;
use serde::{Deserialize, Serialize};
use shared::text::plural::counted;
use std::collections::BTreeMap;

/// Number of files that a note names. The others are only counted.
const MOST_NAMES: usize = 3;

/// Names in notes for what is no file. Pages translate them.
pub const PASTED_TEXT: &str = "the text";
pub const SHARED_FILE: &str = "the common file";

/// Something to tell the submitter about a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Remark {
    /// It was unpacked.
    Unpacked(Packing),
    /// It was converted to UTF-8.
    Decoded(Encoding),
    MarkRemoved,
    /// CR LF became LF.
    CrLfReplaced,
    /// CR became LF.
    CrReplaced,
    /// Empty rows, titles, comments or the line `sep=;` above a CSV header were left out.
    RowsAboveHeader,
    /// Comment lines of FASTA were left out.
    CommentsLeftOut,
    /// A file that a system or tool keeps in a folder was left out.
    SystemFile,
    /// A link in a folder was not followed, or something there is neither a file nor a folder.
    NoFile,
    /// Programs read it compressed.
    StaysPacked(Packing),
    /// Programs read it as UTF-16 or UTF-32.
    StaysEncoded(Encoding),
    /// Programs read its byte-order mark.
    KeepsMark,
    HasNul,
    /// A sequence has characters that are not residues.
    OddResidues,
    /// It would have been a task without input, and was left out.
    EmptyFile,
    /// It was converted from the legacy encoding that the user has named.
    Converted,
    /// The user has named a legacy encoding, but this file is in Unicode.
    NotConverted,
    /// The header had no cell above the names of the rows, and got an empty one.
    RowNames,
    /// Comments and repeated headers below the header were left out.
    RowsWithoutData,
    /// So many doubtful rows were left out, as the user has asked.
    RowsSkipped(u64),
    /// It is one JSON array, whose items became lines.
    ArrayUnpacked,
    /// It is one JSON array, and is split into lines.
    JsonArray,
    /// It is a result file of lists, and each row became a list again.
    ListsRead,
    /// It is a result file of lists, and got a header.
    ListsNamed,
}

impl Remark {
    /// Whether it is a change or omission. Others are warnings.
    pub fn is_change(self) -> bool {
        self.change().is_some()
    }

    /// Describes a change or omission; `None` for a warning.
    fn change(self) -> Option<String> {
        Some(match self {
            Self::Unpacked(packing) => format!("unpacked ({packing})"),
            Self::Decoded(encoding) => format!("{encoding} converted to UTF-8"),
            Self::Converted => "converted to UTF-8 as requested".into(),
            Self::NotConverted => "already in Unicode, so not converted".into(),
            Self::MarkRemoved => "byte-order mark removed".into(),
            Self::CrLfReplaced => "CR LF line endings converted to LF".into(),
            Self::CrReplaced => "CR line endings converted to LF".into(),
            Self::RowsAboveHeader => "lines above the CSV header left out".into(),
            Self::RowNames => {
                "first column read as row names, as the header is one cell short".into()
            }
            Self::RowsWithoutData => "comments and repeated headers left out".into(),
            Self::RowsSkipped(count) => format!("{} left out", counted(count, "doubtful row")),
            Self::ArrayUnpacked => "each item of the JSON array read as a line".into(),
            Self::ListsRead => "each row of this result read as a list".into(),
            Self::ListsNamed => "a result of lists, read as a table without a header".into(),
            Self::CommentsLeftOut => "comment lines (;) left out".into(),
            Self::SystemFile => "system files left out".into(),
            Self::NoFile => "links left out".into(),
            Self::EmptyFile => "empty files left out".into(),
            _ => return None,
        })
    }

    /// Describes a warning about `files`, and what to do.
    fn doubt(self, about: &RemarkedFiles) -> String {
        let files = about.words();
        let line = about
            .line
            .map_or_else(String::new, |line| format!(" (line {line})"));
        match self {
            Self::StaysPacked(packing) => format!(
                "compressed ({packing}), and passed to programs unchanged: {files}; unpack it first if the program reads text"
            ),
            Self::StaysEncoded(encoding) => format!(
                "{encoding}, and passed to programs unchanged: {files}; save it as UTF-8 if the program reads text"
            ),
            Self::KeepsMark => {
                format!(
                    "begins with a byte-order mark, which is passed to programs unchanged: {files}"
                )
            }
            Self::HasNul => {
                format!(
                    "contains NUL bytes, so it is treated as binary and left unchanged: {files}"
                )
            }
            Self::JsonArray => format!(
                "one JSON array, not JSON Lines: {files}; to read one item per line, convert it first, for example with jq -c '.[]'"
            ),
            _ => format!("sequences have characters other than letters, *, - and .: {files}{line}"),
        }
    }
}

/// A note for the submitter: all changes and omissions, or one warning.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct InputNote {
    /// The note in English.
    pub text: String,
    /// The same for pages, which say it in each language.
    pub remarks: Vec<(Remark, RemarkedFiles)>,
}

impl InputNote {
    fn warning(remark: Remark, files: RemarkedFiles) -> Self {
        Self {
            text: format!("Warning: {}", remark.doubt(&files)),
            remarks: vec![(remark, files)],
        }
    }
}

/// Files with the same remark.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemarkedFiles {
    /// Names of the first files.
    pub names: Vec<String>,
    /// Number of files that are not named.
    pub more: u64,
    /// Line in the first file, from 1.
    pub line: Option<u64>,
}

impl RemarkedFiles {
    fn words(&self) -> String {
        let names = self.names.join(", ");
        match self.more {
            0 => names,
            more => format!("{names} and {more} more"),
        }
    }
}

/// Remarks on all files of an input.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct InputNotes(BTreeMap<Remark, RemarkedFiles>);

impl InputNotes {
    /// Adds a remark about a file.
    pub fn add(&mut self, remark: Remark, name: &str) {
        self.add_at(remark, name, None);
    }

    /// Adds a remark about a line of a file.
    pub fn add_at(&mut self, remark: Remark, name: &str, line: Option<u64>) {
        let files = self.0.entry(remark).or_default();
        if files.names.is_empty() {
            files.line = line;
        }
        if files.names.len() < MOST_NAMES {
            files.names.push(name.to_owned());
        } else {
            files.more += 1;
        }
    }

    /// Adds all remarks of `other`.
    pub fn append(&mut self, other: &Self) {
        for (remark, others) in &other.0 {
            for name in &others.names {
                self.add_at(*remark, name, others.line);
            }
            if let Some(files) = self.0.get_mut(remark) {
                files.more += others.more;
            }
        }
    }

    /// The notes: first all changes and omissions in one, then each warning.
    pub fn list(&self) -> Vec<InputNote> {
        let changes = self.0.iter().filter_map(|(remark, files)| {
            let change = remark.change()?;
            let words = format!("{change}: {}", files.words());
            Some((words, (*remark, files.clone())))
        });
        let (words, remarks): (Vec<_>, Vec<_>) = changes.unzip();
        let changes = (!words.is_empty()).then(|| InputNote {
            text: format!("Input: {}", words.join("; ")),
            remarks,
        });
        let doubts = self.0.iter().filter(|(remark, _)| !remark.is_change());
        let doubts = doubts.map(|(remark, files)| InputNote::warning(*remark, files.clone()));
        changes.into_iter().chain(doubts).collect()
    }

    /// The notes in English, one per line.
    pub fn lines(&self) -> Vec<String> {
        self.list().into_iter().map(|note| note.text).collect()
    }
}
