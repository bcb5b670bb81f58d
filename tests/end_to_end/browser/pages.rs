//! Every page, in both languages and both themes, on wide and narrow screens: legible, operable,
//! within the window.

use serde_json::json;
use tests::browser::{Browser, Settings};
use tests::cluster::Cluster;
use tests::command_line::CommandLine;
use tests::downloads::{NAMES, TARBALL, WHEEL, write_example};

/// An id that no job has.
const NO_JOB: &str = "5b1e2f3a4c5d6e7f8091a2b3c4d5e6f708192a3b4c5d6e7f8091a2b3c4d5e6f7";

/// Pages: the name of the screenshot and the address.
fn pages() -> [(&'static str, String); 14] {
    [
        ("home", "/".to_owned()),
        ("submit", "/jobs/new".to_owned()),
        ("jobs", "/jobs".to_owned()),
        ("job", format!("/jobs/{NO_JOB}")),
        ("no-data", "/data".to_owned()),
        ("no-studies", "/studies".to_owned()),
        ("no-projects", "/projects".to_owned()),
        ("status", "/status".to_owned()),
        ("programs", "/programs".to_owned()),
        ("help", "/help".to_owned()),
        ("downloads", "/downloads".to_owned()),
        ("me-new", "/me".to_owned()),
        ("admin-sign-in", "/admin".to_owned()),
        ("not-found", "/nothing".to_owned()),
    ]
}

/// A coordinator that has all pages.
fn with_downloads() -> Cluster {
    let user = CommandLine::default();
    write_example(&user.home().join("dist"));
    Cluster::start_in(user, &["--downloads", "dist"])
}

/// Opens a page, and waits for what it shows of the downloads.
fn open(browser: &Browser, cluster: &Cluster, path: &str) {
    browser.open(&format!("{}{path}", cluster.url()));
    browser.until_has("footer a[href='/downloads']");
    if path == "/downloads" {
        browser.until_has("#pip-line");
    }
}

/// The browser of a test runs on Linux, which is not the first system in the list of checksums.
fn assert_downloads_fit_the_system(browser: &Browser, cluster: &Cluster) {
    let url = cluster.url();
    let list = cluster.user.read_text("dist/SHA256SUMS");
    let sum = list.lines().find_map(|line| line.strip_suffix(WHEEL));
    let sum = sum.expect("the wheel is listed").trim();
    let pip = format!("pip install \"{url}/downloads/{WHEEL}#sha256={sum}\"");
    assert_eq!(browser.text("#pip-line"), Some(pip));
    let npm = format!("npm install {url}/downloads/{TARBALL}");
    assert_eq!(browser.text("#npm-line"), Some(npm));
    assert!(browser.has(".tabs label:first-child #system-linux:checked"));
    browser.until_text("#volunteer-line", &format!("volunteer --url {url}"));
    browser.until_text("#download-trust", "trust this server’s operator");
    browser.until_text("#download-files", sum);
    let [windows_archive, _, windows_wheel, ..] = NAMES;
    browser.click("#system-windows");
    browser.until_text("#pip-line", windows_wheel);
    assert!(browser.has(&format!("#archive a[href='/downloads/{windows_archive}']")));
}

/// Looks at all pages in one language: in both colours, and also four times as large.
fn every_page_is_in_order(languages: &'static str) {
    let cluster = with_downloads();
    let browser = Browser::with(Settings {
        languages,
        ..Settings::default()
    });
    // The server refuses to answer about an unknown job without a key, and answers 404 for the page
    // "not found". The browser reports both.
    browser.expect_on_console("/nothing - Failed to load resource");
    browser.expect_on_console(NO_JOB);
    for (page, path) in pages() {
        open(&browser, &cluster, &path);
        browser.until(&format!("{path} is in {languages}"), |browser| {
            (browser.language() == languages).then_some(())
        });
        browser.assert_is_in_order(&format!("{page}-{languages}"));
        if languages != "en" {
            browser.assert_no_english();
        }
        // 1280 pixels at 400 % are 320.
        browser.set_width(320);
        browser.assert_no_horizontal_scroll();
        browser.set_width(1280);
    }
}

#[test]
fn every_page_is_in_order_in_english() {
    every_page_is_in_order("en");
}

#[test]
fn every_page_is_in_order_in_chinese() {
    every_page_is_in_order("zh-CN");
}

#[test]
fn a_guide_has_the_menu_and_the_chosen_theme_of_the_site() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    let header = "return [getComputedStyle(document.querySelector('.site-header')).backgroundColor, \
        ...[...document.querySelectorAll('#menu nav a')].map(a => a.href + a.textContent)].join()";
    browser.open(&format!("{}/help", cluster.url()));
    let choose = |theme: &str| {
        let store = "localStorage.setItem('manyhands.theme', arguments[0])";
        let _ = browser.script(store, &json!([theme]));
        browser.reload();
    };
    choose("dark");
    let of_site = browser.string(header);
    browser.open(&format!("{}/docs/jobs.md", cluster.url()));
    assert_eq!(browser.string(header), of_site);
    choose("");
    browser.assert_state_is_in_order("guide");
    browser.until_text(".sidebar [aria-current]", "Posting jobs");
    let stay_in_view = "scrollTo(0, document.body.scrollHeight);
        const [search, sidebar] = ['[role=search]', '.sidebar']
            .map(css => document.querySelector(css).getBoundingClientRect());
        return scrollY > innerHeight && search.top >= 0 && search.bottom <= sidebar.top
            && sidebar.bottom <= innerHeight + 1";
    assert_eq!(browser.script(stay_in_view, &json!([])), json!(true));
    for (name, path) in [
        ("manual", ""),
        ("manual-zh-CN", "README.zh-CN.md"),
        ("manual-search", "search?q=delete+a+job"),
        ("manual-search-zh-CN", "search.zh-CN?q=Landlock"),
    ] {
        browser.open(&format!("{}/docs/{path}", cluster.url()));
        browser.assert_state_is_in_order(name);
    }
    browser.set_width(375);
    browser.click(".menu-button");
    assert!(browser.has("#menu:popover-open"));
}

