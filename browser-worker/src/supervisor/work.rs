//! Tasks of the node, from the download to the receipt.

use super::file_index::FileLease;
use super::input_cache::Prepared;
use super::outputs::Outputs;
use super::pool::{Guests, Pool};
use super::{Message, Supervisor};
use crate::clock;
use crate::run_request::{FullReport, FullRequest, Report, RunRequest};
use crate::sandbox_worker::{FromSandbox, SandboxCode, SandboxCodeError};
use page_protocol::volunteer::{MAX_RECEIPTS, Reason, Receipt, RunningTask, Session, Unable};
use shared::guest::argv::{Stage, argv};
use shared::ids::{SeatNonce, UnixMs};
use shared::volunteer::protocol::{Assignment, Settlement, UnableReason};
use shared::volunteer::{Event, RunEnd};
use std::collections::{BTreeMap, VecDeque};
use std::rc::{Rc, Weak};
use wasm_bindgen_futures::spawn_local;

/// Failed downloads of the sandbox's files before the node ends.
const MAX_DOWNLOAD_FAILURES: u8 = 3;

/// Tasks by their state. Methods add what the state machine must learn to `events`.
#[derive(Debug, Default)]
pub(super) struct Work {
    /// Dropping a value stops the downloads of its task.
    preparing: BTreeMap<SeatNonce, Rc<()>>,
    prepared: BTreeMap<SeatNonce, Box<Prepared>>,
    pub(super) running: BTreeMap<SeatNonce, RunningTask>,
    /// Keeps the files of running tasks in the cache.
    leases: BTreeMap<SeatNonce, FileLease>,
    /// Finished tasks whose votes are not settled yet.
    voted: BTreeMap<SeatNonce, RunningTask>,
    pub(super) receipts: VecDeque<(SeatNonce, Receipt)>,
    pub(super) session: Session,
    pub(super) last_unable: Option<Unable>,
    /// Time that guests have run, µs.
    pub(super) guest_us: u64,
    pub(super) outputs: Outputs,
    pool: Pool,
    sandbox_code: CodeState,
    /// Failed downloads of the sandbox's files.
    download_failures: u8,
}

/// The compiled files of the sandbox, or the state of their download.
#[derive(Debug, Default)]
enum CodeState {
    #[default]
    Absent,
    /// These runs wait for the download.
    Loading(Vec<SeatNonce>),
    Ready(SandboxCode),
}

impl Work {
    /// Whether a guest runs.
    pub(super) fn runs(&self) -> bool {
        !self.running.is_empty()
    }

    /// Stops all guests, and drops all tasks that have no vote yet.
    pub(super) fn clear(&mut self) {
        self.pool.clear();
        self.preparing.clear();
        self.prepared.clear();
        self.running.clear();
        self.leases.clear();
        if let CodeState::Loading(runs) = &mut self.sandbox_code {
            runs.clear();
        }
    }

    /// Called when the ledger has changed: votes for the old one no longer count.
    pub(super) fn forget_votes(&mut self) {
        self.voted.clear();
    }

    pub(super) fn prepares(&mut self, nonce: SeatNonce) -> Weak<()> {
        Rc::downgrade(self.preparing.entry(nonce).or_default())
    }

    pub(super) fn discard(&mut self, nonce: SeatNonce) {
        self.preparing.remove(&nonce);
        self.prepared.remove(&nonce);
    }

    /// Makes the receipt of a settled vote.
    pub(super) fn settled(&mut self, nonce: SeatNonce, verdict: Settlement) {
        let Some(task) = self.voted.remove(&nonce) else {
            return;
        };
        let now = clock::now();
        if matches!(verdict, Settlement::Accepted { .. }) {
            self.session.add(&task, now);
        }
        let receipt = Receipt {
            job_id: task.job_id,
            task: task.task,
            title: task.title,
            program: task.program,
            verdict,
            at_ms: now,
        };
        self.receipts.push_front((nonce, receipt));
        self.receipts.truncate(MAX_RECEIPTS);
    }

