//! Counts writes that change who may see a job. The API keeps listings and links in memory while
//! the count stays the same.

use super::{Result, Store};
use sqlx::Any;
use sqlx::any::AnyArguments;
use sqlx::query::Query;
use std::sync::atomic::Ordering;

impl Store {
    /// Number of writes to listings and links by this process. Read it before the listing or link.
    pub fn audience_changes(&self) -> u64 {
        self.audience_changes.load(Ordering::SeqCst)
    }

    /// Writes a listing or a link. Returns the number of changed rows.
    pub(super) async fn change_audience(&self, write: Query<'_, Any, AnyArguments>) -> Result<u64> {
        let written = write.execute(&self.writer).await;
        // An error may come after the commit, so it counts too.
        self.audience_changes.fetch_add(1, Ordering::SeqCst);
        Ok(written?.rows_affected())
    }
}
