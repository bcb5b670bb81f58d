//! The Share dialog: who can see what of a job, and the forms that change it.

pub(crate) mod expiry;
mod inputs;
mod link;
mod visibility;

use crate::components::audience::{Audience, JobSharing, Subject};
use crate::components::error::ErrorBox;
use crate::components::events::{call, on_toggle};
use crate::components::shared_outputs::shared_outputs;
use crate::route::Route;
use crate::submitter::output_preview::preview_output;
use crate::submitter::use_requests;
use crate::texts::{Texts, use_texts};
use inputs::InputSharing;
use link::LinkForm;
use page_protocol::requests::job::{InputAccess, Link};
use page_protocol::submit::JobUpdate;
use shared::job::Shown;
use std::rc::Rc;
use visibility::Visibility;
use yew::prelude::*;
use yew_router::prelude::Routable as _;

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct ShareProps {
    pub(crate) update: Rc<JobUpdate>,
    /// Address of this site, as others open it.
    pub(crate) address: AttrValue,
    /// Name of the job's project; empty if it has none.
    pub(crate) project: String,
    /// Whether the result is public, but not the files that visitors may need to build it.
    pub(crate) has_private_files: bool,
}

/// A button and its dialog. Each opening asks the server again, because links expire.
#[component]
pub(crate) fn Share(props: &ShareProps) -> Html {
    let texts = use_texts();
    let (dialog, is_open) = (use_node_ref(), use_state_eq(|| false));
    let (opened, closed, setter) = (dialog.clone(), dialog.clone(), is_open.setter());
    let open = move |_: MouseEvent| {
        call(&opened, "showModal");
        setter.set(true);
    };
    html! {
        <div>
            <button type="button" id="open-share" aria-haspopup="dialog" onclick={open}>{ texts.say("job-share") }</button>
            <dialog id="share-dialog" aria-labelledby="share-heading" ref={dialog} onclose={on_toggle(is_open.setter())}>
                <div class="ends">
                    <h2 id="share-heading">{ texts.say("job-share") }</h2>
                    <button type="button" id="close-share" class="quiet" onclick={move |_| call(&closed, "close")}>{ texts.say("job-share-close") }</button>
                </div>
                if *is_open { <Content ..props.clone() /> }
            </dialog>
        </div>
    }
}

#[component]
fn Content(props: &ShareProps) -> Html {
    let texts = use_texts();
    let (link, ask_link) = use_requests::<Link>();
    let (inputs, ask_inputs) = use_requests::<InputAccess>();
    let get_link = ask_link.clone();
    use_effect_with((), move |()| get_link.emit(Link::Get));
    // Revoking the job's link, or hiding its result, also ends the sharing of its inputs.
    let get_inputs = ask_inputs.reform(|()| InputAccess::Get);
    let on_recorded = get_inputs.clone();
    let has_link = link.answer.as_ref().is_some_and(|link| link.link.is_some());
    use_effect_with(has_link, move |_| get_inputs.emit(()));
    let (update, id) = (&props.update, props.update.view.job_id);
    let page = format!("{}{}", props.address, Route::Job { id }.to_path());

    // A list that lacks a working link would mislead, so it needs both answers.
    let sharing = match (&link.answer, inputs.answer.as_deref()) {
        (Some(link), Some((_, inputs))) => Some(JobSharing {
            project: props.project.clone(),
            ..JobSharing::of(update, link, inputs)
        }),
        _ => None,
    };
    let listing = update.listing.as_ref();
    let is_public = listing.is_some_and(|listing| listing.shown == Shown::Result);
    // Outputs that were computed here are not on the server.
    let first_output = match update.verdict.evidence.computed_here {
        0 => preview_output(&update.first_output),
        _ => String::new(),
    };
    html! {
        <div class="stack">
            if let Some(reason) = why_others_see_no_result(&texts, update) {
                <p class="notice" id="share-no-result">{ reason }</p>
            }
            <LinkForm page={page.clone()} source={update.source.clone()} link={link.answer.as_deref().cloned()} error={link.error.clone()} on_change={ask_link} />
            { shared_outputs(&texts, &first_output) }
            if update.view.outputs_expired {
                <p class="notice" id="share-expired">{ texts.say("job-audience-expired") }</p>
            }
            if props.has_private_files {
                <p class="notice" id="share-private-files">{ texts.say("job-audience-private-files") }</p>
            }
            if let Some(sharing) = sharing.clone() {
                <Audience id="audience" of={Subject::Job(sharing)} />
            } else if link.error.is_none() && inputs.error.is_none() {
                <p role="status">{ texts.say("job-loading") }</p>
            }
            <div>
                <Visibility update={update.clone()} project={props.project.clone()} {sharing} {on_recorded} />
                if let Some((list, shared)) = inputs.answer.as_deref().cloned() {
                    <InputSharing {page} list={(!update.view.outputs_expired).then_some(list)} {shared} {is_public} has_failed={inputs.error.is_some()} on_change={ask_inputs} />
                }
                if let Some(error) = inputs.error {
                    <ErrorBox {error} is_final=true />
                }
            </div>
        </div>
    }
}

/// `None` if those who may see the result get the same one as its owner.
fn why_others_see_no_result(texts: &Texts, update: &JobUpdate) -> Option<String> {
    let view = &update.view;
    if update.verdict.evidence.computed_here > 0 {
        Some(texts.say("job-share-computed-here"))
    } else if update.verdict.is_wrong() {
        Some(texts.say("job-share-wrong"))
    } else if view.subsets.is_empty() && view.tasks.stored < view.task_count {
        Some(texts.say_with(
            "job-share-unfinished",
            [
                ("done", view.tasks.stored.into()),
                ("count", view.task_count.into()),
            ],
        ))
    } else {
        None
    }
}
