//! Link with which others see a job and its result, but change nothing.

use super::expiry::use_days;
use crate::components::audience::{Audience, JobSharing, Subject};
use crate::components::confirm::Confirm;
use crate::components::copy::CopyField;
use crate::components::error::ErrorBox;
use crate::components::focus::use_focus_after_press;
use crate::texts::use_texts;
use page_protocol::requests::job::Link;
use page_protocol::submit::PageError;
use shared::api::public::JobLink;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct LinkFormProps {
    /// Address of the job's page, as others open it.
    pub(super) page: AttrValue,
    /// The shared data that the job reads.
    pub(super) source: Option<String>,
    /// `None` until the server has answered.
    pub(super) link: Option<JobLink>,
    pub(super) error: Option<PageError>,
    pub(super) on_change: Callback<Link>,
}

#[component]
pub(super) fn LinkForm(
    LinkFormProps {
        page,
        source,
        link,
        error,
        on_change,
    }: &LinkFormProps,
) -> Html {
    let texts = use_texts();
    let secret = link.as_ref().and_then(|link| link.link.as_ref());
    let (place, has_link) = (use_node_ref(), secret.is_some());
    let pressed = use_focus_after_press(place.clone(), has_link);
    let (days, days_field) = use_days("link-days");
    let is_wrong = days.is_err();
    let days = days.unwrap_or_default();
    let onsubmit = {
        let pressed = pressed.clone();
        on_change.reform(move |event: SubmitEvent| {
            event.prevent_default();
            // Only a new link replaces the button.
            if !has_link {
                pressed.emit(());
            }
            Link::Share { days }
        })
    };
    let revoke = on_change.reform(move |_: MouseEvent| {
        pressed.emit(());
        Link::Revoke
    });
    let sharing = JobSharing {
        source: source.clone(),
        ..JobSharing::default()
    };
    html! {
        <form id="sharing" class="tight" tabindex="-1" ref={place} {onsubmit}>
            if let Some(secret) = secret {
                <CopyField id="job-link" label={texts.say("job-share-link")} value={format!("{page}#{secret}")} />
            } else {
                <Audience id="link-audience" of={Subject::Link(sharing)} />
            }
            <div class="row">
                { days_field }
                if has_link {
                    <button key="limit" type="submit" id="limit-link" disabled={days.is_none()}>{ texts.say("job-share-limit") }</button>
                    <Confirm key="revoke" id="unshare" class={Classes::new()} label={texts.say("job-share-end")} on_confirm={revoke}
                        question={texts.say("job-share-end-question")} effect={texts.say("job-share-end-effect")}
                        yes={texts.say("job-share-end-yes")} no={texts.say("job-share-end-no")} />
                } else {
                    <button key="create" type="submit" id="share" class="primary" disabled={is_wrong || (link.is_none() && error.is_none())}>{ texts.say("job-share-make") }</button>
                }
            </div>
            if let Some(error) = error.clone() {
                <ErrorBox {error} is_final=true />
            }
        </form>
    }
}
