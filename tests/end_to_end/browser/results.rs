//! A job's page with all kinds of results, ends and disagreements.

mod failing;
mod public;
mod table;

use serde_json::json;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::guests::{Guest, LAST_WORDS};
use tests::programs;

fn cluster_with(volunteers: &[(&str, &[&str])]) -> Cluster {
    let mut cluster = Cluster::start(&[]);
    for (name, args) in volunteers {
        cluster.volunteer(name, args);
    }
    cluster
}

/// Opens the page of a job with the key of its submitter.
pub(super) fn owner_of(cluster: &Cluster, job: &str) -> Browser {
    let browser = Browser::start();
    browser.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    browser
}

#[test]
fn a_text_made_of_a_common_file_and_large_outputs_is_shown_and_an_image_is_drawn() {
    let cluster = cluster_with(&[("ann", &[]), ("bob", &[])]);
    let home = |name: &str, bytes: &[u8]| cluster.user.file(name, bytes);
    home("copying.wasm", &Guest::Text.module());
    home("drawing.wasm", &Guest::Picture.module());
    home("lines.txt", "a line of a task\n".repeat(5).as_bytes());
    let common = "the same for everyone\n".repeat(5_000);
    home("common.txt", common.as_bytes());

    let text = ["--program", "copying.wasm", "--input", "lines.txt"];
    let text = [&text[..], &["--common", "common.txt"]].concat();
    let job = cluster.submit(&text);
    let browser = owner_of(&cluster, &job);
    let result = browser.result_as(&job, "txt");
    let args = [
        "program",
        "run",
        "copying.wasm",
        "--input",
        "lines.txt",
        "--common",
        "common.txt",
    ];
    assert!(result == cluster.user.run(&args).ended(0).stdout, "a text");
    assert!(
        result.len() > 5 * 65_536,
        "each output is larger than 64 KiB"
    );
    browser.until_text("#preview", "the same for everyone");
    browser.until_text("#preview", "Only the beginning");

    let job = cluster.submit(&["--program", "drawing.wasm", "--input", "lines.txt"]);
    browser.open(&format!("{}/jobs/{job}", cluster.url()));
    let result = browser.result_as(&job, "png");
    let args = ["program", "run", "drawing.wasm", "--input", "lines.txt"];
    assert!(
        result == cluster.user.run(&args).ended(0).stdout,
        "an image"
    );
    let size = "const image = document.querySelector('.result-image');
        return image?.complete ? [image.naturalWidth, image.naturalHeight] : null";
    browser.until("the image is decoded", |browser| {
        (browser.script(size, &json!([])) == json!([4, 3])).then_some(())
    });
}

#[test]
fn a_job_with_failed_tasks_shows_what_their_guests_wrote_and_reduces_the_rest_when_told() {
    let cluster = cluster_with(&[("ann", &[]), ("bob", &[])]);
    cluster.user.file("copying.wasm", Guest::Text.module());
    cluster.user.file(
        "lines.txt",
        "first line here\nx the wrong one\nthird line here\n",
    );
    let job = cluster.submit(&["--program", "copying.wasm", "--input", "lines.txt"]);
    let browser = owner_of(&cluster, &job);
    browser.until_text("#failures", "1 of 3 tasks failed");
    browser.until_text("#failures samp", LAST_WORDS);
    browser.until_has("#job-state .is-failed");
    browser.until_text(".legend .is-done", "2");
    browser.until_text(".legend .is-failed", "1");
    assert!(!browser.has("#result-ready"));
    // The link leads to the task, whose section opens.
    browser.press("Open task 1");
    browser.until_text("#task-details pre", LAST_WORDS);
    browser.click("#failed-only");
    browser.until_count("#task-table tbody tr", 1);
    browser.click("#fold-partial");
    let result = browser.result_as(&job, "txt");
    assert_eq!(result, b"first line here\nthird line here\n");
    browser.until_text("main", "1 task is missing");
}

