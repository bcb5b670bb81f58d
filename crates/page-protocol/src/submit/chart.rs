//! Charts of a result's rows: bars, lines, or a heat map. They have few enough marks for a page.

use super::table::{ColumnKind, shown};
use serde::{Deserialize, Serialize};
use shared::program::notes::ChartNotes;
use std::collections::{BTreeMap, BTreeSet};
use submitter_core::rows::{Cell, Rows};

const MAX_BARS: usize = 14;
const MAX_LINES: usize = 6;
/// Maximum number of points of a line. Beyond that, only the extremes among neighbours are drawn.
const MAX_POINTS: usize = 400;
/// Maximum number of columns of a heat map, and of rows.
const MAX_SIDE: usize = 60;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ChartKind {
    Bars,
    Lines,
    HeatMap,
}

/// What a chart shows. Columns count from 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChartChoice {
    pub kind: ChartKind,
    /// The column that names the bars, or that runs from left to right.
    pub x: u32,
    /// The column that tells lines apart, or the rows of a heat map.
    pub y: Option<u32>,
    /// The column with the numbers.
    pub value: u32,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Chart {
    pub choice: ChartChoice,
    /// Labels of the bars, or of the places from left to right.
    pub xs: Vec<String>,
    /// Where these places are, from 0 to 1.
    pub positions: Vec<f64>,
    /// The lines, the rows of a heat map, or one row of bars: a name, and a value for each place.
    pub series: Vec<(String, Vec<Option<f64>>)>,
    /// Whether some rows are left out, because there is no room for them.
    pub is_cut: bool,
    /// Whether some values are the mean of several rows.
    pub is_mean: bool,
    /// Whether lines have only the lowest and the highest of neighbouring values.
    pub is_thinned: bool,
}

impl From<ChartNotes> for ChartChoice {
    fn from(ChartNotes { label, value }: ChartNotes) -> Self {
        Self {
            kind: ChartKind::Bars,
            x: label,
            y: None,
            value,
        }
    }
}

impl ChartChoice {
    /// Shows the last column of numbers by the first columns that vary. Two that form a grid give
    /// a heat map.
    pub(super) fn guess(rows: &Rows, kinds: &[ColumnKind]) -> Option<Self> {
        let value = kinds.iter().rposition(|kind| kind.is_number())?;
        let mut different = vec![BTreeSet::new(); value];
        for row in 0..rows.len() {
            for (seen, cell) in different.iter_mut().zip(rows.cells(row)) {
                if seen.len() <= MAX_SIDE {
                    seen.insert(cell.text);
                }
            }
        }
        let mut varying = (0_u32..)
            .zip(different.iter().map(BTreeSet::len))
            .filter(|(_, count)| *count > 1);
        let (x, width) = varying.next()?;
        let y = varying
            .next()
            .filter(|(_, height)| width.max(*height) <= MAX_SIDE && width * height <= rows.len());
        let kind = match y {
            Some(_) => ChartKind::HeatMap,
            None if kinds.get(x as usize)?.is_number() => ChartKind::Lines,
            None => ChartKind::Bars,
        };
        Some(Self {
            kind,
            x,
            y: y.map(|(y, _)| y),
            value: value.try_into().ok()?,
        })
    }
}

/// A row with a value.
struct Point<'a> {
    x: Cell<'a>,
    y: Cell<'a>,
    value: f64,
}

impl Chart {
    pub(super) fn of(rows: &Rows, found: &[usize], choice: ChartChoice) -> Self {
        let points = found.iter().filter_map(|row| {
            let cells = rows.cells(*row);
            let cell = |column: u32| cells.get(column as usize).cloned().unwrap_or_default();
            let value = cell(choice.value).value()?;
            Some(Point {
                x: cell(choice.x),
                y: choice.y.map_or_default(cell),
                value,
            })
        });
        match choice.kind {
            ChartKind::Bars => Self::bars(points, choice),
            ChartKind::Lines | ChartKind::HeatMap => {
                Self::grid(&points.collect::<Vec<_>>(), choice)
            }
        }
    }

