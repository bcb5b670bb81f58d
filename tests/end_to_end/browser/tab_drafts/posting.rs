//! What happens between pressing Post and the end of the upload.

use super::{
    POEM, SALARIES, assert_is_empty, drafts, fills_in, fills_in_with, has, records, until_shows,
};
use serde_json::json;
use std::sync::mpsc::channel;
use std::sync::{Arc, Mutex};
use tests::between::{Deed, between};
use tests::browser::Browser;
use tests::cluster::Cluster;

const DROP_FILE: &str = "const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([arguments[0]], 'dropped.txt'));
    const event = new DragEvent('drop', {dataTransfer, bubbles: true});
    document.querySelector('.drop').dispatchEvent(event)";

/// Moves the stored upload of a job to where release 0.5.0 kept its only one.
const STORE_AS_RELEASED: &str = "const [job, done] = arguments;
    const result = request => new Promise(resolve => request.onsuccess = () => resolve(request.result));
    const store = async name => (await result(indexedDB.open(name)))
        .transaction('values', 'readwrite').objectStore('values');
    (async () => {
        const {usage, ...record} = await result((await store('manyhands-drafts')).get(`upload/${job}`));
        await result((await store('manyhands')).put({job, ...record}, 'upload'));
        await result((await store('manyhands-drafts')).delete(`upload/${job}`));
    })().then(done)";

#[test]
fn changes_after_pressing_post_reach_neither_the_job_nor_its_copy() {
    let cluster = Cluster::start(&[]);
    let (arrive, arrived) = channel();
    let gate = Arc::new(Mutex::new(()));
    let (waits_at, closed) = (Arc::clone(&gate), gate.lock().unwrap());
    let url = between(&cluster, move |asked| {
        if asked == "POST /api/v1/jobs" {
            let _ = arrive.send(());
            drop(waits_at.lock());
        }
        Deed::Honest
    });
    let browser = Browser::start();
    drafts(&browser, &cluster, &url, "poem");
    browser.click("#understood");
    browser.click("#submit-job");
    browser.until("the job is sent", |_| arrived.try_recv().ok());
    assert!(browser.has("#files:disabled") && browser.has("#job-title:disabled"));
    browser.act(DROP_FILE, &json!([SALARIES]));
    until_shows(&browser, "poem");
    browser.assert_state_is_in_order("draft-posting");

    // A form that is opened again can be changed. That begins the next draft.
    browser.click("header a[href='/jobs']");
    browser.until_gone("#job-title");
    browser.click("header a[href='/jobs/new']");
    until_shows(&browser, "poem");
    fills_in(&browser, &cluster, "salaries");
    drop(closed);
    browser.posted_job();
    browser.click("#duplicate");
    until_shows(&browser, "poem");
    browser.agrees_and_submits();
    assert!(has(&cluster, "coordinator", POEM) && !has(&cluster, "coordinator", SALARIES));
    browser.new_tab();
    browser.open(&format!("{url}/jobs/new"));
    until_shows(&browser, "salaries");
}

#[test]
fn the_interrupted_uploads_of_several_tabs_go_on_each_with_its_own_files() {
    let cluster = Cluster::start(&[]);
    let deed = Arc::new(Mutex::new(Deed::Stalled));
    let for_uploads = Arc::clone(&deed);
    let url = between(&cluster, move |asked| {
        if asked.contains("/blobs") && !asked.starts_with("GET ") {
            *for_uploads.lock().unwrap()
        } else {
            Deed::Honest
        }
    });
    let browser = Browser::start();
    let uploads = || -> Vec<String> {
        let names = records(&browser, "manyhands-drafts");
        let jobs = names.iter().filter_map(|name| name.strip_prefix("upload/"));
        jobs.map(str::to_owned).collect()
    };
    let names = ["poem", "salaries", "diary"];
    let mut jobs: Vec<String> = Vec::new();
    for name in names {
        browser.new_tab();
        browser.open(&format!("{url}/jobs/new"));
        assert_is_empty(&browser);
        // A smaller input would be posted together with the job.
        let text = format!("markerofthe{name} ").repeat(5_000);
        fills_in_with(&browser, &cluster, name, &text);
        browser.click("#understood");
        browser.click("#submit-job");
        browser.until("the upload has begun", |browser| {
            let total = browser.script(
                "return document.querySelector('#uploading')?.max",
                &json!([]),
            );
            total.as_u64().filter(|total| *total > 1)
        });
        jobs.extend(uploads().into_iter().find(|job| !jobs.contains(job)));
        browser.reload();
        assert_is_empty(&browser);
    }
    assert_eq!(jobs.len(), names.len());
    browser.script_async(STORE_AS_RELEASED, &json!([jobs[2]]));

    *deed.lock().unwrap() = Deed::Honest;
    for (job, name) in jobs.iter().zip(names) {
        let is_there = || has(&cluster, "coordinator", &format!("markerofthe{name}"));
        assert!(!is_there());
        browser.open(&format!("{url}/jobs/{job}"));
        browser.until("its file is uploaded", |_| is_there().then_some(()));
        browser.until("the upload is forgotten", |_| {
            (!uploads().contains(job)).then_some(())
        });
    }
    browser.until("that of 0.5.0 is forgotten too", |browser| {
        let names = records(browser, "manyhands");
        (!names.contains(&"upload".to_owned())).then_some(())
    });
}
