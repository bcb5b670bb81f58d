//! Event stream of a source: it opens at once, tells of new versions, and ends with the permission.

use super::standing_jobs::{post, standing_job};
use super::standing_runs::complete;
use super::table_lock::TableLock;
use reqwest::Method;
use shared::api::jobs::JobState;
use shared::api::problem::ProblemCode;
use shared::api::sources::{AskToRead, SourceEvent};
use shared::ids::UnixMs;
use shared::source::Grant;
use std::time::Duration;
use tests::programs;
use tests::server::TestServer;
use tests::user::{TestUser, VersionBuilder};

const PATH: &str = "sources/air/events";

/// A client's stream of events.
struct Events {
    response: reqwest::Response,
    text: String,
}

impl Events {
    /// Opens a stream and waits for the comment at its beginning.
    async fn of(user: &TestUser, seen: Option<u64>) -> Self {
        let mut ask = user.ask(Method::GET, PATH);
        if let Some(seen) = seen {
            ask = ask.header("last-event-id", &seen.to_string());
        }
        let response = ask.begin().await;
        assert_eq!(response.status(), 200);
        assert_eq!(response.headers()["content-type"], "text/event-stream");
        let mut stream = Self {
            response,
            text: String::new(),
        };
        let open = stream.block().await.expect("the stream has begun");
        assert!(open.starts_with(':'), "{open}");
        stream
    }

    /// The next event and its id; `None` at the end of the stream.
    async fn next(&mut self) -> Option<(u64, SourceEvent)> {
        loop {
            let block = self.block().await?;
            let field = |name: &str| block.lines().find_map(|line| line.strip_prefix(name));
            // A stream that is quiet for long has comments.
            let Some(data) = field("data:") else {
                continue;
            };
            let event: SourceEvent = serde_json::from_str(data).expect("data is an event");
            assert_eq!(field("event:").map(str::trim), Some(event.name()));
            let id = field("id:").expect("each event has an id").trim();
            return Some((id.parse().expect("an id is a number"), event));
        }
    }

    /// The text until the next empty line.
    async fn block(&mut self) -> Option<String> {
        let block = tokio::time::timeout(Duration::from_mins(1), self.read());
        block.await.expect("an event comes in time")
    }

    async fn read(&mut self) -> Option<String> {
        loop {
            if let Some((block, rest)) = self.text.split_once("\n\n") {
                let (block, rest) = (block.to_owned(), rest.to_owned());
                self.text = rest;
                return Some(block);
            }
            let chunk = self.response.chunk().await.expect("the stream holds")?;
            self.text
                .push_str(std::str::from_utf8(&chunk).expect("events are text"));
        }
    }
}

/// A source of Ann that Bob may read.
async fn readable(server: &TestServer) -> (TestUser, TestUser, VersionBuilder) {
    let (ann, bob) = (server.submitter(), server.submitter());
    let version = VersionBuilder::first("air", &[b"one"]);
    ann.publish_version(&version).await;
    let grant = ann.grant("air", 1, &[bob.key()], None);
    assert_eq!(ann.post("sources/air/grants", &grant).await.status, 200);
    (ann, bob, version)
}

fn version(number: u64, of: &VersionBuilder, owner: &TestUser) -> SourceEvent {
    SourceEvent::Version {
        version: number,
        source_id: of.id(owner),
    }
}

#[tokio::test]
async fn readers_hear_of_versions_and_the_owner_also_of_requests() {
    let server = TestServer::start().await;
    let (ann, bob, first) = readable(&server).await;
    let (mut of_ann, mut of_bob) = (Events::of(&ann, None).await, Events::of(&bob, None).await);
    let second = first.next(&ann, &[b"two"]);
    ann.publish_version(&second).await;
    let (seen, event) = of_bob.next().await.unwrap();
    assert_eq!(event, version(2, &second, &ann));
    assert_eq!(of_ann.next().await, Some((seen, event)));

    let eve = server.submitter();
    let note = "I am Eve".to_owned();
    let answer = eve.post("sources/air/wishes", &AskToRead { note }).await;
    assert_eq!(answer.status, 200);
    let third = second.next(&ann, &[b"three"]);
    ann.publish_version(&third).await;
    let (_, request) = of_ann.next().await.unwrap();
    assert!(matches!(&request, SourceEvent::AccessRequest { request } if request.key == eve.key()));
    let last = of_ann.next().await.unwrap();
    assert_eq!(last.1, version(3, &third, &ann));
    assert_eq!(of_bob.next().await.as_ref(), Some(&last), "not the request");

    // A client that connects again gets what it has missed, and one from another database does not
    // wait for numbers that come much later.
    assert_eq!(Events::of(&bob, Some(seen)).await.next().await, Some(last));
    let mut ahead = Events::of(&bob, Some(1_000_000)).await;
    let fourth = third.next(&ann, &[b"four"]);
    ann.publish_version(&fourth).await;
    assert_eq!(ahead.next().await.unwrap().1, version(4, &fourth, &ann));
}

