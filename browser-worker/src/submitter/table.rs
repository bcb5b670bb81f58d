//! Rows of the open job's result.

use super::chunks::{blob_of, len, whole, with_type};
use super::pieces::{Outputs, Piece};
use crate::spreadsheet;
use page_protocol::submit::{
    ErrorCode, MAX_TABLE_BYTES, PageError, ResultTable, RowsPage, RowsQuery, TableExport,
};
use shared::program::notes::ChartNotes;
use std::cell::OnceCell;
use submitter::collection::Host as _;
use submitter::reduction::sweep_table;
use submitter_core::output_tree::StoredOutput;
use submitter_core::rows::{Layout, Rows, has_open_header};
use submitter_core::sweep::{TableFormat, TextParameters};
use submitter_core::values::ValueFormat;
use web_sys::Blob;

/// Media type of a table for the next stage whose first row may be its header or data. The type is
/// kept with the form's draft, so that the question survives a reload.
pub(super) const OPEN_HEADER: &str = "text/csv;header=open";
/// The same for a table whose header is no row of the earlier result.
pub(super) const NAMED_HEADER: &str = "text/csv;header=present";

/// A result in text. It is read when the page first asks for rows.
#[derive(Debug)]
pub(super) struct ResultRows {
    result: Blob,
    layout: Layout,
    chart: Option<ChartNotes>,
    /// The outputs of a sweep. Its printed table has lost their types and line feeds.
    sweep: Option<Vec<StoredOutput<Piece>>>,
    texts: TextParameters,
    table: OnceCell<ResultTable>,
}

impl ResultRows {
    pub(super) const fn new(
        result: Blob,
        layout: Layout,
        chart: Option<ChartNotes>,
        sweep: Option<Vec<StoredOutput<Piece>>>,
        texts: TextParameters,
    ) -> Self {
        Self {
            result,
            layout,
            chart,
            sweep,
            texts,
            table: OnceCell::new(),
        }
    }

    /// Fails if the result is larger than [`MAX_TABLE_BYTES`].
    pub(super) async fn page(&self, query: &RowsQuery) -> Result<RowsPage, PageError> {
        let table = if let Some(table) = self.table.get() {
            table
        } else {
            let bytes = whole(&self.result, MAX_TABLE_BYTES).await?;
            let read = || {
                ResultTable::new(text(bytes), &self.layout, self.chart.map(Into::into))
                    .with_label_columns(self.label_columns())
            };
            self.table.get_or_init(read)
        };
        Ok(table.page(query))
    }

    /// Number of columns before the answers of a sweep: the input's name, and the parameters.
    fn label_columns(&self) -> usize {
        let first = self.sweep.as_ref().and_then(|outputs| outputs.first());
        first.map_or(0, |output| {
            usize::from(!output.label.name.is_empty()) + output.label.parameters.len()
        })
    }

    /// The rows in another form. `None` if they are no table for the next stage. `columns` replace
    /// the names that the program's notes have.
    pub(super) async fn export(
        &self,
        export: TableExport,
        columns: Vec<String>,
    ) -> Result<Option<Blob>, PageError> {
        let max_bytes = match export {
            TableExport::Workbook => MAX_TABLE_BYTES,
            _ => len(&self.result),
        };
        let (bytes, layout) = self.values(columns, max_bytes).await?;
        let converted = match (export, &layout) {
            (TableExport::Workbook, _) => {
                let workbook = spreadsheet::make(&layout, &bytes).await?;
                return Piece::of_array(&workbook)?.to_blob().map(Some);
            }
            (TableExport::NextStage, _) => return next_table(bytes, &layout),
            (TableExport::NextValues, _) => return next_values(bytes, &layout),
            (TableExport::Json, _) => in_format(ValueFormat::Json, &bytes)?,
            (TableExport::Csv, Layout::FunctionValues { .. }) => {
                in_format(ValueFormat::Csv, &bytes)?
            }
            (TableExport::Csv, _) => {
                let (rows, mut csv) = (Rows::new(text(bytes), &layout), Vec::new());
                let written = rows.with_column_names().write(TableFormat::Csv, &mut csv);
                written.expect("a vector takes all bytes");
                csv
            }
        };
        blob_of(&converted).map(Some)
    }

    /// The result with its exact values, and how to read it.
    async fn values(
        &self,
        columns: Vec<String>,
        max_bytes: u64,
    ) -> Result<(Vec<u8>, Layout), PageError> {
        // Also refuses a sweep that is too large.
        let printed = whole(&self.result, max_bytes).await?;
        if let (Some(outputs), Layout::Sweep) = (&self.sweep, &self.layout) {
            let mut host = Outputs::default();
            let values =
                sweep_table(&mut host, outputs.clone(), self.texts, TableFormat::Values).await?;
            return Ok((host.load(&values).await?, Layout::Values));
        }
        let layout = match &self.layout {
            Layout::Named(_) if !columns.is_empty() => Layout::Named(columns),
            layout => layout.clone(),
        };
        Ok((printed, layout))
    }
}

/// Converts the exact result of a function on values.
pub(super) fn in_format(format: ValueFormat, exact: &[u8]) -> Result<Vec<u8>, PageError> {
    let converted = format.convert(exact);
    converted.map_err(|error| PageError::new(ErrorCode::TooLarge, error.to_string()))
}

/// The text of these bytes. Invalid UTF-8 is replaced.
fn text(bytes: Vec<u8>) -> String {
    String::from_utf8(bytes)
        .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned())
}

/// As on the command line, lines between tabs that begin with a row of words are read like a file.
fn next_table(result: Vec<u8>, layout: &Layout) -> Result<Option<Blob>, PageError> {
    let is_open_as_file = has_open_header(&result);
    let rows = Rows::for_next_stage(result, layout);
    let rows = rows.filter(|rows| !(rows.is_plain_text(layout) && rows.may_have_header()));
    let (rows, media_type) = match rows {
        None if is_open_as_file => return with_type(&blob_of(&[])?, OPEN_HEADER).map(Some),
        Some(rows) if !rows.is_empty() && rows.has_open_header(layout) => {
            (rows.with_first_array_as_header(), OPEN_HEADER)
        }
        Some(rows) if rows.has_guessed_header(layout) => (Some(rows), "text/csv"),
        rows => (rows, NAMED_HEADER),
    };
    let Some(rows) = rows else {
        return Ok(None);
    };

    let mut csv = Vec::new();
    let written = rows.with_column_names().write_exact(&mut csv);
    written.expect("a vector takes all bytes");
    with_type(&blob_of(&csv)?, media_type).map(Some)
}

/// `None` if a function on values reads the result like a file.
fn next_values(result: Vec<u8>, layout: &Layout) -> Result<Option<Blob>, PageError> {
    if let Layout::FunctionValues { .. } = layout {
        return blob_of(&result).map(Some);
    }
    let rows = layout
        .has_named_columns()
        .then(|| Rows::for_next_stage(result, layout));
    let Some(rows) = rows.flatten() else {
        return Ok(None);
    };
    let mut converted = Vec::new();
    let written = rows.with_column_names().write_for_values(&mut converted);
    written.expect("a vector takes all bytes");
    with_type(&blob_of(&converted)?, NAMED_HEADER).map(Some)
}
