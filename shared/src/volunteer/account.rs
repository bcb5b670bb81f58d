//! Accounts: the devices of one volunteer. Each device keeps its own key and reputation. They have
//! one name and one team, and never vote on the same task.

use crate::crypto::SecretKey;
use crate::crypto::codec::{Canonical, DecodeError, Reader};
use crate::ids::{AccountSecret, ChainId, Digest, NodeKey, UnixMs};
use crate::job::{SignedError, read_signed, sign_structure, verify_signer};

pub const MAX_DEVICES: usize = 10;

/// The id lets its holder read an account. Adding a device takes the secret.
pub fn account_id(secret: AccountSecret) -> Digest {
    Digest::of(&secret.0)
}

/// Links a node to an account (LEDGER.md section 2, Device).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Device {
    pub node_key: NodeKey,
    /// When it was signed.
    pub time_ms: UnixMs,
    /// `None` unlinks the node.
    pub secret: Option<AccountSecret>,
}

impl Canonical for Device {
    const LABEL: &'static [u8; 16] = b"manyhands/devc/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.node_key.0);
        out.extend_from_slice(&self.time_ms.0.to_be_bytes());
        out.extend_from_slice(&self.secret.map_or([0; 16], |secret| secret.0));
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            node_key: NodeKey(reader.array("node_key")?),
            time_ms: reader.time("time_ms")?,
            secret: Some(AccountSecret(reader.array("secret")?)).filter(|read| read.0 != [0; 16]),
        })
    }
}

impl Device {
    /// The bytes of the statement and the signature.
    pub fn sign(&self, chain: ChainId, key: &SecretKey) -> Vec<u8> {
        sign_structure(self, chain, key)
    }

    /// Reads a statement for ledger `chain` that the node must have signed itself.
    pub fn decode_signed(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        let (device, body, signature) = read_signed::<Self>(chain, bytes)?;
        verify_signer(&device.node_key, body, &signature)?;
        Ok(device)
    }
}
