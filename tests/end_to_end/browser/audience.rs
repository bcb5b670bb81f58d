//! Each form that can add readers says who they are and what they get. Afterwards a visitor tries
//! everything that was there before.

use super::results::owner_of;
use crate::cli::opening::{
    CLEANED, SALARIES, key_in, publish_salaries, versions, versions_for_jobs, visitor_gets,
};
use serde_json::json;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::command_line::words;

const EVERYBODY: &str = "#publish-audience [data-who=everybody]";
const READERS: &str = "#publish-audience [data-who=readers]";

fn run(cluster: &Cluster, line: &str) {
    let _ = cluster.run(&words(line)).ended(0);
}

/// A browser with the key of the cluster's user, at this path.
fn owner_at(cluster: &Cluster, path: &str) -> Browser {
    let owner = Browser::start();
    owner.open_job(&format!("{}/jobs?whose=mine", cluster.url()), &cluster.user);
    owner.until_has("#submitter-key");
    owner.open(&format!("{}{path}", cluster.url()));
    owner
}

/// The status with which a visitor is answered about the progress and the results of a job.
fn visitor_status(cluster: &Cluster, job: &str) -> [u16; 2] {
    ["progress", "results"].map(|part| {
        let path = format!("/api/v1/jobs/{job}/{part}");
        cluster.get(&path).unwrap().0
    })
}

/// Fills in the form for the next version of a private source, for everybody.
fn drafts_public_version(owner: &Browser, cluster: &Cluster, name: &str) {
    owner.open(&format!("{}/data/{name}", cluster.url()));
    owner.upload("#data-files", &cluster.user.home().join("cleaned.csv"));
    owner.until_text(READERS, "Also the earlier version 1.");
    assert!(!owner.has(".destination"), "the readers are the same");
    owner.click("#publish input[name=reach]:not(:checked)");
    owner.until_text(".destination", &format!("version 1 of “{name}” public"));
    owner.until_text("#publish-lacks", "Choose what happens");
    assert!(owner.has("#publish-now:disabled"));
}

#[test]
fn a_public_version_gets_a_new_name_or_deletes_or_opens_the_earlier_ones() {
    let cluster = Cluster::start(&[]);
    for name in ["renamed", "dropped", "opened"] {
        publish_salaries(&cluster, name);
    }
    let job = cluster.submit(&words("--program wordcount --source opened"));
    let owner = owner_at(&cluster, "/data");

    drafts_public_version(&owner, &cluster, "renamed");
    owner.assert_is_in_order_in_both_languages("publish-opening");
    owner.click(".new-name");
    owner.until_has("#data-name:focus");
    owner.fill("#data-name", "teams");
    owner.until_text(EVERYBODY, "The data that you publish now. The name");
    owner.click("#publish-now");
    owner.until_text("h1", "teams");
    assert!(visitor_gets(&cluster, "teams", CLEANED));
    assert!(!visitor_gets(&cluster, "renamed", SALARIES));
    assert_eq!(versions_for_jobs(&cluster, "renamed", "visitor"), [0; 0]);

    drafts_public_version(&owner, &cluster, "dropped");
    owner.click(".destination [value=delete]");
    owner.until_text(EVERYBODY, "The data that you publish now. The name");
    owner.click("#publish-now");
    owner.until_text("#publication", "Version 2 is published");
    assert!(!visitor_gets(&cluster, "dropped", SALARIES));
    assert_eq!(versions_for_jobs(&cluster, "dropped", "visitor"), [2]);

    drafts_public_version(&owner, &cluster, "opened");
    owner.click(".destination [value=open]");
    owner.until_text(EVERYBODY, "Also the earlier version 1.");
    owner.click("#publish-now");
    owner.until_text("#publication", "Version 2 is published");
    assert_eq!(versions_for_jobs(&cluster, "opened", "visitor"), [1, 2]);
    assert_eq!(visitor_status(&cluster, &job), [401, 401]);
}

