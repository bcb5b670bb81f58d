//! A sceptic who reads the ledger, and checks what a volunteer claims.

use tests::browser::Browser;
use tests::cluster::Cluster;

#[test]
fn a_sceptic_reads_what_happened_and_counts_the_votes_of_a_certificate_again() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &["--name", "Mira"]);
    cluster.add_volunteers(&["bob"]);
    let primes = |range, more: &[&str]| {
        let _ = cluster.result(
            &cluster.submit(
                &[
                    &["--program", "primes", "--chunk", "100", "--range", range],
                    more,
                ]
                .concat(),
            ),
        );
    };
    primes("0..500", &["--title", "Small primes", "--show", "progress"]);
    let browser = Browser::start_at(&cluster.url());
    browser.press("Ledger");
    browser.until_text(
        "#story",
        "Small primes\n\nIt was posted with 5 tasks. 2 volunteers agreed on 5 results. It is done.",
    );
    browser.assert_state_is_in_order("ledger-story-en");
    browser.click("#verify-whole");
    browser.until_has("#whole-verified");
    browser.fill("#find", "mira");
    browser.click("#look");
    browser.click("#found a[href^='/volunteers/']");
    let count = || {
        browser.click("#count-votes");
        browser.until_has("#certificate");
        (
            browser.number("#certified-results"),
            browser.number("#certified-jobs"),
        )
    };
    assert_eq!(count(), (5, 1), "it does not go on after what is verified");
    let printed = browser.text("#certificate-address").unwrap();
    browser.until_has("#only-listed");
    browser.click("#count-whole");
    browser.until_has("#certificate:not(:has(#only-listed))");
    assert_eq!(browser.number("#certified-results"), 5);

    primes("500..700", &[]);
    browser.open(&printed);
    assert_eq!(count(), (5, 1));
    browser.open(&format!("{printed}000"));
    assert_eq!(count(), (7, 2));
    browser.until_text("main [role=alert]", "was not made from this ledger");
}
