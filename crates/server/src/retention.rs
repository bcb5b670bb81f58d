//! How long results are kept. A server records what it has promised, so that a start without
//! `--keep-days` deletes nothing early.

pub const DEFAULT_DAYS: u32 = 30;

/// The days to keep results for, and the new record if it differs from the `recorded` one.
pub fn keep_days(named: Option<u32>, recorded: Option<&str>) -> (u32, Option<String>) {
    let before = recorded.and_then(|days| days.parse().ok());
    let before = before.unwrap_or(DEFAULT_DAYS);
    let days = named.unwrap_or(before.max(DEFAULT_DAYS));
    if named.is_none() && days != DEFAULT_DAYS {
        tracing::info!(days, "results are kept as long as --keep-days said before");
    }
    (days, (days != before).then(|| days.to_string()))
}

#[cfg(test)]
mod tests {
    use super::keep_days;

    #[test]
    fn only_the_operator_shortens_the_time() {
        let changed = |days: u32| (days, Some(days.to_string()));
        assert_eq!(keep_days(None, None), (30, None));
        assert_eq!(keep_days(Some(3650), None), changed(3650));
        assert_eq!(keep_days(None, Some("3650")), (3650, None));
        assert_eq!(keep_days(Some(7), Some("3650")), changed(7));
        assert_eq!(keep_days(None, Some("7")), changed(30));
    }
}