#[test]
fn a_form_that_was_open_while_its_source_was_closed_does_not_open_it_again() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("salaries.csv", SALARIES);
    let cleaned = cluster.user.file("cleaned.csv", CLEANED);
    run(
        &cluster,
        "source publish people --input cleaned.csv --everybody",
    );
    let owner = owner_at(&cluster, "/data/people");
    owner.upload("#data-files", &cleaned);
    owner.until_text(EVERYBODY, "Also the earlier version 1.");

    // A page that counts as hidden does not read the source again.
    let hide = "Object.defineProperty(document, 'hidden', {get: () => true, configurable: true})";
    let _ = owner.script(hide, &json!([]));
    let reader = key_in(&cluster, "reader");
    let close = format!("source publish people --input salaries.csv --readers {reader}");
    run(&cluster, &close);
    owner.until_text(EVERYBODY, "The data that you publish now.");
    owner.click("#publish-now");

    owner.until_text("#publish", "has changed in the meantime");
    owner.until_text(READERS, &reader[..8]);
    assert_eq!(versions(&cluster, "people").len(), 2);
    assert!(!visitor_gets(&cluster, "people", SALARIES));
}

#[test]
fn new_data_goes_to_the_readers_of_an_own_name_only_after_a_question() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("cleaned.csv", CLEANED);
    let publish = "source publish rain --input cleaned.csv --title Rain --about Daily";
    run(&cluster, publish);
    run(
        &cluster,
        "source publish theirs --input cleaned.csv --data reader",
    );
    run(
        &cluster,
        "source ask rain --note <b>Weather</b> --data reader",
    );
    let reader = key_in(&cluster, "reader");

    let owner = owner_at(&cluster, "/data/rain");
    for form in ["#wishes-audience", "#let-in-audience"] {
        owner.until_text(form, "The data of version 1, and of all later versions");
    }
    owner.click("#wishes .let-in");
    owner.until_has("#readers");
    owner.fill("#reader-key", &key_in(&cluster, "colleague"));
    owner.click("#let-in-now");
    owner.until_count("#readers li", 2);
    for data in ["reader", "colleague"] {
        assert_eq!(versions_for_jobs(&cluster, "rain", data), [1]);
    }

    owner.press("Data");
    owner.click("#open-publish");
    owner.upload("#data-files", &cluster.user.file("salaries.csv", SALARIES));
    owner.fill("#data-name", "theirs");
    owner.until_text("#publish-lacks", "belongs to somebody else");
    owner.fill("#data-name", "rain");
    owner.until_text(".destination", "You already have data named “rain”");
    owner.until_text(READERS, &format!("<b>Weather</b> {}", &reader[..8]));
    assert!(owner.has("#publish-now:disabled"));
    owner.assert_is_in_order_in_both_languages("publish-own-name");

    owner.click(".use-own-name");
    owner.click("#publish-now");
    owner.until_text("h1", "Rain");
    let newest = versions(&cluster, "rain").remove(0);
    assert_eq!((newest.version, newest.about.as_str()), (2, "Daily"));
    assert_eq!(versions_for_jobs(&cluster, "rain", "visitor"), [0; 0]);
}

#[test]
fn a_standing_job_asks_before_its_outputs_open_earlier_versions() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 100);
    publish_salaries(&cluster, "people");
    run(&cluster, "source publish teams --input cleaned.csv");
    let job = cluster.submit(&words("--program wordcount --source teams"));
    let owner = owner_at(&cluster, "/data/teams");

    owner.opens_until_text("#standing-audience", "public ledger");
    owner.fill("#standing-publishes", "people");
    owner.until_text("#standing-audience", "Only you");
    owner.click("#standing-form input[name=outputs-reach]:not(:checked)");
    owner.until_text(
        "#standing-form .destination",
        "version 1 of “people” public",
    );
    assert!(owner.has("#begin-now:disabled"));
    owner.assert_is_in_order_in_both_languages("standing-opening");
    owner.click("#standing-form [value=delete]");
    owner.click("#begin-now");
    owner.until_has("#standing-begun");

    cluster.until("the outputs are published", |cluster| {
        (versions(cluster, "people").len() == 2).then_some(())
    });
    assert!(!visitor_gets(&cluster, "people", SALARIES));
    assert_eq!(versions_for_jobs(&cluster, "people", "visitor"), [2]);
    assert_eq!(versions_for_jobs(&cluster, "teams", "visitor"), [0; 0]);
    assert_eq!(visitor_status(&cluster, &job), [401, 401]);

    owner.open(&format!("{}/jobs?whose=standing", cluster.url()));
    owner.click(".renew");
    owner.until_text("#renew-audience [data-who=everybody]", "of every run");
}

