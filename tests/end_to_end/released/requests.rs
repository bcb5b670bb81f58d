//! Requests of the released command line still get the same answers.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use coordinator::store::{NewToken, TokenAdded};
use platform::clock::Clock;
use serde::Deserialize;
use serde_json::Value;
use shared::api::jobs::SubmitJob;
use shared::api::tokens::Scope;
use shared::ids::{ChainId, Digest, UnixMs};
use shared::job::SignedJob;
use std::collections::BTreeMap;
use std::time::Duration;
use tests::decided::Voters;
use tests::server::TestServer;

const RELEASED: &str = include_str!("../../released/requests.jsonl");
/// Inputs of the first recorded job, whose program copies them.
const INPUTS: [&[u8]; 3] = [b"one\ntwo\n", b"three\n", b"four\n"];
/// Fields whose values follow from the request alone.
const SAME: [&str; 19] = [
    "chain_id",
    "failed",
    "job",
    "job_id",
    "len",
    "manifest",
    "missing",
    "missing_total",
    "module_sha256",
    "name",
    "origin",
    "output",
    "policy",
    "prog",
    "program",
    "sha256",
    "submitter_key",
    "task_count",
    "trust",
];

/// One request and its answer.
#[derive(Debug, Deserialize)]
struct Exchange {
    command: String,
    at_ms: u64,
    method: String,
    target: String,
    headers: BTreeMap<String, String>,
    body: Body,
    status: u16,
    answer: Body,
}

#[derive(Debug, Deserialize)]
struct Body {
    text: Option<String>,
    base64: Option<String>,
}

impl Body {
    fn bytes(&self) -> Vec<u8> {
        let text = || self.text.clone().unwrap_or_default().into_bytes();
        let decode = |base64: &String| STANDARD.decode(base64).unwrap();
        self.base64.as_ref().map_or_else(text, decode)
    }

    fn json(&self) -> Option<Value> {
        serde_json::from_str(self.text.as_ref()?).ok()
    }
}

/// Collects what a released client would miss in `new`.
fn compare(place: &str, old: &Value, new: &Value, faults: &mut Vec<String>) {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            for (name, old) in old {
                let place = format!("{place}.{name}");
                match new.get(name) {
                    None => faults.push(format!("{place} is gone")),
                    Some(new) if SAME.contains(&name.as_str()) && old != new => {
                        faults.push(format!("{place} was {old} and is {new}"));
                    }
                    Some(new) => compare(&place, old, new, faults),
                }
            }
        }
        (Value::Array(old), Value::Array(new)) => {
            for (old, new) in old.iter().zip(new) {
                compare(&format!("{place}[]"), old, new, faults);
            }
        }
        // A field may be absent in one answer and present in another.
        (Value::Null, _) | (_, Value::Null) => {}
        _ if std::mem::discriminant(old) == std::mem::discriminant(new) => {}
        _ => faults.push(format!("{place} was {old} and is {new}")),
    }
}

/// Decides the recorded job as its volunteers did.
async fn decide(server: &TestServer, exchanges: &[Exchange]) {
    let mut posted = exchanges.iter().filter(|one| one.target == "/api/v1/jobs");
    let posted = posted.find(|one| one.method == "POST").unwrap();
    let posted: SubmitJob = serde_json::from_slice(&posted.body.bytes()).unwrap();
    let job = SignedJob::decode(server.chain, &posted.job).unwrap();
    let voters = Voters::of(server, job).await;
    for (task, input) in (0..).zip(INPUTS) {
        voters.accept(task, input, input, None).await;
    }
}

async fn store_token(server: &TestServer, exchanges: &[Exchange]) {
    let mut headers = exchanges
        .iter()
        .filter_map(|one| one.headers.get("authorization"));
    let secret = headers.find_map(|value| value.strip_prefix("Bearer "));
    let secret = secret.expect("some requests have a token");
    let token = NewToken {
        secret_sha256: Digest::of(secret.as_bytes()),
        id: secret.chars().take(11).collect(),
        name: "ci".to_owned(),
        scopes: vec![Scope::JobsWrite, Scope::JobsRead],
        created_at_ms: server.clock.now(),
        expires_at_ms: None,
        created_by: None,
    };
    let added = server.store.token_create(&token).await.unwrap();
    assert_eq!(added, TokenAdded::Added);
}

/// Reads an event stream until every task is stored. Later events depend on the client.
async fn read_events(mut response: reqwest::Response) {
    let reading = async {
        let mut text = String::new();
        while text.matches("event: task.stored\n").count() < INPUTS.len() {
            let piece = response.chunk().await.unwrap();
            let piece = piece.unwrap_or_else(|| panic!("the stream ended: {text}"));
            text.push_str(&String::from_utf8_lossy(&piece));
        }
    };
    let reading = tokio::time::timeout(Duration::from_mins(1), reading);
    reading.await.expect("all tasks are stored");
}

#[tokio::test]
async fn released_clients_get_the_answers_that_they_read() {
    let exchanges: Vec<Exchange> = RELEASED
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    let first = &exchanges[0];
    let status = first.answer.json().unwrap();
    let origin = status["origin"].as_str().unwrap();
    let clock = Clock::manual(UnixMs(first.at_ms));
    let server = TestServer::builder().clock(clock).origin(origin);
    let server = server.start().await;
    assert_eq!(server.chain, ChainId::of_origin(origin));
    store_token(&server, &exchanges).await;

    let client = reqwest::Client::new();
    let mut faults = Vec::new();
    for one in &exchanges {
        let place = format!("{}: {} {}", one.command, one.method, one.target);
        let passed = one.at_ms.saturating_sub(server.clock.now().0);
        server.clock.advance(passed);
        let is_stream = one.target.ends_with("/events");
        if is_stream {
            decide(&server, &exchanges).await;
        }
        let method = one.method.parse().unwrap();
        let url = format!("{}{}", server.url, one.target);
        let mut request = client.request(method, url).body(one.body.bytes());
        for (name, value) in &one.headers {
            request = request.header(name, value);
        }
        let response = request.send().await.unwrap();
        let status = response.status().as_u16();
        if status != one.status {
            let text = response.text().await.unwrap();
            faults.push(format!("{place}: {status} {text}"));
        } else if is_stream {
            read_events(response).await;
        } else {
            let body = response.bytes().await.unwrap();
            match one.answer.json() {
                Some(old) => {
                    let new = serde_json::from_slice(&body).unwrap();
                    compare(&place, &old, &new, &mut faults);
                }
                None if one.answer.bytes() == body => {}
                None => faults.push(format!("{place}: other bytes")),
            }
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}
