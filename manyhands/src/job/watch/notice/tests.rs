//! Tests of which changes get a notice.

use super::*;
use serde_json::json;
use shared::api::jobs::{JobState, Priority, TaskCounts, WaitingReason};
use shared::api::standing_jobs::StandingJobEnd;
use shared::ids::SubmitterKey;
use shared::job::Limits;

const BEGAN_AT: UnixMs = UnixMs(5_000);
const LONG_MS: u64 = 600;

fn tracker() -> NoticeTracker {
    NoticeTracker::new(BEGAN_AT, LONG_MS)
}

/// A job of three tasks that was posted before the start.
fn job(state: JobState) -> JobView {
    let limits = Limits::default();
    let view = json!({
        "job_id": JobId([0xab; 32]), "submitter_key": SubmitterKey([2; 32]), "title": "Words",
        "program": "wordcount@1.0.0", "state": state, "tasks": TaskCounts::default(),
        "task_count": 3, "trust": 3, "policy": "balanced", "limits": limits, "votes": 0,
        "dissent": 0, "created_at_ms": 1, "deadline_ms": 9_000, "outputs_expired": false,
        "job": "AAAA", "subsets": [], "ended_at_ms": state.has_ended().then_some(BEGAN_AT),
    });
    serde_json::from_value(view).unwrap()
}

fn stalled(stored: u32) -> JobView {
    let mut view = job(JobState::Running);
    view.waiting = Some(WaitingReason::BUSY);
    view.tasks.stored = stored;
    view
}

fn standing(state: StandingJobState, problem: Option<StandingJobProblem>) -> StandingJobView {
    StandingJobView {
        standing_id: StandingJobId([3; 32]),
        submitter_key: SubmitterKey([2; 32]),
        program: "wordcount@1.0.0".into(),
        reads: "logs".into(),
        publishes: None,
        state,
        problem,
        end: (state == StandingJobState::Ended).then_some(StandingJobEnd::Until),
        runs: 0,
        most_runs: 1,
        until_ms: UnixMs(9_000),
        created_at_ms: UnixMs(1),
        priority: Priority::Normal,
        newest_runs: Vec::new(),
        standing: Vec::new(),
        refuses_wrong_input: false,
    }
}

#[test]
fn each_end_of_a_job_gets_one_notice_that_says_how_it_ended() {
    for (state, failed, answers, event) in [
        (JobState::Complete, 0, 0, "done"),
        (JobState::Complete, 2, 2, "done"),
        (JobState::Complete, 1, 0, "failed"),
        (JobState::Complete, 3, 0, "failed"),
        (JobState::Expired, 0, 0, "expired"),
        (JobState::Cancelled, 0, 0, "cancelled"),
        (JobState::Stopped, 0, 0, "stopped"),
    ] {
        let (mut tracker, mut ended) = (tracker(), job(state));
        (ended.tasks.failed, ended.answers) = (failed, answers);
        let notice = tracker.update_job(&ended, 0).unwrap();
        assert_eq!(notice.event, event);
        assert_eq!(notice.failed_tasks, Some(failed - answers));
        assert!(tracker.update_job(&ended, 1).is_none(), "{event}");
    }
}

#[test]
fn a_job_that_ended_before_the_start_gets_a_notice_only_after_it_has_run_again() {
    let (mut tracker, mut ended) = (tracker(), job(JobState::Complete));
    ended.ended_at_ms = Some(UnixMs(BEGAN_AT.0 - 1));
    assert!(tracker.update_job(&ended, 0).is_none());
    assert!(tracker.update_job(&job(JobState::Running), 1).is_none());
    assert_eq!(tracker.open_jobs().count(), 1);
    let notice = tracker.update_job(&ended, 2).unwrap();
    assert_eq!(notice.message, "Job abababab (Words): done");
    assert_eq!(tracker.open_jobs().count(), 0);
}

#[test]
fn a_long_wait_gets_one_notice_until_the_job_makes_progress() {
    let mut tracker = tracker();
    for (now_ms, view, event) in [
        (0, stalled(0), None),
        (500, job(JobState::Running), None),
        (600, stalled(0), None),
        (1_199, stalled(0), None),
        (1_200, stalled(0), Some("waiting")),
        (1_300, job(JobState::Running), None),
        (1_400, stalled(0), None),
        (3_000, stalled(0), None),
        (3_100, stalled(1), None),
        (3_700, stalled(1), Some("waiting")),
    ] {
        let notice = tracker.update_job(&view, now_ms);
        assert_eq!(notice.map(|notice| notice.event), event, "at {now_ms}");
    }
}

#[test]
fn control_characters_from_a_server_do_not_reach_a_notice() {
    let mut ended = job(JobState::Stopped);
    ended.title = "a\0\n".into();
    ended.reason = Some("\x1b[2J".into());
    let notice = tracker().update_job(&ended, 0).unwrap();
    for text in [notice.message, notice.title, notice.reason] {
        assert!(!text.contains(char::is_control), "{text:?}");
    }
}

#[test]
fn a_standing_job_gets_one_notice_for_each_problem_and_for_its_end() {
    use StandingJobState::{Blocked, Ended, Waiting};
    let unreadable = || standing(Blocked, Some(StandingJobProblem::MayNotRead));
    let failed = StandingJobProblem::Failed { tasks: 1 };
    let mut tracker = tracker();
    for (view, event) in [
        (unreadable(), Some("blocked")),
        (unreadable(), None),
        (standing(Waiting, Some(failed)), None),
        (unreadable(), Some("blocked")),
        (standing(Ended, None), Some("ended")),
        (standing(Ended, None), None),
    ] {
        let notice = tracker.update_standing(&view, false);
        assert_eq!(notice.map(|notice| notice.event), event, "{view:?}");
    }
}

#[test]
fn a_standing_job_that_ended_before_the_start_gets_a_notice_only_if_it_is_named() {
    let ended = standing(StandingJobState::Ended, None);
    assert!(tracker().update_standing(&ended, false).is_none());
    let notice = tracker().update_standing(&ended, true).unwrap();
    assert_eq!(notice.reason, "its time is over");
}

#[test]
fn a_finished_job_gets_one_notice_when_its_results_come_into_doubt() {
    let (mut tracker, mut view) = (tracker(), job(JobState::Complete));
    assert_eq!(tracker.update_job(&view, 0).unwrap().in_doubt, Some(0));
    view.doubts = serde_json::from_value(json!({ "results": 2 })).unwrap();
    let notice = tracker.update_job(&view, 1).unwrap();
    assert_eq!((notice.event, notice.in_doubt), ("doubt", Some(2)));
    assert!(notice.message.contains("done. In doubt. 2 results are"));
    assert!(tracker.update_job(&view, 2).is_none());
}

#[test]
fn a_job_that_was_corrected_between_two_polls_gets_another_notice() {
    let (mut tracker, mut view) = (tracker(), job(JobState::Complete));
    assert!(tracker.update_job(&view, 0).is_some());
    view.ended_at_ms = Some(UnixMs(BEGAN_AT.0 + 1));
    assert_eq!(tracker.update_job(&view, 1).unwrap().event, "done");
    assert!(tracker.update_job(&view, 2).is_none());
}
