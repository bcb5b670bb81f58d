//! Who can read which versions of a source.

use super::Row;
use crate::components::short::short;
use crate::components::submit::key::use_key;
use crate::submitter::{Latest, use_polled_answer};
use crate::texts::Texts;
use page_protocol::requests::data::GetReadership;
use shared::program::is_program_name;
use shared::source::Reach;
use shared::source::readership::{Reader, Readership, Versions};
use std::rc::Rc;
use yew::prelude::*;

/// Time between two requests for the readers of a source, ms.
const REFRESH_MS: u32 = 5_000;
/// Readers that are named. The page of the source lists all.
const NAMED_READERS: usize = 10;

/// The next version of a source, as a form would publish it.
#[derive(Clone, PartialEq)]
pub(crate) struct NextVersion {
    pub(crate) present: Rc<Readership>,
    pub(crate) reach: Reach,
    /// `None` keeps as many versions as before.
    pub(crate) keep: Option<u16>,
}

/// Who can read the source `name` now. There is no answer while the name is not valid. It is asked
/// again whenever `version` changes.
#[hook]
pub(crate) fn use_readership<V>(name: Option<&str>, version: V) -> Latest<Readership>
where
    V: PartialEq + 'static,
{
    let key = use_key().key.map(|facts| facts.key);
    let name = name.filter(|name| is_program_name(name)).map(str::to_owned);
    let request = name.clone().map(|name| GetReadership { name });
    let mut latest = use_polled_answer(REFRESH_MS, key, request, version);

    if key.is_none() {
        // Without a key, this browser has published nothing and reads only public data.
        latest.answer = name.map(|name| Rc::new(Readership::of_free_name(name)));
    } else if latest.answer.as_ref().map(|answer| &answer.name) != name.as_ref() {
        latest.answer = None;
    }
    latest
}

pub(super) fn of_version(texts: &Texts, next: &NextVersion) -> Vec<Row> {
    let on_ledger = texts.say("audience-source-on-ledger");
    let mut rows = readers(texts, next, texts.say("audience-next-version"), on_ledger);
    rows.push(Row::volunteers(texts, texts.say("audience-chunks")));
    rows.push(Row::operators_of_uploads(texts));
    rows
}

pub(super) fn of_standing_job(texts: &Texts, next: Option<&NextVersion>) -> Vec<Row> {
    let on_ledger = texts.say("audience-job-on-ledger");
    let mut rows = match next {
        Some(next) => readers(texts, next, texts.say("audience-runs"), on_ledger),
        None => vec![Row::everybody(texts, on_ledger)],
    };
    rows.push(Row::volunteers(texts, texts.say("audience-tasks")));
    rows.push(Row::operators_of_uploads(texts));
    rows
}

pub(super) fn new_reader(texts: &Texts, kept: Versions) -> Row {
    let reads = texts.say_with(
        "audience-kept-versions",
        [("versions", versions_in_words(texts, kept).into())],
    );
    Row::new("readers", texts.say("audience-new-reader"), reads)
}

/// The rows of those who read the source. `data` says what the next version has, and `on_ledger`
/// what is public in any case.
fn readers(texts: &Texts, next: &NextVersion, data: String, on_ledger: String) -> Vec<Row> {
    let present = &next.present;
    let mut row = match next.reach {
        Reach::Everybody => Row::everybody(texts, data),
        Reach::Readers if present.readers.is_empty() => {
            Row::new("readers", texts.say("audience-only-you"), data)
        }
        Reach::Readers => Row {
            members: members(texts, &present.readers),
            ..Row::new("readers", texts.say("audience-readers"), data)
        },
    };
    if let Some(earlier) = present.kept_with(next.keep) {
        let versions = versions_in_words(texts, earlier);
        row = row.and(texts.say_with("audience-earlier", [("versions", versions.into())]));
    }

    match next.reach {
        Reach::Everybody => vec![row.and(on_ledger)],
        Reach::Readers => vec![row, Row::everybody(texts, on_ledger)],
    }
}

fn members(texts: &Texts, readers: &[Reader]) -> Vec<Html> {
    let member = |reader: &Reader| {
        let key = reader.key.to_string();
        html! {
            <li>
                if !reader.note.is_empty() {
                    { &reader.note }{ " " }
                }
                <code title={key.clone()}>{ short(&key) }</code>
                if let Some(until) = reader.until_ms {
                    { " " }{ texts.say_with("data-until", [("until", texts.time(until).into())]) }
                }
            </li>
        }
    };
    let mut members: Vec<Html> = readers.iter().take(NAMED_READERS).map(member).collect();

    let more = readers.len().saturating_sub(NAMED_READERS);
    if more > 0 {
        let words = texts.say_with("audience-more-readers", [("count", more.into())]);
        members.push(html! { <li>{ words }</li> });
    }
    members
}

/// "version 1" or "versions 1 to 3".
pub(crate) fn versions_in_words(texts: &Texts, Versions { first, last }: Versions) -> String {
    if first == last {
        texts.say_with("audience-version", [("version", first.into())])
    } else {
        texts.say_with(
            "audience-versions",
            [("first", first.into()), ("last", last.into())],
        )
    }
}
