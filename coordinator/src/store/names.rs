//! Lets the store's SQL name the variants of its enums.

/// Like `concat!`, and replaces the [names](super::numbers::NAMES) in braces by their numbers.
macro_rules! named {
    ($($part:expr),+ $(,)?) => {
        server::sql_with_names!($crate::store::numbers::NAMES; $($part),+)
    };
}
pub(super) use named;

#[cfg(test)]
mod tests {
    #[test]
    fn variants_and_lists_become_their_numbers() {
        let statement = named!(
            "kind IN ({EntryKind::Job}, {EntryKind::StandingJobDone})",
            " AND state IN ({ReviewState::IN_DOUBT})"
        );

        assert_eq!(statement, "kind IN (0, 14) AND state IN (1, 2, 3, 4, 5, 7)");
    }
}
