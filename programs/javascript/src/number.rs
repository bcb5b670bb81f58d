//! `number(text)`: reads a number as its table writes it, by the rules of the crate `tables`.

use crate::messages::shortened;
use std::borrow::Cow;
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use tables::{Mark, Marks, NO_SEPARATOR, Reading, SAMPLE_ROWS, Table};

const NAME_THE_MARK: &str = r#"name the decimal mark with number(text, ",") or number(text, ".")"#;

pub(crate) struct NumberReader {
    table: Option<&'static Table<'static>>,
    /// Found when the first number with two readings is read.
    shown: OnceCell<ShownMarks>,
    /// Cells of the columns with lists. Found when the first number with a comma is read.
    beside_lists: OnceCell<BTreeSet<String>>,
}

/// The decimal marks that a table shows.
#[derive(Default)]
struct ShownMarks {
    of_table: Marks,
    /// For each cell with two readings: the marks of the columns in which it occurs.
    of_cell: BTreeMap<Cow<'static, str>, Marks>,
}

impl NumberReader {
    pub(crate) const fn new(table: Option<&'static Table<'static>>) -> Self {
        Self {
            table,
            shown: OnceCell::new(),
            beside_lists: OnceCell::new(),
        }
    }

    /// Reads a text with the decimal mark that the script names, or else with that of the table.
    pub(crate) fn read(&self, text: &str, mark: &str) -> Result<f64, String> {
        let text = text.trim();
        let chosen = match mark {
            "." => Mark::Point,
            "," => Mark::Comma,
            "" => self.choose_mark(text).ok_or_else(|| {
                format!(
                    "\"{}\" can be read in two ways: {NAME_THE_MARK}",
                    shortened(text)
                )
            })?,
            _ => return Err(NAME_THE_MARK.to_owned()),
        };
        read(text, chosen).ok_or_else(|| {
            let problem = format!("\"{}\" is not a number", shortened(text));
            if mark.is_empty() && read(text, Mark::Comma).is_some() {
                return format!("{problem} with a decimal point: {NAME_THE_MARK}");
            }
            problem
        })
    }

    /// `None` if the mark would be a guess, or if the text may be a list.
    fn choose_mark(&self, text: &str) -> Option<Mark> {
        let separator = self
            .table
            .map_or(NO_SEPARATOR, |table| table.body.separator);
        if self.table.is_some_and(Table::excludes_decimal_commas) || !text.contains(['.', ',']) {
            return Some(Mark::Point);
        }
        let find = || self.table.map_or_default(cells_beside_lists);
        if text.contains(',') && self.beside_lists.get_or_init(find).contains(text) {
            return None;
        }
        match Reading::of(text) {
            Reading::One(mark) => return Some(mark),
            Reading::Two => {}
            _ => return Some(Mark::Point),
        }
        let find = || self.table.map_or_default(ShownMarks::of);
        let shown = self.shown.get_or_init(find);
        let column = shown.of_cell.get(text).copied().unwrap_or_default();
        let choice = match (self.table.is_some_and(Table::is_exact), text.contains(',')) {
            (true, true) => column.choose_after_stage(shown.of_table, Mark::Comma),
            (true, false) => column.choose_after_stage(shown.of_table, Mark::Point),
            (false, _) => column.choose(shown.of_table, separator),
        };
        let has_thousands = !text.contains(choice.mark.sign());
        let is_guess = choice.guesses_decimals || (has_thousands && choice.guesses_thousands);
        (!is_guess).then_some(choice.mark)
    }
}

impl ShownMarks {
    fn of(table: &Table<'static>) -> Self {
        let mut columns = vec![(Marks::default(), BTreeSet::new()); table.names.len()];
        for record in table.records() {
            for (cell, (shown, ambiguous)) in record.cells.into_iter().zip(&mut columns) {
                if cell.text.contains(['.', ',']) && shown.add(&cell.text) == Reading::Two {
                    ambiguous.insert(cell.text);
                }
            }
        }
        let of_table = Marks::of_columns(columns.iter().map(|(shown, _)| *shown));
        let mut of_cell = BTreeMap::<_, Marks>::new();
        for (shown, ambiguous) in columns {
            for cell in ambiguous {
                let marks = of_cell.entry(cell).or_default();
                marks.point |= shown.point;
                marks.comma |= shown.comma;
            }
        }
        Self { of_table, of_cell }
    }
}

/// The cells of the columns that have a list such as `8,4,2` in their first rows.
fn cells_beside_lists(table: &Table<'_>) -> BTreeSet<String> {
    let mut columns = vec![Marks::default(); table.names.len()];
    for record in table.records().take(SAMPLE_ROWS) {
        for (cell, shown) in record.texts().zip(&mut columns) {
            shown.add(cell);
        }
    }
    let mut cells = BTreeSet::new();
    for (at, _) in columns.iter().enumerate().filter(|(_, shown)| shown.list) {
        cells.extend(table.records().map(|record| record.cell(at).to_owned()));
    }
    cells
}

fn read(text: &str, mark: Mark) -> Option<f64> {
    let number: f64 = mark.normalize(text)?.parse().ok()?;
    number.is_finite().then_some(number)
}
