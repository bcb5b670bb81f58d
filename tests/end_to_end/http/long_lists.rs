//! A page of a list costs the same, however long the list is.

use super::standing_jobs::{published_as, standing_job};
use super::standing_runs::{run_once, users};
use super::sums::{admission, open_sum};
use coordinator::store::{Commit, ReviewChange};
use platform::clock::Clock;
use reqwest::Method;
use rustix::time::{ClockId, clock_gettime};
use serde_json::{Value, json};
use shared::api::standing_jobs::StandingJobView;
use shared::api::tokens::Scope;
use shared::ids::UnixMs;
use shared::job::Shown;
use sqlx::{AnyConnection, AssertSqlSafe, Column as _, Connection as _, Row as _};
use std::collections::BTreeMap;
use std::time::Duration;
use tests::server::{TestServer, TestServerBuilder};
use tests::user::TestUser;

/// Rows of each list. The short ones fill a page, and the runs and versions that a standing job
/// shows.
const SHORT: u32 = 60;
const LONG: u32 = 10_000;
/// How much more CPU time a page of a long list may take. The cheapest of several requests counts,
/// so the background work of the server does not.
const MAX_RATIO: f64 = 2.5;
const MIN_ROUNDS: u32 = 5;
const MAX_ROUNDS: u32 = 60;

/// A table, the row of it that is copied, and the columns in which copy number `n` differs. `NAME`
/// is a text, `ID` and `OTHER` are 32 bytes, all made of `n`.
type Copies = (
    &'static str,
    &'static str,
    &'static [(&'static str, &'static str)],
);

const COPIES: [Copies; 20] = [
    ("projects", "TRUE", &[("num", "n"), ("name", "NAME")]),
    (
        "studies",
        "TRUE",
        &[("num", "n"), ("id", "ID"), ("name", "NAME")],
    ),
    ("admissions", "TRUE", &[("contributor", "ID")]),
    (
        "questions",
        "TRUE",
        &[
            ("num", "n"),
            ("id", "ID"),
            ("state", "'too_few'"),
            ("ended_at_ms", "1800000000000"),
        ],
    ),
    ("audit", "TRUE", &[("num", "n")]),
    ("approved_keys", "TRUE", &[("submitter_key", "ID")]),
    ("tokens", "TRUE", &[("secret_sha256", "ID"), ("id", "NAME")]),
    ("invitations", "TRUE", &[("id", "ID")]),
    ("nodes", "TRUE", &[("node_key", "ID")]),
    ("pool_members", "TRUE", &[("node_key", "ID")]),
    ("program_names", "TRUE", &[("name", "NAME")]),
    (
        "programs",
        "TRUE",
        &[("name", "NAME"), ("manifest_sha256", "ID")],
    ),
    ("decisions", "TRUE", &[("task", "n - 998"), ("seq", "n")]),
    ("jobs", "TRUE", &[("num", "n"), ("id", "ID"), ("idx", "n")]),
    ("reviews", "TRUE", &[("task", "n - 998")]),
    ("job_faces", "TRUE", &[("job", "n")]),
    (
        "orders",
        "TRUE",
        &[
            ("num", "n"),
            ("id", "ID"),
            ("state", "'ended'"),
            ("reads", "NAME"),
            ("publishes", "NULL"),
        ],
    ),
    ("sources", "num = 1", &[("num", "n"), ("name", "NAME")]),
    (
        "source_versions",
        "num = 1",
        &[("num", "n"), ("id", "ID"), ("source", "n")],
    ),
    (
        "source_versions",
        "num = 2",
        &[("num", "n + 100000"), ("id", "OTHER"), ("version", "n")],
    ),
];

/// Lists, with `{id}` for the first run of a standing job.
const LISTS: [(&str, &str); 28] = [
    ("admin/audit", ""),
    ("admin/invitations", ""),
    ("admin/keys", ""),
    ("admin/pools", ""),
    ("admin/pools", "&pool=lab"),
    ("admin/tokens", ""),
    ("jobs", ""),
    ("jobs", "&state=complete,running"),
    ("jobs/public", ""),
    ("jobs/{id}/doubts", ""),
    ("jobs/{id}/results", ""),
    ("jobs/{id}/tasks", ""),
    ("nodes", ""),
    ("orders", ""),
    ("programs", ""),
    ("projects", ""),
    ("projects", "&owner={owner}"),
    ("admin/projects", ""),
    ("sources", ""),
    ("sources", "&owner={owner}"),
    ("sources/{name}/jobs", ""),
    ("sources/{name}/versions", ""),
    ("studies", ""),
    ("studies/{name}/contributors", ""),
    ("studies/{name}/questions", ""),
    // These have no pages, but they count questions, versions, jobs and runs.
    ("studies/{name}", ""),
    ("sources/{name}", ""),
    ("sources/{name}/chain", ""),
];

