//! What the submitter can do with a job: share it, post a changed copy, change its priority,
//! cancel it.

use super::cancel::Cancel;
use super::priority::PriorityForm;
use super::reuse::use_copying;
use super::share::Share;
use super::share::inputs::InputSharing;
use super::visibility::Visibility;
use crate::components::error::ErrorBox;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::output_preview::preview_output;
use crate::texts::use_texts;
use page_protocol::submit::{JobUpdate, PageError};
use shared::job::Shown;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct ActionsProps {
    pub(crate) update: Rc<JobUpdate>,
    /// Whether the job has ended, so that it cannot be cancelled.
    pub(crate) has_ended: bool,
    /// Address of this site, as others open it.
    pub(crate) address: AttrValue,
    /// Name of the job's project; empty if it has none.
    pub(crate) project: String,
    /// Why the last action failed.
    pub(crate) error: Option<PageError>,
}

#[component]
pub(crate) fn Actions(props: &ActionsProps) -> Html {
    let texts = use_texts();
    let copying = use_copying();
    // The result of a rerun is shown, and shared, with that of its parent.
    let is_whole = props.update.view.parent.is_none();
    let view = &props.update.view;
    let has_inputs = !view.outputs_expired && view.deleted_at_ms.is_none();
    let listing = props.update.listing.as_ref();
    let is_public = listing.is_some_and(|listing| listing.shown == Shown::Result);
    let from = (
        AttrValue::from("from"),
        AttrValue::from(view.job_id.to_string()),
    );
    html! {
        <section class="stack" aria-labelledby="acts">
            <h2 id="acts">{ texts.say("job-acts") }</h2>
            <ul class="actions" role="list">
                if is_whole && props.update.view.deleted_at_ms.is_none() {
                    <Share id={props.update.view.job_id} address={props.address.clone()}
                        outputs={preview_output(&props.update.first_output)} />
                }
                <li>
                    <h3>{ texts.say("job-copy") }</h3>
                    <button type="button" id="duplicate" onclick={copying.begin}>{ texts.say("job-duplicate") }</button>
                    if copying.is_running {
                        <p role="status">{ texts.say("reuse-copying") }</p>
                    }
                    <p class="note">{ texts.say("job-copy-what") }</p>
                    if is_whole && has_inputs {
                        <p id="next-stage"><PageLink to={Route::Submit} query={Some(from)}>{ texts.say("job-next-stage") }</PageLink></p>
                    }
                </li>
                if !props.has_ended {
                    <Cancel />
                }
            </ul>
            if let Some(error) = props.error.clone() {
                <ErrorBox {error} is_final=true />
            }
            if !view.state.has_ended() {
                <PriorityForm current={view.priority} />
            }
            if is_whole {
                <Visibility update={props.update.clone()} project={props.project.clone()} />
            }
            if is_whole && has_inputs {
                <InputSharing id={view.job_id} address={props.address.clone()} {is_public} />
            }
        </section>
    }
}
