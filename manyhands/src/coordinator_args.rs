//! Connection options: which coordinator a command talks to, and with which key or token.

use super::console::Console;
use super::data_args::DataArgs;
use super::job_page::SharedPage;
use super::pool::context::Context;
use super::print::Printer;
use super::read_files::ReadFiles;
use super::session_memory::SessionMemory;
use anyhow::{Context as _, Result};
use clap::Args;
use platform::remote::address::Address;
use shared::api::programs::ProgramView;
use shared::crypto::SecretKey;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use submitter::connection::{ApiClient, Settings};
use submitter::error::ClientError;
use submitter::key_store;
use submitter::ledger::known::KnownLedgers;
use submitter::ledger::session::SessionLedger;

/// File with the admin token in a coordinator's data directory.
pub(super) const ADMIN_TOKEN: &str = "admin.token";
pub(super) const DEFAULT_URL: &str = "http://127.0.0.1:8080";
/// File with the submitter key in the data directory.
const SUBMITTER_KEY: &str = "submitter.key";
/// Retry an unreachable coordinator this long when a user waits for a quick answer.
pub(super) const SHORT_RETRY_TIME: Duration = Duration::from_secs(2);

/// Options of every command that talks to a coordinator.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = super::global_options::HEADING)]
pub(super) struct CoordinatorArgs {
    /// Address of the coordinator
    #[arg(long, value_name = "URL", default_value = DEFAULT_URL, env = "MANYHANDS_URL")]
    url: Address,
    /// PEM file with additional certificates to trust for https [default: tls.pem in the data
    /// directory, on the coordinator's machine]
    #[arg(long, value_name = "FILE")]
    ca: Option<PathBuf>,
    /// Your submitter key, created on first use [default: submitter.key in the data directory]
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// File with an API token [default: admin.token in the data directory, on the coordinator's
    /// machine; used for admin commands, and to read jobs when you have no key]
    #[arg(long, value_name = "FILE", env = "MANYHANDS_TOKEN_FILE")]
    token_file: Option<PathBuf>,
    /// Accept that this address now serves a different ledger
    #[arg(long)]
    accept_new_ledger: bool,
    /// Accept that a restored ledger has lost entries. Hidden: the refusal message gives the NAME
    #[arg(long, value_name = "NAME", hide = true)]
    accept_restored: Option<String>,
    #[command(flatten)]
    data: DataArgs,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

/// A connection to a coordinator, with what else a command needs.
#[derive(Debug, Clone)]
pub(super) struct Session {
    pub(super) client: Arc<ApiClient>,
    pub(super) print: Printer,
    pub(super) console: Console,
    /// The data directory.
    pub(super) data: PathBuf,
    /// Directory for temporary files.
    pub(super) scratch: PathBuf,
    /// Whether requests can carry an API token. A link is none.
    pub(super) has_token: bool,
    /// Ledgers whose policy this user has pinned.
    pub(super) known: KnownLedgers,
    pub(super) memory: SessionMemory,
}

impl Session {
    /// Fails if the server has lost or changed entries of the ledger that this user has seen.
    pub(super) async fn check_ledger(&self) -> Result<()> {
        Ok(self.ledger().check_history(None).await?)
    }

    pub(super) fn ledger(&self) -> SessionLedger<'_> {
        SessionLedger {
            client: &self.client,
            known: &self.known,
            pin: &self.memory.pin,
        }
    }

    /// The published program for a new job, by `NAME` or `NAME@VERSION`.
    pub(super) async fn program(&self, name: &str) -> Result<ProgramView, ClientError> {
        let name = name.to_owned();
        if let Some(known) = self.memory.programs.get(&name) {
            return Ok(known);
        }
        let program = self.client.program(&name).await?;
        self.memory.programs.keep(name, program.clone());
        Ok(program)
    }

    /// Makes calls retry for `retry_time`, so that they survive a restart of the coordinator. Has
    /// no effect once the client is shared.
    pub(super) fn retry_for(&mut self, retry_time: Duration) {
        if let Some(client) = Arc::get_mut(&mut self.client) {
            client.set_retry_time(retry_time);
        }
    }
}

impl CoordinatorArgs {
    /// Prints text, or JSON with `--json`.
    pub(super) const fn print(&self) -> Printer {
        Printer::new(self.json)
    }

