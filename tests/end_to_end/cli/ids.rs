//! Commands accept the first digits of an id.

use serde_json::Value;
use tests::cluster::Cluster;
use tests::command_line::CommandLine;

const MODULE: &str = r#"(module (memory (export "memory") 1) (func (export "_start")))"#;

#[test]
fn the_beginning_of_an_id_names_what_the_whole_id_names() {
    let cluster = Cluster::start(&[]);
    let user = &cluster.user;
    user.file("silent.wasm", wat::parse_str(MODULE).unwrap());
    user.file("text", "some words\n");
    let job = cluster.submit(&["--program", "silent.wasm", "--input", "text"]);
    let short = &job[..8];
    let _ = cluster.run(&["job", "log", short]).ended(0);
    let exported = ["job", "export", short, "--output", "exported"];
    assert_eq!(cluster.run(&exported).ended(0).json()["job_id"], job);
    let missing = ["job", "results", short, "--from", "exported"];
    let missing = user.run(&missing).ended(1);
    assert!(missing.stderr.contains(&job), "{}", missing.stderr);
    let other = format!("{:016x}", !u64::from_str_radix(&job[..16], 16).unwrap());
    let unknown = cluster.run(&["job", "results", &other]).ended(3);
    assert!(unknown.stderr.contains("manyhands job list"), "{unknown:?}");
    let elsewhere = ["job", "results", &other, "--from", "exported"];
    let _ = user.run(&elsewhere).ended(3);
    let cancelled = cluster.run(&["job", "cancel", short]).ended(0);
    assert_eq!(cancelled.json()["job_id"], job);
    let watched = cluster.run(&["job", "watch", short]).ended(0);
    assert!(watched.text().contains("\"cancelled\""), "{watched:?}");

    // Its Job and its Done, in the ledger.
    let stands = cluster.until("the job's entries are on the ledger", |cluster| {
        let ran = cluster.run(&["ledger", "show", &job]);
        let entries = (ran.code == 0).then(|| ran.json())?;
        let mut all = entries.as_array()?.iter();
        let has_ended = all.any(|entry| entry["kind"] == "Done");
        has_ended.then_some(entries)
    });
    // Digits alone would be the height of a block.
    let letter = job.find(|digit: char| digit.is_ascii_alphabetic()).unwrap();
    let beginning = &job[..(letter + 1).max(8)];
    let found: Value = cluster.run(&["ledger", "show", beginning]).ended(0).json();
    assert_eq!(found, stands);
}

