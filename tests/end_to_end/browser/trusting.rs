//! Trust on the pages: its odds and costs before a job is posted, disagreements afterwards, and a
//! volunteer's record.

use super::volunteers::{NO_REFEREE, until_tied};
use serde_json::json;
use shared::crypto::codec::Canonical as _;
use shared::ledger::entry::void::Void;
use shared::vote::cert::Cert;
use tests::browser::{Browser, Key};
use tests::cluster::Cluster;

const SHORT: &str = "lines:1KiB";

/// Waits until the form has an estimated time for the job, or has none.
fn until_estimated(browser: &Browser, is_known: bool) {
    browser.until("the draft is checked", |browser| {
        (!browser.text("#tasks")?.contains("Checking")).then_some(())
    });
    browser.until_count("#job-time", is_known.into());
}

#[test]
fn odds_and_price_follow_the_level_and_the_assumed_share_of_cheats_also_by_keyboard() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    let chosen = ".trust-level.chosen";
    for part in ["Standard", "2 of 3"] {
        browser.until_text(chosen, part);
    }
    let risk = "#trust-risk";
    browser.opens_until_text(risk, "about 137 in 138 tasks");
    browser.press("Strict");
    browser.until_text(risk, "about 5,165 in 5,166 tasks");
    browser.press("Custom");
    browser.choose("#trust-count", "15");
    browser.until_text(chosen, "8 of 15");
    browser.opens_until_text("#submit-line", "--trust 15");
    browser.press("Careful");
    browser.until_text(risk, "about 862 in 863 tasks");
    browser.until_text("#trust-runs", "about 3 times");
    browser.click("#liars-more");
    browser.until_text("label[for=liars]", "6% of volunteers");
    browser.until_text(risk, "about 507 in 508 tasks");
    browser.tabs_to("#liars");
    for _ in 0..6 {
        browser.key(Key::Down);
    }
    browser.until_text(risk, "If nobody cheats");
    assert!(browser.has("#liars:focus"));
}

#[test]
fn the_way_volunteers_are_chosen_is_part_of_the_job_and_of_its_line() {
    let cluster = Cluster::start_with_volunteers(&[], 10_000);
    let browser = Browser::start();
    let input = cluster.user.home().join("input.txt");
    browser.drafts_word_count(&cluster.url(), &input, SHORT);
    browser.until_text("#trust-runs", "about 3 times");
    browser.until_text("label:has([value=fast])", "gives up the random draw");
    browser.click("input[name=policy][value='pool:']");
    browser.until("the group has no name yet", |browser| {
        let lacks = browser.text("#submit-lacks")?;
        lacks.contains("group").then_some(())
    });
    browser.fill("#pool", "my lab");
    browser.click("#referee");
    browser.until_text("#submit-line", "--policy 'pool:my lab'");
    browser.until_text("#trust-runs", "about 2 times");
    browser.until_text("#submit-line", "--referee");
    browser.until_text("#task-count", "11 tasks");
    let job = browser.agrees_and_submits();
    browser.until_has("#job-policy");
    browser.opens_all_details();
    browser.until_text("#job-policy", "only members of my lab");
    let view = cluster.job_of(&job, &browser.key_file());
    assert_eq!(view.policy, "pool:my lab");
}

#[test]
fn once_a_program_was_run_its_next_job_has_a_time_and_short_tasks_bring_advice() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 30_000);
    let first = cluster.count_words(SHORT, &[]);
    let _ = cluster.result(&first);
    cluster.text_file_of_few_words(100_000);
    let expected = cluster.local("wordcount", "input.txt");
    let browser = Browser::start();
    let input = cluster.user.home().join("input.txt");
    browser.drafts_word_count(&cluster.url(), &input, SHORT);
    until_estimated(&browser, true);
    browser.until_text("#job-time", "Ready in");
    for (policy, is_known) in [("proven", false), ("fast", true), ("pool:", false)] {
        browser.click(&format!("input[name=policy][value='{policy}']"));
        until_estimated(&browser, is_known);
    }
    browser.click("input[name=policy][value='balanced']");
    browser.until_text("#parts-advice", "Make the parts bigger");
    browser.until_text("#use-parts", "Use lines:4KiB");
    browser.assert_is_in_order_in_both_languages("submit-advice");
    browser.click("#use-parts");
    browser.until_text("#task-count", "25 tasks");
    assert!(!browser.has("#parts-advice"), "25 tasks are few enough");
    let job = browser.agrees_and_submits();
    assert!(
        browser.result_of(&job) == expected,
        "the result is the same"
    );
}

