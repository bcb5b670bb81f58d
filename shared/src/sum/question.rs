//! Question: a collector asks the contributors of a study (LEDGER.md section 2, Question).

use super::{HasSigner, Signed};
use crate::crypto::PublicKey;
use crate::crypto::codec::{Canonical, DecodeError, Reader, put_var16};
use crate::ids::{
    AckKey, ChainId, DAY_MS, Digest, HpkeKey, QuestionId, StudyId, SubmitterKey, UnixMs,
};
use crate::job::SignedError;

/// Longest time for which aggregators take the reports of a question.
pub const MAX_OPEN_MS: u64 = 90 * DAY_MS;
const MAX_ARGS_BYTES: usize = 8192;
const MAX_PURPOSE_BYTES: usize = 1024;
/// Size of an Opening with its signature.
const OPENING_BYTES: usize = 16 + 5 * 32 + 64;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Question {
    pub study_id: StudyId,
    pub nonce: [u8; 16],
    pub collector_key: SubmitterKey,
    /// The aggregators encrypt their shares of the total to this key.
    pub collector_hpke_key: HpkeKey,
    /// One of the study's programs.
    pub program: Digest,
    /// For the built-in program, the JSON of [`Statistics`](super::form::Statistics). No rule of
    /// the ledger reads it.
    pub args: Vec<u8>,
    /// What the total is for, for people.
    pub purpose: String,
    /// The coordinator takes no reports from then on.
    pub closes_ms: UnixMs,
}

impl Question {
    /// Checks the rules that need only the Question itself. Call this before encoding one.
    pub fn check(&self) -> Result<(), DecodeError> {
        let long = |len| format!("{len} bytes long");
        if self.args.len() > MAX_ARGS_BYTES {
            return Err(DecodeError::value(
                "args",
                long(self.args.len()),
                "at most 8,192 bytes",
            ));
        }
        if self.purpose.len() > MAX_PURPOSE_BYTES {
            return Err(DecodeError::value(
                "purpose",
                long(self.purpose.len()),
                "at most 1,024 bytes",
            ));
        }
        Ok(())
    }
}

impl Canonical for Question {
    const LABEL: &'static [u8; 16] = b"manyhands/ques/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.study_id.0);
        out.extend_from_slice(&self.nonce);
        out.extend_from_slice(&self.collector_key.0);
        out.extend_from_slice(&self.collector_hpke_key.0);
        out.extend_from_slice(&self.program.0);
        put_var16(out, &self.args);
        put_var16(out, self.purpose.as_bytes());
        out.extend_from_slice(&self.closes_ms.0.to_be_bytes());
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let question = Self {
            study_id: StudyId(reader.array("study_id")?),
            nonce: reader.array("nonce")?,
            collector_key: SubmitterKey(reader.array("collector_key")?),
            collector_hpke_key: HpkeKey(reader.array("collector_hpke_key")?),
            program: Digest(reader.array("program")?),
            args: reader.var16("args")?.to_vec(),
            purpose: reader.text16("purpose")?,
            closes_ms: reader.time("closes_ms")?,
        };
        question.check()?;
        Ok(question)
    }
}

impl HasSigner for Question {
    fn signer(&self) -> impl PublicKey {
        self.collector_key
    }
}

impl Signed<Question> {
    pub const fn id(&self) -> QuestionId {
        QuestionId(self.hash().0)
    }
}

/// The keys to which contributors encrypt the shares of their reports. The helper signs it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Opening {
    pub question_id: QuestionId,
    pub leader_hpke_key: HpkeKey,
    pub helper_hpke_key: HpkeKey,
    pub helper_key: AckKey,
}

impl Canonical for Opening {
    const LABEL: &'static [u8; 16] = b"manyhands/open/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.question_id.0);
        out.extend_from_slice(&self.leader_hpke_key.0);
        out.extend_from_slice(&self.helper_hpke_key.0);
        out.extend_from_slice(&self.helper_key.0);
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            question_id: QuestionId(reader.array("question_id")?),
            leader_hpke_key: HpkeKey(reader.array("leader_hpke_key")?),
            helper_hpke_key: HpkeKey(reader.array("helper_hpke_key")?),
            helper_key: AckKey(reader.array("helper_key")?),
        })
    }
}

impl HasSigner for Opening {
    fn signer(&self) -> impl PublicKey {
        self.helper_key
    }
}

/// The ledger entry of a question: the Question, then its Opening.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OpenQuestion {
    pub question: Signed<Question>,
    pub opening: Signed<Opening>,
}

impl OpenQuestion {
    /// Reads an entry of ledger `chain` and verifies both signatures.
    pub fn decode(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        let (question, opening) = split(bytes);
        Self::new(
            Signed::decode(chain, question)?,
            Signed::decode(chain, opening)?,
        )
    }

    /// Reads an entry that was verified before.
    pub fn read(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        let (question, opening) = split(bytes);
        Self::new(
            Signed::read(chain, question)?,
            Signed::read(chain, opening)?,
        )
    }

    pub fn new(question: Signed<Question>, opening: Signed<Opening>) -> Result<Self, SignedError> {
        if opening.question_id != question.id() {
            let rule = "must be that of the Question before it";
            return Err(DecodeError::value("question_id", opening.question_id, rule).into());
        }
        Ok(Self { question, opening })
    }

    pub fn encode(&self) -> Vec<u8> {
        [self.question.bytes(), self.opening.bytes()].concat()
    }

    pub const fn id(&self) -> QuestionId {
        self.question.id()
    }
}

const fn split(entry: &[u8]) -> (&[u8], &[u8]) {
    entry.split_at(entry.len().saturating_sub(OPENING_BYTES))
}
