//! What volunteers see of the jobs that they compute for: nothing red, and nothing that ends their
//! computing.

use serde_json::json;
use tests::browser::{Browser, Settings};
use tests::cluster::Cluster;

#[test]
fn a_volunteer_who_follows_the_link_to_a_job_is_led_to_what_is_open_to_everyone() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let browser = Browser::start();
    // The server tells visitors nothing about this job.
    browser.expect_on_console("Failed to load resource");
    browser.volunteers(&cluster.url());
    // More tasks than the test can see the end of.
    let primes = ["--program", "primes", "--range", "0..500000000000"];
    let job = cluster.submit(&[&primes[..], &["--chunk", "50000000"]].concat());
    browser.until_a_task_is_verified();
    // The job that runs now.
    browser.click(".now-list a");
    browser.until_text("#not-yours", "belongs to somebody else");
    assert!(!browser.has("[role=alert]"), "nothing went wrong");
    browser.press("My page");
    let _ = cluster.run(&["job", "cancel", &job]).ended(0);
    browser.click("#receipt-list tbody a");
    browser.until_text("#task-receipt", "Your browser computed task");
    browser.until_text("#not-yours", "belongs to somebody else");
    assert!(!browser.has("[role=alert]"), "nothing went wrong");
    assert!(!browser.has("#make-key"), "another key would not help");
    browser.assert_is_in_order_in_both_languages("job-of-others");
    browser.click("#not-yours a.button");
    browser.until_text("#found", "Entries about this job");
    browser.until_text("#found", job.get(..8).expect("an id is long"));
    browser.until_any_text("#head-embedded");
    // The page was not loaded again, and its volunteer still runs.
    browser.press("Volunteer");
    browser.until_connected();

    let target = "return document.querySelector(\"footer a[href='/docs/README.md']\").target";
    assert_eq!(browser.string(target), "_blank", "this page stays");

    // The same with another submitter's key: the server answers that there is no such job.
    browser.open(&format!("{}/jobs?whose=mine", cluster.url()));
    browser.makes_key();
    browser.open(&format!("{}/jobs/{job}", cluster.url()));
    browser.until_text("#not-yours", "belongs to somebody else");
    assert!(!browser.has("[role=alert]"), "nothing went wrong");
}

#[test]
fn numbers_and_times_are_written_as_in_the_country_of_the_reader() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.user.file("input.txt", "the ".repeat(1_200) + "zoo");
    let job = cluster.count_words("lines:16KiB", &[]);
    for (languages, number, time) in [
        ("en-GB", "1,200", r"\d \w+ \d{4}, \d\d:\d\d$"),
        ("de-DE,en-US", "1.200", r"\d\d\.\d\d\.\d{4}, \d\d:\d\d$"),
    ] {
        let browser = Browser::with(Settings {
            languages,
            ..Settings::default()
        });
        browser.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
        browser.until_text("#preview tbody", number);
        browser.opens_until_text("#job-numbers", "Ended");
        let shown = browser.text("#job-numbers").expect("it was there");
        let fits = "return new RegExp(arguments[0], 'm').test(arguments[1])";
        let fits = browser.script(fits, &json!([time, shown]));
        assert_eq!(fits, json!(true), "{languages}: {shown}");
    }
}
