//! Published data on the pages: found, followed, and read by those whom its owner lets in.

use serde_json::json;
use shared::api::sources::Readers;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use tests::between::{Deed, between};
use tests::browser::{Browser, Key};
use tests::cluster::Cluster;
use tests::command_line::CommandLine;

/// Publishes a file for everybody as the next version of a source, with the command line.
fn publish(cluster: &Cluster, name: &str, title: &str, text: &str) {
    cluster.user.file("data.csv", text);
    let what = ["source", "publish", name, "--input", "data.csv"];
    let how = ["--everybody", "--title", title];
    let _ = cluster.run(&[&what[..], &how].concat()).ended(0);
}

/// Starts a coordinator with the source `diary`, which only its owner may read.
fn with_diary(bytes: usize) -> Cluster {
    let cluster = Cluster::start(&[]);
    cluster.text_file(bytes);
    let args = ["source", "publish", "diary", "--input", "input.txt"];
    let _ = cluster.run(&args).ended(0);
    cluster
}

#[test]
fn data_is_found_followed_by_keyboard_and_marked_when_it_has_a_newer_version() {
    let cluster = Cluster::start(&[]);
    publish(&cluster, "city-air", "Air in the city", "hour,dust\n1,12\n");
    publish(&cluster, "lake-birds", "Birds at the lake", "bird\nheron\n");
    let is_away = Arc::<AtomicBool>::default();
    let asks_for_permission = Arc::<AtomicBool>::default();
    let (away, asks) = (Arc::clone(&is_away), Arc::clone(&asks_for_permission));
    let url = between(&cluster, move |asked| {
        if asked.ends_with("/access") || asked.ends_with("/wishes") {
            asks.store(true, Ordering::SeqCst);
        }
        if away.load(Ordering::SeqCst) && asked.ends_with("/sources/city-air") {
            Deed::Withheld
        } else {
            Deed::Honest
        }
    });
    let browser = Browser::start();
    browser.expect_on_console("ERR_EMPTY_RESPONSE");
    browser.open(&format!("{url}/data"));
    browser.until_text("#sources", "Birds at the lake");
    browser.fill("#search", "CITY");
    browser.until_count("#sources tbody tr", 1);
    // Somebody who comes back from a source finds the same list.
    browser.press("Air in the city");
    browser.until_text("h1", "Air in the city");
    let _ = browser.script("history.back()", &json!([]));
    browser.until_count("#sources tbody tr", 1);
    browser.tabs_to("#sources .follow");
    browser.key(Key::Space);
    browser.until_text("#followed", "Air in the city");
    assert!(!browser.has("#followed .is-done"), "this version was seen");
    assert!(browser.has("#followed a[href='/jobs/new?source=city-air']"));
    browser.assert_is_in_order_in_both_languages("data");
    browser.assert_keyboard_reaches_every_control();

    is_away.store(true, Ordering::SeqCst);
    browser.fill("#search", "lake");
    browser.until_text("#sources", "Birds at the lake");
    browser.click("#sources .follow");
    browser.until_text("#followed", "Birds at the lake");
    let followed = browser.text("#followed").expect("it was there");
    assert!(followed.contains("Air in the city"), "{followed}");
    is_away.store(false, Ordering::SeqCst);
    browser.click("#sources .follow");
    browser.until_count("#followed > section", 1);

    let text = "hour,dust\n1,12\n2,14\n";
    publish(&cluster, "city-air", "Air in the city", text);
    browser.reload();
    browser.until_text("#followed .is-done", "New");
    browser.click("#open-publish");
    let key = cluster.user.data().join("submitter.key");
    browser.upload("#load-submitter-key", &key);
    browser.until_gone("#load-submitter-key");
    browser.press("Air in the city");
    browser.until_count("#versions tbody tr", 2);
    browser.until_text("#publish-heading", "Publish the next version");
    browser.press("Jobs");
    browser.until_text("#no-jobs", "You have no jobs yet");
    assert!(
        !asks_for_permission.load(Ordering::SeqCst),
        "everybody may read it"
    );
    browser.press("Data");
    browser.until_text("#followed", "Air in the city");
    assert!(!browser.has("#followed .is-done"), "its page was opened");
    browser.click("#followed .follow");
    browser.until_gone("#followed");
}

