//! HTTP API types: JSON bodies for the routes of DESIGN.md section 6, one file per group of routes.
//!
//! Signed or hashed bytes are base64 (standard alphabet, padded), ids are hex, times are Unix ms.

pub mod accounts;
pub mod audit;
pub mod behind;
pub mod blobs;
pub mod bytes64;
pub mod chain;
pub mod deletions;
pub mod disputes;
pub mod doubts;
pub mod downloads;
pub mod embedding;
pub mod events;
pub mod feed;
pub mod gzip;
pub mod health;
pub mod invitations;
pub mod jobs;
pub mod json_text;
pub mod keys;
pub mod ledger;
pub mod nodes;
pub mod problem;
pub mod programs;
pub mod projects;
pub mod public;
pub mod quotas;
pub mod routes;
pub mod sources;
pub mod standing_jobs;
pub mod status;
pub mod storage;
pub mod sums;
pub mod teams;
pub mod tokens;
pub(crate) mod unknown;
pub mod verdict;
mod whole_number;

use serde::{Deserialize, Serialize};

/// Prefix of all routes.
pub const ROOT: &str = "/api/v1";
/// Page size when the request names none.
pub const DEFAULT_PAGE_SIZE: u32 = 50;
/// Largest page size. A larger request is lowered to it.
pub const MAX_PAGE_SIZE: u32 = 1000;
/// Longest lifetime of a token, an approval or a share: a hundred years. A larger number is a
/// typing error.
pub const MAX_ACCESS_DAYS: u32 = 36_525;

/// One page of a list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Page<T> {
    /// The entries.
    pub items: Vec<T>,
    /// Pass this as `page_token` to get the next page. Empty on the last page.
    #[serde(default)]
    pub next_page_token: String,
}

/// Query parameters of a list.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams))]
pub struct PageQuery {
    /// Entries per page: 50 by default, at most 1,000. A larger number is lowered to 1,000.
    pub page_size: Option<u32>,
    /// The `next_page_token` of the previous page; absent or empty for the first page.
    #[cfg_attr(feature = "openapi", param(pattern = "^[A-Za-z0-9_-]*$"))]
    pub page_token: Option<String>,
}

impl PageQuery {
    /// Page size to use: 1 to 1,000, by default 50.
    pub fn size(&self) -> u32 {
        self.page_size
            .unwrap_or(DEFAULT_PAGE_SIZE)
            .clamp(1, MAX_PAGE_SIZE)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_size_out_of_range_is_replaced_by_the_nearest_one() {
        for (page_size, expected) in [
            (None, 50),
            (Some(0), 1),
            (Some(7), 7),
            (Some(1001), 1000),
            (Some(u32::MAX), 1000),
        ] {
            let query = PageQuery {
                page_size,
                page_token: None,
            };
            assert_eq!(query.size(), expected, "{page_size:?}");
        }
    }
}
