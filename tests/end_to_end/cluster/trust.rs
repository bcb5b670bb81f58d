//! Volunteers that lie are found, contradicted and banned. Jobs choose which volunteers they trust.

use crate::jobs::staged::{after_first_task, until_voted};
use shared::api::jobs::WaitingReason;
use shared::api::ledger::{EntryView, Found};
use shared::crypto::codec::Canonical as _;
use shared::ledger::entry::ban::Ban;
use shared::vote::cert::Cert;
use std::collections::BTreeMap;
use tests::cluster::Cluster;
use volunteer::Kind;

const SPLIT: &str = "lines:4KiB";

/// Entries of the ledger about a node.
fn entries_about(cluster: &Cluster, node: &str) -> Option<Vec<EntryView>> {
    let (_, found) = cluster.get(&format!("/api/v1/ledger/find?hash={node}"))?;
    let found: Found = serde_json::from_slice(&found).ok()?;
    let indexes = found.indexes.into_iter();
    indexes.map(|index| cluster.entry(index)).collect()
}

fn key(cluster: &Cluster, name: &str) -> String {
    cluster
        .node(name)
        .expect("it has joined")
        .node_key
        .to_string()
}

fn is_banned(cluster: &Cluster, name: &str) -> bool {
    let node = cluster.node(name);
    node.is_some_and(|node| node.reputation.banned_until_ms.is_some())
}

#[test]
fn a_liar_is_banned_with_the_evidence_on_the_ledger_and_may_not_come_back() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    cluster.volunteer("eve", &["--misbehave", "wrong-output"]);
    cluster.text_file(10_000);
    let job = cluster.count_words(SPLIT, &[]);
    // The others come later, or they could decide every task before the liar votes.
    until_voted(&cluster, "eve", cluster.job(&job).task_count);
    cluster.add_volunteers(&["bob", "joe"]);
    cluster.assert_wordcount(&job);
    cluster.until("eve is banned", |cluster| {
        is_banned(cluster, "eve").then_some(())
    });
    let eve = key(&cluster, "eve");
    let (evidence, ban) = cluster.until("evidence and ban are on the ledger", |cluster| {
        let entries = entries_about(cluster, &eve)?;
        let of_kind = |kind: &str| entries.iter().find(|entry| entry.kind == kind).cloned();
        Some((of_kind("Evid")?, of_kind("Ban")?))
    });
    let (_, ban) = Ban::decode(&ban.entry).unwrap();
    assert!(ban.banned && ban.evidence_index == Some(evidence.index));
    let url = cluster.url();
    let again = ["volunteer", "--url", &url, "--data", "eve", "--slots", "1"];
    let refused = cluster.user.run(&again);
    assert_ne!(refused.code, 0);
    let advice = "this node is banned; `manyhands node show` says why and until when";
    assert!(refused.stderr.contains(advice), "{}", refused.stderr);
    let shown = cluster.run(&["node", "show", &eve]).ended(0).json();
    assert_eq!(shown["standing"]["ban_reason"], ban.reason);
    assert!(shown["standing"]["banned_until_ms"].is_u64(), "{shown}");
    for name in ["ann", "bob", "joe"] {
        assert!(!is_banned(&cluster, name), "{name} is honest");
    }

    let unban = ["node", "unban", &eve, "--reason", "a broken machine"];
    let _ = cluster.run_as_admin(&unban).ended(0);
    assert!(!is_banned(&cluster, "eve"));
    cluster.volunteer_at("eve", "127.0.9.1", &[]);
}

/// Four short tasks.
const FEW: [&str; 6] = [
    "--program",
    "primes",
    "--range",
    "0..4000",
    "--chunk",
    "1000",
];

/// 22 short tasks. No seat is opened early while 20 are open.
const MANY: [&str; 6] = [
    "--program",
    "primes",
    "--range",
    "0..22000",
    "--chunk",
    "1000",
];

#[test]
fn a_liar_that_only_ever_had_a_shadow_seat_is_banned_and_no_certificate_names_it() {
    let defences = ["--shadows", "50", "--audits", "0", "--lease", "600"];
    let mut cluster = Cluster::start(&defences);
    cluster.volunteer("ann", &["--slots", "24"]);
    cluster.volunteer("joe", &[]);
    // After a vote of ann the coordinator knows its free slots, and fills them while it is paused.
    let first = cluster.submit(&["--program", "primes", "--range", "0..10"]);
    let _ = cluster.result(&first);
    cluster.kill_volunteer("joe");
    let mut job = String::new();
    cluster.while_paused(&["ann"], |cluster| {
        job = cluster.submit(&MANY);
        // Only the first task can be decided. Its shadow seat is all that is left for eve.
        let silent = after_first_task(cluster, &job, Kind::Silent);
        cluster.volunteer("bob", &["--slots", "24", "--misbehave", &silent]);
        cluster.until("ann and bob have every task", |cluster| {
            let (ann, bob) = (cluster.node("ann")?, cluster.node("bob")?);
            (ann.running == 22 && bob.record.assigned == 22).then_some(())
        });
        cluster.volunteer("eve", &["--misbehave", "wrong-output"]);
    });
    cluster.until("eve is banned", |cluster| {
        is_banned(cluster, "eve").then_some(())
    });
    cluster.kill_volunteer("bob");
    cluster.volunteer_at("joe", "127.0.9.1", &[]);
    let local = [&["program", "run", "primes"], &MANY[2..]].concat();
    assert_eq!(
        cluster.result(&job),
        cluster.user.run(&local).ended(0).stdout
    );
    let eve = cluster.node("eve").expect("it has joined").node_key;
    let mut certs = cluster.certs();
    certs.retain(|cert| cert.job_id.to_string() == job);
    assert_eq!(certs.len(), 22);
    for cert in certs {
        let dissent = cert.dissent.iter().map(|one| one.vote.node_key);
        let mut voters = cert.agree.iter().map(|vote| vote.node_key).chain(dissent);
        assert!(voters.all(|voter| voter != eve), "task {}", cert.task);
    }
    let about_eve = entries_about(&cluster, &eve.to_string()).expect("the ledger answers");
    assert!(about_eve.iter().any(|entry| entry.kind == "Evid"));
}

