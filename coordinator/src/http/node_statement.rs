//! Checks what a volunteer signs about itself: its name, its team, its account, or a request for
//! them. The signature is the only credential of these requests.

use super::{Api, ApiError};
use shared::api::problem::ProblemCode;
use shared::crypto::http_auth::MAX_SKEW_MS;
use shared::ids::{NodeKey, UnixMs};

/// Checks the signer and the time of a statement for the node `key`. `what` names it in errors.
pub(super) fn check_signed(
    api: &Api,
    what: &str,
    key: NodeKey,
    signer: NodeKey,
    time: UnixMs,
) -> Result<(), ApiError> {
    if signer != key {
        let detail = format!("the signed {what} is that of another volunteer");
        return Err(refused(detail));
    }
    // The latest statement counts, so one from the future would block all others until then.
    if time.since(api.clock.now()) > MAX_SKEW_MS {
        let detail = format!("the {what} is signed in the future; check this machine's clock");
        return Err(refused(detail));
    }
    Ok(())
}

/// Like [`check_signed`], and also refuses an old statement.
pub(super) fn check_signed_now(
    api: &Api,
    what: &str,
    key: NodeKey,
    signer: NodeKey,
    time: UnixMs,
) -> Result<(), ApiError> {
    check_signed(api, what, key, signer, time)?;
    if api.clock.now().since(time) > MAX_SKEW_MS {
        return Err(refused("it is not signed now; check this machine's clock"));
    }
    Ok(())
}

pub(super) fn refused(detail: impl Into<String>) -> ApiError {
    ApiError::field(ProblemCode::InvalidRequest, "/statement", detail)
}
