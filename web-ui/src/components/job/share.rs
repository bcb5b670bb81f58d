//! Link with which others see a job and its result, but change nothing.

mod expiry;
pub(super) mod inputs;

use crate::components::copy::CopyField;
use crate::components::error::ErrorBox;
use crate::components::focus::use_focus_after_press;
use crate::components::shared_outputs::shared_outputs;
use crate::route::Route;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use expiry::{expiry_in_words, use_days};
use page_protocol::submit::{FromSubmitter, PageError, RequestKind, ToSubmitter};
use shared::ids::{JobId, UnixMs};
use std::cell::RefCell;
use yew::prelude::*;
use yew_router::prelude::Routable as _;

#[derive(Properties, PartialEq)]
pub(crate) struct ShareProps {
    pub(crate) id: JobId,
    /// Address of this site, as others open it.
    pub(crate) address: AttrValue,
    /// The beginning of the outputs.
    pub(crate) outputs: AttrValue,
}

/// What is known of the link of the open job.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct JobLinkState {
    link: Option<String>,
    expires_at_ms: Option<UnixMs>,
    /// Whether the server was asked for it.
    is_known: bool,
    /// Why the last request failed.
    error: Option<PageError>,
}

#[component]
pub(crate) fn Share(
    ShareProps {
        id,
        address,
        outputs,
    }: &ShareProps,
) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let state = use_link_state(*id);
    let place = use_node_ref();
    let pressed = use_focus_after_press(place.clone(), state.link.is_some());
    let (days, days_field) = use_days("link-days");
    let has_link = state.link.is_some();
    let onsubmit = {
        let (submitter, pressed) = (submitter.clone(), pressed.clone());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            // Only a new link replaces the button.
            if !has_link {
                pressed.emit(());
            }
            let shared = Some(true);
            submitter.send(&ToSubmitter::Share { shared, days });
        })
    };
    let revoke = Callback::from(move |_: MouseEvent| {
        pressed.emit(());
        let (shared, days) = (Some(false), None);
        submitter.send(&ToSubmitter::Share { shared, days });
    });
    let body = if let Some(link) = &state.link {
        let path = Route::Job { id: *id }.to_path();
        let value = format!("{address}{path}#{link}");
        html! {
            <>
                <CopyField id="job-link" label={texts.say("job-share-link")} {value} />
                <p role="status" id="link-expiry">{ expiry_in_words(&texts, state.expires_at_ms) }</p>
                <form class="stack" {onsubmit}>
                    { days_field }
                    <div class="row">
                        <button type="submit" id="limit-link" disabled={days.is_none()}>{ texts.say("job-share-limit") }</button>
                        <button type="button" id="unshare" onclick={revoke}>{ texts.say("job-share-end") }</button>
                    </div>
                </form>
            </>
        }
    } else {
        let disabled = !state.is_known;
        html! {
            <form class="stack" {onsubmit}>
                { days_field }
                <div><button type="submit" id="share" {disabled}>{ texts.say("job-share-make") }</button></div>
            </form>
        }
    };
    html! {
        <li id="sharing" tabindex="-1" ref={place}>
            <h3>{ texts.say("job-share") }</h3>
            { body }
            if let Some(error) = state.error.clone() {
                <ErrorBox {error} is_final=true />
            }
            <p class="note">{ texts.say("job-share-what") }</p>
            { shared_outputs(&texts, outputs) }
        </li>
    }
}

/// The link as the worker reports it. Asks for it first.
#[hook]
fn use_link_state(id: JobId) -> JobLinkState {
    let submitter = use_submitter();
    let state = use_state(JobLinkState::default);
    let setter = state.setter();
    use_effect_with(id, move |_| {
        let latest = RefCell::new(JobLinkState::default());
        let subscription = submitter.subscribe(move |message, _| {
            let mut latest = latest.borrow_mut();
            match message {
                FromSubmitter::Link(found) => {
                    latest.link.clone_from(&found.link);
                    latest.expires_at_ms = found.expires_at_ms;
                    latest.error = None;
                }
                FromSubmitter::Failed {
                    what: RequestKind::Link,
                    error,
                } => latest.error = Some(error.clone()),
                _ => return,
            }
            latest.is_known = true;
            setter.set(latest.clone());
        });
        submitter.send(&ToSubmitter::Share {
            shared: None,
            days: None,
        });
        move || drop(subscription)
    });
    (*state).clone()
}
