//! Parts that all pages share: addresses, titles, focus, menu, language, theme.

use super::volunteers::expects_restart;
use serde_json::json;
use tests::browser::{Browser, Key};
use tests::cluster::Cluster;

/// The element that has the focus.
fn focused(browser: &Browser) -> String {
    browser.string("return document.activeElement.localName")
}

/// Waits for the title of a page. Title, focus and language follow a moment after what is drawn.
fn until_title(browser: &Browser, title: &str) {
    browser.until(&format!("the title is {title}"), |browser| {
        (browser.title() == format!("{title} · Manyhands 众手")).then_some(())
    });
}

/// The background colour of the page.
fn back(browser: &Browser) -> String {
    browser.string("return getComputedStyle(document.documentElement).backgroundColor")
}

/// Whether the menu or another part lies open over the page.
fn is_open(browser: &Browser, css: &str) -> bool {
    browser.has(&format!("{css}:popover-open"))
}

#[test]
fn going_from_page_to_page_changes_address_title_and_focus_without_loading_again() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&cluster.url());
    until_title(&browser, "Volunteer");
    assert_eq!(focused(&browser), "body");
    let _ = browser.script("window.isTheSame = true", &json!([]));
    for (link, path, title) in [
        ("Post a job", "/jobs/new", "Post a job"),
        ("Jobs", "/jobs", "Jobs"),
        ("Projects", "/projects", "Projects"),
        ("My page", "/me", "My page"),
        ("Volunteer", "/", "Volunteer"),
    ] {
        browser.press(link);
        until_title(&browser, title);
        assert_eq!(browser.path(), path);
        browser.until("the heading has the focus", |browser| {
            (focused(browser) == "h1").then_some(())
        });
        assert_eq!(
            browser.text("nav [aria-current=page]").as_deref(),
            Some(link)
        );
    }
    browser.press("Server status");
    browser.until("the footer leads there, too", |browser| {
        (browser.path() == "/status").then_some(())
    });
    assert_eq!(
        browser.script("return window.isTheSame", &json!([])),
        json!(true)
    );
}

#[test]
fn the_first_tab_leads_past_the_header() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&cluster.url());
    browser.key(Key::Tab);
    browser.key(Key::Enter);
    browser.until("the main part has the focus", |browser| {
        (focused(browser) == "main").then_some(())
    });
    assert_eq!(browser.path(), "/");
}

#[test]
fn on_a_phone_the_pages_are_in_a_menu_that_closes_when_one_is_chosen() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    browser.set_width(375);
    browser.open(&cluster.url());
    browser.click(".menu-button");
    assert!(is_open(&browser, "#menu"));
    browser.press("Jobs");
    browser.until("the page is there", |browser| {
        (browser.path() == "/jobs" && focused(browser) == "h1").then_some(())
    });
    assert!(!is_open(&browser, "#menu"));
}

#[test]
fn a_chosen_language_is_shown_at_once_and_kept() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&cluster.url());
    assert_eq!(browser.language(), "en");
    browser.press("中文");
    browser.until_text("h1", "有些计算");
    browser.until("language and title follow", |browser| {
        (browser.language() == "zh-CN" && browser.title().starts_with("志愿计算")).then_some(())
    });
    browser.reload();
    browser.until_text("h1", "有些计算");
    browser.press("English");
    browser.until_text("h1", "Some jobs are too big");
}

#[test]
fn a_language_that_cannot_be_loaded_says_so_and_is_not_kept() {
    let mut cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&cluster.url());
    expects_restart(&browser);
    cluster.kill_server();

    browser.press("中文");
    browser.until_text("#language-not-loaded:popover-open", "无法从服务器加载");
    browser.assert_state_is_in_order("language-not-loaded");

    cluster.start_server();
    browser.reload();
    browser.until_text("h1", "Some jobs are too big");
}

#[test]
fn a_chosen_theme_wins_over_the_system_and_is_kept() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&cluster.url());
    let light = back(&browser);
    browser.set_dark(true);
    let dark = back(&browser);
    assert_ne!(light, dark);
    browser.choose("header select", "Light");
    assert_eq!(back(&browser), light);
    browser.reload();
    assert_eq!(back(&browser), light);
    browser.choose("header select", "System");
    assert_eq!(back(&browser), dark);
    browser.set_dark(false);
    browser.choose("header select", "Dark");
    assert_eq!(back(&browser), dark);
}

#[test]
fn the_status_page_says_when_the_server_is_gone_and_when_it_is_back() {
    let mut cluster = Cluster::start(&[]);
    let _ = cluster.submit(&["--program", "primes", "--range", "0..1000"]);
    let browser = Browser::start();
    expects_restart(&browser);
    browser.open(&format!("{}/status", cluster.url()));
    browser.until_text(".facts", "Volunteers");
    browser.until_has("#waiting");
    browser.assert_state_is_in_order("status-with-job");
    cluster.kill_server();
    browser.until_text("[role=alert]", "not responding");
    assert!(browser.has(".facts"), "what was known stays");
    cluster.start_server();
    browser.until_gone("[role=alert]");
}
