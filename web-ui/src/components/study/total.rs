//! The total of a question, for its collector.

use super::figures::{Shown, charts, table};
use super::file_problem;
use super::request::{ShownStudy, use_request};
use crate::browser;
use crate::texts::use_texts;
use page_protocol::requests::sums::OpenTotal;
use shared::ids::{Digest, QuestionId};
use submitter_core::sweep::TableFormat;
use yew::prelude::*;

/// Key in localStorage of the seed from which this browser derives its key for totals. That cannot
/// follow from the submitter's key, which no script may read.
pub(super) const SEED: &str = "manyhands.collector-seed";

pub(super) fn saved_seed() -> Option<Digest> {
    browser::saved(SEED)?.parse().ok()
}

#[derive(Properties, PartialEq)]
pub(super) struct TotalProps {
    pub(super) study: ShownStudy,
    pub(super) id: QuestionId,
}

/// The total of the newest question opens by itself.
#[component]
pub(super) fn Total(TotalProps { study, id }: &TotalProps) -> Html {
    let (texts, request) = (use_texts(), use_request());
    let open = {
        let (study, request, question) = (study.clone(), request.clone(), *id);
        Callback::from(move |()| {
            request.send(
                &OpenTotal {
                    study: study.address(),
                    question,
                    seed: saved_seed(),
                },
                Callback::noop(),
            );
        })
    };
    {
        let (open, is_newest) = (
            open.clone(),
            study
                .page
                .questions
                .first()
                .is_some_and(|newest| newest.view.id == *id),
        );
        use_effect_with((), move |()| {
            if is_newest {
                open.emit(());
            }
        });
    }
    let total = match request.answer() {
        Some(Some(total)) => total,
        Some(None) => return html! { <p class="note">{ texts.say("study-asked-elsewhere") }</p> },
        None => {
            return html! {
                <>
                    { request.status(&texts) }
                    <p><button type="button" class="open-total" disabled={request.is_running()} onclick={open.reform(|_| ())}>{ texts.say("study-open-total") }</button></p>
                </>
            };
        }
    };
    let rules = &study.page.rules;
    let save = {
        let (name, figures) = (format!("{}-total.csv", rules.name), total.figures.clone());
        // Excel takes a file without the byte-order mark for one in a legacy encoding.
        Callback::from(move |_| {
            browser::download_text(
                &name,
                &format!(
                    "\u{feff}{}",
                    submitter_core::figures::table(&figures, TableFormat::Csv)
                ),
            );
        })
    };
    html! {
        <div class="stack total">
            <p>
                { texts.say_with("study-total-of", [("count", total.reports.into())]) }{ " " }
                { if study.page.form.options.share_total { texts.say("study-shared") } else { texts.say("study-no-server-has-it") } }
            </p>
            if let Ok(Some(result)) = &total.result {
                <pre class="result" tabindex="0"><samp>{ result }</samp></pre>
            } else if let Err(problem) = &total.result {
                <div class="problem" role="alert">{ file_problem::words(&texts, problem) }</div>
            }
            { charts(&texts, &total.figures) }
            { table(&texts, &total.figures, Shown::Total) }
            <p class="note">
                if !rules.epsilon.is_none() {
                    { texts.say("study-noise-what") }{ " " }
                }
                { texts.say("study-shift-what") }
            </p>
            <p><button type="button" class="save-total" onclick={save}>{ texts.say("study-save-total") }</button></p>
        </div>
    }
}
