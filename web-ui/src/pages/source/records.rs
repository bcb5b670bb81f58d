//! The server's public data about a source.

use crate::api::{self, NotRead};
use crate::browser;
use crate::components::data::facts::is_for_everybody;
use crate::polling::{pause, spawn_effect};
use shared::api::Page;
use shared::api::routes;
use shared::api::sources::{Readers, SourceJob, SourceView, VersionView};
use shared::ids::SubmitterKey;
use std::rc::Rc;
use yew::prelude::*;

/// Time between two requests, ms.
pub(super) const REFRESH_MS: u32 = 10_000;
/// Versions and jobs on a page of their lists.
const PAGE: u32 = 10;

/// Tokens of the pages of the long lists; empty for the first ones.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct ListPages {
    pub(super) versions: String,
    pub(super) jobs: String,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Records {
    pub(super) source: SourceView,
    /// A page of the versions, newest first.
    pub(super) versions: Page<VersionView>,
    /// A page of the jobs, newest first.
    pub(super) jobs: Page<SourceJob>,
    /// Which pages these are.
    pub(super) pages: ListPages,
    pub(super) readers: Readers,
}

impl Records {
    async fn read(address: &str, pages: &ListPages) -> Result<Self, NotRead> {
        let source = api::json(&routes::source(address)).await?;
        // The address may have the id of a version.
        let name = &source.version.name;
        let versions = routes::source_versions(name).page_size(PAGE);
        let jobs = routes::source_jobs(name).page_size(PAGE);
        Ok(Self {
            versions: api::json(&versions.page_token(&pages.versions)).await?,
            jobs: api::json(&jobs.page_token(&pages.jobs)).await?,
            pages: pages.clone(),
            readers: api::json(&routes::source_readers(name)).await?,
            source,
        })
    }

    pub(super) fn name(&self) -> String {
        self.source.version.name.clone()
    }

    pub(super) fn belongs_to(&self, key: Option<SubmitterKey>) -> bool {
        key == Some(self.source.owner_key)
    }

    pub(super) fn is_taken_down(&self) -> bool {
        self.source.version.chunk_count == 0
    }

    /// Whether other keys may read the source only if its owner lets them in.
    pub(super) fn needs_permission(&self) -> bool {
        !self.is_taken_down() && !is_for_everybody(&self.source.version)
    }
}

/// What was read last, and why the last request failed.
#[derive(Debug, Default)]
struct Latest {
    records: Option<Records>,
    problem: Option<NotRead>,
}

impl Reducible for Latest {
    type Action = Result<Records, NotRead>;

    /// After a failed request, the page still shows what was read before.
    fn reduce(self: Rc<Self>, read: Self::Action) -> Rc<Self> {
        let problem = read.as_ref().err().copied();
        let records = read.ok().or_else(|| self.records.clone());
        Rc::new(Self { records, problem })
    }
}

/// What the server says, and why the last request failed. Read again while the page is visible, and
/// at once after a change or when `pages` names others.
#[hook]
pub(super) fn use_records(
    name: &str,
    changes: u32,
    pages: &ListPages,
) -> (Option<Records>, Option<NotRead>) {
    let latest = use_reducer(Latest::default);
    let (dispatcher, name) = (latest.dispatcher(), name.to_owned());
    use_effect_with((changes, pages.clone()), move |(_, pages)| {
        let pages = pages.clone();
        spawn_effect(Box::pin(async move {
            let mut is_loaded = false;
            loop {
                // Load once even if the page is opened in the background.
                if !is_loaded || !browser::document().hidden() {
                    let read = Records::read(&name, &pages).await;
                    is_loaded |= read.is_ok();
                    dispatcher.dispatch(read);
                }
                pause(REFRESH_MS).await;
            }
        }))
    });
    (latest.records.clone(), latest.problem)
}
