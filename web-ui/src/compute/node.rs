//! The node as the page sees it: the supervisor worker of this tab, and the other tabs of the
//! browser profile.
//!
//! The node runs in this tab, in another tab, or not at all ([`NodeLocation`]). Commands go to this
//! tab's worker, or over a broadcast channel to the tab that computes, and snapshots come back the
//! same way. A worker that does not stop in time is terminated. If one cannot be loaded, the page
//! shows the node as blocked. Another tab that stays silent for ten seconds counts as stopped.
//! Recent receipts and today's traffic are in localStorage, so they outlive the worker and the
//! page.
//!
//! In the card of a project, the node helps only that project and never resumes by itself. It
//! ignores other tabs, and its Start always takes over from them.

mod worker;

use super::schedule::DailyTraffic;
use super::signals::{watch_battery, watch_hidden, watch_leaving, watch_pressure};
use super::{NodeCommand, NodeLocation, Settings, View, memory};
use crate::browser;
use gloo_timers::callback::{Interval, Timeout};
use js_sys::Date;
use page_protocol::volunteer::NameState;
use page_protocol::volunteer::{
    CHANNEL, ChannelMessage, FromSupervisor, PauseCause, Phase, Reason, Snapshot, Start,
    TabCommand, ToSupervisor,
};
use shared::volunteer::protocol::ProjectChoice;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use web_sys::{BroadcastChannel, MessageEvent};
use worker::Supervisor;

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
    settings: Settings,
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
    key_file: Option<String>,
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
    pub(super) fn new(settings: Settings, changed: impl Fn(View) + 'static) -> Self {
        let is_card = is_card();
        let node = Self(Rc::new(RefCell::new(Inner {
            settings,
            supervisor: None,
            own: None,
            other: None,
            channel: BroadcastChannel::new(CHANNEL).ok(),
            polling: None,
            takes_over: false,
            left_paused: None,
            key_file: None,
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
                Ok(ChannelMessage::Project(project)) => node.set_project(project),
                _ => {} // for supervisors
            }
        });
        if let Some(channel) = &self.0.borrow().channel {
            channel.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        }
        on_message.forget(); // listens as long as the page lives
        self.post(&ChannelMessage::WhoComputes);
    }

    /// The page is being left. Ending its worker gives the node's seats back at once. A browser
    /// that keeps the page in its cache would freeze the worker, with its seats and its open
    /// socket.
    fn handle_page_left(&self) {
        let mut inner = self.0.borrow_mut();
        let is_node = inner.is_node();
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
        let location = self.0.borrow().view.location;
        let messages = match command {
            NodeCommand::Start => return self.start(),
            NodeCommand::Pause => (
                ToSupervisor::Pause(PauseCause::User),
                Some(TabCommand::Pause),
            ),
            NodeCommand::Finish => (ToSupervisor::Finish, Some(TabCommand::Finish)),
            NodeCommand::Stop => (ToSupervisor::Stop, Some(TabCommand::Stop)),
            NodeCommand::RetryNow => (ToSupervisor::RetryNow, None),
            NodeCommand::SaveKey => (ToSupervisor::ExportKey, None),
            NodeCommand::KeyIsSafe => (ToSupervisor::ForgetSeed, None),
            NodeCommand::Name(name) => {
                memory::save_name(Some(&name));
                self.0.borrow_mut().view.name_waits = Some(name.clone());
                self.report();
                (ToSupervisor::Name { name }, None)
            }
            NodeCommand::ForgetTeam => {
                self.0.borrow_mut().forget_team();
                return self.report();
            }
            NodeCommand::Team(team) => {
                memory::save_team(&team);
                self.0.borrow_mut().view.team = Some(team.clone());
                self.report();
                (ToSupervisor::Team(team), None)
            }
            NodeCommand::Project(project) => {
                memory::save_project(project.as_ref());
                self.post(&ChannelMessage::Project(project.clone()));
                return self.set_project(project);
            }
            NodeCommand::BatteryThisTime => {
                self.0.borrow_mut().battery_this_time = true;
                return self.send_battery();
            }
            NodeCommand::LoadKey(text) => return self.load_key(text),
            NodeCommand::Set(settings) => return self.set(settings),
        };
        if location == NodeLocation::ThisTab && messages.1 == Some(TabCommand::Stop) {
            self.end_after_timeout();
        }
        match (location, messages) {
            (NodeLocation::OtherTab, (_, Some(command))) => {
                self.post(&ChannelMessage::TabCommand(command));
            }
            (_, (message, _)) => self.send(&message),
        }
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
        let start = {
            let mut inner = self.0.borrow_mut();
            inner.view.key_refused = None;
            inner.view.key_waits = false;
            inner.battery_this_time = false;
            inner.traffic.start_session();
            inner.traffic.start_day(&today());
            let paused = inner.pause_causes();
            Start {
                slots: inner.settings.slots,
                memory_pages: inner.settings.memory_pages(),
                large_tasks: inner.settings.large_tasks,
                only_public: inner.settings.only_public,
                key_file: inner.key_file.take(),
                paused,
            }
        };
        let node = self.clone();
        match Supervisor::start(start, move |message| node.handle_message(message)) {
            Some(supervisor) => {
                self.0.borrow_mut().supervisor = Some(supervisor);
                self.send(&ToSupervisor::Project(self.0.borrow().view.project.clone()));
                self.send_traffic_limit();
                self.send_profile();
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

    /// Tells a new worker the name that waited for it, and the team.
    fn send_profile(&self) {
        let name = self.0.borrow().view.name_waits.clone();
        if let Some(name) = name {
            self.send(&ToSupervisor::Name { name });
        }
        let team = memory::team().or_else(|| self.0.borrow().view.team.clone());
        if let Some(team) = team {
            self.send(&ToSupervisor::Team(team));
        }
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

    fn set(&self, settings: Settings) {
        self.0.borrow_mut().settings = settings;
        self.send_battery();
        self.send_pressure();
        self.send_schedule();
        if self.0.borrow().is_watching {
            self.watch_pressure();
        }
    }

    fn load_key(&self, text: String) {
        if shared::crypto::key_file::role(&text).is_ok() {
            memory::forget_choices();
            let view = &mut self.0.borrow_mut().view;
            (view.team, view.name_waits) = (None, None);
        }
        self.0.borrow_mut().view.key_refused = None;
        if self.0.borrow().supervisor.is_some() {
            self.send(&ToSupervisor::ImportKey { text });
        } else {
            // Reports a wrong file now, not at the next start. Only the worker can check whether
            // the keys in it belong together.
            let mut inner = self.0.borrow_mut();
            match shared::crypto::key_file::role(&text) {
                Ok(_) => {
                    inner.key_file = Some(text);
                    inner.view.key_waits = true;
                }
                Err(error) => inner.view.key_refused = Some(error.to_string()),
            }
        }
        self.report();
    }

    /// Handles a message of the worker. `None` means that the worker cannot be loaded.
    fn handle_message(&self, message: Option<FromSupervisor>) {
        let Some(message) = message else {
            return self.fail();
        };
        match message {
            FromSupervisor::Ready => {} // handled in `worker.rs`
            FromSupervisor::Snapshot(snapshot) => {
                self.count_traffic(&snapshot);
                let is_second = snapshot.reason == Some(Reason::OtherTab);
                self.0.borrow_mut().set_own(*snapshot);
                if is_second && std::mem::take(&mut self.0.borrow_mut().takes_over) {
                    self.send(&ToSupervisor::TakeOver);
                }
            }
            FromSupervisor::KeyFile { text } => {
                self.0.borrow_mut().view.key_handed_out = true;
                browser::download("manyhands-node.key", &text);
            }
            FromSupervisor::KeyRefused { why } => {
                self.0.borrow_mut().view.key_refused = Some(why);
            }
            FromSupervisor::Ended(snapshot) => {
                self.count_traffic(&snapshot);
                let mut inner = self.0.borrow_mut();
                inner.set_own(*snapshot);
                inner.view.ends = inner.view.ends.saturating_add(1);
                let supervisor = inner.supervisor.take();
                // Dropped later: the worker owns the closure that may be running now.
                Timeout::new(0, move || drop(supervisor)).forget();
                drop(inner);
                self.post(&ChannelMessage::WhoComputes);
            }
        }
        self.report();
    }

    /// Handles the state of a worker of this profile. It may be this tab's own.
    fn handle_other_tab(&self, snapshot: Snapshot) {
        {
            let mut inner = self.0.borrow_mut();
            if inner.is_node() {
                return;
            }
            inner.view.history = Rc::new(memory::history());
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
        let is_answered = matches!(
            snapshot.name,
            Some(NameState::Saved(_) | NameState::Refused(_))
        );
        if is_answered && self.view.name_waits.take().is_some() {
            memory::save_name(None);
        }
        if let (Some(NameState::Saved(name)), Some(team)) = (&snapshot.team, &self.view.team)
            && *name == team.name
            && memory::is_linked()
        {
            self.forget_team();
        }
        if let Some(history) =
            memory::add_to_history(&self.view.history, self.own.as_deref(), &snapshot)
        {
            self.view.history = Rc::new(history);
        }
        self.own = Some(Rc::new(snapshot));
    }

    fn forget_team(&mut self) {
        memory::forget_team();
        self.view.team = None;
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
        let (settings, mut causes) = (self.settings, Vec::new());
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
            if !inner.settings.yields || inner.at_limit.is_some() {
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
            inner.settings.yields && inner.at_limit == Some(true)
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
        let data_mib = self.0.borrow().settings.data_mib;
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
