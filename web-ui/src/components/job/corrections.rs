//! The corrections of a job, whose outputs are part of its result, or the job that it corrects.

use super::known::JobUpdateProps;
use crate::components::headline::verdict_line;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::submit::CorrectionUpdate;
use yew::prelude::*;

/// Shows nothing for other jobs, and to everybody but the submitter.
#[component]
pub(crate) fn Corrections(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    if let Some(id) = update.view.corrects {
        return html! {
            <p id="corrects">
                { texts.say("correction-of") }{ " " }
                <PageLink to={Route::Job { id }}>{ texts.say("correction-open-original") }</PageLink>
            </p>
        };
    }
    if update.corrections.is_empty() {
        return Html::default();
    }

    let program = update.view.program.as_str();
    html! {
        <section class="stack" id="corrections" aria-labelledby="corrections-heading">
            <h2 id="corrections-heading">{ texts.say("correction-heading") }</h2>
            <p>{ texts.say_with("correction-about", [("program", program.into())]) }</p>
            <ul class="tight">{ for update.corrections.iter().map(|one| line(&texts, one)) }</ul>
        </section>
    }
}

fn line(texts: &Texts, correction: &CorrectionUpdate) -> Html {
    let id = correction.job_id;
    let state = match correction.tasks {
        0 if correction.is_pending => texts.say("correction-pending"),
        0 => texts.say("correction-none"),
        count => texts.say_with("correction-outputs", [("count", count.into())]),
    };
    html! {
        <li key={id.to_string()}>
            <PageLink to={Route::Job { id }}>{ correction.program.clone() }</PageLink>
            { " · " }{ state }{ verdict_line(texts, &correction.verdict) }
        </li>
    }
}
