//! A result that is in doubt or wrong: why, and what can be done about it.

use super::compute_here::ComputeHere;
use super::known::JobUpdateProps;
use super::verdict::{explanation, renewal};
use crate::components::error::ErrorBox;
use crate::components::headline::verdict_headline;
use crate::components::ledger::joined;
use crate::submitter::use_action;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::job::Rerun;
use page_protocol::submit::{JobReader, JobUpdate};
use shared::api::doubts::Obstacle;
use shared::api::verdict::Remedy;
use yew::prelude::*;

/// Shows nothing unless something speaks against the result.
#[component]
pub(crate) fn DoubtNotice(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    let (verdict, repair) = (&update.verdict, &update.repair);
    let Some(remedy) = verdict.remedy else {
        return Html::default();
    };
    let tasks: Vec<_> = repair.differing.iter().map(u32::to_string).collect();
    let evidence = &verdict.evidence;
    let input = evidence
        .input
        .as_ref()
        .filter(|_| remedy == Remedy::RenewInput);
    let has_tasks = evidence.in_doubt > 0 || evidence.void > 0;
    // This page computes with the job's own program, which has failed on the tasks of a correction.
    let is_of_correction = update
        .corrections
        .iter()
        .any(|one| one.verdict.is_doubted());
    let is_rerunning = update.subsets.iter().any(|job| !job.state.has_ended());
    let may_rerun = update.reader == JobReader::Owner && update.view.parent.is_none();
    html! {
        <section class="problem" id="doubt" aria-labelledby="doubt-heading">
            <div role="status"><h2 id="doubt-heading">{ verdict_headline(&texts, verdict) }</h2></div>
            <p>{ explanation(&texts, verdict) }</p>
            if !tasks.is_empty() {
                <p>{ texts.say_with("job-doubt-differs", [("tasks", joined(&texts, &tasks).into())]) }</p>
            }
            if repair.is_unsaved {
                <p id="not-saved">{ texts.say("job-doubt-not-saved") }</p>
            }
            if let Some(error) = &repair.appeal_error {
                <p>{ texts.say("job-doubt-appeal-failed") }</p>
                <ErrorBox error={error.clone()} is_final=true />
            }
            if let Some(input) = input {
                { renewal(&texts, input) }
            } else if remedy == Remedy::Rerun && is_rerunning {
                <p id="repair">{ texts.say("job-doubt-repairing") }</p>
            } else {
                <p id="repair">{ repair_words(&texts, update) }</p>
                if remedy == Remedy::Rerun && may_rerun && evidence.in_doubt > 0 {
                    <RerunButton key={update.subsets.len()} />
                }
            }
            <ComputeHere update={update.clone()} is_needed={has_tasks && input.is_none() && !is_of_correction} />
        </section>
    }
}

/// What happens next, or why nothing does.
fn repair_words(texts: &Texts, update: &JobUpdate) -> String {
    let (evidence, repair) = (&update.verdict.evidence, &update.repair);
    let why = match evidence.obstacle {
        _ if evidence.is_miscompiled => return texts.say("job-doubt-no-compile"),
        None if repair.may_change || evidence.void > 0 => return texts.say("job-doubt-repairing"),
        None if repair.differing.is_empty() => return String::new(),
        None if update.reader != JobReader::Owner => return texts.say("job-doubt-tell-owner"),
        None if repair.is_overruled => return texts.say("job-doubt-upheld"),
        None => return String::new(),
        Some(Obstacle::NoVolunteers) => return texts.say("job-doubt-no-volunteers"),
        Some(Obstacle::Held) => return texts.say("job-doubt-held"),
        Some(Obstacle::InputsDeleted) => texts.say("job-doubt-inputs"),
        Some(Obstacle::GrantRevoked) => texts.say("job-doubt-grant"),
        Some(Obstacle::ProgramWithdrawn) => texts.say("job-doubt-program"),
        Some(Obstacle::JobStopped) => texts.say("job-doubt-stopped"),
        Some(Obstacle::JobEnded) => texts.say("job-doubt-ended"),
        Some(Obstacle::AppealLimit) => texts.say("job-doubt-appeal-limit"),
        Some(Obstacle::RefereeOff) => texts.say("job-doubt-referee-off"),
        Some(Obstacle::RefereeUnable) => texts.say("job-doubt-referee-unable"),
        Some(Obstacle::VolunteersUnable) => texts.say("job-doubt-volunteers-unable"),
        Some(Obstacle::Other) => texts.say("job-doubt-other"),
    };
    texts.say_with("job-doubt-no-repair", [("why", why.into())])
}

#[component]
fn RerunButton() -> Html {
    let texts = use_texts();
    let action = use_action();
    // It stays disabled until the page shows the new job.
    let is_posting = action.is_running() || action.is_done();
    let onclick = action.on_click(Rerun::InDoubt);
    html! {
        <>
            <button type="button" id="rerun-in-doubt" disabled={is_posting} {onclick}>{ texts.say("job-doubt-rerun") }</button>
            if let Some(error) = action.error() {
                <ErrorBox {error} is_final=true />
            }
        </>
    }
}