#[test]
fn tokens_approvals_and_members_are_named_by_their_beginning_too() {
    let cluster = Cluster::start(&[]);
    let create = ["token", "create", "--scope", "jobs:read", "--name", "x"];
    let create = [&create[..], &["--output", "x.token"]].concat();
    let token = cluster.run_as_admin(&create).ended(0).json();
    let _ = cluster.run_as_admin(&create).ended(2);
    let id = token["id"].as_str().unwrap();
    // Another token may begin with the same six digits once in some million runs.
    for nothing in ["", "mh_"] {
        let _ = cluster.run_as_admin(&["token", "revoke", nothing]).ended(2);
    }
    let revoked = cluster
        .run_as_admin(&["token", "revoke", &id[..9]])
        .ended(0);
    assert_eq!(revoked.json()["id"], id);
    let _ = cluster
        .run_as_admin(&["token", "revoke", &id[..9]])
        .ended(3);

    let key = cluster.user.run(&["key", "show"]).ended(0);
    let key = key.text().trim();
    let _ = cluster.run_as_admin(&["key", "approve", key]).ended(0);
    let revoked = cluster.run_as_admin(&["key", "revoke", &key[..8]]).ended(0);
    assert_eq!(revoked.json()["key"], key);
    let left = cluster.run_as_admin(&["key", "list"]).ended(0).json();
    assert_eq!(left, serde_json::json!([]));

    let add = ["node", "pool", "add", key, "lab3"];
    let _ = cluster.run_as_admin(&add).ended(0);
    let members = cluster.run_as_admin(&["node", "pool", "list"]).ended(0);
    assert_eq!(members.json()[0]["node_key"], key);
    assert_eq!(members.json()[0]["pool"], "lab3");
    let none = cluster.run_as_admin(&["node", "pool", "list", "lab4"]);
    assert_eq!(none.ended(0).json(), serde_json::json!([]));
    let elsewhere = ["node", "pool", "remove", &key[..8], "lab4"];
    let elsewhere = cluster.run_as_admin(&elsewhere).ended(3);
    let words = format!("no member of lab4 begins with {}", &key[..8]);
    assert!(elsewhere.stderr.contains(&words), "{elsewhere:?}");
    let remove = ["node", "pool", "remove", &key[..8], "lab3"];
    let left = cluster.run_as_admin(&remove).ended(0).json();
    assert_eq!(left["pools"], serde_json::json!([]));

    let changes = cluster.run_as_admin(&["audit"]).ended(0).json();
    let changes = changes.as_array().unwrap();
    let actions = changes
        .iter()
        .map(|change| change["action"].as_str().unwrap());
    let actions: Vec<&str> = actions.collect();
    let expected = [
        "node.pool",
        "node.pool",
        "key.revoke",
        "key.approve",
        "token.revoke",
        "token.create",
    ];
    assert_eq!(actions, expected);
    let last = cluster.run_as_admin(&["audit", "--last", "2"]).ended(0);
    assert_eq!(last.json().as_array().unwrap().as_slice(), &changes[..2]);
    let audit = ["audit", "--url", &cluster.url(), "--data", "coordinator"];
    let shown = cluster.user.run(&audit).ended(0);
    let named = shown.text().matches("(admin of the data directory ");
    assert_eq!(named.count(), changes.len(), "{shown:?}");
}

#[test]
fn an_operator_who_also_submits_hides_and_shows_jobs_of_others_by_their_beginning() {
    let cluster = Cluster::start(&[]);
    cluster.text_file(5_000);
    let shown = ["--title", "Words of a novel", "--show", "progress"];
    let job = cluster.count_words("lines:1KiB", &shown);
    let as_operator = |args: &[&str]| cluster.run(&[args, &["--data", "coordinator"]].concat());
    let _ = as_operator(&["key", "show"]).ended(0);
    let hide = ["job", "hide", &job[..8]];
    let _ = as_operator(&hide).ended(0);
    let _ = as_operator(&[&hide[..], &["--undo"]].concat()).ended(0);
}

#[test]
fn owners_and_readers_of_data_are_named_by_their_beginning_too() {
    let cluster = Cluster::start(&[]);
    cluster.text_file(5_000);
    let publish = |more: &[&str]| {
        let publish = ["source", "publish", "logs", "--input", "input.txt"];
        cluster.run(&[&publish, more].concat())
    };
    let bob = CommandLine::default();
    let key = bob.run(&["key", "show"]).ended(0);
    let key = key.text().trim();
    let readers = ["--readers", &key[..8]];
    let refused = publish(&readers).ended(2).stderr;
    assert!(refused.contains("all 64 digits"), "{refused}");
    let _ = publish(&[]).ended(0);
    let url = cluster.url();
    let _ = bob.run(&["source", "ask", "logs", "--url", &url]).ended(0);
    let _ = publish(&[&readers[..], &["--open-all-versions"]].concat()).ended(0);
    let shown = cluster.run(&["source", "show", "logs"]).ended(0).json();
    assert_eq!(shown["readers"]["readers"][0]["key"], key);

    let owner = shown["source"]["owner_key"].as_str().unwrap();
    let of = |owner: &str| cluster.run(&["source", "list", "--owner", owner]);
    let theirs = of(&owner[..8]).ended(0).json();
    assert_eq!(theirs[0]["version"]["name"], "logs");
    let _ = of(&key[..8]).ended(3);
}
