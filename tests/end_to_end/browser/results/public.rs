//! What others see of a job: a class its picture, the holder of a link its result, and everybody
//! what its submitter shows.

use super::super::volunteers::{LIES_ON_HALF, NO_REFEREE};
use super::owner_of;
use serde_json::json;
use tests::between::{Deed, tamper_with};
use tests::browser::Browser;
use tests::cluster::Cluster;

/// A job in the public list.
const PUBLIC: [&str; 8] = [
    "--title",
    "Our class draws a fractal",
    "--by",
    "Class 8b",
    "--purpose",
    "Maths lesson",
    "--show",
    "progress",
];

/// Whether nearly all of the picture is drawn.
fn is_drawn(browser: &Browser) -> Option<()> {
    let (drawn, all) = browser.drawn_pixels();
    (drawn * 10 > all * 9).then_some(())
}

#[test]
fn a_class_sees_its_picture_grow_and_joins_by_the_code_on_the_big_screen() {
    // Phones compute only at an https address.
    let address = "https://hands.example.org";
    let open = ["--submitters", "open", "--join-work", "0"];
    let mut cluster =
        Cluster::start(&[&["--public-url", address][..], &open, &NO_REFEREE].concat());
    let size = ["--arg", "width=96", "--arg", "height=64"];
    let tiles = ["--arg", "tiles=4", "--range", "0..16", "--chunk", "2"];
    let program = ["--program", "fractal", "--arg", "iterations=200"];
    let picture = [&program[..], &size, &tiles, &PUBLIC].concat();
    let job = cluster.submit(&[&picture[..], &["--arg", "place=whole"]].concat());
    let page = format!("{}/jobs/{job}", cluster.url());
    let pupil = Browser::start_at(&page);
    pupil.until_text("h1", "Our class draws a fractal");
    pupil.until_text("#job-by", "Class 8b");
    pupil.until_text("#job-purpose", "Maths lesson");
    pupil.until("the picture is empty, and its parts wait", |pupil| {
        let is_empty = pupil.drawn_pixels() == (0, 96 * 64);
        (is_empty && pupil.count(".tile-waiting") == 8).then_some(())
    });
    assert!(!pupil.has("#cancel") && !pupil.has("#open-share"));
    pupil.click("#start-helping");
    pupil.until_text("#public-job", "Our class draws a fractal");
    pupil.until_connected();
    pupil.fill("#node-name", "Theo");
    pupil.click("#save-name");
    pupil.until_text("#name-state", "Saved");
    let _ = pupil.script("history.back()", &json!([]));
    pupil.until_text("#job-by", "Class 8b");
    assert!(!pupil.has("#help"), "it helps already");

    let teacher = owner_of(&cluster, &job);
    teacher.press("Big screen");
    teacher.until_has("#qr path[d^=M]");
    assert_eq!(teacher.path(), format!("/jobs/{job}/screen"));
    teacher.until_text("#screen-address", &format!("{address}/?job="));
    teacher.until_text("#screen-count", "of 8 tasks done");
    // Each task needs two volunteers. So neither had a result when the view was opened.
    cluster.volunteer("ann", &["--name", "Mira"]);
    teacher.until("both names are new", |teacher| {
        let names = teacher.text("#screen-names")?;
        (names.contains("Mira, new") && names.contains("Theo, new")).then_some(())
    });
    for browser in [&pupil, &teacher] {
        browser.until("the picture is whole", is_drawn);
    }
    assert_address_fits_a_small_projector(&teacher);
    teacher.assert_state_is_in_order("job-screen-en");
    teacher.press("Back to the job");
    let result = teacher.result_as(&job, "png");
    assert!(result == cluster.result(&job), "the same as without a page");
    pupil.opens_until_text("#helpers", "Theo");
    pupil.until_text("#signatures", "8 of 8 tasks");
    pupil.until_count(".tile", 0);
    pupil.until_text("#own-parts", "Your latest parts");
    assert!(pupil.count(".tile-mine") > 0);
    pupil.assert_is_in_order_in_both_languages("job-public-picture");

    let program = ["--program", "mandelbrot"];
    let rows = ["--range", "0..64", "--chunk", "8"];
    let job = cluster.submit(&[&program[..], &size, &rows, &PUBLIC].concat());
    teacher.open(&format!("{}/jobs/{job}", cluster.url()));
    teacher.until("a picture in rows is whole", is_drawn);

    let failing = ["--arg", "place=whole", "--limit", "fuel=1000"];
    let job = cluster.submit(&[&picture[..], &failing].concat());
    teacher.open(&format!("{}/jobs/{job}", cluster.url()));
    teacher.until_count(".tile-failed", 8);
    pupil.close();
    cluster.until_connected(1);
    cluster.volunteer("eve", &LIES_ON_HALF);
    let program = ["--program", "fractal", "--arg", "iterations=100"];
    let tiles = ["--arg", "tiles=5", "--range", "0..25", "--chunk", "1"];
    let place = ["--arg", "place=whole"];
    let job = cluster.submit(&[&program[..], &size, &tiles, &place, &PUBLIC].concat());
    teacher.open(&format!("{}/jobs/{job}", cluster.url()));
    shows_growing_picture(&teacher);
}

fn assert_address_fits_a_small_projector(teacher: &Browser) {
    teacher.set_size(1024, 600);
    teacher.until("the QR code and the address are in view", |teacher| {
        let script = "const box = id => document.getElementById(id).getBoundingClientRect();
            return innerHeight === 600 && box('qr').top >= 0 && box('screen-address').bottom <= 600";
        (teacher.script(script, &json!([])) == true).then_some(())
    });
}

