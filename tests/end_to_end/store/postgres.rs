//! Failures of PostgreSQL: a lost answer, a server that vanishes, TLS, passwords.

use crate::store::fixture::{ANN, Database, NOW, cert, decisions, node};
use coordinator::store::{
    Committed, NodeDelta, Store, StoreError, StoreOptions, StoreTarget, Timeouts,
};
use shared::api::nodes::NodeRecord;
use sqlx::{Connection as _, PgConnection};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tests::postgres::{self, TlsServer};
use tests::temp_dir::{TempDir, temp_dir};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{UnixListener, UnixStream};

fn with(timeouts: Timeouts) -> StoreOptions {
    StoreOptions {
        timeouts,
        ..StoreOptions::default()
    }
}

/// What happens to the connection when the client next sends a certain word.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    /// The server receives the message. Its answer is lost with the connection.
    AnswerLost,
    /// The server never receives the message.
    QuestionLost,
    /// The server is gone, and the connection stays open and silent.
    Silence,
    /// The client is frozen: both connections stay open, and neither side receives anything.
    Frozen,
}

type Next = Arc<Mutex<Option<(&'static [u8], Fate)>>>;

/// Stands between a store and PostgreSQL.
struct Between {
    next: Next,
    target: StoreTarget,
    _dir: TempDir,
}

impl Between {
    async fn start() -> Self {
        let database = tokio::task::spawn_blocking(postgres::new_database).await;
        let database = database.unwrap();
        let (url, server) = database.split_once("?host=").unwrap();
        let server = PathBuf::from(server).join(".s.PGSQL.5432");
        let dir = temp_dir();
        let listener = UnixListener::bind(dir.path().join(".s.PGSQL.5432")).unwrap();
        let url = format!("{url}?host={}", dir.path().display());
        let next = Next::default();
        let told = next.clone();
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                let server = UnixStream::connect(&server).await.unwrap();
                tokio::spawn(pass_on(client, server, told.clone()));
            }
        });
        Self {
            next,
            target: StoreTarget::Postgres(url.parse().unwrap()),
            _dir: dir,
        }
    }

    async fn open(&self, timeouts: Timeouts) -> Database {
        let store = Store::open_with(&self.target, with(timeouts))
            .await
            .unwrap();
        Database::of(store, self.target.clone(), temp_dir())
    }

    fn when_it_says(&self, word: &'static [u8], fate: Fate) {
        *self.next.lock().unwrap() = Some((word, fate));
    }

    async fn until_happened(&self) {
        while !self.has_happened() {
            tokio::task::yield_now().await;
        }
    }

    fn has_happened(&self) -> bool {
        self.next.lock().unwrap().is_none()
    }
}

async fn pass_on(mut client: UnixStream, mut server: UnixStream, next: Next) {
    let (mut asked, mut answered) = (vec![0; 1 << 16], vec![0; 1 << 16]);
    loop {
        tokio::select! {
            read = client.read(&mut asked) => {
                let Ok(len @ 1..) = read else { return };
                let fate = next.lock().unwrap().take_if(|(word, _)| {
                    asked[..len].windows(word.len()).any(|words| words == *word)
                });
                match fate {
                    None => server.write_all(&asked[..len]).await.unwrap(),
                    Some((_, Fate::AnswerLost)) => {
                        server.write_all(&asked[..len]).await.unwrap();
                        let answer = server.read(&mut answered).await.unwrap();
                        assert!(answer > 0, "it has answered");
                        return;
                    }
                    Some((_, Fate::QuestionLost)) => return,
                    Some((_, fate)) => {
                        if fate == Fate::Silence {
                            drop(server);
                        }
                        while client.read(&mut asked).await.is_ok_and(|len| len > 0) {}
                        return;
                    }
                }
            }
            read = server.read(&mut answered) => {
                let Ok(len @ 1..) = read else { return };
                if client.write_all(&answered[..len]).await.is_err() {
                    return;
                }
            }
        }
    }
}

/// One decision and what it adds to a node's record.
async fn decide(db: &Database) -> Result<Vec<Committed>, StoreError> {
    let lease = db.lease().await;
    let mut commit = decisions([cert(job(), 0, b"output")]);
    commit.nodes.push(NodeDelta {
        node_key: node(1),
        add: NodeRecord {
            accepted: 1,
            ..NodeRecord::default()
        },
        reputation: None,
        ban_reason: None,
    });
    commit.evidence.push(b"evidence".to_vec());
    db.store.commit_decisions(&lease, &commit, NOW).await
}

fn job() -> shared::ids::JobId {
    crate::store::fixture::job(ANN, "job", 1).id
}

