//! Each tab has its own draft, and a job is posted with the files that its own form shows.

mod posting;
mod released;
mod storage;

use serde_json::json;
use tests::browser::{Browser, Settings};
use tests::cluster::Cluster;
use tests::files::files_with;

/// A word that only the file `poem.txt` has.
const POEM: &str = "markerofthepoem";
/// A word that only the file `salaries.txt` has.
const SALARIES: &str = "markerofthesalaries";
const WORDS_FILE: &str =
    "const map = line => line + require('fs').readFileSync('words.txt', 'utf8');";

/// Drafts a word count of `NAME.txt` with the title `NAME` in the open form, and waits until the
/// draft is saved.
fn fills_in(browser: &Browser, cluster: &Cluster, name: &str) {
    fills_in_with(browser, cluster, name, &format!("markerofthe{name}\n"));
}

fn fills_in_with(browser: &Browser, cluster: &Cluster, name: &str, text: &str) {
    browser.choose("#program", "wordcount");
    browser.upload("#files", &cluster.user.file(&format!("{name}.txt"), text));
    browser.fill("#job-title", name);
    until_shows(browser, name);
}

/// Like [`fills_in`], after loading the form.
fn drafts(browser: &Browser, cluster: &Cluster, url: &str, name: &str) {
    browser.open(&format!("{url}/jobs/new"));
    assert_is_empty(browser);
    fills_in(browser, cluster, name);
}

/// Waits until the form has the draft of [`fills_in`], ready to be posted.
#[track_caller]
fn until_shows(browser: &Browser, name: &str) {
    browser.until_text("#task-count", "1 task");
    browser.until_text("#files-note", &format!("{name}.txt"));
    assert_eq!(browser.value("#job-title"), name);
}

#[track_caller]
fn assert_is_empty(browser: &Browser) {
    browser.until_has("fieldset:enabled #job-title:enabled");
    assert_eq!(browser.value("#job-title"), "");
    assert!(!browser.has("#files-note") && !browser.has("#draft-recovered"));
}

/// Whether a file below this folder of the server or of a volunteer contains the marker.
fn has(cluster: &Cluster, folder: &str, marker: &str) -> bool {
    !files_with(&cluster.user.home().join(folder), marker).is_empty()
}

/// Names of the records in one of the browser's databases.
fn records(browser: &Browser, database: &str) -> Vec<String> {
    let script = "const [name, done] = arguments;
        indexedDB.open(name).onsuccess = ({target}) => {
            const keys = target.result.transaction('values').objectStore('values').getAllKeys();
            keys.onsuccess = () => (target.result.close(), done(keys.result));
        }";
    let names = browser.script_async(script, &json!([database]));
    serde_json::from_value(names).expect("names are text")
}

/// Drafts a function whose tasks read a further file with the marker. Volunteers keep such files on
/// their disks.
fn drafts_function(browser: &Browser, cluster: &Cluster, name: &str) {
    browser.open(&format!("{}/jobs/new", cluster.url()));
    assert_is_empty(browser);
    let text = format!("markerofthe{name}\n");
    browser.upload("#files", &cluster.user.file(&format!("{name}.txt"), &text));
    browser.press("Your own function");
    browser.fill("#function", WORDS_FILE);
    let folder = cluster.user.home().join(name);
    std::fs::create_dir(&folder).unwrap();
    std::fs::write(folder.join("words.txt"), text).unwrap();
    browser.opens_all_details();
    browser.upload("#task-files", &folder.join("words.txt"));
    browser.fill("#job-title", name);
    until_shows(browser, name);
}

#[test]
fn the_unposted_files_of_another_tab_reach_neither_the_server_nor_a_volunteer() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let disks = |marker| ["coordinator", "ann", "bob"].map(|folder| has(&cluster, folder, marker));
    let browser = Browser::start();
    drafts_function(&browser, &cluster, "poem");
    browser.click("#shown-result");
    let first = browser.new_tab();
    drafts_function(&browser, &cluster, "salaries");
    let second = browser.show(&first);
    let job = browser.agrees_and_submits();
    browser.until_has("#result-ready");

    browser.click("#duplicate");
    until_shows(&browser, "poem");
    assert!(browser.has("#shown-result:checked"));
    assert_ne!(browser.agrees_and_submits(), job);
    browser.until_has("#result-ready");
    assert_eq!(disks(POEM), [true; 3]);
    assert_eq!(disks(SALARIES), [false; 3]);

    // The other tab still has its draft, and the search finds its files once they are posted.
    browser.show(&second);
    browser.reload();
    until_shows(&browser, "salaries");
    assert!(browser.has("#shown-nothing:checked"));
    browser.agrees_and_submits();
    browser.until_has("#result-ready");
    assert_eq!(disks(SALARIES), [true; 3]);
}

