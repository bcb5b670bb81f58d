//! The card of a project on another site. The site is `examples/own-site` at `localhost`, and the
//! server is at `127.0.0.1`. `--engines all` adds Firefox.

use serde_json::json;
use shared::api::embedding::card_line;
use shared::ids::NodeKey;
use std::cell::Cell;
use tests::browser::{Browser, Engine, Key, Settings};
use tests::cluster::Cluster;
use tests::command_line::words;
use tests::relay::Relay;
use tests::site;

const PAGE: &str = include_str!("../../../examples/own-site/index.html");
/// The server that the example names.
const DEMO: &str = "http://127.0.0.1:8080";
const TITLE: &str = "Draw a fractal";
const RUNNING: &str = "html[data-running]";

/// Everything that a frame has stored.
const STORED: &str = "const done = arguments[0];
    Promise.all([indexedDB.databases(), caches.keys()]).then(([databases, cached]) => done([
        ...Object.keys(localStorage), ...Object.keys(sessionStorage), ...document.cookie,
        ...databases.map(database => database.name), ...cached,
    ]))";
/// Ends after more animation frames than the card needs to check a press of Start.
const AFTER_TEN_FRAMES: &str = "const done = arguments[0];
    const wait = left => left ? requestAnimationFrame(() => wait(left - 1)) : done();
    wait(10)";

/// A project, and a site that may show it.
struct World {
    cluster: Cluster,
    /// The site reaches the server through this, which counts the bytes.
    relay: Relay,
    page: String,
    site: String,
    /// Of the next picture.
    width: Cell<u32>,
}

impl World {
    fn new() -> Self {
        let cluster = Cluster::start(&[]);
        let relay = Relay::before(cluster.address());
        let page = PAGE.replace(DEMO, &relay.url());
        let site = site::serve(&page);

        let purpose = format!("<b>Why</b> {}", "we draw ".repeat(73));
        let create = [
            "project",
            "create",
            "fractal",
            "--title",
            TITLE,
            "--purpose",
            &purpose,
        ];
        let _ = cluster.run(&create).ended(0);
        let allow = ["project", "allow", "fractal", &site];
        let _ = cluster.run_as_admin(&allow).ended(0);
        Self {
            cluster,
            relay,
            page,
            site,
            width: Cell::new(384),
        }
    }

    /// Posts a picture of four parts. A project counts equal pictures once, so each is wider.
    fn post(&self) -> String {
        let width = self.width.replace(self.width.get() + 1);
        self.cluster.submit(&words(&format!(
            "--project fractal --show result --fresh --program mandelbrot --range 0..216 \
             --chunk 54 --arg width={width} --arg height=216"
        )))
    }

    /// A browser whose commands go to the card.
    fn visitor(&self, settings: Settings) -> Browser {
        let browser = Browser::with(settings);
        browser.expect_requests_to(&self.relay.url());
        opens_card(&browser, &self.site);
        browser
    }

    /// Another allowed site, whose page has this added.
    fn site_with(&self, html: &str) -> String {
        let site = site::serve(&format!("{}{html}", self.page));
        let allow = ["project", "allow", "fractal", &site];
        let _ = self.cluster.run_as_admin(&allow).ended(0);
        site
    }
}

/// What WebKit tells a frame about being seen has not been examined.
fn engines() -> impl Iterator<Item = Engine> {
    let wanted = Engine::wanted().into_iter();
    wanted.filter(|engine| *engine != Engine::WebKit)
}

fn lightest(engine: Engine) -> Settings {
    Settings {
        engine: engine.lightest(),
        ..Settings::default()
    }
}

fn opens_card(browser: &Browser, site: &str) {
    browser.go(site);
    browser.enter_frame();
    browser.until_text("h1", TITLE);
}

/// Runs a script in the page around the card, in which `frame` is the card's element.
fn host_runs(browser: &Browser, script: &str) {
    browser.leave_frame();
    let script = format!("const frame = document.querySelector('iframe'); {script}");
    let _ = browser.act(&script, &json!([]));
    browser.enter_frame();
}

