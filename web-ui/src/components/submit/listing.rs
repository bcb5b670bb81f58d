//! What everybody may see of a job, and what it tells them. The submit page and the job's page use
//! it.

use super::input_value;
use crate::texts::use_texts;
use page_protocol::submit::ListingDraft;
use shared::job::{MAX_BY_CHARS, MAX_PURPOSE_CHARS, Shown};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct ListingFieldsProps {
    pub(crate) listing: ListingDraft,
    /// Whether the job makes a picture, which its outputs are parts of.
    pub(crate) draws: bool,
    /// What readers of the result get beside it.
    pub(crate) outputs: Html,
    pub(crate) on_change: Callback<ListingDraft>,
}

#[component]
pub(crate) fn ListingFields(props: &ListingFieldsProps) -> Html {
    let texts = use_texts();
    let listing = &props.listing;
    let edit = |change: fn(&mut ListingDraft, String)| {
        let before = listing.clone();
        props.on_change.reform(move |event: InputEvent| {
            let mut listing = before.clone();
            change(&mut listing, input_value(&event));
            listing
        })
    };
    let option = |shown: Shown, id: &'static str, name: String| {
        let before = listing.clone();
        // The progress of a picture is shown with the picture.
        let checked = listing.shown.of_job(false) == shown;
        let shown = shown.of_job(props.draws);
        let onchange = props.on_change.reform(move |_: Event| ListingDraft {
            shown,
            ..before.clone()
        });
        html! {
            <label class="choice">
                <input type="radio" name="shown" {id} {checked} {onchange} />
                <span>{ name }</span>
            </label>
        }
    };
    html! {
        <>
            <fieldset>
                <legend>{ texts.say("submit-face") }</legend>
                { option(Shown::Nothing, "shown-nothing", texts.say("submit-face-nothing")) }
                { option(Shown::Progress, "shown-progress", texts.say("submit-face-progress")) }
                { option(Shown::Result, "shown-result", texts.say("submit-face-result")) }
                if listing.shown == Shown::Picture {
                    <p class="note" role="status">{ texts.say("submit-face-draws") }</p>
                }
                if listing.shown == Shown::Result {
                    <p class="note" role="status">{ texts.say("submit-face-common") }</p>
                }
            </fieldset>
            if listing.shown == Shown::Result {
                { props.outputs.clone() }
            }
            if listing.shown != Shown::Nothing {
                <div class="field">
                    <label for="purpose">{ texts.say("submit-face-purpose") }</label>
                    <textarea id="purpose" rows="3" maxlength={MAX_PURPOSE_CHARS.to_string()} value={listing.purpose.clone()}
                        oninput={edit(|listing, purpose| listing.purpose = purpose)} aria-describedby="purpose-note" />
                    <span id="purpose-note" class="note">{ texts.say("submit-face-purpose-what") }</span>
                </div>
                <div class="field">
                    <label for="by">{ texts.say("submit-face-by") }</label>
                    <input id="by" type="text" maxlength={MAX_BY_CHARS.to_string()} value={listing.by.clone()}
                        oninput={edit(|listing, by| listing.by = by)} autocomplete="off" />
                </div>
            }
        </>
    }
}
