//! Downloads the output files of a job as a zip, which the worker makes.

use super::download::on_download;
use crate::browser;
use crate::components::error::ErrorBox;
use crate::components::icon::{Icon, IconName};
use crate::components::short::short_id;
use crate::polling::use_task;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use futures_util::StreamExt as _;
use page_protocol::requests::job::ZipOutputFiles;
use page_protocol::submit::{JobUpdate, PageError};
use std::rc::Rc;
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
    let task = use_task();
    let id = update.view.job_id;
    let setter = state.setter();
    let onclick = on_download(&submitter.clone(), move || {
        setter.set(ZipState::Packing(0));
        let mut call = submitter.call(&ZipOutputFiles);
        let setter = setter.clone();
        task.start(async move {
            while let Some(done) = call.next().await {
                setter.set(ZipState::Packing(done));
            }
            match call.await {
                Ok(zip) => {
                    browser::download_blob(&format!("result-{}.zip", short_id(id)), &zip.0);
                    setter.set(ZipState::Idle);
                }
                Err(error) => setter.set(ZipState::Failed(error)),
            }
        });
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
