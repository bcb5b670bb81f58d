//! A follower: a coordinator that does not lead, serves pages and the bytes of blobs, and passes
//! everything else to the leader. It decides nothing: the leader authorises each download (ADR 3).

mod proxy;

use super::download::{Codings, Downloads, OFFER, take_named};
use super::preview::has_subject;
use super::{ApiError, Hosts, TrustedProxy};
use crate::store::{BlobInfo, Store};
use axum::Router;
use axum::body::Body;
use axum::extract::{ConnectInfo, Request, State};
use axum::http::header::{CACHE_CONTROL, CONTENT_LENGTH, RETRY_AFTER, VARY};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode};
use axum::middleware::{Next, from_fn, from_fn_with_state};
use axum::response::{IntoResponse as _, Response};
use platform::remote::address::Address;
use proxy::{Leader, Proxy, ProxyError};
use server::blob_store::BlobStore;
use server::forwarded::{self, TrustedProxies};
use server::hosts::host_of;
use server::preview::Preview;
use server::problem;
use server::prometheus::Text;
use server::rate::RateLimit;
use shared::api::problem::{MEDIA_TYPE, ProblemCode};
use std::net::SocketAddr;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// After its blob store has failed, a follower leaves downloads to the leader for this long. The
/// leader then sees the failure too, repairs what is damaged, and blames no task for it.
const AFTER_FAILURE: Duration = Duration::from_secs(10);

#[derive(Debug, Clone)]
pub struct FollowerConfig {
    pub hosts: Hosts,
    pub trusted_proxies: Vec<TrustedProxy>,
    /// Beginning of the pages' addresses, if the operator has named it.
    pub public_origin: Option<String>,
    /// Scheme of the address on which the coordinator listens.
    pub scheme: &'static str,
    pub pages: Router,
}

#[derive(Debug)]
pub struct Follower {
    config: FollowerConfig,
    proxy: Proxy,
    /// `None` while no leader is known.
    following: Mutex<Option<(Leader, Store)>>,
    downloads: Downloads,
    rate: RateLimit,
    /// The number of errors of the blob store, and when that last changed.
    errors: Mutex<(u64, Option<Instant>)>,
}

/// The time under one leader. When this is dropped, all that is passed to that leader ends.
#[derive(Debug)]
pub struct Term<'a>(&'a Follower);

impl Drop for Term<'_> {
    fn drop(&mut self) {
        if let Some((leader, _)) = self.0.set_following(None) {
            leader.term.cancel();
        }
    }
}

impl Follower {
    /// `ca` is a PEM file with more certificates to trust for the leader.
    pub fn new(config: FollowerConfig, ca: Option<&Path>) -> anyhow::Result<Arc<Self>> {
        Ok(Arc::new(Self {
            config,
            proxy: Proxy::new(ca)?,
            following: Mutex::default(),
            downloads: Downloads::default(),
            rate: RateLimit::default(),
            errors: Mutex::default(),
        }))
    }

