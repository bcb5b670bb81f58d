//! How a job's nonce says that its tasks get whole lines (LEDGER.md section 2, Job).

use crate::ids::JobNonce;
use crate::job::split::SplitSpec;
use crate::job::{Input, Job};

/// End of the nonce of a job whose split cuts no line. A random nonce ends like this once in four
/// billion.
const WHOLE_LINES: &[u8; 4] = b"line";

/// Whether the job says that its tasks get whole lines.
pub fn has_whole_lines(job: &Job) -> bool {
    match job.input {
        Input::Range(_) => true,
        Input::Chunks | Input::Source { .. } => job.nonce.0.ends_with(WHOLE_LINES),
        Input::Subset { .. } => false,
    }
}

/// Whether a chunk of this split may end in the middle of a line.
pub const fn cuts_lines(split: &SplitSpec) -> bool {
    matches!(split, SplitSpec::Bytes { .. } | SplitSpec::Records { .. })
}

/// Nonce of a job over chunks or a source, which says whether its split cuts lines. 12 of the
/// `drawn` bytes stay random.
pub fn nonce(drawn: JobNonce, split: &SplitSpec) -> JobNonce {
    let mut nonce = drawn;
    if let Some(end) = nonce.0.last_chunk_mut() {
        if !cuts_lines(split) {
            *end = *WHOLE_LINES;
        } else if *end == *WHOLE_LINES {
            *end = [0; 4];
        }
    }
    nonce
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nonce_says_whether_the_split_keeps_lines() {
        let ends = |nonce: JobNonce| nonce.0.ends_with(WHOLE_LINES);
        let (lines, bytes) = ("lines:9".parse().unwrap(), "bytes:9".parse().unwrap());
        let drawn = JobNonce([7; 16]);
        assert!(ends(nonce(drawn, &lines)));
        assert_eq!(nonce(drawn, &lines).0[..12], drawn.0[..12]);
        assert_eq!(nonce(drawn, &bytes), drawn);
        let unlucky = nonce(drawn, &lines);
        assert!(!ends(nonce(unlucky, &bytes)));
    }
}
