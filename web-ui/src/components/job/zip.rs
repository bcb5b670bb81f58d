//! Downloads the output files of a job as a zip, which the worker makes.

use super::download::on_download;
use crate::browser;
use crate::components::error::ErrorBox;
use crate::components::icon::{Icon, IconName};
use crate::components::short::short_id;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use page_protocol::submit::{FromSubmitter, JobUpdate, PageError, RequestKind, ToSubmitter};
use std::rc::Rc;
use wasm_bindgen::JsCast as _;
use yew::prelude::*;

enum ZipState {
    Idle,
    /// Number of packed files.
    Packing(u32),
    Failed(PageError),
}

#[derive(Properties, PartialEq)]
pub(super) struct SaveFilesProps {
    pub(super) update: Rc<JobUpdate>,
    /// Whether this is the main download of the page.
    pub(super) is_main: bool,
}

#[component]
pub(super) fn SaveFiles(SaveFilesProps { update, is_main }: &SaveFilesProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let state = use_state(|| ZipState::Idle);
    {
        let (submitter, state) = (submitter.clone(), state.setter());
        use_effect_with(update.view.job_id, move |id| {
            let name = format!("result-{}.zip", short_id(*id));
            let subscription = submitter.subscribe(move |message, attached| match message {
                FromSubmitter::Zipping { done } => state.set(ZipState::Packing(*done)),
                FromSubmitter::Zip => {
                    browser::download_blob(&name, attached.unchecked_ref());
                    state.set(ZipState::Idle);
                }
                FromSubmitter::Failed {
                    what: RequestKind::Zip,
                    error,
                } => state.set(ZipState::Failed(error.clone())),
                _ => {}
            });
            move || drop(subscription)
        });
    }
    let setter = state.setter();
    let onclick = on_download(&submitter.clone(), move || {
        setter.set(ZipState::Packing(0));
        submitter.send(&ToSubmitter::SaveFiles);
    });
    let count = update.output_files;
    html! {
        <>
            <button type="button" class={if *is_main { "primary" } else { "quiet" }} id="download-files" disabled={matches!(*state, ZipState::Packing(_))} {onclick}>
                <Icon name={IconName::Down} />{ texts.say_with("job-result-zip", [("count", count.into())]) }
            </button>
            { match &*state {
                ZipState::Idle => Html::default(),
                ZipState::Packing(done) => html! {
                    <progress aria-labelledby="download-files" max={count.to_string()} value={done.to_string()} />
                },
                ZipState::Failed(error) => html! { <ErrorBox error={error.clone()} /> },
            } }
        </>
    }
}
