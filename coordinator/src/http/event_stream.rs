//! What the event streams of jobs and of sources have in common. Both are server-sent events.

use super::{Api, ApiError, MAX_STREAMS_PER_CALLER};
use axum::http::HeaderMap;
use axum::response::sse::{Event, KeepAlive};
use serde::Serialize;
use server::slots::{Full, Slot};
use shared::api::problem::ProblemCode;
use std::time::Duration;

/// Maximum number of events that are read at once and held in memory for a stream.
pub(super) const BATCH: u32 = 100;
/// A comment is sent into a stream that was quiet for this long.
const QUIET: Duration = Duration::from_secs(15);

/// Id of the last event that the client has seen. `None` without the header.
pub(super) fn last_event_id(headers: &HeaderMap) -> Result<Option<u64>, ApiError> {
    let Some(value) = headers.get("last-event-id") else {
        return Ok(None);
    };
    let number = value.to_str().ok().and_then(|text| text.parse().ok());
    number.map(Some).ok_or_else(|| {
        let detail = "Last-Event-ID must be the id of an event of this stream, a number";
        ApiError::new(ProblemCode::InvalidRequest, detail)
    })
}

/// Takes one of the limited slots for open streams.
pub(super) fn take_slot(api: &Api, holder: Option<String>) -> Result<Slot<String>, ApiError> {
    api.streams.take(holder).map_err(|full| match full {
        Full::Total => {
            let detail = "too many event streams are open; try again later";
            ApiError::later(ProblemCode::Busy, 10, detail)
        }
        Full::Holder => {
            let detail = format!("you have {MAX_STREAMS_PER_CALLER} event streams open; close one");
            ApiError::later(ProblemCode::RateLimited, 10, detail)
        }
    })
}

pub(super) fn encode(
    name: &str,
    data: &impl Serialize,
    id: Option<u64>,
) -> Result<Event, ApiError> {
    let mut event = Event::default().event(name);
    if let Some(id) = id {
        event = event.id(id.to_string());
    }
    event.json_data(data).map_err(ApiError::internal)
}

pub(super) fn keep_alive() -> KeepAlive {
    KeepAlive::new().interval(QUIET)
}

/// Ends a stream with an error. The answer has begun, so the client only sees that it broke off,
/// and connects again.
pub(super) fn failure(error: &ApiError) -> axum::Error {
    if let ApiError::Internal(source) = error {
        tracing::error!("an event stream broke off: {source}");
    }
    axum::Error::new(std::io::Error::other("the event stream broke off"))
}
