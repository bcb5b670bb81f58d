//! Reads CSV and TSV tables as people save them: header, separator, cells and numbers.
//!
//! Functions in JavaScript, `csv-stats`, sweeps, private sums and the pages use these rules.
//! `programs/python/harness_table.py` repeats them. A change here changes the programs `csv-stats`
//! and `javascript`, which then need new versions.

mod column_type;
mod header;
mod marks;
mod number;
mod quote;
mod record;
mod row_kind;
mod schema;
mod separator;
mod table;

pub use column_type::{ColumnType, Value, is_gap};
pub use header::{begins_with_header, lines_above_header, separator_before_header};
pub use marks::{Choice, Commas, MAY_BE_LISTS, Marks};
pub use number::{Mark, Reading, is_amount};
pub use quote::Quote;
pub use record::{Cell, NO_SEPARATOR, Record, Records, is_exact};
pub use row_kind::{RowDoubt, Summary, is_missing};
pub use schema::{HeaderKey, Schema};
pub use table::{EMPTY_CELL, Table};

/// Rows below the header from which the separator and the kinds of columns are decided.
pub const SAMPLE_ROWS: usize = 100;
