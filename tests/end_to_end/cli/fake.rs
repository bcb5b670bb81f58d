//! Fake coordinator with answers that a test chooses.

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, Uri};
use serde::de::DeserializeOwned;
use shared::api::jobs::TaskCounts;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::status::{DayCounts, NodeCounts, ServerLimits, Status, Submitters};
use shared::crypto::SecretKey;
use shared::guest::rewrite::REWRITER;
use shared::ids::{ChainId, UnixMs};
use shared::ledger::fixture::ShownLedger;
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex};
use tests::command_line::{CommandLine, Ran};

#[derive(Debug, Default)]
struct Target {
    asked: usize,
    /// Answers in order. The last one is repeated.
    answers: VecDeque<(u16, Bytes)>,
    /// Makes the answer from the body of the request, instead of `answers`.
    reply: Option<Reply>,
    /// The `Authorization` header of the last request.
    credentials: String,
    /// The body of the last request.
    body: Bytes,
}

type Reply = fn(&[u8]) -> String;
type Targets = Arc<Mutex<BTreeMap<String, Target>>>;
type Ledger = Arc<Mutex<Option<ShownLedger>>>;

/// Prefix of the ledger's routes.
const LEDGER: &str = "/api/v1/ledger/";

/// The fake; it ends with the process of the test.
#[derive(Debug)]
pub(crate) struct Fake {
    url: String,
    targets: Targets,
    ledger: Ledger,
}

impl Fake {
    pub(crate) fn start() -> Self {
        let (targets, ledger) = (Targets::default(), Ledger::default());
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let state = (Arc::clone(&targets), Arc::clone(&ledger));
        let router = Router::new().fallback(answer).with_state(state);
        std::thread::spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread()
                .enable_all()
                .build();
            runtime.unwrap().block_on(async {
                let listener = tokio::net::TcpListener::from_std(listener).unwrap();
                axum::serve(listener, router).await.unwrap();
            });
        });
        Self {
            url,
            targets,
            ledger,
        }
    }

    pub(crate) fn url(&self) -> &str {
        &self.url
    }

    /// Adds an answer to requests for `target`. The last one is repeated until another is added.
    #[expect(
        clippy::needless_pass_by_value,
        reason = "texts and JSON are both given as they are"
    )]
    pub(crate) fn answers(&self, target: &str, status: u16, body: impl ToString) {
        self.add(target, status, body.to_string().into());
    }

    /// Adds an answer that is not text.
    pub(crate) fn answers_bytes(&self, target: &str, bytes: Vec<u8>) {
        self.add(target, 200, bytes.into());
    }

    fn add(&self, target: &str, status: u16, body: Bytes) {
        let mut targets = self.targets.lock().unwrap();
        let target = targets.entry(target.to_owned()).or_default();
        if target.asked > 0 {
            target.answers.clear();
        }
        target.answers.push_back((status, body));
    }

    /// Answers requests for `target` with what `reply` makes of their bodies.
    pub(crate) fn replies(&self, target: &str, reply: Reply) {
        let mut targets = self.targets.lock().unwrap();
        targets.entry(target.to_owned()).or_default().reply = Some(reply);
    }

    /// Has this ledger from now on.
    pub(crate) fn shows(&self, ledger: ShownLedger) {
        *self.ledger.lock().unwrap() = Some(ledger);
    }

    /// The body of the last request for `target`.
    pub(crate) fn posted<T: DeserializeOwned>(&self, target: &str) -> T {
        let targets = self.targets.lock().unwrap();
        let target = targets.get(target).expect("it was given an answer");
        serde_json::from_slice(&target.body).expect("the body is of this type")
    }

    /// The `Authorization` of the last request for `target`.
    pub(crate) fn credentials(&self, target: &str) -> String {
        let targets = self.targets.lock().unwrap();
        let target = targets.get(target).expect("it was given an answer");
        target.credentials.clone()
    }

    /// How often `target` was asked for.
    pub(crate) fn asked(&self, target: &str) -> usize {
        self.targets
            .lock()
            .unwrap()
            .get(target)
            .map_or(0, |target| target.asked)
    }
}

async fn answer(
    State((targets, ledger)): State<(Targets, Ledger)>,
    uri: Uri,
    headers: HeaderMap,
    body: Bytes,
) -> (StatusCode, Bytes) {
    if let Some(path) = uri.to_string().strip_prefix(LEDGER)
        && let Some(ledger) = &*ledger.lock().unwrap()
        && let Some(bytes) = ledger.answer(path)
    {
        return (StatusCode::OK, bytes.into());
    }
    let mut targets = targets.lock().unwrap();
    let Some(target) = targets.get_mut(&uri.to_string()) else {
        return (StatusCode::NOT_FOUND, problem(ProblemCode::NotFound).into());
    };
    target.asked += 1;
    let credentials = headers.get("authorization");
    let credentials = credentials.and_then(|value| value.to_str().ok());
    target.credentials = credentials.unwrap_or_default().to_owned();
    target.body = body;
    if let Some(reply) = target.reply {
        return (StatusCode::OK, reply(&target.body).into());
    }
    let (status, body) = match target.answers.len() {
        1 => target.answers.front().cloned().unwrap(),
        _ => target.answers.pop_front().unwrap(),
    };
    (StatusCode::from_u16(status).unwrap(), body)
}

/// The answer to `GET status` of a coordinator with the ledger `origin`, which knows none of its
/// features.
pub(crate) fn status(origin: &str) -> String {
    status_with(origin, &[])
}

/// The same with these features.
pub(crate) fn status_with(origin: &str, ledger_features: &[&str]) -> String {
    let features = ledger_features.iter();
    let status = Status {
        version: env!("CARGO_PKG_VERSION").into(),
        origin: origin.into(),
        chain_id: ChainId::of_origin(origin),
        leader_key: SecretKey::from_seed(&[9; 32]).leader_key(),
        server_time_ms: UnixMs(0),
        leading: true,
        submitters: Submitters::Open,
        nodes: NodeCounts::default(),
        networks: 0,
        jobs_open: 0,
        tasks: TaskCounts::default(),
        limits: ServerLimits::default(),
        waiting: Vec::new(),
        rewriter: REWRITER,
        ledger_features: features.map(|name| (*name).to_owned()).collect(),
        addresses: Vec::new(),
        last_day: DayCounts::default(),
        own_volunteers: 0,
    };
    serde_json::to_string(&status).unwrap()
}

/// An error as the API reports it.
pub(crate) fn problem(code: ProblemCode) -> String {
    let problem = Problem {
        r#type: "about:blank".into(),
        title: code.title().into(),
        status: code.status(),
        detail: "said by a test".into(),
        instance: "1".into(),
        code,
        errors: Vec::new(),
        retry_after_seconds: None,
        lost: false,
    };
    serde_json::to_string(&problem).unwrap()
}

/// Runs a command against this coordinator.
pub(crate) fn run(user: &CommandLine, fake: &Fake, args: &[&str]) -> Ran {
    user.run(&[args, &["--url", fake.url()]].concat())
}
