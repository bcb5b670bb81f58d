//! Short forms of ids, keys and hashes: their first digits.

use shared::ids::JobId;

/// First digits of a key or hash, enough to compare by eye.
pub(crate) fn short(hex: &str) -> String {
    hex.chars().take(12).chain(['…']).collect()
}

/// First digits of a job's id. File names have them, and the command line accepts them.
pub(crate) fn short_id(id: JobId) -> String {
    id.to_string().chars().take(8).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_beginning_is_marked_where_nobody_has_to_type_it() {
        assert_eq!(short(&"ab".repeat(32)), "abababababab…");
        assert_eq!(short_id(JobId([0xab; 32])), "abababab");
    }
}
