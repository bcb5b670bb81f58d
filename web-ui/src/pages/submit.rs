//! Posts a job in up to three steps: its data, what to compute, and what others may see of it.

mod worker;

use crate::api;
use crate::components::submit::advanced::Advanced;
use crate::components::submit::approval::Approval;
use crate::components::submit::draft_notice::draft_notice;
use crate::components::submit::input::Input;
use crate::components::submit::listing::in_project;
use crate::components::submit::post::Post;
use crate::components::submit::program::Program;
use crate::components::submit::{PartProps, Step};
use crate::polling::Changes;
use crate::route::{Route, use_query_value};
use crate::shell::page_title::PageTitle;
use crate::submitter::form::{Change, Form};
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use page_protocol::requests::form::DiscardDraft;
use page_protocol::submit::InputDraft;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use worker::{use_purging, use_worker};
use yew::prelude::*;
use yew_router::prelude::use_navigator;

#[component]
pub(crate) fn SubmitPage() -> Html {
    let submitter = use_submitter();
    // Each change begins a new form, which loads the draft again.
    let restarts = use_reducer(Changes::default);
    let is_purged = use_state_eq(|| false);

    let restart = restarts.dispatcher();
    let set_purged = is_purged.setter();
    use_purging(move || {
        set_purged.set(true);
        restart.dispatch(());
    });

    let restart = restarts.dispatcher();
    let on_discard = Callback::from(move |_| {
        submitter.send(&DiscardDraft);
        restart.dispatch(());
    });
    html! { <JobForm key={restarts.0} is_purged={*is_purged} {on_discard} /> }
}

#[derive(Properties, PartialEq)]
struct JobFormProps {
    /// Whether the draft has just lost what it had of a deleted job.
    is_purged: bool,
    on_discard: Callback<MouseEvent>,
}

#[component]
fn JobForm(props: &JobFormProps) -> Html {
    let texts = use_texts();
    let form = use_reducer(Form::new);
    let navigator = use_navigator().expect("every page is drawn inside the router");
    use_worker(&form);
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
                { draft_notice(&texts, notice, props.on_discard.clone()) }
            }
            if props.is_purged && !is_posting {
                <p id="draft-purged" class="notice" role="status">{ texts.say("access-draft-purged") }</p>
            }
            <fieldset disabled={!form.is_loaded() || !form.knows_programs() || is_posting}>
                <div class="data-step" hidden={!needs_data}>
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

/// Fills in what the page's address names: `?source=logs`, `?project=NAME`, the result of the job
/// `?from=ID`, or the program `?example=wordcount` with its example.
#[hook]
fn use_address(form: &UseReducerHandle<Form>) {
    let part = PartProps { form: form.clone() };
    let source = part.edit(|draft, source| {
        draft.replace_input(InputDraft::Source { source });
    });
    let project = part.edit(|draft, name| {
        draft.listing = in_project(draft.listing.clone(), name, false);
    });
    let dispatcher = form.dispatcher();
    let job = move |job: String| dispatcher.dispatch(Change::InputFrom(job.parse().ok()));
    let example = move |wanted: String| {
        let form = &part.form;
        if let Some(program) = form.newest(&wanted) {
            form.dispatch(Change::ProgramWithExample(program.name.clone()));
        }
    };
    // The saved draft would replace them.
    let is_loaded = form.is_loaded();
    // Only the program of the draft can tell whether the draft has its example.
    let has_programs = is_loaded && form.knows_programs() && form.knows_chosen_program();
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
