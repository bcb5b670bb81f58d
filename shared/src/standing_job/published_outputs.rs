//! PublishedOutputs: a version of a source that holds the outputs of a run (LEDGER.md section 2,
//! PublishedOutputs).

use super::{PublishedAs, SignedStandingJob};
use crate::crypto::codec::{Canonical, DecodeError, Reader, put_var16};
use crate::ids::{ChainId, Digest, JobId, SourceId};
use crate::job::SignedError;
use crate::source::Source;

/// `split` of the version: each output is a chunk.
const SPLIT: &str = "files";

/// The outputs of a run of a standing job, as a version of a source. Nobody signs it, as the rest
/// of the version follows from the signed standing job.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PublishedOutputs {
    /// Number of the version.
    pub version: u64,
    /// The version before; `None` in version 1.
    pub before: Option<SourceId>,
    /// The run.
    pub made_by: JobId,
    pub chunk_count: u32,
    /// Size of all chunks together, bytes.
    pub bytes: u64,
    /// Tree hash over the leaves of the chunks.
    pub root: Digest,
    pub standing: SignedStandingJob,
}

impl Canonical for PublishedOutputs {
    const LABEL: &'static [u8; 16] = b"manyhands/publ/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.version.to_be_bytes());
        out.extend_from_slice(&self.before.map_or([0; 32], |id| id.0));
        out.extend_from_slice(&self.made_by.0);
        out.extend_from_slice(&self.chunk_count.to_be_bytes());
        out.extend_from_slice(&self.bytes.to_be_bytes());
        out.extend_from_slice(&self.root.0);
        put_var16(out, &self.standing.encode());
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let version = reader.u64("version")?;
        let before: [u8; 32] = reader.array("before")?;
        Ok(Self {
            version,
            before: (before != [0; 32]).then_some(SourceId(before)),
            made_by: JobId(reader.array("made_by")?),
            chunk_count: reader.u32("chunk_count")?,
            bytes: reader.u64("bytes")?,
            root: Digest(reader.array("root")?),
            standing: SignedStandingJob::read(reader.var16("order")?)?,
        })
    }
}

impl PublishedOutputs {
    /// Reads a PublishedOutputs entry of ledger `chain` and verifies the signature of its standing
    /// job.
    pub fn decode_signed(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        let (found, publication) = Self::decode(bytes)?;
        if found != chain {
            return Err(SignedError::Chain { found });
        }
        publication.standing.verify(chain)?;
        Ok(publication)
    }

    /// The version that this entry publishes.
    pub fn source(&self) -> Result<Source, DecodeError> {
        let standing = &self.standing.standing;
        let Some(published) = &standing.publishes else {
            let rule = "the Order names a source for its outputs";
            return Err(DecodeError::value("publishes", "empty", rule));
        };
        let PublishedAs {
            name,
            reach,
            title,
            about,
            keep,
        } = published.clone();
        let source = Source {
            name,
            version: self.version,
            owner_key: standing.submitter_key(),
            before: self.before,
            reach,
            copy_of: None,
            made_by: Some(self.made_by),
            split: SPLIT.to_owned(),
            title,
            about,
            chunk_count: self.chunk_count,
            bytes: self.bytes,
            root: self.root,
            keep,
        };
        source.check()?;
        Ok(source)
    }
}
