//! Button to delete a job, which asks for confirmation, and how far the deletion is.

use super::cancel::use_focus;
use crate::components::error::ErrorBox;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::submitter::{use_failure, use_messages, use_submitter};
use crate::texts::use_texts;
use page_protocol::submit::{FromSubmitter, JobDeletion, PageError, RequestKind, ToSubmitter};
use shared::ids::JobId;
use yew::prelude::*;

#[component]
pub(crate) fn DeleteJob() -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let is_asking = use_state(|| false);
    let error = use_state(|| None::<PageError>);
    let [open, no] = [use_node_ref(), use_node_ref()];
    use_focus(*is_asking, &open, &no);
    let setter = error.setter();
    use_failure(RequestKind::DeleteJob, move |error| {
        setter.set(Some(error));
    });
    let ask = |yes: bool| {
        let is_asking = is_asking.setter();
        Callback::from(move |_: MouseEvent| is_asking.set(yes))
    };
    let delete = {
        let (is_asking, error) = (is_asking.setter(), error.setter());
        Callback::from(move |_: MouseEvent| {
            is_asking.set(false);
            error.set(None);
            submitter.send(&ToSubmitter::DeleteJob);
        })
    };
    html! {
        <div class="tight">
            if *is_asking {
                <div class="stack" role="alertdialog" aria-labelledby="delete-job-question" aria-describedby="delete-job-what">
                    <p id="delete-job-question"><strong>{ texts.say("job-delete-question") }</strong></p>
                    <p id="delete-job-what">{ texts.say("job-delete-what") }{ " " }{ texts.say("job-delete-kept") }</p>
                    <div class="row">
                        <button type="button" id="delete-job-yes" class="danger" onclick={delete}>{ texts.say("job-delete-yes") }</button>
                        <button type="button" id="delete-job-no" ref={no} onclick={ask(false)}>{ texts.say("job-delete-no") }</button>
                    </div>
                </div>
            } else {
                <button type="button" id="delete-job" class="danger" ref={open} onclick={ask(true)}>{ texts.say("job-delete") }</button>
            }
            if let Some(error) = (*error).clone() {
                <ErrorBox {error} is_final=true />
            }
        </div>
    }
}

/// How far the deletion of this job is, once the user has asked for it on this page.
#[hook]
pub(crate) fn use_deletion(id: JobId) -> Option<JobDeletion> {
    let state = use_state_eq(|| None::<JobDeletion>);
    let setter = state.setter();
    use_messages(move |message, _| {
        if let FromSubmitter::Deleting(deletion) = message {
            setter.set(Some(*deletion));
        }
    });
    (*state).filter(|deletion| deletion.job_id == id)
}

#[derive(Properties, PartialEq)]
pub(crate) struct DeletedProps {
    pub(crate) deletion: JobDeletion,
}

/// The page of a job that the user has just deleted.
#[component]
pub(crate) fn Deleted(DeletedProps { deletion }: &DeletedProps) -> Html {
    let texts = use_texts();
    let (title, state) = if deletion.is_done {
        (texts.say("job-deleted"), texts.say("job-deleted-what"))
    } else {
        (texts.say("job-deleting"), texts.say("job-deleting-what"))
    };
    html! {
        <div class="stack">
            <PageTitle text={title} />
            <p id="job-deleted" role="status">{ state }</p>
            if deletion.is_partly_kept {
                <p class="notice">{ texts.say("job-deleted-shared") }</p>
            }
            <p class="note">{ texts.say("job-delete-kept") }</p>
            <p><PageLink to={Route::Jobs} class="button">{ texts.say("job-deleted-back") }</PageLink></p>
        </div>
    }
}
