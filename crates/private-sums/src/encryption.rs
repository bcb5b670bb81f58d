//! Encrypts shares with HPKE (RFC 9180) in base mode: X25519, HKDF-SHA256 and ChaCha20-Poly1305.

use hpke::aead::ChaCha20Poly1305;
use hpke::kdf::HkdfSha256;
use hpke::kem::X25519HkdfSha256 as Kem;
use hpke::{Deserializable as _, Kem as _, OpModeR, OpModeS, Serializable as _};
use shared::ids::HpkeKey;

/// Size of an encapsulated key (RFC 9180 section 7.1).
const ENCAPSULATED_BYTES: usize = 32;

/// What is encrypted. It is the `info` of HPKE, so that one cannot stand in for another.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Content {
    VerifyKey,
    /// The share of a report for this aggregator.
    ReportShare(u8),
    /// This aggregator's share of a total.
    TotalShare(u8),
}

impl Content {
    fn info(self) -> Vec<u8> {
        let (label, aggregator) = match self {
            Self::VerifyKey => (b"manyhands/vkey/1", 0),
            Self::ReportShare(aggregator) => (b"manyhands/rshr/1", aggregator),
            Self::TotalShare(aggregator) => (b"manyhands/tshr/1", aggregator),
        };
        [label.as_slice(), &[aggregator]].concat()
    }
}

/// A secret key for decrypting.
#[derive(Clone)]
pub struct HpkeSecret {
    private: <Kem as hpke::Kem>::PrivateKey,
    public: HpkeKey,
}

impl HpkeSecret {
    /// `DeriveKeyPair` of RFC 9180, over a label and a random seed.
    pub fn derive(seed: &[u8; 32]) -> Self {
        let (private, public) =
            Kem::derive_keypair(&[b"manyhands/hpke/1".as_slice(), seed].concat());
        Self {
            private,
            public: HpkeKey(public.to_bytes().into()),
        }
    }

    pub const fn public(&self) -> HpkeKey {
        self.public
    }

    pub(crate) fn decrypt(&self, content: Content, bytes: &[u8], aad: &[u8]) -> Option<Vec<u8>> {
        let (encapsulated, ciphertext) = bytes.split_at_checked(ENCAPSULATED_BYTES)?;
        let encapsulated = <Kem as hpke::Kem>::EncappedKey::from_bytes(encapsulated).ok()?;
        let open = hpke::single_shot_open::<ChaCha20Poly1305, HkdfSha256, Kem>;
        open(
            &OpModeR::Base,
            &self.private,
            &encapsulated,
            &content.info(),
            ciphertext,
            aad,
        )
        .ok()
    }
}

impl std::fmt::Debug for HpkeSecret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("HpkeSecret(…)")
    }
}

/// Returns the encapsulated key, then the ciphertext. `None` if the key has small order.
pub(crate) fn encrypt(
    key: HpkeKey,
    content: Content,
    plaintext: &[u8],
    aad: &[u8],
) -> Option<Vec<u8>> {
    let key = <Kem as hpke::Kem>::PublicKey::from_bytes(&key.0).ok()?;
    let seal = hpke::single_shot_seal::<ChaCha20Poly1305, HkdfSha256, Kem>;
    let (encapsulated, ciphertext) =
        seal(&OpModeS::Base, &key, &content.info(), plaintext, aad).ok()?;
    Some([encapsulated.to_bytes().as_slice(), &ciphertext].concat())
}
