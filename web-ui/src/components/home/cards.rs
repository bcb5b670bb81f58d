//! Cards of public jobs, except the job that the home page draws.

use crate::browser;
use crate::components::headline::{headline, verdict_mark};
use crate::components::segments::Progress;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use shared::api::jobs::{Headline, JobState};
use shared::api::public::PublicJob;
use shared::ids::JobId;
use std::rc::Rc;
use yew::prelude::*;

/// Maximum number of cards. The page of all jobs has the others.
const SHOWN: usize = 6;

#[derive(Properties, PartialEq)]
pub(crate) struct JobCardsProps {
    pub(crate) title: AttrValue,
    pub(crate) jobs: Rc<Vec<PublicJob>>,
    /// The job that the page draws already.
    pub(crate) except: Option<JobId>,
}

/// Shows nothing if there is no other job.
#[component]
pub(crate) fn JobCards(props: &JobCardsProps) -> Html {
    let JobCardsProps {
        title,
        jobs,
        except,
    } = props;
    let texts = use_texts();
    let others = jobs.iter().filter(|job| Some(job.job_id) != *except);
    let others: Vec<&PublicJob> = others.take(SHOWN).collect();
    if others.is_empty() {
        return Html::default();
    }
    html! {
        <section class="stack" aria-labelledby="other-jobs">
            <div class="ends">
                <h2 id="other-jobs">{ title }</h2>
                <PageLink to={Route::Jobs}>{ texts.say("home-all-jobs") }</PageLink>
            </div>
            <ul class="cards" role="list">{ others.into_iter().map(|job| card(&texts, job)).collect::<Html>() }</ul>
        </section>
    }
}

pub(crate) fn card(texts: &Texts, job: &PublicJob) -> Html {
    let id = job.job_id;
    let done = u64::from(job.tasks.stored) * 100 / u64::from(job.task_count.max(1));
    let progress = texts.say_with("home-percent", [("percent", done.into())]);
    let state = Headline::of(job.state, job.tasks.failed, job.task_count).with_reason(job.waiting);
    let verdict = job.verdict();
    let has_result = job.state == JobState::Complete && job.tasks.stored > 0;
    html! {
        <li key={id.to_string()} class="card">
            <img src={browser::art(&job.program)} alt="" loading="lazy" />
            <div class="card-text">
                <div>
                    <h3><PageLink to={Route::Job { id }} class="whole">{ &job.title }</PageLink></h3>
                    <p class="note">{ &job.by }</p>
                </div>
                <p class="clipped">{ &job.purpose }</p>
                <div class="tight">
                    <Progress tasks={job.tasks} label={progress.clone()} />
                    <p class="ends note">
                        { match state {
                            Headline::Running | Headline::Done => html! { <span>{ progress }</span> },
                            Headline::Waiting | Headline::Paused => html! { <span>{ headline(texts, state) }{ " · " }{ progress }</span> },
                            _ => headline(texts, state),
                        } }
                        <span>{ texts.say_with("home-helpers", [("count", job.helpers.into())]) }</span>
                    </p>
                    if has_result || verdict.is_doubted() {
                        <p>{ verdict_mark(texts, &verdict) }</p>
                    }
                </div>
            </div>
        </li>
    }
}
