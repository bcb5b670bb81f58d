//! The result of an earlier job as input: this browser waits for the job, verifies and reduces its
//! result, and takes it like a file that the user has chosen. The user can still change the
//! program, so the result is kept as text, as CSV, and as values.

use super::key::use_key;
use super::select::Select;
use super::{PartProps, file_facts, program};
use crate::components::compute::helped::program_name;
use crate::components::error::ErrorBox;
use crate::components::job::result::file_name;
use crate::components::job::verdict::message;
use crate::components::short::short_id;
use crate::components::waiting::waiting_sentence;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::form::Change;
use crate::submitter::{Submitter, use_messages, use_submitter};
use crate::texts::{Texts, use_texts};
use js_sys::Array;
use page_protocol::submit::{
    ErrorCode, FromSubmitter, JobUpdate, PageError, ProgramLine, RequestKind, ResultState,
    TableExport, ToSubmitter,
};
use shared::api::jobs::{EarlierResult, JobState, JobView, WaitingReason};
use shared::ids::JobId;
use shared::text::plain::plain;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{Blob, File, FilePropertyBag};
use yew::prelude::*;

/// What the worker has last said of the earlier job.
type Report = Result<Rc<JobUpdate>, PageError>;

/// The link to the earlier job, and its result in these three forms. One that it lacks is empty.
type Taken = (EarlierResult, Vec<File>);

/// Shows nothing to users who have no job with a result to come.
#[component]
pub(super) fn InputFrom(props: &PartProps) -> Html {
    let texts = use_texts();
    let jobs = use_own_jobs();
    let submitter = use_submitter();
    let dispatcher = props.form.dispatcher();
    let take = Callback::from(move |(earlier, forms): Taken| {
        let files = forms.iter().take(1).map(file_facts).collect();
        let sent: Vec<JsValue> = forms.into_iter().map(Into::into).collect();
        submitter.send_with_files(&ToSubmitter::InputResult(earlier), &sent);
        dispatcher.dispatch(Change::Files {
            files,
            folder: None,
        });
    });
    let chosen = props.form.input_from;
    let report = use_result(chosen, take);
    if jobs.is_empty() && chosen.is_none() {
        return Html::default();
    }
    let mut options = vec![option(String::new(), texts.say("submit-from-choose"))];
    for job in &*jobs {
        let name = job_name(
            &texts,
            job,
            props.form.programs.as_deref().unwrap_or_default(),
        );
        let posted = texts.time(job.created_at_ms);
        let text = format!("{name} · {posted} · {}", short_id(job.job_id));
        options.push(option(job.job_id.to_string(), text));
    }
    // The page's address may name a job that is not among the newest ones.
    if let Some(id) = chosen.filter(|id| jobs.iter().all(|job| job.job_id != *id)) {
        options.push(option(id.to_string(), short_id(id)));
    }
    let value = chosen.map(|id| id.to_string()).unwrap_or_default();
    let dispatcher = props.form.dispatcher();
    let on_choose = Callback::from(move |id: String| {
        dispatcher.dispatch(Change::InputFrom(id.parse().ok()));
    });
    html! {
        <div class="field">
            <label for="input-from">{ texts.say("submit-from") }</label>
            <Select id="input-from" {value} {options} {on_choose} />
            if let Some(id) = chosen {
                <div id="input-from-state" class="tight">
                    { state(&texts, report.as_ref()) }
                    <p><PageLink to={Route::Job { id }}>{ texts.say("submit-from-open") }</PageLink></p>
                </div>
            }
        </div>
    }
}

/// A job without a title is named after its program.
fn job_name(texts: &Texts, job: &JobView, programs: &[ProgramLine]) -> String {
    if !job.title.is_empty() {
        return job.title.clone();
    }
    let line = programs
        .iter()
        .find(|line| line.name == job.program && !line.titles.is_empty());
    line.map_or_else(
        || program_name(texts, &job.program),
        |line| plain(program::words(texts, line).0),
    )
}

fn option(value: String, text: String) -> (AttrValue, AttrValue) {
    (value.into(), text.into())
}

/// Why the result is not here yet, or will not come.
fn state(texts: &Texts, report: Option<&Report>) -> Html {
    let update = match report {
        None => return html! { <p class="note" role="status">{ texts.say("job-loading") }</p> },
        Some(Err(error)) => return html! { <ErrorBox error={error.clone()} /> },
        Some(Ok(update)) => update,
    };
    let problem = |words: String| html! { <p role="alert" class="problem">{ words }</p> };
    match (&update.result, &update.stale) {
        (ResultState::Failed(error), _) | (_, Some((error, _))) => {
            html! { <ErrorBox error={error.clone()} /> }
        }
        (ResultState::Broken(_), _) => problem(texts.say("error-tampered")),
        (ResultState::Incomplete { .. } | ResultState::PartOf { .. }, _) => {
            problem(texts.say("submit-from-no-result"))
        }
        _ if update.verdict.is_doubted() => {
            let verdict = message(texts, &update.verdict);
            problem(texts.say_with("submit-from-doubt", [("verdict", verdict.into())]))
        }
        (ResultState::Recomputing { done, count }, _) => html! {
            <p class="note">{ texts.say_with("job-sample-progress", [("done", (*done).into()), ("count", (*count).into())]) }</p>
        },
        _ => {
            let (done, count) = (update.view.tasks.stored, update.view.task_count);
            let progress = texts.say_with(
                "submit-from-waiting",
                [("done", done.into()), ("count", count.into())],
            );
            let standstill = update.view.waiting.filter(WaitingReason::is_standstill);
            html! {
                <>
                    <p class="note">{ progress }</p>
                    if let Some(reason) = standstill {
                        <p class="note">{ waiting_sentence(texts, &reason) }</p>
                    }
                </>
            }
        }
    }
}

