//! The node of this browser, as the pages see it. It runs in the supervisor worker.
//!
//! `node` starts the `worker` and talks to it and to the other tabs. `signals` watches battery, CPU
//! pressure and visibility. `settings` are the user's limits; `schedule` has the hours and the
//! daily data cap. `identity` uses the key, and `memory` keeps the history between visits.

pub(crate) mod identity;
pub(crate) mod memory;
mod node;
mod schedule;
mod settings;
mod signals;
mod worker;

pub(crate) use schedule::{Hours, format_minute, parse_minute};
pub(crate) use settings::{DATA_MIB, Settings, cores, memory_choices};

use crate::browser;
use crate::components::icon::LOGO;
use crate::wake_lock::{self, use_wake_lock};
use crate::web_lock::use_awake_lock;
use identity::Choices;
use node::Node;
use page_protocol::volunteer::{Choice, History, Phase, Reason, Snapshot};
use shared::ids::{NodeKey, UnixMs};
use shared::volunteer::protocol::ProjectChoice;
use std::rc::Rc;
use yew::html::ChildrenProps;
use yew::prelude::*;

/// Which tab runs the node. A browser profile has only one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NodeLocation {
    NotRunning,
    ThisTab,
    OtherTab,
}

/// Everything that pages show about the node.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct View {
    pub(crate) location: NodeLocation,
    /// The latest state. After the node's end, its last one.
    pub(crate) snapshot: Rc<Snapshot>,
    /// Whether the browser promised to keep the key. `None` until it has answered.
    pub(crate) persisted: Option<bool>,
    /// `None` if the browser does not tell.
    pub(crate) on_battery: Option<bool>,
    pub(crate) settings: Settings,
    /// The jobs and receipts of this and earlier visits.
    pub(crate) history: Rc<History>,
    pub(crate) name: Choices,
    pub(crate) team: Choices,
    /// Counts the changes of the key or its profile in all tabs. Pages read both again after each.
    pub(crate) identity_changes: u32,
    /// The project that the user helps. `None`: all jobs alike.
    pub(crate) project: Option<ProjectChoice>,
    /// When the volunteer was last here before this page was loaded.
    pub(crate) last_visit: Option<UnixMs>,
    /// Whether this tab computed until the page was loaded again.
    pub(crate) was_interrupted: bool,
    /// How many times a worker of this tab has ended, or could not be loaded.
    pub(crate) ends: u32,
}

impl View {
    fn initial() -> Self {
        let of_card = browser::card_project().map(|name| ProjectChoice {
            name,
            helps_others: false,
        });
        Self {
            location: NodeLocation::NotRunning,
            snapshot: Self::first_snapshot(),
            persisted: None,
            on_battery: None,
            settings: Settings::saved(),
            history: Rc::new(memory::history()),
            name: Choices {
                waiting: memory::waiting_name(),
                sent: None,
            },
            team: Choices {
                waiting: memory::waiting_team(),
                sent: None,
            },
            identity_changes: 0,
            project: of_card.or_else(memory::project),
            last_visit: memory::last_visit(),
            was_interrupted: false,
            ends: 0,
        }
    }

    fn first_snapshot() -> Rc<Snapshot> {
        Rc::new(match blocking_reason() {
            Some(reason) => Snapshot {
                phase: Phase::Blocked,
                ..Snapshot::off(reason)
            },
            None => Snapshot::off(Reason::NeverStarted),
        })
    }

    /// The volunteer's public key, if this browser has one.
    pub(crate) fn key(&self) -> Option<NodeKey> {
        self.history.node_key
    }

    /// Whether the node runs, in any tab, and the server has admitted it.
    pub(crate) fn has_joined(&self) -> bool {
        self.location != NodeLocation::NotRunning && self.snapshot.origin.is_some()
    }

    /// Whether the node cannot be started here.
    pub(crate) fn is_blocked(&self) -> bool {
        self.location == NodeLocation::NotRunning && blocking_reason().is_some()
    }

    /// Symbol in front of the document's title.
    pub(crate) fn mark(&self) -> &'static str {
        match self.location {
            NodeLocation::ThisTab => match self.snapshot.phase {
                Phase::Computing | Phase::Finishing => "▶ ",
                Phase::Paused | Phase::Distributing => "❚❚ ",
                _ => "… ",
            },
            NodeLocation::NotRunning | NodeLocation::OtherTab => "",
        }
    }
}

