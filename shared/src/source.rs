//! Sources: shared data as named versions. A version is a list of chunks that its owner has signed
//! (LEDGER.md section 2, Source and Grant).

pub mod assembly;
pub mod difference;
mod grant;
pub mod next_version;
pub mod readership;
mod signed;
pub mod split;
#[cfg(test)]
mod tests;

pub use grant::{Grant, MAX_GRANT_KEYS, SignedGrant};
pub use signed::{SignedSource, read_source};

use crate::crypto::SecretKey;
use crate::crypto::codec::{Canonical, DecodeError, Reader, put_var8, put_var16};
use crate::crypto::merkle::empty_root;
use crate::ids::{ChainId, Digest, JobId, SourceId, SubmitterKey};
use crate::job::leaf::{Leaf, decode_chunk_list, input_root};
use crate::job::{MAX_TASKS, SignedError, read_signed, sign_structure, verify_signer};
use crate::program::is_program_name;
use serde::{Deserialize, Serialize};

/// Longest title, bytes.
pub const MAX_TITLE_BYTES: usize = 255;
/// Longest description, bytes.
pub const MAX_ABOUT_BYTES: usize = 1024;
/// Longest split, bytes. The longest one that [`SplitSpec`](crate::job::split::SplitSpec) prints is
/// shorter.
pub const MAX_SPLIT_BYTES: usize = 1100;
/// `keep` of a source that keeps all versions.
pub const KEEP_ALL: u16 = u16::MAX;

/// Who may read a source, besides its owner.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Reach {
    /// Keys that a Grant names.
    Readers,
    /// Every key.
    Everybody,
}

impl Reach {
    /// The one of both that lets fewer keys read.
    #[must_use]
    pub const fn narrower(self, other: Self) -> Self {
        match self {
            Self::Readers => Self::Readers,
            Self::Everybody => other,
        }
    }
}

/// One version of a source. Reach, title and description of the newest version apply to all.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Source {
    /// `[a-z][a-z0-9-]{1,39}`. The name belongs to the key of its first version.
    pub name: String,
    /// From 1, one more for each version.
    pub version: u64,
    /// Signs the version. It is the name's owner, or the leader, who can only take the source down.
    pub owner_key: SubmitterKey,
    /// The version before; `None` in version 1.
    pub before: Option<SourceId>,
    pub reach: Reach,
    /// The version of another source whose data this is a copy of.
    pub copy_of: Option<SourceId>,
    /// The owner's job whose outputs the chunks are.
    pub made_by: Option<JobId>,
    /// How the data was cut into chunks, as [`SplitSpec`](crate::job::split::SplitSpec) prints it.
    pub split: String,
    pub title: String,
    /// What the data is, for people.
    pub about: String,
    /// Number of chunks. A version without chunks takes the source down.
    pub chunk_count: u32,
    /// Size of all chunks together, bytes.
    pub bytes: u64,
    /// Tree hash over the leaves of the chunks, as a job's `input_root`.
    pub root: Digest,
    /// How many of the newest versions stay readable, this one included.
    pub keep: u16,
}

impl Canonical for Source {
    const LABEL: &'static [u8; 16] = b"manyhands/srce/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        put_var8(out, self.name.as_bytes());
        out.extend_from_slice(&self.version.to_be_bytes());
        out.extend_from_slice(&self.owner_key.0);
        out.extend_from_slice(&self.before.map_or([0; 32], |id| id.0));
        out.push(u8::from(self.reach == Reach::Everybody));
        out.extend_from_slice(&self.copy_of.map_or([0; 32], |id| id.0));
        out.extend_from_slice(&self.made_by.map_or([0; 32], |id| id.0));
        put_var16(out, self.split.as_bytes());
        put_var8(out, self.title.as_bytes());
        put_var16(out, self.about.as_bytes());
        out.extend_from_slice(&self.chunk_count.to_be_bytes());
        out.extend_from_slice(&self.bytes.to_be_bytes());
        out.extend_from_slice(&self.root.0);
        out.extend_from_slice(&self.keep.to_be_bytes());
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let source = Self {
            name: reader.text8("name")?,
            version: reader.u64("version")?,
            owner_key: SubmitterKey(reader.array("owner_key")?),
            before: id_or_none(reader.array("before")?).map(SourceId),
            reach: match reader.u8("reach")? {
                0 => Reach::Readers,
                1 => Reach::Everybody,
                other => return Err(DecodeError::value("reach", other, "must be 0 or 1")),
            },
            copy_of: id_or_none(reader.array("copy_of")?).map(SourceId),
            made_by: id_or_none(reader.array("made_by")?).map(JobId),
            split: reader.text16("split")?,
            title: reader.text8("title")?,
            about: reader.text16("about")?,
            chunk_count: reader.u32("chunk_count")?,
            bytes: reader.u64("bytes")?,
            root: Digest(reader.array("root")?),
            keep: reader.u16("keep")?,
        };
        source.check()?;
        Ok(source)
    }
}

