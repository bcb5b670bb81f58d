//! Volunteers that lie are found, contradicted and banned. Jobs choose which volunteers they trust.

mod disputes;
mod ended_jobs;
mod event_log;
mod lying_majority;
mod mishaps;
mod refutations;
pub(super) mod scene;

use shared::api::jobs::WaitingReason;
use shared::api::ledger::{EntryView, Found};
use shared::crypto::codec::Canonical as _;
use shared::ledger::entry::ban::Ban;
use shared::vote::cert::Cert;
use std::collections::BTreeMap;
use tests::cluster::Cluster;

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
    // One honest volunteer is enough for the ban, but the job needs a majority.
    cluster.until_banned(&["eve"]);
    cluster.add_volunteers(&["bob", "joe"]);
    cluster.assert_wordcount(&job);
    assert_eq!(cluster.job(&job).dissent, 0, "no certificate lists eve");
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
    cluster.assert_unpunished(&["ann", "bob", "joe"]);

    let unban = ["node", "unban", &eve, "--reason", "a broken machine"];
    let _ = cluster.run_as_admin(&unban).ended(0);
    assert!(!is_banned(&cluster, "eve"));
    cluster.volunteer_at("eve", "127.0.9.1", &[]);
}

#[test]
fn one_command_trusts_a_room_for_a_waiting_job_and_across_a_restart() {
    let mut cluster = Cluster::start_with_volunteers(&["ann", "bob", "eve"], 1000);
    let job = cluster.count_words(SPLIT, &["--policy", "proven"]);
    cluster.until("the job names the remedy", |cluster| {
        let reason = cluster.job(&job).waiting?.to_string();
        reason.contains("node trust-room").then_some(())
    });
    let ends = |cluster: &Cluster| {
        ["ann", "bob", "eve"].map(|name| {
            cluster
                .node(name)
                .unwrap()
                .reputation
                .trusted_until_ms
                .map(|end| end.0)
        })
    };
    let eve = key(&cluster, "eve");
    let command = ["node", "trust-room", "--hours", "2", "--except", &eve[..8]];
    let shown = cluster.run_as_admin(&command).ended(2).stderr;
    assert!(
        shown.contains(&key(&cluster, "ann")) && !shown.contains(&eve),
        "{shown}"
    );
    assert_eq!(ends(&cluster), [None; 3]);

    let room = cluster
        .run_as_admin(&[&command[..], &["--yes"]].concat())
        .ended(0)
        .json();
    let end = Some(room["until_ms"].as_u64().unwrap());
    cluster.assert_wordcount(&job);
    cluster.restart_server();
    assert_eq!(ends(&cluster), [end, end, None]);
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

/// 22 short tasks. A job under 20 tasks fills all seats anyway.
const MANY: [&str; 6] = [
    "--program",
    "primes",
    "--range",
    "0..22000",
    "--chunk",
    "1000",
];

#[test]
fn shadows_and_audits_together_are_the_share_of_tasks_with_one_more_vote() {
    let mut cluster = Cluster::start(&["--shadows", "50", "--audits", "50"]);
    cluster.add_volunteers(&["ann", "bob", "joe"]);
    let job = cluster.submit(&MANY);
    let _ = cluster.result(&job);
    assert_eq!(cluster.job(&job).votes, 22 * 3);
}

#[test]
fn an_accepted_lie_is_void_once_somebody_contradicts_the_liars_and_is_decided_again() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers_with(&["eve", "mallory"], &["--misbehave", "wrong-fuel"]);
    let job = cluster.submit(&FEW);
    let _ = cluster.voted_result(&job);
    // Only eve lies again. The check of its earlier votes exposes mallory, who has left.
    cluster.kill_volunteer("mallory");
    cluster.volunteer("ann", &[]);
    cluster.submit(&["--program", "primes", "--range", "0..10"]);
    cluster.until_banned(&["eve", "mallory"]);
    cluster.volunteer_at("bob", "127.0.9.1", &[]);
    cluster.until("the lies are void", |cluster| {
        (scene::voids(cluster) == 4).then_some(())
    });
    let result = cluster.result(&job);
    let local = [&["program", "run", "primes"], &FEW[2..]].concat();
    assert_eq!(result, cluster.user.run(&local).ended(0).stdout);
    let certs = cluster.certs().into_iter();
    let certs = certs.filter(|cert| cert.job_id.to_string() == job);
    let newest: BTreeMap<u32, Cert> = certs.map(|cert| (cert.task, cert)).collect();
    let eve = cluster.node("eve").unwrap().node_key;
    for (task, cert) in newest {
        let mut voters = cert.agree.iter().map(|vote| vote.node_key);
        assert!(voters.all(|voter| voter != eve), "eve won task {task}");
    }
    cluster.assert_unpunished(&["ann", "bob"]);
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
    // Nobody is punished on the referee's word alone.
    for number in 1..=9 {
        cluster.assert_unpunished(&[&format!("liar{number}")]);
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
