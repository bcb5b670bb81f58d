//! What everybody may see of a job. Its submitter signs that.

use crate::components::audience::{Audience, JobSharing, Subject};
use crate::components::error::ErrorBox;
use crate::components::submit::input_value;
use crate::components::submit::listing::ListingFields;
use crate::submitter::use_action;
use crate::texts::use_texts;
use page_protocol::requests::job::SetListing;
use page_protocol::submit::{JobUpdate, ListingDraft};
use shared::api::jobs::MAX_TITLE_CHARS;
use shared::job::Shown;
use std::rc::Rc;
use yew::prelude::*;

/// The title, and everything else of the form.
type Typed = (String, ListingDraft);

/// What the form has before anybody types: what the job shows now.
fn shown_now(update: &JobUpdate, project: &str) -> Typed {
    match &update.listing {
        Some(listing) => {
            let draft = ListingDraft {
                purpose: listing.purpose.clone(),
                by: listing.by.clone(),
                project: project.to_owned(),
                shown: listing.shown,
            };
            (listing.title.clone(), draft)
        }
        None => (update.view.title.clone(), ListingDraft::default()),
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct VisibilityProps {
    pub(crate) update: Rc<JobUpdate>,
    pub(crate) project: String,
    /// The present settings. `None` until the server has answered.
    pub(crate) sharing: Option<JobSharing>,
    pub(crate) on_recorded: Callback<()>,
}

/// A closed section with the form.
#[component]
pub(crate) fn Visibility(
    VisibilityProps {
        update,
        project,
        sharing,
        on_recorded,
    }: &VisibilityProps,
) -> Html {
    let texts = use_texts();
    let signed_at = update.listing.as_ref().map(|listing| listing.time_ms);
    let posting = use_action();
    // `None` until somebody types.
    let typed = use_state(|| None::<Typed>);
    {
        let typed = typed.setter();
        // A new listing is what was typed, or what another page has published.
        use_effect_with(signed_at, move |_| typed.set(None));
    }
    let (title, listing) = (*typed)
        .clone()
        .unwrap_or_else(|| shown_now(update, project));
    let needs_title = listing.shown != Shown::Nothing && title.trim().is_empty();
    let retitle = {
        let (typed, listing) = (typed.setter(), listing.clone());
        Callback::from(move |event: InputEvent| {
            typed.set(Some((input_value(&event), listing.clone())));
        })
    };
    let on_change = {
        let (typed, title) = (typed.setter(), title.clone());
        Callback::from(move |listing: ListingDraft| typed.set(Some((title.clone(), listing))))
    };
    let publish = {
        let posting = posting.clone();
        let on_recorded = on_recorded.clone();
        let request = SetListing {
            title: title.clone(),
            listing: listing.clone(),
        };
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            // The button is not disabled meanwhile, because it would lose the focus.
            if !posting.is_running() {
                let on_recorded = on_recorded.clone();
                posting.run_then(&request, move |()| on_recorded.emit(()));
            }
        })
    };
    let once_saved = sharing.clone().map(|sharing| JobSharing {
        shown: listing.shown,
        project: listing.project.clone(),
        ..sharing
    });
    html! {
        <details id="visibility">
            <summary>{ texts.say("job-shown") }</summary>
            <form class="stack" onsubmit={publish}>
                <div class="field">
                    <label for="face-title">{ texts.say("job-shown-title") }</label>
                    <input id="face-title" type="text" maxlength={MAX_TITLE_CHARS.to_string()} value={title} oninput={retitle}
                        aria-describedby={needs_title.then_some("face-title-needed")} />
                    if needs_title {
                        <p id="face-title-needed" class="note">{ texts.say("job-shown-needs-title") }</p>
                    }
                </div>
                <ListingFields {listing} draws={update.picture.is_some()} {on_change} outputs={Html::default()} />
                if let Some(sharing) = once_saved {
                    <Audience id="face-audience" of={Subject::PublicPage(sharing)} />
                }
                <div class="row">
                    <button type="submit" id="publish-face" disabled={needs_title}>{ texts.say("job-shown-save") }</button>
                    <span role="status" id="face-state">
                        if posting.is_running() {
                            { texts.say("job-shown-saving") }
                        } else if posting.is_done() && typed.is_none() {
                            { texts.say("job-saved") }
                        }
                    </span>
                </div>
                if let Some(error) = posting.error() {
                    <ErrorBox {error} is_final=true />
                }
            </form>
        </details>
    }
}
