//! Commands of the page and of other tabs, and the steps of a start: the lock, the key, and the
//! state machine.

use super::Shell;
use crate::clock;
use crate::keys::{KeyError, ProfileKey};
use crate::supervisor::input_cache::InputCache;
use crate::supervisor::lock::{LockEvent, NodeLock, check_open_jobs};
use crate::supervisor::offer::Offer;
use crate::supervisor::status::{Connection, Stage};
use crate::supervisor::{Supervisor, identity, key, requests};
use page_protocol::volunteer::{PauseCause, Reason, Start, TabCommand, ToSupervisor};
use shared::ids::NodeKey;
use shared::volunteer::protocol::Capabilities;
use shared::volunteer::{Event, Settings, Volunteer, WorkMode};
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;

/// How many times a job's wall-clock limit a guest may take at least. Browsers are the reference
/// for that limit, but they share their cores with other programs of the user.
const WALL_FACTOR: u32 = 2;

impl Shell {
    pub(super) fn handle_page_message(&mut self, supervisor: &Supervisor, message: ToSupervisor) {
        match message {
            ToSupervisor::Start(start) => self.begin(supervisor, start),
            ToSupervisor::Pause(cause) => {
                self.status.paused.insert(cause);
            }
            ToSupervisor::Resume(cause) => {
                self.status.paused.remove(&cause);
            }
            ToSupervisor::TrafficLimit(bytes) => self.link.traffic.limit = bytes,
            ToSupervisor::Project(project) => {
                self.project.clone_from(&project);
                self.events.push_back(Event::Project(project));
            }
            ToSupervisor::Finish => self.finish(),
            ToSupervisor::Stop => self.end(Reason::StoppedByUser),
            ToSupervisor::TakeOver if self.status.stage == Stage::OtherTab => {
                self.request_lock(supervisor, true);
            }
            ToSupervisor::RetryNow => self.events.push_back(Event::Retry),
            ToSupervisor::LookAtJobs => check_open_jobs(supervisor),
            ToSupervisor::TakeOver => {} // already the node, or not started
            ToSupervisor::Identity {
                request,
                temporary_key,
            } => {
                let port = self.display.port.clone();
                spawn_local(requests::answer(port, request, temporary_key));
            }
        }
    }

    pub(super) fn handle_tab_command(&mut self, command: TabCommand) {
        if self.status.stage != Stage::Running {
            return; // the command is for the tab that is the node
        }
        match command {
            TabCommand::Pause => {
                self.status.paused.insert(PauseCause::User);
            }
            TabCommand::Resume => {
                self.status.paused.remove(&PauseCause::User);
            }
            TabCommand::Finish => self.finish(),
            TabCommand::Stop => self.end(Reason::StoppedByUser),
        }
    }

    fn begin(&mut self, supervisor: &Supervisor, start: Start) {
        if self.start.is_some() {
            return; // a worker starts only once
        }
        self.status.paused.extend(start.paused.iter().copied());
        if start.large_tasks {
            self.input_cache = InputCache::new(Offer::LARGE);
        }
        self.start = Some(start);
        self.status.started_at = Some(clock::now());
        self.display.open_channel(supervisor);
        self.request_lock(supervisor, false);
        check_open_jobs(supervisor);
        self.timers.start_heartbeat(supervisor);
    }

    fn request_lock(&mut self, supervisor: &Supervisor, steal: bool) {
        self.status.stage = Stage::Preparing;
        match NodeLock::request(supervisor, steal) {
            Ok(lock) => self.lock = Some(lock),
            Err(_) => self.end(Reason::Unsupported {
                feature: "Web Locks".into(),
            }),
        }
    }

    pub(super) fn handle_lock_event(&mut self, supervisor: &Supervisor, event: LockEvent) {
        if self.status.ended.is_some() {
            return;
        }
        match event {
            LockEvent::Busy => {
                self.lock = None;
                self.status.stage = Stage::OtherTab;
            }
            LockEvent::Lost => {
                if self.lock.is_some() {
                    self.end(Reason::OtherTab);
                }
            }
            LockEvent::Granted => {
                let start = self.start.as_mut();
                identity::load_key(
                    supervisor,
                    start.and_then(|start| start.temporary_key.take()),
                );
                let input_cache = Rc::clone(&self.input_cache);
                spawn_local(async move {
                    input_cache.open().await;
                });
            }
        }
    }

    /// Starts the state machine with the loaded key.
    pub(super) fn start_volunteer(&mut self, key: Result<(ProfileKey, Option<String>), KeyError>) {
        if self.status.ended.is_some() {
            return;
        }
        let (key, known_origin) = match key {
            Ok(found) => found,
            Err(error) => return self.end_without_key(&error),
        };
        let Some(start) = &self.start else {
            return;
        };
        key::keep_if_temporary(&self.display.port, &key);
        self.volunteer = Some(Volunteer::new(Settings {
            node_key: NodeKey(key.public),
            capabilities: Capabilities {
                slots: start.slots.max(1),
                engine: self.engine.clone(),
                agent: concat!("manyhands-web ", env!("CARGO_PKG_VERSION")).into(),
                memory_pages: start.memory_pages,
            },
            capacity: self.capacity(),
            least_wall_factor: WALL_FACTOR,
            known_origin,
        }));
        self.identity.key = Some(key);
        self.mode = WorkMode::Active;
        self.status.stage = Stage::Running;
        self.status.connection = Connection::Opening;
        self.events.push_back(Event::Project(self.project.clone()));
        self.events.push_back(Event::Start);
    }

    fn finish(&mut self) {
        if self.status.stage == Stage::Running {
            self.status.finishing = true;
        } else {
            self.end(Reason::StoppedByUser);
        }
    }
}
