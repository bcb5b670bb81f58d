//! The standing jobs around a source as a picture: boxes with lines between them. It is made of
//! nested lists, so that screen readers say the same.

use super::behind::behind_mark;
use crate::components::compute::helped::program_name;
use crate::components::icon::{IconName, state_mark};
use crate::components::standing_job::words::{
    newest_run, standing_problem, standing_runs, standing_state,
};
use crate::polling::use_polled_every;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::use_submitter;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::data::GetChain;
use shared::api::chain::{ChainItem, ChainRow, ChainSource, ChainView};
use shared::api::standing_jobs::StandingJobView;
use std::rc::Rc;
use yew::prelude::*;

/// Time between two requests, ms.
const REFRESH_MS: u32 = 10_000;
/// Digits that are shown of the id of a run, as on the command line.
const RUN_DIGITS: usize = 8;

#[derive(Properties, PartialEq)]
pub(crate) struct ChainProps {
    /// Name of the source.
    pub(crate) name: String,
}

/// Shows nothing if no standing job reads or publishes the source.
#[component]
pub(crate) fn Chain(ChainProps { name }: &ChainProps) -> Html {
    let texts = use_texts();
    let chain = use_chain(name);
    let Some(chain) = chain.filter(|chain| !chain.standing_jobs.is_empty()) else {
        return Html::default();
    };
    html! {
        <section class="stack" aria-labelledby="chain-heading">
            <h2 id="chain-heading">{ texts.say("data-chain") }</h2>
            <div class="chain" id="chain">{ branches(&texts, &chain.rows(), name) }</div>
            if chain.cut {
                <p class="note">{ texts.say("data-chain-cut") }</p>
            }
        </section>
    }
}

/// A list of the rows that stand furthest left. Each has the rows that belong to it inside.
fn branches(texts: &Texts, rows: &[ChainRow<'_>], shown: &str) -> Html {
    let depth = rows.first().map_or(0, |row| row.depth);
    let groups = rows.chunk_by(|_, next| next.depth > depth);
    let branch = |rows: &[ChainRow<'_>]| {
        let Some((first, rest)) = rows.split_first() else {
            return Html::default();
        };
        html! {
            <li>
                { row(texts, first, shown) }
                if !rest.is_empty() {
                    { branches(texts, rest, shown) }
                }
            </li>
        }
    };
    html! { <ul role="list">{ for groups.map(branch) }</ul> }
}

fn row(texts: &Texts, row: &ChainRow<'_>, shown: &str) -> Html {
    match row.item {
        ChainItem::Source(source) => source_box(texts, source, row.is_repeated, shown),
        ChainItem::StandingJob(standing) => standing_box(texts, standing),
    }
}

fn source_box(texts: &Texts, source: &ChainSource, is_repeated: bool, shown: &str) -> Html {
    let name = source.name.as_str();
    let to = Route::Source {
        name: name.to_owned(),
    };
    let at = texts.time(source.published_at_ms);
    let newest = texts.say_with(
        "data-chain-version",
        [("version", source.version.into()), ("at", at.into())],
    );
    html! {
        <div class="chain-source">
            <PageLink {to} current={name == shown}>{ name }</PageLink>
            if is_repeated {
                <p class="note">{ texts.say("data-chain-above") }</p>
            } else if source.chunk_count == 0 {
                <p>{ state_mark(IconName::Failed, &texts.say("data-chain-down")) }</p>
            } else {
                <p class="note">{ newest }</p>
                { cause(texts, source) }
                if let Some(behind) = &source.behind {
                    { behind_mark(texts, name, behind) }
                }
            }
        </div>
    }
}

/// The version and the run that made the newest version of a source.
fn cause(texts: &Texts, source: &ChainSource) -> Html {
    let (Some(run), Some(input)) = (source.made_by, &source.made_from) else {
        return Html::default();
    };
    let run: String = run.to_string().chars().take(RUN_DIGITS).collect();
    let made = texts.say_with(
        "data-chain-made",
        [
            ("name", input.name.as_str().into()),
            ("version", input.version.into()),
            ("run", run.into()),
        ],
    );
    html! { <p class="note">{ made }</p> }
}

fn standing_box(texts: &Texts, standing: &StandingJobView) -> Html {
    html! {
        <div class="chain-job">
            <p><strong>{ program_name(texts, &standing.program) }</strong></p>
            <p class="note">{ standing_state(texts, &standing.status()) }{ " · " }{ standing_runs(texts, standing) }</p>
            if let Some(run) = standing.newest_runs.first() {
                { newest_run(texts, run, false) }
            }
            if let Some(problem) = &standing.problem {
                { standing_problem(texts, problem) }
            }
        </div>
    }
}

/// The chain around a source, once the worker has answered. Asks again while the page is visible.
#[hook]
fn use_chain(name: &str) -> Option<Rc<ChainView>> {
    let submitter = use_submitter();
    let request = GetChain {
        name: name.to_owned(),
    };
    use_polled_every(REFRESH_MS, request, async move |request| {
        submitter.call(&request).await.ok().map(Rc::new)
    })
}
