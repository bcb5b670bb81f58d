//! Reads entries for display without verifying signatures. Only for entries that were checked
//! elsewhere.

use super::ban::Ban;
use super::done::Done;
use super::evidence::Evidence;
use super::header::Header;
use super::plain;
use super::policy::PolicyEntry;
use super::reuse::Reuse;
use super::void::Void;
use super::withdraw::Withdraw;
use crate::crypto::codec::Canonical as _;
use crate::ids::{ChainId, Digest, JobId, SourceId, StandingJobId};
use crate::job::{Job, SignedError, read_signed};
use crate::program::Prog;
use crate::source::{Grant, Source};
use crate::standing_job::{PublishedOutputs, Run, StandingJob};
use crate::sum::{OpenQuestion, Question, Signed, Study, Total};
use crate::vote::cert::Cert;
use crate::vote::fail::Fail;

/// An entry without its signatures. Decode it as an [`Entry`](super::Entry) to verify it;
/// the kinds are explained there.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Statement {
    /// Also that of a Run.
    Job(JobId, Box<Job>),
    Cert(Box<Cert>),
    Fail(Box<Fail>),
    Done(Done),
    Void(Box<Void>),
    Reuse(Box<Reuse>),
    StandingJob(StandingJobId, Box<StandingJob>),
    Prog(Box<Prog>),
    Withdraw(Withdraw),
    /// Also that of a PublishedOutputs entry.
    Source(SourceId, Box<Source>),
    Grant(Grant),
    Study(Box<Signed<Study>>),
    Question(Box<OpenQuestion>),
    Total(Box<Signed<Total>>),
    Ban(Ban),
    Evidence(Evidence),
    Policy(Box<PolicyEntry>),
    Header(Box<Header>),
}

impl Statement {
    /// Reads an entry of ledger `chain`; `None` if the bytes are not one.
    pub fn read(chain: ChainId, bytes: &[u8]) -> Option<Self> {
        Self::decode(chain, bytes).ok().flatten()
    }

    fn decode(chain: ChainId, bytes: &[u8]) -> Result<Option<Self>, SignedError> {
        let Some(label) = bytes.first_chunk::<16>() else {
            return Ok(None);
        };
        Ok(Some(match label {
            Job::LABEL => {
                let (job, body, _) = read_signed(chain, bytes)?;
                Self::Job(JobId(Digest::of(body).0), Box::new(job))
            }
            Run::LABEL => {
                let job = plain::<Run>(chain, bytes)?.job()?;
                Self::Job(JobId(Digest::of(&job.encode(chain)).0), Box::new(job))
            }
            Cert::LABEL => Self::Cert(Box::new(plain(chain, bytes)?)),
            Fail::LABEL => Self::Fail(Box::new(plain(chain, bytes)?)),
            Done::LABEL => Self::Done(plain(chain, bytes)?),
            Void::LABEL => Self::Void(Box::new(plain(chain, bytes)?)),
            Reuse::LABEL => Self::Reuse(Box::new(plain(chain, bytes)?)),
            StandingJob::LABEL => {
                let (standing, body, _) = read_signed(chain, bytes)?;
                Self::StandingJob(StandingJobId(Digest::of(body).0), Box::new(standing))
            }
            Prog::LABEL => Self::Prog(Box::new(read_signed(chain, bytes)?.0)),
            Withdraw::LABEL => Self::Withdraw(read_signed(chain, bytes)?.0),
            Source::LABEL => {
                let (source, body, _) = read_signed(chain, bytes)?;
                Self::Source(SourceId(Digest::of(body).0), Box::new(source))
            }
            PublishedOutputs::LABEL => {
                let source = plain::<PublishedOutputs>(chain, bytes)?.source()?;
                Self::Source(source.id(chain), Box::new(source))
            }
            Grant::LABEL => Self::Grant(read_signed(chain, bytes)?.0),
            Study::LABEL => Self::Study(Box::new(Signed::read(chain, bytes)?)),
            Question::LABEL => Self::Question(Box::new(OpenQuestion::read(chain, bytes)?)),
            Total::LABEL => Self::Total(Box::new(Signed::read(chain, bytes)?)),
            Ban::LABEL => Self::Ban(plain(chain, bytes)?),
            Evidence::LABEL => Self::Evidence(plain(chain, bytes)?),
            PolicyEntry::LABEL => Self::Policy(Box::new(plain(chain, bytes)?)),
            Header::LABEL => Self::Header(Box::new(read_signed(chain, bytes)?.0)),
            _ => return Ok(None),
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ledger::entry::Entry;
    use crate::ledger::fixture::*;

    #[test]
    fn it_says_what_the_entry_says() {
        let mut book = TestLedger::with_job();
        book.add(&[
            cert(&job(), 0, &[0, 0, 1]).encode(chain()),
            fail(&job(), 1).encode(chain()),
        ]);
        for bytes in &book.log {
            let said = Statement::read(chain(), bytes).unwrap();
            let is_same = match (Entry::decode(chain(), bytes).unwrap(), said) {
                (Entry::Job(signed), Statement::Job(id, job)) => {
                    signed.id() == id && *signed.job() == *job
                }
                (Entry::Cert(entry), Statement::Cert(said)) => entry == said,
                (Entry::Fail(entry), Statement::Fail(said)) => entry == said,
                (Entry::Prog(entry), Statement::Prog(said)) => entry == said,
                (Entry::Policy(entry), Statement::Policy(said)) => entry == said,
                (Entry::Header(entry), Statement::Header(said)) => entry == said,
                _ => false,
            };
            assert!(is_same);
        }
        assert_eq!(Statement::read(chain(), b"manyhands/none/1 and more"), None);
    }
}
