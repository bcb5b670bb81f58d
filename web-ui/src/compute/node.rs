//! The node as the page sees it: the supervisor worker of this tab, and the other tabs of the
//! browser profile.
//!
//! The node runs in this tab, in another tab, or not at all ([`NodeLocation`]). Commands go to this
//! tab's worker, or over a broadcast channel to the tab that computes, and snapshots come back the
//! same way. A worker that does not stop in time is terminated. If one cannot be loaded, the page
//! shows the node as blocked. Another tab that stays silent for ten seconds counts as stopped.
//! Limits, recent receipts and today's traffic are in localStorage, and every tab reads them again
//! when another one writes there.
//!
//! In the card of a project, the node helps only that project and never resumes by itself. It
//! ignores other tabs, and its Start always takes over from them.

mod identity;

use super::schedule::DailyTraffic;
use super::signals::{watch_battery, watch_hidden, watch_leaving, watch_pressure, watch_storage};
use super::worker::{Supervisor, temporary_key};
use super::{NodeCommand, NodeLocation, Settings, View, memory};
use crate::browser;
use gloo_timers::callback::{Interval, Timeout};
use js_sys::Date;
use page_protocol::volunteer::{
    CHANNEL, ChannelMessage, FromSupervisor, PauseCause, Phase, Reason, Snapshot, Start,
    TabCommand, ToSupervisor,
};
use shared::volunteer::protocol::ProjectChoice;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use web_sys::{BroadcastChannel, MessageEvent};

/// Time between two requests to the tab that computes, ms.
const POLL_MS: u32 = 3_000;
/// A tab that is silent for so long has stopped computing, ms.
const SILENCE_MS: f64 = 10_000.0;
/// Longest time for a worker to stop, ms. The user was promised a second.
const STOP_MS: u32 = 800;
/// Time between two looks at the clock, ms.
const CLOCK_MS: u32 = 20_000;
/// Key in localStorage.
const TRAFFIC_KEY: &str = "manyhands.data";

#[derive(Clone)]
pub(super) struct Node(Rc<RefCell<Inner>>);

struct Inner {
    supervisor: Option<Supervisor>,
    /// Latest state of this tab's worker.
    own: Option<Rc<Snapshot>>,
    /// Latest state of another tab's worker, and when it arrived.
    other: Option<(Rc<Snapshot>, f64)>,
    channel: Option<BroadcastChannel>,
    polling: Option<Interval>,
    /// The user wants this tab to take over from another one.
    takes_over: bool,
    /// Set when the page was left while its worker was the node: whether the user had paused it.
    left_paused: Option<bool>,
    /// Set while the worker stops to make way for a new one: whether the user has paused it.
    restart_paused: Option<bool>,
    /// Whether the machine is watched. Begins with the first start.
    is_watching: bool,
    /// Whether the CPU is at its limit. `None` while that is not watched.
    at_limit: Option<bool>,
    /// The user allows computing on battery until the node stops.
    battery_this_time: bool,
    traffic: DailyTraffic,
    view: View,
    changed: Rc<dyn Fn(View)>,
}

impl Node {
    /// Listens to the other tabs. Does not start the node.
    pub(super) fn new(changed: impl Fn(View) + 'static) -> Self {
        let is_card = is_card();
        let node = Self(Rc::new(RefCell::new(Inner {
            supervisor: None,
            own: None,
            other: None,
            channel: BroadcastChannel::new(CHANNEL).ok(),
            polling: None,
            takes_over: false,
            left_paused: None,
            restart_paused: None,
            is_watching: false,
            at_limit: None,
            battery_this_time: false,
            traffic: load_traffic(),
            view: View {
                was_interrupted: !is_card && memory::take_interruption(),
                ..View::initial()
            },
            changed: Rc::new(changed),
        })));
        if !is_card {
            node.listen();
        }
        if node.0.borrow().view.was_interrupted {
            let reporter = node.clone();
            // Later, because the pages are being drawn now.
            Timeout::new(0, move || reporter.report()).forget();
        }
        let listener = node.clone();
        watch_storage(move || listener.read_storage());
        let listener = node.clone();
        watch_leaving(move |is_back| {
            if is_back {
                listener.handle_page_shown();
            } else {
                listener.handle_page_left();
            }
        });
        node
    }

