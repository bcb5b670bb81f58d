//! Writes the result of a function on values in the format that its file's ending says.

use super::{ResultFormat, ending};
use crate::console::Console;
use shared::text::plain::plain_lines;
use std::io::{self, BufReader, BufWriter, IsTerminal as _, Seek as _, Write};
use submitter::output_file::Output;
use submitter_core::values::ValueFormat;

pub(super) enum ValuesAs {
    Exact,
    Workbook,
    Lines(ValueFormat),
}

pub(super) fn format_for(
    chosen: Option<ResultFormat>,
    output: &Output,
    is_sweep: bool,
) -> ValuesAs {
    let name = chosen
        .map(|format| format.to_string())
        .or_else(|| ending(output));
    ValuesAs::Lines(match name.as_deref() {
        Some("exact") if chosen.is_some() => return ValuesAs::Exact,
        Some("xlsx") => return ValuesAs::Workbook,
        Some("csv") => ValueFormat::Csv,
        Some("tsv" | "tab") => ValueFormat::Tsv,
        Some("json") => ValueFormat::Json,
        Some("jsonl" | "ndjson") => ValueFormat::JsonLines,
        Some("text") if chosen.is_some() => ValueFormat::Text,
        Some("bytes") if chosen.is_some() => ValueFormat::Bytes,
        _ => ValueFormat::usual(is_sweep),
    })
}

/// Calls `write` for the exact result. That waits in a temporary file, so that it need not fit into
/// memory.
pub(super) fn convert<T, E: From<io::Error>>(
    format: ValueFormat,
    (output, out): (&Output, &mut dyn Write),
    console: &Console,
    write: impl FnOnce(&mut dyn Write) -> Result<T, E>,
) -> Result<T, E> {
    let exact = tempfile::tempfile()?;
    let mut buffered = BufWriter::new(&exact);
    let written = write(&mut buffered)?;
    buffered.flush()?;
    let open = || (&exact).rewind().map(|()| BufReader::new(&exact));
    let changes = if *output == Output::Stdout && io::stdout().is_terminal() {
        format.write(open, &mut Harmless(out))?
    } else {
        let mut out = BufWriter::new(out);
        let changes = format.write(open, &mut out)?;
        out.flush()?;
        changes
    };
    for line in changes.lines() {
        console.say(&line);
    }
    Ok(written)
}

/// Replaces the characters that would control a terminal. It gets whole strings.
struct Harmless<'a>(&'a mut dyn Write);

impl Write for Harmless<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let text = plain_lines(&String::from_utf8_lossy(bytes));
        self.0.write_all(text.as_bytes())?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}