#[test]
fn a_copy_of_a_job_whose_result_was_withdrawn_is_not_public() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 100);
    let owner = Browser::start();
    let input = cluster.user.home().join("input.txt");
    owner.drafts_word_count(&cluster.url(), &input, "lines:1KiB");
    let everybody = "#post-audience [data-who=everybody]";
    owner.until_text(everybody, "no public page");
    owner.fill("#job-title", "Our poem");
    owner.click("#shown-result");
    owner.until_text(everybody, "progress, result");
    owner.assert_is_in_order_in_both_languages("post-audience");
    let first = owner.agrees_and_submits();
    let _ = owner.result_of(&first);

    owner.click("#open-share");
    owner.until_text("#link-audience", "Anyone with the link");
    owner.opens_until_text("#inputs-audience", "Only you");
    assert!(!owner.has("#share-no-result"));
    owner.fill("#face-title", "My poem");
    owner.click("#shown-nothing");
    owner.until_text("#face-audience", "no public page");
    owner.until_text("#audience", "progress, result");
    owner.assert_state_is_in_order("share-audience-en");
    owner.click("#publish-face");
    owner.until_text("#audience", "no public page");
    owner.click("#close-share");

    owner.click("#duplicate");
    owner.until_text(everybody, "no public page");
    owner.until("the copy has the present title", |owner| {
        (owner.value("#job-title") == "My poem").then_some(())
    });
    assert!(owner.has("#shown-nothing:checked"));
    let copy = owner.agrees_and_submits();
    let _ = owner.result_of(&copy);
    for job in [first, copy] {
        assert_eq!(visitor_status(&cluster, &job), [401, 401]);
    }
}

#[test]
fn a_public_result_over_private_data_is_announced_and_opens_no_version() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 100);
    publish_salaries(&cluster, "people");
    let owner = owner_at(&cluster, "/jobs/new?source=people");
    owner.choose("#program", "wordcount");
    owner.fill("#job-title", "Words");
    owner.click("#shown-result");
    owner.until_text("#post-audience", "may reveal data from “people”");
    let job = owner.agrees_and_submits();
    let _ = owner.result_of(&job);

    assert_eq!(visitor_status(&cluster, &job), [200, 200]);
    assert!(!visitor_gets(&cluster, "people", SALARIES));
    assert_eq!(versions_for_jobs(&cluster, "people", "visitor"), [0; 0]);
}

#[test]
fn sharing_all_of_a_job_opens_neither_its_source_nor_an_earlier_job() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 100);
    publish_salaries(&cluster, "people");
    let [earlier, job] = ["First", "Second"].map(|title| {
        let job = format!("--program wordcount --source people --title {title}");
        let job = cluster.submit(&words(&job));
        let _ = cluster.result(&job);
        job
    });
    let owner = owner_of(&cluster, &job);
    owner.until_has("#result-ready");
    owner.click("#open-share");

    owner.until_text("#link-audience", "may reveal data from “people”");
    owner.click("#share");
    owner.until_has("#audience [data-who=link]");

    owner.opens_until_text("#face-audience", "no public page");
    owner.click("#shown-result");
    owner.until_text("#face-audience", "may reveal data from “people”");
    owner.click("#publish-face");
    owner.until_text("#audience [data-who=everybody]", "progress, result");

    owner.click("#inputs-everybody");
    owner.until_text("#inputs-audience dt", "Everybody");
    owner.click("#apply-readers");
    owner.until_text("#audience", "All inputs and added files are public");

    assert_eq!(visitor_status(&cluster, &job), [200, 200]);
    assert_eq!(visitor_status(&cluster, &earlier), [401, 401]);
    assert!(!visitor_gets(&cluster, "people", SALARIES));
    assert_eq!(versions_for_jobs(&cluster, "people", "visitor"), [0; 0]);
}

#[test]
fn share_says_that_others_cannot_see_what_was_computed_in_this_browser() {
    let cluster = Cluster::start(&[]);
    cluster.text_file(100);
    let job = cluster.count_words_later("lines:1KiB");
    let owner = owner_of(&cluster, &job);
    owner.click("#open-share");
    owner.until_text("#share-no-result", "on the server: 0 of 1");
    owner.click("#close-share");

    owner.click("#compute-here");
    owner.until_has("#result-ready");
    owner.click("#open-share");
    owner.until_text("#share-no-result", "computed only in this browser");
    assert!(!owner.has("#share-dialog [data-shared] pre"));
}
