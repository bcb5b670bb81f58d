//! Main loop of the browser's volunteer. It turns each [`Message`] into events for the state
//! machine, and has its parts carry out the effects.
//!
//! States ([`Stage`]): the worker is `Asleep` until the page sends Start. It is then `Preparing`: it
//! requests the lock that allows one node per browser profile, and loads the key. If another tab
//! holds the lock, it stays in `OtherTab` until the user takes over. With the key it creates the
//! state machine and is `Running`. For another key, the page starts another worker.
//!
//! Messages come from the page and other tabs (`commands`), and from the parts: the socket
//! ([`Link`]), downloads and sandboxes ([`Work`]), signing ([`Identity`]) and [`Timers`]. They are
//! handled one at a time, without waiting. After each batch, [`Display`] updates the pages.
//!
//! Failures: a failed download or a crashed sandbox affects only the tasks that needed it, and they
//! go back to the coordinator. After a lost connection the state machine reconnects. A lost lock, an
//! unusable key, sandbox code that cannot be loaded or a final refusal ends the node for good
//! ([`Shell::end`]); the page starts a new worker to try again. Only the key, the ledger's origin
//! and the caches outlive the worker. The coordinator reassigns tasks that have no vote.

mod commands;

use super::display::Display;
use super::identity::{self, Identity};
use super::input_cache::{BlobAccess, Download, InputCache};
use super::link::Link;
use super::lock::{NodeLock, check_open_jobs};
use super::offer::Offer;
use super::port::Port;
use super::status::{Connection, Load, Stage, Status};
use super::timers::Timers;
use super::work::Work;
use super::{Message, Supervisor, browser_name};
use crate::clock;
use crate::keys::KeyError;
use page_protocol::volunteer::{Counts, PauseCause, Reason, Snapshot, Start};
use shared::ids::{NodeKey, UnixMs};
use shared::volunteer::preload::{PreloadEnd, Preloader};
use shared::volunteer::progress::ProgressTracker;
use shared::volunteer::protocol::{Assignment, Capacity, ProjectChoice, UnableReason};
use shared::volunteer::{Effect, End, Event, Report, Volunteer, WorkMode};
use std::collections::VecDeque;
use std::rc::{Rc, Weak};
use std::sync::Arc;
use wasm_bindgen_futures::spawn_local;

#[derive(Debug)]
pub(super) struct Shell {
    /// Settings with which the user pressed Start.
    start: Option<Start>,
    project: Option<ProjectChoice>,
    engine: String,
    lock: Option<NodeLock>,
    /// The state machine. It exists once the key is loaded.
    volunteer: Option<Volunteer>,
    /// The mode that the state machine was last set to.
    mode: WorkMode,
    /// Events that wait for the state machine.
    events: VecDeque<Event>,
    status: Status,
    identity: Identity,
    link: Link,
    input_cache: Rc<InputCache>,
    preloader: Preloader,
    progress: ProgressTracker,
    /// Replacing it cancels all downloads.
    unpaused: Rc<()>,
    work: Work,
    timers: Timers,
    display: Display,
}

impl Shell {
    pub(super) fn new(port: Port) -> Self {
        let user_agent = port.scope().navigator().user_agent().unwrap_or_default();
        Self {
            start: None,
            project: None,
            engine: browser_name::engine(&user_agent),
            lock: None,
            volunteer: None,
            mode: WorkMode::Active,
            events: VecDeque::new(),
            status: Status::new(),
            identity: Identity::default(),
            link: Link::default(),
            input_cache: InputCache::new(Offer::SMALL),
            preloader: Preloader::default(),
            progress: ProgressTracker::default(),
            unpaused: Rc::default(),
            work: Work::default(),
            timers: Timers::default(),
            display: Display::new(port),
        }
    }

