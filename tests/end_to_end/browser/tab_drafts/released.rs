//! Browser storage as release 0.5.0 wrote it, after a job was posted in one tab while another tab
//! had a draft.

use super::{POEM, SALARIES, assert_is_empty, drafts, has, records, until_shows};
use serde_json::{Value, json};
use tests::browser::Browser;
use tests::cluster::Cluster;

const RECORDED: &str = include_str!("../../../released/browser-drafts-5.json");
const WORDCOUNT: &str = include_str!("../../../../programs/wordcount/manifest.json");

/// Writes records into the database of 0.5.0, and deletes the files of the last job from the
/// present one.
const WRITE: &str = "const [records, done] = arguments;
    const bytes = base64 => Uint8Array.from(atob(base64), letter => letter.charCodeAt(0));
    const file = ({name, type, base64}) => new File([bytes(base64)], name, {type});
    const change = (name, how) => new Promise(resolve => indexedDB.open(name).onsuccess = ({target}) => {
        const transaction = target.result.transaction('values', 'readwrite');
        how(transaction.objectStore('values'));
        transaction.oncomplete = resolve;
    });
    change('manyhands', store => {
        for (const [name, value] of Object.entries(records))
            store.put(Array.isArray(value) ? value.map(file) : value, name);
    }).then(() => change('manyhands-drafts', store => store.delete('posted'))).then(() => done())";

/// Writes the recorded storage. `job` and its program take the place of those that were posted
/// then, because a new server has neither.
fn writes_as_released(browser: &Browser, job: &str) {
    let recorded: Value = serde_json::from_str(RECORDED).unwrap();
    let replaced = RECORDED.replace(recorded["posted"].as_str().unwrap(), job);
    let manifest: Value = serde_json::from_str(WORDCOUNT).unwrap();
    let program = format!("wordcount@{}", manifest["version"].as_str().unwrap());
    let replaced = replaced.replace("wordcount@1.2.0", &program);
    let records: Value = serde_json::from_str(&replaced).unwrap();
    browser.script_async(WRITE, &json!([records]));
}

#[test]
fn the_draft_of_0_5_0_opens_whole_and_its_kept_job_is_copied_without_the_wrong_files() {
    let cluster = Cluster::start(&[]);
    let (url, browser) = (cluster.url(), Browser::start());
    let form = format!("{url}/jobs/new");
    drafts(&browser, &cluster, &url, "poem");
    browser.fill("#job-title", "not the recorded title");
    let job = browser.agrees_and_submits();
    writes_as_released(&browser, &job);

    browser.reload();
    browser.click("#duplicate");
    browser.until_has("#input-text");
    assert_eq!(browser.value("#input-text"), format!("{POEM}\n"));
    assert_eq!(browser.value("#job-title"), "poem", "as it was recorded");
    assert!(
        browser.has("#shown-nothing:checked"),
        "the recorded job was public, but this one is not"
    );
    browser.agrees_and_submits();
    assert!(has(&cluster, "coordinator", POEM) && !has(&cluster, "coordinator", SALARIES));

    let shows_recorded_draft = || {
        browser.until_text("#task-count", "2 tasks");
        assert_eq!(browser.value("#job-title"), "salaries");
        for (css, name) in [
            ("#files-note", "salaries.txt"),
            (".facts-card", "tool.wasm"),
            ("#common-note", "common.txt"),
            ("#more-files", "words.txt"),
            ("#more-files", "rates.csv"),
        ] {
            browser.opens_until_text(css, name);
        }
    };
    browser.new_tab();
    browser.open(&form);
    shows_recorded_draft();
    assert!(browser.has("#draft-recovered"));
    let mut left = records(&browser, "manyhands");
    left.retain(|name| name == "draft" || name.ends_with("files") || name.starts_with("posted"));
    assert_eq!(left, [""; 0]);
    let recovered = browser.new_tab();
    drafts(&browser, &cluster, &url, "diary");

    // A tab of 0.5.0 that is still open writes again. That changes no draft of another tab.
    writes_as_released(&browser, &job);
    browser.reload();
    until_shows(&browser, "diary");
    browser.show(&recovered);
    browser.reload();
    shows_recorded_draft();
    browser.agrees_and_submits();
    assert!(has(&cluster, "coordinator", SALARIES));
    browser.click("header a[href='/jobs/new']");
    assert_is_empty(&browser);
}
