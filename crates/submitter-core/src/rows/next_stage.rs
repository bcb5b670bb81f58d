//! The result of one job as the table that another job reads.

use super::{BEGINNING_BYTES, Cell, Format, Layout, Rows, is_word};
use crate::function::FunctionNeeds;
use crate::input::{Doubt, DoubtfulLine, Example};
use shared::job::split::SplitSpec;
use shared::program::manifest::{DefaultSplit, Manifest};
use shared::text::json;
use std::io::{self, Write};
use tables::Table;

/// Whether a program reads a table. One that reads lines does not, even if the user chooses the
/// split `csv` to skip the first line.
pub fn reads_table(manifest: &Manifest, needs: FunctionNeeds) -> bool {
    matches!(
        needs.default_split(manifest),
        DefaultSplit::Data(SplitSpec::Csv { .. })
    )
}

/// The same as [`Rows::has_open_header`], for a result that is read like a file. A file of nothing
/// but words has a header by custom, but a program need not print one.
pub fn has_open_header(result: &[u8]) -> bool {
    let beginning = String::from_utf8_lossy(result.get(..BEGINNING_BYTES).unwrap_or(result));
    !beginning.is_empty() && !Table::new(&beginning).number_columns().contains(&true)
}

/// The refusal of a result with an open header, which messages call `name`.
pub fn open_header_doubt(name: &str) -> DoubtfulLine {
    DoubtfulLine {
        doubt: Doubt::HeaderIsData,
        place: Example {
            file: name.to_owned(),
            line: 1,
            text: String::new(),
        },
    }
}

impl Layout {
    /// Whether a function on values needs the result in another form: see
    /// [`Rows::write_for_values`]. It reads any other result like a file.
    pub const fn has_named_columns(&self) -> bool {
        matches!(
            self,
            Self::Named(_) | Self::HeaderLine | Self::Sweep | Self::Values
        )
    }
}

impl Rows {
    /// Whether a result with this beginning is worth reading with [`Self::for_next_stage`].
    pub fn may_be_next_table(result: &[u8], layout: &Layout) -> bool {
        let beginning = String::from_utf8_lossy(result.get(..BEGINNING_BYTES).unwrap_or(result));
        let first = beginning.lines().next().unwrap_or_default();
        *layout != Layout::Unknown
            || first.starts_with(['{', '['])
            || first.contains('\t')
            || is_number(first)
    }

    /// `None` if the result is neither a table nor a list of numbers. It may still be CSV, which
    /// the next job reads like a file.
    pub fn for_next_stage(result: Vec<u8>, layout: &Layout) -> Option<Self> {
        if !Self::may_be_next_table(&result, layout) {
            return None;
        }
        let rows = Self::new(String::from_utf8(result).ok()?, layout);
        if !rows.is_plain_text(layout) {
            return Some(rows);
        }
        // R puts quotes around its names and texts, and they are no part of the values.
        let has_quotes = !rows.header.is_empty() && rows.text.starts_with('"');
        let all = |is_row: fn(&str) -> bool| rows.text.lines().all(is_row);
        let is_table = !has_quotes && (all(|line| line.contains('\t')) || all(is_number));
        is_table.then_some(rows)
    }

    /// Whether neither the program nor JSON says what the rows and columns are.
    pub fn is_plain_text(&self, layout: &Layout) -> bool {
        *layout == Layout::Unknown && self.format == Format::Tabs
    }

    /// Whether the first row counts as data, although it has only words and may be a header.
    pub fn may_have_header(&self) -> bool {
        self.header.is_empty()
            && self
                .cells(0)
                .iter()
                .all(|cell| cell.text.is_empty() || is_word(cell))
    }

    /// Whether nothing shows if the first of a program's JSON arrays is their header.
    pub fn has_open_header(&self, layout: &Layout) -> bool {
        *layout == Layout::Unknown && self.may_have_header()
    }

    /// Whether the first row was taken as the header only because it looks like one.
    pub fn has_guessed_header(&self, layout: &Layout) -> bool {
        *layout == Layout::Unknown
            && !self.header.is_empty()
            && !matches!(self.format, Format::Objects(_))
    }

    /// Makes the first of JSON arrays the header. `None` if the rows are something else.
    pub fn with_first_array_as_header(mut self) -> Option<Self> {
        if self.header.is_empty() {
            self.take_header();
        }
        (self.format == Format::Arrays).then_some(self)
    }

    /// Writes the rows for a function on values: those of a sweep as objects, and others as a
    /// table, whose types are then decided like those of a file.
    pub fn write_for_values(&self, out: &mut dyn Write) -> io::Result<()> {
        if self.format != Format::Values {
            return self.write_exact(out);
        }
        let keys: Vec<String> = self.header.iter().map(|name| json::string(name)).collect();
        for row in 0..self.len() {
            let cells = keys.iter().zip(self.cells(row));
            let fields: Vec<_> = cells
                .map(|(key, cell)| format!("{key}:{}", cell.to_json()))
                .collect();
            writeln!(out, "{{{}}}", fields.join(","))?;
        }
        Ok(())
    }

