//! The title of a project of which only the name in its address is known.

use crate::api;
use crate::polling::use_polled_every;
use serde::Deserialize;
use shared::api::routes;
use yew::prelude::*;

const EVERY_MS: u32 = 300_000;

/// The only fields of the answer that the first download can parse.
#[derive(Deserialize)]
struct Titled {
    project: Title,
}

#[derive(Deserialize)]
struct Title {
    title: String,
}

/// The name stands in until the title has arrived. Empty without a project.
#[hook]
pub(crate) fn use_project_title(name: Option<String>) -> String {
    let found = use_polled_every(EVERY_MS, name.clone(), async |name: Option<String>| {
        let name = name?;
        let answer: Titled = api::json(&routes::project(&name).read_as()).await.ok()?;
        Some((name, answer.project.title))
    });
    match found {
        Some((of, title)) if Some(&of) == name.as_ref() => title,
        _ => name.unwrap_or_default(),
    }
}
