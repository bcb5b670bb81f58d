//! Results that dishonest volunteers have signed, and the sample that the browser recomputes.

use super::notifications::{RECORD, until_shown};
use super::volunteers::NO_REFEREE;
use serde_json::json;
use shared::api::jobs::JobState;
use shared::api::verdict::Reason;
use shared::ids::Digest;
use std::sync::{Arc, Mutex};
use tests::between::{Deed, between, recording};
use tests::browser::Browser;
use tests::cluster::Cluster;

const LINES: &str = "whale one\nwhale two\nwhale three\n";
const LIARS: [&str; 2] = ["eve", "mallory"];
const CHECKED: &str = "main:has(#result-ready) #signatures";

/// Starts two volunteers that tell the same lie on every task.
fn add_liars(cluster: &mut Cluster, lie: &str) {
    for name in LIARS {
        cluster.volunteer(name, &["--misbehave", lie]);
    }
}

/// Posts a job with a task for each of [`LINES`], and this text as the size of its sample.
fn post(cluster: &Cluster, browser: &Browser, url: &str, sample: &str) -> String {
    let input = cluster.user.file("input.txt", LINES);
    browser.drafts_word_count(url, &input, "lines:count=1");
    browser.fill("#recompute", sample);
    browser.agrees_and_submits()
}

/// Whether a request asks for the input of a task of that job.
fn downloads_input(request: &str) -> bool {
    LINES.split_inclusive('\n').any(|line| {
        request.starts_with(&format!(
            "GET /api/v1/blobs/{}",
            Digest::of(line.as_bytes())
        ))
    })
}

#[test]
fn a_task_that_differs_when_run_here_withdraws_the_claim_until_the_referee_has_had_it_repaired() {
    let mut cluster = Cluster::start(&[]);
    add_liars(&mut cluster, "wrong-fuel");
    let browser = Browser::start();
    let job = post(&cluster, &browser, &cluster.url(), "0");
    browser.until_has(CHECKED);
    browser.until_text(
        "#verdict",
        "Agreed by volunteers. Nothing was recomputed here.",
    );
    for name in LIARS {
        cluster.kill_volunteer(name);
    }
    browser.click("#run-task");
    browser.until_text("#task-run", "Task 0 gives a different result");
    browser.until_gone(CHECKED);
    cluster.until("the referee has overturned the result", |cluster| {
        cluster.entries().find(|entry| entry.kind == "Void")
    });
    cluster.add_volunteers(&["ann", "bob"]);
    browser.until_has(CHECKED);
    assert_eq!(
        browser.result_of(&job),
        cluster.local("wordcount", "input.txt")
    );
    // Nobody has appealed against this one, but the same liars had signed it.
    browser.fill("#own-task", "2");
    browser.click("#run-task");
    browser.until_text("#task-run", "Task 2 gives the same result");
}

#[test]
fn the_sample_finds_a_lie_and_without_a_referee_the_page_says_so_and_offers_a_rerun() {
    let mut cluster = Cluster::start(&NO_REFEREE);
    let browser = Browser::start();
    browser.watches_for(CHECKED);
    browser.before_every_page(RECORD);
    let _ = post(&cluster, &browser, &cluster.url(), "all");
    let _ = browser.script("testPermission = 'granted'", &json!([]));
    browser.click("#notify");
    add_liars(&mut cluster, "wrong-fuel");
    browser.until_text("#doubt", "than the volunteers: 0, 1, 2.");
    browser.until_text("#repair", "not set up to run disputed tasks");
    until_shown(&browser, "Known to be wrong.");
    browser.until_has("#show-anyway");
    assert!(!browser.has("#download, #preview, #signatures") && !browser.title().contains('✓'));
    browser.assert_is_in_order_in_both_languages("job-differs");
    browser.click("#show-anyway");
    browser.until_text("#result-ready", "Known to be wrong");
    assert!(browser.has("#download") && !browser.has_had(CHECKED));

    for name in LIARS {
        cluster.kill_volunteer(name);
    }
    cluster.add_volunteers(&["ann", "bob"]);
    browser.click("#rerun-in-doubt");
    browser.until_has(CHECKED);
    browser.until_text("#recomputed", "all 3 tasks and found no difference");
    browser.click("#run-task");
    browser.until_text("#task-run", "Task 0 gives the same result");
}

