//! Two coordinators on one PostgreSQL: one leads, the other waits and takes over.

use crate::jobs::staged::store_all_but_first_task;
use shared::api::jobs::JobState;
use shared::api::problem::{Problem, ProblemCode};
use std::net::SocketAddr;
use tests::cluster::{Cluster, get};
use tests::postgres::{self, OwnServer};

/// Sessions of a leader that froze in the middle of a transaction, with the row of its lease
/// locked.
const FROZEN: &str = "SELECT s.pid FROM pg_stat_activity s JOIN pg_locks l ON l.pid = s.pid \
     WHERE s.state = 'idle in transaction' AND l.relation = 'leases'::regclass AND l.mode = 'RowExclusiveLock'";

/// Holds each transaction of a leader once it has locked its lease, while `gate` has a row.
const CLOSE_GATE: &str = "CREATE TABLE gate AS SELECT 1 AS closed; \
     CREATE FUNCTION wait_at_gate() RETURNS trigger LANGUAGE plpgsql AS \
     'BEGIN WHILE EXISTS (SELECT 1 FROM gate) LOOP PERFORM pg_sleep(0.05); END LOOP; RETURN NULL; END'; \
     CREATE TRIGGER wait_at_gate AFTER UPDATE OF epoch ON leases FOR EACH ROW EXECUTE FUNCTION wait_at_gate()";
/// Sessions that wait at that gate.
const AT_GATE: &str = "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'";

/// Each transaction of a leader begins with an update of `epoch`. After this the database skips
/// that update, as if another coordinator led. The lease can still be renewed.
const REFUSE_COMMITS: &str = "CREATE FUNCTION skip_row() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'; \
     CREATE TRIGGER refuse_commits BEFORE UPDATE OF epoch ON leases FOR EACH ROW EXECUTE FUNCTION skip_row()";

fn stands_by(address: SocketAddr) -> bool {
    let Some((503, body)) = get(address, "/api/v1/status") else {
        return false;
    };
    let problem: Problem = serde_json::from_slice(&body).expect("a problem");
    assert_eq!(problem.code, ProblemCode::NotLeader);
    assert_eq!(get(address, "/readyz").map(|(code, _)| code), Some(503));
    assert_eq!(get(address, "/livez").map(|(code, _)| code), Some(200));
    true
}

#[test]
fn a_leader_that_was_paused_is_fenced_off_when_it_wakes_and_the_job_goes_on_under_the_next_one() {
    let database = postgres::new_database();
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &["--database", &database]);
    let mut second = cluster.coordinator.another(&cluster.user, "second");
    second.start(&cluster.user);
    cluster.until("the second one stands by", |_| {
        stands_by(second.address()).then_some(())
    });
    cluster.volunteer("ann", &[]);
    cluster.text_file(30_000);
    let job = cluster.count_words("lines:4KiB", &[]);
    store_all_but_first_task(&mut cluster, "bob", &job);

    // This is the worst moment: its transaction has locked the lease that the other coordinator
    // needs.
    postgres::ask(&database, CLOSE_GATE);
    // The leader records that the seat is lost.
    cluster.kill_volunteer("bob");
    let finds = |query: &str| (!postgres::ask(&database, query).is_empty()).then_some(());
    cluster.until("a transaction waits at the gate", |_| finds(AT_GATE));
    cluster.coordinator.pause();
    postgres::ask(&database, "DELETE FROM gate");
    cluster.until("it is paused in a transaction", |_| finds(FROZEN));
    std::mem::swap(&mut cluster.coordinator, &mut second);
    cluster.until_ready();
    let other = cluster.count_words("lines:24KiB", &[]);
    assert_ne!(cluster.job(&job).state, JobState::Complete);

    let first = second;
    first.resume();
    cluster.until("the first one stops leading", |_| {
        first.log().contains("standing by").then_some(())
    });
    cluster.until("the first one stands by", |_| {
        stands_by(first.address()).then_some(())
    });

    cluster.add_volunteers(&["dan", "fay"]);
    let expected = cluster.local("wordcount", "input.txt");
    for job in [job, other] {
        assert_eq!(cluster.result(&job), expected);
    }
    let urls = nodes.names().map(|name| nodes.url(name));
    for url in urls.chain([cluster.url()]) {
        let _ = cluster
            .user
            .run(&["ledger", "verify", "--url", &url])
            .ended(0);
    }

    // The engine ends when it cannot commit. Nothing else ends the process: the lease is renewed,
    // and the ledger has no new entries.
    postgres::ask(&database, REFUSE_COMMITS);
    let dan = cluster.node("dan").expect("it has joined").node_key;
    let trust = cluster.run_as_admin(&["node", "trust", &dan.to_string()]);
    assert_ne!(trust.code, 0, "it is not recorded");
    assert!(!cluster.coordinator.until_ended().success());
}

