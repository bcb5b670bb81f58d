//! A volunteer's signed request for its own profile, which has the secret id of its team.

use crate::crypto::SecretKey;
use crate::crypto::codec::{Canonical, DecodeError, Reader};
use crate::ids::{ChainId, NodeKey, RequestNonce, UnixMs};
use crate::job::{SignedError, read_signed, sign_structure, verify_signer};

/// LEDGER.md section 2, Inquiry. A coordinator answers each one once.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Inquiry {
    pub node_key: NodeKey,
    /// When it was signed.
    pub time_ms: UnixMs,
    pub nonce: RequestNonce,
}

impl Canonical for Inquiry {
    const LABEL: &'static [u8; 16] = b"manyhands/inqy/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.node_key.0);
        out.extend_from_slice(&self.time_ms.0.to_be_bytes());
        out.extend_from_slice(&self.nonce.0);
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            node_key: NodeKey(reader.array("node_key")?),
            time_ms: reader.time("time_ms")?,
            nonce: RequestNonce(reader.array("nonce")?),
        })
    }
}

impl Inquiry {
    /// The bytes of the statement and the signature.
    pub fn sign(&self, chain: ChainId, key: &SecretKey) -> Vec<u8> {
        sign_structure(self, chain, key)
    }

    /// Reads a statement for ledger `chain` that the node must have signed itself.
    pub fn decode_signed(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        let (inquiry, body, signature) = read_signed::<Self>(chain, bytes)?;
        verify_signer(&inquiry.node_key, body, &signature)?;
        Ok(inquiry)
    }
}
