//! Posts a job in up to three steps: its data, what to compute, and what others may see of it.

use crate::api;
use crate::components::submit::advanced::Advanced;
use crate::components::submit::approval::Approval;
use crate::components::submit::draft_notice::draft_notice;
use crate::components::submit::input::Input;
use crate::components::submit::listing::in_project;
use crate::components::submit::post::Post;
use crate::components::submit::program::Program;
use crate::components::submit::{PartProps, Step};
use crate::route::{Route, use_query_value};
use crate::shell::page_title::PageTitle;
use crate::submitter::form::{Change, Form, Trial};
use crate::submitter::output_preview::preview_output;
use crate::submitter::{draft_id, use_submitter};
use crate::texts::use_texts;
use gloo_timers::callback::Timeout;
use js_sys::Uint8Array;
use page_protocol::submit::{FromSubmitter, InputDraft, ProgramChoice, ToSubmitter};
use std::rc::Rc;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;
use yew_router::prelude::use_navigator;

/// Time without typing before a draft is checked, ms.
const SETTLE_MS: u32 = 400;

#[component]
pub(crate) fn SubmitPage() -> Html {
    let submitter = use_submitter();
    let discarded = use_state(|| 0_u32);
    // Another key begins a new form.
    let key = *discarded;
    let on_discard = Callback::from(move |_| {
        submitter.send(&ToSubmitter::DiscardDraft);
        discarded.set(key + 1);
    });
    html! { <JobForm {key} {on_discard} /> }
}

#[derive(Properties, PartialEq)]
struct JobFormProps {
    on_discard: Callback<MouseEvent>,
}

#[component]
fn JobForm(JobFormProps { on_discard }: &JobFormProps) -> Html {
    let texts = use_texts();
    let form = use_reducer(Form::new);
    let navigator = use_navigator().expect("every page is drawn inside the router");
    use_worker(&form);
    use_preparing(&form);
    use_trial_and_submission(&form);
    use_status(&form);
    use_address(&form);
    use_effect_with(form.submitted, move |submitted| {
        if let Some(id) = *submitted {
            navigator.push(&Route::Job { id });
        }
    });
    // While a job is being posted, the form keeps showing that job.
    let is_posting = form.submitting.is_some();
    let needs_data = form.needs_data();
    let program_step: u8 = if needs_data { 2 } else { 1 };
    html! {
        <>
            <div class="page-head">
                <PageTitle text={texts.say("submit-heading")} />
            </div>
            <Approval form={form.clone()} />
            if let Some(notice) = form.notice.filter(|_| !is_posting) {
                { draft_notice(&texts, notice, on_discard.clone()) }
            }
            <fieldset disabled={!form.is_loaded() || !form.knows_programs() || is_posting}>
                <div hidden={!needs_data}>
                    if needs_data {
                        <Step number={1_u8} heading={texts.say("submit-step-data")}>
                            <Input form={form.clone()} />
                        </Step>
                    }
                </div>
                <Step number={program_step} heading={texts.say("submit-step-program")}>
                    <Program form={form.clone()} />
                    // Its preview belongs to the settings then.
                    <div>if !needs_data { <Input form={form.clone()} /> }</div>
                </Step>
                <Step number={program_step + 1} heading={texts.say("submit-step-post")}>
                    <Post form={form.clone()} />
                    <Advanced {form} />
                </Step>
            </fieldset>
        </>
    }
}

/// Passes the worker's messages to the form. Asks for the saved draft and the programs.
#[hook]
fn use_worker(form: &UseReducerHandle<Form>) {
    let submitter = use_submitter();
    let dispatcher = form.dispatcher();
    use_effect_with((), move |()| {
        let subscription = submitter.subscribe(move |message, attached| {
            if let FromSubmitter::Draft { id, .. } | FromSubmitter::NoDraft { id } = message {
                draft_id::remember(*id);
            }
            let output = match message {
                FromSubmitter::Tried { .. } => {
                    attached.as_string().unwrap_or_else(|| output(attached))
                }
                _ => String::new(),
            };
            dispatcher.dispatch(Change::Message(Box::new(message.clone()), output));
        });
        let remembered = draft_id::remembered();
        submitter.send(&ToSubmitter::LoadDraft { remembered });
        submitter.send(&ToSubmitter::Programs);
        move || drop(subscription)
    });
}

