//! The native volunteer over real sockets, with a fake coordinator.

use super::*;
use axum_server::tls_rustls::RustlsConfig;
use coordinator::{Coordinator, Node, ORIGIN};
use rustls::pki_types::PrivateKeyDer;
use shared::api::public::NameNode;
use shared::crypto::PublicKey as _;
use shared::crypto::codec::Canonical as _;
use shared::guest::rewrite::rewrite;
use shared::ids::{ChainId, Digest, JobId, JobSeed, NodeKey, SeatNonce};
use shared::job::{ArgvMode, Limits};
use shared::volunteer::name::NodeName;
use shared::volunteer::protocol::{
    AssignedInput, Assignment, NodeLimits, OUTPUT_PIECE_BYTES, RefuseReason, Settlement,
    SignedVote, ToCoordinator, ToNode, UnableReason,
};
use shared::vote::Vote;
use shared::vote::outcome::Outcome;
use tempfile::TempDir;
use tokio::task::JoinHandle;

mod coordinator;
mod files;
mod liars;
mod pausing;

/// Copies standard input to standard output, 64 KiB at a time.
const ECHO: &str = r#"(module
  (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
  (memory (export "memory") 2)
  (func (export "_start")
    (loop $more
      (i32.store (i32.const 0) (i32.const 65536))
      (i32.store (i32.const 4) (i32.const 65536))
      (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
      (i32.store (i32.const 4) (i32.load (i32.const 8)))
      (if (i32.load (i32.const 8)) (then
        (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 12)))
        (br $more))))))"#;
/// Never ends.
const ENDLESS: &str = r#"(module
  (memory (export "memory") 1)
  (func (export "_start") (loop $more (br $more))))"#;

const LIMITS: NodeLimits = NodeLimits {
    window: 4,
    lease_ms: 60_000,
    module_bytes: 1 << 20,
    input_bytes: 1 << 20,
};

/// A volunteer that runs in this process, in a data directory of its own.
struct Running {
    shutdown: CancellationToken,
    ended: JoinHandle<Result<()>>,
    data: TempDir,
}

/// [`start`] sets the data directory.
fn config(coordinator: &Coordinator) -> VolunteerConfig {
    VolunteerConfig {
        url: coordinator.url.parse().unwrap(),
        data: PathBuf::new(),
        slots: 1,
        bind: None,
        name: None,
        misbehave: None,
        owner_keys: Vec::new(),
        ca: None,
        memory_pages: 4096,
        capacity: Capacity::UNLIMITED,
        project: None,
        disk_bytes: None,
        daily_download_bytes: None,
        engine: Engine::new(),
        yielding: None,
        printing: crate::Printing::Text,
    }
}

fn start(config: VolunteerConfig) -> Running {
    start_with(Clock::System, tempfile::tempdir().unwrap(), config)
}

fn start_with(clock: Clock, data: TempDir, mut config: VolunteerConfig) -> Running {
    let shutdown = CancellationToken::new();
    data.path().clone_into(&mut config.data);
    let ended = tokio::spawn(run_with(config, clock, shutdown.clone()));
    Running {
        shutdown,
        ended,
        data,
    }
}

impl Running {
    async fn stop(self) -> Result<()> {
        self.shutdown.cancel();
        self.ended.await.unwrap()
    }
}

#[tokio::test]
async fn a_folder_of_the_users_in_the_data_directory_is_left_alone() {
    let mut coordinator = Coordinator::start().await;
    let data = tempfile::tempdir().unwrap();
    let outputs = data.path().join("outputs");
    let theirs = [outputs.join("thesis.txt"), outputs.join("0".repeat(64))];
    std::fs::create_dir_all(&outputs).unwrap();
    for file in &theirs {
        std::fs::write(file, "years of work").unwrap();
    }
    let running = start_with(Clock::System, data, config(&coordinator));
    let _node = coordinator.welcome(LIMITS).await;
    for file in &theirs {
        assert!(file.exists(), "{}", file.display());
    }
    running.stop().await.unwrap();
}

fn nonce(number: u8) -> SeatNonce {
    SeatNonce([number; SeatNonce::LEN])
}

fn assignment(number: u8, module: Digest, input: AssignedInput) -> Assignment {
    Assignment {
        nonce: nonce(number),
        job_id: JobId([9; 32]),
        task: number.into(),
        attempt: 1,
        seat: 0,
        program: "echo@1.0.0".into(),
        title: "a test".into(),
        module_sha256: module,
        argv_mode: ArgvMode::Staged,
        args: Vec::new(),
        common_sha256: Digest::NONE,
        input,
        limits: Limits::default(),
        seed: JobSeed([0; 32]),
        files: false,
        random_task: number.into(),
    }
}

