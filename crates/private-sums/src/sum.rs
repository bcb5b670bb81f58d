//! One private sum: an open question with its study. Contributors make reports for it, and the
//! collector opens its total.

use crate::encryption::{Content, HpkeSecret, encrypt};
use crate::form::{RulesError, refuse};
use crate::plan::{Measurement, Plan};
use crate::vdaf::{HELPER, Invalid, LEADER};
use shared::api::sums::TotalShares;
use shared::crypto::codec::{Reader, put_var16};
use shared::ids::{ChainId, Digest, SubmitterKey};
use shared::sum::{Figure, OpenQuestion, Report, Signed, Study, Total};

#[derive(Debug, Clone)]
pub struct PrivateSum {
    pub chain: ChainId,
    pub study: Signed<Study>,
    pub open: OpenQuestion,
    pub plan: Plan,
}

/// A report that its contributor has still to sign.
#[derive(Debug, Clone)]
pub struct OutgoingReport {
    pub report: Report,
    leader_share: Vec<u8>,
}

impl OutgoingReport {
    /// The body of the request. `signed` is the report with its signature.
    pub fn body(&self, signed: &[u8]) -> Vec<u8> {
        let mut body = Vec::new();
        put_var16(&mut body, signed);
        body.extend_from_slice(&self.leader_share);
        body
    }

    /// The signed report of a body, and the leader's share.
    pub(crate) fn split(body: &[u8]) -> Option<(&[u8], &[u8])> {
        let mut reader = Reader::new(body);
        Some((reader.var16("report").ok()?, body.get(reader.position()..)?))
    }
}

/// Hash of the Report in the body of a request. Nothing is verified.
pub fn report_hash(body: &[u8]) -> Option<Digest> {
    let (signed, _) = OutgoingReport::split(body)?;
    Some(Digest::of(signed.split_last_chunk::<64>()?.0))
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TotalError {
    #[error("the total is encrypted to another key: read it where the question was asked")]
    OtherKey,
    #[error("the Total is not the helper's for this question, or has too few reports")]
    NotThisTotal,
    #[error("the shares are not those that the Total names")]
    OtherShares,
}

impl PrivateSum {
    /// Checks that the question belongs to the study and keeps its rules. Budget and interval
    /// follow only from the ledger.
    pub fn new(
        chain: ChainId,
        study: Signed<Study>,
        open: OpenQuestion,
    ) -> Result<Self, RulesError> {
        if open.question.study_id != study.id() {
            return refuse("the question is of another study");
        }
        if open.opening.helper_key != study.helper.key {
            return refuse("the study's helper has not signed the keys of the question");
        }
        let plan = Plan::of_question(&study, &open.question)?;
        Ok(Self {
            chain,
            study,
            open,
            plan,
        })
    }

    /// The key that opens the total, if the rules share it with the contributors.
    pub fn shared_secret(&self) -> Option<HpkeSecret> {
        (self.plan).shared_secret(self.study.id(), self.open.question.nonce)
    }

    /// The application context of Prio3. It covers the ledger, the rules, the question and its keys.
    pub(crate) const fn context(&self) -> [u8; 32] {
        self.open.opening.hash().0
    }

    /// Binds an encrypted share to its contributor, so that nobody else can send it.
    pub(crate) fn report_aad(
        &self,
        contributor: SubmitterKey,
        nonce: &[u8; 16],
        public_share: &[u8],
    ) -> Vec<u8> {
        [
            self.context().as_slice(),
            &contributor.0,
            nonce,
            public_share,
        ]
        .concat()
    }

    pub(crate) fn total_aad(&self, reports: u32, checksum: Digest) -> Vec<u8> {
        [
            self.context().as_slice(),
            &reports.to_be_bytes(),
            &checksum.0,
        ]
        .concat()
    }

    /// Splits a measurement, proves its bound and encrypts both shares. `nonce` must be random.
    pub fn report(
        &self,
        measurement: &Measurement,
        contributor: SubmitterKey,
        nonce: [u8; 16],
    ) -> Result<OutgoingReport, Invalid> {
        let shares = self
            .plan
            .vdaf
            .shard(&self.context(), &measurement.numbers, &nonce)?;
        self.encrypt_report(shares, contributor, nonce)
    }

    /// A report of a contributor who cheats, for the demo and for tests: its first number is far
    /// out of bounds.
    pub fn forged_report(
        &self,
        measurement: &Measurement,
        contributor: SubmitterKey,
        nonce: [u8; 16],
    ) -> Result<OutgoingReport, Invalid> {
        let shares =
            self.plan
                .vdaf
                .shard_out_of_bounds(&self.context(), &measurement.numbers, &nonce)?;
        self.encrypt_report(shares, contributor, nonce)
    }

    pub(crate) fn encrypt_report(
        &self,
        [public_share, leader, helper]: [Vec<u8>; 3],
        contributor_key: SubmitterKey,
        nonce: [u8; 16],
    ) -> Result<OutgoingReport, Invalid> {
        let (opening, aad) = (
            &self.open.opening,
            self.report_aad(contributor_key, &nonce, &public_share),
        );
        let leader_share = encrypt(
            opening.leader_hpke_key,
            Content::ReportShare(LEADER),
            &leader,
            &aad,
        )
        .ok_or(Invalid)?;
        let report = Report {
            opening: opening.hash(),
            contributor_key,
            nonce,
            public_share,
            leader_share_sha256: Digest::of(&leader_share),
            helper_share: encrypt(
                opening.helper_hpke_key,
                Content::ReportShare(HELPER),
                &helper,
                &aad,
            )
            .ok_or(Invalid)?,
        };
        Ok(OutgoingReport {
            report,
            leader_share,
        })
    }

    /// Decrypts the two shares of the total and joins them.
    pub fn open_total(
        &self,
        secret: &HpkeSecret,
        total: &Signed<Total>,
        shares: &TotalShares,
    ) -> Result<Vec<Figure>, TotalError> {
        if secret.public() != self.open.question.collector_hpke_key {
            return Err(TotalError::OtherKey);
        }
        let is_ours =
            total.question_id == self.open.id() && total.helper_key == self.study.helper.key;
        if !is_ours || total.reports < self.study.min_contributors {
            return Err(TotalError::NotThisTotal);
        }
        let aad = self.total_aad(total.reports, total.checksum);
        let decrypt = |aggregator, share: &[u8], sha256| {
            let plain = secret.decrypt(Content::TotalShare(aggregator), share, &aad);
            plain
                .filter(|_| Digest::of(share) == sha256)
                .ok_or(TotalError::OtherShares)
        };
        let leader = decrypt(LEADER, &shares.leader, total.leader_share_sha256)?;
        let helper = decrypt(HELPER, &shares.helper, total.helper_share_sha256)?;
        let numbers = self.plan.vdaf.unshard([&leader, &helper], total.reports);
        Ok(self.plan.total(
            &numbers.map_err(|Invalid| TotalError::OtherShares)?,
            total.reports,
        ))
    }
}
