//! Writes the points of a sweep as a user would: typed where that is possible, else as a table.

use super::{Recovery, TABLE_FILE, Task};
use std::collections::BTreeSet;
use submitter_core::input::ReadOptions;
use submitter_core::sweep::{Axis, Sweep, SweepError, TableFormat};

/// So many whole numbers in a row are written as a range.
const SHORTEST_RANGE: usize = 4;

impl Recovery<'_> {
    /// The typed lines and the table that give these points. Typed parameters come first.
    pub(super) fn parameters(&self, points: &[Task<'_>]) -> Option<(String, Option<String>)> {
        let first = &points.first()?.label.parameters;
        let args = String::from_utf8_lossy(&self.args.join(&0)).into_owned();
        let mut typed = Vec::new();
        for (column, (name, _)) in first.iter().enumerate() {
            let values = distinct_values(points, column);
            // Only a column of a table may be missing in a tool's arguments.
            let is_used = self.is_for_function || args.contains(&format!("{{{name}}}"));
            // Such a text would be expanded as a range, however long that is.
            let has_dots = name.contains("..") || values.iter().any(|value| value.contains(".."));
            if !is_used || has_dots {
                break;
            }
            typed.push((format!("{name}={}", listed(&values)), values.len()));
        }
        (0..=typed.len()).rev().find_map(|count| {
            let (lines, lengths): (Vec<String>, Vec<usize>) =
                typed.iter().take(count).cloned().unzip();
            let combinations = lengths.into_iter().fold(1, usize::saturating_mul);
            let rows = points.get(..points.len() / combinations)?;
            let lines = lines.join("\n");
            // Quotes mark texts only in a file that also has unquoted numbers. Row numbers will do.
            [false, true].into_iter().find_map(|is_numbered| {
                let table = (count < first.len()).then(|| self.table(rows, count, is_numbered));
                let sweep = read_sweep(&lines, table.as_deref()).ok()?;
                self.has_points(&sweep, points)
                    .then(|| (lines.clone(), table))
            })
        })
    }

    /// A CSV file with the parameters from the column `from` on.
    fn table(&self, rows: &[Task<'_>], from: usize, is_numbered: bool) -> String {
        let first = rows.iter().take(1).flat_map(|row| &row.label.parameters);
        let mut table = TableFormat::Csv.line(first.skip(from).map(|(name, _)| name));
        if is_numbered {
            table.insert(0, ',');
        }
        for (number, row) in (1_u32..).zip(rows) {
            let cells = row.label.parameters.iter().enumerate().skip(from);
            let cells = cells.map(|(column, (_, value))| {
                if self.texts.contains(column) || value.contains([',', ';', '\t', '"', '\n', '\r'])
                {
                    format!("\"{}\"", value.replace('"', "\"\""))
                } else {
                    value.clone()
                }
            });
            let cells = is_numbered
                .then(|| number.to_string())
                .into_iter()
                .chain(cells);
            table.push_str(&cells.collect::<Vec<_>>().join(","));
            table.push('\n');
        }
        table
    }

    fn has_points(&self, sweep: &Sweep, points: &[Task<'_>]) -> bool {
        let texts = sweep.text_parameters();
        sweep.point_count() as usize == points.len()
            && sweep.points().zip(points).all(|(point, task)| {
                let mut columns = 0..point.parameters.len();
                point.parameters == task.label.parameters
                    && columns.all(|column| texts.contains(column) == self.texts.contains(column))
                    && (!self.is_for_function
                        || point.function_input() == task.label.wrap(task.data))
            })
    }
}

/// The values of a parameter, in the order in which they first occur.
fn distinct_values<'a>(points: &'a [Task<'_>], column: usize) -> Vec<&'a str> {
    let mut seen = BTreeSet::new();
    let cells = points
        .iter()
        .filter_map(|point| point.label.parameters.get(column));
    let values = cells.map(|(_, value)| value.as_str());
    values.filter(|value| seen.insert(*value)).collect()
}

fn listed(values: &[&str]) -> String {
    let start = values.first().and_then(|first| first.parse::<i32>().ok());
    if let Some(start) = start.filter(|_| values.len() >= SHORTEST_RANGE) {
        let mut numbers = i64::from(start)..;
        let mut pairs = values.iter().zip(&mut numbers);
        if pairs.all(|(value, number)| number.to_string().as_str() == *value) {
            return format!("{start}..{}", numbers.start);
        }
    }
    values.join(",")
}

fn read_sweep(lines: &str, table: Option<&str>) -> Result<Sweep, SweepError> {
    let typed = lines.lines().map(str::parse::<Axis>);
    let table = table.map(|table| {
        Axis::from_csv(
            TABLE_FILE,
            table.as_bytes(),
            None,
            ReadOptions::UNCHECKED,
            &[],
        )
    });
    Sweep::new(typed.chain(table).collect::<Result<_, _>>()?)
}
