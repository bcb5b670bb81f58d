//! What fails on the page of a job while the job itself is well: the page says so where the user
//! asked.

use super::owner_of;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use tests::between::{Deed, between};
use tests::browser::Browser;
use tests::cluster::Cluster;

#[test]
fn a_link_and_a_list_that_do_not_come_are_missed_only_where_the_user_asked() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file_of_few_words(20_000);
    let job = cluster.count_words("lines:16KiB", &["--title", "Words"]);
    let is_away = Arc::<AtomicBool>::default();
    let away = Arc::clone(&is_away);
    let url = between(&cluster, move |asked| {
        let is_beside = asked.ends_with("/link") || asked.contains("/tasks?");
        if is_beside && away.load(Ordering::SeqCst) {
            Deed::Withheld
        } else {
            Deed::Honest
        }
    });
    let browser = Browser::start();
    browser.expect_on_console("ERR_EMPTY_RESPONSE");
    browser.open_job(&format!("{url}/jobs/{job}"), &cluster.user);
    assert!(!browser.result_of(&job).is_empty());
    browser.click("#open-share");
    browser.until_has("#audience");
    is_away.store(true, Ordering::SeqCst);
    browser.click("#share");
    browser.until_text("#sharing [role=alert]", "not responding");
    assert_eq!(browser.count("[role=alert]"), 1, "the job itself is well");
    browser.click("#close-share");
    browser.until_gone("#sharing");
    browser.click("#all-tasks > summary");
    browser.until_text("#all-tasks [role=alert]", "not responding");
    assert_eq!(browser.count("[role=alert]"), 1, "the job itself is well");
    browser.until_text("#job-state", "Done");
    browser.assert_is_in_order_in_both_languages("job-link-missing");

    browser.click("#open-share");
    browser.until_text("#sharing [role=alert]", "not responding");
    assert!(!browser.has("#audience"), "it would lack any link");
    is_away.store(false, Ordering::SeqCst);
    browser.click("#share");
    browser.until_has("#job-link");
    assert!(!browser.has("#sharing [role=alert]"), "nothing is wrong");
}

#[test]
fn a_result_that_the_user_stopped_can_be_put_together_again() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster.text_file(1_000);
    let function = "function map(line) { return 1; }\nfunction reduce(lines) { for (;;) {} }\n";
    cluster.user.file("function.js", function);
    let program = ["--program", "javascript", "--input", "input.txt"];
    let job = cluster.submit(&[&program[..], &["--common", "function.js"]].concat());
    let browser = owner_of(&cluster, &job);
    for button in ["#stop-result", "#fold-again", "#stop-result"] {
        browser.click(button);
    }
    browser.until_text("[aria-labelledby=result] [role=alert]", "Stopped");
}
