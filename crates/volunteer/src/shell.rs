//! Main loop of the native volunteer: turns sockets, downloads, guests and signals into events for
//! the state machine, and carries out its effects.
//!
//! The states of the connection and of each task are in `shared::volunteer`. The shell keeps what
//! belongs to them: the socket, and for each task its download, its prepared input or its running
//! guest. A failed download or guest becomes an event, and the state machine tells the coordinator.
//! A closed socket also becomes an event, and the state machine decides when to reconnect. Tasks
//! and votes are only in memory: if the process dies, the coordinator assigns them again.

use crate::console::{Console, end_sentence};
use crate::dial::Route;
use crate::fetch::Fetcher;
use crate::introduction::Introduction;
use crate::liar::{Liar, Plan};
use crate::outputs::Outputs;
use crate::prepare::{BlobAccess, InputCache, Prepared};
use crate::proof::prove;
use crate::run::{Answer, GuestEnd, Halt};
use crate::socket::{Connection, SocketEvent};
use crate::yielding::{Findings, PauseReason, Watcher};
use answer::{AnswerContext, answer};
use anyhow::Result;
use guest_runner::{CompiledProgram, Engine, RunPhase};
use loading::Loading;
use platform::clock::Clock;
use platform::entropy::random_bytes;
use platform::known_ledgers::LedgersFile;
use shared::api::programs::{Preload, Preloads};
use shared::crypto::SecretKey;
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, ChallengeNonce, Digest, SeatNonce, UnixMs};
use shared::volunteer::protocol::{
    Assignment, Capacity, MAX_INLINE_BYTES, OUTPUT_PIECE_BYTES, RefuseReason, SignedVote,
    ToCoordinator, UnableReason, encode,
};
use shared::volunteer::{Effect, End, Event, Proof, Report, RunEnd, Volunteer};
use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Mutex, mpsc};
use tokio::task::AbortHandle;
use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;

mod answer;
mod loading;
mod pausing;

/// Size of the queue for reports of background tasks.
const MAX_REPORTS: usize = 64;

/// Reports of background tasks to the main loop.
#[derive(Debug)]
enum TaskReport {
    Proved(Proof),
    Prepared(Box<Prepared>),
    Unprepared(SeatNonce, UnableReason),
    Phase(SeatNonce, RunPhase),
    Ran(SeatNonce, GuestEnd),
    Looked(Findings),
    Listed(Option<Preloads>),
    Preloaded(Preload, Result<CompiledProgram, UnableReason>),
}

/// Components of a shell.
#[derive(Debug)]
pub(super) struct Parts {
    pub(super) volunteer: Volunteer,
    /// Taken when the node first joins.
    pub(super) introduction: Option<Introduction>,
    pub(super) engine: Engine,
    pub(super) clock: Clock,
    pub(super) key: SecretKey,
    pub(super) owners: Vec<SecretKey>,
    pub(super) route: Route,
    pub(super) fetcher: Fetcher,
    pub(super) input_cache: Arc<InputCache>,
    pub(super) slots: u16,
    /// The largest tasks that the owner allows.
    pub(super) capacity: Capacity,
    pub(super) outputs: Outputs,
    pub(super) ledgers: LedgersFile,
    pub(super) console: Console,
    pub(super) liar: Option<Liar>,
}

#[derive(Debug)]
pub(super) struct Shell {
    parts: Parts,
    /// Whether today's download limit is reached.
    is_at_download_limit: bool,
    /// Why the volunteer pauses for the machine's owner.
    pauses: Vec<PauseReason>,
    /// Running tasks that have lost time to the owner's programs.
    preempted: HashSet<SeatNonce>,
    connection: Option<Connection>,
    /// Only one output is sent at a time, so that its pieces come in order.
    sending: Arc<Mutex<()>>,
    access: Option<BlobAccess>,
    proving: CancellationToken,
    loading: Loading,
    preparing: HashMap<SeatNonce, AbortHandle>,
    prepared: HashMap<SeatNonce, Box<Prepared>>,
    running: HashMap<SeatNonce, Halt>,
    reports: mpsc::Sender<TaskReport>,
    inbox: VecDeque<Event>,
}

