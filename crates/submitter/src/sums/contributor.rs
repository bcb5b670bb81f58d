//! A contributor's requests. They are signed by the key of an invitation, or else by the user's own.

use super::forged;
use crate::call::{Call, Caller};
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::{Broken, Header, RetryLimit, Transport, signed_headers};
use private_sums::{Measurement, OutgoingReport, PrivateSum};
use shared::api::routes;
use shared::api::sums::{ReportState, ReportView};
use shared::crypto::SecretKey;
use shared::crypto::http_auth::{Credentials, Http};
use shared::ids::{ChainId, QuestionId, Signature, SubmitterKey, UnixMs};
use shared::sum::Invitation;
use std::time::Duration;

/// A transport that signs with the key of an invitation, if there is one.
#[derive(Debug)]
pub struct AsContributor<'a, T> {
    inner: &'a T,
    key: Option<SecretKey>,
}

impl<T: Transport> Client<T> {
    pub fn as_contributor(&self, invitation: Option<&Invitation>) -> Client<AsContributor<'_, T>> {
        let key = invitation.map(|invitation| invitation.key.clone());
        self.with_transport(AsContributor {
            inner: &self.transport,
            key,
        })
    }
}

impl<T: Transport> Client<AsContributor<'_, T>> {
    pub async fn report_state(&self, id: QuestionId) -> Result<ReportState, ClientError> {
        Ok(self
            .request(Caller::Key, routes::own_report(id))
            .await?
            .state)
    }

    /// Splits and encrypts the numbers. Nothing is sent yet.
    pub fn make_report(
        &self,
        sum: &PrivateSum,
        measurement: &Measurement,
    ) -> Result<OutgoingReport, ClientError> {
        let report = sum.report(measurement, self.own_key()?, self.transport.random_bytes()?);
        report.map_err(|_| forged("the keys of the aggregators are weak"))
    }

    /// Sends a report, and waits a little for the aggregators to verify it.
    pub async fn send_report(
        &self,
        id: QuestionId,
        report: &OutgoingReport,
    ) -> Result<ReportState, ClientError> {
        let body = report.body(&self.signed(&report.report).await?);
        let call = Call::upload(Caller::Key, routes::put_report(id), body.into());
        self.json::<ReportView>(&call).await?;
        let is_verified = |view: &ReportView| view.state != ReportState::Waiting;
        let settling = self.settled(Caller::Key, routes::own_report(id), is_verified);
        Ok(settling.await?.state)
    }
}

impl<T: Transport> Transport for AsContributor<'_, T> {
    type Answer = T::Answer;

    async fn send(&self, call: &Call, headers: Vec<Header>) -> Result<T::Answer, Broken> {
        self.inner.send(call, headers).await
    }

    async fn authorize(
        &self,
        call: &Call,
        chain: ChainId,
        request: &Http,
    ) -> Result<Vec<Header>, ClientError> {
        match self.key.as_ref().filter(|_| call.caller != Caller::Anyone) {
            Some(key) => Ok(signed_headers(
                request,
                &Credentials::sign(chain, key, request),
            )),
            None => self.inner.authorize(call, chain, request).await,
        }
    }

    async fn sign(&self, message: Vec<u8>) -> Result<Option<Signature>, ClientError> {
        match &self.key {
            Some(key) => Ok(Some(key.sign(&message))),
            None => self.inner.sign(message).await,
        }
    }

    fn submitter_key(&self) -> Option<SubmitterKey> {
        self.key
            .as_ref()
            .map(SecretKey::submitter_key)
            .or(self.inner.submitter_key())
    }

    fn url(&self) -> String {
        self.inner.url()
    }

    fn retry_limit(&self) -> RetryLimit {
        self.inner.retry_limit()
    }

    fn notice(&self, text: &str) {
        self.inner.notice(text);
    }

    fn now(&self) -> UnixMs {
        self.inner.now()
    }

    fn elapsed(&self) -> Duration {
        self.inner.elapsed()
    }

    async fn wait(&self, time: Duration) {
        self.inner.wait(time).await;
    }

    fn random_bytes<const N: usize>(&self) -> Result<[u8; N], ClientError> {
        self.inner.random_bytes()
    }
}
