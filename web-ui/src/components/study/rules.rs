//! The rules of a study, and what a private sum does not protect against.

use super::request::StudyProps;
use crate::browser;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::sum::StudyPage;
use shared::sum::Study;
use shared::sum::form::{Column, Range, Statistics, Values};
use yew::prelude::*;

pub(crate) fn limits(texts: &Texts) -> Html {
    html! {
        <section class="tight" id="limits" aria-labelledby="limits-heading">
            <h2 id="limits-heading">{ texts.say("study-limits") }</h2>
            <ul class="prose tight">
                <li>{ texts.say("study-limit-both") }</li>
                <li>{ texts.say("study-limit-page") }</li>
                <li>{ texts.say("study-limit-votes") }</li>
                <li>{ texts.say("study-limit-total") }</li>
            </ul>
        </section>
    }
}

pub(super) fn range(texts: &Texts, Range { min, max, decimals }: Range) -> String {
    let bound = |bound: f64| texts.number_text(&bound.to_string());
    let (min, max) = (bound(min), bound(max));
    match decimals {
        0 => texts.say_with(
            "study-whole-numbers",
            [("min", min.into()), ("max", max.into())],
        ),
        _ => texts.say_with(
            "study-numbers",
            [
                ("min", min.into()),
                ("max", max.into()),
                ("count", u32::from(decimals).into()),
            ],
        ),
    }
}

pub(super) fn values(texts: &Texts, column: &Column) -> String {
    let values = match &column.values {
        Values::Numbers(numbers) => range(texts, *numbers),
        Values::Choices(choices) => choices.join(" · "),
    };
    if column.optional {
        return texts.say_with("study-or-empty", [("values", values.into())]);
    }
    values
}

pub(super) fn columns(texts: &Texts, columns: &[Column]) -> Html {
    html! {
        <ul role="list">
            for column in columns {
                <li><strong>{ &column.name }</strong>{ " " }{ values(texts, column) }</li>
            }
        </ul>
    }
}

pub(super) fn noise(texts: &Texts, rules: &Study) -> String {
    if rules.epsilon.is_none() {
        return texts.say("study-no-noise");
    }
    if rules.epsilon.is_weak() {
        let epsilon = rules.epsilon.number();
        return texts.say_with("study-weak-noise", [("epsilon", epsilon.into())]);
    }
    texts.say_with(
        "study-has-noise",
        [
            ("epsilon", rules.epsilon.number().into()),
            ("budget", rules.budget.number().into()),
        ],
    )
}

pub(super) fn aggregators(texts: &Texts, rules: &Study) -> String {
    let helper = &rules.helper;
    texts.say_with(
        "study-two-servers",
        [
            ("site", browser::origin().into()),
            ("name", helper.name.as_str().into()),
            ("url", helper.url.as_str().into()),
        ],
    )
}

#[component]
pub(crate) fn Rules(StudyProps { study }: &StudyProps) -> Html {
    let texts = use_texts();
    let StudyPage {
        rules, form, view, ..
    } = &*study.page;
    let contributors = match view.admitted_at_ms {
        _ if rules.is_open => texts.say("study-anybody"),
        Some(at) => texts.say_with(
            "study-admitted",
            [
                ("count", view.admitted.into()),
                ("at", texts.time(at).into()),
            ],
        ),
        None => texts.say("study-none-admitted"),
    };
    let asked = match rules.max_questions() {
        Some(most) => texts.say_with(
            "study-asked-of",
            [("asked", view.questions.into()), ("most", most.into())],
        ),
        None => texts.number(view.questions),
    };
    html! {
        <section class="stack" aria-labelledby="rules-heading">
            <h2 id="rules-heading">{ texts.say("study-rules") }</h2>
            <dl class="pairs" id="rules">
                <dt>{ texts.say("study-owner") }</dt><dd><code>{ rules.owner_key.to_string() }</code></dd>
                <dt>{ texts.say("study-contributors") }</dt><dd id="admitted">{ contributors }</dd>
                <dt>{ texts.say("study-least") }</dt><dd>{ texts.number(rules.min_contributors) }</dd>
                <dt>{ texts.say("study-columns") }</dt><dd>{ columns(&texts, &form.columns) }</dd>
                <dt>{ texts.say("study-rows") }</dt><dd>
                    { if form.options.exactly_one_row { texts.say("study-exactly-one") } else { texts.number(form.max_rows) } }
                </dd>
                if let Some(most) = form.options.max_bins {
                    <dt>{ texts.say("study-max-bins") }</dt><dd>{ texts.number(most) }</dd>
                }
                if let Some(columns) = &form.options.group_by {
                    <dt>{ texts.say("study-group-by") }</dt>
                    <dd>{ if columns.is_empty() { texts.say("study-no-groups") } else { columns.join(" · ") } }</dd>
                }
                <dt>{ texts.say("study-programs") }</dt>
                <dd>
                    if rules.programs.contains(&Statistics::program()) {
                        <p>{ texts.say("study-statistics") }</p>
                    }
                    for function in &form.functions {
                        <details>
                            <summary>{ &function.name }</summary>
                            <p class="note">{ range(&texts, function.range) }{ " · SHA-256 " }<code>{ function.program().to_string() }</code></p>
                            <pre tabindex="0"><code>{ &function.script }</code></pre>
                        </details>
                    }
                </dd>
                <dt>{ texts.say("study-collectors") }</dt>
                <dd>
                    { texts.say("study-owner") }
                    for key in &rules.collectors {
                        <br /><code>{ key.to_string() }</code>
                    }
                </dd>
                <dt>{ texts.say("study-questions") }</dt><dd>{ asked }</dd>
                if rules.interval_s > 0 {
                    <dt>{ texts.say("study-hours") }</dt><dd>{ texts.significant(f64::from(rules.interval_s) / 3600.0) }</dd>
                }
                <dt>{ texts.say("study-noise") }</dt><dd>{ noise(&texts, rules) }</dd>
                if form.options.share_total {
                    <dt>{ texts.say("study-totals") }</dt><dd>{ texts.say("study-shared") }</dd>
                }
                <dt>{ texts.say("study-aggregators") }</dt>
                <dd>{ aggregators(&texts, rules) }<br /><span class="note">{ texts.say("study-helper-key") }{ " " }<code>{ rules.helper.key.to_string() }</code></span></dd>
            </dl>
            if let Some(index) = view.index {
                <p><PageLink to={Route::Entry { index }}>{ texts.say("study-rules-on-ledger") }</PageLink></p>
            }
        </section>
    }
}
