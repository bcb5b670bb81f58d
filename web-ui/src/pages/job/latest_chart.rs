//! The chart of a job's result alone, for other pages. This browser verifies it as on the job's page.

use super::following::use_job;
use crate::components::headline::verdict_mark;
use crate::components::job::table::Table;
use crate::components::submit::key::use_key;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::use_texts;
use page_protocol::submit::ResultState;
use shared::ids::JobId;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct ResultChartOfProps {
    pub(crate) id: JobId,
    pub(crate) title: AttrValue,
}

/// Shows nothing unless the result is a whole table that is free of doubt.
#[component]
pub(crate) fn ResultChartOf(ResultChartOfProps { id, title }: &ResultChartOfProps) -> Html {
    let texts = use_texts();
    let card = use_key();
    let state = use_job(*id, &card, None);
    let Some(update) = state
        .job
        .update
        .filter(|update| !update.verdict.is_doubted())
    else {
        return Html::default();
    };
    let ResultState::Ready {
        sha256,
        missing: 0,
        is_table: true,
        ..
    } = update.result
    else {
        return Html::default();
    };
    let columns = update.columns_in(texts.language().tag()).to_vec();
    html! {
        <div id="latest-chart" class="tight">
            <Table {sha256} {columns} chart={update.chart} is_chart_only=true />
            <p class="ends">
                <PageLink to={Route::Job { id: *id }}>{ title }</PageLink>
                { verdict_mark(&texts, &update.verdict) }
            </p>
        </div>
    }
}
