//! The result of a sweep: a table with the parameters beside the answers.

use super::{TextParameters, number};
use shared::guest::files::TaskOutput;
use shared::text::cell::Cell;
use shared::text::json;
use shared::text::plain::plain_lines;
use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};

/// An answer that needs columns beyond these stays in one cell, unless it fills half of all columns.
/// Otherwise objects with ever new keys would make the table grow with the square of its rows.
const MAX_COLUMNS: usize = 256;
/// The same for answers that do. A spreadsheet has no more.
const MAX_FILLED_COLUMNS: usize = 16_384;
/// Column of answers that are no objects.
pub(super) const RESULT: &str = "result";
/// Column with the name of a task's input file.
const INPUT: &str = "input";

/// How a table is written.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum TableFormat {
    /// Without quotes. A tab or line feed in a cell becomes `\t` or `\n`.
    #[default]
    Tsv,
    /// With the quotes of RFC 4180.
    Csv,
    /// Unchanged cells with their types, of which a workbook is made: each line is a JSON array of
    /// [encoded](Cell::encode) cells.
    Values,
}

impl TableFormat {
    /// The format for a file of this name.
    pub fn of_file(name: &str) -> Self {
        match name.rsplit_once('.') {
            Some((_, ending)) if ending.eq_ignore_ascii_case("csv") => Self::Csv,
            Some((_, ending)) if ending.eq_ignore_ascii_case("xlsx") => Self::Values,
            _ => Self::Tsv,
        }
    }

    /// A line of texts, which are only escaped.
    pub fn line(self, cells: impl Iterator<Item = impl AsRef<str>>) -> String {
        self.join(cells.map(|cell| self.escape(cell.as_ref())))
    }

    /// A line of a result. Where cells have no types, they are made [harmless](as_text).
    pub fn row<'a>(self, cells: impl IntoIterator<Item = impl Borrow<Cell<'a>>>) -> String {
        self.join(cells.into_iter().map(|cell| {
            let cell: &Cell<'a> = cell.borrow();
            match self {
                Self::Tsv | Self::Csv => self.escape(&as_text(&cell.text)),
                Self::Values => cell.encode(),
            }
        }))
    }

    fn join(self, cells: impl Iterator<Item = String>) -> String {
        let cells: Vec<_> = cells.collect();
        match self {
            Self::Tsv => cells.join("\t") + "\n",
            Self::Csv => cells.join(",") + "\n",
            Self::Values => format!("[{}]\n", cells.join(",")),
        }
    }

    pub(super) fn escape(self, cell: &str) -> String {
        match self {
            Self::Tsv => cell.replace('\t', "\\t").replace('\n', "\\n"),
            Self::Csv if cell.contains([',', ';', '\t', '"', '\n', '\r']) => {
                format!("\"{}\"", cell.replace('"', "\"\""))
            }
            Self::Csv => cell.to_owned(),
            Self::Values => Cell::string(cell).encode(),
        }
    }
}

/// Columns of tasks come before those of answers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Origin {
    Input,
    Parameter,
    Answer,
}

