//! CPU time of the whole machine. That of our own children would leave out PostgreSQL and most of
//! Chromium, whose processes no test waits for.

/// Ticks per second in `/proc/stat` (`USER_HZ` in `proc_stat(5)`).
const TICKS: u64 = 100;

/// Seconds that all cores have worked since the machine started. `None` except on Linux.
pub(super) fn seconds() -> Option<u64> {
    seconds_in(&std::fs::read_to_string("/proc/stat").ok()?)
}

/// The first line begins with the columns user, nice and system.
fn seconds_in(stat: &str) -> Option<u64> {
    let columns = stat.strip_prefix("cpu ")?.split_whitespace().take(3);
    let ticks: Option<u64> = columns.map(|ticks| ticks.parse::<u64>().ok()).sum();
    Some(ticks? / TICKS)
}

#[cfg(test)]
mod tests {
    #[test]
    fn idle_time_does_not_count() {
        let stat = "cpu  1000 200 300 90000 700 0 0 0 0 0\ncpu0 500 100 150 45000";
        assert_eq!(super::seconds_in(stat), Some(15));
    }
}
