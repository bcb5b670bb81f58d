//! A version of a source as a ledger entry: signed by its owner, or published for a standing job,
//! whose entry the owner has signed.

use super::Source;
use crate::crypto::codec::{Canonical as _, DecodeError};
use crate::ids::ChainId;
use crate::job::{SignedError, split_signature};
use crate::standing_job::PublishedOutputs;
use std::ops::Deref;

/// A version whose signature was verified.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SignedSource {
    source: Source,
    publication: Option<Box<PublishedOutputs>>,
}

impl SignedSource {
    /// Reads a Source or a PublishedOutputs entry of ledger `chain` and verifies its signature.
    pub fn decode(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        if !bytes.starts_with(PublishedOutputs::LABEL) {
            let source = Source::decode_signed(chain, bytes)?;
            return Ok(Self {
                source,
                publication: None,
            });
        }
        let publication = PublishedOutputs::decode_signed(chain, bytes)?;
        Ok(Self {
            source: publication.source()?,
            publication: Some(Box::new(publication)),
        })
    }

    /// The publication for a standing job that this version is.
    pub fn publication(&self) -> Option<&PublishedOutputs> {
        self.publication.as_deref()
    }

    pub fn into_source(self) -> Source {
        self.source
    }
}

impl Deref for SignedSource {
    type Target = Source;

    fn deref(&self) -> &Source {
        &self.source
    }
}

/// Reads the version of an entry that was verified before. Verifies no signature.
pub fn read_source(entry: &[u8]) -> Result<Source, DecodeError> {
    if entry.starts_with(PublishedOutputs::LABEL) {
        return PublishedOutputs::decode(entry)?.1.source();
    }
    let (body, _) = split_signature(entry)?;
    Ok(Source::decode(body)?.1)
}