/// Reads an id of which zero means none.
fn id_or_none(id: [u8; 32]) -> Option<[u8; 32]> {
    (id != [0; 32]).then_some(id)
}

impl Source {
    /// Checks the rules that need only the version itself. Decoding does this too. Code that builds
    /// a version must call it before it encodes the version.
    pub fn check(&self) -> Result<(), DecodeError> {
        let bad = |field, value: &dyn std::fmt::Display, rule| {
            Err(DecodeError::value(field, value, rule))
        };
        let length = |text: &str| format!("{} bytes long", text.len());
        if !is_program_name(&self.name) {
            return bad(
                "name",
                &format!("{:?}", self.name),
                "must be 2 to 40 of a-z, 0-9 and -, beginning with a letter",
            );
        }
        if self.version == 0 || (self.version == 1) != self.before.is_none() {
            return bad(
                "version",
                &self.version,
                "versions begin with 1, and each later one names the version before",
            );
        }
        if self.split.len() > MAX_SPLIT_BYTES {
            return bad("split", &length(&self.split), "at most 1,100 bytes");
        }
        if self.title.len() > MAX_TITLE_BYTES {
            return bad("title", &length(&self.title), "at most 255 bytes");
        }
        if self.about.len() > MAX_ABOUT_BYTES {
            return bad("about", &length(&self.about), "at most 1,024 bytes");
        }
        if self.chunk_count > MAX_TASKS {
            return bad("chunk_count", &self.chunk_count, "at most 1,048,576");
        }
        if self.takes_down() != (self.keep == 0) {
            return bad(
                "keep",
                &self.keep,
                "must be 0 exactly in a version without chunks",
            );
        }
        if self.takes_down() && (self.bytes != 0 || self.root != empty_root()) {
            return bad("root", &self.root, "must be that of no chunks");
        }
        Ok(())
    }

    /// Whether this version takes the source down: it has no chunks, and earlier versions cannot be
    /// read any longer.
    pub const fn takes_down(&self) -> bool {
        self.chunk_count == 0
    }

    /// Whether the version says that there is no data now. It has only [`empty_chunk`].
    pub const fn is_empty(&self) -> bool {
        self.chunk_count == 1 && self.bytes == 0
    }

    /// `NAME@VERSION`, which names the version in commands and messages.
    pub fn label(&self) -> String {
        format!("{}@{}", self.name, self.version)
    }

    /// First version that stays readable once this one is on the ledger. Versions that were dropped
    /// before do not come back.
    pub fn first_kept(&self) -> u64 {
        first_kept(self.version, self.keep)
    }

    /// SHA-256 of the version without its signature.
    pub fn id(&self, chain: ChainId) -> SourceId {
        SourceId(Digest::of(&self.encode(chain)).0)
    }

    /// Checks the version and returns its encoding followed by the signature.
    pub fn sign(&self, chain: ChainId, key: &SecretKey) -> Result<Vec<u8>, DecodeError> {
        self.check()?;
        Ok(sign_structure(self, chain, key))
    }

    /// Reads a signed version of ledger `chain` and verifies its signature.
    pub fn decode_signed(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        let (source, body, signature) = read_signed::<Self>(chain, bytes)?;
        verify_signer(&source.owner_key, body, &signature)?;
        Ok(source)
    }

    /// Reads the list of the version's chunks, 40 bytes each, and checks that it is the signed one.
    pub fn leaves(&self, list: &[u8]) -> Result<Vec<Leaf>, DecodeError> {
        let leaves = decode_chunk_list(list)?;
        if u32::try_from(leaves.len()) != Ok(self.chunk_count) {
            let rule = "must be the number of chunks in the list";
            return Err(DecodeError::value("chunk_count", self.chunk_count, rule));
        }
        if bytes_of(&leaves) != self.bytes {
            let rule = "must be the size of all chunks in the list";
            return Err(DecodeError::value("bytes", self.bytes, rule));
        }
        if input_root(leaves.iter().copied()) != self.root {
            let rule = "must be the tree hash over the list";
            return Err(DecodeError::value("root", self.root, rule));
        }
        Ok(leaves)
    }
}

/// First version that stays readable once `version` keeps the newest `keep` ones.
fn first_kept(version: u64, keep: u16) -> u64 {
    if keep == KEEP_ALL {
        return 1;
    }
    let end = version.saturating_add(1);
    end.saturating_sub(u64::from(keep)).max(1)
}

/// The only chunk of an empty version. A version without chunks would take its source down.
pub fn empty_chunk() -> Leaf {
    Leaf::Chunk {
        sha256: Digest::of(&[]),
        len: 0,
    }
}

/// Size of all chunks together, bytes.
pub fn bytes_of(chunks: &[Leaf]) -> u64 {
    let lengths = chunks.iter().map(|leaf| match leaf {
        Leaf::Chunk { len, .. } => *len,
        Leaf::Range { .. } | Leaf::Subset { .. } => 0,
    });
    lengths.fold(0, u64::saturating_add)
}
