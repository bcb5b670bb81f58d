//! What both aggregators get from a contributor. Neither structure is on the ledger (LEDGER.md
//! section 2, Admission and Report).

use super::HasSigner;
use crate::crypto::PublicKey;
use crate::crypto::codec::{Canonical, DecodeError, Reader, put_var8};
use crate::ids::{Digest, StudyId, SubmitterKey};

/// The owner of a study lets a key contribute.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Admission {
    pub study_id: StudyId,
    pub contributor_key: SubmitterKey,
    pub owner_key: SubmitterKey,
}

impl Canonical for Admission {
    const LABEL: &'static [u8; 16] = b"manyhands/admt/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.study_id.0);
        out.extend_from_slice(&self.contributor_key.0);
        out.extend_from_slice(&self.owner_key.0);
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            study_id: StudyId(reader.array("study_id")?),
            contributor_key: SubmitterKey(reader.array("contributor_key")?),
            owner_key: SubmitterKey(reader.array("owner_key")?),
        })
    }
}

impl HasSigner for Admission {
    fn signer(&self) -> impl PublicKey {
        self.owner_key
    }
}

/// A contributor's answer to a question, without the leader's share, which is large.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Report {
    /// Hash of the question's Opening.
    pub opening: Digest,
    pub contributor_key: SubmitterKey,
    /// Nonce and public share of Prio3.
    pub nonce: [u8; 16],
    pub public_share: Vec<u8>,
    /// Hash of the leader's encrypted share.
    pub leader_share_sha256: Digest,
    /// The helper's encrypted share.
    pub helper_share: Vec<u8>,
}

impl Canonical for Report {
    const LABEL: &'static [u8; 16] = b"manyhands/rprt/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.opening.0);
        out.extend_from_slice(&self.contributor_key.0);
        out.extend_from_slice(&self.nonce);
        put_var8(out, &self.public_share);
        out.extend_from_slice(&self.leader_share_sha256.0);
        put_var8(out, &self.helper_share);
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            opening: Digest(reader.array("opening")?),
            contributor_key: SubmitterKey(reader.array("contributor_key")?),
            nonce: reader.array("nonce")?,
            public_share: reader.var8("public_share")?.to_vec(),
            leader_share_sha256: Digest(reader.array("leader_share_sha256")?),
            helper_share: reader.var8("helper_share")?.to_vec(),
        })
    }
}

impl HasSigner for Report {
    fn signer(&self) -> impl PublicKey {
        self.contributor_key
    }
}
