//! Parts of the pages' module. A browser downloads the first part, with the frame of the pages and
//! the home page. It fetches another part when the user opens one of its pages.
//!
//! The build splits the module at the functions that are marked with `wasm_split`: what only they
//! reach belongs to their part (`xtask/src/web/parts.rs`).

#![expect(
    clippy::unnecessary_wraps,
    reason = "functions at which the module is split return the error of the fetch"
)]

mod page;
mod preload;

pub(crate) use page::PageOfPart;
pub(crate) use preload::Preload;

use crate::browser;
use crate::components::compute::record::{OwnName, Record};
use crate::components::home::projects::WorkingProjects;
use crate::pages::downloads::DownloadsPage;
use crate::pages::{
    admin::AdminPage, certificate::CertificatePage, data::DataPage, help::HelpPage, job::JobPage,
    jobs::JobsPage, ledger::LedgerPage, ledger::block::BlockPage, ledger::entry::EntryPage,
    me::MePage, me::key_file::KeyFile, me::news::News, programs::ProgramsPage,
    project::ProjectPage, projects::ProjectsPage, source::SourcePage, status::StatusPage,
    storage::StoragePage, studies::StudiesPage, study::StudyPage, submit::SubmitPage,
    team::TeamPage,
};
use crate::route::Route;
use crate::texts::LaterTexts;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::UnwrapThrowExt as _;
use wasm_bindgen_futures::spawn_local;
use wasm_split_helpers::{SplitLoaderError, wasm_split};
use yew::prelude::*;

/// A part that is not in the first download.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Part {
    /// Post a job.
    Submit,
    /// The lists of jobs.
    Jobs,
    /// One job.
    Job,
    /// The list of shared data.
    Data,
    /// One source of shared data.
    Source,
    /// The ledger's list of blocks, its search, and the check of proofs.
    Ledger,
    /// One block or one entry of the ledger.
    Entry,
    /// The state of a coordinator or of a storage node.
    Status,
    /// A volunteer's own page, a certificate, and a team.
    People,
    /// What the home page adds once this browser has computed.
    Record,
    /// The home page's form for the volunteer's name.
    Name,
    /// The controls for the file of the volunteer's key, once their section is opened.
    Key,
    /// The home page's cards of projects, once the server says that it has open jobs.
    Cards,
    /// The programs, help, and downloads.
    Guide,
    /// Running the server.
    Admin,
    /// Private sums.
    Studies,
    /// The list of projects, and one of them.
    Projects,
}

/// Draws the page of a route that belongs to the part.
type Draw = fn(&Route) -> Html;

impl Part {
    /// The part that has the page of a route. `None` if that is the first one. A storage node has
    /// one page in the place of all that need a coordinator.
    pub(crate) const fn of(route: &Route, is_at_storage_node: bool) -> Option<Self> {
        match route {
            Route::NotFound => None,
            Route::Job { .. } | Route::Screen { .. } => Some(Self::Job),
            Route::Ledger => Some(Self::Ledger),
            Route::Block { .. } | Route::Entry { .. } => Some(Self::Entry),
            _ if is_at_storage_node => Some(Self::Status),
            Route::Volunteer => None,
            Route::Submit => Some(Self::Submit),
            Route::Jobs => Some(Self::Jobs),
            Route::Data => Some(Self::Data),
            Route::Source { .. } => Some(Self::Source),
            Route::Status => Some(Self::Status),
            Route::Me | Route::Certificate { .. } | Route::Team { .. } => Some(Self::People),
            Route::Programs | Route::Help | Route::Downloads => Some(Self::Guide),
            Route::Admin => Some(Self::Admin),
            Route::Studies | Route::Study { .. } => Some(Self::Studies),
            Route::Projects | Route::Project { .. } => Some(Self::Projects),
        }
    }

    /// The part that users probably need after a page of this one. From a job they go to the
    /// ledger, which also checks its proof without a server.
    const fn after(shown: Option<Self>) -> Self {
        match shown {
            // A storage node shows its status, and has no list of jobs.
            Some(
                Self::Submit
                | Self::Jobs
                | Self::Status
                | Self::People
                | Self::Admin
                | Self::Projects,
            ) => Self::Job,
            Some(Self::Guide) => Self::Submit,
            Some(Self::Job | Self::Entry) => Self::Ledger,
            Some(Self::Ledger | Self::Studies) => Self::Entry,
            Some(Self::Data) => Self::Source,
            None | Some(Self::Source | Self::Record | Self::Name | Self::Key | Self::Cards) => {
                Self::Jobs
            }
        }
    }