    /// Adds the ledger index to the receipt of a vote.
    pub(super) fn stored(&mut self, nonce: SeatNonce, index: u64) {
        let found = self.receipts.iter_mut().find(|(of, _)| *of == nonce);
        if let Some((_, receipt)) = found {
            receipt.verdict = Settlement::Accepted {
                ledger_index: Some(index),
            };
        }
    }

    /// Notes a task that could not run, for the page.
    pub(super) fn unable(&mut self, assignment: &Assignment, reason: UnableReason) {
        self.last_unable = Some(Unable {
            job_id: assignment.job_id,
            task: assignment.task,
            reason,
            at_ms: clock::now(),
        });
    }

    pub(super) fn handle_prepared(
        &mut self,
        events: &mut VecDeque<Event>,
        nonce: SeatNonce,
        result: Result<Box<Prepared>, UnableReason>,
    ) {
        if self.preparing.remove(&nonce).is_none() {
            return; // discarded meanwhile
        }
        match result {
            Ok(prepared) => {
                self.prepared.insert(nonce, prepared);
                events.push_back(Event::Prepared(nonce));
            }
            Err(reason) => events.push_back(Event::Unprepared(nonce, reason)),
        }
    }

    /// Runs a prepared task. It waits until the sandbox's files are loaded.
    pub(super) fn run(
        &mut self,
        events: &mut VecDeque<Event>,
        supervisor: &Supervisor,
        nonce: SeatNonce,
    ) {
        let sandbox_code = match &mut self.sandbox_code {
            CodeState::Ready(sandbox_code) => sandbox_code.clone(),
            CodeState::Loading(runs) => return runs.push(nonce),
            CodeState::Absent => {
                self.sandbox_code = CodeState::Loading(vec![nonce]);
                let handle = supervisor.clone();
                spawn_local(async move {
                    handle.send(Message::SandboxLoaded(SandboxCode::load().await));
                });
                return;
            }
        };
        let Some(prepared) = self.prepared.remove(&nonce) else {
            return self.finish_run(events, nonce, RunEnd::Unable(UnableReason::Engine));
        };
        let request = request(&prepared);
        let code = prepared
            .program
            .own_sandbox
            .as_ref()
            .unwrap_or(&sandbox_code);
        if self
            .pool
            .run(supervisor, code, guests(&prepared), nonce, &request)
        {
            let task = running(&prepared.assignment, clock::now());
            self.running.insert(nonce, task);
            self.leases
                .extend(prepared.files.map(|lease| (nonce, lease)));
        } else {
            self.finish_run(events, nonce, RunEnd::Unable(UnableReason::HostMemory));
        }
    }

    /// The error says why the node must end.
    pub(super) fn handle_code(
        &mut self,
        events: &mut VecDeque<Event>,
        supervisor: &Supervisor,
        sandbox_code: Result<SandboxCode, SandboxCodeError>,
    ) -> Result<(), Reason> {
        match sandbox_code {
            Ok(sandbox_code) => {
                let waited =
                    std::mem::replace(&mut self.sandbox_code, CodeState::Ready(sandbox_code));
                if let CodeState::Loading(runs) = waited {
                    for nonce in runs {
                        self.run(events, supervisor, nonce);
                    }
                }
                Ok(())
            }
            Err(SandboxCodeError::Fetch(_)) => self.handle_failed_download(events),
            Err(SandboxCodeError::Missing | SandboxCodeError::Program(_)) => Err(Reason::Outdated),
        }
    }

    /// Handles a failed download of the sandbox's files. The coordinator may be offline. But if
    /// tasks keep arriving over the socket and the files never load, something in this browser
    /// blocks them.
    fn handle_failed_download(&mut self, events: &mut VecDeque<Event>) -> Result<(), Reason> {
        self.download_failures = self.download_failures.saturating_add(1);
        if self.download_failures >= MAX_DOWNLOAD_FAILURES {
            return Err(Reason::ByExtension);
        }
        if let CodeState::Loading(runs) = std::mem::take(&mut self.sandbox_code) {
            for nonce in runs {
                self.prepared.remove(&nonce);
                self.finish_run(events, nonce, RunEnd::Unable(UnableReason::Fetch));
            }
        }
        Ok(())
    }