    /// Passes requests to this address until the result is dropped.
    pub fn follow(&self, address: Address, store: Store) -> Term<'_> {
        let term = CancellationToken::new();
        self.set_following(Some((Leader { address, term }, store)));
        Term(self)
    }

    /// Puts the follower before `standby`, which answers while no leader is known, and always has
    /// `/livez` and `/metrics`.
    pub fn router(self: &Arc<Self>, standby: Router) -> Router {
        let pages = self.config.pages.clone().layer(from_fn(problem::answer));
        let proxies = TrustedProxies::new(self.config.trusted_proxies.clone());
        standby
            .layer(from_fn_with_state((self.clone(), pages), route))
            .layer(from_fn_with_state(proxies, forwarded::client))
    }

    pub async fn write_metrics(&self, text: &mut Text) {
        let following = self.following();
        let help = "1 while this coordinator passes requests to a leader.";
        text.gauge("manyhands_following", help, u8::from(following.is_some()));
        self.downloads.write_metrics(text);
        if let Some(blobs) = following.as_ref().and_then(|(_, store)| store.blob_store()) {
            blobs.write_metrics(text).await;
        }
    }

    fn following(&self) -> Option<(Leader, Store)> {
        let following = self.following.lock();
        following.unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn set_following(&self, new: Option<(Leader, Store)>) -> Option<(Leader, Store)> {
        let mut following = self
            .following
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        std::mem::replace(&mut following, new)
    }

    fn can_send_blobs(&self, store: &Store) -> bool {
        let count = store.blob_store().map_or(0, BlobStore::errors);
        let mut errors = self.errors.lock().unwrap_or_else(PoisonError::into_inner);
        if errors.0 != count {
            *errors = (count, Some(Instant::now()));
        }
        errors.1.is_none_or(|at| at.elapsed() > AFTER_FAILURE)
    }

    /// The page or file, if this follower has it. Only the leader knows the preview of a job, and a
    /// leader of another release has other files.
    async fn page(&self, pages: Router, parts: &Parts) -> Option<Response> {
        let is_own = matches!(parts.method, Method::GET | Method::HEAD)
            && !parts.uri.path().starts_with("/api/")
            && !has_subject(&parts.uri)
            && self.config.hosts.check(&parts.uri, &parts.headers).is_ok();
        let mut request = Request::from_parts(parts.clone(), Body::empty());
        if !is_own || self.rate.check(&request).is_err() {
            return None;
        }
        let site = self.config.public_origin.clone().or_else(|| {
            let host = host_of(&parts.uri, &parts.headers)?;
            Some(format!("{}://{host}", self.config.scheme))
        });
        request.extensions_mut().insert(Preview {
            site,
            subject: None,
        });
        let Ok(answer) = tower::ServiceExt::oneshot(pages, request).await;
        (answer.status() != StatusCode::NOT_FOUND).then_some(answer)
    }

    async fn pass_on(
        &self,
        leader: &Leader,
        store: &Store,
        mut parts: Parts,
        body: Body,
    ) -> Response {
        parts.headers.remove(OFFER);
        let is_read = matches!(parts.method, Method::GET | Method::HEAD);
        if is_read && self.can_send_blobs(store) {
            parts.headers.insert(OFFER, HeaderValue::from_static("1"));
        }
        let client = parts.extensions.get::<ConnectInfo<SocketAddr>>();
        let client = client.map(|ConnectInfo(client)| client.ip());
        let mut answer = match self.proxy.send(leader, client, parts.clone(), body).await {
            Ok(answer) => answer,
            // The leader may have acted on it, so a client must not simply repeat it.
            Err(ProxyError::BrokenOff) if !is_read => {
                return StatusCode::BAD_GATEWAY.into_response();
            }
            Err(error) => return unavailable(ProblemCode::NotLeader, &error.to_string()),
        };
        match take_named(answer.headers_mut()) {
            Some(named) => self.download(store, &parts, named, answer.headers()).await,
            None => answer,
        }
    }

    async fn download(
        &self,
        store: &Store,
        request: &Parts,
        (blob, caching): (BlobInfo, String),
        of_leader: &HeaderMap,
    ) -> Response {
        let codings = Codings::of_leader(of_leader);
        let sending = self.downloads.send(store, request, blob, &caching, codings);
        let mut answer = match sending.await {
            Ok(answer) => answer,
            Err(ApiError::Refused(refusal)) if refusal.is_lost => return lost(refusal.detail),
            Err(ApiError::Refused(refusal)) => return unavailable(refusal.code, &refusal.detail),
            Err(ApiError::Internal(error)) => {
                tracing::error!(%error, "a blob cannot be read");
                return unavailable(ProblemCode::Busy, "the blob cannot be read; try again");
            }
        };
        // The leader's answer varies by all that this one does, and may also vary by the origin.
        let own = answer.headers_mut();
        own.remove(VARY);
        for (name, value) in of_leader {
            if name == VARY || (name != CONTENT_LENGTH && !own.contains_key(name)) {
                own.append(name, value.clone());
            }
        }
        answer
    }
}

async fn route(
    State((follower, pages)): State<(Arc<Follower>, Router)>,
    request: Request,
    standby: Next,
) -> Response {
    let is_own = matches!(request.uri().path(), "/livez" | "/metrics");
    let following = follower.following();
    if following.is_none() && is_own && wants_follower(&request) {
        return unavailable(ProblemCode::NotLeader, "this coordinator knows no leader");
    }
    let Some((leader, store)) = following.filter(|_| !is_own) else {
        return standby.run(request).await;
    };
    let (parts, body) = request.into_parts();
    match follower.page(pages, &parts).await {
        Some(page) => page,
        None => follower.pass_on(&leader, &store, parts, body).await,
    }
}

/// The leader's answer to a request that a load balancer wants a follower to serve. It comes before
/// the signature is checked, which would use it up.
pub(super) async fn refuse_as_leader(request: Request, next: Next) -> Response {
    if wants_follower(&request) {
        return unavailable(ProblemCode::Busy, "this coordinator leads; ask a follower");
    }
    next.run(request).await
}

/// Whether a load balancer wants only a follower to answer: a download, or its probe of `/livez`.
fn wants_follower(request: &Request) -> bool {
    let offer = request.headers().get(OFFER);
    offer.is_some_and(|value| value == "only")
}

fn lost(detail: String) -> Response {
    let headers = [(axum::http::header::CONTENT_TYPE, MEDIA_TYPE)];
    let problem = axum::Json(shared::api::problem::Problem::lost(detail));
    (StatusCode::INTERNAL_SERVER_ERROR, headers, problem).into_response()
}

fn unavailable(code: ProblemCode, detail: &str) -> Response {
    let headers = [
        (axum::http::header::CONTENT_TYPE, MEDIA_TYPE),
        (CACHE_CONTROL, "no-store"),
        (RETRY_AFTER, "2"),
    ];
    let body = server::listener::problem(code, detail, 2);
    (StatusCode::SERVICE_UNAVAILABLE, headers, body).into_response()
}
