//! Access tokens: `admin/tokens`. Tokens have scopes. Only their hashes are stored, and a secret is
//! shown once.

use super::whole_number;
use crate::ids::UnixMs;
use serde::{Deserialize, Serialize};

/// Beginning of the name of the admin token that a coordinator creates for its operator.
pub const ADMIN_TOKEN_NAME: &str = "admin of the data directory";

/// What a token allows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub enum Scope {
    /// Post and cancel jobs.
    #[serde(rename = "jobs:write")]
    JobsWrite,
    /// Read every job, its inputs and outputs.
    #[serde(rename = "jobs:read")]
    JobsRead,
    /// Publish programs.
    #[serde(rename = "programs:write")]
    ProgramsWrite,
    /// Mark nodes as proven.
    #[serde(rename = "nodes:write")]
    NodesWrite,
    /// Read metrics from other machines than the coordinator's own.
    #[serde(rename = "metrics:read")]
    MetricsRead,
    /// Everything, including tokens and keys.
    #[serde(rename = "admin")]
    Admin,
    /// A scope that this version does not know.
    #[serde(rename = "unknown", skip_deserializing)]
    Unknown,
}

impl Scope {
    pub const ALL: [Self; 6] = [
        Self::JobsWrite,
        Self::JobsRead,
        Self::ProgramsWrite,
        Self::NodesWrite,
        Self::MetricsRead,
        Self::Admin,
    ];

    /// Text form, such as `jobs:write`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::JobsWrite => "jobs:write",
            Self::JobsRead => "jobs:read",
            Self::ProgramsWrite => "programs:write",
            Self::NodesWrite => "nodes:write",
            Self::MetricsRead => "metrics:read",
            Self::Admin => "admin",
            Self::Unknown => "unknown",
        }
    }
}

impl std::str::FromStr for Scope {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        Self::ALL
            .into_iter()
            .find(|scope| scope.as_str() == text)
            .ok_or_else(|| {
                let known: Vec<_> = Self::ALL.iter().map(|scope| scope.as_str()).collect();
                format!("unknown scope {text:?}; use one of {}", known.join(", "))
            })
    }
}

/// Request to create a token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateToken {
    /// Purpose of the token, for people; at most 100 characters.
    #[cfg_attr(feature = "openapi", schema(max_length = 100))]
    pub name: String,
    /// Scopes of the token, at least one.
    #[cfg_attr(feature = "openapi", schema(min_items = 1))]
    pub scopes: Vec<Scope>,
    /// Lifetime in days; absent if the token never expires.
    #[serde(default, deserialize_with = "whole_number::option")]
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 36525))]
    pub expires_in_days: Option<u32>,
}

/// A token without its secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TokenView {
    /// Id of the token, which is also the visible beginning of its secret.
    pub id: String,
    /// Purpose of the token.
    pub name: String,
    /// Scopes of the token.
    #[serde(deserialize_with = "crate::api::unknown::scopes")]
    pub scopes: Vec<Scope>,
    /// When it was created.
    pub created_at_ms: UnixMs,
    /// When it expires.
    pub expires_at_ms: Option<UnixMs>,
    /// When it was last used, to the minute.
    pub last_used_at_ms: Option<UnixMs>,
    /// When it was revoked.
    pub revoked_at_ms: Option<UnixMs>,
    /// Id of the token that has created it. Absent for the admin token of a data directory.
    #[serde(default)]
    pub created_by: Option<String>,
}

/// Request to revoke a token.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RevokeToken {
    /// Whether to revoke the tokens that it has created too, and those that they have created. The
    /// token itself may then be revoked already.
    #[serde(default)]
    pub recursive: bool,
}

/// The answer to [`RevokeToken`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TokenRevocation {
    /// The tokens that it has created, directly or through others, and that were valid until this
    /// request. They still are, unless the request was recursive.
    pub created: Vec<TokenView>,
}

/// A new token. Its secret is shown only here.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TokenCreated {
    /// The token.
    pub token: TokenView,
    /// The secret, for `Authorization: Bearer …`.
    pub secret: String,
}
