//! Volunteers that misbehave: the result stays right, and the record shows who did what.

use super::staged::until_voted;
use shared::api::ledger::{EntryView, Found};
use shared::api::nodes::{NodePair, NodePairs, NodeRecord};
use tests::cluster::{Cluster, SEATS_TOGETHER};

const SPLIT: &str = "lines:4KiB";

#[test]
fn one_liar_among_four_is_outvoted_and_shown() {
    // A ruling would ban the liar, and keep its votes out of the certificates.
    let mut cluster = Cluster::start(&["--referee", "off"]);
    cluster.volunteer("ann", &[]);
    cluster.volunteer("eve", &["--misbehave", "wrong-output"]);
    cluster.text_file(18_000);
    let job = cluster.count_words(SPLIT, &[]);
    // The others come later, or they could decide every task before the liar votes.
    until_voted(&cluster, "eve", cluster.job(&job).task_count);
    cluster.add_volunteers(&["bob", "joe"]);
    cluster.assert_wordcount(&job);
    let view = cluster.job(&job);
    assert!(view.dissent > 0, "eve was given seats");
    let eve = cluster.node("eve").unwrap().record;
    assert_eq!(eve.accepted, 0);
    assert_eq!(eve.outvoted, view.dissent, "{eve:?}");
    // Being outvoted costs nothing without a ruling.
    cluster.assert_unpunished(&["eve", "ann", "bob", "joe"]);
    for name in ["ann", "bob", "joe"] {
        assert_eq!(
            cluster.node(name).unwrap().record.outvoted,
            0,
            "{name} is honest"
        );
    }
}

/// The counter of a node's record that shows its misbehaviour.
type Seen = fn(&NodeRecord) -> u64;

/// Kinds of misbehaviour, each with its counter.
const KINDS: [(&str, Seen); 6] = [
    ("wrong-fuel", |seen| seen.outvoted),
    ("wrong-status", |seen| seen.outvoted),
    ("copy", |seen| seen.outvoted),
    ("double", |seen| seen.double_votes),
    ("bad-signature", |seen| seen.invalid),
    ("replay", |seen| seen.replays),
];

/// At trust 5, so that two different liars that happen to say the same (that a guest trapped) have
/// no majority.
#[test]
fn every_misbehaviour_leaves_the_result_right_and_is_seen() {
    let mut cluster = Cluster::start(&[]);
    let honest = ["ann", "bob", "joe", "kim", "sue", "tom"];
    for name in honest {
        cluster.volunteer(name, &[]);
    }
    for (kind, _) in KINDS {
        cluster.volunteer(kind, &["--misbehave", kind]);
    }
    cluster.text_file(300_000);
    let job = cluster.count_words(SPLIT, &["--trust", "5"]);
    cluster.assert_wordcount(&job);
    for (kind, seen) in KINDS {
        cluster.until(&format!("{kind} is seen"), |cluster| {
            (seen(&cluster.node(kind)?.record) > 0).then_some(())
        });
    }
    let liar = cluster.node("double").unwrap().node_key;
    cluster.until("both votes are on the ledger", |cluster| {
        let (_, found) = cluster.get(&format!("/api/v1/ledger/find?hash={liar}"))?;
        let found: Found = serde_json::from_slice(&found).ok()?;
        found.indexes.into_iter().find(|index| {
            let entry = cluster.get(&format!("/api/v1/ledger/entries/{index}"));
            let entry = entry.and_then(|(_, entry)| serde_json::from_slice(&entry).ok());
            entry.is_some_and(|entry: EntryView| entry.kind == "Evid")
        })
    });
    for name in honest {
        let record = cluster.node(name).unwrap().record;
        let blamed = (
            record.outvoted,
            record.invalid,
            record.double_votes,
            record.replays,
        );
        assert_eq!(blamed, (0, 0, 0, 0), "{name} is honest");
    }
    cluster.assert_unpunished(&honest);
    let listed = cluster.run(&["node", "list"]).ended(0);
    assert_eq!(
        listed.json().as_array().map(Vec::len),
        Some(honest.len() + KINDS.len())
    );
}

