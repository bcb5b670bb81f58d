//! Chart of a result's rows, with the choice of its kind and its columns.

mod file;

use super::download::on_download;
use crate::browser;
use crate::components::chart::scale::{LABEL_CHARS, Tick, clipped, middle, round_scale, ticks};
use crate::components::chart::{Axes, FEW_COLUMNS, bounds, heat_map, line_chart};
use crate::components::icon::{Icon, IconName};
use crate::components::submit::select::Select;
use crate::submitter::use_submitter;
use crate::texts::{Texts, use_texts};
use page_protocol::submit::{Chart, ChartChoice, ChartKind, RowsPage};
use std::rc::Rc;
use yew::prelude::*;

const KINDS: [ChartKind; 3] = [ChartKind::Bars, ChartKind::Lines, ChartKind::HeatMap];
/// Maximum number of rows of a heat map that have a label.
const ROW_LABELS: usize = 12;
/// Number of characters that fit below the columns of a saved heat map.
const AXIS_CHARS: usize = 80;

/// Sets one field of a chart.
pub(super) struct ChartChange {
    drawn: ChartChoice,
    set: fn(&mut ChartChoice, Option<u32>),
    to: Option<u32>,
}

impl ChartChange {
    /// Changes the user's last choice, or the drawn chart if there was none.
    pub(super) fn apply(&self, last: Option<ChartChoice>) -> ChartChoice {
        let mut choice = last.unwrap_or(self.drawn);
        (self.set)(&mut choice, self.to);
        choice
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct ResultChartProps {
    pub(super) page: Rc<RowsPage>,
    /// Names of the columns.
    pub(super) names: Vec<String>,
    pub(super) on_change: Callback<ChartChange>,
}

/// Without a chart, offers one if a column has numbers.
#[component]
pub(super) fn ResultChart(props: &ResultChartProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let Some(chart) = &props.page.chart else {
        let kinds = (0..).zip(&props.page.kinds).skip(1);
        let Some((value, _)) = kinds.filter(|(_, kind)| kind.is_number()).last() else {
            return Html::default();
        };
        let drawn = ChartChoice {
            kind: ChartKind::Bars,
            x: 0,
            y: None,
            value,
        };
        let onclick = props.on_change.reform(move |_: MouseEvent| ChartChange {
            drawn,
            set: |_, _| {},
            to: None,
        });
        return html! { <p><button type="button" id="draw-chart" {onclick}>{ texts.say("job-chart-draw") }</button></p> };
    };
    let choice = chart.choice;
    let name = |column: u32| props.names.get(column as usize).map_or("", String::as_str);
    let (value, x) = (name(choice.value), name(choice.x));
    let caption = match (choice.kind, choice.y) {
        (ChartKind::Bars, _) => texts.say_with("job-chart", [("column", value.into())]),
        (_, None) => texts.say_with("job-chart-by", [("value", value.into()), ("x", x.into())]),
        (_, Some(y)) => texts.say_with(
            "job-chart-by-two",
            [
                ("value", value.into()),
                ("x", x.into()),
                ("y", name(y).into()),
            ],
        ),
    };
    let mut notes = Vec::new();
    if chart.is_mean {
        notes.push(texts.say("job-chart-mean"));
    }
    if chart.is_thinned {
        notes.push(texts.say("job-chart-thinned"));
    }
    if chart.is_cut && choice.kind != ChartKind::Bars {
        notes.push(texts.say("job-chart-cut"));
    }
    let axes = Rc::new(axes(&texts, chart, &props.names));
    let save = {
        let (texts, page, axes) = (texts.clone(), Rc::clone(&props.page), Rc::clone(&axes));
        let (caption, notes) = (caption.clone(), notes.clone());
        on_download(&submitter, move || {
            if let Some(chart) = &page.chart {
                let number = |value: f64| texts.significant(value);
                let svg = file::svg(chart, &axes, &caption, &notes, &number);
                browser::download_as("chart.svg", &svg, "image/svg+xml");
            }
        })
    };
    html! {
        <div class="tight">
            <figure class="picture chart-panel" id="chart">
                <figcaption>{ &caption }</figcaption>
                { marks(&texts, chart, &axes, caption.clone()) }
            </figure>
            { for notes.iter().map(|note| html! { <p class="note">{ note }</p> }) }
            <p><button type="button" class="quiet" id="save-chart" onclick={save}><Icon name={IconName::Down} />{ texts.say("job-chart-save") }</button></p>
            <details id="chart-choice">
                <summary>{ texts.say("job-chart-change") }</summary>
                { choices(&texts, props, choice) }
            </details>
        </div>
    }
}

/// The scales of the chart, named after their columns.
fn axes(texts: &Texts, chart: &Chart, names: &[String]) -> Axes {
    let name = |column: u32| names.get(column as usize).cloned().unwrap_or_default();
    let choice = chart.choice;
    let (x, y, value) = (name(choice.x), choice.y.map(name), name(choice.value));
    let (low, high) = bounds(&chart.series);
    match choice.kind {
        ChartKind::Bars => Axes {
            bounds: (low.min(0.0), high.max(0.0)),
            x_name: value,
            y_name: match y {
                Some(y) => format!("{x}, {y}"),
                None => x,
            },
            ..Axes::default()
        },
        ChartKind::Lines => {
            let (bounds, labels) = round_scale((low, high));
            Axes {
                bounds,
                x_name: x,
                y_name: value,
                legend_name: y.unwrap_or_default(),
                xs: ticks(&chart.positions, &chart.xs),
                ys: labels
                    .iter()
                    .map(|label| texts.number_text(label))
                    .collect(),
            }
        }
        ChartKind::HeatMap => {
            let every = chart.series.len().div_ceil(ROW_LABELS);
            let labels = chart.series.iter().enumerate().map(|(row, (label, _))| {
                if row.is_multiple_of(every) {
                    clipped(label, LABEL_CHARS)
                } else {
                    String::new()
                }
            });
            Axes {
                bounds: (low, high),
                x_name: x,
                y_name: y.unwrap_or_default(),
                legend_name: value,
                xs: column_ticks(&chart.xs),
                ys: labels.collect(),
            }
        }
    }
}

/// Labels below the columns of a heat map.
fn column_ticks(labels: &[String]) -> Vec<Tick> {
    let count = labels.len();
    let positions: Vec<_> = (0..count).map(|column| middle(column, count)).collect();
    if count > FEW_COLUMNS {
        return ticks(&positions, labels);
    }
    let each = positions.into_iter().zip(labels).map(|(at, label)| Tick {
        at,
        label: clipped(label, AXIS_CHARS / count),
    });
    each.collect()
}

fn marks(texts: &Texts, chart: &Chart, axes: &Axes, label: String) -> Html {
    match chart.choice.kind {
        ChartKind::Bars => bars(texts, chart, axes),
        ChartKind::HeatMap => heat_map(texts, &chart.xs, &chart.series, axes, label),
        ChartKind::Lines => line_chart(&chart.positions, &chart.series, axes, label),
    }
}

/// Bars that begin at zero. Those of negative values go to the left.
fn bars(texts: &Texts, chart: &Chart, axes: &Axes) -> Html {
    let (left, right) = axes.bounds;
    let width = (right - left).max(f64::MIN_POSITIVE);
    let thousandths = |length: f64| (length / width * 1000.0).to_string();
    let values = chart
        .series
        .iter()
        .flat_map(|(_, values)| values.iter().flatten());
    let bar = |(label, value): (&String, &f64)| {
        html! {
            <li>
                <span>{ label }</span>
                <svg class="in-cell" viewBox="0 0 1000 10" preserveAspectRatio="none" aria-hidden="true">
                    <rect x={thousandths(value.min(0.0) - left)} width={thousandths(value.abs())} height="10" />
                </svg>
                <span class="num">{ texts.significant(*value) }</span>
            </li>
        }
    };
    html! {
        <div class="tight">
            <div class="ends"><span class="y-name">{ &axes.y_name }</span><span class="x-name">{ &axes.x_name }</span></div>
            <ol class="bars" role="list">{ for chart.xs.iter().zip(values).map(bar) }</ol>
        </div>
    }
}

fn choices(texts: &Texts, props: &ResultChartProps, choice: ChartChoice) -> Html {
    let option =
        |(number, name): (usize, &String)| (number.to_string().into(), name.clone().into());
    let field = |id: &'static str,
                 label: String,
                 chosen: Option<usize>,
                 options: Vec<(AttrValue, AttrValue)>,
                 set: fn(&mut ChartChoice, Option<u32>)| {
        let on_choose = props.on_change.reform(move |value: String| ChartChange {
            drawn: choice,
            set,
            to: value.parse().ok(),
        });
        let value = chosen.map_or_default(|number| number.to_string());
        html! { <div class="field"><label for={id}>{ label }</label><Select {id} {value} {options} {on_choose} /></div> }
    };
    let columns = || props.names.iter().enumerate();
    let is_number = |(at, _): &(usize, &String)| {
        props
            .page
            .kinds
            .get(*at)
            .is_some_and(|kind| kind.is_number())
    };
    let kinds = [
        texts.say("job-chart-bars"),
        texts.say("job-chart-lines"),
        texts.say("job-chart-heat"),
    ];
    let nothing = ("".into(), texts.say("job-chart-none").into());
    html! {
        <div class="fields">
            { field("chart-kind", texts.say("job-chart-kind"), KINDS.iter().position(|kind| *kind == choice.kind),
                kinds.iter().enumerate().map(option).collect(),
                |choice, at| choice.kind = at.and_then(|at| KINDS.get(at as usize).copied()).unwrap_or(ChartKind::Bars)) }
            { field("chart-value", texts.say("job-chart-value"), Some(choice.value as usize),
                columns().filter(is_number).map(option).collect(), |choice, at| choice.value = at.unwrap_or_default()) }
            { field("chart-x", texts.say("job-chart-x"), Some(choice.x as usize),
                columns().map(option).collect(), |choice, at| choice.x = at.unwrap_or_default()) }
            { field("chart-y", texts.say("job-chart-y"), choice.y.map(|at| at as usize),
                [nothing].into_iter().chain(columns().map(option)).collect(), |choice, at| choice.y = at) }
        </div>
    }
}