struct Filled {
    server: TestServer,
    db: AnyConnection,
    admin: TestUser,
    submitter: TestUser,
    owner: String,
    run: String,
}

impl Filled {
    /// Makes one row of each list through the API, and copies it.
    async fn with(builder: TestServerBuilder, rows: u32) -> Self {
        let server = builder
            .clock(Clock::manual(UnixMs(1_800_000_000_000)))
            .start()
            .await;
        let admin = server.token(&[Scope::Admin]).await;
        let (ann, first, bob, program) = users(&server).await;
        let mut standing = standing_job(&server, &bob, &program, first.id(&ann));
        standing.publishes = Some(published_as("letters"));
        let id = run_once(&server, &bob, &standing, &[b"one", b"two"]).await;
        let view: StandingJobView = bob.get(&format!("orders/{id}")).await.ok();
        let run = view.newest_runs[0].job_id;
        let mut commit = Commit::default();
        commit.reviews.push((run, 0, ReviewChange::Resolved));
        server
            .store
            .commit_decisions(&server.lease, &commit, server.clock.now())
            .await
            .unwrap();
        bob.show(run, Shown::Progress).await;
        super::projects::create(&ann, "owls").await;
        admin
            .post(&format!("orders/{id}/cancel"), &json!({}))
            .await
            .ok::<Value>();
        let approval = json!({"key": bob.key(), "note": "Bob"});
        assert!(admin.post("admin/keys", &approval).await.status < 300);
        let invitation = json!({"pool": "lab", "machines": 1, "expires_in_days": 1});
        assert!(admin.post("admin/invitations", &invitation).await.status < 300);
        let admitted = admission(&open_sum(&server, &bob).await, &bob, &ann);
        bob.post("studies/scores/contributors", &admitted)
            .await
            .ok::<Value>();
        let node = server.volunteer(1).await.key.node_key();
        server.store.pool_add(node, "lab").await.unwrap();
        server.until_stored().await;
        Self {
            db: copy_rows(&server, rows).await,
            server,
            admin,
            submitter: bob,
            owner: ann.key().to_string(),
            run: run.to_string(),
        }
    }

    /// CPU time of each process of PostgreSQL that works for the server, ns. It is the first number
    /// in `schedstat` (`Documentation/scheduler/sched-stats.rst` of Linux).
    async fn backend_times(&mut self) -> BTreeMap<i32, u64> {
        if self.server.postgres.is_none() {
            return BTreeMap::new();
        }
        let backends = "SELECT pid FROM pg_stat_activity \
             WHERE datname = current_database() AND pid <> pg_backend_pid()";
        let ids = sqlx::query_scalar(backends).fetch_all(&mut self.db).await;
        let time = |id: i32| {
            let stat = std::fs::read_to_string(format!("/proc/{id}/schedstat")).ok()?;
            Some((id, stat.split(' ').next()?.parse().ok()?))
        };
        let times: BTreeMap<i32, u64> = ids.unwrap().into_iter().filter_map(time).collect();
        assert!(times.values().any(|ns| *ns > 0), "Linux tells no CPU time");
        times
    }

    /// The CPU time of a first page: by this clock, and in PostgreSQL.
    async fn time(&mut self, clock: ClockId, path: &str, filter: &str) -> Duration {
        // The public list is kept for a second.
        self.server.clock.advance(1_000);
        let name = if path.ends_with("versions") {
            "letters"
        } else if path.starts_with("studies") {
            "scores"
        } else {
            "air"
        };
        let target = format!("{path}?page_size=2{filter}").replace("{id}", &self.run);
        let target = target
            .replace("{name}", name)
            .replace("{owner}", &self.owner);
        let before = self.backend_times().await;
        let is_own = path == "orders" || path.ends_with("contributors") || filter.contains("state");
        let user = if is_own { &self.submitter } else { &self.admin };
        let began = clock_gettime(clock);
        let answer = user.ask(Method::GET, &target).begin().await;
        let mut time = Duration::try_from(clock_gettime(clock) - began).unwrap();
        for (id, ns) in self.backend_times().await {
            time += Duration::from_nanos(ns - before.get(&id).unwrap_or(&0));
        }
        assert_eq!(answer.status(), 200, "{target}");
        let page: Value = serde_json::from_slice(&answer.bytes().await.unwrap()).unwrap();
        assert!(
            page["items"]
                .as_array()
                .is_none_or(|items| items.len() == 2),
            "{target}: {page}"
        );
        time
    }
}

