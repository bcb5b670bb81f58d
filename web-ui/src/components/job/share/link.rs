//! Link with which others see a job and its result, but change nothing.

use super::expiry::use_days;
use crate::components::copy::CopyField;
use crate::components::error::ErrorBox;
use crate::components::focus::use_focus_after_press;
use crate::submitter::{use_messages, use_submitter};
use crate::texts::use_texts;
use page_protocol::submit::{FromSubmitter, PageError, RequestKind, ToSubmitter};
use shared::api::public::JobLink;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct LinkFormProps {
    /// Address of the job's page, as others open it.
    pub(super) page: AttrValue,
    /// `None` until the server has answered.
    pub(super) link: Option<JobLink>,
    pub(super) error: Option<PageError>,
}

#[component]
pub(super) fn LinkForm(LinkFormProps { page, link, error }: &LinkFormProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let secret = link.as_ref().and_then(|link| link.link.as_ref());
    let (place, has_link) = (use_node_ref(), secret.is_some());
    let pressed = use_focus_after_press(place.clone(), has_link);
    let (days, days_field) = use_days("link-days");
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
    html! {
        <form id="sharing" class="tight" tabindex="-1" ref={place} {onsubmit}>
            if let Some(secret) = secret {
                <CopyField id="job-link" label={texts.say("job-share-link")} value={format!("{page}#{secret}")} />
            } else {
                <p>{ texts.say("job-share-what") }</p>
            }
            <div class="row">
                { days_field }
                if has_link {
                    <button key="limit" type="submit" id="limit-link" disabled={days.is_none()}>{ texts.say("job-share-limit") }</button>
                    <button key="revoke" type="button" id="unshare" onclick={revoke}>{ texts.say("job-share-end") }</button>
                } else {
                    <button key="create" type="submit" id="share" class="primary" disabled={link.is_none() && error.is_none()}>{ texts.say("job-share-make") }</button>
                }
            </div>
            if let Some(error) = error.clone() {
                <ErrorBox {error} is_final=true />
            }
        </form>
    }
}

/// The link of the open job, and why the last request has failed.
#[hook]
pub(super) fn use_link() -> (Option<JobLink>, Option<PageError>) {
    let submitter = use_submitter();
    let (link, error) = (use_state(|| None), use_state(|| None));
    let (set_link, set_error) = (link.setter(), error.setter());
    use_messages(move |message, _| match message {
        FromSubmitter::Link(found) => {
            set_link.set(Some(found.clone()));
            set_error.set(None);
        }
        FromSubmitter::Failed {
            what: RequestKind::Link,
            error,
        } => set_error.set(Some(error.clone())),
        _ => {}
    });
    let (shared, days) = (None, None);
    use_effect_with((), move |()| {
        submitter.send(&ToSubmitter::Share { shared, days });
    });
    ((*link).clone(), (*error).clone())
}