    fn listen(&self) {
        let node = self.clone();
        let on_message = Closure::<dyn FnMut(_)>::new(move |event: MessageEvent| {
            let text = event.data().as_string().unwrap_or_default();
            match serde_json::from_str(&text) {
                Ok(ChannelMessage::Snapshot(snapshot)) => node.handle_other_tab(*snapshot),
                Ok(ChannelMessage::IdentityChanged(key)) => node.follow_identity(key),
                _ => {} // for supervisors
            }
        });
        if let Some(channel) = &self.0.borrow().channel {
            channel.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        }
        on_message.forget(); // listens as long as the page lives
        self.post(&ChannelMessage::WhoComputes);
    }

    /// Applies what other tabs have written.
    fn read_storage(&self) {
        let mut inner = self.0.borrow_mut();
        inner.view.name.waiting = memory::waiting_name();
        inner.view.team.waiting = memory::waiting_team();
        if !inner.is_node() {
            inner.view.history = Rc::new(memory::history());
            inner.traffic = load_traffic();
        }
        let (project, settings) = (inner.view.project.clone(), inner.view.settings);
        drop(inner);

        let saved_project = memory::project();
        if saved_project != project && !is_card() {
            self.set_project(saved_project);
        }
        let saved_settings = Settings::saved();
        if saved_settings != settings {
            self.apply(saved_settings);
        }

        self.report();
        self.send_waiting();
    }

    /// The page is being left. Ending its worker gives the node's seats back at once. A browser
    /// that keeps the page in its cache would freeze the worker, with its seats and its open
    /// socket.
    fn handle_page_left(&self) {
        let mut inner = self.0.borrow_mut();
        let is_node = inner.is_node();
        inner.restart_paused = None;
        drop(inner.supervisor.take());
        if !is_node {
            return;
        }
        let own = inner.own.clone();
        let (phase, reason) = own.map_or((Phase::Starting, None), |own| {
            (own.phase, own.reason.clone())
        });
        let is_paused = reason == Some(Reason::Paused(PauseCause::User));
        let gone = Snapshot::off(Reason::StoppedByUser);
        if is_card() {
            inner.set_own(gone.clone());
        } else {
            inner.left_paused = (phase != Phase::Finishing).then_some(is_paused);
            memory::note_interruption();
        }
        drop(inner);
        // Tell the other tabs now. Otherwise they wait for `SILENCE_MS`.
        self.post(&ChannelMessage::Snapshot(Box::new(gone)));
    }

    /// The browser shows the page again from its cache. Starts the node again if it ran before.
    fn handle_page_shown(&self) {
        // A page in the cache gets no events. Without storage, its own state is all there is.
        if browser::tab_storage().is_some() {
            self.read_storage();
        }

        let Some(is_paused) = self.0.borrow_mut().left_paused.take() else {
            return self.report();
        };
        memory::take_interruption();
        self.start();
        if is_paused {
            self.send(&ToSupervisor::Pause(PauseCause::User));
        }
    }

