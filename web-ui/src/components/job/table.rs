//! Result with rows and columns. The worker sorts and searches it, and returns a page of rows.

use super::chart::{ChartChange, ResultChart};
use crate::components::error::ErrorBox;
use crate::components::icon::{Icon, IconName};
use crate::components::submit::input_value;
use crate::submitter::{Latest, use_requests};
use crate::texts::{Texts, use_texts};
use gloo_timers::callback::Timeout;
use page_protocol::requests::job::GetRows;
use page_protocol::submit::{ColumnKind, RowsPage, RowsQuery};
use shared::ids::Digest;
use shared::program::notes::ChartNotes;
use std::rc::Rc;
use yew::prelude::*;

/// Pause in typing after which the text is searched, ms.
const TYPING_MS: u32 = 200;

/// What the user has asked for. The rows and the chart on the page may be older, so each change
/// begins with this.
struct Wanted(RowsQuery);

enum Change {
    Search(String),
    /// The first time numbers begin with the highest, and words with the first letter.
    Sort {
        column: u32,
        is_number: bool,
    },
    Turn {
        first: u32,
    },
    Chart(ChartChange),
}

impl Reducible for Wanted {
    type Action = Change;

    fn reduce(self: Rc<Self>, change: Change) -> Rc<Self> {
        let mut query = self.0.clone();
        match change {
            Change::Search(text) => (query.search, query.first) = (text, 0),
            Change::Sort { column, is_number } => {
                let sorted = query.sort.filter(|(by, _)| *by == column);
                let is_descending = sorted.map_or(is_number, |(_, before)| !before);
                (query.sort, query.first) = (Some((column, is_descending)), 0);
            }
            Change::Turn { first } => query.first = first,
            Change::Chart(change) => query.chart = Some(change.apply(query.chart)),
        }
        Rc::new(Self(query))
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct TableProps {
    /// Hash of the result. The rows of another one are asked for again.
    pub(crate) sha256: Digest,
    /// Names of the columns. Empty if they are unknown, or in the first line.
    pub(crate) columns: Vec<String>,
    /// The columns of a chart. The highest values come first then.
    pub(crate) chart: Option<ChartNotes>,
    /// Whether the rows are left out.
    #[prop_or_default]
    pub(crate) is_chart_only: bool,
}

#[component]
pub(crate) fn Table(
    TableProps {
        sha256,
        columns,
        chart,
        is_chart_only,
    }: &TableProps,
) -> Html {
    let texts = use_texts();
    let chart = *chart;
    let wanted = use_reducer(|| {
        Wanted(RowsQuery {
            sort: chart.map(|chart| (chart.value, true)),
            ..RowsQuery::default()
        })
    });
    let Latest {
        answer: page,
        error,
    } = use_rows(*sha256, wanted.0.clone());
    let Some(page) = page else {
        return match error {
            _ if *is_chart_only => Html::default(),
            Some(error) => html! { <ErrorBox {error} is_final=true /> },
            None => {
                html! { <p class="note" role="status">{ texts.say("job-preview-loading") }</p> }
            }
        };
    };
    let ask = Callback::from(wanted.dispatcher());
    let search = ask.reform(|event: InputEvent| Change::Search(input_value(&event)));
    let names = column_names(&texts, columns, &page);
    let find = texts.say_with("job-rows-search", [("count", page.total.into())]);
    let on_change = ask.reform(Change::Chart);
    if *is_chart_only {
        return html! { <ResultChart {page} {names} {on_change} /> };
    }
    html! {
        <div id="preview" class={if page.chart.is_some() { "two" } else { "stack" }}>
            <ResultChart page={Rc::clone(&page)} names={names.clone()} {on_change} />
            <div class="stack">
                <div class="find wide">
                    <Icon name={IconName::Find} />
                    <input id="search-rows" type="search" aria-label={find.clone()} placeholder={find} value={wanted.0.search.clone()} oninput={search} />
                </div>
                <div class="result-table" tabindex="0" role="region" aria-label={texts.say("job-rows-label")}>
                    <table class="dense stay">
                        <thead><tr>{ for names.iter().zip(0..).map(|(name, column)| head(&page, name, column, &ask)) }</tr></thead>
                        <tbody>{ for page.rows.iter().map(|row| line(&texts, &page, row)) }</tbody>
                    </table>
                </div>
                { turning(&texts, &page, &ask) }
                if let Some(error) = error {
                    <ErrorBox {error} is_final=true />
                }
            </div>
        </div>
    }
}

/// The rows that the worker has found, and why it has not found the last ones that it was asked
/// for.
#[hook]
fn use_rows(sha256: Digest, query: RowsQuery) -> Latest<RowsPage> {
    let texts = use_texts();
    let (rows, ask) = use_requests::<GetRows>();
    use_effect_with((sha256, query), move |(_, query)| {
        let pause = if query.search.is_empty() {
            0
        } else {
            TYPING_MS
        };
        let request = GetRows(RowsQuery {
            search: searched(&texts, &query.search),
            ..query.clone()
        });
        let asking = Timeout::new(pause, move || ask.emit(request));
        move || drop(asking)
    });
    rows
}

/// The text to search for. The user may type a number as the page writes it, with separators.
fn searched(texts: &Texts, typed: &str) -> String {
    let digits: String = typed.chars().filter(char::is_ascii_digit).collect();
    let is_number = !digits.is_empty() && texts.number_text(&digits) == typed.trim();
    if is_number { digits } else { typed.to_owned() }
}

/// A name for each column: of the program's notes, of the first line, or its number.
fn column_names(texts: &Texts, columns: &[String], page: &RowsPage) -> Vec<String> {
    let known = if columns.is_empty() {
        page.header.as_slice()
    } else {
        columns
    };
    let count = page.kinds.len();
    let names = (0..count).map(|at| {
        let name = known.get(at).filter(|name| !name.is_empty());
        name.cloned()
            .unwrap_or_else(|| texts.say_with("job-rows-column", [("number", (at + 1).into())]))
    });
    names.collect()
}

fn is_number(page: &RowsPage, column: usize) -> bool {
    let kind = page.kinds.get(column);
    kind.is_some_and(|kind| kind.is_number())
}

/// A column's name, which sorts by it.
fn head(page: &RowsPage, name: &str, column: u32, ask: &Callback<Change>) -> Html {
    let is_number = is_number(page, column as usize);
    let sorted = page.query.sort.filter(|(by, _)| *by == column);
    let is_descending = sorted.map(|(_, is_descending)| is_descending);
    let sort = ask.reform(move |_: MouseEvent| Change::Sort { column, is_number });
    let (direction, arrow) = match is_descending {
        Some(true) => (Some("descending"), " ↓"),
        Some(false) => (Some("ascending"), " ↑"),
        None => (None, ""),
    };
    html! {
        <th scope="col" class={classes!(is_number.then_some("num"))} aria-sort={direction}>
            <button type="button" onclick={sort}>{ name }<span aria-hidden="true">{ arrow }</span></button>
        </th>
    }
}

fn line(texts: &Texts, page: &RowsPage, row: &[String]) -> Html {
    let cell = |(at, text): (usize, &String)| {
        let class = classes!(is_number(page, at).then_some("num"));
        if page.kinds.get(at) != Some(&ColumnKind::Numbers) {
            return html! { <td {class}>{ text }</td> };
        }
        match shortened(text) {
            Some(short) => {
                html! { <td {class} title={text.clone()}>{ texts.number_text(short) }{ "…" }</td> }
            }
            None => html! { <td {class}>{ texts.number_text(text) }</td> },
        }
    };
    html! { <tr>{ for row.iter().enumerate().map(cell) }</tr> }
}

/// Which rows these are, and buttons for others.
fn turning(texts: &Texts, page: &RowsPage, ask: &Callback<Change>) -> Html {
    let first = page.query.first;
    let shown = u32::try_from(page.rows.len()).unwrap_or(u32::MAX);
    let next = first.saturating_add(shown);
    let turn = |first: u32| ask.reform(move |_: MouseEvent| Change::Turn { first });
    html! {
        <div class="row">
            <p class="note" id="rows-shown" role="status">
                if shown == 0 {
                    { texts.say("job-rows-none") }
                } else {
                    { texts.say_with("job-rows-shown", [("from", (first + 1).into()), ("to", next.into()), ("found", page.found.into())]) }
                }
            </p>
            if first > 0 {
                <button type="button" onclick={turn(0)}>{ texts.say("job-rows-first") }</button>
            }
            if next < page.found {
                <button type="button" id="next-rows" onclick={turn(next)}>{ texts.say("job-rows-next") }</button>
            }
        </div>
    }
}

/// The beginning of a number whose fraction has more than six digits that are not leading zeros.
fn shortened(number: &str) -> Option<&str> {
    let (whole, fraction) = number.split_once('.')?;
    let is_small = whole.trim_start_matches('-') == "0";
    let zeros = if is_small {
        fraction.len() - fraction.trim_start_matches('0').len()
    } else {
        0
    };
    let end = whole.len() + 1 + zeros + 6;
    let is_plain = fraction.bytes().all(|byte| byte.is_ascii_digit());
    number.get(..end).filter(|_| is_plain && end < number.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_long_fractions_are_shortened() {
        assert_eq!(shortened("3.166666666666666666"), Some("3.166666"));
        assert_eq!(shortened("-0.000012345678"), Some("-0.0000123456"));
        for number in ["3.166666", "12345678901", "1.23456789e-7"] {
            assert_eq!(shortened(number), None);
        }
    }
}
