//! A deleted job leaves the browser too, whoever deletes it and wherever.

mod withdrawn;

use super::results::owner_of;
use serde_json::json;
use tests::between::{Deed, between};
use tests::browser::Browser;
use tests::cluster::Cluster;

/// Names the records that contain a text: in IndexedDB with its blobs, in the Cache API, and in
/// localStorage and sessionStorage.
const SEARCH: &str = "const [marker, done] = arguments;
    const result = request => new Promise(resolve => request.onsuccess = () => resolve(request.result));
    const text = async value => {
        if (value instanceof Blob) return value.name + await value.text();
        if (value instanceof ArrayBuffer || ArrayBuffer.isView(value)) return new TextDecoder().decode(value);
        if (typeof value !== 'object' || !value) return String(value);
        return (await Promise.all(Object.values(value).map(text))).join();
    };
    (async () => {
        const all = [...Object.entries(localStorage), ...Object.entries(sessionStorage)];
        for (const {name} of await indexedDB.databases()) {
            const database = await result(indexedDB.open(name));
            for (const storeName of database.objectStoreNames) {
                const store = database.transaction(storeName).objectStore(storeName);
                const [keys, values] = await Promise.all([store.getAllKeys(), store.getAll()].map(result));
                all.push(...keys.map((key, at) => [`${name}: ${key}`, values[at]]));
            }
            database.close();
        }
        for (const name of await caches.keys())
            for (const response of await (await caches.open(name)).matchAll())
                all.push([response.url, await response.blob()]);
        const found = [];
        for (const [name, value] of all)
            if ((await text(value)).includes(marker)) found.push(name);
        return found;
    })().then(done, error => done([String(error)]))";

/// The places in the browser's storage that have the marker.
pub(super) fn stored(browser: &Browser, marker: &str) -> Vec<String> {
    let found = browser.script_async(SEARCH, &json!([marker]));
    serde_json::from_value(found).expect("names are text")
}

#[track_caller]
pub(super) fn until_forgotten(browser: &Browser, marker: &str) {
    browser.until(&format!("no record has {marker}"), |browser| {
        stored(browser, marker).is_empty().then_some(())
    });
}

/// Posts a job whose title, input, function and further file contain `NAMEmarker`.
fn posts_marked(browser: &Browser, cluster: &Cluster, url: &str, name: &str) -> String {
    let file = |part: &str| {
        let content = format!("{name}marker{part}\n");
        cluster.user.file(&format!("{name}-{part}.txt"), content)
    };

    browser.open(&format!("{url}/jobs/new"));
    browser.until_has("fieldset:enabled #job-title:enabled");
    browser.upload("#files", &file("input"));
    browser.press("Your own function");
    let function = format!("const map = line => line + '{name}markerfunction';");
    browser.fill("#function", &function);
    browser.opens_all_details();
    browser.upload("#task-files", &file("file"));
    browser.fill("#job-title", &format!("{name}markertitle"));
    browser.until_text("#task-count", "1 task");
    let job = browser.agrees_and_submits();

    for part in ["title", "input", "function", "file"] {
        let marker = format!("{name}marker{part}");
        assert!(!stored(browser, &marker).is_empty(), "{marker} is found");
    }
    job
}

/// Opens a copy of the job whose page is shown, and waits until that draft is stored.
fn copies(browser: &Browser) {
    browser.click("#duplicate");
    browser.until_text("#task-count", "1 task");
}

fn deletes_as_admin(cluster: &Cluster, job: &str) {
    let _ = cluster.run_as_admin(&["job", "delete", job]).ended(0);
}

/// What a browser does when its user returns to a page.
fn returns(browser: &Browser) {
    browser.act("dispatchEvent(new Event('focus'))", &json!([]));
}

#[test]
fn a_job_that_is_deleted_on_its_page_leaves_the_storage_the_list_and_another_tab() {
    let cluster = Cluster::start(&[]);
    let url = cluster.url();
    let browser = Browser::start();
    let kept = posts_marked(&browser, &cluster, &url, "kept");
    let job = posts_marked(&browser, &cluster, &url, "gone");
    let page = format!("{url}/jobs/{job}");
    let first_tab = browser.new_tab();
    browser.open(&page);
    copies(&browser);
    let tab_with_copy = browser.show(&first_tab);

    browser.click("#delete-job");
    browser.until_text("[role=alertdialog]", "any draft that you have copied");
    browser.click("#delete-job-yes");
    browser.until_text("#job-deleted", "All servers have deleted");

    assert_eq!(stored(&browser, "gonemarker"), [""; 0]);
    assert!(!stored(&browser, "keptmarkerfunction").is_empty());
    browser.press("Go to the jobs");
    browser.until_has(&format!("#jobs a[href$='{kept}']"));
    assert_eq!(browser.count("#jobs tbody tr"), 1);
    browser.open(&page);
    browser.until_text("main [role=alert]", "deleted by its owner");
    assert!(!browser.has("#duplicate") && !browser.has("#job-state"));
    browser.assert_is_in_order_in_both_languages("job-deleted-earlier");

    browser.show(&tab_with_copy);
    returns(&browser);
    browser.until_has("#draft-purged");
    browser.until_has("fieldset:enabled #job-title:enabled");
    assert_eq!(browser.value("#job-title"), "");
    assert!(!browser.has("#files-note"));
    assert_eq!(stored(&browser, "gonemarker"), [""; 0]);
    browser.assert_is_in_order_in_both_languages("draft-purged");
}