#[test]
fn an_accepted_lie_is_void_once_somebody_contradicts_the_liars_and_is_decided_again() {
    let mut cluster = Cluster::start(&["--shadows", "0", "--audits", "0", "--block-timeout", "1"]);
    cluster.volunteer("eve", &["--misbehave", "wrong-fuel"]);
    let job = cluster.submit(&FEW);
    // They disagree on the first task, so it stays open until others join.
    let lies = after_first_task(&cluster, &job, Kind::WrongFuel);
    cluster.volunteer("mallory", &["--misbehave", &lies]);
    cluster.until("the lies are stored", |cluster| {
        (cluster.job(&job).tasks.stored == 3).then_some(())
    });
    until_voted(&cluster, "eve", 4);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.until("the lies are void", |cluster| {
        let voids = cluster.entries().filter(|entry| entry.kind == "Void");
        (voids.count() >= 3).then_some(())
    });
    let result = cluster.result(&job);
    let local = [&["program", "run", "primes"], &FEW[2..]].concat();
    assert_eq!(result, cluster.user.run(&local).ended(0).stdout);
    let certs = cluster.certs().into_iter();
    let newest: BTreeMap<u32, Cert> = certs.map(|cert| (cert.task, cert)).collect();
    let eve = cluster.node("eve").unwrap().node_key;
    for (task, cert) in newest {
        let mut voters = cert.agree.iter().map(|vote| vote.node_key);
        assert!(voters.all(|voter| voter != eve), "eve won task {task}");
    }
    cluster.until("both liars are banned", |cluster| {
        (is_banned(cluster, "eve") && is_banned(cluster, "mallory")).then_some(())
    });
    assert!(!is_banned(&cluster, "ann") && !is_banned(&cluster, "bob"));
}

#[test]
fn the_referee_settles_what_15_volunteers_cannot_agree_on_where_the_job_lets_it() {
    let mut cluster = Cluster::start(&[]);
    for number in 1..=9 {
        let lies = format!("wrong-output:{number}");
        cluster.volunteer(&format!("liar{number}"), &["--misbehave", &lies]);
    }
    cluster.text_file(3000);
    let job = cluster.count_words(SPLIT, &["--trust", "15", "--referee"]);
    cluster.assert_wordcount(&job);
    for number in 1..=9 {
        let name = format!("liar{number}");
        assert!(
            !is_banned(&cluster, &name),
            "nobody is banned on the referee's word alone"
        );
    }
}

#[test]
fn a_pool_job_runs_on_its_members_only() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob", "joe"], 20_000);
    let job = cluster.count_words(SPLIT, &["--policy", "pool:lab"]);
    let waits = WaitingReason::PoolOnly {
        members: 0,
        needed: 2,
        lacking: None,
    };
    cluster.until("it waits for members", |cluster| {
        (cluster.job(&job).waiting == Some(waits)).then_some(())
    });
    for name in ["bob", "joe"] {
        let add = ["node", "pool", "add", &key(&cluster, name), "lab"];
        let _ = cluster.run_as_admin(&add).ended(0);
    }
    cluster.assert_wordcount(&job);
    assert_eq!(cluster.node("ann").unwrap().record.assigned, 0);
}

#[test]
fn a_job_for_proven_volunteers_says_that_it_waits_for_them_and_the_admins_word_is_enough() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob", "joe"], 20_000);
    let job = cluster.count_words(SPLIT, &["--policy", "proven"]);
    let waits = WaitingReason::ProvenOnly {
        proven: 0,
        needed: 2,
        lacking: None,
    };
    cluster.until("it waits for proven volunteers", |cluster| {
        (cluster.job(&job).waiting == Some(waits)).then_some(())
    });
    for name in ["ann", "bob"] {
        let trust = ["node", "trust", &key(&cluster, name)];
        let _ = cluster.run_as_admin(&trust).ended(0);
    }
    cluster.assert_wordcount(&job);
    assert_eq!(cluster.node("joe").unwrap().record.assigned, 0);
}

#[test]
fn the_schedule_is_replayed_from_the_event_log_of_a_coordinator_that_was_killed() {
    let mut cluster = Cluster::start(&["--event-log", "events.log"]);
    cluster.add_volunteers(&["ann", "bob", "joe"]);
    cluster.text_file(100_000);
    let job = cluster.count_words("lines:1KiB", &[]);
    let _ = cluster.result(&job);
    cluster.kill_server();
    let replayed = cluster
        .user
        .run(&["doctor", "replay", "events.log", "--json"]);
    let events = replayed.ended(0).json()["events"].as_u64();
    assert!(events.is_some_and(|events| events > 250), "{events:?}");
}
