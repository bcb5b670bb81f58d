//! Grant: lets keys read a source, for a time or without end (LEDGER.md section 2, Grant).

use crate::crypto::SecretKey;
use crate::crypto::codec::{Canonical, DecodeError, Reader, put_var8};
use crate::ids::{ChainId, Signature, SubmitterKey, UnixMs};
use crate::job::{SignedError, read_signed, sign_structure};

/// Maximum number of keys of one Grant.
pub const MAX_GRANT_KEYS: usize = 1000;

/// Lets keys read a source. The newest Grant of a key applies.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Grant {
    /// Name of the source.
    pub name: String,
    /// From 1, one more for each Grant of the source. So an old Grant cannot be used again.
    pub number: u64,
    /// `None` if the permission has no end. A time in the past takes an earlier Grant back.
    pub until_ms: Option<UnixMs>,
    /// 1 to 1,000 keys, ascending.
    pub keys: Vec<SubmitterKey>,
}

impl Grant {
    /// `until_ms` of a Grant that takes earlier ones back.
    pub const TAKEN_BACK: Option<UnixMs> = Some(UnixMs(1));

    /// Checks the rules that need only the Grant itself. Decoding does this too. Code that builds a
    /// Grant must call it before it encodes the Grant.
    pub fn check(&self) -> Result<(), DecodeError> {
        if self.name.len() > 255 {
            let found = format!("{} bytes long", self.name.len());
            return Err(DecodeError::value("name", found, "at most 255 bytes"));
        }
        if self.keys.is_empty() || self.keys.len() > MAX_GRANT_KEYS {
            let rule = "must have 1 to 1,000 keys";
            return Err(DecodeError::value("keys", self.keys.len(), rule));
        }
        if !self.keys.is_sorted_by(|one, next| one < next) {
            let rule = "must be distinct and ascending";
            return Err(DecodeError::value("keys", self.keys.len(), rule));
        }
        Ok(())
    }

    /// Checks the Grant and returns its encoding followed by the signature.
    pub fn sign(&self, chain: ChainId, key: &SecretKey) -> Result<Vec<u8>, DecodeError> {
        self.check()?;
        Ok(sign_structure(self, chain, key))
    }
}

impl Canonical for Grant {
    const LABEL: &'static [u8; 16] = b"manyhands/grnt/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        put_var8(out, self.name.as_bytes());
        out.extend_from_slice(&self.number.to_be_bytes());
        out.extend_from_slice(&self.until_ms.unwrap_or_default().0.to_be_bytes());
        let count = u16::try_from(self.keys.len()).expect("Grant::check allows at most 1,000 keys");
        out.extend_from_slice(&count.to_be_bytes());
        for key in &self.keys {
            out.extend_from_slice(&key.0);
        }
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let name = reader.text8("name")?;
        let number = reader.u64("number")?;
        let until_ms = reader.time("until_ms")?;
        let keys = (0..reader.u16("keys")?)
            .map(|_| reader.array("keys").map(SubmitterKey))
            .collect::<Result<_, _>>()?;
        let grant = Self {
            name,
            number,
            until_ms: (until_ms.0 != 0).then_some(until_ms),
            keys,
        };
        grant.check()?;
        Ok(grant)
    }
}

/// A Grant with its signature by the source's owner.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SignedGrant {
    pub grant: Grant,
    pub signature: Signature,
}

impl SignedGrant {
    /// Bytes of the ledger entry: the Grant, then the signature.
    pub fn encode(&self, chain: ChainId) -> Vec<u8> {
        let mut bytes = self.grant.encode(chain);
        bytes.extend_from_slice(&self.signature.0);
        bytes
    }

    /// Reads a signed Grant of ledger `chain`. The rules verify its signature, because they know
    /// the source's owner.
    pub fn decode(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        let (grant, _, signature) = read_signed::<Grant>(chain, bytes)?;
        Ok(Self { grant, signature })
    }
}
