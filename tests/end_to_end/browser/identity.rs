//! A volunteer's key, name, team, limits and counts are the same after a reload, in a second tab and
//! in a second browser.

use super::home::public_picture;
use serde_json::json;
use shared::api::teams::TeamView;
use shared::crypto::key_file::{self, KeyRole};
use shared::ids::NodeKey;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::command_line::words;

fn name_on_server(cluster: &Cluster, key: NodeKey) -> String {
    let node = cluster.node_of_key(key).expect("the key has joined");
    node.name.unwrap_or_default()
}

/// `path` is that of the team's page.
fn team_on_server(cluster: &Cluster, path: &str) -> TeamView {
    let answer = cluster.get(&format!("/api/v1{path}?allow_empty=true"));
    serde_json::from_slice(&answer.expect("an answer").1).expect("a team")
}

fn until_value(browser: &Browser, css: &str, value: &str) {
    browser.until_has(css);
    browser.until(&format!("{css} has {value:?}"), |browser| {
        (browser.value(css) == value).then_some(())
    });
}

fn saves_name(browser: &Browser, name: &str) {
    browser.fill("#node-name", name);
    browser.click("#save-name");
}

#[test]
fn name_and_team_follow_the_key_to_another_browser_and_change_without_start() {
    let cluster = Cluster::start(&[]);
    let me = format!("{}/me", cluster.url());
    let first = Browser::start_volunteering(&cluster.url());
    let key = first.node_key();
    first.click("#stop");
    first.until_reason("off.user");

    first.open(&me);
    saves_name(&first, "Anna K.");
    first.until_text("h1", "Anna K.");
    assert_eq!(name_on_server(&cluster, key), "Anna K.");
    let file = first.saves_node_key();
    let (role, secret) = key_file::read(&std::fs::read_to_string(&file).unwrap()).unwrap();
    assert_eq!((role, secret.node_key()), (KeyRole::Node, key));

    first.fill("#team-name", "Class 7b");
    first.click("#found-team");
    first.click("#ranked");
    first.until_text("#ranking", "1. Anna K.");
    let team = first.string("return location.pathname");

    let second = Browser::start_at(&me);
    second.loads_node_key(&file);
    second.until_text("#own-team", "Class 7b");
    second.reload();
    second.until_text("h1", "Anna K.");
    until_value(&second, "#node-name", "Anna K.");
    assert_eq!(
        std::fs::read(second.saves_node_key()).unwrap(),
        std::fs::read(&file).unwrap()
    );

    saves_name(&second, "玛丽·居里");
    second.until_text("h1", "玛丽·居里");
    second.click("#own-team a");
    second.until_has("#ranked:checked");
    second.press("Leave this team");
    cluster.until("it has left", |cluster| {
        (team_on_server(cluster, &team).members == 0).then_some(())
    });

    // The first browser has no copy with which it could undo these changes.
    first.volunteers(&cluster.url());
    first.press("My page");
    first.until_has("#found-team");
    first.until_text("h1", "玛丽·居里");
    assert_eq!(team_on_server(&cluster, &team).members, 0);
}

#[test]
fn a_wrong_file_changes_nothing_and_replacing_the_key_asks_first_and_can_be_undone() {
    let cluster = Cluster::start(&[]);
    let other = Browser::start_volunteering(&cluster.url());
    let (other_key, other_file) = (other.node_key(), other.saves_node_key());
    let other_file = cluster
        .user
        .file("other.key", std::fs::read(other_file).unwrap());
    other.close();

    let browser = Browser::start_at(&format!("{}/jobs?whose=mine", cluster.url()));
    browser.makes_key();
    let submitter = std::fs::read_to_string(browser.key_file()).unwrap();
    browser.volunteers(&cluster.url());
    let key = browser.node_key();
    let computing = browser.new_tab();
    browser.open(&format!("{}/me", cluster.url()));
    saves_name(&browser, "O’Neill");
    browser.until_text("h1", "O’Neill");

    for (text, words) in [
        (submitter.clone(), "not a volunteer’s key"),
        ("no key".to_owned(), "not a valid key file"),
        (
            submitter.replace("submitter", "node"),
            "not a volunteer’s key",
        ),
    ] {
        browser.loads_node_key(&cluster.user.file("wrong.key", &text));
        browser.until_text("#key-file [role=alert]", words);
    }
    browser.loads_node_key(&other_file);
    browser.until_text("#replace-question", "you can switch back");
    browser.assert_is_in_order_in_both_languages("replace-key");
    browser.click("#keep-node-key");
    browser.reload();
    browser.until_text("h1", "O’Neill");
    assert_eq!(browser.node_key(), key);

    browser.loads_node_key(&other_file);
    browser.click("#replace-node-key");
    browser.until_text("h1", "My page");
    let second = browser.show(&computing);
    browser.until_node_key(other_key);
    cluster.until("the other tab computes with the new key", |cluster| {
        let slots = |key| cluster.node_of_key(key).map(|node| node.slots);
        (slots(key)? == 0 && slots(other_key)? > 0).then_some(())
    });

    browser.close_tab(&second);
    browser.reload();
    browser.opens_until_text("#earlier-node-keys", "Use it again");
    browser.press("Use it again");
    browser.until_text("h1", "O’Neill");
    assert_eq!(browser.node_key(), key);
}

