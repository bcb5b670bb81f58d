//! Failed tasks run again in browsers with other limits, started from the page that shows them.

use crate::jobs::auto_rerun::{JOB, LINES, prepare};
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::command_line::words;
use tests::programs::{self, HARD_WORK};

/// Twelve lines of 4 KiB. Of the words in lines 1, 4, 7 and 10 all are different, in the others all
/// are equal.
fn lines() -> String {
    let line = |number: usize| {
        let word = |at: usize| match number % 3 {
            1 => format!("w{number}x{at} "),
            _ => "same ".to_owned(),
        };
        let mut line: String = (0..1000).map(word).collect();
        line.truncate(4095);
        line + "\n"
    };
    (0..12).map(line).collect()
}

#[test]
fn the_page_of_a_job_runs_its_failed_tasks_again_and_shows_one_whole_result() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.user.file("input.txt", lines());
    let job = cluster.count_words("lines:4KiB", &["--limit", "output=1KiB"]);
    let browser = Browser::start();
    browser.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    browser.until_text("#failures", "4 of 12 tasks failed");
    browser.until_text("#again-output-why", "4 tasks wrote more");
    assert!(!browser.has("#again-memory-why") && !browser.has("#result-ready"));
    assert_eq!(browser.value("#again-output"), "16MiB", "it is enough");
    assert_eq!(browser.value("#again-memory"), "256MiB");
    browser.assert_axe_is_content();
    browser.set_width(375);
    browser.assert_no_horizontal_scroll();
    browser.set_width(1280);

    browser.fill("#again-output", "much");
    browser.until_text("#again-audience [data-who=everybody]", "no public page");
    browser.click("#again-post");
    browser.until_text("[aria-labelledby=again] [role=alert]", "is not a size");
    assert_eq!(cluster.job(&job).subsets, []);
    browser.fill("#again-output", "1MiB");
    browser.click("#again-post");
    let expected = cluster.local("wordcount", "input.txt");
    assert!(browser.result_of(&job) == expected, "one whole result");
    browser.until_text("#signatures", "12 of 12 tasks");
    assert!(!browser.has("#again-post"), "nothing is left to run again");

    let subsets = cluster.job(&job).subsets;
    browser.until_text("#again-jobs", "4 of 4 tasks done");
    browser.click("#again-jobs a");
    browser.until_text("#again-parent", job.get(..8).expect("an id is long"));
    assert_eq!(browser.path(), format!("/jobs/{}", subsets[0]));
    browser.until_text("#signatures", "4 of 4 tasks");
    assert!(!browser.has("#result-ready") && !browser.has("#broken"));
    browser.assert_axe_is_content();
    browser.click("#again-parent a");
    assert!(browser.result_of(&job) == expected, "by the link back");
    browser.reload();
    assert!(browser.result_of(&job) == expected, "after a reload");
}

#[test]
fn the_page_advises_smaller_tasks_where_a_limit_is_already_the_highest() {
    let mut cluster = Cluster::start(&["--max-output", "1"]);
    cluster.add_volunteers(&["ann", "bob"]);
    // All different, so that the counts take more than a mebibyte.
    let words: Vec<_> = (0..150_000).map(|word| format!("w{word:07}")).collect();
    cluster.user.file("input.txt", words.join("\n"));
    let job = cluster.count_words("lines:4MiB", &["--limit", "output=1MiB"]);
    let browser = Browser::start();
    browser.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    browser.until_text("#again-output-why", "smaller tasks");
}

#[test]
fn the_page_says_which_fuel_was_too_little_and_runs_the_tasks_again_with_more() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.user.file("hard.wasm", programs::hard_working());
    let line = |task| format!("{} line {task}\n", if task % 3 == 1 { 'x' } else { 'a' });
    let lines: String = (0..6).map(line).collect();
    cluster.user.file("lines.txt", &lines);
    let fuel = format!("fuel={HARD_WORK}");
    let program = ["--program", "hard.wasm", "--limit", &fuel];
    let input = ["--input", "lines.txt", "--split", "lines:4"];
    let job = cluster.submit(&[program, input].concat());
    let browser = Browser::start();
    browser.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    browser.until_text("#again-fuel-why", "limit of 100,000 calculation steps");
    let raised = HARD_WORK * 10;
    assert_eq!(browser.value("#again-fuel"), raised.to_string());
    // The limit is in the reason.
    browser.until_text("#failures", "100,000 calculation steps");
    browser.opens_until_text("#task-table", "100,000 calculation steps");
    browser.press("#4");
    browser.until_text("#task-details", "100,000 calculation steps");
    browser.assert_is_in_order_in_both_languages("job-fuel");

    browser.click("#again-post");
    assert_eq!(browser.result_as(&job, "bin"), lines.into_bytes());
    let view = cluster.job(&job);
    assert_eq!(view.limits.fuel, HARD_WORK);
    let subset = cluster.job(&view.subsets[0].to_string());
    assert_eq!((subset.task_count, subset.limits.fuel), (2, raised));
}

#[test]
fn browsers_run_tasks_again_as_their_parent_ran_them() {
    let cluster = Cluster::start(&[]);
    let browsers: [Browser; 2] =
        std::array::from_fn(|_| Browser::start_volunteering(&cluster.url()));
    cluster.user.file("echo.wasm", programs::echo());
    let line = |task| format!("{} line {task}\n", if task % 3 == 1 { 'x' } else { 'a' });
    let lines: String = (0..6).map(line).collect();
    cluster.user.file("lines.txt", lines);
    let input = ["--input", "lines.txt", "--split", "lines:4", "--seed", "7"];
    let small = ["--program", "echo.wasm", "--limit", "memory=1MiB"];
    let job = cluster.submit(&[&small[..], &input].concat());
    let results = ["job", "results", &job, "--wait", "--output", "result"];
    let failed = cluster.run(&results).ended(1).stderr;
    assert!(failed.contains("2 of 6 tasks"), "{failed}");
    let _ = cluster.submit(&["--rerun", &job, "--limit", "memory=16MiB"]);
    let merged = cluster.result(&job);
    let run = ["program", "run", "echo.wasm", "--limit", "memory=16MiB"];
    let local = cluster.user.run(&[&run[..], &input].concat()).ended(0);
    assert_eq!(merged, local.stdout);
    for browser in browsers {
        browser.close();
    }
}

#[test]
fn a_browser_computes_the_automatic_reruns_of_a_waiting_command() {
    let mut cluster = Cluster::start(&[]);
    // Each task needs the votes of both.
    cluster.add_volunteers(&["ann"]);
    let browser = Browser::start_volunteering(&cluster.url());
    prepare(&cluster, programs::hard_working(), LINES);
    let job = cluster.submit(&words(JOB));
    assert_eq!(cluster.result(&job), LINES.as_bytes());
    assert_eq!(cluster.job(&job).subsets.len(), 2);
    browser.close();
}

#[test]
fn one_click_reruns_with_more_memory_and_the_page_says_whom_that_excludes() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    prepare(&cluster, programs::echo(), LINES);
    let job = cluster.submit(&words(&format!("{JOB} --limit memory=4MiB")));
    let browser = Browser::start();
    browser.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    browser.until_text("#again-memory-why", "3 tasks needed more");
    browser.until_text("#again-excludes", "Volunteers who offer less");
    browser.click("#again-post");
    assert_eq!(browser.result_as(&job, "bin"), cluster.result(&job));
}
