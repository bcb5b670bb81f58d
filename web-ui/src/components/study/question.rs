//! One question of a study: who asks what, how far it is, and what the user can do about it.

use super::contribute::Contribute;
use super::contributors::{MAX_SHOWN, too_few};
use super::labels::Labels;
use super::request::{ShownStudy, use_request};
use super::total::Total;
use crate::components::confirm::Confirm;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::sums::{CloseQuestion, ListUnanswered};
use page_protocol::sum::ShownQuestion;
use shared::api::sums::{QuestionState, ReportState};
use shared::sum::form::Asked;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct QuestionProps {
    pub(crate) study: ShownStudy,
    pub(crate) question: ShownQuestion,
}

fn heading(texts: &Texts, asked: &Asked) -> String {
    let statistics = match asked {
        Asked::Function(name) => {
            return texts.say_with("study-function", [("name", name.as_str().into())]);
        }
        Asked::Statistics(statistics) => statistics,
    };
    let count = statistics.count.then(|| texts.say("study-row-count"));
    let sums = statistics
        .sums
        .iter()
        .map(|column| texts.say_with("study-sum-and-mean", [("column", column.as_str().into())]));
    let histograms = statistics.histograms.iter().map(|one| {
        let column = one.column.as_str();
        match one.bins {
            Some(bins) => texts.say_with(
                "study-histogram-in-bins",
                [("column", column.into()), ("count", bins.into())],
            ),
            None => texts.say_with("study-histogram-of", [("column", column.into())]),
        }
    });
    let all = count
        .into_iter()
        .chain(sums)
        .chain(histograms)
        .collect::<Vec<_>>()
        .join(" · ");
    match &statistics.by {
        Some(by) => texts.say_with(
            "study-for-each",
            [("what", all.into()), ("column", by.as_str().into())],
        ),
        None => all,
    }
}

fn state(texts: &Texts, state: QuestionState) -> Html {
    let (class, words) = match state {
        QuestionState::Recording => ("is-waiting", texts.say("study-state-recording")),
        QuestionState::Open => ("is-doing", texts.say("study-state-open")),
        QuestionState::Closing => ("is-doing", texts.say("study-state-closing")),
        QuestionState::Complete => ("is-done", texts.say("study-state-complete")),
        QuestionState::TooFew => ("is-failed", texts.say("study-state-too-few")),
        QuestionState::Failed => ("is-failed", texts.say("study-state-failed")),
        QuestionState::Unknown => ("is-waiting", texts.say("common-unknown")),
    };
    html! { <span class={classes!("state", class)} role="status">{ words }</span> }
}