#[test]
fn choices_that_wait_for_a_first_start_are_shown_and_then_sent_once() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start_at(&format!("{}/me", cluster.url()));
    // As version 0.6.0 stored them.
    let id = "07".repeat(16);
    let team = json!({"id": id, "name": "Owls", "is_ranked": true, "is_public": false});
    let store = "localStorage['manyhands.team'] = arguments[0];
        localStorage['manyhands.name-waits'] = 'Old'";
    let _ = browser.script(store, &json!([team.to_string()]));
    browser.reload();
    browser.until_text("#own-team", "Owls");
    until_value(&browser, "#node-name", "Old");

    saves_name(&browser, "New");
    browser.reload();
    browser.until_text("#name-state", "when you press Start");
    until_value(&browser, "#node-name", "New");

    browser.click("#own-team a");
    browser.click("#start");
    browser.until_text("#ranking", "1. New");
    browser.until("the browser keeps no copies", |browser| {
        let kept =
            "return localStorage['manyhands.team'] ?? localStorage['manyhands.name-waits'] ?? ''";
        browser.string(kept).is_empty().then_some(())
    });
}

#[test]
fn limits_from_any_tab_apply_at_once_and_erase_no_others() {
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    let cores = "Object.defineProperty(Navigator.prototype, 'hardwareConcurrency', {value: 4})";
    browser.before_every_page(cores);
    browser.volunteers(&cluster.url());
    let key = browser.node_key();
    let until_slots = |slots| {
        cluster.until(&format!("the node has {slots} slots"), |cluster| {
            (cluster.node_of_key(key)?.slots == slots).then_some(())
        });
    };
    let enters = |css: &str, value: &str| {
        let script = "const field = document.querySelector(arguments[0]);
            field.value = arguments[1];
            field.dispatchEvent(new Event('change', {bubbles: true}))";
        browser.until_has(css);
        let _ = browser.act(script, &json!([css, value]));
    };

    let computing = browser.new_tab();
    browser.before_every_page(cores);
    browser.open(&cluster.url());
    browser.click("#pause");
    browser.until_text("#node-status", "Press Continue");
    browser.press("Continue");
    browser.until_connected();
    assert!(browser.has("#start"), "the first tab still computes");

    for (typed, used) in [("99", 4), ("99", 4), ("", 4), ("0", 1), ("0", 1)] {
        enters("#cores", typed);
        assert_eq!(browser.value("#cores"), used.to_string(), "{typed:?}");
        until_slots(used);
    }

    let hour_in = |hours| {
        let hour = format!("(new Date().getHours() + {hours}) % 24");
        browser.string(&format!("return String({hour}).padStart(2, '0') + ':00'"))
    };
    let from = hour_in(2);
    browser.click("#at-hours");
    enters("#hours-from", &from);
    enters("#hours-to", &hour_in(3));
    browser.until_reason("paused.hours");

    let second = browser.show(&computing);
    until_value(&browser, "#hours-from", &from);
    browser.choose("#data-cap", "100");
    let _ = browser.show(&second);
    until_value(&browser, "#data-cap", "100");
    browser.reload();
    until_value(&browser, "#hours-from", &from);
}

#[test]
fn results_that_are_confirmed_after_stop_count_everywhere_but_only_for_their_project() {
    let mut cluster = Cluster::start(&[]);
    let url = cluster.url();
    let picture = public_picture(&cluster);
    for line in [
        "project create owls --title Owls --purpose Science",
        "project create bats --title Bats --purpose Science",
        &format!("job publish {picture} --show result --project owls"),
    ] {
        let _ = cluster.run(&words(line)).ended(0);
    }
    let browser = Browser::start_volunteering(&url);
    browser.until_text("#pending", "8");
    browser.until_text("#node-status", "Others now have to confirm");
    browser.click("#stop");
    browser.until_text(".today", "were still waiting when you stopped");

    cluster.add_volunteers(&["ann"]);
    let _ = cluster.voted_result(&picture);
    browser.until_text("#helped-list .num[data-label]", "8");
    browser.press("My page");
    browser.until_text("#helped-jobs", "You computed 8 results");
    for (project, count) in [("Owls", 8), ("Bats", 0)] {
        browser.press("Projects");
        browser.press(project);
        browser.until_text("#own-count", &format!("for this project: {count}"));
    }
}
