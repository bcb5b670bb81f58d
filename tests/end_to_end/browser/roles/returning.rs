//! A submitter who comes back on another computer, with nothing but the key file, and a colleague
//! who gets a link to the inputs.

use tests::browser::Browser;
use tests::cluster::Cluster;

const FUNCTION: &str = "const unit = require('fs').readFileSync('data/unit', 'utf8');
const mapRow = row => ({ length: `${row.rate * row.seed} ${unit}` });";

fn runs_task(browser: &Browser, task: u32, printed: &str) {
    browser.opens_until_text("#run-task", "Run this task myself");
    browser.fill("#own-task", &task.to_string());
    browser.click("#run-task");
    let same = format!("Task {task} gives the same result");
    browser.until_text("#task-run", &same);
    browser.until_text("#task-run pre", printed);
}

#[test]
fn a_returning_submitter_checks_a_job_and_goes_on_with_it() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    std::fs::create_dir(cluster.user.home().join("data")).unwrap();
    cluster.user.file("data/unit", "km");
    cluster.user.file("function.js", FUNCTION);
    let options = "--function function.js --files data --sweep rate=10,7 --sweep seed=1..3";
    let job = cluster.submit(&options.split(' ').collect::<Vec<_>>());
    let owner = Browser::start();
    owner.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    owner.until_has("#result-ready");
    runs_task(&owner, 3, "14 km");

    owner.click("#open-share");
    owner.opens_until_text("#inputs-visible", "data/unit");
    owner.click("#inputs-link");
    owner.click("#apply-readers");
    let link = super::value(&owner, "#inputs-address");
    owner.until_text("#audience [data-who=inputs]", "All inputs");
    owner.assert_state_is_in_order("job-inputs-shared-en");
    let colleague = Browser::start_at(&link);
    runs_task(&colleague, 0, "10 km");
    colleague.click("#make-copy");
    colleague.until_text("#task-count", "4 tasks");
    colleague.close();

    owner.click("#close-share");
    owner.click("#duplicate");
    owner.until_text("#task-count", "4 tasks");
    assert_eq!(owner.value("#sweep"), "rate=10,7\nseed=1,2");
    owner.fill("#sweep", "rate=5\nseed=2,3");
    owner.until_text("#task-count", "2 tasks");
    let changed = owner.agrees_and_submits();
    // The function and its file were never in this browser.
    owner.until_has("#result-ready");
    owner.until_text("#preview", "15 km");
    assert_ne!(changed, job);
}
