//! How long a job took, together with its reruns.

use crate::ids::UnixMs;

/// Time during which a job or one of its reruns was open, from their starts and ends, oldest first.
/// `None` until all have ended.
pub fn took_ms(jobs: impl IntoIterator<Item = (UnixMs, Option<UnixMs>)>) -> Option<u64> {
    let mut total = 0;
    let mut counted_until = UnixMs(0);
    for (began, ended) in jobs {
        total += ended?.since(began.max(counted_until));
        counted_until = counted_until.max(ended?);
    }
    Some(total)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reruns_add_their_time_but_no_gaps_or_overlaps() {
        let job = |began, ended| (UnixMs(began), Some(UnixMs(ended)));
        assert_eq!(
            took_ms([job(10, 50), job(20, 30), job(40, 60), job(900, 905)]),
            Some(55)
        );
        assert_eq!(took_ms([job(10, 50), (UnixMs(60), None)]), None);
    }
}
