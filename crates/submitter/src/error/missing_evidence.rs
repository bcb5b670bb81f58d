//! Evidence that a check needs, and that cannot be had.
//!
//! Its absence proves nothing: an honest storage node that was away lacks the same records as a
//! server that hides them. So the check neither passes nor fails. Evidence that contradicts is a
//! [`LedgerError::Broken`](crate::log::error::LedgerError::Broken), a contradiction of two
//! checkpoints, a [`VerifyError`](shared::job::verified_job::VerifyError) or a wrong hash.

use std::path::PathBuf;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MissingEvidence {
    /// A checkpoint or an entry shows that the ledger has this part.
    #[error(
        "the ledger cannot be checked now: {at} does not have {part}. Try again later, or read another copy of the ledger"
    )]
    Part {
        /// The server or folder.
        at: String,
        part: String,
    },
    /// The server says that it has something which no checkpoint covers yet.
    #[error(
        "{what} cannot be checked now: it is not on the ledger yet, or the storage nodes that answer are behind. Try again later"
    )]
    NotCovered { what: &'static str },
    /// The server lacks entries that were seen before. Another server has them.
    #[error(
        "{at} is behind: it has {size} entries of this ledger, {kept} were seen before and extend them. Nothing is wrong with the ledger; ask again later, or another server"
    )]
    Behind { at: String, size: u64, kept: u64 },
    /// The server lacks entries that were seen before, and a quorum of storage nodes is silent.
    #[error(
        "{at} has {size} entries of this ledger, but {kept} were seen before. The storage nodes that may have the rest do not answer; try again when they are back"
    )]
    Unconfirmed { at: String, size: u64, kept: u64 },
    #[error("the export is incomplete: {0} is missing. Copy or export the job again")]
    ExportFile(PathBuf),
}

impl MissingEvidence {
    /// Whether it may be there when the same place is asked again.
    pub const fn is_temporary(&self) -> bool {
        !matches!(self, Self::ExportFile(_))
    }
}
