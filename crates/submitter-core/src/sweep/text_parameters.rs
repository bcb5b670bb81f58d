//! Which parameters of a sweep are texts, even if they look like numbers. The job's nonce tells
//! that to those who make a workbook (LEDGER.md section 2, Job). The inputs of tools cannot: reused
//! results and random numbers depend on their bytes.

use super::{MAX_PARAMETERS, Sweep};
use shared::ids::JobNonce;
use shared::job::Job;

/// Marks a nonce that has the bits. One random nonce in 16 million has it too.
const TAG: &[u8; 3] = b"txt";

/// A bit for each parameter. The lowest is that of the first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct TextParameters(u64);

impl TextParameters {
    pub fn of_job(job: &Job) -> Self {
        match job.nonce.0.split_first_chunk::<8>() {
            Some((bits, [_, rest @ ..])) if rest.starts_with(TAG) => {
                Self(u64::from_be_bytes(*bits))
            }
            _ => Self::default(),
        }
    }

    pub const fn contains(self, index: usize) -> bool {
        index < MAX_PARAMETERS && (self.0 >> index) & 1 == 1
    }
}

impl Sweep {
    pub fn text_parameters(&self) -> TextParameters {
        TextParameters(self.shift_into(0))
    }

    /// The nonce of its job. The bits that no parameter needs stay random.
    pub fn nonce(&self, drawn: JobNonce) -> JobNonce {
        let mut nonce = drawn;
        if self.shift_into(0) != 0
            && let Some((bits, [_, tag @ .., _, _, _, _])) = nonce.0.split_first_chunk_mut::<8>()
        {
            *bits = self.shift_into(u64::from_be_bytes(*bits)).to_be_bytes();
            tag.copy_from_slice(TAG);
        }
        nonce
    }

    fn shift_into(&self, mut bits: u64) -> u64 {
        for axis in self.axes.iter().rev() {
            for name in axis.names.iter().rev() {
                bits = (bits << 1) | u64::from(axis.texts.contains(name));
            }
        }
        bits
    }
}
