//! Answers of the admin API that stay up to date, and its lists as tables with pages.

use super::action::use_admin;
use super::client::{Client, Failure, parse};
use crate::polling::use_polled_every;
use crate::texts::{Texts, use_texts};
use serde::de::DeserializeOwned;
use shared::api::routes::Request;
use shared::api::{MAX_PAGE_SIZE, Page};
use std::rc::Rc;
use yew::prelude::*;

/// Time between two requests for what changes often, ms.
pub(super) const OFTEN_MS: u32 = 5_000;
/// Rows of one page.
const ROWS: u32 = 25;

/// The latest answer to a request; `None` before the first one.
pub(super) type Read<T> = Option<Result<Rc<T>, Failure>>;

/// Asks again after each change, and every `every_ms`.
#[hook]
pub(super) fn use_read<T>(request: Request<T>, every_ms: u32) -> Read<T>
where
    T: DeserializeOwned + PartialEq + 'static,
{
    let admin = use_admin();
    let question = (admin.client, request.untyped(), admin.changes);
    use_polled_every(every_ms, question, async |(client, request, _)| {
        let answer = client.send(&request).await;
        Some(answer.and_then(|text| parse(&text)).map(Rc::new))
    })
}

/// Like [`use_read`], for all pages of a list.
#[hook]
pub(super) fn use_all<T>(request: Request<Page<T>>) -> Read<Vec<T>>
where
    T: DeserializeOwned + PartialEq + 'static,
{
    let admin = use_admin();
    let question = (admin.client, request, admin.changes);
    use_polled_every(OFTEN_MS, question, async |(client, request, _)| {
        Some(read_all(&client, &request).await.map(Rc::new))
    })
}

async fn read_all<T: DeserializeOwned>(
    client: &Client,
    request: &Request<Page<T>>,
) -> Result<Vec<T>, Failure> {
    let mut items = Vec::new();
    let mut token = String::new();
    loop {
        let request = request.clone().page_size(MAX_PAGE_SIZE).page_token(&token);
        let page: Page<T> = parse(&client.send(&request.untyped()).await?)?;
        items.extend(page.items);

        if page.next_page_token.is_empty() {
            return Ok(items);
        }
        token = page.next_page_token;
    }
}

/// Shows an answer, or why there is none.
pub(super) fn show<T>(texts: &Texts, read: Read<T>, view: impl FnOnce(&T) -> Html) -> Html {
    match read {
        None => html! { <p class="note soon">{ texts.say("shell-loading") }</p> },
        Some(Err(failure)) => failure.show(texts),
        Some(Ok(answer)) => view(&answer),
    }
}

/// A row of a table: what tells it from the others, and its cells.
pub(super) type Row = (String, Vec<Html>);

/// One page of a list.
pub(super) struct List<T> {
    texts: Texts,
    read: Read<Page<T>>,
    /// Tokens of the pages after the first one, up to this one.
    tokens: Vec<String>,
    on_tokens: Callback<Vec<String>>,
}

/// Goes back to the first page when the request changes.
#[hook]
pub(super) fn use_list<T>(request: Request<Page<T>>) -> List<T>
where
    T: DeserializeOwned + PartialEq + 'static,
{
    let texts = use_texts();
    let target = request.target.clone();
    let state = use_state(|| (String::new(), Vec::<String>::new()));
    let tokens = if state.0 == target {
        state.1.clone()
    } else {
        Vec::new()
    };
    let request = request
        .page_size(ROWS)
        .page_token(tokens.last().map_or("", String::as_str));
    let read = use_read(request, OFTEN_MS);
    let on_tokens = Callback::from(move |tokens| state.set((target.clone(), tokens)));
    List {
        texts,
        read,
        tokens,
        on_tokens,
    }
}

impl<T> List<T> {
    pub(super) fn table(
        self,
        id: &'static str,
        columns: &[String],
        empty: String,
        row: impl Fn(&T) -> Row,
    ) -> Html {
        show(&self.texts, self.read, |page| {
            let table = table(id, columns, empty, page.items.iter().map(row).collect());
            html! { <>{ table }{ pages(&self.texts, &self.tokens, &page.next_page_token, &self.on_tokens) }</> }
        })
    }
}

fn pages(texts: &Texts, tokens: &[String], next: &str, on_tokens: &Callback<Vec<String>>) -> Html {
    if tokens.is_empty() && next.is_empty() {
        return Html::default();
    }
    let button = |class: &'static str, words: String, to: Option<Vec<String>>| {
        let disabled = to.is_none();
        html! { <button type="button" {class} {disabled} onclick={on_tokens.reform(move |_| to.clone().unwrap_or_default())}>{ words }</button> }
    };
    html! {
        <div class="row">
            { button("previous", texts.say("admin-previous"), tokens.split_last().map(|(_, before)| before.to_vec())) }
            { button("next", texts.say("admin-next"), (!next.is_empty()).then(|| [tokens, &[next.to_owned()]].concat())) }
        </div>
    }
}

/// The first cell of a row is its header. `empty` is shown in place of a table without rows.
pub(super) fn table(id: &'static str, columns: &[String], empty: String, rows: Vec<Row>) -> Html {
    if rows.is_empty() {
        return html! { <p {id} class="note">{ empty }</p> };
    }
    let row = |(key, cells): Row| {
        let cell = |(at, (cell, column)): (usize, (Html, &String))| match at {
            0 => html! { <th scope="row">{ cell }</th> },
            _ => html! { <td data-label={column.clone()}>{ cell }</td> },
        };
        html! { <tr key={key.as_str()} data-key={key.clone()}>{ for cells.into_iter().zip(columns).enumerate().map(cell) }</tr> }
    };
    html! {
        <table {id} class="dense">
            <thead><tr>{ for columns.iter().map(|column| html! { <th scope="col">{ column }</th> }) }</tr></thead>
            <tbody>{ for rows.into_iter().map(row) }</tbody>
        </table>
    }
}

/// A cell with a smaller second line.
pub(super) fn two_lines(first: impl Into<Html>, second: impl Into<Html>) -> Html {
    html! { <span>{ first.into() }<br /><span class="note">{ second.into() }</span></span> }
}

/// A section of a view.
pub(super) fn section(id: &'static str, heading: String, content: Html) -> Html {
    html! { <section class="stack" aria-labelledby={id}><h2 {id}>{ heading }</h2>{ content }</section> }
}