#[test]
fn a_task_that_was_tried_here_brings_advice_although_nobody_else_has_run_the_program() {
    let cluster = Cluster::start_with_volunteers(&[], 100_000);
    let browser = Browser::start();
    let input = cluster.user.home().join("input.txt");
    browser.drafts_word_count(&cluster.url(), &input, SHORT);
    browser.until_text("#task-count", "tasks");
    browser.until_text("#parts-advice", "Make the parts bigger");
    until_estimated(&browser, false);
}

#[test]
fn a_dispute_shows_who_said_what_and_which_bytes_differ_and_only_to_the_submitter() {
    let mut cluster = Cluster::start(&NO_REFEREE);
    cluster.volunteer("ann", &[]);
    cluster.text_file_of_few_words(3_000);
    cluster.volunteer("eve", &["--misbehave", "wrong-output"]);
    let browser = Browser::start();
    let input = cluster.user.home().join("input.txt");
    let job = browser.posts_word_count(&cluster.url(), &input, SHORT);
    // Two honest volunteers could decide every task before the liar has voted.
    until_tied(&cluster, 2);
    cluster.volunteer("bob", &[]);
    browser.until_has("section[aria-labelledby=dissent] tbody a");
    browser.opens_all_details();
    browser.click("section[aria-labelledby=dissent] tbody a");
    browser.until_has(".dispute .diff mark");
    browser.opens_all_details();
    browser.until_text(".dispute", "outvoted");
    browser.until_text(".dispute", "wasmi");
    let eve: String = cluster.node("eve").map_or_else(String::new, |eve| {
        eve.node_key.to_string().chars().take(12).collect()
    });
    let liars = "return [...document.querySelectorAll('.dispute tbody tr')].filter(row => row.innerText.includes('outvoted'))
        .map(row => row.querySelector('code').textContent)";
    assert_eq!(
        browser.script(liars, &json!([])),
        json!([format!("{eve}…")])
    );
    browser.assert_is_in_order_in_both_languages("dispute");

    let task = browser.string("return new URLSearchParams(location.search).get('task')");
    let (code, _) = cluster
        .get(&format!("/api/v1/jobs/{job}/tasks/{task}"))
        .expect("the coordinator answers");
    assert_eq!(code, 401, "nobody else may see it");
}

#[test]
fn what_was_accepted_first_and_then_found_wrong_is_shown_as_such() {
    let mut cluster = Cluster::start(&["--block-timeout", "1"]);
    cluster.volunteer("eve", &["--misbehave", "wrong-fuel"]);
    cluster.volunteer("mallory", &["--misbehave", "wrong-fuel"]);
    let job = cluster.submit(&[
        "--program",
        "primes",
        "--range",
        "0..2000",
        "--chunk",
        "1000",
    ]);
    cluster.until("a lie is on the ledger", |cluster| {
        cluster.job(&job).state.has_ended().then_some(())
    });
    cluster.add_volunteers(&["ann", "bob"]);
    // The sample of this command finds the lie, and asks the referee.
    let _ = cluster
        .run(&["job", "results", &job, "--recompute", "all"])
        .ended(7);
    let void = cluster.until("a Void is on the ledger", |cluster| {
        cluster.entries().find(|entry| entry.kind == "Void")
    });
    let _ = cluster.result(&job);
    let (_, void) = Void::decode(&void.entry).expect("a Void");
    let cert = cluster.entry(void.cert_index).expect("what it is about");
    let (_, cert) = Cert::decode(&cert.entry).expect("a Cert");

    let browser = Browser::start();
    browser.open_job(
        &format!("{}/jobs/{job}?task={}", cluster.url(), cert.task),
        &cluster.user,
    );
    browser.until_has(".dispute .alert");
    browser.opens_all_details();
    browser.until_text(
        ".dispute .alert",
        "accepted at first, then found to be wrong",
    );
    browser.until_text("#task-details", "Task ");
    browser.assert_is_in_order_in_both_languages("dispute-void");
}

