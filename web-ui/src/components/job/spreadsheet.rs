//! Button that saves a result as a workbook, as CSV or as JSON.

use super::download::on_download;
use crate::browser;
use crate::components::error::ErrorBox;
use crate::components::icon::{Icon, IconName};
use crate::components::short::short_id;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use page_protocol::submit::{FromSubmitter, PageError, RequestKind, TableExport, ToSubmitter};
use shared::ids::JobId;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct SaveSpreadsheetProps {
    pub(super) id: JobId,
    pub(super) export: TableExport,
    #[prop_or_default]
    pub(super) is_main: bool,
    /// Names of the columns, if the program's notes have some.
    pub(super) columns: Vec<String>,
}

#[derive(PartialEq)]
enum Stage {
    Idle,
    Making,
    Failed(PageError),
}

#[component]
pub(super) fn SaveSpreadsheet(props: &SaveSpreadsheetProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let stage = use_state(|| Stage::Idle);
    let export = props.export;
    let (ending, words) = if export == TableExport::Workbook {
        ("xlsx", texts.say("job-result-xlsx"))
    } else if export == TableExport::Json {
        ("json", texts.say("job-result-json"))
    } else if props.is_main {
        ("csv", texts.say("job-result-download"))
    } else {
        ("csv", texts.say("job-result-csv"))
    };
    let name = format!("result-{}.{ending}", short_id(props.id));
    let is_making = use_memo((), |()| Cell::new(false));
    let (setter, columns) = (stage.setter(), props.columns.clone());
    // Not disabled meanwhile: the button would lose the focus.
    let onclick = on_download(&submitter.clone(), move || {
        if is_making.replace(true) {
            return;
        }
        setter.set(Stage::Making);
        let request = ToSubmitter::Spreadsheet {
            export,
            columns: columns.clone(),
        };
        let (submitter, setter) = (submitter.clone(), setter.clone());
        let (name, is_making) = (name.clone(), Rc::clone(&is_making));
        // This outlives the button, so that leaving the page does not lose the file.
        spawn_local(async move {
            let pick = move |message: &FromSubmitter, file: &JsValue| match message {
                FromSubmitter::Spreadsheet(made) if *made == export => Some(Ok(file.clone())),
                FromSubmitter::Failed {
                    what: RequestKind::Spreadsheet,
                    error,
                } => Some(Err(error.clone())),
                _ => None,
            };
            match submitter.ask(&request, &[], pick).await.flatten() {
                Ok(file) => {
                    browser::download_blob(&name, file.unchecked_ref());
                    setter.set(Stage::Idle);
                }
                Err(error) => setter.set(Stage::Failed(error)),
            }
            is_making.set(false);
        });
    });
    let class = if props.is_main { "primary" } else { "quiet" };
    html! {
        <>
            <button type="button" {class} id={format!("download-{ending}")} {onclick}>
                if props.is_main { <Icon name={IconName::Down} /> }
                { words }
            </button>
            { match &*stage {
                Stage::Idle => Html::default(),
                Stage::Making => html! { <span class="note" role="status">{ texts.say("job-result-xlsx-making") }</span> },
                Stage::Failed(error) => html! { <ErrorBox error={error.clone()} is_final=true /> },
            } }
        </>
    }
}