/// Why this browser or address cannot compute at all.
fn blocking_reason() -> Option<Reason> {
    let window = browser::window();
    if !window.is_secure_context() {
        return Some(Reason::InsecureContext);
    }
    let has = |name: &str| js_sys::Reflect::has(&window, &name.into()).unwrap_or(false);
    let navigator = window.navigator();
    let locks = js_sys::Reflect::has(&navigator, &"locks".into()).unwrap_or(false);
    let lacking = ["Worker", "WebAssembly", "WebSocket", "BroadcastChannel"]
        .into_iter()
        .find(|name| !has(name));
    let lacking = lacking.or((!locks).then_some("Web Locks"));
    lacking.map(|feature| Reason::Unsupported {
        feature: feature.into(),
    })
}

/// What the user can tell the node to do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum NodeCommand {
    /// Start, resume, or take over from another tab.
    Start,
    Pause,
    /// End the user's pause, in whichever tab the node runs.
    Resume,
    /// Finish the running tasks, then stop.
    Finish,
    /// Stop now.
    Stop,
    /// Connect now instead of waiting for the next try.
    RetryNow,
    /// Send a name or a team to the server, or keep it until the key has joined for the first time.
    Choose(Choice),
    /// Drop a team that has not been sent, because the device has got that of its account.
    ForgetWaitingTeam,
    /// The user has switched the browser to this key.
    KeyReplaced(NodeKey),
    /// The browser turns out to have this key, or the profile of this key has changed.
    IdentityChanged(NodeKey),
    /// Help this project or all jobs alike, now and at later visits.
    Project(Option<ProjectChoice>),
    /// Compute on battery until the node stops.
    BatteryThisTime,
    /// Change the limits.
    Set(Settings),
}

/// The node, for components.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Compute {
    pub(crate) view: View,
    /// Sends a command to the node.
    pub(crate) on_command: Callback<NodeCommand>,
}

/// The node of this browser. Components that use it are drawn again when it changes.
#[hook]
pub(crate) fn use_compute() -> Compute {
    let compute = use_context::<Compute>();
    compute.expect("every page is drawn inside ComputeProvider")
}

/// Provides the node.
#[component]
pub(crate) fn ComputeProvider(ChildrenProps { children }: &ChildrenProps) -> Html {
    let view = use_state(View::initial);
    let node = {
        let setter = view.setter();
        use_memo((), |()| Node::new(move |view| setter.set(view)))
    };
    let on_command = use_callback((), move |command: NodeCommand, ()| {
        // The node may need longer to start than a tap counts.
        if matches!(command, NodeCommand::Start | NodeCommand::BatteryThisTime) {
            wake_lock::ask_permission();
        }
        node.run(command);
    });
    use_effect_with((view.location, view.snapshot.phase), |(location, phase)| {
        show_in_favicon(*location, *phase);
    });
    let is_active = !matches!(
        view.snapshot.phase,
        Phase::Off | Phase::Paused | Phase::Blocked | Phase::Distributing
    );
    let is_active_here = view.location == NodeLocation::ThisTab && is_active;
    use_wake_lock(is_active_here);
    use_awake_lock(is_active_here);
    let compute = Compute {
        view: (*view).clone(),
        on_command,
    };
    html! {
        <ContextProvider<Compute> context={compute}>{ children.clone() }</ContextProvider<Compute>>
    }
}

const RUNNING: &str =
    "<path d='M17.5 15 L31 23 L17.5 31 Z' fill='%23fff' stroke='%2308645f' stroke-width='2'/>";
const PAUSED: &str = "<path d='M20.5 18 V30 M27 18 V30' stroke='%23fff' stroke-width='4.5'/>";

/// Shows in the tab's icon whether this browser computes. States without a symbol get the page's
/// original icon.
fn show_in_favicon(location: NodeLocation, phase: Phase) {
    let Ok(Some(link)) = browser::document().query_selector("link[rel=icon]") else {
        return;
    };
    let original = link
        .get_attribute("data-original")
        .or_else(|| link.get_attribute("href"))
        .unwrap_or_default();
    let mark = match (location, phase) {
        (NodeLocation::ThisTab, Phase::Computing | Phase::Finishing) => Some(RUNNING),
        (NodeLocation::ThisTab, Phase::Paused | Phase::Distributing) => Some(PAUSED),
        _ => None,
    };
    let icon = match mark {
        Some(mark) => with_mark(mark),
        None => original.clone(),
    };
    // Cannot fail: the names are constants.
    let _ = link.set_attribute("data-original", &original);
    let _ = link.set_attribute("href", &icon);
}

/// The icon with a smaller logo, and the mark beside it.
fn with_mark(mark: &str) -> String {
    format!(
        "data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 32 32'>\
         <rect width='32' height='32' rx='7' fill='%2308645f'/>\
         <path transform='scale(.54)' fill='none' stroke='%23fff' stroke-width='4' stroke-linecap='round' \
         d='{LOGO}'/>{mark}</svg>"
    )
}
