//! Where a blob store is, and how it is reached. Nothing here reads the environment.

use anyhow::{Context as _, Result, bail};
use object_store::aws::AmazonS3Builder;
use object_store::client::{HttpClient, HttpConnector};
use object_store::local::LocalFileSystem;
use object_store::path::Path as Key;
use object_store::prefix::PrefixStore;
use object_store::{ClientOptions, ObjectStore, RetryConfig};
use platform::private_file;
use platform::remote::address::Address;
use platform::remote::tls;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// A failed request is repeated for this long. After that the client gets its 503.
const RETRY_FOR: Duration = Duration::from_secs(2);

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Location {
    Folder(PathBuf),
    S3(Box<Bucket>),
}

/// A prefix in a bucket of an S3 server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bucket {
    pub name: String,
    /// Without slashes at its ends. It may be empty.
    pub prefix: String,
    /// `None` for Amazon's server of the region.
    pub endpoint: Option<Address>,
    pub region: String,
    pub credentials: Credentials,
    /// PEM file with more certificates to trust.
    pub ca: Option<PathBuf>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Credentials {
    /// A file in the format of `~/.aws/credentials`, with one profile.
    File(PathBuf),
    /// Those of the machine, from the cloud's metadata service.
    Instance,
}

impl Location {
    /// The default: a folder beside a SQLite database.
    pub fn beside(database: &Path) -> Self {
        Self::Folder(database.with_extension(Self::EXTENSION))
    }

    /// Extension of the folders that [`Location::beside`] names.
    pub const EXTENSION: &str = "blobs";

    /// A store inside this one.
    #[must_use]
    pub fn join(&self, name: &str) -> Self {
        match self {
            Self::Folder(folder) => Self::Folder(folder.join(name)),
            Self::S3(bucket) => Self::S3(Box::new(Bucket {
                prefix: format!("{}/{name}", bucket.prefix)
                    .trim_start_matches('/')
                    .to_owned(),
                ..Bucket::clone(bucket)
            })),
        }
    }

    pub fn folder(&self) -> Option<&Path> {
        match self {
            Self::Folder(folder) => Some(folder),
            Self::S3(_) => None,
        }
    }

    pub(super) fn connect(&self) -> Result<Arc<dyn ObjectStore>> {
        match self {
            Self::Folder(folder) => {
                private_file::make_folder(folder)
                    .with_context(|| format!("cannot make the folder {self}"))?;
                let files = LocalFileSystem::new_with_prefix(folder)?;
                Ok(Arc::new(files.with_fsync(true)))
            }
            Self::S3(bucket) => bucket.connect(),
        }
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Folder(folder) => folder.display().fmt(f),
            Self::S3(bucket) => write!(f, "s3://{}/{}", bucket.name, bucket.prefix),
        }
    }
}

impl Bucket {
    fn connect(&self) -> Result<Arc<dyn ObjectStore>> {
        let client = reqwest::Client::builder()
            .tls_backend_preconfigured(tls::client_config(self.ca.as_deref())?)
            .redirect(reqwest::redirect::Policy::none())
            .connect_timeout(CONNECT_TIMEOUT)
            .no_proxy();
        let retry = RetryConfig {
            max_retries: 3,
            retry_timeout: RETRY_FOR,
            ..RetryConfig::default()
        };
        let mut builder = AmazonS3Builder::new()
            .with_http_connector(Connector(client.build()?))
            .with_retry(retry)
            .with_bucket_name(&self.name)
            .with_region(&self.region);
        if let Some(endpoint) = &self.endpoint {
            builder = builder.with_endpoint(endpoint.text()).with_allow_http(true);
        }
        // Only without a key does the builder ask the metadata service (`AmazonS3Builder::build`).
        if let Credentials::File(file) = &self.credentials {
            builder = with_credentials(builder, file)
                .with_context(|| format!("cannot use the credentials in {}", file.display()))?;
        }
        let prefix = Key::parse(&self.prefix)?;
        Ok(Arc::new(PrefixStore::new(builder.build()?, prefix)))
    }
}

fn with_credentials(builder: AmazonS3Builder, file: &Path) -> Result<AmazonS3Builder> {
    let text = std::fs::read_to_string(file)?;
    let value = |name: &str| {
        let lines = text.trim_start_matches('\u{feff}').lines();
        let pairs = lines.filter_map(|line| line.split_once('='));
        let mut found = pairs.filter(|(key, _)| key.trim().eq_ignore_ascii_case(name));
        match (found.next(), found.next()) {
            (first, None) => Ok(first.map(|(_, value)| value.trim().to_owned())),
            (_, Some(_)) => bail!("it has {name} more than once: keep one profile"),
        }
    };
    let needed = |name: &str| {
        let found = value(name)?.filter(|value| !value.is_empty());
        found.with_context(|| format!("it needs a line `{name} = …`"))
    };
    let builder = builder
        .with_access_key_id(needed("aws_access_key_id")?)
        .with_secret_access_key(needed("aws_secret_access_key")?);
    Ok(match value("aws_session_token")? {
        Some(token) => builder.with_token(token),
        None => builder,
    })
}

/// Gives `object_store` a client with our TLS settings, which ignores `HTTPS_PROXY`.
#[derive(Debug)]
struct Connector(reqwest::Client);

impl HttpConnector for Connector {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.0.clone()))
    }
}
