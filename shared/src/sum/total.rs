//! Total: both aggregators have added up the same reports (LEDGER.md section 2, Total).

use super::HasSigner;
use crate::crypto::PublicKey;
use crate::crypto::codec::{Canonical, DecodeError, Reader};
use crate::ids::{AckKey, Digest, QuestionId};

/// Records a total, and reveals none of its numbers. The helper signs it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Total {
    pub question_id: QuestionId,
    /// Number of reports that count.
    pub reports: u32,
    /// XOR of their hashes.
    pub checksum: Digest,
    /// Hashes of the two shares of the total, as they are encrypted to the collector.
    pub leader_share_sha256: Digest,
    pub helper_share_sha256: Digest,
    pub helper_key: AckKey,
}

impl Canonical for Total {
    const LABEL: &'static [u8; 16] = b"manyhands/totl/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.question_id.0);
        out.extend_from_slice(&self.reports.to_be_bytes());
        out.extend_from_slice(&self.checksum.0);
        out.extend_from_slice(&self.leader_share_sha256.0);
        out.extend_from_slice(&self.helper_share_sha256.0);
        out.extend_from_slice(&self.helper_key.0);
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            question_id: QuestionId(reader.array("question_id")?),
            reports: reader.u32("reports")?,
            checksum: Digest(reader.array("checksum")?),
            leader_share_sha256: Digest(reader.array("leader_share_sha256")?),
            helper_share_sha256: Digest(reader.array("helper_share_sha256")?),
            helper_key: AckKey(reader.array("helper_key")?),
        })
    }
}

impl HasSigner for Total {
    fn signer(&self) -> impl PublicKey {
        self.helper_key
    }
}
