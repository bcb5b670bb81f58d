//! The built-in program: counts, sums, means and histograms of columns, also by group.
//!
//! Each row adds at most the same weight to each series. So one bound on the sum of all numbers
//! limits a contributor, and the series get equal parts of the privacy budget.
//!
//! MAX SHIFT is the most by which one lying contributor can move a figure, compared with their
//! honest report. The proof in a report shows only that its numbers are not negative and add up to
//! at most `most = weight * max_rows * series`. A liar can put all of that into one number.
//!
//! - A count is its number divided by `weight`. The honest part can be 0, so the shift is `most /
//!   weight`.
//! - A sum is `number / (weight / span) + min * count`. It is linear, so a false report is extreme
//!   when all of `most` is in the sum's number, all is in the count, or it is empty. The honest
//!   part lies between `min(min, 0) * max_rows` and `max(max, 0) * max_rows`. The shift is the
//!   largest distance between a false and an honest part.

use crate::decimal::{self, divide, estimate};
use crate::form::{RulesError, Units, refuse};
use crate::normalize::fold;
use crate::one_row::OneRow;
use crate::table::{Cell, Table};
use crate::vdaf::Bound;
use shared::sum::form::{Bins, Column, Form, Histogram, Statistics, Values};
use shared::sum::{Figure, Statistic};

const DEFAULT_BINS: u32 = 10;
/// If the ranges have no smaller common multiple, the weight is so many times the widest one. A
/// series then wastes at most a sixteenth of its weight.
const WEIGHT_FACTOR: i128 = 16;
/// A mean has so many more decimals than its column.
const MEAN_DECIMALS: u8 = 2;

/// Numbers that each group has. Columns are positions in [`Layout::columns`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Series {
    /// Counts rows, or the cells of a column that are not empty.
    Count(Option<usize>),
    /// Adds up how far the cells are above the column's minimum.
    Sum { column: usize, range: Units },
    /// Counts cells by their distance from `min` in steps of `width`. The last bin has the maximum.
    Bins {
        column: usize,
        min: i128,
        width: i128,
        bins: usize,
    },
}

impl Series {
    /// Most that one row adds.
    const fn span(self) -> i128 {
        match self {
            Self::Sum { range, .. } => range.span(),
            Self::Count(_) | Self::Bins { .. } => 1,
        }
    }
}

/// Where the statistics of a question are among the numbers of a report.
#[derive(Debug, Clone)]
pub(crate) struct Layout {
    /// The columns that the question uses.
    pub(crate) columns: Vec<Column>,
    by: Option<usize>,
    groups: Vec<Option<String>>,
    /// Each series with the position of its first number within a group.
    series: Vec<(Series, usize)>,
    /// Numbers of each group.
    width: usize,
    weight: i128,
    max_rows: u32,
}

impl Layout {
    pub(crate) fn new(form: &Form, asked: &Statistics) -> Result<Self, RulesError> {
        let mut layout = Self {
            columns: Vec::new(),
            by: None,
            groups: vec![None],
            series: Vec::new(),
            width: 0,
            weight: 1,
            max_rows: form.max_rows,
        };
        if let Some(name) = &asked.by {
            let (at, column) = layout.column(form, name)?;
            let Values::Choices(choices) = &column.values else {
                return refuse(format!(
                    "groups need a column of choices, and {name:?} has numbers"
                ));
            };
            if let Some(allowed) = &form.options.group_by
                && !allowed.iter().any(|allowed| fold(allowed) == fold(name))
            {
                return refuse(format!(
                    "the rules do not allow groups by {name:?}; group_by is {allowed:?}"
                ));
            }
            layout.by = Some(at);
            let empty = column.optional.then(String::new);
            layout.groups = choices.iter().cloned().chain(empty).map(Some).collect();
        }
        if asked.count {
            layout.add(Series::Count(None), 1);
        }
        for name in &asked.sums {
            let (at, column) = layout.column(form, name)?;
            let Values::Numbers(range) = column.values else {
                return refuse(format!(
                    "sums and means need a column of numbers, and {name:?} has choices"
                ));
            };
            layout.add(Series::Count(column.optional.then_some(at)), 1);
            layout.add(
                Series::Sum {
                    column: at,
                    range: Units::of(range),
                },
                1,
            );
        }
        for histogram in &asked.histograms {
            layout.add_histogram(form, histogram)?;
        }
        layout.check_bins(form.options.max_bins)?;
        if layout.series.is_empty() {
            return refuse("ask for a count, a sum, a mean or a histogram");
        }
        if layout.columns.is_empty() {
            // Rows are counted below a header, so one is needed.
            layout.columns.clone_from(&form.columns);
        }
        layout.weight = weight(&layout.series);
        Ok(layout)
    }

