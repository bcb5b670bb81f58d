//! `job results --before-block` against a coordinator that records another certificate than it sent.

use super::reading_doubts::finished;
use super::recompute::{assert_refused, start};
use super::verdicts::scene::get;
use serde_json::{Value, json};
use shared::api::doubts::DoubtsPage;
use shared::api::feed::JobUpdate;
use shared::api::jobs::{JobState, JobView, ResultsPage, TaskCounts, TaskResult};
use shared::crypto::codec::Canonical as _;
use shared::ledger::fixture::add_votes;
use shared::vote::cert::Cert;
use shared::vote::outcome::Outcome;
use std::collections::VecDeque;
use std::sync::Mutex;
use tests::asked::Who;
use tests::between::{Deed, between};
use tests::cluster::Cluster;
use tests::command_line::{Ran, words};

/// A job that has ended, and what its coordinator could have said while it ran.
struct Replay {
    cluster: Cluster,
    job: String,
    recorded: Vec<TaskResult>,
}

impl Replay {
    fn new() -> Self {
        let cluster = start("", "");
        let job = finished(&cluster);
        let owner = Who::Key(cluster.submitter());
        let page: ResultsPage = get(&cluster, &owner, &format!("jobs/{job}/results")).ok();
        Self {
            cluster,
            job,
            recorded: page.results,
        }
    }

    fn running(&self) -> JobView {
        JobView {
            state: JobState::Running,
            ended_at_ms: None,
            tasks: TaskCounts::default(),
            ..self.cluster.job(&self.job)
        }
    }

    /// The recorded results, except that other volunteers have signed `output` for task 2.
    fn with_other_certificate(&self, output: &str) -> Vec<TaskResult> {
        let mut results = self.recorded.clone();
        let (chain, mut cert) = Cert::decode(&results[2].entry).unwrap();
        cert.outcome = Outcome::ok(output.as_bytes(), cert.outcome.fuel);
        cert.agree.clear();
        add_votes(&mut cert, chain, &[71, 72]);
        results[2].entry = cert.encode(chain);
        results[2].output = Some(output.into());
        results
    }

    fn before_block(&self, mut results: Vec<TaskResult>) -> JobUpdate {
        for result in &mut results {
            result.index = None;
        }
        JobUpdate {
            results,
            doubts: Some(DoubtsPage::default()),
            ..JobUpdate::of(self.running())
        }
    }

    /// Reads the job from a server whose first feeds have one of these updates each. Afterwards it
    /// is honest.
    fn read(&self, updates: &[JobUpdate]) -> Ran {
        let instead = |text: String| Deed::Instead(text.leak().as_bytes());
        // They count as recent, however long this machine stalls.
        let after_ms = 3_600_000;
        let feeds = updates.iter().cloned();
        let feeds = feeds.map(|update| json!(JobUpdate { after_ms, ..update }));
        let feeds = feeds.map(|update| instead(format!("data: {update}\n\n")));
        let feeds = Mutex::new(feeds.collect::<VecDeque<_>>());
        let running = instead(json!(self.running()).to_string());
        let view = format!("GET /api/v1/jobs/{}", self.job);

        let url = between(&self.cluster, move |asked| {
            let mut feeds = feeds.lock().unwrap();
            match feeds.pop_front_if(|_| asked.contains("/feed")) {
                Some(feed) => feed,
                None if asked == view && !feeds.is_empty() => running,
                None => Deed::Honest,
            }
        });
        let flags = "--wait --stream --before-block --recompute 0 --json";
        let line = format!("job results {} {flags} --url {url}", self.job);
        self.cluster.user.run(&words(&line))
    }
}

fn lines(ran: &Ran) -> Vec<Value> {
    let lines = ran.text().lines();
    lines
        .filter(|line| !line.starts_with(r#"{"confirmed":"#))
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}

#[test]
fn a_value_is_compared_with_the_certificate_that_the_coordinator_records() {
    let replay = Replay::new();
    let lie = replay.with_other_certificate("seven\n");

    // The coordinator later shows the recorded certificate.
    let ran = replay.read(&[replay.before_block(lie.clone())]);
    let printed = lines(&ran);
    assert_eq!(printed[2]["stdout"]["text"], "seven\n");
    assert_eq!(printed[2]["on_ledger"], false);
    assert_eq!(printed[4]["provisional"]["verdict"]["level"], "agreed");
    assert_eq!(printed.len(), 5, "there is no summary");
    assert_refused(ran, "ledger_differs", &[2]);

    // It claims that the certificate which it has sent is on the ledger.
    let stored = JobUpdate {
        results: lie.clone(),
        ..JobUpdate::of(replay.cluster.job(&replay.job))
    };
    let ran = replay.read(&[replay.before_block(lie), stored]);
    assert_refused(ran, "ledger_differs", &[0, 1, 2, 3]);

    // The task was decided again with the same outcome, as after a refused entry.
    let same = replay.with_other_certificate("three\n");
    let printed = lines(&replay.read(&[replay.before_block(same)]).ended(0));
    assert_eq!(printed[5]["summary"]["verified"], true);
}
