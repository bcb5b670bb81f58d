//! Button that saves a result as a workbook, as CSV or as JSON.

use super::download::on_download;
use crate::browser;
use crate::components::error::ErrorBox;
use crate::components::icon::{Icon, IconName};
use crate::components::short::short_id;
use crate::submitter::{ActionState, use_action, use_submitter};
use crate::texts::use_texts;
use page_protocol::requests::job::ExportTable;
use page_protocol::submit::TableExport;
use shared::ids::JobId;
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

#[component]
pub(super) fn SaveSpreadsheet(props: &SaveSpreadsheetProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let action = use_action();
    let state = action.state().clone();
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
    let request = ExportTable {
        format: export,
        columns: props.columns.clone(),
    };
    // Not disabled meanwhile: the button would lose the focus.
    let onclick = on_download(&submitter, move || {
        if action.is_running() {
            return;
        }
        let name = name.clone();
        action.run_then(&request, move |file| {
            if let Some(file) = file {
                browser::download_blob(&name, &file.0);
            }
        });
    });
    let class = if props.is_main { "primary" } else { "quiet" };
    html! {
        <>
            <button type="button" {class} id={format!("download-{ending}")} {onclick}>
                if props.is_main { <Icon name={IconName::Down} /> }
                { words }
            </button>
            { match &state {
                ActionState::Idle | ActionState::Done => Html::default(),
                ActionState::Running => html! { <span class="note" role="status">{ texts.say("job-result-xlsx-making") }</span> },
                ActionState::Failed(error) => html! { <ErrorBox error={error.clone()} is_final=true /> },
            } }
        </>
    }
}
