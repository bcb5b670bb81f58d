//! A publisher who shares a table with some of those who ask.

use super::recruiter::checks_look;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::command_line::CommandLine;

#[test]
fn a_publisher_sees_who_asks_declines_one_and_remembers_the_other() {
    let cluster = Cluster::start(&[]);
    let (url, owner) = (cluster.url(), Browser::start());
    // The page looks for a source of this name.
    owner.expect_on_console("Failed to load resource");
    owner.open(&url);
    owner.press("Data");
    owner.click("#open-publish");
    owner.makes_key();
    let _ = owner.downloaded("manyhands-submitter.key");
    // The next visit does not ask for the file again.
    owner.reload();
    owner.click("#open-publish");
    owner.fill("#data-name", "air");
    owner.fill("#data-title", "City air");
    owner.upload(
        "#data-files",
        &cluster.user.file("air.csv", "day,dust\nMon,12\n"),
    );
    owner.click("#publish-now");
    owner.until_text("#first-rows", "dust");

    for note in ["I sell ads", "Ann, for my thesis"] {
        let _ = CommandLine::default()
            .run(&["source", "ask", "air", "--note", note, "--url", &url])
            .ended(0);
    }
    owner.press("Jobs");
    owner.until_text("#waiting-requests", "2 people have requested access to air");
    owner.press("Data");
    owner.click("#waiting-requests a");
    owner.until_text("#wishes li", "I sell ads");
    checks_look(&owner, "source-requests");
    owner.click("#wishes .decline");
    owner.until_text("#wishes li", "Ann");
    owner.click("#wishes .let-in");
    owner.until_has("#readers");
    owner.reload();
    owner.until_text("#readers", "Ann, for my thesis");
    assert!(owner.count("#readers li") == 1 && !owner.has("#wishes"));
}
