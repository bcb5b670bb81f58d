//! Errors on the submitter's page: a code, for which the page has a text in the reader's language,
//! and details.

use crate::cause::Cause;
use serde::{Deserialize, Serialize};
use shared::api::problem::{Problem, ProblemCode};
use shared::ids::UnixMs;

/// An error for the page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PageError {
    /// Kind of error, for which pages have a text.
    pub code: ErrorCode,
    /// Details, in English.
    pub detail: String,
    /// Name of the program's arg, or of the limit, that is wrong, if any.
    pub arg: Option<String>,
    /// What the user can mend, if it is known. Pages say it instead of the details.
    pub cause: Option<Cause>,
}

/// Kind of error.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ErrorCode {
    /// The data of the job was deleted on request.
    Deleted,
    /// A file is not in the encoding that the user has named.
    Encoding,
    /// The coordinator does not answer.
    Unreachable,
    /// The coordinator is busy. Try again later.
    Busy,
    /// What a check needs from the ledger cannot be read now. Nothing speaks against the result.
    Unavailable,
    /// It does not exist, or it belongs to another key.
    NotFound,
    /// The outputs of the job were deleted.
    Expired {
        /// They were kept until this time.
        kept_until_ms: Option<UnixMs>,
    },
    /// The key is not approved on this coordinator.
    NotApproved,
    /// The coordinator refuses. The details say why.
    Refused,
    /// The answer does not follow this protocol.
    NotUnderstood,
    /// The server has another ledger than before.
    OtherLedger,
    /// The bytes do not match what was signed. They are not used.
    Tampered,
    /// There is no key to sign with.
    NoKey,
    /// The key cannot be used.
    Key,
    /// The browser's storage does not return the stored key, or does not say whether there is one.
    KeyUnreadable,
    /// The module or its manifest is refused.
    Program,
    /// No program is chosen.
    NoProgram,
    /// The input is missing.
    NoInput,
    /// A required arg is missing.
    NoArg,
    /// A file is too large.
    TooLarge,
    /// The input cannot be cut as the draft says.
    Split,
    /// The parameters of a sweep are refused.
    Sweep,
    /// The files of a job are refused or missing.
    Files,
    /// The args do not fit the program.
    Args,
    /// The selection policy is incomplete or unknown.
    Policy,
    /// A limit or the seed is not valid.
    Limits,
    /// The signed job would break a rule.
    Job,
    /// The rules of a study, or a question, cannot be used.
    Rules,
    /// The input has changed since it was hashed.
    InputChanged,
    /// The data comes from a result that is known to be wrong.
    WrongData,
    /// A guest failed.
    Guest,
    /// It was stopped.
    Stopped,
    /// The browser lacks a required feature.
    Browser,
}

impl PageError {
    pub fn new(code: ErrorCode, detail: impl Into<String>) -> Self {
        Self {
            code,
            detail: detail.into(),
            arg: None,
            cause: None,
        }
    }

    /// Sets the cause.
    #[must_use]
    pub fn caused_by(mut self, cause: impl Into<Option<Cause>>) -> Self {
        self.cause = cause.into();
        self
    }

    /// Whether the draft is only incomplete. Pages do not show this as an error.
    pub const fn is_missing(&self) -> bool {
        matches!(
            self.code,
            ErrorCode::NoProgram | ErrorCode::NoInput | ErrorCode::NoArg | ErrorCode::Policy
        )
    }

    /// Converts a coordinator's error.
    pub fn of_problem(problem: &Problem) -> Self {
        let code = match problem.code {
            ProblemCode::NotFound => ErrorCode::NotFound,
            ProblemCode::NotApproved
            | ProblemCode::ForeignOrigin
            | ProblemCode::Unauthenticated => ErrorCode::NotApproved,
            ProblemCode::Busy
            | ProblemCode::RateLimited
            | ProblemCode::NotLeader
            | ProblemCode::Draining => ErrorCode::Busy,
            ProblemCode::InputWrong => ErrorCode::WrongData,
            ProblemCode::SumInvalid => ErrorCode::Rules,
            _ => ErrorCode::Refused,
        };
        let mut detail = problem.title.clone();
        if !problem.detail.is_empty() && problem.detail != problem.title {
            detail = format!("{detail}: {}", problem.detail);
        }
        Self::new(code, detail)
    }

    /// Whether the same request may succeed a little later.
    pub const fn is_temporary(&self) -> bool {
        matches!(
            self.code,
            ErrorCode::Unreachable | ErrorCode::Busy | ErrorCode::Unavailable
        )
    }
}
