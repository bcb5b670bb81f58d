//! A chart as an SVG file, which needs neither the page nor its style sheet.

use crate::components::chart::scale::{as_float, clipped, colour, middle, rounded, share};
use crate::components::chart::{Axes, STRIPS, STROKES, points};
use page_protocol::submit::{Chart, ChartKind};

/// Size of the area with the marks, pixels. Its top left corner is the origin.
const WIDTH: f64 = 580.0;
const HEIGHT: f64 = 336.0;
/// Where the words left of the marks end, and where those right of them begin.
const LEFT: f64 = -10.0;
const RIGHT: f64 = WIDTH + 20.0;
/// Where the caption, the name of the upright axis and the notes begin.
const EDGE: f64 = -140.0;
/// Distance between two bars or lines of text.
const LINE: f64 = 24.0;
/// Maximum number of characters of a name beside the marks.
const NAME_CHARS: usize = 16;
/// The colours of pictures on the pages.
const GROUND: &str = "#061a24";
const RULE: &str = "#1d4450";
const TEXT: &str = "#dcebe6";
const BAR: &str = "#2f9c92";

/// `notes` say what the chart leaves out. `number` writes a value.
pub(super) fn svg(
    chart: &Chart,
    axes: &Axes,
    caption: &str,
    notes: &[String],
    number: &dyn Fn(f64) -> String,
) -> String {
    let mut parts = vec![
        rect((-160.0, -80.0), (920.0, 540.0), GROUND),
        name((EDGE, -54.0), "start", caption),
        name((EDGE, -LINE), "start", &axes.y_name),
        name((WIDTH / 2.0, HEIGHT + 44.0), "middle", &axes.x_name),
        name(
            (RIGHT, -LINE),
            "start",
            &clipped(&axes.legend_name, NAME_CHARS),
        ),
    ];
    for tick in &axes.xs {
        let at = (tick.at * WIDTH, HEIGHT + 18.0);
        parts.push(text(at, tick.anchor(), &tick.label));
    }
    for (line, note) in notes.iter().enumerate() {
        let at = (EDGE, HEIGHT + 76.0 + as_float(line) * LINE);
        parts.push(text(at, "start", note));
    }
    parts.extend(match chart.choice.kind {
        ChartKind::Bars => bars(chart, axes, number),
        ChartKind::Lines => lines(chart, axes),
        ChartKind::HeatMap => heat_map(chart, axes, number),
    });
    format!(
        "<svg xmlns='http://www.w3.org/2000/svg' width='920' height='540' \
         viewBox='-160 -80 920 540' font-family='sans-serif' font-size='13' fill='{TEXT}'>\n\
         {}\n</svg>\n",
        parts.join("\n")
    )
}

fn bars(chart: &Chart, axes: &Axes, number: &dyn Fn(f64) -> String) -> Vec<String> {
    let series = chart.series.iter();
    let values = series.flat_map(|(_, values)| values.iter().flatten());
    let x = |value: f64| share(value, axes.bounds) * WIDTH;
    let mut parts = Vec::new();
    for (row, (label, &value)) in chart.xs.iter().zip(values).enumerate() {
        let y = (as_float(row) + 0.5) * LINE;
        let (from, to) = (x(value.min(0.0)), x(value.max(0.0)));
        parts.extend([
            text((LEFT, y), "end", &clipped(label, NAME_CHARS)),
            rect((from, y - 9.0), (to - from, 18.0), BAR),
            text((RIGHT, y), "start", &number(value)),
        ]);
    }
    parts
}

fn lines(chart: &Chart, axes: &Axes) -> Vec<String> {
    let mut parts = Vec::new();
    let steps = as_float(axes.ys.len().saturating_sub(1).max(1));
    for (step, label) in axes.ys.iter().enumerate() {
        let y = HEIGHT * (1.0 - as_float(step) / steps);
        parts.push(rect((0.0, y), (WIDTH, 1.0), RULE));
        parts.push(text((LEFT, y), "end", label));
    }
    for (row, ((label, values), stroke)) in chart.series.iter().zip(STROKES).enumerate() {
        let line = points(&chart.positions, values, axes.bounds, (WIDTH, HEIGHT));
        parts.push(polyline(&line, stroke));
        if !label.is_empty() {
            let y = as_float(row) * LINE;
            let [left, right, top] = [RIGHT, RIGHT + 30.0, y].map(rounded);
            parts.push(polyline(&format!("{left},{top} {right},{top}"), stroke));
            parts.push(text(
                (RIGHT + 38.0, y),
                "start",
                &clipped(label, NAME_CHARS),
            ));
        }
    }
    parts
}

