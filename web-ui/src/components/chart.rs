//! Charts of lines and heat maps. The SVG stretches, and its words are HTML. Widths and positions
//! are attributes, because the policy forbids inline styles.

use crate::texts::Texts;
use yew::prelude::*;

/// Side of the `viewBox`.
const SIDE: f64 = 1000.0;
/// Number of colours of a heat map.
const SHADES: u8 = 9;

/// Named rows with one value for each place from left to right.
pub(crate) type Series = [(String, Vec<Option<f64>>)];

/// The lowest and the highest value; zeros if there is none.
pub(crate) fn bounds(series: &Series) -> (f64, f64) {
    let values = series
        .iter()
        .flat_map(|(_, values)| values.iter().flatten());
    let bounds = values.map(|value| (*value, *value));
    bounds
        .reduce(|(low, high), (value, _)| (low.min(value), high.max(value)))
        .unwrap_or_default()
}

/// Where a value is between the bounds, from 0 to 1.
fn share(value: f64, (low, high): (f64, f64)) -> f64 {
    if high > low {
        (value / 2.0 - low / 2.0) / (high / 2.0 - low / 2.0)
    } else {
        0.0
    }
}

/// A coordinate as a whole number. The code that prints floats would make the pages larger.
#[expect(clippy::cast_possible_truncation, reason = "it is between 0 and 1,000")]
fn coordinate(share: f64) -> i32 {
    (share * SIDE).round() as i32
}

/// A chart of lines.
pub(crate) struct Lines<'a> {
    /// Where the places are, from 0 to 1.
    pub(crate) positions: &'a [f64],
    pub(crate) series: &'a Series,
    pub(crate) bounds: (f64, f64),
    /// Words for the lower and the upper bound.
    pub(crate) values: [String; 2],
    /// Words for the left and the right end.
    pub(crate) ends: [String; 2],
    /// What it shows, for those who do not see it.
    pub(crate) label: String,
}

impl Lines<'_> {
    pub(crate) fn draw(self) -> Html {
        let line = |(at, (_, values)): (usize, &(String, Vec<Option<f64>>))| {
            let points = self.positions.iter().zip(values).filter_map(|(x, value)| {
                Some(format!(
                    "{},{}",
                    coordinate(*x),
                    coordinate(1.0 - share((*value)?, self.bounds))
                ))
            });
            let mut points: Vec<_> = points.collect();
            // A single point is drawn as a line without length.
            points.extend(points.last().cloned());
            html! { <polyline class={format!("line-{at}")} points={points.join(" ")} /> }
        };
        let key = |(at, (name, _)): (usize, &(String, _))| {
            html! {
                <li><svg class="sample" viewBox="0 0 30 2" aria-hidden="true"><polyline class={format!("line-{at}")} points="0,1 30,1" /></svg>{ name }</li>
            }
        };
        let ([low, high], [left, right]) = (&self.values, &self.ends);
        html! {
            <div class="plot">
                <div class="y-axis" aria-hidden="true"><span>{ high }</span><span>{ low }</span></div>
                <svg viewBox="0 0 1000 1000" preserveAspectRatio="none" role="img" aria-label={self.label.clone()}>
                    { for self.series.iter().enumerate().map(line) }
                </svg>
                <div class="x-axis" aria-hidden="true"><span>{ left }</span><span>{ right }</span></div>
                if self.series.len() > 1 {
                    <ul class="legend" role="list">{ for self.series.iter().enumerate().map(key) }</ul>
                }
            </div>
        }
    }
}

/// A heat map whose first row is at the bottom. Each cell names its value when it is pointed at.
pub(crate) fn heat_map(texts: &Texts, xs: &[String], rows: &Series, label: String) -> Html {
    let bounds = bounds(rows);
    let cells = rows.iter().rev().enumerate().flat_map(|(y, (name, values))| {
        let cells = values.iter().zip(xs).enumerate();
        cells.filter_map(move |(x, (value, column))| {
            let value = (*value)?;
            let shade = (coordinate(share(value, bounds)) * i32::from(SHADES) / 1001).to_string();
            Some(html! {
                <rect class={format!("shade-{shade}")} x={x.to_string()} y={y.to_string()} width="1" height="1">
                    <title>{ format!("{column}, {name}: {}", texts.significant(value)) }</title>
                </rect>
            })
        })
    });
    let shades = (0..SHADES).map(|shade| html! { <rect class={format!("shade-{shade}")} x={shade.to_string()} width="1" height="1" /> });
    let (top, side) = (rows.iter().rev().map(|(name, _)| name), xs.iter());
    html! {
        <div class="plot heat">
            <div class="y-axis" aria-hidden="true">{ axis(top, 12) }</div>
            <svg viewBox={format!("0 0 {} {}", xs.len(), rows.len())} preserveAspectRatio="none" shape-rendering="crispEdges" role="img" aria-label={label}>
                { for cells }
            </svg>
            <div class="x-axis" aria-hidden="true">{ axis(side, 8) }</div>
            <p class="legend" id="scale">
                <span>{ texts.significant(bounds.0) }</span>
                <svg class="scale" viewBox={format!("0 0 {SHADES} 1")} preserveAspectRatio="none" shape-rendering="crispEdges" aria-hidden="true">{ for shades }</svg>
                <span>{ texts.significant(bounds.1) }</span>
            </p>
        </div>
    }
}

/// All labels if there are at most `room`, otherwise the first and the last.
fn axis<'a>(labels: impl ExactSizeIterator<Item = &'a String>, room: usize) -> Html {
    let count = labels.len();
    let shown = labels
        .enumerate()
        .filter(|(at, _)| count <= room || *at == 0 || at + 1 == count);
    shown
        .map(
            |(_, label)| html! { <span class={(count <= room).then_some("each")}>{ label }</span> },
        )
        .collect()
}
