//! Stops a server between two of its queries, so that a test can change something just then.

use sqlx::{Connection as _, PgConnection};
use std::time::Duration;
use tests::server::TestServer;

/// Whether another connection waits for a lock of this one.
const IS_WAITED_FOR: &str = "SELECT EXISTS (SELECT 1 FROM pg_locks \
     WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid)))";

/// A transaction that keeps the server from reading a table of its PostgreSQL database.
pub(super) struct TableLock(PgConnection);

impl TableLock {
    pub(super) async fn take(server: &TestServer, table: &str) -> Self {
        let url = server.postgres.as_ref().expect("it uses PostgreSQL");
        let mut lock = Self(PgConnection::connect(url).await.unwrap());
        lock.execute(&format!("BEGIN; LOCK TABLE {table}")).await;
        lock
    }

    /// Waits until a query of the server waits for the table.
    pub(super) async fn until_waited_for(&mut self) {
        let waited_for = async {
            let query = || sqlx::query_scalar::<_, bool>(IS_WAITED_FOR);
            while !query().fetch_one(&mut self.0).await.unwrap() {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        let waited_for = tokio::time::timeout(Duration::from_mins(1), waited_for);
        waited_for.await.expect("the server reads the table");
    }

    /// The query that waits will see what these statements change.
    pub(super) async fn execute(&mut self, statements: &str) {
        let statements = sqlx::AssertSqlSafe(statements.to_owned());
        let done = sqlx::raw_sql(statements).execute(&mut self.0).await;
        done.unwrap();
    }

    pub(super) async fn release(mut self) {
        self.execute("COMMIT").await;
    }
}
