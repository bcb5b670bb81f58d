//! Connects the command line to a coordinator: by HTTP, with a key or a token.

use crate::call::{Call, Caller};
use crate::client::Client;
use crate::error::ClientError;
use crate::ledger::known::KnownLedgers;
use crate::ledger::source::LogSource;
use crate::log::reader::newest;
use crate::request_sender::RequestSender;
use crate::transport::{Answer, Broken, Header, RetryLimit, Transport, signed_headers};
use bytes::Bytes;
use futures_util::future::try_join;
use http::header::{ACCEPT_ENCODING, CONTENT_ENCODING, CONTENT_TYPE};
use http::{Method, StatusCode};
use platform::clock::Clock;
use platform::entropy::random_bytes;
use platform::remote::address::{Address, AddressError};
use platform::remote::http_client::{HttpClient, HttpClientError};
use platform::remote::reason::in_plain_words;
use shared::api::gzip;
use shared::api::invitations::AcceptInvitation;
use shared::api::nodes::PoolMember;
use shared::api::problem::ProblemCode;
use shared::api::routes;
use shared::crypto::SecretKey;
use shared::crypto::http_auth::{Credentials, Http, token_key};
use shared::ids::{ChainId, NodeKey, Signature, SubmitterKey, UnixMs};
use shared::ledger::log::note::Note;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

/// How long a new client waits for the end of an outage or a take-over.
const OUTAGE: Duration = Duration::from_mins(10);

/// Beginning of the links with which others see a job. They are sent like tokens.
pub const LINK_PREFIX: &str = "mhl_";

/// Settings of a client.
#[derive(Clone)]
pub struct Settings {
    pub address: Address,
    /// PEM file with additional trusted certificates.
    pub ca: Option<PathBuf>,
    /// Key that signs the submitter's requests.
    pub key: Option<SecretKey>,
    /// Token that authorises requests instead of the key.
    pub token: Option<String>,
    /// Whether the submitter's requests use the token too, and not only an admin's.
    pub token_for_all: bool,
    /// Where a token was looked for. Used in the error message if there is none.
    pub token_looked_in: PathBuf,
    /// How long to retry while the coordinator does not answer.
    pub retry_time: Duration,
    /// Tells the user what the program waits for during retries.
    pub notice: Notice,
}

/// Shows a message to the user.
pub type Notice = Arc<dyn Fn(&str) + Send + Sync>;

impl Settings {
    /// Settings without a key or token.
    pub(crate) fn anonymous(
        address: Address,
        ca: Option<PathBuf>,
        retry_time: Duration,
        notice: Notice,
    ) -> Self {
        Self {
            address,
            ca,
            key: None,
            token: None,
            token_for_all: false,
            token_looked_in: PathBuf::new(),
            retry_time,
            notice,
        }
    }
}

impl std::fmt::Debug for Settings {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Settings")
            .field("address", &self.address)
            .finish_non_exhaustive()
    }
}

/// Sends requests with reqwest.
#[derive(Debug)]
pub struct HttpTransport {
    pub(crate) settings: Settings,
    http: HttpClient,
    /// Set when the token turned out not to allow reading. Reads are then signed with the key.
    signs_reads: AtomicBool,
}

/// A client for one coordinator.
pub type ApiClient = Client<HttpTransport>;

impl ApiClient {
    /// Connects to the coordinator, and checks that it has the same ledger as before. `accept_new`
    /// says whether it may have another one.
    pub async fn connect(
        settings: Settings,
        known: &KnownLedgers,
        accept_new: bool,
    ) -> Result<Self, ClientError> {
        Self::connect_over(HttpTransport::new(settings)?, known, accept_new).await
    }

