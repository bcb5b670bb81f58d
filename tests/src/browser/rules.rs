//! Rules for the look of every page: colours, widths, and what assistive technology is told.

use super::Browser;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// Height of the window, CSS pixels.
const HEIGHT: u32 = 900;

/// Finds codes of states, such as `waiting.no_work`, outside of what programs wrote and of code.
const CODES: &str = "const found = [], texts = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
        const {data, parentElement} = texts.currentNode;
        const isOwn = parentElement.closest('main [lang=en], samp, code, pre, textarea');
        if (!isOwn && /\\b[a-z]+\\.[a-z]+_[a-z]/.test(data)) found.push(data);
    }
    return found";

/// Finds three English words in a row outside of what programs wrote and of code.
const ENGLISH: &str = "const found = [], texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
        const {data, parentElement} = texts.currentNode;
        const isOwn = parentElement.closest('[lang=en], samp, code, pre, textarea, script, style, noscript');
        if (!isOwn && /[a-z]{2,} [a-z]{2,} [a-z]{2,}/i.test(data)) found.push(data);
    }
    return found";

/// Rules of axe-core that are checked: WCAG 2.2 up to AA, and good practice.
const AXE: &str = "const done = arguments[0];
    axe.run(document, {resultTypes: ['violations'], runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice']})
        .then(found => done(found.violations.map(v => `${v.id}: ${v.help}: ${v.nodes.map(n => n.html + ' ' + n.failureSummary).join(' | ')}`)),
              error => done([String(error)]))";

impl Browser {
    /// Sets the width of the window, as on a phone of that width.
    pub fn set_width(&self, width: u32) {
        self.set_size(width, HEIGHT);
    }

    /// Sets the width and the height of the window.
    pub fn set_size(&self, width: u32, height: u32) {
        let size =
            json!({"width": width, "height": height, "deviceScaleFactor": 1, "mobile": false});
        self.devtools("Emulation.setDeviceMetricsOverride", &size);
    }

    /// Sets the colours of the system.
    pub fn set_dark(&self, is_dark: bool) {
        let value = if is_dark { "dark" } else { "light" };
        let features = json!({"features": [
            {"name": "prefers-color-scheme", "value": value},
            {"name": "prefers-reduced-motion", "value": "reduce"},
        ]});
        self.devtools("Emulation.setEmulatedMedia", &features);
    }

    /// Runs a script in every page from now on, before the page's own.
    pub fn before_every_page(&self, script: &str) {
        self.devtools(
            "Page.addScriptToEvaluateOnNewDocument",
            &json!({ "source": script }),
        );
    }

    /// Freezes the page and its workers, as Chromium does with hidden tabs, or resumes them.
    pub fn set_frozen(&self, is_frozen: bool) {
        let state = if is_frozen { "frozen" } else { "active" };
        self.devtools("Page.setWebLifecycleState", &json!({ "state": state }));
    }

    /// Checks the page on a wide and a narrow screen, in light and dark colours. With
    /// `MANYHANDS_SCREENSHOTS`, it takes a screenshot of all four.
    pub fn assert_is_in_order(&self, name: &str) {
        self.assert_looks_are_in_order(name, |_, _| true);
    }

    /// Like [`assert_is_in_order`](Self::assert_is_in_order), at half the cost: axe-core checks the
    /// dark narrow page and the light wide one. For one more state of a page that another test
    /// checks as a whole.
    pub fn assert_state_is_in_order(&self, name: &str) {
        self.assert_looks_are_in_order(name, |is_dark, is_wide| is_dark != is_wide);
    }

    /// Like [`assert_is_in_order`](Self::assert_is_in_order), in both languages. The page is in
    /// English afterwards.
    ///
    /// axe-core, which takes most of the time, checks each pair of language, colours and width.
    pub fn assert_is_in_order_in_both_languages(&self, name: &str) {
        for (button, language) in [("中文", "zh-CN"), ("English", "en")] {
            self.press(button);
            self.until("the language is the chosen one", |browser| {
                (browser.language() == language).then_some(())
            });
            let is_english = language == "en";
            self.assert_looks_are_in_order(&format!("{name}-{language}"), |is_dark, is_wide| {
                (is_dark == is_wide) != is_english
            });
        }
    }

    /// Checks the page at both widths. axe-core checks the looks that `has_axe` chooses, the narrow
    /// ones only outside CI.
    fn assert_looks_are_in_order(&self, name: &str, has_axe: impl Fn(bool, bool) -> bool) {
        self.assert_ids_are_unique();
        self.assert_no_codes();
        // Its words are in the language of the browser, not in that of the page.
        assert!(
            !self.has("input[type=file]:not(.unseen)"),
            "the browser's own field for files on {}",
            self.path()
        );
        let screenshots = std::env::var_os("MANYHANDS_SCREENSHOTS");
        // Another width costs more than other colours. The wide window comes last and stays.
        for width in [375, 1280] {
            self.set_width(width);
            for (is_dark, theme) in [(false, "light"), (true, "dark")] {
                let is_wide = width == 1280;
                let is_checked = has_axe(is_dark, is_wide) && (is_wide || crate::is_full());
                if is_checked || screenshots.is_some() {
                    self.set_dark(is_dark);
                }
                if is_checked {
                    self.assert_axe_is_content();
                }
                if let Some(folder) = &screenshots {
                    let file = format!("{name}-{width}-{theme}.png");
                    self.screenshot(&Path::new(folder).join(file));
                }
            }
            self.assert_no_horizontal_scroll();
        }
        self.set_dark(false);
    }

    /// Checks that nothing is wider than the window.
    pub fn assert_no_horizontal_scroll(&self) {
        let wide = self.script(
            "const wide = document.documentElement.scrollWidth > innerWidth;
             return wide ? [...document.querySelectorAll('body *')].filter(e => e.getBoundingClientRect().right > innerWidth + 1).map(e => e.outerHTML.slice(0, 120)) : []",
            &json!([]),
        );
        assert_eq!(wide, json!([]), "wider than the window on {}", self.path());
    }

    /// Checks that a page in another language has no English, apart from the words of programs.
    pub fn assert_no_english(&self) {
        let found = self.script(ENGLISH, &json!([]));
        assert_eq!(found, json!([]), "English on {}", self.path());
    }

    /// Checks that users read sentences, not the codes of states.
    fn assert_no_codes(&self) {
        let found = self.script(CODES, &json!([]));
        assert_eq!(found, json!([]), "codes on {}", self.path());
    }

    /// Checks that no two elements have one id: labels and links would lead to the first only.
    pub fn assert_ids_are_unique(&self) {
        let twice = self.script(
            "const ids = [...document.querySelectorAll('[id]')].map(e => e.id);
             return ids.filter((id, at) => ids.indexOf(id) < at)",
            &json!([]),
        );
        assert_eq!(twice, json!([]), "ids that occur twice on {}", self.path());
    }

    /// Checks the page with axe-core.
    pub fn assert_axe_is_content(&self) {
        if self.script("return !window.axe", &json!([])) == json!(true) {
            let source = std::fs::read_to_string(axe()).unwrap_or_else(|error| {
                let file = axe();
                panic!(
                    "{}: {error}; `cargo xtask test` fetches axe-core",
                    file.display()
                )
            });
            // WebDriver's scripts are not subject to the page's policy.
            let _ = self.script(&source, &json!([]));
        }
        let found = self.script_async(AXE, &json!([]));
        assert_eq!(found, json!([]), "axe on {}", self.path());
    }

    /// Takes a screenshot of the whole page.
    fn screenshot(&self, file: &Path) {
        let options = json!({"format": "png", "captureBeyondViewport": true});
        let taken = self.devtools("Page.captureScreenshot", &options);
        let data = taken
            .get("data")
            .and_then(Value::as_str)
            .unwrap_or_default();
        let bytes = BASE64_STANDARD
            .decode(data)
            .expect("pictures come in base64");
        let folder = file.parent().expect("the file is in a folder");
        std::fs::create_dir_all(folder).expect("the folder for screenshots is writable");
        std::fs::write(file, bytes).expect("the folder for screenshots is writable");
    }
}

/// File with axe-core, which `cargo xtask test` fetches.
fn axe() -> PathBuf {
    crate::prepared("MANYHANDS_AXE").into()
}
