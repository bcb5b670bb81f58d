//! Asks a coordinator's address once, as any client would.

use platform::remote::address::Address;
use platform::remote::tls;
use reqwest::tls::TlsInfo;
use reqwest::{Response, StatusCode};
use shared::api::problem::Problem;
use shared::api::routes;
use shared::ids::UnixMs;
use std::path::Path;
use std::time::Duration;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
const TIMEOUT: Duration = Duration::from_secs(45);

#[derive(Debug)]
pub(super) enum Probe {
    /// It has a certificate that ends then.
    Certificate(UnixMs),
    /// Its certificate has ended.
    Expired,
    /// It answers 503, for this reason.
    Unavailable(String),
    /// It has no certificate, or cannot be reached from here.
    Nothing,
}

pub(super) async fn probe(address: &Address, ca: Option<&Path>) -> Probe {
    let mut answer = match ask(address, ca).await {
        Ok(answer) => answer,
        // The words of `CertificateError::ExpiredContext` in rustls.
        Err(error) if format!("{error:#}").contains("certificate expired") => {
            return Probe::Expired;
        }
        Err(_) => return Probe::Nothing,
    };
    if answer.status() == StatusCode::SERVICE_UNAVAILABLE {
        let body = answer.chunk().await.ok().flatten().unwrap_or_default();
        let cause = serde_json::from_slice(&body).map(|problem: Problem| problem.detail);
        return Probe::Unavailable(cause.unwrap_or_else(|_| "a proxy answers 503".to_owned()));
    }
    let tls = answer.extensions().get::<TlsInfo>();
    match tls
        .and_then(TlsInfo::peer_certificate)
        .map(tls::end_of_certificate)
    {
        Some(Ok(end)) => Probe::Certificate(UnixMs(end.as_secs().saturating_mul(1000))),
        _ => Probe::Nothing,
    }
}

async fn ask(address: &Address, ca: Option<&Path>) -> anyhow::Result<Response> {
    let mut client = reqwest::Client::builder()
        .tls_backend_preconfigured(tls::client_config(ca)?)
        .redirect(reqwest::redirect::Policy::none())
        .tls_info(true)
        .connect_timeout(CONNECT_TIMEOUT)
        .timeout(TIMEOUT);
    if address.is_loopback() {
        client = client.no_proxy();
    }
    let status = address.join(&routes::status().target);
    Ok(client.build()?.get(status).send().await?)
}