    /// Like [`connect`](Self::connect). If the user knows the server's ledger, it reads the newest
    /// checkpoint at the same time, for [`check_history`](crate::ledger::session::SessionLedger::check_history).
    pub async fn connect_with_checkpoint(
        settings: Settings,
        known: &KnownLedgers,
        accept_new: bool,
    ) -> Result<(Self, Option<Note>), ClientError> {
        let transport = HttpTransport::new(settings)?;
        let is_known = known.storage_nodes_of(&transport.url())?.is_some();
        let source = LogSource::over(transport.anonymous(Duration::ZERO));
        let reading = async {
            // After an error it is read again, with retries.
            let newest = if is_known {
                newest(&source).await.ok()
            } else {
                None
            };
            Ok(newest.map(|(note, _)| note))
        };
        try_join(Self::connect_over(transport, known, accept_new), reading).await
    }

    async fn connect_over(
        transport: HttpTransport,
        known: &KnownLedgers,
        accept_new: bool,
    ) -> Result<Self, ClientError> {
        let client = Self::open_within(transport, OUTAGE).await?;
        let (url, origin) = (client.address().text(), &client.status().origin);
        known.check_server(&url, origin, client.chain(), accept_new)?;
        Ok(client)
    }

    pub const fn address(&self) -> &Address {
        &self.transport.settings.address
    }

    /// The key that signs requests and jobs.
    pub const fn key(&self) -> Option<&SecretKey> {
        self.transport.settings.key.as_ref()
    }

    /// Shows a message to the user.
    pub fn notice(&self, text: &str) {
        self.transport.notice(text);
    }

    /// Sets how long to retry while the coordinator does not answer.
    pub const fn set_retry_time(&mut self, retry_time: Duration) {
        self.transport.settings.retry_time = retry_time;
    }

    /// A client for another command, which shares the connections and modules of this one.
    #[must_use]
    pub fn for_command(&self, retry_time: Duration, notice: Notice) -> Self {
        self.with_transport(self.transport.with_settings(Settings {
            retry_time,
            notice,
            ..self.transport.settings.clone()
        }))
    }
}

impl HttpTransport {
    pub(crate) fn new(settings: Settings) -> Result<Self, ClientError> {
        let http = HttpClient::new(&settings.address, settings.ca.as_deref());
        let http = http.map_err(|error| match error {
            HttpClientError::Tls(error) => ClientError::from(error),
            HttpClientError::Client(error) => ClientError::from(AddressError {
                url: settings.address.text(),
                reason: innermost_cause(&error),
            }),
        })?;
        Ok(Self {
            settings,
            http,
            signs_reads: AtomicBool::new(false),
        })
    }

    /// A transport on the same connections. The address and the certificates must be the same.
    fn with_settings(&self, settings: Settings) -> Self {
        Self {
            settings,
            http: self.http.clone(),
            signs_reads: AtomicBool::new(false),
        }
    }

    /// A transport on the same connections that has neither a key nor a token.
    pub(crate) fn anonymous(&self, retry_time: Duration) -> Self {
        let Settings {
            address,
            ca,
            notice,
            ..
        } = &self.settings;
        let notice = Arc::clone(notice);
        let settings = Settings::anonymous(address.clone(), ca.clone(), retry_time, notice);
        self.with_settings(settings)
    }

    /// The credentials that are available. Without a key, the admin's token is used to read jobs.
    fn caller(&self, call: &Call) -> Caller {
        let (key, token) = (&self.settings.key, &self.settings.token);
        let signs_reads = || self.signs_reads.load(Ordering::Relaxed);
        match call.caller {
            Caller::Submitter if key.is_none() && token.is_some() => Caller::Admin,
            Caller::Submitter if call.method == Method::GET && signs_reads() => Caller::Key,
            caller => caller,
        }
    }

    fn token(&self) -> Result<&str, ClientError> {
        let token = self.settings.token.as_deref();
        let token = token.ok_or_else(|| ClientError::NoToken {
            looked_in: self.settings.token_looked_in.clone(),
        })?;
        // A link allows no more than to read the result, which travels the same way.
        if self.settings.address.is_exposed() && !token.starts_with(LINK_PREFIX) {
            let url = self.url();
            return Err(ClientError::PlainToken { url });
        }
        Ok(token)
    }
}