    /// Writes CSV that programs read without trimming a cell or skipping a row: every cell is
    /// quoted, and only the header ends with CR LF (`tables::is_exact`).
    pub fn write_exact(&self, out: &mut dyn Write) -> io::Result<()> {
        let mut write = |cells: Vec<Cell<'_>>, line_end: &str| {
            let quote = |cell: &Cell<'_>| format!("\"{}\"", cell.text.replace('"', "\"\""));
            let quoted: Vec<String> = cells.iter().map(quote).collect();
            write!(out, "{}{line_end}", quoted.join(","))
        };
        write(self.header.iter().map(Cell::string).collect(), "\r\n")?;
        (0..self.len()).try_for_each(|row| write(self.cells(row), "\n"))
    }
}

fn is_number(line: &str) -> bool {
    line.parse::<f64>().is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The header and the rows as a program reads them, with `|` between cells.
    fn read_by_next_job(result: &str, layout: &Layout) -> Option<Vec<String>> {
        let rows = Rows::for_next_stage(result.into(), layout)?;
        let mut csv = Vec::new();
        rows.with_column_names().write_exact(&mut csv).unwrap();
        let csv = String::from_utf8(csv).unwrap();
        assert_eq!(tables::lines_above_header(&csv), 0, "{csv}");
        let table = Table::new(&csv);
        let rows = table
            .records()
            .map(|row| row.texts().collect::<Vec<_>>().join("|"));
        Some([table.names.join("|")].into_iter().chain(rows).collect())
    }

    #[test]
    fn the_next_job_reads_the_header_every_row_and_the_exact_values() {
        let named = Layout::Named(vec!["word".into(), "n".into()]);
        for (result, layout, expected) in [
            (
                "{\"a\":\" x \",\"2024\":12345678901234567890}\n{\"a\":null}\n{}\n",
                Layout::Unknown,
                vec!["a|2024", " x |12345678901234567890", "|", "|"],
            ),
            (
                "[\"a;b\"]\n[[\"-O2\"]]\n[\"\\\"a\\\" or\\r\\nb\"]\n",
                Layout::Values,
                vec!["a;b", "-O2", "\"a\" or\r\nb"],
            ),
            (
                "#the\t2\ntotal\t1\n",
                named,
                vec!["word|n", "#the|2", "total|1"],
            ),
            (
                "Ulm\t2\nRom\t3",
                Layout::Unknown,
                vec!["column 1|column 2", "Ulm|2", "Rom|3"],
            ),
            (
                "[1]\n[2,3]\n",
                Layout::Unknown,
                vec!["column 1|column 2", "1", "2|3"],
            ),
            (
                "town\tn\nUlm\t2\n",
                Layout::Unknown,
                vec!["town|n", "Ulm|2"],
            ),
            (
                "town\t2023\t2024\nUlm\t1\t2\n",
                Layout::Unknown,
                vec!["town|2023|2024", "Ulm|1|2"],
            ),
            (
                "Ulm\tn/a\nRom\t3\n",
                Layout::Unknown,
                vec!["column 1|column 2", "Ulm|n/a", "Rom|3"],
            ),
            (
                "Ann\t1950\t2020\nBob\t1890\t1960\n",
                Layout::Unknown,
                vec![
                    "column 1|column 2|column 3",
                    "Ann|1950|2020",
                    "Bob|1890|1960",
                ],
            ),
            ("1.5\n2\n", Layout::Unknown, vec!["column 1", "1.5", "2"]),
        ] {
            assert_eq!(
                read_by_next_job(result, &layout).unwrap(),
                expected,
                "{result}"
            );
        }
    }

    #[test]
    fn objects_may_have_many_keys_unless_most_cells_would_be_empty() {
        let fields: Vec<_> = (0..300).map(|key| format!("\"k{key}\":1")).collect();
        let read = |between| {
            read_by_next_job(&format!("{{{}}}\n", fields.join(between)), &Layout::Unknown)
        };
        assert_eq!(read(",").unwrap()[1], ["1"; 300].join("|"));
        assert_eq!(read("}\n{"), None);
    }

    #[test]
    fn other_text_is_not_converted() {
        for text in [
            "\"a\"\t\"n\"\n\"x\"\t1\n",
            "a,b\n1,2\n",
            "a\tb\ntitle\n",
            "{\"a\":1}\nplain\n",
            "",
        ] {
            assert_eq!(read_by_next_job(text, &Layout::Unknown), None, "{text}");
        }
    }
}
