//! The form with which a collector asks the contributors of a study.

use super::contributors::too_few;
use super::figures::{Shown, table};
use super::inputs::{Draft, Field, Kind, checkbox, on_submit, use_draft, whole};
use super::request::{ShownStudy, StudyProps, use_request};
use super::total::{SEED, saved_seed};
use crate::browser;
use crate::components::audience::{Audience, Subject};
use crate::components::submit::select::Select;
use crate::submitter::Submitter;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::sums::{AskQuestion, EstimateTotal, NewSeed};
use page_protocol::submit::{ErrorCode, PageError};
use page_protocol::sum::{Estimate, StudyPage};
use shared::ids::DAY_MS;
use shared::sum::Statistic;
use shared::sum::form::{Asked, Bins, Form, Histogram, Statistics, Values};
use yew::prelude::*;

#[derive(Clone, Default)]
struct QuestionDraft {
    /// Name of a function. Empty for the built-in program.
    function: String,
    statistics: Statistics,
    purpose: String,
    days: String,
}

impl QuestionDraft {
    fn new(page: &StudyPage) -> Self {
        let has_statistics = page.rules.programs.contains(&Statistics::program());
        let function = page.form.functions.first().filter(|_| !has_statistics);
        Self {
            function: function.map_or_default(|function| function.name.clone()),
            days: "7".to_owned(),
            ..Self::default()
        }
    }

    /// `None` while nothing is chosen.
    fn asked(&self) -> Option<Asked> {
        let Statistics {
            count,
            sums,
            histograms,
            ..
        } = &self.statistics;
        if !self.function.is_empty() {
            return Some(Asked::Function(self.function.clone()));
        }
        (*count || !sums.is_empty() || !histograms.is_empty())
            .then(|| Asked::Statistics(self.statistics.clone()))
    }
}

#[component]
pub(crate) fn Ask(StudyProps { study }: &StudyProps) -> Html {
    let (texts, asking, estimating) = (use_texts(), use_request(), use_request());
    let draft = use_draft(|| QuestionDraft::new(&study.page));
    let (now, page) = (draft.get(), &*study.page);
    {
        let (study, estimating) = (study.clone(), estimating.clone());
        use_effect_with(now.asked(), move |asked| match asked.clone() {
            Some(asked) => estimating.send(
                &EstimateTotal {
                    study: study.address(),
                    asked,
                },
                Callback::noop(),
            ),
            None => estimating.clear(),
        });
    }
    let onsubmit = {
        let (study, asking, now) = (study.clone(), asking.clone(), now.clone());
        let reset = draft.edit(|draft, new| *draft = new);
        on_submit(move || {
            let (asked, now, reset) = (study.clone(), now.clone(), reset.clone());
            let new = QuestionDraft::new(&study.page);
            asking.run(
                async move |submitter| post(&submitter, &asked, now).await,
                study.refresh.reform(move |()| reset.emit(new.clone())),
            );
        })
    };
    let built_in = page
        .rules
        .programs
        .contains(&Statistics::program())
        .then(|| ("".into(), texts.say("study-statistics").into()));
    let functions = page
        .form
        .functions
        .iter()
        .map(|function| (function.name.clone().into(), function.name.clone().into()));
    let programs: Vec<(AttrValue, AttrValue)> = built_in.into_iter().chain(functions).collect();
    html! {
        <section class="panel" aria-labelledby="ask-heading">
            <h2 id="ask-heading">{ texts.say("study-ask") }</h2>
            if let Some(why) = refusal(&texts, page) {
                <p id="cannot-ask">{ why }</p>
            } else {
                <form class="stack" {onsubmit}>
                    if !page.form.functions.is_empty() {
                        <div class="field">
                            <label for="ask-program">{ texts.say("entry-prog") }</label>
                            <Select id="ask-program" value={now.function.clone()} options={programs} on_choose={draft.edit(|draft, name| draft.function = name)} />
                        </div>
                    }
                    if now.function.is_empty() {
                        { statistics(&texts, &page.form, &draft) }
                    }
                    <div class="fields">
                        { Field::new("ask-purpose", texts.say("study-purpose"), Kind::OptionalText, &now.purpose).note(texts.say("study-purpose-note")).draw(&draft.edit(|draft, text| draft.purpose = text)) }
                        { Field::new("ask-days", texts.say("study-days"), Kind::Whole(1, 90), &now.days).draw(&draft.edit(|draft, text| draft.days = text)) }
                    </div>
                    { estimating.status(&texts) }
                    if let Some(found) = estimating.answer() {
                        { estimate(&texts, page, found) }
                    }
                    <p class="note">{ if page.form.options.share_total { texts.say("study-ask-what-shared") } else { texts.say("study-ask-what") } }</p>
                    <Audience id="ask-audience" of={Subject::Study { shares_total: page.form.options.share_total }} />
                    { too_few(&texts, page) }
                    { asking.status(&texts) }
                    <p><button type="submit" id="ask" class="primary" disabled={asking.is_running() || estimating.answer().is_none()}>{ texts.say("study-ask-now") }</button></p>
                </form>
            }
        </section>
    }
}