/// Fills in what the page's address names: `?source=logs`, `?project=NAME`, the result of the job
/// `?from=ID`, or `?example=wordcount`, which does not replace what the user has begun.
#[hook]
fn use_address(form: &UseReducerHandle<Form>) {
    let submitter = use_submitter();
    let part = PartProps { form: form.clone() };
    let source = part.edit(|draft, source| draft.input = InputDraft::Source { source });
    let project = part.edit(|draft, name| {
        draft.listing = in_project(draft.listing.clone(), name, false);
    });
    let dispatcher = form.dispatcher();
    let job = move |job: String| dispatcher.dispatch(Change::InputFrom(job.parse().ok()));
    let example = move |wanted: String| {
        let form = &part.form;
        if let Some(program) = form.newest(&wanted).filter(|_| !form.has_draft()) {
            let name = program.name.clone();
            form.dispatch(Change::ProgramWithExample(name.clone()));
            submitter.send(&ToSubmitter::ChooseProgram { name });
        }
    };
    // The saved draft would replace them.
    let is_loaded = form.is_loaded();
    let has_programs = is_loaded && form.knows_programs();
    use_parameter("source", is_loaded, source);
    use_parameter("project", is_loaded, project);
    use_parameter("from", is_loaded, job.into());
    use_parameter("example", has_programs, example.into());
}

/// Passes on a parameter of the address and removes it, so that a reload does not apply it again.
#[hook]
fn use_parameter(name: &'static str, is_ready: bool, apply: Callback<String>) {
    let value = use_query_value(name);
    let navigator = use_navigator().expect("every page is drawn inside the router");
    use_effect_with(value.filter(|_| is_ready), move |value| {
        if let Some(value) = value.clone() {
            apply.emit(value);
            navigator.replace(&Route::Submit);
        }
    });
}

/// Loads the coordinator's status whenever there is something new to estimate from.
#[hook]
fn use_status(form: &UseReducerHandle<Form>) {
    let dispatcher = form.dispatcher();
    let estimated = (
        form.split.is_some(),
        form.trial.report().is_some(),
        form.able_volunteers,
    );
    use_effect_with(estimated, move |_| {
        spawn_local(async move {
            if let Some(status) = api::status().await {
                dispatcher.dispatch(Change::Status(Rc::new(status)));
            }
        });
    });
}

fn output(attached: &JsValue) -> String {
    let bytes = attached.dyn_ref::<Uint8Array>();
    bytes.map_or_else(String::new, |bytes| preview_output(&bytes.to_vec()))
}

/// Has the worker save and check the draft once the user stops typing.
#[hook]
fn use_preparing(form: &UseReducerHandle<Form>) {
    let submitter = use_submitter();
    let draft = form.draft.clone();
    // What input a program takes is only known once it is loaded. If it cannot be, what the user
    // types is still saved.
    let is_known = draft.program == ProgramChoice::None
        || form.program.is_some()
        || form.program_error.is_some();
    let is_wanted = form.has_draft() && is_known;
    use_effect_with((form.version, is_wanted), move |(number, is_wanted)| {
        let number = *number;
        let timer = is_wanted.then(|| {
            Timeout::new(SETTLE_MS, move || {
                let draft = Box::new(draft);
                submitter.send(&ToSubmitter::Prepare { number, draft });
            })
        });
        move || drop(timer)
    });
}

/// Has the worker run the trial and post the job. An edit or leaving the page stops the trial.
#[hook]
fn use_trial_and_submission(form: &UseReducerHandle<Form>) {
    let submitter = use_submitter();
    let running = match form.trial {
        Trial::Running { number, is_bounded } => Some((number, is_bounded)),
        _ => None,
    };
    let worker = submitter.clone();
    use_effect_with(running, move |running| {
        if let Some((number, is_bounded)) = *running {
            worker.send(&ToSubmitter::TryFirst { number, is_bounded });
        }
        move || worker.send(&ToSubmitter::StopTrial)
    });
    use_effect_with(form.submissions, move |count| {
        if *count > 0 {
            submitter.send(&ToSubmitter::Submit);
        }
    });
}
