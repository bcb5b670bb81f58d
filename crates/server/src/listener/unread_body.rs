//! Requests that are answered before their body is read, such as most refusals.
//!
//! hyper then closes the connection (hyper 1, `Conn::poll_drain_or_close_read`). If bytes of the
//! body are still arriving, the system resets it, and the client may never read the answer (RFC
//! 9112, section 9.6). So such an answer says that the connection closes, and `idle.rs` reads on
//! before it closes.

use axum::body::{Body, HttpBody as _};
use axum::extract::Request;
use axum::http::{HeaderValue, Version, header};
use axum::middleware::Next;
use axum::response::Response;
use futures_util::{StreamExt as _, stream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::Poll;

/// Whether the last request of a connection has a body that was not read to its end. The
/// connection puts a clone into each request.
#[derive(Debug, Clone, Default)]
pub(super) struct UnreadBody(Arc<AtomicBool>);

impl UnreadBody {
    pub(super) fn get(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }

    pub(super) fn set(&self, is_unread: bool) {
        self.0.store(is_unread, Ordering::Relaxed);
    }
}

/// Notes whether the route reads the body. HTTP/2 needs none of this: it ends only the stream.
pub(super) async fn watch(request: Request, next: Next) -> Response {
    let has_body = request.version() < Version::HTTP_2 && !request.body().is_end_stream();
    let unread = request.extensions().get::<UnreadBody>();
    let Some(unread) = unread.filter(|_| has_body).cloned() else {
        return next.run(request).await;
    };
    unread.set(true);
    let at_end = unread.clone();
    let end = stream::poll_fn(move |_| {
        at_end.set(false);
        Poll::Ready(None)
    });
    let request = request.map(|body| Body::from_stream(body.into_data_stream().chain(end)));
    let mut response = next.run(request).await;
    if unread.get() {
        let close = HeaderValue::from_static("close");
        response.headers_mut().insert(header::CONNECTION, close);
    }
    response
}
