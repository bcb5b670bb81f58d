//! Headless browser of one person, driven over WebDriver. Without another choice it is Chromium's
//! headless shell.
//!
//! A test must end each browser properly. That asserts that the console shows no error, that no
//! policy was violated, and that no page or worker asked another host for anything (`watch`).

mod driver;
mod engine;
mod keyboard;
mod page;
mod rules;
mod sandbox;
mod submitter;
mod volunteer;
mod watch;

pub use engine::Engine;
pub use keyboard::Key;
pub use page::Tab;
pub use watch::Request;

use crate::temp_dir::{TempDir, temp_dir};
use driver::Driver;
use serde_json::{Value, json};
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;

/// A browser profile: keys, settings, caches. A clone is the same profile.
#[derive(Debug, Clone)]
pub struct Profile(Arc<TempDir>);

impl Default for Profile {
    fn default() -> Self {
        Self(Arc::new(temp_dir()))
    }
}

impl Profile {
    /// Where downloads go.
    pub fn downloads(&self) -> PathBuf {
        self.folder("downloads")
    }

    /// A path in the profile.
    fn folder(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }
}

/// Settings of a browser.
#[derive(Debug, Clone)]
pub struct Settings {
    /// Kind of browser.
    pub engine: Engine,
    /// Its profile.
    pub profile: Profile,
    /// Languages of its user, as in `navigator.languages`.
    pub languages: &'static str,
    /// Width of the window, CSS pixels.
    pub width: u32,
    /// Whether the system prefers dark colours.
    pub is_dark: bool,
    /// Whether the test calls [`Browser::requests_of_page`]. The recording costs CPU time.
    pub records_requests: bool,
    /// Whether its user blocks all site data. The headless shell and WebKit have no such setting.
    pub blocks_storage: bool,
}

impl Default for Settings {
    /// The headless shell with a new profile, English, light, 1280 pixels.
    fn default() -> Self {
        Self {
            engine: Engine::default(),
            profile: Profile::default(),
            languages: "en",
            width: 1280,
            is_dark: false,
            records_requests: false,
            blocks_storage: false,
        }
    }
}

/// A running browser with one window.
#[derive(Debug)]
pub struct Browser {
    driver: Driver,
    session: String,
    /// Only for Chromium.
    process: Option<u64>,
    profile: Profile,
    net_log: PathBuf,
    /// Messages on the console so far.
    console: RefCell<Vec<String>>,
    /// The sites that the test has opened.
    sites: RefCell<BTreeSet<String>>,
    /// Parts of messages that the test expects on the console.
    expected: RefCell<Vec<String>>,
    is_running: bool,
}

impl Browser {
    /// Starts a browser with the default settings.
    pub fn start() -> Self {
        Self::with(Settings::default())
    }

    /// Starts a browser and opens this address.
    pub fn start_at(url: &str) -> Self {
        let browser = Self::start();
        browser.open(url);
        browser
    }

    /// Starts a browser with these settings.
    pub fn with(settings: Settings) -> Self {
        let driver = Driver::start(settings.engine);
        let net_log = settings
            .profile
            .folder(&format!("net-{}.json", driver.port()));
        let capabilities = settings.engine.capabilities(&settings, &net_log);
        let made = driver.ask("POST", "/session", Some(&capabilities));
        let made = made
            .unwrap_or_else(|error| panic!("{} does not start: {error}", settings.engine.name()));
        let text = |pointer| made.pointer(pointer).and_then(Value::as_str);
        let process = made.pointer("/capabilities/goog:processID");
        let engine = settings.engine;
        let browser = Self {
            session: text("/sessionId").expect("a session has an id").to_owned(),
            process: process.and_then(Value::as_u64),
            driver,
            profile: settings.profile,
            net_log,
            console: RefCell::default(),
            sites: RefCell::default(),
            expected: RefCell::default(),
            is_running: true,
        };
        if engine.is_chromium() {
            browser.set_width(settings.width);
            browser.set_dark(settings.is_dark);
            browser.keep_downloads();
        }
        browser
    }

    /// Its profile. Once this browser is closed, another one can be started with it.
    pub fn profile(&self) -> Profile {
        self.profile.clone()
    }

    /// Where downloads go.
    pub fn downloads(&self) -> PathBuf {
        self.profile.downloads()
    }

    /// Sets the folder for downloads. The headless shell has no setting for that, and forgets the
    /// folder when the tab that was shown at the time is closed.
    fn keep_downloads(&self) {
        let downloads = json!({"behavior": "allow", "downloadPath": self.downloads()});
        self.devtools("Browser.setDownloadBehavior", &downloads);
    }

    /// Closes the browser and checks its console and network, as dropping it does.
    pub fn close(self) {
        drop(self);
    }

    /// Kills the browser with signal 9, like a crash or an empty battery.
    pub fn kill(mut self) {
        self.listen();
        let process = self
            .process
            .expect("Chromium tells its process")
            .to_string();
        let status = Command::new("kill").args(["-9", &process]).status();
        assert!(
            status.is_ok_and(|status| status.success()),
            "our own process can be killed"
        );
        self.is_running = false;
    }

    /// Sends a WebDriver command of this session.
    fn ask(&self, method: &str, path: &str, body: &Value) -> Result<Value, driver::Refused> {
        let path = format!("/session/{}{path}", self.session);
        self.driver
            .ask(method, &path, (method == "POST").then_some(body))
    }

    /// Sends a command and fails the test if it is refused.
    fn must(&self, method: &str, path: &str, body: &Value) -> Value {
        let answer = self.ask(method, path, body);
        answer.unwrap_or_else(|error| panic!("{method} {path} {body}: {error}"))
    }

    /// Sends a command of the DevTools protocol.
    fn devtools(&self, command: &str, params: &Value) -> Value {
        self.must(
            "POST",
            "/goog/cdp/execute",
            &json!({"cmd": command, "params": params}),
        )
    }

    fn net_log(&self) -> &Path {
        &self.net_log
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        if self.is_running && !std::thread::panicking() {
            self.listen();
            // Only a browser that is closed properly writes down all its network requests.
            self.must("DELETE", "", &Value::Null);
        }
        if !std::thread::panicking() {
            self.assert_nothing_was_wrong();
        }
    }
}
