//! Ends of jobs that the ledger does not record. Storage nodes keep a signed note on each, so that
//! it outlives the database.
//!
//! A Done does not say whether an admin or a failure limit has stopped a job. And a job has only one
//! Done, so the ledger does not show that its repair was stopped or cancelled.

use super::{JobEnd, record_job_state, returning_job_state};
use crate::store::column::text;
use crate::store::{Lease, Result, Store, Tx};
use serde::{Deserialize, Serialize};
use server::query::{Columns as _, sql};
use shared::crypto::{PublicKey as _, SecretKey};
use shared::ids::{ChainId, JobId, LeaderKey, Signature, UnixMs};

const LABEL: &[u8; 16] = b"manyhands/jend/1";
/// Notes that are read at once.
const AT_ONCE: u32 = 256;

const ADD: &str = "INSERT INTO job_ends (num, job) \
     VALUES ((SELECT COALESCE(MAX(num), 0) + 1 FROM job_ends), $1) ON CONFLICT (job) DO NOTHING";
const PAGE: &str = "SELECT e.num, j.id, j.end_reason, j.cancel, j.reason FROM job_ends e \
     JOIN jobs j ON j.num = e.job WHERE e.num > $1 AND j.end_reason IS NOT NULL ORDER BY e.num LIMIT $2";
const REPLACE: &str = returning_job_state!(
    "UPDATE jobs SET state = $2, end_reason = $3, cancel = $4, reason = $5, last_seq = last_seq + 1 \
     WHERE id = $1 AND ended_at_ms IS NOT NULL AND (state <> $2 OR COALESCE(reason, '') <> COALESCE($5, ''))"
);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndNote {
    pub job_id: JobId,
    pub end: JobEnd,
    pub reason: Option<String>,
}

impl EndNote {
    /// Encodes the note as LEDGER.md section 5 says.
    pub fn sign(&self, chain: ChainId, leader: &SecretKey) -> Vec<u8> {
        let json = serde_json::to_vec(self).expect("plain fields serialise");
        let mut bytes = [LABEL.as_slice(), &chain.0, &json].concat();
        let signature = leader.sign(&bytes);
        bytes.extend_from_slice(&signature.0);
        bytes
    }

    /// `None` unless one of the `leaders` has signed this note for this ledger.
    pub fn verify(bytes: &[u8], chain: ChainId, leaders: &[LeaderKey]) -> Option<Self> {
        let (body, signature) = bytes.split_last_chunk()?;
        let signature = Signature(*signature);
        leaders.iter().find(|key| key.verifies(body, &signature))?;

        let json = body.strip_prefix(LABEL)?.strip_prefix(&chain.0)?;
        serde_json::from_slice(json).ok()
    }
}

impl Store {
    /// The notes that follow the one with the number `after`, each with its own number.
    pub async fn job_ends(&self, after: u64) -> Result<Vec<(u64, EndNote)>> {
        let rows = sql!(PAGE, after, AT_ONCE).fetch_all(&self.reader).await?;
        let notes = rows.iter().map(|row| {
            let cancel = row.bytes_or_null("cancel")?;
            let note = EndNote {
                job_id: row.id("id")?,
                end: JobEnd::from_columns(row.number("end_reason")?, cancel)?,
                reason: row.string_or_null("reason")?,
            };
            Ok((row.number("num")?, note))
        });
        notes.collect()
    }

    /// Ends a job of a rebuilt database as its note says, even if it has ended as its Done says.
    pub async fn job_end_restore(&self, lease: &Lease, note: &EndNote, now: UnixMs) -> Result<()> {
        let end = &note.end;
        let reason = note.reason.as_deref();
        let closing = self.job_close(lease, note.job_id, end, reason, now);
        if closing.await?.is_some() {
            return Ok(());
        }

        let cancel = Some(end.cancel()).filter(|cancel| !cancel.is_empty());
        let replace = sql!(
            REPLACE,
            note.job_id,
            end.stage().word(),
            end.reason().number(),
            cancel,
            reason.map(text)
        );
        let mut tx = self.tx("job_end_restore").await?;
        lease.check(&mut tx).await?;
        if let Some(row) = replace.fetch_optional(tx.conn()).await? {
            add(&mut tx, row.signed("num")?).await?;
            record_job_state(&mut tx, &row, now).await?;
        }
        tx.commit().await
    }
}

/// Records that the storage nodes must be told how the job with this `num` ends.
pub(super) async fn add(tx: &mut Tx, job: i64) -> Result<()> {
    sql!(ADD, job).execute(tx.conn()).await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_counts_only_from_a_leader_of_its_own_ledger() {
        let chain = ChainId([1; 32]);
        let leader = SecretKey::from_seed(&[2; 32]);
        let stranger = SecretKey::from_seed(&[3; 32]);
        let leaders = [leader.leader_key()];
        let note = EndNote {
            job_id: JobId([4; 32]),
            end: JobEnd::Stopped,
            reason: None,
        };

        let signed = note.sign(chain, &leader);
        assert_eq!(EndNote::verify(&signed, ChainId([5; 32]), &leaders), None);
        let forged = note.sign(chain, &stranger);
        assert_eq!(EndNote::verify(&forged, chain, &leaders), None);
        assert_eq!(EndNote::verify(&signed, chain, &leaders), Some(note));
    }
}
