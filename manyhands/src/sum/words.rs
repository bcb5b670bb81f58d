//! Studies, questions and figures as text for the terminal.

use crate::print::{plain, table};
use private_sums::Plan;
use shared::api::sums::{QuestionState, QuestionView};
use shared::ids::QuestionId;
use shared::sum::form::{Asked, Column, Histogram, Range, Values};
use shared::sum::{Figure, Study, rounded};

/// Length of the longest bar of a chart, in characters.
const BAR: f64 = 24.0;

/// Who sees a total if the rules share it.
pub(super) const SHARED: &str =
    "shared with each contributor whose report counts; the coordinator can read them too";

pub(super) fn short(id: QuestionId) -> String {
    id.to_string().chars().take(8).collect()
}

/// Lines of a name and its value. An empty name continues the line above.
pub(super) fn pairs(pairs: &[(&str, String)]) -> String {
    let lines = pairs
        .iter()
        .map(|(name, value)| format!("{name:<14}{}", plain(value)));
    lines.collect::<Vec<_>>().join("\n")
}

pub(super) fn range(Range { min, max, decimals }: Range) -> String {
    match decimals {
        0 => format!("whole numbers from {min} to {max}"),
        _ => format!("numbers from {min} to {max}, decimals: {decimals}"),
    }
}

pub(super) fn column(column: &Column) -> String {
    let values = match &column.values {
        Values::Numbers(numbers) => range(*numbers),
        Values::Choices(choices) => format!("one of {}", choices.join(", ")),
    };
    format!(
        "{}: {values}{}",
        column.name,
        if column.optional {
            "; may be empty"
        } else {
            ""
        }
    )
}

pub(super) fn noise(study: &Study) -> String {
    if study.epsilon.is_none() {
        return "none".to_owned();
    }
    format!(
        "epsilon {} for each question, of a budget of {}",
        study.epsilon, study.budget
    )
}

/// The warning for a study whose noise does not protect contributors.
pub(super) const fn exposure(study: &Study) -> Option<&'static str> {
    if study.epsilon.is_none() {
        Some(
            "Without noise, a total or the difference of two totals can show one contributor's numbers. A bin or group with one row shows that row.",
        )
    } else if study.epsilon.is_weak() {
        Some(
            "This epsilon gives almost no noise, so a total or the difference of two totals can show one contributor's numbers. A bin or group with one row shows that row.",
        )
    } else {
        None
    }
}

/// The number of reports that count, and of those that may still.
pub(super) fn reports(view: &QuestionView) -> String {
    match view.waiting {
        0 => view.counted.to_string(),
        waiting => format!("{} (and {waiting} waiting)", view.counted),
    }
}

pub(super) fn aggregators(study: &Study, coordinator: &str) -> [(&'static str, String); 3] {
    let helper = &study.helper;
    [
        (
            "Aggregators",
            format!(
                "the coordinator {coordinator} and the storage node {} at {}",
                helper.name, helper.url
            ),
        ),
        ("", format!("whose ack key is {}.", helper.key)),
        (
            "",
            "Together they can see every report. Only you can judge whether they are two parties."
                .to_owned(),
        ),
    ]
}

pub(super) fn asked(plan: &Plan) -> String {
    let statistics = match plan.asked() {
        Asked::Function(name) => {
            return format!("the function {name}, SHA-256 {}", plan.program_and_args().0);
        }
        Asked::Statistics(statistics) => statistics,
    };
    let count = statistics.count.then(|| "count of rows".to_owned());
    let sums = statistics
        .sums
        .iter()
        .map(|column| format!("count, sum and mean of {column}"));
    let histograms = statistics
        .histograms
        .iter()
        .map(|Histogram { column, bins }| match bins {
            Some(bins) => format!("histogram of {column} in up to {bins} bins"),
            None => format!("histogram of {column}"),
        });
    let all = count
        .into_iter()
        .chain(sums)
        .chain(histograms)
        .collect::<Vec<_>>()
        .join("; ");
    match &statistics.by {
        Some(by) => format!("{all}, for each {by}"),
        None => all,
    }
}

pub(super) fn state(view: &QuestionView) -> String {
    let word = match view.state {
        QuestionState::Recording => "waits for the ledger",
        QuestionState::Open => "open",
        QuestionState::Closing => "closing",
        QuestionState::Complete => "complete",
        QuestionState::TooFew => "closed with too few reports",
        QuestionState::Failed => "failed",
        QuestionState::Unknown => "unknown",
    };
    view.reason.as_ref().map_or_else(
        || word.to_owned(),
        |reason| format!("{word}: {}", plain(reason)),
    )
}

/// What a table shows of each figure besides its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Shown {
    /// A contributor's own numbers.
    Report,
    /// The noise that a total would have.
    Estimate,
    Total,
}

/// Its heading, whether the table has it, and the text of a figure.
type TableColumn<'a> = (&'a str, bool, &'a dyn Fn(&Figure) -> String);

pub(super) fn figures(figures: &[Figure], shown: Shown) -> String {
    let named = |name: &Option<String>| match name.as_deref() {
        Some("") => "(empty)".to_owned(),
        name => name.unwrap_or_default().to_owned(),
    };
    // For each chart, one of its figures and the largest value.
    let mut charts: Vec<(&Figure, f64)> = Vec::new();
    for figure in figures {
        match charts.iter_mut().find(|(first, _)| first.is_like(figure)) {
            Some((_, most)) => *most = most.max(figure.number().abs()),
            None => charts.push((figure, figure.number().abs())),
        }
    }
    let most = |figure: &Figure| {
        charts
            .iter()
            .find(|(first, _)| first.is_like(figure))
            .map_or(0.0, |(_, most)| *most)
    };
    let has_noise = figures.iter().any(|figure| figure.noise > 0.0);
    let columns: [TableColumn<'_>; 8] = [
        (
            "GROUP",
            figures.iter().any(|figure| figure.group.is_some()),
            &|figure| named(&figure.group),
        ),
        ("STATISTIC", true, &|figure| {
            figure.statistic.name().to_owned()
        }),
        ("OF", true, &|figure| {
            if figure.column.is_empty() {
                "rows".to_owned()
            } else {
                figure.column.clone()
            }
        }),
        (
            "BIN",
            figures.iter().any(|figure| figure.bin.is_some()),
            &|figure| named(&figure.bin),
        ),
        ("VALUE", shown != Shown::Estimate, &|figure| {
            if figure.value.is_empty() {
                "-".to_owned()
            } else {
                figure.value.clone()
            }
        }),
        ("NOISE", has_noise, &|figure| {
            if figure.value.is_empty() && figure.noise <= 0.0 {
                String::new()
            } else {
                format!("±{}", rounded(figure.noise))
            }
        }),
        ("MAX SHIFT", shown != Shown::Report, &|figure| {
            figure.max_shift.map_or_default(rounded)
        }),
        ("", shown == Shown::Total, &|figure| {
            bar(figure.number(), most(figure))
        }),
    ];
    let columns = || columns.iter().filter(|(_, is_shown, _)| *is_shown);
    let rows = figures
        .iter()
        .map(|figure| columns().map(|(.., cell)| plain(&cell(figure))).collect());
    table(&columns().map(|(name, ..)| *name).collect::<Vec<_>>(), rows)
}

/// Bars of negative values are lighter.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "it is from 0 to BAR"
)]
fn bar(value: f64, most: f64) -> String {
    let length = (value.abs() / most.max(f64::MIN_POSITIVE) * BAR).round() as usize;
    if value < 0.0 { "░" } else { "█" }.repeat(length)
}
