//! Missing blobs: which blobs of a job or source must still be uploaded.

use shared::api::jobs::JobSubmitted;
use shared::ids::Digest;
use std::collections::BTreeSet;

/// Blobs to upload, each once.
#[derive(Debug)]
pub enum Missing {
    /// Exactly these blobs.
    Listed(BTreeSet<Digest>),
    /// Every blob except these, which are uploaded already. Used when the coordinator's list was
    /// too long to be complete.
    AllBut(BTreeSet<Digest>),
}

impl Missing {
    /// Reads the coordinator's answer to a submission.
    pub fn of(submitted: &JobSubmitted) -> Self {
        Self::new(&submitted.missing, submitted.missing_total)
    }

    /// `listed` are the first of `total` missing blobs.
    pub fn new(listed: &[Digest], total: u64) -> Self {
        if total > listed.len() as u64 {
            Self::AllBut(BTreeSet::new())
        } else {
            Self::Listed(listed.iter().copied().collect())
        }
    }

    /// Whether this blob must still be uploaded.
    pub fn holds(&self, sha256: &Digest) -> bool {
        match self {
            Self::Listed(listed) => listed.contains(sha256),
            Self::AllBut(done) => !done.contains(sha256),
        }
    }

    /// Whether this blob must still be uploaded. Then marks it as uploaded.
    pub fn take(&mut self, sha256: Digest) -> bool {
        match self {
            Self::Listed(listed) => listed.remove(&sha256),
            Self::AllBut(done) => done.insert(sha256),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::JobId;

    fn submitted(missing: &[&[u8]], missing_total: u64) -> JobSubmitted {
        JobSubmitted {
            job_id: JobId([1; 32]),
            missing: missing.iter().map(|bytes| Digest::of(bytes)).collect(),
            missing_total,
            view: None,
        }
    }

    #[test]
    fn a_blob_is_uploaded_once_and_only_when_it_is_missing() {
        let mut missing = Missing::of(&submitted(&[b"a"], 1));
        assert!(missing.take(Digest::of(b"a")));
        assert!(!missing.take(Digest::of(b"a")));
        assert!(!missing.take(Digest::of(b"b")));
    }

    #[test]
    fn what_a_list_leaves_out_is_taken_for_missing() {
        let mut missing = Missing::of(&submitted(&[b"a"], 2));
        assert!(missing.take(Digest::of(b"b")));
        assert!(!missing.take(Digest::of(b"b")));
        assert!(!missing.holds(&Digest::of(b"b")));
        assert!(missing.holds(&Digest::of(b"a")));
    }
}