/// The newest jobs of this browser's key that have a result, or may get one.
#[hook]
fn use_own_jobs() -> UseStateHandle<Vec<JobView>> {
    let submitter = use_submitter();
    let card = use_key();
    let jobs = use_state(Vec::<JobView>::new);
    let setter = jobs.setter();
    use_messages(move |message, _| {
        if let FromSubmitter::Jobs { jobs: listed, .. } = message {
            let usable = listed.iter().filter(|job| may_have_result(job));
            setter.set(usable.cloned().collect());
        }
    });
    use_effect_with(card.key.as_ref().map(|facts| facts.key), move |key| {
        if key.is_some() {
            submitter.send(&ToSubmitter::Jobs);
        }
    });
    jobs
}

/// The result of a rerun is part of its parent's.
fn may_have_result(job: &JobView) -> bool {
    let is_cut_short = job.state.has_ended() && job.state != JobState::Complete;
    !is_cut_short && !job.outputs_expired && job.deleted_at_ms.is_none() && job.parent.is_none()
}

/// Has the worker follow a job, as its own page does. `on_result` gets the result once it is whole.
#[hook]
fn use_result(job: Option<JobId>, on_result: Callback<Taken>) -> Option<Report> {
    let submitter = use_submitter();
    let report = use_state(|| None::<Report>);
    let setter = report.setter();
    use_effect_with(job, move |job| {
        setter.set(None);
        let subscription = job.map(|job_id| {
            // The worker has its own list of the input files.
            submitter.send(&ToSubmitter::InputFiles);
            let number = submitter.next_number();
            let subscription =
                submitter.subscribe(listener(submitter.clone(), number, setter, on_result));
            submitter.send(&ToSubmitter::OpenJob {
                number,
                job_id,
                link: None,
            });
            subscription
        });
        move || {
            if subscription.is_some() {
                submitter.send(&ToSubmitter::CloseJob);
            }
            drop(subscription);
        }
    });
    (*report).clone()
}

/// Takes the worker's messages about the job that is opened with this number.
fn listener(
    submitter: Submitter,
    number: u32,
    setter: UseStateSetter<Option<Report>>,
    on_result: Callback<Taken>,
) -> impl Fn(&FromSubmitter, &JsValue) + 'static {
    // Messages before `Opened` are about the job that was open before.
    let is_open = Cell::new(false);
    let result = Cell::new(None::<Taken>);
    // The bytes come only once, and a doubt about them may end later.
    let held = Cell::new(JsValue::UNDEFINED);
    let ask_for = move |export| {
        let columns = Vec::new();
        submitter.send(&ToSubmitter::Spreadsheet { export, columns });
    };
    move |message: &FromSubmitter, attached: &JsValue| match message {
        FromSubmitter::Opened { number: opened } => is_open.set(*opened == number),
        FromSubmitter::Job(update) if is_open.get() => {
            let earlier = held.take();
            let bytes = if attached.is_undefined() {
                earlier
            } else {
                attached.clone()
            };
            if let Some((earlier, file)) = whole_result(update, &bytes) {
                result.set(Some((earlier, vec![file])));
                ask_for(TableExport::NextStage);
            } else {
                held.set(bytes);
                setter.set(Some(Ok(Rc::new((**update).clone()))));
            }
        }
        FromSubmitter::Spreadsheet(TableExport::NextStage) => {
            if let Some((earlier, mut forms)) = result.take() {
                forms.truncate(1);
                forms.extend(converted_file(attached, &forms));
                result.set(Some((earlier, forms)));
                ask_for(TableExport::NextValues);
            }
        }
        FromSubmitter::Spreadsheet(TableExport::NextValues) => match result.take() {
            Some((earlier, mut forms)) if forms.len() == 2 => {
                forms.extend(converted_file(attached, &forms));
                on_result.emit((earlier, forms));
            }
            // This answers a request about an earlier state of the result.
            waiting => result.set(waiting),
        },
        FromSubmitter::OnlyProgress if is_open.get() => {
            setter.set(Some(Err(PageError::new(ErrorCode::NotFound, ""))));
        }
        FromSubmitter::Failed {
            what: RequestKind::Job | RequestKind::Spreadsheet,
            error,
        } if is_open.get() => setter.set(Some(Err(error.clone()))),
        _ => {}
    }
}

/// A result that is in doubt or may still change is no input.
fn whole_result(update: &JobUpdate, attached: &JsValue) -> Option<(EarlierResult, File)> {
    let earlier = update.as_input.clone()?;
    if update.verdict.is_doubted() || update.repair.may_change {
        return None;
    }
    Some((earlier, file_of(attached, &file_name(update))?))
}

/// Another form of the result that `forms` begin with. Its name has no ending, which would say how
/// to read it.
fn converted_file(attached: &JsValue, forms: &[File]) -> Option<File> {
    let name = forms.first()?.name();
    let name = name.split('.').next()?;
    file_of(attached, name).or_else(|| File::new_with_blob_sequence(&Array::new(), name).ok())
}

fn file_of(attached: &JsValue, name: &str) -> Option<File> {
    let bytes = attached.dyn_ref::<Blob>()?;
    let options = FilePropertyBag::new();
    options.set_type(&bytes.type_());
    File::new_with_blob_sequence_and_options(&Array::of1(bytes), name, &options).ok()
}
