//! The list of jobs: public ones for everybody, and one's own.

use serde_json::json;
use shared::api::Page;
use shared::api::public::PublicJob;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::guests::Guest;

/// Waits until a list has so many jobs.
fn until_listed(browser: &Browser, list: &str, count: u64) {
    browser.until(&format!("{list} has {count} jobs"), |browser| {
        (browser.count(&format!("{list} tbody tr")) == count).then_some(())
    });
}

#[test]
fn public_jobs_are_found_by_title_person_number_and_state_and_ones_own_with_the_key() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 20_000);
    let browser = Browser::start_at(&format!("{}/jobs", cluster.url()));
    browser.until_text("#none-public", "There are no public jobs right now");
    browser.press("Try the example");
    browser.until_text("#task-count", "task");

    let public = |title: &str, by: &str| {
        let listing = ["--title", title, "--by", by, "--show", "progress"];
        cluster.count_words("lines:16KiB", &listing)
    };
    let letters = public("Letters home", "Ines Moreau");
    let songs = public("Folk songs", "Folk archive");
    let private = cluster.count_words("lines:16KiB", &["--title", "My diary"]);
    for job in [&letters, &songs, &private] {
        let _ = cluster.result(job);
    }

    browser.open(&format!("{}/jobs", cluster.url()));
    until_listed(&browser, "#public-jobs", 2);
    browser.until_text("#public-jobs", "Ines Moreau");
    browser.until("both are done", |browser| {
        let list = browser.text("#public-jobs")?;
        (list.matches("Done").count() == 2 && list.matches("2 of 2").count() == 2).then_some(())
    });
    let list = browser.text("#public-jobs").expect("it was there");
    assert!(!list.contains("My diary"), "{list}");
    browser.assert_is_in_order_in_both_languages("jobs-public");
    browser.assert_keyboard_reaches_every_control();

    let (_, body) = cluster
        .get("/api/v1/jobs/public")
        .expect("the coordinator answers");
    let page: Page<PublicJob> = serde_json::from_slice(&body).expect("a page of jobs");
    let found = page.items.iter().find(|job| job.title == "Letters home");
    let number = found.and_then(|job| job.number).expect("it has a number");
    for (search, title) in [
        ("LETTERS", "Letters home"),
        ("archive", "Folk songs"),
        (number.to_string().as_str(), "Letters home"),
    ] {
        browser.fill("#search-jobs", search);
        browser.until_text("#public-jobs", title);
        until_listed(&browser, "#public-jobs", 1);
    }
    browser.choose("#state-of-jobs", "Cancelled");
    browser.fill("#search-jobs", "letters");
    browser.until_text("main [role=status]", "No jobs found");
    browser.choose("#state-of-jobs", "Finished");
    until_listed(&browser, "#public-jobs", 1);

    // Who comes back from a job finds the same list.
    browser.press("Letters home");
    browser.until_text("h1", "Letters home");
    let _ = browser.script("history.back()", &json!([]));
    until_listed(&browser, "#public-jobs", 1);
    let typed = browser.string("return document.querySelector('#search-jobs').value");
    assert_eq!(typed, "letters");

    browser.press("Jobs");
    until_listed(&browser, "#public-jobs", 2);
    browser.click("#whose-mine");
    browser.until_text("#no-jobs", "You have no jobs yet");
    let key = cluster.user.data().join("submitter.key");
    browser.upload("#load-submitter-key", &key);
    until_listed(&browser, "#jobs", 3);
    browser.fill("#search-jobs", "diary");
    until_listed(&browser, "#jobs", 1);
    browser.assert_is_in_order_in_both_languages("jobs-mine");
    // From now on, the page begins with them.
    browser.open(&format!("{}/jobs", cluster.url()));
    until_listed(&browser, "#jobs", 3);
}

#[test]
fn a_job_whose_tasks_failed_is_not_called_done() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 1_000);
    cluster.user.file("copying.wasm", Guest::Text.module());
    let submit = |title: &str, lines: &str| {
        cluster.user.file("lines.txt", lines);
        let program = ["--program", "copying.wasm", "--input", "lines.txt"];
        let listing = ["--title", title, "--show", "progress"];
        cluster.submit(&[program, listing].concat())
    };
    let jobs = [
        submit("All wrong", "x wrong\nx wrong too\n"),
        submit("One wrong", "x wrong\na good line\n"),
        submit("All good", "a good line\n"),
    ];
    cluster.until("all have ended", |cluster| {
        let mut jobs = jobs.iter();
        jobs.all(|job| cluster.job(job).state.has_ended())
            .then_some(())
    });
    let browser = Browser::start_at(&format!("{}/jobs", cluster.url()));
    until_listed(&browser, "#public-jobs", 3);
    let states = "return Object.fromEntries([...document.querySelectorAll('#public-jobs tbody tr')]
        .map(row => [row.querySelector('a').innerText, row.cells[1].innerText.trim()]))";
    let mut expected =
        json!({"All wrong": "Failed", "One wrong": "Done, 1 task failed", "All good": "Done"});
    browser.until("two say that they failed", |browser| {
        (browser.script(states, &json!([])) == expected).then_some(())
    });
    browser.choose("#state-of-jobs", "Failed");
    let _ = expected.as_object_mut().unwrap().remove("All good");
    browser.until("only these two are listed", |browser| {
        (browser.script(states, &json!([])) == expected).then_some(())
    });
}
