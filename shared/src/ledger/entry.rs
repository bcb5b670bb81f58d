//! Ledger entries of every kind, told apart by their 16-byte label.

pub mod ban;
pub mod done;
pub mod evidence;
pub mod header;
pub mod policy;
pub mod reuse;
pub mod statement;
pub mod void;
pub mod votes;
pub mod withdraw;

use crate::crypto::codec::{Canonical, DecodeError};
use crate::ids::ChainId;
use crate::job::{Job, SignedError, SignedJob};
use crate::program::Prog;
use crate::source::{Grant, SignedGrant, SignedSource, Source};
use crate::standing_job::{PublishedOutputs, Run, SignedStandingJob, StandingJob};
use crate::sum::{OpenQuestion, Question, Signed, Study, Total};
use crate::vote::cert::Cert;
use crate::vote::fail::Fail;
use ban::Ban;
use done::Done;
use evidence::Evidence;
use header::Header;
use policy::PolicyEntry;
use reuse::Reuse;
use void::Void;
use withdraw::{SignedWithdraw, Withdraw};

/// Maximum size of an entry, bytes.
pub const MAX_ENTRY_BYTES: usize = 65_535;

/// A ledger entry. [`decode`](Self::decode) verifies every signature whose key the entry itself
/// names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Entry {
    /// A job that its submitter has signed, or a run of a standing job.
    Job(Box<SignedJob>),
    /// The accepted outcome of a task.
    Cert(Box<Cert>),
    /// A task that ended without an accepted outcome.
    Fail(Box<Fail>),
    /// The end of a job.
    Done(Done),
    /// Revokes a Cert.
    Void(Box<Void>),
    /// Tasks that take the results of an earlier job.
    Reuse(Box<Reuse>),
    /// A standing job.
    StandingJob(Box<SignedStandingJob>),
    /// Publishes a program version.
    Prog(Box<Prog>),
    /// Withdraws a program version, which then takes no new jobs.
    Withdraw(SignedWithdraw),
    /// Publishes a version of a source, signed by its owner or for a standing job.
    Source(Box<SignedSource>),
    /// Lets keys read a source.
    Grant(SignedGrant),
    /// The rules of private sums.
    Study(Box<Signed<Study>>),
    /// Asks the contributors of a study.
    Question(Box<OpenQuestion>),
    /// Records that a question has its total.
    Total(Box<Signed<Total>>),
    /// Excludes a node from voting or readmits it.
    Ban(Ban),
    /// Two statements that cannot both be honest.
    Evidence(Evidence),
    /// Leader, storage nodes and quorum from the next block on.
    Policy(Box<PolicyEntry>),
    /// Always the last entry of a block.
    Header(Box<Header>),
}

impl Entry {
    /// Reads an entry of ledger `chain`.
    pub fn decode(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        if bytes.len() > MAX_ENTRY_BYTES {
            let found = format!("{} bytes", bytes.len());
            return Err(DecodeError::value("entry", found, "at most 65,535 bytes").into());
        }
        let label = bytes.first_chunk::<16>().ok_or(DecodeError::Truncated {
            at: 0,
            field: "label",
        })?;
        Ok(match label {
            Job::LABEL | Run::LABEL => Self::Job(Box::new(SignedJob::decode(chain, bytes)?)),
            Cert::LABEL => Self::Cert(Box::new(plain(chain, bytes)?)),
            Fail::LABEL => Self::Fail(Box::new(plain(chain, bytes)?)),
            Done::LABEL => Self::Done(plain(chain, bytes)?),
            Void::LABEL => Self::Void(Box::new(plain(chain, bytes)?)),
            Reuse::LABEL => Self::Reuse(Box::new(plain(chain, bytes)?)),
            StandingJob::LABEL => {
                Self::StandingJob(Box::new(SignedStandingJob::decode(chain, bytes)?))
            }
            Prog::LABEL => Self::Prog(Prog::decode_signed(chain, bytes)?.0.into()),
            Withdraw::LABEL => Self::Withdraw(SignedWithdraw::decode(chain, bytes)?),
            Source::LABEL | PublishedOutputs::LABEL => {
                Self::Source(Box::new(SignedSource::decode(chain, bytes)?))
            }
            Grant::LABEL => Self::Grant(SignedGrant::decode(chain, bytes)?),
            Study::LABEL => Self::Study(Box::new(Signed::decode(chain, bytes)?)),
            Question::LABEL => Self::Question(Box::new(OpenQuestion::decode(chain, bytes)?)),
            Total::LABEL => Self::Total(Box::new(Signed::decode(chain, bytes)?)),
            Ban::LABEL => Self::Ban(plain(chain, bytes)?),
            Evidence::LABEL => Self::Evidence(plain(chain, bytes)?),
            PolicyEntry::LABEL => Self::Policy(Box::new(plain(chain, bytes)?)),
            Header::LABEL => Self::Header(Header::decode_signed(chain, bytes)?.into()),
            other => {
                let found = format!("{:?}", String::from_utf8_lossy(other));
                return Err(DecodeError::value("label", found, "no entry has this label").into());
            }
        })
    }

    /// Name of the entry's kind in LEDGER.md.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Job(job) if job.run().is_some() => "Run",
            Self::Job(_) => "Job",
            Self::Cert(_) => "Cert",
            Self::Fail(_) => "Fail",
            Self::Done(_) => "Done",
            Self::Void(_) => "Void",
            Self::Reuse(_) => "Same",
            Self::StandingJob(_) => "Order",
            Self::Prog(_) => "Prog",
            Self::Withdraw(_) => "Withdraw",
            Self::Source(source) if source.publication().is_some() => "Publ",
            Self::Source(_) => "Source",
            Self::Grant(_) => "Grant",
            Self::Study(_) => "Study",
            Self::Question(_) => "Question",
            Self::Total(_) => "Total",
            Self::Ban(_) => "Ban",
            Self::Evidence(_) => "Evid",
            Self::Policy(_) => "Policy",
            Self::Header(_) => "Header",
        }
    }
}

/// Kind of an encoded entry, from its label alone. Nothing is verified.
pub fn kind_of(bytes: &[u8]) -> Option<&'static str> {
    Some(match bytes.first_chunk::<16>()? {
        Job::LABEL => "Job",
        Run::LABEL => "Run",
        Cert::LABEL => "Cert",
        Fail::LABEL => "Fail",
        Done::LABEL => "Done",
        Void::LABEL => "Void",
        Reuse::LABEL => "Same",
        StandingJob::LABEL => "Order",
        Prog::LABEL => "Prog",
        Withdraw::LABEL => "Withdraw",
        Source::LABEL => "Source",
        PublishedOutputs::LABEL => "Publ",
        Grant::LABEL => "Grant",
        Study::LABEL => "Study",
        Question::LABEL => "Question",
        Total::LABEL => "Total",
        Ban::LABEL => "Ban",
        Evidence::LABEL => "Evid",
        PolicyEntry::LABEL => "Policy",
        Header::LABEL => "Header",
        _ => return None,
    })
}

/// Reads an entry that has no signature of its own.
pub(super) fn plain<T: Canonical>(chain: ChainId, bytes: &[u8]) -> Result<T, SignedError> {
    let (found, value) = T::decode(bytes)?;
    if found == chain {
        Ok(value)
    } else {
        Err(SignedError::Chain { found })
    }
}