#[test]
fn a_job_in_which_everything_failed_says_so_and_why() {
    let cluster = cluster_with(&[("ann", &[]), ("bob", &[])]);
    cluster.user.file("copying.wasm", Guest::Text.module());
    cluster.user.file("lines.txt", "x wrong\nx wrong too\n");
    let job = cluster.submit(&["--program", "copying.wasm", "--input", "lines.txt"]);
    let browser = owner_of(&cluster, &job);
    browser.until_text("#failures", "2 of 2 tasks failed");
    browser.until_text("#failures samp", LAST_WORDS);
    assert_eq!(browser.count("#failures samp"), 1, "both for one reason");
    browser.until_has("#job-state .is-failed");
    browser.until_has("#failures ~ * .task-grid");
    browser.until_text(".legend .is-failed", "2");
    // The same program would end in the same way again.
    browser.until_text("#again-useless", "would fail in the same way");
    assert!(!browser.has("details[open] #again-post"));
    // Two were asked and agreed; the third was not needed.
    browser.opens_until_text("#task-table", "2 of 2 agree");
    let states = "return [...document.querySelectorAll('#task-table tbody tr')].map(row => row.cells[1].textContent)";
    assert_eq!(
        browser.script(states, &json!([])),
        json!(["failed", "failed"])
    );
    browser.assert_is_in_order_in_both_languages("job-all-failed");
    browser.press("中文");
    browser.until_text("#failures", "2 个任务中有 2 个失败");
    browser.assert_no_english();
}

#[test]
fn outputs_are_reduced_while_others_are_still_computed() {
    // The task that never ends takes one slot of each volunteer. All later tasks go through the
    // other slot.
    let slots = &["--slots", "2"][..];
    let mut cluster = cluster_with(&[("ann", slots), ("bob", slots)]);
    cluster.user.file("hard.wasm", programs::hard_working());
    let manifest = Guest::Text.manifest();
    let manifest = manifest.replace(r#""reduce":"none""#, r#""reduce":"associative""#);
    cluster.user.file("hard.json", manifest);
    // The first 64 make a full group, the next one none. The last task never ends.
    let line = |task| format!("line {task:03}\n");
    let good: String = (0..65).map(line).collect();
    cluster.user.file("lines.txt", good.clone() + "z\n");
    let program = ["--program", "hard.wasm", "--manifest", "hard.json"];
    let input = ["--input", "lines.txt", "--split", "lines:8"];
    let job = cluster.submit(&[program, input].concat());
    // The page of a running job fetches two results or more, so it would miss a last single one.
    cluster.until("all other tasks are stored", |cluster| {
        (cluster.job(&job).tasks.stored == 65).then_some(())
    });
    let browser = owner_of(&cluster, &job);
    browser.until_text("#result-so-far", "64 of 66 tasks put together so far");
    browser.until_text("#signatures", "65 of 66 tasks");
    browser.until_text("#job-done", "65");
    assert!(browser.has("#job-state .is-doing"), "it still runs");
    // The last task stays open without them too, and then takes no core.
    for name in ["ann", "bob"] {
        cluster.kill_volunteer(name);
    }
    browser.until_text("#job-state", "Waiting");
    browser.until_text("#result-ready-so-far", "Incomplete");
    browser.until_text("#preview", "line 064");
    browser.until("the tab says how far it is", |browser| {
        browser.title().contains("98%").then_some(())
    });
    // The text for screen readers is rounded down, and says so.
    browser.until_text("main", "At least 75% of the tasks are finished");
    browser.opens_until_text("#on-ledger", "recorded in the public ledger");
    browser.assert_is_in_order_in_both_languages("job-half-done");

    browser.click("#cancel");
    browser.click("#cancel-yes");
    browser.click("#fold-partial");
    let result = browser.result_as(&job, "txt");
    let result = String::from_utf8(result).expect("lines of text");
    let group = good.get(..64 * "line 000\n".len()).expect("it is longer");
    assert!(result.starts_with(group), "{result}");
    let lines: Vec<&str> = result.lines().collect();
    assert!(lines.is_sorted_by(|one, next| one < next), "{result}");
}

#[test]
fn a_job_shows_the_arguments_of_its_program_as_a_shell_needs_them() {
    let cluster = Cluster::start_with_volunteers(&[], 1000);
    let grep = ["--program", "grep", "--input", "input.txt"];
    let pattern = ["--arg", "pattern=two words"];
    let job = cluster.submit(&[grep.as_slice(), &pattern].concat());
    let browser = owner_of(&cluster, &job);
    browser.opens_until_text("#job-args", "'pattern=two words' ignore-case=false");
}
