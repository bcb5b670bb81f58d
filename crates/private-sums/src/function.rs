//! A study's own function: it gets the checked rows, and returns objects whose numbers are added
//! up. The caller runs it, in the sandbox of the program `javascript`.

use crate::decimal::{self, estimate};
use crate::form::Units;
use crate::repairs::Repairs;
use crate::table::{Cell, Table};
use shared::job::{BASE_MEMORY_PAGES, Limits, MAX_FUEL};
use shared::sum::form::{Column, Function, Values};
use shared::sum::{Figure, FileNote, FileProblem, Statistic};
use shared::text::json::object_fields;
use std::collections::BTreeMap;
use tables::{ColumnType, HeaderKey, Schema};

/// Name and cells of a column that means nothing.
const FILLER: &str = "(row)";

/// A function that is still to run.
#[derive(Debug)]
pub struct FunctionRun {
    pub script: String,
    /// Its input: CSV with the study's columns only, and with decimal points.
    pub input: Vec<u8>,
    pub columns: Vec<Column>,
    pub(crate) rows: usize,
    pub(crate) notes: Vec<FileNote>,
    pub(crate) repairs: Box<Repairs>,
}

impl FunctionRun {
    /// Limits of both stages. Only the time ends a function that runs for ever.
    pub const LIMITS: Limits = Limits {
        fuel: MAX_FUEL,
        memory_pages: BASE_MEMORY_PAGES,
        output_bytes: 256 << 20,
        wall_ms: 300_000,
    };

    /// An input with one row that the rules allow. An owner tries functions on it before the rules
    /// go on the ledger.
    pub fn example(columns: &[Column]) -> Vec<u8> {
        let cells = columns.iter().map(|column| match &column.values {
            Values::Numbers(range) => range.max.to_string(),
            Values::Choices(choices) => choices.first().cloned().unwrap_or_default(),
        });
        (line(columns.iter().map(|column| column.name.clone())) + &line(cells)).into_bytes()
    }

    /// Checks what a function has returned for the [example](Self::example): objects with only the
    /// names that the rules have. The values may be anything, because no real row need be like it.
    pub fn check_example(function: &Function, output: &[u8]) -> Result<(), FileProblem> {
        each_field(function, output, |_, _| Ok(()))
    }

    pub(crate) fn new(
        function: &Function,
        columns: &[Column],
        table: Table,
        repairs: Repairs,
    ) -> Self {
        // The program leaves out a row of empty cells, unless one more column fills it.
        let has_empty = table.rows().any(|row| row.iter().all(Option::is_none));
        let filler = || has_empty.then(|| FILLER.to_owned());
        let mut input = line(
            columns
                .iter()
                .map(|column| column.name.clone())
                .chain(filler()),
        );
        for row in table.rows() {
            let cells = columns
                .iter()
                .zip(row)
                .map(|(column, cell)| text(column, *cell));
            input += &line(cells.chain(filler()));
        }
        let rows = table.rows().len();
        Self {
            script: function.script.clone(),
            input: input.into_bytes(),
            columns: columns.to_vec(),
            rows,
            notes: table.notes,
            repairs: Box::new(repairs),
        }
    }

    /// The study's rules decide the types, so that they are the same for all contributors.
    pub fn schema(columns: &[Column], input: &[u8]) -> Schema {
        let header = input
            .split(|byte| *byte == b'\n')
            .next()
            .unwrap_or_default();
        let header = String::from_utf8_lossy(header);
        let table = tables::Table::with_separator(&header, b',');
        let column_type = |at: usize| match columns.get(at).map(|column| &column.values) {
            Some(Values::Numbers(_)) => Some(ColumnType::Number),
            Some(Values::Choices(_)) | None => Some(ColumnType::Text),
        };
        Schema {
            header: HeaderKey::of(&table),
            types: (0..table.names.len()).map(column_type).collect(),
        }
    }
}

fn line(cells: impl Iterator<Item = String>) -> String {
    let quoted: Vec<String> = cells
        .map(|cell| format!("\"{}\"", cell.replace('"', "\"\"")))
        .collect();
    quoted.join(",") + "\n"
}

fn text(column: &Column, cell: Cell) -> String {
    let text = cell.and_then(|cell| match &column.values {
        Values::Numbers(range) => Some(Units::of(*range).text(cell.into())),
        Values::Choices(choices) => choices.get(usize::try_from(cell).ok()?).cloned(),
    });
    text.unwrap_or_default()
}

/// Calls `take` with the position and the value of each field that the function has returned.
fn each_field(
    function: &Function,
    output: &[u8],
    mut take: impl FnMut(usize, &str) -> Result<(), FileProblem>,
) -> Result<(), FileProblem> {
    let fail = FileProblem::Function;
    let names = function.numbers.iter().map(String::as_str);
    let places: BTreeMap<&str, usize> = names.zip(0..).collect();
    for line in String::from_utf8_lossy(output).lines() {
        let fields = object_fields(line).ok_or_else(|| {
            fail("it must return objects of numbers, such as { n: 1 }".to_owned())
        })?;
        for (name, value) in fields {
            let place = places
                .get(name.as_str())
                .ok_or_else(|| fail(format!("it returns {name:?}, which the rules do not name")))?;
            take(*place, value)?;
        }
    }
    Ok(())
}

/// The numbers of a report, from what the function has returned. They are rounded once, at the end.
pub(crate) fn numbers(
    function: &Function,
    output: &[u8],
    repairs: &mut Repairs,
) -> Result<Vec<i128>, FileProblem> {
    let fail = FileProblem::Function;
    let mut sums: Vec<_> = function.numbers.iter().map(|name| (name, 0_i128)).collect();
    each_field(function, output, |place, value| {
        let (name, sum) = sums.get_mut(place).expect("each name has a sum");
        let value =
            decimal::parse(value, '.').ok_or_else(|| fail(format!("{name:?} is not a number")))?;
        *sum = sum
            .checked_add(value)
            .ok_or_else(|| fail(format!("{name:?} is too large")))?;
        Ok(())
    })?;
    let range = Units::of(function.range);
    let numbers = sums.into_iter().map(|(name, sum)| {
        if range.round(sum).is_none() {
            let (sum, min, max) = (
                decimal::format_short(sum, decimal::EXACT),
                range.text(range.min),
                range.text(range.max),
            );
            repairs.clamp(fail(format!(
                "{name:?} is {sum}, and the rules allow {min} to {max}"
            )))?;
        }
        Ok(range.clamp(sum) - range.min)
    });
    numbers.collect()
}

/// The numbers of a report of no rows: each sum is as near to 0 as its range allows.
pub(crate) fn zeros(function: &Function) -> Vec<i128> {
    let range = Units::of(function.range);
    vec![range.clamp(0) - range.min; function.numbers.len()]
}

/// What the numbers of so many reports stand for.
pub(crate) fn figures(
    function: &Function,
    numbers: &[i128],
    reports: u32,
    noise: f64,
) -> Vec<Figure> {
    let range = Units::of(function.range);
    let figures = function
        .numbers
        .iter()
        .zip(numbers)
        .map(|(name, number)| Figure {
            group: None,
            statistic: Statistic::Sum,
            column: name.clone(),
            bin: None,
            value: decimal::format(
                number.saturating_add(range.min * i128::from(reports)),
                range.decimals,
            ),
            noise: noise * range.unit(),
            max_shift: Some(estimate(range.span()) * range.unit()),
        });
    figures.collect()
}
