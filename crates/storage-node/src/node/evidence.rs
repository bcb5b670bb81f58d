//! Evidence that the leader has signed two histories: two headers for one height and epoch, or two
//! checkpoints of one size. An honest leader never does, as an epoch is promised once. The node
//! keeps both for anyone to check.

use super::state::State;
use crate::db::Db;
use crate::error::Result;
use platform::clock::Clock;
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, UnixMs};
use shared::ledger::entry::evidence::{Evidence, EvidenceKind};
use shared::ledger::entry::header::Header;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::QuorumPolicy;

/// Maximum number of items in one answer.
const MAX_SHOWN: u32 = 100;

/// The evidence that a node has found.
#[derive(Debug)]
pub(crate) struct EvidenceStore {
    pub(super) db: Db,
    pub(super) clock: Clock,
}

impl EvidenceStore {
    /// Compares a leader's header with the known one of the same height, and stores evidence if
    /// both were signed for one epoch.
    pub(super) async fn compare_header(&self, state: &State, signed: &[u8]) -> Result<()> {
        let Some(height) = height_of(signed) else {
            return Ok(());
        };
        let ledger = state.ledger()?;
        let known = if height < ledger.place().next_height {
            self.db.block(height).await?.map(|row| row.header)
        } else {
            let accepted = state.accepted.as_ref();
            let accepted = accepted.filter(|block| block.height == height);
            accepted.map(|block| block.header.clone())
        };
        match known.filter(|known| known != signed) {
            Some(known) if is_double(ledger.chain, &known, signed) => {
                self.store_evidence(
                    ledger.chain,
                    EvidenceKind::DoubleHeader,
                    height,
                    known,
                    signed.to_vec(),
                )
                .await
            }
            _ => Ok(()),
        }
    }

    /// Stores two checkpoints of one size with different roots, if the log's key of the policy has
    /// signed both.
    pub(super) async fn keep_checkpoints(
        &self,
        chain: ChainId,
        text: &QuorumPolicy,
        size: u64,
        notes: [&Note; 2],
    ) -> Result<()> {
        let [Some(first), Some(second)] = notes.map(|note| statement(note, text)) else {
            return Ok(());
        };
        self.store_evidence(chain, EvidenceKind::DoubleCheckpoint, size, first, second)
            .await
    }

    async fn store_evidence(
        &self,
        chain: ChainId,
        kind: EvidenceKind,
        place: u64,
        first: Vec<u8>,
        second: Vec<u8>,
    ) -> Result<()> {
        let evidence = Evidence {
            kind,
            first,
            second,
        };
        let mut tx = self.db.tx("evidence").await?;
        let now = self.clock.now();
        let is_new = tx
            .put_evidence(kind, place, now, &evidence.encode(chain))
            .await?;
        tx.commit().await?;
        if is_new {
            tracing::error!(
                ?kind,
                place,
                "the leader has signed two histories; the evidence is kept, see GET /api/v1/ledger/evidence"
            );
        }
        Ok(())
    }

    /// Evidence against the leader, oldest first: when it was found, and the Evid entry.
    pub(crate) async fn list(&self) -> Result<Vec<(UnixMs, Vec<u8>)>> {
        self.db.evidence(MAX_SHOWN).await
    }
}

/// The height in a header, whose signature is not checked.
fn height_of(signed: &[u8]) -> Option<u64> {
    let (body, _) = signed.split_last_chunk::<64>()?;
    let (_, header) = Header::decode(body).ok()?;
    Some(header.height)
}

/// Whether one leader has signed two headers for one height and epoch.
fn is_double(chain: ChainId, first: &[u8], second: &[u8]) -> bool {
    let headers = [first, second].map(|signed| Header::decode_signed(chain, signed));
    let [Ok(first), Ok(second)] = headers else {
        return false;
    };
    let what = |header: &Header| (header.height, header.epoch, header.leader_key);
    first != second && what(&first) == what(&second)
}

/// A checkpoint's text, followed by the log's signature.
fn statement(note: &Note, text: &QuorumPolicy) -> Option<Vec<u8>> {
    let line = note.lines_of(text.log()).next()?;
    Some([note.text().as_bytes(), line.signature()].concat())
}