#[test]
fn open_pages_tell_of_new_versions_of_copies_that_differ_and_of_data_that_is_gone() {
    let cluster = Cluster::start(&["--copy-grace", "1"]);
    let url = cluster.url();
    publish(&cluster, "city-air", "Air in the city", "hour,dust\n1,12\n");
    let browser = Browser::start();
    browser.expect_on_console("Failed to load resource");
    browser.open(&format!("{url}/data"));
    browser.click("#sources .follow");
    browser.until_text("#followed", "Air in the city");
    let text = "hour,dust\n1,12\n2,14\n";
    publish(&cluster, "city-air", "Air in the city", text);
    browser.until_text("#followed strong", "New");

    browser.open(&format!("{url}/jobs/new?source=city-air@1"));
    browser.choose("#program", "wordcount");
    let shown = "return document.querySelector('#version')?.textContent";
    browser.until("the job is over the older version", |browser| {
        let version = browser.script(shown, &json!([]));
        (version == json!("city-air@1")).then_some(())
    });

    let bob = CommandLine::default();
    bob.file("mine.csv", "hour,dust\n1,13\n");
    let copy = ["source", "publish", "air-mirror", "--copy-of", "city-air"];
    let input = ["--input", "mine.csv", "--url", &url];
    let _ = bob.run(&[&copy[..], &input].concat()).ended(0);
    browser.open(&format!("{url}/data"));
    browser.until_text("#followed [role=alert]", "air-mirror should be the same");
    browser.open(&format!("{url}/data/city-air"));
    browser.until_text("#copies", "The first");
    browser.assert_is_in_order_in_both_languages("source-copies");

    let remove = ["source", "remove", "city-air", "--reason", "it has names"];
    let _ = cluster.run(&remove).ended(0);
    browser.until_text("#taken-down", "it has names");
    browser.assert_is_in_order_in_both_languages("source-taken-down");
    browser.open(&format!("{url}/data/nothing"));
    browser.until_text("#no-source", "This data was not found");
}

#[test]
fn every_version_and_job_is_listed_page_by_page() {
    let cluster = Cluster::start(&[]);
    for dust in 1..=11 {
        let text = format!("hour,dust\n1,{dust}\n");
        publish(&cluster, "city-air", "Air in the city", &text);
        let _ = cluster.submit(&["--program", "wordcount", "--source", "city-air"]);
    }
    let browser = Browser::start_at(&format!("{}/data/city-air", cluster.url()));
    let until_listed = |rows: &str, count: u64| {
        browser.until(&format!("{rows} are {count}"), |browser| {
            (browser.count(rows) == count).then_some(())
        });
    };
    let versions = "#versions tbody tr";
    until_listed(versions, 10);
    browser.click("#versions + .row .to-older");
    until_listed(versions, 1);
    browser.click("#versions + .row .to-newest");
    until_listed(versions, 10);
    browser.click("#uses .to-older");
    until_listed("#uses li", 1);
}

#[test]
fn the_owner_lets_a_key_in_limits_the_versions_and_takes_the_data_down() {
    let cluster = Cluster::start(&[]);
    let table = cluster.user.file("data.csv", "hour,dust\n1,12\n");
    let args = ["source", "publish", "diary", "--input", "data.csv"];
    let _ = cluster.run(&args).ended(0);
    let (bob, url) = (CommandLine::default(), cluster.url());
    let key = bob.run(&["key", "show"]).ended(0);

    let browser = Browser::start();
    // The page asks for the new version until it is on the ledger.
    browser.expect_on_console("Failed to load resource");
    browser.open(&format!("{url}/data/diary"));
    let own_key = cluster.user.data().join("submitter.key");
    browser.upload("#load-submitter-key", &own_key);
    browser.fill("#reader-key", &key.text()[..12]);
    browser.until_text("#reader-key-fault", "whole key");
    browser.fill("#reader-key", key.text().trim());
    browser.fill("#reader-days", "99999999");
    browser.until_text("#reader-days-fault", "from 1 to 36,525");
    assert!(browser.has("#let-in-now:disabled"));
    browser.fill("#reader-days", "5");
    browser.click("#let-in-now");
    browser.until_has("#readers li");
    let follow = ["source", "follow", "diary", "--into", "copy", "--once"];
    let _ = bob.run(&[&follow[..], &["--url", &url]].concat()).ended(0);

    cluster.user.file("data.csv", "hour,dust\n1,12\n2,14\n");
    browser.upload("#data-files", &table);
    browser.until_text("#data-files-note", "1 file, ");
    browser.choose("#data-keep", "Only this one");
    browser.fill("#data-about", "Dust\nby the hour");
    browser.click("#publish-now");
    browser.until_text("#versions", "no longer kept");
    browser.until_text("#about", "Dust\nby the hour");
    browser.fill("#take-down-reason", "it has names");
    browser.click("#take-down-now");
    browser.until_text("#taken-down", "it has names");
}

