//! A coordinator for unit tests, which answers what its script says.

pub(crate) mod machine;
pub(crate) mod results;
pub(crate) mod sources;

use crate::call::{Call, Caller};
use crate::error::ClientError;
use crate::transport::{Answer, Broken, Header, RetryLimit, Transport};
use bytes::Bytes;
use futures_util::FutureExt as _;
use http::StatusCode;
use serde::Serialize;
use shared::api::jobs::TaskCounts;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::status::{DayCounts, NodeCounts, ServerLimits, Status, Submitters};
use shared::crypto::http_auth::Http;
use shared::ids::{ChainId, LeaderKey, Signature, SubmitterKey, UnixMs};
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::time::Duration;

const ORIGIN: &str = "test.example/ledger";

/// The ledger of the coordinator.
pub(crate) fn chain() -> ChainId {
    ChainId::of_origin(ORIGIN)
}

/// An answer in the pieces in which it arrives.
pub(crate) struct ScriptedAnswer {
    status: StatusCode,
    is_gzip: bool,
    pieces: VecDeque<Bytes>,
}

impl ScriptedAnswer {
    pub(crate) fn ok(pieces: impl IntoIterator<Item = impl Into<Bytes>>) -> Self {
        Self {
            status: StatusCode::OK,
            is_gzip: false,
            pieces: pieces.into_iter().map(Into::into).collect(),
        }
    }

    pub(crate) fn gzip(content: &[u8]) -> Self {
        Self {
            is_gzip: true,
            ..Self::ok([shared::api::gzip::encode(content)])
        }
    }

    pub(crate) fn json(value: &impl Serialize) -> Self {
        Self::ok([serde_json::to_vec(value).unwrap()])
    }

    pub(crate) fn refused(code: ProblemCode) -> Self {
        Self {
            status: StatusCode::from_u16(code.status()).unwrap(),
            ..Self::json(&Problem::new(code, "as the script says"))
        }
    }
}

impl Answer for ScriptedAnswer {
    fn status(&self) -> StatusCode {
        self.status
    }

    fn is_gzip(&self) -> bool {
        self.is_gzip
    }

    async fn chunk(&mut self) -> Result<Option<Bytes>, Broken> {
        Ok(self.pieces.pop_front())
    }
}

/// The client's side. It has a key, whose signatures are zeros.
pub(crate) struct Scripted {
    answers: RefCell<VecDeque<ScriptedAnswer>>,
    /// Credentials and headers of each request.
    pub(crate) requests: RefCell<Vec<(Caller, Vec<Header>)>>,
    /// Method, path and query of each request.
    pub(crate) asked: RefCell<Vec<String>>,
    /// How often it may send a request.
    pub(crate) tries: u32,
    /// The time that it has waited.
    waited: Cell<Duration>,
    wall_clock: Cell<UnixMs>,
}

impl Scripted {
    /// The first answer is the status of a coordinator, and these follow.
    pub(crate) fn new(answers: impl IntoIterator<Item = ScriptedAnswer>) -> Self {
        Self::with_features(Vec::new(), answers)
    }

    /// Like [`new`](Self::new), on a ledger with these features.
    pub(crate) fn with_features(
        ledger_features: Vec<String>,
        answers: impl IntoIterator<Item = ScriptedAnswer>,
    ) -> Self {
        let status = Status {
            ledger_features,
            ..status()
        };
        Self::with_status(&status, answers)
    }

    pub(crate) fn with_status(
        status: &Status,
        answers: impl IntoIterator<Item = ScriptedAnswer>,
    ) -> Self {
        let answers = std::iter::once(ScriptedAnswer::json(status)).chain(answers);
        Self {
            answers: RefCell::new(answers.collect()),
            requests: RefCell::default(),
            asked: RefCell::default(),
            tries: 1,
            waited: Cell::default(),
            wall_clock: Cell::new(UnixMs(0)),
        }
    }

    /// Moves only the wall clock, as when the machine sleeps.
    pub(crate) fn sleep_machine(&self, ms: u64) {
        self.wall_clock.set(self.wall_clock.get().plus(ms));
    }
}

impl Transport for Scripted {
    type Answer = ScriptedAnswer;

    async fn send(&self, call: &Call, headers: Vec<Header>) -> Result<ScriptedAnswer, Broken> {
        self.requests.borrow_mut().push((call.caller, headers));
        let path = call.target.trim_start_matches(shared::api::ROOT);
        let asked = format!("{} {}", call.method, path.trim_start_matches('/'));
        self.asked.borrow_mut().push(asked);
        let answer = self.answers.borrow_mut().pop_front();
        answer.ok_or_else(|| Broken {
            reason: "the script has ended".to_owned(),
            connected: false,
        })
    }

    async fn authorize(
        &self,
        _call: &Call,
        _chain: ChainId,
        _request: &Http,
    ) -> Result<Vec<Header>, ClientError> {
        Ok(Vec::new())
    }

    async fn sign(&self, _message: Vec<u8>) -> Result<Option<Signature>, ClientError> {
        Ok(Some(Signature([0; 64])))
    }

    fn submitter_key(&self) -> Option<SubmitterKey> {
        Some(SubmitterKey([1; 32]))
    }

    fn url(&self) -> String {
        "the test".to_owned()
    }

    fn retry_limit(&self) -> RetryLimit {
        RetryLimit {
            time: Duration::ZERO,
            tries: self.tries,
        }
    }

    fn notice(&self, _text: &str) {}

    fn now(&self) -> UnixMs {
        self.wall_clock.get()
    }

    /// Only waiting takes time.
    fn elapsed(&self) -> Duration {
        self.waited.get()
    }

    async fn wait(&self, time: Duration) {
        self.waited.set(self.waited.get() + time);
    }

    fn random_bytes<const N: usize>(&self) -> Result<[u8; N], ClientError> {
        Ok([0; N])
    }
}

pub(crate) fn status() -> Status {
    Status {
        version: env!("CARGO_PKG_VERSION").to_owned(),
        origin: ORIGIN.to_owned(),
        chain_id: chain(),
        leader_key: LeaderKey([1; 32]),
        server_time_ms: UnixMs(0),
        leading: true,
        submitters: Submitters::Open,
        nodes: NodeCounts::default(),
        networks: 0,
        jobs_open: 1,
        tasks: TaskCounts::default(),
        limits: ServerLimits::default(),
        waiting: Vec::new(),
        rewriter: 1,
        ledger_features: Vec::new(),
        addresses: Vec::new(),
        last_day: DayCounts::default(),
        own_volunteers: 0,
    }
}

/// The output of a future that never waits.
pub(crate) fn at_once<T>(future: impl Future<Output = T>) -> T {
    let output = future.now_or_never();
    output.expect("the script answers at once")
}
