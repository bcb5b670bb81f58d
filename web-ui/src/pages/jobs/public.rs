//! The public jobs.

use super::filter::Filter;
use super::table::{JobTable, Row};
use crate::api::{self, NotRead, Remote};
use crate::components::icon::{IconName, state_mark};
use crate::polling::{refresh, spawn_effect};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::Texts;
use shared::api::routes;
use yew::prelude::*;

/// Time between two requests, ms.
const REFRESH_MS: u32 = 5_000;
/// Jobs that are listed at first, and by which the list grows.
const PAGE: u32 = 50;
/// Maximum number of requests for one list. Among many jobs, the server may find only a few in
/// each.
const MAX_REQUESTS: u32 = 5;
/// The program whose example visitors can try. It needs a few seconds.
const EXAMPLE: &str = "wordcount";

/// The newest public jobs that the user looks for.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct PublicList {
    rows: Vec<Row>,
    has_more: bool,
}

impl PublicList {
    async fn read(filter: &Filter, size: u32) -> Result<Self, NotRead> {
        if let Some(number) = filter.number() {
            let jobs = api::json(&routes::public_jobs().number(number))
                .await?
                .items;
            if !jobs.is_empty() {
                return Ok(Self {
                    rows: jobs.iter().map(Row::of_public).collect(),
                    has_more: false,
                });
            }
        }
        let request = filter.request().page_size(size);
        let (mut rows, mut next) = (Vec::new(), String::new());
        for _ in 0..MAX_REQUESTS {
            let page = api::json(&request.clone().page_token(&next)).await?;
            rows.extend(page.items.iter().map(Row::of_public));
            next = page.next_page_token;
            if next.is_empty() || rows.len() >= usize::try_from(size).unwrap_or(usize::MAX) {
                break;
            }
        }
        Ok(Self {
            rows,
            has_more: !next.is_empty(),
        })
    }
}

/// The list, read again while the page is visible, and a callback that makes it longer. Nothing is
/// read without a filter: the page shows other jobs then.
#[hook]
pub(super) fn use_public_jobs(
    filter: Option<Filter>,
) -> (Remote<PublicList>, Callback<MouseEvent>) {
    let list = use_state(|| Remote::Loading);
    let size = use_state(|| PAGE);
    let setter = list.setter();
    use_effect_with((filter, *size), move |(filter, size)| {
        let (filter, size) = (filter.clone(), *size);
        spawn_effect(Box::pin(async move {
            let Some(filter) = filter else {
                return setter.set(Remote::Loading);
            };
            let read = async || PublicList::read(&filter, size).await.ok();
            refresh(REFRESH_MS, setter, read).await;
        }))
    });
    let longer = {
        let (size, now) = (size.setter(), *size);
        Callback::from(move |_: MouseEvent| size.set(now.saturating_add(PAGE)))
    };
    ((*list).clone(), longer)
}

pub(super) fn render(
    texts: &Texts,
    list: &Remote<PublicList>,
    filter: &Filter,
    longer: Callback<MouseEvent>,
) -> Html {
    html! {
        <>
            if matches!(list, Remote::Loading) {
                <p role="status" class="note">{ texts.say("jobs-loading") }</p>
            }
            if matches!(list, Remote::Failed(_)) {
                <p role="alert">{ state_mark(IconName::Failed, &texts.say("jobs-unreachable")) }</p>
            }
            if let Some(list) = list.newest() {
                if list.rows.is_empty() && filter.is_empty() {
                    { nobody_shows_a_job(texts) }
                } else if list.rows.is_empty() {
                    <p role="status">{ texts.say("jobs-none-found") }</p>
                } else {
                    <JobTable id="public-jobs" rows={list.rows.clone()} />
                }
                if list.has_more {
                    <p><button type="button" onclick={longer}>{ texts.say("jobs-more") }</button></p>
                }
            }
        </>
    }
}

fn nobody_shows_a_job(texts: &Texts) -> Html {
    let example = (AttrValue::from("example"), AttrValue::from(EXAMPLE));
    html! {
        <div class="panel" id="none-public">
            <p role="status"><strong>{ texts.say("jobs-none-public") }</strong></p>
            <p>{ texts.say("jobs-none-public-what") }</p>
            <p><PageLink to={Route::Submit} query={Some(example)} class="button">{ texts.say("jobs-try-example") }</PageLink></p>
        </div>
    }
}
