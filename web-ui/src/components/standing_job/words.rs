//! Standing jobs in words.

use crate::components::error::english_details;
use crate::components::headline::state_word;
use crate::components::icon::{IconName, state_mark};
use crate::components::submit::hints::with_hints;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::Texts;
use shared::api::standing_jobs::{
    RunView, StandingJobEnd, StandingJobProblem, StandingJobState, StandingJobStatus,
    StandingJobView,
};
use yew::prelude::*;

/// State of a standing job, with its symbol.
pub(crate) fn standing_state(texts: &Texts, standing: &StandingJobStatus) -> Html {
    let (icon, words) = match (standing.state, standing.end) {
        (StandingJobState::Recording, _) => (IconName::Waiting, texts.say("standing-recording")),
        (StandingJobState::Waiting, _) => (IconName::Waiting, texts.say("standing-waiting")),
        (StandingJobState::Running, _) => (IconName::Doing, texts.say("standing-running")),
        (StandingJobState::Blocked, _) => (IconName::Failed, texts.say("standing-blocked")),
        (StandingJobState::Ended, Some(StandingJobEnd::Runs)) => {
            (IconName::Done, texts.say("standing-end-runs"))
        }
        (StandingJobState::Ended, Some(StandingJobEnd::Until)) => {
            (IconName::Done, texts.say("standing-end-until"))
        }
        (StandingJobState::Ended, Some(StandingJobEnd::Cancelled)) => {
            (IconName::Waiting, texts.say("standing-end-cancelled"))
        }
        (StandingJobState::Ended, Some(StandingJobEnd::Stopped)) => {
            (IconName::Waiting, texts.say("standing-end-stopped"))
        }
        (StandingJobState::Ended, None | Some(StandingJobEnd::Unknown)) => {
            (IconName::Waiting, texts.say("standing-ended"))
        }
        (StandingJobState::Unknown, _) => (IconName::Waiting, texts.say("common-unknown")),
    };
    state_mark(icon, &words)
}

/// Why a standing job does not run, or does not publish.
pub(crate) fn standing_problem(texts: &Texts, problem: &StandingJobProblem) -> Html {
    let (words, details) = match problem {
        StandingJobProblem::TooManyTasks { found, most } => {
            let words = texts.say_with(
                "standing-many-tasks",
                [("found", (*found).into()), ("most", (*most).into())],
            );
            (words, "")
        }
        StandingJobProblem::ProgramWithdrawn => (texts.say("standing-withdrawn"), ""),
        StandingJobProblem::NoVersion => (texts.say("standing-no-version"), ""),
        StandingJobProblem::MayNotRead => (texts.say("standing-may-not-read"), ""),
        StandingJobProblem::Submitter { detail } => {
            (texts.say("standing-refused"), detail.as_str())
        }
        StandingJobProblem::Failed { tasks } => (
            texts.say_with("standing-failed", [("count", (*tasks).into())]),
            "",
        ),
        StandingJobProblem::RunUnfinished => (texts.say("standing-run-unfinished"), ""),
        StandingJobProblem::NoOutputs => (texts.say("standing-no-outputs"), ""),
        StandingJobProblem::NotPublished { detail } => {
            (texts.say("standing-not-published"), detail.as_str())
        }
        StandingJobProblem::Unknown => (texts.say("waiting-unknown"), ""),
    };
    html! {
        <div class="tight">
            <p>{ state_mark(IconName::Failed, &words) }</p>
            { english_details(texts, &with_hints(texts, details)) }
        </div>
    }
}

/// How often it has run, and how often it may.
pub(crate) fn standing_runs(texts: &Texts, standing: &StandingJobView) -> String {
    texts.say_with(
        "standing-runs-so-far",
        [
            ("runs", standing.runs.into()),
            ("most", standing.most_runs.into()),
        ],
    )
}

/// The newest run of a standing job. Only its submitter gets a link to it.
pub(crate) fn newest_run(texts: &Texts, run: &RunView, has_link: bool) -> Html {
    let version = texts.say_with("standing-run", [("version", run.version.into())]);
    let taken = texts.say_with(
        "job-reuse",
        [
            ("taken", run.taken.into()),
            ("count", run.task_count.into()),
        ],
    );
    html! {
        <p class="note">
            if has_link {
                <PageLink to={Route::Job { id: run.job_id }}>{ version }</PageLink>
            } else {
                { version }
            }
            { " · " }{ state_word(texts, run.state) }{ " · " }{ taken }
        </p>
    }
}