#[test]
fn what_opens_over_a_page_is_in_order_too() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_volunteering(&cluster.url());
    // The system of a test's browser asks for reduced motion.
    let moving = "return getComputedStyle(document.querySelector('.on .beat')).animationName";
    assert_eq!(browser.string(moving), "none");
    browser.opens_all_details();
    for language in ["zh-CN", "en"] {
        browser.click(&format!("button[lang={language}]"));
        browser.until("the language is the chosen one", |browser| {
            (browser.language() == language).then_some(())
        });
        browser.click(".pill");
        assert!(browser.has("#computing:popover-open"));
        browser.assert_state_is_in_order(&format!("computing-open-{language}"));
        browser.set_width(375);
        // It closes what was open before.
        browser.click(".menu-button");
        assert!(browser.has("#menu:popover-open") && !browser.has("#computing:popover-open"));
        browser.assert_state_is_in_order(&format!("menu-open-{language}"));
        let _ = browser.script("document.querySelector('#menu').hidePopover()", &json!([]));
    }
    browser.click(".pill");
    browser.assert_keyboard_reaches_every_control();
}

#[test]
fn the_keyboard_reaches_every_control_of_every_page() {
    let cluster = with_downloads();
    let browser = Browser::start();
    browser.expect_on_console("/nothing - Failed to load resource");
    browser.expect_on_console(NO_JOB);
    for (_, path) in pages() {
        open(&browser, &cluster, &path);
        // The page shows other controls until it has found that the job belongs to another key.
        if path.strip_prefix("/jobs/").is_some_and(|job| job != "new") {
            browser.until_has("#not-yours");
        }
        if path == "/jobs" {
            browser.until_has("#none-public");
        }
        if path == "/programs" {
            browser.until_text("#programs", "wordcount");
        }
        if path == "/downloads" {
            assert_downloads_fit_the_system(&browser, &cluster);
            // The walk begins at the top of a page on which nothing was clicked.
            open(&browser, &cluster, &path);
        }
        // Content that arrives during the walk can push the focused control out of the window.
        browser.until(&format!("{path} has its content"), |browser| {
            let text = browser.text("main")?;
            let placeholders = ["Loading ", "Looking for a job"];
            (!placeholders.iter().any(|words| text.contains(words))).then_some(())
        });
        for width in [375, 1280] {
            browser.set_width(width);
            browser.assert_keyboard_reaches_every_control();
        }
    }
}
