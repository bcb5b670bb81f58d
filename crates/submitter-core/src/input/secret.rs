//! What users are told about a file that probably holds a secret. The rule that finds such files is
//! in `submitter`, because servers and volunteers need none.

use serde::{Deserialize, Serialize};

/// What was found in a file. It never has the secret itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Secret {
    PrivateKey,
    /// A password or an access token.
    Password,
    /// The file is a workbook that would be sent whole, with cells that its author does not see.
    HiddenCells,
}

impl Secret {
    /// Follows "has".
    pub const fn words(self) -> &'static str {
        match self {
            Self::PrivateKey => "a private key",
            Self::Password => "a password or token",
            Self::HiddenCells => "hidden sheets, rows or columns",
        }
    }
}
