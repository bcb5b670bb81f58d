//! Joining from another machine: which addresses let a browser compute, and what the others say.
//! Also which browsers may post jobs.

use tests::browser::Browser;
use tests::cluster::Cluster;

#[test]
fn browsers_compute_for_a_server_that_made_its_certificate_itself() {
    let cluster = Cluster::start(&["--tls", "self-signed"]);
    let browsers: [Browser; 2] =
        std::array::from_fn(|_| Browser::start_volunteering(&cluster.url()));
    cluster.text_file(40_000);
    let job = cluster.count_words("lines:16KiB", &[]);
    cluster.assert_wordcount(&job);
    for browser in browsers {
        browser.until_a_task_is_verified();
    }
}

#[test]
fn over_plain_http_from_another_machine_the_page_says_what_to_do() {
    let public = ["--public-url", "http://other-machine.test"];
    let cluster = Cluster::start(&[&public[..], &["--submitters", "open"]].concat());
    let browser = Browser::start();
    browser.expect_on_console("Cross-Origin-Opener-Policy"); // means nothing there
    let port = cluster.address().port();
    browser.open(&format!("http://other-machine.test:{port}"));
    browser.until_reason("blocked.insecure_context");
    browser.until_text("#node-status", "only at an https:// address");
    browser.until_text("#node-status", "--tls self-signed");
    assert!(browser.has("#start:disabled"), "there is nothing to start");
    assert_eq!(browser.workers(), Vec::<String>::new());
    browser.assert_is_in_order_in_both_languages("home-insecure");

    // A job there invites nobody who could not compute it.
    cluster.text_file(1_000);
    let listing = ["--title", "Words", "--show", "progress"];
    let job = cluster.count_words("lines:16KiB", &listing);
    browser.open(&format!("http://other-machine.test:{port}/jobs/{job}"));
    browser.opens_until_text("#nobody-can-join", "--tls self-signed");
    assert!(!browser.has("#invitation") && !browser.has("#help"));
    browser.press("Big screen");
    browser.until_text(".join", "--tls self-signed");
    assert!(!browser.has("#qr"));
    browser.assert_axe_is_content();
}

#[test]
fn a_browser_that_may_not_post_says_so_first_and_the_operator_lets_it_in() {
    let code = ["--approval-code", "mha_7"];
    let cluster = Cluster::start(&[&["--submitters", "approved"][..], &code].concat());
    let page = format!("{}/jobs/new", cluster.url());
    let browser = Browser::start_at(&page);
    browser.until_text("#approval", "You can’t post jobs here yet");
    browser.fill("#approval-note", "Ann");
    browser.click("#ask-approval");
    let line = browser.until("there is a line for the operator", |browser| {
        browser.opens_all_details();
        browser.text("#approve-line")
    });
    browser.assert_is_in_order_in_both_languages("submit-not-approved");
    browser.click("#program-wordcount");
    browser.click("#use-example");
    browser.click("#understood");
    browser.until_text(
        "#submit-lacks",
        "The operator must approve your browser first",
    );
    assert!(browser.has("#submit-job:disabled"));

    // The operator runs the line beside the coordinator's data.
    let words = line.split_whitespace().skip(1);
    let words: Vec<&str> = words.chain(["--data", "coordinator"]).collect();
    let _ = cluster.user.run(&words).ended(0);
    browser.until_text("#approved", "You can post jobs");
    browser.click("#submit-job");
    let _ = browser.posted_job();

    // The same by the link that the operator gets from `serve`.
    let revoke = ["key", "revoke", words[2]];
    let _ = cluster.run_as_admin(&revoke).ended(0);
    browser.open(&cluster.url());
    browser.open(&format!("{page}#mha_7"));
    browser.until_text("#approved", "You can post jobs");
    assert_eq!(browser.string("return location.hash"), "");
}