impl Transport for HttpTransport {
    type Answer = reqwest::Response;

    async fn send(&self, call: &Call, headers: Vec<Header>) -> Result<reqwest::Response, Broken> {
        let url = self.settings.address.join(&call.target);
        let (method, extra) = (call.method.clone(), call.extra_time());
        let mut request = self.http.request_with_extra_time(method, url, extra);
        for (name, value) in headers {
            request = request.header(name, value);
        }
        if call.accepts_gzip {
            request = request.header(ACCEPT_ENCODING, gzip::CODING);
        }
        if let Some((media_type, body)) = &call.body {
            request = request.header(CONTENT_TYPE, *media_type).body(body.clone());
        }
        request.send().await.map_err(|error| broken(&error))
    }

    async fn authorize(
        &self,
        call: &Call,
        chain: ChainId,
        request: &Http,
    ) -> Result<Vec<Header>, ClientError> {
        let key = match self.caller(call) {
            Caller::Anyone => None,
            Caller::Key => self.settings.key.clone(),
            Caller::Submitter if !self.settings.token_for_all => self.settings.key.clone(),
            Caller::Submitter | Caller::Admin => {
                let token = self.token()?;
                if self.settings.token_for_all {
                    return Ok(vec![("authorization", format!("Bearer {token}"))]);
                }
                Some(token_key(token))
            }
        };
        Ok(key.map_or_else(Vec::new, |key| {
            signed_headers(request, &Credentials::sign(chain, &key, request))
        }))
    }

    fn handle_refusal(&self, call: &Call, error: ClientError) -> Result<(), ClientError> {
        let caller = self.caller(call);
        match error.code() {
            // The token may post but not read. A key may always read its own jobs.
            Some(ProblemCode::MissingScope)
                if caller == Caller::Submitter
                    && call.method == Method::GET
                    && self.settings.key.is_some() =>
            {
                self.signs_reads.store(true, Ordering::Relaxed);
                Ok(())
            }
            // A program that listens in the coordinator's place would refuse the proof, to get the
            // token itself. So the token is sent only if the user names its file.
            Some(ProblemCode::Unauthenticated)
                if caller == Caller::Admin && !self.settings.token_for_all =>
            {
                Err(ClientError::ProofUnknown {
                    url: self.url(),
                    token_file: self.settings.token_looked_in.clone(),
                })
            }
            _ => Err(error),
        }
    }

    async fn sign(&self, message: Vec<u8>) -> Result<Option<Signature>, ClientError> {
        let key = self.settings.key.as_ref();
        Ok(key.map(|key| key.sign(&message)))
    }

    fn submitter_key(&self) -> Option<SubmitterKey> {
        self.settings.key.as_ref().map(SecretKey::submitter_key)
    }

    fn upload_owner(&self) -> Option<SubmitterKey> {
        self.submitter_key().filter(|_| self.settings.token_for_all)
    }

    fn url(&self) -> String {
        self.settings.address.text()
    }

    fn url_and_proxy(&self) -> String {
        self.url() + &self.http.proxy().note()
    }

    fn retry_limit(&self) -> RetryLimit {
        let time = self.settings.retry_time;
        RetryLimit { time, tries: 1 }
    }

    fn notice(&self, text: &str) {
        (self.settings.notice)(text);
    }

    fn now(&self) -> UnixMs {
        // Not the server's time, even if this clock is wrong. Another program at the coordinator's
        // address could name a later time, and use the signed requests then.
        Clock::System.now()
    }

    fn elapsed(&self) -> Duration {
        Duration::from_millis(Clock::System.steady_ms())
    }

    async fn wait(&self, time: Duration) {
        tokio::time::sleep(time).await;
    }

    fn random_bytes<const N: usize>(&self) -> Result<[u8; N], ClientError> {
        Ok(random_bytes())
    }
}

impl Answer for reqwest::Response {
    fn status(&self) -> StatusCode {
        Self::status(self)
    }

