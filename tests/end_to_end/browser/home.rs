//! The home page: the picture that people compute together, and the buttons that stop computing on
//! every page.

use serde_json::json;
use shared::api::Page;
use shared::api::public::PublicJob;
use tests::browser::Browser;
use tests::cluster::{Cluster, get};

/// Number of tasks of the picture.
const PARTS: u32 = 8;

/// Posts a job that draws a picture, and shows its progress to everybody.
pub(super) fn public_picture(cluster: &Cluster) -> String {
    cluster.submit(&[
        "--program",
        "mandelbrot",
        "--range",
        "0..64",
        "--chunk",
        "8",
        "--arg",
        "width=96",
        "--arg",
        "height=64",
        "--title",
        "Our class draws a fractal",
        "--by",
        "Class 8b",
        "--show",
        "progress",
    ])
}

/// Number of pixels of the shown picture that are not its ground. `None` while no picture is shown.
fn drawn_pixels(browser: &Browser) -> Option<u64> {
    let script = "const image = document.querySelector('#public-job .picture > img');
        if (!image || !image.complete || !image.naturalWidth) return null;
        const canvas = document.createElement('canvas');
        [canvas.width, canvas.height] = [image.naturalWidth, image.naturalHeight];
        const context = canvas.getContext('2d');
        context.drawImage(image, 0, 0);
        const rgba = context.getImageData(0, 0, canvas.width, canvas.height).data;
        let drawn = 0;
        for (let at = 0; at < rgba.length; at += 4) {
            // A JPEG changes colours a little.
            const far = [6, 26, 36].map((ground, part) => Math.abs(rgba[at + part] - ground));
            if (Math.max(...far) > 12) drawn += 1;
        }
        return drawn";
    browser.script(script, &json!([])).as_u64()
}

/// The public jobs, as the pages get them.
fn public_jobs(cluster: &Cluster) -> Vec<PublicJob> {
    let (code, body) = get(cluster.address(), "/api/v1/jobs/public").expect("an answer");
    assert_eq!(code, 200);
    let page: Page<PublicJob> = serde_json::from_slice(&body).expect("a page of jobs");
    page.items
}

#[test]
fn a_public_picture_grows_before_start_without_a_worker() {
    let mut cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&cluster.url());
    browser.until_text("#no-public-job", "No public job is running right now");
    let job = public_picture(&cluster);
    browser.until("the picture is empty", |browser| {
        (drawn_pixels(browser) == Some(0)).then_some(())
    });
    browser.until_text("#public-job", "Our class draws a fractal");
    browser.until_text("#public-job", "Class 8b");
    browser.until_text("#public-job", "0 of 8 parts done");

    cluster.add_volunteers(&["ann", "bob"]);
    browser.until("all parts are drawn", |browser| {
        let done = browser.has(&format!("#public-job[data-done='{PARTS}']"));
        (done && drawn_pixels(browser)? > 96 * 64 / 2).then_some(())
    });
    assert_eq!(browser.workers(), Vec::<String>::new());
    browser.until_text("#public-job", "Ended");
    // What people have finished last is there for others too, with numbers of the day.
    browser.open(&cluster.url());
    browser.until("the finished picture is shown", drawn_pixels);
    browser.until_text("#public-job #no-public-job", "Press Start to help");
    browser.until_text("#server-numbers", "job finished in the last 24 hours");
    browser.assert_is_in_order_in_both_languages("home-finished");
    let checked = format!("#public-job figcaption a[href='/jobs/{job}']");
    assert!(browser.has(&checked), "its own page verifies it");
}

/// The content of a tag in the head of a page, as chats read it.
fn preview(page: &str, name: &str) -> Option<String> {
    let (_, rest) = page.split_once(&format!("property=\"{name}\" content=\""))?;
    Some(rest.split_once('"')?.0.to_owned())
}

#[test]
fn a_link_in_a_chat_shows_what_a_public_job_is_for_and_nothing_of_others() {
    let mut cluster = Cluster::start(&[]);
    let primes = ["--program", "primes", "--range", "0..100", "--chunk", "100"];
    let private = cluster.submit(&[&primes[..], &["--title", "Secret primes"]].concat());
    let id = public_picture(&cluster);
    cluster.add_volunteers(&["ann", "bob"]);
    let number = cluster.until("the picture has begun", |cluster| {
        let jobs = public_jobs(cluster);
        let job = jobs.first().filter(|job| job.tasks.stored > 0)?;
        job.number
    });
    let page = |path: &str| {
        let (code, page) = cluster.get(path).expect("an answer");
        assert_eq!(code, 200, "{path}");
        String::from_utf8(page).expect("pages are UTF-8")
    };
    for path in [format!("/jobs/{id}"), format!("/?job={number}")] {
        // A busy server leaves out what it does not find within half a second.
        let page = cluster.until("the page tells of the job", |_| {
            let found = page(&path);
            let title = preview(&found, "og:title")?;
            (title == "Our class draws a fractal").then_some(found)
        });
        let tag = |name| preview(&page, name).expect("the page has this tag");
        assert_eq!(tag("og:description"), "Class 8b");
        let picture = format!("{}/api/v1/jobs/{id}/picture", cluster.url());
        assert_eq!(tag("og:image"), picture);
    }
    let unknown = page(&format!("/jobs/{}", "11".repeat(32)));
    assert_eq!(page(&format!("/jobs/{private}")), unknown);
    let picture = preview(&unknown, "og:image").expect("the site has a picture");
    let path = picture.strip_prefix(&cluster.url()).expect("it is here");
    let (code, picture) = cluster.get(path).expect("an answer");
    assert!(code == 200 && picture.starts_with(&[0xff, 0xd8]), "{path}");
}