#[test]
fn a_job_that_was_deleted_while_no_page_was_open_leaves_even_if_it_has_an_earlier_key() {
    let cluster = Cluster::start(&[]);
    let url = cluster.url();
    let browser = Browser::start();
    posts_marked(&browser, &cluster, &url, "kept");
    let job = posts_marked(&browser, &cluster, &url, "gone");
    copies(&browser);
    browser.open(&format!("{url}/jobs?whose=mine"));
    browser.key_file();
    browser.click("#new-key");
    browser.click("#new-key-yes");
    browser.until_has("#earlier-keys");
    browser.go("about:blank");

    deletes_as_admin(&cluster, &job);
    browser.open(&format!("{url}/jobs"));

    until_forgotten(&browser, "gonemarker");
    assert!(!stored(&browser, "keptmarkerfunction").is_empty());
}

#[test]
fn pages_that_are_open_during_a_deletion_give_nothing_back() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let url = cluster.url();
    let browser = Browser::start();

    for (name, button) in [("copied", "#duplicate"), ("saved", "#download")] {
        let job = posts_marked(&browser, &cluster, &url, name);
        browser.until_text("#preview", &format!("{name}markerinput"));
        // The button is gone if the page notices the deletion before the click.
        let remember = "window.button = document.querySelector(arguments[0])";
        browser.script(remember, &json!([button]));

        deletes_as_admin(&cluster, &job);
        browser.script("window.button.click()", &json!([]));

        browser.until_text("main [role=alert]", "deleted by its owner");
        browser.until_gone("#preview");
        assert_eq!(browser.path(), format!("/jobs/{job}"));
        assert!(!browser.until_any_text("main").contains("marker"));
        assert_eq!(stored(&browser, &format!("{name}marker")), [""; 0]);
    }
    assert_nothing_is_downloaded(&browser);

    let job = posts_marked(&browser, &cluster, &url, "listed");
    browser.click("header a[href='/jobs']");
    browser.until_text("#jobs", "listedmarkertitle");
    deletes_as_admin(&cluster, &job);
    browser.until_has("#no-jobs");
    assert_eq!(stored(&browser, "listedmarker"), [""; 0]);
}

#[test]
fn an_unfinished_upload_leaves_with_its_job() {
    let cluster = Cluster::start(&[]);
    let url = between(&cluster, |asked| {
        if asked.contains("/blobs") && !asked.starts_with("GET ") {
            Deed::Stalled
        } else {
            Deed::Honest
        }
    });
    let browser = Browser::start();
    // A smaller input would be posted together with the job.
    let text = "gonemarkerinput\n".repeat(5_000);
    let input = cluster.user.file("input.txt", text);
    browser.drafts_word_count(&url, &input, "lines:128KiB");
    browser.click("#understood");
    browser.click("#submit-job");
    let job = browser.until("the upload is stored", |browser| {
        let places = stored(browser, "gonemarkerinput");
        let upload = places.iter().find_map(|place| place.split_once("upload/"));
        upload.map(|(_, job)| job.to_owned())
    });
    browser.go("about:blank");

    deletes_as_admin(&cluster, &job);
    browser.open(&format!("{url}/jobs"));

    until_forgotten(&browser, "gonemarker");
}

#[test]
fn a_draft_loses_the_result_of_a_deleted_job_and_keeps_what_the_user_has_typed() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster.user.file("input.txt", "gonemarker\n");
    let job = cluster.count_words("lines:1KiB", &[]);
    let browser = owner_of(&cluster, &job);
    browser.click("#next-stage a");
    browser.until_text("#files-note", "result-");
    browser.click("#program-wordcount");
    browser.fill("#job-title", "Second stage");
    browser.until("the draft is stored", |browser| {
        let has = |marker| !stored(browser, marker).is_empty();
        (has("Second stage") && has("gonemarker")).then_some(())
    });

    let _ = cluster.run(&["job", "delete", &job]).ended(0);
    returns(&browser);

    browser.until_has("#draft-purged");
    browser.until("the form has the rest of the draft", |browser| {
        (browser.value("#job-title") == "Second stage").then_some(())
    });
    assert!(!browser.has("#files-note"));
    assert_eq!(stored(&browser, "gonemarker"), [""; 0]);
}

#[track_caller]
fn assert_nothing_is_downloaded(browser: &Browser) {
    let files = tests::files::files_below(&browser.downloads());
    assert!(files.is_empty(), "{files:?}");
}
