//! Private sums on the pages: an owner's browser, a contributor's, and others on the command line.

use crate::sums::{Party, create, sum, with_helper, with_silent_helper};
use serde_json::json;
use tests::between::{Asked, recording};
use tests::browser::Browser;

/// Opens the form for a study, and fills in its name and its first column.
pub(super) fn drafts(url: &str, name: &str, [column, min, max, decimals]: [&str; 4]) -> Browser {
    let browser = Browser::start_at(&format!("{url}/studies"));
    browser.click("#open-create");
    browser.fill("#study-name", name);
    for (part, text) in [
        ("name", column),
        ("min", min),
        ("max", max),
        ("decimals", decimals),
    ] {
        browser.fill(&format!("#column-0-{part}"), text);
    }
    browser
}

#[test]
fn a_study_goes_the_whole_way_and_no_request_carries_the_file() {
    let (cluster, _nodes) = with_helper(&[]);
    let owner = drafts(&cluster.url(), "wards", ["stay", "-10", "365", "1"]);
    owner.fill("#study-title", "Stays <b>here</b>");
    owner.click("#add-column");
    owner.fill("#column-1-name", "ward");
    owner.choose("#column-1-kind", "Choices");
    owner.fill("#column-1-choices", "surgery\nchildren");
    owner.fill("#study-rows", "100");
    owner.fill("#study-least", "3");
    owner.assert_state_is_in_order("study-create");
    owner.click("#create-study");
    owner.until_text("h1", "Stays <b>here</b>");
    owner.fill("#link-names", "North\nSouth\n<i>West</i>");
    owner.click("#invite");
    let links = owner.until("there are links", |owner| owner.text("#links"));
    assert!(links.starts_with("North\nhttp"), "{links}");
    let links: Vec<&str> = links.lines().skip(1).step_by(2).collect();
    owner.click("#ask-sum-0");
    owner.choose("#ask-by", "ward");
    owner.click("#ask");
    owner.until_text(".question .state", "Open");

    let (url, requests) = recording(&cluster);
    let browser = Browser::start_at(&links[0].replace(&cluster.url(), &url));
    for part in ["Nobody votes", "together can see", "use the command line"] {
        browser.until_text("#limits", part);
    }
    let choose = |table: &str| {
        browser.upload(
            ".contribute input[type=file]",
            &cluster.user.file("own.csv", table),
        );
    };
    choose("name,ward,stay\nMARKED,surgery,400\n");
    browser.until_text(".contribute .problem", "Line 2, column “stay”");
    // It is larger than all requests together, so no encoding of it is among them.
    let notes: String = (0..4000_u32)
        .map(|number| shared::ids::Digest::of(&number.to_be_bytes()).to_string())
        .collect::<Vec<_>>()
        .concat();
    let table = format!("name;ward;stay;notes\nMARKED;surgery;287,3;{notes}\n");
    choose("ward,stay\n");
    browser.until_text(".preview", "its counts and sums are 0");
    browser.click(".decline");
    browser.until_text(".declined", "Nothing was sent");
    choose(&table);
    browser.until_text(".preview", "287.3");
    browser.assert_is_in_order_in_both_languages("study-consent");
    let mut asked: Vec<Asked> = requests.try_iter().collect();
    let sends = |asked: &[Asked]| {
        let sending = asked
            .iter()
            .filter(|one| one.is_socket || !one.what().starts_with("GET "));
        sending.map(Asked::what).collect::<Vec<_>>()
    };
    assert_eq!(sends(&asked), [""; 0]);
    browser.click(".agree");
    browser.until_text(".own-report", "Your answer counts");
    browser.close();
    asked.extend(requests.try_iter());
    let writes = sends(&asked);
    assert!(
        matches!(&writes[..], [one] if one.starts_with("PUT ") && one.ends_with("/report")),
        "{writes:?}"
    );
    let (_, invitation) = links[0].split_once("#invitation=").unwrap();
    for one in &asked {
        let whole =
            String::from_utf8_lossy(&[one.head.as_slice(), &one.body].concat()).into_owned();
        for mark in ["MARKED", "287.3", "287,3", &notes[..16], &invitation[32..]] {
            assert!(!whole.contains(mark), "{mark} in {}", one.what());
        }
    }
    let sent: usize = asked
        .iter()
        .map(|one| one.what().len() + one.body.len())
        .sum();
    assert!(sent < notes.len() / 4, "{sent}");

    Party::new(&cluster, "wards", Some(links[1]))
        .contributes("ward,stay\nsurgery,2.7\nchildren,-4\n");
    owner.click(".unanswered button");
    owner.until_text(".unanswered li", "<i>West</i>");
    assert_eq!(owner.count(".unanswered li"), 1);
    owner.assert_state_is_in_order("study-asked");
    Party::new(&cluster, "wards", Some(links[2])).contributes("ward,stay\nchildren,1\n");
    for part in ["290.0", "145.000", "-1.500"] {
        owner.until_text(".total table", part);
    }
    assert_eq!(owner.count(".total .bars li"), 6);
    let is_cut = "const label = document.querySelector('.total .bars li > span');
        const before = label.firstChild.data;
        label.firstChild.data = 'Chinstrap penguin of Dream Island · [2000, 2600)';
        const isCut = label.scrollWidth > label.clientWidth;
        label.firstChild.data = before;
        return isCut";
    assert_eq!(owner.script(is_cut, &json!([])), false);
    owner.assert_is_in_order_in_both_languages("study-total");
    owner.press("The total’s record on the ledger");
    owner.until_text("main", "Hash of the second server’s share");
    owner.assert_state_is_in_order("study-entry");
}

