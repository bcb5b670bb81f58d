//! The jobs of all submitters.

use super::action::{Action, Field, notice, use_admin};
use super::deletion::delete;
use super::list::{section, two_lines, use_list, use_read};
use crate::api;
use crate::components::compute::helped::{program_name, title};
use crate::components::headline::{headline, verdict_line};
use crate::components::job::details::arguments;
use crate::components::short::short;
use crate::components::tabs::Tabs;
use crate::components::waiting::waiting_sentence;
use crate::pages::jobs::search::SearchField;
use crate::polling::use_polled_every;
use crate::route::Route;
use crate::texts::{Texts, use_texts};
use serde::de::IgnoredAny;
use shared::api::deletions::Target;
use shared::api::jobs::{CancelJob, Headline, Hold, JobView, PauseJob, WaitingReason};
use shared::api::keys::ApprovedKey;
use shared::api::public::{Hide, PublicJob};
use shared::api::routes::{self, Request};
use shared::api::{MAX_PAGE_SIZE, Page};
use std::rc::Rc;
use yew::prelude::*;
use yew_router::Routable as _;

/// Time between two requests for the names of owners, ms.
const OWNERS_MS: u32 = 30_000;

#[component]
pub(super) fn Jobs() -> Html {
    let (texts, admin) = (use_texts(), use_admin());
    let chosen = use_state(|| "all".to_owned());
    let wanted = use_state(String::new);
    let search = wanted.setter();
    let on_search = use_callback((), move |text, ()| search.set(text));
    let state = (*chosen != "all").then_some("running");
    let list = use_list(routes::jobs().state(state).search(wanted.as_str()));
    let owners = use_owners();
    let columns = [
        texts.say("admin-job"),
        texts.say("admin-owner"),
        texts.say("admin-state"),
        texts.say("admin-progress"),
        texts.say("admin-actions"),
    ];
    let table = list.table("jobs", &columns, texts.say("admin-no-jobs"), |job| {
        let state =
            Headline::of(job.state, job.tasks.failed, job.task_count).with_reason(job.waiting);
        let why = match (job.deleted_at_ms, &job.waiting) {
            (Some(_), _) => texts.say("admin-deleted"),
            (None, Some(reason)) => waiting_sentence(&texts, reason),
            (None, None) => String::new(),
        };
        let owner = owners.name(&texts, job);
        let actions = actions(&texts, job, &owner);
        let cells = vec![
            about(
                &texts,
                job,
                owners.public.iter().any(|one| one.job_id == job.job_id),
            ),
            two_lines(owner, texts.time(job.created_at_ms)),
            two_lines(
                html! { <>{ headline(&texts, state) }{ verdict_line(&texts, &job.verdict()) }</> },
                why,
            ),
            progress(&texts, job).into(),
            admin.buttons(actions),
        ];
        (job.job_id.to_string(), cells)
    });
    let setter = chosen.setter();
    let tabs = vec![
        ("all", texts.say("admin-all").into()),
        ("running", texts.say("common-job-running").into()),
    ];
    let content = html! {
        <>
            <Tabs name="state" label={texts.say("admin-state")} {tabs} chosen={(*chosen).clone()} on_choose={move |state| setter.set(state)} />
            <SearchField id="find-job" label={texts.say("admin-find-job")} value={(*wanted).clone()} {on_search} />
            { table }
        </>
    };
    section("jobs-heading", texts.say("admin-jobs"), content)
}

/// The title, which unfolds what the list of jobs tells. The job's data is never requested. Links
/// open another tab, because leaving this page forgets the token.
fn about(texts: &Texts, job: &JobView, is_public: bool) -> Html {
    let id = job.job_id;
    let link = |href: String, words: String| html! { <p><a {href} target="_blank" rel="noopener">{ words }</a></p> };
    html! {
        <details>
            <summary>{ title(texts, job.latest_title(), &job.program, id) }{ " " }<small>{ program_name(texts, &job.program) }</small></summary>
            <div class="tight note">
                if !job.args.is_empty() { <p><code>{ arguments(&job.args) }</code></p> }
                <p>{ texts.say_with("admin-job-settings", [("trust", job.trust.into()), ("seconds", job.limits.wall_ms.div_ceil(1000).into())]) }</p>
                <p>{ texts.say_with("job-deadline", [("time", texts.time(job.deadline_ms).into())]) }</p>
                { link(format!("{}?find={id}", Route::Ledger.to_path()), texts.say("job-other-key-ledger")) }
                if is_public {
                    { link(Route::Job { id }.to_path(), texts.say("admin-job-page")) }
                }
            </div>
        </details>
    }
}

