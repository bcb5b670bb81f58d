//! Modules in a browser volunteer: preloading, the cache across reloads, and progress.

use crate::cluster::preloading::{preload, publish_large, submit_large};
use serde_json::json;
use tests::between::{Deed, tamper_with};
use tests::browser::Browser;
use tests::cluster::Cluster;

const LOADING: &str = "#node-loading";
const READY: &str = "Ready to run large@1.0.0";

/// Replaces the stored modules with other bytes, and returns their number.
const DAMAGE: &str = "const done = arguments[0];
    indexedDB.open('manyhands-modules').onsuccess = ({target}) => {
        const change = target.result.transaction('values', 'readwrite');
        let damaged = 0;
        change.objectStore('values').openCursor().onsuccess = ({target: {result: cursor}}) => {
            if (cursor?.value instanceof Blob) { cursor.update(new Blob(['wrong'])); damaged++; }
            cursor?.continue();
        };
        change.oncomplete = () => done(damaged);
    };";

/// Bytes of modules and blobs that a coordinator with its own certificate has sent.
#[tokio::main(flavor = "current_thread")]
async fn sent_bytes(cluster: &Cluster) -> u64 {
    let certificate = cluster.user.home().join("coordinator/tls.pem");
    let tls = platform::remote::tls::client_config(Some(&certificate)).expect("a certificate");
    let client = reqwest::Client::builder().tls_backend_preconfigured(tls);
    let client = client.no_proxy().build().expect("a client");
    let answer = client
        .get(format!("{}/metrics", cluster.url()))
        .send()
        .await;
    let metrics = answer.expect("an answer").text().await.expect("text");
    let mut lines = metrics.lines();
    let sent = lines.find_map(|line| line.strip_prefix("manyhands_blob_sent_bytes_total "));
    sent.expect("the metric").parse().expect("a number")
}

#[test]
fn behind_a_self_signed_certificate_a_module_arrives_at_start_and_outlives_a_reload() {
    let mut cluster = Cluster::start(&["--tls", "self-signed"]);
    publish_large(&cluster);
    preload(&cluster, "large");
    let before = sent_bytes(&cluster);
    let browser = Browser::start_at(&cluster.url());
    browser.until_has("#start");
    assert_eq!(sent_bytes(&cluster), before, "nothing comes before Start");
    let session = || {
        let before = sent_bytes(&cluster);
        browser.volunteers(&cluster.url());
        browser.until_text(LOADING, READY);
        sent_bytes(&cluster) - before
    };
    let module = session();
    assert!(module > 100_000, "{module}");
    browser.assert_state_is_in_order("home-preloaded");
    browser.reload();
    assert_eq!(session(), 0);
    browser.reload();
    assert_eq!(browser.script_async(DAMAGE, &json!([])), 1);
    assert_eq!(session(), module);

    // An ordinary task uses the stored module too, so only the native volunteer downloads it.
    browser.reload();
    preload(&cluster, "--none");
    submit_large(&cluster);
    let before = sent_bytes(&cluster);
    cluster.spawn_volunteer("ann", "127.0.1.1", &["--ca", "coordinator/tls.pem"]);
    browser.volunteers(&cluster.url());
    browser.until_a_task_is_verified();
    assert_eq!((sent_bytes(&cluster) - before) / module, 1);
}

#[test]
fn the_page_shows_a_download_and_a_compilation_and_stop_ends_both() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann"]);
    publish_large(&cluster);
    let browser = Browser::start();
    browser.expect_on_console("ERR_");
    let stops_during = |path, deed, text: &str, screenshot: &str| {
        let (current, url) = tamper_with(&cluster, path);
        *current.lock().unwrap() = deed;
        browser.volunteers(&url);
        browser.until_text(LOADING, text);
        browser.assert_is_in_order_in_both_languages(screenshot);
        browser.click("#stop");
        browser.until_no_worker_runs();
        browser.until_gone(LOADING);
    };
    // Compiling begins with the checker.
    preload(&cluster, "large");
    stops_during(
        "/assets/checker",
        Deed::Stalled,
        "Compiling a program",
        "home-compiling",
    );
    preload(&cluster, "--none");
    submit_large(&cluster);
    stops_during(
        "/api/v1/programs/",
        Deed::Halved,
        " KiB of 1.2 MiB",
        "home-downloading",
    );
}