/// One honest volunteer is no majority, so no other can replace the one that does not answer in
/// time.
#[test]
fn who_does_not_answer_in_time_loses_the_task_and_the_next_volunteer_gets_it() {
    for kind in ["silent", "late"] {
        let mut cluster = Cluster::start(&["--lease", "3"]);
        cluster.volunteer("ann", &[]);
        cluster.volunteer(kind, &["--misbehave", kind]);
        cluster.text_file(20_000);
        let job = cluster.count_words(SPLIT, &[]);
        cluster.until(&format!("{kind} is seen"), |cluster| {
            (cluster.node(kind)?.record.expired > 0).then_some(())
        });
        cluster.volunteer("bob", &[]);
        cluster.assert_wordcount(&job);
    }
}

#[test]
fn two_liars_that_give_the_same_wrong_answers_are_shown_to_admins_as_a_pair() {
    // A ruling could ban the first liar before the second one has voted.
    let mut cluster = Cluster::start(&["--referee", "off"]);
    cluster.volunteer("ann", &[]);
    for name in ["eve", "mallory"] {
        cluster.volunteer(name, &["--misbehave", "wrong-output:7"]);
    }
    cluster.volunteer("loner", &["--misbehave", "wrong-output:8"]);
    cluster.text_file(10_000);
    let job = cluster.count_words(SPLIT, &["--trust", "7"]);
    // These four get the first four seats of each task.
    let tasks = cluster.job(&job).task_count;
    for name in ["eve", "mallory", "loner"] {
        until_voted(&cluster, name, tasks);
    }
    cluster.add_volunteers(&["bob", "joe", "sue"]);
    let _ = cluster.result(&job);
    let mut liars = ["eve", "mallory"].map(|name| cluster.node(name).unwrap().node_key);
    liars.sort_unstable();
    let pairs = cluster.run_as_admin(&["node", "pairs"]).ended(0);
    let NodePairs { pairs, more } = serde_json::from_value(pairs.json()).unwrap();
    assert_eq!((pairs.len(), more), (1, 0), "{pairs:?}");
    let NodePair { node, other, tasks } = pairs[0];
    assert!([node, other] == liars && tasks > 0);
    let (url, data) = (cluster.url(), cluster.coordinator.directory());
    let data = data.to_str().expect("our own path");
    let table = ["node", "pairs", "--url", &url, "--data", data];
    let table = cluster.user.run(&table).ended(0);
    let row = table.text().lines().nth(1).expect("a row below the head");
    let cells: Vec<&str> = row.split_whitespace().collect();
    let expected = [tasks.to_string(), node.to_string(), other.to_string()];
    assert_eq!(cells, expected);
}

#[test]
fn two_liars_that_agree_win_tasks_at_trust_3_and_lose_at_trust_5_of_7() {
    let mut cluster = Cluster::start(&[
        "--scheduler-seed",
        &"07".repeat(32),
        "--reputation",
        "off",
        "--referee",
        "off",
    ]);
    cluster.volunteer("eve", &["--misbehave", "wrong-output:7"]);
    cluster.volunteer("mallory", &["--misbehave", "wrong-output:7"]);
    cluster.volunteer("ann", &[]);
    cluster.text_file(10_000);
    let expected = cluster.local("wordcount", "input.txt");
    let mut tasks = 0;
    // The liars are quicker than the honest one, so their votes decide.
    cluster.while_paused(&["ann"], |cluster| {
        let job = cluster.count_words(SPLIT, &["--trust", "3", SEATS_TOGETHER]);
        tasks = cluster.job(&job).task_count;
        let ended = cluster.run(&[
            "job",
            "results",
            &job,
            "--wait",
            "--recompute=0",
            "--output",
            "lies",
        ]);
        let lied = ended.code != 0 || cluster.user.read("lies") != expected;
        assert!(
            lied,
            "the vote alone cannot defend against a colluding majority"
        );
    });
    assert!(cluster.node("eve").unwrap().record.accepted > 0);

    let job = cluster.count_words(SPLIT, &["--trust", "5"]);
    // Both liars vote on each task of this job too.
    for name in ["eve", "mallory"] {
        until_voted(&cluster, name, 2 * tasks);
    }
    cluster.add_volunteers(&["bob", "joe", "sue", "tom"]);
    assert_eq!(cluster.result(&job), expected);
    assert!(cluster.job(&job).dissent > 0);
}