#[test]
fn both_coordinators_outlive_their_database_and_a_former_leader_leads_again() {
    let database = OwnServer::start();
    let (mut cluster, _nodes) = Cluster::start_with_storage(3, &["--database", &database.url]);
    let mut second = cluster.coordinator.another(&cluster.user, "second");
    second.start(&cluster.user);
    cluster.until("the second one stands by", |_| {
        second.log().contains("standing by").then_some(())
    });
    database.stop("immediate");
    for address in [cluster.address(), second.address()] {
        cluster.until("it names the outage", |_| {
            let (code, body) = get(address, "/api/v1/status")?;
            assert_eq!(code, 503);
            let body = String::from_utf8_lossy(&body);
            body.contains("the database is unavailable").then_some(())
        });
    }

    // After a long outage the lease has ended, and the standby may come first.
    cluster.coordinator.pause();
    database.start_again();
    postgres::ask(&database.url, "UPDATE leases SET until_ms = 0");
    cluster.until("the second one leads", |_| {
        get(second.address(), "/readyz").filter(|(code, _)| *code == 200)
    });
    cluster.coordinator.resume();
    cluster.until("the first one stands by", |cluster| {
        cluster.log().contains("standing by").then_some(())
    });

    // A command that begins while nobody leads waits for the take-over.
    cluster.text_file(2_000);
    let url = cluster.url();
    let listing = cluster
        .user
        .start(&["node", "list", "--url", &url], "list.log");
    cluster.until("the command waits", |cluster| {
        let log = std::fs::read_to_string(cluster.user.home().join("list.log")).ok()?;
        log.contains("trying again").then_some(())
    });
    second.terminate();
    assert!(second.until_ended().success());
    cluster.until_ready();
    cluster.add_volunteers(&["ann", "bob"]);
    let job = cluster.count_words("lines:1KiB", &[]);
    cluster.assert_wordcount(&job);
    listing.until_done();
    let tokens = cluster.run_as_admin(&["token", "list"]).ended(0).json();
    assert!(
        tokens[1]["name"].as_str().unwrap().ends_with("/second"),
        "{tokens}"
    );
}

#[test]
fn a_coordinator_without_the_ledgers_keys_or_storage_nodes_says_so_before_it_is_needed() {
    let database = postgres::new_database();
    let cluster = Cluster::start(&["--database", &database]);
    let serve = |data: &str| {
        let serve = [
            "serve",
            "--data",
            data,
            "--listen",
            "127.0.0.1:0",
            "--database",
            &database,
        ];
        cluster.user.run(&serve).ended(1).stderr
    };
    let told = serve("stranger");
    assert!(told.contains("copy the folder keys"), "{told}");
    let second = cluster.coordinator.another(&cluster.user, "second");
    drop(second);
    let told = serve("second");
    assert!(
        told.contains("Several coordinators can share a ledger that was founded with --storage"),
        "{told}"
    );
}
