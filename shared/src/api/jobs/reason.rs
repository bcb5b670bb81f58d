//! Why a job has ended, is ending or runs again, if its state does not say it. Coordinators store
//! and report these words, and pages have a text for each.

/// A reason that coordinators report in `reason` of a job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum JobReason {
    /// Its submitter cancels it.
    Cancelling,
    /// Its deadline has passed, and the ledger does not have its end yet.
    Expiring,
    /// Its operator stops it.
    Stopping,
    /// Its deadline passed.
    Expired,
    /// Its deadline passed before its inputs were uploaded.
    LateInputs,
    /// Its submitter lost the permission to read its source before it began.
    UnreadableSource,
    /// Its program was withdrawn before its inputs were uploaded.
    WithdrawnProgram,
    /// The same for its selection policy.
    WithdrawnPolicy,
    /// It runs again, because the referee has contradicted a certificate.
    Contradicted,
    /// Its data, or the source that it reads, was deleted on request.
    Deleted,
    /// The server has lost an input, a file or the program of the job.
    Lost,
    /// As many tasks have failed as its submitter has allowed.
    TooManyFailures,
}

impl JobReason {
    const ALL: [Self; 12] = [
        Self::Cancelling,
        Self::Expiring,
        Self::Stopping,
        Self::Expired,
        Self::LateInputs,
        Self::UnreadableSource,
        Self::WithdrawnProgram,
        Self::WithdrawnPolicy,
        Self::Contradicted,
        Self::Deleted,
        Self::Lost,
        Self::TooManyFailures,
    ];

    /// Words for the API. Databases have them too, so they never change.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Cancelling => "the job is being cancelled",
            Self::Expiring => "the job's deadline has passed",
            Self::Stopping => "the operator stops the job",
            Self::Expired => "its deadline passed",
            Self::LateInputs => "its deadline passed before its inputs were there",
            Self::UnreadableSource => "its submitter may not read its data any longer",
            Self::WithdrawnProgram => "its program was withdrawn before its inputs were there",
            Self::WithdrawnPolicy => {
                "its selection policy was withdrawn before its inputs were there"
            }
            Self::Contradicted => "the referee contradicts one of its certificates",
            Self::Deleted => "its data was deleted",
            Self::Lost => "the server has lost data that it needs; post it again",
            Self::TooManyFailures => "too many of its tasks have failed",
        }
    }

    /// The reason that has these words. `None` for those of another version.
    pub fn from_words(words: &str) -> Option<Self> {
        let mut all = Self::ALL.into_iter();
        all.find(|reason| reason.words() == words)
    }
}

#[cfg(test)]
mod tests {
    use super::JobReason;

    #[test]
    fn each_reason_is_found_by_its_words() {
        for reason in JobReason::ALL {
            assert_eq!(JobReason::from_words(reason.words()), Some(reason));
        }
        assert_eq!(JobReason::from_words("it rained"), None);
    }
}
