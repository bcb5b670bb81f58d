//! From the submitter's own module to a job: checked at once, tried locally, kept over a reload,
//! and the same from a shell.

use shared::api::jobs::JobView;
use shared::guest::custom_sections::with_manifest;
use shared::ids::{JobNonce, SubmitterKey};
use shared::job::{Job, SignedJob};
use std::path::Path;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::command_line::manyhands;
use tests::guests::Guest;
use tests::programs::everything;

/// Crashes in the way that the first digit of its input chooses. It leaves its memory with
/// `memory.fill`, because a store outside of it crashes the tab of Debian's headless shell.
const CRASHING: &str = r#"(module
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (memory (export "memory") 1)
    (global $sp (mut i32) (i32.const 8192))
    (func $<b>divide</b> (i32.store (i32.const 0) (i32.div_u (i32.const 1) (i32.load (i32.const 32)))))
    (func $recurse (call $recurse))
    (func $large_frame
        (global.set $sp (i32.sub (global.get $sp) (i32.const 9000)))
        (memory.fill (global.get $sp) (i32.const 0) (i32.const 9000)))
    (func $main (export "_start") (local $digit i32)
        (i64.store (i32.const 0) (i64.const 0x100000010))
        (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
        (local.set $digit (i32.sub (i32.load8_u (i32.const 16)) (i32.const 48)))
        (if (i32.eq (local.get $digit) (i32.const 1)) (then (call $<b>divide</b>)))
        (if (i32.eq (local.get $digit) (i32.const 2)) (then (call $recurse)))
        (call $large_frame)))"#;

/// Tries [`CRASHING`] on the submit page.
fn assert_crashes_are_explained(cluster: &Cluster, browser: &Browser) {
    let module = wat::parse_str(CRASHING).expect("the test's own module is valid");
    let module = with_manifest(module, Guest::Text.manifest().as_bytes());
    browser.upload("#module", &cluster.user.file("crashing.wasm", module));
    browser.press("Numbers");
    browser.fill("#range-end", "9");
    browser.fill("#range-chunk", "3");
    for (digit, cause, function) in [
        ("1", "Division by zero", "<b>divide</b>"),
        ("2", "Stack exhausted: calls are nested", "recurse"),
        ("3", "Stack exhausted: local variables", "large_frame"),
    ] {
        browser.fill("#range-start", digit);
        browser.until_text("#crash", cause);
        assert_eq!(browser.text("#crash code").as_deref(), Some(function));
    }
    browser.until_text("#crash dd:last-child", "main");
    browser.until_text("#submit-job", "Post anyway");
    browser.assert_state_is_in_order("trial-crash");
}

/// The newest job of the key in a file, without what differs from signing to signing.
fn newest_job(cluster: &Cluster, key: &Path) -> (Job, String) {
    let key = key.to_str().expect("test files have plain names");
    let listed = cluster.run(&["job", "list", "--key", key]).ended(0).json();
    let views: Vec<JobView> = serde_json::from_value(listed).expect("a list of jobs");
    let view = views.first().expect("a job is listed");
    let chain = cluster.status().expect("the coordinator answers").chain_id;
    let signed = SignedJob::decode(chain, &view.job).expect("a signed job");
    let mut job = signed.job().clone();
    job.nonce = JobNonce([0; 16]);
    job.submitter_key = SubmitterKey([0; 32]);
    (job, view.title.clone())
}

#[test]
fn a_module_that_may_be_no_program_is_refused_at_once_with_the_reason() {
    let cluster = Cluster::start(&[]);
    let foreign = r#"(module (import "env" "peek" (func)) (memory (export "memory") 1) (func (export "_start")))"#;
    let foreign = wat::parse_str(foreign).expect("the test's own module is valid");
    let broken = cluster.user.file("broken.wasm", "no module at all");
    let foreign = cluster.user.file("foreign.wasm", foreign);
    let bare = cluster.user.file("bare.wasm", Guest::bare_module());
    let manifest = cluster.user.file("copying.json", Guest::Text.manifest());
    let torn = cluster.user.file("torn.json", "{\"name\":");
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.opens_all_details();
    browser.upload("#module", &broken);
    browser.until_text("main [role=alert]", "not a WebAssembly module");
    browser.upload("#module", &foreign);
    browser.until_text("main [role=alert]", "peek");
    assert!(browser.has("#submit-job:disabled"));
    browser.upload_all("#module", &[&torn, &bare]);
    browser.until_text("main [role=alert]", "manifest");
    browser.upload_all("#module", &[&manifest, &bare]);
    browser.until_text(".facts-card", "A guest of a test.");
    assert!(!browser.has("main [role=alert]"));
    browser.until_text("#submit-line", "--program bare.wasm");
    browser.until_text("#submit-line", "--manifest copying.json");
}