    fn is_gzip(&self) -> bool {
        let coding = self.headers().get(CONTENT_ENCODING);
        coding.is_some_and(|coding| coding == gzip::CODING)
    }

    async fn chunk(&mut self) -> Result<Option<Bytes>, Broken> {
        Self::chunk(self).await.map_err(|error| broken(&error))
    }
}

fn broken(error: &reqwest::Error) -> Broken {
    Broken {
        reason: in_plain_words(&innermost_cause(error)),
        connected: !error.is_connect(),
    }
}

/// The innermost cause of an error. It is the one that helps, such as "Connection refused".
fn innermost_cause(error: &dyn std::error::Error) -> String {
    let mut innermost = error;
    while let Some(source) = innermost.source() {
        innermost = source;
    }
    innermost.to_string()
}

/// Fails if something else than a coordinator answers at the address. An address that does not
/// answer passes.
pub async fn check_is_coordinator(address: &Address, ca: Option<&Path>) -> Result<(), ClientError> {
    match check_is_reachable(address, ca).await {
        Err(ClientError::Unreachable { .. }) => Ok(()),
        checked => checked,
    }
}

/// Fails unless a coordinator answers at the address, with a certificate that is trusted.
pub async fn check_is_reachable(address: &Address, ca: Option<&Path>) -> Result<(), ClientError> {
    let ca = ca.map(Path::to_owned);
    let notice = Arc::new(|_: &str| {});
    let settings = Settings::anonymous(address.clone(), ca, Duration::ZERO, notice);
    let transport = HttpTransport::new(settings)?;
    let status = Call::of(Caller::Anyone, routes::status());
    match RequestSender::without_ledger(&transport)
        .json::<serde_json::Map<String, serde_json::Value>>(&status)
        .await
    {
        Err(error @ (ClientError::NotUnderstood { .. } | ClientError::Unreachable { .. })) => {
            Err(error)
        }
        // It may be busy or of another version.
        _ => Ok(()),
    }
}

/// Whether the coordinator says that it has no such project. False if it does not answer.
pub async fn lacks_project(
    address: &Address,
    ca: Option<&Path>,
    name: &str,
) -> Result<bool, ClientError> {
    let (ca, notice) = (ca.map(Path::to_owned), Arc::new(|_: &str| {}));
    let settings = Settings::anonymous(address.clone(), ca, Duration::ZERO, notice);
    let transport = HttpTransport::new(settings)?;
    let call = Call::of(Caller::Anyone, routes::project(name));
    let answer = RequestSender::without_ledger(&transport)
        .json::<serde_json::Value>(&call)
        .await;
    Ok(answer.is_err_and(|error| error.code() == Some(ProblemCode::NotFound)))
}

/// Makes a node a member of the private group of an invitation.
pub async fn accept_invitation(
    address: &Address,
    ca: Option<&Path>,
    node: NodeKey,
    secret: String,
) -> Result<PoolMember, ClientError> {
    let ca = ca.map(Path::to_owned);
    let notice = Arc::new(|_: &str| {});
    // All machines of a lab may ask at once, from one address.
    let settings = Settings::anonymous(address.clone(), ca, Duration::from_secs(10), notice);
    let client = ApiClient::open(HttpTransport::new(settings)?).await?;
    let request = routes::accept_invitation(node, &AcceptInvitation { secret });
    client.request(Caller::Anyone, request).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_not_sent_over_plain_http_and_a_link_is() {
        let is_sent = |token: &str| {
            let address = "http://hands.example.org".parse().unwrap();
            let notice = Arc::new(|_: &str| {});
            let settings = Settings {
                token: Some(token.to_owned()),
                ..Settings::anonymous(address, None, Duration::ZERO, notice)
            };
            HttpTransport::new(settings).unwrap().token().is_ok()
        };
        assert!(!is_sent("mh_12"));
        assert!(is_sent("mhl_12"));
    }
}