/// What is known of the people behind keys. Empty until the server has answered.
struct Owners {
    noted: Option<Rc<Page<ApprovedKey>>>,
    /// The newest public jobs, in which owners name themselves.
    public: Rc<Vec<PublicJob>>,
}

#[hook]
fn use_owners() -> Owners {
    let noted = use_read(
        routes::keys().noted(true).page_size(MAX_PAGE_SIZE),
        OWNERS_MS,
    );
    let public = use_polled_every(OWNERS_MS, (), async |()| {
        let page = api::json(&routes::public_jobs().page_size(100)).await;
        Some(Rc::new(page.ok()?.items))
    });
    Owners {
        noted: noted.and_then(Result::ok),
        public: public.unwrap_or_default(),
    }
}

impl Owners {
    /// The note with which the job's key was approved, or else the name that the job shows in
    /// public. The key always follows, because anybody can choose any name.
    fn name(&self, texts: &Texts, job: &JobView) -> String {
        let key = short(&job.submitter_key.to_string());
        let mut noted = self.noted.iter().flat_map(|page| &page.items);
        let noted = noted.find(|one| one.key == job.submitter_key);
        let mut public = self.public.iter();
        let claimed = public.find(|one| one.job_id == job.job_id && !one.by.is_empty());
        match (noted, claimed) {
            (Some(one), _) => texts.say_with(
                "admin-owner-noted",
                [("note", one.note.as_str().into()), ("key", key.into())],
            ),
            (None, Some(one)) => texts.say_with(
                "admin-owner-claimed",
                [("by", one.by.as_str().into()), ("key", key.into())],
            ),
            (None, None) => key,
        }
    }
}

fn progress(texts: &Texts, job: &JobView) -> String {
    texts.say_with(
        "admin-tasks-done",
        [
            ("done", job.tasks.stored.into()),
            ("count", job.task_count.into()),
        ],
    )
}

fn actions(texts: &Texts, job: &JobView, owner: &str) -> [Option<Action>; 4] {
    let id = job.job_id;
    let subject = || title(texts, job.latest_title(), &job.program, id);
    let facts = texts.say_with(
        "admin-job-facts",
        [
            ("owner", owner.into()),
            ("progress", progress(texts, job).into()),
        ],
    );
    let is_paused = matches!(
        job.waiting,
        Some(WaitingReason::AllBusy {
            held: Some(Hold::Paused | Hold::PausedByAdmin),
            ..
        })
    );
    let (name, verb) = if is_paused {
        ("resume", texts.say("admin-resume"))
    } else {
        ("pause", texts.say("admin-pause"))
    };
    let request = routes::pause_job(id, &PauseJob { paused: !is_paused });
    let pause = Action::new(name, verb, request);
    let stop = Action::new(
        "stop",
        texts.say("admin-stop"),
        routes::cancel_job(id, &CancelJob { cancel: None }),
    )
    .destroys(
        subject(),
        format!("{facts} {}", texts.say("admin-stop-effect")),
    );
    let hide = hide(
        texts,
        move |body| routes::hide_job(id, body),
        subject(),
        texts.say("admin-hide-job-effect"),
    );
    let delete = delete(
        texts,
        &Target::Job(id),
        subject(),
        &format!("{facts} {}", texts.say("admin-delete-job-effect")),
    );
    let (runs, exists) = (!job.state.has_ended(), job.deleted_at_ms.is_none());
    [
        runs.then_some(pause),
        runs.then_some(stop),
        exists.then_some(hide),
        exists.then_some(delete),
    ]
}

/// Hides the words of a stranger, or shows them again.
pub(super) fn hide<A>(
    texts: &Texts,
    route: impl Fn(&Hide) -> Request<A> + 'static,
    subject: String,
    effect: String,
) -> Action {
    let fields = [Field::Check(texts.say("admin-hidden"), true)];
    Action::with_fields(
        "hide",
        texts.say("admin-hide"),
        fields,
        move |_, [value]| {
            let hidden = !value.is_empty();
            Ok(route(&Hide { hidden }))
        },
    )
    .asks(subject, effect)
    .reports_choice(|texts, values, _: IgnoredAny| {
        if values.iter().all(String::is_empty) {
            notice(&texts.say("admin-now-shown"))
        } else {
            notice(&texts.say("admin-now-hidden"))
        }
    })
}