#[test]
fn a_volunteer_reads_its_own_record_and_what_is_missing_to_be_proven() {
    let cluster = Cluster::start_with_volunteers(&["ann"], 100_000);
    let browser = Browser::start_volunteering(&cluster.url());
    // With lots, a random number of the votes would count as canaries.
    let _ = cluster.count_words("lines:8KiB", &[tests::cluster::SEATS_TOGETHER]);
    browser.until("all 13 results are verified", |browser| {
        (browser.verified() >= 13).then_some(())
    });
    // The card of a private job gets no progress.
    browser.expect_on_console("Failed to load resource");
    browser.press("My page");
    browser.until_text("#own-record", "13 results accepted, 0 rejected");
    browser.until_text(
        "#own-standing",
        "7 more accepted results and you are a proven volunteer",
    );
    browser.until_text("#own-standing", "You can be proven from");
    browser.assert_is_in_order_in_both_languages("own-record");
    browser.press("Volunteer");
    let key = browser.node_key().to_string();
    let ban = [
        "node",
        "ban",
        &key,
        "--days",
        "2",
        "--reason",
        "it is too loud",
    ];
    let _ = cluster.run_as_admin(&ban).ended(0);
    browser.until_text("#own-record", "You are banned until");
    browser.until_text("#own-record", "Reason: it is too loud");
    browser.until_reason("banned");
    browser.assert_state_is_in_order("home-banned");
}

#[test]
fn a_volunteer_with_few_tasks_reads_what_took_the_others() {
    let cluster = Cluster::start_with_volunteers(&[], 1000);
    let browser = Browser::start();
    // A rest of ten minutes comes before the state that is shown here.
    browser.before_every_page(
        "const fetch = window.fetch;
        window.fetch = async (...request) => {
            const answer = await fetch(...request);
            if (!answer.url.includes('/nodes/')) return answer;
            const found = await answer.clone().json();
            if (!found.standing) return answer;
            found.standing.quota = 1;
            Object.assign(found.record, window.testRecord);
            return Response.json(found);
        }",
    );
    browser.volunteers(&cluster.url());
    browser.press("My page");
    for (record, reason) in [
        (json!({}), "New volunteers"),
        (
            json!({"accepted": 10, "unable": 1}),
            "After tasks that could not run here you",
        ),
        (json!({"outvoted": 1}), "After a wrong result you"),
    ] {
        let _ = browser.script("window.testRecord = arguments[0]", &json!([record]));
        let words = format!("{reason} get only a few tasks at a time, currently 1.");
        browser.until_text("#own-record", &words);
    }
}

#[test]
fn a_link_invites_to_a_private_group_and_has_the_line_that_lets_the_volunteer_in() {
    let mut cluster = Cluster::start_with_volunteers(&[], 3_000);
    let browser = Browser::start_volunteering(&format!("{}/?pool=my%20lab", cluster.url()));
    browser.until_text(
        "section[aria-labelledby=identity]",
        "join the private group my lab",
    );
    browser.assert_is_in_order_in_both_languages("volunteer-pool");
    let line = browser.until("the line is shown", |browser| browser.text("#pool-line"));
    let (key, url) = (browser.node_key(), cluster.url());
    let expected =
        format!("manyhands node pool add {key} 'my lab' --url {url} --token-file admin.token");
    assert_eq!(line, expected);
    cluster.volunteer("bob", &[]);
    let bob = cluster.node("bob").expect("it has joined").node_key;
    for member in [key, bob] {
        let add = ["node", "pool", "add", &member.to_string(), "my lab"];
        let _ = cluster.run_as_admin(&add).ended(0);
    }
    let job = cluster.count_words(SHORT, &["--policy", "pool:my lab"]);
    let _ = cluster.result(&job);
    browser.until_a_task_is_verified();
}

#[test]
fn what_the_referee_settled_is_shown_as_such_with_the_task() {
    let mut cluster = Cluster::start_with_volunteers(&[], 3000);
    for number in 1..=9 {
        let lies = format!("wrong-output:{number}");
        cluster.volunteer(&format!("liar{number}"), &["--misbehave", &lies]);
    }
    let job = cluster.count_words("lines:4KiB", &["--trust", "15", "--referee"]);
    let _ = cluster.result(&job);
    let browser = Browser::start();
    browser.open_job(
        &format!("{}/jobs/{job}?task=0", cluster.url()),
        &cluster.user,
    );
    browser.until_has("#task-details .referee");
    browser.opens_all_details();
    browser.until_text(".referee", "The server ran the task itself");
}