/// Presses Start again if the card has not learned yet that it is in view.
fn starts_with(browser: &Browser, press: impl Fn()) {
    browser.until("the card starts", |browser| {
        press();
        let _ = browser.script_async(AFTER_TEN_FRAMES, &json!([]));
        browser.has(RUNNING).then_some(())
    });
    browser.until_connected();
}

fn starts(browser: &Browser) {
    starts_with(browser, || browser.click(".start"));
}

fn assert_has_not_started(browser: &Browser) {
    let _ = browser.script_async(AFTER_TEN_FRAMES, &json!([]));
    assert!(!browser.has(RUNNING) && !browser.has("#node-status"));
}

#[test]
fn a_click_in_a_card_on_an_allowed_site_leads_to_verified_parts_and_credit() {
    assert!(PAGE.contains(&card_line(DEMO, "fractal", TITLE)));
    for engine in engines() {
        let mut world = World::new();
        world.cluster.add_volunteers(&["ann", "bob"]);
        let _ = world.cluster.voted_result(&world.post());
        world.cluster.kill_volunteer("bob");
        world.cluster.until_connected(1);
        world.cluster.text_file(1_000);
        let strangers_job = world.cluster.count_words("lines:2KiB", &[]);
        let job = world.post();

        let browser = world.visitor(lightest(engine));
        browser.until_text(".done", "4 of 8");
        browser.until_text(".purpose", "<b>Why</b>");
        browser.until_text(".server", world.relay.url().trim_start_matches("http://"));
        browser.until("the picture is there", |browser| {
            let script = "const picture = document.querySelector('img');
                return picture.complete && picture.naturalWidth > 0";
            (browser.script(script, &json!([])) == json!(true)).then_some(())
        });
        assert_eq!(browser.script_async(STORED, &json!([])), json!([]));
        assert!(world.relay.bytes() <= 50_000, "{}", world.relay.bytes());

        starts(&browser);
        browser.until_text("#own-count", "4 verified");
        let _ = world.cluster.voted_result(&job);
        let key = browser.string("return JSON.parse(localStorage['manyhands.history']).node_key");
        let node = world.cluster.node_of_key(key.parse::<NodeKey>().unwrap());
        assert!(node.unwrap().record.credit > 0);
        assert_eq!(world.cluster.decided(&strangers_job), 0);

        browser.click(".stop");
        world.cluster.until_connected(1);
        browser.leave_frame();
        browser.until_text("output", "2");
    }
}

#[test]
fn a_third_origin_gets_nothing_and_no_site_can_frame_another_page() {
    const READS: &str = "const [address, done] = arguments, picture = new Image();
        picture.src = address;
        Promise.allSettled([fetch(address), picture.decode()])
            .then(all => done(all.map(one => one.status === 'fulfilled')))";
    let world = World::new();
    let (url, third) = (world.relay.url(), site::serve(&world.page));
    let picture = format!("{url}/api/v1/jobs/{}/picture", world.post());

    for engine in engines() {
        let browser = world.visitor(lightest(engine));
        for part in ["frame-ancestors", "CORS policy", "Failed to"] {
            browser.expect_on_console(part);
        }
        let is_refused = |path: &str| {
            let load =
                "const [address, done] = arguments, frame = document.querySelector('iframe');
                frame.onload = () => done();
                frame.src = address";
            browser.leave_frame();
            let _ = browser.script_async(load, &json!([format!("{url}{path}")]));
            browser.enter_frame();
            !browser.has("#app, #card-node")
        };

        for (site, is_allowed) in [(&world.site, true), (&third, false)] {
            browser.go(site);
            let read = browser.script_async(READS, &json!([picture]));
            assert_eq!(read, json!([is_allowed, is_allowed]), "{site}");
            assert_eq!(is_refused("/embed/fractal?again"), !is_allowed, "{site}");
            assert!(is_refused("/projects/fractal"), "{site}");
        }
    }
}

