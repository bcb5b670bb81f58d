//! Uses a page as a person does: open, look, click, type. Everything waits for a condition, never
//! for a time.

use super::Browser;
use super::driver::Refused;
use serde_json::{Value, json};
use std::path::Path;
use std::time::{Duration, Instant};

/// Timeout for a condition. An idle machine needs far less.
const TIMEOUT: Duration = Duration::from_mins(2);
/// Shortest and longest pause between two checks of a condition.
const LOOK_EVERY: [Duration; 2] = [Duration::from_millis(60), Duration::from_millis(500)];
/// WebDriver's name of an element in JSON.
const ELEMENT: &str = "element-6066-11e4-a52e-4f735466cecf";

/// Drops the next click if it misses the element, and notes that. WebDriver finds where an element
/// is and then clicks there (WebDriver, "Element Click"). In between the page may move, or give
/// the element that [`Browser::press`] has marked another text.
const GUARD_CLICK: &str = "const wanted = arguments[0], name = wanted.dataset.testPressed;
    delete wanted.dataset.testPressed;
    window.missedClick = false;
    window.guardClick = event => {
        if ((!name || wanted.innerText.trim() === name) && wanted.contains(event.target)) return;
        window.missedClick = true;
        event.preventDefault();
        event.stopImmediatePropagation();
    };
    addEventListener('click', window.guardClick, {capture: true, once: true})";
/// Ends [`GUARD_CLICK`], and tells whether the click missed. After a hit this may be another page.
const MISSED_CLICK: &str = "removeEventListener('click', window.guardClick, true);
    return window.missedClick === true";

/// Ends a script with `answer` once the page has drawn what was done to it. Yew continues in a
/// timer when it has worked for 16 ms, and until then controls keep their old values and handlers
/// (`run_scheduler` in src/scheduler.rs of yew 0.23). Timers run in their order, so nothing is left
/// once one comes sooner than that. A page that never rests is given up on.
const UNTIL_REACTED: &str = "const look = left => {
        const began = performance.now();
        setTimeout(() => left && performance.now() - began >= 16 ? look(left - 1) : done(answer), 0);
    };
    look(10)";

/// Pauses between two checks of a condition, from the time of the first one. Each check costs the
/// browser more than most conditions take.
fn pause(began: Instant) {
    let [shortest, longest] = LOOK_EVERY;
    std::thread::park_timeout((began.elapsed() / 4).clamp(shortest, longest));
}

impl Browser {
    /// Opens an address and waits until its page has a heading.
    pub fn open(&self, url: &str) {
        self.go(url);
        let body = self.text("body").unwrap_or_default();
        assert!(
            !body.contains("was not built into it"),
            "the tests of browsers need the web part: `cargo xtask web` builds it"
        );
        crate::require("Pages");
        self.until_drawn();
    }

    /// Opens an address and waits until its document is loaded.
    pub fn go(&self, url: &str) {
        self.expect_requests_to(url);
        self.must("POST", "/url", &json!({ "url": url }));
    }

    /// Directs the next commands to the page's first frame.
    pub fn enter_frame(&self) {
        self.leave_frame();
        self.must("POST", "/frame", &json!({"id": 0}));
    }

    /// Directs the next commands to the page itself.
    pub fn leave_frame(&self) {
        self.must("POST", "/frame", &json!({"id": null}));
    }

    /// Presses the browser's Back button, and waits until the earlier document is loaded.
    pub fn back(&self) {
        self.must("POST", "/back", &json!({}));
    }

    /// Reloads the page.
    pub fn reload(&self) {
        self.must("POST", "/refresh", &json!({}));
        self.until_drawn();
    }

    /// Waits until the page has a heading, and all its forms have loaded their stored values.
    fn until_drawn(&self) {
        self.until("the page is drawn", |browser| {
            (browser.text("h1").is_some() && !browser.has("fieldset:disabled")).then_some(())
        });
    }

    /// Path in the address of the page.
    pub fn path(&self) -> String {
        self.string("return location.pathname")
    }

    /// Title of the page.
    pub fn title(&self) -> String {
        self.string("return document.title")
    }

    /// Language of the page, from its `lang` attribute.
    pub fn language(&self) -> String {
        self.string("return document.documentElement.lang")
    }

    /// Visible text of the first element that a CSS selector finds.
    pub fn text(&self, css: &str) -> Option<String> {
        let script = "const found = document.querySelector(arguments[0]); return found && found.innerText.trim()";
        let text = self.script(script, &json!([css]));
        text.as_str()
            .filter(|text| !text.is_empty())
            .map(str::to_owned)
    }