#[test]
fn a_ban_for_cheating_puts_a_finished_job_in_doubt_and_its_page_follows_the_repair() {
    let mut cluster = Cluster::start(&[]);
    add_liars(&mut cluster, "wrong-output");
    cluster.user.file("input.txt", LINES);
    let options = "--program grep --arg pattern=whale --input input.txt --split lines:count=1 --title Whales --show result";
    let job = cluster.submit(&options.split(' ').collect::<Vec<_>>());
    cluster.until("the job is complete", |cluster| {
        (cluster.job(&job).state == JobState::Complete).then_some(())
    });
    let browser = Browser::start_at(&format!("{}/admin", cluster.url()));
    browser.upload(
        "#token-file",
        &cluster.coordinator.directory().join("admin.token"),
    );
    browser.click("#admin-volunteers");
    for banned in 1..=2 {
        browser.click("#volunteers .ban");
        browser.fill("#admin-field-0", "cheats");
        browser.click("#admin-field-2");
        browser.click("#admin-yes");
        browser.until_count("#volunteers .unban", banned);
    }
    browser.open(&format!("{}/jobs", cluster.url()));
    browser.until_text("table.jobs", "Known to be wrong");
    browser.assert_state_is_in_order("jobs-in-doubt");
    browser.watches_for("#signatures");
    browser.open(&format!("{}/jobs/{job}", cluster.url()));
    browser.until_text("#doubt", "3 results were signed only by volunteers who");
    browser.until_text("#repair", "Waiting for other volunteers");
    browser.click("#show-anyway");
    assert_ne!(browser.result_as(&job, "txt"), LINES.as_bytes());
    assert!(!browser.has_had("#signatures"));
    browser.assert_state_is_in_order("job-in-doubt");

    cluster.add_volunteers(&["ann", "bob"]);
    browser.until_has(CHECKED);
    assert_eq!(browser.result_as(&job, "txt"), LINES.as_bytes());
    browser.until_text("#verdict", "3 wrong results were replaced.");
    assert!(!browser.has("#doubt"));
}

/// Makes the page believe that it is hidden or visible, and sends it an event.
fn set_hidden(browser: &Browser, is_hidden: bool, event: &str) {
    let script =
        "Object.defineProperty(document, 'hidden', {value: arguments[0], configurable: true});
        window.dispatchEvent(new Event(arguments[1]))";
    let _ = browser.script(script, &json!([is_hidden, event]));
}

/// Bans the liars, and waits until the server knows that a job's result is wrong.
fn catch_liars(cluster: &Cluster, is_wrong: impl Fn() -> bool) {
    for name in LIARS {
        let key = cluster.node(name).unwrap().node_key.to_string();
        let _ = cluster
            .run_as_admin(&["node", "ban", &key, "--doubt"])
            .ended(0);
    }
    cluster.until("the result is wrong", |_| is_wrong().then_some(()));
}

#[test]
fn a_finished_page_asks_again_before_a_download_and_its_owner_computes_the_wrong_tasks() {
    let mut cluster = Cluster::start(&[]);
    add_liars(&mut cluster, "wrong-fuel");
    let browser = Browser::start();
    let job = post(&cluster, &browser, &cluster.url(), "0");
    browser.until_has(CHECKED);
    let key = browser.key_file();
    set_hidden(&browser, true, "visibilitychange");
    catch_liars(&cluster, || cluster.job_of(&job, &key).verdict().is_wrong());
    // A hidden page asks once more, after ten seconds. On a slow machine it knows by now.
    let click =
        "const button = document.querySelector('#download'); button?.click(); return !!button";
    if browser.script(click, &json!([])) == true {
        browser.until_text("#not-downloaded", "Nothing was downloaded");
    }
    browser.until_text("#doubt", "Known to be wrong");
    assert!(!browser.has("#download, #signatures"));
    assert_eq!(
        std::fs::read_dir(browser.downloads()).map_or(0, Iterator::count),
        1,
        "only the key"
    );

    set_hidden(&browser, false, "focus");
    browser.assert_is_in_order_in_both_languages("job-wrong");
    browser.click("#doubt #compute-here");
    browser.until_text("#verdict", "Computed here.");
    assert_eq!(
        browser.result_of(&job),
        cluster.local("wordcount", "input.txt")
    );
}