#[test]
fn no_script_address_or_earlier_consent_starts_a_card() {
    let world = World::new();
    for engine in engines() {
        let browser = world.visitor(lightest(engine));
        starts(&browser);
        world.cluster.until_connected(1);
        browser.go("about:blank");
        world.cluster.until_connected(0);

        // The browser may have kept the page, with the card as it was.
        browser.back();
        browser.until_has("iframe");
        browser.enter_frame();
        browser.until_has("html[data-card]:not([data-running])");

        opens_card(&browser, &format!("{}/?again", world.site));
        host_runs(
            &browser,
            "for (const message of ['start', {type: 'start'}]) frame.contentWindow.postMessage(message, '*');
            frame.src += '#start';
            frame.click()",
        );
        let _ = browser.script_async(AFTER_TEN_FRAMES, &json!([]));
        let _ = browser.act("document.querySelector('.start').click()", &json!([]));
        assert_has_not_started(&browser);
        world.cluster.until_connected(0);
    }
}

#[test]
fn start_is_refused_unless_the_card_is_in_sight() {
    let world = World::new();
    let disguises = [
        ("iframe { height: 200px }", false),
        (
            "iframe { position: fixed; left: -700px; width: 800px } ",
            false,
        ),
        ("iframe { opacity: .1 }", true),
        (
            "body::after { content: ''; position: fixed; inset: 0; background: red; pointer-events: none }",
            true,
        ),
    ];
    for engine in engines() {
        let browser = world.visitor(lightest(engine));
        for (style, needs_chromium) in disguises {
            if needs_chromium && engine == Engine::Firefox {
                continue;
            }
            opens_card(
                &browser,
                &world.site_with(&format!("<style>{style}</style>")),
            );
            browser.types(".start", " ");
            browser.until_text(".message", "only while this card is in view");
            assert_has_not_started(&browser);
        }
    }
}

#[test]
fn computing_goes_on_after_scrolling_and_stops_if_the_host_hides_or_shrinks_the_card() {
    let world = World::new();
    for engine in engines() {
        let browser = world.visitor(lightest(engine));
        starts(&browser);
        host_runs(
            &browser,
            "document.body.style.height = '5000px'; scrollTo({top: 3000, behavior: 'smooth'})",
        );
        // Two updates of the progress take longer than the card needs to notice anything.
        let updates = || {
            let script = "return performance.getEntriesByType('resource')
                .filter(file => file.name.endsWith('/card')).length";
            browser.script(script, &json!([])).as_u64().unwrap()
        };
        let before = updates();
        browser.until("the card goes on", |_| {
            (updates() >= before + 2).then_some(())
        });
        world.cluster.until_connected(1);

        let mut styles = vec!["display: none", "visibility: hidden", "width: 100px"];
        styles.extend((engine != Engine::Firefox).then_some("opacity: 0"));
        host_runs(&browser, "scrollTo(0, 0)");
        for style in styles {
            host_runs(&browser, &format!("frame.style.cssText = '{style}'"));
            world.cluster.until_connected(0);

            host_runs(&browser, "frame.style.cssText = ''");
            browser.until_text(".message", "hid, covered or shrank");
            assert!(!browser.has(RUNNING), "{style}");
            starts(&browser);
            // The server's count lags, and would pass for the next stop.
            world.cluster.until_connected(1);
        }
    }
}

#[test]
fn the_keyboard_starts_and_stops_a_card() {
    let world = World::new();
    for engine in engines() {
        let browser = world.visitor(lightest(engine));
        browser.tabs_to(".start");
        starts_with(&browser, || browser.key(Key::Enter));
        world.cluster.until_connected(1);

        browser.tabs_to(".stop");
        browser.key(Key::Space);
        world.cluster.until_connected(0);
        browser.tabs_to(".server a");
    }
}

