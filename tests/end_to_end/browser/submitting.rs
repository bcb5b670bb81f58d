//! Jobs that are posted, followed, verified and reduced in a browser.

use super::volunteers::{
    LIES_ON_HALF, NO_REFEREE, expects_restart, kill_browser_with_seat, until_tied,
};
use tests::browser::{Browser, Settings};
use tests::cluster::Cluster;

const SPLIT: &str = "lines:2KiB";

fn post(cluster: &Cluster, browser: &Browser) -> String {
    let input = cluster.user.home().join("input.txt");
    browser.posts_word_count(&cluster.url(), &input, SPLIT)
}

#[test]
fn a_new_user_has_a_first_result_after_four_clicks() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.until_count(".program img", 9);
    let words = browser.words("main");
    assert!(words <= 329, "the empty form has {words} words");
    browser.click("#program-wordcount");
    browser.click("#use-example");
    browser.until_text("#post", "volunteers and this server can read my data");
    browser.click("#understood");
    browser.click("#submit-job");
    let job = browser.posted_job();
    let words = String::from_utf8(browser.result_of(&job)).expect("words are text");
    assert!(words.contains("the\t"), "the words of the example: {words}");
    assert!(browser.key_file().exists(), "the key can be saved now");
    // From then on, nothing asks for the key again.
    browser.press("Post a job");
    browser.click("#program-wordcount");
    browser.click("#use-example");
    assert_ne!(browser.agrees_and_submits(), job);
}

#[test]
fn a_job_posted_on_one_page_finishes_on_three_other_browsers() {
    let cluster = Cluster::start_with_volunteers(&[], 5_000);
    let volunteers: [Browser; 3] =
        std::array::from_fn(|_| Browser::start_volunteering(&cluster.url()));
    let submitter = Browser::start();
    let input = cluster.user.home().join("input.txt");
    submitter.drafts_word_count(&cluster.url(), &input, SPLIT);
    // Three must agree, so no browser is left out because it is slow.
    submitter.click("input[name=trust][value='5']");
    submitter.until_text(".trust-level.chosen", "3 of 5");
    let job = submitter.agrees_and_submits();
    let expected = cluster.local("wordcount", "input.txt");
    assert!(
        submitter.result_of(&job) == expected,
        "the result is that of a local run"
    );
    submitter.until_text("#signatures", "3 of 3 tasks");
    for browser in volunteers {
        browser.until_a_task_is_verified();
    }
}

#[test]
fn a_job_outlives_a_liar_and_a_browser_that_is_killed_and_its_page_says_who_disagreed() {
    let mut cluster = Cluster::start(&NO_REFEREE);
    cluster.text_file(50_000);
    cluster.volunteer("eve", &["--misbehave", "wrong-output"]);
    let stays = Browser::start_volunteering(&cluster.url());
    let submitter = Browser::start();
    let job = post(&cluster, &submitter);
    // The others come later, so these two have voted however slow they are.
    until_tied(&cluster, 2);
    kill_browser_with_seat(&cluster);
    let _later = Browser::start_volunteering(&cluster.url());
    let expected = cluster.local("wordcount", "input.txt");
    assert!(
        submitter.result_of(&job) == expected,
        "the result is that of a local run"
    );
    let eve = cluster.node("eve").expect("eve is known");
    assert!(eve.record.outvoted > 0, "{:?}", eve.record);
    let stayed = cluster.node_of_key(stays.node_key());
    let stayed = stayed.expect("the node is known").record;
    assert!(stayed.accepted > 0 && stayed.outvoted == 0, "{stayed:?}");

    // Every row names eve and two different answers.
    submitter.opens_all_details();
    let rows = "return [...document.querySelectorAll('section[aria-labelledby=dissent] tbody tr')]
        .map(row => [...row.querySelectorAll('code')].map(code => code.textContent))";
    let rows = submitter.script(rows, &serde_json::json!([]));
    let rows: Vec<[String; 3]> = serde_json::from_value(rows).expect("who, said, accepted");
    assert!(!rows.is_empty(), "dissent is listed");
    let eve: String = eve.node_key.to_string().chars().take(12).collect();
    for [who, said, accepted] in rows {
        assert_eq!(who, format!("{eve}…"));
        assert_ne!(said, accepted);
    }
}

#[test]
fn cancel_asks_and_cancels_and_a_copy_of_the_job_stands_in_the_form() {
    let cluster = Cluster::start_with_volunteers(&["ann"], 5_000);
    let browser = Browser::start();
    browser.drafts_word_count(
        &cluster.url(),
        &cluster.user.home().join("input.txt"),
        SPLIT,
    );
    assert_eq!(browser.value("#deadline"), "720");
    browser.choose("#deadline", "7 days");
    let job = browser.agrees_and_submits();
    browser.until_text("#job-deadline", "Deadline: ");
    let view = cluster.job_of(&job, &browser.key_file());
    let lasts_ms = view.deadline_ms.since(view.created_at_ms);
    assert!(
        lasts_ms.abs_diff(7 * shared::ids::DAY_MS) < 600_000,
        "{lasts_ms}"
    );
    browser.assert_state_is_in_order("job-deadline");
    let open = |cluster: &Cluster| cluster.status().map(|status| status.jobs_open);
    // The page shows the job before it is on the ledger. Only then is it open.
    cluster.until("the job is open", |cluster| {
        (open(cluster) == Some(1)).then_some(())
    });
    browser.press("Actions");
    assert_eq!(browser.value("#priority"), "normal");
    browser.choose("#priority", "High");
    browser.until_text("#priority-now", "Saved");
    assert_eq!(browser.value("#priority"), "high");
    browser.click("#cancel");
    browser.until_text("[role=alertdialog]", "Cancel this job?");
    browser.click("#cancel-no");
    browser.until_gone("[role=alertdialog]");
    assert_eq!(open(&cluster), Some(1));
    browser.click("#cancel");
    browser.click("#cancel-yes");
    cluster.until("the job is cancelled", |cluster| {
        (open(cluster) == Some(0)).then_some(())
    });
    browser.until("it cannot be cancelled again", |browser| {
        (!browser.has("#cancel") && !browser.has("#cancel-yes")).then_some(())
    });
    browser.until_gone("#job-deadline");
    browser.assert_state_is_in_order("job-cancelled");
    browser.click("#duplicate");
    browser.until_text("#task-count", "3 tasks");
    browser.opens_all_details();
    browser.until_text("#files-note", "input.txt");
    browser.until_text("#submit-line", &format!("--split {SPLIT}"));
    browser.until_text("#submit-line", "--deadline 168h");
}

