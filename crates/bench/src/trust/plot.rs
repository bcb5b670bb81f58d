//! Draws curves and measured points as an SVG without external parts, for light and dark pages.

use std::fmt::Write as _;

const WIDTH: f64 = 776.0;
const HEIGHT: f64 = 470.0;
/// Area of the curves.
const LEFT: f64 = 116.0;
const RIGHT: f64 = WIDTH - 40.0;
const TOP: f64 = 92.0;
const BOTTOM: f64 = HEIGHT - 62.0;
/// Approximate width of a character in the legend.
const CHARACTER: f64 = 7.0;

const STYLE: &str = "\
text{font:13px system-ui,sans-serif;fill:#222}.title{font-size:16px;font-weight:600}.page{fill:#fff}\
.grid{stroke:#ddd}.frame{stroke:#777;fill:none}.line{fill:none;stroke-width:2}.theory{stroke-dasharray:7 4;stroke-width:1.6}\
.c0{stroke:#1763a6;color:#1763a6}.c1{stroke:#b8470b;color:#b8470b}.c2{stroke:#23733a;color:#23733a}\
.c3{stroke:#8a3a93;color:#8a3a93}.c4{stroke:#555;color:#555}.mark{fill:currentColor}.hollow{fill:#fff;stroke-width:1.6}\
@media (prefers-color-scheme:dark){text{fill:#e6e6e6}.page,.hollow{fill:#16181c}.grid{stroke:#343840}.frame{stroke:#999}\
.c0{stroke:#74b6f2;color:#74b6f2}.c1{stroke:#ff9f63;color:#ff9f63}.c2{stroke:#76cf8d;color:#76cf8d}\
.c3{stroke:#dc98e4;color:#dc98e4}.c4{stroke:#bbb;color:#bbb}}";

/// An axis with its ticks.
#[derive(Debug)]
pub(super) struct Axis {
    pub(super) label: &'static str,
    pub(super) is_log: bool,
    pub(super) from: f64,
    pub(super) to: f64,
    pub(super) ticks: Vec<(f64, String)>,
}

/// Style of a series.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Drawn {
    /// A dashed curve.
    Theory,
    /// Marks with error bars.
    Points,
    /// Marks that are joined.
    Line,
}

#[derive(Debug)]
pub(super) struct Point {
    pub(super) x: f64,
    pub(super) y: f64,
    /// Error bar, downwards and upwards.
    pub(super) range: Option<(f64, f64)>,
    /// The value is only an upper bound, so its mark is hollow.
    pub(super) is_bound: bool,
}

#[derive(Debug)]
pub(super) struct Series {
    pub(super) name: String,
    /// Number of its colour and of the form of its marks.
    pub(super) look: usize,
    pub(super) drawn: Drawn,
    pub(super) points: Vec<Point>,
}

#[derive(Debug)]
pub(super) struct Chart {
    pub(super) title: &'static str,
    pub(super) x: Axis,
    pub(super) y: Axis,
    pub(super) series: Vec<Series>,
}

impl Axis {
    /// Position of a value between the ends, from 0 to 1.
    fn part(&self, value: f64) -> f64 {
        let scale = |value: f64| if self.is_log { value.ln() } else { value };
        let (from, to) = (scale(self.from), scale(self.to));
        ((scale(value) - from) / (to - from)).clamp(0.0, 1.0)
    }
}

impl Chart {
    fn across(&self, x: f64) -> f64 {
        LEFT + self.x.part(x) * (RIGHT - LEFT)
    }

    fn up(&self, y: f64) -> f64 {
        BOTTOM - self.y.part(y) * (BOTTOM - TOP)
    }

