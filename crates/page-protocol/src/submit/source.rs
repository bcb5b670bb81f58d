//! Shared data, as pages and their worker see it.

use serde::{Deserialize, Serialize};
use shared::api::sources::{AccessRequestView, SourceAccess};
use shared::ids::{DAY_MS, UnixMs};
use shared::source::Grant;
use shared::source::readership::Versions;
use submitter_core::input::DoubtfulRows;
use tables::{Record, Table};

/// How long a key may read a source.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Permission {
    /// For this number of days.
    Days(u32),
    WithoutEnd,
    /// No longer.
    TakenBack,
}

impl Permission {
    /// `until_ms` of a Grant that is signed now.
    pub fn until_ms(self, now: UnixMs) -> Option<UnixMs> {
        match self {
            Self::Days(days) => Some(now.plus(u64::from(days).saturating_mul(DAY_MS))),
            Self::WithoutEnd => None,
            Self::TakenBack => Grant::TAKEN_BACK,
        }
    }
}

/// What an owner says about the next version of a source. All texts are as typed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct VersionDraft {
    /// Name of the source.
    pub name: String,
    /// `None` leaves the title as it was.
    pub title: Option<String>,
    /// What the data is. `None` leaves that as it was.
    pub about: Option<String>,
    /// Whether everybody may read the source, and not only the keys that its owner lets in.
    pub everybody: bool,
    /// How the files are cut. If it is empty,
    /// [`next_split`](shared::source::split::next_split) says how.
    pub split: String,
    /// How many versions stay readable, this one included. `None` leaves that as it was.
    pub keep: Option<u16>,
    pub consent: Consent,
    /// The encoding of the files. Empty if they are in Unicode.
    pub encoding: String,
    /// Number of the row with the column names. Empty if it is guessed.
    pub header_row: String,
    pub doubtful_rows: Option<DoubtfulRows>,
}

/// What an owner has agreed to in a form. The worker compares it with the server's present state,
/// which may have changed since the form has shown it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Consent {
    /// Whether the name may be that of a source which the key has published before.
    pub uses_own_name: bool,
    /// The earlier versions that may get more readers.
    pub opens: Option<Versions>,
}

/// What a key may do with a source.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceRights {
    /// `None` if the source belongs to the key.
    pub access: Option<SourceAccess>,
    /// Who asks to read it. Empty unless the source belongs to the key.
    pub requests: Vec<AccessRequestView>,
    /// The requests that were granted. Empty unless the source belongs to the key.
    pub granted: Vec<AccessRequestView>,
}

/// How shared data begins.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Beginning {
    /// The header of a table, and its first rows.
    Table(Vec<Vec<String>>),
    Lines(String),
    /// It is no text in UTF-8.
    Bytes,
}

impl Beginning {
    const ROWS: usize = 10;
    const BYTES: usize = 64 * 1024;
    const LINE_CHARS: usize = 300;
    const COLUMNS: usize = 64;

    pub fn of(first_chunk: &[u8], is_table: bool) -> Self {
        let bytes = first_chunk.get(..Self::BYTES).unwrap_or(first_chunk);
        let is_control =
            |byte: &u8| byte.is_ascii_control() && !byte.is_ascii_whitespace() && *byte != 0x1b;
        if bytes.iter().any(is_control) {
            return Self::Bytes;
        }
        // Text in an older encoding is still readable, apart from some letters.
        let text = &*String::from_utf8_lossy(bytes);
        let cut = |text: &str| text.chars().take(Self::LINE_CHARS).collect::<String>();
        if !is_table {
            let lines: Vec<_> = text.lines().take(Self::ROWS).map(cut).collect();
            return Self::Lines(lines.join("\n"));
        }
        let table = Table::new(text);
        let row = |record: Record<'_>| record.texts().take(Self::COLUMNS).map(cut).collect();
        let header = table
            .header
            .iter()
            .take(Self::COLUMNS)
            .map(|name| cut(name));
        let rows = table.records().take(Self::ROWS).map(row);
        Self::Table(std::iter::once(header.collect()).chain(rows).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_permission_ends_after_its_days_never_or_at_once() {
        let now = UnixMs(1_700_000_000_000);
        let until = |permission: Permission| permission.until_ms(now);
        assert_eq!(until(Permission::Days(2)), Some(UnixMs(1_700_172_800_000)));
        assert_eq!(until(Permission::WithoutEnd), None);
        assert!(until(Permission::TakenBack).is_some_and(|until| until < now));
    }

    #[test]
    fn data_begins_with_rows_lines_or_bytes() {
        let rows = [["town", "n"], ["Ulm; Donau", "3,5"]].map(|row| row.map(String::from).to_vec());
        assert_eq!(
            Beginning::of(b"town;n\n\"Ulm; Donau\";3,5\n", true),
            Beginning::Table(rows.into())
        );
        assert_eq!(
            Beginning::of(&b"a\n".repeat(99), false),
            Beginning::Lines(["a"; 10].join("\n"))
        );
        assert_eq!(
            Beginning::of(b"K\xf6ln\n", false),
            Beginning::Lines("K\u{fffd}ln".into())
        );
        assert_eq!(Beginning::of(b"\x89PNG\r\n\x1a\n", false), Beginning::Bytes);
    }
}
