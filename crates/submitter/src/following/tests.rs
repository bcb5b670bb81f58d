//! A scripted coordinator that says how far a job is.

use super::*;
use crate::scripted::results::{collection, result, take, view};
use crate::scripted::{Scripted, ScriptedAnswer, at_once};
use shared::api::feed::{JobUpdate, Release};
use shared::api::jobs::{JobState, WaitingReason};
use shared::api::problem::ProblemCode;

async fn client(answers: impl IntoIterator<Item = ScriptedAnswer>) -> Client<Scripted> {
    Client::open(Scripted::new(answers)).await.unwrap()
}

#[test]
fn updates_that_arrive_together_are_merged_and_without_a_feed_the_job_is_read() {
    let (running, complete) = (view(JobState::Running, 1), view(JobState::Complete, 3));
    let event = |task| {
        let mut update = JobUpdate::of(view(JobState::Running, task));
        update.results.push(result(task, None));
        format!("data: {}\n\n", serde_json::to_string(&update).unwrap())
    };
    at_once(async {
        let answers = [
            ScriptedAnswer::ok([event(0) + &event(1)]),
            // The stream has ended, and cannot be opened again.
            ScriptedAnswer::refused(ProblemCode::NotFound),
            ScriptedAnswer::json(&complete),
        ];
        let client = client(answers).await;
        let mut feed = Feed::new(&client, running.job_id, Release::BeforeBlock, None);

        let merged = feed.next().await.unwrap();
        assert_eq!(merged.job, running);
        assert_eq!(merged.results, [result(0, None), result(1, None)]);
        assert_eq!(feed.next().await.unwrap(), JobUpdate::of(complete));
    });
}

#[test]
fn an_update_that_has_waited_in_a_buffer_is_not_used() {
    let event = |state, after_ms| {
        let update = JobUpdate {
            after_ms,
            ..JobUpdate::of(view(state, 3))
        };
        format!("data: {}\n\n", serde_json::to_string(&update).unwrap())
    };
    at_once(async {
        let first = [event(JobState::Running, 0), event(JobState::Complete, 50)];
        let second = [event(JobState::Running, 0)];
        let client = client([ScriptedAnswer::ok(first), ScriptedAnswer::ok(second)]).await;
        let id = collection().job().id();
        let mut feed = Feed::new(&client, id, Release::OnLedger, None);
        feed.next().await.unwrap();

        // Meanwhile a repair has begun.
        client.transport().sleep_machine(60_000);
        assert_eq!(feed.next().await.unwrap().job.state, JobState::Running);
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