#[test]
fn anybody_types_an_answer_to_a_function_and_the_total_states_its_noise() {
    let (cluster, _nodes) = with_helper(&[]);
    let browser = drafts(&cluster.url(), "habits", ["sleep", "0", "24", "1"]);
    browser.fill("#study-rows", "1");
    browser.fill("#study-least", "2");
    browser.click("#study-open");
    browser.fill("#study-questions", "1");
    browser.click("#study-one-row");
    let script = "const mapValue = row => ({ short: row.sleep < 7 ? 1 : 0 });\nconst reduceValues = ([total]) => 'has ' + Object.keys(total);";
    browser.fill("#study-script", script);
    for (part, text) in [
        ("name", "tired"),
        ("numbers", "short"),
        ("min", "0"),
        ("max", "1"),
        ("decimals", "0"),
    ] {
        browser.fill(&format!("#function-{part}"), text);
    }
    browser.click("#create-study");
    browser.click("#ask-sum-0");
    browser.until_text("#estimate", "± 48");
    browser.until_text("#estimate", "± 24");
    browser.choose("#ask-program", "tired");
    browser.until_text("#estimate", "± 1.9");
    browser.click("#ask");
    browser.until_text("#cannot-ask", "budget is spent");

    browser.fill(".contribute input[id^=answer]", "6.5");
    browser.click(".show-numbers");
    browser.until_text(".preview td", "1");
    browser.until_text(".preview table", "± 1.9");
    browser.assert_state_is_in_order("study-typed");
    browser.click(".agree");
    browser.until_text(".own-report", "Your answer counts");
    Party::new(&cluster, "habits", None).contributes("sleep\n8\n");
    browser.press("Close now and get the total…");
    browser.press("Close now and get the total");
    browser.until_text(".total .result", "has short");
    browser.until_text(".total table", "± 1.9");
    assert!(browser.has(".total .bars .noise"));
    browser.assert_state_is_in_order("study-noise");
}

#[test]
fn a_contributor_allows_many_bins_and_reads_a_shared_total() {
    let (cluster, _nodes) = with_helper(&[]);
    let rules = "share_total = true\nmax_bins = 200\ngroup_by = ['species']\nmin_contributors = 2\nmax_rows = 9\n\
        column = [{ name = 'species', choices = ['Chinstrap penguin of Dream Island'] }, \
        { name = 'mass', min = 2000, max = 8000 }]";
    let [other] = create(&cluster, "birds", rules);
    let links = sum(&cluster, "invite birds").ended(0).json();
    let _ = sum(
        &cluster,
        "ask birds --histogram mass:100 --histogram mass:2 --by species",
    )
    .ended(0);
    let browser = Browser::start_at(links[0]["link"].as_str().unwrap());
    browser.until_text(".many-bins", "102 bins");
    assert!(!browser.has(".contribute"));
    browser.click(".many-bins input");
    let table = "species,mass\nChinstrap penguin of Dream Island,3000\n";
    browser.upload(
        ".contribute input[type=file]",
        &cluster.user.file("own.csv", table),
    );
    browser.until_text(".preview", "leave your device: 102");
    browser.assert_state_is_in_order("study-many-bins");
    browser.click(".agree");
    browser.until_text(".own-report", "Your answer counts");
    let _ = other.run(table, &["--yes", "--max-bins", "102"]).ended(0);
    browser.until_text(".total table", "[2000, 5000)");
}

