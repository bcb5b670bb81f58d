//! The pages tell submitters what became of the programs of their jobs, and that time is over.

use super::results::owner_of;
use tests::cluster::Cluster;
use tests::guests::Guest;

const MANIFEST: &str = r#"{ "name": "copying", "version": "1.0.0", "summary": "Copies", "licence": "MIT",
    "argv_mode": "plain", "reduce": "none", "splits": { "accepted": ["lines"], "default": "lines:1KiB" },
    "output": "text/plain", "example": { "input": "a" } }"#;

/// Gives the user a program file and an input.
fn with_files(cluster: Cluster) -> Cluster {
    cluster.user.file("copying.wasm", Guest::bare_module());
    cluster.user.file("text", "some words\n");
    cluster
}

/// Publishes this version of the program `copying`.
fn add(cluster: &Cluster, version: &str) {
    let manifest = MANIFEST.replace("1.0.0", version);
    cluster.user.file("copying.json", manifest);
    let manifest = ["--manifest", "copying.json"];
    let add = [&["program", "add", "copying.wasm"], &manifest[..]].concat();
    let _ = cluster.run(&add).ended(0);
}

#[test]
fn who_looks_at_their_jobs_reads_what_became_of_the_programs() {
    let cluster = with_files(Cluster::start(&[]));
    add(&cluster, "1.0.0");
    let job = cluster.submit(&["--program", "copying", "--input", "text"]);
    add(&cluster, "1.1.0");
    let browser = owner_of(&cluster, &job);
    browser.opens_until_text("#program-news", "newer version: 1.1.0");

    browser.open(&format!("{}/jobs?whose=mine", cluster.url()));
    let newer = "The program copying@1.0.0 has a newer version: 1.1.0";
    browser.until_text("#program-news", newer);
    let withdraw = ["program", "withdraw", "copying@1.0.0"];
    let why = ["--reason", "it forgets words"];
    let _ = cluster.run(&[&withdraw[..], &why].concat()).ended(0);
    let withdrawn = "was withdrawn: it forgets words. New jobs can use version 1.1.0";
    browser.until_text("#program-news", withdrawn);
    browser.assert_is_in_order_in_both_languages("jobs-program-news");
}

#[test]
fn the_page_of_a_job_says_that_its_time_is_over() {
    let mut cluster = with_files(Cluster::start_in_the_past());
    let submit = ["--program", "copying.wasm", "--input", "text"];
    // The shortest time that can be given.
    let job = cluster.submit(&[&submit[..], &["--deadline", "1min"]].concat());
    cluster.until("the job waits for volunteers", |cluster| {
        cluster.job(&job).waiting?.missing_volunteers()
    });
    cluster.return_to_the_present();
    let browser = owner_of(&cluster, &job);
    browser.until_text("#job-state", "Expired");
    browser.until_text("p:has(> #job-state)", "its deadline has passed");
    browser.assert_state_is_in_order("job-expired");
}
