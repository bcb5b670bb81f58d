//! `--days` of `key approve` and `job share`: access that ends by itself.

use crate::print::time;
use clap::builder::RangedI64ValueParser;
use shared::api::MAX_ACCESS_DAYS;
use shared::ids::UnixMs;

pub(super) fn days_parser() -> RangedI64ValueParser<u32> {
    clap::value_parser!(u32).range(1..=i64::from(MAX_ACCESS_DAYS))
}

/// The end of a sentence that says how long access lasts. Empty if it never ends.
pub(super) fn until(expires_at_ms: Option<UnixMs>) -> String {
    let words = expires_at_ms.map(|at| format!(" until {} UTC", time(at)));
    words.unwrap_or_default()
}
