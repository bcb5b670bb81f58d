//! The column OWNER of lists: the first digits of a key, and for admins its note.

use super::coordinator_args::{CoordinatorArgs, Session};
use super::print::{plain, table};
use shared::ids::SubmitterKey;
use std::collections::BTreeMap;

const DIGITS: usize = 8;

/// The notes of keys. `None` for a list without the column.
#[derive(Debug)]
pub(super) struct Owners(Option<BTreeMap<SubmitterKey, String>>);

impl Owners {
    /// For a list that has entries of all keys.
    pub(super) async fn of_all(session: &Session) -> Self {
        if session.print.is_json() {
            return Self(None);
        }
        // Only admins may read the notes. Everybody else sees the digits alone.
        let keys = session.client.noted_keys().await.unwrap_or_default();
        let notes = keys.into_iter().map(|key| (key.key, key.note));
        Self(Some(notes.collect()))
    }

    /// For a list that has entries of others only for a user with a token.
    pub(super) async fn of_others(session: &Session, coordinator: &CoordinatorArgs) -> Self {
        if session.client.key().is_some() && !coordinator.has_token_file() {
            return Self(None);
        }
        Self::of_all(session).await
    }

    /// Formats a table, with the owner of each row `before` the column of that name.
    pub(super) fn table(
        &self,
        head: &[&str],
        before: &str,
        rows: impl Iterator<Item = (SubmitterKey, Vec<String>)>,
    ) -> String {
        let Some(notes) = &self.0 else {
            return table(head, rows.map(|(_, row)| row));
        };
        let at = head.iter().take_while(|name| **name != before).count();
        let mut head = head.to_vec();
        head.insert(at, "OWNER");
        let rows = rows.map(|(key, mut row)| {
            let digits: String = key.to_string().chars().take(DIGITS).collect();
            let note = plain(notes.get(&key).map_or("", String::as_str));
            row.insert(at, format!("{digits} {note}").trim_end().to_owned());
            row
        });
        table(&head, rows)
    }
}
