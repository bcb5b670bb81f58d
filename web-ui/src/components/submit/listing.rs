//! What everybody may see of a job, and what it tells them. The submit page and the job's page use
//! it.

use super::input_value;
use super::key::use_key;
use super::select::Select;
use crate::api;
use crate::components::home::projects::LIST_MS;
use crate::polling::use_polled_every;
use crate::texts::use_texts;
use page_protocol::submit::ListingDraft;
use shared::api::routes;
use shared::ids::SubmitterKey;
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
        let mut before = listing.clone();
        if shown == Shown::Nothing {
            before.project.clear();
        }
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
    let project = use_project_field(props);
    html! {
        <>
            { project }
            <fieldset>
                <legend>{ texts.say("submit-face") }</legend>
                { option(Shown::Nothing, "shown-nothing", texts.say("submit-face-nothing")) }
                { option(Shown::Progress, "shown-progress", texts.say("submit-face-progress")) }
                { option(Shown::Result, "shown-result", texts.say("submit-face-result")) }
                if listing.shown == Shown::Picture {
                    <p class="note" role="status">{ texts.say("submit-face-draws") }</p>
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

/// The choice among the user's projects. Nothing if there are none.
#[hook]
fn use_project_field(props: &ListingFieldsProps) -> Html {
    let texts = use_texts();
    let key = use_key().key.map(|facts| facts.key);
    let own = use_polled_every(LIST_MS, key, async |key: Option<SubmitterKey>| {
        Some(api::json(&routes::projects().owner(key?)).await.ok()?.items)
    });
    let mut options: Vec<(AttrValue, AttrValue)> =
        vec![("".into(), texts.say("project-none").into())];
    let own = own.into_iter().flatten();
    options.extend(own.map(|project| (project.name.into(), project.title.into())));
    let value = AttrValue::from(props.listing.project.clone());
    // A saved draft may name a project that is gone.
    if options.iter().all(|(name, _)| *name != value) {
        options.push((value.clone(), value.clone()));
    }
    let (before, draws) = (props.listing.clone(), props.draws);
    let on_choose = props
        .on_change
        .reform(move |name| in_project(before.clone(), name, draws));
    html! {
        if options.len() > 1 {
            <div class="field">
                <label for="job-project">{ texts.say("project-field") }</label>
                <Select id="job-project" {value} {options} {on_choose} />
            </div>
        }
    }
}

/// Puts a job into a project, which makes at least its progress public. An empty name is none.
pub(crate) fn in_project(mut listing: ListingDraft, project: String, draws: bool) -> ListingDraft {
    if listing.shown == Shown::Nothing && !project.is_empty() {
        listing.shown = Shown::Progress.of_job(draws);
    }
    ListingDraft { project, ..listing }
}