#[test]
fn a_submitter_who_closes_the_page_finds_everything_when_it_is_opened_again() {
    let mut cluster = Cluster::start_with_volunteers(&["ann"], 10_000);
    let browser = Browser::start();
    let job = post(&cluster, &browser);
    browser.until("the job waits", |browser| browser.text("#waiting"));
    let profile = browser.profile();
    browser.close();
    cluster.volunteer("bob", &[]);
    let browser = Browser::with(Settings {
        profile,
        ..Settings::default()
    });
    browser.open(&format!("{}/jobs", cluster.url()));
    browser.click(&format!("main a[href='/jobs/{job}']"));
    let expected = cluster.local("wordcount", "input.txt");
    assert!(
        browser.result_of(&job) == expected,
        "the result is that of a local run"
    );
    // A tab of its own, while the first one is still open.
    let _first = browser.new_tab();
    browser.open(&format!("{}/jobs/{job}", cluster.url()));
    assert!(
        browser.result_of(&job) == expected,
        "the same in another tab"
    );
}

#[test]
fn the_key_file_opens_the_job_in_a_new_profile_and_another_key_does_not() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 10_000);
    let first = Browser::start();
    let job = post(&cluster, &first);
    let key = first.key_file();
    let other = Browser::start();
    // To a submitter without access, the server says that there is no such job.
    other.expect_on_console("Failed to load resource");
    other.open(&format!("{}/jobs/{job}", cluster.url()));
    other.until_has("#load-submitter-key");
    assert!(!other.has("#result-ready"));
    other.upload("#load-submitter-key", &key);
    let expected = cluster.local("wordcount", "input.txt");
    assert!(
        other.result_of(&job) == expected,
        "the result is that of a local run"
    );
}

#[test]
fn a_page_follows_its_job_over_a_crash_of_the_coordinator() {
    let mut cluster = Cluster::start(&NO_REFEREE);
    cluster.text_file(40_000);
    // The page of a job that has ended asks nothing more, and would not notice the crash.
    cluster.volunteer("eve", &LIES_ON_HALF);
    let volunteer = Browser::start();
    let browser = Browser::start();
    for browser in [&volunteer, &browser] {
        expects_restart(browser);
    }
    volunteer.volunteers(&cluster.url());
    let job = post(&cluster, &browser);
    cluster.until("some tasks are accepted", |cluster| {
        let counts = cluster.status()?.tasks;
        (counts.accepted + counts.stored > 0).then_some(())
    });
    browser.until_any_text("#job-state");
    cluster.kill_server();
    cluster.kill_volunteer("eve");
    browser.until("the page says it", |browser| browser.text("[role=alert]"));
    browser.assert_axe_is_content();
    volunteer.until_reason("offline.reconnecting");
    volunteer.assert_axe_is_content();
    cluster.start_server();
    volunteer.until_connected();
    cluster.volunteer("ann", &[]);
    let expected = cluster.local("wordcount", "input.txt");
    assert!(
        browser.result_of(&job) == expected,
        "the result is that of a local run"
    );
}

#[test]
fn the_focus_stays_on_its_tab_when_another_tab_goes_away() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.press("Text");
    let focus = "return document.activeElement.id";
    assert_eq!(browser.string(focus), "input-kind-text");
    assert!(browser.has("#input-kind-range"));
    browser.choose("#program", "wordcount");
    browser.until_gone("#input-kind-range");
    assert_eq!(browser.string(focus), "input-kind-text");
}

#[test]
fn the_draft_is_there_again_after_a_reload() {
    let cluster = Cluster::start_with_volunteers(&[], 1000);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.choose("#program", "wordcount");
    browser.press("Text");
    browser.fill(
        "#input-text",
        "some words of a person who thinks before posting",
    );
    // The text outlasts a look at a program that takes none.
    browser.click("#program-primes");
    browser.until_has("#range-end");
    browser.click("#program-wordcount");
    browser.fill("#job-title", "my words");
    // The page keeps what the user typed when it is loaded again.
    browser.until_text("#task-count", "1 task");
    browser.reload();
    browser.until_text("#task-count", "1 task");
    let shown = "return document.querySelector('#job-title').value + ': ' + document.querySelector('#input-text').value";
    let shown = browser.script(shown, &serde_json::json!([]));
    assert_eq!(
        shown,
        "my words: some words of a person who thinks before posting"
    );
}