    /// Number of visible words in the element that a CSS selector finds.
    pub fn words(&self, css: &str) -> usize {
        self.until_any_text(css).split_whitespace().count()
    }

    /// The number in the element that a CSS selector finds; 0 while there is none.
    pub fn number(&self, css: &str) -> u32 {
        let digits = self.text(css).unwrap_or_default().replace(',', "");
        digits.parse().unwrap_or_default()
    }

    /// The value of the field that a CSS selector finds; empty while there is none.
    pub fn value(&self, css: &str) -> String {
        let script = "return document.querySelector(arguments[0])?.value ?? ''";
        let value = self.script(script, &json!([css]));
        value.as_str().unwrap_or_default().to_owned()
    }

    /// Whether a CSS selector finds anything.
    pub fn has(&self, css: &str) -> bool {
        self.script(
            "return !!document.querySelector(arguments[0])",
            &json!([css]),
        ) == json!(true)
    }

    /// Number of elements that a CSS selector finds.
    pub fn count(&self, css: &str) -> u64 {
        let script = "return document.querySelectorAll(arguments[0]).length";
        self.script(script, &json!([css])).as_u64().unwrap_or(0)
    }

    /// Opens all collapsed sections.
    pub fn opens_all_details(&self) {
        let script = "document.querySelectorAll('details').forEach(e => e.open = true)";
        let _ = self.script(script, &json!([]));
    }

    /// Opens the collapsed sections in which an element is.
    fn opens_sections_around(&self, css: &str) {
        let script = "for (let e = document.querySelector(arguments[0]); e; e = e.parentElement)
            if (e.localName === 'details') e.open = true";
        let _ = self.script(script, &json!([css]));
    }

    /// Waits until the element that a CSS selector finds contains this text.
    #[track_caller]
    pub fn until_text(&self, css: &str, part: &str) {
        self.until(&format!("{css} says {part:?}"), |browser| {
            browser.text(css).filter(|text| text.contains(part))
        });
    }

    /// Waits until the element that a CSS selector finds has a text, and returns it.
    #[track_caller]
    pub fn until_any_text(&self, css: &str) -> String {
        self.until(&format!("{css} has a text"), |browser| browser.text(css))
    }

    /// Waits until a CSS selector finds something.
    #[track_caller]
    pub fn until_has(&self, css: &str) {
        self.until(&format!("{css} is there"), |browser| {
            browser.has(css).then_some(())
        });
    }

    /// Waits until a CSS selector finds nothing.
    #[track_caller]
    pub fn until_gone(&self, css: &str) {
        self.until_count(css, 0);
    }

    /// Waits until a CSS selector finds exactly this many elements.
    #[track_caller]
    pub fn until_count(&self, css: &str, count: u64) {
        self.until(&format!("there are {count} of {css}"), |browser| {
            (browser.count(css) == count).then_some(())
        });
    }

    /// Clicks an element as soon as it can be clicked.
    pub fn click(&self, css: &str) {
        self.on(css, "click", &json!({}));
    }

    /// Clicks the button, link or label with exactly this text.
    pub fn press(&self, name: &str) {
        let script = "document.querySelectorAll('[data-test-pressed]').forEach(e => e.removeAttribute('data-test-pressed'));
            const all = [...document.querySelectorAll('button, a, summary, label')];
            const found = all.find(e => e.innerText.trim() === arguments[0] && e.checkVisibility() && !e.disabled);
            if (found) found.setAttribute('data-test-pressed', arguments[0]);
            return !!found";
        self.until(
            &format!("there is something called {name:?} to press"),
            |browser| {
                if browser.script(script, &json!([name])) != json!(true) {
                    return None;
                }
                // The page may have drawn another one in its place.
                let pressed = browser.once("[data-test-pressed]", "click", &json!({}));
                if let Err(refused) = &pressed {
                    assert!(refused.is_of_the_moment(), "cannot press {name}: {refused}");
                }
                pressed.ok().map(drop)
            },
        );
    }

    /// Replaces the text of a field.
    pub fn fill(&self, css: &str, text: &str) {
        // If the page is drawn just before the first key, the text is typed behind the old one.
        let has_old_text = "const now = document.querySelector(arguments[0])?.value ?? '';
            return !!arguments[1] && now !== arguments[1] && now.endsWith(arguments[1])";
        self.until(&format!("{css} has lost its old text"), |browser| {
            browser.fill_once(css, text);
            (browser.act(has_old_text, &json!([css, text])) == json!(false)).then_some(())
        });
    }

