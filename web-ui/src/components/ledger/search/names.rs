//! Finds jobs, programs, data and volunteers by what people call them. The ledger has only hashes of most
//! things, so the server says which entries are about them.

use crate::api::{self, NotRead};
use crate::public_jobs::public_jobs;
use crate::route::Route;
use shared::api::Page;
use shared::api::nodes::NodeView;
use shared::api::programs::ProgramView;
use shared::api::sources::SourceView;

/// Maximum number of jobs, and of sources, that are listed.
const LISTED: u32 = 20;
/// Programs whose names are searched.
const PROGRAMS: u32 = 200;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NamedKind {
    Job,
    Program,
    Data,
    Volunteer,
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
    let jobs = public_jobs(&format!("page_size={LISTED}&search={search}")).await?;
    let jobs = jobs.items.into_iter().map(|job| Named {
        kind: NamedKind::Job,
        name: job.title,
        page: Some(Route::Job { id: job.job_id }),
        index: job.number,
    });
    let programs: Page<ProgramView> = api::json(&format!("programs?page_size={PROGRAMS}")).await?;
    let programs = programs
        .items
        .iter()
        .filter(|program| program.name.contains(&wanted.to_lowercase()))
        .map(|program| Named {
            kind: NamedKind::Program,
            name: format!("{} {}", program.name, program.version),
            page: None,
            index: program.index,
        });
    let sources: Page<SourceView> =
        api::json(&format!("sources?page_size={LISTED}&search={search}")).await?;
    let versions = sources.items.into_iter().map(|source| source.version);
    let sources = versions.map(|version| Named {
        kind: NamedKind::Data,
        name: version.name.clone(),
        page: Some(Route::Source { name: version.name }),
        index: version.index,
    });
    let nodes: Page<NodeView> =
        api::json(&format!("nodes?page_size={LISTED}&name={search}")).await?;
    let nodes = nodes.items.into_iter().map(|node| Named {
        kind: NamedKind::Volunteer,
        name: node.name.unwrap_or_default(),
        page: Some(Route::Certificate { key: node.node_key }),
        index: None,
    });
    Ok(jobs.chain(programs).chain(sources).chain(nodes).collect())
}