#[test]
fn the_next_stage_of_the_form_is_withheld_when_the_user_returns_after_its_input_was_corrected() {
    let mut cluster = Cluster::start(&[]);
    add_liars(&mut cluster, "wrong-output");
    cluster.user.file("input.txt", LINES);
    let options = "--program grep --arg pattern=whale --input input.txt --split lines:count=1";
    let first = cluster.submit(&options.split(' ').collect::<Vec<_>>());
    cluster.until("the job ends", |cluster| cluster.job(&first).ended_at_ms);
    let publish = [
        "source",
        "publish",
        "whales",
        "--everybody",
        "--recompute",
        "0",
        "--outputs-of",
        &first,
    ];
    let _ = cluster.run(&publish).ended(0);
    for name in LIARS {
        cluster.kill_volunteer(name);
    }
    cluster.add_volunteers(&["ann", "bob"]);
    // Without the inputs, the browser cannot find the lie.
    let url = between(&cluster, |asked| {
        if downloads_input(asked) {
            Deed::Missing
        } else {
            Deed::Honest
        }
    });
    let browser = Browser::start();
    browser.expect_on_console("Failed to load resource");
    browser.open(&format!("{url}/jobs/{first}"));
    browser.upload(
        "#load-submitter-key",
        &cluster.user.data().join("submitter.key"),
    );
    browser.until_has(CHECKED);
    browser.open(&format!("{url}/jobs/new?from={first}"));
    browser.until_text("#files-note", "result-");
    browser.choose("#program", "wordcount");
    // The liars have returned random bytes, and this split does not ask for their encoding.
    browser.until_has("#split");
    browser.opens_all_details();
    browser.fill("#split", "files");
    browser.until_text("#task-count", "1 task");
    let second = browser.agrees_and_submits();
    browser.until_has(CHECKED);

    set_hidden(&browser, true, "visibilitychange");
    catch_liars(&cluster, || {
        cluster.job(&second).verdict().reason == Some(Reason::InputCorrected)
    });
    set_hidden(&browser, false, "focus");
    browser.until_text(
        "#doubt",
        "It comes from a result that has since been corrected.",
    );
    browser.until_text("#renewal-line", &format!("--input-from {first}"));
    assert!(!browser.has("#download, #compute-here"));
    browser.assert_is_in_order_in_both_languages("job-input-corrected");

    browser.open(&format!("{url}/data/whales"));
    browser.until_text("#renewal-line", &format!("whales --outputs-of {first}"));
    assert!(!browser.has("#download-source, #combine"));
    browser.assert_is_in_order_in_both_languages("source-corrected");
}

#[test]
fn a_result_in_doubt_becomes_the_input_of_a_new_job_only_after_a_check_has_agreed() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let browser = Browser::start();
    let job = post(&cluster, &browser, &cluster.url(), "0");
    browser.until_has(CHECKED);
    let bob = cluster.node("bob").unwrap().node_key.to_string();
    let _ = cluster
        .run_as_admin(&["node", "ban", &bob, "--doubt", "--reason", "cheats"])
        .ended(0);
    browser.open(&format!("{}/jobs/new?from={job}", cluster.url()));
    browser.until_text("#input-from-state", "In doubt. 3 results are");
    browser.fill("#recompute", "some");
    browser.until_text("#recompute-wrong", "whole number");
    browser.fill("#recompute", "2");
    browser.until_text("#submit-line", "--recompute 2");
    cluster.volunteer("cy", &[]);
    browser.until_text("#files-note", "result-");
}

#[test]
fn a_result_is_not_verified_until_its_round_of_checks_has_ended() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let round = br#"{"items":[],"doubts":{"round":true,"obstacle":"no_volunteers"}}"#;
    let deed = Arc::new(Mutex::new(Deed::Instead(round)));
    let current = Arc::clone(&deed);
    let url = between(&cluster, move |asked| {
        if asked.contains("/doubts") {
            *current.lock().unwrap()
        } else if asked.contains("/feed") {
            // It would bring the server's true doubts.
            Deed::Missing
        } else {
            Deed::Honest
        }
    });
    let browser = Browser::start();
    let _ = post(&cluster, &browser, &url, "0");
    browser.until_text("#doubt", "being checked again");
    assert!(!browser.has("#signatures"));
    *deed.lock().unwrap() = Deed::Honest;
    browser.until_has(CHECKED);
}

