//! Streams that end or break, as a scripted coordinator sends them.

use super::*;
use crate::scripted::{Scripted, ScriptedAnswer};
use crate::sources::SourceEvents;
use crate::transport::Header;
use futures_util::FutureExt as _;
use shared::api::jobs::{JobState, TaskCounts};
use shared::api::problem::ProblemCode;
use shared::api::sources::SourceEvent;
use shared::ids::SourceId;
use std::time::Duration;

/// Follows a job whose events come in these streams. Returns the events, and the id after which
/// each stream was asked for.
fn follow(streams: Vec<Vec<String>>) -> (Vec<JobEvent>, Vec<Option<String>>) {
    let transport = Scripted::new(streams.into_iter().map(ScriptedAnswer::ok));
    let following = async {
        let client = Client::open(transport).await.unwrap();
        let mut events = JobEvents::new(&client, JobId([1; 32]));
        let mut all = Vec::new();
        while let Some(batch) = events.next().await.unwrap() {
            all.extend(batch);
        }
        let requests = client.transport().requests.borrow().clone();
        let last_id = |(_, headers): (Caller, Vec<Header>)| {
            let mut headers = headers.into_iter();
            let found = headers.find(|(name, _)| *name == "last-event-id");
            found.map(|(_, id)| id)
        };
        // The first request was for the status.
        (all, requests.into_iter().skip(1).map(last_id).collect())
    };
    let followed = following.now_or_never();
    followed.expect("a scripted answer comes at once")
}

fn state(state: JobState) -> JobEvent {
    JobEvent::JobState {
        state,
        tasks: TaskCounts::default(),
        reason: None,
        program_withdrawn: None,
        program_newer: None,
    }
}

fn piece(events: &[(Option<u64>, JobEvent)]) -> String {
    let lines = events.iter().map(|(id, event)| {
        let id = id.map_or_else(String::new, |id| format!("id: {id}\n"));
        let data = serde_json::to_string(event).unwrap();
        format!("{id}data: {data}\n\n")
    });
    lines.collect()
}

#[test]
fn the_last_event_is_the_state_in_which_the_job_ended() {
    let (running, complete) = (state(JobState::Running), state(JobState::Complete));
    let waiting = JobEvent::JobWaiting { reason: None };
    let past = piece(&[
        (None, complete.clone()),
        (Some(1), running.clone()),
        (Some(2), waiting.clone()),
    ]);
    assert_eq!(follow(vec![vec![past]]).0, std::slice::from_ref(&complete));
    let live = vec![
        piece(&[(None, running.clone())]),
        piece(&[(Some(3), complete.clone()), (None, waiting)]),
    ];
    assert_eq!(follow(vec![live]).0, [running, complete]);
}

#[test]
fn a_stream_that_closes_before_the_end_is_opened_again_after_its_last_event() {
    let (running, complete) = (state(JobState::Running), state(JobState::Complete));
    let stored = JobEvent::TaskStored { tasks: vec![0] };
    let streams = vec![
        vec![piece(&[(None, running.clone()), (Some(7), stored.clone())])],
        vec![piece(&[(None, running.clone())])],
        vec![piece(&[(None, complete.clone())])],
    ];
    let (events, after) = follow(streams);
    assert_eq!(events, [running.clone(), stored, running, complete]);
    let seen = Some("7".to_owned());
    assert_eq!(after, [None, seen.clone(), seen]);
}

#[test]
fn an_event_of_a_source_that_only_a_later_version_knows_is_skipped() {
    let known = SourceEvent::Version {
        version: 2,
        source_id: SourceId([1; 32]),
    };
    let later = r#"{"event":"source.moved"}"#;
    let data = serde_json::to_string(&known).unwrap();
    let stream = format!("id: 4\ndata: {later}\n\nid: 5\ndata: {data}\n\n");
    let transport = Scripted::new([ScriptedAnswer::ok([stream])]);
    let following = async {
        let client = Client::open(transport).await.unwrap();
        SourceEvents::new(&client, "logs").next().await.unwrap()
    };
    assert_eq!(following.now_or_never().unwrap(), [known]);
}

#[test]
fn a_stream_that_stays_refused_is_asked_for_once_a_second() {
    const TRIES: usize = 9;
    let refusals = std::iter::repeat_with(|| ScriptedAnswer::refused(ProblemCode::Busy));
    let transport = Scripted::new(refusals.take(TRIES));
    let following = async {
        let client = Client::open(transport).await.unwrap();
        let mut events = SourceEvents::new(&client, "logs");
        // The first request was for the status.
        while client.transport().requests.borrow().len() <= TRIES {
            events.next().await.unwrap_err();
        }
        client.transport().elapsed()
    };
    let took = following.now_or_never().unwrap();
    assert_eq!(took, Duration::from_secs(8), "a pause between two tries");
}
