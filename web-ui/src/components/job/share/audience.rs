//! Who can see what of a job. Must agree with `Audience::sees` in the coordinator.

use super::expiry::expiry_in_words;
use crate::texts::Texts;
use shared::api::public::{InputReaders, JobLink, SharedInputs};
use shared::job::Shown;
use yew::prelude::*;

pub(super) fn list(
    texts: &Texts,
    shown: Shown,
    project: &str,
    link: &JobLink,
    inputs: &SharedInputs,
) -> Html {
    let inputs_end = expiry_in_words(texts, inputs.expires_at_ms);
    let public = match shown {
        Shown::Nothing => texts.say("job-shown-nothing"),
        Shown::Progress => texts.say("job-shown-progress"),
        Shown::Picture => texts.say("job-shown-picture"),
        Shown::Result => texts.say("job-shown-result"),
    };
    html! {
        <dl class="pairs" id="audience" aria-live="polite">
            <dt>{ texts.say("job-audience-all") }</dt>
            <dd id="public-sees">
                <p>{ public }{ " " }{ texts.say("job-audience-ledger") }</p>
                if !project.is_empty() {
                    <p>{ texts.say_with("job-audience-project", [("name", project.into())]) }</p>
                }
                if shown == Shown::Result && inputs.readers == InputReaders::Everybody {
                    <p>{ texts.say("job-audience-public-inputs") }{ " " }{ &inputs_end }</p>
                }
            </dd>
            if link.link.is_some() {
                <dt>{ texts.say("job-audience-link") }</dt>
                <dd id="link-sees">{ texts.say("job-audience-link-sees") }{ " " }{ expiry_in_words(texts, link.expires_at_ms) }</dd>
            }
            if inputs.link.is_some() {
                <dt>{ texts.say("job-audience-inputs") }</dt>
                <dd id="inputs-link-sees">{ texts.say("job-audience-inputs-sees") }{ " " }{ &inputs_end }</dd>
            }
            <dt>{ texts.say("job-audience-volunteers") }</dt>
            <dd>{ texts.say("job-audience-volunteers-see") }</dd>
            <dt>{ texts.say("job-audience-operator") }</dt>
            <dd>{ texts.say("job-audience-operator-sees") }</dd>
            <dt>{ texts.say("job-audience-readers") }</dt>
            <dd>{ texts.say("job-audience-readers-see") }</dd>
        </dl>
    }
}
