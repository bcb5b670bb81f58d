//! Last step: trust level, title, who may see the job, and Post with the outcome of the trial.

use super::deadline::Deadline;
use super::listing::ListingFields;
use super::policy::{use_check_before, verdict};
use super::preview::missing_input;
use super::time::{local_time, seconds};
use super::trust::Trust;
use super::try_here::trial_beside_post;
use super::volunteers::Volunteers;
use super::{PartProps, input_value};
use crate::browser;
use crate::components::audience::{Audience, JobSharing, Subject};
use crate::components::bytes::bytes;
use crate::components::error::ErrorBox;
use crate::components::shared_outputs::shared_outputs;
use crate::components::time_range::time_range;
use crate::submitter::form::{Change, Form, PolicyCheck, Trial};
use crate::texts::{Texts, use_texts};
use page_protocol::submit::{InputDraft, ListingDraft, NotCompiled};
use shared::api::jobs::MAX_TITLE_CHARS;
use shared::job::Shown;
use yew::prelude::*;

#[component]
pub(crate) fn Post(props: &PartProps) -> Html {
    let texts = use_texts();
    let is_understood = use_state(|| false);
    let form = &props.form;
    let title = props.edit(|draft, event: InputEvent| draft.title = input_value(&event));
    let on_listing = props.edit(|draft, listing: ListingDraft| draft.listing = listing);
    let understand = {
        let is_understood = is_understood.clone();
        Callback::from(move |_: Event| is_understood.set(!*is_understood))
    };
    let lacks = missing_step(&texts, form, *is_understood);
    let is_checking = form.policy_check() == Some(&PolicyCheck::Running);
    let is_ready = lacks.is_empty() && form.submitting.is_none() && !is_checking;
    let post = {
        let form = form.clone();
        Callback::from(move |()| {
            form.dispatch(Change::Submit);
            // The worker makes a key if there is none. Losing it means losing the results. The
            // browser's answer changes nothing here.
            browser::ask_to_persist(|_| {});
        })
    };
    let checked_post = use_check_before(form, post);
    let submit = checked_post.reform(|_: MouseEvent| ());
    let draws = form.program.as_ref().is_some_and(|program| program.draws);
    let listing = ListingDraft {
        // The user may have chosen another program since.
        shown: form.draft.listing.shown.of_job(draws),
        ..form.draft.listing.clone()
    };
    let sharing = JobSharing {
        shown: listing.shown,
        project: listing.project.clone(),
        source: match &form.draft.input {
            InputDraft::Source { source } => Some(source.clone()),
            _ => None,
        },
        policy: form.draft.policy.clone(),
        ..JobSharing::default()
    };
    // The outputs of a picture are its tiles, and say no more than the picture.
    let outputs = html! { if !draws { { shared_outputs(&texts, first_outputs(form)) } } };
    html! {
        <>
            <Trust form={form.clone()} />
            <div class="two">
                <div class="stack">
                    <div class="field">
                        <label for="job-title">{ texts.say("submit-job-title") }</label>
                        <input id="job-title" type="text" maxlength={MAX_TITLE_CHARS.to_string()} value={form.draft.title.clone()}
                            oninput={title} aria-describedby="job-title-note" />
                        <span id="job-title-note" class="note">{ texts.say("submit-job-title-what") }</span>
                    </div>
                    <Deadline form={form.clone()} />
                    <ListingFields {listing} {draws} {outputs} on_change={on_listing} />
                    if form.is_public_picture() && form.draft.fresh {
                        <p id="drawn-anew" class="note">{ texts.say("submit-drawn-anew") }</p>
                    }
                </div>
                <div id="post" class="notice stack">
                    if form.program.is_some() {
                        <Audience id="post-audience" of={Subject::Job(sharing)} />
                    }
                    <label class="choice">
                        <input id="understood" type="checkbox" checked={*is_understood} onchange={understand} />
                        <span>{ texts.say("submit-who-understood") }</span>
                    </label>
                    <button type="button" class="primary large" id="submit-job" disabled={!is_ready} onclick={submit} aria-describedby="submit-lacks">
                        { if form.trial.has_failed() { texts.say("submit-post-anyway") } else { texts.say("submit-post") } }
                    </button>
                    <p id="submit-lacks" class="note" role="status">{ lacks }</p>
                    // Below the button, which must not move when these arrive.
                    if let Some((done, total)) = form.submitting {
                        <div>
                            <label for="uploading">{ texts.say_with("submit-uploading", [
                                ("done", bytes(&texts, done).into()),
                                ("total", bytes(&texts, total).into()),
                            ]) }</label>
                            <progress id="uploading" max={total.max(1).to_string()} value={done.to_string()} />
                        </div>
                    }
                    if let Some(error) = form.submit_error.clone() {
                        <ErrorBox {error} is_final=true />
                    }
                    { verdict(&texts, form, "post-policy") }
                    { trial_beside_post(&texts, form) }
                    { not_compiled(&texts, form) }
                    if form.is_being_checked() {
                        <div class="tight">
                            if let Some(time) = seconds(form).filter(|_| !form.trial.has_failed()) {
                                <p id="job-time"><strong>{ texts.say_with("submit-time", [("time", time_range(&texts, Some(time)).into())]) }</strong></p>
                            }
                            <div><Volunteers form={form.clone()} /></div>
                            { local_time(&texts, form) }
                        </div>
                    }
                </div>
            </div>
        </>
    }
}

/// Why the function will be interpreted, unless the user has chosen that.
fn not_compiled(texts: &Texts, form: &Form) -> Html {
    let words = match form.split.as_ref().and_then(|split| split.not_compiled) {
        None => return Html::default(),
        Some(NotCompiled::TooFewVolunteers) => texts.say("submit-not-compiled-volunteers"),
        Some(NotCompiled::AsBefore) => texts.say("submit-not-compiled-reuse"),
        Some(NotCompiled::OutputDiffers) => texts.say("submit-not-compiled-differs"),
    };
    html! { <p id="not-compiled" class="note">{ words }</p> }
}

/// The beginning of what readers of the result will get. Empty until the trial has shown it.
fn first_outputs(form: &Form) -> &str {
    match &form.trial {
        Trial::Ended(report, output) if !report.has_failed => {
            report.function.mapped.as_deref().unwrap_or(output)
        }
        _ => "",
    }
}

/// What the user must do before the job can be posted. Empty if there is nothing.
fn missing_step(texts: &Texts, form: &Form, is_understood: bool) -> String {
    if form.split.is_none() {
        missing_input(texts, form)
    } else if form.draft.listing.shown != Shown::Nothing && form.draft.title.trim().is_empty() {
        texts.say("submit-lacks-title")
    } else if !is_understood {
        texts.say("submit-lacks-consent")
    } else if form.may_post == Some(false) {
        texts.say("submit-lacks-approval")
    } else if form.is_held {
        texts.say("submit-after-test")
    } else {
        String::new()
    }
}