#[test]
fn with_blocked_storage_the_card_and_the_home_page_compute_with_a_temporary_key() {
    let mut world = World::new();
    world.cluster.add_volunteers(&["ann"]);
    for engine in engines() {
        let browser = world.visitor(Settings {
            engine,
            blocks_storage: true,
            ..Settings::default()
        });
        let job = world.post();
        starts(&browser);
        browser.until_text("#temporary-key", "temporary key");
        browser.until_text("#own-count", "4 verified");
        let _ = world.cluster.voted_result(&job);

        browser.volunteers(&world.cluster.url());
        browser.press("Your volunteer key");
        browser.until_text("main", "can’t store the key");
    }
}

#[test]
fn a_card_fits_its_frame_in_each_language_and_theme() {
    let world = World::new();
    let browser = world.visitor(Settings {
        languages: "zh-CN",
        ..Settings::default()
    });
    for (query, start, width) in [
        ("?theme=dark", "开始计算", 300),
        ("?lang=en", "Start computing", 300),
        ("?lang=en&theme=dark", "Start computing", 800),
    ] {
        let change = format!(
            "<script>const frame = document.querySelector('iframe');
            frame.src += '{query}'; frame.width = {width}</script>"
        );
        opens_card(&browser, &world.site_with(&change));
        browser.until_text(".start", start);
        let is_dark = browser.has("html[data-theme=dark]");
        assert_eq!(is_dark, query.contains("dark"));

        let assert_fits = || {
            let script = "const card = document.querySelector('main');
                return [card.scrollWidth - card.clientWidth, card.scrollHeight - card.clientHeight]";
            assert_eq!(browser.script(script, &json!([])), json!([0, 0]), "{query}");
            browser.assert_axe_is_content();
        };
        assert_fits();
        starts(&browser);
        assert_fits();
        assert_eq!(
            browser.language() == "en",
            browser.until_any_text("#own-count").contains("Your parts")
        );
    }
}

#[test]
fn the_admin_allows_a_site_and_the_projects_page_gives_the_line_and_a_preview() {
    let world = World::new();
    let url = world.cluster.url();
    let browser = Browser::start_at(&format!("{url}/admin"));
    let token = world.cluster.coordinator.directory().join("admin.token");
    browser.upload("#token-file", &token);
    browser.click("#admin-projects");
    browser.click("#projects .remove-origin");
    browser.click("#admin-yes");
    browser.until_gone("#projects .remove-origin");
    browser.click("#projects .allow-origin");
    browser.fill("#admin-field-0", "https://Owls.example.org/");
    browser.click("#admin-yes");
    browser.until_text("#projects .origin", "https://owls.example.org");
    browser.assert_is_in_order_in_both_languages("admin-origins");

    browser.open(&format!("{url}/help#privacy"));
    browser.until("the card's link leads to the text on privacy", |browser| {
        let top =
            "return document.querySelector('#privacy').getBoundingClientRect().top < innerHeight";
        (browser.script(top, &json!([])) == json!(true)).then_some(())
    });

    browser.open(&format!("{url}/projects/fractal"));
    browser.press("Show this project on your own site");
    browser.until_text("#card-line", &card_line(&url, "fractal", TITLE));
    browser.until_text("#allowed-origins", "https://owls.example.org");
    browser.assert_is_in_order_in_both_languages("project-embedding");

    // The preview shares this page's storage, but not its choice of a project.
    browser.click("#start");
    browser.until_connected();
    browser.click("#help-others");
    host_runs(&browser, "frame.scrollIntoView()");
    browser.until_text("h1", TITLE);
    starts(&browser);
    world.cluster.until_connected(1);
    let saved = browser.string("return localStorage['manyhands.project']");
    assert!(saved.contains("\"helps_others\":true"), "{saved}");
    browser.leave_frame();
    browser.until_text("main", "Another tab is computing");
}
