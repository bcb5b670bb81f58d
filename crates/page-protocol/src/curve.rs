//! A column of a table as a curve, which shows what published data looks like.

use std::fmt::Write as _;

/// Newest rows that are drawn.
const ROWS: usize = 1_000;
/// Maximum number of points of a curve. Each is the average of as many rows.
const POINTS: usize = 100;
/// Longest name of a column or row, characters.
const NAME_CHARS: usize = 30;
/// Width and height of the drawing.
const WIDTH: f64 = 400.0;
const HEIGHT: f64 = 100.0;
/// Space above and below the curve, so that its line is seen whole.
const MARGIN: f64 = 4.0;

/// The newest rows of a table.
#[derive(Debug, Clone, PartialEq)]
pub struct Curve {
    /// Name of the column that is drawn.
    pub column: String,
    /// Number of rows.
    pub rows: u32,
    /// What the first column says of the first and of the last row, such as their times.
    pub ends: [String; 2],
    /// The lowest and the highest point.
    pub range: [f64; 2],
    points: Vec<f64>,
}

impl Curve {
    /// Draws the last column that has only numbers. The first column names the rows. `None` if
    /// there is no such column, or fewer than two numbers in it. `text` begins with the header,
    /// which may come again.
    pub fn of_table(text: &str) -> Option<Self> {
        let mut lines = text.lines();
        let header = lines.next()?;
        let separators = [',', ';', '\t'].into_iter();
        let separator = separators.max_by_key(|separator| header.matches(*separator).count())?;
        let names = cells(header, separator);
        let lines: Vec<&str> = lines.filter(|line| *line != header).collect();
        let newest = lines.get(lines.len().saturating_sub(ROWS)..)?;
        let rows = newest.iter().map(|line| cells(line, separator));
        // Leaves out empty lines, and records with line feeds in them.
        let rows: Vec<_> = rows.filter(|row| row.len() == names.len()).collect();
        let mut columns = names.iter().enumerate().skip(1).rev();
        let (column, numbers) = columns.find_map(|(at, name)| Some((name, numbers(&rows, at)?)))?;
        let rows_in_point = numbers.len().div_ceil(POINTS);
        let points: Vec<f64> = numbers.chunks(rows_in_point).map(average).collect();
        let lowest = points.iter().copied().fold(f64::INFINITY, f64::min);
        let highest = points.iter().copied().fold(f64::NEG_INFINITY, f64::max);
        if !(highest - lowest).is_finite() {
            return None;
        }
        let end = |row: Option<&Vec<&str>>| row.and_then(|row| row.first()).map(|name| cut(name));
        Some(Self {
            column: cut(column),
            rows: count(&rows),
            ends: [end(rows.first())?, end(rows.last())?],
            range: [lowest, highest],
            points,
        })
    }

    /// The curve as an SVG path, from left to right in a box of 400 × 100.
    pub fn path(&self) -> String {
        let [lowest, highest] = self.range;
        let last = count(&self.points).saturating_sub(1).max(1);
        let mut path = String::new();
        for (at, point) in (0_u32..).zip(&self.points) {
            let x = WIDTH * f64::from(at) / f64::from(last);
            let share = if highest > lowest {
                (point - lowest) / (highest - lowest)
            } else {
                0.5
            };
            let y = HEIGHT - MARGIN - share * (HEIGHT - 2.0 * MARGIN);
            let command = if at == 0 { 'M' } else { 'L' };
            // Writing to a String does not fail.
            let _ = write!(path, "{command}{x:.1} {y:.1}");
        }
        path
    }
}

/// The cells of a line. A separator in quotes belongs to its cell.
fn cells(line: &str, separator: char) -> Vec<&str> {
    let mut is_quoted = false;
    let cells = line.split(|letter: char| {
        is_quoted ^= letter == '"';
        letter == separator && !is_quoted
    });
    cells.map(|cell| cell.trim().trim_matches('"')).collect()
}

/// The numbers of a column, without its empty cells. `None` if it has anything else, or fewer than
/// two numbers.
fn numbers(rows: &[Vec<&str>], column: usize) -> Option<Vec<f64>> {
    let cells = rows.iter().filter_map(|row| row.get(column));
    let cells = cells.filter(|cell| !cell.is_empty());
    let numbers = cells.map(|cell| cell.parse().ok().filter(|number: &f64| number.is_finite()));
    let numbers: Vec<f64> = numbers.collect::<Option<_>>()?;
    (numbers.len() > 1).then_some(numbers)
}

fn average(numbers: &[f64]) -> f64 {
    numbers.iter().sum::<f64>() / f64::from(count(numbers))
}

fn count<T>(items: &[T]) -> u32 {
    u32::try_from(items.len()).unwrap_or(u32::MAX)
}

fn cut(name: &str) -> String {
    name.chars().take(NAME_CHARS).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_column_of_numbers_is_drawn() {
        let table = "hour,dust,place\n6:00,12,park\n7:00,,park\n8:00,14,street\n";
        let curve = Curve::of_table(table).unwrap();
        assert_eq!(curve.column, "dust");
        assert_eq!(curve.ends, ["6:00", "8:00"]);
        assert_eq!((curve.rows, curve.range), (3, [12.0, 14.0]));
        assert_eq!(curve.path(), "M0.0 96.0L400.0 4.0");
    }

    #[test]
    fn quotes_and_other_separators_are_understood() {
        let table = "day;\"dust; fine\"\n1;\"3\"\n2;\"3\"\n";
        let curve = Curve::of_table(table).unwrap();
        assert_eq!(curve.column, "dust; fine");
        assert_eq!(curve.path(), "M0.0 50.0L400.0 50.0");
        assert!(Curve::of_table("day\tdust\n1\t3\n2\t4\n").is_some());
    }

    #[test]
    fn the_newest_of_many_rows_are_drawn_by_their_averages() {
        let row = |number: u32| format!("{number},{number}\n");
        // The chunks of a table begin with its header.
        let chunk = |first: u32| {
            "at,value\n".to_owned() + &(first..first + 2500).map(row).collect::<String>()
        };
        let curve = Curve::of_table(&(chunk(0) + &chunk(2500))).unwrap();
        assert_eq!(curve.ends, ["4000", "4999"]);
        assert_eq!((curve.rows, curve.range), (1000, [4004.5, 4994.5]));
        assert_eq!(curve.path().matches('L').count(), 99);
    }

    #[test]
    fn without_two_numbers_in_a_column_nothing_is_drawn() {
        for table in [
            "",
            "id\n1\n2\n",
            "bird,place\nheron,lake\nduck,pond\n",
            "hour,dust\n6,12\n",
            "hour,dust\n6,12\n7,inf\n",
            "hour,dust\n6,1.7e308\n7,-1.7e308\n",
        ] {
            assert_eq!(Curve::of_table(table), None, "{table}");
        }
    }
}
