//! `source follow` when things go wrong: deleted copies, failing commands, files that differ.

use std::fs;
use tests::between::{Deed, between};
use tests::cluster::Cluster;
use tests::command_line::Ran;

fn run(cluster: &Cluster, command: &str) -> Ran {
    cluster.run(&command.split(' ').collect::<Vec<_>>())
}

fn publish(cluster: &Cluster, text: &str) {
    cluster.user.file("text", text);
    let _ = run(cluster, "source publish nums --input text").ended(0);
}

const FOLLOW: [&str; 6] = ["source", "follow", "nums", "--into", "copy", "--once"];

#[test]
fn a_deleted_version_is_fetched_again_and_a_failed_command_runs_again() {
    let cluster = Cluster::start(&[]);
    let follow = |command| cluster.run(&[&FOLLOW[..], &["--run", command]].concat());
    let note = "cat $MANYHANDS_PATH/data >> told";
    let copy = cluster.user.home().join("copy/1");
    publish(&cluster, "1\n");
    let _ = follow("false").ended(1);
    for _ in 0..2 {
        fs::remove_dir_all(&copy).unwrap();
        let said = follow(note).ended(0).stderr;
        assert!(said.contains("nums@1 is fetched again"), "{said}");
        assert_eq!(cluster.user.read_text("copy/1/data"), "1\n");
        assert_eq!(
            cluster.user.read_text("told"),
            "1\n",
            "it succeeds only once"
        );
    }
    fs::rename(copy.join("data"), copy.join("mine")).unwrap();
    let said = follow(note).ended(0).stderr;
    assert!(said.contains("are missing in copy/1"), "{said}");

    for text in ["2\n", "3\n", "4\n"] {
        publish(&cluster, text);
    }
    let _ = follow("test $MANYHANDS_VERSION = 3").ended(1);
    let _ = follow(note).ended(0);
    assert_eq!(
        cluster.user.read_text("told"),
        "1\n4\n",
        "2 is older than 3"
    );
}

#[test]
fn a_follower_reads_the_list_of_versions_only_as_far_as_its_own() {
    let cluster = Cluster::start(&[]);
    publish(&cluster, "1\n");
    let _ = cluster.run(&FOLLOW).ended(0);
    publish(&cluster, "2\n");
    publish(&cluster, "3\n");
    let (_, page) = cluster.get("/api/v1/sources/nums/versions").unwrap();
    let mut page: serde_json::Value = serde_json::from_slice(&page).unwrap();
    page["next_page_token"] = "older".into();
    let page: &'static [u8] = serde_json::to_vec(&page).unwrap().leak();
    // The coordinator would refuse this token.
    let url = between(&cluster, move |asked| {
        if asked.contains("/versions") && !asked.contains("page_token") {
            Deed::Instead(page)
        } else {
            Deed::Honest
        }
    });
    let ran = cluster.user.run(&[&FOLLOW[..], &["--url", &url]].concat());
    assert_eq!(ran.ended(0).text(), "copy/2\ncopy/3\n");
}

#[test]
fn tables_with_different_headers_are_not_joined() {
    let cluster = Cluster::start(&[]);
    let tables = ["age,kg\n30,70\n40,80\n", "kg,age\n90,50\n"];
    cluster.user.file("a", tables[0]);
    cluster.user.file("b", tables[1]);
    for (split, copy) in [("bytes:1MiB", "copy/1"), ("csv:1MiB", "copy/2")] {
        let publish = format!("source publish nums --input a --input b --split {split}");
        let _ = run(&cluster, &publish).ended(0);
        let said = cluster.run(&FOLLOW).ended(0).stderr;
        assert!(said.contains("cannot be joined"), "{said}");
        assert_eq!(
            [0, 1].map(|n| cluster.user.read_text(format!("{copy}/00000{n}"))),
            tables
        );
        let _ = run(&cluster, &format!("source check nums --input {copy}")).ended(0);
    }
    cluster.user.file("mixed", tables.concat());
    let _ = run(&cluster, "source check nums --input mixed").ended(7);
    let said = run(&cluster, "source check nums --input a --repair")
        .ended(1)
        .stderr;
    assert!(said.contains("cannot be joined"), "{said}");
    assert_eq!(cluster.user.read_text("a"), tables[0]);
}
