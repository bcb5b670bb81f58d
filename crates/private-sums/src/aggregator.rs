//! The work of the two aggregators. The leader is the coordinator, the helper a storage node. They
//! store what these functions return, and count each contributor once.

use crate::encryption::{Content, HpkeSecret, encrypt};
use crate::sum::{OutgoingReport, PrivateSum};
use crate::vdaf::{Begun, HELPER, Invalid, LEADER, Share};
use serde::{Deserialize, Serialize};
use shared::crypto::SecretKey;
use shared::ids::{ChainId, Digest, HpkeKey, QuestionId, SubmitterKey};
use shared::sum::{Admission, Opening, Report, Signed};

/// Why a report does not count.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Rejection {
    #[error("it is not a signed report for this question")]
    Malformed,
    #[error("the study's owner has not admitted its key")]
    NotAdmitted,
    #[error("its key has sent another report")]
    Duplicate,
    #[error("its shares or its proof are not valid")]
    Invalid,
}

impl From<Invalid> for Rejection {
    fn from(Invalid: Invalid) -> Self {
        Self::Invalid
    }
}

/// Why an aggregator gives no share of a total.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ShareError {
    #[error("{reports} reports count, and the study demands {least}")]
    TooFew { reports: u32, least: u32 },
    #[error("the share cannot be encrypted to the collector's key")]
    Unusable,
}

/// An aggregator's random secrets for one question.
#[derive(Clone, PartialEq, Eq)]
pub struct Secrets {
    pub hpke_seed: [u8; 32],
    /// Both aggregators have the same. A contributor who knew it could forge proofs.
    pub verify_key: [u8; 32],
}

impl std::fmt::Debug for Secrets {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Secrets(…)")
    }
}

impl Secrets {
    /// The helper signs the keys of a question, and encrypts its verify key to the leader. `None`
    /// if the leader's key has small order.
    pub fn open(
        &self,
        chain: ChainId,
        question_id: QuestionId,
        leader_hpke_key: HpkeKey,
        ack_key: &SecretKey,
    ) -> Option<(Signed<Opening>, Vec<u8>)> {
        let opening = Opening {
            question_id,
            leader_hpke_key,
            helper_hpke_key: HpkeSecret::derive(&self.hpke_seed).public(),
            helper_key: ack_key.ack_key(),
        };
        let opening = Signed::sign(opening, chain, ack_key);
        let verify_key = encrypt(
            leader_hpke_key,
            Content::VerifyKey,
            &self.verify_key,
            &opening.hash().0,
        )?;
        Some((opening, verify_key))
    }

    /// The leader's secrets, from the helper's answer. `None` if that is for another key.
    pub fn of_leader(
        hpke_seed: [u8; 32],
        opening: &Signed<Opening>,
        verify_key: &[u8],
    ) -> Option<Self> {
        let secret = HpkeSecret::derive(&hpke_seed);
        let verify_key = secret
            .decrypt(Content::VerifyKey, verify_key, &opening.hash().0)?
            .try_into()
            .ok()?;
        (opening.leader_hpke_key == secret.public()).then_some(Self {
            hpke_seed,
            verify_key,
        })
    }
}

/// An aggregator's share of the sum of the reports that count.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Aggregate {
    pub reports: u32,
    /// XOR of the hashes of the reports. It shows that both have counted the same ones.
    pub checksum: Digest,
    pub share: Vec<u8>,
}

/// An aggregator's share of a valid report.
#[derive(Debug, Clone)]
pub struct Verified {
    pub contributor: SubmitterKey,
    /// Hash of the report.
    pub report: Digest,
    share: Vec<u8>,
}

/// What the leader sends the helper of a report.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ForHelper {
    pub report: Vec<u8>,
    /// Empty where anybody may contribute.
    pub admission: Vec<u8>,
    pub verifier_share: Vec<u8>,
}

/// A report that the leader has begun to verify.
#[derive(Debug, Clone)]
pub struct Waiting {
    pub contributor: SubmitterKey,
    pub hash: Digest,
    /// Secret: it has the leader's share of the numbers.
    pub state: Vec<u8>,
    pub for_helper: ForHelper,
}

#[derive(Debug)]
pub struct Aggregator {
    pub sum: PrivateSum,
    secret: HpkeSecret,
    verify_key: [u8; 32],
}

impl PrivateSum {
    /// The aggregate of no reports.
    pub fn empty_aggregate(&self) -> Aggregate {
        Aggregate {
            reports: 0,
            checksum: Digest::NONE,
            share: self.plan.vdaf.zero(),
        }
    }
}

impl Aggregator {
    pub fn new(sum: PrivateSum, secrets: &Secrets) -> Self {
        Self {
            sum,
            secret: HpkeSecret::derive(&secrets.hpke_seed),
            verify_key: secrets.verify_key,
        }
    }