    /// The highest values, the highest first.
    fn bars<'a>(points: impl Iterator<Item = Point<'a>>, choice: ChartChoice) -> Self {
        let (mut highest, mut is_cut) = (Vec::<Point<'_>>::new(), false);
        for point in points {
            let at = highest.partition_point(|known| known.value >= point.value);
            highest.insert(at, point);
            is_cut |= highest.len() > MAX_BARS;
            highest.truncate(MAX_BARS);
        }
        let label = |point: &Point<'_>| match choice.y {
            Some(_) => shown(&format!("{}, {}", point.x.text, point.y.text)),
            None => shown(&point.x.text),
        };
        let values = highest.iter().map(|point| Some(point.value)).collect();
        Self {
            choice,
            xs: highest.iter().map(label).collect(),
            positions: Vec::new(),
            series: vec![(String::new(), values)],
            is_cut,
            is_mean: false,
            is_thinned: false,
        }
    }

    /// The mean value for each pair of x and y.
    fn grid(points: &[Point<'_>], choice: ChartChoice) -> Self {
        let xs = Axis::of(points.iter().map(|point| &point.x));
        let ys = Axis::of(points.iter().map(|point| &point.y));
        let (width, height) = if choice.kind == ChartKind::Lines {
            (xs.labels.len(), MAX_LINES)
        } else {
            (xs.labels.len().min(MAX_SIDE), MAX_SIDE)
        };
        let mut means = vec![vec![(0.0, 0_u32); width]; ys.labels.len().min(height)];
        let mut is_cut = false;
        for point in points {
            let row = means.get_mut(ys.place(&point.y));
            match row.and_then(|row| row.get_mut(xs.place(&point.x))) {
                Some((mean, count)) => {
                    *count += 1;
                    // A sum of large values could become infinite.
                    *mean += point.value / f64::from(*count) - *mean / f64::from(*count);
                }
                None => is_cut = true,
            }
        }
        let drawn = drawn_places(&means, width);
        let places: Vec<_> = drawn.iter().filter_map(|at| xs.labels.get(*at)).collect();
        let series = ys.labels.iter().zip(&means).map(|((_, name), row)| {
            (
                shown(name),
                drawn
                    .iter()
                    .filter_map(|at| row.get(*at))
                    .map(|(mean, count)| (*count > 0).then_some(*mean))
                    .collect(),
            )
        });
        let [first, last] =
            [places.first(), places.last()].map(|place| place.map_or(0.0, |(at, _)| *at / 2.0));
        let position = |at: f64| {
            if last > first {
                (at / 2.0 - first) / (last - first)
            } else {
                0.5
            }
        };
        Self {
            choice,
            xs: places.iter().map(|(_, label)| shown(label)).collect(),
            positions: places.iter().map(|(at, _)| position(*at)).collect(),
            series: series.collect(),
            is_cut,
            is_mean: means.iter().flatten().any(|(_, count)| *count > 1),
            is_thinned: drawn.len() < width,
        }
    }
}

/// The places that a chart has room for: both ends, and where a line is lowest and highest in each
/// group of neighbours. `lines` have a value and its number of rows for each of `width` places.
fn drawn_places(lines: &[Vec<(f64, u32)>], width: usize) -> BTreeSet<usize> {
    if width <= MAX_POINTS {
        return (0..width).collect();
    }
    let neighbours = width.div_ceil((MAX_POINTS - 2) / (2 * lines.len()));
    let mut drawn = BTreeSet::from([0, width - 1]);
    for (number, group) in lines
        .iter()
        .flat_map(|line| line.chunks(neighbours).enumerate())
    {
        let values = (number * neighbours..)
            .zip(group)
            .filter_map(|(at, (value, rows))| (*rows > 0).then_some((at, *value)));
        let order = |one: &(usize, f64), other: &(usize, f64)| one.1.total_cmp(&other.1);
        let extremes = [values.clone().min_by(order), values.max_by(order)];
        drawn.extend(extremes.into_iter().flatten().map(|(at, _)| at));
    }
    drawn
}

/// The different cells of a column in order: numbers by value, other texts by letter.
struct Axis<'a> {
    /// Each with its value or, if some are no numbers, its rank.
    labels: Vec<(f64, &'a str)>,
    places: BTreeMap<&'a str, usize>,
}

