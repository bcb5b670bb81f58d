//! Kinds of browsers: how each is started, and what WebDriver must know about it.

use super::{Profile, Settings};
use crate::files::write_script;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// Flags of every Chromium. Only names of this machine resolve, so the browser's own services reach
/// nobody. `other-machine.test` is this machine under a name that browsers treat as foreign. New
/// tabs have the size of the window; in smaller ones the pages hide their menu.
const CHROMIUM_FLAGS: &[&str] = &[
    "--headless",
    "--no-sandbox",
    "--disable-gpu",
    "--disable-quic",
    "--disable-dev-shm-usage",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-features=OptimizationHints,MediaRouter",
    "--hide-scrollbars",
    "--window-size=1280,900",
    "--host-resolver-rules=MAP other-machine.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
];

/// Starts Chromium's headless shell with a page. `chromedriver` passes only flags on, and without a
/// page it finds no window. Debian's own script would stay between the driver and the browser.
const START_HEADLESS_SHELL: &str =
    "#!/bin/sh\nexec /usr/lib/chromium/chromium-headless-shell \"$@\" about:blank\n";

/// A kind of browser. Only Chromium reports its console and network. The others are driven by plain
/// WebDriver.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Engine {
    /// Debian's chromium-headless-shell: Chromium without menus, bars and services, so that it
    /// starts with a third of the work.
    #[default]
    HeadlessShell,
    /// Debian's chromium, with its window.
    Chromium,
    /// Debian's firefox-esr, with geckodriver.
    Firefox,
    /// MiniBrowser of Debian's webkit2gtk-driver, on a display of its own.
    WebKit,
}

impl Engine {
    /// The browsers that people use.
    pub const ALL: [Self; 3] = [Self::Chromium, Self::Firefox, Self::WebKit];

