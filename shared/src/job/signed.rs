//! Signed jobs: a job with what shows that its submitter wants it. That is the submitter's
//! signature, or for a run of a standing job the signed StandingJob.

use super::{Job, MAX_JOB_BYTES};
use crate::crypto::codec::{Canonical, DecodeError};
use crate::crypto::{PublicKey, SecretKey};
use crate::ids::{ChainId, Digest, JobId, Signature, StandingJobId};
use crate::standing_job::Run;

impl Job {
    /// Signs the job. Fails if [`Job::check`] refuses it, if `key` is not the submitter's, or if it
    /// is larger than 32 KiB.
    pub fn sign(self, chain: ChainId, key: &SecretKey) -> Result<SignedJob, DecodeError> {
        self.check()?;
        if key.submitter_key() != self.submitter_key {
            return Err(DecodeError::value(
                "submitter_key",
                self.submitter_key,
                "must be the signer's key",
            ));
        }
        let bytes = self.encode(chain);
        check_size(bytes.len() + Signature::LEN)?;
        Ok(SignedJob {
            chain,
            job: self,
            by: SignedBy::Submitter(key.sign(&bytes)),
        })
    }
}

pub(crate) fn check_size(len: usize) -> Result<(), DecodeError> {
    if len > MAX_JOB_BYTES {
        let found = format!("{len} bytes");
        return Err(DecodeError::value(
            "job",
            found,
            "at most 32 KiB with its signature",
        ));
    }
    Ok(())
}

/// A job whose signature was verified.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SignedJob {
    chain: ChainId,
    job: Job,
    by: SignedBy,
}

/// What shows that the submitter wants a job.
#[derive(Debug, Clone, PartialEq, Eq)]
enum SignedBy {
    /// The submitter's signature over the job.
    Submitter(Signature),
    /// The job is a run of a standing job, whose entry the submitter has signed.
    StandingJob(Box<Run>),
}

/// Why the bytes of a signed structure are refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SignedError {
    #[error(transparent)]
    Decode(#[from] DecodeError),
    #[error("it is signed for another ledger (its chain_id is {found})")]
    Chain { found: ChainId },
    #[error("the key is weak or not an Ed25519 public key")]
    WeakKey,
    #[error("the signature does not verify")]
    BadSignature,
}

/// Encodes a structure and appends the signature over its bytes.
pub(crate) fn sign_structure<T: Canonical>(value: &T, chain: ChainId, key: &SecretKey) -> Vec<u8> {
    let mut bytes = value.encode(chain);
    let signature = key.sign(&bytes);
    bytes.extend_from_slice(&signature.0);
    bytes
}

/// Reads `structure || signature[64]` of ledger `chain`. Returns the structure, the signed bytes
/// and the signature. The caller must verify the signature, because only the caller knows whose it
/// must be.
pub(crate) fn read_signed<T: Canonical>(
    chain: ChainId,
    bytes: &[u8],
) -> Result<(T, &[u8], Signature), SignedError> {
    let (body, signature) = split_signature(bytes)?;
    let (found, value) = T::decode(body)?;
    if found != chain {
        return Err(SignedError::Chain { found });
    }
    Ok((value, body, signature))
}

/// Verifies a signature with the key that the signed structure names. Refuses a weak key.
pub(crate) fn verify_signer(
    key: &impl PublicKey,
    body: &[u8],
    signature: &Signature,
) -> Result<(), SignedError> {
    if !key.is_acceptable() {
        return Err(SignedError::WeakKey);
    }
    if !key.verifies(body, signature) {
        return Err(SignedError::BadSignature);
    }
    Ok(())
}

/// Splits `bytes || signature[64]`.
pub(crate) fn split_signature(bytes: &[u8]) -> Result<(&[u8], Signature), DecodeError> {
    let (body, signature) = bytes
        .split_last_chunk::<64>()
        .ok_or(DecodeError::Truncated {
            at: 0,
            field: "signature",
        })?;
    Ok((body, Signature(*signature)))
}

/// Reads the job of an entry that was verified before. Verifies no signature.
pub fn read_job(entry: &[u8]) -> Result<Job, DecodeError> {
    if entry.starts_with(Run::LABEL) {
        return Run::decode(entry)?.1.job();
    }
    let (body, _) = split_signature(entry)?;
    Ok(Job::decode(body)?.1)
}

/// The standing job of which the job of an entry is a run. Verifies no signature.
pub fn standing_job_of(entry: &[u8]) -> Option<StandingJobId> {
    let run = entry.starts_with(Run::LABEL).then(|| Run::decode(entry));
    Some(run?.ok()?.1.standing.id())
}

impl SignedJob {
    /// Reads a signed job of ledger `chain`, or a run of a standing job, and verifies its
    /// signature.
    pub fn decode(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        if bytes.starts_with(Run::LABEL) {
            return Self::of_run(Run::decode_signed(chain, bytes)?);
        }
        check_size(bytes.len())?;
        let (job, body, signature) = read_signed::<Job>(chain, bytes)?;
        verify_signer(&job.submitter_key, body, &signature)?;
        Ok(Self {
            chain,
            job,
            by: SignedBy::Submitter(signature),
        })
    }

    /// The job that a run stands for. The run's standing job must be verified.
    pub fn of_run(run: Run) -> Result<Self, SignedError> {
        Ok(Self {
            chain: run.standing.chain(),
            job: run.job()?,
            by: SignedBy::StandingJob(Box::new(run)),
        })
    }

    /// Bytes of the ledger entry: the job, then the signature. For a run of a standing job, the
    /// Run.
    pub fn encode(&self) -> Vec<u8> {
        match &self.by {
            SignedBy::Submitter(signature) => {
                let mut bytes = self.job.encode(self.chain);
                bytes.extend_from_slice(&signature.0);
                bytes
            }
            SignedBy::StandingJob(run) => run.encode(self.chain),
        }
    }

    /// The run of a standing job that this job is.
    pub fn run(&self) -> Option<&Run> {
        match &self.by {
            SignedBy::Submitter(_) => None,
            SignedBy::StandingJob(run) => Some(run),
        }
    }

    /// SHA-256 of the job without its signature.
    pub fn id(&self) -> JobId {
        JobId(Digest::of(&self.job.encode(self.chain)).0)
    }

    pub const fn job(&self) -> &Job {
        &self.job
    }

    /// The ledger it is signed for.
    pub const fn chain(&self) -> ChainId {
        self.chain
    }
}