    pub(super) fn run(&self, command: NodeCommand) {
        match command {
            NodeCommand::Start => self.start(),
            NodeCommand::Pause => {
                if let Some(is_paused) = &mut self.0.borrow_mut().restart_paused {
                    *is_paused = true;
                }
                self.command(&ToSupervisor::Pause(PauseCause::User), TabCommand::Pause);
            }
            NodeCommand::Resume => {
                self.command(&ToSupervisor::Resume(PauseCause::User), TabCommand::Resume);
            }
            NodeCommand::Finish => {
                self.0.borrow_mut().restart_paused = None;
                self.command(&ToSupervisor::Finish, TabCommand::Finish);
            }
            NodeCommand::Stop => {
                self.0.borrow_mut().restart_paused = None;
                self.stop();
            }
            NodeCommand::RetryNow => self.send(&ToSupervisor::RetryNow),
            NodeCommand::Choose(choice) => self.choose(choice),
            NodeCommand::ForgetWaitingTeam => self.forget_waiting_team(),
            NodeCommand::KeyReplaced(key) => self.replace_key(key),
            NodeCommand::IdentityChanged(key) => self.announce_identity(key),
            NodeCommand::Project(project) => {
                memory::save_project(project.as_ref());
                self.set_project(project);
            }
            NodeCommand::BatteryThisTime => {
                self.0.borrow_mut().battery_this_time = true;
                self.send_battery();
            }
            NodeCommand::Set(settings) => {
                settings.save_changes(self.0.borrow().view.settings);
                self.apply(settings);
                self.report();
            }
        }
    }

    /// Sends a command to the node, in whichever tab it runs.
    fn command(&self, here: &ToSupervisor, elsewhere: TabCommand) {
        if self.0.borrow().view.location == NodeLocation::OtherTab {
            self.post(&ChannelMessage::TabCommand(elsewhere));
        } else {
            self.send(here);
        }
    }

    fn stop(&self) {
        if self.0.borrow().view.location == NodeLocation::ThisTab {
            self.end_after_timeout();
        }
        self.command(&ToSupervisor::Stop, TabCommand::Stop);
    }

    /// Replaces this tab's worker, which reads the key and some limits only when it starts.
    fn restart(&self) {
        let mut inner = self.0.borrow_mut();
        if !inner.is_node() {
            // A worker that waits for another tab is started again when it is needed.
            inner.supervisor = None;
            return;
        }
        if inner.is_ending() {
            return;
        }

        let is_paused = inner.view.snapshot.reason == Some(Reason::Paused(PauseCause::User));
        inner.restart_paused = Some(is_paused);
        drop(inner);
        self.stop();
        self.report_starting();
    }

    fn finish_restart(&self, is_paused: bool) {
        let battery_this_time = self.0.borrow().battery_this_time;
        self.start_worker(battery_this_time);
        // The previous worker may still hold the lock.
        self.0.borrow_mut().takes_over = true;
        self.pause(PauseCause::User, is_paused);
    }

    /// Ends a worker that does not stop in time.
    fn end_after_timeout(&self) {
        let node = self.clone();
        let limit = Timeout::new(STOP_MS, move || {
            if node.0.borrow().supervisor.is_some() {
                let snapshot = Snapshot::off(Reason::StoppedByUser);
                node.handle_message(Some(FromSupervisor::Ended(Box::new(snapshot))));
            }
        });
        if let Some(supervisor) = &mut self.0.borrow_mut().supervisor {
            supervisor.stop_limit.get_or_insert(limit);
        }
    }

    fn start(&self) {
        let is_here = self.0.borrow().supervisor.is_some();
        let location = self.0.borrow().view.location;
        if is_here && location == NodeLocation::ThisTab {
            return self.send(&ToSupervisor::Resume(PauseCause::User));
        }
        self.0.borrow_mut().takes_over = location == NodeLocation::OtherTab || is_card();
        if is_here {
            return self.send(&ToSupervisor::TakeOver);
        }
        self.0.borrow_mut().forget_deliveries();
        self.start_worker(false);
    }

