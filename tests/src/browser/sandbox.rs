//! Runs guests in a browser, in the sandbox worker that volunteers use.

use super::Browser;
use crate::guest_case::{Answer, Case};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use browser_worker::run_request::Report;
use browser_worker::wasi_bridge;
use serde_json::{Value, json};
use std::time::Duration;

/// Cases that are sent to the browser at once.
const AT_ONCE: usize = 50;

/// Starts a sandbox and sends it one request after the other, as a supervisor does. A sandbox that
/// does not answer in time, or could not run its guest, is ended. A request without a module is for
/// the guest of the request before.
const RUN: &str = r"
    const [worker, bridgeText, orders, done] = arguments;
    const bytes = (text) => {
        const chars = atob(text);
        const bytes = new Uint8Array(chars.length);
        // `Uint8Array.from` takes seconds for large guests.
        for (let at = 0; at < chars.length; at++) bytes[at] = chars.charCodeAt(at);
        return bytes;
    };
    const text = (bytes) => btoa(String.fromCharCode(...bytes));
    const files = globalThis.manyhandsAssets[worker];
    let sandbox = null;
    let guest = null;
    const run = async ([order, module, input, common], program, bridge) => {
        if (module !== null) {
            guest = null;
            guest = await WebAssembly.compile(bytes(module));
        }
        if (!sandbox) {
            sandbox = new Worker(files.script, { type: 'module' });
            sandbox.postMessage(program);
        }
        const answer = new Promise((resolve) => {
            sandbox.onmessage = ({ data }) => resolve([data[0], text(data[2])]);
            sandbox.onerror = (event) => resolve(['broken: ' + event.message, '']);
            setTimeout(() => resolve(['no answer', '']), 120000);
        });
        sandbox.postMessage([order, bridge, guest, [bytes(input)], common === null ? null : bytes(common)]);
        const report = await answer;
        if (!report[0].includes('finished')) { sandbox.terminate(); sandbox = null; }
        return report;
    };
    (async () => {
        const program = await WebAssembly.compile(await (await fetch(files.module)).arrayBuffer());
        const bridge = await WebAssembly.compile(bytes(bridgeText));
        const reports = [];
        for (const order of orders) {
            try { reports.push(await run(order, program, bridge)); }
            catch (error) { reports.push(['thrown: ' + error, '']); }
        }
        if (sandbox) { sandbox.terminate(); }
        done(reports);
    })();
";

impl Browser {
    /// Runs guests one after the other in a sandbox of the open page, which must be a
    /// coordinator's.
    pub fn runs_guests(&self, cases: &[Case]) -> Vec<Answer> {
        let answers = self.times_guests(cases).into_iter();
        answers.map(|(answer, _)| answer).collect()
    }

    /// Like [`runs_guests`](Self::runs_guests), with the time that each guest ran. Compiling is no
    /// part of it. Cases of the same module that follow each other share what was compiled.
    pub fn times_guests(&self, cases: &[Case]) -> Vec<(Answer, Duration)> {
        self.must("POST", "/timeouts", &json!({"script": 600_000}));
        let mut answers = Vec::with_capacity(cases.len());
        for some in cases.chunks(AT_ONCE) {
            let mut last: &[u8] = &[];
            let requests = some.iter().map(|case| {
                let is_new = case.module != last;
                last = &case.module;
                request(case, is_new)
            });
            let requests: Vec<Value> = requests.collect();
            let bridge = BASE64_STANDARD.encode(wasi_bridge::bytes());
            let can_load = |case: &Case| case.request().runnable.side_table.is_some();
            let worker = if some.iter().any(can_load) {
                "sandbox-loading"
            } else {
                "sandbox"
            };
            let reports = self.script_async(RUN, &json!([worker, bridge, requests]));
            let reports = reports.as_array().expect("the script gives a list").clone();
            assert_eq!(reports.len(), some.len());
            answers.extend(
                some.iter()
                    .zip(&reports)
                    .map(|(case, report)| answer(case, report)),
            );
        }
        answers
    }
}

/// A request, with the module if that is new.
fn request(case: &Case, is_new: bool) -> Value {
    let text = |bytes: &[u8]| BASE64_STANDARD.encode(bytes);
    let request = serde_json::to_string(&case.request()).expect("an order is JSON");
    json!([
        request,
        is_new.then(|| text(&case.module)),
        text(&case.stdin),
        case.common.as_deref().map(text)
    ])
}

fn answer(case: &Case, report: &Value) -> (Answer, Duration) {
    let text = |at: usize| report.get(at).and_then(Value::as_str).unwrap_or_default();
    let said: Report = serde_json::from_str(text(0))
        .unwrap_or_else(|_| panic!("{}: the sandbox says {}", case.name, text(0)));
    match said {
        Report::Finished {
            outcome, guest_us, ..
        } => {
            let stderr_tail = BASE64_STANDARD.decode(text(1));
            let stderr_tail = stderr_tail.expect("the script gives base64");
            let answer = Answer::Finished(outcome, stderr_tail);
            (answer, Duration::from_micros(guest_us))
        }
        Report::Unable(reason) => (Answer::Unable(reason), Duration::ZERO),
    }
}
