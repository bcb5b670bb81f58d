//! Saves the proof bundle of a job. It proves the results to anyone, without a server.

use super::download::on_download;
use super::known::JobUpdateProps;
use super::result::file_name;
use crate::browser;
use crate::components::command::Command;
use crate::components::error::ErrorBox;
use crate::components::icon::{Icon, IconName};
use crate::components::short::short_id;
use crate::polling::use_task;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use page_protocol::requests::job::MakeProof;
use page_protocol::submit::{PageError, ResultState};
use yew::prelude::*;

#[derive(Debug, Clone, PartialEq)]
enum SaveState {
    Idle,
    Preparing,
    /// The policy to check the bundle with.
    Saved(String),
    Failed(PageError),
}

/// Shows nothing until the job has ended and all its results are found on the ledger.
#[component]
pub(crate) fn SaveProof(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let state = use_state(|| SaveState::Idle);
    let short = short_id(update.view.job_id);
    let name = format!("job-{short}.bundle");
    let policy_name = format!("job-{short}.policy.txt");
    let task = use_task();
    let decided = update.ledger.size > 0 && update.ledger.open == 0;
    if !update.view.state.has_ended() || !decided || update.view.parent.is_some() {
        return Html::default();
    }
    let save = {
        let state = state.setter();
        let name = name.clone();
        on_download(&submitter.clone(), move || {
            state.set(SaveState::Preparing);
            let call = submitter.call(&MakeProof);
            let state = state.clone();
            let name = name.clone();
            task.start(async move {
                match call.await {
                    Ok(proof) => {
                        browser::download_blob(&name, &proof.bundle.0);
                        state.set(SaveState::Saved(proof.policy));
                    }
                    Err(error) => state.set(SaveState::Failed(error)),
                }
            });
        })
    };
    html! {
        <div class="stack">
            <div class="row">
                <button type="button" id="save-proof" disabled={*state == SaveState::Preparing} onclick={save}>
                    <Icon name={IconName::Down} />{ texts.say("job-proof-save") }
                </button>
                <span class="note">{ texts.say("job-proof-what") }</span>
            </div>
            { match &*state {
                SaveState::Idle => Html::default(),
                SaveState::Preparing => html! { <p role="status">{ texts.say("job-proof-making") }</p> },
                SaveState::Saved(policy) => html! {
                    <>
                        <p role="status" id="proof-saved">{ texts.say("job-proof-saved") }</p>
                        <div class="row">
                            <button type="button" id="save-policy" onclick={save_text(policy_name.clone(), policy.clone())}>{ texts.say("job-proof-save-policy") }</button>
                            <span class="note">{ texts.say("job-proof-policy") }</span>
                        </div>
                        <p class="note">{ texts.say("job-proof-lines") }</p>
                        <Command id="proof-line" line={format!("manyhands ledger verify --proof {name} --policy {policy_name}")} />
                    </>
                },
                SaveState::Failed(error) => html! { <ErrorBox error={error.clone()} /> },
            } }
            if let ResultState::Ready { sha256, is_table, .. } = &update.result {
                <p class="note">{ texts.say("job-proof-result") }</p>
                <Command id="result-line" line={format!("echo '{sha256}  {}' | sha256sum --check", file_name(update))} />
                if *is_table {
                    <p class="note" id="result-line-note">{ texts.say("job-proof-original") }</p>
                }
            }
        </div>
    }
}

fn save_text(name: String, text: String) -> Callback<MouseEvent> {
    Callback::from(move |_| browser::download_text(&name, &text))
}
