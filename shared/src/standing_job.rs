//! Standing jobs: the submitter signs one once, and the coordinator runs it for new versions of a
//! source while the submitter is away (LEDGER.md section 2, StandingJob, Run and PublishedOutputs).

mod published_outputs;
mod run;
#[cfg(test)]
mod tests;

pub use published_outputs::PublishedOutputs;
pub use run::Run;

use crate::crypto::codec::{Canonical, DecodeError, Reader, put_var8, put_var16};
use crate::crypto::{PublicKey as _, SecretKey};
use crate::ids::{
    ChainId, DAY_MS, Digest, Signature, SourceId, StandingJobId, SubmitterKey, UnixMs,
};
use crate::job::{Job, ReuseMode, SignedError, check_size, split_signature};
use crate::program::is_program_name;
use crate::source::{MAX_ABOUT_BYTES, MAX_TITLE_BYTES, Reach, Source};

/// Maximum number of runs of a standing job.
pub const MAX_RUNS: u32 = 10_000;
/// Longest time from the block of a standing job to its end, ms: a year.
pub const MAX_LASTS_MS: u64 = 365 * DAY_MS;

/// What a submitter wants to be run for each new version of a source, and the bounds of that.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StandingJob {
    /// Maximum number of runs, 1 to 10,000.
    pub runs: u32,
    /// No run begins at this time or later.
    pub until_ms: UnixMs,
    /// The source that gets the outputs of each run as its next version.
    pub publishes: Option<PublishedAs>,
    /// The job of each run. Its input is the first version that may be read, its `task_count` the
    /// most tasks of a run, and its `input_root` zero.
    pub job: Job,
}

/// How the outputs of a standing job are published.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PublishedAs {
    /// Name of the source.
    pub name: String,
    pub reach: Reach,
    pub title: String,
    /// What the data is, for people.
    pub about: String,
    /// How many of the newest versions stay readable.
    pub keep: u16,
}

impl PublishedAs {
    /// The same, but with no more readers and no fewer kept versions than `newest` has.
    #[must_use]
    pub fn within(&self, newest: &Source) -> Self {
        Self {
            reach: self.reach.narrower(newest.reach),
            keep: self.keep.max(newest.keep),
            ..self.clone()
        }
    }
}

impl Canonical for StandingJob {
    const LABEL: &'static [u8; 16] = b"manyhands/ordr/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.runs.to_be_bytes());
        out.extend_from_slice(&self.until_ms.0.to_be_bytes());
        let published = self.publishes.as_ref();
        let text = |text: fn(&PublishedAs) -> &str| published.map_or("", text).as_bytes();
        put_var8(out, text(|published| &published.name));
        let is_open = published.is_some_and(|published| published.reach == Reach::Everybody);
        out.push(u8::from(is_open));
        put_var8(out, text(|published| &published.title));
        put_var16(out, text(|published| &published.about));
        let keep = published.map_or(0, |published| published.keep);
        out.extend_from_slice(&keep.to_be_bytes());
        self.job.encode_fields(out);
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let (runs, until_ms) = (reader.u32("runs")?, reader.time("until_ms")?);
        let published = PublishedAs {
            name: reader.text8("publishes")?,
            reach: match reader.u8("reach")? {
                0 => Reach::Readers,
                1 => Reach::Everybody,
                other => return Err(DecodeError::value("reach", other, "must be 0 or 1")),
            },
            title: reader.text8("title")?,
            about: reader.text16("about")?,
            keep: reader.u16("keep")?,
        };
        let standing = Self {
            runs,
            until_ms,
            // Without a name, the encoding has nothing but zeros here.
            publishes: (!published.name.is_empty()).then_some(published),
            job: Job::decode_fields(reader)?,
        };
        standing.check()?;
        Ok(standing)
    }
}