    /// Its name in lower case.
    pub const fn name(self) -> &'static str {
        match self {
            Self::HeadlessShell => "chromium-headless-shell",
            Self::Chromium => "chromium",
            Self::Firefox => "firefox",
            Self::WebKit => "webkit",
        }
    }

    /// The engines that the environment variable `MANYHANDS_ENGINES` names, separated by commas;
    /// without it Chromium.
    pub fn wanted() -> Vec<Self> {
        let Some(names) = std::env::var_os("MANYHANDS_ENGINES") else {
            return vec![Self::Chromium];
        };
        let names = names.to_str().expect("names of engines are ASCII");
        let known = |name: &str| Self::ALL.into_iter().find(|engine| engine.name() == name);
        names
            .split(',')
            .map(|name| known(name).unwrap_or_else(|| panic!("there is no engine {name:?}")))
            .collect()
    }

    /// The browser of the same engine that starts with the least work. Unlike Chromium, Debian's
    /// headless shell loses its tab when a guest stores a value out of bounds.
    #[must_use]
    pub const fn lightest(self) -> Self {
        match self {
            Self::HeadlessShell | Self::Chromium => Self::HeadlessShell,
            Self::Firefox | Self::WebKit => self,
        }
    }

    /// The program that answers WebDriver's commands, as a command line for the shell.
    pub(super) fn driver(self, port: u16) -> String {
        match self {
            Self::HeadlessShell | Self::Chromium => {
                format!("chromedriver --port={port} --log-level=SEVERE")
            }
            Self::Firefox => format!("geckodriver --port {port} --log error"),
            // As root it would not start its own sandbox; the display ends with the shell's group.
            Self::WebKit => format!(
                "Xvfb -displayfd 1 -screen 0 1280x900x24 -nolisten tcp 2>/dev/null | {{ read -r display; \
                 DISPLAY=:$display WEBKIT_DISABLE_SANDBOX_THIS_IS_DANGEROUS=1 WebKitWebDriver --port={port}; }}"
            ),
        }
    }

    /// Whether it speaks the DevTools protocol.
    pub(super) const fn is_chromium(self) -> bool {
        matches!(self, Self::HeadlessShell | Self::Chromium)
    }

    /// Advice if the driver does not start.
    pub(super) const fn missing(self) -> &'static str {
        match self {
            Self::HeadlessShell | Self::Chromium => {
                "chromedriver does not start: install it (Debian: apt-get install chromium chromium-driver \
                 chromium-headless-shell)"
            }
            Self::Firefox => {
                "geckodriver does not start: install it (Debian: apt-get install firefox-esr; cargo install geckodriver)"
            }
            Self::WebKit => {
                "WebKitWebDriver does not start: install it (Debian: apt-get install webkit2gtk-driver xvfb)"
            }
        }
    }

    /// The capabilities of a session.
    pub(super) fn capabilities(self, settings: &Settings, net_log: &Path) -> Value {
        let profile = &settings.profile;
        let mut wanted = match self {
            Self::HeadlessShell | Self::Chromium => {
                let mut args: Vec<String> =
                    CHROMIUM_FLAGS.iter().map(ToString::to_string).collect();
                args.push(format!(
                    "--user-data-dir={}",
                    profile.folder("chromium").display()
                ));
                args.push(format!("--log-net-log={}", net_log.display()));
                args.push(format!("--lang={}", settings.languages));
                args.push(format!("--accept-lang={}", settings.languages));
                let options = match self {
                    Self::HeadlessShell => {
                        json!({"args": args, "binary": start_of_headless_shell(profile)})
                    }
                    // 2 is "block", and the setting for cookies covers all site data.
                    _ if settings.blocks_storage => json!({"args": args, "prefs": {
                        "profile.default_content_setting_values.cookies": 2,
                    }}),
                    _ => json!({"args": args}),
                };
                let logs = if settings.records_requests {
                    json!({"browser": "ALL", "performance": "ALL"})
                } else {
                    json!({"browser": "ALL"})
                };
                json!({"goog:loggingPrefs": logs, "goog:chromeOptions": options})
            }
            Self::Firefox => json!({
                "moz:firefoxOptions": {"args": ["-headless"], "prefs": {
                    "browser.download.folderList": 2,
                    "browser.download.dir": profile.downloads(),
                    "intl.accept_languages": settings.languages,
                    // 2 rejects all site data. 5 is the default, which separates it by site.
                    "network.cookie.cookieBehavior": if settings.blocks_storage { 2 } else { 5 },
                }},
            }),
            Self::WebKit => json!({
                "webkitgtk:browserOptions": {"binary": mini_browser(), "args": ["--automation"]},
            }),
        };
        if let Some(wanted) = wanted.as_object_mut() {
            // The tests make their own certificates.
            wanted.insert("acceptInsecureCerts".to_owned(), json!(true));
            // The default of 30 s is too little for axe on a busy machine.
            wanted.insert("timeouts".to_owned(), json!({"script": 180_000}));
        }
        json!({"capabilities": {"alwaysMatch": wanted}})
    }
}

/// Writes the script that starts the headless shell.
fn start_of_headless_shell(profile: &Profile) -> PathBuf {
    let script = profile.folder("headless-shell");
    write_script(&script, START_HEADLESS_SHELL);
    script
}

/// MiniBrowser of WebKit, which Debian keeps beside its library.
fn mini_browser() -> PathBuf {
    let folders = std::fs::read_dir("/usr/lib")
        .into_iter()
        .flatten()
        .flatten();
    let libraries = folders.flat_map(|folder| {
        std::fs::read_dir(folder.path())
            .into_iter()
            .flatten()
            .flatten()
    });
    let found = libraries
        .map(|library| library.path())
        .filter(|path| {
            path.file_name()
                .is_some_and(|name| name.as_encoded_bytes().starts_with(b"webkit2gtk-"))
        })
        .map(|path| path.join("MiniBrowser"))
        .find(|path| path.is_file());
    found.unwrap_or_else(|| panic!("{}", Engine::WebKit.missing()))
}
