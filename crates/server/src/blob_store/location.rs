//! Where a blob store is, and how it is reached. Nothing here reads the environment.

use super::key_file::KeyFile;
use anyhow::{Context as _, Result};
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

    /// Whether this is a folder below `directory`, and no link that leads out of it.
    pub fn is_inside(&self, directory: &Path) -> bool {
        let folder = self.folder().and_then(|folder| folder.canonicalize().ok());
        let both = folder.zip(directory.canonicalize().ok());
        both.is_some_and(|(folder, directory)| folder.starts_with(directory))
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
            // Some servers lack `DeleteObjects` (`DisableBulkDelete` in `aws/builder.rs`).
            .with_disable_bulk_delete(true)
            .with_bucket_name(&self.name)
            .with_region(&self.region);
        if let Some(endpoint) = &self.endpoint {
            builder = builder.with_endpoint(endpoint.text()).with_allow_http(true);
        }
        // Only without credentials does the builder ask the metadata service (`AmazonS3Builder::build`).
        if let Credentials::File(file) = &self.credentials {
            let keys = KeyFile::open(file)
                .with_context(|| format!("cannot use the credentials in {}", file.display()))?;
            builder = builder.with_credentials(Arc::new(keys));
        }
        let prefix = Key::parse(&self.prefix)?;
        Ok(Arc::new(PrefixStore::new(builder.build()?, prefix)))
    }
}

/// Gives `object_store` a client with our TLS settings, which ignores `HTTPS_PROXY`.
#[derive(Debug)]
struct Connector(reqwest::Client);

impl HttpConnector for Connector {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.0.clone()))
    }
}
