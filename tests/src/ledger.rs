//! A small ledger as files, and a server for them.

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{StatusCode, Uri};
use shared::crypto::codec::Canonical as _;
use shared::ids::NodeKey;
use shared::ledger::entry::ban::Ban;
use shared::ledger::entry::done::DoneReason;
use shared::ledger::fixture::{TestLedger, cert, chain, done_of, fail, id_of, job, policy};
use std::fs;
use std::path::{Path, PathBuf};

/// Prefix of the ledger's routes.
const ROOT: &str = "/api/v1/ledger/";
/// Height of the block with the new policy, and the log's size with it.
const NEW_POLICY: (u64, u64) = (3, 10);

/// Ban number `number`, to fill the ledger.
fn ban(number: u16) -> Vec<u8> {
    let mut key = [7; 32];
    key[..2].copy_from_slice(&number.to_be_bytes());
    let ban = Ban {
        node_key: NodeKey(key),
        banned: true,
        until_ms: None,
        evidence_index: None,
        reason: "lies".to_owned(),
    };
    ban.encode(chain())
}

/// The fixture's ledger: a job with two Certs and a Fail, a new policy, more than 256 entries, the
/// job's end.
pub fn book() -> TestLedger {
    let mut book = TestLedger::with_job();
    let cert = |task| cert(&job(), task, &[0, 0, 1]).encode(chain());
    book.add(&[cert(0), cert(1)]);
    book.add(&[policy(1).encode(chain())]);
    book.add(&(0..300).map(ban).collect::<Vec<_>>());
    book.add(&[fail(&job(), 2).encode(chain())]);
    let done = done_of(id_of(&job()), 2, 1, DoneReason::Complete);
    book.add(&[done.encode(chain())]);
    book
}

/// A fork of the ledger: the same until its second block, then other entries.
pub fn fork() -> TestLedger {
    let mut book = TestLedger::with_job();
    book.add(&(0..400).map(ban).collect::<Vec<_>>());
    book
}

/// Replaces the folder with the files that a server of this ledger publishes.
pub fn write(book: &TestLedger, folder: &Path) {
    if folder.exists() {
        fs::remove_dir_all(folder).expect("the test's own folder can be removed");
    }
    let policy = book.facts.policy.as_ref();
    let version = policy.map_or(0, |policy| policy.entry.version);
    let has_new_policy = version > 0 && book.size() >= NEW_POLICY.1;
    let policy_ends = if has_new_policy {
        &[NEW_POLICY][..]
    } else {
        &[]
    };
    for (path, bytes) in book.files(policy_ends) {
        let path = folder.join(path);
        let parent = path.parent().expect("files lie in the folder");
        fs::create_dir_all(parent).expect("the folder is writable");
        fs::write(path, bytes).expect("the folder is writable");
    }
}

/// Serves a folder below `/api/v1/ledger` until the test's process ends. Returns the address.
pub fn serve(folder: &Path) -> String {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a port is free");
    listener
        .set_nonblocking(true)
        .expect("a socket can be set so");
    let address = listener.local_addr().expect("the socket is bound");
    let router = Router::new().fallback(answer).with_state(folder.to_owned());
    std::thread::spawn(move || {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build();
        runtime.expect("a runtime starts").block_on(async {
            let listener = tokio::net::TcpListener::from_std(listener);
            let listener = listener.expect("the socket does not block");
            axum::serve(listener, router).await
        })
    });
    format!("http://{address}")
}

async fn answer(State(folder): State<PathBuf>, uri: Uri) -> Result<Bytes, StatusCode> {
    let path = uri.path().strip_prefix(ROOT);
    let path = path.ok_or(StatusCode::NOT_FOUND)?;
    fs::read(folder.join(path))
        .map(Bytes::from)
        .map_err(|_| StatusCode::NOT_FOUND)
}
