//! Sources of a ledger: the routes below `/api/v1/ledger` of a server, or a folder with the same
//! paths.

use crate::call::{Call, Caller};
use crate::connection::{ApiClient, HttpTransport, Notice, Settings};
use crate::error::ClientError;
use crate::log::{CatchUp, LogPaths, read_route};
use crate::request_sender::RequestSender;
use bytes::Bytes;
use platform::remote::address::Address;
use shared::api::feed::LedgerPart;
use shared::api::routes;
use shared::api::status::Status;
use shared::ids::{DAY_MS, UnixMs};
use shared::text::shell;
use std::io::{ErrorKind, Read as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

/// How long to retry while the server does not answer.
const RETRY_TIME: Duration = Duration::from_secs(2);

/// Time for a storage node that was away: 10 seconds.
const CATCH_UP: CatchUp = CatchUp {
    pauses: 50,
    pause: Duration::from_millis(200),
};

const MAX_STATUS_BYTES: u64 = 1 << 20;

#[derive(Debug)]
pub enum LogSource {
    /// A coordinator or storage node.
    Server(Box<ServerLog>),
    /// A folder with the same paths.
    Folder(PathBuf),
}

/// A server that is read without credentials.
#[derive(Debug)]
pub struct ServerLog {
    transport: HttpTransport,
    /// Answers that the server has sent in advance. Each serves one read.
    parts: Mutex<Vec<LedgerPart>>,
}

impl ServerLog {
    fn take_part(&self, path: &str, max: u64) -> Option<Bytes> {
        let mut parts = self.parts.lock().unwrap_or_else(PoisonError::into_inner);
        let fits = |part: &LedgerPart| part.path == path && part.bytes.len() as u64 <= max;
        let at = parts.iter().position(fits)?;
        Some(parts.swap_remove(at).bytes.into())
    }
}

impl LogSource {
    /// The ledger of a server. `ca` is a PEM file with additional trusted certificates.
    pub fn server(
        address: Address,
        ca: Option<PathBuf>,
        notice: Notice,
    ) -> Result<Self, ClientError> {
        let settings = Settings::anonymous(address, ca, RETRY_TIME, notice);
        Ok(Self::over(HttpTransport::new(settings)?))
    }

    pub(crate) fn over(transport: HttpTransport) -> Self {
        let parts = Mutex::default();
        Self::Server(Box::new(ServerLog { transport, parts }))
    }

    /// The ledger of a client's server, on its connections. Requests are repeated for as long as
    /// those of the client.
    pub fn of_client(client: &ApiClient) -> Self {
        let transport = client.transport();
        Self::over(transport.anonymous(transport.settings.retry_time))
    }

    /// The same, but requests are repeated only for a moment.
    pub(super) fn of_client_briefly(client: &ApiClient) -> Self {
        Self::over(client.transport().anonymous(RETRY_TIME))
    }

    /// Answers the first read of each of these paths without a request.
    #[must_use]
    pub(super) fn with_parts(mut self, parts: Vec<LedgerPart>) -> Self {
        if let Self::Server(server) = &mut self {
            server.parts = Mutex::new(parts);
        }
        self
    }

    /// The ledger of another server, with the same settings but without messages to the user.
    /// `None` if this source is a folder, or the address is invalid.
    pub fn at(&self, address: &str) -> Option<Self> {
        let Self::Server(server) = self else {
            return None;
        };
        let notice: Notice = Arc::new(|_| {});
        Self::server(
            address.parse().ok()?,
            server.transport.settings.ca.clone(),
            notice,
        )
        .ok()
    }

    /// A command line that compares this source with what the user has kept.
    pub(super) fn checking_command(&self) -> String {
        let quoted = |path: &Path| shell::quoted(&path.to_string_lossy());
        match self {
            Self::Server(server) => {
                let Settings { address, ca, .. } = &server.transport.settings;
                let url = shell::quoted(&address.text());
                let ca = ca.as_deref().map(|ca| format!(" --ca {}", quoted(ca)));
                format!(
                    "manyhands ledger check --url {url}{}",
                    ca.unwrap_or_default()
                )
            }
            Self::Folder(folder) => format!("manyhands ledger verify --folder {}", quoted(folder)),
        }
    }

    /// Shows a message to the user.
    pub(super) fn say(&self, words: &str) {
        if let Self::Server(server) = self {
            (server.transport.settings.notice)(words);
        }
    }

    /// How long the server keeps outputs after the end of their job, in days. Also returns the time
    /// since when a job must have ended for its outputs to be kept. `None` if unknown.
    pub async fn keeps_outputs(&self) -> Option<(u32, UnixMs)> {
        let Self::Server(server) = self else {
            return None;
        };
        let call = Call::of(Caller::Anyone, routes::status());
        let sender = RequestSender::without_ledger(&server.transport);
        let status = sender.bytes(&call, MAX_STATUS_BYTES).await.ok()?;
        let status: Status = serde_json::from_slice(&status).ok()?;
        let keep_days = status.limits.keep_days;
        let kept_ms = u64::from(keep_days).saturating_mul(DAY_MS);
        let since = status.server_time_ms.0.saturating_sub(kept_ms);
        Some((keep_days, UnixMs(since)))
    }
}

impl LogPaths for LogSource {
    async fn read(&self, path: &str, max: u64) -> Result<Option<Bytes>, ClientError> {
        match self {
            Self::Server(server) => match server.take_part(path, max) {
                Some(part) => Ok(Some(part)),
                None => read_route(&server.transport, routes::log_file(path), max).await,
            },
            Self::Folder(folder) => read_file(&folder.join(path), max),
        }
    }

    fn name(&self) -> String {
        match self {
            Self::Server(server) => server.transport.settings.address.text(),
            Self::Folder(folder) => folder.display().to_string(),
        }
    }

    fn catch_up(&self) -> CatchUp {
        CATCH_UP
    }

    async fn wait(&self, time: Duration) {
        tokio::time::sleep(time).await;
    }
}

/// Reads a file of at most `max` bytes. `None` if it does not exist.
pub fn read_file(path: &Path, max: u64) -> Result<Option<Bytes>, ClientError> {
    let file = match std::fs::File::open(path) {
        Ok(file) => file,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(ClientError::file(path, error)),
    };
    let mut bytes = Vec::new();
    let read = file.take(max.saturating_add(1)).read_to_end(&mut bytes);
    read.map_err(|error| ClientError::file(path, error))?;
    if bytes.len() as u64 > max {
        let reason = format!("more than the {max} bytes that are allowed here");
        return Err(ClientError::file(path, reason));
    }
    Ok(Some(bytes.into()))
}
