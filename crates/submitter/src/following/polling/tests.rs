//! When a job is asked for, and what is read of it.

use super::*;
use crate::scripted::results::view;
use crate::scripted::{Scripted, ScriptedAnswer};
use futures_util::FutureExt as _;
use serde_json::json;

const JOB: JobId = JobId([0x11; 32]);

fn progress(state: &str, reruns: u32) -> JobProgress {
    let tasks = json!({
        "waiting": 0, "running": 0, "voted": 0, "accepted": 0, "stored": 3, "failed": 0,
    });
    let job = json!({
        "job_id": JOB, "title": "", "by": "", "purpose": "",
        "program": "mandelbrot@1.0.0", "shown": "progress", "state": state, "tasks": tasks,
        "task_count": 3, "helpers": 2, "created_at_ms": 1,
    });
    let progress = json!({
        "job": job, "reruns": reruns, "squares": "+++", "tasks_per_square": 1, "helpers": [],
    });
    serde_json::from_value(progress).unwrap()
}

const fn ms(ms: u64) -> Duration {
    Duration::from_millis(ms)
}

#[test]
fn the_job_is_read_again_only_when_it_has_changed() {
    let mut polling = Polling::new(JOB, true);
    assert!(polling.is_outdated());
    assert!(polling.take(ms(0), Some(progress("running", 0))));
    polling.set_read();
    assert!(!polling.take(ms(2_000), Some(progress("running", 0))));
    assert!(!polling.is_outdated());
    for changed in [progress("complete", 0), progress("running", 1)] {
        assert!(polling.take(ms(4_000), Some(changed)));
        assert!(polling.is_outdated());
    }
}

#[test]
fn nothing_is_asked_or_read_while_a_feed_brings_the_progress() {
    let mut polling = Polling::new(JOB, true);
    let running = view(JobState::Running, 0);
    assert!(polling.receive(ms(0), progress("running", 0), &running));
    assert!(!polling.is_outdated());
    assert!(!polling.is_due(ms(2_999), false));
    assert!(polling.is_due(ms(3_000), false), "the feed is silent");

    // The job has ended while the update was being made.
    assert!(polling.receive(ms(2_000), progress("complete", 0), &running));
    assert!(polling.is_outdated());
}

#[test]
fn a_server_without_progress_is_asked_for_the_job_each_time() {
    let mut polling = Polling::new(JOB, true);
    assert!(!polling.take(ms(0), None));
    polling.set_read();
    assert!(polling.is_outdated());
    assert!(!polling.is_available);
    assert_eq!(polling.pause(ms(100), false, false), Some(ms(1_900)));
    assert_eq!(polling.pause(ms(100), false, true), None);
}

#[test]
fn after_a_silence_the_page_hears_that_the_server_answers_again() {
    let mut polling = Polling::new(JOB, true);
    assert!(polling.take(ms(0), Some(progress("running", 0))));
    assert!(!polling.take(ms(2_000), Some(progress("running", 0))));
    polling.set_lost();
    assert!(polling.take(ms(4_000), Some(progress("running", 0))));
    assert!(!polling.take(ms(6_000), Some(progress("running", 0))));
}

#[test]
fn a_hidden_page_asks_less_often() {
    let mut polling = Polling::new(JOB, true);
    assert!(polling.is_due(ms(0), true));
    polling.take(ms(0), Some(progress("running", 0)));
    assert!(polling.is_due(ms(2_000), false));
    assert!(!polling.is_due(ms(2_000), true));
    assert_eq!(polling.pause(ms(2_000), true, false), Some(ms(8_000)));
}

#[test]
fn after_the_end_it_asks_until_the_answer_is_newer_and_then_each_minute_while_visible() {
    let mut polling = Polling::new(JOB, true);
    polling.take(ms(0), Some(progress("running", 0)));
    let pause = polling.pause(ms(500), false, true);
    assert!(pause.is_some(), "an old answer");
    polling.take(ms(2_000), Some(progress("complete", 0)));
    let pause = polling.pause(ms(2_100), false, true);
    assert_eq!(pause, Some(ms(1_900)));
    polling.take(ms(4_000), Some(progress("complete", 0)));
    assert_eq!(polling.pause(ms(4_100), false, true), Some(ms(59_900)));
    assert_eq!(polling.pause(ms(4_100), true, true), None);
    assert!(polling.pause(ms(4_200), false, false).is_some(), "a rerun");
}

#[test]
fn a_shown_picture_has_outputs_and_no_result() {
    let mut polling = Polling::new(JOB, true);
    assert!(!polling.shows_outputs());
    let mut progress = progress("running", 0);
    polling.take(ms(0), Some(progress.clone()));
    assert!(!polling.shows_outputs());
    progress.job.shown = Shown::Picture;
    polling.take(ms(0), Some(progress));
    assert!(polling.shows_outputs() && !polling.shows_result());
}

#[test]
fn of_a_job_that_only_shows_its_progress_nothing_else_is_read() {
    let asking = async {
        let transport = Scripted::new([
            ScriptedAnswer::json(&progress("running", 0)),
            ScriptedAnswer::refused(ProblemCode::NotFound),
            ScriptedAnswer::refused(ProblemCode::NotFound),
            ScriptedAnswer::refused(ProblemCode::NotFound),
        ]);
        let client = Client::open(transport).await.unwrap();
        let mut polling = Polling::new(JOB, true);
        assert!(polling.ask(&client).await.unwrap());
        assert_eq!(polling.read(&client, false).await.unwrap(), None);
        // Somebody with a key may be its submitter.
        assert_eq!(polling.read(&client, true).await.unwrap(), None);
        // The answer to a change needs no question.
        polling.restart(Some(progress("cancelled", 0)));
        assert!(polling.ask(&client).await.unwrap());
        // Now it is hidden. Then there is nothing to see, and that is an error.
        assert!(!polling.ask(&client).await.unwrap());
        let hidden = polling.read(&client, true).await.unwrap_err();
        assert_eq!(hidden.code(), Some(ProblemCode::NotFound));
        client.transport().asked.take()
    };
    let asked = asking.now_or_never().expect("the script answers at once");
    let (job, progress) = (
        format!("GET jobs/{JOB}"),
        format!("GET jobs/{JOB}/progress"),
    );
    assert_eq!(asked, ["GET status", &progress, &job, &progress, &job]);
}