/// Cells with the number of their column.
type Cells = Vec<(usize, Cell<'static>)>;
/// A cell of an answer with the name of its column.
type Field = (String, Cell<'static>);

/// Collects the outputs of a sweep, because the last one may still add a column.
///
/// Each line of an output is a row. The fields of a JSON object are columns, and so are the parts
/// of another line between its tabs. A task without output has one row.
#[derive(Debug, Default)]
pub struct SweepTable {
    texts: TextParameters,
    /// Each column with a number, in the order in which they were first seen.
    columns: BTreeMap<(Origin, String), usize>,
    /// Columns of answers with a cell that does not repeat a parameter. The others are left out.
    shown_answers: BTreeSet<usize>,
    /// For each task, the cells of its label and those of each answer.
    tasks: Vec<(Cells, Vec<Cells>)>,
}

impl SweepTable {
    pub fn new(texts: TextParameters) -> Self {
        Self {
            texts,
            ..Self::default()
        }
    }

    /// Adds the rows of the next task.
    pub fn push(&mut self, output: &TaskOutput<'_>) {
        let (input, parameters) = (&output.label.name, &output.label.parameters);
        let mut label = Cells::new();
        if !input.is_empty() {
            label.push((
                self.column(Origin::Input, INPUT),
                Cell::string(input.clone()),
            ));
        }
        for (index, (name, value)) in parameters.iter().enumerate() {
            let cell = if self.texts.contains(index) {
                Cell::string(value.clone())
            } else {
                Cell::plain(value.clone())
            };
            label.push((self.column(Origin::Parameter, name), cell));
        }
        let no_text = format!("({} bytes that are not UTF-8)", output.stdout.len());
        let text = str::from_utf8(output.stdout).unwrap_or(&no_text);
        // Tools may print one object over several lines.
        let lines = if text.trim().is_empty() || object_fields(text).is_some() {
            vec![text.trim()]
        } else {
            text.lines().filter(|line| !line.is_empty()).collect()
        };
        let answers = lines.into_iter().map(|line| self.answer(line, parameters));
        let answers = answers.collect();
        self.tasks.push((label, answers));
    }

    fn answer(&mut self, line: &str, parameters: &[(String, String)]) -> Cells {
        let mut fields = object_fields(line).unwrap_or_else(|| tab_fields(line));
        let keys = fields
            .iter()
            .map(|(name, _)| (Origin::Answer, name.clone()));
        let added = keys.filter(|key| !self.columns.contains_key(key)).count();
        let most = (2 * fields.len()).clamp(MAX_COLUMNS, MAX_FILLED_COLUMNS);
        if added > most.saturating_sub(self.columns.len()) {
            fields = vec![(RESULT.to_owned(), Cell::plain(line.to_owned()))];
        }
        let cell = |field: Field| {
            let column = self.column(Origin::Answer, &field.0);
            if !parameters.iter().any(|given| repeats(&field, given)) {
                self.shown_answers.insert(column);
            }
            (column, field.1)
        };
        fields.into_iter().map(cell).collect()
    }

    fn column(&mut self, origin: Origin, name: &str) -> usize {
        let next = self.columns.len();
        *self
            .columns
            .entry((origin, name.to_owned()))
            .or_insert(next)
    }

    /// Writes the header and all rows.
    pub fn write(&self, format: TableFormat, out: &mut dyn Write) -> io::Result<()> {
        let mut columns: Vec<_> = self.columns.iter().collect();
        columns.retain(|((origin, _), column)| {
            *origin != Origin::Answer || self.shown_answers.contains(*column)
        });
        columns.sort_by_key(|((origin, _), column)| (*origin, **column));
        let (mut header, mut taken) = (Vec::new(), BTreeSet::new());
        for ((_, name), _) in &columns {
            let mut name = if format == TableFormat::Values {
                name.clone()
            } else {
                as_text(name)
            };
            while !taken.insert(name.clone()) {
                name.push_str(" (2)");
            }
            header.push(name);
        }
        out.write_all(format.line(header.iter()).as_bytes())?;
        let empty = Cell::default();
        for (label, answers) in &self.tasks {
            for answer in answers {
                let cells = label.iter().chain(answer);
                let row: BTreeMap<_, _> = cells.map(|(column, cell)| (*column, cell)).collect();
                let cells = columns
                    .iter()
                    .map(|(_, column)| row.get(*column).copied().unwrap_or(&empty));
                out.write_all(format.row(cells).as_bytes())?;
            }
        }
        Ok(())
    }
}

/// Whether a field only repeats a parameter, as in `return { ...row, score }`.
fn repeats((field, cell): &Field, (name, value): &(String, String)) -> bool {
    let text = &*cell.text;
    let is_same_fraction = || {
        value.contains(['.', 'e', 'E']) && number(text).is_some() && number(text) == number(value)
    };
    field == name && (text == value || is_same_fraction())
}

/// A cell that neither a terminal nor a spreadsheet executes. An apostrophe goes before what could
/// be a formula, also behind a quote, which a spreadsheet removes.
pub fn as_text(cell: &str) -> String {
    let mark = if is_formula(cell) { "'" } else { "" };
    format!("{mark}{}", plain_lines(cell))
}

/// A cell of a written table without the apostrophe that keeps it from being a formula.
pub fn without_mark(cell: &str) -> &str {
    let marked = cell.strip_prefix('\'').filter(|rest| is_formula(rest));
    marked.unwrap_or(cell)
}

/// Whether a spreadsheet would run a cell. `-3,5` is a number where the comma is the decimal mark.
pub fn is_formula(cell: &str) -> bool {
    let start = cell.trim_start_matches(|char: char| char.is_whitespace() || char == '"');
    let is_number =
        |text: &str| text.parse::<f64>().is_ok() || tables::Reading::of(text).is_number();
    start.starts_with(['=', '+', '-', '@']) && !is_number(cell.trim())
}

fn tab_fields(line: &str) -> Vec<Field> {
    let field = |(index, text): (usize, &str)| match index {
        0 => (RESULT.to_owned(), Cell::plain(text.to_owned())),
        _ => (
            format!("{RESULT} {}", index + 1),
            Cell::plain(text.to_owned()),
        ),
    };
    line.split_terminator('\t')
        .take(MAX_FILLED_COLUMNS + 1)
        .enumerate()
        .map(field)
        .collect()
}

fn object_fields(text: &str) -> Option<Vec<Field>> {
    let fields = json::object_fields(text)?.into_iter();
    Some(
        fields
            .map(|(name, value)| (name, Cell::json(value).into_owned()))
            .collect(),
    )
}
