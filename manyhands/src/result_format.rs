//! `--format`: writes a result as it is, or as a spreadsheet.

use crate::failure::usage;
use anyhow::Result;
use clap::ValueEnum;
use shared::job::sweep::TableFormat;
use shared::submitter::rows::Layout;
use std::io::{self, IsTerminal as _, Write};
use submitter::output_file::Output;
use submitter::spreadsheet::{MAX_RESULT_BYTES, SpreadsheetError, workbook};

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum ResultFormat {
    Exact,
    Xlsx,
}

impl ResultFormat {
    /// Checks, before anything is computed, that the result can go to `output` in this format.
    pub(crate) fn check(self, output: &Output, wants_result: bool) -> Result<()> {
        let is_terminal = *output == Output::Stdout && io::stdout().is_terminal();
        if self == Self::Xlsx && (is_terminal || !wants_result) {
            return Err(usage(
                "--format xlsx needs a file for the result: add --output FILE.xlsx",
            ));
        }
        Ok(())
    }

    /// How the table of a sweep is to be written before it gets this format.
    pub(crate) fn table_format(self, output: &Output) -> TableFormat {
        match self {
            Self::Exact => output.table_format(),
            Self::Xlsx => TableFormat::Tsv,
        }
    }

    /// Calls `write`, and passes on to `out` what it writes.
    pub(crate) fn convert<T, E: From<io::Error>>(
        self,
        layout: &Layout,
        out: &mut dyn Write,
        write: impl FnOnce(&mut dyn Write) -> Result<T, E>,
    ) -> Result<T, E> {
        if self == Self::Exact {
            return write(out);
        }
        let mut result = Bounded(Vec::new());
        let written = write(&mut result)?;
        out.write_all(&workbook(result.0, layout).map_err(|error| refused(&error))?)?;
        Ok(written)
    }
}

fn refused(error: &SpreadsheetError) -> io::Error {
    io::Error::other(format!("{error}; leave out --format xlsx"))
}

/// Takes no more bytes than a spreadsheet can be made of.
struct Bounded(Vec<u8>);

impl Write for Bounded {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.0.len() + bytes.len() > MAX_RESULT_BYTES {
            return Err(refused(&SpreadsheetError::TooLarge));
        }
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