    fn fill_once(&self, css: &str, text: &str) {
        self.on(css, "clear", &json!({}));
        // The code editor would indent lines that are typed.
        let paste = "const field = document.querySelector(arguments[0]);
            if (!field.matches('.code-editor > textarea')) return false;
            field.value = arguments[1];
            return field.dispatchEvent(new Event('input', {bubbles: true}))";
        if text.contains('\n') && self.script(paste, &json!([css, text])) == json!(true) {
            return;
        }
        // Deleting the last character by key sends an event. WebDriver's clear command does not,
        // so the page puts the old text back whenever it is drawn.
        let heard = "const field = document.querySelector(arguments[0]);
            if (arguments[1] || field.value || field.matches('textarea')) {
                field.value = '';
                field.dispatchEvent(new Event('input', {bubbles: true}));
            }";
        let _ = self.script(heard, &json!([css, text.is_empty()]));
        if !text.is_empty() {
            self.on(css, "value", &json!({ "text": text }));
        }
    }

    /// Presses keys in a field, which keeps its text.
    pub fn types(&self, css: &str, keys: &str) {
        self.on(css, "value", &json!({ "text": keys }));
        let _ = self.act("", &json!([]));
    }

    /// Chooses the option of a `<select>` that begins with this text. The page gets the same events
    /// as from a person. A click of WebDriver on an option sends fewer, and typed text is only
    /// applied after a pause.
    pub fn choose(&self, css: &str, name: &str) {
        let script = "const select = document.querySelector(arguments[0]);
            const option = [...select?.options ?? []].find(option => option.text.startsWith(arguments[1]));
            if (!option || select.matches(':disabled')) return false;
            select.value = option.value;
            for (const event of ['input', 'change']) select.dispatchEvent(new Event(event, {bubbles: true}));
            return true";
        self.until(&format!("{css} offers {name:?}"), |browser| {
            let chosen = browser.act(script, &json!([css, name]));
            (chosen == json!(true)).then_some(())
        });
    }

    /// Chooses a file in a file field.
    pub fn upload(&self, css: &str, file: &Path) {
        self.upload_all(css, &[file]);
    }

    /// Chooses files in a file field, instead of the earlier ones.
    pub fn upload_all(&self, css: &str, files: &[&Path]) {
        let empty =
            "const field = document.querySelector(arguments[0]); if (field) field.value = ''";
        let _ = self.script(empty, &json!([css]));
        let names = files.iter().map(|file| file.to_str());
        let names: Option<Vec<&str>> = names.collect();
        let names = names.expect("test files have plain names");
        self.on(css, "value", &json!({ "text": names.join("\n") }));
        let _ = self.act("", &json!([]));
    }

    /// Acts on an element as soon as it is ready. WebDriver would also click disabled elements and
    /// give them files, which nobody can.
    fn on(&self, css: &str, what: &str, body: &Value) {
        let css = &format!("{css}:not(:disabled, [aria-disabled=true])");
        let began = Instant::now();
        loop {
            match self.once(css, what, body) {
                Ok(_) => return,
                // The page is rendering, or the element is in a closed section.
                Err(refused) if began.elapsed() < TIMEOUT && refused.is_of_the_moment() => {
                    self.opens_sections_around(css);
                }
                Err(refused) => panic!("cannot {what} {css}: {refused}\n{}", self.seen()),
            }
            pause(began);
        }
    }

    /// Acts on an element once.
    fn once(&self, css: &str, what: &str, body: &Value) -> Result<Value, Refused> {
        let found = json!({"using": "css selector", "value": css});
        let element = self.ask("POST", "/element", &found)?;
        let id = element.get(ELEMENT).and_then(Value::as_str);
        let command = format!("/element/{}/{what}", id.unwrap_or_default());
        if what != "click" {
            return self.ask("POST", &command, body);
        }
        let guard = json!({"script": GUARD_CLICK, "args": [element]});
        self.ask("POST", "/execute/sync", &guard)?;
        let clicked = self.ask("POST", &command, body);
        // It fails if the click has hit, and another document is loaded meanwhile.
        let missed = self.try_act(MISSED_CLICK, &json!([]));
        if missed.is_ok_and(|missed| missed == json!(true)) {
            return Err(Refused::missed_click());
        }
        clicked
    }

    /// Runs a script that does what a user does, and returns its result once the page has reacted.
    pub fn act(&self, script: &str, args: &Value) -> Value {
        let answer = self.try_act(script, args);
        answer.unwrap_or_else(|refused| panic!("{script} {args}: {refused}"))
    }