    /// The flags that give another command these options, in any working directory, and `--json`.
    pub(super) fn to_flags(&self) -> Result<Vec<OsString>> {
        let mut flags: Vec<OsString> =
            vec!["--json".into(), "--url".into(), self.url.text().into()];
        let paths = [
            ("--ca", &self.ca),
            ("--key", &self.key),
            ("--token-file", &self.token_file),
            ("--data", &Some(self.data.directory()?)),
        ];
        for (flag, path) in paths {
            if let Some(path) = path {
                flags.extend([flag.into(), std::path::absolute(path)?.into()]);
            }
        }

        if self.accept_new_ledger {
            flags.push("--accept-new-ledger".into());
        }
        if let Some(name) = &self.accept_restored {
            flags.push(format!("--accept-restored={name}").into());
        }
        Ok(flags)
    }

    /// Whether the user named a token, which is then used instead of the key.
    pub(super) const fn has_token_file(&self) -> bool {
        self.token_file.is_some()
    }

    /// Whether there is a token, named or not.
    pub(super) fn has_token(&self) -> Result<bool> {
        Ok(self.has_token_file() || self.admin_token()?.is_some())
    }

    pub(super) const fn url(&self) -> &Address {
        &self.url
    }

    /// The same options, for the coordinator at another address.
    pub(super) fn at(&self, url: Address) -> Self {
        Self {
            url,
            ..self.clone()
        }
    }

    /// File with more certificates to trust at this address.
    pub(super) fn ca(&self, server: &Address) -> Option<PathBuf> {
        self.data.ca(self.ca.as_deref(), server)
    }

    pub(super) fn key_path(&self) -> Result<PathBuf> {
        match &self.key {
            Some(path) => Ok(path.clone()),
            None => Ok(self.data.directory()?.join(SUBMITTER_KEY)),
        }
    }

    /// The key, token and certificates, whether they are named or found in the data directory.
    pub(super) fn read_files(&self) -> ReadFiles {
        let mut read = ReadFiles::new(self.data.directory().ok());
        read.add("--key", self.key_path());
        read.add("--token-file", &self.token_file);
        read.add("--token-file", self.admin_token().unwrap_or_default());
        read.add("--ca", self.ca(&self.url));
        read
    }

    /// The submitter key, created if there is none.
    pub(super) fn own_key(&self) -> Result<SecretKey> {
        let path = self.key_path()?;
        let (key, is_new) = key_store::read_or_make(&path)?;
        if is_new {
            eprintln!(
                "Created a new submitter key in {}. Keep it: you need it to read the results of your jobs.",
                path.display()
            );
        }
        Ok(key)
    }

    /// The key for reading jobs. `None` for a user who has a token and no key yet: the token is
    /// used.
    fn key_to_read(&self) -> Result<Option<SecretKey>> {
        let has_key = self.key.is_some() || self.key_path()?.exists();
        if !has_key && self.has_token()? {
            return Ok(None);
        }
        self.own_key().map(Some)
    }

    /// The file with the admin token, if this is the data directory of a coordinator on this
    /// machine.
    pub(super) fn admin_token(&self) -> Result<Option<PathBuf>> {
        let path = self.data.directory()?.join(ADMIN_TOKEN);
        Ok((self.url.is_loopback() && path.exists()).then_some(path))
    }

    /// Addresses of the ledger's storage nodes, if this user has pinned its policy.
    pub(super) fn storage_nodes(&self) -> Result<Option<Vec<String>>> {
        let known = KnownLedgers::new(self.data.directory()?);
        Ok(known.storage_nodes_of(&self.url.text())?)
    }

    pub(super) fn data_directory(&self) -> Result<PathBuf> {
        self.data.directory()
    }

    /// Directory for temporary files.
    pub(super) fn scratch(&self) -> Result<PathBuf> {
        Ok(scratch_in(&self.data.directory()?))
    }

    /// Connects without the submitter key. Admins must be able to repair a server that has lost
    /// entries of its ledger, so this does not compare the ledger.
    pub(super) async fn connect(&self, console: &Console) -> Result<Session> {
        let settings = self.settings(None, SHORT_RETRY_TIME, console)?;
        self.open_unchecked(settings, console).await
    }

    /// Connects to stop, delete or unshare something, with the submitter key or else with a token.
    /// That must work on a ledger which the user no longer trusts, so it is not compared.
    pub(super) async fn connect_to_withdraw(&self, console: &Console) -> Result<Session> {
        let settings = self.settings(self.key_to_read()?, SHORT_RETRY_TIME, console)?;
        self.open_unchecked(settings, console).await
    }

    /// Connects to read what may be public: with the submitter key only if there is one.
    pub(super) async fn connect_to_look(&self, console: &Console) -> Result<Session> {
        let key = if self.key_path()?.exists() {
            Some(self.own_key()?)
        } else {
            None
        };
        self.connect_with(key, SHORT_RETRY_TIME, console).await
    }

    /// Connects with the submitter key, created on first use, to post something signed.
    pub(super) async fn connect_to_post(&self, console: &Console) -> Result<Session> {
        self.connect_for_jobs(self.own_key()?, SHORT_RETRY_TIME, console)
            .await
    }

