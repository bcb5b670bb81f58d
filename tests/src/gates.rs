//! Gates between a leader and its storage nodes. They see every request and answer, and can stop
//! all of them at one exact step of a block's way to its quorum, so that a test can kill processes
//! there.

use crate::between::{Asked, read_request};
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, NodeKey};
use shared::ledger::entry::ban::Ban;
use shared::ledger::entry::header::Header;
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::Note;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Condvar, Mutex, MutexGuard};
use std::time::{Duration, Instant};
use storage_node::wire::{self, Append, CommitProof};

/// Timeout for a step.
const TIMEOUT: Duration = Duration::from_mins(2);

/// Steps of a block at which it can be stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    /// Its header is in the leader's database; no storage node has heard of it.
    Persisted,
    /// This number of storage nodes has it on disk; the leader has not heard that.
    Accepted(usize),
    /// The leader has the acks of a quorum and has signed the checkpoint; no storage node has heard
    /// of it.
    Acknowledged,
    /// This number of storage nodes has cosigned it; the leader has not heard that.
    Cosigned(usize),
    /// The leader has just heard the last of this number of cosignatures. It records the block as
    /// stored and reports it.
    Certified(usize),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Verb {
    Append,
    Commit,
}

/// What a request is about.
#[derive(Debug, Clone, PartialEq, Eq)]
struct About {
    verb: Verb,
    height: u64,
    /// Nodes that the sent block bans.
    banned: Vec<NodeKey>,
}

/// The step at which the test wants to stop.
#[derive(Debug)]
struct Stop {
    verb: Verb,
    /// The block's height; `None` until a block is sent that bans a node for the first time.
    height: Option<u64>,
    /// Number of storage nodes that do the step before everything stops.
    nodes: usize,
    /// Whether the leader hears their answers.
    is_heard: bool,
    /// Storage nodes that may do it.
    admitted: BTreeSet<usize>,
    /// Those that have done it.
    done: BTreeSet<usize>,
}

#[derive(Debug, Default)]
struct State {
    /// The newest block that a leader has sent.
    height: Option<u64>,
    /// Nodes that were banned in a block that was sent.
    banned: BTreeSet<NodeKey>,
    stop: Option<Stop>,
    is_stopped: bool,
    /// How often the gates were opened. Requests that were held before are dropped.
    openings: u64,
    /// Roots of each log size that was cosigned.
    roots: BTreeMap<u64, BTreeSet<Digest>>,
}

#[derive(Debug, Default)]
struct Shared {
    state: Mutex<State>,
    changed: Condvar,
}

/// One gate in front of each storage node. They run until the test's process ends.
#[derive(Debug)]
pub struct Gates {
    shared: Arc<Shared>,
    urls: Vec<String>,
}

impl Gates {
    /// Starts gates in front of these storage nodes.
    pub fn before(nodes: &[SocketAddr]) -> Self {
        let shared = Arc::new(Shared::default());
        let mut urls = Vec::new();
        for (number, node) in nodes.iter().copied().enumerate() {
            let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
            let address = listener.local_addr();
            let address = address.expect("a bound socket has an address");
            urls.push(format!("http://{address}"));
            let shared = Arc::clone(&shared);
            std::thread::spawn(move || {
                for leader in listener.incoming().flatten() {
                    let shared = Arc::clone(&shared);
                    // A peer that closes the connection wants no answer.
                    std::thread::spawn(move || pass(&leader, number, node, &shared));
                }
            });
        }
        Self { shared, urls }
    }

    /// `--storage URL` for each of them, for `manyhands serve`.
    pub fn serve_args(&self) -> Vec<String> {
        let urls = self.urls.iter().cloned();
        urls.flat_map(|url| ["--storage".to_owned(), url]).collect()
    }

    /// Stops the first block that no storage node has heard of yet, at this step. Then nothing
    /// passes until [`Gates::open`].
    pub fn stop_next_at(&self, step: Step) {
        self.stop(step, false);
    }

    /// Like [`stop_next_at`](Self::stop_next_at), for the first block that bans a node that no
    /// earlier block has banned. It may have the height of an earlier block, because a new leader
    /// cuts blocks again that have no quorum.
    pub fn stop_next_ban_at(&self, step: Step) {
        self.stop(step, true);
    }

    fn stop(&self, step: Step, awaits_ban: bool) {
        let (verb, nodes, is_heard) = match step {
            Step::Persisted => (Verb::Append, 0, false),
            Step::Accepted(nodes) => (Verb::Append, nodes, false),
            Step::Acknowledged => (Verb::Commit, 0, false),
            Step::Cosigned(nodes) => (Verb::Commit, nodes, false),
            Step::Certified(nodes) => (Verb::Commit, nodes, true),
        };
        let mut state = self.shared.lock();
        let next = state.height.map_or(0, |height| height + 1);
        state.stop = Some(Stop {
            verb,
            height: (!awaits_ban).then_some(next),
            nodes,
            is_heard,
            admitted: BTreeSet::new(),
            done: BTreeSet::new(),
        });
    }

    /// Waits until everything stops, and returns the indexes of the storage nodes that have done
    /// the step.
    pub fn wait_until_stopped(&self) -> BTreeSet<usize> {
        let began = Instant::now();
        let mut state = self.shared.lock();
        while !state.is_stopped {
            let left = TIMEOUT.saturating_sub(began.elapsed());
            assert!(!left.is_zero(), "it does not come to {:?}", state.stop);
            let waited = self.shared.changed.wait_timeout(state, left);
            state = waited.expect("no gate panics").0;
        }
        let stop = state.stop.as_ref().expect("it was stopped by this");
        stop.done.clone()
    }