impl<'a> Axis<'a> {
    fn of(cells: impl Iterator<Item = &'a Cell<'a>>) -> Self {
        let mut different = BTreeMap::new();
        for cell in cells {
            different.entry(&*cell.text).or_insert_with(|| cell.value());
        }
        let numbers = different
            .iter()
            .map(|(text, value)| Some(((*value)?, *text)));
        let mut labels: Vec<_> = numbers.collect::<Option<_>>().unwrap_or_else(|| {
            (0_u32..)
                .map(f64::from)
                .zip(different.keys().copied())
                .collect()
        });
        labels.sort_by(|(one, _), (other, _)| one.total_cmp(other));
        let places = labels
            .iter()
            .enumerate()
            .map(|(at, (_, text))| (*text, at))
            .collect();
        Self { labels, places }
    }

    fn place(&self, cell: &Cell<'_>) -> usize {
        self.places.get(&*cell.text).copied().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::super::table::{ResultTable, RowsQuery};
    use super::*;
    use submitter_core::rows::Layout;

    fn chart(text: &str) -> Option<Chart> {
        ResultTable::new(text.into(), &Layout::Sweep, None)
            .page(&RowsQuery::default())
            .chart
    }

    #[test]
    fn two_parameters_give_a_heat_map_with_the_mean_of_a_third() {
        let text = "a\tb\tseed\tv\n10\tx\t1\t1\n10\tx\t2\t3\n9\tx\t1\t4\n9\ty\t1\t5\n";
        let chart = chart(text).unwrap();
        assert_eq!(chart.choice.kind, ChartKind::HeatMap);
        assert_eq!(chart.xs, ["9", "10"]);
        let rows = [
            ("x".into(), vec![Some(4.0), Some(2.0)]),
            ("y".into(), vec![Some(5.0), None]),
        ];
        assert_eq!(chart.series, rows);
        assert!(chart.is_mean && !chart.is_cut);
    }

    #[test]
    fn one_number_gives_a_line_and_one_word_gives_bars() {
        let line = chart("rate\tv\n4\t1\n0\t2\n1\t3\n").unwrap();
        assert_eq!(
            (line.choice.kind, line.positions),
            (ChartKind::Lines, vec![0.0, 0.25, 1.0])
        );
        let bars = chart("town\tv\nUlm\t1\nRom\t2\n").unwrap();
        assert_eq!(
            (bars.choice.kind, bars.xs),
            (ChartKind::Bars, vec!["Rom".into(), "Ulm".into()])
        );
        assert_eq!(chart("town\nUlm\nRom\n"), None);
    }

    #[test]
    fn a_parameter_is_not_charted_as_a_result() {
        let value_column = |text: &str| {
            let table = ResultTable::new(text.into(), &Layout::Sweep, None).with_label_columns(2);
            let chart = table.page(&RowsQuery::default()).chart;
            chart.map(|chart| chart.choice.value)
        };
        assert_eq!(value_column("a\tb\tv\n1\t3\tyes\n2\t4\tno\n"), None);
        assert_eq!(value_column("a\tb\tv\n1\t3\t5\n2\t4\t6\n"), Some(2));
    }

    #[test]
    fn a_long_line_keeps_its_peaks_at_their_places() {
        let value = |x| match x {
            548 => 267,
            3001 => -9,
            _ => x % 7,
        };
        let rows: Vec<_> = (0..4000).map(|x| format!("{x}\t{}\n", value(x))).collect();
        let line = chart(&format!("x\tv\n{}", rows.concat())).unwrap();
        assert!(line.xs.len() <= MAX_POINTS);
        for x in [0, 548, 3001, 3999] {
            let at = line
                .xs
                .iter()
                .position(|label| *label == x.to_string())
                .unwrap();
            assert_eq!(line.series[0].1[at], Some(f64::from(value(x))));
            assert!((line.positions[at] - f64::from(x) / 3999.0).abs() < 1e-9);
        }
        assert!(line.is_thinned && !line.is_mean && !line.is_cut);
    }
}