fn wasm(coordinator: &Coordinator, text: &str) -> Digest {
    let rewritten = rewrite(&wat::parse_str(text).unwrap()).unwrap();
    coordinator.put(&rewritten.module)
}

async fn assign(node: &mut Node, assignments: Vec<Assignment>) {
    node.send(&ToNode::Assign(assignments)).await;
}

async fn next_votes(node: &mut Node) -> Vec<SignedVote> {
    let votes = |message| match message {
        ToCoordinator::Vote(votes) => Some(votes),
        _ => None,
    };
    node.next(votes).await
}

async fn next_unable(node: &mut Node) -> (SeatNonce, UnableReason) {
    let unable = |message| match message {
        ToCoordinator::Unable { assignment, reason } => Some((assignment, reason)),
        _ => None,
    };
    node.next(unable).await
}

#[tokio::test]
async fn the_download_of_a_module_outlives_the_task_that_began_it() {
    let mut coordinator = Coordinator::start().await;
    let module = wasm(&coordinator, ECHO);
    let running = start(config(&coordinator));
    let mut node = coordinator.welcome(LIMITS).await;
    let held = coordinator.hold_modules().await;
    let task = |number| vec![assignment(number, module, AssignedInput::Inline(vec![7]))];
    assign(&mut node, task(1)).await;
    while coordinator.downloads(module) == 0 {
        node.until_read().await;
    }
    node.send(&ToNode::Cancel {
        assignment: nonce(1),
    })
    .await;
    assign(&mut node, task(2)).await;
    node.until_read().await;
    drop(held);
    assert_eq!(next_votes(&mut node).await[0].output, [7]);
    assert_eq!(coordinator.downloads(module), 1);
    running.stop().await.unwrap();
}

#[tokio::test]
async fn a_task_is_fetched_run_and_voted_on_with_a_signature_that_verifies() {
    let mut coordinator = Coordinator::start().await;
    let (module, input) = (wasm(&coordinator, ECHO), coordinator.put(b"some words"));
    let owner = SecretKey::from_seed(&[8; 32]);
    let running = start(VolunteerConfig {
        owner_keys: vec![owner.clone()],
        ..config(&coordinator)
    });
    let mut node = coordinator.welcome(LIMITS).await;
    assert_eq!(node.capabilities.slots, 1);
    assert_eq!(node.owners.first().unwrap().key, owner.submitter_key());
    let task = assignment(
        1,
        module,
        AssignedInput::Fetch {
            sha256: input,
            len: 10,
        },
    );
    assign(&mut node, vec![task]).await;
    let votes = next_votes(&mut node).await;
    let vote = votes.first().unwrap();
    assert_eq!(vote.output, b"some words");
    assert_eq!(vote.outcome, Outcome::ok(b"some words", vote.outcome.fuel));
    let statement = Vote {
        job_id: JobId([9; 32]),
        task: 1,
        attempt: 1,
        seat: 0,
        nonce: nonce(1),
        input_sha256: input,
        module_sha256: module,
        outcome: vote.outcome,
        node_key: node.key,
    };
    let signed = statement.encode(ChainId::of_origin(ORIGIN));
    assert!(node.key.verifies(&signed, &vote.signature));
    running.stop().await.unwrap();
}

#[tokio::test]
async fn a_node_that_has_joined_signs_its_name_until_the_coordinator_takes_it() {
    let mut coordinator = Coordinator::start().await;
    let running = start(VolunteerConfig {
        name: Some("Ana".into()),
        ..config(&coordinator)
    });
    let node = coordinator.welcome(LIMITS).await;
    // The first is answered by 503.
    for _ in 0..2 {
        let (path, statement) = coordinator.next_name().await;
        let name = NodeName::decode_signed(ChainId::of_origin(ORIGIN), &statement).unwrap();
        assert_eq!((name.node_key, name.name.as_str()), (node.key, "Ana"));
        assert_eq!(path, node.key.to_string());
    }
    running.stop().await.unwrap();
}