    /// Lets everything pass again. Requests that were held are dropped: their senders must repeat
    /// them.
    pub fn open(&self) {
        let mut state = self.shared.lock();
        state.stop = None;
        state.is_stopped = false;
        state.openings += 1;
        self.shared.changed.notify_all();
    }

    /// Roots of each log size that storage nodes have cosigned for a leader.
    pub fn cosigned_roots(&self) -> BTreeMap<u64, BTreeSet<Digest>> {
        self.shared.lock().roots.clone()
    }
}

impl Stop {
    fn is_at(&self, about: Option<&About>) -> bool {
        about.is_some_and(|about| about.verb == self.verb && Some(about.height) == self.height)
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no gate panics")
    }

    /// Whether a request may go to the storage node.
    fn may_ask(&self, node: usize, about: Option<&About>) -> bool {
        let mut state = self.lock();
        if let Some(about) = about.filter(|about| about.verb == Verb::Append) {
            state.height = state.height.max(Some(about.height));
            let known = state.banned.len();
            state.banned.extend(&about.banned);
            let has_new_ban = state.banned.len() > known;
            if let Some(stop) = state.stop.as_mut()
                && stop.height.is_none()
                && has_new_ban
            {
                stop.height = Some(about.height);
            }
        }
        if !state.is_stopped {
            let Some(stop) = state.stop.as_mut().filter(|stop| stop.is_at(about)) else {
                return true;
            };
            if stop.admitted.contains(&node) || stop.admitted.len() < stop.nodes {
                stop.admitted.insert(node);
                return true;
            }
            state.is_stopped = stop.nodes == 0;
        }
        self.hold(state)
    }

    /// Whether the leader may hear the answer. `is_done`: the storage node has done what it was
    /// asked.
    fn may_answer(&self, node: usize, about: Option<&About>, is_done: bool) -> bool {
        let mut state = self.lock();
        if !state.is_stopped {
            let stop = state.stop.as_mut();
            let Some(stop) = stop.filter(|stop| stop.is_at(about) && is_done) else {
                return true;
            };
            stop.done.insert(node);
            let is_heard = stop.is_heard;
            state.is_stopped = stop.done.len() == stop.nodes;
            if is_heard {
                self.changed.notify_all();
                return true;
            }
        }
        self.hold(state)
    }

    /// Waits until the gates are opened again. Returns `false`, because the request is outdated
    /// then.
    fn hold(&self, mut state: MutexGuard<'_, State>) -> bool {
        self.changed.notify_all();
        let openings = state.openings;
        while state.openings == openings {
            state = self.changed.wait(state).expect("no gate panics");
        }
        false
    }

    /// Records a checkpoint that a storage node has cosigned.
    fn cosigned(&self, note: &str) {
        let note = Note::parse(note.as_bytes()).expect("a storage node has read it");
        let checkpoint: Checkpoint = note.text().parse().expect("a storage node has read it");
        let mut state = self.lock();
        let roots = state.roots.entry(checkpoint.size).or_default();
        roots.insert(checkpoint.root);
    }
}

/// Passes one request on, and its answer back.
fn pass(
    mut leader: &TcpStream,
    number: usize,
    node: SocketAddr,
    shared: &Shared,
) -> std::io::Result<()> {
    let asked = read_request(leader)?;
    let (about, notes) = read(&asked);
    if !shared.may_ask(number, about.as_ref()) {
        return Ok(());
    }
    let mut upstream = TcpStream::connect(node)?;
    upstream.write_all(&asked.head)?;
    upstream.write_all(&asked.body)?;
    let mut answer = Vec::new();
    upstream.read_to_end(&mut answer)?;
    let is_done = answer.starts_with(b"HTTP/1.1 200");
    if is_done {
        for note in &notes {
            shared.cosigned(note);
        }
    }
    if shared.may_answer(number, about.as_ref(), is_done) {
        leader.write_all(&answer)?;
    }
    Ok(())
}

/// What a request is about, and the checkpoints that are cosigned when it is done.
fn read(asked: &Asked) -> (Option<About>, Vec<String>) {
    let what = asked.what();
    // The query names the receiver.
    match what.split('?').next().unwrap_or_default() {
        "POST /api/v1/storage/append" => {
            let append: Append = wire::decode(&asked.body).expect("a leader's words");
            let (header, _) = append.header.split_last_chunk::<64>().expect("a signature");
            let (_, header) = Header::decode(header).expect("a leader's header");
            let entries = append.entries.iter();
            let bans = entries.filter_map(|entry| Ban::decode(entry).ok());
            let about = About {
                verb: Verb::Append,
                height: header.height,
                banned: bans.map(|(_, ban)| ban.node_key).collect(),
            };
            let previous = append.previous.map(|proof| proof.log_note);
            (Some(about), previous.into_iter().collect())
        }
        "POST /api/v1/storage/commit" => {
            let proof: CommitProof = wire::decode(&asked.body).expect("a leader's words");
            let about = About {
                verb: Verb::Commit,
                height: proof.height,
                banned: Vec::new(),
            };
            (Some(about), vec![proof.log_note])
        }
        _ => (None, Vec::new()),
    }
}
