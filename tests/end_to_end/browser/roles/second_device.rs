//! A volunteer who comes back, reads what has happened, and adds a phone.

use super::super::home::public_picture;
use super::recruiter::checks_look;
use super::value;
use shared::api::accounts::NodeWork;
use shared::ids::NodeKey;
use tests::browser::Browser;
use tests::cluster::Cluster;

fn work(cluster: &Cluster, key: NodeKey) -> NodeWork {
    let (_, body) = cluster
        .get(&format!("/api/v1/nodes/{key}/jobs"))
        .expect("an answer");
    serde_json::from_slice(&body).expect("the work of a node")
}

fn accepted(cluster: &Cluster, key: NodeKey) -> u64 {
    cluster
        .node_of_key(key)
        .expect("it has joined")
        .record
        .accepted
}

fn until_total(browser: &Browser, results: u64) {
    browser.until(&format!("the total is {results}"), |browser| {
        (browser.text("#own-results")? == results.to_string()).then_some(())
    });
}

#[test]
fn a_returning_volunteer_reads_the_news_and_links_a_phone() {
    let mut cluster = Cluster::start(&[]);
    let laptop = Browser::start();
    let first = computes_alone_and_comes_back(&mut cluster, &laptop);
    laptop.press("My page");
    laptop.until_text("h1", "Theo");
    laptop.press("Add a device");
    let link = value(&laptop, "#device-link");

    let phone = Browser::start();
    phone.open(&link);
    phone.until_text("#device-offer", "Theo created this link");
    assert!(phone.workers().is_empty(), "nothing runs before the click");
    checks_look(&phone, "device-offer");
    // The server has no record of a key that has never connected.
    phone.expect_on_console("404");
    phone.click("#link-device");
    phone.until_text("h1", "Theo");
    assert_eq!(phone.string("return location.hash"), "");
    phone.until_text("#own-team", "Class 8b");
    phone.until_text("#helped-jobs", "Our class draws a fractal");
    until_total(&phone, accepted(&cluster, first));

    cluster.kill_volunteer("ann");
    cluster.kill_volunteer("bob");
    cluster.until_connected(0);
    for device in [&laptop, &phone] {
        device.press("Volunteer");
        device.click("#start");
        device.until_connected();
    }
    let keys = [first, phone.node_key()];
    // Two strangers would complete this job, but it waits for a third volunteer.
    cluster.text_file(10_000);
    let job = cluster.count_words_later("lines:2KiB");
    cluster.add_volunteers(&["cid"]);
    let _ = cluster.result(&job);
    cluster.until_connected(3);
    for cert in cluster.certs() {
        let own = cert
            .agree
            .iter()
            .filter(|vote| keys.contains(&vote.node_key));
        assert!(own.count() < 2, "{cert:?}");
    }
    let listed = keys.map(|key| work(&cluster, key).jobs.len());
    assert_eq!(listed, [1, 0], "private jobs are not listed");
    for device in [&laptop, &phone] {
        // The card of a private job gets no progress.
        device.expect_on_console("Failed to load resource");
        device.press("My page");
        until_total(
            device,
            keys.iter().map(|key| accepted(&cluster, *key)).sum(),
        );
    }
    laptop.until_count("#device-list li", 2);
    checks_look(&laptop, "me-linked");

    phone.click("#own-team a");
    phone.until_text("#team-members", "1");
    phone.press("Leave this team");
    laptop.until_has("#found-team");
    laptop.click("#lost-device summary");
    laptop.click("#renew-link");
    laptop.until_count("#device-list li", 1);
    assert_ne!(value(&laptop, "#device-link"), link);
    laptop.press("Unlink this device");
    laptop.until_gone("#device-link");
    until_total(&laptop, accepted(&cluster, first));
}

fn computes_alone_and_comes_back(cluster: &mut Cluster, laptop: &Browser) -> NodeKey {
    let picture = public_picture(cluster);
    laptop.open(&format!("{}/me", cluster.url()));
    laptop.fill("#team-name", "Class 8b");
    laptop.click("#found-team");
    laptop.until_has("#is-member");
    let team = laptop.string("return location.pathname");
    laptop.press("Volunteer");
    laptop.fill("#node-name", "Theo");
    laptop.click("#start");
    laptop.until_text("#own-name", "Theo");
    let key = laptop.node_key();
    cluster.until("the server has its team and a vote", |cluster| {
        let (status, _) = cluster.get(&format!("/api/v1{team}"))?;
        (status == 200 && work(cluster, key).unconfirmed > 0).then_some(())
    });
    assert!(!laptop.has("#news"));
    laptop.reload();
    laptop.until_text("#news", "still waiting for others to confirm");
    cluster.until_connected(0);
    cluster.add_volunteers(&["ann", "bob"]);
    let _ = cluster.result(&picture);

    laptop.reload();
    let results = accepted(cluster, key);
    laptop.until_text("#news", &format!("grew by {results} verified result"));
    laptop.until_text(
        "#news a",
        &format!("fractal” has ended, with {results} result"),
    );
    assert!(laptop.workers().is_empty(), "nothing runs before Start");
    checks_look(laptop, "home-news");
    key
}