#[test]
fn the_form_publishes_a_table_only_after_its_encoding_and_its_total_are_settled() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("data.csv", "place,rain\nUlm,1\n");
    let args = [
        "source", "publish", "rain", "--input", "data.csv", "--split", "csv:1MiB",
    ];
    let _ = cluster.run(&args).ended(0);
    let browser = Browser::start();
    // The page asks for the new version until it is on the ledger.
    browser.expect_on_console("Failed to load resource");
    browser.open(&format!("{}/data/rain", cluster.url()));
    browser.upload(
        "#load-submitter-key",
        &cluster.user.data().join("submitter.key"),
    );

    let table = cluster
        .user
        .file("data.csv", b"place,rain\nM\xfcnchen,3\nTotal,3\n");
    browser.upload("#data-files", &table);
    browser.click("#publish-now");
    browser.until_text("#publish .problem", "Line 2 of data.csv is not UTF-8");
    browser.until_has("#data-encoding");
    browser.click("#publish-now");
    browser.until_text("#publish .problem", "may be a total");
    browser.choose("#doubtful-rows", "Leave them out");
    browser.click("#publish-now");
    browser.until_text("main", "München");
}

#[test]
fn the_owner_lets_in_who_asks_and_takes_that_back() {
    let cluster = with_diary(40_000);
    let page = format!("{}/data/diary", cluster.url());

    let reader = Browser::start();
    // In the end, the server refuses the data.
    reader.expect_on_console("Failed to load resource");
    reader.open(&page);
    reader.until_text("#access h3", "Your key");
    reader.makes_key();
    reader.fill("#note", "for my thesis");
    reader.click("#ask");
    reader.until_text("#standing", "You asked on");
    reader.assert_is_in_order_in_both_languages("source-asked");

    let deed = Arc::new(Mutex::new(Deed::Honest));
    let asks_for_access = Arc::<AtomicBool>::default();
    let (now, asks) = (Arc::clone(&deed), Arc::clone(&asks_for_access));
    let url = between(&cluster, move |asked| {
        if asked.ends_with("/access") {
            asks.store(true, Ordering::SeqCst);
        }
        // Only the page itself reads the list of versions.
        if asked.contains("/versions") {
            *now.lock().expect("nobody panics with it")
        } else {
            Deed::Honest
        }
    });
    let owner = Browser::start();
    owner.expect_on_console("ERR_EMPTY_RESPONSE");
    owner.open(&format!("{url}/data/diary"));
    let key = cluster.user.data().join("submitter.key");
    owner.upload("#load-submitter-key", &key);
    owner.until_text("#wishes", "for my thesis");
    assert!(!asks_for_access.load(Ordering::SeqCst), "it is the owner's");
    owner.assert_is_in_order_in_both_languages("source-own");
    owner.assert_keyboard_reaches_every_control();
    owner.click("#wishes .let-in");
    owner.until_has("#readers li");
    owner.until_text("#taking-back", "already made are not deleted");

    reader.until_text("#standing", "You may read this data");
    reader.press("Use in a job");
    reader.choose("#program", "wordcount");
    reader.opens_until_text("#version", "diary@1");
    reader.opens_until_text(".first-tasks", "Wort");

    *deed.lock().expect("nobody panics with it") = Deed::Withheld;
    owner.click("#readers button");
    cluster.until("nobody may read it", |cluster| {
        let (_, body) = cluster.get("/api/v1/sources/diary/readers")?;
        let readers: Readers = serde_json::from_slice(&body).expect("readers");
        readers.readers.is_empty().then_some(())
    });
    owner.until_text("main [role=alert]", "not responding");
    assert!(owner.has("#readers"), "the page shows what it has read");
    *deed.lock().expect("nobody panics with it") = Deed::Honest;
    owner.reload();
    owner.until("nobody is listed", |browser| {
        (browser.has("#source-facts") && !browser.has("#readers")).then_some(())
    });
    reader.open(&format!("{}/jobs/new?source=diary", cluster.url()));
    reader.until_text("main [role=alert]", "Not allowed");
    assert!(reader.has("#submit-job:disabled"));
}

#[test]
fn a_new_request_to_read_takes_neither_the_place_nor_the_focus_of_an_earlier_one() {
    let cluster = with_diary(100);
    let url = cluster.url();
    let asks = |note: &str| {
        let ask = ["source", "ask", "diary", "--note", note, "--url", &url];
        let _ = CommandLine::default().run(&ask).ended(0);
    };
    asks("I am Bob");
    let owner = Browser::start_at(&format!("{url}/data/diary"));
    let key = cluster.user.data().join("submitter.key");
    owner.upload("#load-submitter-key", &key);
    owner.until_text("#wishes", "I am Bob");
    owner.tabs_to("#wishes .let-in");

    asks("I am Eve");
    owner.until_text("#wishes", "I am Eve");
    let first = owner.text("#wishes li").expect("a request");
    assert!(first.contains("I am Bob"), "{first}");
    owner.key(Key::Enter);
    owner.until_count("#wishes li", 1);
    let left = owner.text("#wishes").expect("a request");
    assert!(left.contains("I am Eve"), "{left}");
}
