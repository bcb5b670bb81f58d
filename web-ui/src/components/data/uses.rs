//! Jobs over a source.

use super::pagination::Pagination;
use crate::components::compute::helped::program_name;
use crate::components::headline::state_word;
use crate::components::ledger::titles::{JobTitles, use_job_titles};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use shared::api::Page;
use shared::api::sources::SourceJob;
use shared::ids::SubmitterKey;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct UsesProps {
    pub(crate) page: Page<SourceJob>,
    /// Token of this page.
    pub(crate) token: String,
    /// Gets the token of another page to show.
    pub(crate) on_turn: Callback<String>,
    /// This browser's key, if there is one.
    pub(crate) own_key: Option<SubmitterKey>,
}

#[component]
pub(crate) fn Uses(props: &UsesProps) -> Html {
    let texts = use_texts();
    let titles = use_job_titles();
    let (page, own_key) = (&props.page, props.own_key);
    html! {
        <section class="stack" id="uses" aria-labelledby="uses-heading">
            <h2 id="uses-heading">{ texts.say("data-uses") }</h2>
            { job_list(&texts, &titles, &page.items, own_key) }
            <Pagination shown={props.token.clone()} next={page.next_page_token.clone()} on_turn={props.on_turn.clone()} />
        </section>
    }
}

/// List of jobs. Only public ones have a title here.
pub(super) fn job_list(
    texts: &Texts,
    titles: &JobTitles,
    jobs: &[SourceJob],
    own_key: Option<SubmitterKey>,
) -> Html {
    if jobs.is_empty() {
        return html! { <p class="note">{ texts.say("data-unused") }</p> };
    }
    let lines = jobs.iter().map(|job| line(texts, titles, job, own_key));
    html! { <ul class="tight" role="list">{ for lines }</ul> }
}

fn line(texts: &Texts, titles: &JobTitles, job: &SourceJob, own_key: Option<SubmitterKey>) -> Html {
    let id = job.job_id;
    let version = texts.say_with("data-of-version", [("version", job.version.into())]);
    let facts = [
        program_name(texts, &job.program),
        version,
        state_word(texts, job.state),
        texts.time(job.created_at_ms),
    ];
    let is_own = own_key == Some(job.submitter_key);
    // Others can open the page of a job only if it is public. Everybody can read the ledger.
    let (to, query) = if is_own || titles.find(id).is_some() {
        (Route::Job { id }, None)
    } else {
        let find = (AttrValue::from("find"), AttrValue::from(id.to_string()));
        (Route::Ledger, Some(find))
    };
    html! {
        <li><PageLink {to} {query}>{ titles.name(id) }</PageLink>{ " " }<span class="note">{ facts.join(" · ") }</span></li>
    }
}
