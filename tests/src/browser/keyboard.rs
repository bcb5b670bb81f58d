//! Uses a page with the keyboard alone.

use super::Browser;
use serde_json::{Value, json};

/// Limit for a walk: no page has more controls.
const MAX_STEPS: usize = 300;

/// A key by its code of WebDriver.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Key {
    /// To the next control.
    Tab,
    /// Follows a link or presses a button.
    Enter,
    /// Presses a button or ticks a box.
    Space,
    /// Chooses the next option.
    Down,
    /// Closes a dialog.
    Escape,
}

impl Key {
    const fn code(self) -> &'static str {
        match self {
            Self::Tab => "\u{e004}",
            Self::Enter => "\u{e007}",
            Self::Space => "\u{e00d}",
            Self::Escape => "\u{e00c}",
            Self::Down => "\u{e015}",
        }
    }
}

/// All controls in document order. The Tab key must reach each of them.
const CONTROLS: &str = "return [...document.querySelectorAll('a[href], button, input, select, textarea, summary, [tabindex=\"0\"]')]
    .filter(e => !e.matches(':disabled') && e.checkVisibility({visibilityProperty: true}))
    .filter(e => !(e.type === 'radio' && !e.checked && document.querySelector(`input[type=radio][name=\"${e.name}\"]:checked`)))
    .map((e, at) => { e.setAttribute('data-test-walk', at); return e.outerHTML.slice(0, 160); })";

/// Records after each key the focused element, whether the focus is visible, and whether it is in
/// the window. The walk begins at the top of the page.
const WATCH_FOCUS: &str = "document.activeElement?.blur();
    getSelection()?.collapse(document.body, 0);
    window.testFocused = [];
    window.testWatchFocus ??= () => {
        const e = document.activeElement;
        if (!e || e === document.body) return;
        const box = e.getBoundingClientRect();
        const style = getComputedStyle(e);
        testFocused.push({
            at: e.getAttribute('data-test-walk'),
            marked: style.outlineStyle !== 'none' && parseFloat(style.outlineWidth) >= 2,
            inside: box.bottom > 0 && box.top < innerHeight && box.width > 0,
        });
    };
    addEventListener('keyup', testWatchFocus, true)";

impl Browser {
    /// Presses a key.
    pub fn key(&self, key: Key) {
        self.repeats_key(key, 1);
        if key != Key::Tab {
            let _ = self.act("", &json!([]));
        }
    }

    /// Presses a key several times, in one command.
    fn repeats_key(&self, key: Key, times: usize) {
        let press = ["keyDown", "keyUp"].map(|kind| json!({"type": kind, "value": key.code()}));
        let actions: Vec<&Value> = std::iter::repeat_n(&press, times).flatten().collect();
        self.must(
            "POST",
            "/actions",
            &json!({"actions": [{"type": "key", "id": "keyboard", "actions": actions}]}),
        );
    }

    /// Presses Tab until the element that a CSS selector finds has the focus.
    pub fn tabs_to(&self, css: &str) {
        for _ in 0..MAX_STEPS {
            self.key(Key::Tab);
            if self.has(&format!("{css}:focus")) {
                return;
            }
        }
        panic!("{css} is not reached by keyboard on {}", self.path());
    }

    /// Presses Tab from the beginning of the page on, and checks that each control gets a visible
    /// focus.
    pub fn assert_keyboard_reaches_every_control(&self) {
        let controls = self.script(CONTROLS, &json!([]));
        let controls = controls.as_array().expect("a list of controls").clone();
        let _ = self.script(WATCH_FOCUS, &json!([]));
        self.repeats_key(Key::Tab, controls.len() + 2);
        let focused = self.script("return testFocused", &json!([]));
        let mut reached = vec![false; controls.len()];
        for focus in focused.as_array().expect("a list of what had the focus") {
            let at = focus.get("at").and_then(Value::as_str);
            let Some(at) = at.and_then(|at| at.parse::<usize>().ok()) else {
                continue;
            };
            let control = controls.get(at);
            for what in ["marked", "inside"] {
                assert_eq!(
                    focus.get(what),
                    Some(&json!(true)),
                    "the focus is not {what} on {control:?} of {}",
                    self.path()
                );
            }
            if let Some(reached) = reached.get_mut(at) {
                *reached = true;
            }
        }
        let missed: Vec<_> = controls
            .iter()
            .zip(reached)
            .filter(|(_, reached)| !reached)
            .collect();
        assert!(
            missed.is_empty(),
            "not reached by keyboard on {}: {missed:#?}",
            self.path()
        );
    }
}
