//! What can be doubtful about a row or a cell in a file of parameters.

use serde::{Deserialize, Serialize};
use tables::{EMPTY_CELL, MAY_BE_LISTS, RowDoubt};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum TableDoubt {
    Total,
    Comment,
    Units,
    ShortRow,
    EmptyCell,
    /// The column has decimal commas, and another one has decimal points.
    MayBeLists,
    /// A number such as `1,200` stays as it is written.
    NumberStaysText,
    MixedTypes,
    /// A cell such as `"12E3"` is a number, because the table has no number without quotes.
    QuotedNumber,
    /// A word such as `no` or `FALSCH` is no boolean.
    WordForFalse,
    /// A text cell of a workbook, such as `1.10`, is a number like others in its column.
    TextAmongNumbers,
    Quotes,
}

impl TableDoubt {
    /// Whether it is about types, which only functions know. Tools get texts.
    pub const fn is_about_types(self) -> bool {
        matches!(
            self,
            Self::MixedTypes | Self::QuotedNumber | Self::WordForFalse | Self::TextAmongNumbers
        )
    }

    pub(super) const fn warning(self) -> &'static str {
        match self {
            Self::Total => RowDoubt::Total.warning(),
            Self::Comment => RowDoubt::Comment.warning(),
            Self::Units => RowDoubt::Units.warning(),
            Self::Quotes => RowDoubt::Quotes.warning(),
            Self::ShortRow => "this row is shorter than the header; missing cells are empty",
            Self::EmptyCell => EMPTY_CELL,
            Self::MayBeLists => MAY_BE_LISTS,
            Self::NumberStaysText => {
                "the cell stays text; if it is a number, write it like -1200.5"
            }
            Self::MixedTypes => "some cells of the column are numbers, and others are text",
            Self::QuotedNumber => {
                "the cell is read as a number; quotes mark a number as text only if other numbers have no quotes"
            }
            Self::TextAmongNumbers => {
                "the cell is text, but is read as a number, because its column has numbers"
            }
            Self::WordForFalse => {
                "the cell is text, which counts as true in a condition; write true and false"
            }
        }
    }
}