#[tokio::test]
async fn readers_hear_when_a_run_of_a_standing_job_begins_and_ends() {
    let server = TestServer::start().await;
    let (ann, bob, first) = readable(&server).await;
    let program = programs::nothing("nothing", "1.0.0");
    bob.publish(&program).await;
    let mut of_ann = Events::of(&ann, None).await;
    post(&bob, &standing_job(&server, &bob, &program, first.id(&ann))).await;
    let mut run = async || {
        let block = of_ann.block().await.expect("the stream holds");
        assert!(!block.contains("id:"), "it is not repeated: {block}");
        let data = block.lines().find_map(|line| line.strip_prefix("data:"));
        match serde_json::from_str(data.unwrap()).unwrap() {
            SourceEvent::Run {
                job_id,
                version,
                state,
            } => (job_id, version, state),
            other => panic!("{other:?}"),
        }
    };
    let (id, version, state) = run().await;
    assert_eq!((version, state), (1, JobState::Running));
    complete(&server, &bob, id, &[b"one"]).await;
    assert_eq!(run().await, (id, 1, JobState::Complete));
}

#[tokio::test]
async fn a_key_that_asked_hears_when_the_owner_lets_it_in() {
    let server = TestServer::start().await;
    let (ann, _, first) = readable(&server).await;
    let eve = server.submitter();
    assert_eq!(eve.get(PATH).await.code(), ProblemCode::Forbidden);
    let asked = eve.post("sources/air/wishes", &AskToRead::default()).await;
    assert_eq!(asked.status, 200);
    let mut of_eve = Events::of(&eve, None).await;
    let second = first.next(&ann, &[b"two"]);
    ann.publish_version(&second).await;
    let until_ms = Some(UnixMs(4_102_444_800_000));
    let grant = ann.grant("air", 2, &[eve.key()], until_ms);
    assert_eq!(ann.post("sources/air/grants", &grant).await.status, 200);
    let told = of_eve.block().await.expect("it is told, and no version");
    let data = told.lines().find_map(|line| line.strip_prefix("data:"));
    let event: SourceEvent = serde_json::from_str(data.unwrap()).unwrap();
    assert_eq!(event, SourceEvent::Grant { until_ms });
    assert_eq!(of_eve.block().await, None);

    let mut of_eve = Events::of(&eve, None).await;
    let third = second.next(&ann, &[b"three"]);
    ann.publish_version(&third).await;
    assert_eq!(of_eve.next().await.unwrap().1, version(3, &third, &ann));
}

#[tokio::test]
async fn a_key_that_asked_need_not_wait_for_a_source_that_was_taken_down() {
    let server = TestServer::start().await;
    let (ann, _, first) = readable(&server).await;
    let eve = server.submitter();
    let asked = eve.post("sources/air/wishes", &AskToRead::default()).await;
    assert_eq!(asked.status, 200);
    let mut of_eve = Events::of(&eve, None).await;
    ann.publish_version(&first.next(&ann, &[])).await;
    assert_eq!(of_eve.block().await, None);
}

#[tokio::test]
async fn a_stream_ends_when_the_permission_is_taken_back() {
    let server = TestServer::start().await;
    let (ann, bob, first) = readable(&server).await;
    let mut of_bob = Events::of(&bob, None).await;
    let taken_back = ann.grant("air", 2, &[bob.key()], Grant::TAKEN_BACK);
    let answer = ann.post("sources/air/grants", &taken_back).await;
    assert_eq!(answer.status, 200);
    ann.publish_version(&first.next(&ann, &[b"two"])).await;
    assert_eq!(of_bob.next().await, None);
    assert_eq!(bob.get(PATH).await.code(), ProblemCode::Forbidden);
}

#[tokio::test]
async fn that_a_source_was_taken_down_is_the_last_event() {
    let server = TestServer::start().await;
    let (ann, bob, first) = readable(&server).await;
    let mut of_bob = Events::of(&bob, None).await;
    let down = first.next(&ann, &[]);
    ann.publish_version(&down).await;
    assert_eq!(of_bob.next().await.unwrap().1, version(2, &down, &ann));
    assert_eq!(of_bob.next().await, None);
    assert_eq!(bob.get(PATH).await.code(), ProblemCode::VersionGone);
}

#[tokio::test]
async fn a_stream_holds_up_no_coordinator_that_stops() {
    let server = TestServer::start().await;
    let (_, bob, _) = readable(&server).await;
    let mut of_bob = Events::of(&bob, None).await;
    server.stop_hub();
    assert_eq!(of_bob.next().await, None);
}

#[tokio::test]
async fn a_last_event_id_that_is_no_number_is_refused() {
    let server = TestServer::start().await;
    let (_, bob, _) = readable(&server).await;
    let ask = bob.ask(Method::GET, PATH).header("last-event-id", "abc");
    assert_eq!(ask.send().await.code(), ProblemCode::InvalidRequest);
}

mod postgres {
    use super::*;

    #[tokio::test]
    async fn a_permission_that_ends_while_events_are_read_gives_none_of_them() {
        let server = TestServer::builder().on_postgres().start().await;
        let (ann, bob, _) = readable(&server).await;
        let mut of_bob = Events::of(&bob, None).await;
        let mut events = TableLock::take(&server, "source_events").await;
        // Any grant wakes the stream.
        let to_eve = ann.grant("air", 2, &[server.submitter().key()], None);
        assert_eq!(ann.post("sources/air/grants", &to_eve).await.status, 200);
        events.until_waited_for().await;
        let taken_back = ann.grant("air", 3, &[bob.key()], Grant::TAKEN_BACK);
        let answer = ann.post("sources/air/grants", &taken_back).await;
        assert_eq!(answer.status, 200);
        // A new version would wait for the lock. So the event of the first one happens again.
        let again = "INSERT INTO source_events (source, at_ms, for_owner, body) \
         SELECT source, at_ms, for_owner, body FROM source_events";
        events.execute(again).await;
        events.release().await;
        assert_eq!(of_bob.next().await, None);
    }
}
