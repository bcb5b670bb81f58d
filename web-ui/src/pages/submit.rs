//! Posts a job in three steps: what to compute, with which data, and what others may see of it.

use crate::api;
use crate::components::submit::Step;
use crate::components::submit::advanced::Advanced;
use crate::components::submit::approval::Approval;
use crate::components::submit::input::Input;
use crate::components::submit::listing::in_project;
use crate::components::submit::post::Post;
use crate::components::submit::program::Program;
use crate::route::{Route, use_query_value};
use crate::shell::page_title::PageTitle;
use crate::submitter::form::{Change, Form};
use crate::submitter::output_preview::preview_output;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use gloo_timers::callback::Timeout;
use js_sys::Uint8Array;
use page_protocol::submit::{Draft, FromSubmitter, InputDraft, ProgramChoice, ToSubmitter};
use std::rc::Rc;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;
use yew_router::prelude::use_navigator;

/// Time without typing before a draft is checked, ms.
const SETTLE_MS: u32 = 400;

#[component]
pub(crate) fn SubmitPage() -> Html {
    let texts = use_texts();
    let form = use_reducer(Form::new);
    let navigator = use_navigator().expect("every page is drawn inside the router");
    use_worker(&form);
    use_preparing(&form);
    use_status(&form);
    use_field_of_address(&form, "source", |draft, source| {
        draft.input = InputDraft::Source { source };
    });
    use_field_of_address(&form, "project", |draft, name| {
        draft.listing = in_project(draft.listing.clone(), name, false);
    });
    use_job_of_address(&form);
    use_example_of_address(&form);
    use_effect_with(form.submitted, move |submitted| {
        if let Some(id) = *submitted {
            navigator.push(&Route::Job { id });
        }
    });
    html! {
        <>
            <div class="page-head tight">
                <PageTitle text={texts.say("submit-heading")} />
                <p class="lead">{ texts.say("submit-lead") }</p>
            </div>
            <Approval form={form.clone()} />
            <fieldset disabled={!form.is_loaded() || !form.knows_programs()}>
                <Step number={1_u8} heading={texts.say("submit-step-program")}>
                    <Program form={form.clone()} />
                </Step>
                <Step number={2_u8} heading={texts.say("submit-step-data")}>
                    <Input form={form.clone()} />
                </Step>
                <Step number={3_u8} heading={texts.say("submit-step-post")}>
                    <Post form={form.clone()} />
                    <Advanced {form} />
                    <p class="note">{ texts.say("submit-kept") }</p>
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
            let output = match message {
                FromSubmitter::Tried(_) => output(attached),
                _ => String::new(),
            };
            dispatcher.dispatch(Change::Message(Box::new(message.clone()), output));
            if let (FromSubmitter::Tried(_), Some(described)) = (message, attached.as_string()) {
                dispatcher.dispatch(Change::Crash(described));
            }
        });
        submitter.send(&ToSubmitter::LoadDraft);
        submitter.send(&ToSubmitter::Programs);
        move || drop(subscription)
    });
}

/// Copies a parameter of the page's address into the draft, such as `logs` in `?source=logs`.
#[hook]
fn use_field_of_address<F>(form: &UseReducerHandle<Form>, name: &'static str, set: F)
where
    F: Fn(&mut Draft, String) + 'static,
{
    let value = use_query_value(name);
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let form = form.clone();
    // The saved draft would replace it.
    let value = value.filter(|_| form.is_loaded());
    use_effect_with(value, move |value| {
        if let Some(value) = value.clone() {
            let mut draft = form.draft.clone();
            set(&mut draft, value);
            form.dispatch(Change::Draft(Box::new(draft)));
            // Otherwise it would come back when the page is loaded again.
            navigator.replace(&Route::Submit);
        }
    });
}

/// Makes the result of the job in the page's address the input, as in `?from=ID`.
#[hook]
fn use_job_of_address(form: &UseReducerHandle<Form>) {
    let job = use_query_value("from");
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let dispatcher = form.dispatcher();
    // The saved draft would replace it.
    let job = job.filter(|_| form.is_loaded());
    use_effect_with(job, move |job| {
        if let Some(job) = job {
            dispatcher.dispatch(Change::InputFrom(job.parse().ok()));
            // Otherwise it would come back when the page is loaded again.
            navigator.replace(&Route::Submit);
        }
    });
}

/// Fills in the example of the program in the page's address, such as `wordcount` in
/// `?example=wordcount`. What the user has begun stays.
#[hook]
fn use_example_of_address(form: &UseReducerHandle<Form>) {
    let wanted = use_query_value("example");
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let submitter = use_submitter();
    let form = form.clone();
    let wanted = wanted.filter(|_| form.is_loaded() && form.knows_programs());
    use_effect_with(wanted, move |wanted| {
        let Some(wanted) = wanted else {
            return;
        };
        if let Some(program) = form.newest(wanted).filter(|_| !form.has_draft()) {
            let name = program.name.clone();
            form.dispatch(Change::ProgramWithExample(name.clone()));
            submitter.send(&ToSubmitter::ChooseProgram { name });
        }
        // Otherwise the example would come back when the page is loaded again.
        navigator.replace(&Route::Submit);
    });
}

/// Loads the coordinator's status whenever there is something new to estimate from.
#[hook]
fn use_status(form: &UseReducerHandle<Form>) {
    let dispatcher = form.dispatcher();
    let estimated = (
        form.split.is_some(),
        form.tried.is_some(),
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