impl StandingJob {
    /// Checks the rules that need only the standing job itself. Decoding does this too. Code that
    /// builds a standing job must call it.
    pub fn check(&self) -> Result<(), DecodeError> {
        let bad = |field, value: &dyn std::fmt::Display, rule| {
            Err(DecodeError::value(field, value, rule))
        };
        if self.runs == 0 || self.runs > MAX_RUNS {
            return bad("runs", &self.runs, "must be 1 to 10,000");
        }
        self.job.check()?;
        let job = &self.job;
        if job.input.source().is_none() {
            return bad(
                "input_kind",
                &"another one",
                "a standing job reads a source",
            );
        }
        if !job.input_root.is_none() || job.deadline_ms != UnixMs(0) {
            let rule = "must be zero in an Order, as the deadline";
            return bad("input_root", &job.input_root, rule);
        }
        if job.reuse == ReuseMode::Never {
            return bad("flags", &"without bit 1", "a standing job shares results");
        }
        let Some(published) = &self.publishes else {
            return Ok(());
        };
        let name = &published.name;
        if !is_program_name(name) {
            let rule = "must be 2 to 40 of a-z, 0-9 and -, beginning with a letter";
            return bad("publishes", &format!("{name:?}"), rule);
        }
        if published.title.len() > MAX_TITLE_BYTES || published.about.len() > MAX_ABOUT_BYTES {
            return bad("title", &name, "title or description is too long");
        }
        if published.keep == 0 {
            return bad("keep", &published.keep, "must be at least 1");
        }
        Ok(())
    }

    /// SHA-256 of the standing job without its signature.
    pub fn id(&self, chain: ChainId) -> StandingJobId {
        StandingJobId(Digest::of(&self.encode(chain)).0)
    }

    /// The version with which its runs begin.
    pub const fn first_version(&self) -> Option<SourceId> {
        self.job.input.source()
    }

    pub const fn submitter_key(&self) -> SubmitterKey {
        self.job.submitter_key
    }

    /// Signs the standing job. Fails if [`check`](Self::check) refuses it, if `key` is not the
    /// submitter's, or if it is larger than 32 KiB.
    pub fn sign(self, chain: ChainId, key: &SecretKey) -> Result<SignedStandingJob, DecodeError> {
        self.check()?;
        if key.submitter_key() != self.submitter_key() {
            let rule = "must be the signer's key";
            return Err(DecodeError::value(
                "submitter_key",
                self.submitter_key(),
                rule,
            ));
        }
        let bytes = self.encode(chain);
        check_size(bytes.len() + Signature::LEN)?;
        Ok(SignedStandingJob {
            chain,
            standing: self,
            signature: key.sign(&bytes),
        })
    }
}

/// A standing job with its submitter's signature.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SignedStandingJob {
    chain: ChainId,
    standing: StandingJob,
    signature: Signature,
}

impl SignedStandingJob {
    /// Reads a standing job of ledger `chain` and verifies its signature.
    pub fn decode(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        let signed = Self::read(bytes)?;
        signed.verify(chain)?;
        Ok(signed)
    }

    /// Reads a standing job that was verified before.
    pub fn read(bytes: &[u8]) -> Result<Self, DecodeError> {
        check_size(bytes.len())?;
        let (body, signature) = split_signature(bytes)?;
        let (chain, standing) = StandingJob::decode(body)?;
        Ok(Self {
            chain,
            standing,
            signature,
        })
    }

    fn verify(&self, chain: ChainId) -> Result<(), SignedError> {
        if self.chain != chain {
            return Err(SignedError::Chain { found: self.chain });
        }
        let key = self.standing.submitter_key();
        if !key.is_acceptable() {
            return Err(SignedError::WeakKey);
        }
        if !key.verifies(&self.standing.encode(chain), &self.signature) {
            return Err(SignedError::BadSignature);
        }
        Ok(())
    }

    /// Bytes of the ledger entry: the standing job, then the signature.
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = self.standing.encode(self.chain);
        bytes.extend_from_slice(&self.signature.0);
        bytes
    }

    pub fn id(&self) -> StandingJobId {
        self.standing.id(self.chain)
    }

    /// Whether a job is a run of this standing job.
    pub fn has_run(&self, job: &Job) -> bool {
        let Some(source) = job.input.source() else {
            return false;
        };
        let run = Run {
            source,
            task_count: job.task_count,
            input_root: job.input_root,
            standing: self.clone(),
        };
        run.job().is_ok_and(|run| run == *job)
    }

    pub const fn standing_job(&self) -> &StandingJob {
        &self.standing
    }

    /// The ledger it is signed for.
    pub const fn chain(&self) -> ChainId {
        self.chain
    }
}
