//! Share of a core's time that guests get.

use super::WINDOW;
use super::partner::Partner;
use ::tests::browser::Browser;
use ::tests::cluster::Cluster;
use anyhow::{Result, ensure};
use serde_json::{Value, json};
use std::time::Instant;

/// Tasks of a job: far more than one volunteer computes during the measurement.
const TASKS: u32 = 20_000;
/// Steps of the guest in the trial that finds its speed: about 10 ms.
const TRIAL_STEPS: f64 = 10_000_000.0;
/// Tasks of the trial.
const TRIAL_TASKS: f64 = 50.0;

/// Waits until the guests' time changes, then returns it with the page's time, both in ms.
const NEXT_CHANGE: &str = "const done = arguments[0], shown = document.querySelector('#guest-time');
    const watch = new MutationObserver(() => { watch.disconnect(); done([shown.dataset.us / 1000, performance.now()]); });
    watch.observe(shown, {attributes: true})";

/// Progress of the browser at one moment.
#[derive(Debug, Clone, Copy)]
struct Mark {
    guest_ms: f64,
    at_ms: f64,
    /// Number of its votes.
    tasks: f64,
    /// Number of those that were accepted.
    verified: f64,
}

/// A guest with this number of steps. Each step is a few instructions that depend on the step
/// before.
pub(super) fn guest(steps: f64) -> Vec<u8> {
    let text = format!(
        r#"(module
            (memory (export "memory") 1)
            (func (export "_start") (local $left i64) (local $x i64)
                (local.set $left (i64.const {steps:.0}))
                (local.set $x (i64.const 88172645463325252))
                (loop $more
                    (local.set $x (i64.xor (local.get $x) (i64.shl (local.get $x) (i64.const 13))))
                    (local.set $x (i64.xor (local.get $x) (i64.shr_u (local.get $x) (i64.const 7))))
                    (local.set $left (i64.sub (local.get $left) (i64.const 1)))
                    (br_if $more (i64.ne (local.get $left) (i64.const 0))))
                (i64.store (i32.const 0) (local.get $x))))"#
    );
    wat::parse_str(text).expect("the guest is valid")
}

/// Posts a job with the guest. Returns its id, and the volunteer that casts the second votes.
fn post(cluster: &Cluster, steps: f64) -> Result<(String, Partner)> {
    let guest = guest(steps);
    let partner = Partner::join(cluster, &guest)?;
    cluster.user.file("steps.wasm", guest);
    let range = format!("0..{TASKS}");
    let job = cluster.submit(&["--program", "steps.wasm", "--range", &range, "--chunk", "1"]);
    Ok((job, partner))
}

fn cancel(cluster: &Cluster, browser: &Browser, job: &str) {
    let _ = cluster.run(&["job", "cancel", job]).ended(0);
    browser.until_phase("idle");
}

fn mark(browser: &Browser) -> Mark {
    let changed = browser.script_async(NEXT_CHANGE, &json!([]));
    let at = |index: usize| {
        changed
            .get(index)
            .and_then(Value::as_f64)
            .expect("two numbers")
    };
    Mark {
        guest_ms: at(0),
        at_ms: at(1),
        tasks: ["#verified", "#pending", "#rejected"]
            .map(|css| f64::from(browser.number(css)))
            .iter()
            .sum(),
        verified: f64::from(browser.number("#verified")),
    }
}

/// Steps that this browser runs in a millisecond.
pub(super) fn steps_a_ms(cluster: &Cluster, browser: &Browser) -> Result<f64> {
    let (job, partner) = post(cluster, TRIAL_STEPS)?;
    let first = mark(browser);
    let last = browser.until("enough tasks of the trial are done", |browser| {
        let now = mark(browser);
        (now.tasks - first.tasks >= TRIAL_TASKS).then_some(now)
    });
    cancel(cluster, browser, &job);
    partner.leave()?;
    Ok(TRIAL_STEPS * (last.tasks - first.tasks) / (last.guest_ms - first.guest_ms))
}

/// Time of a task with this number of steps, ms, and the part of that time in which guests run,
/// once the volunteer works steadily.
pub(super) fn share(cluster: &Cluster, browser: &Browser, steps: f64) -> Result<(f64, f64)> {
    let (job, partner) = post(cluster, steps)?;
    browser.until_phase("computing");
    let _ = mark(browser);
    let first = mark(browser);
    let began = Instant::now();
    let last = browser.until("the window is over", |browser| {
        let now = mark(browser);
        (began.elapsed() >= WINDOW).then_some(now)
    });
    cancel(cluster, browser, &job);
    partner.leave()?;
    let (tasks, verified) = (last.tasks - first.tasks, last.verified - first.verified);
    // Tasks whose two votes differ fill the job's pool until the scheduler's next tick sets them
    // aside. The figure would then measure those ticks.
    ensure!(
        verified >= tasks / 2.0,
        "only {verified} of the browser's {tasks} votes were accepted: its partner must agree"
    );
    let guest_ms = last.guest_ms - first.guest_ms;
    Ok((guest_ms / tasks, guest_ms / (last.at_ms - first.at_ms)))
}
