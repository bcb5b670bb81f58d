//! Rows of the open job's result.

use super::chunks::whole;
use shared::page::submit::{MAX_TABLE_BYTES, PageError, ResultTable, RowsPage, RowsQuery};
use shared::program::notes::ChartNotes;
use std::cell::OnceCell;
use web_sys::Blob;

/// A tab-separated result. It is read when the page first asks for rows.
#[derive(Debug)]
pub(super) struct ResultRows {
    result: Blob,
    has_header: bool,
    chart: Option<ChartNotes>,
    table: OnceCell<ResultTable>,
}

impl ResultRows {
    pub(super) const fn new(result: Blob, has_header: bool, chart: Option<ChartNotes>) -> Self {
        Self {
            result,
            has_header,
            chart,
            table: OnceCell::new(),
        }
    }

    /// Fails if the result is larger than [`MAX_TABLE_BYTES`].
    pub(super) async fn page(&self, query: &RowsQuery) -> Result<RowsPage, PageError> {
        let table = if let Some(table) = self.table.get() {
            table
        } else {
            let bytes = whole(&self.result, MAX_TABLE_BYTES).await?;
            let read = || ResultTable::new(text(bytes), self.has_header);
            self.table.get_or_init(read)
        };
        Ok(table.page(query, self.chart))
    }
}

/// The text of these bytes. Invalid UTF-8 is replaced.
fn text(bytes: Vec<u8>) -> String {
    String::from_utf8(bytes)
        .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned())
}