/// Checks the page and the big screen of a picture of which only some parts are verified.
fn shows_growing_picture(teacher: &Browser) {
    teacher.until("verified parts are drawn while others run", |teacher| {
        let (drawn, all) = teacher.drawn_pixels();
        let is_partial = drawn > 0 && drawn < all && teacher.has("#signatures");
        (is_partial && teacher.has(".tile-running")).then_some(())
    });
    assert!(
        teacher.has("#job-state .is-doing")
            || teacher
                .text("#job-state")
                .is_some_and(|state| state.contains("Waiting")),
        "it runs, or waits for a third volunteer"
    );
    teacher.assert_is_in_order_in_both_languages("job-running-picture");
    teacher.press("中文");
    teacher.click("a[href$='/screen']");
    teacher.until("the big screen is in Chinese", |teacher| {
        (teacher.has("#screen-count") && teacher.language() == "zh-CN").then_some(())
    });
    teacher.assert_state_is_in_order("job-screen-zh-CN");
}

#[test]
fn a_visitor_with_the_link_sees_the_result_until_it_is_taken_back() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file_of_few_words(20_000);
    let job = cluster.count_words("lines:16KiB", &["--title", "Words"]);
    let owner = owner_of(&cluster, &job);
    let result = owner.result_of(&job);
    owner.click("#open-share");
    owner.until_text("#audience [data-who=everybody]", "no public page");
    assert!(!owner.has("#audience [data-who=link]"));
    owner.fill("#link-days", "7");
    owner.click("#share");
    owner.until_text("#audience [data-who=link]", "Until ");
    let link = owner.until("there is a link", |owner| {
        let value = "return document.querySelector('#job-link')?.value ?? null";
        let link = owner.script(value, &json!([]));
        link.as_str().map(str::to_owned)
    });
    let page = format!("{}/jobs/{job}#mhl_", cluster.url());
    assert!(link.starts_with(&page), "{link}");
    for (language, name) in [("中文", "job-shared-zh-CN"), ("English", "job-shared-en")] {
        owner.click("#close-share");
        owner.press(language);
        owner.click("#open-share");
        owner.until_has("#audience [data-who=link]");
        owner.assert_state_is_in_order(name);
    }

    let colleague = Browser::start_at(&link);
    assert!(colleague.result_of(&job) == result, "the same result");
    for css in [
        "#cancel",
        "#duplicate",
        "#open-share",
        "#all-tasks",
        "#delete-job",
        "#reuse",
    ] {
        assert!(!colleague.has(css), "{css} is the submitter's");
    }
    assert!(!colleague.has("a[href$='/screen']"), "nothing to watch");
    colleague.open(&link.replace('#', "/screen#"));
    colleague.until_text("#screen-count", "tasks done");
    colleague.press("Back to the job");
    colleague.until_has("#job-state");
    // The link stays in the address, so the page can be loaded again.
    colleague.until("the address has the link", |colleague| {
        let hash = colleague.string("return location.hash");
        (!hash.is_empty() && link.ends_with(&hash)).then_some(())
    });
    colleague.reload();
    assert!(colleague.result_of(&job) == result, "after a reload");

    owner.click("#unshare");
    owner.click("#unshare-yes");
    owner.until_has("#share");
    colleague.expect_on_console("Failed to load resource");
    colleague.reload();
    colleague.until_text("#not-yours", "This link doesn’t work");
    colleague.assert_state_is_in_order("job-link-taken-back");
    assert!(!colleague.has("#result-ready"));
}

#[test]
fn everybody_sees_the_progress_and_once_the_submitter_wants_it_the_result() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file_of_few_words(20_000);
    let job = cluster.count_words("lines:16KiB", &PUBLIC);
    let result = cluster.result(&job);
    let (deed, url) = tamper_with(&cluster, "/progress");
    let is = |now| *deed.lock().expect("nobody panics with it") = now;
    // The upload was over before anybody could look. The progress is up to a second old.
    let complete = r#""state":"complete""#;
    let progress = cluster.until("the progress shows the job's end", |cluster| {
        let (_, progress) = cluster.get(&format!("/api/v1/jobs/{job}/progress"))?;
        let progress = String::from_utf8(progress).expect("JSON is UTF-8");
        progress.contains(complete).then_some(progress)
    });
    let earlier = progress.replace(complete, r#""state":"uploading""#);
    is(Deed::Instead(earlier.into_bytes().leak()));
    let visitor = Browser::start_at(&format!("{url}/jobs/{job}"));
    visitor.until_text("#job-state", "Uploading");
    visitor.assert_state_is_in_order("job-uploading");

    is(Deed::Honest);
    visitor.until_text("#job-state", "Done");
    visitor.until_text("h1", "Our class draws a fractal");
    visitor.until_text("#helpers", "2 volunteers helped");
    visitor.until_text("#job-time", "Took ");
    assert!(visitor.has(".task-grid") && !visitor.has("#result-ready"));
    assert!(!visitor.has("[role=alert]"), "nothing went wrong");
    visitor.assert_is_in_order_in_both_languages("job-public-progress");

    let owner = owner_of(&cluster, &job);
    owner.until_has("#result-ready");
    owner.click("#open-share");
    owner.until_text("#audience [data-who=everybody]", "purpose and progress.");
    owner.opens_all_details();
    owner.fill("#face-title", "");
    owner.until_has("#publish-face:disabled");
    owner.fill("#face-title", "Words of a novel");
    owner.click("#shown-result");
    owner.click("#publish-face");
    owner.until_text("#audience [data-who=everybody]", "progress, result");
    owner.until_text("h1", "Words of a novel");
    // Nothing more is asked about a job that has ended.
    visitor.reload();
    visitor.until_text("h1", "Words of a novel");
    assert!(visitor.result_of(&job) == result, "the same result");
}