    fn try_act(&self, script: &str, args: &Value) -> Result<Value, Refused> {
        let script = format!(
            "const args = [...arguments], done = args.pop();
            const answer = (function () {{ {script} }})(...args) ?? null;
            {UNTIL_REACTED}"
        );
        let command = json!({"script": script, "args": args});
        self.ask("POST", "/execute/async", &command)
    }

    /// Runs a script in the page and returns its result.
    pub fn script(&self, script: &str, args: &Value) -> Value {
        self.must(
            "POST",
            "/execute/sync",
            &json!({"script": script, "args": args}),
        )
    }

    /// Runs a script that ends by calling its last argument.
    pub fn script_async(&self, script: &str, args: &Value) -> Value {
        self.must(
            "POST",
            "/execute/async",
            &json!({"script": script, "args": args}),
        )
    }

    /// Runs a script in the page that returns text.
    pub fn string(&self, script: &str) -> String {
        let value = self.script(script, &json!([]));
        value.as_str().expect("the script returns text").to_owned()
    }

    /// Waits until `condition` returns something.
    #[track_caller]
    pub fn until<T>(&self, what: &str, mut condition: impl FnMut(&Self) -> Option<T>) -> T {
        let began = Instant::now();
        loop {
            if let Some(found) = condition(self) {
                return found;
            }
            assert!(
                began.elapsed() < TIMEOUT,
                "not in {TIMEOUT:?}: {what}\n{}",
                self.seen()
            );
            pause(began);
        }
    }

    /// Text of the page and messages on the console, for the message of a failing test. The content
    /// comes first and in one line, because the end of a test run repeats only a few lines.
    fn seen(&self) -> String {
        self.listen();
        let page = self.string(
            "const line = css => document.querySelector(css)?.innerText.replace(/\\n+/g, ' | ');
            return [location.href, line('main') ?? line('body'), line('header')].join('\\n')",
        );
        format!("{page}\n--- console\n{}", self.console.borrow().join("\n"))
    }

    /// Opens an empty tab and switches to it. Returns the tab that was shown before.
    pub fn new_tab(&self) -> Tab {
        let before = self.must("GET", "/window", &Value::Null);
        let made = self.must("POST", "/window/new", &json!({"type": "tab"}));
        let handle = made.get("handle").cloned().expect("a tab has a handle");
        self.must("POST", "/window", &json!({ "handle": handle }));
        self.keep_downloads();
        Tab(before)
    }

    /// Has the page open an address in a new tab, and switches to it. The browser copies
    /// sessionStorage into that tab. Returns the tab that was shown before.
    pub fn opens_tab_from_page(&self, url: &str) -> Tab {
        let tabs = || -> Vec<Value> {
            let handles = self.must("GET", "/window/handles", &Value::Null);
            serde_json::from_value(handles).expect("handles come in a list")
        };
        let before = tabs();
        self.script("open(arguments[0])", &json!([url]));
        let opened = self.until("the tab is open", |_| {
            tabs().into_iter().find(|tab| !before.contains(tab))
        });
        let shown = self.show(&Tab(opened));
        self.until_drawn();
        shown
    }

    /// Lets a site store only so many bytes. Call this before it stores anything.
    pub fn limits_storage(&self, site: &str, bytes: u64) {
        let quota = json!({"origin": site, "quotaSize": bytes});
        self.devtools("Storage.overrideQuotaForOrigin", &quota);
    }

    /// Switches to a tab. Returns the one that was shown before.
    pub fn show(&self, tab: &Tab) -> Tab {
        let before = self.must("GET", "/window", &Value::Null);
        self.must("POST", "/window", &json!({ "handle": tab.0 }));
        self.keep_downloads();
        Tab(before)
    }

    /// Closes the current tab and switches to another.
    pub fn close_tab(&self, next: &Tab) {
        self.listen();
        self.must("DELETE", "/window", &Value::Null);
        self.must("POST", "/window", &json!({ "handle": next.0 }));
    }
}

/// A tab of a browser.
#[derive(Debug, Clone)]
pub struct Tab(Value);

impl Refused {
    /// Whether the command may succeed a moment later.
    fn is_of_the_moment(&self) -> bool {
        let moments = [
            "no such element",
            "stale element reference",
            "element not interactable",
            "element click intercepted",
            "invalid element state",
        ];
        moments.contains(&self.code.as_str())
    }
}