    /// Fetches the part, unless it is there.
    async fn fetch(self) -> Result<Draw, SplitLoaderError> {
        match self {
            Self::Submit => submit().await,
            Self::Jobs => jobs().await,
            Self::Job => job().await,
            Self::Data => data().await,
            Self::Source => source().await,
            Self::Ledger => ledger().await,
            Self::Entry => entry().await,
            Self::Status => status().await,
            Self::People => people().await,
            Self::Record => record().await,
            Self::Name => name().await,
            Self::Key => key_file().await,
            Self::Cards => cards().await,
            Self::Guide => guide().await,
            Self::Admin => admin().await,
            Self::Studies => studies().await,
            Self::Projects => projects().await,
        }
    }
}

#[wasm_split(submit, fallible)]
fn submit() -> Result<Draw, SplitLoaderError> {
    Ok(submit_page)
}

fn submit_page(_: &Route) -> Html {
    html! { <LaterTexts><SubmitPage /></LaterTexts> }
}

#[wasm_split(jobs, fallible)]
fn jobs() -> Result<Draw, SplitLoaderError> {
    Ok(jobs_page)
}

fn jobs_page(_: &Route) -> Html {
    html! { <LaterTexts><JobsPage /></LaterTexts> }
}

#[wasm_split(job, fallible)]
fn job() -> Result<Draw, SplitLoaderError> {
    Ok(job_page)
}

fn job_page(route: &Route) -> Html {
    let (Route::Job { id } | Route::Screen { id }) = route else {
        return Html::default();
    };
    html! { <LaterTexts><JobPage id={*id} /></LaterTexts> }
}

#[wasm_split(data, fallible)]
fn data() -> Result<Draw, SplitLoaderError> {
    Ok(data_page)
}

fn data_page(_: &Route) -> Html {
    html! { <LaterTexts><DataPage /></LaterTexts> }
}

#[wasm_split(source, fallible)]
fn source() -> Result<Draw, SplitLoaderError> {
    Ok(source_page)
}

fn source_page(route: &Route) -> Html {
    let Route::Source { name } = route else {
        return Html::default();
    };
    // The key begins a new page when another source is opened.
    html! { <LaterTexts><SourcePage key={name.clone()} name={name.clone()} /></LaterTexts> }
}

#[wasm_split(ledger, fallible)]
fn ledger() -> Result<Draw, SplitLoaderError> {
    Ok(ledger_page)
}

fn ledger_page(_: &Route) -> Html {
    html! { <LaterTexts><LedgerPage /></LaterTexts> }
}

#[wasm_split(entry, fallible)]
fn entry() -> Result<Draw, SplitLoaderError> {
    Ok(entry_page)
}

fn entry_page(route: &Route) -> Html {
    let page = match route {
        Route::Block { height } => html! { <BlockPage height={*height} /> },
        Route::Entry { index } => html! { <EntryPage index={*index} /> },
        _ => Html::default(),
    };
    html! { <LaterTexts>{ page }</LaterTexts> }
}

#[wasm_split(status, fallible)]
fn status() -> Result<Draw, SplitLoaderError> {
    Ok(status_page)
}

fn status_page(_: &Route) -> Html {
    let page = if browser::is_at_storage_node() {
        html! { <StoragePage /> }
    } else {
        html! { <StatusPage /> }
    };
    html! { <LaterTexts>{ page }</LaterTexts> }
}

#[wasm_split(people, fallible)]
fn people() -> Result<Draw, SplitLoaderError> {
    Ok(people_page)
}

fn people_page(route: &Route) -> Html {
    let page = match *route {
        Route::Certificate { key } => {
            html! { <CertificatePage key={key.to_string()} node_key={key} /> }
        }
        Route::Team { id } => html! { <TeamPage key={id.to_string()} {id} /> },
        Route::Volunteer => html! { <News /> },
        _ => html! { <MePage /> },
    };
    html! { <LaterTexts>{ page }</LaterTexts> }
}

#[wasm_split(record, fallible)]
fn record() -> Result<Draw, SplitLoaderError> {
    Ok(record_sections)
}

fn record_sections(_: &Route) -> Html {
    html! { <Record /> }
}

#[wasm_split(nickname, fallible)]
fn name() -> Result<Draw, SplitLoaderError> {
    Ok(name_form)
}

