//! Access that ends by itself: the field `expires_in_days` of tokens, approvals and shares.

use super::ApiError;
use shared::api::MAX_ACCESS_DAYS;
use shared::api::problem::ProblemCode;
use shared::ids::{DAY_MS, UnixMs};

pub(super) fn check_days(days: Option<u32>) -> Result<(), ApiError> {
    if days.is_some_and(|days| days == 0 || days > MAX_ACCESS_DAYS) {
        return Err(refused(&format!("must be 1 to {MAX_ACCESS_DAYS} days")));
    }
    Ok(())
}

/// When access that is given `now` expires. Fails if the number of days is out of range.
pub(super) fn expiry(now: UnixMs, days: Option<u32>) -> Result<Option<UnixMs>, ApiError> {
    check_days(days)?;
    Ok(days.map(|days| now.plus(u64::from(days) * DAY_MS)))
}

/// The same for a request that may also take access back. That has no expiry time.
pub(super) fn expiry_of_share(
    now: UnixMs,
    days: Option<u32>,
    is_shared: bool,
) -> Result<Option<UnixMs>, ApiError> {
    if days.is_some() && !is_shared {
        return Err(refused("cannot be given when the sharing is stopped"));
    }
    expiry(now, days)
}

/// The days for an entry of the audit log, after a space. Empty without any.
pub(super) fn audited(days: Option<u32>) -> String {
    days.map_or_default(|days| format!(" days={days}"))
}

fn refused(detail: &str) -> ApiError {
    ApiError::field(ProblemCode::InvalidRequest, "/expires_in_days", detail)
}