    fn column<'a>(
        &mut self,
        form: &'a Form,
        name: &str,
    ) -> Result<(usize, &'a Column), RulesError> {
        let Some(column) = form
            .columns
            .iter()
            .find(|column| fold(&column.name) == fold(name))
        else {
            let names: Vec<&str> = form
                .columns
                .iter()
                .map(|column| column.name.as_str())
                .collect();
            return refuse(format!(
                "the study has no column {name:?}; it has {}",
                names.join(", ")
            ));
        };
        if !self.columns.contains(column) {
            self.columns.push(column.clone());
        }
        Ok((
            self.columns
                .iter()
                .take_while(|used| *used != column)
                .count(),
            column,
        ))
    }

    fn add(&mut self, series: Series, numbers: usize) {
        if self.start_of(series).is_none() {
            self.series.push((series, self.width));
            self.width = self.width.saturating_add(numbers);
        }
    }

    fn start_of(&self, wanted: Series) -> Option<usize> {
        self.series
            .iter()
            .find(|(series, _)| *series == wanted)
            .map(|(_, start)| *start)
    }

    fn add_histogram(&mut self, form: &Form, histogram: &Histogram) -> Result<(), RulesError> {
        let name = &histogram.column;
        let (at, column) = self.column(form, name)?;
        let (min, width, bins) = match (&column.values, histogram.bins) {
            (Values::Choices(choices), None) => (0, 1, choices.len()),
            (Values::Choices(_), Some(_)) => {
                return refuse(format!(
                    "{name:?} has one bin for each choice; name no number of bins"
                ));
            }
            (Values::Numbers(_), Some(0)) => return refuse("a histogram has at least one bin"),
            (Values::Numbers(range), most) => {
                let default = DEFAULT_BINS.min(form.options.max_bins.unwrap_or(u32::MAX));
                let (range, most) = (Units::of(*range), u128::from(most.unwrap_or(default)));
                let span = range.span().unsigned_abs();
                let width = span.div_ceil(most);
                // Each value gets a bin of its own if there are enough.
                let bins = if span < most {
                    span + 1
                } else {
                    span.div_ceil(width)
                };
                (
                    range.min,
                    width.cast_signed(),
                    usize::try_from(bins).unwrap_or(usize::MAX),
                )
            }
        };
        self.add(
            Series::Bins {
                column: at,
                min,
                width,
                bins,
            },
            bins.saturating_add(column.optional.into()),
        );
        Ok(())
    }

    /// How finely the question divides each column. The histograms of a column add up, because
    /// several coarse ones with different edges tell as much as a fine one.
    pub(crate) fn bins(&self) -> impl Iterator<Item = (&Column, Bins)> {
        self.columns.iter().enumerate().map(|(at, column)| {
            let of_histograms = self.series.iter().map(|(series, _)| match *series {
                Series::Bins { column, bins, .. } if column == at => bins,
                _ => 0,
            });
            let count = match &column.values {
                Values::Choices(choices) if self.by == Some(at) => choices.len(),
                _ => of_histograms.fold(0, usize::saturating_add),
            };
            let bins = Bins {
                column: column.name.clone(),
                count: u32::try_from(count).unwrap_or(u32::MAX),
            };
            (column, bins)
        })
    }

    fn check_bins(&self, max_bins: Option<u32>) -> Result<(), RulesError> {
        let most = max_bins.unwrap_or(u32::MAX);
        let too_fine = self.bins().find(|(column, bins)| {
            matches!(column.values, Values::Numbers(_)) && bins.count > most
        });
        too_fine.map_or(Ok(()), |(_, Bins { column, count })| {
            refuse(format!(
                "the question has {count} bins of {column:?}, and the rules allow {most}"
            ))
        })
    }

    /// The same question for contributors with exactly one row. `None` unless it has sums, and
    /// neither groups, histograms nor optional columns.
    pub(crate) fn for_one_row(&self) -> Option<OneRow> {
        let mut ranges = Vec::new();
        for (series, _) in &self.series {
            match *series {
                Series::Count(None) => {}
                Series::Sum { range, .. } => ranges.push(range),
                Series::Count(Some(_)) | Series::Bins { .. } => return None,
            }
        }
        (self.by.is_none() && !ranges.is_empty()).then(|| OneRow::new(self.columns.clone(), ranges))
    }

    pub(crate) const fn len(&self) -> usize {
        self.width.saturating_mul(self.groups.len())
    }

    fn most(&self) -> i128 {
        self.weight * i128::from(self.max_rows) * self.series.len() as i128
    }

    pub(crate) fn bound(&self) -> Bound {
        Bound::Sum(self.most().unsigned_abs())
    }

    /// The numbers of a contributor's report.
    pub(crate) fn numbers(&self, table: &Table) -> Vec<i128> {
        let mut numbers = vec![0; self.len()];
        for row in table.rows() {
            let cell = |column: usize| -> Cell { row.get(column).copied().flatten() };
            let last_group = self.groups.len() - 1;
            let group = self
                .by
                .and_then(cell)
                .map_or(last_group, |choice| position(choice.into()));
            for (series, start) in &self.series {
                let (offset, amount) = match *series {
                    Series::Count(column) => {
                        (0, column.is_none_or(|column| cell(column).is_some()).into())
                    }
                    Series::Sum { column, range } => (
                        0,
                        cell(column).map_or(0, |value| i128::from(value) - range.min),
                    ),
                    Series::Bins {
                        column,
                        min,
                        width,
                        bins,
                    } => {
                        let bin = |value| position((i128::from(value) - min) / width).min(bins - 1);
                        (cell(column).map_or(bins, bin), 1)
                    }
                };
                if let Some(number) = numbers.get_mut(group * self.width + start + offset) {
                    *number += amount * (self.weight / series.span());
                }
            }
        }
        numbers
    }

    /// What the numbers of a report or a total stand for. `noise` is their standard deviation.
    /// Before a question is asked, `expected` is the number of reports that it may get.
    pub(crate) fn figures(
        &self,
        numbers: &[i128],
        noise: f64,
        expected: Option<u32>,
    ) -> Vec<Figure> {
        let expected_rows = expected.map(|reports| {
            f64::from(reports) * f64::from(self.max_rows) / estimate(self.groups.len() as i128)
        });
        let mut figures = Vec::new();
        for (group, numbers) in self.groups.iter().zip(numbers.chunks(self.width)) {
            let group = Group {
                layout: self,
                name: group.as_deref(),
                numbers,
                noise,
                expected_rows,
            };
            for (series, start) in &self.series {
                match *series {
                    Series::Count(column) => {
                        figures.push(group.count(Statistic::Count, column, *start));
                    }
                    Series::Sum { column, range } => {
                        figures.extend(group.sum_and_mean(column, range, *start));
                    }
                    Series::Bins {
                        column,
                        width,
                        bins,
                        ..
                    } => {
                        let labels = self
                            .columns
                            .get(column)
                            .map(|column| labels(column, width, bins));
                        figures.extend(labels.into_iter().flatten().zip(*start..).map(
                            |(bin, at)| Figure {
                                bin: Some(bin),
                                ..group.count(Statistic::Histogram, Some(column), at)
                            },
                        ));
                    }
                }
            }
        }
        figures
    }
}

