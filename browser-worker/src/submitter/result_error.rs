//! Why a result is not accepted.

use page_protocol::submit::{ErrorCode, Fault, PageError};
use shared::job::verified_job::VerifyError;
use shared::ledger::bundle::BundleFault;
use submitter::collection::CollectError;
use submitter::error::ClientError;
use submitter::log::error::LedgerError;
use submitter::reader::ReadError;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum ResultError {
    /// A rule is broken.
    Broken(Fault),
    /// A request or this browser failed. The result itself may be correct.
    Page(PageError),
}

impl ResultError {
    /// For pages that show both alike.
    pub(super) fn into_error(self) -> PageError {
        match self {
            Self::Broken(Fault { rule, words }) if rule.is_empty() => {
                PageError::new(ErrorCode::Tampered, words)
            }
            Self::Broken(Fault { rule, words }) => {
                PageError::new(ErrorCode::Tampered, format!("rule {rule}: {words}"))
            }
            Self::Page(error) => error,
        }
    }
}

impl From<VerifyError> for ResultError {
    fn from(error: VerifyError) -> Self {
        Self::Broken(Fault::read(&error.to_string()))
    }
}

impl From<BundleFault> for ResultError {
    fn from(fault: BundleFault) -> Self {
        Self::Broken(Fault::read(&fault.to_string()))
    }
}

impl From<PageError> for ResultError {
    fn from(error: PageError) -> Self {
        match error.code {
            ErrorCode::Tampered => Self::Broken(Fault::read(&error.detail)),
            _ => Self::Page(error),
        }
    }
}

impl From<ClientError> for ResultError {
    fn from(error: ClientError) -> Self {
        PageError::from(error).into()
    }
}

impl From<CollectError> for ResultError {
    fn from(error: CollectError) -> Self {
        match error {
            CollectError::Client(error) => error.into(),
            CollectError::Verify(error) => error.into(),
        }
    }
}

impl From<ReadError<PageError>> for ResultError {
    fn from(error: ReadError<PageError>) -> Self {
        match error {
            ReadError::Collect(error) => error.into(),
            ReadError::Ledger(error) => error.into(),
            ReadError::Malformed { error, .. } => error.into(),
            ReadError::Computing { error, .. } => error.into(),
            ReadError::Unconfirmed(error) => Self::Broken(Fault::read(&error.to_string())),
        }
    }
}

impl From<LedgerError> for ResultError {
    fn from(error: LedgerError) -> Self {
        match error {
            LedgerError::Client(error) => match PageError::from(error) {
                // The server itself answers, but too few of its storage nodes do.
                error if error.code == ErrorCode::Busy => unavailable(error.detail),
                error => error.into(),
            },
            LedgerError::NoLedger { .. } | LedgerError::NotFound(_) => {
                unavailable(error.to_string())
            }
            error => Self::Broken(Fault::read(&error.to_string())),
        }
    }
}

fn unavailable(detail: String) -> ResultError {
    ResultError::Page(PageError::new(ErrorCode::Unavailable, detail))
}

/// For the submitter's client, which asks the page about heads of the ledger.
impl From<ResultError> for LedgerError {
    fn from(error: ResultError) -> Self {
        match error {
            ResultError::Broken(fault) => Self::broken(&fault.rule, fault.words),
            ResultError::Page(error) => ClientError::from(error).into(),
        }
    }
}
