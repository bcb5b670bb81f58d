//! The forms ask about likely secrets before they send anything. Each has a marker, for which the
//! tests search the disks of the server and the volunteers.

use std::collections::BTreeSet;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::markers::{found_on_disk, plant_project, workbook_with_hidden_cells};

const CELLS: [&str; 4] = ["column", "row", "sheet", "shown"];

fn cluster() -> Cluster {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster
}

#[test]
fn a_job_takes_only_the_secrets_that_its_user_ticks() {
    let cluster = cluster();
    let planted = plant_project(&cluster);
    let project = cluster.user.home().join("proj");
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.press("Your own function");
    browser.until_text("#task-count", "task");
    browser.fill("#function", "const map = line => line;");

    browser.press("Files");
    browser.upload("#folder", &project);
    browser.until_text("#secrets", "proj/deploy/site has a private key");
    assert_eq!(browser.count("#secrets input"), 3);
    assert!(browser.has("#submit-job:disabled"));
    assert!(!browser.text("main").unwrap().contains("Testing"));
    browser.assert_is_in_order_in_both_languages("submit-secrets");
    browser.press("Leave them out");
    browser.until_text("#files-note", "3 files");
    browser.until_text("#task-count", "3 tasks");

    // The answer about the input does not cover these, and a reload is no answer.
    browser.click("#more-files summary");
    browser.upload("#task-folder", &project);
    browser.until_count("#secrets input", 3);
    browser.reload();
    browser.press("proj/.env has a password or token");
    browser.press("Include only the ticked files");
    browser.until_text("#task-count", "3 tasks");
    browser.agrees_and_submits();
    browser.until_text("#preview", "hunter2");

    for machine in ["coordinator", "ann", "bob"] {
        let found = found_on_disk(&cluster, machine, &planted);
        assert_eq!(found, BTreeSet::from(["env", "plain"]), "{machine}");
    }
}

#[test]
fn a_job_takes_no_hidden_cells_unless_its_user_includes_them() {
    let cluster = cluster();
    let workbook = cluster.user.file("t.xlsx", workbook_with_hidden_cells());
    let browser = Browser::start();
    browser.drafts_word_count(&cluster.url(), &workbook, "lines:16KiB");
    browser.until_text(".hidden-cells", "columns: B; rows: 3");
    assert!(browser.has("#submit-job:disabled"));
    browser.assert_is_in_order_in_both_languages("submit-hidden-cells");

    browser.press("Include them like all other cells");
    browser.until_text(".first-tasks", "salary");
    browser.press("Leave them out");
    browser.until_text(".first-tasks", "note,n");
    browser.opens_until_text("#submit-line", "--hidden-cells exclude");

    // As a file for every task, the workbook would be sent whole.
    browser.upload("#task-files", &workbook);
    browser.until_text("#secrets", "t.xlsx has hidden sheets, rows or columns");
    browser.press("Leave it out");
    browser.until_text(".first-tasks", "note,n");
    browser.agrees_and_submits();
    browser.until_text("#preview", "note");

    let found = found_on_disk(&cluster, "coordinator", &CELLS);
    assert_eq!(found, BTreeSet::from(["shown"]));
}

#[test]
fn published_data_has_only_the_secrets_that_its_owner_ticks() {
    let cluster = Cluster::start(&[]);
    let planted = [&plant_project(&cluster)[..], &CELLS].concat();
    let workbook = cluster.user.file("t.xlsx", workbook_with_hidden_cells());
    let at = |name: &str| cluster.user.home().join("proj").join(name);
    let browser = Browser::start_at(&format!("{}/data", cluster.url()));
    // The page looks for a source of this name, and then for the version on the ledger.
    browser.expect_on_console("Failed to load resource");
    browser.click("#open-publish");
    browser.fill("#data-name", "project");
    browser.fill("#data-title", "Our project");
    browser.makes_key();

    let files = [at(".env"), at("deploy/site"), at("site.pem"), workbook];
    browser.upload_all("#data-files", &files.each_ref().map(|path| &**path));
    browser.click(".hidden-cells [value=exclude]");
    browser.until_count("#secrets input", 2);
    assert!(browser.has("#publish-now:disabled"));
    browser.assert_is_in_order_in_both_languages("publish-secrets");
    browser.press("site has a private key");
    browser.press("Include only the ticked files");
    browser.until_text("#data-files-note", "3 files");
    browser.click("#publish-now:enabled");
    browser.until_text("h1", "Our project");

    let found = found_on_disk(&cluster, "coordinator", &planted);
    assert_eq!(found, BTreeSet::from(["key", "plain", "shown"]));
}
