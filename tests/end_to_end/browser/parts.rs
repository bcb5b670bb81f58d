//! Pages whose code cannot be fetched: the server is away, or has newer pages.

use serde_json::json;
use tests::between::{Deed, tamper_with};
use tests::browser::Browser;
use tests::cluster::Cluster;

/// Waits until the heading says this and has the focus.
fn until_heading(browser: &Browser, text: &str) {
    browser.until_text("h1", text);
    browser.until("the heading has the focus", |browser| {
        (browser.string("return document.activeElement.localName") == "h1").then_some(())
    });
}

#[test]
fn a_page_that_cannot_be_fetched_says_what_helps_while_the_browser_computes() {
    let cluster = Cluster::start(&[]);
    let (deed, url) = tamper_with(&cluster, "/assets/web-ui-");
    let is = |now| *deed.lock().expect("nobody panics with it") = now;
    let browser = Browser::start();
    browser.saves_data();
    browser.volunteers(&url);
    browser.until_has("#record");

    browser.expect_on_console("ERR_EMPTY_RESPONSE");
    is(Deed::Withheld);
    browser.press("Jobs");
    until_heading(&browser, "This page could not be loaded");
    assert!(browser.title().contains("This page could not be loaded"));
    browser.assert_is_in_order_in_both_languages("part-away");
    browser.assert_keyboard_reaches_every_control();
    browser.until_text("#pill-word", "Waiting");
    is(Deed::Honest);
    browser.click("#try-again");
    until_heading(&browser, "Jobs");

    browser.expect_on_console("404 (Not Found)");
    is(Deed::Missing);
    browser.press("Ledger");
    until_heading(&browser, "This server has a new version");
    browser.until_text("#not-fetched", "stops this browser from computing");
    browser.assert_is_in_order_in_both_languages("part-outdated");
    browser.until_text("#pill-word", "Waiting");
    is(Deed::Honest);
    browser.click("#reload");
    browser.until_text("h1", "Ledger");
    browser.until_text("#pill-word", "Not computing");

    browser.open(&format!("{url}/jobs/new"));
    browser.click("#program-wordcount");
    browser.until_has(".facts-card");
    let files = "return performance.getEntriesByType('resource').map(file => file.name).join()";
    let files = browser.string(files);
    assert!(files.contains("/web-ui-submit-"), "{files}");
    assert!(!files.contains("/web-ui-editor-"), "{files}");
    is(Deed::Withheld);
    browser.press("Your own function");
    browser.until_text("#function-keys", "The editor could not be loaded");
    let function = "const map = line => line";
    browser.fill("#function", function);
    is(Deed::Honest);
    browser.click("#load-editor");
    browser.until_text(".code-keyword", "const");
    assert_eq!(browser.value("#function"), function);
}

/// Lets the part of a job's page arrive after that page was drawn without it, and before its
/// effects run. Yew continues in a timer when it has worked for 16 ms by `Date.now`
/// (`run_scheduler` in src/scheduler.rs of yew 0.23).
const PART_ARRIVES_BEFORE_EFFECTS: &str = "(() => {
    const [now, later] = [Date.now, setTimeout];
    const {compileStreaming, instantiate} = WebAssembly;
    const effects = [];
    let ahead = 0, part, release;
    const drawn = new Promise(resolve => release = resolve);
    Object.assign(window, {isOnTheWay: false, effectsHaveWaited: false});
    Date.now = () => now() + (isOnTheWay ? ahead += 16 : ahead);
    window.setTimeout = (then, ms) => {
        if (ms !== 0 || !isOnTheWay || !document.querySelector('.soon')) return later(then, ms);
        effects.push(then);
        effectsHaveWaited = true;
        release();
        return 0;
    };
    WebAssembly.compileStreaming = async answer => {
        if (!answer.url.includes('/web-ui-job-')) return compileStreaming(answer);
        isOnTheWay = true;
        [part] = await Promise.all([compileStreaming(answer), drawn]);
        return part;
    };
    WebAssembly.instantiate = async (module, imports) => {
        const instance = await instantiate(module, imports);
        if (module === part) {
            isOnTheWay = false;
            effects.forEach(then => later(then));
        }
        return instance;
    };
})()";

#[test]
fn a_page_is_drawn_also_if_its_part_arrives_while_the_browser_is_slow() {
    let cluster = Cluster::start(&[]);
    let input = cluster.user.file("input.txt", "one word\n");
    let browser = Browser::start();
    browser.before_every_page(PART_ARRIVES_BEFORE_EFFECTS);
    browser.drafts_word_count(&cluster.url(), &input, "lines:16KiB");
    browser.until("the part of the job is fetched in advance", |browser| {
        (browser.script("return isOnTheWay", &json!([])) == json!(true)).then_some(())
    });
    let _ = browser.agrees_and_submits();
    browser.until("the job waits", |browser| browser.text("#waiting"));
    let has_waited = browser.script("return effectsHaveWaited", &json!([]));
    assert_eq!(has_waited, json!(true));
}