    /// Handles one message and everything that follows from it.
    pub(super) fn handle(&mut self, supervisor: &Supervisor, message: Message) {
        let (events, link, work) = (&mut self.events, &mut self.link, &mut self.work);
        match message {
            Message::Page(message) => self.handle_page_message(supervisor, message),
            Message::TabCommand(command) => self.handle_tab_command(command),
            Message::StatusRequested => self.display.repeat(),
            Message::JobsChanged => check_open_jobs(supervisor),
            Message::HasOpenJob(is_open) => self.status.distributing = is_open,
            // A node names its owner's keys only when it joins, so it must join again.
            Message::OwnerChanged if link.has_socket() => {
                let closed = link.close("the submitter's key of this browser is another");
                events.extend([closed, Event::Retry]);
            }
            Message::OwnerChanged => {} // the next connection uses the new key
            Message::Lock(event) => self.handle_lock_event(supervisor, event),
            Message::KeyLoaded(key) => self.start_volunteer(key),
            Message::Socket(number, event) => events.extend(link.receive(number, event)),
            Message::Volunteer(event) => events.push_back(event),
            Message::SandboxLoaded(code) => {
                if let Err(reason) = work.handle_code(events, supervisor, code) {
                    self.end(reason);
                }
            }
            Message::Prepared(nonce, result) => work.handle_prepared(events, nonce, result),
            // A download that broke with the connection is repeated once the node has joined again.
            Message::Preloaded(PreloadEnd::Loaded(module, Err(UnableReason::Fetch)))
                if self.status.connection != Connection::Joined =>
            {
                let end = PreloadEnd::Loaded(module, Err(UnableReason::Stopped));
                self.preloader.end_step(end);
            }
            Message::Preloaded(end) => self.preloader.end_step(end),
            Message::Fetched(bytes) => link.traffic.add_received(bytes),
            Message::Sandbox(number, message) => {
                if message.is_unreadable() {
                    self.input_cache.files.forget_verified();
                }
                work.handle_sandbox_message(events, number, message);
            }
            Message::SendPieces => link.read_next_piece(supervisor, &work.outputs),
            Message::Piece(number, sha256, piece) => {
                events.extend(link.send_piece(supervisor, &work.outputs, number, sha256, piece));
            }
            Message::CannotSign(error) => self.end_without_key(&error),
            Message::Tick => events.push_back(Event::Tick),
            Message::Heartbeat => {
                let now = clock::now();
                if let Some(frozen_ms) = self.timers.record_heartbeat(now) {
                    self.status.frozen = Some((frozen_ms, now));
                    events.push_back(Event::Tick);
                }
                check_open_jobs(supervisor);
            }
        }
        self.run_state_machine(supervisor);
    }

    /// Passes the queued events to the state machine and carries out its effects, until none are
    /// left.
    fn run_state_machine(&mut self, supervisor: &Supervisor) {
        let on_battery = self.status.paused.contains(&PauseCause::Battery);
        self.events.push_back(Event::OnBattery(on_battery));
        let wanted = self.status.work_mode();
        if wanted != self.mode && self.volunteer.is_some() {
            self.mode = wanted;
            if wanted == WorkMode::Paused {
                self.unpaused = Rc::default();
            }
            self.events.push_back(Event::SetMode(wanted));
        }
        self.events.push_back(Event::Capacity(self.capacity()));
        self.events
            .push_back(Event::FileLists(self.input_cache.files.lists()));
        loop {
            let Some(volunteer) = &mut self.volunteer else {
                self.events.clear(); // there is no state machine yet
                return;
            };
            while let Some(event) = self.events.pop_front() {
                volunteer.on_event(clock::now(), event);
            }
            let effects = volunteer.take_effects();
            if effects.is_empty() {
                return;
            }
            // The next guest begins before the vote on the last one is signed.
            let (signing, others): (Vec<_>, Vec<_>) = effects
                .into_iter()
                .partition(|effect| matches!(effect, Effect::Sign { .. }));
            for effect in others.into_iter().chain(signing) {
                self.perform(supervisor, effect);
            }
        }
    }

