//! Advanced settings, whose defaults suit nearly everybody.

use super::key::{Key, use_key};
use super::limits::Limits;
use super::policy::Policy;
use super::split::Split;
use super::{PartProps, chosen_files, file_facts, input_value};
use crate::browser;
use crate::components::bytes::bytes;
use crate::components::command::Command;
use crate::components::file_button::FileButton;
use crate::components::icon::{IconName, state_mark};
use crate::components::job::priority::priority_field;
use crate::components::ledger::joined;
use crate::submitter::form::{Change, Form};
use crate::submitter::function::FunctionLanguage;
use crate::submitter::use_submitter;
use crate::texts::{Texts, use_texts};
use page_protocol::call::Attachment;
use page_protocol::requests::form::UseCommonFile;
use page_protocol::submit::{DEFAULT_POLICY, SCRIPT_POLICY, command_line, function_file, top_name};
use shared::api::jobs::Priority;
use shared::job::ReuseMode;
use yew::prelude::*;

#[component]
pub(crate) fn Advanced(props: &PartProps) -> Html {
    let texts = use_texts();
    let card = use_key();
    let form = &props.form;
    let prioritise = props.edit(|draft, priority: Priority| draft.priority = priority);
    html! {
        <details id="advanced">
            <summary>{ texts.say("submit-advanced") }{ " " }<small>{ chosen(&texts, form) }</small></summary>
            <div class="panel">
                <Policy form={form.clone()} />
                { priority_field(&texts, form.draft.priority, &prioritise) }
                <section aria-labelledby="parts-heading" class="stack">
                    <h3 id="parts-heading">{ texts.say("submit-parts") }</h3>
                    <Split form={form.clone()} />
                    <SharedFile form={form.clone()} />
                </section>
                <SampleSize form={form.clone()} />
                <Fresh form={form.clone()} />
                { compiling(&texts, props) }
                <Limits form={form.clone()} />
                <section aria-labelledby="key-heading" class="stack">
                    <h3 id="key-heading">{ texts.say("submit-key") }</h3>
                    <Key {card} />
                </section>
                <section aria-labelledby="line-heading" class="stack">
                    <h3 id="line-heading">{ texts.say("submit-line") }</h3>
                    <p class="note">
                        { texts.say("submit-line-how") }
                        if form.draft.policy == SCRIPT_POLICY {
                            { " " }{ texts.say("policy-save-script") }
                        }
                    </p>
                    <Command id="submit-line" line={line(form)} />
                </section>
            </div>
        </details>
    }
}

/// What differs from the defaults, in a few words.
fn chosen(texts: &Texts, form: &Form) -> String {
    let has_policy = !matches!(&*form.draft.policy, "" | DEFAULT_POLICY);
    let has_limits = form.draft.limits.named().next().is_some();
    let changes = [
        has_policy.then(|| texts.say("submit-advanced-policy")),
        has_limits.then(|| texts.say("submit-advanced-limits")),
        form.draft
            .refuses_compiling()
            .then(|| texts.say("submit-advanced-no-compile")),
        form.common
            .as_ref()
            .map(|_| texts.say("submit-advanced-file")),
    ];
    joined(texts, &changes.into_iter().flatten().collect::<Vec<_>>())
}

/// The command that posts the same job.
fn line(form: &Form) -> String {
    let mut files = Vec::new();
    for file in &form.files {
        let name = top_name(&file.name).to_owned();
        if name == file.name || !files.contains(&name) {
            files.push(name);
        }
    }
    let common = if form.draft.own_function().is_some() {
        Some(function_file(FunctionLanguage::of(&form.draft).program()))
    } else {
        form.common.as_ref().map(|file| file.name.as_str())
    };
    command_line(&form.draft, &browser::origin(), &files, common)
}

/// How many tasks this browser recomputes.
#[component]
fn SampleSize(props: &PartProps) -> Html {
    let texts = use_texts();
    let draft = &props.form.draft;
    let oninput = props.edit(|draft, event: InputEvent| draft.recompute = input_value(&event));
    let is_wrong = draft.sample().is_none();
    html! {
        <section aria-labelledby="recompute-heading" class="stack">
            <h3 id="recompute-heading">{ texts.say("submit-sample") }</h3>
            <p class="note">{ texts.say("submit-sample-what") }</p>
            <div class="field">
                <label for="recompute">{ texts.say("submit-sample-size") }</label>
                <input id="recompute" type="text" value={draft.recompute.clone()} {oninput} spellcheck="false" autocomplete="off" autocapitalize="none"
                    aria-invalid={is_wrong.then_some("true")} aria-describedby={is_wrong.then_some("recompute-wrong")} />
                if is_wrong {
                    <span id="recompute-wrong">{ state_mark(IconName::Failed, &texts.say("submit-sample-wrong")) }</span>
                }
            </div>
        </section>
    }
}

/// Option to compute all tasks instead of reusing earlier results.
/// Shows nothing on a server whose jobs share no results.
#[component]
fn Fresh(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let status = form.status.as_ref();
    let reuse = status.map(|status| ReuseMode::on(&status.ledger_features, false));
    if reuse != Some(ReuseMode::Full) {
        return Html::default();
    }
    let toggle = props.edit(|draft, _: Event| draft.fresh = !draft.fresh);
    html! {
        <section aria-labelledby="fresh-heading" class="stack">
            <h3 id="fresh-heading">{ texts.say("submit-fresh") }</h3>
            <p class="note">{ texts.say("submit-fresh-what") }</p>
            <label class="choice">
                <input id="fresh" type="checkbox" checked={form.draft.fresh} onchange={toggle} />
                <span>{ texts.say("submit-fresh-choose") }</span>
            </label>
        </section>
    }
}

/// Option to interpret a function in JavaScript. Shows nothing for other programs.
fn compiling(texts: &Texts, props: &PartProps) -> Html {
    let draft = &props.form.draft;
    if !draft.has_javascript() {
        return Html::default();
    }
    let toggle = props.edit(|draft, _: Event| draft.no_compile = !draft.no_compile);
    html! {
        <section aria-labelledby="compile-heading" class="stack">
            <h3 id="compile-heading">{ texts.say("submit-compile") }</h3>
            <p class="note">{ texts.say("submit-compile-what") }</p>
            <label class="choice">
                <input id="no-compile" type="checkbox" checked={draft.no_compile} onchange={toggle} />
                <span>{ texts.say("submit-compile-choose") }</span>
            </label>
        </section>
    }
}

/// The field for the job's common file. Shows nothing for the user's own function, which is the
/// common file itself.
#[component]
fn SharedFile(props: &PartProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let form = &props.form;
    if form.draft.own_function().is_some() {
        return Html::default();
    }
    let onchange = {
        let form = form.clone();
        Callback::from(move |event: Event| {
            let files = chosen_files(&event.target_unchecked_into());
            let facts = files.first().map(file_facts);
            let file = files.into_iter().next().map(Attachment::new);
            submitter.send(&UseCommonFile(file));
            form.dispatch(Change::Common(facts));
        })
    };
    let choose = FileButton {
        id: "common",
        text: texts.say("submit-common"),
        onchange,
        note: Some("common-note"),
        ..FileButton::default()
    };
    html! {
        <div class="field">
            <div class="row">{ choose.draw() }</div>
            <span id="common-note" class="note">
                { texts.say("submit-common-what") }
                if let Some(file) = &form.common {
                    { format!(" {} · {}", file.name, bytes(&texts, file.bytes)) }
                }
            </span>
        </div>
    }
}
