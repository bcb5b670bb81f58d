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
use crate::polling::{Task, TaskSlot};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::form::Change;
use crate::submitter::{Submitter, use_polled_answer, use_submitter};
use crate::texts::{Texts, use_texts};
use futures_util::StreamExt as _;
use js_sys::Array;
use page_protocol::call::Attachment;
use page_protocol::requests::form::{UseInputFiles, UseResult};
use page_protocol::requests::job::{ExportTable, FollowJob, JobEvent, ListJobs};
use page_protocol::submit::{
    ErrorCode, JobUpdate, PageError, ProgramLine, ResultState, TableExport,
};
use shared::api::jobs::{EarlierResult, JobState, JobView, WaitingReason};
use shared::ids::JobId;
use shared::text::plain::plain;
use std::rc::Rc;
use web_sys::{Blob, File, FilePropertyBag};
use yew::prelude::*;

/// Time between two requests for the list of jobs, ms.
const REFRESH_MS: u32 = 30_000;

/// What the worker has last said of the earlier job.
type Report = Result<Rc<JobUpdate>, PageError>;

/// Shows nothing to users who have no job with a result to come.
#[component]
pub(super) fn InputFrom(props: &PartProps) -> Html {
    let texts = use_texts();
    let jobs = use_own_jobs();
    let dispatcher = props.form.dispatcher();
    let take = Callback::from(move |result: File| {
        let files = vec![file_facts(&result)];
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
    for job in &jobs {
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
    let value = chosen.map_or_default(|id| id.to_string());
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
    if !job.latest_title().is_empty() {
        return job.latest_title().to_owned();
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
fn use_own_jobs() -> Vec<JobView> {
    let key = use_key().key.map(|facts| facts.key);
    let listed = use_polled_answer(REFRESH_MS, key, Some(ListJobs), ());
    let jobs = listed.answer.iter().flat_map(|listed| &listed.jobs);
    jobs.filter(|job| may_have_result(job)).cloned().collect()
}

/// The result of a rerun is part of its parent's.
fn may_have_result(job: &JobView) -> bool {
    let is_cut_short = job.state.has_ended() && job.state != JobState::Complete;
    !is_cut_short && !job.outputs_expired && job.parent.is_none()
}

/// Has the worker follow a job, as its own page does. `on_result` gets the result once it is whole,
/// and the worker has it as the form's input.
#[hook]
fn use_result(job: Option<JobId>, on_result: Callback<File>) -> Option<Report> {
    let submitter = use_submitter();
    let report = use_state(|| None::<Report>);
    let setter = report.setter();
    use_effect_with(job, move |job| {
        setter.set(None);
        let following =
            job.map(|id| Task::spawn(Box::pin(follow(submitter, id, setter, on_result))));
        move || drop(following)
    });
    (*report).clone()
}

async fn follow(
    submitter: Submitter,
    id: JobId,
    report: UseStateSetter<Option<Report>>,
    on_result: Callback<File>,
) {
    // The worker has its own list of the input files.
    submitter.send(&UseInputFiles(Vec::new()));
    let mut events = submitter.call(&FollowJob { id, link: None });
    // The bytes come only once, and a doubt about them may end later.
    let mut bytes = None;
    // A newer result replaces one that is still being converted.
    let taking = TaskSlot::default();
    while let Some(event) = events.next().await {
        match event {
            JobEvent::Update { update, result } => {
                bytes = result.or(bytes);
                let Some((earlier, file)) = whole_result(&update, bytes.as_ref()) else {
                    report.set(Some(Ok(Rc::new(*update))));
                    continue;
                };
                bytes = None;
                let submitter = submitter.clone();
                let report = report.clone();
                let on_result = on_result.clone();
                taking.start(async move {
                    match take_result(&submitter, earlier, &file).await {
                        Ok(()) => on_result.emit(file),
                        Err(error) => report.set(Some(Err(error))),
                    }
                });
            }
            JobEvent::Withdrawn => {
                bytes = None;
                taking.cancel();
            }
            JobEvent::OnlyProgress => {
                report.set(Some(Err(PageError::new(ErrorCode::NotFound, ""))));
            }
            JobEvent::Failed(error) => report.set(Some(Err(error))),
            _ => {}
        }
    }
    let Err(error) = events.await;
    report.set(Some(Err(error)));
}

/// A result that is in doubt or may still change is no input.
fn whole_result(update: &JobUpdate, bytes: Option<&Attachment>) -> Option<(EarlierResult, File)> {
    let earlier = update.as_input.clone()?;
    if update.verdict.is_doubted() || update.repair.may_change {
        return None;
    }
    Some((earlier, file_of(&bytes?.0, &file_name(update))?))
}

/// Makes the result of the open job the form's input, in all its forms.
async fn take_result(
    submitter: &Submitter,
    earlier: EarlierResult,
    result: &File,
) -> Result<(), PageError> {
    // The other forms have no ending, which would say how to read them.
    let name = result.name();
    let name = name.split('.').next().unwrap_or_default();
    let mut other_forms = Vec::new();
    for format in [TableExport::NextStage, TableExport::NextValues] {
        let request = ExportTable {
            format,
            columns: Vec::new(),
        };
        let file = match submitter.call(&request).await? {
            Some(Attachment(bytes)) => file_of(&bytes, name),
            None => File::new_with_blob_sequence(&Array::new(), name).ok(),
        };
        let file = file.ok_or_else(|| PageError::new(ErrorCode::Browser, "no file can be made"))?;
        other_forms.push(Attachment::new(file));
    }
    let result = Attachment::new(result.clone());
    submitter
        .call(&UseResult {
            earlier,
            result,
            other_forms,
        })
        .await
}

fn file_of(bytes: &Blob, name: &str) -> Option<File> {
    let options = FilePropertyBag::new();
    options.set_type(&bytes.type_());
    File::new_with_blob_sequence_and_options(&Array::of1(bytes), name, &options).ok()
}