#[test]
fn an_uploaded_tool_is_shown_with_what_was_changed_and_what_may_fail() {
    let cluster = Cluster::start(&[]);
    let module = cluster.user.file("everything.wasm", everything());
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.upload("#module", &module);
    browser.until_text(".facts-card", "everything.wasm");
    assert!(!browser.has(".facts-card[open]"), "the report is folded");
    browser.click(".facts-card summary");
    browser.until_text(".facts-card", "treated as a plain tool");
    assert!(!browser.has("#use-example"), "nobody wrote one for it");
    for (list, lines) in [
        ("#module-changes", "1 calculation gives the same value"),
        ("#module-changes", "names and debug information"),
        (
            "#module-caveats",
            "sock_shutdown: these calls always return",
        ),
        ("#module-caveats", "at most 4,096 nested calls"),
        ("#module-caveats", "growing beyond 256 MiB is refused"),
    ] {
        browser.until_text(list, lines);
    }
    browser.fill("#plain-args", "out/{.}.png");
    browser.until_text("#foreign-placeholder", "gets {.} unchanged");
    browser.assert_is_in_order_in_both_languages("draft-tool");
    browser.press("中文");
    browser.until_text(".facts-card", "视为普通工具");
    let facts = browser.text(".facts-card").unwrap();
    assert!(
        !facts.contains("manifest") && !facts.contains("not stated"),
        "{facts}"
    );
}

#[test]
fn an_uploaded_program_is_tried_here_kept_over_a_reload_and_its_line_posts_the_same_job() {
    let mut cluster = Cluster::start(&[]);
    let module = cluster.user.file("copying.wasm", Guest::Text.module());
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.opens_all_details();
    assert_crashes_are_explained(&cluster, &browser);
    browser.upload("#module", &module);
    browser.until_text(".facts-card", "copying.wasm");
    browser.press("Numbers");
    for (field, value) in [
        ("#range-start", "-3"),
        ("#range-end", "5"),
        ("#range-chunk", "3"),
        ("#arg-width", "7"),
        ("#job-title", "it's mine; $(rm)"),
    ] {
        browser.fill(field, value);
    }
    browser.fill("#limit-memory", "4MiB");
    browser.fill("#seed", "77");
    browser.until_text("#task-count", "3 tasks");

    browser.until_text("#tried", "It works");
    browser.until_text("#tried pre", "-3 0");
    assert_eq!(cluster.status().map(|status| status.jobs_open), Some(0));

    browser.reload();
    browser.until_text("#task-count", "3 tasks");
    browser.until_text(".facts-card", "copying.wasm");
    assert_eq!(browser.value("#range-start"), "-3");
    assert_eq!(browser.value("#arg-width"), "7");
    assert_eq!(browser.value("#limit-memory"), "4MiB");

    browser.opens_all_details();
    let line = browser.text("#submit-line").expect("the line is shown");
    let job = browser.agrees_and_submits();
    cluster.add_volunteers(&["ann", "bob"]);
    let result = browser.result_as(&job, "txt");
    assert_eq!(result, b"-3 0\n0 3\n3 5\n");

    let folder = manyhands().parent().expect("the binary lies in a folder");
    let mut shell = std::process::Command::new("/bin/sh");
    let shell = shell.args(["-c", &line]).current_dir(cluster.user.home());
    let shell = shell.env_clear().env("HOME", cluster.user.home());
    let ran = shell
        .env("PATH", folder)
        .output()
        .expect("there is a shell");
    let said = String::from_utf8_lossy(&ran.stderr);
    assert!(ran.status.success(), "{line}\n{said}");
    let written = std::fs::read(cluster.user.home().join("result"));
    assert_eq!(written.expect("the line writes the result"), result);
    let own = cluster.user.data().join("submitter.key");
    assert_eq!(
        newest_job(&cluster, &own),
        newest_job(&cluster, &browser.key_file()),
        "{line}"
    );
}
