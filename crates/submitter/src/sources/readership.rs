//! Asks the server who can read a source.

use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use shared::api::problem::ProblemCode;
use shared::api::sources::ReaderView;
use shared::source::readership::{Reader, Readership};

impl<T: Transport> Client<T> {
    /// Who can read which versions of the source `name` now.
    pub async fn readership(&self, name: &str) -> Result<Readership, ClientError> {
        let (view, newest) = match self.find_version(name).await {
            Err(error) if error.code() == Some(ProblemCode::NotFound) => {
                return Ok(Readership::of_free_name(name.to_owned()));
            }
            found => found?,
        };

        let readers = self.source_readers(name).await?.readers;
        let is_own = self.submitter_key() == Some(view.owner_key);
        let requests = if is_own && !readers.is_empty() {
            self.granted_requests(name).await?
        } else {
            Vec::new()
        };
        let with_note = |ReaderView { key, until_ms }| {
            let request = requests.iter().find(|request| request.key == key);
            Reader {
                key,
                until_ms,
                note: request.map_or_default(|request| request.note.clone()),
            }
        };

        Ok(Readership {
            name: name.to_owned(),
            owner_key: Some(view.owner_key),
            kept: view.kept(),
            reach: newest.source.reach,
            keep: newest.source.keep,
            readers: readers.into_iter().map(with_note).collect(),
        })
    }
}