#[tokio::test]
async fn a_name_is_refused_with_the_reason_of_the_coordinator() {
    let coordinator = Coordinator::start().await;
    let tls = Arc::new(tls::client_config(None).unwrap());
    let route = Route::new(coordinator.url.parse().unwrap(), None, tls);
    let data = tempfile::tempdir().unwrap();
    let fetcher =
        Fetcher::new(route, DownloadLimit::new(None, Clock::System, data.path())).unwrap();
    let unsigned = NameNode {
        statement: Vec::new(),
    };
    let refused = fetcher.post_name(NodeKey([1; 32]), &unsigned).await;
    let refused = refused.unwrap_err().to_string();
    assert!(
        refused.ends_with("answers 400: nobody has signed this"),
        "{refused}"
    );
}

#[tokio::test]
async fn an_unsettled_vote_is_sent_again_after_the_coordinator_was_away() {
    let mut coordinator = Coordinator::start().await;
    let module = wasm(&coordinator, ECHO);
    let running = start(config(&coordinator));
    let mut node = coordinator.welcome(LIMITS).await;
    // One after the other, so that each vote has a message of its own.
    let task = |n| vec![assignment(n, module, AssignedInput::Inline(vec![n]))];
    assign(&mut node, task(1)).await;
    let first = next_votes(&mut node).await;
    assign(&mut node, task(2)).await;
    let second = next_votes(&mut node).await;
    assert_eq!(first.first().unwrap().assignment, nonce(1));
    node.send(&ToNode::Settled {
        assignment: nonce(1),
        verdict: Settlement::Superseded,
    })
    .await;
    let reason = RefuseReason::ShuttingDown;
    node.send(&ToNode::Refuse { reason }).await;
    node.until_closed().await;
    let mut node = coordinator.welcome(LIMITS).await;
    assert_eq!(next_votes(&mut node).await, second);
    running.stop().await.unwrap();
}

#[tokio::test]
async fn a_large_output_is_sent_in_pieces_when_it_is_needed() {
    let mut coordinator = Coordinator::start().await;
    let module = wasm(&coordinator, ECHO);
    let large: Vec<u8> = (0..600_000_u32).map(|n| n.to_le_bytes()[0]).collect();
    let sha256 = coordinator.put(&large);
    let running = start(config(&coordinator));
    let mut node = coordinator.welcome(LIMITS).await;
    let len = large.len() as u64;
    let input = AssignedInput::Fetch { sha256, len };
    assign(&mut node, vec![assignment(1, module, input)]).await;
    let votes = next_votes(&mut node).await;
    assert!(votes.first().unwrap().output.is_empty());
    node.send(&ToNode::NeedOutput { sha256 }).await;
    let mut received = Vec::new();
    loop {
        let piece = |message| match message {
            ToCoordinator::Output { offset, bytes, .. } => Some((offset, bytes)),
            _ => None,
        };
        let (offset, bytes) = node.next(piece).await;
        assert_eq!(offset, received.len() as u64);
        assert!(bytes.len() <= OUTPUT_PIECE_BYTES);
        if bytes.is_empty() {
            break;
        }
        received.extend(bytes);
    }
    assert_eq!(received, large);
    running.stop().await.unwrap();
}

#[tokio::test]
async fn a_cancelled_guest_that_never_ends_makes_room_for_the_next() {
    let mut coordinator = Coordinator::start().await;
    let (endless, echo) = (wasm(&coordinator, ENDLESS), wasm(&coordinator, ECHO));
    let running = start(config(&coordinator));
    let mut node = coordinator.welcome(LIMITS).await;
    let inline = || AssignedInput::Inline(b"x".to_vec());
    let mut tasks = [1, 2].map(|number| assignment(number, endless, inline()));
    tasks[0].limits.wall_ms = 20;
    assign(&mut node, tasks.into()).await;
    // The second guest gets the only slot when the first one ends.
    assert_eq!(
        next_unable(&mut node).await,
        (nonce(1), UnableReason::WallClock)
    );
    assign(&mut node, vec![assignment(3, echo, inline())]).await;
    let assignment = nonce(2);
    node.send(&ToNode::Cancel { assignment }).await;
    assert_eq!(next_votes(&mut node).await[0].assignment, nonce(3));
    running.stop().await.unwrap();
}

#[tokio::test]
async fn a_guest_over_its_wall_clock_limit_is_given_back() {
    let mut coordinator = Coordinator::start().await;
    let endless = wasm(&coordinator, ENDLESS);
    let running = start(config(&coordinator));
    let mut node = coordinator.welcome(LIMITS).await;
    let mut task = assignment(1, endless, AssignedInput::Inline(Vec::new()));
    task.limits.wall_ms = 20;
    assign(&mut node, vec![task]).await;
    let unable = next_unable(&mut node).await;
    assert_eq!(unable, (nonce(1), UnableReason::WallClock));
    running.stop().await.unwrap();
}

