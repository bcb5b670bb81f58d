//! A user of shared data, with the client of the command line: publishes versions, lets keys read,
//! and reads chunks.

use futures_util::stream;
use shared::crypto::SecretKey;
use shared::ids::{Digest, SubmitterKey};
use shared::job::leaf::{Leaf, input_root};
use shared::source::{KEEP_ALL, Reach, Source, bytes_of};
use std::sync::Arc;
use std::time::Duration;
use submitter::connection::{ApiClient, Settings};
use submitter::ledger::known::KnownLedgers;
use submitter::sources::SourceUpload;
use submitter::upload::{Chunk, SubmitError};
use tests::cluster::Cluster;
use tests::user::leaf_of;
use tokio::runtime::Runtime;
use tokio::time::timeout;

/// Timeout for each request and event. An idle machine needs far less.
const TIMEOUT: Duration = Duration::from_mins(2);

pub(super) struct DataUser {
    pub(super) client: ApiClient,
    runtime: Runtime,
}

/// A first version. [`DataUser::publish`] adds its chunks and its owner.
pub(super) fn first_version(name: &str, reach: Reach) -> Source {
    Source {
        name: name.to_owned(),
        version: 1,
        owner_key: SubmitterKey([0; 32]),
        before: None,
        reach,
        copy_of: None,
        made_by: None,
        split: "lines:4KiB".to_owned(),
        title: "Data of a test".to_owned(),
        about: String::new(),
        chunk_count: 0,
        bytes: 0,
        root: Digest::NONE,
        keep: KEEP_ALL,
    }
}

impl DataUser {
    pub(super) fn new(cluster: &Cluster, key: SecretKey) -> Self {
        let folder = cluster.user.home().join(key.submitter_key().to_string());
        let settings = Settings {
            address: cluster.url().parse().expect("a cluster has an address"),
            ca: None,
            key: Some(key),
            token: None,
            token_for_all: false,
            token_looked_in: folder.join("token"),
            retry_time: TIMEOUT,
            notice: Arc::new(|_| {}),
        };
        let runtime = Runtime::new().expect("a runtime starts");
        let known = KnownLedgers::new(folder);
        let client = runtime.block_on(ApiClient::connect(settings, &known, false));
        Self {
            client: client.expect("the coordinator answers"),
            runtime,
        }
    }

    pub(super) fn key(&self) -> SubmitterKey {
        self.client.submitter_key().expect("it has a key")
    }

    /// Waits for an answer or event.
    pub(super) fn wait<T>(&self, answer: impl Future<Output = T>) -> T {
        let answer = async { timeout(TIMEOUT, answer).await };
        let answer = self.runtime.block_on(answer);
        answer.expect("the coordinator answers in time")
    }

    /// The version after `source`, to be published with other chunks.
    pub(super) fn next_version(&self, source: &Source) -> Source {
        Source {
            version: source.version + 1,
            before: Some(source.id(self.client.chain())),
            ..source.clone()
        }
    }

    /// Publishes a version with these chunks, and waits until it is on the ledger.
    pub(super) fn publish(&self, cluster: &Cluster, source: Source, texts: &[String]) -> Source {
        let chunks: Vec<Leaf> = texts.iter().map(leaf_of).collect();
        let source = Source {
            owner_key: self.key(),
            chunk_count: u32::try_from(chunks.len()).expect("a test has few chunks"),
            bytes: bytes_of(&chunks),
            root: input_root(chunks.iter().copied()),
            ..source
        };
        let uploaded = self.wait(self.upload(&source, chunks, texts));
        uploaded.expect("the version can be published");
        let version = format!("{}@{}", source.name, source.version);
        cluster.until("the version is on the ledger", |_| {
            self.wait(self.client.source(&version)).ok()
        });
        source
    }

    async fn upload(
        &self,
        source: &Source,
        chunks: Vec<Leaf>,
        texts: &[String],
    ) -> Result<(), SubmitError> {
        let upload = SourceUpload::sign(&self.client, source, chunks).await?;
        let published = upload.publish(&self.client).await?;
        let chunk = |text: &String| Ok::<_, SubmitError>(Chunk::new(text.clone().into_bytes()));
        let read = || Ok(stream::iter(texts.iter().map(chunk)));
        upload.upload(&self.client, published, read, |_| {}).await
    }
}