    fn start_worker(&self, battery_this_time: bool) {
        let start = {
            let mut inner = self.0.borrow_mut();
            inner.battery_this_time = battery_this_time;
            inner.traffic.start_session();
            inner.traffic.start_day(&today());
            let settings = inner.view.settings;
            Start {
                slots: settings.slots,
                memory_pages: settings.memory_pages(),
                large_tasks: settings.large_tasks,
                only_public: settings.only_public,
                temporary_key: temporary_key(),
                paused: inner.pause_causes(),
            }
        };

        let node = self.clone();
        let on_message = Box::new(move |message| node.handle_message(message));
        match Supervisor::start(&ToSupervisor::Start(start), on_message) {
            Some(supervisor) => {
                self.0.borrow_mut().supervisor = Some(supervisor);
                self.send(&ToSupervisor::Project(self.0.borrow().view.project.clone()));
                self.send_traffic_limit();
                self.send_pressure();
                self.watch_machine();
                self.report_starting();
            }
            None => self.fail(),
        }
    }

    /// A new worker needs a moment to load. Until then, the state would still say that nothing runs.
    fn report_starting(&self) {
        self.0.borrow_mut().own = Some(Rc::new(Snapshot {
            phase: Phase::Starting,
            ..Snapshot::off(Reason::Starting)
        }));
        self.report();
    }

    fn set_project(&self, project: Option<ProjectChoice>) {
        self.send(&ToSupervisor::Project(project.clone()));
        self.0.borrow_mut().view.project = project;
        self.report();
    }

    /// Reports that the worker cannot be loaded. Usually an extension blocks it.
    fn fail(&self) {
        let snapshot = Snapshot {
            phase: Phase::Blocked,
            ..Snapshot::off(Reason::ByExtension)
        };
        self.handle_message(Some(FromSupervisor::Ended(Box::new(snapshot))));
    }

    fn apply(&self, settings: Settings) {
        let before = std::mem::replace(&mut self.0.borrow_mut().view.settings, settings);
        if !settings.takes_same_tasks(before) {
            self.restart();
        }

        self.send_battery();
        self.send_pressure();
        self.send_schedule();
        if self.0.borrow().is_watching {
            self.watch_pressure();
        }
    }

    /// Handles a message of the worker. `None` means that the worker cannot be loaded.
    fn handle_message(&self, message: Option<FromSupervisor>) {
        let Some(message) = message else {
            return self.fail();
        };
        match message {
            // `worker.rs` handles the first two, and this worker gets no requests to answer.
            FromSupervisor::Ready | FromSupervisor::TemporaryKey(_) | FromSupervisor::Answer(_) => {
            }
            FromSupervisor::Snapshot(snapshot) => {
                self.count_traffic(&snapshot);
                let is_second = snapshot.reason == Some(Reason::OtherTab);
                self.0.borrow_mut().set_own(*snapshot);
                if is_second && std::mem::take(&mut self.0.borrow_mut().takes_over) {
                    self.send(&ToSupervisor::TakeOver);
                }
            }
            FromSupervisor::Ended(snapshot) => self.handle_end(*snapshot),
        }
        self.report();
        self.send_waiting();
    }

    fn handle_end(&self, snapshot: Snapshot) {
        self.count_traffic(&snapshot);
        let mut inner = self.0.borrow_mut();
        let supervisor = inner.supervisor.take();
        // Dropped later: the worker owns the closure that may be running now.
        Timeout::new(0, move || drop(supervisor)).forget();

        if let Some(is_paused) = inner.restart_paused.take()
            && snapshot.reason == Some(Reason::StoppedByUser)
        {
            drop(inner);
            return self.finish_restart(is_paused);
        }

        inner.set_own(snapshot);
        inner.view.ends = inner.view.ends.saturating_add(1);
        drop(inner);
        self.post(&ChannelMessage::WhoComputes);
    }

    /// Handles the state of a worker of this profile. It may be this tab's own.
    fn handle_other_tab(&self, snapshot: Snapshot) {
        {
            let mut inner = self.0.borrow_mut();
            if inner.is_node() {
                return;
            }
            let computes = !matches!(snapshot.phase, Phase::Off | Phase::Blocked);
            inner.other = computes.then(|| (Rc::new(snapshot), Date::now()));
            let node = self.clone();
            inner.polling = computes.then(|| Interval::new(POLL_MS, move || node.poll_other_tab()));
        }
        self.report();
    }

