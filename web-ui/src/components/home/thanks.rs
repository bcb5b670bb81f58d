//! Says what this browser has contributed to a job, once there is no more to do for it.

use crate::components::compute::helped::{title, use_helped_jobs};
use crate::compute::use_compute;
use crate::public_jobs::PublicFeed;
use crate::texts::use_texts;
use page_protocol::volunteer::{Reason, Snapshot};
use shared::api::jobs::JobState;
use shared::ids::JobId;
use yew::prelude::*;

/// A job, and what is known of its end as a variant of the text.
type Thanked = (JobId, &'static str);

/// The variant for a job that is not known to be complete. Volunteers never learn that of a private
/// job.
const OPEN: &str = "open";

/// The thanks stay until there is another job to thank for, so that the buttons below do not move
/// between two tasks.
#[hook]
pub(super) fn use_thanks(feed: &PublicFeed) -> Html {
    let texts = use_texts();
    let view = use_compute().view;
    let latest = use_mut_ref(|| None::<Thanked>);
    let shown = feed.shown.as_ref().map(|shown| &shown.progress.job);
    let complete = shown.filter(|job| job.state == JobState::Complete);
    let complete = complete.map(|job| (job.job_id, job.picture.map_or("computed", |_| "drawn")));
    let thanked = choose(latest.take(), &view.snapshot, complete);
    *latest.borrow_mut() = thanked;
    let jobs = use_helped_jobs(thanked);
    let Some((id, kind)) = thanked else {
        return Html::default();
    };
    let Some(job) = jobs.iter().find(|job| job.job_id == id) else {
        return Html::default();
    };
    let name = title(&texts, &job.title, &job.program, id);
    let words = texts.say_with(
        "home-thanks",
        [
            ("kind", kind.into()),
            ("count", job.results.into()),
            ("title", name.into()),
        ],
    );
    html! { <p id="thanks" class="notice" role="status">{ words }</p> }
}

/// The job to thank for. `complete` is the job that the page draws, if it is complete.
fn choose(
    before: Option<Thanked>,
    snapshot: &Snapshot,
    complete: Option<Thanked>,
) -> Option<Thanked> {
    let helped = &snapshot.helped;
    let complete = complete.filter(|(id, _)| helped.iter().any(|job| job.job_id == *id));
    let known = complete.or(before);
    let is_out_of_work = snapshot.reason == Some(Reason::NoWork);
    match helped.first() {
        Some(last) if is_out_of_work && known.is_none_or(|(id, _)| id != last.job_id) => {
            Some((last.job_id, OPEN))
        }
        _ => known,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use page_protocol::volunteer::HelpedJob;

    #[test]
    fn a_helped_job_gets_thanks_when_it_is_complete_or_the_work_runs_out() {
        let (own, other) = (JobId([1; 32]), JobId([2; 32]));
        let (drawn, open) = (Some((own, "drawn")), Some((own, OPEN)));
        for (before, reason, complete, expected) in [
            (None, Reason::Fetching, None, None),
            (None, Reason::Fetching, Some((other, "drawn")), None),
            (None, Reason::Fetching, drawn, drawn),
            (None, Reason::NoWork, None, open),
            (open, Reason::Fetching, None, open),
            (open, Reason::NoWork, drawn, drawn),
            // The page draws another job by now.
            (drawn, Reason::NoWork, None, drawn),
            (Some((other, "drawn")), Reason::NoWork, None, open),
        ] {
            let snapshot = Snapshot {
                helped: vec![HelpedJob {
                    job_id: own,
                    title: String::new(),
                    program: String::new(),
                    results: 9,
                }],
                ..Snapshot::off(reason)
            };
            assert_eq!(choose(before, &snapshot, complete), expected);
        }
    }
}