    pub(super) fn svg(&self) -> String {
        let mut svg = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {WIDTH} {HEIGHT}\" role=\"img\">\n\
             <title>{title}</title>\n<style>{STYLE}</style>\n\
             <rect class=\"page\" width=\"{WIDTH}\" height=\"{HEIGHT}\" rx=\"8\"/>\n\
             <text class=\"title\" x=\"{LEFT}\" y=\"28\">{title}</text>\n",
            title = self.title
        );
        self.draw_axes(&mut svg);
        self.draw_legend(&mut svg);
        for series in &self.series {
            self.draw_series(series, &mut svg);
        }
        svg.push_str("</svg>\n");
        svg
    }

    fn draw_axes(&self, svg: &mut String) {
        for (value, label) in &self.x.ticks {
            let x = self.across(*value);
            line(svg, "grid", (x, TOP), (x, BOTTOM));
            text(svg, "middle", (x, BOTTOM + 20.0), label);
        }
        for (value, label) in &self.y.ticks {
            let y = self.up(*value);
            line(svg, "grid", (LEFT, y), (RIGHT, y));
            text(svg, "end", (LEFT - 8.0, y + 4.0), label);
        }
        let (width, height) = (RIGHT - LEFT, BOTTOM - TOP);
        push(
            svg,
            format_args!(
                "<rect class=\"frame\" x=\"{LEFT}\" y=\"{TOP}\" width=\"{width}\" height=\"{height}\"/>"
            ),
        );
        let middle = f64::midpoint(LEFT, RIGHT);
        text(svg, "middle", (middle, HEIGHT - 18.0), self.x.label);
        text(svg, "start", (LEFT, TOP - 8.0), self.y.label);
    }

    fn draw_legend(&self, svg: &mut String) {
        let mut x = LEFT;
        for series in self.series.iter().filter(|series| !series.name.is_empty()) {
            let (look, y) = (series.look, 50.0);
            if series.drawn != Drawn::Points {
                line(svg, &class(series), (x, y), (x + 26.0, y));
            }
            if series.drawn != Drawn::Theory {
                mark(svg, &format!("mark c{look}"), look, (x + 13.0, y));
            }
            text(svg, "start", (x + 32.0, y + 4.0), &series.name);
            let letters = u32::try_from(series.name.chars().count()).unwrap_or(0);
            x += 48.0 + CHARACTER * f64::from(letters);
        }
    }

    fn draw_series(&self, series: &Series, svg: &mut String) {
        let place = |point: &Point| (self.across(point.x), self.up(point.y));
        if series.drawn != Drawn::Points {
            let corners = series.points.iter().map(place);
            let corners: Vec<String> = corners.map(|(x, y)| format!("{x:.1},{y:.1}")).collect();
            push(
                svg,
                format_args!(
                    "<polyline class=\"{}\" points=\"{}\"/>",
                    class(series),
                    corners.join(" ")
                ),
            );
        }
        if series.drawn == Drawn::Theory {
            return;
        }
        for point in &series.points {
            let (x, y) = place(point);
            if let Some((low, high)) = point.range {
                let (low, high) = (self.up(low), self.up(high));
                let look = format!("c{}", series.look);
                line(svg, &look, (x, low), (x, high));
                line(svg, &look, (x - 5.0, high), (x + 5.0, high));
                line(svg, &look, (x - 5.0, low), (x + 5.0, low));
            }
            let form = if point.is_bound { "hollow" } else { "mark" };
            mark(
                svg,
                &format!("{form} c{}", series.look),
                series.look,
                (x, y),
            );
        }
    }
}

fn class(series: &Series) -> String {
    let theory = if series.drawn == Drawn::Theory {
        " theory"
    } else {
        ""
    };
    format!("line c{}{theory}", series.look)
}

/// Marks also differ by form, for readers who cannot tell the colours apart.
fn mark(svg: &mut String, class: &str, look: usize, (x, y): (f64, f64)) {
    let corners = match look % 4 {
        0 => {
            return push(
                svg,
                format_args!("<circle class=\"{class}\" cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"4\"/>"),
            );
        }
        1 => [(-4.0, -4.0), (4.0, -4.0), (4.0, 4.0), (-4.0, 4.0)],
        2 => [(0.0, -5.0), (5.0, 4.0), (0.0, 4.0), (-5.0, 4.0)],
        _ => [(0.0, -5.5), (5.5, 0.0), (0.0, 5.5), (-5.5, 0.0)],
    };
    let corners = corners.map(|(right, down)| format!("{:.1},{:.1}", x + right, y + down));
    push(
        svg,
        format_args!(
            "<polygon class=\"{class}\" points=\"{}\"/>",
            corners.join(" ")
        ),
    );
}

fn line(svg: &mut String, class: &str, from: (f64, f64), to: (f64, f64)) {
    let ((x1, y1), (x2, y2)) = (from, to);
    push(
        svg,
        format_args!(
            "<line class=\"{class}\" x1=\"{x1:.1}\" y1=\"{y1:.1}\" x2=\"{x2:.1}\" y2=\"{y2:.1}\"/>"
        ),
    );
}

fn text(svg: &mut String, anchor: &str, (x, y): (f64, f64), words: &str) {
    push(
        svg,
        format_args!("<text text-anchor=\"{anchor}\" x=\"{x:.1}\" y=\"{y:.1}\">{words}</text>"),
    );
}

fn push(svg: &mut String, element: std::fmt::Arguments<'_>) {
    writeln!(svg, "{element}").expect("a String takes everything");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tenth_of_the_way_up_a_logarithmic_axis_is_a_power_of_ten() {
        let axis = |is_log| Axis {
            label: "",
            is_log,
            from: 1e-4,
            to: 1.0,
            ticks: Vec::new(),
        };
        assert!((axis(true).part(1e-2) - 0.5).abs() < 1e-9);
        assert!((axis(false).part(0.5) - 0.5).abs() < 1e-3);
        assert!(
            axis(true).part(0.0) <= 0.0,
            "nothing is drawn below the axis"
        );
    }
}
