//! Versions of sources that tests publish.

use super::{TestUser, leaf_of};
use shared::api::sources::PublishSource;
use shared::crypto::codec::Canonical as _;
use shared::crypto::merkle::empty_root;
use shared::ids::{SourceId, SubmitterKey};
use shared::job::leaf::{Leaf, encode_list, input_root};
use shared::source::{KEEP_ALL, Reach, Source, bytes_of};

/// Builder of a version of a source. It may break the rules.
#[derive(Debug, Clone)]
pub struct VersionBuilder {
    /// The version. Signing it sets the owner.
    pub source: Source,
    /// Its chunks.
    pub chunks: Vec<Vec<u8>>,
}

impl VersionBuilder {
    /// The first version of a source for readers. All versions are kept.
    pub fn first(name: &str, chunks: &[&[u8]]) -> Self {
        let source = Source {
            name: name.to_owned(),
            version: 1,
            owner_key: SubmitterKey([0; 32]),
            before: None,
            reach: Reach::Readers,
            copy_of: None,
            made_by: None,
            split: "files".to_owned(),
            title: format!("Title of {name}"),
            about: "data of a test".to_owned(),
            chunk_count: 0,
            bytes: 0,
            root: empty_root(),
            keep: KEEP_ALL,
        };
        Self::of(source, chunks)
    }

    /// The version after this one, which `user` has published. Without chunks it takes the source
    /// down.
    #[must_use]
    pub fn next(&self, user: &TestUser, chunks: &[&[u8]]) -> Self {
        let source = Source {
            version: self.source.version + 1,
            before: Some(self.id(user)),
            keep: if chunks.is_empty() { 0 } else { KEEP_ALL },
            ..self.source.clone()
        };
        Self::of(source, chunks)
    }

    fn of(source: Source, chunks: &[&[u8]]) -> Self {
        let chunks = chunks.iter().map(|chunk| chunk.to_vec()).collect();
        let version = Self { source, chunks };
        let leaves = version.leaves();
        version.with(|source| {
            source.chunk_count = u32::try_from(leaves.len()).expect("a test has few chunks");
            source.bytes = bytes_of(&leaves);
            source.root = input_root(leaves);
        })
    }

    /// Changes the version before it is signed.
    #[must_use]
    pub fn with(mut self, change: impl FnOnce(&mut Source)) -> Self {
        change(&mut self.source);
        self
    }

    fn leaves(&self) -> Vec<Leaf> {
        self.chunks.iter().map(leaf_of).collect()
    }

    /// The list of its chunks.
    pub fn list(&self) -> Vec<u8> {
        encode_list(&self.leaves())
    }

    /// Its id if `user` signs it.
    pub fn id(&self, user: &TestUser) -> SourceId {
        self.owned_by(user).id(user.chain())
    }

    fn owned_by(&self, user: &TestUser) -> Source {
        Source {
            owner_key: user.key(),
            ..self.source.clone()
        }
    }

    /// The body that publishes it.
    pub fn body(&self, user: &TestUser) -> PublishSource {
        let mut source = self.owned_by(user).encode(user.chain());
        let signature = user.secret().sign(&source);
        source.extend_from_slice(&signature.0);
        PublishSource {
            source,
            leaves: self.list(),
        }
    }
}
