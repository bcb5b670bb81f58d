//! Why tasks of a job failed: grouped by reason, with the last words of the program.

use super::known::JobUpdateProps;
use crate::components::icon::{Icon, IconName};
use crate::components::outcome::{failure_words, outcome_words};
use crate::components::submit::hints::with_hints;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, lang_of_words, use_texts};
use shared::api::public::FailureGroup;
use shared::ids::JobId;
use yew::prelude::*;

/// Shows nothing if no task failed, and to everybody but the submitter.
#[component]
pub(crate) fn Failures(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    if update.failures.is_empty() {
        return Html::default();
    }
    let tasks = update.failures.iter().map(|group| group.tasks);
    let failed = tasks.fold(0, u32::saturating_add);
    let count = update.view.task_count;
    let groups = update.failures.iter();
    html! {
        <section class="problem stack" id="failures" aria-labelledby="failures-heading">
            <h2 id="failures-heading"><Icon name={IconName::Failed} />{ texts.say_with("job-failures", [("failed", failed.into()), ("count", count.into())]) }</h2>
            { for groups.map(|group| reason(&texts, update.view.job_id, group)) }
        </section>
    }
}

fn reason(texts: &Texts, id: JobId, group: &FailureGroup) -> Html {
    let reason = match &group.outcome {
        Some(outcome) => html! { outcome_words(texts, outcome) },
        None => failure_words(texts, &group.reason),
    };
    let first = AttrValue::from(group.first.to_string());
    let query = Some((AttrValue::from("task"), first));
    html! {
        <div class="tight">
            <div class="ends">
                <p><strong>{ texts.say_with("job-failures-tasks", [("count", group.tasks.into())]) }{ " " }{ reason }</strong></p>
                <PageLink to={Route::Job { id }} {query}>{ texts.say_with("job-failures-first", [("task", group.first.into())]) }</PageLink>
            </div>
            if !group.words.is_empty() {
                <p class="note">{ texts.say("job-failures-words") }</p>
                <samp class="job-text" tabindex="0" lang={lang_of_words(&group.words)}>{ with_hints(texts, &group.words) }</samp>
            }
        </div>
    }
}