impl Shell {
    /// Runs a volunteer until it ends. Fails if it ended for another reason than `shutdown`.
    pub(super) async fn run(
        parts: Parts,
        watcher: Option<Watcher>,
        shutdown: CancellationToken,
    ) -> Result<()> {
        let (reports, mut arriving) = mpsc::channel(MAX_REPORTS);
        let mut shell = Self {
            is_at_download_limit: false,
            pauses: Vec::new(),
            preempted: HashSet::new(),
            parts,
            connection: None,
            sending: Arc::default(),
            access: None,
            proving: CancellationToken::new(),
            loading: Loading::default(),
            preparing: HashMap::new(),
            prepared: HashMap::new(),
            running: HashMap::new(),
            reports,
            inbox: VecDeque::from([Event::Start]),
        };
        let status = watcher
            .map(|watcher| shell.start_watcher(watcher))
            .transpose()?;

        let mut is_stopping = false;
        let mut seconds = tokio::time::interval(Duration::from_secs(1));
        seconds.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let end = loop {
            shell.update_capacity();
            if let Some(end) = shell.run_state_machine() {
                break end;
            }
            shell.preload();
            if let Some(status) = &status {
                status.send_modify(|status| shell.update_status(status));
            }

            let wake = shell.parts.volunteer.next_wake();
            let now = shell.parts.clock.now();
            tokio::select! {
                () = shutdown.cancelled(), if !is_stopping => {
                    is_stopping = true;
                    shell.inbox.push_back(Event::Stop);
                }
                heard = next_heard(&mut shell.connection) => shell.handle_socket_event(heard),
                Some(report) = arriving.recv() => shell.handle_report(report),
                () = sleep_until(now, wake) => shell.inbox.push_back(Event::Tick),
                _ = seconds.tick() => shell.show_progress(),
            }
            while let Ok(report) = arriving.try_recv() {
                shell.handle_report(report);
            }
        };

        shell.proving.cancel();
        shell.loading.cancel.cancel();
        shell.parts.console.ends(shell.parts.volunteer.record());
        if end == End::Refused(RefuseReason::Banned) {
            return Err(crate::Banned.into());
        }
        match end_sentence(&end) {
            None => Ok(()),
            Some(sentence) => anyhow::bail!(sentence),
        }
    }

    /// Tells the state machine what the cache holds, and what the download limit still allows.
    /// Called after every event. The coordinator's pings are enough to notice a new day.
    fn update_capacity(&mut self) {
        let files = &self.parts.input_cache.files;
        let left = self.parts.fetcher.limit.left();
        // Each change is a message to the coordinator, so small ones are rounded away.
        self.inbox.push_back(Event::Capacity(Capacity {
            files_bytes: files.max_bytes.min(round_down(left)),
            ..self.parts.capacity
        }));
        self.inbox.push_back(Event::FileLists(files.held_lists()));
        self.set_at_download_limit(left == 0);
    }

    /// Passes the queued events to the state machine and carries out its effects, until none are
    /// left. Returns why the volunteer ended, if it did.
    fn run_state_machine(&mut self) -> Option<End> {
        loop {
            let now = self.parts.clock.now();
            while let Some(event) = self.inbox.pop_front() {
                self.parts.volunteer.on_event(now, event);
            }

            let effects = self.parts.volunteer.take_effects();
            if effects.is_empty() {
                return None;
            }
            for effect in effects {
                if let Effect::End(end) = effect {
                    return Some(end);
                }
                self.perform(effect);
            }
        }
    }

    fn handle_socket_event(&mut self, heard: SocketEvent) {
        let event = match heard {
            SocketEvent::Opened => Event::Opened,
            SocketEvent::Message(message) => {
                let liar = self.parts.liar.as_ref();
                if liar.is_some_and(|liar| liar.ignores(&message)) {
                    return;
                }
                Event::Received(message)
            }
            SocketEvent::Garbled(error) => Event::Garbled(error),
            SocketEvent::Pinged => Event::Pinged,
            SocketEvent::Closed(why) => {
                self.connection = None;
                self.access = None;
                self.proving.cancel();
                Event::Closed {
                    why,
                    jitter: u16::from_le_bytes(random_bytes()),
                }
            }
        };
        self.inbox.push_back(event);
    }

    fn handle_report(&mut self, report: TaskReport) {
        let event = match report {
            TaskReport::Looked(findings) => return self.handle_findings(findings),
            TaskReport::Listed(list) => return self.loading.handle_list(list),
            TaskReport::Preloaded(program, result) => {
                return self.loading.handle_loaded(program, result);
            }
            TaskReport::Proved(proof) => Event::Proved(proof),
            TaskReport::Prepared(prepared) => {
                let nonce = prepared.assignment.nonce;
                if self.preparing.remove(&nonce).is_none() {
                    return; // discarded meanwhile
                }
                self.prepared.insert(nonce, prepared);
                Event::Prepared(nonce)
            }
            TaskReport::Unprepared(nonce, reason) => {
                self.preparing.remove(&nonce);
                Event::Unprepared(nonce, reason)
            }
            TaskReport::Phase(nonce, RunPhase::Waiting) => Event::Delayed(nonce),
            TaskReport::Phase(nonce, RunPhase::Running) => Event::Began(nonce),
            TaskReport::Ran(nonce, ended) => {
                self.running.remove(&nonce);
                if let Some(warning) = self.parts.engine.take_warning() {
                    self.parts.console.warn(&warning);
                }
                let ended = self.excuse_timeout(nonce, ended);
                Event::Ran(nonce, self.keep_output(ended))
            }
        };
        self.inbox.push_back(event);
    }