    fn poll_other_tab(&self) {
        let is_silent = {
            let inner = self.0.borrow();
            let heard = inner.other.as_ref().map_or(0.0, |(_, at)| *at);
            Date::now() - heard > SILENCE_MS
        };
        if is_silent {
            self.0.borrow_mut().other = None;
            // Dropped later: this runs inside the interval.
            let polling = self.0.borrow_mut().polling.take();
            Timeout::new(0, move || drop(polling)).forget();
            self.report();
        } else {
            self.post(&ChannelMessage::WhoComputes);
        }
    }

    fn send(&self, message: &ToSupervisor) {
        if let Some(supervisor) = &self.0.borrow().supervisor {
            supervisor.send(message);
        }
    }

    fn post(&self, message: &ChannelMessage) {
        if let (Some(channel), Ok(text)) =
            (&self.0.borrow().channel, serde_json::to_string(message))
        {
            // Fails only on a closed channel.
            let _ = channel.post_message(&text.into());
        }
    }

    /// Reports the current state to the pages.
    fn report(&self) {
        let (changed, view) = {
            let mut inner = self.0.borrow_mut();
            let (location, snapshot) = inner.current();
            let before = std::mem::replace(&mut inner.view.location, location);
            match snapshot {
                Some(snapshot) => inner.view.snapshot = snapshot,
                // The last state of a tab that is gone must not stay.
                None if before == NodeLocation::OtherTab => {
                    inner.view.snapshot = Rc::new(Snapshot::off(Reason::StoppedByUser));
                }
                None => {}
            }
            (Rc::clone(&inner.changed), inner.view.clone())
        };
        changed(view);
    }
}

impl Inner {
    /// Takes a state of this tab's worker.
    fn set_own(&mut self, snapshot: Snapshot) {
        if self.restart_paused.is_some() {
            return; // the last states of a worker that is being replaced
        }
        if let Some(history) =
            memory::add_to_history(&self.view.history, self.own.as_deref(), &snapshot)
        {
            self.view.history = Rc::new(history);
        }
        self.own = Some(Rc::new(snapshot));
    }

    /// Whether this tab's worker stops anyway.
    fn is_ending(&self) -> bool {
        let is_stopping = |supervisor: &Supervisor| supervisor.stop_limit.is_some();
        self.view.snapshot.phase == Phase::Finishing
            || self.supervisor.as_ref().is_some_and(is_stopping)
    }

    /// Whether the worker of this tab is the node.
    fn is_node(&self) -> bool {
        let is_second = |own: &Rc<Snapshot>| own.reason == Some(Reason::OtherTab);
        self.supervisor.is_some() && !self.own.as_ref().is_some_and(is_second)
    }

    fn current(&self) -> (NodeLocation, Option<Rc<Snapshot>>) {
        if self.is_node() {
            return (NodeLocation::ThisTab, self.own.clone());
        }
        match &self.other {
            Some((snapshot, _)) => (NodeLocation::OtherTab, Some(Rc::clone(snapshot))),
            None => (NodeLocation::NotRunning, self.own.clone()),
        }
    }

    /// Reasons to pause that are known even before the node runs.
    fn pause_causes(&self) -> Vec<PauseCause> {
        let (settings, mut causes) = (self.view.settings, Vec::new());
        if self.view.on_battery == Some(true) && !settings.on_battery && !self.battery_this_time {
            causes.push(PauseCause::Battery);
        }
        let minute = minute_of_day();
        if settings.hours.is_some_and(|hours| !hours.contains(minute)) {
            causes.push(PauseCause::Hours);
        }
        if settings
            .data_mib
            .is_some_and(|mib| self.traffic.has_reached(mib))
        {
            causes.push(PauseCause::DataCap);
        }
        causes
    }
}