#[test]
fn an_owner_sees_a_waiting_answer_and_discards_it() {
    let (cluster, _nodes) = with_silent_helper();
    let owner = drafts(&cluster.url(), "wards", ["stay", "0", "365", "0"]);
    owner.click("#create-study");
    owner.until_text(".too-few", "A total needs 5 answers");
    assert_eq!(owner.value("#link-count"), "5");
    owner.fill("#link-names", "North");
    owner.click("#invite");
    let links = owner.until("there is a link", |owner| owner.text("#links"));
    owner.click("#ask-sum-0");
    owner.click("#ask");
    owner.until_text(".question .state", "Open");
    let north = Party::new(&cluster, "wards", links.lines().nth(1));
    let _sending = north.starts_sending("stay\n3\n");
    owner.until_text(".question .close", "Discard the waiting answers");
    owner.assert_is_in_order_in_both_languages("study-waiting");
    owner.until_text(".question .too-few", "admitted contributors is 1.");
    owner.click(".question .close");
    owner.until_text(".closing", "The answers so far (1) are lost");
    owner.assert_state_is_in_order("study-closing");
    owner.press("Keep it open");
    owner.reload();
    owner.until_text(".question .state", "Open");
    owner.click(".question .close");
    owner.click(".closing .danger");
    owner.until_text(".question .state", "Too few answers");
}

/// Replaces one invitation by another, of the same length, in the page's requests to its worker.
const SWAP_INVITATION: &str = "const [from, to] = [...arguments].map(text => new TextEncoder().encode(text));
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (frame) {
        const body = frame[1];
        const at = body.findIndex((_, start) => from.every((byte, offset) => body[start + offset] === byte));
        if (at >= 0) body.set(to, at);
        post.call(this, frame);
    };
    window.endSwap = () => Worker.prototype.postMessage = post";

#[test]
fn a_preview_is_never_sent_for_another_invitation() {
    let (cluster, _nodes) = with_helper(&[]);
    let rules = "share_total = true\nmin_contributors = 2\nmax_rows = 9\n\
        column = [{ name = 'stay', min = 0, max = 365 }]";
    cluster.user.file("rules.toml", rules);
    let _ = sum(&cluster, "create wards --rules rules.toml").ended(0);
    let links = sum(&cluster, "invite wards --count 2").ended(0).json();
    let [north, south] = [0, 1].map(|at| links[at]["link"].as_str().unwrap());
    let fragment = |link: &str| link.split_once('#').unwrap().1.to_owned();
    let _ = sum(&cluster, "ask wards --sum stay").ended(0);
    let browser = Browser::start_at(north);
    let previews = |stay: &str| {
        let table = cluster.user.file("own.csv", format!("stay\n{stay}\n"));
        browser.upload(".contribute input[type=file]", &table);
        browser.until_text(".preview", stay);
    };

    // The worker refuses, whatever the page asks for.
    previews("111");
    browser.script(SWAP_INVITATION, &json!([fragment(north), fragment(south)]));
    browser.click(".agree");
    browser.until_text(".contribute [role=alert]", "Choose it again");
    browser.script("endSwap()", &json!([]));

    // Opening the other link in the same tab changes only the fragment.
    browser.act("location.hash = arguments[0]", &json!([fragment(south)]));
    browser.until_gone(".preview");
    previews("200");
    browser.click(".agree");
    browser.until_text(".own-report", "Your answer counts");
    Party::new(&cluster, "wards", Some(north)).contributes("stay\n33\n");
    browser.until_text(".total table", "233");
}