    /// The leader's first step, with the body that a contributor has sent.
    pub fn receive(&self, body: &[u8], admission: Vec<u8>) -> Result<Waiting, Rejection> {
        let (signed, share) = OutgoingReport::split(body).ok_or(Rejection::Malformed)?;
        let report = self.check(signed, &admission)?;
        if Digest::of(share) != report.leader_share_sha256 {
            return Err(Rejection::Malformed);
        }
        let Begun {
            state,
            verifier_share,
        } = self.begin(LEADER, &report, share)?;
        Ok(Waiting {
            contributor: report.contributor_key,
            hash: report.hash(),
            state,
            for_helper: ForHelper {
                report: signed.to_vec(),
                admission,
                verifier_share,
            },
        })
    }

    /// The helper's only step. Also returns the message for the leader. The same input always has
    /// the same result.
    pub fn verify(&self, sent: &ForHelper) -> Result<(Verified, Vec<u8>), Rejection> {
        let report = self.check(&sent.report, &sent.admission)?;
        let (vdaf, context) = (&self.sum.plan.vdaf, self.sum.context());
        let begun = self.begin(HELPER, &report, &report.helper_share)?;
        let message = vdaf.decide(&context, &sent.verifier_share, &begun)?;
        let share = vdaf.finish(HELPER, &context, &begun.state, &message)?;
        Ok((
            Verified {
                contributor: report.contributor_key,
                report: report.hash(),
                share,
            },
            message,
        ))
    }

    /// The leader's last step, with the helper's message.
    pub fn finish(&self, waiting: &Waiting, message: &[u8]) -> Result<Verified, Rejection> {
        let share =
            self.sum
                .plan
                .vdaf
                .finish(LEADER, &self.sum.context(), &waiting.state, message)?;
        Ok(Verified {
            contributor: waiting.contributor,
            report: waiting.hash,
            share,
        })
    }

    fn check(&self, report: &[u8], admission: &[u8]) -> Result<Signed<Report>, Rejection> {
        let PrivateSum {
            chain, study, open, ..
        } = &self.sum;
        let report = Signed::<Report>::decode(*chain, report).map_err(|_| Rejection::Malformed)?;
        if report.opening != open.opening.hash() {
            return Err(Rejection::Malformed);
        }
        let needed = Admission {
            study_id: study.id(),
            contributor_key: report.contributor_key,
            owner_key: study.owner_key,
        };
        if !study.is_open
            && !Signed::<Admission>::decode(*chain, admission).is_ok_and(|found| *found == needed)
        {
            return Err(Rejection::NotAdmitted);
        }
        Ok(report)
    }

    fn begin(&self, aggregator: u8, report: &Report, encrypted: &[u8]) -> Result<Begun, Invalid> {
        let aad = self
            .sum
            .report_aad(report.contributor_key, &report.nonce, &report.public_share);
        let input_share = self
            .secret
            .decrypt(Content::ReportShare(aggregator), encrypted, &aad);
        let share = Share {
            verify_key: &self.verify_key,
            context: &self.sum.context(),
            nonce: &report.nonce,
            public_share: &report.public_share,
            input_share: &input_share.ok_or(Invalid)?,
        };
        self.sum.plan.vdaf.begin(aggregator, share)
    }

    /// Adds reports that have not counted before.
    pub fn add(&self, aggregate: &Aggregate, reports: &[Verified]) -> Result<Aggregate, Invalid> {
        let mut checksum = aggregate.checksum;
        for verified in reports {
            checksum
                .0
                .iter_mut()
                .zip(verified.report.0)
                .for_each(|(sum, byte)| *sum ^= byte);
        }
        let added = u32::try_from(reports.len())
            .ok()
            .and_then(|new| aggregate.reports.checked_add(new));
        let shares = reports.iter().map(|verified| verified.share.as_slice());
        Ok(Aggregate {
            reports: added.ok_or(Invalid)?,
            checksum,
            share: self.sum.plan.vdaf.add(&aggregate.share, shares)?,
        })
    }

    /// Adds noise to an aggregator's share of the total and encrypts it to the collector. Give out
    /// only one result for a question: two would let the collector average the noise away.
    pub fn total_share(
        &self,
        aggregator: u8,
        aggregate: &Aggregate,
    ) -> Result<Vec<u8>, ShareError> {
        let PrivateSum {
            study, open, plan, ..
        } = &self.sum;
        let (reports, least) = (aggregate.reports, study.min_contributors);
        if reports < least {
            return Err(ShareError::TooFew { reports, least });
        }
        let share = plan
            .vdaf
            .add_noise(&aggregate.share, study.epsilon, reports)
            .map_err(|Invalid| ShareError::Unusable)?;
        let aad = self.sum.total_aad(reports, aggregate.checksum);
        encrypt(
            open.question.collector_hpke_key,
            Content::TotalShare(aggregator),
            &share,
            &aad,
        )
        .ok_or(ShareError::Unusable)
    }
}
