//! Repeated outcomes: a new certificate that has the outcome of a void one is disproved, whoever has
//! signed it, until the referee upholds it or an admin unbans a signer of the void one.

use super::{ReviewChange, apply};
use crate::store::names::named;
use crate::store::{Result, Tx};
use server::query::{Batch, Columns as _, bind};
use std::sync::LazyLock;

/// Whether the referee has upheld the outcome of the void certificate `v` since.
macro_rules! is_upheld {
    () => {
        "EXISTS (SELECT 1 FROM reviews u WHERE u.void_index = v.idx AND u.is_upheld = 1)"
    };
}
pub(super) use is_upheld;

/// The void certificates with the input and the outcome of new ones, oldest first. Bytes 89 to 120
/// of a Cert are the hash of its input. The two jobs must compute the same: they are one job and its
/// reruns, or can take each other's results. Either way they have the same owner (ADR 16).
static EQUAL: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH wanted (job, task) AS (",
        2,
        named!(
            ") SELECT j.id, d.task, v.idx, CASE WHEN v.is_pardoned = 1 OR ",
            is_upheld!(),
            " THEN 0 ELSE 1 END AS is_disproved \
             FROM wanted w CROSS JOIN decisions d CROSS JOIN void_certificates v \
             CROSS JOIN jobs j CROSS JOIN jobs o CROSS JOIN jobs j_root CROSS JOIN jobs o_root \
             WHERE d.job = w.job AND d.task = w.task AND d.kind = {DecisionKind::Cert} \
             AND substr(v.entry, 89, 32) = substr(d.entry, 89, 32) AND v.output_sha256 = d.output_sha256 \
             AND v.status = d.status AND v.code = d.code AND v.fuel = d.fuel \
             AND j.num = d.job AND j_root.id = COALESCE(j.parent, j.id) \
             AND o.num = v.job AND o_root.id = COALESCE(o.parent, o.id) AND o.submitter_key = j.submitter_key \
             AND (o_root.num = j_root.num OR o_root.computation = j_root.computation) ORDER BY v.idx"
        ),
    )
});

/// Looks for repeated outcomes among new decisions, by the job's `num` and the task. Without any
/// decisions it sends no statement.
pub(in crate::store) async fn find(tx: &mut Tx, decisions: &[(i64, u32)]) -> Result<()> {
    let mut changes = Vec::new();
    for (sql, chunk) in EQUAL.cut(tx.dialect, decisions) {
        let mut query = sqlx::query(sql);
        for (job, task) in chunk {
            query = bind!(query, job, task);
        }

        for row in query.fetch_all(tx.conn()).await? {
            let change = ReviewChange::Repeated {
                void_index: row.number("idx")?,
                is_disproved: row.flag("is_disproved")?,
            };
            changes.push((row.id("id")?, row.number("task")?, change));
        }
    }
    apply(tx, &changes).await
}