/// What pauses the node: battery, CPU pressure, hours, data cap, and a hidden page on phones.
impl Node {
    /// Watches the machine from the first start on.
    fn watch_machine(&self) {
        if std::mem::replace(&mut self.0.borrow_mut().is_watching, true) {
            return;
        }
        let node = self.clone();
        watch_battery(move |on_battery| {
            node.0.borrow_mut().view.on_battery = Some(on_battery);
            node.send_battery();
            node.report();
        });
        self.watch_pressure();
        let node = self.clone();
        // Runs as long as the page lives.
        Interval::new(CLOCK_MS, move || {
            node.0.borrow_mut().traffic.start_day(&today());
            node.send_schedule();
        })
        .forget();
        let node = self.clone();
        watch_hidden(move |is_hidden| node.pause(PauseCause::HiddenMobile, is_hidden));
        self.ask_to_persist();
    }

    fn ask_to_persist(&self) {
        // Firefox would ask the visitor of another site about this one.
        if is_card() {
            return;
        }
        let node = self.clone();
        browser::ask_to_persist(move |granted| {
            node.0.borrow_mut().view.persisted = Some(granted);
            node.report();
        });
    }

    /// Watches the CPU pressure once the user wants the node to yield.
    fn watch_pressure(&self) {
        {
            let mut inner = self.0.borrow_mut();
            if !inner.view.settings.yields || inner.at_limit.is_some() {
                return;
            }
            inner.at_limit = Some(false);
        }
        let node = self.clone();
        watch_pressure(move |at_limit| {
            node.0.borrow_mut().at_limit = Some(at_limit);
            node.send_pressure();
        });
    }

    fn send_pressure(&self) {
        let is_paused = {
            let inner = self.0.borrow();
            inner.view.settings.yields && inner.at_limit == Some(true)
        };
        self.pause(PauseCause::Pressure, is_paused);
    }

    fn pause(&self, cause: PauseCause, is_paused: bool) {
        self.send(&if is_paused {
            ToSupervisor::Pause(cause)
        } else {
            ToSupervisor::Resume(cause)
        });
    }

    fn send_battery(&self) {
        self.send_cause(PauseCause::Battery);
    }

    /// Reports whether the node must pause because of the hours or the data cap.
    fn send_schedule(&self) {
        self.send_cause(PauseCause::Hours);
        self.send_cause(PauseCause::DataCap);
        self.send_traffic_limit();
    }

    fn send_traffic_limit(&self) {
        let data_mib = self.0.borrow().view.settings.data_mib;
        let limit = data_mib.map(|mib| self.0.borrow().traffic.session_limit(mib));
        self.send(&ToSupervisor::TrafficLimit(limit));
    }

    fn send_cause(&self, cause: PauseCause) {
        let is_paused = self.0.borrow().pause_causes().contains(&cause);
        self.pause(cause, is_paused);
    }

    /// Adds the traffic of this session to today's.
    fn count_traffic(&self, snapshot: &Snapshot) {
        let kept = {
            let traffic = &mut self.0.borrow_mut().traffic;
            let bytes = snapshot.bytes_in.saturating_add(snapshot.bytes_out);
            traffic.update(&today(), bytes).then(|| traffic.to_text())
        };
        if let Some(kept) = kept {
            browser::save(TRAFFIC_KEY, &kept);
            self.send_cause(PauseCause::DataCap);
        }
    }
}

fn is_card() -> bool {
    browser::card_project().is_some()
}

/// Minute of the day, in local time.
fn minute_of_day() -> u16 {
    let now = Date::new_0();
    u16::try_from(now.get_hours() * 60 + now.get_minutes()).unwrap_or_default()
}

/// The local date, such as `2026-11-02`.
fn today() -> String {
    let now = Date::new_0();
    let (year, month, day) = (now.get_full_year(), now.get_month() + 1, now.get_date());
    format!("{year}-{month:02}-{day:02}")
}

/// Today's traffic of earlier sessions.
fn load_traffic() -> DailyTraffic {
    DailyTraffic::parse(&browser::saved(TRAFFIC_KEY).unwrap_or_default())
}
