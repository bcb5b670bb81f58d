//! Options for the header and the rows of a table, for all commands that read one.

use clap::Args;
use submitter_core::input::{DoubtfulRows, ReadOptions};

#[derive(Debug, Clone, Copy, Default, Args)]
pub(crate) struct TableArgs {
    /// Row of a table that has the column names, counted from 1; rows above it are left out. With 0,
    /// the table has no header [default: found automatically]
    #[arg(long, value_name = "N")]
    pub(crate) header_row: Option<u32>,
    /// What to do with rows of a table that may not be data, such as totals and notes: keep or skip.
    /// A table that has some is refused without this option
    #[arg(long, value_name = "CHOICE")]
    pub(crate) doubtful_rows: Option<DoubtfulRows>,
}

impl TableArgs {
    pub(crate) fn options(self) -> ReadOptions {
        ReadOptions {
            header_row: self.header_row,
            doubtful_rows: self.doubtful_rows,
            ..ReadOptions::default()
        }
    }

    /// The name of one that is given.
    pub(crate) fn given(self) -> Option<&'static str> {
        self.options().table_option()
    }
}