    /// Connects to use existing jobs: with the submitter key, or with a token if there is no key.
    pub(super) async fn connect_as_submitter(&self, console: &Console) -> Result<Session> {
        self.connect_with(self.key_to_read()?, SHORT_RETRY_TIME, console)
            .await
    }

    /// Like [`connect_as_submitter`](Self::connect_as_submitter), but retries for `retry_time`, to
    /// survive a restart of the coordinator.
    pub(super) async fn connect_with_retries(
        &self,
        retry_time: Duration,
        console: &Console,
    ) -> Result<Session> {
        match self.key_to_read()? {
            // A quick look must not get a pool's session, which outlasts a restart.
            Some(key) if retry_time > SHORT_RETRY_TIME => {
                self.connect_for_jobs(key, retry_time, console).await
            }
            key => self.connect_with(key, retry_time, console).await,
        }
    }

    /// Connects to the server of a link, with that link instead of a key. Retries for `retry_time`.
    pub(super) async fn connect_by_link(
        &self,
        shared: &SharedPage,
        retry_time: Duration,
        console: &Console,
    ) -> Result<Session> {
        let settings = Settings {
            address: shared.address.clone(),
            ca: self.ca(&shared.address),
            key: None,
            token: Some(shared.link.clone()),
            token_for_all: true,
            token_looked_in: PathBuf::new(),
            retry_time,
            notice: console.notice(),
        };
        Ok(Session {
            has_token: false,
            ..self.open(settings, console).await?
        })
    }

    /// In a pool, the commands that post or wait for jobs share one session.
    async fn connect_for_jobs(
        &self,
        key: SecretKey,
        retry_time: Duration,
        console: &Console,
    ) -> Result<Session> {
        let connect =
            async |console: &Console| self.connect_with(Some(key), retry_time, console).await;
        match Context::current() {
            Some(request) => Box::pin(request.kept.session(connect, console)).await,
            None => connect(console).await,
        }
    }

    async fn connect_with(
        &self,
        key: Option<SecretKey>,
        retry_time: Duration,
        console: &Console,
    ) -> Result<Session> {
        let settings = self.settings(key, retry_time, console)?;
        self.open(settings, console).await
    }

    fn settings(
        &self,
        key: Option<SecretKey>,
        retry_time: Duration,
        console: &Console,
    ) -> Result<Settings> {
        let token_file = match &self.token_file {
            Some(path) => Some(path.clone()),
            None => self.admin_token()?,
        };
        let token = match token_file {
            Some(path) => {
                let text = String::from_utf8(crate::small_file::read(&path)?)
                    .with_context(|| path.display().to_string())?;
                Some(text.trim().to_owned())
            }
            None => None,
        };
        Ok(Settings {
            address: self.url.clone(),
            ca: self.ca(&self.url),
            key,
            token,
            token_for_all: self.token_file.is_some(),
            token_looked_in: self.data.directory()?.join(ADMIN_TOKEN),
            retry_time,
            notice: console.notice(),
        })
    }

    /// Connects, and fails if the server has lost entries of the ledger that this user has seen.
    async fn open(&self, settings: Settings, console: &Console) -> Result<Session> {
        let known = self.known_ledgers()?;
        let has_token = settings.token.is_some();
        let connecting =
            ApiClient::connect_with_checkpoint(settings, &known, self.accept_new_ledger);
        let (client, newest) = Box::pin(connecting).await?;

        let session = self.session(client, known, has_token, console)?;
        session.ledger().check_history(newest).await?;
        Ok(session)
    }

    async fn open_unchecked(&self, settings: Settings, console: &Console) -> Result<Session> {
        let known = self.known_ledgers()?;
        let has_token = settings.token.is_some();
        let client = ApiClient::connect(settings, &known, self.accept_new_ledger).await?;
        self.session(client, known, has_token, console)
    }

    fn known_ledgers(&self) -> Result<KnownLedgers> {
        let known = KnownLedgers::new(self.data.directory()?);
        Ok(known.accepting(self.accept_restored.clone()))
    }

    fn session(
        &self,
        client: ApiClient,
        known: KnownLedgers,
        has_token: bool,
        console: &Console,
    ) -> Result<Session> {
        Ok(Session {
            client: Arc::new(client),
            print: self.print(),
            console: console.clone(),
            data: self.data.directory()?,
            scratch: self.scratch()?,
            has_token,
            known,
            memory: SessionMemory::default(),
        })
    }
}

/// The directory for temporary files in the data directory `data`.
pub(super) fn scratch_in(data: &Path) -> PathBuf {
    data.join("spool")
}