#[test]
fn a_link_with_its_number_chooses_the_job_that_is_shown() {
    let cluster = Cluster::start(&[]);
    let primes = ["--program", "primes", "--range", "0..1000", "--chunk", "10"];
    let listing = ["--title", "Count primes", "--show", "progress"];
    let _ = cluster.submit(&[&primes[..], &listing].concat());
    let _ = public_picture(&cluster);
    let number = cluster.until("both are public and on the ledger", |cluster| {
        let jobs = public_jobs(cluster);
        let primes = jobs.iter().find(|job| job.title == "Count primes")?;
        primes.number.filter(|_| jobs.len() == 2)
    });
    let browser = Browser::start_at(&format!("{}/?job={number}", cluster.url()));
    browser.until_text("#public-job", "Count primes");
    assert!(browser.has("#public-job canvas.task-grid"), "as squares");
    browser.open(&cluster.url());
    browser.until_text("#public-job", "Our class draws a fractal");
    // The other one has a card.
    browser.until_text(".cards", "Count primes");
    // Nobody shows a job with this number.
    browser.open(&format!("{}/?job=999999", cluster.url()));
    browser.until_text("#public-job", "Our class draws a fractal");
}

#[test]
fn every_page_can_pause_and_stop_computing() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_volunteering(&cluster.url());
    for page in ["Post a job", "Jobs", "Data", "Ledger", "Server status"] {
        browser.press(page);
        browser.until("the page is another", |browser| {
            (browser.path() != "/").then_some(())
        });
        browser.click(".pill");
        browser.click("#pill-pause");
        browser.until_text("#pill-word", "Paused");
        browser.click(".pill");
        browser.click("#pill-start");
        browser.until_text("#pill-word", "Waiting");
        browser.click(".pill");
        browser.click("#pill-stop");
        browser.until_text("#pill-word", "Not computing");
        cluster.until_connected(0);
        // The pill leads back to Start.
        browser.click(".pill");
        browser.click("#start");
        browser.until_connected();
    }
}

#[test]
fn a_volunteer_has_a_name_only_if_it_wants_one() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_volunteering(&cluster.url());
    let key = browser.node_key();
    let name = || cluster.node_of_key(key).expect("the node is known").name;
    browser.until_text("#own-name", "anonymously");
    assert_eq!(name(), None);

    browser.fill("#node-name", "Ana-Maria");
    browser.click("#save-name");
    browser.until_text("#name-state", "Saved");
    browser.until_text("#own-name", "Ana-Maria");
    assert_eq!(name().as_deref(), Some("Ana-Maria"));

    browser.fill("#node-name", "<b>");
    browser.click("#save-name");
    browser.until_text("#name-state", "letters, digits");
    assert_eq!(name().as_deref(), Some("Ana-Maria"));

    browser.reload();
    browser.click("#start");
    browser.click("#change-name");
    browser.until("the field has the name", |browser| {
        (browser.value("#node-name") == "Ana-Maria").then_some(())
    });
    browser.fill("#node-name", "");
    browser.click("#save-name");
    browser.until_text("#own-name", "anonymously");
    assert_eq!(name(), None);
}

#[test]
fn a_volunteer_sees_for_whom_it_computes_and_which_parts_are_its_own() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let _ = public_picture(&cluster);
    let browser = Browser::start_at(&cluster.url());
    browser.until_text("#public-job", "Our class draws a fractal");
    browser.click("#start");
    browser.until("own parts are marked", |browser| {
        (browser.count("#public-job .tile-mine") > 0).then_some(())
    });
    browser.until_text("#own-parts", "Your latest parts");
    browser.until_text("#helped-list", "Our class draws a fractal");
    browser.until_has(".today .timeline");
    browser.assert_is_in_order_in_both_languages("home-computing");
    browser.press("My page");
    browser.until_text("#receipt-list", "Our class draws a fractal");
}
