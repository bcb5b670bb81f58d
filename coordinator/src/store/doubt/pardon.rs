//! Unbans. An admin who unbans a key overrules the referee, so the store must forget everything from
//! which a restart would refute the key again.

use super::{ReviewChange, apply, refuted};
use crate::store::names::named;
use crate::store::{Lease, Result, Store, Tx};
use server::query::{Columns as _, sql};
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, NodeKey, UnixMs};
use shared::vote::cert::Cert;
use std::collections::BTreeSet;

/// Void certificates that are read at once.
const AT_ONCE: u32 = 1_000;

/// What an unban has changed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Pardoned {
    /// Number of void certificates whose outcomes may be signed again.
    pub void_results: u32,
    /// The jobs whose disputes have changed. Load them from the store again.
    pub jobs: BTreeSet<JobId>,
}

const RECORD: &str = "UPDATE nodes SET unbanned_at_ms = $2 WHERE node_key = $1";
/// The open disputes with a vote of the key, in the jobs of the owners for whom it was refuted.
const DISPUTES: &str = named!(
    "SELECT j.id, r.task FROM repairs p CROSS JOIN jobs j CROSS JOIN reviews r WHERE j.num = p.job \
     AND j.submitter_key IN (SELECT c.owner_key FROM caught_keys c WHERE c.node_key = $1) AND r.job = p.job \
     AND r.state IN ({ReviewState::BeyondReferee}, {ReviewState::Disputed}) AND r.dissent LIKE $2"
);
const VOIDS: &str = "SELECT job, idx, entry FROM void_certificates WHERE (job, idx) > ($1, $2) AND is_pardoned = 0 \
     ORDER BY job, idx LIMIT $3";
const PARDON: &str = "UPDATE void_certificates SET is_pardoned = 1 WHERE job = $1 AND idx = $2";
const REPEATS: &str =
    "SELECT j.id, r.task FROM reviews r JOIN jobs j ON j.num = r.job WHERE r.void_index = $1";

impl Store {
    /// Records an unban. It lifts the key's refutations, takes its refuted votes out of their
    /// disputes, and clears the outcomes of the void certificates that it has signed.
    pub async fn node_pardon(&self, lease: &Lease, key: NodeKey, now: UnixMs) -> Result<Pardoned> {
        let mut tx = self.tx("node_pardon").await?;
        lease.check(&mut tx).await?;
        sql!(RECORD, key, now).execute(tx.conn()).await?;
        refuted::lift(&mut tx, Some(key)).await?;

        let mut changes = Vec::new();
        let disputes = sql!(DISPUTES, key, format!("%{key}%"));
        for row in disputes.fetch_all(tx.conn()).await? {
            let change = ReviewChange::VoteWithdrawn(key);
            changes.push((row.id("id")?, row.number("task")?, change));
        }

        let mut void_results = 0;
        for (job, index) in voids_signed_by(&mut tx, key).await? {
            void_results += 1;
            sql!(PARDON, job, index).execute(tx.conn()).await?;
            for row in sql!(REPEATS, index).fetch_all(tx.conn()).await? {
                changes.push((row.id("id")?, row.number("task")?, ReviewChange::Pardoned));
            }
        }

        apply(&mut tx, &changes).await?;
        tx.commit().await?;
        Ok(Pardoned {
            void_results,
            jobs: changes.iter().map(|(job, ..)| *job).collect(),
        })
    }
}

/// The job's `num` and the ledger index of each void certificate with a vote of the key, unless it
/// is pardoned already.
async fn voids_signed_by(tx: &mut Tx, key: NodeKey) -> Result<Vec<(i64, i64)>> {
    let mut signed = Vec::new();
    let mut place = (-1_i64, -1_i64);
    loop {
        let page = sql!(VOIDS, place.0, place.1, AT_ONCE);
        let rows = page.fetch_all(tx.conn()).await?;
        for row in &rows {
            place = (row.signed("job")?, row.signed("idx")?);
            // Readers refuse a damaged certificate anyway.
            if let Ok((_, cert)) = Cert::decode(&row.bytes("entry")?)
                && cert.agree.iter().any(|vote| vote.node_key == key)
            {
                signed.push(place);
            }
        }

        if rows.len() < AT_ONCE as usize {
            return Ok(signed);
        }
    }
}
