//! Button to delete a job, which asks for confirmation, and how far the deletion is.

use crate::components::confirm::Confirm;
use crate::components::error::ErrorBox;
use crate::polling::use_task;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use futures_util::StreamExt as _;
use page_protocol::requests::job::DeleteJob;
use page_protocol::submit::{JobDeletion, PageError};
use shared::ids::JobId;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct DeleteButtonProps {
    pub(super) deletion: Deletion,
}

#[component]
pub(super) fn DeleteButton(DeleteButtonProps { deletion }: &DeleteButtonProps) -> Html {
    let texts = use_texts();
    let effect = [
        texts.say("job-delete-what"),
        texts.say("access-delete-in-browser"),
        texts.say("job-delete-kept"),
    ];
    html! {
        <div class="tight">
            <Confirm id="delete-job" label={texts.say("job-delete")} question={texts.say("job-delete-question")} effect={effect.join(" ")}
                yes={texts.say("job-delete-yes")} no={texts.say("job-delete-no")} on_confirm={deletion.begin.reform(|_| ())} />
            if let Some(error) = deletion.error.clone() {
                <ErrorBox {error} is_final=true />
            }
        </div>
    }
}

/// The deletion of the open job. It belongs to the page, because it replaces the button.
#[derive(Clone, PartialEq)]
pub(crate) struct Deletion {
    /// How far it is, once the server has recorded it.
    pub(crate) progress: Option<JobDeletion>,
    error: Option<PageError>,
    begin: Callback<()>,
}

#[hook]
pub(crate) fn use_deletion(id: JobId) -> Deletion {
    let submitter = use_submitter();
    let task = use_task();
    let state = use_state_eq(|| Ok(None::<JobDeletion>));
    {
        let task = task.clone();
        let setter = state.setter();
        use_effect_with(id, move |_| {
            task.cancel();
            setter.set(Ok(None));
        });
    }
    let setter = state.setter();
    let begin = use_callback((), move |(), ()| {
        setter.set(Ok(None));
        let mut call = submitter.call(&DeleteJob);
        let setter = setter.clone();
        task.start(async move {
            while let Some(progress) = call.next().await {
                setter.set(Ok(Some(progress)));
            }
            if let Err(error) = call.await {
                setter.set(Err(error));
            }
        });
    });
    match &*state {
        Ok(progress) => Deletion {
            progress: progress.filter(|progress| progress.job_id == id),
            error: None,
            begin,
        },
        Err(error) => Deletion {
            progress: None,
            error: Some(error.clone()),
            begin,
        },
    }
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
