//! A whole job in every kind of browser. `--engines all` adds Firefox and WebKit to Chromium.

use serde_json::json;
use shared::ids::Digest;
use tests::browser::{Browser, Engine, Settings};
use tests::cluster::Cluster;

/// 25 tasks.
const INPUT_BYTES: usize = 50_000;
const SPLIT: &str = "lines:2KiB";

fn start(engine: Engine) -> Browser {
    Browser::with(Settings {
        engine,
        ..Settings::default()
    })
}

/// A volunteer whose key is stored: every engine can do that.
fn volunteer(engine: Engine, cluster: &Cluster) -> Browser {
    let browser = start(engine);
    browser.volunteers(&cluster.url());
    browser.press("Your volunteer key");
    browser.until_text("main", "stored in this browser, encrypted");
    browser
}

/// Checks that these volunteers had a part in what was accepted, and were never outvoted.
fn assert_all_were_right(volunteers: &[Browser], cluster: &Cluster) {
    for browser in volunteers {
        let record = cluster.node_of_key(browser.node_key());
        let record = record.expect("the node is known").record;
        assert!(record.accepted > 0 && record.outvoted == 0, "{record:?}");
    }
}

#[test]
fn a_job_posted_on_a_page_is_computed_on_three_others_and_verified_and_reduced_where_it_was_posted()
{
    for engine in Engine::wanted() {
        let cluster = Cluster::start(&[]);
        cluster.text_file(INPUT_BYTES);
        let volunteers: [Browser; 3] = std::array::from_fn(|_| volunteer(engine, &cluster));
        let submitter = start(engine);
        let input = cluster.user.home().join("input.txt");
        submitter.posts_word_count(&cluster.url(), &input, SPLIT);
        submitter.until_has("#result-ready");
        let expected = Digest::of(&cluster.local("wordcount", "input.txt")).to_string();
        // The line that checks a downloaded file.
        submitter.opens_until_text("#result-line", &expected);
        assert_all_were_right(&volunteers, &cluster);
    }
}

#[test]
fn browsers_of_every_kind_and_native_volunteers_give_the_same_bytes() {
    let mut cluster = Cluster::start(&[]);
    // Each task needs both volunteers, so a few are enough.
    cluster.text_file(8_000);
    cluster.volunteer("ann", &[]);
    let words = ["--program", "wordcount", "--split", SPLIT];
    assert_each_browser_agrees(&cluster, &words, &cluster.local("wordcount", "input.txt"));
}

/// Has a job over `input.txt` computed by the cluster's one native volunteer and one kind of
/// browser after the other. With two volunteers, every task needs both.
fn assert_each_browser_agrees(cluster: &Cluster, job: &[&str], expected: &[u8]) {
    for engine in Engine::wanted() {
        let browser = volunteer(engine.lightest(), cluster);
        let job = cluster.submit(&[job, &["--input", "input.txt", "--fresh"]].concat());
        assert_eq!(cluster.result(&job), expected);
        assert_eq!(cluster.job(&job).dissent, 0);
        assert_all_were_right(&[browser], cluster);
    }
}

#[test]
fn a_function_in_javascript_gives_the_same_bytes_in_browsers_and_on_native_volunteers() {
    let script = "function map(line) {
        const words = [...new Set(line.split(' '))].sort();
        return JSON.stringify([Math.random(), new Date(1e12), Math.sin(line.length), words]);
    }";
    let here = ["--function", "own.js"];
    assert_function_gives_the_same_bytes(Cluster::start(&[]), ("own.js", script), &here, &here);
}

/// Compares a job of a browser and a native volunteer with `program run` and the arguments `here`.
pub(crate) fn assert_function_gives_the_same_bytes(
    mut cluster: Cluster,
    (file, script): (&str, &str),
    here: &[&str],
    posted: &[&str],
) {
    cluster.text_file(2_000);
    cluster.user.file(file, script);
    let here = [
        &["program", "run"],
        here,
        &["--input", "input.txt", "--whole"],
    ]
    .concat();
    let expected = cluster.user.run(&here).ended(0).stdout;
    // Only the local run compiles the interpreter: that takes up to a minute without optimisation.
    cluster.add_interpreting_volunteers(&["ann"]);
    let own = [posted, &["--split", "lines:1KiB", "--engine", "wasmi"]].concat();
    assert_each_browser_agrees(&cluster, &own, &expected);
}

#[test]
fn a_class_draws_a_picture_in_every_kind_of_browser() {
    for engine in Engine::wanted() {
        // Phones compute only at an https address.
        let site = ["--public-url", "https://hands.example.org"];
        let open = ["--submitters", "open", "--join-work", "0"];
        let mut cluster = Cluster::start(&[&site[..], &open].concat());
        let browser = start(engine);
        helps_with_picture(&browser, &mut cluster);
        reads_table(&browser, &cluster);
        browser.open(&format!("{}/jobs/new", cluster.url()));
        browser.press("Your own function");
        browser.until_text("#task-count", "1 task");
        browser.until_text("#tried", "It works");
    }
}

/// Sees a public picture grow, helps with it, and stops on the big screen.
fn helps_with_picture(pupil: &Browser, cluster: &mut Cluster) {
    let size = ["--arg", "width=96", "--arg", "height=64"];
    let tiles = ["--arg", "tiles=4", "--range", "0..16", "--chunk", "2"];
    let listing = ["--title", "Our fractal", "--show", "progress"];
    let picture = [&["--program", "fractal"][..], &size, &tiles, &listing].concat();
    let job = cluster.submit(&[&picture[..], &["--arg", "place=whole"]].concat());
    pupil.open(&format!("{}/jobs/{job}", cluster.url()));
    pupil.click("#start-helping");
    pupil.until_text("#public-job", "Our fractal");
    pupil.until_connected();
    let _ = pupil.script("history.back()", &json!([]));
    pupil.until("the picture is empty", |pupil| {
        (pupil.drawn_pixels() == (0, 96 * 64)).then_some(())
    });
    cluster.add_volunteers(&["ann", "bob"]);
    pupil.until("the picture is whole", |pupil| {
        let (drawn, all) = pupil.drawn_pixels();
        (drawn * 10 > all * 9).then_some(())
    });
    pupil.press("Big screen");
    pupil.until_has("#qr path[d^=M]");
    pupil.click(".pill");
    pupil.click("#pill-stop");
    pupil.until_gone(".pill");
}

/// Sorts and searches the table of a public result.
fn reads_table(visitor: &Browser, cluster: &Cluster) {
    cluster.user.file("input.txt", "the the ape zoo");
    let job = cluster.count_words("lines:16KiB", &["--title", "Words", "--show", "result"]);
    visitor.open(&format!("{}/jobs/{job}", cluster.url()));
    let first = "#preview tbody tr:first-child";
    visitor.until_text(first, "the");
    visitor.click("#preview th:first-child button");
    visitor.until_text(first, "ape");
    visitor.fill("#search-rows", "zoo");
    visitor.until_text("#rows-shown", "of 1");
    visitor.until_text(first, "zoo");
}