fn name_form(_: &Route) -> Html {
    html! { <OwnName /> }
}

#[wasm_split(key, fallible)]
fn key_file() -> Result<Draw, SplitLoaderError> {
    Ok(key_file_controls)
}

fn key_file_controls(_: &Route) -> Html {
    html! { <LaterTexts><KeyFile /></LaterTexts> }
}

#[wasm_split(cards, fallible)]
fn cards() -> Result<Draw, SplitLoaderError> {
    Ok(project_cards)
}

fn project_cards(_: &Route) -> Html {
    html! { <WorkingProjects /> }
}

#[wasm_split(guide, fallible)]
fn guide() -> Result<Draw, SplitLoaderError> {
    Ok(guide_page)
}

fn guide_page(route: &Route) -> Html {
    let page = match route {
        Route::Help => html! { <HelpPage /> },
        Route::Downloads => html! { <DownloadsPage /> },
        _ => html! { <ProgramsPage /> },
    };
    html! { <LaterTexts>{ page }</LaterTexts> }
}

#[wasm_split(admin, fallible)]
fn admin() -> Result<Draw, SplitLoaderError> {
    Ok(admin_page)
}

fn admin_page(_: &Route) -> Html {
    html! { <LaterTexts><AdminPage /></LaterTexts> }
}

#[wasm_split(studies, fallible)]
fn studies() -> Result<Draw, SplitLoaderError> {
    Ok(studies_page)
}

fn studies_page(route: &Route) -> Html {
    let page = if let Route::Study { name } = route {
        html! { <StudyPage key={name.clone()} name={name.clone()} /> }
    } else {
        html! { <StudiesPage /> }
    };
    html! { <LaterTexts>{ page }</LaterTexts> }
}

#[wasm_split(projects, fallible)]
fn projects() -> Result<Draw, SplitLoaderError> {
    Ok(projects_page)
}

fn projects_page(route: &Route) -> Html {
    let page = if let Route::Project { name } = route {
        html! { <ProjectPage key={name.clone()} name={name.clone()} /> }
    } else {
        html! { <ProjectsPage /> }
    };
    html! { <LaterTexts>{ page }</LaterTexts> }
}

/// Fetches and renders the volunteer of a project's card, which is no page.
pub(crate) fn render_card(root: web_sys::Element) {
    spawn_local(async move {
        // The card's script catches the exception, and tells the visitor.
        let render = embedded().await.ok();
        render.expect_throw("the card's part cannot be fetched")(root);
    });
}

#[wasm_split(embedded, fallible)]
fn embedded() -> Result<fn(web_sys::Element), SplitLoaderError> {
    Ok(crate::card::render)
}

/// The parts that are there. Cheap to clone.
#[derive(Clone, Default)]
pub(crate) struct Parts(Rc<RefCell<Vec<(Part, Draw)>>>);

impl PartialEq for Parts {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Parts {
    fn get(&self, part: Part) -> Option<Draw> {
        let parts = self.0.borrow();
        let (_, draw) = parts.iter().find(|(known, _)| *known == part)?;
        Some(*draw)
    }

    async fn fetch(&self, part: Part) -> Result<(), SplitLoaderError> {
        let draw = part.fetch().await?;
        if self.get(part).is_none() {
            self.0.borrow_mut().push((part, draw));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::Part;
    use crate::route::Route;
    use shared::ids::JobId;

    #[test]
    fn home_is_there_at_once_and_a_storage_node_has_one_page_instead_of_those_of_a_coordinator() {
        let id = JobId([7; 32]);
        for (route, at_coordinator, at_storage_node) in [
            (Route::Volunteer, None, Some(Part::Status)),
            (Route::Submit, Some(Part::Submit), Some(Part::Status)),
            (Route::Jobs, Some(Part::Jobs), Some(Part::Status)),
            (Route::Job { id }, Some(Part::Job), Some(Part::Job)),
            (Route::Screen { id }, Some(Part::Job), Some(Part::Job)),
            (Route::Data, Some(Part::Data), Some(Part::Status)),
            (Route::Ledger, Some(Part::Ledger), Some(Part::Ledger)),
            (Route::Status, Some(Part::Status), Some(Part::Status)),
            (Route::NotFound, None, None),
        ] {
            assert_eq!(Part::of(&route, false), at_coordinator, "{route:?}");
            assert_eq!(Part::of(&route, true), at_storage_node, "{route:?}");
        }
    }
}
