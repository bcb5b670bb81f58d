//! A curious person with one machine.

use serde_json::json;
use tests::browser::Browser;
use tests::cluster::Cluster;

#[test]
fn without_volunteers_the_job_says_that_it_waits_and_is_computed_here() {
    let cluster = Cluster::start(&[]);
    cluster.text_file(5_000);
    let input = cluster.user.home().join("input.txt");
    let browser = Browser::start();
    browser.drafts_word_count(&cluster.url(), &input, "lines:2KiB");
    browser.until_text(
        "#supply",
        "It needs 2 volunteers besides you, and 0 can take it",
    );
    let job = browser.agrees_and_submits();
    browser.until_text("#job-state", "Waiting");
    browser.until_text("#own-volunteers", "--volunteers 3");
    browser.reload();
    browser.until_has("#compute-here");
    for css in ["#job-deadline", "#own-volunteers", "#key-notice"] {
        browser.until_any_text(css);
    }
    assert!(browser.words("main") <= 130, "{:?}", browser.text("main"));
    browser.assert_is_in_order_in_both_languages("alone-waiting");
    let key = browser.key_file();
    browser.click("#submitter-key-is-safe");

    browser.click("#compute-here");
    browser.until_text("#unvoted", "computed only in this browser");
    browser.until_text("#job-state", "Computed in this browser");
    assert!(!browser.has("#signatures"));
    browser.until_text("#verdict", "Computed here.");
    browser.assert_state_is_in_order("alone-computed-en");
    assert!(browser.result_of(&job) == cluster.local("wordcount", "input.txt"));
    assert_eq!(cluster.job_of(&job, &key).votes, 0);
    browser.reload();
    browser.until_has("#compute-here");
    assert!(!browser.has("#save-submitter-key"), "it has been saved");
}

#[test]
fn a_picture_that_is_computed_here_grows_as_usual_and_survives_a_visit_to_another_page() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.opens_all_details();
    browser.choose("#program", "mandelbrot");
    browser.until_text("#task-count", "16 tasks");
    let _ = browser.agrees_and_submits();
    browser.click("#compute-here");
    browser.until("a part is drawn", |browser| {
        (browser.drawn_pixels().0 > 0).then_some(())
    });
    browser.press("Programs");
    browser.until_has("#find-program");
    let _ = browser.script("history.back()", &json!([]));
    browser.until_text("#job-done", "16");
    browser.until_text("#verdict", "16 tasks were computed here, without a vote.");
    browser.until("the picture is whole", |browser| {
        let (drawn, all) = browser.drawn_pixels();
        (drawn > all * 9 / 10).then_some(())
    });
    browser.assert_is_in_order_in_both_languages("alone-picture");
}

#[test]
fn the_volunteers_of_the_server_compute_an_example_from_the_list_of_programs() {
    let cluster = Cluster::start(&["--volunteers", "3"]);
    let browser = Browser::start_at(&cluster.url());
    browser.until_text("#one-machine", "all come from that one machine");
    browser.press("Programs");
    browser.fill("#find-program", "words");
    browser.until("other programs are left out", |browser| {
        (browser.has("[data-program=wordcount]") && !browser.has("[data-program=primes]"))
            .then_some(())
    });
    browser.click("[data-program=wordcount] a");
    browser.until_text("#supply", "3 volunteers can take this job");
    let job = browser.agrees_and_submits();
    assert!(!browser.result_of(&job).is_empty());
    browser.until_text("#one-machine", "don’t check each other");
    assert!(!browser.has("#unvoted"));
}
