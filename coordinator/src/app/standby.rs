//! Standby server: what a coordinator answers while it does not lead, or not yet.

use crate::http::Follower;
use anyhow::Result;
use axum::Router;
use axum::http::{Extensions, StatusCode, header};
use axum::response::IntoResponse;
use axum::routing::get;
use server::listener::{ConnectionLimits, Server, Tls, problem};
use server::outage::Outage;
use server::prometheus::{self, Text};
use shared::api::problem::{MEDIA_TYPE, ProblemCode};
use std::net::TcpListener;
use std::sync::Arc;
use tokio::sync::watch;

/// Why the coordinator does not serve requests.
#[derive(Debug, Clone)]
pub(super) enum Waits {
    /// It is starting, and no other coordinator shares its database.
    Start,
    /// It does not hold the lease.
    Lease,
    /// Its database or disk fails.
    Outage(Outage),
    /// It stores a policy with new keys.
    KeyChange,
    /// The database is being rebuilt from the storage nodes. The receiver has the progress.
    Rebuild(watch::Receiver<RebuildProgress>),
}

/// Number of rebuilt blocks, and of all blocks.
pub(super) type RebuildProgress = (u64, u64);

/// Server that answers 503 to everything except `/livez` and `/metrics`, unless a follower stands
/// before it.
#[derive(Debug)]
pub(super) struct Standby(Server);

impl Standby {
    pub(super) fn start(
        listener: &TcpListener,
        tls: Option<Tls>,
        limits: ConnectionLimits,
        waits: watch::Receiver<Waits>,
        follower: Option<&Arc<Follower>>,
    ) -> Result<Self> {
        let counted = follower.cloned();
        let metrics = move |extensions| metrics(extensions, counted.clone());
        let mut router = Router::new()
            .route("/livez", get(|| async { "ok" }))
            .route("/metrics", get(metrics))
            .fallback(move || std::future::ready(waits.borrow().problem()));
        if let Some(follower) = follower {
            router = follower.router(router);
        }
        let listener = listener.try_clone()?;
        Ok(Self(Server::start(listener, tls, limits, router)?))
    }

    pub(super) async fn stop(self) {
        self.0.stop().await;
    }
}

/// A leader that loses its lease drops its standby server, which must not keep taking the
/// connections of the next one.
impl Drop for Standby {
    fn drop(&mut self) {
        self.0.stop_taking_requests();
    }
}

/// Open to everyone, as nothing in it is secret.
async fn metrics(extensions: Extensions, follower: Option<Arc<Follower>>) -> impl IntoResponse {
    let mut text = Text::of_server(&extensions);
    text.gauge(
        "manyhands_leading",
        "1 for the coordinator that leads, 0 for one that stands by.",
        0,
    );
    if let Some(follower) = follower {
        follower.write_metrics(&mut text).await;
    }
    ([prometheus::HEADER], text.finish())
}

impl Waits {
    fn problem(&self) -> impl IntoResponse + use<> {
        let (code, detail) = match self {
            Self::Start => (
                ProblemCode::Busy,
                "the coordinator is starting; try again in a moment".to_owned(),
            ),
            Self::Lease => (
                ProblemCode::NotLeader,
                "it stands by for the leader, and takes over if there is none; try the leader, or try again later"
                    .to_owned(),
            ),
            Self::KeyChange => (
                ProblemCode::Busy,
                "the coordinator is replacing the ledger's keys; try again in a moment".to_owned(),
            ),
            Self::Outage(outage) => (ProblemCode::Busy, outage.detail().to_owned()),
            Self::Rebuild(progress) => {
                let (block, of) = *progress.borrow();
                let detail = format!(
                    "the coordinator rebuilds its database from the storage nodes: block {block} of {of}; try again later"
                );
                (ProblemCode::Busy, detail)
            }
        };
        let body = problem(code, &detail, 5);
        let headers = [
            (header::CONTENT_TYPE, MEDIA_TYPE),
            (header::RETRY_AFTER, "5"),
        ];
        (StatusCode::SERVICE_UNAVAILABLE, headers, body)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::body::to_bytes;

    #[tokio::test]
    async fn who_asks_during_a_rebuild_hears_how_far_it_is() {
        let (_progress, seen) = watch::channel((40, 168));
        for (waits, words) in [
            (Waits::Rebuild(seen), "block 40 of 168"),
            (Waits::Start, "is starting"),
            (Waits::Lease, "stands by for the leader"),
        ] {
            let answer = waits.problem().into_response();
            assert_eq!(answer.status(), StatusCode::SERVICE_UNAVAILABLE);
            let body = to_bytes(answer.into_body(), 1 << 16).await.unwrap();
            let body = String::from_utf8(body.to_vec()).unwrap();
            assert!(body.contains(words), "{body}");
        }
    }
}
