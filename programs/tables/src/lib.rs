//! Reads CSV and TSV tables as people save them: header, separator, cells and numbers.
//!
//! Functions in JavaScript, `csv-stats`, sweeps, private sums and the pages use these rules.
//! `programs/python/harness_table.py` repeats them. A change here changes the programs `csv-stats`
//! and `javascript`, which then need new versions.

mod column_type;
mod date;
mod doubts;
mod header;
mod marks;
mod number;
mod numbers;
mod quote;
mod record;
mod row_kind;
mod schema;
mod separator;
mod table;
mod typed;

pub use column_type::{ColumnType, Value, is_gap, is_marked_formula};
pub use doubts::{HeaderDoubt, RowCheck, RowDoubt, is_note, may_label_other_row, needs_quotes};
pub use header::{begins_with_header, lines_above_header, separator_before_header};
pub use marks::{Choice, Commas, Marks};
pub use number::{Mark, Reading, is_amount};
pub use numbers::{NumberDoubt, NumberStyle, Numbers};
pub use quote::Quote;
pub use record::{Cell, NO_SEPARATOR, Record, Records, is_exact};
pub use row_kind::{Summary, is_missing};
pub use schema::{HeaderKey, Schema};
pub use table::Table;
pub use typed::{
    BYTES_START, begins_typed_table, bytes_in_cell, is_bytes_cell, is_json_cell, typed_separator,
};

/// Rows below the header from which the separator and the kinds of columns are decided.
pub const SAMPLE_ROWS: usize = 100;