    /// Carries out one effect of the state machine.
    fn perform(&mut self, supervisor: &Supervisor, effect: Effect) {
        let (events, link, work) = (&mut self.events, &mut self.link, &mut self.work);
        match effect {
            Effect::Open => events.extend(link.open(supervisor, self.display.port.scope())),
            Effect::Close => events.push_back(link.close("closed")),
            Effect::Prove {
                nonce,
                chain_id,
                work_bits,
            } => {
                let wanted = link.begin_challenge();
                self.identity
                    .answer_challenge(supervisor, chain_id, nonce, work_bits, wanted);
            }
            Effect::Remember { origin } => {
                work.forget_votes();
                identity::save_origin(origin);
            }
            Effect::Admit { blob_token, limits } => {
                link.access = Some(BlobAccess { blob_token, limits });
            }
            Effect::Send(message) => events.extend(link.send(&message)),
            Effect::SendVotes(votes) => events.extend(link.send_votes(&work.outputs, votes)),
            Effect::Prepare(assignment) => self.prepare(supervisor, assignment),
            Effect::Discard(nonce) => work.discard(nonce),
            Effect::Run(nonce) => work.run(events, supervisor, nonce),
            Effect::Halt(nonce) => work.halt(events, nonce),
            Effect::Sign { chain_id, vote } => self.identity.sign_vote(supervisor, chain_id, &vote),
            Effect::SendOutput(sha256) => link.send_output(supervisor, &work.outputs, sha256),
            Effect::Forget(sha256) => {
                let is_needed = |volunteer: &Volunteer| volunteer.needs_output(sha256);
                if !self.volunteer.as_ref().is_some_and(is_needed) {
                    work.outputs.forget(sha256);
                }
            }
            Effect::Report(report) => self.handle_report(report),
            Effect::End(End::Stopped) => {} // `Shell::end` has reported it
            Effect::End(End::Refused(reason)) => self.end(Reason::of_refusal(reason)),
            Effect::End(End::FalseChain { .. }) => self.end(Reason::FalseLedger),
            // The server has gone back to an earlier release. A reload brings its own page.
            Effect::End(End::OldCoordinator) => self.end(Reason::Outdated),
        }
    }

    fn prepare(&mut self, supervisor: &Supervisor, assignment: Arc<Assignment>) {
        let nonce = assignment.nonce;
        let Some(access) = self.link.access.clone() else {
            return self
                .events
                .push_back(Event::Unprepared(nonce, UnableReason::Fetch));
        };
        let wanted = self.work.prepares(nonce);
        let download = self.download(supervisor, access, wanted);
        let input_cache = Rc::clone(&self.input_cache);
        spawn_local(async move {
            let prepared = input_cache.prepare(&download, assignment).await;
            download
                .supervisor
                .send(Message::Prepared(nonce, prepared.map(Box::new)));
        });
    }

    /// Begins the next step of preloading, if one is due.
    fn preload(&mut self, supervisor: &Supervisor) {
        let (Some(volunteer), Some(access)) = (&self.volunteer, &self.link.access) else {
            return;
        };
        let (cache, data_left) = (Rc::clone(&self.input_cache), self.link.traffic.remaining());
        let (now, room) = (clock::now(), cache.offer.program_cache_bytes);
        let fits = |program: &_| cache.may_preload(program, data_left);
        if let Some(step) = self.preloader.next_step(now, volunteer, room, fits) {
            let download = self.download(supervisor, access.clone(), Rc::downgrade(&self.unpaused));
            spawn_local(async move {
                let end = cache.preload(&download, step).await;
                download.supervisor.send(Message::Preloaded(end));
            });
        }
    }

    fn download(&self, supervisor: &Supervisor, access: BlobAccess, wanted: Weak<()>) -> Download {
        Download {
            supervisor: supervisor.clone(),
            access,
            progress: self.progress.clone(),
            wanted,
            unpaused: Rc::downgrade(&self.unpaused),
        }
    }

    fn handle_report(&mut self, report: Report) {
        match report {
            Report::Joined { origin } => {
                self.identity.origin = Some(origin);
                self.status.connection = Connection::Joined;
            }
            Report::OtherLedger { .. } => {} // the page shows the origin
            Report::Computing(_) => {
                self.status.idle = None;
                self.status.frozen = None;
            }
            Report::Idle(reason) => self.status.idle = Some(reason),
            Report::Notice(text) => self.status.notice = Some(text),
            Report::Offline {
                retry_ms, refused, ..
            } => {
                if self.status.stage == Stage::Running {
                    let retry_at_ms = clock::now().plus(retry_ms);
                    self.status.connection = Connection::Offline {
                        retry_at_ms,
                        refused,
                    };
                }
            }
            Report::Settled {
                assignment,
                verdict,
            } => self.work.settled(assignment, verdict),
            Report::Stored { assignment, index } => self.work.stored(assignment, index),
            Report::Unable { assignment, reason } => self.work.unable(&assignment, reason),
        }
    }

