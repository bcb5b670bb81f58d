//! The jobs for which this browser computes now, and whose they are, except the job that the page
//! draws.

use crate::browser;
use crate::components::compute::helped::{program_name, title};
use crate::compute::use_compute;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::volunteer::{Phase, RunningTask};
use shared::api::public::PublicJob;
use shared::ids::JobId;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct NowProps {
    /// Running public jobs, which say for whom they are.
    pub(crate) jobs: Option<Rc<Vec<PublicJob>>>,
    /// The job that the page draws already.
    pub(crate) except: Option<JobId>,
}

#[component]
pub(crate) fn Now(NowProps { jobs, except }: &NowProps) -> Html {
    let texts = use_texts();
    let snapshot = use_compute().view.snapshot;
    // Between two tasks nothing runs for a moment. The list stays, so that the settings below it do
    // not move.
    let latest = use_mut_ref(Vec::<RunningTask>::new);
    if !snapshot.running.is_empty() {
        *latest.borrow_mut() = one_per_job(&snapshot.running);
    } else if !matches!(snapshot.phase, Phase::Computing | Phase::Finishing) {
        latest.borrow_mut().clear();
    }

    let mut listed = latest.borrow().clone();
    listed.retain(|task| Some(task.job_id) != *except);
    if listed.is_empty() {
        return Html::default();
    }

    let public = jobs.as_deref().map_or_default(Vec::as_slice);
    let entry = |task: &RunningTask| {
        let job = public.iter().find(|job| job.job_id == task.job_id);
        entry(&texts, task, job)
    };
    html! {
        <ul class="now-list" role="list" aria-label={texts.say("home-now")}>
            { listed.iter().map(entry).collect::<Html>() }
        </ul>
    }
}

/// The first task of each job.
fn one_per_job(running: &[RunningTask]) -> Vec<RunningTask> {
    let mut found: Vec<RunningTask> = Vec::new();
    for task in running {
        if found.iter().all(|other| other.job_id != task.job_id) {
            found.push(task.clone());
        }
    }
    found
}

fn entry(texts: &Texts, task: &RunningTask, job: Option<&PublicJob>) -> Html {
    let id = task.job_id;
    let title = title(texts, &task.title, &task.program, id);
    let by = job.map_or_default(|job| job.by.as_str());
    html! {
        <li>
            <img src={browser::art(&task.program)} alt="" loading="lazy" />
            <div>
                <p><strong><PageLink to={Route::Job { id }}>{ title }</PageLink></strong></p>
                if !by.is_empty() {
                    <p class="note">{ texts.say_with("home-for", [("by", by.into())]) }</p>
                }
                if let Some(job) = job {
                    <p class="note clipped">{ &job.purpose }</p>
                } else {
                    <p class="note">{ program_name(texts, &task.program) }</p>
                }
            </div>
        </li>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::{Digest, UnixMs};

    #[test]
    fn a_job_is_listed_once_however_many_of_its_tasks_run() {
        let task = |job: u8, task: u32| RunningTask {
            program: "primes@1.0.0".to_owned(),
            title: String::new(),
            job_id: JobId([job; 32]),
            task,
            module_sha256: Digest([0; 32]),
            since_ms: UnixMs(0),
        };
        let listed = one_per_job(&[task(1, 5), task(2, 0), task(1, 6)]);
        assert_eq!(listed, [task(1, 5), task(2, 0)]);
    }
}