/// The numbers of one group.
struct Group<'a> {
    layout: &'a Layout,
    name: Option<&'a str>,
    numbers: &'a [i128],
    noise: f64,
    /// For an estimate, the rows that the group would have.
    expected_rows: Option<f64>,
}

impl Group<'_> {
    fn number(&self, at: usize) -> i128 {
        self.numbers.get(at).copied().unwrap_or_default()
    }

    fn count(&self, statistic: Statistic, column: Option<usize>, at: usize) -> Figure {
        let Layout {
            weight, columns, ..
        } = self.layout;
        let column = column.and_then(|column| columns.get(column));
        Figure {
            group: self.name.map(str::to_owned),
            statistic,
            column: column.map_or_default(|column| column.name.clone()),
            bin: None,
            value: divide(self.number(at), *weight).to_string(),
            noise: self.noise / estimate(*weight),
            max_shift: Some(estimate(self.layout.most() / weight)),
        }
    }

    fn sum_and_mean(&self, column: usize, range: Units, at: usize) -> [Figure; 2] {
        let layout = self.layout;
        let counted = layout
            .start_of(Series::Count(Some(column)))
            .or(layout.start_of(Series::Count(None)));
        let counted = counted.expect("each sum is added with its count");
        let of_count = self.count(Statistic::Count, Some(column), counted);
        let count = divide(self.number(counted), layout.weight);
        let weight = layout.weight / range.span();
        let above = divide(self.number(at), weight);
        // A lying aggregator can make numbers of any size.
        let sum = above.saturating_add(range.min.saturating_mul(count));
        let noise = self.noise / estimate(weight);
        // A liar can spend the whole bound on the sum or on the count, instead of its true rows.
        let (most_rows, true_rows) = (layout.most() / layout.weight, i128::from(layout.max_rows));
        let highest = (layout.most() / weight).max(range.min.saturating_mul(most_rows));
        let lowest = range.min.min(0).saturating_mul(most_rows);
        let shift =
            (highest - range.min.min(0) * true_rows).max(range.max.max(0) * true_rows - lowest);
        let mut mean = Figure {
            statistic: Statistic::Mean,
            value: String::new(),
            noise: 0.0,
            max_shift: None,
            ..of_count.clone()
        };
        // The noise of the count matters more the further the mean is above the minimum.
        let noise_of_mean =
            |above: f64, rows: f64| noise.hypot(above * of_count.noise) / rows * range.unit();
        if let Some(rows) = self.expected_rows {
            mean.noise = noise_of_mean(estimate(range.span()) / 2.0, rows);
        } else if count > 0 && estimate(count) > 2.0 * of_count.noise {
            // A quotient by a count that may well be zero would say nothing.
            mean.value = mean_text(sum, count, range, self.noise > 0.0);
            let each = (estimate(above) / estimate(count)).clamp(0.0, estimate(range.span()));
            mean.noise = noise_of_mean(each, estimate(count));
        }
        let sum = Figure {
            statistic: Statistic::Sum,
            value: decimal::format(sum, range.decimals),
            noise: noise.hypot(estimate(range.min) * of_count.noise) * range.unit(),
            max_shift: Some(estimate(shift) * range.unit()),
            ..of_count
        };
        [sum, mean]
    }
}

