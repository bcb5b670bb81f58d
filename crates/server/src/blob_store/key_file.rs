//! The keys of a bucket, from a file in the format of `~/.aws/credentials`. The file is read for each
//! request, because temporary keys end and are then replaced in it.

use anyhow::{Context as _, Result, bail};
use futures_util::future::BoxFuture;
use object_store::CredentialProvider;
use object_store::aws::AwsCredential;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

#[derive(Debug)]
pub(super) struct KeyFile {
    path: PathBuf,
    /// The last keys that the file had. They are used while it is being replaced.
    keys: Mutex<Arc<AwsCredential>>,
    is_unusable: AtomicBool,
}

impl KeyFile {
    pub(super) fn open(path: &Path) -> Result<Self> {
        Ok(Self {
            path: path.to_owned(),
            keys: Mutex::new(Arc::new(parse(&std::fs::read_to_string(path)?)?)),
            is_unusable: AtomicBool::new(false),
        })
    }

    async fn keys(&self) -> Arc<AwsCredential> {
        let text = tokio::fs::read_to_string(&self.path).await;
        let read = text.map_err(Into::into).and_then(|text| parse(&text));
        let was_unusable = self.is_unusable.swap(read.is_err(), Ordering::Relaxed);
        let mut keys = self.keys.lock().unwrap_or_else(PoisonError::into_inner);
        match read {
            Ok(read) => *keys = Arc::new(read),
            Err(error) if !was_unusable => {
                let file = self.path.display();
                tracing::warn!(%error, "cannot use the credentials in {file}: keeping the earlier ones");
            }
            Err(_) => {}
        }
        keys.clone()
    }
}

impl CredentialProvider for KeyFile {
    type Credential = AwsCredential;

    // The signature that `async_trait` gives the trait's method.
    fn get_credential<'own, 'future>(
        &'own self,
    ) -> BoxFuture<'future, object_store::Result<Arc<AwsCredential>>>
    where
        'own: 'future,
        Self: 'future,
    {
        Box::pin(async move { Ok(self.keys().await) })
    }
}

fn parse(text: &str) -> Result<AwsCredential> {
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
    Ok(AwsCredential {
        key_id: needed("aws_access_key_id")?,
        secret_key: needed("aws_secret_access_key")?,
        token: value("aws_session_token")?,
    })
}
