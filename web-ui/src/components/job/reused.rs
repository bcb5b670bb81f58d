//! How many results a job has taken from earlier jobs, and why the other tasks were computed.

use super::known::JobUpdateProps;
use crate::texts::{Texts, use_texts};
use shared::api::jobs::{Computed, ReuseView};
use shared::job::NotReused;
use yew::prelude::*;

/// Shows nothing for a job whose input is all new.
#[component]
pub(super) fn Reused(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    let view = &update.view;
    let Some(reuse) = view.reuse.as_ref().filter(|reuse| tells_something(reuse)) else {
        return Html::default();
    };
    let taken = texts.say_with(
        "job-reuse",
        [
            ("taken", reuse.taken.into()),
            ("count", view.task_count.into()),
        ],
    );
    let line = |group: &Computed| {
        let why = reason(&texts, group.because);
        let words = texts.say_with(
            "job-reuse-group",
            [("count", group.tasks.into()), ("why", why.into())],
        );
        html! { <li>{ words }</li> }
    };
    html! {
        <div id="reused">
            if reuse.taken > 0 {
                <p>{ taken }</p>
            }
            if !reuse.computed.is_empty() {
                <details>
                    <summary>{ texts.say("job-reuse-why") }</summary>
                    <ul class="tight">{ for reuse.computed.iter().map(line) }</ul>
                </details>
            }
        </div>
    }
}

/// Whether results were taken, or could have been if the jobs were more alike.
fn tells_something(reuse: &ReuseView) -> bool {
    let is_told = |group: &Computed| group.because != NotReused::NewInput;
    reuse.taken > 0 || reuse.computed.iter().any(is_told)
}

fn reason(texts: &Texts, why: NotReused) -> String {
    match why {
        NotReused::NewInput => texts.say("job-reuse-new-input"),
        NotReused::NotShared => texts.say("job-reuse-not-shared"),
        NotReused::Program => texts.say("job-reuse-program"),
        NotReused::Args => texts.say("job-reuse-args"),
        NotReused::CommonFile => texts.say("job-reuse-common-file"),
        NotReused::Seed => texts.say("job-reuse-seed"),
        NotReused::Memory => texts.say("job-reuse-memory"),
        NotReused::Policy => texts.say("job-reuse-policy"),
        NotReused::Referee => texts.say("job-reuse-referee"),
        NotReused::Trust => texts.say("job-reuse-trust"),
        NotReused::Fuel => texts.say("job-reuse-fuel"),
        NotReused::Output => texts.say("job-reuse-output"),
        NotReused::Failed => texts.say("job-reuse-failed"),
        NotReused::Void => texts.say("job-reuse-void"),
        NotReused::OutputDeleted => texts.say("job-reuse-output-deleted"),
        NotReused::Audited => texts.say("job-reuse-audited"),
        NotReused::Unknown => texts.say("common-unknown"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_first_job_over_its_data_says_nothing_of_earlier_ones() {
        let told = |why: &[Option<NotReused>]| {
            let reuse = ReuseView::count(why.iter().copied());
            tells_something(&reuse)
        };
        assert!(!told(&[Some(NotReused::NewInput); 3]));
        assert!(told(&[Some(NotReused::NewInput), None]));
        assert!(told(&[Some(NotReused::Args)]));
    }
}
