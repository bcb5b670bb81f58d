//! Formats of private sums (docs/spec/SUMS.md). The crate `private-sums` computes with them.

mod figure;
pub mod form;
mod invitation;
mod question;
mod report;
mod study;
mod table_text;
mod total;

pub use figure::{Figure, FileNote, FileProblem, Statistic, rounded};
pub use invitation::Invitation;
pub use question::{MAX_OPEN_MS, OpenQuestion, Opening, Question};
pub use report::{Admission, Report};
pub use study::{Epsilon, Helper, Rules, Study};
pub use table_text::TableText;
pub use total::Total;

use crate::crypto::codec::Canonical;
use crate::crypto::{PublicKey, SecretKey};
use crate::ids::{ChainId, Digest};
use crate::job::{SignedError, read_signed, sign_structure, verify_signer};
use std::ops::Deref;

/// A structure that names the key that signs it.
pub trait HasSigner: Canonical {
    fn signer(&self) -> impl PublicKey;
}

/// A structure with its signature.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Signed<T> {
    value: T,
    hash: Digest,
    bytes: Vec<u8>,
}

impl<T: HasSigner> Signed<T> {
    pub fn sign(value: T, chain: ChainId, key: &SecretKey) -> Self {
        Self {
            hash: Digest::of(&value.encode(chain)),
            bytes: sign_structure(&value, chain, key),
            value,
        }
    }

    /// Reads a structure of ledger `chain` and verifies its signature.
    pub fn decode(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        let (value, body, signature) = read_signed::<T>(chain, bytes)?;
        verify_signer(&value.signer(), body, &signature)?;
        Ok(Self::of(value, body, bytes))
    }

    /// Reads a structure whose signature was verified before.
    pub fn read(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        let (value, body, _) = read_signed::<T>(chain, bytes)?;
        Ok(Self::of(value, body, bytes))
    }

    fn of(value: T, body: &[u8], bytes: &[u8]) -> Self {
        Self {
            value,
            hash: Digest::of(body),
            bytes: bytes.to_vec(),
        }
    }

    /// SHA-256 of the structure without its signature.
    pub const fn hash(&self) -> Digest {
        self.hash
    }

    /// The structure, then its signature.
    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }
}

impl<T> Deref for Signed<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.value
    }
}
