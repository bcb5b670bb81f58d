//! Offers the submitter of a job without volunteers to run its tasks in this browser.

use super::known::KnownJobProps;
use crate::components::error::ErrorBox;
use crate::submitter::{use_messages, use_submitter};
use crate::texts::use_texts;
use shared::page::submit::{FromSubmitter, PageError, RequestKind, ResultState, ToSubmitter};
use yew::prelude::*;

#[component]
pub(crate) fn ComputeHere(KnownJobProps { job }: &KnownJobProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let error = use_state(|| None::<PageError>);
    let setter = error.setter();
    use_messages(move |message, _| {
        if let FromSubmitter::Failed {
            what: RequestKind::Try,
            error,
        } = message
        {
            setter.set(Some(error.clone()));
        }
    });
    let is_open = job.update.as_ref().is_some_and(|update| {
        matches!(
            update.result,
            ResultState::Waiting | ResultState::Ready { unvoted: 0, .. }
        )
    });
    if !is_open || !job.is_own() || !job.lacks_volunteers() {
        return Html::default();
    }
    let setter = error.setter();
    let onclick = Callback::from(move |_: MouseEvent| {
        setter.set(None);
        submitter.send(&ToSubmitter::ComputeHere);
    });
    html! {
        <div class="tight">
            <button type="button" id="compute-here" {onclick} aria-describedby="compute-here-what">{ texts.say("job-here") }</button>
            <p class="note" id="compute-here-what">{ texts.say("job-here-what") }</p>
            if let Some(error) = (*error).clone() {
                <ErrorBox {error} is_final=true />
            }
        </div>
    }
}