#[tokio::test]
async fn what_cannot_be_fetched_or_compiled_is_given_back_with_the_reason() {
    let mut coordinator = Coordinator::start().await;
    let (echo, no_module) = (wasm(&coordinator, ECHO), coordinator.put(b"not wasm"));
    let changed = Digest([4; 32]);
    coordinator.put_as(changed, b"other bytes");
    let running = start(config(&coordinator));
    let mut node = coordinator.welcome(LIMITS).await;
    let inline = || AssignedInput::Inline(Vec::new());
    let fetch = |sha256, len| AssignedInput::Fetch { sha256, len };
    let cases = [
        (assignment(1, no_module, inline()), UnableReason::Engine),
        (
            assignment(2, Digest([3; 32]), inline()),
            UnableReason::Fetch,
        ),
        (assignment(3, echo, fetch(changed, 11)), UnableReason::Fetch),
    ];
    for (task, reason) in cases {
        let number = task.nonce;
        assign(&mut node, vec![task]).await;
        assert_eq!(next_unable(&mut node).await, (number, reason));
    }
    running.stop().await.unwrap();
}

#[tokio::test]
async fn a_volunteer_that_is_stopped_says_goodbye_and_closes() {
    let mut coordinator = Coordinator::start().await;
    let running = start(config(&coordinator));
    let mut node = coordinator.welcome(LIMITS).await;
    let joined = |message| matches!(message, ToCoordinator::Slots { free: 4 }).then_some(());
    node.next(joined).await;
    running.shutdown.cancel();
    let last = node.until_closed().await.pop();
    assert_eq!(last, Some(ToCoordinator::Goodbye));
    running.stop().await.unwrap();
}

#[tokio::test]
async fn a_volunteer_whose_key_is_used_elsewhere_ends_and_says_why() {
    let mut coordinator = Coordinator::start().await;
    let running = start(config(&coordinator));
    let mut node = coordinator.welcome(LIMITS).await;
    let reason = RefuseReason::TakenOver;
    node.send(&ToNode::Refuse { reason }).await;
    let error = running.ended.await.unwrap().unwrap_err();
    assert!(
        error.to_string().contains("only one program may use a key"),
        "{error}"
    );
}

#[tokio::test]
async fn it_connects_from_the_address_that_it_is_bound_to_and_keeps_its_key() {
    let mut coordinator = Coordinator::start().await;
    let bound = VolunteerConfig {
        bind: Some("127.0.2.1".parse().unwrap()),
        ..config(&coordinator)
    };
    let running = start(bound.clone());
    let node = coordinator.welcome(LIMITS).await;
    assert_eq!(node.from.ip().to_string(), "127.0.2.1");
    running.shutdown.cancel();
    running.ended.await.unwrap().unwrap();
    let running = start_with(Clock::System, running.data, bound);
    assert_eq!(coordinator.welcome(LIMITS).await.key, node.key);
    running.stop().await.unwrap();
}

#[tokio::test]
async fn it_joins_over_tls_when_it_is_given_the_certificate_and_only_then() {
    let signed = rcgen::generate_simple_self_signed(vec!["localhost".into()]).unwrap();
    let chain = vec![signed.cert.der().clone()];
    let key = PrivateKeyDer::try_from(signed.signing_key.serialize_der()).unwrap();
    let provider = Arc::new(platform::remote::tls::provider());
    let server = rustls::ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(chain, key)
        .unwrap();
    let tls = RustlsConfig::from_config(Arc::new(server));
    let mut coordinator = Coordinator::start_tls(tls);
    let module = wasm(&coordinator, ECHO);
    let mut trusting = config(&coordinator);
    let scratch = tempfile::tempdir().unwrap();
    let ca = scratch.path().join("ca.pem");
    std::fs::write(&ca, signed.cert.pem()).unwrap();
    let distrusting = start(config(&coordinator));
    trusting.ca = Some(ca.clone());
    let running = start(trusting);
    let mut node = coordinator.welcome(LIMITS).await;
    let input = AssignedInput::Inline(b"x".to_vec());
    assign(&mut node, vec![assignment(1, module, input)]).await;
    assert_eq!(next_votes(&mut node).await.len(), 1);
    running.stop().await.unwrap();
    assert!(coordinator.is_quiet());
    distrusting.stop().await.unwrap();
}
