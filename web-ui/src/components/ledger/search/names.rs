//! Finds jobs, programs and data by what people call them. The ledger has only hashes of most
//! things, so the server says which entries are about them.

use crate::api::{self, NotRead};
use crate::json::{count, field, items, number, text};
use crate::public_jobs::public_jobs;
use crate::route::Route;
use wasm_bindgen::JsValue;

/// Maximum number of jobs, and of sources, that are listed.
const LISTED: u32 = 20;
/// Programs whose names are searched.
const PROGRAMS: u32 = 200;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NamedKind {
    Job,
    Program,
    Data,
}

/// Something with a name.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Named {
    pub(super) kind: NamedKind,
    pub(super) name: String,
    /// Its own page. Programs have none.
    pub(super) page: Option<Route>,
    /// Index of its newest entry. `None` until that is on the ledger.
    pub(super) index: Option<u64>,
}

pub(super) async fn find_by_name(wanted: &str) -> Result<Vec<Named>, NotRead> {
    let search: String = js_sys::encode_uri_component(wanted).into();
    let (jobs, _) = public_jobs(&format!("page_size={LISTED}&search={search}")).await?;
    let jobs = jobs.into_iter().map(|job| Named {
        kind: NamedKind::Job,
        name: job.title,
        page: Some(Route::Job { id: job.id }),
        index: job.number,
    });
    let programs = api::json(&format!("programs?page_size={PROGRAMS}")).await?;
    let programs = items(&programs, "items");
    let programs = programs
        .iter()
        .filter(|program| text(program, "name").contains(&wanted.to_lowercase()))
        .map(|program| Named {
            kind: NamedKind::Program,
            name: format!("{} {}", text(program, "name"), text(program, "version")),
            page: None,
            index: index_of(program),
        });
    let sources = api::json(&format!("sources?page_size={LISTED}&search={search}")).await?;
    let sources = items(&sources, "items");
    let sources = sources.iter().map(|source| {
        let version = field(source, "version");
        let name = text(&version, "name");
        Named {
            kind: NamedKind::Data,
            page: Some(Route::Source { name: name.clone() }),
            name,
            index: index_of(&version),
        }
    });
    Ok(jobs.chain(programs).chain(sources).collect())
}

fn index_of(view: &JsValue) -> Option<u64> {
    number(view, "index").map(|_| count(view, "index"))
}
