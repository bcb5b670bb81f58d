//! Uses the home page.

use super::Browser;
use shared::ids::NodeKey;
use std::path::{Path, PathBuf};

impl Browser {
    /// Starts a browser that [volunteers](Self::volunteers) at this server.
    pub fn start_volunteering(url: &str) -> Self {
        let browser = Self::start();
        browser.volunteers(url);
        browser
    }

    /// Opens the home page, presses Start and waits until the node has joined.
    pub fn volunteers(&self, url: &str) {
        self.open(url);
        self.click("#start");
        self.until_connected();
    }

    /// Waits until the node is connected: it computes, or there is no work.
    pub fn until_connected(&self) {
        self.until("the node is connected", |browser| {
            ["idle", "computing"]
                .contains(&browser.phase().as_str())
                .then_some(())
        });
    }

    /// State of the page's node, by its name in `page_protocol`.
    pub fn phase(&self) -> String {
        let script = "return document.querySelector('#node-status')?.dataset.phase ?? ''";
        let phase = self.script(script, &serde_json::json!([]));
        phase.as_str().unwrap_or_default().to_owned()
    }

    #[track_caller]
    pub fn until_phase(&self, phase: &str) {
        self.until(&format!("the node is {phase}"), |browser| {
            (browser.phase() == phase).then_some(())
        });
    }

    #[track_caller]
    pub fn until_a_task_is_verified(&self) {
        self.until("a task is verified", |browser| {
            (browser.verified() > 0).then_some(())
        });
    }

    #[track_caller]
    pub fn until_no_worker_runs(&self) {
        self.until("no worker runs", |browser| {
            browser.workers().is_empty().then_some(())
        });
    }

    /// Waits until nothing runs for this reason, which is a hidden code of `page_protocol`.
    pub fn until_reason(&self, code: &str) {
        self.until(&format!("the reason is {code}"), |browser| {
            let css = format!("#node-status[data-reason='{code}']");
            browser.has(&css).then_some(())
        });
        let shown = self.text("main").unwrap_or_default();
        // Codes without a dot are ordinary words, which a sentence may contain.
        let is_shown = code.contains('.') && shown.contains(code);
        assert!(!is_shown, "the page shows {code}: {shown}");
    }

    /// The node's key, as the page shows it in a section that may be closed.
    pub fn node_key(&self) -> NodeKey {
        let script = "return document.querySelector('#node-key')?.textContent ?? ''";
        self.until("the key is on the page", |browser| {
            browser.string(script).parse().ok()
        })
    }

    #[track_caller]
    pub fn until_node_key(&self, key: NodeKey) {
        self.until(&format!("the key is {key}"), |browser| {
            (browser.node_key() == key).then_some(())
        });
    }

    /// Saves the volunteer's key, on a page that has its section. Returns the file.
    pub fn saves_node_key(&self) -> PathBuf {
        self.opens_until_text("#save-key", "Save the key file");
        self.click("#save-key");
        self.downloaded("manyhands-node.key")
    }

    /// Chooses a file in the section of the volunteer's key.
    pub fn loads_node_key(&self, file: &Path) {
        self.opens_until_text("#key-file", "Load a key file");
        self.upload("#load-key", file);
    }

    /// Number of verified tasks in this session, as the page shows it.
    pub fn verified(&self) -> u32 {
        self.number("#verified")
    }

    /// The credit of this session in fuel, as the page shows it.
    pub fn credit(&self) -> u64 {
        let script = "return document.querySelector('#guest-time')?.dataset.fuel ?? ''";
        let credit = self.script(script, &serde_json::json!([]));
        let credit = credit.as_str().unwrap_or_default();
        credit.parse().unwrap_or_default()
    }
}
