//! Each role's whole way, with nothing but the address of the server. `standing` has that of a
//! publisher's standing job.

mod alone;
mod analyst;
mod operator;
mod phone;
mod publisher;
mod reader;
mod recruiter;
mod researcher;
mod returning;
mod sceptic;
mod second_device;
mod teacher;
mod tool_owner;

use tests::browser::Browser;

/// Counts the wake locks that a page holds, in `window.awake`. As in Safari, the first one is
/// refused unless the user has just clicked.
const WAKE_LOCKS: &str = "window.awake = window.refusedLocks = 0;
    Object.defineProperty(navigator, 'wakeLock', {value: {request: async kind => {
        window.mayLock ||= window.event?.type === 'click';
        if (!mayLock) { refusedLocks += 1; throw new DOMException('', 'NotAllowedError'); }
        if (kind === 'screen') awake += 1;
        return {released: false, release: async () => { awake -= 1; }};
    }}})";

fn until_wake_locks(browser: &Browser, count: u32) {
    browser.until(&format!("it holds {count} wake locks"), |browser| {
        (browser.string("return String(awake)") == count.to_string()).then_some(())
    });
}

fn value(browser: &Browser, css: &str) -> String {
    browser.until_has(css);
    browser.string(&format!("return document.querySelector('{css}').value"))
}
