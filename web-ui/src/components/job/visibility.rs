//! What everybody may see of a job. Its submitter signs that.

use crate::components::error::ErrorBox;
use crate::components::shared_outputs::shared_outputs;
use crate::components::submit::input_value;
use crate::components::submit::listing::ListingFields;
use crate::submitter::output_preview::preview_output;
use crate::submitter::{use_messages, use_submitter};
use crate::texts::{Texts, use_texts};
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

fn shown_words(texts: &Texts, shown: Shown) -> String {
    match shown {
        Shown::Nothing => texts.say("job-shown-nothing"),
        Shown::Progress => texts.say("job-shown-progress"),
        Shown::Picture => texts.say("job-shown-picture"),
        Shown::Result => texts.say("job-shown-result"),
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct VisibilityProps {
    pub(crate) update: Rc<JobUpdate>,
    pub(crate) project: String,
}

/// A closed section that says what is shown, with the form to change it.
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
    let now = shown_now(update, project);
    let (title, listing) = (*typed).clone().unwrap_or_else(|| now.clone());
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
            <summary>{ texts.say("job-shown") }{ " " }<small>{ shown_words(&texts, now.1.shown) }</small></summary>
            <form class="stack" onsubmit={publish}>
                <div class="field">
                    <label for="face-title">{ texts.say("job-shown-title") }</label>
                    <input id="face-title" type="text" maxlength={MAX_TITLE_CHARS.to_string()} value={title} oninput={retitle}
                        aria-describedby={needs_title.then_some("face-title-needed")} />
                    if needs_title {
                        <p id="face-title-needed" class="note">{ texts.say("job-shown-needs-title") }</p>
                    }
                </div>
                <ListingFields {listing} draws={update.picture.is_some()} {on_change}
                    outputs={shared_outputs(&texts, &preview_output(&update.first_output))} />
                <div class="row">
                    <button type="submit" id="publish-face" disabled={posting.is_running || needs_title}>{ texts.say("job-shown-save") }</button>
                    if posting.is_running {
                        <span role="status">{ texts.say("job-shown-saving") }</span>
                    }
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
    is_running: bool,
    /// Why the last one was not taken.
    error: Option<PageError>,
}

/// Posts listings.
#[hook]
fn use_posting() -> Posting {
    let submitter = use_submitter();
    let shown = use_state(|| (false, None::<PageError>));
    let setter = shown.setter();
    use_messages(move |message, _| match message {
        FromSubmitter::ListingRecorded => setter.set((false, None)),
        FromSubmitter::Failed {
            what: RequestKind::Listing,
            error,
        } => setter.set((false, Some(error.clone()))),
        _ => {}
    });
    let begin = {
        let setter = shown.setter();
        Callback::from(move |(title, listing): Typed| {
            setter.set((true, None));
            submitter.send(&ToSubmitter::Publish { title, listing });
        })
    };
    let (is_running, error) = (*shown).clone();
    Posting {
        begin,
        is_running,
        error,
    }
}