#[test]
fn tabs_keep_their_own_drafts_and_a_new_tab_gets_only_that_of_a_closed_one() {
    let cluster = Cluster::start(&[]);
    let (url, browser) = (cluster.url(), Browser::start());
    let form = format!("{url}/jobs/new");
    drafts(&browser, &cluster, &url, "poem");
    let first = browser.new_tab();
    drafts(&browser, &cluster, &url, "salaries");
    browser.reload();
    until_shows(&browser, "salaries");
    let second = browser.show(&first);
    browser.reload();
    until_shows(&browser, "poem");
    assert!(!browser.has("#draft-recovered"));

    // Like a duplicated tab, this one begins with a copy of the first one's sessionStorage.
    browser.opens_tab_from_page(&format!("{url}/help"));
    let stored = "return sessionStorage.getItem('manyhands.draft')";
    let inherited = browser.string(stored);
    drafts(&browser, &cluster, &url, "diary");
    assert_ne!(browser.string(stored), inherited);
    browser.close_tab(&first);
    browser.reload();
    until_shows(&browser, "poem");

    browser.new_tab();
    browser.open(&form);
    until_shows(&browser, "diary");
    browser.until_has("#draft-recovered");
    browser.assert_is_in_order_in_both_languages("draft-recovered");
    browser.click("#discard-draft");
    browser.click("#discard-draft-yes");
    browser.until_gone("#draft-recovered");
    assert_is_empty(&browser);
    let kept = records(&browser, "manyhands-drafts");
    assert_eq!(kept.len(), 4, "two drafts with one file each: {kept:?}");
    browser.close_tab(&second);
    until_shows(&browser, "salaries");

    let profile = browser.profile();
    browser.close();
    let browser = Browser::with(Settings {
        profile,
        ..Settings::default()
    });
    for name in ["salaries", "poem"] {
        browser.new_tab();
        browser.open(&form);
        until_shows(&browser, name);
    }
    browser.new_tab();
    browser.open(&form);
    assert_is_empty(&browser);
}

#[test]
fn a_copy_starts_from_its_job_in_any_tab_and_sets_the_draft_of_that_tab_aside() {
    let cluster = Cluster::start(&[]);
    let (url, browser) = (cluster.url(), Browser::start());
    drafts(&browser, &cluster, &url, "poem");
    let job = format!("{url}/jobs/{}", browser.agrees_and_submits());
    let first = browser.new_tab();
    drafts(&browser, &cluster, &url, "salaries");
    browser.open(&job);
    browser.click("#duplicate");
    until_shows(&browser, "poem");
    browser.until_has("#draft-set-aside");
    browser.assert_is_in_order_in_both_languages("draft-set-aside");
    browser.reload();
    until_shows(&browser, "poem");
    browser.new_tab();
    browser.open(&format!("{url}/jobs/new"));
    until_shows(&browser, "salaries");

    // A file that the form has but does not post is no part of the job, nor of its copy.
    browser.press("Text");
    browser.fill("#input-text", "some words");
    browser.agrees_and_submits();
    browser.click("#duplicate");
    browser.until_has("#input-text");
    browser.click("#input-kind-files");
    browser.until_has("#files");
    assert!(!browser.has("#files-note"));

    // The browser keeps the files of the last job only. Those of this one come from the server.
    browser.show(&first);
    browser.reload();
    browser.click("#duplicate");
    browser.until_has("#input-text");
    assert_eq!(browser.value("#input-text"), format!("{POEM}\n"));
    assert!(has(&cluster, "coordinator", POEM) && !has(&cluster, "coordinator", SALARIES));
}
