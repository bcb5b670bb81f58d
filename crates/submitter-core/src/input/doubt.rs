//! Lines of an input that cannot be read without a choice of the user.

use super::legacy::LegacyEncoding;
use super::options::UNCHANGED_ENCODING;
use super::survey::Example;
use serde::{Deserialize, Serialize};
use std::fmt;
use tables::{HeaderDoubt, RowDoubt};

/// The first such line of a file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub struct DoubtfulLine {
    pub doubt: Doubt,
    pub place: Example,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Doubt {
    /// A comment, a footer or another header.
    Note,
    Total,
    Units,
    Quotes,
    TooWide,
    HeaderIsData,
    HeaderIsTitle,
    OneColumn,
    /// With the encoding that the file probably has.
    NotUtf8(Option<LegacyEncoding>),
}

impl From<RowDoubt> for Doubt {
    fn from(doubt: RowDoubt) -> Self {
        match doubt {
            RowDoubt::NoData | RowDoubt::Comment | RowDoubt::Note => Self::Note,
            RowDoubt::Total => Self::Total,
            RowDoubt::Units => Self::Units,
            RowDoubt::Quotes => Self::Quotes,
            RowDoubt::TooWide => Self::TooWide,
        }
    }
}

impl From<HeaderDoubt> for Doubt {
    fn from(doubt: HeaderDoubt) -> Self {
        match doubt {
            HeaderDoubt::Data => Self::HeaderIsData,
            HeaderDoubt::Title => Self::HeaderIsTitle,
            HeaderDoubt::OneColumn => Self::OneColumn,
        }
    }
}

impl Doubt {
    /// What is wrong with the line.
    pub(crate) const fn words(self) -> &'static str {
        match self {
            Self::Note => "may be a comment or a note",
            Self::Total => "may be a total",
            Self::Units => "may contain units or the names of the columns",
            Self::Quotes => "has a quote that joins the following rows into one cell",
            Self::TooWide => "has more cells than the header",
            Self::HeaderIsData => "looks like data, and not like the names of the columns",
            Self::HeaderIsTitle => "may be a title, because half of the columns have no name",
            Self::OneColumn => {
                "has no comma, semicolon or tab, but the rows seem to have several cells"
            }
            Self::NotUtf8(_) => "is not UTF-8",
        }
    }
}

impl fmt::Display for DoubtfulLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const SKIP: &str = "To leave such rows out, add --doubtful-rows skip";
        const KEEP: &str = "If they are data, add --doubtful-rows keep";
        let Example { line, text, .. } = &self.place;
        if text.is_empty() {
            write!(f, "line {line} {}. ", self.doubt.words())?;
        } else {
            write!(f, "line {line} (\"{text}\") {}. ", self.doubt.words())?;
        }

        match self.doubt {
            Doubt::Note | Doubt::Total => write!(f, "{SKIP}. {KEEP}"),
            Doubt::Units => write!(
                f,
                "If it has the names, add --header-row {line}. {SKIP}. {KEEP}"
            ),
            Doubt::Quotes => f.write_str(
                "Remove the quote. If these lines are one cell, add --doubtful-rows keep",
            ),
            Doubt::TooWide => write!(
                f,
                "Name every column, or put quotes around a cell that contains the separator. {SKIP}"
            ),
            Doubt::HeaderIsData => write!(
                f,
                "If the table has no header, add --header-row 0. If this is its header, add --header-row {line}"
            ),
            Doubt::HeaderIsTitle | Doubt::OneColumn => write!(
                f,
                "Give the row with the names of the columns as --header-row N, which is {line} for this one"
            ),
            Doubt::NotUtf8(Some(encoding)) => write!(
                f,
                "It may be {encoding}: to convert it, add --encoding {}. To pass its bytes on, add --encoding {UNCHANGED_ENCODING}",
                encoding.label()
            ),
            Doubt::NotUtf8(None) => write!(
                f,
                "Name its encoding with --encoding NAME. To pass its bytes on, add --encoding {UNCHANGED_ENCODING}"
            ),
        }
    }
}