    pub(super) fn handle_sandbox_message(
        &mut self,
        events: &mut VecDeque<Event>,
        number: u32,
        message: FromSandbox,
    ) {
        let (nonce, end) = match message {
            FromSandbox::Report(full) => match full.report {
                Report::Finished {
                    memory_pages,
                    guest_us,
                    ..
                } => {
                    self.guest_us = self.guest_us.saturating_add(guest_us);
                    (
                        self.pool
                            .ended(number, memory_pages.max(full.sandbox_pages)),
                        self.run_end(full),
                    )
                }
                Report::Unable(reason) => (self.pool.broken(number), RunEnd::Unable(reason)),
            },
            FromSandbox::NotLoaded => (
                self.pool.broken(number),
                RunEnd::Unable(UnableReason::Fetch),
            ),
            FromSandbox::Broken(_) => (
                self.pool.broken(number),
                RunEnd::Unable(UnableReason::Engine),
            ),
        };
        if let Some(nonce) = nonce {
            self.finish_run(events, nonce, end);
        }
    }

    fn run_end(&mut self, full: FullReport) -> RunEnd {
        match full.report {
            Report::Unable(reason) => RunEnd::Unable(reason),
            Report::Finished { outcome, .. } => {
                if self.outputs.keep(outcome.output_sha256, &full.output) {
                    RunEnd::Done {
                        outcome,
                        stderr_tail: full.stderr_tail,
                    }
                } else {
                    RunEnd::Unable(UnableReason::HostMemory)
                }
            }
        }
    }

    /// Stops a guest at any instruction, or removes it if it does not run yet.
    pub(super) fn halt(&mut self, events: &mut VecDeque<Event>, nonce: SeatNonce) {
        let is_waiting = match &mut self.sandbox_code {
            CodeState::Loading(runs) => {
                let before = runs.len();
                runs.retain(|waiting| *waiting != nonce);
                runs.len() < before
            }
            CodeState::Absent | CodeState::Ready(_) => false,
        };
        self.prepared.remove(&nonce);
        let is_running = self.running.contains_key(&nonce);
        self.pool.halt(nonce);
        if is_waiting || is_running {
            self.finish_run(events, nonce, RunEnd::Halted);
        }
    }

    fn finish_run(&mut self, events: &mut VecDeque<Event>, nonce: SeatNonce, end: RunEnd) {
        self.leases.remove(&nonce);
        let task = self.running.remove(&nonce);
        if let (RunEnd::Done { .. }, Some(task)) = (&end, task) {
            self.voted.insert(nonce, task);
        }
        events.push_back(Event::Ran(nonce, end));
    }
}

fn guests(prepared: &Prepared) -> Guests {
    let (runnable, assignment) = (&prepared.program.runnable, &prepared.assignment);
    if runnable.loads_code(&assignment.args) {
        Guests::LoadingFor(assignment.job_id)
    } else if runnable.side_table.is_some() {
        Guests::NotLoading
    } else {
        Guests::WithFixedCode
    }
}

fn request(prepared: &Prepared) -> FullRequest {
    let assignment = &prepared.assignment;
    FullRequest {
        request: RunRequest {
            argv: argv(assignment.argv_mode, Stage::Map, &assignment.args),
            seed: assignment.seed,
            random_task: assignment.random_task,
            fuel: assignment.limits.fuel,
            memory_pages: assignment.limits.memory_pages,
            output_limit: assignment.limits.output_bytes.into(),
            runnable: prepared.program.runnable.clone(),
        },
        guest: prepared.program.module.clone(),
        input: vec![prepared.input.clone()],
        common: prepared.common.clone(),
        files: prepared
            .files
            .as_ref()
            .and_then(|lease| lease.borrow().clone()),
    }
}

fn running(assignment: &Assignment, since_ms: UnixMs) -> RunningTask {
    RunningTask {
        program: assignment.program.clone(),
        title: assignment.title.clone(),
        job_id: assignment.job_id,
        task: assignment.task,
        module_sha256: assignment.module_sha256,
        since_ms,
    }
}
