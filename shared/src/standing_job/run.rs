//! Run: a job that the coordinator makes of a standing job for one version of its source (LEDGER.md
//! section 2, Run).

use super::SignedStandingJob;
use crate::crypto::codec::{Canonical, DecodeError, Reader, put_var16};
use crate::ids::{ChainId, Digest, JobNonce, SourceId, StandingJobId};
use crate::job::{Input, Job, SignedError};

/// A run of a standing job. Nobody signs it, as its job follows from the signed StandingJob.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Run {
    /// The version that is read.
    pub source: SourceId,
    /// Number of chunks of the version.
    pub task_count: u32,
    /// Tree hash over these chunks.
    pub input_root: Digest,
    pub standing: SignedStandingJob,
}

impl Canonical for Run {
    const LABEL: &'static [u8; 16] = b"manyhands/runs/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.source.0);
        out.extend_from_slice(&self.task_count.to_be_bytes());
        out.extend_from_slice(&self.input_root.0);
        put_var16(out, &self.standing.encode());
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            source: SourceId(reader.array("source_id")?),
            task_count: reader.u32("task_count")?,
            input_root: Digest(reader.array("input_root")?),
            standing: SignedStandingJob::read(reader.var16("order")?)?,
        })
    }
}

impl Run {
    /// Reads a Run of ledger `chain` and verifies the signature of its standing job.
    pub fn decode_signed(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        let (found, run) = Self::decode(bytes)?;
        if found != chain {
            return Err(SignedError::Chain { found });
        }
        run.standing.verify(chain)?;
        Ok(run)
    }

    /// The job that this run is: that of the standing job, with the version's chunks. Its nonce
    /// follows from standing job and version, so one version is never run twice.
    pub fn job(&self) -> Result<Job, DecodeError> {
        let standing = &self.standing.standing;
        let job = Job {
            nonce: nonce(self.standing.id(), self.source, standing.job.nonce),
            input: Input::Source {
                source: self.source,
            },
            task_count: self.task_count,
            input_root: self.input_root,
            ..standing.job.clone()
        };
        job.check()?;
        Ok(job)
    }
}

/// The last four bytes stay those of the standing job: they say how outputs are joined.
fn nonce(standing: StandingJobId, source: SourceId, signed: JobNonce) -> JobNonce {
    let mut nonce = signed;
    let hash = Digest::of(&[standing.0, source.0].concat());
    for (byte, hashed) in nonce.0.iter_mut().zip(hash.0).take(12) {
        *byte = hashed;
    }
    nonce
}