#[test]
fn the_sample_downloads_no_input_until_all_results_are_in() {
    let mut cluster = Cluster::start(&[]);
    let (url, requests) = recording(&cluster);
    let downloads = || {
        requests
            .try_iter()
            .filter(|asked| downloads_input(&String::from_utf8_lossy(&asked.head)))
            .count()
    };
    let browser = Browser::start();
    let _ = post(&cluster, &browser, &url, "2");
    // The page no longer has the files.
    browser.reload();
    browser.until_text("#waiting", "Waiting for volunteers");
    cluster.volunteer("ann", &[]);
    browser.until_text("#waiting", "1 can take this job");
    assert_eq!(downloads(), 0);
    cluster.volunteer("bob", &[]);
    browser.until_text("#recomputed", "2 of 3 tasks, chosen at random");
    assert_eq!(downloads(), 2);
}

#[test]
fn the_result_waits_for_the_sample_and_a_withheld_input_is_not_passed_over() {
    let mut cluster = Cluster::start(&[]);
    let deed = Arc::new(Mutex::new(Deed::Missing));
    let current = Arc::clone(&deed);
    let url = between(&cluster, move |asked| {
        if downloads_input(asked) {
            *current.lock().unwrap()
        } else {
            Deed::Honest
        }
    });
    let browser = Browser::start();
    browser.expect_on_console("Failed to load resource");
    let _ = post(&cluster, &browser, &url, "");
    browser.until_text("#waiting", "Waiting for volunteers");
    cluster.add_volunteers(&["ann", "bob"]);
    // The browser that has posted the job reads its own files.
    browser.until_text("#recomputed", "1 of 3 tasks, chosen at random");
    browser.until_has(CHECKED);
    browser.assert_state_is_in_order("job-recomputed");
    browser.reload();
    browser.until_text("#verdict", "Nothing was recomputed here.");
    browser.until_text("#recomputed", "could not run here");

    *deed.lock().unwrap() = Deed::Stalled;
    browser.reload();
    browser.until_text("label[for=recomputing]", "0 of 1");
    assert!(!browser.has("#download"));
    browser.click("#skip-sample");
    browser.until_has("#download");
    browser.until_text("#verdict", "Nothing was recomputed here.");
    browser.until_text("#sample-unfinished", "You stopped the sample");
    assert!(!browser.has(".shielded"));
}

#[test]
fn the_admin_is_told_when_jobs_wait_for_the_referee() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    browser.before_every_page(
        "const fetch = window.fetch;
        window.fetch = async (...request) => {
            const answer = await fetch(...request);
            if (!answer.url.endsWith('/health')) return answer;
            return Response.json({...await answer.json(), jobs_behind_referee: 2});
        }",
    );
    browser.open(&format!("{}/admin", cluster.url()));
    browser.upload(
        "#token-file",
        &cluster.coordinator.directory().join("admin.token"),
    );
    browser.until_text("#health .problem", "disputes of 2 jobs");
}

#[test]
fn a_job_says_that_it_waits_because_the_referee_has_contradicted_its_only_volunteers() {
    let mut cluster = Cluster::start(&[]);
    add_liars(&mut cluster, "wrong-output");
    let browser = Browser::start();
    let _ = post(&cluster, &browser, &cluster.url(), "1");
    browser.until_text("main", "contradicted by the server");
    browser.assert_is_in_order_in_both_languages("job-refuted");
    let _ = post(&cluster, &browser, &cluster.url(), "0");
    browser.until_text("#waiting", "Some volunteers are left out");
    browser.assert_is_in_order_in_both_languages("job-waits-refuted");
}

#[test]
fn a_job_that_is_cancelled_during_its_repair_says_so_and_the_admin_can_overrule_the_referee() {
    let mut cluster = Cluster::start(&[]);
    add_liars(&mut cluster, "wrong-output");
    let browser = Browser::start();
    let _ = post(&cluster, &browser, &cluster.url(), "1");
    browser.until_text("main", "contradicted by the server");
    browser.click("#cancel");
    browser.click("#cancel-yes");
    browser.until_text("main", "Cancelled");
    browser.until_text("#repair", "the job has ended");
    browser.assert_is_in_order_in_both_languages("job-cancelled-in-repair");

    browser.open(&format!("{}/admin", cluster.url()));
    let token = cluster.coordinator.directory().join("admin.token");
    browser.upload("#token-file", &token);
    browser.click("#admin-volunteers");
    browser.until_count("#volunteers .overrule", 2);
    browser.assert_is_in_order_in_both_languages("admin-refuted");
    browser.click("#volunteers .overrule");
    browser.click("#admin-yes");
    browser.until_count("#volunteers .overrule", 1);
    browser.until_text("#volunteers", "Unbanned");
}
