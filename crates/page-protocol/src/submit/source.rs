//! Shared data: what pages ask their worker to do with the submitter's key, and its answers. What
//! is public about a source needs no key, so pages read that themselves. Only the chain comes from
//! the worker, because pages need its whole types.

use super::PageError;
use serde::{Deserialize, Serialize};
use shared::api::chain::ChainView;
use shared::api::sources::{AccessRequestView, SourceAccess};
use shared::ids::{DAY_MS, SourceId, SubmitterKey, UnixMs};
use shared::source::Grant;
use tables::{Record, Table};

/// A request about a source. The submitter's key signs it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SourceRequest {
    /// Report what the key may do with the source.
    Look {
        name: String,
        /// Whether the source belongs to the key. Then report only who asks to read it.
        is_own: bool,
    },
    /// Ask the owner to let the key read the source.
    Ask {
        name: String,
        /// Who asks, and what for. Plain text.
        note: String,
    },
    /// Let another key read a source of this key, or take that back.
    Allow {
        name: String,
        reader: SubmitterKey,
        permission: Permission,
    },
    /// Decline the request of a key to read a source of this key.
    Decline { name: String, reader: SubmitterKey },
    /// Report which sources of this key have requests that wait.
    CountRequests,
    /// Return the first rows of a version, `NAME@VERSION`.
    Preview { version: String },
    /// Return all of a version as one file. [`ToSubmitter::StopRun`](super::ToSubmitter) ends that.
    Download { version: String },
    /// Publish the files that come with this message as the next version of a source.
    Publish(Box<VersionDraft>),
    /// Take a source of this key down.
    TakeDown {
        name: String,
        /// Everybody can read it.
        reason: String,
    },
    /// Return the chain around a source.
    GetChain { name: String },
    /// Reduce a version that has the outputs of a job. [`ToSubmitter::StopRun`](super::ToSubmitter)
    /// ends that.
    Reduce {
        /// `NAME@VERSION`.
        version: String,
    },
}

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
    pub title: String,
    /// What the data is.
    pub about: String,
    /// Whether everybody may read the source, and not only the keys that its owner lets in.
    pub everybody: bool,
    /// How the files are cut. If it is empty,
    /// [`next_split`](shared::source::split::next_split) says how.
    pub split: String,
    /// How many versions stay readable, this one included. `None` leaves that as it was.
    pub keep: Option<u16>,
}

/// Answer to a [`SourceRequest`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SourceUpdate {
    /// What the key may do with a source.
    Rights(SourceRights),
    /// Names of the key's sources that others ask to read, with the numbers of requests.
    Requests(Vec<(String, usize)>),
    /// The first rows of a version.
    Beginning {
        version: String,
        beginning: Beginning,
    },
    /// Progress of downloading a version.
    Downloading { done_bytes: u64, total_bytes: u64 },
    /// A version comes with this message as a `Blob`.
    Downloaded { file_name: String },
    /// The owner's decision about a reader, or to take the source down, was recorded.
    Decided,
    /// Progress of a publication. Once all bytes are uploaded, the version waits for the ledger.
    Publishing {
        /// Name of the source.
        name: String,
        done_bytes: u64,
        total_bytes: u64,
    },
    /// The publication has ended.
    Published {
        /// Name of the source.
        name: String,
        /// The newest version.
        version: u64,
        /// Whether it was published now. Otherwise it was there before, and nothing has changed.
        is_new: bool,
        /// The version that the source was a copy of, if the new version does not say so any
        /// longer: the key may no longer read the original.
        lost_original: Option<SourceId>,
    },
    /// The publication has failed.
    NotPublished {
        /// Name of the source.
        name: String,
        error: PageError,
    },
    /// The standing jobs around a source.
    Chain {
        /// Name of the source.
        name: String,
        chain: ChainView,
    },
    /// Progress of downloading a version that is reduced. Once all bytes are here, the reduce stage
    /// runs.
    Reducing {
        /// `NAME@VERSION`.
        version: String,
        done_bytes: u64,
        total_bytes: u64,
    },
    /// A version is reduced. The result comes with this message as a `Blob`.
    Reduced {
        /// `NAME@VERSION`.
        version: String,
        /// Media type of the result, from the program's manifest.
        media_type: String,
    },
}

/// What a key may do with a source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceRights {
    /// Name of the source.
    pub name: String,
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
