//! A scripted coordinator that says how far a job is.

use super::*;
use crate::scripted::results::{collection, take, view};
use crate::scripted::{Scripted, ScriptedAnswer, at_once};
use shared::api::events::JobEvent;
use shared::api::jobs::{JobState, TaskCounts, WaitingReason};
use shared::api::problem::ProblemCode;

async fn client(answers: impl IntoIterator<Item = ScriptedAnswer>) -> Client<Scripted> {
    Client::open(Scripted::new(answers)).await.unwrap()
}

#[test]
fn a_job_is_read_when_its_events_show_a_change_and_also_without_events() {
    let event = JobEvent::JobState {
        state: JobState::Running,
        tasks: TaskCounts::default(),
        reason: None,
        program_withdrawn: None,
        program_newer: None,
    };
    let event = serde_json::to_string(&event).unwrap();
    let (running, complete) = (view(JobState::Running, 1), view(JobState::Complete, 3));
    at_once(async {
        let answers = [
            ScriptedAnswer::json(&running),
            ScriptedAnswer::ok([format!("data: {event}\n\n")]),
            // The stream has ended, and cannot be opened again.
            ScriptedAnswer::refused(ProblemCode::NotFound),
            ScriptedAnswer::json(&running),
            ScriptedAnswer::refused(ProblemCode::NotFound),
            ScriptedAnswer::json(&complete),
        ];
        let client = client(answers).await;
        let mut waiting = Waiting::new(&client, running.job_id);
        for expected in [&running, &running, &complete] {
            assert_eq!(waiting.next().await.unwrap(), *expected);
        }
    });
}

#[test]
fn results_are_fetched_when_enough_are_new_or_the_job_has_ended() {
    at_once(async {
        let mut collection = collection();
        let id = collection.job().id();
        let mut jobs = FollowedJobs::new(view(JobState::Running, 1));
        let most = |tasks: u32| tasks - 1;
        assert!(jobs.worth_fetching(&collection, most).is_empty());
        jobs.update(view(JobState::Running, 2));
        assert_eq!(jobs.worth_fetching(&collection, most), [id]);
        take(&mut collection, &[(0, 0, 5), (1, 0, 6)]).await;
        assert!(jobs.worth_fetching(&collection, most).is_empty());
        jobs.update(view(JobState::Complete, 3));
        assert_eq!(jobs.worth_fetching(&collection, most), [id]);
        assert!(jobs.has_ended());
    });
}

#[test]
fn the_last_results_of_a_job_that_stands_still_are_fetched() {
    let collection = collection();
    let fetched = |reason| {
        let jobs = FollowedJobs::new(JobView {
            waiting: Some(reason),
            ..view(JobState::Running, 1)
        });
        jobs.worth_fetching(&collection, |tasks| tasks)
    };
    assert!(fetched(WaitingReason::BUSY).is_empty());
    let (eligible, needed) = (0, 2);
    let alone = WaitingReason::TooFewVolunteers {
        eligible,
        needed,
        lacking: None,
        timed_out: false,
        policy: None,
        has_lone_votes: false,
    };
    assert_eq!(fetched(alone), [collection.job().id()]);
}

#[test]
fn a_subset_job_is_asked_for_until_it_has_ended() {
    let subset = |state| JobView {
        job_id: JobId([7; 32]),
        ..view(state, 0)
    };
    at_once(async {
        let client = client([ScriptedAnswer::json(&subset(JobState::Complete))]).await;
        let mut collection = collection();
        let mut jobs = FollowedJobs::new(view(JobState::Complete, 3));
        jobs.update(subset(JobState::Running));
        assert!(!jobs.has_ended());
        for _ in 0..2 {
            let updating = jobs.update_subsets(&client, &mut collection);
            assert!(!updating.await.unwrap(), "it is known");
        }
        assert!(jobs.has_ended());
        assert_eq!(client.transport().asked.borrow().len(), 2);
    });
}