    fn capacity(&self) -> Capacity {
        Capacity {
            only_public: self.start.as_ref().is_some_and(|start| start.only_public),
            ..self.input_cache.capacity(self.link.traffic.remaining())
        }
    }

    /// Called when the queue is empty: ends a node that has finished, sets the timer and updates
    /// the status.
    pub(super) fn finish_batch(&mut self, supervisor: &Supervisor) {
        let Some(volunteer) = &self.volunteer else {
            return self.show(supervisor);
        };
        self.status.load = if self.work.runs() {
            Load::Runs
        } else if volunteer.holds_nothing() {
            Load::Nothing
        } else {
            Load::Held
        };
        if self.status.finishing && self.status.load == Load::Nothing {
            self.end(Reason::StoppedByUser);
            self.run_state_machine(supervisor);
        }
        self.preload(supervisor);
        let wake = self.volunteer.as_ref().and_then(Volunteer::next_wake);
        self.timers.set_alarm(supervisor, wake);
        self.show(supervisor);
    }

    fn show(&mut self, supervisor: &Supervisor) {
        let now = clock::now();
        let shown = self.status.shown(now);
        if self.start.is_some() && self.display.is_due(supervisor, now, shown) {
            self.display.show(self.snapshot(now));
        }
    }

    /// The current status for the pages.
    fn snapshot(&self, now: UnixMs) -> Snapshot {
        let (phase, reason) = self.status.shown(now);
        let record = self.volunteer.as_ref().map(Volunteer::record);
        let record = record.unwrap_or_default();
        let (start, key) = (self.start.as_ref(), self.identity.key.as_ref());
        let receipts = self.work.receipts.iter().map(|(_, receipt)| receipt);
        let preloaded = self.preloader.loaded().map(|one| one.program.clone());
        Snapshot {
            phase,
            reason,
            progress: self.progress.read(now),
            preloaded: preloaded.collect(),
            running: self.work.running.values().cloned().collect(),
            counts: Counts {
                verified: record.accepted,
                credit: record.credit,
                pending: record.pending,
                rejected: record.rejected,
                superseded: record.superseded,
                unable: record.unable,
            },
            receipts: receipts.cloned().collect(),
            helped: self.work.session.jobs().to_vec(),
            per_minute: self.work.session.per_minute(now),
            last_unable: self.work.last_unable,
            slots: start.map_or(0, |start| start.slots),
            memory_pages: start.map_or(0, |start| start.memory_pages),
            node_key: key.map(|key| NodeKey(key.public)),
            key_storage: key.map(|key| key.storage),
            guest_us: self.work.guest_us,
            bytes_in: self.link.traffic.received,
            bytes_out: self.link.traffic.sent,
            engine: self.engine.clone(),
            origin: self.identity.origin.clone(),
            notice: self.status.notice.clone(),
            started_at_ms: self.status.started_at,
        }
    }

    fn end_without_key(&mut self, error: &KeyError) {
        self.end(match error {
            KeyError::Unreadable(_) | KeyError::Damaged(_) => Reason::KeyUnreadable,
            KeyError::Entropy | KeyError::Signing(_) => Reason::Unsupported {
                feature: error.to_string(),
            },
        });
    }

    /// Stops all guests at once and releases the lock. The worker closes shortly afterwards.
    fn end(&mut self, reason: Reason) {
        if self.status.ended.is_some() {
            return;
        }
        self.status.ended = Some(reason);
        self.lock = None;
        self.timers = Timers::default();
        self.unpaused = Rc::default();
        self.preloader = Preloader::default();
        self.progress = ProgressTracker::default();
        self.events.push_back(Event::Stop);
        self.work.clear();
        self.display.close(self.snapshot(clock::now()));
    }
}