async fn copy_rows(server: &TestServer, rows: u32) -> AnyConnection {
    let mut db = AnyConnection::connect(&server.database_url())
        .await
        .unwrap();
    let bytes = |letter: char| match server.postgres {
        Some(_) => format!("convert_to('{letter}' || lpad(n::text, 31, '0'), 'UTF8')"),
        None => format!("CAST(printf('{letter}%031d', n) AS BLOB)"),
    };
    let overriding = server
        .postgres
        .as_ref()
        .map_or("", |_| "OVERRIDING SYSTEM VALUE");
    for (table, which, changes) in COPIES {
        let original = format!("SELECT * FROM {table} WHERE {which} LIMIT 1");
        let row = sqlx::query(AssertSqlSafe(original.clone()))
            .fetch_one(&mut db)
            .await
            .expect(table);
        let values = row.columns().iter().map(|column| {
            match changes.iter().find(|(name, _)| *name == column.name()) {
                Some((_, "NAME")) => "'n' || n".to_owned(),
                Some((_, "ID")) => bytes('a'),
                Some((_, "OTHER")) => bytes('b'),
                Some((_, value)) => (*value).to_owned(),
                None => format!("original.{}", column.name()),
            }
        });
        let copy = format!(
            "WITH RECURSIVE numbers (n) AS (SELECT 1000 UNION ALL SELECT n + 1 FROM numbers WHERE n < 999 + {rows}) \
             INSERT INTO {table} {overriding} SELECT {} FROM ({original}) AS original, numbers",
            values.collect::<Vec<_>>().join(", ")
        );
        sqlx::query(AssertSqlSafe(copy))
            .execute(&mut db)
            .await
            .expect(table);
    }
    if server.postgres.is_some() {
        // As autovacuum does while tables grow.
        sqlx::query("ANALYZE").execute(&mut db).await.unwrap();
    }
    db
}

/// The lowest time so far for a page of one list, when it is short and when it is long.
#[derive(Debug)]
struct FastestPages {
    path: &'static str,
    filter: &'static str,
    of_short: Duration,
    of_long: Duration,
}

async fn compare(builder: fn() -> TestServerBuilder, clock: ClockId) {
    let mut short = Filled::with(builder(), SHORT).await;
    let mut long = Filled::with(builder(), LONG).await;
    let mut growing = Vec::from(LISTS.map(|(path, filter)| FastestPages {
        path,
        filter,
        of_short: Duration::MAX,
        of_long: Duration::MAX,
    }));
    // The lists take turns, so that a busy moment of the server cannot spoil all times of one.
    for round in 1..=MAX_ROUNDS {
        for list in &mut growing {
            let (path, filter) = (list.path, list.filter);
            list.of_short = list.of_short.min(short.time(clock, path, filter).await);
            list.of_long = list.of_long.min(long.time(clock, path, filter).await);
        }
        if round >= MIN_ROUNDS {
            growing.retain(|list| list.of_long.div_duration_f64(list.of_short) >= MAX_RATIO);
        }
    }
    assert!(growing.is_empty(), "{growing:#?}");
}

#[tokio::test]
async fn a_page_takes_no_longer_with_ten_thousand_rows_in_sqlite() {
    // SQLite works on threads of its own, so the test needs a process without other tests.
    let name = "http::long_lists::a_page_takes_no_longer_with_ten_thousand_rows_in_sqlite";
    let alone = ["--exact", name, "--nocapture"];
    if std::env::args().skip(1).eq(alone) {
        return Box::pin(compare(TestServer::builder, ClockId::ProcessCPUTime)).await;
    }
    let mut tests = std::process::Command::new(std::env::current_exe().unwrap());
    let ran = tests.args(alone).output().unwrap();
    let said = String::from_utf8([ran.stdout, ran.stderr].concat()).unwrap();
    assert!(said.contains("ok. 1 passed"), "{said}");
}

#[test]
fn every_list_with_pages_is_tried() {
    let document = serde_json::to_value(coordinator::http::document()).unwrap();
    for (path, item) in document["paths"].as_object().unwrap() {
        let mut parameters = item["get"]["parameters"].as_array().into_iter().flatten();
        if parameters.any(|parameter| parameter["name"] == "page_size") {
            let path = path.trim_start_matches("/api/v1/");
            assert!(LISTS.iter().any(|(list, _)| *list == path), "{path}");
        }
    }
}

mod postgres {
    use super::*;

    #[tokio::test]
    async fn a_page_takes_no_longer_with_ten_thousand_rows_in_postgres() {
        // The server runs on the thread of the test.
        let builder = || TestServer::builder().on_postgres();
        Box::pin(compare(builder, ClockId::ThreadCPUTime)).await;
    }
}