fn heat_map(chart: &Chart, axes: &Axes, number: &dyn Fn(f64) -> String) -> Vec<String> {
    let width = WIDTH / as_float(chart.xs.len());
    let height = HEIGHT / as_float(chart.series.len());
    let mut parts = Vec::new();
    for (row, ((_, values), label)) in chart.series.iter().zip(&axes.ys).enumerate() {
        let y = HEIGHT - as_float(row + 1) * height;
        parts.push(text((LEFT, y + height / 2.0), "end", label));
        for (column, value) in values.iter().enumerate() {
            let fill = value.map(|value| colour(share(value, axes.bounds)));
            let corner = (as_float(column) * width, y);
            parts.extend(fill.map(|fill| rect(corner, (width, height), &fill)));
        }
    }
    let height = HEIGHT / as_float(STRIPS);
    for strip in 0..STRIPS {
        let corner = (RIGHT, HEIGHT - as_float(strip + 1) * height);
        parts.push(rect(corner, (16.0, height), &colour(middle(strip, STRIPS))));
    }
    let (low, high) = axes.bounds;
    for (y, value) in [(HEIGHT, low), (0.0, high)] {
        parts.push(text((RIGHT + 24.0, y), "start", &number(value)));
    }
    parts
}

/// Rounds the corners and not the size, so that no gap appears between neighbours.
fn rect((x, y): (f64, f64), (width, height): (f64, f64), fill: &str) -> String {
    let [x, y, right, bottom] = [x, y, x + width, y + height].map(rounded);
    let (width, height) = (right.saturating_sub(x), bottom.saturating_sub(y));
    format!("<rect x='{x}' y='{y}' width='{width}' height='{height}' fill='{fill}'/>")
}

fn polyline(points: &str, (stroke, dashes): (&str, &str)) -> String {
    format!(
        "<polyline points='{points}' fill='none' stroke='{stroke}' stroke-dasharray='{dashes}' \
         stroke-width='2.5' stroke-linecap='round' stroke-linejoin='round'/>"
    )
}

fn name(at: (f64, f64), anchor: &str, words: &str) -> String {
    format!("<g font-weight='bold'>{}</g>", text(at, anchor, words))
}

/// Words whose middle is at the height `y`. They come from a result, so they must never become
/// markup. XML 1.0 (section 2.2) has no way to write most control characters, U+FFFE and U+FFFF.
fn text((x, y): (f64, f64), anchor: &str, words: &str) -> String {
    let is_unfit = |found: char| found.is_control() || matches!(found, '\u{fffe}' | '\u{ffff}');
    let words = words.replace(is_unfit, " ").replace('&', "&amp;");
    let words = words.replace('<', "&lt;").replace('>', "&gt;");
    let [x, y] = [x, y + 4.0].map(rounded);
    format!("<text x='{x}' y='{y}' text-anchor='{anchor}'>{words}</text>")
}

#[cfg(test)]
mod tests {
    use super::*;
    use page_protocol::submit::ChartChoice;

    #[test]
    fn a_saved_chart_has_its_marks_and_the_words_of_a_result_stay_text() {
        let hostile = || "<a>&\u{1}".to_owned();
        let axes = Axes {
            bounds: (0.0, 4.0),
            x_name: hostile(),
            y_name: hostile(),
            legend_name: hostile(),
            xs: Vec::new(),
            ys: vec![hostile()],
        };
        for (kind, mark) in [
            (ChartKind::Bars, "x='0' y='3' width='145' height='18'"),
            (ChartKind::Lines, "points='0,252 580,0 580,0'"),
            (ChartKind::HeatMap, "height='336' fill='#2c6aa0'"),
        ] {
            let chart = Chart {
                choice: ChartChoice {
                    kind,
                    x: 0,
                    y: None,
                    value: 1,
                },
                xs: vec![hostile(), hostile()],
                positions: vec![0.0, 1.0],
                series: vec![(hostile(), vec![Some(1.0), Some(4.0)])],
                is_cut: false,
                is_mean: true,
                is_thinned: false,
            };
            let notes = ["Means".to_owned()];
            let file = svg(&chart, &axes, &hostile(), &notes, &|_| hostile());
            assert!(file.contains(mark) && file.contains(">Means<"), "{file}");
            assert!(file.contains(">&lt;a&gt;&amp; <"), "{file}");
            assert!(!file.contains("<a>") && !file.contains('\u{1}'), "{file}");
        }
    }
}