/// Checks that the decision is counted exactly once.
async fn is_counted_once(db: &Database) {
    let row = db.store.node_get(node(1)).await.unwrap().unwrap();
    assert_eq!(row.record.accepted, 1);
    let record = db.job_record(job()).await;
    assert_eq!((record.accepted, record.votes), (1, 3));
    assert_eq!(db.store.ledger_uncut(10, 1 << 20).await.unwrap().len(), 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_commit_whose_answer_is_lost_is_not_done_twice() {
    let between = Between::start().await;
    let db = between.open(Timeouts::default()).await;
    db.running_job("job", 1).await;
    between.when_it_says(b"COMMIT\0", Fate::AnswerLost);
    let answers = decide(&db).await.unwrap();
    assert!(between.has_happened());
    assert!(
        matches!(answers[..], [Committed::First { .. }]),
        "{answers:?}"
    );
    is_counted_once(&db).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_commit_that_the_server_never_heard_is_an_error_and_can_be_done_again() {
    let between = Between::start().await;
    let db = between.open(Timeouts::default()).await;
    db.running_job("job", 1).await;
    between.when_it_says(b"COMMIT\0", Fate::QuestionLost);
    let lost = decide(&db).await;
    assert!(between.has_happened() && lost.is_err(), "{lost:?}");
    let answers = decide(&db).await.unwrap();
    assert!(
        matches!(answers[..], [Committed::First { .. }]),
        "{answers:?}"
    );
    is_counted_once(&db).await;
}

#[tokio::test]
async fn a_server_that_is_gone_without_a_word_holds_nothing_up_for_long() {
    let between = Between::start().await;
    let timeouts = Timeouts {
        statement: Duration::from_mins(1),
        ping: Duration::from_millis(500),
    };
    let db = between.open(timeouts).await;
    db.running_job("job", 1).await;
    for word in [&b"INTO decisions"[..], b"COMMIT\0", b"BEGIN"] {
        between.when_it_says(word, Fate::Silence);
        let silence = async {
            between.until_happened().await;
            tokio::time::pause();
            tokio::time::advance(timeouts.statement).await;
            tokio::time::resume();
        };
        let deciding = async { tokio::join!(decide(&db), silence).0 };
        let lost = tokio::time::timeout(Duration::from_mins(3), deciding).await;
        lost.expect("it has a time limit").unwrap_err();
    }
    decide(&db).await.unwrap();
    is_counted_once(&db).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_that_never_answers_does_not_hold_up_the_start() {
    let dir = temp_dir();
    // Nothing accepts connections here, so they wait.
    let _listener = UnixListener::bind(dir.path().join(".s.PGSQL.5432")).unwrap();
    let url = format!("postgres://test@localhost/x?host={}", dir.path().display());
    let target = StoreTarget::Postgres(url.parse().unwrap());
    let timeouts = Timeouts {
        statement: Duration::from_millis(500),
        ping: Duration::from_millis(500),
    };
    let opening = Store::open_with(&target, with(timeouts));
    let refused = tokio::time::timeout(Duration::from_mins(1), opening).await;
    let refused = refused.expect("it has a time limit").unwrap_err();
    let refused = refused.to_string();
    assert!(refused.contains("has not answered"), "{refused}");
}

/// PostgreSQL ends the session of a leader that freezes in a transaction, and with it the lock on
/// the lease.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_coordinator_takes_over_from_one_that_freezes_in_a_transaction() {
    let between = Between::start().await;
    let timeouts = Timeouts {
        statement: Duration::from_hours(1),
        ping: Duration::from_hours(1),
    };
    let db = between.open(timeouts).await;
    db.running_job("job", 1).await;
    let other = db.open_again().await.unwrap();
    between.when_it_says(b"INTO decisions", Fate::Frozen);
    let taking_over = async {
        between.until_happened().await;
        let expired = NOW.plus(60_001);
        other.lease_take("leader", "other", expired, 60_000).await
    };
    tokio::select! {
        decided = decide(&db) => panic!("it is frozen: {decided:?}"),
        taken = taking_over => assert!(taken.unwrap().is_some()),
    }
}

/// These sessions have no timeouts, so only the new leader can end them.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sessions_of_a_frozen_leader_are_ended_once_its_lease_has_expired() {
    let url = postgres::new_database();
    let target = StoreTarget::Postgres(url.parse().unwrap());
    let store = Store::open(&target).await.unwrap();
    let take = async |owner, now| store.lease_take("leader", owner, now, 1000).await.unwrap();
    assert!(take("frozen", NOW).await.is_some());
    let mut bystander = PgConnection::connect(&url).await.unwrap();
    let reading = sqlx::raw_sql("BEGIN; SELECT name FROM leases").execute(&mut bystander);
    reading.await.unwrap();
    let mut frozen = tokio::task::JoinSet::new();
    for _ in 0..3 {
        let mut session = PgConnection::connect(&url).await.unwrap();
        frozen.spawn(async move {
            let fence = sqlx::raw_sql("BEGIN; UPDATE leases SET epoch = epoch");
            let _ = sqlx::Executor::execute(&mut session, fence).await;
            std::future::pending::<()>().await;
        });
    }
    let stalled = "SELECT COUNT(*) FROM pg_stat_activity WHERE datname = current_database() \
         AND query LIKE 'BEGIN; UPDATE%' AND query_start < now() - interval '5 seconds'";
    let mut looks = tokio::time::interval(Duration::from_millis(500));
    let began = looks.tick().await;
    while postgres::ask(&url, stalled) != ["3"] {
        assert!(looks.tick().await - began < Duration::from_mins(1));
    }
    assert_eq!(take("other", NOW.plus(999)).await, None);
    assert_eq!(postgres::ask(&url, stalled), ["3"]);
    assert!(take("other", NOW.plus(1000)).await.is_some());
    bystander.ping().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_lease_is_renewed_and_decisions_are_committed_while_requests_hold_all_connections() {
    let between = Between::start().await;
    let db = between.open(Timeouts::default()).await;
    db.running_job("job", 1).await;
    let StoreTarget::Postgres(url) = &between.target else {
        panic!("it is PostgreSQL");
    };
    let mut lock = PgConnection::connect(url.as_str()).await.unwrap();
    let locking = sqlx::raw_sql("BEGIN; LOCK TABLE tokens").execute(&mut lock);
    locking.await.unwrap();
    let mut requests = tokio::task::JoinSet::new();
    for _ in 0..32 {
        let store = db.store.clone();
        requests.spawn(async move { store.tokens_page(None, 1).await });
    }
    let refused = requests.join_next().await.unwrap().unwrap();
    assert!(matches!(
        refused,
        Err(StoreError::Database(sqlx::Error::PoolTimedOut))
    ));
    let (lease, reserved) = (db.lease().await, db.store.reserved());
    assert!(db.store.lease_renew(&lease, NOW, 60_000).await.unwrap());
    let commit = decisions([cert(job(), 0, b"output")]);
    reserved
        .commit_decisions(&lease, &commit, NOW)
        .await
        .unwrap();
}

/// A pooler gives the session to another client after each transaction.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_time_limits_of_a_transaction_end_with_it() {
    const TIMES: u32 = 20;
    let db = Database::postgres().await;
    let lease = db.lease().await;
    for sql in [
        "CREATE TABLE seen (is_limited BOOLEAN)",
        "CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN \
         INSERT INTO seen \
         VALUES (current_setting('idle_in_transaction_session_timeout') <> '0'); \
         RETURN NEW; END $$",
        "CREATE TRIGGER see BEFORE UPDATE ON leases FOR EACH ROW EXECUTE FUNCTION see()",
    ] {
        db.execute(sql).await;
    }
    for _ in 0..TIMES {
        db.store.lease_check(&lease).await.unwrap();
    }
    // These are no transactions. They use the same session, that of the lease.
    for _ in 0..TIMES {
        assert!(db.store.lease_renew(&lease, NOW, 60_000).await.unwrap());
    }
    let limited = db.count("SELECT COUNT(*) FROM seen WHERE is_limited");
    assert_eq!(limited.await, i64::from(TIMES));
    let free = db.count("SELECT COUNT(*) FROM seen WHERE NOT is_limited");
    assert_eq!(free.await, i64::from(TIMES));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn postgresql_is_reached_with_tls_and_a_missing_password_is_explained() {
    let server = tokio::task::spawn_blocking(TlsServer::start).await.unwrap();
    let secure = format!(
        "{}?sslmode=verify-full&sslrootcert={}",
        server.url,
        server.certificate.display()
    );
    let open = async |url: &str| Store::open(&StoreTarget::Postgres(url.parse().unwrap())).await;
    let with_password = secure.replace("test@", "test:secret@");
    open(&with_password).await.unwrap().close().await;
    let refused = open(&secure).await.unwrap_err().to_string();
    for words in [
        "password authentication failed",
        "~/.pgpass",
        "HOST:PORT:DATABASE:USER:PASSWORD",
    ] {
        assert!(refused.contains(words), "{refused}");
    }
}