    fn keep_output(&mut self, ended: GuestEnd) -> RunEnd {
        match ended {
            GuestEnd::Done(answer) => {
                let Answer {
                    outcome,
                    output,
                    stderr_tail,
                } = answer;
                match self.parts.outputs.keep(outcome.output_sha256, output) {
                    Ok(()) => RunEnd::Done {
                        outcome,
                        stderr_tail,
                    },
                    Err(error) => {
                        tracing::error!("cannot keep an output: {error:#}");
                        RunEnd::Unable(UnableReason::HostMemory)
                    }
                }
            }
            GuestEnd::Unable(reason) => RunEnd::Unable(reason),
            GuestEnd::Halted => RunEnd::Halted,
        }
    }

    /// Carries out one effect of the state machine.
    fn perform(&mut self, effect: Effect) {
        match effect {
            Effect::Open => self.connection = Some(Connection::open(self.parts.route.clone())),
            Effect::Close => match &self.connection {
                Some(connection) => connection.close(),
                None => self.handle_socket_event(SocketEvent::Closed("closed".into())),
            },
            Effect::Prove {
                nonce,
                chain_id,
                work_bits,
            } => self.prove(nonce, chain_id, work_bits),
            Effect::Remember { origin } => {
                let url = self.parts.route.address.to_string();
                if let Err(error) = self.parts.ledgers.set_joined(&url, origin) {
                    tracing::warn!("cannot remember the ledger: {error}");
                }
            }
            Effect::Admit { blob_token, limits } => {
                self.access = Some(BlobAccess {
                    blob_token: blob_token.into(),
                    limits,
                });
            }
            Effect::Send(message) => self.send(message),
            Effect::SendVotes(votes) => self.send_votes(votes),
            Effect::Prepare(assignment) => self.prepare(assignment),
            Effect::Discard(nonce) => {
                if let Some(task) = self.preparing.remove(&nonce) {
                    task.abort();
                }
                self.prepared.remove(&nonce);
            }
            Effect::Run(nonce) => self.start_guest(nonce),
            Effect::Halt(nonce) => {
                if let Some(halt) = self.running.get(&nonce) {
                    halt.halt();
                }
                if let Some(liar) = &mut self.parts.liar {
                    liar.dropped(nonce);
                }
            }
            Effect::Sign { chain_id, vote } => {
                let signature = match &mut self.parts.liar {
                    None => self.parts.key.sign(&vote.encode(chain_id)),
                    Some(liar) => liar.sign(chain_id, &vote),
                };
                self.inbox.push_back(Event::Signed(vote.nonce, signature));
            }
            Effect::SendOutput(sha256) => self.send_output(sha256),
            Effect::Forget(sha256) => {
                if !self.parts.volunteer.needs_output(sha256) {
                    self.parts.outputs.forget(sha256);
                }
            }
            Effect::Report(report) => self.report(&report),
            Effect::End(_) => {} // handled by the main loop
        }
    }

    /// Answers a challenge on another thread, because the puzzle may take seconds.
    fn prove(&mut self, nonce: ChallengeNonce, chain_id: ChainId, work_bits: u8) {
        self.proving = CancellationToken::new();
        let key = self.parts.key.clone();
        let owners = self.parts.owners.clone();
        let stop = self.proving.clone();
        let reports = self.reports.clone();
        tokio::spawn(async move {
            let solve = move || prove(&key, &owners, chain_id, nonce, work_bits, &stop);
            if let Ok(Some(proof)) = tokio::task::spawn_blocking(solve).await {
                let _ = reports.send(TaskReport::Proved(proof)).await;
            }
        });
    }

    fn report(&mut self, report: &Report) {
        if let Some(liar) = &mut self.parts.liar
            && let Report::Settled {
                assignment,
                verdict,
            } = report
        {
            liar.settled(*assignment, *verdict);
        }
        // The line with the reasons of a pause stays the last word on why nothing runs.
        if self.pauses.is_empty() || !matches!(report, Report::Idle(_)) {
            self.parts.console.report(report);
        }
        if let Report::Joined { origin } = report
            && let Some(introduction) = self.parts.introduction.take()
        {
            tokio::spawn(introduction.send(ChainId::of_origin(origin)));
        }
    }

    fn send(&mut self, message: ToCoordinator) {
        let message = match (message, &self.parts.liar) {
            (ToCoordinator::Alive { running }, Some(liar)) => ToCoordinator::Alive {
                running: liar.renewed(running),
            },
            (message, _) => message,
        };
        self.send_frame(encode(&message));
    }

