//! The Share dialog: who can see what of a job, and the forms that change it.

mod audience;
mod expiry;
mod inputs;
mod link;
mod visibility;

use crate::components::error::ErrorBox;
use crate::components::events::{call, on_toggle};
use crate::components::shared_outputs::shared_outputs;
use crate::route::Route;
use crate::submitter::output_preview::preview_output;
use crate::submitter::use_requests;
use crate::texts::use_texts;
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
    let shown = update
        .listing
        .as_ref()
        .map_or(Shown::Nothing, |listing| listing.shown);
    html! {
        <div class="stack">
            <LinkForm page={page.clone()} link={link.answer.as_deref().cloned()} error={link.error.clone()} on_change={ask_link} />
            { shared_outputs(&texts, &preview_output(&update.first_output)) }
            <h3>{ texts.say("job-audience") }</h3>
            if update.view.outputs_expired {
                <p class="notice" id="share-expired">{ texts.say("job-audience-expired") }</p>
            }
            if props.has_private_files {
                <p class="notice" id="share-private-files">{ texts.say("job-audience-private-files") }</p>
            }
            // A list that lacks a working link would mislead.
            if let (Some(link), Some((_, inputs))) = (&link.answer, inputs.answer.as_deref()) {
                { audience::list(&texts, shown, &props.project, link, inputs) }
            } else if link.error.is_none() && inputs.error.is_none() {
                <p role="status">{ texts.say("job-loading") }</p>
            }
            <div>
                <Visibility update={update.clone()} project={props.project.clone()} {on_recorded} />
                if let Some((list, shared)) = inputs.answer.as_deref().cloned() {
                    <InputSharing {page} list={(!update.view.outputs_expired).then_some(list)} {shared} is_public={shown == Shown::Result} has_failed={inputs.error.is_some()} on_change={ask_inputs} />
                }
                if let Some(error) = inputs.error {
                    <ErrorBox {error} is_final=true />
                }
            </div>
        </div>
    }
}
