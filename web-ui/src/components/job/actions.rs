//! What the submitter can do with a job: copy it, change its priority, cancel or delete it.

use super::delete::{DeleteButton, Deletion};
use super::priority::PriorityForm;
use super::reuse::use_copying;
use crate::components::confirm::Confirm;
use crate::components::error::ErrorBox;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::use_action;
use crate::texts::use_texts;
use page_protocol::requests::job::CancelJob;
use page_protocol::submit::{JobUpdate, PageError};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct ActionsProps {
    pub(crate) update: Rc<JobUpdate>,
    /// Whether the job has ended, so that it cannot be cancelled.
    pub(crate) has_ended: bool,
    pub(crate) deletion: Deletion,
    /// Why the job was posted without what everybody should see of it.
    pub(crate) listing_error: Option<PageError>,
}

#[component]
pub(crate) fn Actions(props: &ActionsProps) -> Html {
    let texts = use_texts();
    let copying = use_copying();
    let cancelling = use_action();
    let errors = [
        props.listing_error.clone(),
        cancelling.error(),
        copying.error,
    ];
    let view = &props.update.view;
    // A rerun is used and deleted with its parent.
    let is_whole = view.parent.is_none();
    let from = (
        AttrValue::from("from"),
        AttrValue::from(view.job_id.to_string()),
    );
    html! {
        <>
            <details id="job-actions">
                <summary>{ texts.say("job-acts") }</summary>
                <div class="stack">
                    <div class="row">
                        <button type="button" id="duplicate" onclick={copying.begin}>{ texts.say("job-duplicate") }</button>
                        if copying.is_running {
                            <p role="status">{ texts.say("reuse-copying") }</p>
                        }
                        if is_whole && !view.outputs_expired {
                            <p id="next-stage"><PageLink to={Route::Submit} query={Some(from)} class="button">{ texts.say("job-next-stage") }</PageLink></p>
                        }
                    </div>
                    if !view.state.has_ended() {
                        <PriorityForm current={view.priority} />
                    }
                    <div class="row">
                        if !props.has_ended {
                            <Confirm id="cancel" label={texts.say("job-cancel")} question={texts.say("job-cancel-question")} effect={texts.say("job-cancel-kept")}
                                yes={texts.say("job-cancel-yes")} no={texts.say("job-cancel-no")} on_confirm={cancelling.on_click(CancelJob)} />
                        }
                        if is_whole { <DeleteButton deletion={props.deletion.clone()} /> }
                    </div>
                </div>
            </details>
            for error in errors.into_iter().flatten() {
                <ErrorBox {error} is_final=true />
            }
        </>
    }
}