#[component]
pub(crate) fn Question(QuestionProps { study, question }: &QuestionProps) -> Html {
    let texts = use_texts();
    let (view, rules) = (&question.view, &study.page.rules);
    let (is_collector, is_open) = (
        study.key == Some(question.collector_key),
        view.state == QuestionState::Open,
    );
    let is_owner = study.key == Some(rules.owner_key);
    // The page does not ask for the state of old reports. The coordinator decides about those.
    let has_key = study.key.is_some() || study.invitation.is_some();
    let may_count = (question.report).map_or(has_key, |state| state == ReportState::Counted);
    let is_shared = study.page.form.options.share_total;
    let has_enough = view.counted >= rules.min_contributors;
    let reports = texts.say_with(
        "study-reports-count",
        [
            ("count", view.counted.into()),
            ("least", rules.min_contributors.into()),
            ("refused", view.refused.into()),
        ],
    );
    let own_report = match question.report {
        Some(ReportState::Counted) => Some(texts.say("study-report-counted")),
        Some(ReportState::Waiting) => Some(texts.say("study-report-waiting")),
        Some(ReportState::Refused) => Some(texts.say("study-report-refused")),
        Some(ReportState::Missing | ReportState::NotAdmitted | ReportState::Unknown) | None => None,
    };
    html! {
        <article class="panel question" id={format!("question-{}", view.id)}>
            <div class="ends"><h3>{ heading(&texts, &question.asked) }</h3>{ state(&texts, view.state) }</div>
            if let Some(reason) = &view.reason {
                { crate::components::error::english_details(&texts, reason) }
            }
            <dl class="pairs">
                <dt>{ texts.say("study-who-asks") }</dt>
                <dd>
                    if is_collector {
                        { texts.say("study-you") }{ " " }
                    } else if question.collector_key == rules.owner_key {
                        { texts.say("study-owner") }{ " " }
                    }
                    <code>{ question.collector_key.to_string() }</code>
                </dd>
                if !question.purpose.is_empty() {
                    <dt>{ texts.say("study-purpose") }</dt><dd class="as-written">{ &question.purpose }</dd>
                }
                <dt>{ texts.say("study-reports") }</dt>
                <dd class="reports">
                    { reports }
                    if view.waiting > 0 {
                        { " " }{ texts.say_with("study-reports-waiting", [("count", view.waiting.into())]) }
                    }
                </dd>
                if !view.state.has_ended() {
                    <dt>{ texts.say("study-closes") }</dt><dd>{ texts.time(question.closes_ms) }</dd>
                }
            </dl>
            if let Some(words) = own_report {
                <p class="notice own-report" role="status">{ words }</p>
            } else if is_open {
                <Contribute study={study.clone()} question={question.clone()} />
            }
            if view.state == QuestionState::Complete {
                if is_collector || (is_shared && may_count) {
                    <Total study={study.clone()} id={view.id} />
                } else if is_shared {
                    <p class="note">{ texts.say("study-shared") }</p>
                } else {
                    <p class="note">{ texts.say("study-only-collector") }</p>
                }
            }
            if is_open && is_owner && !rules.is_open {
                <Unanswered study={study.clone()} question={question.clone()} />
            }
            if is_open && (is_collector || is_owner) {
                if !has_enough {
                    { too_few(&texts, &study.page) }
                }
                <Close study={study.clone()} question={question.clone()} />
            }
            <div class="row">
                if let Some(index) = view.index {
                    <PageLink to={Route::Entry { index }}>{ texts.say("study-question-on-ledger") }</PageLink>
                }
                if let Some(index) = view.total_index {
                    <PageLink to={Route::Entry { index }}>{ texts.say("study-total-on-ledger") }</PageLink>
                }
            </div>
        </article>
    }
}

/// Closes an open question, which cannot be opened again.
#[component]
fn Close(QuestionProps { study, question }: &QuestionProps) -> Html {
    let (texts, closing) = (use_texts(), use_request());
    let view = &question.view;
    let has_enough = view.counted >= study.page.rules.min_contributors;
    let on_confirm = {
        let (study, closing, question) = (study.clone(), closing.clone(), view.id);
        Callback::from(move |_| {
            let request = CloseQuestion {
                study: study.address(),
                question,
                without_total: !has_enough,
            };
            closing.send(&request, study.refresh.clone());
        })
    };

    let words = if has_enough {
        texts.say("study-close")
    } else if view.waiting > 0 {
        texts.say("study-close-discard")
    } else {
        texts.say("study-close-without")
    };
    let effect = if has_enough {
        texts.say("study-close-effect")
    } else {
        let answers = view.counted.saturating_add(view.waiting);
        texts.say_with("study-close-without-effect", [("count", answers.into())])
    };
    html! {
        <>
            { closing.status(&texts) }
            <div class="closing">
                <Confirm id={format!("close-{}", view.id)} class={classes!("close", (!has_enough).then_some("quiet danger"))}
                    disabled={closing.is_running()} label={format!("{words}…")} question={texts.say("study-close-question")} {effect}
                    yes={words} no={texts.say("study-close-no")} {on_confirm} />
            </div>
        </>
    }
}

/// The owner sees who has not answered an open question, to remind them.
#[component]
fn Unanswered(QuestionProps { study, question }: &QuestionProps) -> Html {
    let (texts, listing) = (use_texts(), use_request());
    let list = {
        let (study, listing, id) = (study.clone(), listing.clone(), question.view.id);
        Callback::from(move |_| {
            listing.send(
                &ListUnanswered {
                    study: study.address(),
                    question: id,
                },
                Callback::noop(),
            );
        })
    };
    let labels = Labels::read(study.page.view.id);
    html! {
        <div class="tight unanswered">
            <p><button type="button" onclick={list}>{ texts.say("study-list-unanswered") }</button></p>
            { listing.status(&texts) }
            if let Some(contributors) = listing.answer() {
                <p role="status">{ texts.say_with("study-unanswered-count", [("count", contributors.len().into())]) }</p>
                <ul role="list" class="lines">
                    for one in contributors.iter().take(MAX_SHOWN) {
                        <li><strong>{ labels.of(one.key) }</strong>{ " " }<samp>{ one.key.to_string() }</samp></li>
                    }
                </ul>
            }
        </div>
    }
}