fn estimate(texts: &Texts, page: &StudyPage, estimate: &Estimate) -> Html {
    let has_mean = (estimate.figures.iter()).any(|figure| figure.statistic == Statistic::Mean);
    let reports = page.rules.expected_reports(page.view.admitted);
    html! {
        <>
            if let Some(Bins { column, count }) = &estimate.many_bins {
                <p class="notice" id="many-bins" role="status">
                    { texts.say_with("study-ask-many-bins", [("count", (*count).into()), ("column", column.as_str().into()), ("most", Bins::DEFAULT_LIMIT.into())]) }
                </p>
            }
            if !page.rules.epsilon.is_none() {
                <details id="estimate" open=true>
                    <summary>{ texts.say("study-estimate") }</summary>
                    { table(texts, &estimate.figures, Shown::Estimate) }
                    if has_mean {
                        <p class="note">{ texts.say_with("study-estimate-mean", [("count", reports.into())]) }</p>
                    }
                </details>
            }
        </>
    }
}

/// Why the rules allow no question now.
fn refusal(texts: &Texts, page: &StudyPage) -> Option<String> {
    if page
        .rules
        .max_questions()
        .is_some_and(|most| page.view.questions >= most)
    {
        return Some(texts.say("study-budget-spent"));
    }
    let last = page
        .questions
        .iter()
        .find(|question| question.view.index.is_some())?;
    let next = last
        .view
        .asked_at_ms
        .plus(u64::from(page.rules.interval_s) * 1000);
    (page.rules.interval_s > 0 && browser::now() < next)
        .then(|| texts.say_with("study-next-question", [("at", texts.time(next).into())]))
}

fn statistics(texts: &Texts, form: &Form, draft: &Draft<QuestionDraft>) -> Html {
    let now = &draft.get().statistics;
    let choices = form
        .columns
        .iter()
        .filter(|column| matches!(column.values, Values::Choices(_)));
    let all = || choices.map(|column| column.name.clone()).collect();
    let groups: Vec<String> = form.options.group_by.clone().unwrap_or_else(all);
    let groups = (groups.into_iter()).map(|name| (name.clone().into(), name.into()));
    let groups: Vec<(AttrValue, AttrValue)> =
        std::iter::once(("".into(), texts.say("study-no-groups").into()))
            .chain(groups)
            .collect();
    let of_column = |(at, column): (usize, &shared::sum::form::Column)| {
        let name = column.name.as_str();
        let (summed, binned) = (column.name.clone(), column.name.clone());
        let sum = draft.edit(move |draft, is_wanted: bool| {
            draft.statistics.sums.retain(|name| *name != summed);
            draft
                .statistics
                .sums
                .extend(is_wanted.then(|| summed.clone()));
        });
        let histogram = draft.edit(move |draft, is_wanted: bool| {
            draft
                .statistics
                .histograms
                .retain(|histogram| histogram.column != binned);
            draft
                .statistics
                .histograms
                .extend(is_wanted.then(|| Histogram {
                    column: binned.clone(),
                    bins: None,
                }));
        });
        html! {
            <>
                if matches!(column.values, Values::Numbers(_)) {
                    { checkbox(format!("ask-sum-{at}"), texts.say_with("study-sum-and-mean", [("column", name.into())]), now.sums.contains(&column.name), &sum) }
                }
                { checkbox(format!("ask-histogram-{at}"), texts.say_with("study-histogram-of", [("column", name.into())]), now.histograms.iter().any(|one| one.column == column.name), &histogram) }
            </>
        }
    };
    html! {
        <>
            <fieldset>
                <legend>{ texts.say("study-asks-for") }</legend>
                { checkbox("ask-count", texts.say("study-row-count"), now.count, &draft.edit(|draft, is| draft.statistics.count = is)) }
                { for form.columns.iter().enumerate().map(of_column) }
            </fieldset>
            if groups.len() > 1 {
                <div class="field">
                    <label for="ask-by">{ texts.say("study-by") }</label>
                    <Select
                        id="ask-by" value={now.by.clone().unwrap_or_default()} options={groups}
                        on_choose={draft.edit(|draft, by: String| draft.statistics.by = Some(by).filter(|by| !by.is_empty()))}
                    />
                </div>
            }
        </>
    }
}

/// The key for totals is stored first: without it nobody can read the total.
async fn post(
    submitter: &Submitter,
    study: &ShownStudy,
    draft: QuestionDraft,
) -> Result<(), PageError> {
    if saved_seed().is_none() {
        let seed = submitter.call(&NewSeed).await?;
        // Another tab may have stored one meanwhile.
        if saved_seed().is_none() {
            browser::save(SEED, &seed.to_string());
            browser::ask_to_persist(|_| {});
        }
    }
    let seed = saved_seed()
        .ok_or_else(|| PageError::new(ErrorCode::Browser, "it stores nothing for this site"))?;
    let asked = draft
        .asked()
        .ok_or_else(|| PageError::new(ErrorCode::Rules, ""))?;
    let days = whole(&draft.days).ok_or_else(|| PageError::new(ErrorCode::Rules, ""))?;
    let open_ms = u64::from(days) * DAY_MS;
    let request = AskQuestion {
        study: study.address(),
        asked,
        purpose: draft.purpose,
        open_ms,
        seed,
    };
    submitter.call(&request).await
}
