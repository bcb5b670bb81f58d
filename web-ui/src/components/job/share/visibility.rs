//! What everybody may see of a job. Its submitter signs that.

use crate::components::error::ErrorBox;
use crate::components::submit::input_value;
use crate::components::submit::listing::ListingFields;
use crate::submitter::{use_messages, use_submitter};
use crate::texts::use_texts;
use page_protocol::submit::{
    FromSubmitter, JobUpdate, ListingDraft, PageError, RequestKind, ToSubmitter,
};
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
}

/// A closed section with the form.
#[component]
pub(crate) fn Visibility(VisibilityProps { update, project }: &VisibilityProps) -> Html {
    let texts = use_texts();
    let signed_at = update.listing.as_ref().map(|listing| listing.time_ms);
    let posting = use_posting();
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
        let (begin, typed) = (posting.begin.clone(), (title.clone(), listing.clone()));
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            begin.emit(typed.clone());
        })
    };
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
                <div class="row">
                    <button type="submit" id="publish-face" disabled={needs_title}>{ texts.say("job-shown-save") }</button>
                    <span role="status" id="face-state">
                        if posting.is_running == Some(true) {
                            { texts.say("job-shown-saving") }
                        } else if posting.is_running.is_some() && posting.error.is_none() && typed.is_none() {
                            { texts.say("job-saved") }
                        }
                    </span>
                </div>
                if let Some(error) = posting.error {
                    <ErrorBox {error} is_final=true />
                }
            </form>
        </details>
    }
}

/// A listing on its way to the server.
struct Posting {
    begin: Callback<Typed>,
    /// `None` before the first one.
    is_running: Option<bool>,
    /// Why the last one was not taken.
    error: Option<PageError>,
}

/// Posts listings.
#[hook]
fn use_posting() -> Posting {
    let submitter = use_submitter();
    let shown = use_state(|| (None, None::<PageError>));
    let setter = shown.setter();
    use_messages(move |message, _| match message {
        FromSubmitter::ListingRecorded => setter.set((Some(false), None)),
        FromSubmitter::Failed {
            what: RequestKind::Listing,
            error,
        } => setter.set((Some(false), Some(error.clone()))),
        _ => {}
    });
    let (is_running, error) = (*shown).clone();
    // The button is not disabled meanwhile, because it would lose the focus.
    let begin = Callback::from(move |(title, listing): Typed| {
        if is_running != Some(true) {
            shown.set((Some(true), None));
            submitter.send(&ToSubmitter::Publish { title, listing });
        }
    });
    Posting {
        begin,
        is_running,
        error,
    }
}