    fn send_frame(&self, frame: Vec<u8>) {
        if let Some(connection) = &self.connection
            && !connection.send(frame)
        {
            tracing::warn!("the coordinator reads too slowly: reconnecting");
            connection.close();
        }
    }

    fn send_votes(&mut self, mut votes: Vec<SignedVote>) {
        votes.retain_mut(|vote| {
            if vote.outcome.output_len > MAX_INLINE_BYTES as u64 {
                return true;
            }
            match self.parts.outputs.get(vote.outcome.output_sha256) {
                Ok(output) => vote.output = output.to_vec(),
                Err(error) => tracing::error!("a vote loses its output: {error:#}"),
            }
            vote.output.len() as u64 == vote.outcome.output_len
        });

        let batches = match &mut self.parts.liar {
            None => vec![votes],
            Some(liar) => liar.votes(votes),
        };
        for batch in batches {
            self.send_frame(encode(&ToCoordinator::Vote(batch)));
        }
    }

    fn prepare(&mut self, assignment: Arc<Assignment>) {
        let nonce = assignment.nonce;
        let Some(access) = self.access.clone() else {
            self.inbox
                .push_back(Event::Unprepared(nonce, UnableReason::Fetch));
            return;
        };

        let input_cache = Arc::clone(&self.parts.input_cache);
        let reports = self.reports.clone();
        let cancel = self.loading.cancel.clone();
        let task = tokio::spawn(async move {
            let prepared = Box::pin(input_cache.prepare(assignment, access, cancel)).await;
            let item = match prepared {
                Ok(prepared) => TaskReport::Prepared(Box::new(prepared)),
                Err(reason) => TaskReport::Unprepared(nonce, reason),
            };
            let _ = reports.send(item).await;
        });
        self.preparing.insert(nonce, task.abort_handle());
    }

    fn start_guest(&mut self, nonce: SeatNonce) {
        let Some(prepared) = self.prepared.remove(&nonce) else {
            let end = RunEnd::Unable(UnableReason::Engine);
            self.inbox.push_back(Event::Ran(nonce, end));
            return;
        };

        let lease_ms = self
            .access
            .as_ref()
            .map_or(0, |access| access.limits.lease_ms);
        let phases = self.reports.clone();
        let means = AnswerContext {
            engine: self.parts.engine.clone(),
            clock: self.parts.clock.clone(),
            fetcher: self.parts.fetcher.clone(),
            on_phase: Box::new(move |phase| {
                // Fails only when the volunteer has ended.
                let _ = phases.blocking_send(TaskReport::Phase(nonce, phase));
            }),
        };
        let plan = match &mut self.parts.liar {
            None => Plan::Honest,
            Some(liar) => liar.plan(means.clock.now(), &prepared.assignment, lease_ms),
        };

        let halt = Halt::default();
        let reports = self.reports.clone();
        self.running.insert(nonce, halt.clone());
        tokio::spawn(async move {
            let ended = answer(means, *prepared, plan, halt).await;
            let _ = reports.send(TaskReport::Ran(nonce, ended)).await;
        });
    }

    fn send_output(&self, sha256: Digest) {
        let Some(connection) = &self.connection else {
            return;
        };
        let output = match self.parts.outputs.get(sha256) {
            Ok(output) => output,
            Err(error) => {
                tracing::error!("an output that is needed is lost: {error:#}");
                return;
            }
        };

        let pieces = connection.pieces();
        let sending = Arc::clone(&self.sending);
        tokio::spawn(async move {
            let _turn = sending.lock().await;
            let mut offset = 0;
            // An empty piece marks the end.
            let end: &[u8] = &[];
            for piece in output.chunks(OUTPUT_PIECE_BYTES).chain([end]) {
                let message = ToCoordinator::Output {
                    sha256,
                    offset,
                    bytes: piece.to_vec(),
                };
                offset = offset.saturating_add(piece.len() as u64);
                if pieces.send(encode(&message)).await.is_err() {
                    return; // the connection is gone
                }
            }
        });
    }
}

/// Keeps the four highest bits of a number.
fn round_down(bytes: u64) -> u64 {
    let step = 1_u64 << bytes.max(1).ilog2().saturating_sub(3);
    bytes / step * step
}

async fn next_heard(connection: &mut Option<Connection>) -> SocketEvent {
    match connection {
        Some(connection) => match connection.heard.recv().await {
            Some(heard) => heard,
            None => SocketEvent::Closed("closed".into()),
        },
        None => std::future::pending().await,
    }
}

/// Waits until `wake`. `None` never ends.
async fn sleep_until(now: UnixMs, wake: Option<UnixMs>) {
    match wake {
        Some(wake) => tokio::time::sleep(Duration::from_millis(wake.since(now))).await,
        None => std::future::pending().await,
    }
}
