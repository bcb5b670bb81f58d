//! Numbers of chunks and tasks in messages.

use shared::api::sources::CopyDifference;

/// Maximum number of groups of chunks that a message names.
const MAX_NAMED: usize = 20;
/// Stands for the chunks that are not named.
const MORE: &str = "…";

/// Ascending numbers with their ranges, such as `0, 4, 7-9`.
pub(super) fn ranges(numbers: &[u32]) -> String {
    let mut groups = groups(numbers);
    if groups.len() > MAX_NAMED {
        groups.truncate(MAX_NAMED);
        groups.push(MORE.to_owned());
    }
    groups.join(", ")
}

/// Each run of consecutive numbers, such as `4` or `7-9`.
pub(crate) fn groups(numbers: &[u32]) -> Vec<String> {
    let groups = numbers.chunk_by(|one, next| one.checked_add(1) == Some(*next));
    let groups = groups.map(|group| match group {
        [first, .., last] => format!("{first}-{last}"),
        [only] => only.to_string(),
        [] => String::new(),
    });
    groups.collect()
}

/// How many chunks of its original a copy lacks, and which, such as `3 (0, 4-5)`.
pub(super) fn lacking(difference: &CopyDifference) -> String {
    let total = difference.chunks_total;
    if difference.chunks.is_empty() {
        return total.to_string();
    }
    let mut named = ranges(&difference.chunks);
    // The coordinator names only the first ones.
    if total as usize > difference.chunks.len() && !named.ends_with(MORE) {
        named = format!("{named}, {MORE}");
    }
    format!("{total} ({named})")
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::UnixMs;

    #[test]
    fn neighbours_are_named_as_a_range() {
        assert_eq!(ranges(&[0, 4, 7, 8, 9, 11, 12]), "0, 4, 7-9, 11-12");
        let many: Vec<u32> = (0..100).map(|number| number * 2).collect();
        let text = ranges(&many);
        assert!(text.ends_with("36, 38, …"), "{text}");
    }

    #[test]
    fn chunks_that_a_copy_lacks_are_counted_and_named() {
        let said = |chunks: &[u32], chunks_total| {
            lacking(&CopyDifference {
                since_ms: UnixMs(0),
                chunks: chunks.to_vec(),
                chunks_total,
                other_chunks: 0,
            })
        };
        assert_eq!(said(&[], 0), "0");
        assert_eq!(said(&[0, 4, 5], 3), "3 (0, 4-5)");
        assert_eq!(said(&[0, 1], 500), "500 (0-1, …)");
    }
}