/// The mean of `count` cells. One that noise has pushed out of the column's range becomes the
/// nearest end. Without noise it stays, because it shows that somebody has lied.
pub(crate) fn mean_text(sum: i128, count: i128, range: Units, has_noise: bool) -> String {
    let scale = 10_i128.pow(MEAN_DECIMALS.into());
    let mut mean = divide(sum.saturating_mul(scale), count);
    if has_noise {
        mean = mean.clamp(range.min * scale, range.max * scale);
    }
    decimal::format(mean, range.decimals + MEAN_DECIMALS)
}

/// What one row adds to each series at most.
fn weight(series: &[(Series, usize)]) -> i128 {
    let spans = || series.iter().map(|(series, _)| series.span());
    let widest = spans().max().unwrap_or(1);
    let mut multiples = (1..WEIGHT_FACTOR).map(|factor| widest * factor);
    multiples
        .find(|weight| spans().all(|span| weight % span == 0))
        .unwrap_or(widest * WEIGHT_FACTOR)
}

fn labels(column: &Column, width: i128, bins: usize) -> Vec<String> {
    let mut labels = match &column.values {
        Values::Choices(choices) => choices.clone(),
        Values::Numbers(range) => {
            let range = Units::of(*range);
            let label = |bin: usize| {
                let from = range.min + width * bin as i128;
                let is_last = bin + 1 == bins;
                match (range.text(from), is_last) {
                    (value, _) if from == range.max || (width == 1 && !is_last) => value,
                    (first, true) => format!("[{first}, {}]", range.text(range.max)),
                    (first, false) => format!("[{first}, {})", range.text(from + width)),
                }
            };
            (0..bins).map(label).collect()
        }
    };
    labels.extend(column.optional.then(String::new));
    labels
}

fn position(number: i128) -> usize {
    usize::try_from(number).unwrap_or(usize::MAX)
}
